//! The state records each time in which no copy of a workload was ready (architecture/outages.md).

use verbund_machine::limits::{KEPT_OUTAGES, MAX_OUTAGE_STEPS};
use verbund_model::resource::{
    CopyPhase, CopyReport, DistanceClass, FailoverAuthority, FenceLevel, KeyOwner, LeaseLoss,
    Millis, Missing, Mode, Outage, OutageCause, OutageEvent, ReplicaState, Standby, VoterFinding,
    WorkloadSpec,
};
use verbund_model::{Command, Refusal};

use crate::data_copies::with_files;
use crate::databases::{CLUSTERS, Scene, drill, site_of, with_data};
use crate::exclusions::{directive, record, site_order};
use crate::scenario::{Scenario, apply, ended, restored, spec, unreachable};
use crate::support::build::name;

const GUARD: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
/// The stop budget of the tests' workloads.
const BUDGET: Millis = 2_000;

/// Returns a scene in which `w` has been ready for some minutes.
fn running(format: u32, mode: Mode, failover: FailoverAuthority) -> Scene {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(format);
    let standby = Some(Standby { distance: DistanceClass::Betriebsredundant });
    let wanted = WorkloadSpec { rto: 60, ..spec(mode, failover, standby) };
    scenario.federation.act(&scenario.ada(), apply("w", wanted));

    let primary = scenario.active("w")[0].cluster.to_string();
    ready_for_long(Scene { scenario, primary, standby: String::new() })
}

fn guarded() -> Scene {
    running(8, GUARD, FailoverAuthority::Automatic)
}

fn ready_for_long(mut scene: Scene) -> Scene {
    scene.tell(CopyPhase::Ready, None);
    scene.pass(600_000);
    scene
}

fn crashes() -> CopyPhase {
    CopyPhase::Starting { reason: "0 of 1 pods are ready".to_owned() }
}

impl Scene {
    fn now(&self) -> Millis {
        self.scenario.federation.state.time()
    }

    /// Lets time pass, and returns the time before.
    fn pass(&mut self, millis: Millis) -> Millis {
        let before = self.scenario.federation.clock;
        self.scenario.federation.wait_until(before + millis);
        before
    }

    /// The agents of all active copies report.
    fn tell(&mut self, phase: CopyPhase, lease_loss: Option<LeaseLoss>) {
        for copy in self.scenario.active("w") {
            self.tell_from(copy.cluster.as_str(), copy.epoch, phase.clone(), lease_loss);
        }
    }

    fn tell_from(&mut self, at: &str, epoch: u64, phase: CopyPhase, lease_loss: Option<LeaseLoss>) {
        let copies = vec![CopyReport { workload: name("w"), epoch, phase, lease_loss }];
        let report = Command::ReportCopies { cluster: name(at), copies };
        self.scenario.federation.act(&self.scenario.agent(at), report);
    }

    fn verdict_with(&self, finding: &VoterFinding, last_contact: Millis) -> Command {
        let mut verdict = self.scenario.verdict(finding, &[0, 2]);
        let Command::SubmitVerdict { last_contact: field, .. } = &mut verdict else { panic!() };
        *field = Some(last_contact);
        verdict
    }

    /// The voters state a finding 20 s after the last contact. Returns the time of that contact.
    fn find_after_silence(&mut self, finding: &VoterFinding) -> Millis {
        let last_contact = self.pass(20_000);
        let verdict = self.verdict_with(finding, last_contact);
        self.scenario.federation.act(&self.scenario.node(0), verdict);
        last_contact
    }

    fn outages(&self) -> Vec<Outage> {
        self.scenario.federation.state.outages_of(&name("w")).cloned().collect()
    }

    #[track_caller]
    fn outage(&self) -> Outage {
        let mut all = self.outages();
        assert_eq!(all.len(), 1, "{all:#?}");
        all.remove(0)
    }

    fn as_owner(&mut self, command: Command) {
        self.scenario.federation.act(&self.scenario.ada(), command);
    }
}

/// Returns the names of the steps' events.
fn events(outage: &Outage) -> String {
    let named = |event: &OutageEvent| {
        format!("{event:?}").chars().take_while(char::is_ascii_alphabetic).collect::<String>()
    };
    Vec::from_iter(outage.steps.iter().map(|step| named(&step.event))).join(" ")
}

#[test]
fn loss_of_a_site_counts_from_the_last_contact_until_a_copy_is_ready() {
    let mut scene = guarded();
    let (home, site) = (scene.primary.clone(), site_of(&scene.primary).to_owned());

    let last_contact = scene.find_after_silence(&unreachable(&site, 0));
    scene.scenario.find(&ended(&home, 1));
    assert_eq!(scene.outage().ended, None);
    scene.tell(CopyPhase::Ready, None);

    let outage = scene.outage();
    assert_eq!(outage.cause, OutageCause::SiteLost { site: name(&site) });
    assert_eq!((outage.began, outage.is_begin_known), (last_contact, true));
    assert_eq!((outage.ended, outage.rto), (Some(scene.now()), 60));
    assert_eq!(events(&outage), "SiteLost LeaseEnded Stopping Started Ready");
    assert_eq!(outage.change, Some(scene.scenario.placement("w").change));

    let state = &scene.scenario.federation.state;
    assert_eq!(restored(state).head(), state.head());
}

