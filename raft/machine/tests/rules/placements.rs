//! Placements, verdicts and leases. A workload moves only for a valid cause, which a leader cannot fake.

use verbund_machine::{Alarm, voter_plan};
use verbund_model::resource::UserRole;
use verbund_model::resource::{
    Cause, ChangeKind, ChangeTicket, Consent, CopyPhase, CopyReport, CopyRole, DistanceClass, Evidence, EvidenceKind,
    EvidenceSubject, FailoverAuthority, FenceLevel, LicenceVeto, MembershipId, Mode, Standby, Timings, VoterFinding,
    Waiting,
};
use verbund_model::{Accepted, Command, NodeId, Outcome, Refusal};

use crate::scenario::{
    Scenario, apply, cluster_spec, ended, observation, requirements, restored, spec, unreachable, workload,
};
use crate::support::build::{document, entry, name, signed};

use CopyRole::{Active, Standby as Reserved, Stopping};

const AUTOMATIC: FailoverAuthority = FailoverAuthority::Automatic;

fn exclusive(fence: FenceLevel) -> Mode {
    Mode::Exclusive { fence }
}

fn far() -> Option<Standby> {
    Some(Standby { distance: DistanceClass::Georedundant })
}

/// Places an exclusive workload `w` with a standby. Returns the clusters of the active copy and of the standby.
fn with_exclusive(fence: FenceLevel, failover: FailoverAuthority) -> (Scenario, String, String) {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("w", spec(exclusive(fence), failover, far())));
    let copies = scenario.placement("w").copies;
    let of = |role| copies.iter().find(|copy| copy.role == role).unwrap().cluster.to_string();
    (scenario, of(Active), of(Reserved))
}

/// Returns every workload that has due work.
fn due(scenario: &Scenario) -> Vec<verbund_model::WorkloadName> {
    let names = scenario.federation.state.workloads().map(|held| held.value.name.clone());
    names.filter(|name| scenario.federation.state.is_due(name, scenario.federation.clock)).collect()
}

fn site_of(cluster: &str) -> String {
    cluster.trim_start_matches("c-").to_owned()
}

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

#[test]
fn an_exclusive_workload_moves_when_its_lease_has_ended() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);

    scenario.find(&ended(&old, 1));

    let placement = scenario.placement("w");
    let active = &scenario.active("w")[0];
    assert_eq!((active.cluster.to_string(), active.epoch, active.generation), (standby.clone(), 2, 1));
    assert_eq!(placement.home, Some(name(&old)));
    let index = scenario.federation.index;
    assert_eq!(placement.cause, Cause::Verdict { index });
    assert!(!scenario.federation.state.lease(&name(&old)).unwrap().value.open);

    // Every move has a change. This one is an emergency change, because none was approved before.
    let change = &scenario.federation.state.change(&placement.change).unwrap().value;
    assert_eq!((change.kind, change.closed), (ChangeKind::Emergency, false));

    // The workload's operator gets an incident.
    let incidents: Vec<_> = scenario.federation.state.incidents().map(|held| held.value.clone()).collect();
    assert_eq!((incidents.len(), incidents[0].cluster.to_string(), incidents[0].resolved), (1, old.clone(), false));

    // The old copy stays in the placement until its agent is back and has stopped it.
    assert!(scenario.copies("w").contains(&(old.clone(), Stopping, 1)));
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    assert!(!scenario.copies("w").iter().any(|(cluster, role, _)| *cluster == old && *role == Stopping));

    // A repeated receipt changes nothing.
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(Accepted::Unchanged { .. })));
}

#[test]
fn open_standard_change_covers_a_failover() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Data, AUTOMATIC);
    let ada = scenario.ada();
    let open = Command::OpenChange { name: name("jederzeit"), workload: workload("w"), description: "Schwenk".into() };
    scenario.federation.act(&ada, open);
    scenario.find(&ended(&old, 1));
    assert_eq!(scenario.placement("w").change, name("jederzeit"));
    assert_eq!(scenario.federation.state.changes().filter(|held| held.value.kind == ChangeKind::Emergency).count(), 0);
    let close = Command::CloseChange { name: name("jederzeit"), review: String::new() };
    assert!(matches!(scenario.federation.act(&ada, close.clone()), Accepted::Changed { .. }));
    assert!(matches!(scenario.federation.act(&ada, close), Accepted::Unchanged { .. }));
}

