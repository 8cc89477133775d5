//! Agents on simulated clusters, with a scripted daemon and scripted voters, in virtual time.

use std::sync::Arc;
use std::time::Duration;

use crate::desk::{Fixture, LEASE_MILLIS, copy, deployment, guarded, name, workload};
use serde_json::Value;
use verbund_agent::AgentError;
use verbund_agent_core::{
    Clearing, DesiredRole, Driver as _, Object, ObjectKey, Origin, ServerDryRun, TryOutcome, names,
};
use verbund_lease::{Denied, Epoch, Incarnation, Nonce, Question};
use verbund_model::Command;
use verbund_model::resource::{CopyPhase, FenceLevel, Mode};

const PARALLEL: Mode = Mode::Parallel { copies: 1 };
const AGENT: Mode = Mode::Exclusive { fence: FenceLevel::Agent };
const GUARD: Mode = Mode::Exclusive { fence: FenceLevel::Guard };

#[tokio::test(start_paused = true)]
async fn parallel_copy_starts_and_is_reported_ready() {
    let fixture = Fixture::new();
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")])]);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
    assert!(fixture.commands().iter().any(
        |command| matches!(command, Command::Observe { observation, .. } if observation.ready)
    ));
}

#[tokio::test(start_paused = true)]
async fn only_changes_are_reported() {
    let fixture = Fixture::new();
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")])]);
    let _agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
    tokio::time::sleep(Duration::from_secs(30)).await;
    let before = fixture.commands().len();
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(fixture.commands().len(), before, "an unchanged state must not be reported");
    tokio::time::sleep(Duration::from_secs(300)).await;
    let told = &fixture.commands()[before..];
    assert!(
        !told.is_empty()
            && told.iter().all(|command| matches!(command, Command::UpdateObservation(_))),
        "{told:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn exclusive_copy_runs_only_under_the_lease() {
    let fixture = Fixture::new();
    fixture.voters_answer(false);
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    let _agent = fixture.start();
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(fixture.serving("a"), None, "the copy started before any voter answered");
    fixture.voters_answer(true);
    fixture.until(|f| f.serving("a") == Some(1)).await;
    fixture.voters_answer(false);
    let lost = tokio::time::Instant::now();
    fixture.until(|f| f.pods("a") == 0).await;
    assert!(lost.elapsed() < Duration::from_millis(LEASE_MILLIS + 2_000), "{:?}", lost.elapsed());
    fixture.until(|f| matches!(f.phase("a"), Some((1, CopyPhase::Failed { .. })))).await;
    fixture.voters_answer(true);
    fixture.until(|f| f.serving("a") == Some(1)).await;
}

/// The outage begins at different moments between two renewals, which happen once a second. The
/// lease lasts from the last one.
#[tokio::test(start_paused = true)]
async fn short_daemon_outage_does_not_interrupt_exclusive_copy() {
    for phase in 0..10 {
        let fixture = Fixture::new();
        fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
        let _agent = fixture.start();
        fixture.until(|f| f.serving("a") == Some(1)).await;
        tokio::time::sleep(Duration::from_millis(2_000 + 100 * phase)).await;
        fixture.cut(true);
        tokio::time::sleep(Duration::from_millis(LEASE_MILLIS - 1_000 - 300)).await;
        fixture.cut(false);
        for _ in 0..100 {
            assert_eq!(fixture.serving("a"), Some(1), "stopped {phase} tenths of a second later");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn isolated_agent_fences_only_exclusive_copies() {
    let fixture = Fixture::new();
    fixture.want([
        copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")]),
        copy("b", PARALLEL, DesiredRole::Active, 1, &[deployment("")]),
    ]);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1) && f.serving("b") == Some(1)).await;

    fixture.cut(true);
    fixture.until(|f| f.pods("a") == 0).await;
    assert_eq!(fixture.serving("b"), Some(1));

    // Meanwhile the federation has moved the copy elsewhere. It does not start again here.
    fixture.close_lease();
    fixture.want([
        copy("a", AGENT, DesiredRole::Gone { deleted: false }, 2, &[]),
        copy("b", PARALLEL, DesiredRole::Active, 1, &[deployment("")]),
    ]);
    fixture.cut(false);
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(fixture.serving("b"), Some(1));
    assert_eq!(fixture.pods("a"), 0);

    // After the workload is deleted, nothing remains.
    fixture.want([copy("a", AGENT, DesiredRole::Gone { deleted: true }, 2, &[])]);
    fixture.until(|f| !f.cluster.has(&name("a"))).await;
    assert!(
        fixture.cluster.has(&name("b")),
        "a workload that is not in the desired state must stay"
    );
    assert_eq!(fixture.serving("b"), Some(1));
}

#[tokio::test(start_paused = true)]
async fn volumes_of_a_moved_copy_are_removed_on_request() {
    let fixture = Fixture::new();
    let claim = serde_json::json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data" }, "spec": {} });
    let bodies = [deployment(""), claim];
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &bodies)]);
    let (agent, answering) = fixture.start_with_answering();
    fixture.until(|f| f.serving("a") == Some(1)).await;

    let clearing = |cluster: &str| Clearing {
        workload: name("a"),
        cluster: cluster.parse().unwrap(),
        epoch: 2,
        objects: Vec::new(),
    };
    assert!(
        answering.clear(&clearing("alpha")).unwrap_err().contains("has a copy at this cluster")
    );

    fixture.want([copy("a", PARALLEL, DesiredRole::Gone { deleted: false }, 2, &[])]);
    fixture.until(|f| f.pods("a") == 0).await;
    tokio::time::sleep(Duration::from_secs(60)).await;
    let kept = async || fixture.cluster.volume_claims(&name("a")).await.unwrap().len();
    assert_eq!(kept().await, 1, "the volume must stay");

    assert!(answering.clear(&clearing("beta")).unwrap_err().contains("beta"));
    answering.clear(&clearing("alpha")).unwrap();
    fixture.until(|f| !f.cluster.has(&name("a"))).await;

    // The request does not apply to a later copy.
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 3, &bodies)]);
    fixture.until(|f| f.serving("a") == Some(3)).await;
    fixture.want([copy("a", PARALLEL, DesiredRole::Gone { deleted: false }, 4, &[])]);
    fixture.until(|f| f.pods("a") == 0).await;
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(kept().await, 1);
    drop(agent);
}

