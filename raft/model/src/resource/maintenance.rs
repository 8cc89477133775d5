//! When planned moves may happen: windows and freezes, in local time.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Millis;
use crate::id::{OrgName, SiteName, WorkloadName};
use crate::local::{Date, TimeOfDay, Weekday, day_at, instant};
use crate::phrase::ToPhrase as _;

/// The days after which a window repeats.
const WEEK: u64 = 7;
/// How many later times [`next_open`] tries. They are enough to pass every freeze and several weeks
/// of windows.
const STEPS: usize = 1_024;

/// A weekly time window for planned moves, in local time (Europe/Berlin). A window that contains
/// the hour of a clock change is one hour shorter in March and one hour longer in October.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Window {
    /// Days on which the window begins.
    pub days: BTreeSet<Weekday>,
    /// Start of the window.
    pub from: TimeOfDay,
    /// End of the window. If it is earlier than the start, the window ends on the next day.
    pub to: TimeOfDay,
}

impl Window {
    /// Returns when the window begins and ends, if it begins on `day`.
    fn on(&self, day: u64) -> Option<(Millis, Millis)> {
        let last = day + u64::from(self.to <= self.from);
        self.days
            .contains(&Weekday::of(day))
            .then(|| (instant(day, self.from), instant(last, self.to)))
    }

    #[must_use]
    pub fn is_open(&self, now: Millis) -> bool {
        let today = day_at(now);
        let mut spans = [today.saturating_sub(1), today].into_iter().filter_map(|day| self.on(day));
        spans.any(|(from, to)| from <= now && now < to)
    }

    /// Returns when the window next opens after `now`.
    fn opens_after(&self, now: Millis) -> Option<Millis> {
        let today = day_at(now);
        // A window within the skipped hour does not open in that week.
        let spans = (today..=today.saturating_add(2 * WEEK)).filter_map(|day| self.on(day));
        spans.filter(|(from, to)| *from > now && from < to).map(|(from, _)| from).next()
    }
}

/// A period without planned moves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Freeze {
    /// First day of the freeze.
    pub from: Date,
    /// Last day of the freeze. It belongs to the freeze.
    pub to: Date,
    /// Reason that people see when a move is refused.
    pub reason: String,
}

impl Freeze {
    /// When it ends.
    #[must_use]
    pub fn end(&self) -> Millis {
        instant(self.to.day(), TimeOfDay::END)
    }

    #[must_use]
    pub fn is_on(&self, now: Millis) -> bool {
        (self.from.day()..=self.to.day()).contains(&day_at(now))
    }
}

/// The times at which planned moves may happen. Without windows and freezes, they may happen at any
/// time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Maintenance {
    /// Planned moves happen only in these windows. Without any, they may happen at any time.
    #[serde(default)]
    pub windows: Vec<Window>,
    /// No planned move happens in these periods.
    #[serde(default)]
    pub freezes: Vec<Freeze>,
}

/// The owner of maintenance windows and freezes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum MaintenanceOf {
    /// The workload itself.
    Workload(WorkloadName),
    /// The organisation that runs the workload.
    Organisation(OrgName),
    /// A site that the workload would leave or reach.
    Site(SiteName),
}

impl fmt::Display for MaintenanceOf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.to_phrase())
    }
}

/// Why a planned move may not happen now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Closed<'a> {
    /// No window is open.
    Outside,
    /// There is a freeze.
    Frozen(&'a Freeze),
}

impl Maintenance {
    /// Returns why a planned move may not happen now; `None` if it may.
    #[must_use]
    pub fn closed(&self, now: Millis) -> Option<Closed<'_>> {
        let frozen = self.freezes.iter().find(|freeze| freeze.is_on(now)).map(Closed::Frozen);
        let outside =
            || !self.windows.is_empty() && !self.windows.iter().any(|window| window.is_open(now));
        frozen.or_else(|| outside().then_some(Closed::Outside))
    }

    /// Returns the next time at which `closed` may no longer apply.
    fn later(&self, closed: Closed<'_>, now: Millis) -> Option<Millis> {
        match closed {
            Closed::Frozen(freeze) => Some(freeze.end()),
            Closed::Outside => {
                self.windows.iter().filter_map(|window| window.opens_after(now)).min()
            }
        }
    }
}

/// Returns the first time from `now` on at which none of `all` is closed. `None` if their windows
/// have no time in common.
#[must_use]
pub fn next_open(all: &[&Maintenance], now: Millis) -> Option<Millis> {
    let mut time = now;
    for _ in 0..STEPS {
        let closed = all.iter().find_map(|one| one.closed(time).map(|closed| (one, closed)));
        let Some((one, closed)) = closed else { return Some(time) };
        time = one.later(closed, time).filter(|later| *later > time)?;
    }
    None
}

#[cfg(test)]
mod tests;
