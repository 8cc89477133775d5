//! A workload with `data.volumes` or `data.secrets` runs only where they are (architecture/files.md).

use serde_json::json;
use verbund_machine::LogEntry;
use verbund_machine::format::FORMAT;
use verbund_model::resource::{
    ApiKind, CopyRole, Data, DataCopy, DataReport, DatabaseReport, Discarded, DistanceClass,
    FailoverAuthority, FenceLevel, FileTrouble, FilesReport, Millis, Mode, Observation, Postgres,
    ReplicaState, Standby, Waiting, WorkloadSpec,
};
use verbund_model::{Accepted, ClusterName, Command, Document, Outcome, Refusal, WorkloadName};

use crate::databases::{self, CLUSTERS, Scene, drill, site_of};
use crate::scenario::{Scenario, apply, restored, spec};
use crate::secrets::sealed;
use crate::support::build::{at, entry, name, signed};

pub const RPO: Millis = 60_000;
/// How long a move waits for its last pass.
const MOVE: Millis = 120_000;

pub fn with_files() -> WorkloadSpec {
    let standby = Some(Standby { distance: DistanceClass::Betriebsredundant });
    let mode = Mode::Exclusive { fence: FenceLevel::Data };
    let settings = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" } });
    WorkloadSpec {
        data: Some(Data { volumes: ["files".into()].into(), ..Data::default() }),
        rpo: 60,
        manifests: vec![Document::from_value(&settings).unwrap()],
        ..spec(mode, FailoverAuthority::Automatic, standby)
    }
}

pub fn with(data: Data) -> WorkloadSpec {
    WorkloadSpec { data: Some(data), ..with_files() }
}

pub fn with_secret() -> WorkloadSpec {
    with(Data { secrets: ["cloud.example-tls".into()].into(), ..Data::default() })
}

/// Lets all clusters support the kinds in the manifests of these tests, and snapshots.
pub fn offer_kinds(scenario: &mut Scenario) {
    for cluster in CLUSTERS {
        observe(scenario, cluster, |seen| {
            seen.storage_classes.insert("fast".to_owned());
            seen.kinds.insert(Observation::snapshot_kind("fast"));
        });
    }
}

/// Lets a cluster support these kinds, and changes its observation further.
pub fn observe(scenario: &mut Scenario, cluster: &str, change: impl FnOnce(&mut Observation)) {
    let kind = |(group, kind): (&str, &str)| ApiKind {
        group: group.into(),
        version: "v1".into(),
        kind: kind.into(),
    };

    let mut observation = crate::scenario::observation(true, "");
    observation.kinds.extend([("", "ConfigMap"), (Postgres::GROUP, "Cluster")].map(kind));
    change(&mut observation);

    let observe = Command::Observe { cluster: name(cluster), observation };
    scenario.federation.act(&scenario.agent(cluster), observe);
}

fn failover(accept_loss: bool) -> Command {
    Command::Failover { workload: name("w"), to: None, accept_loss }
}

impl Scene {
    pub fn copying(wanted: WorkloadSpec) -> Self {
        Self::copying_at(FORMAT, wanted)
    }

    pub fn copying_at(format: u32, wanted: WorkloadSpec) -> Self {
        let mut scenario = Scenario::new();
        scenario.federation.switch_on(format);
        offer_kinds(&mut scenario);
        scenario.federation.act(&scenario.ada(), apply("w", wanted));

        let copy = scenario.federation.state.data_copy(&name("w")).unwrap().value.clone();
        Self {
            scenario,
            primary: copy.source.to_string(),
            standby: copy.standby.unwrap().to_string(),
        }
    }

    /// Returns a scene whose standby has a current copy.
    pub fn following(wanted: WorkloadSpec) -> Self {
        let mut scene = Self::copying(wanted);
        scene.measure(5_000, |_| ());
        scene
    }

    pub fn data(&self) -> DataCopy {
        self.scenario.federation.state.data_copy(&name("w")).unwrap().value.clone()
    }

    /// Returns true if the report changed the state.
    pub fn report_data(&mut self, cluster: &str, report: DataReport) -> bool {
        let command = Command::ReportData { cluster: name(cluster), workload: name("w"), report };
        let accepted = self.scenario.federation.act(&self.scenario.agent(cluster), command);
        matches!(accepted, Accepted::Changed { .. })
    }