#[tokio::test(start_paused = true)]
async fn dry_run_leaves_nothing_in_the_cluster() {
    let fixture = Fixture::new();
    let bodies = [deployment("")];
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &bodies)]);
    let (agent, answering) = fixture.start_with_answering();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    let driver = Arc::new(fixture.cluster.clone());
    let of = |name: &str, cluster: &str, bodies: &[Value]| ServerDryRun {
        cluster: cluster.parse().unwrap(),
        workload: workload(name, bodies),
    };
    let tried = async |asked| -> Result<Vec<TryOutcome>, String> {
        let tried = answering.dry_run(&driver, asked).await?;
        Ok(tried
            .into_iter()
            .filter(|one| one.object.starts_with("Deployment"))
            .map(|one| one.outcome)
            .collect())
    };
    assert_eq!(tried(of("a", "alpha", &bodies)).await, Ok(vec![TryOutcome::Unchanged]));
    let mut other = deployment("");
    other["spec"]["replicas"] = 3.into();
    assert_eq!(tried(of("a", "alpha", &[other.clone()])).await, Ok(vec![TryOutcome::Changed]));
    other["spec"]["selector"]["matchLabels"]["app"] = "other".into();
    let refused = tried(of("a", "alpha", &[other])).await.unwrap();
    assert!(
        matches!(&refused[0], TryOutcome::Refused { reason } if reason.contains("immutable")),
        "{refused:?}"
    );
    let mut unsafe_pod = deployment("");
    unsafe_pod["spec"]["template"]["spec"]["containers"][0]["securityContext"].take();
    let refused = tried(of("a", "alpha", &[unsafe_pod])).await.unwrap();
    assert!(
        matches!(&refused[0], TryOutcome::Refused { reason } if reason.contains("PodSecurity")),
        "{refused:?}"
    );
    assert!(tried(of("a", "beta", &bodies)).await.unwrap_err().contains("beta"));

    // If the workload has no copy here, no object remains after the dry run.
    assert_eq!(tried(of("b", "alpha", &bodies)).await, Ok(vec![TryOutcome::Created]));
    fixture.until(|f| !f.cluster.has(&name("b"))).await;
    assert_eq!(fixture.serving("a"), Some(1));
    // If a copy is about to start, its namespace is not removed.
    fixture.voters_answer(false);
    tokio::time::sleep(Duration::from_secs(30)).await;
    let waits = copy("b", AGENT, DesiredRole::Active, 1, &bodies);
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &bodies), waits]);
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert!(tried(of("b", "alpha", &bodies)).await.unwrap_err().contains("about to start here"));
    assert!(!fixture.cluster.has(&name("b")));
    drop(agent);
}

