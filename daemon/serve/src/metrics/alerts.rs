//! Metrics that name a workload and its organisation, so that alerts reach the workload's owner.

use std::collections::BTreeMap;

use verbund_api::Status;
use verbund_api::alerts::Conditions;
use verbund_machine::State;
use verbund_model::resource::{Millis, Workload};

use crate::prometheus::{Labels, Page};

/// The number of workloads that a metric names for each organisation and kind.
const NAMED: usize = 100;
/// Alarms of a node that no longer belongs to the federation, even if it has a quorum of its own.
const OUTSIDE: [&str; 3] = ["site-excluded", "node-removed", "generation-ended"];

/// Returns false if this node's state may be outdated.
pub fn is_current(status: &Status) -> bool {
    status.quorum.held && !status.alarms.iter().any(|alarm| OUTSIDE.contains(&alarm.name.as_str()))
}

/// Series about single workloads. Beyond the limit, one series without a workload counts the rest.
#[derive(Default)]
pub struct Series {
    named: Vec<(Labels, usize)>,
    counts: BTreeMap<Labels, usize>,
}

impl Series {
    pub fn add(&mut self, workload: &Workload, kind: (&'static str, &str), place: Labels) {
        let group =
            vec![(kind.0, kind.1.to_owned()), ("organisation", workload.organisation.to_string())];
        self.add_to(group, [vec![("workload", workload.name.to_string())], place].concat());
    }

    fn add_to(&mut self, group: Labels, own: Labels) {
        let count = self.counts.entry(group.clone()).or_default();
        *count += 1;
        if *count <= NAMED {
            self.named.push(([group, own].concat(), 1));
        }
    }

    pub fn values(self) -> impl Iterator<Item = (Labels, usize)> {
        let rest = self.counts.into_iter().filter(|(_, count)| *count > NAMED);
        self.named.into_iter().chain(rest.map(|(group, count)| (group, count - NAMED)))
    }
}

pub fn metrics(page: &mut Page, state: &State, status: &Status) {
    let is_current = is_current(status);
    page.gauge(
        "verbund_state_current",
        "1 if this node's state is that of the federation. 0: it has no quorum, or was removed or excluded, and \
         reports no alerts about workloads. verbund status shows the cause.",
        is_current,
    );

    let series = if is_current { alerts(state, status.now) } else { Series::default() };
    page.gauges(
        "verbund_workload_alert",
        "1 for each event of which a workload's organisation must be told: decision-awaited, stopped, nowhere, \
         secret-exposed, failed-over, drain-waits. Beyond 100 for one organisation and event, a series without a \
         workload counts the rest. verbund status shows what to do.",
        series.values(),
    );
}

fn alerts(state: &State, now: Millis) -> Series {
    let (conditions, mut series) = (conditions(state, now), Series::default());
    let has_owner = |workload: &&Workload| {
        let owner = state.organisation(&workload.organisation);
        owner.is_some_and(|held| held.value.standing.is_member())
    };

    for workload in state.workloads().map(|held| &held.value).filter(has_owner) {
        let placement = state.placement(&workload.name).map(|held| &held.value);
        for alert in conditions.alerts(workload, placement, now) {
            let site = alert.site.map(|site| ("site", site.to_string()));
            let cluster = alert.cluster.map(|cluster| ("cluster", cluster.to_string()));
            let place = site.into_iter().chain(cluster).collect();
            series.add(workload, ("event", alert.event.as_str()), place);
        }
    }
    series
}

fn conditions(state: &State, now: Millis) -> Conditions {
    let mut all = Conditions::default();
    state.clusters().for_each(|held| all.add_cluster(&held.value));
    state.leases().for_each(|held| all.add_lease(&held.value, held.changed));
    state.presences().for_each(|held| all.add_presence(&held.value, held.changed));
    state.sites().for_each(|held| all.add_site(&held.value, held.changed));
    state.organisations().for_each(|held| all.add_organisation(&held.value));

    for held in state.verdicts().filter(|held| Conditions::needs_verdict(held.created, now)) {
        all.add_verdict(&held.value.finding, held.created);
    }
    if all.needs_secrets() {
        state.secrets().for_each(|held| all.add_secret(&held.value));
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workloads_beyond_the_limit_share_one_series() {
        let (mut series, of) = (Series::default(), |name: &str| ("organisation", name.to_owned()));
        for (organisation, count) in [("large", NAMED + 7), ("small", 1)] {
            for number in 0..count {
                series.add_to(vec![of(organisation)], vec![("workload", number.to_string())]);
            }
        }

        let values: Vec<_> = series.values().collect();
        let small = (vec![of("small"), ("workload", "0".to_owned())], 1);
        assert_eq!(values[NAMED..], [small, (vec![of("large")], 7)]);
    }
}