#[test]
fn failover_at_fence_level_agent_waits_for_a_confirmation() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Agent, AUTOMATIC);

    scenario.find(&ended(&old, 1));
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::Fence { cluster: name(&old) }));
    assert!(scenario.active("w").is_empty());

    // Neither replanning nor a receipt for another epoch resolves this.
    let node = scenario.node(1);
    conflict(&scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }), "nothing is due");
    assert!(matches!(scenario.receipt("w", &old, 2), Outcome::Refused(Refusal::Conflict { .. })));

    // A person can confirm the fencing, but only if they operate the old cluster.
    let fence = Command::ConfirmFence { workload: workload("w"), cluster: name(&old), epoch: 1 };
    let owner = scenario.chefs.iter().position(|_| true).unwrap();
    let places = ["nord", "site-b", "site-c"];
    let at = places.iter().position(|site| *site == site_of(&old)).unwrap();
    let other = scenario.chefs[(at + 1 + owner) % 3].clone();
    assert!(matches!(scenario.refused_everywhere(&other, fence.clone()), Refusal::NotAuthorised { .. }));

    let chef = scenario.chefs[at].clone();
    scenario.federation.act(&chef, fence);
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
    assert_eq!(scenario.active("w")[0].epoch, 2);
    assert_eq!(scenario.placement("w").cause, Cause::Released);
}

#[test]
fn failover_with_ask_waits_for_a_person() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, FailoverAuthority::Ask);
    let before = scenario.placement("w").change;
    scenario.find(&ended(&old, 1));
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::Person));
    assert_eq!(scenario.placement("w").change, before, "a waiting failover must not open a new change");
    let node = scenario.node(1);
    conflict(&scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }), "nothing is due");
    let ada = scenario.ada();
    let failover = Command::Failover { workload: workload("w"), to: None, accept_loss: false };
    scenario.federation.act(&ada, failover);
    assert_eq!(scenario.active("w")[0].epoch, 2);
}

#[test]
fn failover_of_a_running_copy_needs_accepted_loss() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let ada = scenario.ada();
    let failover = |accept_loss| Command::Failover { workload: workload("w"), to: None, accept_loss };
    conflict(&scenario.federation.refused(&ada, failover(false)), "accept the loss, or relocate");
    scenario.federation.act(&ada, failover(true));
    // Even then, the new copy starts only when the old one has provably stopped.
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::Fence { cluster: name(&old) }));
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
}

#[test]
fn relocation_drill_and_failback_wait_for_receipts() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Agent, FailoverAuthority::Manual);
    let ada = scenario.ada();
    assert!(matches!(
        scenario.federation.refused(&ada, Command::Failback { workload: workload("w"), emergency: None }),
        Refusal::Conflict { .. }
    ));

    scenario.federation.act(&ada, Command::StartDrill { workload: workload("w"), emergency: None });
    assert!(scenario.active("w").is_empty());
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    assert_eq!((scenario.active("w")[0].cluster.to_string(), scenario.active("w")[0].epoch), (standby.clone(), 2));

    scenario.federation.act(&ada, Command::Failback { workload: workload("w"), emergency: None });
    assert!(matches!(scenario.receipt("w", &standby, 2), Outcome::Accepted(_)));
    assert_eq!((scenario.active("w")[0].cluster.to_string(), scenario.active("w")[0].epoch), (old.clone(), 3));

    let relocate = Command::Relocate { workload: workload("w"), to: name(&standby), emergency: None };
    scenario.federation.act(&ada, relocate);
    assert!(matches!(scenario.receipt("w", &old, 3), Outcome::Accepted(_)));
    assert_eq!(scenario.active("w")[0].epoch, 4);
    let change = scenario.placement("w").change;
    assert_eq!(scenario.federation.state.change(&change).unwrap().value.kind, ChangeKind::Normal);
}

#[test]
fn parallel_workload_leaves_a_lost_site() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("p", spec(Mode::Parallel { copies: 2 }, AUTOMATIC, None)));
    let active = scenario.active("p");
    assert_eq!(active.len(), 2);
    let lost = site_of(active[0].cluster.as_str());

    scenario.find(&unreachable(&lost, 0));
    assert!(scenario.federation.state.is_lost(&name(&lost)));
    let now: Vec<_> = scenario.active("p").into_iter().map(|copy| copy.cluster).collect();
    assert!(now.len() == 2 && !now.contains(&active[0].cluster));
    assert_eq!(scenario.federation.state.incidents().filter(|held| !held.value.resolved).count(), 1);

    // A site cannot be lost twice. Its return must name the number of the loss.
    let node = scenario.node(1);
    conflict(&scenario.refused_everywhere(&node, scenario.verdict(&unreachable(&lost, 0), &[0, 1])), "is lost");
    let returned = |presence| VoterFinding::Returned { site: name(&lost), presence };
    conflict(&scenario.refused_everywhere(&node, scenario.verdict(&returned(0), &[0, 1])), "number");

    scenario.find(&returned(1));
    assert_eq!(scenario.federation.state.presence(&name(&lost)).unwrap().value.number, 2);
    assert_eq!(scenario.federation.state.incidents().filter(|held| !held.value.resolved).count(), 0);
}

