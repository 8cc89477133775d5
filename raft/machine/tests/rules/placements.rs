//! Placements, verdicts and leases. A workload moves only for a valid cause, which a leader cannot
//! fake.

mod replanning;
mod verdicts;

use verbund_machine::{Alarm, voter_plan};
use verbund_model::resource::UserRole;
use verbund_model::resource::{
    Cause, ChangeKind, ChangeTicket, Consent, CopyPhase, CopyReport, CopyRole, DistanceClass,
    Evidence, EvidenceKind, EvidenceSubject, FailoverAuthority, FenceLevel, LicenceVeto,
    MembershipId, Mode, Standby, Timings, VoterFinding, Waiting,
};
use verbund_model::{Accepted, Command, NodeId, Outcome, Refusal};

use crate::scenario::{
    Scenario, apply, cluster_spec, ended, observation, requirements, restored, spec, unreachable,
    workload,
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

/// Places an exclusive workload `w` with a standby. Returns the clusters of the active copy and of
/// the standby.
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
    assert_eq!(
        (active.cluster.to_string(), active.epoch, active.generation),
        (standby.clone(), 2, 1)
    );
    assert_eq!(placement.home, Some(name(&old)));
    let index = scenario.federation.index;
    assert_eq!(placement.cause, Cause::Verdict { index });
    assert!(!scenario.federation.state.lease(&name(&old)).unwrap().value.open);

    // Every move has a change. This one is an emergency change, because none was approved before.
    let change = &scenario.federation.state.change(&placement.change).unwrap().value;
    assert_eq!((change.kind, change.closed), (ChangeKind::Emergency, false));

    // The workload's operator gets an incident.
    let incidents: Vec<_> =
        scenario.federation.state.incidents().map(|held| held.value.clone()).collect();
    assert_eq!(
        (incidents.len(), incidents[0].cluster.to_string(), incidents[0].resolved),
        (1, old.clone(), false)
    );

    // The old copy stays in the placement until its agent is back and has stopped it.
    assert!(scenario.copies("w").contains(&(old.clone(), Stopping, 1)));
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    assert!(
        !scenario.copies("w").iter().any(|(cluster, role, _)| *cluster == old && *role == Stopping)
    );

    // A repeated receipt changes nothing.
    assert!(matches!(
        scenario.receipt("w", &old, 1),
        Outcome::Accepted(Accepted::Unchanged { .. })
    ));
}

#[test]
fn open_standard_change_covers_a_failover() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Data, AUTOMATIC);
    let ada = scenario.ada();
    let open = Command::OpenChange {
        covers: None,
        name: name("jederzeit"),
        workload: workload("w"),
        description: "Schwenk".into(),
    };
    scenario.federation.act(&ada, open);
    scenario.find(&ended(&old, 1));
    assert_eq!(scenario.placement("w").change, name("jederzeit"));
    assert_eq!(
        scenario
            .federation
            .state
            .changes()
            .filter(|held| held.value.kind == ChangeKind::Emergency)
            .count(),
        0
    );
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
    conflict(
        &scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }),
        "nothing is due",
    );
    assert!(matches!(scenario.receipt("w", &old, 2), Outcome::Refused(Refusal::Conflict { .. })));

    // A person can confirm the fencing, but only if they operate the old cluster.
    let fence = Command::ConfirmFence { workload: workload("w"), cluster: name(&old), epoch: 1 };
    let owner = scenario.chefs.iter().position(|_| true).unwrap();
    let places = ["nord", "site-b", "site-c"];
    let at = places.iter().position(|site| *site == site_of(&old)).unwrap();
    let other = scenario.chefs[(at + 1 + owner) % 3].clone();
    assert!(matches!(
        scenario.refused_everywhere(&other, fence.clone()),
        Refusal::NotAuthorised { .. }
    ));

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
    assert_eq!(
        scenario.placement("w").change,
        before,
        "a waiting failover must not open a new change"
    );
    let node = scenario.node(1);
    conflict(
        &scenario.refused_everywhere(&node, Command::Replan { workload: workload("w") }),
        "nothing is due",
    );
    let ada = scenario.ada();
    let failover = Command::Failover { workload: workload("w"), to: None, accept_loss: false };
    scenario.federation.act(&ada, failover);
    assert_eq!(scenario.active("w")[0].epoch, 2);
}

