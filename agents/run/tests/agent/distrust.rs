//! Agents stop the replicas at a standby whose source is excluded or suspended (I7).

use std::time::Duration;

use serde_json::json;
use tokio::time::Instant;
use verbund_agent_core::{DesiredCopy, DesiredRole, names};
use verbund_model::Command;
use verbund_model::resource::{CopyPhase, FenceLevel, Mode};

use crate::desk::{Fixture, copy, deployment};

fn standby(is_cut_off: bool) -> DesiredCopy {
    let mut replica = deployment("start=1500");
    replica["kind"] = "StatefulSet".into();
    replica["metadata"]["annotations"] = json!({ names::ROLE: "both" });

    let mode = Mode::Exclusive { fence: FenceLevel::Data };
    let mut standby = copy("a", mode, DesiredRole::Standby, 0, &[replica]);
    standby.distrust.source = is_cut_off.then(|| "other".parse().unwrap());
    standby
}

#[tokio::test(start_paused = true)]
async fn agent_that_cannot_register_stops_replicas_until_the_end_of_a_suspension() {
    let fixture = Fixture::new();
    fixture.want([standby(false)]);
    let agent = fixture.start();
    fixture.until(|f| f.pods("a") == 1).await;
    agent.abort();

    // Without a quorum, no entry is accepted, and no watch begins.
    fixture.cut_submissions(true);
    fixture.cut_watches(true);
    fixture.want([standby(true)]);
    let (_agent, began) = (fixture.start(), Instant::now());
    fixture.until(|f| f.pods("a") == 0).await;
    assert!(began.elapsed() < Duration::from_secs(2), "{:?}", began.elapsed());

    fixture.cut_submissions(false);
    fixture.cut_watches(false);
    fixture.want([standby(false)]);
    fixture.until(|f| f.pods("a") == 1).await;
}

#[tokio::test(start_paused = true)]
async fn replicas_stop_before_a_busy_cluster_is_read() {
    let fixture = Fixture::new();
    fixture.want([standby(false)]);
    let _agent = fixture.start();
    fixture.until(|f| f.phase("a") == Some((0, CopyPhase::Ready))).await;
    assert!(fixture.serving("a").is_some());

    fixture.cluster.slow_observations(Duration::from_secs(5));
    fixture.want([standby(true)]);
    for _ in 0..20 {
        tokio::time::sleep(Duration::from_millis(500)).await;
        assert_eq!(fixture.serving("a"), None);
    }
    assert_eq!(fixture.pods("a"), 0);
}

#[tokio::test(start_paused = true)]
async fn standby_that_returns_reports_again_that_it_is_ready() {
    let fixture = Fixture::new();
    let is_ready = |command: &&Command| matches!(command, Command::ReportCopies { copies, .. } if copies[0].phase == CopyPhase::Ready);
    let with_role =
        |role| copy("a", Mode::Exclusive { fence: FenceLevel::Data }, role, 0, &[deployment("")]);
    let _agent = fixture.start();

    for reports in [1, 2] {
        fixture.want([with_role(DesiredRole::Standby)]);
        fixture.until(|f| f.commands().iter().filter(is_ready).count() == reports).await;
        fixture.want([with_role(DesiredRole::Gone { deleted: false })]);
        tokio::time::sleep(Duration::from_secs(5)).await;
    }
}