    /// The standby reports a copy of this age. Returns the time until which it is complete.
    pub fn measure(&mut self, age: Millis, change: impl FnOnce(&mut FilesReport)) -> Millis {
        let (copy, until) = (self.data(), self.scenario.federation.clock - age);
        let mut report = FilesReport {
            round: copy.round,
            complete_until: Some(until),
            is_current: age <= RPO,
            ..FilesReport::default()
        };

        change(&mut report);
        self.report_data(copy.standby.unwrap().as_str(), DataReport::Files(report));
        until
    }

    pub fn seal(&mut self, from: &str, revision: u64, sites: &[&str]) -> bool {
        let report = DataReport::Secret {
            epoch: self.data().epoch,
            name: "cloud.example-tls".into(),
            sealed: sealed(&self.scenario, revision, sites),
            same_values: false,
            certificate_ends: Some(7),
        };
        self.report_data(from, report)
    }

    pub fn stop_application(&mut self) {
        let copy = self.data();
        assert!(self.report_data(copy.source.as_str(), DataReport::Stopped { epoch: copy.epoch }));
    }

    pub fn wait(&mut self, time: Millis) {
        let federation = &mut self.scenario.federation;
        federation.wait_until(federation.clock + time);
        if federation.state.is_due(&name("w"), federation.clock) {
            let node = self.scenario.node(0);
            self.scenario.federation.act(&node, Command::Replan { workload: name("w") });
        }
    }

    pub fn third(&self) -> &'static str {
        CLUSTERS.into_iter().find(|one| *one != self.primary && *one != self.standby).unwrap()
    }
}

#[test]
fn failover_waits_for_a_fresh_answer() {
    let mut scene = Scene::following(with_files());
    let (old, new, round) = (scene.primary.clone(), scene.standby.clone(), scene.data().round);

    scene.lose_primary_for_good();
    scene.measure(1_000, |report| report.round = round);
    assert_eq!((scene.active(), scene.waiting()), (Some(old.clone()), Some(Waiting::Files)));

    let until = scene.measure(8_000, |_| ());
    let (copy, state) = (scene.data(), &scene.scenario.federation.state);
    assert_eq!((scene.active(), copy.source.as_str()), (Some(new.clone()), new.as_str()));
    assert_eq!(copy.gap.as_ref().unwrap().since, Some(until));
    assert!(copy.files_at(&name(&old)).may_have_late_files);
    assert!(scene.incident().1.contains("may be missing"), "{}", scene.incident().1);
    assert_eq!(restored(state).head(), state.head());
}

#[test]
fn old_or_missing_answer_waits_for_a_person() {
    let cases: [fn(&mut Scene); 4] = [
        |scene| _ = scene.measure(RPO + 5_000, |_| ()),
        |scene| _ = scene.measure(0, |report| report.complete_until = None),
        |scene| _ = scene.measure(0, |report| report.trouble = Some(FileTrouble::OtherVolume)),
        |scene| scene.wait(20_000),
    ];

    for answer in cases {
        let mut scene = Scene::following(with_files());
        scene.lose_primary_for_good();
        answer(&mut scene);
        assert_eq!(scene.waiting(), Some(Waiting::Person));
        assert!(scene.incident().0.awaits.is_some());
        assert!(scene.refused(failover(false)).contains("accept the loss"));

        scene.act(failover(true));
        assert_eq!(scene.active(), Some(scene.standby.clone()));
    }
}

#[test]
fn person_who_was_asked_accepts_rpo_without_a_flag() {
    let mut scene =
        Scene::following(WorkloadSpec { failover: FailoverAuthority::Ask, ..with_files() });
    scene.lose_primary_for_good();
    scene.measure(8_000, |_| ());
    assert_eq!(scene.waiting(), Some(Waiting::Person));

    scene.act(failover(false));
    assert_eq!(scene.active(), Some(scene.standby.clone()));
}

#[test]
fn database_with_volumes_is_synchronous_and_waits_for_them() {
    let data = Data { volumes: ["files".into()].into(), ..databases::with_data().data.unwrap() };
    let cluster = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" } });
    let mut scene = Scene::current();
    let manifests = vec![Document::from_value(&cluster).unwrap()];
    offer_kinds(&mut scene.scenario);
    scene.act(apply(
        "w",
        WorkloadSpec { data: Some(data), rpo: 60, manifests, ..databases::with_data() },
    ));
    assert_eq!(scene.log().state, ReplicaState::Current);

    scene.measure(5_000, |_| ());
    let (old, new) = (scene.primary.clone(), scene.standby.clone());
    scene.lose(&old);
    assert_eq!(scene.waiting(), Some(Waiting::Files));

    scene.measure(5_000, |_| ());
    assert_eq!(scene.active(), Some(new.clone()));
    assert!(scene.report(&new, DatabaseReport::Serving { epoch: 2 }));
}

