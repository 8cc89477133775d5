//! A hanging admission webhook delays the objects that it checks, but not fencing.

use std::time::Duration;

use serde_json::{Value, json};
use tokio::time::Instant;
use verbund_agent_core::DesiredRole;
use verbund_model::resource::{FenceLevel, Mode};

use crate::desk::{Fixture, LEASE_MILLIS, copy, deployment, name};

const PARALLEL: Mode = Mode::Parallel { copies: 1 };
const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Agent };

/// Limit for fencing once the voters stop answering: the rest of the lease, and a moment for the
/// pods to stop.
const FENCED: Duration = Duration::from_millis(LEASE_MILLIS + 2_000);

fn service() -> Value {
    json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": "web" },
        "spec": { "selector": { "app": "web" }, "ports": [{ "port": 80 }] },
    })
}

/// Starts the exclusive workload `a` and a number of parallel ones, and waits until all serve.
async fn serving(parallel: usize) -> (Fixture, Vec<String>) {
    let fixture = Fixture::new();
    let others: Vec<String> = (0..parallel).map(|number| format!("b{number}")).collect();
    want(&fixture, &others, "", "");
    drop(fixture.start());
    fixture
        .until(|f| {
            f.serving("a") == Some(1) && others.iter().all(|other| f.serving(other) == Some(1))
        })
        .await;
    (fixture, others)
}

/// Sets the desired state: `a` and the others, each with a Deployment that follows its script.
fn want(fixture: &Fixture, others: &[String], exclusive: &str, parallel: &str) {
    let a = copy("a", EXCLUSIVE, DesiredRole::Active, 1, &[service(), deployment(exclusive)]);
    let others = others
        .iter()
        .map(|other| copy(other, PARALLEL, DesiredRole::Active, 1, &[deployment(parallel)]));
    fixture.want(others.chain([a]));
}

#[tokio::test(start_paused = true)]
async fn hanging_applies_do_not_delay_fencing() {
    // More workloads than the agent changes at the same time.
    let (fixture, others) = serving(20).await;
    fixture.cluster.hang_applies_of(["Deployment"]);
    want(&fixture, &others, "", "start=5");
    fixture.until(|f| f.cluster.hanging_applies() > 0).await;
    fixture.voters_answer(false);
    let lost = Instant::now();
    fixture.until(|f| f.pods("a") == 0).await;
    assert!(lost.elapsed() < FENCED, "{:?}", lost.elapsed());
    assert!(fixture.cluster.hanging_applies() > 0, "the applies hung all the time");
}

#[tokio::test(start_paused = true)]
async fn hanging_apply_is_given_up_when_the_lease_is_lost() {
    let (fixture, _) = serving(0).await;
    fixture.cluster.hang_applies_of(["Deployment"]);
    want(&fixture, &[], "start=5", "");
    fixture.until(|f| f.cluster.hanging_applies() > 0).await;
    fixture.voters_answer(false);
    let lost = Instant::now();
    fixture.until(|f| f.pods("a") == 0).await;
    assert!(lost.elapsed() < FENCED, "{:?}", lost.elapsed());
}

#[tokio::test(start_paused = true)]
async fn hanging_apply_is_given_up_when_the_copy_is_to_stop() {
    let (fixture, _) = serving(0).await;
    fixture.cluster.hang_applies_of(["Deployment"]);
    want(&fixture, &[], "start=5", "");
    fixture.until(|f| f.cluster.hanging_applies() > 0).await;
    let begun = Instant::now();
    fixture.want([copy(
        "a",
        EXCLUSIVE,
        DesiredRole::Stopping,
        1,
        &[service(), deployment("start=5")],
    )]);
    fixture.until(|f| f.receipts() == [(name("a"), 1)]).await;
    assert!(begun.elapsed() < Duration::from_secs(10), "{:?}", begun.elapsed());
}

#[tokio::test(start_paused = true)]
async fn hanging_step_of_fencing_does_not_keep_pods_running() {
    for kinds in [["Service"], ["Namespace"], ["ResourceQuota"]] {
        let (fixture, _) = serving(0).await;
        let pod = fixture.cluster.pods(&name("a")).remove(0).name;
        fixture.cluster.hang_applies_of(kinds);
        fixture.voters_answer(false);
        let lost = Instant::now();
        fixture.until(|f| f.cluster.pods(&name("a")).iter().all(|other| other.name != pod)).await;
        assert!(
            lost.elapsed() < FENCED + Duration::from_secs(2),
            "{kinds:?}: {:?}",
            lost.elapsed()
        );
        assert!(fixture.cluster.hanging_applies() > 0, "{kinds:?}: the apply hung all the time");
    }
}
