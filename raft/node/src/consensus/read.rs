//! Linearizable reads at any node. One request to the leader, or to a quorum if this node leads,
//! serves all readers that wait.

mod vouched;

use std::sync::Arc;
use std::time::{Duration, Instant};

use openraft::ReadPolicy;
use openraft::async_runtime::WatchReceiver as _;
use tokio::sync::{mpsc, oneshot};
use verbund_machine::State;
use verbund_model::NodeId;

use crate::consensus::raft::{Raft, Vote, wire};
use crate::local::Local;
use crate::local::proto;
use crate::peers::Peers;
use vouched::Standing;

/// The maximum number of readers in the queue. Further ones wait until there is room.
const QUEUE: usize = 16 * 1024;
/// How long a read waits for a leader with a quorum. This is longer than an election, and shorter
/// than the timeouts of clients.
const LEADER_TIMEOUT: Duration = Duration::from_secs(4);
/// How long one request to a leader may take.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
const AGAIN: Duration = Duration::from_millis(50);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// There is no leader with a quorum.
    #[error("no leader with a quorum answered ({why}); try again, or accept a stale answer")]
    NoLeader {
        /// The last error.
        why: String,
    },
    /// This node has not caught up in time.
    #[error(
        "this node has applied only index {applied}, but index {wanted} is needed; try again, or ask another node"
    )]
    Behind { wanted: u64, applied: u64 },
    #[error("this node is stopping")]
    Stopped,
}

type Answer = oneshot::Sender<Result<u64, ReadError>>;

/// Accepts reads. Clones share one queue.
#[derive(Clone)]
pub(crate) struct Reads {
    local: Arc<Local>,
    line: mpsc::Sender<Answer>,
}

impl Reads {
    pub(crate) fn start(local: Arc<Local>, raft: Raft, peers: Arc<Peers>) -> Self {
        let (line, waiting) = mpsc::channel(QUEUE);
        tokio::spawn(Asker { local: local.clone(), raft, peers }.run(waiting));
        Self { local, line }
    }

    /// Returns the index that a read must see if it begins now.
    pub(crate) async fn index(&self) -> Result<u64, ReadError> {
        let (answer, index) = oneshot::channel();
        self.line.send(answer).await.map_err(|_| ReadError::Stopped)?;
        index.await.map_err(|_| ReadError::Stopped)?
    }

    /// Waits until this node has applied everything that was committed when this was called.
    pub(crate) async fn linearize(&self) -> Result<Arc<State>, ReadError> {
        self.local.counters.reads.add(1);
        let wanted = self.index().await?;
        if !self.local.published.wait_for(wanted, LEADER_TIMEOUT).await {
            return Err(ReadError::Behind { wanted, applied: self.local.published.index() });
        }
        Ok(self.local.published.state())
    }
}

struct Asker {
    local: Arc<Local>,
    raft: Raft,
    peers: Arc<Peers>,
}

impl Asker {
    /// Sends one request at a time, for all readers that are waiting by then. Later readers need
    /// the next request, because the answer may be older than their reads.
    async fn run(self, mut line: mpsc::Receiver<Answer>) {
        let mut waiting: Vec<Answer> = Vec::new();
        while line.recv_many(&mut waiting, QUEUE).await > 0 {
            self.local.counters.read_rounds.add(1);
            let result = self.ask().await;
            for answer in waiting.drain(..) {
                // The reader may have been cancelled.
                let _ = answer.send(result.clone());
            }
        }
    }

    async fn ask(&self) -> Result<u64, ReadError> {
        let since = Instant::now();
        let mut why = "no leader is known".to_owned();
        loop {
            if self.raft.metrics().borrow_watched().running_state.is_err() {
                return Err(ReadError::Stopped);
            }

            let round = LEADER_TIMEOUT.saturating_sub(since.elapsed()).min(REQUEST_TIMEOUT);
            let asked = match self.raft.current_leader().await {
                Some(leader) if leader == self.local.id.0 => self.ask_quorum(round).await,
                Some(leader) => self.ask_leader(NodeId(leader), round).await,
                None => Err(why.clone()),
            };
            match asked {
                Ok(index) => {
                    self.local.published.touch();
                    return Ok(index);
                }
                Err(error) => why = error,
            }
            if since.elapsed() >= LEADER_TIMEOUT {
                return Err(ReadError::NoLeader { why });
            }
            tokio::time::sleep(AGAIN).await;
        }
    }

    async fn ask_quorum(&self, round: Duration) -> Result<u64, String> {
        let asked =
            tokio::time::timeout(round, self.raft.get_read_log_id(ReadPolicy::ReadIndex)).await;
        match asked {
            Ok(Ok((read, _))) => Ok(read.index()),
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err("no answer from a quorum in time".to_owned()),
        }
    }

    async fn ask_leader(&self, leader: NodeId, round: Duration) -> Result<u64, String> {
        // Read the vote only now, after all these readers have come. The leader relies on that
        // order.
        let vote = self
            .raft
            .with_raft_state(|raft| *raft.vote_ref())
            .await
            .map_err(|error| error.to_string())?;
        let vote = Some(wire::vote(&vote));
        let request = self.peers.request(leader, proto::ReadIndexRequest { vote }, Some(round));
        let reply = self.peers.forward(leader).read_index(request).await;
        reply.map(|reply| reply.into_inner().index).map_err(|status| status.message().to_owned())
    }
}

/// Returns the index that a peer's readers must see, if this node leads. `vote` is the current vote
/// of the peer. Fails if this node does not lead, or has no quorum.
pub(crate) async fn as_leader(
    raft: &Raft,
    reads: &Reads,
    asker: NodeId,
    vote: &Vote,
) -> Result<u64, ReadError> {
    let id = reads.local.id;
    let standing = raft.with_raft_state(Standing::of).await.map_err(|_| ReadError::Stopped)?;
    if let Some(index) = standing.vouches(id, asker, vote) {
        reads.local.counters.reads_vouched.add(1);
        return Ok(index);
    }
    if raft.current_leader().await != Some(id.0) {
        // Never forward the request: two nodes that take each other for the leader would do so
        // endlessly.
        return Err(ReadError::NoLeader { why: format!("node {id} is not the leader") });
    }
    reads.index().await
}
