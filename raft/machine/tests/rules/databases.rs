//! A workload with `data` runs only where its rows are (architecture/data.md).

use serde_json::{Value, json};
use verbund_identity::Statement;
use verbund_machine::LogEntry;
use verbund_model::resource::{
    DatabaseReport, DistanceClass, FailoverAuthority, FenceLevel, Incident, Mode, Postgres,
    ReplicaState, Replication, ServedName, Standby, VoterFinding, Waiting, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Command, Document, Outcome, Refusal};

use crate::scenario::{Scenario, apply, ended, restored, spec, unreachable};
use crate::secrets::sealed;
use crate::support::build::{address, at, entry, name, signed};

use ReplicaState::{Current, Detached, Joining, Streaming};

pub const CLUSTERS: [&str; 3] = ["c-nord", "c-site-b", "c-site-c"];

pub fn with_data() -> WorkloadSpec {
    let standby = Some(Standby { distance: DistanceClass::Betriebsredundant });
    let plain =
        spec(Mode::Exclusive { fence: FenceLevel::Data }, FailoverAuthority::Automatic, standby);
    WorkloadSpec {
        data: Some(Postgres { postgres: "db".into(), wait: 0 }.into()),
        secrets: [name("db-sites-ca")].into(),
        ..plain
    }
}

pub fn site_of(cluster: &str) -> &str {
    cluster.trim_start_matches("c-")
}

/// Applies a workload with `data`, and reports that its database accepts writes. Returns the
/// cluster of the primary.
pub fn start(scenario: &mut Scenario, workload: &str, wanted: WorkloadSpec) -> String {
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply(workload, wanted));
    let (sealed, secret) = (sealed(scenario, 1, &CLUSTERS.map(site_of)), name("db-sites-ca"));
    scenario.federation.act(
        &ada,
        Command::ApplySecret {
            workload: name(workload),
            name: secret,
            sealed,
            same_values: false,
            delegated: false,
        },
    );
    scenario.federation.act(&scenario.node(0), Command::Replan { workload: name(workload) });
    let primary = scenario.active(workload)[0].cluster.to_string();
    let report = DatabaseReport::Serving { epoch: 1 };
    scenario.federation.act(
        &scenario.agent(&primary),
        Command::ReportDatabase { cluster: name(&primary), workload: name(workload), report },
    );
    primary
}

/// A scenario in which the database of the workload `w` accepts writes.
pub struct Scene {
    pub scenario: Scenario,
    pub primary: String,
    pub standby: String,
}

impl Scene {
    pub fn new(wanted: WorkloadSpec) -> Self {
        Self::at_format(verbund_machine::FORMAT, wanted)
    }

    pub fn at_format(format: u32, wanted: WorkloadSpec) -> Self {
        let mut scenario = Scenario::new();
        scenario.federation.switch_on(format);
        let primary = start(&mut scenario, "w", wanted);
        let mut scene = Self { scenario, primary, standby: String::new() };
        scene.standby = scene.log().standby.unwrap().to_string();
        scene
    }

    pub fn current() -> Self {
        let mut scene = Self::new(with_data());
        scene.observe(&[Streaming, Joining, Current]);
        scene
    }

    pub fn log(&self) -> Replication {
        self.scenario.federation.state.replication(&name("w")).unwrap().value.clone()
    }

    /// Returns true if the report changed the state.
    pub fn report(&mut self, cluster: &str, report: DatabaseReport) -> bool {
        let command =
            Command::ReportDatabase { cluster: name(cluster), workload: name("w"), report };
        matches!(
            self.scenario.federation.act(&self.scenario.agent(cluster), command),
            Accepted::Changed { .. }
        )
    }

    /// The primary reports these states of its standby, one after the other.
    pub fn observe(&mut self, states: &[ReplicaState]) {
        for state in states {
            let log = self.log();
            assert!(
                self.report(
                    log.primary.as_str(),
                    DatabaseReport::Standby { round: log.round, state: *state }
                ),
                "{state:?}"
            );
        }
    }

    pub fn lose(&mut self, cluster: &str) {
        let presence = self
            .scenario
            .federation
            .state
            .presence(&name(site_of(cluster)))
            .map_or(0, |held| held.value.number);
        self.scenario.find(&unreachable(site_of(cluster), presence));
    }

