//! Adds the copies that an entry has started to its sentence. An automatic failover has no entry of
//! its own: it follows from a verdict or from an agent's report.

use verbund_machine::State;
use verbund_model::resource::{CopyRole, Placement};
use verbund_texts::{Lang, Localised, listed, t, within};

use super::listing::Recorded;

/// The commands that can start a copy without naming it.
const KINDS: [&str; 9] = [
    "submitVerdict",
    "planNext",
    "replan",
    "receipt",
    "confirmFence",
    "reportData",
    "reportDatabase",
    "recordDirective",
    "signDirective",
];
/// The number of copies that a sentence names.
const NAMED: usize = 5;

/// `state` is the state after the entry.
pub(super) fn add((entry, told): &mut (Recorded, Localised), state: &State) {
    if !KINDS.contains(&entry.kind.as_str()) {
        return;
    }

    let changed = state.placements().filter(|held| held.version == entry.index);
    let started: Vec<_> = changed
        .flat_map(|held| {
            let Placement { workload, copies, .. } = &held.value;
            let new =
                copies.iter().filter(|one| one.role == CopyRole::Active && one.since == entry.at);
            new.map(move |copy| (workload, &copy.cluster))
        })
        .collect();
    if started.is_empty() {
        return;
    }

    let owners = started.iter().filter_map(|(workload, _)| state.last_owner(workload));
    entry.members.extend(owners.map(ToString::to_string));
    entry.routine = false;

    let longer = |told: &str| {
        let named = started.iter().take(NAMED).map(|(workload, cluster)| {
            t!("outage-starts-one", workload = workload.as_str(), cluster = cluster.as_str())
        });
        let more = started.len().checked_sub(NAMED).filter(|count| *count > 0);
        let all = named.chain(more.map(|count| t!("outage-starts-more", count = count)));
        t!("outage-starts", told = told, workloads = listed(all))
    };
    told.en = within(Lang::En, || longer(&told.en));
    told.de = within(Lang::De, || longer(&told.de));
}