#[tokio::test(start_paused = true)]
async fn dry_run_uses_a_namespace_of_others_only_after_its_handover() {
    let (fixture, bodies) = (Fixture::new(), [deployment("")]);
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &bodies)]);
    let (agent, answering) = fixture.start_with_answering();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    agent.abort();

    let driver = Arc::new(fixture.cluster.clone());
    let key = ObjectKey::new("v1", "Namespace", None, "a");
    let asked =
        ServerDryRun { cluster: "alpha".parse().unwrap(), workload: workload("a", &bodies) };

    let body = serde_json::json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": {
        "name": "a", "labels": { names::WORKLOAD: "a" },
        "annotations": { names::ORGANISATION: "other", names::ORPHAN: "true" },
    } });
    let mut namespace = Object::seal(key, Origin::Base, body.clone());
    driver.apply(&name("a"), &namespace).await.unwrap();
    let refusal = answering.dry_run(&driver, asked.clone()).await.unwrap_err();
    assert!(refusal.contains("another organisation"), "{refusal}");

    // The cluster's operator removes the marks of the earlier agent.
    (namespace.body, namespace.digest) = (body, String::new());
    driver.apply(&name("a"), &namespace).await.unwrap();
    assert!(!answering.dry_run(&driver, asked).await.unwrap().is_empty());
}

#[tokio::test(start_paused = true)]
async fn agent_restart_keeps_pods_running() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    let agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    let before = fixture.cluster.pods(&name("a"));
    agent.abort();
    let _next = fixture.start();
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(fixture.cluster.pods(&name("a")), before);
}

#[tokio::test(start_paused = true)]
async fn restarted_agent_without_daemon_fences_after_grace() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    let agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    agent.abort();
    fixture.cut(true);
    let _next = fixture.start();
    fixture.until(|f| f.pods("a") == 0).await;
}

#[tokio::test(start_paused = true)]
async fn stopped_copy_gets_a_receipt_and_stays_stopped() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 4, &[deployment("stop=1500")])]);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(4)).await;
    fixture.want([copy("a", AGENT, DesiredRole::Stopping, 4, &[deployment("stop=1500")])]);
    fixture.on_receipt(|cluster, workload| {
        assert!(cluster.pods(workload).is_empty(), "the agent signed a receipt while pods exist");
    });
    fixture.until(|f| f.receipts() == [(name("a"), 4)]).await;
    // An outdated state that arrives late does not start the copy again.
    fixture.want([copy("a", AGENT, DesiredRole::Active, 4, &[deployment("")])]);
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(fixture.pods("a"), 0);
    assert_eq!(fixture.receipts().len(), 1, "the receipt must be sent once");
    fixture.want([copy("a", AGENT, DesiredRole::Active, 5, &[deployment("")])]);
    fixture.until(|f| f.serving("a") == Some(5)).await;
}