/// A leader, or the node that submits a verdict, could fake these.
#[test]
fn a_verdict_without_a_majority_is_refused() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let (node, finding) = (scenario.node(0), ended(&old, 1));
    let with = |statements| Command::SubmitVerdict { finding: finding.clone(), statements };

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
        assert!(matches!(scenario.refused_everywhere(&node, command), Refusal::BadSignature { .. }));
    }

    // The same voters, but under a membership that is no longer in force (rule 7).
    let ids: Vec<NodeId> = scenario.nodes.iter().map(|(id, _)| *id).collect();
    let before: Vec<_> = [0, 1].iter().map(|voter| scenario.signed(&finding, *voter, membership)).collect();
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
    assert!(matches!(scenario.refused_everywhere(&ada, command.clone()), Refusal::NotAuthorised { .. }));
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
        statements: [0, 1].iter().map(|voter| scenario.signed(&finding, *voter, membership)).collect(),
    };

    // No honest node submits these commands.
    let command = scenario.verdict(&finding, &[0]);
    raises(&mut scenario, command, true);
    let mut forged = scenario.signed(&finding, 1, in_force);
    forged.signature.0[7] ^= 1;
    let statements = vec![scenario.signed(&finding, 0, in_force), forged];
    raises(&mut scenario, Command::SubmitVerdict { finding: finding.clone(), statements }, true);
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
    let propose = Command::Propose { action: verbund_model::resource::Action::SetTimings { timings } };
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
    conflict(&scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }), "nothing is due");

    // Receipts are refused for a copy that is not being stopped, from another agent, and from a node.
    let receipt = |cluster: &str, epoch| Command::Receipt { cluster: name(cluster), workload: workload("w"), epoch };
    let agent = scenario.agent(&old);
    conflict(&scenario.refused_everywhere(&agent, receipt(&old, 1)), "is not being stopped");
    let other = scenario.agent(&standby);
    assert!(matches!(scenario.refused_everywhere(&other, receipt(&old, 1)), Refusal::NotAuthorised { .. }));
    assert!(matches!(scenario.refused_everywhere(&node, receipt(&old, 1)), Refusal::NotAuthorised { .. }));

    // Nodes cannot request moves that only people may request.
    let failover = Command::Failover { workload: workload("w"), to: None, accept_loss: true };
    assert!(matches!(scenario.refused_everywhere(&node, failover), Refusal::NotAuthorised { .. }));

    // The loss of a site does not end its leases, so the exclusive workload stays.
    scenario.find(&unreachable(&site_of(&old), 0));
    assert_eq!(scenario.active("w")[0].cluster, name(&old));
    conflict(&scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }), "nothing is due");
    let done = scenario.federation.state.verdicts().next_back().unwrap().value.index;
    conflict(&scenario.refused_everywhere(&node, Command::PlanNext { verdict: done }), "nothing is due");
}

#[test]
fn lease_generations_open_in_order() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let node = scenario.node(0);
    let open = |cluster: &str, generation, refusal| Command::OpenLease { cluster: name(cluster), generation, refusal };

    conflict(&scenario.refused_everywhere(&node, open(&old, 3, None)), "cannot be opened");
    conflict(&scenario.refused_everywhere(&node, open(&old, 1, None)), "cannot be opened");
    conflict(&scenario.refused_everywhere(&node, open(&old, 2, None)), "is open");

    // If a voter refuses the open lease, the next lease replaces it directly. The copies continue under the new
    // generation.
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
    let voters = |scenario: &Scenario| voter_plan(&scenario.federation.state).voters.into_iter().collect::<Vec<_>>();
    assert_eq!(voters(&scenario), ids);

    scenario.find(&unreachable("site-b", 0));
    assert_eq!(voters(&scenario), ids, "voters must not change before they have ended the site's lease");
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
        scenario.signed(&VoterFinding::Returned { site: name("site-b"), presence: 1 }, v, scenario.membership())
    });
    let finding = VoterFinding::Returned { site: name("site-b"), presence: 1 };
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::SubmitVerdict { finding, statements: signed.to_vec() });
    assert_eq!(voters(&scenario), now);
}