#[test]
fn verdict_without_a_last_contact_leaves_the_beginning_open() {
    let mut scene = guarded();

    scene.lose(&scene.primary.clone());

    let outage = scene.outage();
    assert_eq!((outage.began, outage.is_begin_known), (scene.now() - 2_000, false));
}

#[test]
fn decision_names_its_author() {
    let mut scene = running(8, GUARD, FailoverAuthority::Ask);
    scene.lose_primary_for_good();

    scene.as_owner(Command::Failover { workload: name("w"), to: None, accept_loss: false });

    let outage = scene.outage();
    assert_eq!(events(&outage), "SiteLost LeaseEnded Waiting FailoverOrdered Stopping Started");
    let deciders = outage.steps.into_iter().filter_map(|step| Some(step.by?.owner));
    assert!(deciders.eq([KeyOwner::User { organisation: name("kost"), user: name("ada") }]));
}

#[test]
fn stop_without_a_quorum_is_recorded_afterwards_and_once() {
    let mut scene = guarded();
    let loss = LeaseLoss { since: scene.pass(87_000), is_observed: true };

    scene.tell(CopyPhase::Ready, Some(loss));
    let end = scene.now();
    scene.tell(CopyPhase::Ready, Some(loss));

    let outage = scene.outage();
    assert_eq!((outage.began, outage.ended), (loss.since - BUDGET, Some(end)));
    assert_eq!((events(&outage).as_str(), outage.cause), ("NoLease Ready", OutageCause::NoLease));
}

#[test]
fn agent_that_saw_its_lease_end_corrects_cause_and_beginning() {
    for is_observed in [true, false] {
        let mut scene = guarded();
        let home = scene.primary.clone();
        let last_contact = scene.find_after_silence(&ended(&home, 1));
        scene.tell(CopyPhase::Ready, None);

        let loss = LeaseLoss { since: last_contact + 8_400, is_observed };
        scene.tell_from(&home, 1, crashes(), Some(loss));

        let Outage { cause, began, .. } = scene.outage();
        let corrected = (OutageCause::NoLease, loss.since - BUDGET);
        let wanted = if is_observed { corrected } else { (OutageCause::LeaseEnded, last_contact) };
        assert_eq!((cause, began), wanted);
    }
}

#[test]
fn lease_that_is_replaced_during_a_start_is_no_outage() {
    let mut scene = guarded();
    scene.as_owner(apply("new", spec(GUARD, FailoverAuthority::Automatic, None)));
    let scenario = &mut scene.scenario;
    let cluster = scenario.active("new")[0].cluster.clone();

    let refusal = Some(scenario.signed(&ended(cluster.as_str(), 1), 1, scenario.membership()));
    let open = Command::OpenLease { cluster, generation: 2, refusal };
    scenario.federation.act(&scenario.node(0), open);

    assert_eq!(scenario.federation.state.outages().count(), 0);
}

#[test]
fn agent_of_another_cluster_changes_no_outage() {
    let mut scene = guarded();
    let other = *CLUSTERS.iter().find(|one| **one != scene.primary).unwrap();
    let loss = Some(LeaseLoss { since: 0, is_observed: true });

    scene.tell_from(other, 1, CopyPhase::Ready, loss);
    assert!(scene.outages().is_empty());

    scene.tell(crashes(), None);
    let before = scene.outage();
    scene.tell_from(other, 1, CopyPhase::Ready, loss);
    assert_eq!(scene.outage(), before);
}

#[test]
fn outage_never_begins_before_its_copy() {
    let mut scene = guarded();
    let since = scene.scenario.active("w")[0].since;

    scene.tell(CopyPhase::Ready, Some(LeaseLoss { since: 0, is_observed: true }));

    assert_eq!(scene.outage().began, since);
}

#[test]
fn workload_with_another_ready_copy_has_no_outage() {
    let mut scene = running(8, Mode::Parallel { copies: 2 }, FailoverAuthority::Automatic);

    scene.lose(&scene.primary.clone());

    assert!(scene.outages().is_empty());
}

/// Returns a scene in which a new version of `w` is not ready.
fn rolling_out() -> Scene {
    let mut scene = guarded();
    let mut next = scene.scenario.federation.state.workload(&name("w")).unwrap().value.spec.clone();
    next.priority += 1;

    scene.as_owner(apply("w", next));
    scene.tell(crashes(), None);
    scene
}

#[test]
fn brief_rollout_leaves_no_outage() {
    let mut scene = ready_for_long(rolling_out());
    assert!(scene.outages().is_empty());

    scene.tell(crashes(), None);
    assert_eq!(scene.outage().cause, OutageCause::NotReady);
}

