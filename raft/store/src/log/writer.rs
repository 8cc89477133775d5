//! The writer thread of the log. It takes all queued operations and makes them durable in one
//! commit.

use std::fmt;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError};
use std::thread::{self, JoinHandle};

use bytes::Bytes;

use super::AppendDone;
use super::appender::{Appender, Committed};
use super::index::{Index, RecordLocation};
use super::record::{LogId, LogRecord};
use super::shared::Shared;
use crate::failure::StoreFailure;

/// Payload bytes after which a commit accepts no further operations, so that the first one does not
/// wait for a long queue.
const MAX_COMMIT_BYTES: usize = 8 << 20;

/// A queued write to the log.
pub(super) enum Operation {
    Append(Vec<LogRecord>),
    Vote(Bytes),
    /// Removes the records from `from` on.
    Truncate {
        from: u64,
    },
    Purge {
        upto: LogId,
    },
    /// Changes nothing. Its callback runs after all earlier operations.
    Barrier,
}

impl Operation {
    fn bytes(&self) -> usize {
        match self {
            Self::Append(records) => records.iter().map(|record| record.payload.len()).sum(),
            _ => 0,
        }
    }
}

pub(super) struct Queued {
    pub(super) sequence: u64,
    pub(super) operation: Operation,
    pub(super) done: Option<AppendDone>,
    /// The committed id that was saved between this operation and the next.
    pub(super) committed: Option<LogId>,
}

/// Owns the writer thread. Dropping it makes all queued operations durable and ends the thread.
pub(crate) struct Writer {
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

impl Writer {
    /// Starts the thread.
    pub(super) fn start(shared: Arc<Shared>, appender: Appender) -> io::Result<Self> {
        let own = shared.clone();
        let thread = thread::Builder::new()
            .name("log-writer".to_owned())
            .spawn(move || run(&own, appender))?;
        Ok(Self { shared, thread: Some(thread) })
    }
}

impl fmt::Debug for Writer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Writer").finish_non_exhaustive()
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.shared.view().closing = true;
        self.shared.work.notify_all();
        if let Some(thread) = self.thread.take() {
            // A callback may drop the store on the writer thread, which cannot join itself.
            if thread.thread().id() != thread::current().id() && thread.join().is_err() {
                tracing::error!(
                    "the writer of the Raft log panicked; entries that it had not confirmed may be missing after the next start"
                );
            }
        }
    }
}

fn run(shared: &Shared, mut appender: Appender) {
    while let Some((batch, committed)) = next_batch(shared) {
        let result = shared.fatal.check().and_then(|()| write(&mut appender, &batch, committed));
        let result = result.map(|written| finish_commit(shared, &batch, written, &appender));
        if let Err(failure) = &result {
            shared.fatal.trip(failure);
        }
        for queued in batch {
            if let Some(done) = queued.done {
                let result = result.clone();
                // A panic in one caller must not end the thread that all callers depend on.
                if catch_unwind(AssertUnwindSafe(|| done(result))).is_err() {
                    tracing::error!(
                        "a task that waited for a log write panicked; the log is intact"
                    );
                }
            }
        }
    }
}

/// Waits for operations and takes them from the queue. Returns `None` when the store closes and the
/// queue is empty.
fn next_batch(shared: &Shared) -> Option<(Vec<Queued>, Option<LogId>)> {
    let mut view = shared.view();
    while view.queue.is_empty() && !view.closing {
        view.is_busy = false;
        view = shared.work.wait(view).unwrap_or_else(PoisonError::into_inner);
    }
    if view.queue.is_empty() && (view.unsaved.is_none() || shared.fatal.check().is_err()) {
        return None;
    }

    let mut committed = view.unsaved.take();
    let mut bytes = 0;
    let mut count = 0;
    while count < view.queue.len() && (count == 0 || bytes < MAX_COMMIT_BYTES) {
        // Do not take the newest committed id. Its record may still be queued, and the id must not
        // be durable before it.
        committed = view.queue[count].committed.or(committed);
        bytes += view.queue[count].operation.bytes();
        count += 1;
    }

    let rest = view.queue.split_off(count);
    Some((std::mem::replace(&mut view.queue, rest), committed))
}

/// Writes one durable commit. A panic counts as a failure, because the content of the disk is then
/// unknown.
fn write(
    appender: &mut Appender,
    batch: &[Queued],
    committed: Option<LogId>,
) -> Result<Option<Committed>, StoreFailure> {
    let failed = |why: String| StoreFailure::Failed { what: "writing the log".to_owned(), why };
    match catch_unwind(AssertUnwindSafe(|| appender.write(batch, committed))) {
        Ok(Ok(written)) => Ok(written),
        Ok(Err(error)) => Err(failed(error.to_string())),
        Err(_) => Err(failed("the log writer panicked".to_owned())),
    }
}

/// Updates index and counters after a successful commit, before its callbacks run.
fn finish_commit(
    shared: &Shared,
    batch: &[Queued],
    written: Option<Committed>,
    appender: &Appender,
) {
    let Some(Committed { commit, locations, begun }) = written else { return };
    if let Err(error) = shared.sidecar.note_commit(commit) {
        // This number is only a safeguard, and it may always be lower than the real one.
        tracing::warn!(%error, commit, "cannot note the commit number; a rollback of the disk may go undetected");
    }

    shared.commits.fetch_add(1, Ordering::Relaxed);
    shared.records.fetch_add(locations.len() as u64, Ordering::Relaxed);

    let unused = {
        let mut index = shared.index();
        if let Some(file) = begun {
            index.add_file(appender.active(), file);
        }
        update_index(&mut index, batch, locations);
        if appender.purged() { index.unused(appender.active()) } else { Vec::new() }
    };

    for number in unused {
        appender.remove(number);
    }
    if let Some(last) = batch.last() {
        shared.view().tail.evict(last.sequence);
    }
    shared.disk.refresh();
}

/// Applies the operations of a commit to the index.
fn update_index(index: &mut Index, batch: &[Queued], locations: Vec<RecordLocation>) {
    let mut locations = locations.into_iter();
    for queued in batch {
        match &queued.operation {
            Operation::Append(records) => {
                for (record, location) in records.iter().zip(&mut locations) {
                    index.push(record.id.index, location);
                }
            }
            Operation::Truncate { from } => index.truncate(*from),
            Operation::Purge { upto } => index.purge(upto.index),
            Operation::Vote(_) | Operation::Barrier => {}
        }
    }
}
