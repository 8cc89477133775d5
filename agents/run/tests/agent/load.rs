//! An agent with many copies, and one that is busy or hangs.

use std::time::Duration;

use tokio::runtime::{Builder, Runtime};
use tokio::time::{Instant, sleep};
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver as _, ObjectKey};
use verbund_lease::{Denied, Epoch, Nonce, Question};
use verbund_model::resource::{FenceLevel, Mode};

use crate::desk::{Fixture, LEASE_MILLIS, copy, deployment, guarded, name};

const AGENT: Mode = Mode::Exclusive { fence: FenceLevel::Agent };
const GUARD: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
const SECOND: Duration = Duration::from_secs(1);

fn copies(count: usize, role: DesiredRole) -> impl Iterator<Item = DesiredCopy> {
    (0..count).map(move |number| copy(&format!("w{number}"), AGENT, role, 1, &[deployment("")]))
}

async fn settled(count: usize) -> (Fixture, tokio::task::AbortHandle) {
    let fixture = Fixture::new();
    fixture.want(copies(count, DesiredRole::Active));
    let agent = fixture.start().abort_handle();
    fixture.until(|f| f.ready() == count).await;
    (fixture, agent)
}

/// Runs the workers until their virtual time has caught up with that of the test.
fn catch_up(workers: &Runtime) {
    let now = Instant::now();
    std::thread::scope(|scope| {
        scope.spawn(|| workers.block_on(async { tokio::time::sleep_until(now).await }));
    });
}

#[tokio::test(start_paused = true)]
async fn lease_outlasts_busy_workers_but_not_hanging_ones() {
    let fixture = Fixture::new();
    fixture.want([copy("a", GUARD, DesiredRole::Active, 1, &[guarded()])]);
    let workers = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    let agent = fixture.agent_with(|_| {}).working_on(workers.handle().clone());
    let guards = agent.guards();
    tokio::spawn(agent.run());

    let question = Question { workload: name("a"), epoch: Epoch(1), guard: 1, nonce: Nonce(1) };
    for _ in 0..10 {
        sleep(4 * SECOND).await;
        assert!(guards.answer(&question).unwrap().remaining >= LEASE_MILLIS - 1_100);
        catch_up(&workers);
    }
    assert_eq!((fixture.serving("a"), fixture.ready(), fixture.watches()), (Some(1), 1, 1));

    sleep(7 * SECOND + Duration::from_millis(LEASE_MILLIS)).await;
    assert_eq!((guards.answer(&question), fixture.watches()), (Err(Denied::NoLease), 0));

    catch_up(&workers);
    fixture.until(|f| guards.answer(&question).is_ok() && f.watches() == 1).await;
    workers.shutdown_background();
}

#[tokio::test(start_paused = true)]
async fn agent_gets_its_lease_without_the_api_server() {
    let fixture = Fixture::new();
    fixture.cluster.set_reachable(false);
    let agent = fixture.agent_with(|_| {});
    let monitor = agent.monitor();
    tokio::spawn(agent.run());

    for wait in [1, 60] {
        sleep(wait * SECOND).await;
        assert!(monitor.status().lease.is_some());
    }
}

#[tokio::test(start_paused = true)]
async fn old_copies_are_released_in_batches_beside_new_ones() {
    let fixture = Fixture::new();
    let _agent = fixture.start();
    // A new agent signs no receipt while its predecessor could hold a lease.
    sleep(30 * SECOND).await;

    fixture.state.lock().unwrap().latency = SECOND;
    let new = copy("new", AGENT, DesiredRole::Active, 1, &[deployment("")]);
    fixture.want(copies(300, DesiredRole::Stopping).chain([new]));
    let began = Instant::now();

    fixture.until(|f| f.ready() == 1).await;
    assert!(fixture.receipts().len() < 300, "the phase has waited for all receipts");
    fixture.until(|f| f.receipts().len() == 300).await;
    assert!(began.elapsed() < 10 * SECOND, "{:?} of virtual time", began.elapsed());
    assert_eq!(fixture.refused(), 0);
}

#[tokio::test(start_paused = true)]
async fn idle_agent_checks_two_copies_a_second() {
    let (fixture, _) = settled(60).await;
    sleep(10 * SECOND).await;

    let before = fixture.cluster.observations();
    sleep(60 * SECOND).await;
    let checks = fixture.cluster.observations() - before;
    assert!((115..=121).contains(&checks), "{checks} checks in a minute");
}

#[tokio::test(start_paused = true)]
async fn drift_without_an_event_is_repaired_within_one_round() {
    let (fixture, _) = settled(40).await;
    let before = fixture.cluster.writes();
    for copy in copies(40, DesiredRole::Active) {
        let key = ObjectKey::new("apps/v1", "Deployment", Some(copy.workload.as_str()), "web");
        fixture.cluster.tamper(&copy.workload, &key, |body| body["spec"]["paused"] = true.into());
    }

    // The test takes the events away, as if the kind were not watched.
    assert_eq!(fixture.cluster.changed().await.len(), 40);
    sleep(SECOND).await;
    assert_eq!(fixture.cluster.writes(), before);

    sleep(25 * SECOND).await;
    assert_eq!(fixture.cluster.writes(), before + 40);
}

#[tokio::test(start_paused = true)]
async fn fences_do_not_wait_for_their_turn() {
    for restarts in [false, true] {
        let (fixture, agent) = settled(60).await;
        fixture.voters_answer(false);
        if restarts {
            agent.abort();
            drop(fixture.start());
        }

        sleep(Duration::from_millis(LEASE_MILLIS - 1_100)).await;
        assert_eq!(fixture.cluster.serving().len(), 60);
        sleep(Duration::from_millis(1_700)).await;
        assert_eq!(fixture.cluster.serving().len(), 0, "restarts: {restarts}");
    }
}
