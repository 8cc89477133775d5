//! State shared by the log's handles and its writer thread.

use std::sync::atomic::AtomicU64;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;

use super::AppendDone;
use super::cache::Tail;
use super::index::Index;
use super::record::LogId;
use super::writer::{Operation, Queued};
use crate::disk::DiskWatch;
use crate::failure::{Fatal, StoreFailure};
use crate::sidecar::Sidecar;

pub(super) struct Shared {
    pub(super) view: Mutex<View>,
    /// Wakes the writer thread when there is work or the store closes.
    pub(super) work: Condvar,
    /// Locations of durable records. Lock it after `view`, never before.
    pub(super) index: Mutex<Index>,
    pub(super) sidecar: Arc<Sidecar>,
    pub(super) fatal: Fatal,
    pub(super) disk: Arc<DiskWatch>,
    pub(super) commits: AtomicU64,
    pub(super) records: AtomicU64,
}

/// The log as it will be after all queued operations, and the queue.
pub(super) struct View {
    pub(super) tail: Tail,
    /// Index of the first record. Only valid if there is a record.
    pub(super) first: u64,
    pub(super) last: Option<LogId>,
    pub(super) purged: Option<LogId>,
    pub(super) vote: Option<Bytes>,
    pub(super) committed: Option<LogId>,
    /// A committed id that was saved while the queue was empty. The next commit includes it.
    pub(super) unsaved: Option<LogId>,
    pub(super) queue: Vec<Queued>,
    pub(super) next_sequence: u64,
    /// True from the first queued operation until the writer has finished the last one.
    pub(super) is_busy: bool,
    pub(super) closing: bool,
}

impl Shared {
    pub(super) fn view(&self) -> MutexGuard<'_, View> {
        self.view.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn index(&self) -> MutexGuard<'_, Index> {
        self.index.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Locks the view. Fails if the store has stopped or is closing.
    pub(super) fn usable(&self) -> Result<MutexGuard<'_, View>, StoreFailure> {
        self.fatal.check()?;
        let view = self.view();
        if view.closing { Err(StoreFailure::Closed) } else { Ok(view) }
    }

    pub(super) fn enqueue(
        &self,
        mut view: MutexGuard<'_, View>,
        operation: Operation,
        done: Option<AppendDone>,
    ) {
        let sequence = view.next_sequence;
        view.next_sequence += 1;
        view.is_busy = true;
        view.queue.push(Queued { sequence, operation, done, committed: None });
        drop(view);
        self.work.notify_one();
    }

    /// Stops the store, and returns the failure for the caller.
    pub(super) fn stop(&self, failure: StoreFailure) -> StoreFailure {
        self.fatal.trip(&failure);
        failure
    }
}

impl View {
    /// Returns the index that the next record must have, or `None` if any is allowed.
    pub(super) fn next_index(&self) -> Option<u64> {
        self.last.or(self.purged).map(|id| id.index + 1)
    }
}

/// Returns a callback, and the receiver for its result.
pub(super) fn completion() -> (AppendDone, Receiver<Result<(), StoreFailure>>) {
    let (sender, receiver): (SyncSender<_>, _) = sync_channel(1);
    let done: AppendDone = Box::new(move |result| {
        // If the waiting thread has ended, the result is not needed.
        let _ = sender.send(result);
    });
    (done, receiver)
}

pub(super) fn wait_for(receiver: &Receiver<Result<(), StoreFailure>>) -> Result<(), StoreFailure> {
    receiver.recv().unwrap_or(Err(StoreFailure::Closed))
}