#[test]
fn planned_move_needs_a_pass_of_its_round() {
    let mut scene = Scene::following(with_files());
    let (old, new, before) = (scene.primary.clone(), scene.standby.clone(), scene.data().round);
    scene.act(drill());
    scene.measure(0, |report| report.has_final_pass = true);
    scene.stop_application();

    scene.measure(0, |report| (report.round, report.has_final_pass) = (before, true));
    scene.measure(0, |_| ());
    assert_eq!(scene.data().handover.unwrap().is_done, None);

    scene.measure(0, |report| report.has_final_pass = true);
    scene.scenario.receipt("w", &old, 1);
    assert_eq!((scene.active(), scene.data().gap), (Some(new), None));
}

#[test]
fn move_without_the_last_files_ends_in_place() {
    for has_receipt in [false, true] {
        let mut scene = Scene::following(with_files());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        scene.act(drill());
        scene.stop_application();
        if has_receipt {
            scene.scenario.receipt("w", &old, 1);
        }

        scene.wait(MOVE - RPO / 2);
        assert_eq!(scene.active(), None);
        scene.wait(RPO);
        assert_eq!((scene.active(), scene.data().gap), (Some(old), None));
        assert_eq!(scene.scenario.placement("w").home, Some(name(&new)));
        assert!(scene.incident().1.contains("the move has ended"));
    }
}

#[test]
fn last_pass_has_two_minutes_from_format_8_on() {
    for (format, rpo, limit) in [(7, 30, 30_000), (8, 30, MOVE), (8, 300, 300_000)] {
        let mut scene = Scene::copying_at(format, WorkloadSpec { rpo, ..with_files() });
        scene.measure(0, |_| ());
        scene.act(drill());
        scene.stop_application();

        let handover = scene.data().handover.unwrap();
        assert_eq!(handover.ends - handover.began, limit);
    }
}

#[test]
fn last_pass_outlasts_rpo_unless_it_needs_the_owner() {
    use FileTrouble::{OtherVolume, Slow, Unreachable};

    let cases =
        [(8, Slow, true), (8, Unreachable, true), (8, OtherVolume, false), (7, Slow, false)];
    for (format, trouble, moves) in cases {
        let mut scene = Scene::copying_at(format, with_files());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        scene.measure(5_000, |_| ());
        scene.act(drill());
        scene.stop_application();

        scene.wait(RPO / 2);
        scene.measure(RPO + 1, |report| report.trouble = Some(trouble));
        assert_eq!(scene.active(), (!moves).then_some(old.clone()), "{format} {trouble:?}");

        if moves {
            scene.wait(RPO);
            scene.measure(0, |report| report.has_final_pass = true);
            scene.scenario.receipt("w", &old, 1);
            assert_eq!((scene.active(), scene.data().gap), (Some(new), None));
        }
    }
}

#[test]
fn copy_may_age_while_the_application_stops() {
    for (format, stops_for, moves) in [(8, MOVE, true), (8, 2 * MOVE, false), (7, RPO, false)] {
        let mut scene = Scene::copying_at(format, with_files());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        scene.measure(5_000, |_| ());
        scene.act(drill());

        scene.wait(stops_for);
        scene.measure(RPO + 1, |report| report.trouble = Some(FileTrouble::Slow));
        assert!(!scene.data().files_at(&name(&new)).is_within_rpo());

        scene.stop_application();
        assert_eq!(scene.active(), (!moves).then_some(old.clone()), "{format} {stops_for}");

        if moves {
            scene.measure(0, |report| report.has_final_pass = true);
            scene.scenario.receipt("w", &old, 1);
            assert_eq!((scene.active(), scene.data().gap), (Some(new), None));
        }
    }
}

#[test]
fn copy_that_has_aged_during_a_stop_allows_no_failover() {
    let mut scene = Scene::following(with_files());
    let age = |scene: &mut Scene| {
        scene.measure(2 * RPO, |report| report.trouble = Some(FileTrouble::Slow));
        scene.data().files_at(&name(&scene.standby)).is_current
    };
    scene.measure(5_000, |_| ());
    scene.act(drill());
    assert!(age(&mut scene), "control");

    scene.lose_primary_for_good();
    assert!(!age(&mut scene));
    assert_eq!(scene.active(), None);
}

