//! The rules that the recorded outages keep after every entry.

use verbund_machine::State;
use verbund_model::resource::{CopyPhase, CopyRole, Outage, PlacedCopy};

/// Outages follow each other, and none lasts while a copy is ready.
pub fn check(state: &State, place: &str) {
    for placement in state.placements().map(|held| &held.value) {
        let all: Vec<&Outage> = state.outages_of(&placement.workload).collect();
        for outage in &all {
            assert!(outage.began <= outage.ended.unwrap_or(state.time()), "{place}: {outage:?}");
            assert!(!outage.steps.is_empty(), "{place}: {outage:?}");
        }
        for pair in all.windows(2) {
            assert!(pair[0].ended.is_some_and(|end| end <= pair[1].began), "{place}: {pair:?}");
        }

        let is_up = placement.copies.iter().any(|copy| serves(state, copy));
        let open = all.last().filter(|outage| outage.ended.is_none());
        assert!(open.is_none() || !is_up, "{place}: {open:?} lasts beside {placement:?}");
    }

    let orphan = state.outages().find(|held| state.workload(&held.value.workload).is_none());
    assert!(orphan.is_none(), "{place}: {orphan:?}");
}

fn serves(state: &State, copy: &PlacedCopy) -> bool {
    let Some(site) = state.cluster(&copy.cluster).map(|held| &held.value.site) else {
        return false;
    };
    let lease = state.lease(&copy.cluster).map(|held| &held.value);
    let is_leased = lease.is_some_and(|lease| lease.open && lease.generation == copy.generation);

    (copy.role, &copy.phase) == (CopyRole::Active, &CopyPhase::Ready)
        && (copy.generation == 0 || is_leased)
        && !state.is_lost(site)
        && !state.is_excluded_site(site)
}