#[test]
fn apply_carries_out_only_the_expected_plan() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let wanted = verbund_model::resource::Workload {
        name: workload("w"),
        organisation: name("kost"),
        customer: None,
        spec: spec(exclusive(FenceLevel::Guard), AUTOMATIC, far()),
        deleting: false,
    };

    let dry = scenario.federation.state.plan_dry_run(&wanted, scenario.federation.clock).unwrap();
    let command = |expect| Command::ApplyWorkload {
        name: workload("w"),
        organisation: name("kost"),
        customer: None,
        spec: wanted.spec.clone(),
        expect,
        emergency: None,
    };

    let other = verbund_model::Hash([3; 32]);
    conflict(&scenario.refused_everywhere(&ada, command(Some(other))), "look at the plan again");

    scenario.federation.act(&ada, command(Some(dry.hash)));
    let placement = scenario.placement("w");
    assert_eq!(verbund_machine::plan_hash(&placement), dry.hash);
    assert_eq!(placement.copies.len(), dry.plan.placement.copies.len());

    let why = scenario.federation.state.why(&workload("w"), scenario.federation.clock).unwrap();
    assert_eq!(why.clusters.len(), 3);
    assert_eq!(scenario.federation.state.capacity(scenario.federation.clock).len(), 3);
    let at_active: Vec<_> = scenario.federation.state.desired(&scenario.active("w")[0].cluster).collect();
    assert_eq!((at_active.len(), at_active[0].1.role), (1, Active));
}

#[test]
fn dry_run_without_a_place_gives_the_reasons() {
    let scenario = Scenario::new();
    let mut spec = spec(exclusive(FenceLevel::Guard), AUTOMATIC, far());
    let report = |spec: &verbund_model::resource::WorkloadSpec| {
        let wanted = verbund_model::resource::Workload {
            name: workload("w"),
            organisation: name("kost"),
            customer: None,
            spec: spec.clone(),
            deleting: false,
        };
        scenario.federation.state.plan_dry_run(&wanted, scenario.federation.clock).unwrap().plan.report
    };
    assert!(report(&spec).clusters.is_empty());
    spec.requirements.labels = [("disk".to_owned(), "nvme".to_owned())].into();
    let report = report(&spec);
    assert!(report.clusters.len() == 3 && report.clusters.iter().all(|cluster| !cluster.fits()), "{report:?}");
}

/// An agent registers its start through the log, which assigns an increasing number (lease.md 2).
#[test]
fn agent_starts_get_increasing_numbers() {
    let mut scenario = Scenario::new();
    let (ada, node, agent, other) =
        (scenario.ada(), scenario.node(0), scenario.agent("c-nord"), scenario.agent("c-site-b"));
    let start = Command::RegisterStart { cluster: name("c-nord") };
    let of = |scenario: &Scenario| scenario.federation.state.cluster(&name("c-nord")).unwrap().value.incarnation;
    assert_eq!(of(&scenario), 0, "no start may be registered yet");

    // Only the agent can register its start. The node that it talks to, the cluster's operator and other agents cannot.
    for stranger in [&node, &ada, &other] {
        let refusal = scenario.refused_everywhere(stranger, start.clone());
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }
    assert_eq!(of(&scenario), 0);

    let mut last = 0;
    for _ in 0..3 {
        let Accepted::Changed { version } = scenario.federation.act(&agent, start.clone()) else {
            panic!("the start was not registered")
        };
        assert_eq!(
            (version, of(&scenario)),
            (scenario.federation.index, scenario.federation.index),
            "the answer must contain the start's number"
        );
        assert!(version > last);
        last = version;
    }

    // Only a start changes the number. A measurement, other facts about the cluster and a snapshot do not.
    scenario
        .federation
        .act(&agent, Command::Observe { cluster: name("c-nord"), observation: observation(false, "voll") });
    let spec = verbund_model::resource::ClusterSpec { price: 7, ..cluster_spec() };
    let again = |spec, agent_key| Command::ApplyCluster { name: name("c-nord"), site: name("nord"), spec, agent_key };
    scenario.federation.act(&ada, again(spec.clone(), agent.key.clone()));
    assert_eq!(of(&scenario), last);
    assert_eq!(restored(&scenario.federation.state).cluster(&name("c-nord")).unwrap().value.incarnation, last);

    // The same envelope again does not count as another start.
    let statement = scenario.federation.statement(&agent, start.clone());
    let bytes = entry(scenario.federation.clock, &signed(&agent, statement.to_payload()));
    let first = scenario.federation.apply_bytes(&bytes).outcome;
    let registered = of(&scenario);
    assert_eq!(scenario.federation.apply_bytes(&bytes).outcome, first);
    assert_eq!(of(&scenario), registered);

    // The cluster is removed, and registered again with another key. The old key is then refused, and the next start still
    // gets a higher number.
    scenario.federation.act(&ada, Command::RemoveCluster { name: name("c-nord") });
    let key = scenario.federation.ring.p256();
    scenario.federation.act(&ada, again(spec, key.key.clone()));
    assert_eq!(of(&scenario), 0);
    assert!(!matches!(scenario.federation.try_to(&agent, start.clone()), Outcome::Accepted(_)));
    scenario.federation.act(&key, start);
    assert!(of(&scenario) > registered);
}