#[test]
fn failover_of_a_running_copy_needs_accepted_loss() {
    let (mut scenario, old, standby) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let ada = scenario.ada();
    let failover =
        |accept_loss| Command::Failover { workload: workload("w"), to: None, accept_loss };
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
        scenario
            .federation
            .refused(&ada, Command::Failback { workload: workload("w"), emergency: None }),
        Refusal::Conflict { .. }
    ));

    scenario.federation.act(&ada, Command::StartDrill { workload: workload("w"), emergency: None });
    assert!(scenario.active("w").is_empty());
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    assert_eq!(
        (scenario.active("w")[0].cluster.to_string(), scenario.active("w")[0].epoch),
        (standby.clone(), 2)
    );

    scenario.federation.act(&ada, Command::Failback { workload: workload("w"), emergency: None });
    assert!(matches!(scenario.receipt("w", &standby, 2), Outcome::Accepted(_)));
    assert_eq!(
        (scenario.active("w")[0].cluster.to_string(), scenario.active("w")[0].epoch),
        (old.clone(), 3)
    );

    let relocate =
        Command::Relocate { workload: workload("w"), to: name(&standby), emergency: None };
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
    assert_eq!(
        scenario.federation.state.incidents().filter(|held| !held.value.resolved).count(),
        1
    );

    // A site cannot be lost twice. Its return must name the number of the loss.
    let node = scenario.node(1);
    conflict(
        &scenario.refused_everywhere(&node, scenario.verdict(&unreachable(&lost, 0), &[0, 1])),
        "is lost",
    );
    let returned = |presence| VoterFinding::Returned { site: name(&lost), presence };
    conflict(
        &scenario.refused_everywhere(&node, scenario.verdict(&returned(0), &[0, 1])),
        "number",
    );

    scenario.find(&returned(1));
    assert_eq!(scenario.federation.state.presence(&name(&lost)).unwrap().value.number, 2);
    assert_eq!(
        scenario.federation.state.incidents().filter(|held| !held.value.resolved).count(),
        0
    );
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
    let at_active: Vec<_> =
        scenario.federation.state.desired(&scenario.active("w")[0].cluster).collect();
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
        scenario
            .federation
            .state
            .plan_dry_run(&wanted, scenario.federation.clock)
            .unwrap()
            .plan
            .report
    };
    assert!(report(&spec).clusters.is_empty());
    spec.requirements.labels = [("disk".to_owned(), "nvme".to_owned())].into();
    let report = report(&spec);
    assert!(
        report.clusters.len() == 3 && report.clusters.iter().all(|cluster| !cluster.fits()),
        "{report:?}"
    );
}

/// An agent registers its start through the log, which assigns an increasing number (lease.md 2).
#[test]
fn agent_starts_get_increasing_numbers() {
    let mut scenario = Scenario::new();
    let (ada, node, agent, other) =
        (scenario.ada(), scenario.node(0), scenario.agent("c-nord"), scenario.agent("c-site-b"));
    let start = Command::RegisterStart { cluster: name("c-nord") };
    let of = |scenario: &Scenario| {
        scenario.federation.state.cluster(&name("c-nord")).unwrap().value.incarnation
    };
    assert_eq!(of(&scenario), 0, "no start may be registered yet");

    // Only the agent can register its start. The node that it talks to, the cluster's operator and
    // other agents cannot.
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

    // Only a start changes the number. A measurement, other facts about the cluster and a snapshot
    // do not.
    scenario.federation.act(
        &agent,
        Command::Observe { cluster: name("c-nord"), observation: observation(false, "voll") },
    );
    let spec = verbund_model::resource::ClusterSpec { price: 7, ..cluster_spec() };
    let again = |spec, agent_key| Command::ApplyCluster {
        name: name("c-nord"),
        site: name("nord"),
        spec,
        agent_key,
    };
    scenario.federation.act(&ada, again(spec.clone(), agent.key.clone()));
    assert_eq!(of(&scenario), last);
    assert_eq!(
        restored(&scenario.federation.state).cluster(&name("c-nord")).unwrap().value.incarnation,
        last
    );

    // The same envelope again does not count as another start.
    let statement = scenario.federation.statement(&agent, start.clone());
    let bytes = entry(scenario.federation.clock, &signed(&agent, statement.to_payload()));
    let first = scenario.federation.apply_bytes(&bytes).outcome;
    let registered = of(&scenario);
    assert_eq!(scenario.federation.apply_bytes(&bytes).outcome, first);
    assert_eq!(of(&scenario), registered);

    // The cluster is removed, and registered again with another key. The old key is then refused,
    // and the next start still gets a higher number.
    scenario.federation.act(&ada, Command::RemoveCluster { name: name("c-nord") });
    let key = scenario.federation.ring.p256();
    scenario.federation.act(&ada, again(spec, key.key.clone()));
    assert_eq!(of(&scenario), 0);
    assert!(!matches!(scenario.federation.try_to(&agent, start.clone()), Outcome::Accepted(_)));
    scenario.federation.act(&key, start);
    assert!(of(&scenario) > registered);
}