    /// The primary's site is lost, and its lease ends.
    pub fn lose_primary_for_good(&mut self) {
        let primary = self.primary.clone();
        self.lose(&primary);
        self.scenario.find(&ended(&primary, 1));
    }

    pub fn active(&self) -> Option<String> {
        self.scenario.active("w").first().map(|copy| copy.cluster.to_string())
    }

    pub fn waiting(&self) -> Option<Waiting> {
        self.scenario.placement("w").waiting
    }

    pub fn kept(&self, cluster: &str) -> bool {
        self.log().copies[&name::<ClusterName>(cluster)].kept
    }

    pub fn incident(&self) -> (Incident, String) {
        let state = &self.scenario.federation.state;
        let incident =
            state.incidents().map(|held| held.value.clone()).find(|one| !one.resolved).unwrap();
        let reason =
            state.get(Kind::Incident, incident.name.as_str()).unwrap().spec["reason"].to_string();
        (incident, reason)
    }

    pub fn act(&mut self, command: Command) {
        self.scenario.federation.act(&self.scenario.ada(), command);
    }

    pub fn refused(&mut self, command: Command) -> String {
        self.scenario.refused_everywhere(&self.scenario.ada(), command).to_string()
    }

    fn demote(&mut self) {
        let (primary, epoch) = (self.primary.clone(), self.log().epoch);
        assert!(self.report(&primary, DatabaseReport::Demoted { epoch, token: "token".into() }));
    }
}

fn failover(accept_loss: bool) -> Command {
    Command::Failover { workload: name("w"), to: None, accept_loss }
}

pub fn drill() -> Command {
    Command::StartDrill { workload: name("w"), emergency: None }
}

#[test]
fn current_standby_takes_over_before_the_lease_ends() {
    let mut scene = Scene::current();
    let (old, new, before) = (scene.primary.clone(), scene.standby.clone(), scene.log());
    scene.lose(&old);
    assert_eq!(scene.active(), Some(new.clone()));
    let log = scene.log();
    assert_eq!(
        (log.primary.as_str(), log.epoch, log.serving, log.state),
        (new.as_str(), 2, false, Detached)
    );
    assert!(log.lineage > before.lineage && !scene.kept(&old));
    // The old database may be deleted only once the new one accepts writes.
    assert!(log.complete_until(&name(&old)).is_some());
    scene.report(&new, DatabaseReport::Serving { epoch: 2 });
    assert_eq!(scene.log().complete_until(&name(&old)), None);
    assert_eq!(
        restored(&scene.scenario.federation.state).head(),
        scene.scenario.federation.state.head()
    );
}

#[test]
fn standby_that_may_lack_rows_waits_for_a_person() {
    let cases: [(&[ReplicaState], &str); 4] = [
        (&[], "no standby has the database"),
        (&[Streaming], "may lack the last rows"),
        (&[Streaming, Joining], "may lack the last rows"),
        (&[Streaming, Joining, Current, Detached], "lacks the rows written since 20"),
    ];

    for (states, said) in cases {
        let mut scene = Scene::new(with_data());
        scene.observe(states);
        scene.lose_primary_for_good();

        assert_eq!(
            (scene.active(), scene.waiting()),
            (Some(scene.primary.clone()), Some(Waiting::Person)),
            "{states:?}"
        );
        let (incident, reason) = scene.incident();
        assert!(incident.awaits.is_some() && reason.contains(said), "{reason}");
    }
}

#[test]
fn accepted_loss_keeps_the_old_database_until_it_is_discarded() {
    let mut scene = Scene::current();
    let (old, new) = (scene.primary.clone(), scene.standby.clone());
    scene.observe(&[Detached]);
    scene.lose_primary_for_good();
    assert!(scene.refused(failover(false)).contains("lacks the rows written since"));
    scene.act(failover(true));
    assert_eq!(scene.active(), Some(new.clone()));
    scene.report(&new, DatabaseReport::Serving { epoch: 2 });
    assert!(scene.kept(&old) && scene.log().complete_until(&name(&old)).is_some());
    let lineage = scene.log().lineage;
    assert!(!scene.report(&old, DatabaseReport::Discarded { lineage: lineage - 1 }));
    assert!(!scene.report(&new, DatabaseReport::Discarded { lineage }));
    assert!(scene.report(&old, DatabaseReport::Discarded { lineage }) && !scene.kept(&old));
}

