//! Persons who sign statements.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use verbund_identity::{Directive, Envelope, Statement, key_id};
use verbund_keys::{KeyError, SignError, Signer as _, SoftwareKey};
use verbund_model::resource::{Der, DirectiveSignature, Millis};
use verbund_model::{Algorithm, Command, FederationId, KeyId, PublicKey};

/// Validity of statements, in milliseconds.
const VALIDITY: Millis = 10 * 60 * 1000;

/// A person with a key, who numbers the signed statements.
pub struct Person {
    pub key: Arc<SoftwareKey>,
    session: u64,
    sequence: AtomicU64,
}

impl Person {
    /// Returns a person with a new key, who uses session 1.
    pub fn new(algorithm: Algorithm) -> Result<Self, KeyError> {
        Ok(Self {
            key: Arc::new(SoftwareKey::generate(algorithm)?),
            session: 1,
            sequence: AtomicU64::new(0),
        })
    }

    /// Returns a person with an invitation, who has no session.
    pub fn invited() -> Result<Self, KeyError> {
        Ok(Self::new(Algorithm::P256)?.in_session(0))
    }

    /// Returns the same person at the beginning of a session.
    #[must_use]
    pub fn in_session(&self, session: u64) -> Self {
        Self { key: self.key.clone(), session, sequence: AtomicU64::new(0) }
    }

    #[must_use]
    pub fn id(&self) -> KeyId {
        key_id(self.key.public_key())
    }

    #[must_use]
    pub fn public(&self) -> PublicKey {
        self.key.public_key().clone()
    }

    /// Signs a command for the first generation of a federation.
    pub fn says(
        &self,
        federation: FederationId,
        now: Millis,
        command: Command,
    ) -> Result<Envelope, SignError> {
        let sequence = self.sequence.fetch_add(u64::from(self.session > 0), Ordering::Relaxed);
        self.sign(&Statement::new(
            (federation, 0),
            self.id(),
            (self.session, sequence),
            now + VALIDITY,
            command,
        ))
    }

    pub fn sign_directive(&self, payload: &[u8]) -> Result<DirectiveSignature, SignError> {
        let signature = Der(self.key.sign(&Directive::message(payload))?);
        Ok(DirectiveSignature { key: self.id(), signature })
    }

    pub fn sign(&self, statement: &Statement) -> Result<Envelope, SignError> {
        Envelope::direct(statement, |message| self.key.sign(message))
    }
}