#[test]
fn handover_keeps_its_length_when_the_time_is_set_back() {
    let mut scene = Scene::following(with_files());
    let right = crate::repairs::jump(&mut scene.scenario.federation, 1);
    scene.measure(5_000, |_| ());
    scene.act(drill());
    scene.stop_application();
    assert!(scene.data().handover.unwrap().ends > right + 100 * RPO, "control");

    crate::repairs::set_back(&mut scene.scenario.federation, right);
    assert_eq!(scene.data().handover.unwrap().ends, right + MOVE);
}

#[test]
fn move_also_ends_at_a_cluster_that_takes_no_new_copies() {
    let mut scene = Scene::following(with_files());
    let old = scene.primary.clone();
    let chef = scene.scenario.chefs[CLUSTERS.iter().position(|one| *one == old).unwrap()].clone();
    scene
        .scenario
        .federation
        .act(&chef, Command::CordonCluster { name: name(&old), cordoned: true });

    scene.act(drill());
    scene.stop_application();
    scene.wait(2 * MOVE);
    assert_eq!(scene.active(), Some(old));
}

#[test]
fn move_without_a_current_copy_is_refused() {
    let mut scene = Scene::copying(with_files());
    assert!(scene.refused(drill()).contains("does not have a current copy"));

    scene.measure(0, |_| ());
    let volumes = ["files".into(), "more".into()].into();
    scene.act(apply("w", with(Data { volumes, ..Data::default() })));
    assert!(scene.refused(drill()).contains("does not have a current copy"));
}

#[test]
fn apply_that_adds_volumes_does_not_leave_them() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    offer_kinds(&mut scenario);
    scenario
        .federation
        .act(&scenario.ada(), apply("w", WorkloadSpec { data: None, ..with_files() }));
    let first = scenario.active("w")[0].cluster.to_string();

    let mut elsewhere = with_files();
    let others = CLUSTERS.into_iter().filter(|one| *one != first);
    elsewhere.requirements.sites = others.map(|one| name(site_of(one))).collect();
    scenario.federation.act(&scenario.ada(), apply("w", elsewhere));
    scenario.receipt("w", &first, 1);

    assert!(scenario.active("w").iter().all(|copy| copy.cluster.as_str() == first));
}

#[test]
fn failover_needs_every_listed_secret() {
    for is_sealed in [false, true] {
        let mut scene = Scene::copying(with_secret());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        if is_sealed {
            assert!(scene.seal(&old, 1, &[site_of(&old), site_of(&new)]));
        }

        scene.lose_primary_for_good();
        assert_eq!(scene.active(), Some(if is_sealed { new } else { old }));
    }
}

#[test]
fn only_the_source_seals_and_only_for_the_standby() {
    let mut scene = Scene::copying(with_secret());
    let (old, new) = (scene.primary.clone(), scene.standby.clone());
    let both = [site_of(&old), site_of(&new)];

    assert!(!scene.seal(&new, 1, &both));
    assert!(!scene.seal(&old, 1, &CLUSTERS.map(site_of)));
    assert!(!scene.seal(&old, 2, &both));
    assert!(scene.seal(&old, 1, &both) && !scene.seal(&old, 1, &both));
    assert_eq!(scene.data().secrets["cloud.example-tls"].certificate_ends, Some(7));
}

#[test]
fn secret_without_room_no_longer_counts_as_copied() {
    for is_sent in [false, true] {
        let mut scene = Scene::copying(with_secret());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        let both = [site_of(&old), site_of(&new)];
        scene.seal(&old, 1, &both);

        let (epoch, name) = (1, "cloud.example-tls".to_owned());
        let mut sealed = sealed(&scene.scenario, 2, &both);
        sealed.ciphertext.0 = vec![0; (128 << 10) + 1];
        let report = match is_sent {
            true => DataReport::Secret {
                epoch,
                name,
                sealed,
                same_values: false,
                certificate_ends: None,
            },
            false => DataReport::SecretTooLarge { epoch, name },
        };
        scene.report_data(&old, report);
        assert!(scene.refused(drill()).contains("does not have a current copy"));
    }
}

