//! A node with a full disk stops writing, and continues once there is space.

use super::*;

/// Free bytes below the low-water mark of the tests, but enough for the log.
const LITTLE: u64 = 900_000;

#[tokio::test(flavor = "multi_thread")]
async fn node_with_a_full_disk_refuses_writes() {
    let cluster = Cluster::of(1).await;
    cluster.running(0).free.store(1000, std::sync::atomic::Ordering::SeqCst);
    until("the node has the alarm", || cluster.running(0).has_alarm("low-disk")).await;
    let error = cluster.node(0).submit(cluster.entry("no")).await.unwrap_err();
    assert!(matches!(error, SubmitError::LowDisk { .. }), "{error}");
    assert!(cluster.node(0).read().await.is_ok(), "reads must still work");
    cluster.running(0).free.store(u64::MAX, std::sync::atomic::Ordering::SeqCst);
    until("the disk has space again", || !cluster.node(0).status().low_disk).await;
    assert_eq!(cluster.node(0).status().alarms, []);
    cluster.must(0, cluster.entry("yes")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn follower_with_a_full_disk_pauses_until_there_is_space() {
    let cluster = Cluster::of(3).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    cluster.until_equal().await;

    cluster.running(follower).free.store(1000, std::sync::atomic::Ordering::SeqCst);
    until("the follower has the alarm", || cluster.running(follower).has_alarm("low-disk")).await;
    let before = cluster.node(follower).status().head.index;
    for number in 0..5 {
        cluster.must(leader, cluster.entry(&format!("entry-{number}"))).await;
    }
    let status = cluster.node(follower).status();
    assert!(status.head.index == before && status.role == Role::Follower, "{status:?}");

    // The others know that this follower cannot acknowledge entries.
    let said = |by: usize| {
        let of = cluster.running(follower).id;
        let peers = cluster.node(by).status().peers;
        peers.into_iter().find(|peer| peer.node == of).and_then(|peer| peer.low_disk)
    };
    until("the other nodes report the full disk", || {
        (0..3).filter(|by| *by != follower).all(|by| said(by).is_some_and(|disk| disk.full))
    })
    .await;

    cluster.running(follower).free.store(u64::MAX, std::sync::atomic::Ordering::SeqCst);
    cluster.until_equal().await;
    assert!(entry_exists(&cluster.node(follower).read_stale().0, "entry-4"));
    until("the leader no longer reports the full disk", || said(leader).is_none()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_with_a_nearly_full_disk_hands_over() {
    use std::sync::atomic::Ordering::SeqCst;
    let cluster = Cluster::of(3).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    cluster.until_equal().await;

    cluster.running(leader).free.store(LITTLE, SeqCst);
    until("the leader has the alarm", || cluster.running(leader).has_alarm("low-disk")).await;
    cluster.must(follower, cluster.entry("written")).await;
    assert_ne!(cluster.leader().await, leader);

    // It still receives the writes of others, because some space is reserved for the log.
    cluster.until_equal().await;
    let error = cluster.node(leader).submit(cluster.entry("no")).await.unwrap_err();
    assert!(matches!(error, SubmitError::LowDisk { .. }), "{error}");

    // If no node has free space, one of them keeps leading, so that reads still work.
    (0..3).for_each(|node| cluster.running(node).free.store(LITTLE, SeqCst));
    until("all nodes have the alarm", || {
        (0..3).all(|node| cluster.running(node).has_alarm("low-disk"))
    })
    .await;
    let error = cluster.node(follower).submit(cluster.entry("no")).await.unwrap_err();
    assert!(matches!(error, SubmitError::LowDisk { .. }), "{error}");
    assert!(cluster.node(leader).read().await.is_ok(), "reads must still work");
}

#[tokio::test(flavor = "multi_thread")]
async fn node_survives_a_failed_image_write() {
    // The image is written only on request.
    let timing = Timing { image_interval: std::time::Duration::from_secs(3600), ..quick() };
    let cluster = Cluster::found_with(timing).await;
    let Running { node, free, .. } = cluster.running(0);
    cluster.must(0, cluster.entry("before")).await;

    free.store(1000, std::sync::atomic::Ordering::SeqCst);
    let refused = async {
        for _ in 0..10 {
            node.take_snapshot().await;
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
        assert_eq!(node.counts().snapshots_written, 0);
        free.store(u64::MAX, std::sync::atomic::Ordering::SeqCst);
        while node.counts().snapshots_written == 0 {
            node.take_snapshot().await;
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };
    tokio::select! {
        why = node.stopped() => panic!("the node has stopped: {why}"),
        () = refused => {}
    }

    cluster.must(0, cluster.entry("after")).await;
}
