//! Finds the times in which the federation had no quorum, so that statements do not count them as
//! available.
//!
//! While an order is measured, the leader keeps the log from being quiet. A long time between two
//! entries is thus a gap. The state keeps a gap until all statements have counted it, which takes
//! one entry for each batch of orders.

use verbund_model::catalogue::{MonthlyStatement, OrderName};
use verbund_model::resource::{Millis, Mode};

use crate::format::GAPS_ARE_UNMEASURED;
use crate::limits::CLOSING_BATCH;
use crate::state::State;
use crate::tables::GapEnd;

/// How long the log may be quiet before the leader writes an entry.
const MAX_QUIET: Millis = 60_000;
/// The longest time between two entries that is not a gap. It leaves room for an election, and for
/// a new leader whose clock is ahead.
const MAX_PAUSE: Millis = 2 * MAX_QUIET;

impl State {
    /// Stores a gap if there was one before an entry at `now`. Any entry ends a gap, even a refused
    /// one.
    pub(crate) fn note_gap(&mut self, now: Millis) {
        if self.quiet_time(now) > MAX_PAUSE {
            self.tables.gaps.put(self.time(), GapEnd(now));
        }
    }

    /// Returns true if statements have a gap to count, or if the log needs an entry to show that
    /// there is none.
    pub(super) fn has_gap_work(&self, now: Millis) -> bool {
        self.tables.gaps.len() > 0 || self.quiet_time(now) >= MAX_QUIET
    }

    /// Returns the time since the last entry, or 0 if no statement depends on it.
    fn quiet_time(&self, now: Millis) -> Millis {
        let matters =
            !self.index.orders.measuring.is_empty() && self.format() >= GAPS_ARE_UNMEASURED;
        if matters { now.saturating_sub(self.time()) } else { 0 }
    }

    /// Advances a statement to the end of the last gap, but not beyond the end of its month.
    pub(super) fn cross_gaps(&self, statement: &mut MonthlyStatement) {
        for (start, end) in self.tables.gaps.iter() {
            statement.cross(*start..end.0, self.is_served_exclusively(&statement.order));
        }
    }

    fn is_served_exclusively(&self, name: &OrderName) -> bool {
        let shared = self.order(name).and_then(|order| order.value.shared_workload.as_ref());
        self.workload(shared.unwrap_or(name))
            .is_some_and(|held| matches!(held.value.spec.mode, Mode::Exclusive { .. }))
    }

    /// Returns the next batch of orders whose statements have not counted all gaps.
    pub(super) fn orders_behind_gaps(&self) -> Vec<OrderName> {
        let last_end = self.tables.gaps.iter().next_back().map_or(0, |(_, end)| end.0);
        let behind = self.index.orders.measuring.iter().take_while(|(until, _)| *until < last_end);
        behind.take(CLOSING_BATCH).map(|(_, order)| order.clone()).collect()
    }

    /// Deletes the gaps that all statements have counted.
    pub(super) fn forget_counted_gaps(&mut self) {
        let counted =
            self.index.orders.measuring.get_min().map_or(Millis::MAX, |(until, _)| *until);
        let gaps = self.tables.gaps.iter().take_while(|(_, end)| end.0 <= counted);
        for start in gaps.map(|(start, _)| *start).collect::<Vec<_>>() {
            self.tables.gaps.take(&start);
        }
    }
}
