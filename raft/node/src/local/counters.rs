//! The counters of a node, for metrics and benchmarks.

use std::sync::atomic::{AtomicU64, Ordering};

/// A number that only increases.
#[derive(Debug, Default)]
pub(crate) struct Counter(AtomicU64);

impl Counter {
    pub(crate) fn add(&self, n: u64) {
        self.0.fetch_add(n, Ordering::Relaxed);
    }

    pub(crate) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

macro_rules! counters {
    ($($(#[$doc:meta])* $name:ident,)*) => {
        #[derive(Debug, Default)]
        pub(crate) struct Counters { $(pub(crate) $name: Counter,)* }

        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
        pub struct Counts { $($(#[$doc])* pub $name: u64,)* }

        impl Counters {
            pub(crate) fn counts(&self) -> Counts {
                Counts { $($name: self.$name.get(),)* }
            }
        }

        impl Counts {
            /// Returns the name and value of each counter.
            #[must_use]
            pub fn named(&self) -> Vec<(&'static str, u64)> {
                vec![$((stringify!($name), self.$name),)*]
            }
        }
    };
}

counters! {
    /// Requests to check a signature: before an entry reaches the log, in advance, and while it is
    /// applied.
    signatures_asked,
    /// Signatures that were actually verified. For the others, the result was cached.
    signatures_checked,
    entries_applied,
    /// Bytes of applied commands.
    bytes_applied,
    /// Envelopes that were refused while they were applied.
    refused_by_apply,
    /// Envelopes that were refused before they reached the log.
    refused_at_edge,
    /// Envelopes that this node appended as leader.
    submitted,
    /// Batches in which this node appended them.
    submit_batches,
    /// Envelopes forwarded to the leader.
    forwarded,
    reads,
    /// Requests to the leader or a quorum that served these reads. One request can serve many.
    read_rounds,
    /// Reads of followers that this node answered as leader without asking a quorum.
    reads_vouched,
    /// Calls of peers that were refused because of their certificate, standing or sender.
    calls_refused,
    /// Invalid directives and receipts from peers.
    directives_refused,
    /// Calls in which this node forwarded directives to nodes that another one could not reach.
    directives_passed_on,
    /// Appends that were refused because of their entries.
    appends_refused,
    snapshots_written,
    /// Snapshots received from a leader.
    snapshots_installed,
    /// Heads of other nodes that were compared with this node's history.
    heads_compared,
    checkpoints,
}
