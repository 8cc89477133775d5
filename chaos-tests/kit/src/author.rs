//! An author: a registered key that signs statements, one by one or in batches.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::Result;
use verbund_identity::{Envelope, Precondition, Statement};
use verbund_keys::{KeyFile, Passphrase, Signer, SoftwareKey};
use verbund_model::resource::Millis;
use verbund_model::{Algorithm, Command, FederationId, KeyId, PublicKey};

/// The validity of a statement, in milliseconds. It is long enough to send a statement again after
/// a long outage.
const VALIDITY: Millis = 10 * 60 * 1000;

/// A key that signs for one federation.
#[derive(Clone)]
pub struct Author {
    author: Arc<verbund_keys::Author>,
    federation: FederationId,
}

impl Author {
    /// Returns an author with a new key (P-256), which is not registered yet.
    pub fn new(federation: FederationId) -> Result<Self> {
        Ok(Self::with_signer(Arc::new(SoftwareKey::generate(Algorithm::P256)?), federation))
    }

    /// Returns the author whose encrypted key is in a file.
    pub fn from_file(path: &Path, passphrase: &str, federation: FederationId) -> Result<Self> {
        let file = KeyFile::read(path)?;
        let key = file.unlock(&Passphrase::new(passphrase.as_bytes().to_vec())?)?;
        Ok(Self::with_signer(Arc::new(key), federation))
    }

    pub fn with_signer(signer: Arc<dyn Signer>, federation: FederationId) -> Self {
        Self { author: Arc::new(verbund_keys::Author::new(signer)), federation }
    }

    #[must_use]
    pub fn public_key(&self) -> &PublicKey {
        self.author.signer().public_key()
    }

    #[must_use]
    pub fn key(&self) -> KeyId {
        self.author.id()
    }

    #[must_use]
    pub fn federation(&self) -> FederationId {
        self.federation
    }

    /// Signs any bytes, such as a login request.
    pub fn sign_bytes(&self, message: &[u8]) -> Result<Vec<u8>> {
        Ok(self.author.signer().sign(message)?)
    }

    /// Returns a statement that is valid for ten minutes.
    #[must_use]
    pub fn statement(
        &self,
        at: (u64, u64),
        precondition: Option<Precondition>,
        command: Command,
    ) -> Statement {
        Statement {
            precondition,
            ..Statement::new((self.federation, 0), self.key(), at, now() + VALIDITY, command)
        }
    }

    /// Signs a statement on its own.
    pub fn sign(&self, statement: &Statement) -> Result<Envelope> {
        Ok(self.author.sign(statement)?)
    }

    /// Signs all statements with one signature.
    pub fn sign_batch(&self, statements: &[Statement]) -> Result<Vec<Envelope>> {
        Ok(self.author.sign_batch(statements)?)
    }
}

/// An open session, with its number and the next sequence number.
#[derive(Debug)]
pub struct Session {
    pub number: u64,
    next: AtomicU64,
}

impl Session {
    /// Returns a session that was just opened with sequence number `opened_with`.
    #[must_use]
    pub fn opened(number: u64, opened_with: u64) -> Self {
        Self { number, next: AtomicU64::new(opened_with + 1) }
    }

    /// Returns the session number and the sequence number of the next statement.
    pub fn take(&self) -> (u64, u64) {
        (self.number, self.next.fetch_add(1, Ordering::Relaxed))
    }
}

/// Returns the time of this machine's clock, in milliseconds since 1970.
#[must_use]
pub fn now() -> Millis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Millis::try_from(since.as_millis()).unwrap_or(Millis::MAX)
}

#[cfg(test)]
mod tests {
    use verbund_identity::{PureVerifier, SignatureVerifier as _, sha256};

    use super::*;

    #[test]
    fn changed_payload_invalidates_the_signature() {
        let author = Author::new(FederationId(sha256(b"f"))).unwrap();
        let statement = |n| author.statement((1, n), None, Command::OpenSession {});
        let mut envelopes = author.sign_batch(&(1..=5).map(statement).collect::<Vec<_>>()).unwrap();
        envelopes.push(author.sign(&statement(9)).unwrap());
        for mut envelope in envelopes {
            let holds = |envelope: &Envelope| {
                let signed = envelope.signed().unwrap();
                PureVerifier.verify(author.public_key(), &signed.message, signed.signature)
            };
            assert!(holds(&envelope));
            envelope.payload[10] ^= 1;
            assert!(!holds(&envelope));
        }
    }
}