#[test]
fn deleted_workload_is_gone_with_its_last_copy() {
    let (mut scenario, old, _) = with_exclusive(FenceLevel::Agent, AUTOMATIC);
    let ada = scenario.ada();
    let veto =
        LicenceVeto { site: name("nord"), workload: workload("w"), reason: "Lizenz".to_owned() };
    scenario.federation.act(&ada, Command::SetLicenceVeto { veto });
    scenario.federation.act(&ada, Command::DeleteWorkload { name: workload("w") });
    assert_eq!(scenario.copies("w"), [(old.clone(), Stopping, 1)]);
    assert!(scenario.federation.state.workload(&workload("w")).unwrap().value.deleting);
    let again = apply("w", spec(exclusive(FenceLevel::Agent), AUTOMATIC, None));
    conflict(&scenario.federation.refused(&ada, again.clone()), "being stopped");
    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(_)));
    let state = &scenario.federation.state;
    assert!(state.workload(&workload("w")).is_none() && state.placement(&workload("w")).is_none());
    assert_eq!(
        state.changes().count() + state.incidents().count() + state.licence_vetoes().count(),
        0
    );
    restored(state);
    scenario.federation.act(&ada, again);
    assert_eq!(
        scenario.active("w")[0].epoch,
        2,
        "the epoch must rise, because agents refuse earlier ones"
    );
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
        copies: vec![CopyReport { workload: workload("p"), epoch, phase, lease_loss: None }],
    };

    let agent = scenario.agent(&from);
    scenario.federation.act(&agent, report(&from, 1, CopyPhase::Ready));
    assert_eq!(scenario.active("p")[0].phase, CopyPhase::Ready);

    let again = scenario.federation.act(&agent, report(&from, 1, CopyPhase::Ready));
    assert!(matches!(again, Accepted::Unchanged { .. }));
    let old = scenario.federation.act(&agent, report(&from, 7, CopyPhase::Pending));
    assert!(
        matches!(old, Accepted::Unchanged { .. }),
        "a report on an unknown epoch must change nothing"
    );

    scenario
        .federation
        .act(&ada, Command::Relocate { workload: workload("p"), to: name(to), emergency: None });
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
    let observe = |ready, impairment: &str| Command::Observe {
        cluster: name(&old),
        observation: observation(ready, impairment),
    };
    scenario.federation.act(&agent, observe(false, "no node is ready"));
    scenario.federation.act(&agent, observe(false, "no node is ready at all"));
    let incidents: Vec<_> =
        scenario.federation.state.incidents().map(|held| held.value.clone()).collect();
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
    let many = |wanted: &mut verbund_model::resource::WorkloadSpec| {
        wanted.mode = Mode::Parallel { copies: 9 }
    };
    assert_eq!(field(&many), "spec.mode.parallel.copies");
    assert_eq!(
        field(&|wanted| wanted.requirements.sites = [name("nirgends")].into()),
        "spec.requirements.sites[0]"
    );
    assert_eq!(
        field(&|wanted| wanted.manifests = vec![document("{}")]),
        "spec.manifests[0].apiVersion"
    );

    let pod = r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[{"image":"x"}]}}"#;
    let command = field(&|wanted| wanted.manifests = vec![document(pod)]);
    assert_eq!(command, "spec.manifests[0].spec.containers[0].command");
    let shared = r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"hostPID":true,"containers":[]}}"#;
    let flag = field(&|wanted| wanted.manifests = vec![document(shared)]);
    assert_eq!(flag, "spec.manifests[0].spec.hostPID");

    let object = |text: &str, more: &str| {
        format!(r#"{{"apiVersion":"v1","kind":"{text}","metadata":{{"name":"o"{more}"#)
    };
    let mut found = |text: String| field(&|wanted| wanted.manifests = vec![document(&text)]);
    assert_eq!(
        found(object("ConfigMap", r#","namespace":"other"}}"#)),
        "spec.manifests[0].metadata.namespace"
    );
    assert_eq!(
        found(object("ConfigMap", r#","namespace":1}}"#)),
        "spec.manifests[0].metadata.namespace"
    );
    assert_eq!(found(object("Namespace", "}}")), "spec.manifests[0].metadata.name");
    let listed = found(object(
        "List",
        r#"},"items":[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"}},{}]}"#,
    ));
    assert_eq!(listed, "spec.manifests[0].items[1].apiVersion");
    let volumes = r#"},"spec":{"volumes":[{"name":"a","emptyDir":{}},{"name":"b","hostPath":{"path":"/"}}]}}"#;
    assert_eq!(found(object("Pod", volumes)), "spec.manifests[0].spec.volumes[1].hostPath");
    let privileged =
        r#"},"spec":{"initContainers":[{"command":["x"],"securityContext":{"privileged":true}}]}}"#;
    let place = "spec.manifests[0].spec.initContainers[0].securityContext.privileged";
    assert_eq!(found(object("Pod", privileged)), place);
}

#[test]
fn timings_must_be_safe() {
    let mut scenario = Scenario::new();
    let coordinator = scenario.federation.coordinator(0);
    let propose = |timings| Command::Propose {
        action: verbund_model::resource::Action::SetTimings { timings },
    };
    let unsafe_margin = Timings { margin: 1_500, ..Timings::default() };
    let Refusal::Invalid { field, reason } =
        scenario.federation.refused(&coordinator, propose(unsafe_margin))
    else {
        panic!()
    };
    assert_eq!(
        (field.as_str(), reason.to_string().as_str()),
        (
            "action.setTimings.timings.margin",
            "found 1500, wanted for this lease and drift is 1551 or more",
        )
    );
    let shorter = Timings { lease: 4_000, ..Timings::default() };
    let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose(shorter))
    else {
        panic!()
    };
    scenario.federation.act(&scenario.federation.coordinator(1), Command::Approve { subject });
    let in_force = scenario.federation.state.timings().value;
    assert_eq!(
        (in_force.timings, in_force.lease_before, in_force.margin_before),
        (shorter, 8_400, 1_600)
    );
}

#[test]
fn reserved_ticket_names_are_refused() {
    let (mut scenario, _, _) = with_exclusive(FenceLevel::Guard, AUTOMATIC);
    let ada = scenario.ada();
    let open = |text: &str| Command::OpenChange {
        covers: None,
        name: name(text),
        workload: workload("w"),
        description: "x".into(),
    };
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
    let (coordinator, second) =
        (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let propose =
        |format| Command::Propose { action: verbund_model::resource::Action::SwitchOn { format } };

    for format in [0, 1, verbund_machine::FORMAT + 2] {
        assert!(matches!(
            scenario.refused_everywhere(&coordinator, propose(format)),
            Refusal::Invalid { .. }
        ));
    }

    let next = verbund_machine::FORMAT + 1;
    for known in 2..next {
        let Accepted::Waiting { subject, .. } =
            scenario.federation.act(&coordinator, propose(known))
        else {
            panic!()
        };
        scenario.federation.act(&second, Command::Approve { subject });
    }

    let Accepted::Waiting { subject, .. } = scenario.federation.act(&coordinator, propose(next))
    else {
        panic!()
    };
    let approve = scenario.federation.statement(&second, Command::Approve { subject });
    let bytes = entry(scenario.federation.clock, &signed(&second, approve.to_payload()));
    let applied = scenario.federation.apply_bytes(&bytes);
    assert_eq!(applied.unknown_format, Some(next));

    // A snapshot from after the switch cannot be restored by this release either.
    let mut restore = verbund_machine::Restore::new();
    scenario.federation.state.records().for_each(|record| restore.push(&record).unwrap());
    let error = restore.finish().unwrap_err();
    assert_eq!(
        error,
        verbund_machine::RestoreError::SwitchedOn { found: next, known: verbund_machine::FORMAT }
    );
}
