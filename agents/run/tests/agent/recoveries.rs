//! Agents that keep running while the federation is recovered from a log that lacks entries.

use std::time::Duration;

use verbund_agent_core::{DesiredCopy, DesiredRole};
use verbund_model::Command;
use verbund_model::resource::{CopyPhase, FenceLevel, Mode};

use crate::desk::{Fixture, copy, deployment, name};

const PARALLEL: Mode = Mode::Parallel { copies: 1 };
const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Agent };
const MINUTE: Duration = Duration::from_secs(60);

fn active(workload: &str, mode: Mode, epoch: u64) -> DesiredCopy {
    copy(workload, mode, DesiredRole::Active, epoch, &[deployment("")])
}

/// The recovered log may be shorter or longer than the agent's, and may name an earlier start, the
/// same number, or a higher one.
#[tokio::test(start_paused = true)]
async fn agent_registers_again_whatever_the_recovered_log_names() {
    for (index, incarnation) in [(10, 0), (500, 0), (101, 101), (500, 101), (500, 400)] {
        let fixture = Fixture::new();
        let mut backup = fixture.backup();
        for _ in 10..100 {
            fixture.want([active("a", EXCLUSIVE, 1)]);
        }
        let agent = fixture.start();
        fixture.until(|f| f.serving("a") == Some(1)).await;
        assert_eq!(fixture.registered(), 101);

        (backup.index, backup.lease.as_mut().unwrap().incarnation) = (index, incarnation);
        fixture.recover(backup);
        fixture.want([active("a", EXCLUSIVE, 2)]);
        fixture.until(|f| f.serving("a") == Some(2)).await;

        tokio::time::sleep(MINUTE).await;
        assert!(!agent.is_finished(), "{index}, {incarnation}");
        assert_eq!(
            (fixture.starts(), fixture.serving("a")),
            (1, Some(2)),
            "{index}, {incarnation}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn lost_reports_are_repeated_without_restarting_parallel_copies() {
    let fixture = Fixture::new();
    fixture.want([active("a", PARALLEL, 1)]);
    let backup = fixture.backup();
    let _agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((1, CopyPhase::Ready))).await;
    let pods = fixture.cluster.pods(&name("a"));

    fixture.recover(backup);
    tokio::time::sleep(MINUTE).await;
    assert_eq!(fixture.phase("a"), Some((1, CopyPhase::Ready)));
    assert!(fixture.commands().iter().any(|command| matches!(command, Command::Observe { .. })));
    assert_eq!(fixture.cluster.pods(&name("a")), pods);
}

/// The recovered log has the same lease and the same start of the agent, but lacks the activation.
#[tokio::test(start_paused = true)]
async fn new_voters_do_not_keep_a_copy_of_lost_entries_running() {
    let fixture = Fixture::new();
    let _agent = fixture.start();
    fixture.until(|f| f.starts() == 1).await;
    let backup = fixture.backup();
    fixture.want([active("a", EXCLUSIVE, 2)]);
    fixture.until(|f| f.serving("a") == Some(2)).await;

    // Control: without a recovery, the copy keeps running while the agent has no watch.
    fixture.cut_watches(true);
    fixture.cut(true);
    tokio::time::sleep(Duration::from_millis(100)).await;
    fixture.cut(false);
    tokio::time::sleep(MINUTE).await;
    assert_eq!(fixture.serving("a"), Some(2));

    fixture.recover(backup);
    tokio::time::sleep(MINUTE).await;
    assert_eq!(fixture.pods("a"), 0);
    assert!(fixture.commands().is_empty(), "reports about the old log must not reach the new one");
}

#[tokio::test(start_paused = true)]
async fn one_of_two_agents_remains_after_a_recovery() {
    let fixture = Fixture::new();
    fixture.want([active("a", EXCLUSIVE, 1)]);
    let backup = fixture.backup();

    // Without an open lease, the desired state names no start, so the older agent does not exit.
    fixture.close_lease();
    let older = fixture.start();
    fixture.until(|f| f.starts() == 1).await;
    let newer = fixture.start();
    tokio::time::sleep(MINUTE).await;
    assert!(!older.is_finished() && !newer.is_finished(), "VOID: only one agent runs");

    fixture.recover(backup);
    tokio::time::sleep(MINUTE).await;
    assert_ne!(older.is_finished(), newer.is_finished());
    assert_eq!((fixture.starts(), fixture.serving("a")), (2, Some(1)));
}

#[tokio::test(start_paused = true)]
async fn epoch_below_that_of_the_cluster_is_reported_as_failed() {
    let fixture = Fixture::new();
    fixture.want([active("a", EXCLUSIVE, 1)]);
    let backup = fixture.backup();
    fixture.want([active("a", EXCLUSIVE, 3)]);
    let _agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(3)).await;

    fixture.recover(backup);
    let is_told = |f: &Fixture| matches!(f.phase("a"), Some((1, CopyPhase::Failed { reason })) if reason.contains("later one"));
    fixture.until(is_told).await;
    fixture.voters_answer(false);
    tokio::time::sleep(MINUTE).await;
    assert_eq!(fixture.pods("a"), 0, "the copy of the lost entries must not outlast the lease");
}

#[tokio::test(start_paused = true)]
async fn workloads_are_named_to_the_daemon_once_the_cluster_answers() {
    let fixture = Fixture::new();
    fixture.want([active("a", PARALLEL, 1)]);
    let agent = fixture.start();
    fixture.until(|f| f.serving("a") == Some(1)).await;
    agent.abort();

    fixture.want([]);
    fixture.cluster.set_reachable(false);
    let _next = fixture.start();
    tokio::time::sleep(MINUTE).await;
    assert!(
        fixture.state.lock().unwrap().have.is_empty(),
        "VOID: the agent has listed the workloads"
    );

    fixture.cluster.set_reachable(true);
    fixture.until(|f| f.state.lock().unwrap().have.contains(&name("a"))).await;
}
