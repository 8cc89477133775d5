//! Measurements of databases: the proof before a deletion, the lag, and failovers within the `rpo`.

use serde_json::json;
use verbund_model::resource::ReplicaState::{Current, Detached, Joining, Streaming};
use verbund_model::resource::{
    DatabaseCheck, DatabaseReport, FailoverAuthority, Lag, Measurement, Stuck, Waiting, WalEnd,
    WorkloadSpec,
};
use verbund_model::{Command, Document, Refusal};

use crate::databases::{Scene, drill, with_data};
use crate::scenario::apply;
use crate::support::build::name;

const END: WalEnd = WalEnd { major: 16, timeline: 2, position: 100 };

impl Scene {
    fn check(&self) -> DatabaseCheck {
        self.scenario.federation.state.database_check(&name("w")).unwrap().value.clone()
    }

    fn primary_measures(&mut self, measurement: Measurement) -> bool {
        self.report(&self.primary.clone(), DatabaseReport::Measured(measurement))
    }

    fn standby_measures(&mut self, measurement: Measurement) -> bool {
        self.report(&self.standby.clone(), DatabaseReport::Measured(measurement))
    }

    fn lags(&mut self, lag: Lag) {
        assert!(self.standby_measures(Measurement::Lag { lineage: self.log().lineage, lag }));
    }

    /// The standby is stuck at [`END`], and the primary answers. Returns the result.
    fn compare(&mut self, primary: WalEnd) -> Stuck {
        let round = self.log().round;
        assert!(self.standby_measures(Measurement::Stuck { round, end: END }));
        assert!(self.primary_measures(Measurement::Compared { round, standby: END, primary }));
        self.check().stuck.unwrap()
    }
}

fn detached() -> Scene {
    let mut scene = Scene::current();
    scene.observe(&[Detached]);
    scene
}

fn within_rpo() -> WorkloadSpec {
    WorkloadSpec { failover: FailoverAuthority::WithinRpo, rpo: 60, ..with_data() }
}

#[test]
fn only_a_longer_wal_of_the_same_timeline_contains_the_standby() {
    let others = [
        WalEnd { position: 99, ..END },
        WalEnd { timeline: 3, position: 200, ..END },
        WalEnd { major: 17, ..END },
    ];
    for (primary, contained) in others.map(|other| (other, false)).into_iter().chain([(END, true)])
    {
        let mut scene = detached();

        assert_eq!(scene.compare(primary).contained, Some(contained), "{primary:?}");
        assert_eq!(scene.kept(&scene.standby), !contained, "{primary:?}");
    }
}

#[test]
fn upgraded_primary_contains_a_standby_that_followed_it_until_the_upgrade() {
    let mut scene = Scene::current();
    assert!(scene.primary_measures(Measurement::Upgrading { round: scene.log().round }));
    assert_eq!(scene.log().state, Detached);

    assert_eq!(scene.compare(WalEnd { major: 17, timeline: 1, position: 1 }).contained, Some(true));
}

#[test]
fn proof_needs_both_agents_and_the_present_round() {
    let mut scene = detached();
    let round = scene.log().round;
    let compared = |round| Measurement::Compared { round, standby: END, primary: END };

    assert!(!scene.primary_measures(compared(round)), "nobody has asked");
    assert!(!scene.primary_measures(Measurement::Stuck { round, end: END }));
    assert!(scene.standby_measures(Measurement::Stuck { round, end: END }));
    assert!(!scene.standby_measures(compared(round)));
    assert!(!scene.primary_measures(compared(round - 1)));
}

#[test]
fn proofs_count_until_the_standby_receives_rows() {
    let mut scene = detached();
    assert_eq!(scene.compare(END).proofs, 1);

    let (round, end) = (scene.log().round, WalEnd { position: 50, ..END });
    scene.standby_measures(Measurement::Stuck { round, end });
    assert_eq!(scene.check().stuck, Some(Stuck { end, contained: None, proofs: 1 }));

    scene.observe(&[Streaming]);
    assert_eq!(scene.check().stuck, None);
}

#[test]
fn old_primary_is_kept_if_some_commits_did_not_wait() {
    for skips_standby in [false, true] {
        let mut scene = Scene::current();
        scene.primary_measures(Measurement::Settings { skips_standby, has_own_wal_size: false });
        scene.lose(&scene.primary.clone());

        assert_eq!(
            (scene.active(), scene.kept(&scene.primary)),
            (Some(scene.standby.clone()), skips_standby)
        );
    }
}