#[tokio::test(start_paused = true)]
async fn guard_gets_grants_only_for_the_active_epoch() {
    let fixture = Fixture::new();
    fixture.want([copy("a", GUARD, DesiredRole::Active, 3, &[guarded()])]);
    let (agent, guards) = fixture.start_with_guards();
    fixture.until(|f| f.serving("a") == Some(3)).await;
    let ask =
        |epoch| Question { workload: name("a"), epoch: Epoch(epoch), guard: 1, nonce: Nonce(1) };
    assert!(guards.answer(&ask(3)).unwrap().remaining <= LEASE_MILLIS);
    assert!(matches!(guards.answer(&ask(2)), Err(Denied::NotHere { .. })));
    fixture.cut(true);
    tokio::time::sleep(Duration::from_millis(LEASE_MILLIS + 1)).await;
    assert_eq!(guards.answer(&ask(3)), Err(Denied::NoLease));
    drop(agent);
}

/// A guarded container survives a restart of its agent if the new agent answers before the
/// container's last grant, less the stop budget, has expired.
#[tokio::test(start_paused = true)]
async fn restarted_agent_grants_before_guards_run_out() {
    /// The guard's interval, and the longest stop budget that settings allow.
    const INTERVAL: u64 = 1_000;
    const STOP_BUDGET: u64 = 3_000;
    let fixture = Fixture::new();
    fixture.want([copy("a", GUARD, DesiredRole::Active, 3, &[guarded()])]);
    let (agent, guards) = fixture.start_with_guards();
    fixture.until(|f| f.serving("a") == Some(3)).await;

    let question = Question { workload: name("a"), epoch: Epoch(3), guard: 1, nonce: Nonce(1) };
    let mut least = LEASE_MILLIS;
    for _ in 0..50 {
        tokio::time::sleep(Duration::from_millis(97)).await;
        least = least.min(guards.answer(&question).unwrap().remaining);
    }

    agent.abort();
    let (_next, guards) = fixture.start_with_guards();
    let began = tokio::time::Instant::now();
    fixture.until(|_| guards.answer(&question).is_ok()).await;
    let starting = u64::try_from(began.elapsed().as_millis()).unwrap();
    assert!(starting <= 300, "the new agent had no lease for {starting} ms");

    // The guard may have asked last one interval before the restart, and may ask next one interval
    // after the new agent can answer.
    let left = least - 2 * INTERVAL - STOP_BUDGET;
    assert!(left >= 2_000, "an agent has only {left} ms to restart");
    assert_eq!(fixture.pods("a"), 1);
}

#[tokio::test(start_paused = true)]
async fn guarded_copy_gets_a_receipt_without_the_api_server() {
    let fixture = Fixture::new();
    fixture.want([
        copy("a", GUARD, DesiredRole::Active, 3, &[guarded()]),
        copy("b", AGENT, DesiredRole::Active, 3, &[deployment("")]),
    ]);
    let (_agent, guards) = fixture.start_with_guards();
    fixture.until(|f| f.serving("a") == Some(3) && f.serving("b") == Some(3)).await;

    // Until then, a grant of an earlier agent could still be valid.
    tokio::time::sleep(Duration::from_secs(30)).await;
    let question = Question { workload: name("a"), epoch: Epoch(3), guard: 1, nonce: Nonce(1) };
    let granted = guards.answer(&question).unwrap().remaining;

    fixture.cluster.set_reachable(false);
    let asked = tokio::time::Instant::now();
    fixture.want([
        copy("a", GUARD, DesiredRole::Stopping, 3, &[guarded()]),
        copy("b", AGENT, DesiredRole::Stopping, 3, &[deployment("")]),
    ]);

    fixture.until(|f| f.receipts() == [(name("a"), 3)]).await;
    assert!(
        asked.elapsed() >= Duration::from_millis(granted),
        "the receipt must wait for the end of the grant"
    );
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(
        fixture.receipts(),
        [(name("a"), 3)],
        "level agent needs the API server for a receipt"
    );
}