#[test]
fn unplaceable_workload_waits_for_a_fitting_cluster() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let mut wanted = spec(exclusive(FenceLevel::Guard), AUTOMATIC, None);
    wanted.requirements.labels.insert("tier".to_owned(), "gold".to_owned());

    scenario.federation.act(&ada, apply("w", wanted));
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::NotPlaceable));
    assert_eq!(due(&scenario), []);

    let mut with_label = cluster_spec();
    with_label.labels.insert("tier".to_owned(), "gold".to_owned());
    let agent_key = scenario.agent("c-nord").key.clone();
    let cluster = Command::ApplyCluster { name: name("c-nord"), site: name("nord"), spec: with_label, agent_key };
    scenario.federation.act(&ada, cluster);
    assert_eq!(due(&scenario), [workload("w")]);

    let node = scenario.node(1);
    scenario.federation.act(&node, Command::Replan { workload: workload("w") });
    assert_eq!(scenario.active("w")[0].cluster, name("c-nord"));
    assert_eq!(due(&scenario), []);

    // While a workload runs there, neither the label that it needs nor the cluster can be removed.
    let agent_key = scenario.agent("c-nord").key.clone();
    let plain = Command::ApplyCluster { name: name("c-nord"), site: name("nord"), spec: cluster_spec(), agent_key };
    conflict(&scenario.federation.refused(&ada, plain), "spec.labels");
    conflict(&scenario.federation.refused(&ada, Command::RemoveCluster { name: name("c-nord") }), "relocate");
}

#[test]
fn expired_evidence_moves_the_workload() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let end = scenario.federation.clock + 3_600_000;
    let places = [("nord", 0, end), ("site-b", 1, end * 2)];
    for (site, chef, valid_until) in places {
        let evidence = Evidence {
            name: name(&format!("c5-{site}")),
            subject: EvidenceSubject::Site(name(site)),
            kind: EvidenceKind::C5,
            issuer: "Prüfer".to_owned(),
            document: verbund_model::Hash([1; 32]),
            valid_until,
        };
        let chef = scenario.chefs[chef].clone();
        scenario.federation.act(&chef, Command::ApplyEvidence { evidence });
    }

    let mut wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
    wanted.requirements.evidence = [EvidenceKind::C5].into();
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("p", wanted.clone()));
    wanted.requirements.sites = [].into();
    scenario.federation.act(&ada, apply("p", wanted));
    assert_eq!(scenario.active("p")[0].cluster, name("c-nord"));

    let replan = Command::Replan { workload: workload("p") };
    let node = scenario.node(1);
    conflict(&scenario.refused_everywhere(&node, replan.clone()), "nothing is due");

    scenario.federation.clock = end + 1;
    assert_eq!(due(&scenario), [workload("p")]);
    assert_eq!(scenario.federation.state.ended_between(end - 1, end), [workload("p")].into());
    assert_eq!(scenario.federation.state.ended_between(end, end + 1), [].into());

    scenario.federation.act(&node, replan);
    assert_eq!(scenario.active("p")[0].cluster, name("c-site-b"));
    assert_eq!(scenario.placement("p").cause, Cause::EvidenceExpired);
}

#[test]
fn deleted_workload_is_gone_with_its_last_copy() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Agent, AUTOMATIC);
    let ada = scenario.ada();
    let veto = LicenceVeto { site: name("nord"), workload: workload("w"), reason: "Lizenz".to_owned() };
    scenario.federation.act(&ada, Command::SetLicenceVeto { veto });
    scenario.federation.act(&ada, Command::DeleteWorkload { name: workload("w") });
    assert_eq!(scenario.copies("w"), [(old.clone(), Stopping, 1)]);
    assert!(scenario.federation.state.workload(&workload("w")).unwrap().value.deleting);
    let again = apply("w", spec(exclusive(FenceLevel::Agent), AUTOMATIC, None));
    conflict(&scenario.federation.refused(&ada, again.clone()), "being stopped");
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    let state = &scenario.federation.state;
    assert!(state.workload(&workload("w")).is_none() && state.placement(&workload("w")).is_none());
    assert_eq!(state.changes().count() + state.incidents().count() + state.licence_vetoes().count(), 0);
    restored(state);
    scenario.federation.act(&ada, again);
    assert_eq!(scenario.active("w")[0].epoch, 2, "the epoch must rise, because agents refuse earlier ones");
}

