//! Submits the agent's commands: sessions, sequence numbers, signatures.

use std::fs;
use std::hash::{BuildHasher as _, RandomState};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use serde::{Deserialize, Serialize};
use verbund_agent_core::Membership;
use verbund_agent_link::{LinkError, Sessions};
use verbund_identity::Statement;
use verbund_keys::{SignError, Signer, files};
use verbund_model::resource::Millis;
use verbund_model::{Accepted, Command, Outcome, Refusal};

use crate::blocking::off_runtime;
use crate::clock::Clock;
use crate::uplink::Uplink;

/// The validity of an envelope, in milliseconds. It is long enough to find a leader, and below the
/// limit of 15 min.
const VALIDITY: Millis = 5 * 60 * 1000;
/// Each author shortens the validity by a random time below this, in milliseconds. Otherwise two
/// agents of one cluster that register at the same moment would sign the same bytes, and both get
/// the same incarnation.
const VALIDITY_SPREAD: Millis = 60 * 1000;
/// A session is no longer used if it ends within this time, in milliseconds.
const MIN_REMAINING: Millis = 20 * 60 * 1000;
/// Delay before a command with an unknown outcome is submitted again.
const RETRY_DELAY: Duration = Duration::from_millis(500);
/// The number of sequence numbers that are reserved at a time. A restart loses those that were not
/// used.
const BLOCK: u64 = 64;

/// Why a command was not submitted, or why its outcome is unknown.
#[derive(Debug, thiserror::Error)]
pub enum AuthorError {
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("cannot write the session to {path}: {source}")]
    Keep { path: PathBuf, source: std::io::Error },
    #[error("cannot open a session: {0}")]
    Session(String),
    #[error(
        "the daemon is in federation generation {found}, but this agent has registered in generation {own}"
    )]
    OtherGeneration { found: u32, own: u32 },
}

/// Stores the session between starts. A key may open only a few sessions, and each lasts a day.
#[derive(Clone, Debug)]
pub struct SessionStore(Option<PathBuf>);

impl SessionStore {
    #[must_use]
    pub fn in_folder(folder: &std::path::Path) -> Self {
        Self(Some(folder.join(crate::enrolment::SESSION)))
    }

    /// Creates a store that keeps nothing, so that each start opens a session. For simulations.
    #[must_use]
    pub const fn none() -> Self {
        Self(None)
    }

    async fn read(&self) -> Option<Session> {
        let path = self.0.clone()?;
        // A missing or damaged file contains no session.
        off_runtime(|| serde_json::from_slice(&fs::read(path).ok()?).ok()).await.ok()?
    }

    async fn write(&self, session: Session) -> Result<(), AuthorError> {
        let Some(path) = self.0.clone() else { return Ok(()) };
        let keep = |source| AuthorError::Keep { path: path.clone(), source };
        let file = path.clone();
        let written =
            off_runtime(move || files::replace_json(&file, &session, files::PUBLIC)).await;
        written.map_err(keep)?.map_err(|error| keep(error.into()))
    }
}

