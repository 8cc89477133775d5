//! Verdicts need a majority of voters, and leases open in order. Forged causes are refused.

use super::*;

/// A leader, or the node that submits a verdict, could fake these.
#[test]
fn a_verdict_without_a_majority_is_refused() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let (node, finding) = (scenario.node(0), ended(&old, 1));
    let with = |statements| Command::SubmitVerdict {
        finding: finding.clone(),
        statements,
        last_contact: None,
    };

    // Statements of one of three voters, of one voter twice, and of no voter.
    for voters in [&[0][..], &[0, 0], &[]] {
        let command = scenario.verdict(&finding, voters);
        conflict(&scenario.refused_everywhere(&node, command), "make no verdict");
    }

    // A signature of another key, one over another finding, and a changed one.
    let membership = scenario.membership();
    let good = scenario.signed(&finding, 0, membership);
    let mut stolen = scenario.signed(&finding, 1, membership);
    stolen.node = scenario.nodes[2].0;
    let other = scenario.signed(&ended(&old, 2), 1, membership);
    let mut changed = scenario.signed(&finding, 1, membership);
    changed.signature.0[5] ^= 1;
    for bad in [stolen, other, changed] {
        let command = with(vec![good.clone(), bad]);
        assert!(matches!(
            scenario.refused_everywhere(&node, command),
            Refusal::BadSignature { .. }
        ));
    }

    // The same voters, but under a membership that is no longer in force (rule 7).
    let ids: Vec<NodeId> = scenario.nodes.iter().map(|(id, _)| *id).collect();
    let before: Vec<_> =
        [0, 1].iter().map(|voter| scenario.signed(&finding, *voter, membership)).collect();
    scenario.federation.members(&[&ids, &ids[..1]], &[]);
    scenario.federation.members(&[&ids[..1], &ids], &[]);
    scenario.federation.members(&[&ids], &[]);
    let command = with(before);
    conflict(&scenario.refused_everywhere(&node, command), "under the membership");
    let made_up = MembershipId { index: scenario.membership().index + 1, ..scenario.membership() };
    let future = [0, 1].iter().map(|voter| scenario.signed(&finding, *voter, made_up)).collect();
    let command = with(future);
    conflict(&scenario.refused_everywhere(&node, command), "under the membership");

    // In a joint membership a majority of each set is needed (rule 7).
    scenario.federation.members(&[&ids, &ids[2..]], &[]);
    let command = scenario.verdict(&finding, &[0, 1]);
    conflict(&scenario.refused_everywhere(&node, command), "make no verdict");

    // Only nodes submit verdicts.
    let (ada, command) = (scenario.ada(), scenario.verdict(&finding, &[0, 2]));
    assert!(matches!(
        scenario.refused_everywhere(&ada, command.clone()),
        Refusal::NotAuthorised { .. }
    ));
    scenario.federation.act(&node, command);
}

/// Exactly those entries that no honest node submits raise an alarm.
#[test]
fn only_fabricated_entries_raise_an_alarm() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let (node, finding, in_force) = (scenario.node(0), ended(&old, 1), scenario.membership());

    let raises = |scenario: &mut Scenario, command: Command, wanted: bool| {
        let (refusal, alarm) = scenario.refused_with(&node, command.clone());
        let author = scenario.nodes[0].0;
        let at = scenario.federation.state.applied();
        let expected = wanted.then(|| Alarm::FalseCause { at, author, reason: refusal.clone() });
        assert_eq!(alarm, expected, "{command:?}: {refusal}");
    };
    let under = |scenario: &Scenario, membership: MembershipId| Command::SubmitVerdict {
        finding: finding.clone(),
        statements: [0, 1]
            .iter()
            .map(|voter| scenario.signed(&finding, *voter, membership))
            .collect(),
        last_contact: None,
    };

    // No honest node submits these commands.
    let command = scenario.verdict(&finding, &[0]);
    raises(&mut scenario, command, true);
    let mut forged = scenario.signed(&finding, 1, in_force);
    forged.signature.0[7] ^= 1;
    let statements = vec![scenario.signed(&finding, 0, in_force), forged];
    raises(
        &mut scenario,
        Command::SubmitVerdict { finding: finding.clone(), statements, last_contact: None },
        true,
    );
    let command = under(&scenario, MembershipId { index: in_force.index + 1, ..in_force });
    raises(&mut scenario, command, true);
    raises(&mut scenario, Command::PlanNext { verdict: 7 }, true);
    raises(&mut scenario, Command::Failback { workload: workload("w"), emergency: None }, true);

    // An honest node may be overtaken by a change of members, another verdict or another plan.
    let command = under(&scenario, MembershipId { index: in_force.index - 1, ..in_force });
    raises(&mut scenario, command, false);
    raises(&mut scenario, Command::Replan { workload: workload("w") }, false);
    scenario.find(&finding);
    let command = scenario.verdict(&finding, &[0, 1]);
    raises(&mut scenario, command, false);
    let done = scenario.federation.state.verdicts().next_back().unwrap().value.index;
    raises(&mut scenario, Command::PlanNext { verdict: done }, false);

    // People make mistakes, so their refused commands raise no alarm.
    let ada = scenario.ada();
    let command = scenario.verdict(&unreachable("nord", 0), &[0, 1]);
    assert_eq!(scenario.refused_with(&ada, command).1, None);
}

