//! A steady load of writes that survives the loss of sites. Writes with an unknown outcome are sent
//! again in the same envelope, and all results are recorded.

mod history;
mod lines;

pub use history::{Fate, History, Write};

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::error::Elapsed;
use verbund_api::wire::StreamAnswer;
use verbund_identity::Envelope;
use verbund_model::{Accepted, CatalogueName, Command, Document, OrgName, Outcome};
use verbund_testbed::until_async;

use crate::api::{EnvelopeStream, Lost};
use crate::author::{Author, Session};
use crate::federation::Federation;
use crate::site::Site;
use lines::Lines;

/// The number of sessions that the writers share, which is the maximum for one key.
const SESSIONS: u64 = 16;
/// Time limit of a try, before the envelope is sent to another site.
const TRY: Duration = Duration::from_secs(5);
/// How long a write may stay without an outcome before it counts as unknown.
const GIVE_UP: Duration = Duration::from_secs(60);
/// How long it may take until several thousand more writes are acknowledged.
const MORE: Duration = Duration::from_secs(120);
/// Time to read the answers that a site sent before it was frozen.
const READ: Duration = Duration::from_millis(200);
/// Pause of a writer between tries.
const PAUSE: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// Number of writers. Each has one outstanding write.
    pub writers: usize,
    /// Target rate of all writers together, in writes per second.
    pub rate: u32,
    /// The number of catalogue entries for each writer. It overwrites them repeatedly, and no other
    /// writer uses them.
    pub names: usize,
}

impl Default for Load {
    fn default() -> Self {
        Self { writers: 48, rate: 400, names: 5 }
    }
}

pub struct Traffic {
    stop: watch::Sender<bool>,
    tasks: Vec<JoinHandle<Result<()>>>,
    lines: Arc<Lines>,
    writes: Arc<Mutex<Vec<Write>>>,
    since: Instant,
}

impl Traffic {
    /// Opens the author's sessions, and starts the load at all running sites of the federation.
    pub async fn start(federation: &Federation, author: &Author, load: Load) -> Result<Self> {
        let lines = Arc::new(Lines::open(federation, author).await?);
        let mut sessions = Vec::new();
        for number in 1..=SESSIONS {
            let envelope =
                author.sign(&author.statement((number, 0), None, Command::OpenSession {}))?;
            let mut at = 0;
            let fate = resolve(&lines, &mut at, &envelope, &mut Tries::default()).await?;
            anyhow::ensure!(
                matches!(fate, Fate::Applied { .. }),
                "session {number} was not opened: {fate:?}"
            );
            sessions.push(Arc::new(Session::opened(number, 0)));
        }

        let (stop, stopped) = watch::channel(false);
        let writes = Arc::new(Mutex::new(Vec::new()));
        let pace = Duration::from_secs(1) * u32::try_from(load.writers)? / load.rate.max(1);
        let tasks = (0..load.writers).map(|number| {
            let writer = Writer {
                number,
                names: load.names,
                at: number % federation.sites.len(),
                author: author.clone(),
                session: sessions[number % sessions.len()].clone(),
                lines: lines.clone(),
                writes: writes.clone(),
            };
            tokio::spawn(writer.run(pace, stopped.clone()))
        });

        Ok(Self { stop, tasks: tasks.collect(), lines, writes, since: Instant::now() })
    }

    /// Returns the number of acknowledged writes so far.
    #[must_use]
    pub fn acknowledged(&self) -> usize {
        let writes = self.writes.lock().unwrap_or_else(PoisonError::into_inner);
        writes.iter().filter(|write| matches!(write.fate, Fate::Applied { .. })).count()
    }

    /// Waits for this many more acknowledgements.
    pub async fn acknowledge(&self, more: usize) -> Result<()> {
        let wanted = self.acknowledged() + more;
        let look = || async {
            let have = self.acknowledged();
            anyhow::ensure!(have >= wanted, "{have} of {wanted}");
            Ok(())
        };
        until_async("acknowledged writes", MORE, look).await.map(drop)
    }

    /// Kills a site while at least one write waits for its answer, so that the outcome is unknown.
    /// Freezes the site first, and waits until its last answers have been read. Fails if no writer
    /// uses the site.
    pub async fn kill_in_a_write(&self, site: &mut Site, position: usize) -> Result<()> {
        site.freeze()?;
        let look = || async {
            tokio::time::sleep(READ).await;
            anyhow::ensure!(
                self.lines.unanswered(position) > 0,
                "no write waits for an answer of {}",
                site.name
            );
            Ok(())
        };
        until_async("a write at the site to be killed", TRY, look).await?;
        site.kill()
    }

