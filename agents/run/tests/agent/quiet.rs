//! What the agent of a cluster with 200 kinds writes into the log.

use std::time::Duration;

use tokio::time::sleep;
use verbund_agent_core::{ObjectKey, Scope};
use verbund_model::Command;
use verbund_model::resource::{Amounts, Mode, ObservationUpdate};

use crate::desk::{Fixture, copy};

/// The interval of all the agent's loops, so that a day passes quickly.
const STEP: Duration = Duration::from_secs(60);
/// The steps in a day, until the scripted session ends.
const DAY: u32 = 23 * 60 + 30;

async fn started() -> Fixture {
    let fixture = Fixture::new();
    fixture.change(|desired| {
        desired.lease.iter_mut().for_each(|lease| lease.length = 200_000);
    });
    let kind = |number| format!("CustomResource{number}");
    let keys = (0..169).map(|at| ObjectKey::new("operator.example.org/v1", &kind(at), None, ""));
    fixture.cluster.reshape(|shape| shape.kinds.extend(keys.map(|key| (key.kind, Scope::Cluster))));

    let agent = fixture.agent_with(|config| {
        (config.measure, config.renew, config.again) = (STEP, STEP, Duration::from_secs(4));
    });
    tokio::spawn(agent.run());
    sleep(STEP / 2).await;
    fixture
}

fn bytes(fixture: &Fixture) -> usize {
    fixture.state.lock().unwrap().bytes
}

/// Returns the requests of other pods, as the log knows them.
fn logged(fixture: &Fixture) -> Amounts {
    let foreign = fixture.last_command(|command| match command {
        Command::Observe { observation, .. } => Some(observation.foreign.clone()),
        Command::UpdateObservation(ObservationUpdate { foreign, .. }) => Some(foreign.clone()),
        _ => None,
    });
    foreign.unwrap()
}

async fn request(fixture: &Fixture, cpu_millis: u64) {
    fixture.cluster.reshape(|shape| shape.foreign.cpu_millis = cpu_millis);
    sleep(STEP).await;
}

#[tokio::test(start_paused = true)]
async fn quiet_cluster_writes_less_than_five_kilobytes_a_day() {
    let fixture = started().await;
    let start = bytes(&fixture);
    assert!(start > 14_000, "the observation must have a real size, not {start} bytes");

    sleep(DAY * STEP).await;
    let written = bytes(&fixture) - start;
    println!("quiet: {start} bytes at the start, then {written}");
    assert!((1..5_000).contains(&written));
}

#[tokio::test(start_paused = true)]
async fn agent_without_a_lease_reports_every_five_minutes() {
    let fixture = started().await;
    fixture.close_lease();
    let before = fixture.commands().len();
    sleep(30 * STEP).await;
    assert_eq!(fixture.commands().len() - before, 6);
}

#[tokio::test(start_paused = true)]
#[ignore = "system: make test-system"]
async fn changing_pods_write_little_and_never_hide_a_lack_of_room() {
    let fixture = started().await;
    let (start, mut random) = (bytes(&fixture), 1_u64);

    for _ in 0..DAY {
        // Between a quarter and a half of the cluster.
        random = random * 48_271 % 0x7fff_ffff;
        let (cpu, memory) = (16_000 + random % 16_000, (64 + random / 16_000 % 64) << 30);
        fixture.cluster.reshape(|shape| shape.foreign.memory_bytes = memory);
        request(&fixture, cpu).await;

        let promised = 64_000 - logged(&fixture).cpu_millis;
        assert!(64_000 - cpu >= promised - promised / 10, "{promised} are free beside {cpu}");
    }

    let written = bytes(&fixture) - start;
    println!("always changing: {written} bytes");
    assert!(written < 60_000);
}

#[tokio::test(start_paused = true)]
async fn minor_change_waits_an_hour_at_most() {
    let fixture = started().await;
    for cpu in 1..=100 {
        request(&fixture, cpu).await;
    }
    assert_ne!(logged(&fixture).cpu_millis, 100);

    sleep(60 * STEP).await;
    assert_eq!(logged(&fixture).cpu_millis, 100);
}

#[tokio::test(start_paused = true)]
async fn small_loss_is_reported_at_once_if_copies_fill_the_cluster() {
    let fixture = started().await;
    for cpu in (1..=100).chain([2_000]) {
        request(&fixture, cpu).await;
    }
    assert_ne!(logged(&fixture).cpu_millis, 2_000);

    let role = verbund_agent_core::DesiredRole::Active;
    let mut large = copy("a", Mode::Parallel { copies: 1 }, role, 1, &[]);
    large.amounts.cpu_millis = 60_000;
    fixture.want([large]);
    sleep(STEP).await;
    assert_eq!(logged(&fixture).cpu_millis, 2_000);
}

#[tokio::test(start_paused = true)]
async fn lost_kinds_and_a_failed_api_server_are_reported_at_once() {
    let fixture = started().await;
    sleep(10 * STEP).await;

    fixture.cluster.reshape(|shape| shape.kinds.clear());
    sleep(STEP).await;
    let last = fixture.commands().pop().unwrap();
    assert!(matches!(last, Command::Observe { observation, .. } if observation.kinds.len() == 33));

    fixture.cluster.set_reachable(false);
    sleep(STEP).await;
    let last = fixture.commands().pop().unwrap();
    assert!(
        matches!(last, Command::UpdateObservation(ObservationUpdate { ready: false, .. })),
        "{last:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn failed_reports_are_counted() {
    let fixture = Fixture::new();
    let agent = fixture.agent_with(|_| {});
    let monitor = agent.monitor();
    tokio::spawn(agent.run());
    request(&fixture, 1_000).await;
    assert_eq!(monitor.status().failed_reports, 0);

    fixture.cut_submissions(true);
    request(&fixture, 2_000).await;
    assert!(monitor.status().failed_reports > 0 && monitor.status().lease.is_some());
}
