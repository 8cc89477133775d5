//! A node that starts on an old copy of its disk. It lacks votes and entries that it acknowledged,
//! so it must not take part.

use std::path::Path;

use verbund_node::tamper::Defence;
use verbund_node::{Ended, Role};

use crate::kit::{Cluster, Gone, until};
use crate::life::entry_exists;

/// A voter that gets an old disk.
const OLD: usize = 1;
/// A voter that was stopped when the last entry was written.
const AWAY: usize = 2;
/// A learner that has seen all heads.
const WITNESS: usize = 3;

pub fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let to = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy(&path, &to);
        } else {
            std::fs::copy(&path, &to).unwrap();
        }
    }
}

/// Shuts a node down in order, so that its directory is complete.
pub async fn stop(cluster: &mut Cluster, node: usize) -> Gone {
    cluster.node(node).shutdown().await.unwrap();
    cluster.kill(node).await
}

/// Swaps the directory of a stopped node with another one.
fn exchange(cluster: &Cluster, gone: &Gone, with: &Path) {
    let dir = cluster.dir(gone.0, gone.1);
    let aside = dir.with_extension("aside");
    std::fs::rename(&dir, &aside).unwrap();
    std::fs::rename(with, &dir).unwrap();
    std::fs::rename(aside, with).unwrap();
}

/// Starts four sites with three voters. Only the first node and [`OLD`] acknowledge the last entry.
/// Then the first node stops, and [`OLD`] restarts with an older disk. Returns the two stopped
/// nodes and the path of the newer disk.
async fn restart_with_old_disk(cluster: &mut Cluster) -> (Gone, Gone, std::path::PathBuf) {
    cluster.admit().await;
    cluster.until_voters(3).await;
    cluster.until_equal().await;
    let voters = cluster.node(0).status().voters;
    assert!(!voters[0].contains(&cluster.running(WITNESS).id), "VOID: {voters:?}");

    let gone = stop(cluster, OLD).await;
    let before = cluster.dir(gone.0, gone.1).with_extension("before");
    copy(&cluster.dir(gone.0, gone.1), &before);
    cluster.revive(OLD, gone).await;
    until("the node votes again", || cluster.node(OLD).has_heard()).await;
    cluster.until_equal().await;

    let away = cluster.kill(AWAY).await;
    cluster.must(0, cluster.entry("kept")).await;
    let index = cluster.node(0).status().head.index;
    let old = cluster.running(OLD).id;
    let seen = |cluster: &Cluster| {
        let peers = cluster.node(WITNESS).status().peers;
        peers
            .iter()
            .any(|peer| peer.node == old && peer.signed.is_some_and(|signed| signed >= index))
    };
    until("the witness has a head that the node signed", || seen(cluster)).await;
    // The witness remembers the heads after a restart.
    let witness = stop(cluster, WITNESS).await;
    let first = cluster.kill(0).await;
    let gone = stop(cluster, OLD).await;
    exchange(cluster, &gone, &before);
    cluster.revive(WITNESS, witness).await;
    cluster.revive(AWAY, away).await;
    cluster.revive(OLD, gone).await;
    (first, gone, before)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn node_with_an_old_disk_halts() {
    let mut cluster = Cluster::of(3).await;
    let (first, gone, newer) = restart_with_old_disk(&mut cluster).await;
    until("the node has detected its old disk", || {
        matches!(cluster.node(OLD).ended(), Some(Ended::RolledBack { .. }))
    })
    .await;
    assert!(!cluster.node(OLD).has_heard(), "a node with an old disk must not vote");
    let why = cluster.node(OLD).stopped().await;
    assert!(why.contains("is an old copy") && why.contains("verbund node add"), "{why}");
    cluster.kill(OLD).await;
    // It halts at each start.
    cluster.revive(OLD, gone).await;
    until("the node has detected its old disk again", || {
        matches!(cluster.node(OLD).ended(), Some(Ended::RolledBack { .. }))
    })
    .await;
    stop(&mut cluster, OLD).await;
    assert!(cluster.node(AWAY).status().role != Role::Leader, "a single voter must not lead");

    // The first node has the acknowledged entry.
    cluster.revive(0, first).await;
    cluster.must(AWAY, cluster.entry("after")).await;
    assert!(entry_exists(&cluster.node(AWAY).read().await.unwrap(), "kept"));
    // Control: with its newer disk the node takes part.
    exchange(&cluster, &gone, &newer);
    cluster.revive(OLD, gone).await;
    until("the node votes", || cluster.node(OLD).has_heard()).await;
    cluster.must(OLD, cluster.entry("more")).await;
    cluster.until_equal().await;
    assert!(cluster.all().all(|running| running.alarms().is_empty()));
}

#[tokio::test(flavor = "multi_thread")]
async fn control_old_disk_loses_writes_without_the_check() {
    let mut cluster = Cluster::of(3).await;
    cluster.undefended = [Defence::Recall].into();
    restart_with_old_disk(&mut cluster).await;
    until("both nodes accept peers", || {
        cluster.node(OLD).has_heard() && cluster.node(AWAY).has_heard()
    })
    .await;
    cluster.kill(WITNESS).await;
    let leads = |node: usize| cluster.node(node).status().role == Role::Leader;
    until("the two nodes elect a leader", || leads(OLD) || leads(AWAY)).await;
    let leader = if leads(OLD) { OLD } else { AWAY };
    assert!(
        !entry_exists(&cluster.node(leader).read().await.unwrap(), "kept"),
        "VOID: no write was lost"
    );
}