#[test]
fn a_verdict_of_another_generation_or_presence_is_refused() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let node = scenario.node(0);
    for generation in [0, 2] {
        let command = scenario.verdict(&ended(&old, generation), &[0, 1]);
        conflict(&scenario.refused_everywhere(&node, command), "not to be ended");
    }
    scenario.find(&ended(&old, 1));
    let command = scenario.verdict(&ended(&old, 1), &[0, 1]);
    conflict(&scenario.refused_everywhere(&node, command), "is closed");
    let command = scenario.verdict(&unreachable("nord", 1), &[0, 1]);
    conflict(&scenario.refused_everywhere(&node, command), "number");
    let command = scenario.verdict(&ended("nirgends", 1), &[0, 1]);
    assert!(matches!(scenario.refused_everywhere(&node, command), Refusal::NotFound { .. }));
}

#[test]
fn tolerating_one_liar_changes_nothing_for_three_voters() {
    let mut scenario = Scenario::new();
    let timings = Timings { one_liar: true, ..Timings::default() };
    let propose =
        Command::Propose { action: verbund_model::resource::Action::SetTimings { timings } };
    let coordinator = scenario.federation.coordinator(0);
    let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose) else {
        panic!("the proposal is not waiting")
    };
    scenario.federation.act(&scenario.federation.coordinator(1), Command::Approve { subject });
    assert!(scenario.federation.state.timings().value.timings.one_liar);
    // With three voters, the stricter setting changes nothing.
    scenario.find(&ended("c-nord", 1));
}

#[test]
fn early_activation_and_placement_without_cause_are_refused() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let node = scenario.node(0);

    // Nothing is due here: the verdict does not exist, and the workload runs well.
    let next = Command::PlanNext { verdict: 7 };
    assert!(matches!(scenario.refused_everywhere(&node, next), Refusal::NotFound { .. }));
    conflict(
        &scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }),
        "nothing is due",
    );

    // Receipts are refused for a copy that is not being stopped, from another agent, and from a
    // node.
    let receipt = |cluster: &str, epoch| Command::Receipt {
        cluster: name(cluster),
        workload: workload("w"),
        epoch,
    };
    let agent = scenario.agent(&old);
    conflict(&scenario.refused_everywhere(&agent, receipt(&old, 1)), "is not being stopped");
    let other = scenario.agent(&standby);
    assert!(matches!(
        scenario.refused_everywhere(&other, receipt(&old, 1)),
        Refusal::NotAuthorised { .. }
    ));
    assert!(matches!(
        scenario.refused_everywhere(&node, receipt(&old, 1)),
        Refusal::NotAuthorised { .. }
    ));

    // Nodes cannot request moves that only people may request.
    let failover = Command::Failover { workload: workload("w"), to: None, accept_loss: true };
    assert!(matches!(scenario.refused_everywhere(&node, failover), Refusal::NotAuthorised { .. }));

    // The loss of a site does not end its leases, so the exclusive workload stays.
    scenario.find(&unreachable(&site_of(&old), 0));
    assert_eq!(scenario.active("w")[0].cluster, name(&old));
    conflict(
        &scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }),
        "nothing is due",
    );
    let done = scenario.federation.state.verdicts().next_back().unwrap().value.index;
    conflict(
        &scenario.refused_everywhere(&node, Command::PlanNext { verdict: done }),
        "nothing is due",
    );
}

