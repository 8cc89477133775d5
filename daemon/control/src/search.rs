//! Searches for due workloads, with a limited number of plans at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use verbund_machine::{RESEALING_TIME, State};
use verbund_model::WorkloadName;
use verbund_model::resource::Millis;

/// The number of workloads that one search step plans. The next steps continue with the others,
/// separately for each kind, so every workload gets its turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// Workloads that a change affects.
    pub concerned: usize,
    /// Workloads that lack a copy or are moving.
    pub restless: usize,
    /// Any workloads, in turn. A place may have become free for one that has long been in a wrong
    /// place.
    pub any: usize,
}

/// Target duration of a step. The leader's other tasks wait for it.
const LONGEST: Duration = Duration::from_millis(50);
/// Limits of [`Budget::concerned`].
const CONCERNED: RangeInclusive<usize> = 16..=16_384;

impl Default for Budget {
    fn default() -> Self {
        Self { concerned: 128, restless: 64, any: 32 }
    }
}

/// The search and its progress. A new leader starts with an empty search, and treats all workloads
/// as changed.
#[derive(Default)]
pub struct Search {
    budget: Budget,
    before: Option<(Arc<State>, Millis)>,
    concerned: BTreeSet<WorkloadName>,
    /// True if the last step left changed workloads unchecked.
    behind: bool,
    /// Since when each due workload has waited for its site's resealing.
    waiting: BTreeMap<WorkloadName, Millis>,
    /// The last workload checked of each kind.
    concerned_to: Option<WorkloadName>,
    restless_to: Option<WorkloadName>,
    any_to: Option<WorkloadName>,
}

impl Search {
    #[must_use]
    pub fn new(budget: Budget) -> Self {
        Self { budget, ..Self::default() }
    }

    /// Returns the workloads for which `Replan` is due in `state` at `now`, among those whose turn
    /// it is. A workload is found again until it is planned.
    pub fn look(&mut self, state: &Arc<State>, now: Millis) -> Vec<WorkloadName> {
        let now = self.note(state, now);
        let Budget { concerned, restless, any } = self.budget;
        self.behind = self.concerned.len() > concerned;
        let concerned = turn(&self.concerned, &mut self.concerned_to, concerned);
        let restless = turn(&state.restless().cloned().collect(), &mut self.restless_to, restless);
        let mut names = concerned.clone();
        names.extend(restless);
        names.extend(self.next_of_all(state, any));
        // These workloads move because of their verdict, and the audit record must name it as the
        // cause.
        let left = state.left_to_verdicts();
        names.retain(|name| !left.contains(name));
        let due = state.due_among(&names, now);
        for name in concerned.iter().filter(|name| !due.contains(*name) && !left.contains(name)) {
            self.concerned.remove(name);
        }

        self.waiting.retain(|name, _| due.contains(name) || !names.contains(name));
        due.into_iter().filter(|name| !self.waits(state, name, now)).collect()
    }

    /// Returns true if a due workload waits for its site's resealing. The site cannot prolong that
    /// wait, or it could keep a copy that must leave.
    fn waits(&mut self, state: &State, name: &WorkloadName, now: Millis) -> bool {
        state.awaits_resealing(name, now)
            && now < self.waiting.entry(name.clone()).or_insert(now).saturating_add(RESEALING_TIME)
    }

    /// Adjusts the number of changed workloads in the next step to the duration of the last one. A
    /// new leader treats all workloads as changed, but usually nothing is due.
    pub fn pace(&mut self, took: Duration) {
        let before = self.budget.concerned;
        let next = match took {
            took if took > LONGEST => before / 2,
            took if took < LONGEST / 4 && self.behind => before * 2,
            _ => before,
        };
        self.budget.concerned = next.clamp(*CONCERNED.start(), *CONCERNED.end());
    }

    /// Returns true if the last step left changed workloads unchecked.
    #[must_use]
    pub const fn is_behind(&self) -> bool {
        self.behind
    }

    /// Records which workloads are affected by changes, and by times that have ended, since the
    /// last step. Returns the time of this step.
    fn note(&mut self, state: &Arc<State>, now: Millis) -> Millis {
        let now = match &self.before {
            None => {
                self.concerned.extend(state.placed_after(None).cloned());
                now
            }
            Some((before, then)) => {
                // If the clock was set back, the same time must not end twice.
                let now = now.max(*then);
                self.concerned.extend(state.concerned_since(before));
                self.concerned.extend(state.ended_between(*then, now));
                now
            }
        };
        self.before = Some((Arc::clone(state), now));
        now
    }

    fn next_of_all(&mut self, state: &State, count: usize) -> BTreeSet<WorkloadName> {
        let found: BTreeSet<WorkloadName> =
            state.placed_after(self.any_to.as_ref()).take(count).cloned().collect();
        // After the last workload, it starts again with the first.
        self.any_to = if found.len() < count { None } else { found.last().cloned() };
        found
    }
}

/// Returns the next `count` members after `to`, and continues with the first one after the last.
/// Sets `to` to the last one returned.
fn turn(
    all: &BTreeSet<WorkloadName>,
    to: &mut Option<WorkloadName>,
    count: usize,
) -> BTreeSet<WorkloadName> {
    let from = to.clone().map_or(Unbounded, Excluded);
    let names: Vec<WorkloadName> =
        all.range((from, Unbounded)).chain(all).take(count.min(all.len())).cloned().collect();
    *to = names.last().cloned();
    names.into_iter().collect()
}
