//! Stores restored from a backup. Under a new id, a backup only saves transfers. Under the old id,
//! the node does not take part until it founds the next federation generation.

use std::time::Duration;

use verbund_machine::{AuditRecord, State};
use verbund_model::resource::{DirectiveAction, UserRole};
use verbund_model::{Command, NodeId, UserId};
use verbund_node::tamper::Defence;
use verbund_node::{Ended, NodeHandle, NotTaken, RestoreAs, Restoring, Role};

use crate::kit::{Cluster, until};
use crate::life::entry_exists;
use crate::recovery::{ends, recovery, sign};

struct Backup {
    state: State,
    records: Vec<AuditRecord>,
}

impl Backup {
    fn of(node: &NodeHandle) -> Self {
        let state = (*node.read_stale().0).clone();
        let records = node.archive().read(0..state.applied().index + 1).unwrap();
        let records =
            records.map(|record| AuditRecord::from_bytes(&record.unwrap().1).unwrap()).collect();
        Self { state, records }
    }

    fn restore(&self, cluster: &Cluster, id: NodeId, site: usize, node: RestoreAs) {
        let dir = cluster.dir(id, site);
        if dir.exists() {
            std::fs::rename(&dir, dir.with_extension("gone")).unwrap();
        }
        let mut restoring = Restoring::begin(&dir, cluster.header(id), node).unwrap();
        self.records.iter().for_each(|record| restoring.record(record).unwrap());
        restoring.finish(&self.state).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_node_votes_only_after_founding_a_generation() {
    let mut cluster = Cluster::of(3).await;
    cluster.must(0, cluster.entry("kept")).await;
    cluster.until_equal().await;
    let backup = Backup::of(cluster.node(2));
    cluster.must(0, cluster.entry("later")).await;
    cluster.until_equal().await;
    let (index, restored) = (cluster.node(0).status().head.index, cluster.running(1).id);
    let seen = |cluster: &Cluster| {
        let peers = cluster.node(0).status().peers;
        peers
            .iter()
            .any(|peer| peer.node == restored && peer.signed.is_some_and(|signed| signed >= index))
    };
    until("another node has a head that the node signed", || seen(&cluster)).await;
    cluster.node(0).shutdown().await.unwrap();
    let mut gone = Vec::new();
    for node in 0..3 {
        gone.push(cluster.kill(node).await);
    }

    // Two of three voters run, but one of them was restored, so there is no leader.
    backup.restore(&cluster, gone[1].0, gone[1].1, RestoreAs::Survivor);
    cluster.revive(1, gone[1]).await;
    cluster.revive(0, gone[0]).await;
    until("the other node takes part in elections", || cluster.node(0).has_heard()).await;
    for _ in 0..60 {
        assert!(cluster.node(1).is_restored() && !cluster.node(1).has_heard());
        assert!(
            cluster.all().all(|running| running.node.status().role != Role::Leader),
            "a single voter must not lead"
        );
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    cluster.kill(0).await;

    // Peers have sent the node the newest head that it signed before. The operator must confirm
    // that loss before the node can found a generation.
    let ends = ends(&cluster, &[1]).await;
    assert_eq!(ends[0].end.index, backup.state.applied().index);
    let (mut directive, signed) = recovery(&cluster, restored, &ends, &[0, 2], None);
    let file = verbund_identity::directive::to_file;
    let refused = cluster.node(1).take_directive(&file(&signed)).await;
    assert!(
        matches!(&refused, Err(NotTaken::NotRecovered { why }) if why.contains("states the loss")),
        "{refused:?}"
    );
    let told = cluster.node(1).members_at_end().await.unwrap().1;
    let DirectiveAction::Recover(order) = &mut directive.order else {
        panic!("the directive is not a recovery")
    };
    order.absent[0].seen = told.get(&restored).copied();
    assert!(order.absent[0].seen >= Some(index), "{told:?}");
    cluster.node(1).take_directive(&file(&sign(&cluster, &directive))).await.unwrap();
    assert!(matches!(cluster.node(1).ended(), Some(Ended::Survives { .. })));
    let survivor = cluster.kill(1).await;
    cluster.found_next_generation(1, survivor).await;
    until("the founder leads", || cluster.node(1).status().role == Role::Leader).await;
    assert!(!cluster.node(1).is_restored(), "the founder must no longer count as restored");
    let state = cluster.node(1).read().await.unwrap();
    assert_eq!(state.federation().value.generation, 1);
    assert!(entry_exists(&state, "kept") && !entry_exists(&state, "later"));
    cluster.admin.sign_for_generation(1);
    cluster.must(1, cluster.entry("after")).await;
    assert!(cluster.node(1).archive().missing().is_empty(), "the audit log must be complete");

    // Another site returns with a backup of the new generation. While the leader searches for the
    // end of that site's log, it sends the founding entry again. The new node has this entry only
    // in its snapshot.
    cluster.must(1, cluster.admin.envelope(operate(&cluster))).await;
    let backup = Backup::of(cluster.node(1));
    let prepare = |cluster: &Cluster, id| backup.restore(cluster, id, 0, RestoreAs::NewNode);
    let back = cluster.add_node_over(1, 0, prepare).await;
    until("the new node has caught up", || {
        cluster.node(back).status().head.index > backup.state.applied().index
    })
    .await;
    cluster.until_equal().await;
    assert!(cluster.all().all(|running| running.alarms().is_empty()));
}

/// Returns the command that lets the administrator operate the nodes of the first site.
fn operate(cluster: &Cluster) -> Command {
    Command::BindRole {
        organisation: cluster.sites[0].organisation.clone(),
        user: UserId::new("admin").unwrap(),
        role: UserRole::Plattformbetreiber,
        sites: std::collections::BTreeSet::new(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn control_unmarked_restore_votes_under_the_old_id() {
    let mut cluster = Cluster::of(3).await;
    cluster.undefended = [Defence::Recall].into();
    cluster.until_equal().await;
    let backup = Backup::of(cluster.node(2));
    let mut gone = Vec::new();
    for node in 0..3 {
        gone.push(cluster.kill(node).await);
    }
    backup.restore(&cluster, gone[1].0, gone[1].1, RestoreAs::NewNode);
    cluster.revive(1, gone[1]).await;
    cluster.revive(0, gone[0]).await;
    until("a node leads", || {
        cluster.all().any(|running| running.node.status().role == Role::Leader)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn new_node_continues_from_the_backup() {
    let mut cluster = Cluster::of(1).await;
    cluster.must(0, cluster.admin.envelope(operate(&cluster))).await;
    for number in 0..20 {
        cluster.must(0, cluster.entry(&format!("entry-{number}"))).await;
    }
    let backup = Backup::of(cluster.node(0));
    cluster.must(0, cluster.entry("later")).await;
    let prepare = |cluster: &Cluster, id| backup.restore(cluster, id, 0, RestoreAs::NewNode);
    let new = cluster.add_node_over(0, 0, prepare).await;
    until("the new node has the later entry", || {
        entry_exists(&cluster.node(new).read_stale().0, "later")
    })
    .await;
    assert!(entry_exists(&cluster.node(new).read_stale().0, "entry-0"));
    let counts = cluster.node(new).counts();
    assert!(counts.entries_applied < 20 && counts.snapshots_installed == 0, "{counts:?}");
    assert!(cluster.node(new).archive().missing().is_empty());
    cluster.until_equal().await;
    assert!(
        !cluster.node(new).is_restored()
            && cluster.all().all(|running| running.alarms().is_empty())
    );
}
