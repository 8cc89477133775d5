//! Changes: signed here, sent until their outcome is known.

use std::collections::BTreeSet;
use std::sync::Arc;

use ::http::Method;
use futures::StreamExt as _;
use verbund_api::ProblemKind;
use verbund_api::port::Submitted;
use verbund_api::wire::{ENVELOPE_TYPE, SessionDocument};
use verbund_identity::{Envelope, Precondition, Statement};
use verbund_keys::Author;
use verbund_model::resource::Millis;
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Outcome, Phrase, Refusal};
use verbund_texts::t;

use super::session::{Reserved, Session, SessionFile};
use super::{ApiError, Client, Http, Pending, RETRY_DELAYS};
use crate::exit::Exit;
use crate::failure::Failure;

/// How long a statement is valid, in milliseconds. The log accepts at most fifteen minutes by its
/// own clock, which may differ from ours.
const VALIDITY: Millis = 10 * 60 * 1000;
/// The number of statements under one signature. It is smaller than a session's window, so that no
/// statement is too old when it arrives.
const BATCH: usize = 512;
/// Envelopes of a batch that wait for their outcome at the same time.
const MAX_IN_FLIGHT: usize = 64;

/// A change to submit.
#[derive(Clone, Debug)]
pub struct Change {
    /// Describes the change for the user.
    pub about: String,
    pub command: Command,
    pub precondition: Option<Precondition>,
}

/// The result of sending an envelope.
enum Fate {
    Done(Submitted),
    /// It was refused. The second field is the text of the problem.
    Refused(Box<Refusal>, String),
    /// It never arrived, or was rejected without any effect.
    Failed(ApiError),
    /// It may have been carried out.
    Unknown(ApiError),
}

impl Fate {
    /// Returns the refusal, if there is one.
    fn refusal(&self) -> Option<&Refusal> {
        match self {
            Self::Done(Submitted { outcome: Outcome::Refused(refusal), .. }) => Some(refusal),
            Self::Refused(refusal, _) => Some(refusal),
            _ => None,
        }
    }
}

impl Client {
    /// Submits one change and waits for its outcome. Fails if it is refused, cannot be sent, or has
    /// an unknown outcome (exit code 7).
    pub async fn write(
        &self,
        about: impl Into<String>,
        command: Command,
    ) -> Result<Accepted, Failure> {
        let change = Change { about: about.into(), command, precondition: None };
        self.write_if(change).await
    }

    /// Like [`Client::write`], with a precondition.
    pub async fn write_if(&self, change: Change) -> Result<Accepted, Failure> {
        let mut results = self.write_all(vec![change]).await?;
        // One change has one result.
        results.pop().unwrap_or_else(|| Err(Failure::internal("")))
    }

    /// Submits many changes in any order, in batches with one signature each. Returns their results
    /// in the order of `changes`. Fails if the key cannot sign, or if there is no session.
    pub async fn write_all(
        &self,
        changes: Vec<Change>,
    ) -> Result<Vec<Result<Accepted, Failure>>, Failure> {
        let mut results = Vec::with_capacity(changes.len());
        for batch in changes.chunks(BATCH) {
            results.extend(self.write_batch(batch).await?);
        }
        Ok(results)
    }

    async fn write_batch(
        &self,
        changes: &[Change],
    ) -> Result<Vec<Result<Accepted, Failure>>, Failure> {
        let author = self.author().await?;
        let http = Http::new(Arc::clone(&self.routes), None);
        let mut results: Vec<Option<Result<Accepted, Failure>>> =
            changes.iter().map(|_| None).collect();
        let mut organisations = None;

        // The second round repeats the changes whose session the server no longer knew.
        for last in [false, true] {
            let open: Vec<usize> = (0..changes.len()).filter(|i| results[*i].is_none()).collect();
            if open.is_empty() {
                break;
            }

            let reserved = self.reserve(author, open.len() as u64).await?;
            let statements: Vec<Statement> = open
                .iter()
                .zip(reserved.first..)
                .map(|(i, n)| self.statement(author, &reserved, n, &changes[*i]))
                .collect();
            let envelopes = author.sign_batch(&statements)?;

            // A stream that holds a closure would keep this future from being `Send`.
            let mut sending = Vec::new();
            for (i, envelope) in open.into_iter().zip(envelopes) {
                let http = &http;
                sending.push(
                    async move { (i, self.send_until_known(http, &envelope).await, envelope) },
                );
            }
            let fates: Vec<_> =
                futures::stream::iter(sending).buffer_unordered(MAX_IN_FLIGHT).collect().await;

            for (i, fate, envelope) in fates {
                if let Fate::Refused(refusal, _) = &fate
                    && !last
                    && is_about_session(refusal)
                {
                    match &self.own_session {
                        Some(own) => *own.lock().await = None,
                        None => {
                            self.session_file(author).hold()?.discard(reserved.session.number)?
                        }
                    }
                    continue;
                }

                let fate = self.explained(fate, &mut organisations).await;
                let hint = match fate.refusal() {
                    Some(refusal) => self.other_kind_than(refusal).await,
                    None => None,
                };
                let result = self.settle(&changes[i].about, fate, envelope);
                results[i] = Some(result.map_err(|failure| match hint {
                    Some(hint) => failure.and_remedy(&hint),
                    None => failure,
                }));
            }
        }
        Ok(results.into_iter().flatten().collect())
    }