#[test]
fn lease_generations_open_in_order() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let node = scenario.node(0);
    let open = |cluster: &str, generation, refusal| Command::OpenLease {
        cluster: name(cluster),
        generation,
        refusal,
    };

    conflict(&scenario.refused_everywhere(&node, open(&old, 3, None)), "cannot be opened");
    conflict(&scenario.refused_everywhere(&node, open(&old, 1, None)), "cannot be opened");
    conflict(&scenario.refused_everywhere(&node, open(&old, 2, None)), "is open");

    // If a voter refuses the open lease, the next lease replaces it directly. The copies continue
    // under the new generation.
    let refusal = scenario.signed(&ended(&old, 1), 1, scenario.membership());
    let mut false_one = refusal.clone();
    false_one.node = scenario.nodes[2].0;
    let bad = scenario.refused_everywhere(&node, open(&old, 2, Some(false_one)));
    assert!(matches!(bad, Refusal::BadSignature { .. }));

    scenario.federation.act(&node, open(&old, 2, Some(refusal.clone())));
    let active = &scenario.active("w")[0];
    assert_eq!((active.cluster.to_string(), active.epoch, active.generation), (old.clone(), 1, 2));

    let command = scenario.verdict(&ended(&old, 1), &[0, 1]);
    conflict(&scenario.refused_everywhere(&node, command), "not to be ended");
    scenario.find(&ended(&old, 2));
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));

    // A closed generation never opens again. There is no open generation that a voter could refuse.
    conflict(&scenario.refused_everywhere(&node, open(&old, 2, None)), "cannot be opened");
    let none = scenario.refused_everywhere(&node, open(&old, 3, Some(refusal)));
    assert!(matches!(none, Refusal::Invalid { .. }));

    // No lease opens while the site is lost.
    scenario.find(&unreachable(&site_of(&old), 0));
    conflict(&scenario.refused_everywhere(&node, open(&old, 3, None)), "was found lost");
    scenario.find(&VoterFinding::Returned { site: name(&site_of(&old)), presence: 1 });
    scenario.federation.act(&node, open(&old, 3, None));
    // A fenced copy does not become active again by itself.
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
}

#[test]
fn mass_failover_goes_in_bounded_batches_by_priority() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();

    for number in 0..70_u16 {
        let mut wanted = spec(exclusive(FenceLevel::Guard), AUTOMATIC, None);
        wanted.priority = number;
        wanted.requirements.amounts.cpu_millis = 1;
        wanted.requirements.sites = [name("nord")].into();
        scenario.federation.act(&ada, apply(&format!("w-{number}"), wanted.clone()));
        wanted.requirements.sites = [].into();
        scenario.federation.act(&ada, apply(&format!("w-{number}"), wanted));
        assert_eq!(
            scenario.active(&format!("w-{number}"))[0].cluster,
            name("c-nord"),
            "a valid copy must stay in place"
        );
    }

    scenario.find(&ended("c-nord", 1));
    let verdict = scenario.federation.index;
    assert_eq!(scenario.federation.state.pending_verdicts().collect::<Vec<_>>(), [verdict]);
    let remaining = scenario.federation.state.verdict(&verdict).unwrap().value.remaining.clone();
    let wanted: Vec<_> = (0..6).rev().map(|number| workload(&format!("w-{number}"))).collect();
    assert_eq!(remaining, wanted, "the most urgent workloads must be planned first");
    assert_eq!(scenario.active("w-69")[0].epoch, 2);
    assert_eq!(scenario.active("w-0")[0].epoch, 1);

    // The voters do not change until everything is planned (rule 14).
    let node = scenario.node(1);
    scenario.federation.act(&node, Command::PlanNext { verdict });
    assert_eq!(scenario.active("w-0")[0].epoch, 2);
    assert_eq!(scenario.federation.state.pending_verdicts().count(), 0);
    conflict(&scenario.refused_everywhere(&node, Command::PlanNext { verdict }), "nothing is due");
}

#[test]
fn a_lost_voter_is_replaced_when_no_verdict_is_pending() {
    let mut scenario = Scenario::new();
    let asking = {
        scenario.federation.organisation("d");
        scenario.federation.ask("site-d", "d", "DE-SN")
    };
    let fourth = scenario.federation.admit(&asking);

    let ids: Vec<NodeId> = scenario.nodes.iter().map(|(id, _)| *id).collect();
    let voters = |scenario: &Scenario| {
        voter_plan(&scenario.federation.state).voters.into_iter().collect::<Vec<_>>()
    };
    assert_eq!(voters(&scenario), ids);

    scenario.find(&unreachable("site-b", 0));
    assert_eq!(
        voters(&scenario),
        ids,
        "voters must not change before they have ended the site's lease"
    );
    scenario.find(&ended("c-site-b", 1));
    assert_eq!(voters(&scenario), [ids[0], ids[2], fourth]);

    let index = scenario.federation.index;
    assert_eq!(
        scenario.federation.state.voter_target(index).unwrap().iter().copied().collect::<Vec<_>>(),
        voters(&scenario)
    );

    scenario.federation.members(&[&ids, &voters(&scenario)], &[]);
    let now = voters(&scenario);
    scenario.federation.members(&[&now], &[]);

    // The replacement stays when the lost voter returns.
    let signed = [0, 2].map(|v| {
        scenario.signed(
            &VoterFinding::Returned { site: name("site-b"), presence: 1 },
            v,
            scenario.membership(),
        )
    });
    let finding = VoterFinding::Returned { site: name("site-b"), presence: 1 };
    let node = scenario.node(0);
    scenario.federation.act(
        &node,
        Command::SubmitVerdict { finding, statements: signed.to_vec(), last_contact: None },
    );
    assert_eq!(voters(&scenario), now);
}