#[test]
fn stuck_rollout_is_an_outage() {
    let mut scene = rolling_out();
    let began = scene.now();

    scene.pass(300_000);
    scene.tell(CopyPhase::Ready, None);

    let outage = scene.outage();
    assert_eq!((outage.cause, outage.began), (OutageCause::Rollout, began));
    assert_eq!(outage.ended, Some(scene.now()));
}

#[test]
fn loss_of_a_site_does_not_count_from_a_stuck_rollout() {
    let mut scene = rolling_out();
    scene.pass(300_000);

    let last_contact = scene.find_after_silence(&unreachable(site_of(&scene.primary), 0));

    assert_eq!(scene.outage().began, last_contact);
}

#[test]
fn drill_is_a_planned_outage() {
    let mut scene = guarded();

    scene.as_owner(drill());
    let began = scene.now();
    scene.scenario.receipt("w", &scene.primary.clone(), 1);
    scene.tell(CopyPhase::Ready, None);

    let outage = scene.outage();
    assert_eq!(events(&outage), "DrillOrdered Stopping Waiting Stopped Started Ready");
    assert_eq!((outage.cause, outage.began), (OutageCause::Drill, began));
}

#[test]
fn exclusion_begins_an_outage() {
    let mut scene = guarded();
    let site = site_of(&scene.primary).to_owned();

    let order = site_order(&scene.scenario.federation, &site);
    let federation = &scene.scenario.federation;
    let command = record(federation, &directive(federation, order, None));
    let other = usize::from(site == "nord");
    scene.scenario.federation.act(&scene.scenario.node(other), command);

    let outage = scene.outage();
    assert!(events(&outage).starts_with("Excluded"), "{outage:?}");
    assert_eq!(
        (outage.cause, outage.began),
        (OutageCause::Excluded { site: name(&site) }, scene.now())
    );
}

#[test]
fn failover_records_the_rows_that_may_be_missing() {
    let mut current = ready_for_long(Scene::current());
    current.lose_primary_for_good();
    assert_eq!(current.active(), Some(current.standby.clone()));
    assert_eq!(current.outage().rows, Some(Missing::Nothing));

    let mut behind = ready_for_long(Scene::new(with_data()));
    behind.observe(&[ReplicaState::Streaming, ReplicaState::Detached]);
    let detached = behind.now();
    behind.lose_primary_for_good();
    behind.as_owner(Command::Failover { workload: name("w"), to: None, accept_loss: true });
    assert_eq!(behind.outage().rows, Some(Missing::Since(detached)));
}

#[test]
fn failover_records_the_files_that_may_be_missing() {
    let mut scene = ready_for_long(Scene::copying(with_files()));
    scene.lose_primary_for_good();

    let until = scene.measure(30_000, |_| ());

    assert_eq!(scene.active(), Some(scene.standby.clone()));
    assert_eq!((scene.outage().files, scene.outage().rows), (Some(Missing::Since(until)), None));
}

#[test]
fn crashing_pod_does_not_push_the_loss_of_a_site_out() {
    let mut scene = guarded();
    scene.lose_primary_for_good();
    scene.tell(CopyPhase::Ready, None);

    for _ in 0..2 * KEPT_OUTAGES {
        scene.tell(crashes(), None);
        scene.tell(CopyPhase::Ready, None);
    }

    let all = scene.outages();
    assert_eq!(all.len(), KEPT_OUTAGES + 1);
    assert!(matches!(all[0].cause, OutageCause::SiteLost { .. }));
}

#[test]
fn long_outage_keeps_its_first_and_its_last_steps() {
    let mut scene = guarded();

    for attempt in 0..100 {
        scene.tell(CopyPhase::Failed { reason: format!("{attempt} {}", "ä".repeat(400)) }, None);
    }
    scene.tell(CopyPhase::Ready, None);

    let outage = scene.outage();
    assert_eq!(
        (outage.steps.len(), outage.omitted as usize),
        (MAX_OUTAGE_STEPS, 101 - MAX_OUTAGE_STEPS)
    );
    assert_eq!(outage.steps[0].index, outage.number);
    assert!(events(&outage).ends_with("NotReady Ready"));
}

#[test]
fn outages_are_deleted_with_their_workload() {
    let mut scene = guarded();
    scene.tell(crashes(), None);

    scene.as_owner(Command::DeleteWorkload { name: name("w") });

    assert!(scene.outages().is_empty());
}

#[test]
fn earlier_format_records_nothing_and_refuses_the_new_fields() {
    let mut scene = running(7, GUARD, FailoverAuthority::Ask);
    let (home, node) = (scene.primary.clone(), scene.scenario.node(0));

    let verdict = scene.verdict_with(&ended(&home, 1), 1);
    assert!(matches!(scene.scenario.federation.refused(&node, verdict), Refusal::Malformed { .. }));
    scene.lose_primary_for_good();
    assert!(scene.outages().is_empty());

    // The beginning of an outage from before the switch is not known.
    scene.scenario.federation.switch_on(8);
    scene.as_owner(Command::Failover { workload: name("w"), to: None, accept_loss: false });
    assert!(scene.outages().iter().all(|outage| !outage.is_begin_known));
}
