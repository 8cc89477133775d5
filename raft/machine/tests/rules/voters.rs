//! The plan of the voting nodes, and the changes of members that a follower accepts.

use std::collections::BTreeSet;

use verbund_machine::{Membership, VetError, VoterWarning, voter_plan};
use verbund_model::{Command, NodeId};

use crate::federation::Federation;
use crate::support::build::name;

fn set(ids: &[u64]) -> BTreeSet<NodeId> {
    ids.iter().map(|id| NodeId(*id)).collect()
}

fn members(configs: &[&[u64]], learners: &[u64]) -> Membership {
    Membership { configs: configs.iter().map(|ids| set(ids)).collect(), learners: set(learners) }
}

/// Creates an organisation with one site, and returns its node.
fn join(federation: &mut Federation, organisation: &str, land: &str) -> NodeId {
    federation.organisation(organisation);
    federation.site(&format!("site-{organisation}"), organisation, land).0
}

/// Changes the voters to the planned ones in the two steps of Raft.
fn follow(federation: &mut Federation) {
    let target: Vec<NodeId> = voter_plan(&federation.state).voters.into_iter().collect();
    let current: Vec<NodeId> = federation.state.membership().0.configs[0].iter().copied().collect();
    federation.members(&[&current, &target], &[]);
    federation.members(&[&target], &[]);
}

#[test]
fn number_of_voters_grows_with_the_organisations() {
    let mut federation = Federation::new();
    let plan = voter_plan(&federation.state);
    assert_eq!(plan.voters, set(&[1]));
    let ni = name("DE-NI");
    assert_eq!(
        plan.warnings,
        [
            VoterWarning::TooFewOrganisations { organisations: 1 },
            VoterWarning::SingleLand { land: ni }
        ]
    );

    let wanted: [(&str, &str, &[u64]); 6] = [
        ("b", "DE-NI", &[1]),
        ("c", "DE-NI", &[1, 2, 3]),
        ("d", "DE-HH", &[1, 2, 4]),
        ("e", "DE-HH", &[1, 2, 3, 4, 5]),
        ("f", "DE-BY", &[1, 2, 3, 4, 5]),
        ("g", "DE-BE", &[1, 2, 3, 4, 5]),
    ];
    for (organisation, land, voters) in wanted {
        join(&mut federation, organisation, land);
        assert_eq!(voter_plan(&federation.state).voters, set(voters), "with {organisation}");
        follow(&mut federation);
        assert_eq!(
            voter_plan(&federation.state).voters,
            set(voters),
            "following the plan must not change it"
        );
    }

    assert_eq!(voter_plan(&federation.state).warnings, []);
}

#[test]
fn four_organisations_cause_a_warning() {
    let mut federation = Federation::new();
    for (organisation, land) in [("b", "DE-HH"), ("c", "DE-BY"), ("d", "DE-SN")] {
        join(&mut federation, organisation, land);
    }
    let missing = VoterWarning::MissingVoters { voters: 1, possible: 3 };
    assert_eq!(voter_plan(&federation.state).warnings, [missing]);

    follow(&mut federation);
    let plan = voter_plan(&federation.state);
    assert_eq!(plan.warnings, [VoterWarning::EvenOrganisations { organisations: 4, voters: 3 }]);
}

#[test]
fn voters_are_missing_until_their_change_is_complete() {
    let mut federation = Federation::new();
    let all = [NodeId(1), join(&mut federation, "b", "DE-HH"), join(&mut federation, "c", "DE-BY")];
    let missing = [VoterWarning::MissingVoters { voters: 1, possible: 3 }];
    assert_eq!(voter_plan(&federation.state).warnings, missing);

    federation.members(&[&all[..1], &all], &[]);
    assert_eq!(voter_plan(&federation.state).warnings, missing, "the founder is still needed");

    federation.members(&[&all], &[]);
    assert_eq!(voter_plan(&federation.state).warnings, []);
}

