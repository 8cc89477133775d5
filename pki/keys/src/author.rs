//! Signs statements with a registered key.

use std::sync::Arc;

use verbund_identity::envelope::{BATCH_TYPE, STATEMENT_TYPE, pae};
use verbund_identity::{Authentication, Envelope, Statement, batch, key_id};
use verbund_model::KeyId;

use crate::{
    KeyError, KeyLabel, Opener, SealingKey, SignError, Signer, SoftwareKey, Token, TokenError,
    TokenKey,
};

/// A user or program that submits changes, with the registered key that signs them.
pub struct Author {
    id: KeyId,
    signer: Box<dyn Signer>,
    custody: Option<Custody>,
}

/// The place of an author's signing key. The sealing key is in the same place.
enum Custody {
    Memory(Arc<SoftwareKey>),
    Token(Box<Token>),
}

#[derive(Debug, thiserror::Error)]
pub enum OpenerError {
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error(transparent)]
    Token(#[from] TokenError),
}

impl Author {
    #[must_use]
    pub fn new(signer: impl Signer + 'static) -> Self {
        Self { id: key_id(signer.public_key()), signer: Box::new(signer), custody: None }
    }

    /// Like [`Author::new`], for an author who can also open sealed data.
    #[must_use]
    pub fn in_memory(key: SoftwareKey) -> Self {
        let key = Arc::new(key);
        Self { custody: Some(Custody::Memory(key.clone())), ..Self::new(key) }
    }

    /// Like [`Author::in_memory`], for a key in `token`.
    #[must_use]
    pub fn in_token(token: Token, key: TokenKey) -> Self {
        Self { custody: Some(Custody::Token(Box::new(token))), ..Self::new(key) }
    }

    /// Returns the author's sealing key. A token has none until a call with `create` generates it
    /// there.
    pub fn opener(&self, create: bool) -> Result<Option<Box<dyn Opener>>, OpenerError> {
        let token = match &self.custody {
            None => return Ok(None),
            Some(Custody::Memory(key)) => {
                return Ok(Some(Box::new(SealingKey::derived_from(key)?)));
            }
            Some(Custody::Token(token)) => token,
        };
        let object = format!("verbund-sealing-{}", self.id.0.short());
        match token.key(&token.uri().with_object(&object), KeyLabel::Sealing) {
            Err(TokenError::KeyMissing { .. }) if create => {
                Ok(Some(Box::new(token.generate(&object, KeyLabel::Sealing)?)))
            }
            Err(TokenError::KeyMissing { .. }) => Ok(None),
            found => Ok(Some(Box::new(found?))),
        }
    }

    #[must_use]
    pub const fn id(&self) -> KeyId {
        self.id
    }

    /// Returns the key, to sign data other than statements.
    #[must_use]
    pub fn signer(&self) -> &dyn Signer {
        self.signer.as_ref()
    }

    pub fn sign(&self, statement: &Statement) -> Result<Envelope, SignError> {
        Envelope::direct(statement, |message| self.signer.sign(message))
    }

    /// Signs many statements with one signature over the root of their Merkle tree. Takes at most
    /// [`batch::MAX_BATCH`] statements.
    pub fn sign_batch(&self, statements: &[Statement]) -> Result<Vec<Envelope>, SignError> {
        if let [statement] = statements {
            return Ok(vec![self.sign(statement)?]);
        }
        let payloads: Vec<Vec<u8>> = statements.iter().map(Statement::to_payload).collect();
        let leaves: Vec<_> =
            payloads.iter().map(|p| batch::leaf_hash(&pae(STATEMENT_TYPE, p))).collect();
        let Some((root, proofs)) = batch::build(&leaves) else { return Ok(Vec::new()) };
        let signature = self.signer.sign(&pae(BATCH_TYPE, &root.0))?;
        let envelope = |(payload, proof)| Envelope {
            payload,
            key: self.id,
            authentication: Authentication::Batch { signature: signature.clone(), proof },
        };
        Ok(payloads.into_iter().zip(proofs).map(envelope).collect())
    }
}
