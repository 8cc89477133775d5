//! Checkpoints contain the heads of a majority of sites.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn checkpoints_contain_heads_of_a_majority() {
    let mut cluster = Cluster::of(3).await;
    cluster.must(0, cluster.entry("last")).await;
    cluster.until_equal().await;

    // The last entry gets a checkpoint after a quiet period. Only a restart applies the shorter
    // period.
    let mut gone = Vec::new();
    for index in 0..3 {
        gone.push(cluster.kill(index).await);
    }
    cluster.heads.quiet = std::time::Duration::from_millis(500);
    for (index, gone) in gone.into_iter().enumerate() {
        cluster.revive(index, gone).await;
    }

    until("every node has a checkpoint", || {
        cluster.all().all(|running| !running.node.archive().checkpoints().unwrap().is_empty())
    })
    .await;

    let archive = cluster.node(0).archive();
    let index = archive.checkpoints().unwrap()[0];
    let heads: Vec<verbund_identity::SignedHead> =
        serde_json::from_slice(&archive.checkpoint(index).unwrap().unwrap()).unwrap();
    assert!(heads.len() >= 2, "a checkpoint must have heads of two of three sites");
    assert!(heads.iter().all(|head| head.head == heads[0].head && head.head.index == index));
}

#[tokio::test(flavor = "multi_thread")]
async fn rapid_writes_skip_no_checkpoint() {
    let mut cluster = Cluster::of(3).await;

    let mut gone = Vec::new();
    for index in 0..3 {
        gone.push(cluster.kill(index).await);
    }
    cluster.heads.checkpoint_every = 4;
    for (index, gone) in gone.into_iter().enumerate() {
        cluster.revive(index, gone).await;
    }

    cluster.leader().await;
    cluster.must(0, cluster.entry("first")).await;
    let first = cluster.node(0).read_stale().0.head().index;
    // All are written between two exchanges of heads if the machine writes at least ten entries a
    // second.
    for number in 0..16 {
        cluster.must(0, cluster.entry(&format!("rush-{number}"))).await;
    }

    let last = cluster.node(0).read_stale().0.head().index;
    let wanted: Vec<u64> = (first + 1..=last).filter(|index| index.is_multiple_of(4)).collect();
    assert!(wanted.len() >= 4, "{first} to {last}");
    until("every node has every checkpoint", || {
        cluster.all().all(|running| {
            let made = running.node.archive().checkpoints().unwrap();
            wanted.iter().all(|index| made.contains(index))
        })
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_node_gets_the_heads_of_idle_peers() {
    let mut cluster = Cluster::of(3).await;
    cluster.until_equal().await;
    let follower = cluster.follower().await;

    // The others stop sending their heads unasked after three exchanges.
    let gone = cluster.kill(follower).await;
    tokio::time::sleep(5 * cluster.heads.interval).await;
    cluster.revive(follower, gone).await;

    until("it has the heads of all sites", || {
        cluster.node(follower).vouched_heads(u64::MAX).is_some_and(|(_, heads)| heads.len() == 3)
    })
    .await;
}
