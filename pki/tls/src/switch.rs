//! Ends a connection from outside. Wakes all tasks that wait for the connection.

use std::io;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};
use std::task::Context;

use futures::task::AtomicWaker;
use tokio::sync::Notify;

const UNUSED: u8 = 0;
const USED: u8 = 1;
const ENDED: u8 = 2;

/// Shared by a [`crate::PeerConnection`], the trust that can end it, and the keeper that can close
/// it while idle.
#[derive(Debug, Default)]
pub(crate) struct Switch {
    stage: AtomicU8,
    why: OnceLock<String>,
    reader: AtomicWaker,
    writer: AtomicWaker,
    observer: OnceLock<Arc<Notify>>,
}

impl Switch {
    /// Ends the connection at once. Pending reads and writes fail with the message `why`.
    pub(crate) fn kill(&self, why: impl Into<String>) {
        let _ = self.why.set(why.into());
        self.stage.store(ENDED, Ordering::SeqCst);
        self.wake();
    }

    /// Ends the connection if nothing was read from it yet. Returns true if it did.
    pub(crate) fn retire(&self, why: &str) -> bool {
        let retired =
            self.stage.compare_exchange(UNUSED, ENDED, Ordering::SeqCst, Ordering::SeqCst).is_ok();
        if retired {
            let _ = self.why.set(why.to_owned());
            self.wake();
        }
        retired
    }

    /// Marks the connection as used, because bytes were read. Fails if it has ended. Then the bytes
    /// must not be used.
    pub(crate) fn mark_used(&self) -> io::Result<()> {
        if self.stage.load(Ordering::Acquire) == USED {
            return Ok(());
        }
        match self.stage.compare_exchange(UNUSED, USED, Ordering::SeqCst, Ordering::SeqCst) {
            Ok(_) => {
                self.notify_observer();
                Ok(())
            }
            Err(USED) => Ok(()),
            Err(_) => Err(self.error()),
        }
    }

    /// Fails if the connection has ended.
    pub(crate) fn check(&self) -> io::Result<()> {
        if self.stage.load(Ordering::SeqCst) == ENDED { Err(self.error()) } else { Ok(()) }
    }

    pub(crate) fn is_ended(&self) -> bool {
        self.stage.load(Ordering::SeqCst) == ENDED
    }

    pub(crate) fn is_used(&self) -> bool {
        self.stage.load(Ordering::SeqCst) == USED
    }

    /// Registers a waiting read, so that [`Switch::kill`] wakes it.
    pub(crate) fn wait_reading(&self, cx: &Context<'_>) -> io::Result<()> {
        self.reader.register(cx.waker());
        self.check()
    }

    /// Registers a waiting write, flush or close.
    pub(crate) fn wait_writing(&self, cx: &Context<'_>) -> io::Result<()> {
        self.writer.register(cx.waker());
        self.check()
    }

    /// Sets the observer, which is notified when the connection is first used and when it ends.
    /// There can only be one.
    pub(crate) fn observe(&self, observer: Arc<Notify>) {
        let _ = self.observer.set(observer);
    }

    fn wake(&self) {
        self.reader.wake();
        self.writer.wake();
        self.notify_observer();
    }

    fn notify_observer(&self) {
        if let Some(observer) = self.observer.get() {
            observer.notify_one();
        }
    }

    fn error(&self) -> io::Error {
        let why = self.why.get().map_or("the connection was closed", String::as_str);
        io::Error::new(io::ErrorKind::ConnectionAborted, why)
    }
}