#[test]
fn accepted_loss_still_waits_for_the_lease() {
    let mut scene = Scene::new(with_data());
    scene.observe(&[Streaming]);
    let old = scene.primary.clone();
    scene.lose(&old);
    scene.act(failover(true));
    assert_eq!(scene.waiting(), Some(Waiting::Fence { cluster: name(&old) }));
    scene.scenario.find(&ended(&old, 1));
    scene.scenario.federation.act(&scene.scenario.node(0), Command::Replan { workload: name("w") });
    assert_eq!(scene.active(), Some(scene.standby.clone()));
}

#[test]
fn no_move_goes_to_a_cluster_without_the_database() {
    let mut scene = Scene::current();
    let third =
        CLUSTERS.into_iter().find(|one| **one != scene.primary && **one != scene.standby).unwrap();
    let forced =
        Command::Failover { workload: name("w"), to: Some(name(third)), accept_loss: true };
    for command in
        [forced, Command::Relocate { workload: name("w"), to: name(third), emergency: None }]
    {
        assert!(scene.refused(command).contains("does not have the database"));
    }
    scene.observe(&[Detached]);
    assert!(scene.refused(drill()).contains("does not have the database"));
}

#[test]
fn lost_standby_is_no_longer_current() {
    let mut scene = Scene::current();
    let standby = scene.standby.clone();
    scene.lose(&standby);
    assert!(scene.log().state == Detached && scene.log().standby != Some(name(&standby)));
    scene.lose_primary_for_good();
    assert_eq!(scene.waiting(), Some(Waiting::Person));
}

#[test]
fn delayed_report_cannot_make_a_standby_current() {
    let mut scene = Scene::new(with_data());
    scene.observe(&[Streaming, Joining]);
    let (primary, standby) = (scene.primary.clone(), scene.standby.clone());
    let delayed = DatabaseReport::Standby { round: scene.log().round, state: Current };
    assert!(!scene.report(&standby, delayed.clone()), "only the primary knows");
    scene.observe(&[Detached, Streaming]);
    assert!(
        !scene
            .report(&primary, DatabaseReport::Standby { round: scene.log().round, state: Current })
    );
    scene.observe(&[Joining]);
    assert!(!scene.report(&primary, delayed));
    scene.observe(&[Current]);
}

/// The round is a setting of PostgreSQL. With a new one, the primary would have to prove the
/// standby again.
#[test]
fn standby_becomes_current_in_the_round_in_which_it_joined() {
    let mut scene = Scene::new(with_data());
    scene.observe(&[Streaming, Joining]);
    let round = scene.log().round;
    scene.observe(&[Current]);
    assert_eq!(scene.log().round, round);
}

#[test]
fn planned_move_waits_for_the_token_and_keeps_the_lineage() {
    for rpo in [0, 60] {
        let mut scene = Scene::new(WorkloadSpec { rpo, ..with_data() });
        scene.observe(if rpo == 0 { &[Streaming, Joining, Current] } else { &[Streaming] });
        let (old, new, before) = (scene.primary.clone(), scene.standby.clone(), scene.log());
        scene.act(drill());
        assert_eq!(scene.waiting(), Some(Waiting::Fence { cluster: name(&old) }));
        scene.demote();
        scene.scenario.receipt("w", &old, 1);
        let log = scene.log();
        assert_eq!(
            (scene.active(), log.lineage, log.token.as_deref()),
            (Some(new.clone()), before.lineage, Some("token"))
        );
        scene.report(&new, DatabaseReport::Serving { epoch: 2 });
        assert!(scene.log().token.is_none() && scene.log().complete_until(&name(&old)).is_some());
    }
}

#[test]
fn asynchronous_move_without_a_token_waits_for_a_person() {
    let mut scene = Scene::new(WorkloadSpec { rpo: 60, ..with_data() });
    scene.observe(&[Streaming]);
    scene.act(drill());
    scene.lose_primary_for_good();
    scene.scenario.federation.act(&scene.scenario.node(0), Command::Replan { workload: name("w") });
    assert_eq!((scene.active(), scene.waiting()), (None, Some(Waiting::Person)));
    scene.act(failover(true));
    assert!(scene.active() == Some(scene.standby.clone()) && scene.kept(&scene.primary));
}

