//! Signs the reports of a node with its registered key, in its own session.

use std::sync::Arc;

use tokio::sync::Mutex;
use verbund_identity::{Envelope, Statement, key_id};
use verbund_keys::Signer;
use verbund_model::resource::Millis;
use verbund_model::{Accepted, Command, FederationId, KeyId, Outcome, Refusal};
use verbund_node::{NodeHandle, SubmitError};

/// Time within which a command must be applied.
const VALID: Millis = 60_000;
/// Minimum remaining life of a session that is still used.
const LEAST_LIFE: Millis = 20 * 60_000;

#[derive(Debug, thiserror::Error)]
pub enum AuthorError {
    #[error("cannot sign with the node's key: {0}")]
    Sign(#[from] verbund_keys::SignError),
    /// The command did not reach the log, or its outcome is unknown.
    #[error(transparent)]
    Submit(#[from] SubmitError),
    #[error("refused: {0}")]
    Refused(#[from] Refusal),
}

#[derive(Clone, Copy)]
struct Session {
    number: u64,
    until: Millis,
    next: u64,
}

/// Submits commands in the node's name.
pub struct NodeAuthor {
    node: NodeHandle,
    federation: FederationId,
    key: KeyId,
    signer: Arc<dyn Signer>,
    session: Mutex<Option<Session>>,
}

impl NodeAuthor {
    pub fn new(node: NodeHandle, federation: FederationId, signer: Arc<dyn Signer>) -> Self {
        let key = key_id(signer.public_key());
        Self { node, federation, key, signer, session: Mutex::new(None) }
    }

    /// Submits a command and returns its result. Fails if the command is refused or its outcome is
    /// unknown.
    pub async fn submit(&self, command: Command) -> Result<Accepted, AuthorError> {
        match self.try_submit(command.clone()).await {
            // The session has ended, belonged to another process, or the log's time has jumped.
            // Retry once in a new one.
            Err(AuthorError::Refused(Refusal::NoSession { .. } | Refusal::Expired { .. })) => {
                *self.session.lock().await = None;
                self.try_submit(command).await
            }
            other => other,
        }
    }

    async fn try_submit(&self, command: Command) -> Result<Accepted, AuthorError> {
        let (session, sequence) = self.take_number().await?;
        self.submit_numbered(session, sequence, command).await
    }

    /// Returns the number of a session and its next sequence number.
    async fn take_number(&self) -> Result<(u64, u64), AuthorError> {
        let mut held = self.session.lock().await;
        let session = match held.filter(|session| session.until > self.node.time() + LEAST_LIFE) {
            Some(session) => session,
            None => self.open().await?,
        };
        *held = Some(Session { next: session.next + 1, ..session });
        Ok((session.number, session.next))
    }

    async fn open(&self) -> Result<Session, AuthorError> {
        let last =
            self.node.read_stale().0.last_session(&self.key).map_or(0, |session| session.number);
        let number = last + 1;
        match self.submit_numbered(number, 0, Command::OpenSession {}).await? {
            Accepted::SessionOpened { until } => Ok(Session { number, until, next: 1 }),
            // Apply never returns anything else. A session that has already ended is not used.
            _ => Ok(Session { number, until: 0, next: 1 }),
        }
    }

    async fn submit_numbered(
        &self,
        session: u64,
        sequence: u64,
        command: Command,
    ) -> Result<Accepted, AuthorError> {
        let state = self.node.read_stale().0;
        let statement = Statement::new(
            (self.federation, state.federation().value.generation),
            self.key,
            (session, sequence),
            state.time().max(self.node.time()) + VALID,
            command,
        );
        let envelope = super::start::waiting(|| {
            Envelope::direct(&statement, |message| self.signer.sign(message))
        })?;
        match self.node.submit(envelope.to_bytes()).await?.outcome {
            Outcome::Accepted(accepted) => Ok(accepted),
            Outcome::Refused(refusal) => Err(refusal.into()),
        }
    }
}
