//! The clients of one federation generation: a writer and a reader at each node, and a watcher that
//! changes its node after every failure.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use verbund_api::wire::StreamAnswer;
use verbund_identity::{Envelope, Statement};
use verbund_kit::api::{
    ApiEndpoint, ChangesGone, Connection, EnvelopeStream, Watch, Watched, log_in_once,
};
use verbund_kit::{Author, Session, until_async};
use verbund_model::{Accepted, Command, Document, Hash, Outcome};

/// Pauses between two requests of a client, and after a failure.
const PACE: Duration = Duration::from_millis(400);
const RETRY: Duration = Duration::from_millis(500);
/// Time limit of a request.
pub const TRY: Duration = Duration::from_secs(3);

/// What the clients have seen.
#[derive(Debug, Default)]
pub struct History {
    /// The acknowledged writes: hash of the payload, and log index.
    pub acknowledged: Vec<(Hash, u64)>,
    /// The log indexes of the changes that the watcher got, in their order.
    pub watched: Vec<u64>,
    /// The log indexes that the watcher skipped, because all nodes had restarted, and one had
    /// answered that their changes are gone.
    pub skipped: Vec<Range<u64>>,
    /// Reads that returned less than was acknowledged before they began.
    pub stale_reads: Vec<String>,
    /// The numbers of successful writes and reads at each node.
    answers: BTreeMap<String, (u64, u64)>,
    /// The highest acknowledged index of each entry.
    newest: BTreeMap<String, u64>,
    may_skip: bool,
    /// Why the last watch ended.
    watch_error: String,
}

/// How much the clients have done so far.
pub struct Progress {
    /// The numbers of successful writes and reads, by the name of the node.
    pub answers: BTreeMap<String, (u64, u64)>,
    /// The highest acknowledged index.
    pub written: u64,
}

struct Shared {
    author: Author,
    generation: u32,
    session: Session,
    endpoints: Mutex<Vec<ApiEndpoint>>,
    history: Mutex<History>,
}

pub struct Load {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
    /// When the watcher was last known to be up to date.
    caught_up: Instant,
}

/// Connects as `author`, with a new certificate, because the CA may have been replaced.
pub async fn connect(endpoint: &ApiEndpoint, author: &Author) -> Result<Connection> {
    let connecting = async { endpoint.connect(Some(&log_in_once(endpoint, author).await?)).await };
    timeout(TRY, connecting).await.context("no connection")?
}

impl Load {
    /// Opens a session at `first`, and starts the watcher. [`Load::add_clients`] adds the other
    /// clients.
    pub async fn start(author: Author, generation: u32, first: &ApiEndpoint) -> Result<Self> {
        let session = Session::opened(u64::from(generation) + 1, 0);
        let shared = Arc::new(Shared {
            author,
            generation,
            session,
            endpoints: Mutex::default(),
            history: Mutex::default(),
        });

        let envelope = shared.sign((shared.session.number, 0), Command::OpenSession {})?;
        let open = || async {
            let stream = EnvelopeStream::open(&mut connect(first, &shared.author).await?).await?;
            match timeout(TRY, stream.submit(&envelope)).await?? {
                StreamAnswer::Outcome { index, outcome: Outcome::Accepted(_) } => Ok(index),
                other => anyhow::bail!("{other:?}"),
            }
        };
        let (opened, _) =
            until_async("the writer's session", Duration::from_secs(60), open).await?;

        let mut tasks = JoinSet::new();
        tasks.spawn(Arc::clone(&shared).watch(opened));
        Ok(Self { shared, tasks, caught_up: Instant::now() })
    }

    /// Starts a writer and a reader at a node. Must be called within the runtime. They are
    /// separate, so that a node which is cut off gets both kinds of requests.
    pub fn add_clients(&mut self, name: &str, endpoint: ApiEndpoint) {
        lock(&self.shared.endpoints).push(endpoint.clone());

        for writes in [true, false] {
            let (shared, name, endpoint) =
                (Arc::clone(&self.shared), name.to_owned(), endpoint.clone());
            self.tasks.spawn(async move {
                loop {
                    // Faults make requests fail. A write without an answer may or may not be in the
                    // log.
                    let _ = if writes {
                        shared.write(&name, &endpoint).await
                    } else {
                        shared.read(&name, &endpoint).await
                    };
                    sleep(RETRY).await;
                }
            });
        }
    }

    pub fn progress(&self) -> Progress {
        let history = lock(&self.shared.history);
        let written = history.newest.values().max().copied().unwrap_or_default();
        Progress { answers: history.answers.clone(), written }
    }