#[test]
fn person_ends_the_wait_for_the_last_rows() {
    let mut scene = Scene::current();
    let (old, new) = (scene.primary.clone(), scene.standby.clone());
    scene.act(drill());
    scene.demote();
    scene.scenario.receipt("w", &old, 1);
    scene.act(Command::Failover { workload: name("w"), to: Some(name(&new)), accept_loss: true });
    assert!(scene.log().token.is_none() && scene.kept(&old));
}

#[test]
fn failover_waits_for_the_return_of_the_site() {
    for returns in [false, true] {
        let mut scene = Scene::new(WorkloadSpec {
            data: Some(Postgres { postgres: "db".into(), wait: 60 }.into()),
            ..with_data()
        });
        scene.observe(&[Streaming, Joining, Current]);
        let old = scene.primary.clone();
        scene.lose(&old);
        let Some(Waiting::Return { until }) = scene.waiting() else {
            panic!("{:?}", scene.waiting())
        };
        assert!(!scene.scenario.federation.state.is_due(&name("w"), until - 1));
        if returns {
            scene.scenario.find(&VoterFinding::Returned { site: name(site_of(&old)), presence: 1 });
            assert_eq!(
                (scene.active(), scene.waiting(), scene.log().state),
                (Some(old), None, Current)
            );
        } else {
            scene.scenario.federation.wait_until(until);
            scene
                .scenario
                .federation
                .act(&scene.scenario.node(0), Command::Replan { workload: name("w") });
            assert_eq!(scene.active(), Some(scene.standby.clone()));
        }
    }
}

#[test]
fn commits_stop_waiting_when_the_rpo_grows() {
    let mut scene = Scene::current();
    scene.act(apply("w", WorkloadSpec { rpo: 60, ..with_data() }));
    let log = scene.log();
    assert_eq!(log.state, Streaming);
    assert!(!scene.report(
        log.primary.as_str(),
        DatabaseReport::Standby { round: log.round, state: Joining }
    ));
}

#[test]
fn replication_ends_with_data_or_the_workload() {
    let mut scene = Scene::current();
    scene.act(apply("w", WorkloadSpec { data: None, ..with_data() }));
    assert_eq!(scene.scenario.federation.state.replications().count(), 0);
    let mut scene = Scene::current();
    scene.act(Command::DeleteWorkload { name: name("w") });
    scene.scenario.receipt("w", &scene.primary, 1);
    assert_eq!(scene.scenario.federation.state.replications().count(), 0);
}

#[test]
fn standby_is_not_current_after_a_recovery() {
    let mut scene = Scene::current();
    crate::recoveries::recover_alone(&mut scene.scenario);
    assert_eq!(scene.log().state, Joining);
}

#[test]
fn agents_report_only_for_their_own_cluster() {
    let mut scene = Scene::current();
    let report = DatabaseReport::Reachable { address: address("192.0.2.1:5432") };
    let command =
        Command::ReportDatabase { cluster: name(&scene.primary), workload: name("w"), report };
    let other = scene.scenario.agent(&scene.standby);
    assert!(matches!(
        scene.scenario.refused_everywhere(&other, command),
        Refusal::NotAuthorised { .. }
    ));
}