    /// Returns the highest acknowledged resource version so far.
    #[must_use]
    pub fn last_version(&self) -> u64 {
        let writes = self.writes.lock().unwrap_or_else(PoisonError::into_inner);
        writes
            .iter()
            .filter_map(|write| {
                if let Fate::Applied { version, .. } = write.fate { Some(version) } else { None }
            })
            .max()
            .unwrap_or(0)
    }

    /// Stops the load after every writer has finished its last write, and returns the history.
    pub async fn stop(self) -> Result<History> {
        let until = Instant::now();
        self.stop.send_replace(true);
        for task in self.tasks {
            task.await??;
        }
        let writes =
            std::mem::take(&mut *self.writes.lock().unwrap_or_else(PoisonError::into_inner));
        Ok(History { writes, since: self.since, until })
    }
}

struct Writer {
    number: usize,
    names: usize,
    at: usize,
    author: Author,
    session: Arc<Session>,
    lines: Arc<Lines>,
    writes: Arc<Mutex<Vec<Write>>>,
}

impl Writer {
    async fn run(mut self, pace: Duration, stopped: watch::Receiver<bool>) -> Result<()> {
        let mut tick = tokio::time::interval(pace);
        // After a gap, the writers catch up, so that a short gap does not lower the rate.
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Burst);
        for number in 0.. {
            tick.tick().await;
            if *stopped.borrow() {
                break;
            }
            self.write(number).await?;
        }
        Ok(())
    }

    async fn write(&mut self, number: u64) -> Result<()> {
        let name = format!("w{}-{}", self.number, number % self.names as u64);
        let document = serde_json::json!({ "writer": self.number, "number": number });
        let command = Command::ApplyCatalogueEntry {
            name: CatalogueName::new(name.clone())?,
            organisation: OrgName::new("o1")?,
            schema_version: 1,
            document: Document::from_value(&document).context("an object is a document")?,
        };
        let envelope =
            self.author.sign(&self.author.statement(self.session.take(), None, command))?;
        let (sent, mut tries) = (Instant::now(), Tries::default());
        let fate = resolve(&self.lines, &mut self.at, &envelope, &mut tries).await?;
        let payload = envelope.payload_hash();
        let write = Write {
            name,
            number,
            payload,
            sent,
            fate,
            tries: tries.count,
            was_unknown: tries.unknown,
        };
        self.writes.lock().unwrap_or_else(PoisonError::into_inner).push(write);
        Ok(())
    }
}

#[derive(Default)]
struct Tries {
    count: u32,
    /// True if a try ended without an answer, so the write may have been applied.
    unknown: bool,
}

/// Sends the envelope until it has an outcome: first to the site `at`, then to the next one if that
/// fails.
async fn resolve(
    lines: &Lines,
    at: &mut usize,
    envelope: &Envelope,
    tries: &mut Tries,
) -> Result<Fate> {
    let start = Instant::now();
    loop {
        tries.count += 1;
        let why = match lines.at(*at).await {
            Err(error) => format!("{error:#}"),
            Ok(stream) => match submit(lines, *at, &stream, envelope).await {
                Ok(Ok(StreamAnswer::Outcome { outcome, .. })) => return Ok(fate(outcome)),
                Ok(Ok(StreamAnswer::Failed { refusal: Some(refusal), .. })) => {
                    return Ok(Fate::Refused { why: format!("at the edge: {refusal}") });
                }
                Ok(Ok(StreamAnswer::Failed { problem, detail, .. })) => {
                    tries.unknown |= problem == "outcome-unknown";
                    format!("{problem}: {detail}")
                }
                Ok(Err(lost)) => {
                    tries.unknown = true;
                    lost.to_string()
                }
                Err(_) => {
                    tries.unknown = true;
                    format!("no answer within {TRY:?}")
                }
            },
        };

        if start.elapsed() > GIVE_UP {
            return Ok(Fate::Unknown { why });
        }
        *at = (*at + 1) % lines.len();
        tokio::time::sleep(PAUSE).await;
    }
}

/// Sends the envelope on a site's stream. Fails without an answer within [`TRY`].
async fn submit(
    lines: &Lines,
    site: usize,
    stream: &EnvelopeStream,
    envelope: &Envelope,
) -> Result<Result<StreamAnswer, Lost>, Elapsed> {
    let _counted = lines.under_way(site);
    tokio::time::timeout(TRY, stream.submit(envelope)).await
}

fn fate(outcome: Outcome) -> Fate {
    match outcome {
        Outcome::Accepted(Accepted::Changed { version }) => {
            Fate::Applied { version, at: Instant::now() }
        }
        Outcome::Accepted(Accepted::SessionOpened { .. }) => {
            Fate::Applied { version: 0, at: Instant::now() }
        }
        other => Fate::Refused { why: format!("{other:?}") },
    }
}
