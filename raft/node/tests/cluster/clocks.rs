//! Nodes whose clocks are wrong for a while.

use std::time::Duration;

use verbund_node::Clock as _;

use crate::kit::{Cluster, until};
use crate::life::entry_exists;

const HOUR: i64 = 3_600_000;

/// Submits an entry while the node's clock is wrong. The write may fail.
async fn write_with_wrong_clock(cluster: &Cluster, node: usize, name: &str, shift: i64) {
    cluster.running(node).clock.shift(shift);
    let written = cluster.node(node).submit(cluster.entry(name));
    let _late = tokio::time::timeout(Duration::from_secs(1), written).await;
    cluster.running(node).clock.shift(0);
}

fn clock_alarms(cluster: &Cluster) -> usize {
    let alarms = cluster.all().flat_map(|running| running.node.status().alarms);
    alarms.filter(|raised| raised.alarm.name() == "clock-ahead").count()
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_continue_after_the_leaders_clock_jumped() {
    let cluster = Cluster::of(3).await;
    for round in 0..3 {
        let leader = cluster.leader().await;
        write_with_wrong_clock(&cluster, leader, &format!("during-{round}"), HOUR).await;
        // If an entry with the wrong time had been applied, this write could only succeed after an
        // hour.
        cluster.must(leader, cluster.entry(&format!("after-{round}"))).await;
    }
    cluster.until_equal().await;
    until("no alarm is left", || clock_alarms(&cluster) == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn leader_with_a_refused_entry_hands_over() {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let stamp = cluster.running(leader).clock.now() + HOUR.unsigned_abs();
    cluster.node(leader).tamper().stamp_with(Some(stamp));
    let written = cluster.node(leader).submit(cluster.entry("refused"));
    assert!(!matches!(tokio::time::timeout(Duration::from_secs(1), written).await, Ok(Ok(_))));
    cluster.node(leader).tamper().stamp_with(None);
    cluster.must(leader, cluster.entry("after")).await;
    cluster.until_equal().await;
    assert!(entry_exists(&cluster.node(leader).read().await.unwrap(), "after"));
    until("no alarm is left", || clock_alarms(&cluster) == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn follower_with_a_slow_clock_raises_no_alarm() {
    let cluster = Cluster::of(3).await;
    let (leader, slow) = (cluster.leader().await, cluster.follower().await);
    // After the next exchange of heads the node knows the other voters and their clocks.
    tokio::time::sleep(3 * cluster.heads.interval).await;
    cluster.running(slow).clock.shift(-HOUR);
    cluster.must(leader, cluster.entry("during")).await;
    until("the slow node has the entry", || {
        entry_exists(&cluster.node(slow).read_stale().0, "during")
    })
    .await;
    assert_eq!(clock_alarms(&cluster), 0);
    // It can also lead, because it uses the time on which most clocks agree.
    cluster.node(leader).transfer_leader(cluster.running(slow).id).await;
    cluster.must(leader, cluster.entry("led-by-the-slow-one")).await;
    cluster.running(slow).clock.shift(0);
    cluster.must(leader, cluster.entry("after")).await;
    cluster.until_equal().await;
    assert_eq!(clock_alarms(&cluster), 0);
}