/// Format 5 is the control. It must give the answer of the releases that wrote it.
#[test]
fn other_organisation_cannot_take_the_name_of_a_deleted_workload() {
    for format in [5, 6] {
        let mut scenario = Scenario::new();
        scenario.federation.switch_on(format);
        let (ada, other) = (scenario.ada(), scenario.chefs[2].clone());
        scenario.federation.bind(&other, "c", "chef", UserRole::Softwarebetreiber, &[]);
        let spec = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
        scenario.federation.act(&ada, apply("w", spec.clone()));
        let copy = scenario.active("w").remove(0);
        scenario.federation.act(&ada, Command::DeleteWorkload { name: workload("w") });
        scenario.receipt("w", copy.cluster.as_str(), copy.epoch);

        let mut foreign = apply("w", spec.clone());
        let Command::ApplyWorkload { organisation, .. } = &mut foreign else { unreachable!() };
        *organisation = name("c");
        if format == 5 {
            scenario.federation.act(&other, foreign);
        } else {
            conflict(&scenario.federation.refused(&other, foreign), "may have left data");
            scenario.federation.act(&ada, apply("w", spec));
        }
    }
}

#[test]
fn ready_report_completes_a_relocation() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("p", spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None)));
    let from = scenario.active("p")[0].cluster.to_string();
    let to = if from == "c-nord" { "c-site-c" } else { "c-nord" };
    let report = |cluster: &str, epoch, phase| Command::ReportCopies {
        cluster: name(cluster),
        copies: vec![CopyReport { workload: workload("p"), epoch, phase }],
    };

    let agent = scenario.agent(&from);
    scenario.federation.act(&agent, report(&from, 1, CopyPhase::Ready));
    assert_eq!(scenario.active("p")[0].phase, CopyPhase::Ready);

    let again = scenario.federation.act(&agent, report(&from, 1, CopyPhase::Ready));
    assert!(matches!(again, Accepted::Unchanged { .. }));
    let old = scenario.federation.act(&agent, report(&from, 7, CopyPhase::Pending));
    assert!(matches!(old, Accepted::Unchanged { .. }), "a report on an unknown epoch must change nothing");

    scenario.federation.act(&ada, Command::Relocate { workload: workload("p"), to: name(to), emergency: None });
    assert_eq!(scenario.active("p").len(), 2, "the new copy must start before the old one stops");

    let agent = scenario.agent(to);
    scenario.federation.act(&agent, report(to, 2, CopyPhase::Ready));
    assert!(scenario.copies("p").contains(&(from, Stopping, 1)));
    assert_eq!(scenario.active("p")[0].cluster, name(to));
}

#[test]
fn impaired_cluster_opens_an_incident() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let agent = scenario.agent(&old);
    let observe =
        |ready, impairment: &str| Command::Observe { cluster: name(&old), observation: observation(ready, impairment) };
    scenario.federation.act(&agent, observe(false, "no node is ready"));
    scenario.federation.act(&agent, observe(false, "no node is ready at all"));
    let incidents: Vec<_> = scenario.federation.state.incidents().map(|held| held.value.clone()).collect();
    assert_eq!((incidents.len(), incidents[0].reason.as_str()), (1, "no node is ready"));
    scenario.federation.act(&agent, observe(true, ""));
    assert!(scenario.federation.state.incidents().all(|held| held.value.resolved));
}

