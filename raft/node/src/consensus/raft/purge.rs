//! Removes log entries that a snapshot covers, except those that a member still needs after it has
//! received one.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use openraft::async_runtime::WatchReceiver as _;
use verbund_store::DiskWatch;

use super::{LogId, Raft, Snapshot};

const LOOK: Duration = Duration::from_millis(500);
/// The minimum number of entries that are removed together.
const BATCH: u64 = 256;
/// How long a member that received a snapshot may take to catch up from the log.
const CATCH_UP: Duration = Duration::from_secs(60);

/// How many attempts to resume a transfer may make no progress before a newer snapshot is sent.
const TRIES: u32 = 5;

/// The transfer of a snapshot.
struct Transfer {
    /// The last index of the snapshot.
    last: u64,
    /// The snapshot, until it has arrived.
    snapshot: Option<Snapshot>,
    /// The number of bytes that the target last reported.
    reached: u64,
    /// The number of times in a row that the target reported no progress.
    idle: u32,
    /// When it arrived or failed.
    over: Option<Instant>,
}

/// The snapshots that this node sends, by target.
#[derive(Clone, Default)]
pub(crate) struct Sending(Arc<Mutex<BTreeMap<u64, Transfer>>>);

impl Sending {
    /// Keeps the log entries after a snapshot. They stay until a while after the returned value was
    /// dropped.
    pub(crate) fn begin(&self, target: u64, snapshot: &Snapshot) -> Sent {
        let mut sending = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let of_this = |known: &&mut Transfer| {
            known.snapshot.as_ref().is_some_and(|known| known.meta == snapshot.meta)
        };
        if let Some(known) = sending.get_mut(&target).filter(of_this) {
            known.over = None;
        } else {
            let last = snapshot.meta.last_log_id.map_or(0, |id| id.index);
            let begun = Transfer {
                last,
                snapshot: Some(snapshot.clone()),
                reached: 0,
                idle: 0,
                over: None,
            };
            sending.insert(target, begun);
        }
        Sent { sending: self.clone(), target }
    }

    /// Returns an interrupted snapshot that can be resumed. A newer one would have to start from
    /// the beginning.
    pub(crate) fn broken_off(&self) -> Option<Snapshot> {
        let sending = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let goes_on = |transfer: &&Transfer| {
            transfer.idle < TRIES && transfer.over.is_some_and(|over| over.elapsed() < CATCH_UP)
        };
        sending.values().filter(goes_on).find_map(|transfer| transfer.snapshot.clone())
    }

    /// Returns the last index that no target of a snapshot needs. `matched` returns how far a
    /// member's log matches.
    fn free(&self, matched: impl Fn(u64) -> u64) -> u64 {
        let mut sending = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        sending.retain(|_, transfer| transfer.over.is_none_or(|over| over.elapsed() < CATCH_UP));
        let needed = sending.iter().map(|(target, transfer)| matched(*target).max(transfer.last));
        needed.min().unwrap_or(u64::MAX)
    }
}

/// Marks the end of a transfer when it is dropped.
pub(crate) struct Sent {
    sending: Sending,
    target: u64,
}

impl Sent {
    /// Notes how many bytes the target has.
    pub(crate) fn reached(&self, offset: u64) {
        self.note(|transfer| {
            transfer.idle = if offset > transfer.reached { 0 } else { transfer.idle + 1 };
            transfer.reached = offset;
        });
    }

    /// Notes that the target did not say how many bytes it has.
    pub(crate) fn unanswered(&self) {
        self.note(|transfer| transfer.idle += 1);
    }

    /// Notes that the target has the whole snapshot.
    pub(crate) fn arrived(&self) {
        self.note(|transfer| transfer.snapshot = None);
    }

    fn note(&self, change: impl FnOnce(&mut Transfer)) {
        if let Some(transfer) =
            self.sending.0.lock().unwrap_or_else(PoisonError::into_inner).get_mut(&self.target)
        {
            change(transfer);
        }
    }
}

impl Drop for Sent {
    fn drop(&mut self) {
        self.note(|transfer| transfer.over = Some(Instant::now()));
    }
}

/// Purges the log. openraft would only count entries. Under load, it would purge the entries after
/// a snapshot before that snapshot has arrived, and the member would need one snapshot after
/// another.
pub(crate) struct Purge {
    pub(crate) raft: Raft,
    pub(crate) sending: Sending,
    pub(crate) disk: Arc<DiskWatch>,
    /// The number of entries that stay in the log although a snapshot covers them, for members that
    /// are slightly behind.
    pub(crate) kept: u64,
}

impl Purge {
    /// Runs until it is cancelled, or Raft has stopped.
    pub(crate) async fn run(self) {
        loop {
            tokio::time::sleep(LOOK).await;
            let metrics = self.raft.metrics().borrow_watched().clone();
            let index = |id: Option<LogId>| id.map_or(0, |id| id.index);
            let (snapshot, purged) = (index(metrics.snapshot), index(metrics.purged));
            let matched = |node| {
                metrics
                    .replication
                    .as_ref()
                    .and_then(|all| *all.get(&node)?)
                    .map_or(0, |id| id.index)
            };
            // If the disk is nearly full, do not wait for members: a full disk would stop this
            // node, while a member can get another snapshot.
            let free = if self.disk.is_low() { u64::MAX } else { self.sending.free(matched) };
            let upto = snapshot.saturating_sub(self.kept).min(free);
            if upto >= purged + BATCH && self.raft.trigger().purge_log(upto).await.is_err() {
                return;
            }
        }
    }
}