/// Returns true if the federation does not know the session, or if another process has used it in
/// the meantime.
const fn rejects_session(outcome: &Outcome) -> bool {
    matches!(
        outcome,
        Outcome::Refused(
            Refusal::NoSession { .. }
                | Refusal::SequenceTooOld { .. }
                | Refusal::SequenceReused { .. }
                | Refusal::WrongGeneration { .. }
        )
    )
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Session {
    generation: u32,
    number: u64,
    until: Millis,
    /// The first sequence number that is not reserved.
    next: u64,
}

/// Signs and submits commands in the agent's name.
pub struct Author<U> {
    uplink: U,
    key: verbund_keys::Author,
    clock: Arc<dyn Clock>,
    store: SessionStore,
    session: Option<(Sessions, Session)>,
    /// Sequence numbers that were reserved for this process and are still unused.
    reserved: std::ops::Range<u64>,
    validity: Millis,
    /// The only federation generation for which it signs, once that is fixed.
    generation: Option<u32>,
}

impl<U: Uplink> Author<U> {
    #[must_use]
    pub fn new(
        uplink: U,
        signer: Arc<dyn Signer>,
        clock: Arc<dyn Clock>,
        store: SessionStore,
    ) -> Self {
        let key = verbund_keys::Author::new(signer);
        let validity = VALIDITY - RandomState::new().hash_one(()) % VALIDITY_SPREAD;
        Self {
            uplink,
            key,
            clock,
            store,
            session: None,
            reserved: 0..0,
            validity,
            generation: None,
        }
    }

    /// Signs only for the federation generation of the last accepted command from now on, and
    /// returns that generation. Reports name epochs and rounds, which may mean something else after
    /// a recovery.
    pub(crate) fn keep_generation(&mut self) -> u32 {
        *self.generation.insert(self.session.as_ref().map_or(0, |(_, session)| session.generation))
    }

    /// Returns the federation that accepted the last command.
    pub(crate) fn membership(&self) -> Option<Membership> {
        let (sessions, session) = self.session.as_ref()?;
        Some(Membership { federation: sessions.federation, generation: session.generation })
    }

    /// Signs commands with one signature, submits them side by side, and returns the outcome of each.
    /// The log applies them in any order. After [`AuthorError::Link`] a command may have been applied.
    ///
    /// Fails if nothing was submitted.
    pub async fn submit_all(
        &mut self,
        commands: Vec<Command>,
    ) -> Result<Vec<Result<Outcome, AuthorError>>, AuthorError> {
        let mut statements = Vec::new();
        for command in commands {
            let (sessions, session) = self.session().await?;
            let sequence = self.sequence(session).await?;
            statements.push(self.statement(&sessions, session.number, sequence, command));
        }

        let envelopes = self.key.sign_batch(&statements)?;
        let outcomes =
            join_all(envelopes.iter().map(|one| self.uplink.submit(one.to_bytes()))).await;

        let judge = |outcome: Result<Outcome, LinkError>| match outcome? {
            refused if rejects_session(&refused) => {
                self.session = None;
                Err(AuthorError::Session("the federation has rejected the last one".to_owned()))
            }
            outcome => Ok(outcome),
        };
        Ok(outcomes.into_iter().map(judge).collect())
    }

    /// Submits a command that must not be applied twice. While the outcome is unknown, the same
    /// envelope is submitted again, and the federation applies it at most once.
    ///
    /// Fails if nothing was submitted, or if the daemon refused the envelope.
    pub async fn submit_once(&mut self, command: &Command) -> Result<Outcome, AuthorError> {
        let (sessions, session) = self.session().await?;
        let sequence = self.sequence(session).await?;
        let envelope = self.sign(&sessions, session.number, sequence, command.clone())?;
        loop {
            match self.uplink.submit(envelope.clone()).await {
                Ok(outcome) => {
                    if rejects_session(&outcome) {
                        self.session = None;
                    }
                    return Ok(outcome);
                }
                Err(refused @ LinkError::Refused(_)) => return Err(refused.into()),
                Err(error) => {
                    tracing::info!(%error, "no outcome for a submitted change; submitting it again")
                }
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    async fn session(&mut self) -> Result<(Sessions, Session), AuthorError> {
        let now = self.clock.wall();
        let lives = |session: &Session| session.until > now.saturating_add(MIN_REMAINING);
        if let Some((sessions, session)) =
            self.session.clone().filter(|(_, session)| lives(session))
        {
            return Ok((sessions, session));
        }
        let sessions = self.uplink.sessions().await?;
        if let Some(own) = self.generation.filter(|own| *own != sessions.generation) {
            return Err(AuthorError::OtherGeneration { found: sessions.generation, own });
        }

        let stored = self.store.read().await;
        let (generation, number) = (sessions.generation, sessions.last);
        let known =
            stored.filter(|stored| (stored.generation, stored.number) == (generation, number));
        // Another process may have opened or used the session, and some of its envelopes may still
        // be on their way.
        let open = sessions.open.map(|open| {
            let next = open.highest.saturating_add(BLOCK).max(known.map_or(0, |known| known.next));
            Session { generation, number, until: open.until, next }
        });
        let usable = open.or(known).filter(lives);
        // A session that this process has given up is not used again.
        let fresh = self.reserved.is_empty() && self.session.is_none();
        let session = match usable.filter(|_| fresh) {
            Some(session) => session,
            None => self.open(&sessions, stored.map_or(0, |stored| stored.number)).await?,
        };
        self.reserved = 0..0;
        self.session = Some((sessions.clone(), session));
        Ok((sessions, session))
    }

    async fn open(&self, sessions: &Sessions, last: u64) -> Result<Session, AuthorError> {
        let mut number = sessions.last.max(last);
        for _ in 0..5 {
            number += 1;
            let envelope = self.sign(sessions, number, 0, Command::OpenSession {})?;
            match self.uplink.submit(envelope).await? {
                Outcome::Accepted(Accepted::SessionOpened { until }) => {
                    let session =
                        Session { generation: sessions.generation, number, until, next: 1 };
                    self.store.write(session).await?;
                    return Ok(session);
                }
                Outcome::Refused(Refusal::SessionNotNew { last, .. }) => number = number.max(last),
                other => return Err(AuthorError::Session(format!("{other:?}"))),
            }
        }
        Err(AuthorError::Session(
            "another process uses the same key; run only one agent for each cluster".to_owned(),
        ))
    }

    async fn sequence(&mut self, mut session: Session) -> Result<u64, AuthorError> {
        if self.reserved.is_empty() {
            let first = session.next;
            session.next += BLOCK;
            // Write the session to disk before the first of these numbers is used.
            self.store.write(session).await?;
            self.reserved = first..session.next;
            if let Some((_, kept)) = &mut self.session {
                *kept = session;
            }
        }
        let sequence = self.reserved.start;
        self.reserved.start += 1;
        Ok(sequence)
    }

    fn sign(
        &self,
        sessions: &Sessions,
        session: u64,
        sequence: u64,
        command: Command,
    ) -> Result<Vec<u8>, AuthorError> {
        Ok(self.key.sign(&self.statement(sessions, session, sequence, command))?.to_bytes())
    }

    fn statement(
        &self,
        sessions: &Sessions,
        session: u64,
        sequence: u64,
        command: Command,
    ) -> Statement {
        Statement::new(
            (sessions.federation, sessions.generation),
            self.key.id(),
            (session, sequence),
            self.clock.wall().saturating_add(self.validity),
            command,
        )
    }
}