#[test]
fn refusal_names_the_invalid_field_of_a_workload() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();

    let mut field = |change: &dyn Fn(&mut verbund_model::resource::WorkloadSpec)| {
        let mut wanted = spec(exclusive(FenceLevel::Guard), AUTOMATIC, None);
        wanted.requirements = requirements();
        change(&mut wanted);
        match scenario.federation.refused(&ada, apply("w", wanted)) {
            Refusal::Invalid { field, reason } => {
                assert!(reason.to_string().contains("found"), "{reason}");
                field
            }
            other => panic!("{other:?}"),
        }
    };

    let kind = |group: &str, version: &str, kind: &str| verbund_model::resource::ApiKind {
        group: group.to_owned(),
        version: version.to_owned(),
        kind: kind.to_owned(),
    };
    let good = kind("apps", "v1", "Deployment");
    let kinds = [good.clone(), kind("batch", "v1", "Job"), kind("Net_work", "v1", "Ingress")];
    let at = |all: &[verbund_model::resource::ApiKind], bad: &verbund_model::resource::ApiKind| {
        let set: std::collections::BTreeSet<_> = all.iter().cloned().collect();
        set.iter().position(|kind| kind == bad).unwrap()
    };
    let place = at(&kinds, &kinds[2]);
    let found = field(&|wanted| wanted.requirements.kinds = kinds.clone().into());
    assert_eq!(found, format!("spec.requirements.kinds[{place}].group"));

    assert_eq!(field(&|wanted| wanted.stop_budget = 0), "spec.stopBudget");
    assert_eq!(field(&|wanted| wanted.stop_budget = 8_000), "spec.stopBudget");
    let many = |wanted: &mut verbund_model::resource::WorkloadSpec| wanted.mode = Mode::Parallel { copies: 9 };
    assert_eq!(field(&many), "spec.mode.parallel.copies");
    assert_eq!(field(&|wanted| wanted.requirements.sites = [name("nirgends")].into()), "spec.requirements.sites[0]");
    assert_eq!(field(&|wanted| wanted.manifests = vec![document("{}")]), "spec.manifests[0].apiVersion");

    let pod = r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[{"image":"x"}]}}"#;
    let command = field(&|wanted| wanted.manifests = vec![document(pod)]);
    assert_eq!(command, "spec.manifests[0].spec.containers[0].command");
    let shared = r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"hostPID":true,"containers":[]}}"#;
    let flag = field(&|wanted| wanted.manifests = vec![document(shared)]);
    assert_eq!(flag, "spec.manifests[0].spec.hostPID");

    let object =
        |text: &str, more: &str| format!(r#"{{"apiVersion":"v1","kind":"{text}","metadata":{{"name":"o"{more}"#);
    let mut found = |text: String| field(&|wanted| wanted.manifests = vec![document(&text)]);
    assert_eq!(found(object("ConfigMap", r#","namespace":"other"}}"#)), "spec.manifests[0].metadata.namespace");
    assert_eq!(found(object("ConfigMap", r#","namespace":1}}"#)), "spec.manifests[0].metadata.namespace");
    assert_eq!(found(object("Namespace", "}}")), "spec.manifests[0].metadata.name");
    let listed = found(object("List", r#"},"items":[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"}},{}]}"#));
    assert_eq!(listed, "spec.manifests[0].items[1].apiVersion");
    let volumes = r#"},"spec":{"volumes":[{"name":"a","emptyDir":{}},{"name":"b","hostPath":{"path":"/"}}]}}"#;
    assert_eq!(found(object("Pod", volumes)), "spec.manifests[0].spec.volumes[1].hostPath");
    let privileged = r#"},"spec":{"initContainers":[{"command":["x"],"securityContext":{"privileged":true}}]}}"#;
    let place = "spec.manifests[0].spec.initContainers[0].securityContext.privileged";
    assert_eq!(found(object("Pod", privileged)), place);
}

#[test]
fn timings_must_be_safe() {
    let mut scenario = Scenario::new();
    let coordinator = scenario.federation.coordinator(0);
    let propose = |timings| Command::Propose { action: verbund_model::resource::Action::SetTimings { timings } };
    let unsafe_margin = Timings { margin: 1_500, ..Timings::default() };
    let Refusal::Invalid { field, reason } = scenario.federation.refused(&coordinator, propose(unsafe_margin)) else {
        panic!()
    };
    assert_eq!(
        (field.as_str(), reason.to_string().as_str()),
        ("action.setTimings.timings.margin", "found 1500, wanted for this lease and drift is 1551 or more",)
    );
    let shorter = Timings { lease: 4_000, ..Timings::default() };
    let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose(shorter)) else { panic!() };
    scenario.federation.act(&scenario.federation.coordinator(1), Command::Approve { subject });
    let in_force = scenario.federation.state.timings().value;
    assert_eq!((in_force.timings, in_force.lease_before, in_force.margin_before), (shorter, 8_400, 1_600));
}

#[test]
fn reserved_ticket_names_are_refused() {
    let (mut scenario, _, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let ada = scenario.ada();
    let open = |text: &str| Command::OpenChange { name: name(text), workload: workload("w"), description: "x".into() };
    assert!(matches!(scenario.federation.refused(&ada, open("chg-1-w")), Refusal::Invalid { .. }));

    for number in 0..16 {
        scenario.federation.act(&ada, open(&format!("c-{number}")));
    }
    assert!(matches!(scenario.federation.refused(&ada, open("c-16")), Refusal::TooLarge { .. }));

    // Closed changes are kept for a while, but not permanently.
    for round in 0..40 {
        let mut wanted = spec(exclusive(FenceLevel::Guard), AUTOMATIC, far());
        wanted.rto = round + 1;
        scenario.federation.act(&ada, apply("w", wanted));
    }

    let closed = |ticket: &ChangeTicket| ticket.closed;
    let kept = scenario.federation.state.changes().filter(|held| closed(&held.value)).count();
    assert!((32..=33).contains(&kept), "{kept}");
    assert!(scenario.federation.state.change(&scenario.placement("w").change).is_some());
}

#[test]
fn unknown_format_halts_the_replica() {
    let mut scenario = Scenario::new();
    let (coordinator, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let propose = |format| Command::Propose { action: verbund_model::resource::Action::SwitchOn { format } };

    for format in [0, 1, verbund_machine::FORMAT + 2] {
        assert!(matches!(scenario.refused_everywhere(&coordinator, propose(format)), Refusal::Invalid { .. }));
    }

    let next = verbund_machine::FORMAT + 1;
    for known in 2..next {
        let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose(known)) else { panic!() };
        scenario.federation.act(&second, Command::Approve { subject });
    }

    let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose(next)) else { panic!() };
    let approve = scenario.federation.statement(&second, Command::Approve { subject });
    let bytes = entry(scenario.federation.clock, &signed(&second, approve.to_payload()));
    let applied = scenario.federation.apply_bytes(&bytes);
    assert_eq!(applied.unknown_format, Some(next));

    // A snapshot from after the switch cannot be restored by this release either.
    let mut restore = verbund_machine::Restore::new();
    scenario.federation.state.records().for_each(|record| restore.push(&record).unwrap());
    let error = restore.finish().unwrap_err();
    assert_eq!(error, verbund_machine::RestoreError::SwitchedOn { found: next, known: verbund_machine::FORMAT });
}

#[test]
fn changed_consent_makes_a_move_due() {
    let mut scenario = Scenario::new();
    let (ada, chef, node) = (scenario.ada(), scenario.chefs[1].clone(), scenario.node(1));
    scenario.federation.bind(&chef, "b", "chef", UserRole::CloudServiceKunde, &[]);
    let wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
    let (organisation, customer) = (name("kost"), Some(name("b")));
    let command = Command::ApplyWorkload {
        name: workload("p"),
        organisation,
        customer,
        spec: wanted,
        expect: None,
        emergency: None,
    };

    scenario.federation.act(&ada, command);
    assert_eq!(scenario.placement("p").waiting, Some(Waiting::NotPlaceable));

    let consent = |sites: &[&str]| {
        let sites = sites.iter().map(|site| name(site)).collect();
        Command::GiveConsent { consent: Consent { customer: name("b"), workload: workload("p"), sites } }
    };
    scenario.federation.act(&chef, consent(&["nord"]));
    scenario.federation.act(&node, Command::Replan { workload: workload("p") });
    assert_eq!(scenario.active("p")[0].cluster, name("c-nord"));

    let before = scenario.federation.state.clone();
    scenario.federation.act(&chef, consent(&["site-c"]));
    assert_eq!(scenario.federation.state.concerned_since(&before), [workload("p")].into());
    assert!(scenario.federation.state.is_due(&workload("p"), scenario.federation.clock));
    scenario.federation.act(&node, Command::Replan { workload: workload("p") });
    assert_eq!(scenario.active("p")[0].cluster, name("c-site-c"));
}

/// Only lasting changes to a place concern the workloads there. Values that change often do not.
#[test]
fn only_lasting_changes_of_a_place_affect_its_workloads() {
    let mut scenario = Scenario::new();
    let (ada, agent) = (scenario.ada(), scenario.agent("c-nord"));
    for (workload, site) in [("p", "nord"), ("q", "site-b")] {
        let mut wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
        wanted.requirements.sites = [name(site)].into();
        scenario.federation.act(&ada, apply(workload, wanted));
    }

    let mut concerns = |author: &crate::support::keys::Signer, command: Command| {
        let before = scenario.federation.state.clone();
        scenario.federation.act(author, command);
        let concerned = scenario.federation.state.concerned_since(&before);
        assert_eq!(before.concerned_since(&before), [].into());
        concerned.into_iter().map(|name| name.to_string()).collect::<Vec<_>>()
    };

    let evidence = Evidence {
        name: name("c5"),
        subject: EvidenceSubject::Site(name("nord")),
        kind: EvidenceKind::C5,
        issuer: "Prüfer".to_owned(),
        document: verbund_model::Hash([1; 32]),
        valid_until: u64::MAX,
    };
    assert_eq!(concerns(&ada, Command::ApplyEvidence { evidence }), ["p"]);
    assert_eq!(concerns(&ada, Command::DeleteEvidence { name: name("c5") }), ["p"]);

    let veto = LicenceVeto { site: name("nord"), workload: workload("q"), reason: "Lizenz".to_owned() };
    assert_eq!(concerns(&ada, Command::SetLicenceVeto { veto }), ["q"]);
    assert_eq!(concerns(&ada, Command::LiftLicenceVeto { site: name("nord"), workload: workload("q") }), ["q"]);
    assert_eq!(concerns(&ada, Command::CordonCluster { name: name("c-nord"), cordoned: true }), [""; 0]);

    // Free capacity and readiness never move a running copy, but a new version of Kubernetes may.
    let mut seen = observation(true, "");
    seen.foreign.cpu_millis = 77;
    let observe = |observation| Command::Observe { cluster: name("c-nord"), observation };
    assert_eq!(concerns(&agent, observe(seen.clone())), [""; 0]);
    seen.kubernetes.minor += 1;
    assert_eq!(concerns(&agent, observe(seen)), ["p"]);
    assert_eq!(concerns(&agent, Command::RegisterStart { cluster: name("c-nord") }), [""; 0]);
}