    /// Replaces the refusal if a role seems to be missing, but the organisation does not exist. The
    /// log refuses both with the same answer, so this reads the organisations.
    async fn explained(&self, fate: Fate, organisations: &mut Option<BTreeSet<String>>) -> Fate {
        let Some(Refusal::NotAuthorised { needed, .. }) = fate.refusal() else { return fate };
        let Some(name) = needed.value("organisation").map(ToString::to_string) else { return fate };
        if organisations.is_none()
            && let Ok(all) = self.list(Kind::Organisation).await
        {
            *organisations = Some(
                all.value.into_iter().map(|organisation| organisation.metadata.name).collect(),
            );
        }
        // If they cannot be read, the log's refusal stays.
        if organisations.as_ref().is_none_or(|all| all.contains(&name)) {
            return fate;
        }
        let refusal = Refusal::NotFound { what: Phrase::Resource(Kind::Organisation, name) };
        Fate::Refused(Box::new(refusal), String::new())
    }

    /// Sends an envelope with an unknown outcome again.
    pub async fn resume(&self, pending: Pending) -> Result<Accepted, Failure> {
        let http = Http::new(Arc::clone(&self.routes), None);
        let fate = match self.send_until_known(&http, &pending.envelope).await {
            // The envelope was sent before. Even if the log no longer remembers it, the change may
            // have been made.
            Fate::Refused(refusal, text) if is_forgotten(&refusal) => {
                Fate::Unknown(ApiError::Odd(text))
            }
            Fate::Failed(error) => Fate::Unknown(error),
            fate => fate,
        };
        self.settle(&pending.about, fate, pending.envelope)
    }

    fn statement(
        &self,
        author: &Author,
        reserved: &Reserved,
        sequence: u64,
        change: &Change,
    ) -> Statement {
        Statement {
            precondition: change.precondition,
            ..Statement::new(
                (self.context.federation, reserved.session.generation),
                author.id(),
                (reserved.session.number, sequence),
                now() + VALIDITY,
                change.command.clone(),
            )
        }
    }

    fn settle(&self, about: &str, fate: Fate, envelope: Envelope) -> Result<Accepted, Failure> {
        match fate {
            Fate::Done(Submitted { outcome: Outcome::Accepted(accepted), .. }) => Ok(accepted),
            Fate::Done(Submitted { outcome: Outcome::Refused(refusal), .. }) => {
                Err(self.refused(about, &refusal))
            }
            Fate::Refused(refusal, _) => Err(self.refused(about, &refusal)),
            Fate::Failed(error) => Err(error.failure(about.to_owned())),
            Fate::Unknown(error) => {
                let (context, federation) = (self.name.clone(), self.context.federation);
                let pending = Pending { context, federation, about: about.to_owned(), envelope };

                let kept = pending
                    .keep(&self.paths.pending())
                    .or_else(|_| pending.keep(&std::env::temp_dir()));
                let path = kept?.display().to_string();
                Err(Failure::new(t!("client-unknown", about = about, reason = error.to_string()))
                    .remedy(t!("client-unknown-remedy", path = path))
                    .of_kind(ProblemKind::OutcomeUnknown)
                    .exit_with(Exit::Unknown))
            }
        }
    }

    /// Sends one envelope until its outcome is known, it is refused, or the deadline has passed.
    /// Ctrl-C ends the wait.
    async fn send_until_known(&self, http: &Http, envelope: &Envelope) -> Fate {
        let bytes = hyper::body::Bytes::from(envelope.to_bytes());
        let began = tokio::time::Instant::now();
        let end = began + self.deadline;
        let mut delays = RETRY_DELAYS;
        let (mut doubt, mut told) = (false, false);
        let mut last: Option<ApiError> = None;

        loop {
            let attempt = http.json::<Submitted>(
                Method::POST,
                "/v1/envelopes",
                Some((ENVELOPE_TYPE, bytes.clone())),
            );
            let error = tokio::select! {
                answer = attempt => match answer {
                    Ok((_, submitted)) => return Fate::Done(submitted),
                    Err(error) => error,
                },
                () = tokio::time::sleep_until(end) => {
                    let late = || ApiError::Broken(t!("client-deadline", seconds = self.deadline.as_secs()));
                    return Fate::Unknown(last.unwrap_or_else(late));
                }
                _ = tokio::signal::ctrl_c() => return Fate::Unknown(ApiError::Broken(t!("client-interrupted"))),
            };

            doubt |= error.leaves_doubt();
            if let ApiError::Problem(problem) = &error
                && let Some(refusal) = &problem.refusal
            {
                let text = problem.detail.clone();
                let forgotten = doubt && is_forgotten(refusal);
                return if forgotten {
                    Fate::Unknown(error)
                } else {
                    Fate::Refused(Box::new(refusal.clone()), text)
                };
            }

            let pause = delays.next_delay();
            let over = tokio::time::Instant::now() + pause >= end;
            let hopeless =
                !doubt && error.is_nobody_there() && began.elapsed() >= self.unreachable_deadline;
            if over || hopeless || !error.is_passing() {
                return if doubt { Fate::Unknown(error) } else { Fate::Failed(error) };
            }

            self.explain_delay(&error, began, &mut told);
            last = Some(error);
            http.turn_elsewhere().await;
            tokio::time::sleep(pause).await;
        }
    }