#[test]
fn move_needs_the_copy_of_each_config_map() {
    let wanted = with(Data { config_maps: ["cloud.example-tls".into()].into(), ..Data::default() });
    let mut scene = Scene::copying(wanted.clone());
    let (old, new) = (scene.primary.clone(), scene.standby.clone());
    let both = [site_of(&old), site_of(&new)];

    assert!(!scene.seal(&old, 1, &both), "a Secret of that name is not listed");
    assert!(scene.refused(drill()).contains("does not have a current copy"));

    let report = DataReport::Secret {
        epoch: 1,
        name: "configmap/cloud.example-tls".into(),
        sealed: sealed(&scene.scenario, 1, &both),
        same_values: false,
        certificate_ends: None,
    };
    assert!(scene.report_data(&old, report));
    scene.act(drill());

    let state = restored(&scene.scenario.federation.state);
    assert_eq!(state.workload(&name("w")).unwrap().value.spec, wanted);
    assert!(state.secret(&(name("w"), name("copy-of-configmap-cloud-example-tls"))).is_some());
}

#[test]
fn final_pass_ends_with_its_volume() {
    let mut scene = Scene::following(with_files());
    let old = scene.primary.clone();
    scene.act(drill());
    scene.stop_application();
    scene.measure(0, |report| report.has_final_pass = true);

    scene.measure(0, |report| report.complete_until = None);
    scene.scenario.receipt("w", &old, 1);
    assert_eq!(scene.active(), Some(old));
}

#[test]
fn copied_secret_ends_with_its_entry() {
    for next in [with_files(), WorkloadSpec { data: None, ..with_files() }] {
        let mut scene = Scene::copying(with_secret());
        let (old, new) = (scene.primary.clone(), scene.standby.clone());
        scene.seal(&old, 1, &[site_of(&old), site_of(&new)]);
        assert_eq!(scene.scenario.federation.state.secrets().count(), 1);

        scene.act(apply("w", next));
        assert_eq!(scene.scenario.federation.state.secrets().count(), 0);
    }
}

#[test]
fn chosen_standby_replaces_the_present_one() {
    let mut scene = Scene::following(with_files());
    let choose =
        |cluster: &str| Command::ChooseStandby { workload: name("w"), cluster: name(cluster) };
    let third = scene.third();

    scene.act(choose(third));
    scene.wait(1_000);
    let copies = scene.scenario.copies("w");
    assert!(copies.len() == 2 && copies.contains(&(third.to_owned(), CopyRole::Standby, 0)));
    assert!(scene.refused(drill()).contains("does not have a current copy"));
    assert!(scene.refused(choose(&scene.primary.clone())).contains("already"));
}

#[test]
fn kept_files_return_only_in_the_move_that_asks_for_them() {
    let mut scene = Scene::following(with_files());
    let to = name(&scene.standby);
    let back = Command::RelocateWithKeptFiles { workload: name("w"), to, emergency: None };
    assert!(scene.refused(back.clone()).contains("no such files"));

    scene.measure(0, |report| report.kept = 3);
    scene.act(back);
    scene.stop_application();
    assert_eq!(scene.data().returns_kept_files, Some(name(&scene.standby)));

    scene.wait(2 * MOVE);
    scene.measure(0, |report| report.kept = 3);
    scene.act(drill());
    assert_eq!(scene.data().returns_kept_files, None);
}

#[test]
fn order_to_discard_ends_when_it_is_carried_out() {
    let mut scene = Scene::following(with_files());
    let cluster = name(&scene.standby);
    let order = |scene: &Scene| scene.data().files_at(&name(&scene.standby)).discard;
    let discard = Command::DiscardFiles { workload: name("w"), cluster, what: Discarded::Copy };
    assert!(scene.refused(discard.clone()).contains("no such files"));

    scene.measure(0, |report| report.trouble = Some(FileTrouble::OlderSource));
    scene.act(discard);
    let index = order(&scene).unwrap().index;
    scene.measure(0, |report| report.discarded = index);
    assert_eq!(order(&scene), None);
}

