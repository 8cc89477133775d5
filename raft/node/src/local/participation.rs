//! Whether this node takes part in the federation.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use tokio::sync::watch;

use super::ended::Ended;

/// Describes how far this node takes part: whether peers may call it, whether it votes, and why it
/// has stopped permanently.
#[derive(Debug)]
pub(crate) struct Participation {
    open: watch::Sender<bool>,
    has_heard: AtomicBool,
    is_restored: bool,
    forgotten: AtomicU64,
    ended: watch::Sender<Option<Ended>>,
}

impl Participation {
    pub(crate) fn new(is_restored: bool) -> Self {
        Self {
            open: watch::Sender::new(false),
            has_heard: AtomicBool::new(false),
            is_restored,
            forgotten: AtomicU64::new(0),
            ended: watch::Sender::new(None),
        }
    }

    /// Returns true if peers may call. A node that was offline first receives the directives that
    /// it missed.
    pub(crate) fn is_open(&self) -> bool {
        *self.open.borrow()
    }

    /// Allows peers to call, unless the node has stopped permanently.
    pub(crate) fn open(&self) {
        if self.ended().is_none() {
            self.open.send_replace(true);
        }
    }

    pub(crate) async fn wait_until_open(&self) {
        // `wait_for` fails only without a sender, which `self` holds.
        let _ = self.open.subscribe().wait_for(|open| *open).await;
    }

    /// Returns true if a majority of sites has sent its directives since this node started. Until
    /// then the node neither votes nor runs for election, however long it takes.
    pub(crate) fn has_heard(&self) -> bool {
        self.has_heard.load(Ordering::Acquire)
    }

    pub(crate) fn note_heard(&self) {
        self.has_heard.store(true, Ordering::Release);
    }

    /// Returns true if the store was filled from a backup. Such a node does not take part until it
    /// founds a generation.
    pub(crate) const fn is_restored(&self) -> bool {
        self.is_restored
    }

    /// Returns the greatest index of a head that this node signed before it was restored, as far as
    /// peers have reported one. Otherwise returns 0.
    pub(crate) fn forgotten(&self) -> u64 {
        self.forgotten.load(Ordering::SeqCst)
    }

    pub(crate) fn note_forgotten(&self, index: u64) {
        self.forgotten.fetch_max(index, Ordering::SeqCst);
    }

    /// Returns the reason if this node no longer takes part under its id.
    pub(crate) fn ended(&self) -> Option<Ended> {
        self.ended.borrow().clone()
    }

    /// Stops this node permanently. It refuses peer calls and no longer votes. Later calls do not
    /// change the reason.
    pub(crate) fn end(&self, ended: Ended) {
        self.has_heard.store(false, Ordering::Release);
        self.ended.send_if_modified(|held| {
            let first = held.is_none();
            if first {
                *held = Some(ended);
            }
            first
        });
        self.open.send_replace(false);
    }

    pub(crate) async fn wait_until_ended(&self) {
        // `wait_for` fails only without a sender, which `self` holds.
        let _ = self.ended.subscribe().wait_for(Option::is_some).await;
    }
}