#[tokio::test(start_paused = true)]
async fn newer_agent_supersedes_the_older_one() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    let (older, guards) = fixture.start_with_guards();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    let first = fixture.registered();
    let newer = fixture.start();
    let ended = older.await.unwrap().unwrap_err();
    assert!(matches!(ended, AgentError::Superseded(Incarnation(own)) if own == first), "{ended}");
    assert!(fixture.registered() > first);
    let question = Question { workload: name("a"), epoch: Epoch(1), guard: 1, nonce: Nonce(1) };
    assert_eq!(
        guards.answer(&question),
        Err(Denied::NoLease),
        "a superseded agent must not issue grants"
    );
    // The newer agent continues, and does not stop running pods.
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert!(!newer.is_finished());
    assert_eq!(fixture.serving("a"), Some(1));
}

#[tokio::test(start_paused = true)]
async fn lost_answers_do_not_register_a_start_twice() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    fixture.swallow_registrations(3);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    assert_eq!(fixture.starts(), 1, "the agent must submit the same envelope again");
    assert_eq!(fixture.refused(), 0);
}

#[tokio::test(start_paused = true)]
async fn exclusive_copy_waits_until_the_agent_is_registered() {
    let fixture = Fixture::new();
    fixture.want([copy("a", AGENT, DesiredRole::Active, 1, &[deployment("")])]);
    fixture.cut_submissions(true);
    let _agent = fixture.start();
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(
        (fixture.serving("a"), fixture.pods("a")),
        (None, 0),
        "the copy must wait for the agent's registration"
    );
    fixture.cut_submissions(false);
    fixture.until(|f| f.serving("a") == Some(1)).await;
}

#[tokio::test(start_paused = true)]
async fn drift_is_repaired() {
    let fixture = Fixture::new();
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")])]);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    let key = ObjectKey::new("apps/v1", "Deployment", Some("a"), "web");
    assert!(fixture.cluster.tamper(&name("a"), &key, |body| body["spec"]["replicas"] = 3.into()));
    assert_eq!(fixture.pods("a"), 2, "the quota must allow two pods");
    fixture.until(|f| f.pods("a") == 1).await;
}

#[tokio::test(start_paused = true)]
async fn idle_agent_writes_nothing_to_the_cluster() {
    let fixture = Fixture::new();
    fixture.want([
        copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")]),
        copy("b", AGENT, DesiredRole::Active, 1, &[deployment("")]),
        copy("c", AGENT, DesiredRole::Standby, 0, &[deployment("")]),
    ]);
    let _agent = fixture.start();
    fixture.until(|f| f.ready() == 3).await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    let before = fixture.cluster.writes();
    tokio::time::sleep(Duration::from_secs(300)).await;
    assert_eq!(fixture.cluster.writes(), before);
}

/// Rejected objects are retried with growing pauses, and do not delay others.
#[tokio::test(start_paused = true)]
async fn rejected_object_is_retried_with_backoff() {
    let fixture = Fixture::new();
    let with = |selector: &str, replace: bool| {
        let mut body = deployment("");
        body["spec"]["selector"] = serde_json::json!({ "matchLabels": { "app": selector } });
        if replace {
            body["metadata"]["annotations"] = serde_json::json!({ names::REPLACE: "true" });
        }
        let late = serde_json::json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": selector },
            "spec": { "template": { "spec": crate::desk::pod() } } });
        [copy("a", PARALLEL, DesiredRole::Active, 1, &[body, late])]
    };

    fixture.want(with("old", false));
    let _agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;

    fixture.want(with("new", false));
    let told = |f: &Fixture| matches!(f.phase("a"), Some((1, CopyPhase::Starting { reason })) if reason.contains("immutable") && reason.contains(names::REPLACE));
    fixture.until(told).await;
    // Objects that follow the rejected one are applied.
    fixture
        .until(|f| f.cluster.pods(&name("a")).iter().any(|pod| pod.name.starts_with("new-")))
        .await;

    let before = fixture.cluster.writes();
    tokio::time::sleep(Duration::from_secs(300)).await;
    let more = fixture.cluster.writes() - before;
    assert!((5..=20).contains(&more), "{more} writes in five minutes");

    fixture.want(with("new", true));
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
}