#[test]
fn removed_cluster_keeps_its_late_files_listed() {
    let mut scene = Scene::following(with_files());
    let (workload, old) = (name::<WorkloadName>("w"), name::<ClusterName>(&scene.primary));
    scene.lose_primary_for_good();
    scene.measure(1_000, |_| ());

    let site = CLUSTERS.iter().position(|one| *one == scene.primary).unwrap();
    let (operator, federation) = (&scene.scenario.chefs[site], &mut scene.scenario.federation);
    let fence =
        Command::ConfirmFence { workload: workload.clone(), cluster: old.clone(), epoch: 1 };
    federation.act(operator, fence);
    federation.act(operator, Command::RemoveCluster { name: old.clone() });

    scene.act(apply("w", WorkloadSpec { rpo: 90, ..with_files() }));
    assert!(scene.data().files_at(&old).may_have_late_files);

    let what = Discarded::Everything;
    scene.act(Command::DiscardFiles { workload, cluster: old.clone(), what });
    assert!(!scene.data().clusters.contains_key(&old));
}

#[test]
fn recovery_asks_the_standby_again() {
    let mut scene = Scene::following(with_files());
    scene.act(drill());
    scene.stop_application();
    scene.measure(0, |report| report.has_final_pass = true);

    crate::recoveries::recover_alone(&mut scene.scenario);
    let (copy, placement) = (scene.data(), scene.scenario.placement("w"));
    assert_eq!((copy.handover.unwrap().is_done, copy.epoch), (None, placement.epoch));
}

#[test]
fn refusal_names_the_field() {
    let names = |all: &[&str]| all.iter().map(|one| (*one).to_owned()).collect();
    let secrets = |all: &[&str]| with(Data { secrets: names(all), ..Data::default() });
    let cases = [
        (with(Data::default()), "spec.data"),
        (WorkloadSpec { mode: Mode::Parallel { copies: 2 }, ..with_files() }, "spec.mode"),
        (WorkloadSpec { standby: None, ..with_files() }, "spec.standby"),
        (WorkloadSpec { rpo: 29, ..with_files() }, "spec.rpo"),
        (with(Data { volumes: names(&["../x"]), ..Data::default() }), "spec.data.volumes"),
        (secrets(&["a.b", "a-b"]), "spec.data.secrets"),
        (secrets(&["configmap/a"]), "spec.data.secrets"),
        (with(Data { config_maps: names(&["A"]), ..Data::default() }), "spec.data.configMaps"),
        (
            with(Data {
                secrets: names(&["configmap-a"]),
                config_maps: names(&["a"]),
                ..Data::default()
            }),
            "spec.data.configMaps",
        ),
        (WorkloadSpec { secrets: [name("a")].into(), ..secrets(&["a"]) }, "spec.data.secrets"),
    ];

    let mut scene = Scene::copying(with_files());
    for (wanted, field) in cases {
        let refusal = scene.refused(apply("w", wanted));
        assert!(refusal.contains(field), "{field}: {refusal}");
    }
    scene.act(apply("w", secrets(&["1", "2", "3", "4", "5", "6", "7", &"a".repeat(253)])));
}

#[test]
fn format_6_treats_the_new_fields_like_unknown_ones() {
    assert_unknown(
        6,
        &[
            "",
            r#""postgres":null,"#,
            r#""postgres":"db","volumes":[],"#,
            r#""postgres":"db","volumes":["a"],"#,
            r#""postgres":"db","secrets":[],"#,
            r#""postgres":"db","secrets":["a"],"#,
        ],
    );
}

#[test]
fn format_7_treats_config_maps_like_an_unknown_field() {
    assert_unknown(7, &[r#""postgres":"db","configMaps":[],"#, r#""configMaps":["a"],"#]);
}

/// Fails unless a format answers each of these contents of `data` like an unknown field.
pub fn assert_unknown(format: u32, cases: &[&str]) {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(format);
    let ada = scenario.ada();
    let statement = scenario.federation.statement(&ada, apply("w", databases::with_data()));
    let payload = String::from_utf8(statement.to_payload()).unwrap();

    let with = |fields: &str| {
        let payload = payload.replace(r#""postgres":"db","#, fields);
        let bytes = entry(scenario.federation.clock, &signed(&ada, payload.into_bytes()));
        let (mut state, id) =
            (scenario.federation.state.clone(), at(scenario.federation.index + 1));
        state.apply(id, LogEntry::Command(&bytes), &scenario.federation.verifier).record.outcome
    };

    let unknown = with(r#""postgres":"db","unknown":1,"#);
    assert!(matches!(unknown, Some(Outcome::Refused(Refusal::Malformed { .. }))), "{unknown:?}");
    assert!(matches!(with(r#""postgres":"db","#), Some(Outcome::Accepted(_))));
    for fields in cases {
        assert_eq!(with(fields), unknown, "{fields}");
    }
}
