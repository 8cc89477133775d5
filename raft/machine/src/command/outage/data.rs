//! Records which data a workload lacks after an outage.

use verbund_model::resource::{DatabaseCheck, Lag, Missing, Outage, Replication, Rows};

use super::{Transition, active, same};
use crate::command_context::CommandContext;
use crate::format::SUSPECT_DATA;

impl CommandContext<'_> {
    pub(super) fn note_missing_data(&self, outage: &mut Outage, transition: &Transition<'_>) {
        let name = &transition.workload.name;

        if let Some(rows) = self.missing_rows(transition) {
            outage.rows = Some(worse(outage.rows, rows));
        }

        let started = active(transition.new).find(|copy| same(transition.old, copy).is_none());
        let Some(started) = started else { return };

        let gap = self.state.data_copy(name).and_then(|held| held.value.gap.as_ref());
        if let Some(gap) = gap.filter(|gap| gap.until == self.now) {
            let files = gap.since.map_or(Missing::Unknown, Missing::Since);
            outage.files = Some(worse(outage.files, files));
        }

        // An intruder may have changed or deleted anything that was copied.
        if self.state.format() >= SUSPECT_DATA && self.state.is_at_excluded_site(&outage.cluster) {
            outage.rows = outage.rows.map(|_| Missing::Unknown);
            outage.files = transition.workload.spec.copied().map(|_| Missing::Unknown);
        }

        let local = self.state.tables.last_places.get(name).map(|last| &last.with_local_claims);
        outage.left_volumes |=
            local.is_some_and(|at| !at.is_empty() && !at.contains(&started.cluster));
    }

    /// Returns the rows that the primary lacks, if this entry has begun a new lineage.
    fn missing_rows(
        &self,
        Transition { workload, before, .. }: &Transition<'_>,
    ) -> Option<Missing> {
        let old = &before.replication.as_ref()?.value;
        let new = &self.state.replication(&workload.name)?.value;
        let check = before.check.as_ref().or(self.state.database_check(&workload.name));

        (old.lineage != new.lineage).then(|| rows(old, new, check.map(|held| &held.value)))
    }
}

fn rows(old: &Replication, new: &Replication, check: Option<&DatabaseCheck>) -> Missing {
    // The new primary of a planned move no longer waits for the last rows.
    if old.primary == new.primary {
        return Missing::Unknown;
    }

    match old.rows_at(&new.primary) {
        Rows::All if !check.is_some_and(|check| check.skips_standby) => Missing::Nothing,
        Rows::All | Rows::AllButTheLast => match check.and_then(|check| check.lag) {
            Some(Lag::Since(time)) => Missing::Since(time),
            Some(Lag::Small) => Missing::LastSeconds,
            Some(Lag::Unknown) | None => Missing::Unknown,
        },
        Rows::Until(time) => Missing::Since(time),
        Rows::None => Missing::Unknown,
    }
}

/// Combines the losses of two failovers in one outage.
fn worse(first: Option<Missing>, second: Missing) -> Missing {
    match (first.unwrap_or(Missing::Nothing), second) {
        (Missing::Since(first), Missing::Since(second)) => Missing::Since(first.min(second)),
        (Missing::Nothing, other) | (other, Missing::Nothing) => other,
        (first, second) if first == second => first,
        _ => Missing::Unknown,
    }
}
