//! A job changes production only under a standard change, and never in a freeze.

use serde_json::json;
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{
    ChangeKind, Coverage, FenceLevel, Mode, Stage, UserRole, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal};

use super::{Scene, apply};
use crate::market::{Market, ordered_spec, workload};
use crate::scenario::{self, restored};
use crate::support::build::name;
use crate::support::keys::Signer;

fn version(pods: u64, stage: Stage) -> WorkloadSpec {
    let mut spec = ordered_spec();
    spec.requirements.amounts.pods = pods;
    spec.requirements.stage = stage;
    spec
}

fn release(pods: u64, stage: Stage) -> Command {
    workload("b", None, version(pods, stage))
}

pub fn open(change: &str, covers: Option<Coverage>) -> Command {
    let description = "Releases von main".to_owned();
    Command::OpenChange { name: name(change), workload: name("db"), description, covers }
}

impl Scene {
    /// Returns the scene and the key of a job. A person has applied the workload `db`.
    fn with_job(stage: Stage) -> (Self, Signer) {
        let mut scene = Self::new();
        let (job, mut sign_in) = scene.draft(&[UserRole::Softwarebetreiber]);
        sign_in.source = "kfz/betrieb@714a629c".to_owned();

        scene.market.scenario.federation.act(&scene.portal, apply(sign_in));
        scene.market.provide(release(1, stage));
        (scene, job)
    }

    #[track_caller]
    fn expect_refused(&mut self, job: &Signer, command: Command, sentence: &str) {
        let refusal = self.market.scenario.federation.refused(job, command);
        assert!(matches!(&refusal, Refusal::Conflict { what } if what.is(sentence)), "{refusal}");
    }
}

#[test]
fn release_needs_an_open_change_that_covers_releases() {
    let (mut scene, job) = Scene::with_job(Stage::Production);
    scene.market.provide(open("release-db", None));
    scene.expect_refused(&job, release(2, Stage::Production), "release_needs_change");

    scene.market.provide(open("freigabe", Some(Coverage::Releases)));
    scene.market.scenario.federation.act(&job, release(2, Stage::Production));

    let state = restored(&scene.market.scenario.federation.state);
    assert_eq!(state.change(&name("freigabe")).unwrap().value.covers, Coverage::Releases);
    let record = state.changes().max_by_key(|change| change.version).unwrap().value.clone();
    assert_eq!((record.kind, record.closed), (ChangeKind::Standard, true));
    let shown = state.get(Kind::Change, record.name.as_str()).unwrap();
    assert!(
        json!(shown).to_string().contains("released under change freigabe: kfz/betrieb@714a629c")
    );

    scene.market.provide(Command::CloseChange { name: name("freigabe"), review: String::new() });
    scene.expect_refused(&job, release(3, Stage::Production), "release_needs_change");
}

#[test]
fn job_cannot_release_in_a_freeze_or_lift_it() {
    let (mut scene, job) = Scene::with_job(Stage::Production);
    scene.market.provide(open("freigabe", Some(Coverage::Releases)));
    let frozen = |from: &str| {
        let freezes =
            json!({ "freezes": [{ "from": from, "to": "2099-01-01", "reason": "Wahl" }] });
        let maintenance = serde_json::from_value(freezes).unwrap();
        workload("b", None, WorkloadSpec { maintenance, ..version(1, Stage::Production) })
    };

    scene.expect_refused(&job, frozen("2020-01-01"), "release_in_freeze");
    scene.market.provide(frozen("2020-01-01"));
    scene.expect_refused(&job, release(2, Stage::Production), "release_in_freeze");
    scene.market.provide(release(2, Stage::Production));

    scene.market.scenario.federation.act(&job, frozen("2098-01-01"));
    scene.expect_refused(&job, release(2, Stage::Production), "release_drops_freeze");
}

#[test]
fn step_of_an_order_is_not_a_release() {
    let mut scene = Scene::new();
    scene.market.activate(&[]);
    scene.market.step(scene.market.changing("17.1", "m"));
    scene.market.step(OrderStep::Approve {});
    scene.market.provide(workload("b", Some("kost"), version(9, Stage::Production)));

    let provider = scene.sign_in(&[UserRole::CloudServiceAnbieter]);
    let refuse = Command::Order {
        name: name("db"),
        step: OrderStep::Refuse { reason: "no room".to_owned() },
    };
    scene.market.scenario.federation.act(&provider, refuse);

    let state = &scene.market.scenario.federation.state;
    assert_eq!(state.workload(&name("db")).unwrap().value.spec, ordered_spec());
    assert_eq!(ordered_spec().requirements.stage, Stage::Production);
}

#[test]
fn job_brings_nothing_into_production_or_out_of_it() {
    let (mut scene, job) = Scene::with_job(Stage::Production);
    scene.market.provide(open("freigabe", Some(Coverage::Releases)));
    let delete = Command::DeleteWorkload { name: name("db") };
    scene.expect_refused(&job, release(1, Stage::Test), "release_needs_person");
    scene.expect_refused(&job, delete.clone(), "release_needs_person");

    let (mut scene, job) = Scene::with_job(Stage::Test);
    scene.market.provide(open("freigabe", Some(Coverage::Releases)));
    scene.expect_refused(&job, release(1, Stage::Production), "release_needs_person");

    scene.market.scenario.federation.act(&job, release(2, Stage::Test));
    scene.market.scenario.federation.act(&job, delete);
    scene.expect_refused(&job, release(1, Stage::Production), "release_needs_person");
}

#[test]
fn change_for_releases_does_not_cover_a_failover() {
    let (mut scene, _) = Scene::with_job(Stage::Production);
    scene.market.provide(open("freigabe", Some(Coverage::Releases)));

    let scenario = &mut scene.market.scenario;
    let cluster = scenario.active("db")[0].cluster.to_string();
    scenario.find(&scenario::unreachable(&cluster["c-".len()..], 0));

    let change = scenario.federation.state.change(&scenario.placement("db").change).unwrap();
    assert_eq!(change.value.kind, ChangeKind::Emergency);
}

#[test]
fn hold_is_stored_for_known_clusters_of_a_parallel_workload() {
    let held = |cluster: &str| WorkloadSpec { hold: [name(cluster)].into(), ..ordered_spec() };
    let exclusive = Mode::Exclusive { fence: FenceLevel::Agent };
    let mut market = Market::new();

    for spec in [held("c-nrod"), WorkloadSpec { mode: exclusive, ..held("c-nord") }] {
        let refusal =
            market.scenario.federation.refused(&market.provider, workload("b", None, spec));
        assert!(
            matches!(&refusal, Refusal::Invalid { field, .. } if field == "spec.hold"),
            "{refusal}"
        );
    }

    market.provide(workload("b", None, held("c-nord")));
    let state = restored(&market.scenario.federation.state);
    assert_eq!(state.workload(&name("db")).unwrap().value.spec, held("c-nord"));
}

#[test]
fn earlier_formats_cannot_read_hold_and_covers() {
    let mut market = Market::with_format(6);
    market.provide(release(1, Stage::Production));
    let held = WorkloadSpec { hold: [name("c-nord")].into(), ..ordered_spec() };

    for command in [workload("b", None, held), open("freigabe", Some(Coverage::Failovers))] {
        let refusal = market.scenario.federation.refused(&market.provider, command);
        assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal}");
    }
}