#[test]
fn refusal_names_the_field_that_would_lose_rows() {
    let cluster = |spec: Value| {
        let body = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" }, "spec": spec });
        WorkloadSpec { manifests: vec![Document::from_value(&body).unwrap()], ..with_data() }
    };
    let commit = |value: &str| {
        cluster(json!({ "postgresql": { "parameters": { "synchronous_commit": value } } }))
    };
    let data = |postgres: &str, wait| WorkloadSpec {
        data: Some(Postgres { postgres: postgres.into(), wait }.into()),
        ..cluster(json!({}))
    };

    let cases = [
        (
            WorkloadSpec { mode: Mode::Exclusive { fence: FenceLevel::Agent }, ..with_data() },
            "spec.mode",
        ),
        (WorkloadSpec { standby: None, ..with_data() }, "spec.standby"),
        (WorkloadSpec { secrets: [].into(), ..with_data() }, "spec.secrets"),
        (data("db", 3_601), "spec.data.wait"),
        (data("D B", 0), "spec.data.postgres"),
        (
            WorkloadSpec { secrets: [name("other-sites-ca")].into(), ..data("other", 0) },
            "spec.data.postgres",
        ),
        (cluster(json!({ "replica": {} })), "spec.manifests[0].spec.replica"),
        (cluster(json!({ "minSyncReplicas": 1 })), "spec.manifests[0].spec.minSyncReplicas"),
        (
            cluster(json!({ "postgresql": { "synchronous": {} } })),
            "spec.manifests[0].spec.postgresql.synchronous",
        ),
        (commit("OFF"), "spec.manifests[0].spec.postgresql.parameters.synchronous_commit"),
        (commit("local"), "spec.manifests[0].spec.postgresql.parameters.synchronous_commit"),
    ];

    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let ada = scenario.ada();

    for (wanted, named) in cases {
        let refusal = scenario.federation.refused(&ada, apply("w", wanted));
        assert!(
            matches!(&refusal, Refusal::Invalid { field, .. } if field == named),
            "{named}: {refusal}"
        );
    }

    for wanted in [
        commit("on"),
        cluster(json!({ "minSyncReplicas": 0 })),
        WorkloadSpec { rpo: 5, ..commit("off") },
    ] {
        scenario.federation.act(&ada, apply("w", wanted));
    }
}

/// An earlier release cannot read these statements. Replicas of both releases must give the same
/// answer.
#[test]
fn format_5_treats_new_fields_like_unknown_ones() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(5);
    let ada = scenario.ada();
    let statement: Statement =
        scenario.federation.statement(&ada, apply("w", WorkloadSpec { data: None, ..with_data() }));
    let payload = String::from_utf8(statement.to_payload()).unwrap();

    let answer = |payload: String| {
        let bytes = entry(scenario.federation.clock, &signed(&ada, payload.into_bytes()));
        let mut state = scenario.federation.state.clone();
        state
            .apply(
                at(scenario.federation.index + 1),
                LogEntry::Command(&bytes),
                &scenario.federation.verifier,
            )
            .record
            .outcome
    };
    let with =
        |field: &str| answer(payload.replace("\"stopBudget\"", &format!("{field},\"stopBudget\"")));

    let unknown = with(r#""unknown":1"#);
    assert!(matches!(unknown, Some(Outcome::Refused(Refusal::Malformed { .. }))), "{unknown:?}");
    for field in [
        r#""data":{"postgres":"db"}"#,
        r#""data":null"#,
        r#""names":[]"#,
        r#""names":[{"host":"a.example"}]"#,
    ] {
        assert_eq!(with(field), unknown, "{field}");
    }

    let report = Command::ReportDatabase {
        cluster: name("c-nord"),
        workload: name("w"),
        report: DatabaseReport::Serving { epoch: 1 },
    };
    let deletions = [Kind::Replication, Kind::Zone, Kind::ClusterAddresses]
        .map(|kind| Command::Delete { kind, name: "w".into() });
    for command in deletions.into_iter().chain([report]) {
        assert!(matches!(scenario.federation.refused(&ada, command), Refusal::Malformed { .. }));
    }
}

#[test]
fn stored_bytes_are_unchanged() {
    let mut scene = Scene::at_format(6, with_data());
    scene.observe(&[Streaming, Joining, Current]);
    crate::names::name_one(&mut scene.scenario);
    scene.act(apply(
        "w",
        WorkloadSpec {
            names: vec![ServedName { host: name("w.dvc.example"), ttl: 2 }],
            ..with_data()
        },
    ));
    let primary = scene.primary.clone();
    scene.report(&primary, DatabaseReport::Reachable { address: address("192.0.2.1:5432") });
    scene.act(drill());
    scene.demote();
    // The tables of workloads, replications, zones and addresses.
    let rows: Vec<Vec<u8>> = scene
        .scenario
        .federation
        .state
        .records()
        .filter(|row| [14, 59, 60, 61].contains(&row[0]))
        .collect();
    assert_eq!(rows.len(), 4);
    crate::golden::golden("database-rows.hex", &rows);
}
