//! Collects envelopes in batches. Appends them if this node leads, and otherwise forwards them to
//! the leader.

use std::sync::Arc;

use futures::StreamExt as _;
use openraft::errors::ClientWriteError;
use openraft::raft::WriteOption;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use verbund_machine::Entry;

use super::forward::Forward;
use super::{SubmitError, Submitted, Waiting, unknown};
use crate::consensus::raft::{Command, Raft, WriteResults};
use crate::local::Local;
use crate::peers::Peers;

/// The maximum number of envelopes in a batch, and its approximate maximum size in bytes.
const BATCH: usize = 512;
const BATCH_BYTES: usize = 1024 * 1024;
/// The maximum number of concurrent batches.
const IN_FLIGHT: usize = 64;

pub(super) struct Batcher {
    local: Arc<Local>,
    raft: Raft,
    peers: Arc<Peers>,
    permits: Arc<Semaphore>,
}

impl Batcher {
    pub(super) fn new(local: Arc<Local>, raft: Raft, peers: Arc<Peers>) -> Self {
        Self { local, raft, peers, permits: Arc::new(Semaphore::new(IN_FLIGHT)) }
    }

    /// Runs until all senders are gone.
    pub(super) async fn run(self, mut line: mpsc::Receiver<Waiting>) {
        let mut batch = Vec::new();
        let mut held: Option<Waiting> = None;

        loop {
            // Wait for the permit first. Meanwhile more envelopes gather for the batch.
            let Ok(permit) = self.permits.clone().acquire_owned().await else { return };
            let first = match held.take() {
                Some(waiting) => waiting,
                None => match line.recv().await {
                    Some(waiting) => waiting,
                    None => return,
                },
            };

            let mut bytes = first.envelope.len();
            batch.push(first);
            while batch.len() < BATCH {
                let Ok(next) = line.try_recv() else { break };
                bytes += next.envelope.len();
                if bytes > BATCH_BYTES {
                    held = Some(next);
                    break;
                }
                batch.push(next);
            }

            self.dispatch(std::mem::take(&mut batch), permit).await;
        }
    }

    async fn dispatch(&self, batch: Vec<Waiting>, permit: OwnedSemaphorePermit) {
        let leader = self.raft.current_leader().await;
        if leader == Some(self.local.id.0) {
            self.lead(batch, permit).await;
            return;
        }
        let forward = Forward {
            local: self.local.clone(),
            raft: self.raft.clone(),
            peers: self.peers.clone(),
        };
        tokio::spawn(async move {
            forward.carry(batch).await;
            drop(permit);
        });
    }

    async fn lead(&self, batch: Vec<Waiting>, permit: OwnedSemaphorePermit) {
        if let Err(error) = writable(&self.local) {
            batch.into_iter().for_each(|waiting| waiting.finish(Err(error.clone())));
            return;
        }

        // Applying entries ensures increasing times. If the leader did so itself, its timestamps
        // would stay wrong after its clock was corrected.
        let stamp = self.stamp();
        let command = |waiting: &Waiting| Entry { stamp, envelope: waiting.envelope.to_vec() };
        let commands: Vec<Command> =
            batch.iter().map(|waiting| Command(command(waiting).to_bytes().into())).collect();
        self.local.counters.submit_batches.add(1);
        self.local.counters.submitted.add(commands.len() as u64);

        let results = self.raft.client_write_many(commands, WriteOption::default()).await;
        let local = self.local.clone();
        tokio::spawn(async move {
            match results {
                Ok(results) => {
                    collect(&local, batch, results).await;
                }
                Err(_) => {
                    batch.into_iter().for_each(|waiting| waiting.finish(Err(SubmitError::Stopped)))
                }
            }
            drop(permit);
        });
    }

    #[cfg(not(feature = "tamper"))]
    fn stamp(&self) -> u64 {
        self.local.federation_time()
    }

    #[cfg(feature = "tamper")]
    fn stamp(&self) -> u64 {
        self.local.tamper.stamp().unwrap_or_else(|| self.local.federation_time())
    }
}

fn writable(local: &Local) -> Result<(), SubmitError> {
    if local.alarms.writes_stopped() || local.alarms.halted() {
        return Err(SubmitError::WritesStopped { node: local.id });
    }
    Ok(())
}

async fn collect(local: &Local, batch: Vec<Waiting>, mut results: WriteResults) {
    for waiting in batch {
        let result = match results.next().await {
            Some(Ok(Ok(written))) => match written.response.outcome {
                Some(outcome) => Ok(Submitted { outcome, index: written.log_id.index }),
                None => Err(unknown("the entry has no outcome")),
            },
            Some(Ok(Err(ClientWriteError::ForwardToLeader(_)))) => Err(SubmitError::NoLeader),
            Some(Ok(Err(error))) => Err(unknown(&error.to_string())),
            Some(Err(_)) | None => Err(unknown("this node stopped while waiting")),
        };
        if result.is_ok() {
            local.published.touch();
        }
        waiting.finish(result);
    }
}
