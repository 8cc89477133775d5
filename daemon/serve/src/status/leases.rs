//! Alarms about clusters that have exclusive workloads, but hold no lease.

use std::collections::BTreeMap;

use verbund_api::status::{NO_LEASE, Notice};
use verbund_machine::{Reader, State};
use verbund_model::resource::{CopyRole, Millis, Mode};
use verbund_model::{ClusterName, WorkloadName};
use verbund_node::Unheld;
use verbund_texts::{listed, t};

use crate::notice::notice;

/// The number of workloads that an alarm names.
const NAMED: usize = 10;

/// Returns an alarm for each such cluster. A closed lease counts only if the state is `fresh`,
/// because the next one may be open by now.
pub fn alarms(
    state: &State,
    reader: &Reader,
    unheld: &BTreeMap<ClusterName, Unheld>,
    fresh: bool,
    now: Millis,
) -> Vec<Notice> {
    let closed = state.leases().filter(|lease| fresh && !lease.value.open);
    let mut without: BTreeMap<&ClusterName, Millis> =
        closed.map(|lease| (&lease.value.cluster, lease.changed)).collect();
    without
        .extend(unheld.iter().map(|(cluster, unheld)| (cluster, now.saturating_sub(unheld.ago))));
    if without.is_empty() {
        return Vec::new();
    }

    let exclusive = exclusive_workloads(state, reader);
    let alarm = |(cluster, since): (&ClusterName, Millis)| {
        let workloads = exclusive.get(cluster)?;
        let site = &state.site(&state.cluster(cluster)?.value.site)?.value;
        let asks = unheld.get(cluster).is_some_and(|unheld| unheld.asks);
        let say = || text(cluster.as_str(), site.name.as_str(), workloads, asks);
        site.standing
            .is_member()
            .then(|| notice(NO_LEASE, since, Some(format!("cluster {cluster}")), say))
    };
    without.into_iter().filter_map(alarm).collect()
}

/// Returns the exclusive workloads that are active in each cluster, as far as the reader sees them.
fn exclusive_workloads<'a>(
    state: &'a State,
    reader: &Reader,
) -> BTreeMap<&'a ClusterName, Vec<&'a WorkloadName>> {
    let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for workload in
        state.workloads().filter(|held| matches!(held.value.spec.mode, Mode::Exclusive { .. }))
    {
        let name = &workload.value.name;
        if !state.sees_workload(reader, name) {
            continue;
        }

        let copies =
            state.placement(name).into_iter().flat_map(|placement| &placement.value.copies);
        for copy in copies.filter(|copy| copy.role == CopyRole::Active) {
            all.entry(&copy.cluster).or_default().push(name);
        }
    }
    all
}

fn text(cluster: &str, site: &str, workloads: &[&WorkloadName], asks: bool) -> String {
    let named = workloads.iter().take(NAMED).map(|name| name.as_str());
    let named = listed(named.chain((workloads.len() > NAMED).then_some("…")));
    let problem =
        t!("alarm-no-lease", cluster = cluster, count = workloads.len(), workloads = named);

    let remedy = if asks {
        t!("alarm-no-lease-refused", site = site)
    } else {
        t!("alarm-no-lease-silent", site = site)
    };
    format!("{problem} {remedy}")
}