#[tokio::test(start_paused = true)]
async fn repeated_drift_is_repaired_with_backoff() {
    let fixture = Fixture::new();
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")])]);
    let _agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
    let key = ObjectKey::new("apps/v1", "Deployment", Some("a"), "web");
    let before = fixture.cluster.writes();
    for _ in 0..600 {
        fixture.cluster.tamper(&name("a"), &key, |body| body["spec"]["paused"] = true.into());
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let more = fixture.cluster.writes() - before;
    assert!((5..=20).contains(&more), "{more} writes in ten minutes");
    assert_eq!(fixture.phase("a"), Some((1, CopyPhase::Ready)), "the copy must stay ready");
}

#[tokio::test(start_paused = true)]
async fn unreachable_cluster_is_reported_as_not_ready() {
    let fixture = Fixture::new();
    let _agent = fixture.start();
    let told = |f: &Fixture, wanted: bool| {
        f.commands().iter().rev().find_map(|command| match command {
            Command::Observe { observation, .. } => Some(observation.ready),
            Command::UpdateObservation(update) => Some(update.ready),
            _ => None,
        }) == Some(wanted)
    };
    fixture.until(|f| told(f, true)).await;
    fixture.cluster.set_reachable(false);
    fixture.until(|f| told(f, false)).await;
    fixture.cluster.set_reachable(true);
    fixture.until(|f| told(f, true)).await;
}

#[tokio::test(start_paused = true)]
async fn thousand_workloads_start_within_ten_seconds() {
    let fixture = Fixture::new();
    let _agent = fixture.start();
    fixture.until(|f| !f.commands().is_empty()).await;
    let began = tokio::time::Instant::now();
    fixture.want((0..1_000).map(|number| {
        copy(&format!("w{number}"), AGENT, DesiredRole::Active, 1, &[deployment("")])
    }));
    fixture.until(|f| f.cluster.serving().len() == 1_000).await;
    fixture.until(|f| f.ready() == 1_000).await;
    assert!(began.elapsed() < Duration::from_secs(10), "{:?} of virtual time", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn restarted_agent_reuses_its_session() {
    let fixture = Fixture::new();
    fixture.want([copy("a", PARALLEL, DesiredRole::Active, 1, &[deployment("")])]);
    let agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
    let sessions = fixture.sessions_opened();
    agent.abort();
    let _next = fixture.start();
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(fixture.sessions_opened(), sessions, "the restarted agent must reuse the session");
    assert_eq!(fixture.refused(), 0);
    assert!(Arc::strong_count(&fixture.state) > 1);
    assert_eq!(
        fixture
            .cluster
            .events(&name("a"))
            .await
            .unwrap()
            .iter()
            .filter(|event| event.warning)
            .count(),
        0
    );
}

/// A key may open only a few sessions a day. Agents that take over from each other must not use
/// them up.
#[tokio::test(start_paused = true)]
async fn agent_without_session_file_continues_the_open_session() {
    let fixture = Fixture::new();
    for start in 1..=20 {
        fixture.want([copy("a", PARALLEL, DesiredRole::Active, start, &[deployment("")])]);
        let agent = fixture.start();
        fixture.until(|f| f.phase("a") == Some((start, CopyPhase::Ready))).await;
        agent.abort();
        // Every other agent starts with an empty folder.
        if start % 2 == 0 {
            fixture.forget_folder();
        }
    }
    assert_eq!((fixture.sessions_opened(), fixture.refused()), (1, 0));
}
