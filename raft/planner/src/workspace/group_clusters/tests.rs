//! The planner skips places with a low bound. That is correct only if no place scores more than its
//! bound.

use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use verbund_model::resource::{Cause, CopyRole, PlacedCopy, Placement};

use super::support::large::request;
use super::support::small::{Small, small};
use super::support::state::NOW;
use crate::filter::{Seek, Subject};
use crate::plan::{Authority, plan_one};
use crate::workspace::Workspace;

/// Returns by how much the bound of each place exceeds its score, for every search that a workload
/// with these copies may need.
fn excesses(workspace: &Workspace<'_>, subject: &Subject<'_>, placement: &Placement) -> Vec<i64> {
    let Some(clusters) = workspace.groups.get(&subject.demand.shape.group()) else { return vec![] };
    let active = || placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
    let others =
        || active().filter_map(|copy| workspace.other(subject.demand, &copy.cluster)).collect();
    let homes = [None, placement.copies.last().map(|copy| &copy.cluster)];
    let held: [&[PlacedCopy]; 2] = [&[], &placement.copies];
    let mut excesses = vec![];
    for (role, others) in
        [(CopyRole::Active, vec![]), (CopyRole::Active, others()), (CopyRole::Standby, others())]
    {
        for (home, holds) in homes.iter().flat_map(|home| held.map(|holds| (*home, holds))) {
            let seek = Seek { subject, role, others: others.clone(), holds, avoid: &[], home };
            let (near, loss) = (clusters.near(&seek, workspace.inventory), clusters.loss(&seek));
            excesses.extend((0..clusters.views.len()).filter_map(|index| {
                let bound = clusters.bound(index, &near, &loss)?;
                Some(i64::from(bound) - i64::from(clusters.score_at(index, &seek, &near).total))
            }));
        }
    }
    excesses
}

/// Collects the excesses while workloads are placed one after the other, and a site is lost and
/// returns.
fn excesses_over_time(small: &Small) -> Vec<i64> {
    let mut workspace = Workspace::of_all(&small.inventory, NOW);
    let mut excesses = vec![];
    let mut look = |workspace: &mut Workspace<'_>| {
        for workload in &small.workloads {
            let Some(demand) = small.inventory.demands.get(&workload.name) else { continue };
            let request = request(&workload.name, Cause::Applied);
            let placement =
                plan_one(workspace, &request, demand, None, Authority::Ignored).placement;
            workspace.settle(demand, &[], &placement.copies);
            excesses.extend(self::excesses(workspace, &workspace.subject(demand), &placement));
        }
    };

    look(&mut workspace);
    for site in small.sites.keys().take(2) {
        workspace.lose(site);
        look(&mut workspace);
        workspace.undo();
    }
    look(&mut workspace);

    excesses
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, ..ProptestConfig::default() })]

    #[test]
    fn no_score_exceeds_its_bound(small in small(1..12)) {
        prop_assert!(excesses_over_time(&small).iter().all(|excess| *excess >= 0));
    }
}

/// If bounds were one point lower, the planner would skip better places.
#[test]
fn some_score_equals_its_bound() {
    let mut runner = TestRunner::deterministic();
    let mut cases = (0..100).map(|_| {
        small(1..12).new_tree(&mut runner).expect("the strategy rejects no value").current()
    });
    assert!(cases.any(|small| excesses_over_time(&small).contains(&0)));
}