#[test]
fn planned_move_waits_until_the_standby_keeps_up() {
    let mut scene = Scene::current();
    scene.lags(Lag::Unknown);
    assert!(scene.refused(drill()).contains("once that receives rows"));

    scene.lags(Lag::Small);
    scene.scenario.federation.act(&scene.scenario.ada(), drill());
}

#[test]
fn failover_within_the_rpo_keeps_the_old_database_and_states_the_window() {
    let mut scene = Scene::new(within_rpo());
    scene.observe(&[Streaming]);
    let since = scene.scenario.federation.clock;
    scene.lags(Lag::Since(since));

    scene.lose(&scene.primary.clone());
    assert_eq!(
        scene.log().primary.as_str(),
        scene.primary,
        "the old primary may still acknowledge rows"
    );
    scene.scenario.find(&crate::scenario::ended(&scene.primary, 1));

    assert_eq!((scene.active(), scene.kept(&scene.primary)), (Some(scene.standby.clone()), true));
    let window = format!("rows written from {}", verbund_model::instant::rfc3339(since));
    assert!(scene.incident().1.contains(&window), "{}", scene.incident().1);
}

#[test]
fn detached_standby_is_complete_only_until_its_measured_time() {
    for is_measured_first in [false, true] {
        let mut scene = Scene::new(within_rpo());
        scene.observe(&[Streaming]);
        let since = scene.scenario.federation.clock - 8_000;

        if is_measured_first {
            scene.lags(Lag::Since(since));
        }
        scene.observe(&[Detached]);
        if !is_measured_first {
            scene.lags(Lag::Since(since));
        }

        assert_eq!(
            scene.log().complete_until(&name(&scene.standby)),
            Some(since),
            "{is_measured_first}"
        );
    }
}

#[test]
fn person_decides_unless_the_loss_is_allowed_and_proven() {
    let asking = WorkloadSpec { failover: FailoverAuthority::Automatic, ..within_rpo() };
    for (spec, age) in [(asking, Some(0)), (within_rpo(), Some(61_000)), (within_rpo(), None)] {
        let mut scene = Scene::new(spec);
        scene.observe(&[Streaming]);
        scene.lags(age.map_or(Lag::Small, |age| Lag::Since(scene.scenario.federation.clock - age)));
        scene.lose_primary_for_good();

        assert_eq!(scene.waiting(), Some(Waiting::Person), "{age:?}");
    }
}

#[test]
fn late_proof_ends_the_wait_for_a_person() {
    let mut scene = Scene::new(within_rpo());
    scene.observe(&[Streaming]);
    scene.lose_primary_for_good();
    scene.lags(Lag::Since(scene.scenario.federation.clock));

    assert!(scene.scenario.federation.state.restless().any(|one| one.as_str() == "w"));
    scene.scenario.federation.act(&scene.scenario.node(0), Command::Replan { workload: name("w") });
    assert_eq!(scene.active(), Some(scene.standby.clone()));
}

#[test]
fn within_rpo_needs_an_rpo() {
    let refused = Scene::current().refused(apply("w", WorkloadSpec { rpo: 0, ..within_rpo() }));

    assert!(refused.contains("spec.failover"), "{refused}");
}

#[test]
fn unsafe_parameters_are_refused_from_format_7_on() {
    for (parameter, value) in [("fsync", "off"), ("FSYNC", "0"), ("wal_level", "minimal")] {
        let cluster = json!({
            "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
            "spec": { "postgresql": { "parameters": { parameter: value } } },
        });
        let spec = WorkloadSpec {
            manifests: vec![Document::from_value(&cluster).unwrap()],
            ..with_data()
        };

        let refused = Scene::current().refused(apply("w", spec.clone()));
        assert!(refused.contains(&format!("parameters.{parameter}")), "{refused}");

        let mut older = Scene::at_format(6, with_data());
        let answer = format!(
            "{:?}",
            older.scenario.federation.try_to(&older.scenario.ada(), apply("w", spec))
        );
        assert!(!answer.contains(parameter), "{answer}");
    }
}

#[test]
fn format_6_knows_neither_measurements_nor_within_rpo() {
    let mut scene = Scene::at_format(6, with_data());
    scene.observe(&[Streaming, Joining, Current]);
    let report = DatabaseReport::Measured(Measurement::Settings {
        skips_standby: true,
        has_own_wal_size: false,
    });
    let report =
        Command::ReportDatabase { cluster: name(&scene.primary), workload: name("w"), report };

    for command in [report, apply("w", within_rpo())] {
        assert!(matches!(
            scene.scenario.federation.refused(&scene.scenario.ada(), command),
            Refusal::Malformed { .. }
        ));
    }
}
