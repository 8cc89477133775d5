//! Stops a node, with or without a handover.

use std::sync::PoisonError;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver as _;

use crate::api::NodeHandle;
use crate::api::status::Role;

/// The maximum delay until [`NodeHandle::stopped`] notices that the node has stopped.
const STOPPED_LOOK: Duration = Duration::from_millis(100);
/// How long a stopping leader waits for its successor.
const HAND_OVER: Duration = Duration::from_millis(400);
/// How long a stopping node waits for its last snapshot.
const LAST_SNAPSHOT: Duration = Duration::from_millis(400);

impl NodeHandle {
    /// Waits until the node no longer takes part, because it was stopped, has halted, or its disk
    /// failed. Returns the reason.
    pub async fn stopped(&self) -> String {
        let mut metrics = self.0.raft.metrics();
        loop {
            if let Err(fatal) = &metrics.borrow_watched().running_state {
                if let Some(task) = self.0.tasks.panicked() {
                    return format!("background task \"{task}\" panicked");
                }
                return self.ended().map_or_else(|| fatal.to_string(), |ended| ended.to_string());
            }
            // Do not watch each change: the metrics change with every write, and would wake the
            // daemon's main thread each time.
            tokio::time::sleep(STOPPED_LOOK).await;
            if metrics.changed().await.is_err() {
                return "stopped".to_owned();
            }
        }
    }

    /// Stops the node in order: hands leadership over, takes a snapshot, closes all connections,
    /// and writes everything to disk. Fails if the store cannot be closed.
    pub async fn shutdown(&self) -> Result<(), verbund_store::StoreFailure> {
        tokio::join!(self.hand_over(), self.leave_nothing_to_replay());
        self.stop().await;
        let store = self.0.store.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some(store) = store else { return Ok(()) };
        let head_tracker = self.0.head_tracker.clone();
        let closed = tokio::task::spawn_blocking(move || {
            head_tracker.keep_witness(true);
            store.close()
        });
        let closed = closed.await;
        closed.unwrap_or_else(|error| {
            Err(verbund_store::StoreFailure::Failed {
                what: "closing the store".to_owned(),
                why: error.to_string(),
            })
        })
    }

    /// Stops at once, without a handover. The disk is in the same state as after a crash. The store
    /// is closed when the last handle is dropped. Closes all connections that use the node's trust,
    /// including those of other components.
    pub async fn stop(&self) {
        self.0.tasks.abort_all();
        self.0.trust.close();
        self.0.peers.forget(|_| false);
        // A panic of Raft's own task was logged where it happened.
        let _ = self.0.raft.shutdown().await;
    }

    /// Takes a snapshot of the applied state, so that the next start is quick. If that takes too
    /// long, the node stops anyway.
    async fn leave_nothing_to_replay(&self) {
        let applied = self.status().head.index;
        let mut metrics = self.0.raft.metrics();
        self.take_snapshot().await;
        let taken = async {
            while metrics.borrow_watched().snapshot.map_or(0, |id| id.index) < applied {
                if metrics.changed().await.is_err() {
                    return;
                }
            }
        };
        if tokio::time::timeout(LAST_SNAPSHOT, taken).await.is_err() {
            tracing::warn!(
                applied,
                "cannot write the last snapshot in time; the next start replays the log"
            );
        }
    }

    async fn hand_over(&self) {
        let status = self.status();
        if status.role != Role::Leader {
            return;
        }

        let voters = status.peers.iter().filter(|peer| peer.votes && peer.lag.is_some());
        let Some(best) = voters.min_by_key(|peer| peer.lag) else { return };
        self.transfer_leader(best.node).await;

        let mut metrics = self.0.raft.metrics();
        let me = self.id().0;
        let handed = async {
            while metrics.borrow_watched().current_leader == Some(me) {
                if metrics.changed().await.is_err() {
                    return;
                }
            }
        };
        if tokio::time::timeout(HAND_OVER, handed).await.is_err() {
            tracing::warn!(to = %best.node, "leadership handover timed out; the other nodes elect a leader");
        }
    }
}