    /// Fails unless the watcher has got a change after `index`. Nodes keep changes in memory, so
    /// the watcher may skip some if all `starts` of the nodes lie after it was last up to date.
    pub fn expect_watched(&mut self, index: u64, starts: &[Instant]) -> Result<()> {
        let mut history = lock(&self.shared.history);
        let is_behind = history.watched.last() <= Some(&index);
        history.may_skip = is_behind && starts.iter().all(|start| *start > self.caught_up);
        ensure!(!is_behind, "the watcher has no change after {index}: {}", history.watch_error);

        self.caught_up = Instant::now();
        Ok(())
    }

    pub async fn stop(mut self) -> History {
        self.tasks.shutdown().await;
        std::mem::take(&mut *lock(&self.shared.history))
    }
}

impl Shared {
    fn sign(&self, at: (u64, u64), command: Command) -> Result<Envelope> {
        self.author.sign(&Statement {
            generation: self.generation,
            ..self.author.statement(at, None, command)
        })
    }

    /// Writes until a request fails.
    async fn write(&self, name: &str, endpoint: &ApiEndpoint) -> Result<()> {
        let mut connection = connect(endpoint, &self.author).await?;
        let stream = timeout(TRY, EnvelopeStream::open(&mut connection)).await??;

        loop {
            let at = self.session.take();
            let document =
                Document::from_value(&json!({ "number": at.1 })).context("not a document")?;
            let (entry, organisation) = (name.parse()?, crate::desk::OWNER.parse()?);
            let envelope = self.sign(
                at,
                Command::ApplyCatalogueEntry {
                    name: entry,
                    organisation,
                    schema_version: 1,
                    document,
                },
            )?;

            let answer = timeout(TRY, stream.submit(&envelope)).await??;
            let StreamAnswer::Outcome {
                outcome: Outcome::Accepted(Accepted::Changed { version }),
                ..
            } = answer
            else {
                anyhow::bail!("{answer:?}");
            };
            {
                let mut history = lock(&self.history);
                history.acknowledged.push((envelope.payload_hash(), version));
                history.newest.insert(name.to_owned(), version);
                history.answers.entry(name.to_owned()).or_default().0 += 1;
            }
            sleep(PACE).await;
        }
    }

    /// Reads the entry that was written last, at any node, until a request fails. Each answer must
    /// contain that write (I1).
    async fn read(&self, reader: &str, endpoint: &ApiEndpoint) -> Result<()> {
        let mut connection = connect(endpoint, &self.author).await?;

        loop {
            sleep(PACE).await;
            let newest = lock(&self.history).newest.clone();
            let Some((name, acknowledged)) = newest.into_iter().max_by_key(|(_, version)| *version)
            else {
                continue;
            };

            let answer = timeout(TRY, connection.get(&format!("/v1/catalogue/{name}"))).await??;
            let found = match answer.status.as_u16() {
                404 => 0,
                _ => answer.json::<Value>()?["metadata"]["resourceVersion"]
                    .as_u64()
                    .context("no version")?,
            };

            let mut history = lock(&self.history);
            history.answers.entry(reader.to_owned()).or_default().1 += 1;
            if found < acknowledged {
                history.stale_reads.push(format!(
                    "{reader} read {name} at {found}, after {acknowledged} was acknowledged"
                ));
            }
        }
    }

    async fn watch(self: Arc<Self>, mut position: u64) {
        for turn in 0..usize::MAX {
            let endpoint = {
                let endpoints = lock(&self.endpoints);
                endpoints.get(turn % endpoints.len().max(1)).cloned()
            };
            if let Some(endpoint) = endpoint
                && let Err(error) = self.watch_at(&endpoint, &mut position).await
            {
                let mut history = lock(&self.history);
                history.watch_error = format!("{error:#}");

                if let Some(&ChangesGone { oldest }) = error.downcast_ref()
                    && history.may_skip
                {
                    println!("  the watcher was at {position}, but {error}");
                    history.skipped.push(position + 1..oldest);
                    position = oldest - 1;
                }
            }
            sleep(RETRY).await;
        }
    }

    /// Follows the changes after `position` until the node fails or sends none.
    async fn watch_at(&self, endpoint: &ApiEndpoint, position: &mut u64) -> Result<()> {
        let mut connection = connect(endpoint, &self.author).await?;
        let mut watch =
            timeout(TRY, Watch::resume(&mut connection, &["catalogue"], *position)).await??;

        let mut last_change = Instant::now();
        loop {
            if let Watched::Is(resource) = timeout(TRY, watch.next()).await?? {
                *position = resource.metadata.resource_version;
                lock(&self.history).watched.push(*position);
                last_change = Instant::now();
            }
            ensure!(last_change.elapsed() < TRY, "only bookmarks arrive");
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