    fn session_file(&self, author: &Author) -> SessionFile {
        SessionFile::new(&self.paths.sessions(), &self.context.federation, &author.id())
    }

    /// Reserves sequence numbers of the open session, or opens a session first. Other processes of
    /// this user wait in the meantime.
    async fn reserve(&self, author: &Author, count: u64) -> Result<Reserved, Failure> {
        if let Some(own) = &self.own_session {
            let mut own = own.lock().await;
            let session = match *own {
                Some(session) => session,
                None => self.open_session(author, 0).await?,
            };
            *own = Some(Session { next: session.next + count, ..session });
            return Ok(Reserved { session, first: session.next });
        }

        let file = self.session_file(author);
        let path = self.paths.sessions().display().to_string();
        let mut held =
            tokio::task::spawn_blocking(move || file.hold()).await?.map_err(|error| {
                Failure::new(t!(
                    "file-unwritable",
                    path = path,
                    reason = verbund_errors::io(&error)
                ))
                .remedy(t!("client-session-remedy"))
            })?;
        if held.usable(now()).is_none() {
            let session = self.open_session(author, held.last_number()).await?;
            held.put(session)?;
        }
        held.reserve(count)?.ok_or_else(|| Failure::internal(""))
    }

    async fn open_session(&self, author: &Author, last: u64) -> Result<Session, Failure> {
        let path = format!("/v1/sessions/{}", author.id());
        let document = self.read::<SessionDocument>(&path).await?;
        let document = document.map_err(|error| error.failure(t!("client-session")))?.value;
        let mut number = last.max(document.session.map_or(0, |session| session.number));
        let http = Http::new(Arc::clone(&self.routes), None);

        // Another machine with the same key may open a session at the same time. One of the next
        // numbers will be free.
        for _ in 0..5 {
            number += 1;
            let session = Session { generation: document.generation, number, until: 0, next: 1 };
            let change = Change {
                about: String::new(),
                command: Command::OpenSession {},
                precondition: None,
            };
            let envelope = author.sign(&self.statement(
                author,
                &Reserved { session, first: 0 },
                0,
                &change,
            ))?;

            match self.send_until_known(&http, &envelope).await {
                Fate::Done(Submitted {
                    outcome: Outcome::Accepted(Accepted::SessionOpened { until }),
                    ..
                }) => {
                    return Ok(Session { until, ..session });
                }
                Fate::Refused(refusal, _) if matches!(*refusal, Refusal::SessionNotNew { .. }) => {
                    let Refusal::SessionNotNew { last, .. } = *refusal else { continue };
                    number = number.max(last);
                }
                // It does not matter whether this session was opened, because the next attempt uses
                // another number.
                Fate::Unknown(error) | Fate::Failed(error) => {
                    return Err(error.failure(t!("client-session")));
                }
                Fate::Refused(refusal, text) => {
                    let failure = Failure::new(format!("{}: {text}", t!("client-session")));
                    return Err(failure.of_kind((&*refusal).into()));
                }
                Fate::Done(submitted) => {
                    let odd = ApiError::Odd(format!("{:?}", submitted.outcome));
                    return Err(odd.failure(t!("client-session")));
                }
            }
        }
        Err(Failure::new(t!("client-session-contended")))
    }

    /// Returns the user's failure for a refusal, with the remedy.
    #[must_use]
    pub fn refused(&self, about: &str, refusal: &Refusal) -> Failure {
        let remedies =
            self.other_contexts(refusal).into_iter().chain(super::error::of_refusal(refusal));
        let failure = Failure::new(format!("{about}: {}", verbund_errors::refusal(refusal)))
            .of_kind(refusal.into());
        if let Some(remedy) = super::error::of_release(refusal) {
            return failure.remedy(remedy).exit_with(Exit::Waiting);
        }
        remedies.fold(failure, |failure, remedy| failure.and_remedy(&remedy))
    }
}

/// Returns true if the session no longer exists. The log did not accept the statement, so the same
/// change can be submitted in a new session.
fn is_about_session(refusal: &Refusal) -> bool {
    matches!(
        refusal,
        Refusal::NoSession { .. }
            | Refusal::SequenceReused { .. }
            | Refusal::WrongGeneration { .. }
    )
}

/// Returns true if the log no longer knows whether it accepted the statement before.
fn is_forgotten(refusal: &Refusal) -> bool {
    matches!(
        refusal,
        Refusal::Expired { .. } | Refusal::SequenceTooOld { .. } | Refusal::NoSession { .. }
    )
}

/// Returns the time by the local clock.
#[must_use]
pub fn now() -> Millis {
    u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or(0)
}