#[test]
fn each_organisation_has_one_voter() {
    let mut federation = Federation::new();
    federation.organisation("b");
    for site in ["b1", "b2", "b3"] {
        federation.site(site, "b", "DE-HH");
    }
    assert_eq!(voter_plan(&federation.state).voters, set(&[1]));
    join(&mut federation, "c", "DE-NI");
    assert_eq!(voter_plan(&federation.state).voters, set(&[1, 2, 5]));
}

#[test]
fn voters_in_different_laender_are_preferred() {
    let mut federation = Federation::new();
    for (organisation, land) in [
        ("b", "DE-NI"),
        ("c", "DE-NI"),
        ("d", "DE-NI"),
        ("e", "DE-NI"),
        ("f", "DE-HH"),
        ("g", "DE-BY"),
    ] {
        join(&mut federation, organisation, land);
    }
    // The plan is not carried out yet, so node 1 votes alone. Nodes 6 and 7 are in other Länder.
    assert_eq!(voter_plan(&federation.state).voters, set(&[1, 2, 3, 6, 7]));
}

#[test]
fn removed_voter_is_replaced_while_the_others_stay() {
    let mut federation = Federation::new();
    for organisation in ["b", "c", "d"] {
        join(&mut federation, organisation, "DE-NI");
    }
    follow(&mut federation);
    assert_eq!(federation.state.membership().0.configs, [set(&[1, 2, 3])]);
    let author = federation.organisation("e");
    let (node, _) = federation.site("e1", "e", "DE-NI");
    federation.members(&[&[NodeId(1), NodeId(2), NodeId(3)], &[NodeId(1), NodeId(2), node]], &[]);
    federation.members(&[&[NodeId(1), NodeId(2), node]], &[]);
    federation.act(&author, Command::RemoveNode { node });
    assert_eq!(voter_plan(&federation.state).voters, set(&[1, 2, 3]));
}

#[test]
fn history_of_voter_plans_is_limited() {
    let mut federation = Federation::new();
    assert_eq!(federation.state.voter_target(0), Some(&set(&[1])));
    join(&mut federation, "b", "DE-HH");
    let before = federation.index;
    join(&mut federation, "c", "DE-BY");
    let after = federation.index;

    assert_eq!(federation.state.voter_target(before), Some(&set(&[1])));
    assert_eq!(federation.state.voter_target(after), Some(&set(&[1, 2, 3])));
    assert_eq!(
        federation.state.voter_target(after + 1),
        None,
        "there must be no plan for an index that is not applied"
    );

    let author = federation.organisation("d");
    for _ in 0..40 {
        // With each new site the number of organisations becomes even, and without it odd again.
        let (node, _) = federation.site(&format!("d{}", federation.index), "d", "DE-SN");
        federation.members(&[&[NodeId(1), NodeId(2), node]], &[]);
        federation.act(&author, Command::RemoveNode { node });
    }

    assert_eq!(federation.state.voter_target(before), None, "forgotten");
    assert!(federation.state.voter_target(federation.index).is_some());
}

#[test]
fn the_first_membership_is_the_genesis_node() {
    let federation = Federation::new();
    let vet = |proposed: &Membership| {
        federation.state.vet_membership(&Membership::default(), proposed, 0)
    };
    assert_eq!(vet(&members(&[&[1]], &[])), Ok(()));
    for wrong in
        [members(&[&[2]], &[]), members(&[&[1, 2]], &[]), members(&[&[1]], &[2]), members(&[], &[])]
    {
        assert!(matches!(vet(&wrong), Err(VetError::First { .. })), "{wrong:?}");
    }
}

