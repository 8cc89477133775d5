//! Writes. An envelope submitted at any node becomes one entry of the log, and its author gets the
//! outcome.

mod allowance;
mod batcher;
mod edge;
mod forward;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, oneshot};
use verbund_identity::Statement;
use verbund_model::{NodeId, OrgName, Outcome, Refusal};
use verbund_store::DiskWatch;

use crate::consensus::raft::Raft;
use crate::local::Local;
use crate::peers::Peers;
use allowance::{Allowances, Charge, Demand};
use batcher::Batcher;
pub(crate) use edge::Edge;
#[cfg(feature = "fuzzing")]
pub(crate) use forward::read_result;
pub(crate) use forward::write_result;

/// How long a write waits for a leader.
const NO_LEADER_WAIT: Duration = Duration::from_secs(4);
/// How long a write waits for its outcome once it may be in the log.
const OUTCOME_WAIT: Duration = Duration::from_secs(10);
/// The pause before the next attempt to find a leader.
const AGAIN: Duration = Duration::from_millis(50);

/// The outcome of an envelope that is in the log and applied at this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submitted {
    /// The result, which is the same at every replica.
    pub outcome: Outcome,
    pub index: u64,
}

/// Why a write has no outcome.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum SubmitError {
    /// This node refused the envelope because of its content or its author. It did not reach the
    /// log.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// There is no leader, and nothing was written.
    #[error(
        "no leader is known, so nothing was written; the federation has no quorum or is electing a leader, try again"
    )]
    NoLeader,
    /// The envelope may or may not be in the log.
    #[error(
        "the outcome is unknown: {why}; send the same envelope again, it takes effect only once"
    )]
    OutcomeUnknown { why: String },
    /// A disk is nearly full, and nothing was written.
    #[error(
        "the disk of node {node} is nearly full, so nothing was written; free some space there"
    )]
    LowDisk { node: NodeId },
    /// There is a fork, and nothing was written.
    #[error(
        "node {node} has detected a fork of the federation, so nothing was written; an operator must run \"verbund \
         node clear-alarms\" there"
    )]
    WritesStopped {
        /// The node that detected it.
        node: NodeId,
    },
    #[error("this node is stopping, so nothing was written")]
    Stopped,
    /// The author's organisation has used its daily budget, and nothing was written.
    #[error(
        "organisation {organisation} has used its budget of {daily_bytes} bytes a day, so nothing was written; the \
         coordinators can raise it"
    )]
    OverBudget { organisation: OrgName, daily_bytes: u64 },
}

struct Waiting {
    envelope: Bytes,
    answer: oneshot::Sender<Result<Submitted, SubmitError>>,
    since: Instant,
}

impl Waiting {
    fn finish(self, result: Result<Submitted, SubmitError>) {
        // The caller may have been cancelled.
        let _ = self.answer.send(result);
    }
}

/// Accepts writes. Clones share one queue.
#[derive(Clone)]
pub(crate) struct Submitter {
    local: Arc<Local>,
    edge: Edge,
    disk: Arc<DiskWatch>,
    allowances: Arc<Mutex<Allowances>>,
    line: mpsc::Sender<Waiting>,
}

impl Submitter {
    /// Starts the queue. At most `pending` envelopes wait in it, and further writes wait until
    /// there is room.
    pub(crate) fn start(
        edge: Edge,
        raft: Raft,
        peers: Arc<Peers>,
        disk: Arc<DiskWatch>,
        pending: usize,
    ) -> Self {
        let local = edge.local.clone();
        let (line, waiting) = mpsc::channel(pending);
        tokio::spawn(Batcher::new(local.clone(), raft, peers).run(waiting));
        Self { local, edge, disk, allowances: Arc::default(), line }
    }

    /// Checks an envelope and writes it. Returns the outcome once it is applied **at this node**.
    /// Repeats the attempt for a while if there is no leader.
    pub(crate) async fn submit(&self, envelope: Bytes) -> Result<Submitted, SubmitError> {
        let since = Instant::now();
        loop {
            match self.submit_once(envelope.clone()).await {
                // Nothing was written, so the attempt can be repeated. A leader with a full disk
                // hands over.
                Err(error) if self.may_pass(&error) && since.elapsed() < NO_LEADER_WAIT => {
                    tokio::time::sleep(AGAIN).await;
                }
                result => return result,
            }
        }
    }

    fn may_pass(&self, error: &SubmitError) -> bool {
        match error {
            SubmitError::NoLeader => true,
            SubmitError::LowDisk { node } => *node != self.local.id,
            _ => false,
        }
    }

    /// Like [`Self::submit`], with a single attempt, for envelopes whose sender repeats them.
    pub(crate) async fn submit_once(&self, envelope: Bytes) -> Result<Submitted, SubmitError> {
        self.check_writable()?;
        let statement = self.edge.check(&envelope).await?;

        // Charge first, because the author may leave without waiting for the outcome.
        let charge = self.charge(&statement, envelope.len() as u64)?;
        let result = self.append(envelope).await;
        if !matches!(result, Ok(_) | Err(SubmitError::OutcomeUnknown { .. })) {
            self.allowances().refund(charge);
        }
        result
    }

    /// Charges an envelope to its author. Fails if the disk is low or the budget is used up, unless
    /// the envelope is urgent.
    fn charge(&self, statement: &Statement, bytes: u64) -> Result<Charge, SubmitError> {
        let (state, is_low) = (self.local.published.state(), self.disk.is_low());
        let demand = Demand::of(&state, statement, bytes, self.local.clock.now());
        let Some(demand) = demand else { return Ok(Charge::default()) };

        let charge = self.allowances().charge(&demand, is_low, Instant::now());
        charge.ok_or_else(|| match demand.daily_bytes.filter(|_| !is_low) {
            Some(daily_bytes) => {
                SubmitError::OverBudget { organisation: demand.payer.top().clone(), daily_bytes }
            }
            None => SubmitError::LowDisk { node: self.local.id },
        })
    }

    fn allowances(&self) -> MutexGuard<'_, Allowances> {
        // After a panic while the lock was held, the counts are still usable.
        self.allowances.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Fails if this node accepts no writes at all at the moment.
    fn check_writable(&self) -> Result<(), SubmitError> {
        let node = self.local.id;
        if self.local.alarms.writes_stopped() || self.local.alarms.halted() {
            return Err(SubmitError::WritesStopped { node });
        }
        if self.disk.is_full() {
            return Err(SubmitError::LowDisk { node });
        }
        Ok(())
    }

    /// Writes an envelope without a check.
    pub(crate) async fn append(&self, envelope: Bytes) -> Result<Submitted, SubmitError> {
        let (answer, outcome) = oneshot::channel();
        let waiting = Waiting { envelope, answer, since: Instant::now() };
        self.line.send(waiting).await.map_err(|_| SubmitError::Stopped)?;
        let submitted = outcome.await.map_err(|_| unknown("this node stopped while waiting"))??;
        if !self.local.published.wait_for(submitted.index, OUTCOME_WAIT).await {
            return Err(unknown("it is in the log, but this node has not applied it yet"));
        }
        Ok(submitted)
    }
}

fn unknown(why: &str) -> SubmitError {
    SubmitError::OutcomeUnknown { why: why.to_owned() }
}
