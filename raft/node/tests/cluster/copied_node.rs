//! A copy of a node's directory, started while the node itself runs. All nodes report it, and it
//! never votes.

use verbund_node::tamper::Defence;
use verbund_node::{Alarm, Ended};

use crate::kit::{Cluster, until};
use crate::life::entry_exists;
use crate::old_disks::{copy, stop};

/// Starts three voters and a copy of a follower. Nothing was written since the copy was made, so no
/// head shows that it is old. Returns the node and its copy.
async fn with_copy(cluster: &mut Cluster) -> (usize, usize) {
    cluster.until_equal().await;
    let node = cluster.follower().await;
    let gone = stop(cluster, node).await;
    let beside = cluster.dir(gone.0, gone.1).with_extension("beside");
    copy(&cluster.dir(gone.0, gone.1), &beside);
    cluster.revive(node, gone).await;
    until("the node votes again", || cluster.node(node).has_heard()).await;
    (node, cluster.start_copy(node, &beside).await)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn copy_raises_alarms_and_never_votes() {
    let mut cluster = Cluster::of(3).await;
    let (node, beside) = with_copy(&mut cluster).await;
    let id = cluster.running(node).id;

    let names_it = |cluster: &Cluster, index: usize| {
        let alarms = cluster.node(index).status().alarms;
        alarms
            .iter()
            .any(|raised| matches!(&raised.alarm, Alarm::RunsTwice { node, .. } if *node == id))
    };
    for index in 0..4 {
        until(&format!("number {index} names it"), || names_it(&cluster, index)).await;
    }
    assert!(cluster.node(node).has_heard() && !cluster.node(beside).has_heard());

    // From this entry on, the copy is older than its node.
    let leader = (0..3).find(|index| *index != node).unwrap();
    cluster.must(leader, cluster.entry("after")).await;
    until("the node has the entry", || entry_exists(&cluster.node(node).read_stale().0, "after"))
        .await;
    until("the copy halts", || {
        matches!(cluster.node(beside).ended(), Some(Ended::RolledBack { .. }))
    })
    .await;

    cluster.kill(beside).await;
    until("no node reports the copy any longer", || (0..3).all(|index| !names_it(&cluster, index)))
        .await;

    // The copy's directory may still exist, with all keys.
    let remembered = |index: usize| !cluster.node(index).status().ended_copies.is_empty();
    assert!((0..3).all(remembered), "all nodes must remember the ended copy");
}

#[tokio::test(flavor = "multi_thread")]
async fn control_copy_votes_without_the_check() {
    let mut cluster = Cluster::of(3).await;
    cluster.undefended = [Defence::Alone].into();
    let (node, beside) = with_copy(&mut cluster).await;
    until("the node and its copy both vote", || {
        cluster.node(node).has_heard() && cluster.node(beside).has_heard()
    })
    .await;
}