#[test]
fn voters_change_only_as_planned() {
    let mut federation = Federation::new();
    join(&mut federation, "b", "DE-HH");
    let old = federation.index;
    join(&mut federation, "c", "DE-BY");
    let basis = federation.index;
    let state = &federation.state;
    let now = members(&[&[1]], &[]);
    let joint = members(&[&[1], &[1, 2, 3]], &[]);

    assert_eq!(state.vet_membership(&now, &joint, basis), Ok(()));
    assert_eq!(
        state.vet_membership(&joint, &members(&[&[1, 2, 3]], &[]), basis),
        Ok(()),
        "the joint step must be able to end"
    );

    for wrong in [
        members(&[&[1, 2, 3]], &[]),
        members(&[&[1], &[1, 2]], &[]),
        members(&[&[1], &[2, 3]], &[]),
        members(&[&[2], &[1, 2, 3]], &[]),
        members(&[&[1, 2, 3], &[1]], &[]),
        members(&[&[1], &[1, 2, 3], &[1]], &[]),
        members(&[&[1], &[1]], &[]),
        members(&[&[2]], &[]),
        members(&[], &[]),
    ] {
        let found = state.vet_membership(&now, &wrong, basis);
        assert!(matches!(found, Err(VetError::Voters { .. })), "{wrong:?}: {found:?}");
    }

    let found = state.vet_membership(&now, &joint, old).unwrap_err();
    assert!(found.to_string().contains("proposed is [{0.1}, {0.1 0.2 0.3}]"), "{found}");
    let ahead = state.vet_membership(&now, &joint, basis + 1);
    assert_eq!(ahead, Err(VetError::BasisAhead { basis: basis + 1, applied: basis }));

    // A change in progress can be reverted or changed to a newer plan. Other changes are refused.
    let elsewhere = members(&[&[1], &[2]], &[]);
    assert!(state.vet_membership(&elsewhere, &members(&[&[1]], &[]), basis).is_err());
    assert_eq!(state.vet_membership(&elsewhere, &members(&[&[2], &[1, 2, 3]], &[]), basis), Ok(()));
    assert_eq!(
        state.vet_membership(&members(&[&[1], &[2]], &[]), &members(&[&[1]], &[]), old),
        Ok(())
    );
}

#[test]
fn old_basis_cannot_bring_back_a_removed_voter() {
    let mut federation = Federation::new();
    let author = federation.organisation("b");
    federation.site("b1", "b", "DE-HH");
    join(&mut federation, "c", "DE-BY");
    let basis = federation.index;
    join(&mut federation, "d", "DE-SN");
    follow(&mut federation);
    federation.act(&author, Command::RemoveNode { node: NodeId(2) });
    follow(&mut federation);
    let current = federation.state.membership().0.clone();
    assert_eq!(current.configs, [set(&[1, 3, 4])]);
    let back = members(&[&[1, 3, 4], &[1, 2, 3]], &[]);
    let found = federation.state.vet_membership(&current, &back, basis);
    assert!(matches!(found, Err(VetError::BasisTooOld { .. })), "{found:?}");
}

#[test]
fn only_admitted_nodes_become_learners() {
    let mut federation = Federation::new();
    let author = federation.organisation("b");
    let (node, _) = federation.site("b1", "b", "DE-HH");
    let basis = federation.index;
    let now = members(&[&[1]], &[]);
    let with = members(&[&[1]], &[node.0]);
    let vet = |federation: &Federation, from: &Membership, to: &Membership, basis| {
        federation.state.vet_membership(from, to, basis)
    };

    assert_eq!(vet(&federation, &now, &with, basis), Ok(()));
    let unknown = vet(&federation, &now, &members(&[&[1]], &[9]), basis);
    assert_eq!(unknown, Err(VetError::UnknownNode { node: NodeId(9) }));
    let both = vet(&federation, &now, &members(&[&[1]], &[1]), basis);
    assert_eq!(both, Err(VetError::VoterAndLearner { node: NodeId(1) }));

    federation.act(&author, Command::RemoveNode { node });
    let removed = federation.index;
    let refused = vet(&federation, &now, &with, removed);
    assert_eq!(refused, Err(VetError::RemovedNode { node, removed }));

    // The state at the basis decides, even on nodes that have already applied the removal.
    assert_eq!(vet(&federation, &now, &with, basis), Ok(()));
    assert_eq!(
        vet(&federation, &with, &now, removed),
        Ok(()),
        "a removed learner must be able to leave"
    );
}
