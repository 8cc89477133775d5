//! Normal operation of a federation: writes, reads, restarts, joining and leaving, snapshots,
//! checkpoints, full disks.

mod checkpoints;
mod full_disks;

use verbund_machine::State;
use verbund_model::resource::{Action, LeaveStep, NodeStanding};
use verbund_model::view::{Change, Kind};
use verbund_model::{Accepted, Command, NodeId, Outcome, Refusal};
use verbund_node::{Role, SubmitError, Timing};
use verbund_store::{LogId, LogRecord, Store, StoreOptions};

use crate::kit::{Cluster, Gone, Running, quick, until};

pub fn entry_exists(state: &State, name: &str) -> bool {
    state.get(Kind::CatalogueEntry, name).is_some()
}

#[tokio::test(flavor = "multi_thread")]
async fn write_at_one_node_is_readable_at_every_node() {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let followers: Vec<usize> = (0..3).filter(|i| *i != leader).collect();
    let [writer, reader] = followers[..] else { panic!("there must be two followers") };

    for i in 0..20 {
        let name = format!("entry-{i}");
        let submitted = cluster.node(writer).submit(cluster.entry(&name)).await.unwrap();
        assert!(
            matches!(submitted.outcome, Outcome::Accepted(Accepted::Changed { .. })),
            "{:?}",
            submitted.outcome
        );
        // The writer's own node sees its write without a linearizable read.
        assert!(entry_exists(&cluster.node(writer).read_stale().0, &name));
        assert!(entry_exists(&cluster.node(reader).read().await.unwrap(), &name));
        assert!(entry_exists(&cluster.node(leader).read().await.unwrap(), &name));
    }

    let vouched = cluster.node(leader).counts().reads_vouched;
    assert!(
        vouched > 0,
        "leader and reader are in every majority of three, so some reads must need no other node"
    );
    cluster.until_equal().await;
    assert_eq!(cluster.node(leader).status().role, Role::Leader);
    assert!(cluster.all().all(|running| running.alarms().is_empty()));

    // The same bytes take effect only once, even if they are submitted at different nodes.
    let envelope = cluster.entry("twice");
    let first = cluster.node(writer).submit(envelope.clone()).await.unwrap();
    let second = cluster.node(reader).submit(envelope).await.unwrap();
    assert_eq!(first.outcome, second.outcome);
    assert!(second.index > first.index);
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_envelopes_never_reach_the_log() {
    let cluster = Cluster::of(1).await;
    let last = cluster.node(0).status().last;
    let stranger = crate::kit::Author::stranger(&cluster);
    let error =
        cluster.node(0).submit(stranger.envelope(Command::OpenSession {})).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(Refusal::UnknownKey { .. })), "{error}");
    let mut forged = cluster.entry("forged").to_vec();
    let end = forged.len() - 1;
    forged[end] ^= 1;
    let error = cluster.node(0).submit(forged).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(Refusal::BadSignature { .. })), "{error}");
    let error = cluster.node(0).submit(&b"hello"[..]).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(Refusal::Malformed { .. })), "{error}");
    assert_eq!(cluster.node(0).status().last, last, "the log must not grow");
    assert_eq!(cluster.node(0).counts().refused_at_edge, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_follower_catches_up_from_the_log() {
    let mut cluster = Cluster::of(3).await;
    let victim = cluster.follower().await;
    cluster.must(victim, cluster.entry("before")).await;
    let gone = cluster.kill(victim).await;
    let other = cluster.leader().await;
    for i in 0..50 {
        cluster.must(other, cluster.entry(&format!("while-{i}"))).await;
    }
    cluster.revive(victim, gone).await;
    until("the restarted node has all entries", || {
        entry_exists(&cluster.node(victim).read_stale().0, "while-49")
    })
    .await;
    assert!(entry_exists(&cluster.node(victim).read().await.unwrap(), "before"));
    cluster.must(victim, cluster.entry("after")).await;
    cluster.until_equal().await;
    assert_eq!(cluster.node(victim).counts().snapshots_installed, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_continue_after_the_leader_is_killed() {
    let mut cluster = Cluster::of(3).await;
    let victim = cluster.leader().await;
    cluster.must(victim, cluster.entry("before")).await;
    let gone = cluster.kill(victim).await;
    let leader = cluster.leader().await;
    assert_ne!(leader, victim);
    cluster.must(leader, cluster.entry("after")).await;
    cluster.revive(victim, gone).await;
    until("the restarted node has caught up", || {
        entry_exists(&cluster.node(victim).read_stale().0, "after")
    })
    .await;
    assert!(entry_exists(&cluster.node(victim).read_stale().0, "before"));
    cluster.until_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn federation_recovers_after_all_nodes_are_killed() {
    let mut cluster = Cluster::of(3).await;
    cluster.must(0, cluster.entry("kept")).await;
    let head = cluster.node(0).status().head;

    let mut gone = Vec::new();
    for index in 0..3 {
        gone.push(cluster.kill(index).await);
    }
    for (index, gone) in gone.into_iter().enumerate() {
        cluster.revive(index, gone).await;
    }

    cluster.must(0, cluster.entry("more")).await;
    cluster.until_equal().await;

    for index in 0..3 {
        let state = cluster.node(index).read().await.unwrap();
        assert!(entry_exists(&state, "kept") && entry_exists(&state, "more"));
        assert!(state.head().index > head.index);
        assert_eq!(state.recompute_hash(), state.head().state);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn follower_behind_the_purged_log_gets_a_snapshot() {
    let timing = Timing { snapshot_entries: 200, kept_entries: 20, ..quick() };
    let mut cluster = Cluster::found_with(timing).await;
    cluster.admit().await;
    cluster.admit().await;
    cluster.until_voters(3).await;

    let victim = cluster.follower().await;
    let gone = cluster.kill(victim).await;
    let writer = cluster.leader().await;
    for i in 0..600 {
        cluster.must(writer, cluster.entry_of(&format!("entry-{i}"), 500)).await;
    }
    until("the log was purged", || cluster.node(writer).status().purged.is_some_and(|at| at > 300))
        .await;

    cluster.revive(victim, gone).await;
    until("the restarted node has caught up", || {
        entry_exists(&cluster.node(victim).read_stale().0, "entry-599")
    })
    .await;
    assert!(
        cluster.node(victim).counts().snapshots_installed > 0,
        "the node must have received a snapshot"
    );
    cluster.must(victim, cluster.entry("after")).await;
    cluster.until_equal().await;

    // A peer has the audit records that the snapshot skipped.
    let missing = cluster.node(victim).archive().missing();
    let gap = missing.first().expect("the snapshot left a gap").clone();
    let from = cluster.running(writer).id;
    let records =
        cluster.node(victim).fetch_records(from, gap.start, gap.end - 1).await.unwrap().unwrap();
    assert_eq!(records.len() as u64, gap.end - gap.start);

    // The node also restarts from its own snapshot.
    let gone = cluster.kill(victim).await;
    cluster.revive(victim, gone).await;
    until("the restarted node has its state", || {
        entry_exists(&cluster.node(victim).read_stale().0, "after")
    })
    .await;
    cluster.until_equal().await;
}

/// A process can stop after it received a snapshot and before it removed the log entries that the
/// snapshot replaces.
#[tokio::test(flavor = "multi_thread")]
async fn log_that_contradicts_the_image_is_discarded() {
    let mut cluster = Cluster::of(1).await;
    let replaced = cluster.node(0).status();

    let gone = cluster.kill(0).await;
    cluster.revive(0, gone).await;
    cluster.must(0, cluster.entry("in-the-image")).await;
    assert!(cluster.node(0).status().term > replaced.term);

    cluster.node(0).shutdown().await.unwrap();
    let written = cluster.node(0).read_stale().0.applied();
    let gone = cluster.kill(0).await;

    let store =
        Store::open(&cluster.dir(gone.0, gone.1), cluster.header(gone.0), StoreOptions::default())
            .unwrap();
    let last = replaced.last.unwrap();
    store.log().truncate_after(Some(last)).unwrap();
    let old = |index| LogId { term: replaced.term, node: written.node, index };
    let blank = |index| LogRecord { id: old(index), payload: vec![1].into() };
    store
        .log()
        .append((last + 1..written.index + 50).map(blank).collect(), Box::new(|_| {}))
        .unwrap();
    store.log().save_committed(old(last)).unwrap();
    store.close().unwrap();

    cluster.revive(0, gone).await;
    cluster.must(0, cluster.entry("after")).await;
    let state = cluster.node(0).read().await.unwrap();
    assert!(entry_exists(&state, "in-the-image") && entry_exists(&state, "after"));
}

#[tokio::test(flavor = "multi_thread")]
async fn joiner_gets_a_snapshot_and_becomes_a_voter() {
    let timing = Timing { snapshot_entries: 100, kept_entries: 10, ..quick() };
    let mut cluster = Cluster::found_with(timing).await;
    for i in 0..300 {
        cluster.must(0, cluster.entry(&format!("entry-{i}"))).await;
    }
    until("the log was purged", || cluster.node(0).status().purged.is_some_and(|at| at > 100))
        .await;

    let second = cluster.admit().await;
    // With only two organisations, there is one voter. So the second site is a learner.
    until("the second node is a learner", || {
        let status = cluster.node(second).status();
        status.role == Role::Learner && status.learners.contains(&cluster.running(second).id)
    })
    .await;
    until("the learner has the state", || {
        entry_exists(&cluster.node(second).read_stale().0, "entry-299")
    })
    .await;
    assert!(
        cluster.node(second).counts().snapshots_installed > 0,
        "the learner must have received a snapshot"
    );

    let third = cluster.admit().await;
    cluster.until_voters(3).await;
    cluster.must(third, cluster.entry("by-the-third")).await;
    assert!(entry_exists(&cluster.node(second).read().await.unwrap(), "by-the-third"));
    cluster.until_equal().await;
    assert!(cluster.all().all(|running| running.alarms().is_empty()), "no node may raise an alarm");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn joiner_catches_up_under_heavy_writes() {
    let timing = Timing { snapshot_entries: 50, kept_entries: 10, ..quick() };
    let mut cluster = Cluster::found_with(timing).await;
    for i in 0..400 {
        cluster.must(0, cluster.entry(&format!("entry-{i}"))).await;
    }
    until("the log was purged", || cluster.node(0).status().purged.is_some_and(|at| at > 100))
        .await;
    cluster.node(0).tamper().delay_snapshots(600);
    let joiner = cluster.admit().await;
    let mut written = 0;
    let applied = |cluster: &Cluster, node| cluster.node(node).read_stale().0.applied().index;
    while applied(&cluster, joiner) + 50 < applied(&cluster, 0) {
        assert!(written < 3_000, "the joiner never catches up");
        cluster.must(0, cluster.entry(&format!("later-{written}"))).await;
        written += 1;
    }
    assert_eq!(cluster.node(joiner).counts().snapshots_installed, 1, "one snapshot must be enough");
    cluster.until_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn interrupted_snapshot_resumes() {
    let timing = Timing { snapshot_entries: 50, kept_entries: 10, ..quick() };
    let mut cluster = Cluster::found_with(timing).await;
    for i in 0..400 {
        cluster.must(0, cluster.entry_of(&format!("entry-{i}"), 60_000)).await;
    }
    until("the log was purged", || cluster.node(0).status().purged.is_some_and(|at| at > 100))
        .await;

    // Break the connection after more messages than the buffers on the way to a peer hold.
    cluster.node(0).tamper().break_snapshots(Some(16));
    let joiner = cluster.admit().await;
    let resumptions =
        || cluster.node(0).tamper().snapshot_offsets().iter().filter(|offset| **offset > 0).count();
    until("the transfer was resumed several times", || resumptions() > 1).await;
    cluster.must(0, cluster.entry("meanwhile")).await;
    until("the joiner has the state", || {
        entry_exists(&cluster.node(joiner).read_stale().0, "entry-399")
    })
    .await;

    let offsets = cluster.node(0).tamper().snapshot_offsets();
    // If the connection breaks before any data arrived, the transfer starts from the beginning.
    let resumed = offsets.iter().position(|offset| *offset > 0).unwrap();
    assert!(
        offsets[resumed..].is_sorted_by(|one, next| one < next),
        "each transfer must resume further on: {offsets:?}"
    );
    assert_eq!(cluster.node(joiner).counts().snapshots_installed, 1);
    cluster.until_equal().await;
}

/// Stops one of three nodes, admits two sites, and makes one of them the leader. Returns the
/// stopped node, which does not know the leader.
async fn with_unknown_leader() -> (Cluster, usize, Gone) {
    let mut cluster = Cluster::of(3).await;
    let victim = cluster.follower().await;
    let gone = cluster.kill(victim).await;
    admit_a_leader(&mut cluster, 5).await;
    (cluster, victim, gone)
}

/// Admits two sites, waits for this number of voters, and makes one of the two the leader.
async fn admit_a_leader(cluster: &mut Cluster, voters: usize) {
    let new = [cluster.admit().await, cluster.admit().await];
    cluster.until_voters(voters).await;

    let mut leader = cluster.leader().await;
    while !new.contains(&leader) {
        let wanted = cluster.node(new[0]).id();
        cluster.node(leader).transfer_leader(wanted).await;
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        leader = cluster.leader().await;
    }
    cluster.must(leader, cluster.entry("meanwhile")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn joiner_follows_a_leader_admitted_after_it() {
    for listens in [true, false] {
        let mut cluster = Cluster::of(1).await;
        let late =
            cluster.admit_late(listens, async |cluster| admit_a_leader(cluster, 3).await).await;

        until("the joiner has the entry", || {
            entry_exists(&cluster.node(late).read_stale().0, "meanwhile")
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn returning_node_follows_a_leader_admitted_meanwhile() {
    let (mut cluster, victim, gone) = with_unknown_leader().await;
    let leader = cluster.leader().await;
    cluster.revive(victim, gone).await;
    until("the returning node has the entry", || {
        entry_exists(&cluster.node(victim).read_stale().0, "meanwhile")
    })
    .await;
    assert_eq!(cluster.leader().await, leader, "the leader must not have changed");
    cluster.until_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn returning_node_asks_another_peer_for_missed_members() {
    let (mut cluster, victim, gone) = with_unknown_leader().await;
    // The returning node knows two peers. A search for the newest change of members always finds
    // the one with the greater id, because both know the same change.
    let known = (0..3).filter(|index| *index != victim);
    let refusing = known.max_by_key(|index| cluster.running(*index).id).unwrap();
    cluster.node(refusing).tamper().hide_members();
    cluster.revive(victim, gone).await;
    until("the returning node has the entry", || {
        entry_exists(&cluster.node(victim).read_stale().0, "meanwhile")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn joiner_gets_the_log_after_a_voter_was_replaced() {
    let mut cluster = Cluster::of(3).await;
    let victim = (0..3).rev().find(|i| cluster.running(*i).id != NodeId::mint(0, 1)).unwrap();
    let lost = cluster.running(victim).id;
    let _gone = cluster.kill(victim).await;
    let leader = cluster.leader().await;

    // The leader probes a new follower's log from the middle, at a multiple of eight. Place the
    // change of voters there, right after its basis, which the new follower cannot have applied.
    let last = |cluster: &Cluster| cluster.node(leader).status().last.unwrap();
    let mut written = 0;
    while last(&cluster) % 8 != 6 {
        written += 1;
        cluster.must(leader, cluster.entry(&format!("entry-{written}"))).await;
    }

    let change = last(&cluster) + 2;
    let replace = Command::Propose { action: Action::ReplaceVoter { lost } };
    cluster.must(0, cluster.coordinator.envelope(replace)).await;
    cluster.until_voters(1).await;
    while last(&cluster) < 2 * change {
        written += 1;
        cluster.must(leader, cluster.entry(&format!("entry-{written}"))).await;
    }

    let new = cluster.admit().await;
    let leader = cluster.leader().await;
    cluster.must(leader, cluster.entry("after")).await;
    until("the new node has the entry", || {
        entry_exists(&cluster.node(new).read_stale().0, "after")
    })
    .await;
}

/// A restarted leader announces no commit until a majority has its own first entry. That entry
/// follows a change of members, which the follower can only check after it has applied the basis.
#[tokio::test(flavor = "multi_thread")]
async fn restarted_leader_gets_a_change_of_members_past_a_follower() {
    let mut cluster = Cluster::of(3).await;
    let behind = cluster.follower().await;
    let returns = cluster.kill(behind).await;
    let (leader, other) = (cluster.leader().await, cluster.follower().await);

    cluster.must(leader, cluster.entry("basis")).await;
    let status = cluster.node(leader).status();
    let voters = status.voters[0].iter().copied().collect();
    let limit = std::time::Duration::from_secs(20);
    assert!(cluster.node(leader).force_members(voters, status.head.index, limit).await);

    let _lost = cluster.kill(other).await;
    let restarts = cluster.kill(leader).await;
    cluster.revive(leader, restarts).await;
    cluster.revive(behind, returns).await;

    until("the follower has the entry", || {
        entry_exists(&cluster.node(behind).read_stale().0, "basis")
    })
    .await;
    cluster.must(behind, cluster.entry("after")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_node_cannot_return() {
    let mut cluster = Cluster::of(3).await;
    let victim = (0..3).rev().find(|i| cluster.running(*i).id != NodeId::mint(0, 1)).unwrap();
    let lost = cluster.running(victim).id;
    let gone = cluster.kill(victim).await;
    cluster.leader().await;

    let replace = Command::Propose { action: Action::ReplaceVoter { lost } };
    cluster.must(0, cluster.coordinator.envelope(replace)).await;
    until("the replaced node is no longer a member", || {
        cluster.all().all(|running| {
            let status = running.node.status();
            !status.voters.iter().flatten().any(|node| *node == lost)
                && !status.learners.contains(&lost)
        })
    })
    .await;
    let state = cluster.node(0).read().await.unwrap();
    assert_eq!(state.node(&lost).unwrap().value.standing, NodeStanding::Removed);

    // It returns with its disk and its certificate, and all nodes refuse it.
    cluster.revive(victim, gone).await;
    let before = cluster.node(0).status();
    let (code, _) = cluster.node(victim).call_as(NodeId::mint(0, 1), lost).await;
    assert_ne!(code, verbund_node::tamper::Code::Ok);
    assert_eq!(
        cluster.node(0).status().term,
        before.term,
        "a removed node must not cause an election"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_reports_each_change_once() {
    let cluster = Cluster::of(1).await;
    let node = cluster.node(0);
    let start = node.status().head.index;
    let mut watch = node.watch(start).unwrap();

    for i in 0..5 {
        cluster.must(0, cluster.entry(&format!("entry-{i}"))).await;
    }

    let mut seen = Vec::new();
    while seen.len() < 5 {
        seen.extend(watch.next().await.unwrap().unwrap().iter().map(|event| event.render()));
    }
    let names: Vec<_> = seen.iter().map(|event| event.resource.metadata.name.clone()).collect();
    assert_eq!(names, ["entry-0", "entry-1", "entry-2", "entry-3", "entry-4"]);
    assert!(seen.iter().all(|event| event.change == Change::Created));

    // A watch that resumes after the third event gets the fourth and the fifth.
    let mut resumed = node.watch(seen[2].index).unwrap();
    let again: Vec<_> =
        resumed.next().await.unwrap().unwrap().iter().map(|event| event.render()).collect();
    assert_eq!(again, seen[3..]);
    assert!(node.watch(0).is_ok());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn minority_serves_only_stale_reads() {
    let mut cluster = Cluster::of(3).await;
    cluster.must(0, cluster.entry("known")).await;
    cluster.until_equal().await;
    let left = cluster.follower().await;
    for index in (0..3).filter(|i| *i != left) {
        cluster.kill(index).await;
    }
    let node = cluster.node(left);
    assert!(node.read().await.is_err());
    assert!(node.submit(cluster.entry("unknown")).await.is_err());
    let (state, age) = node.read_stale();
    assert!(entry_exists(&state, "known"));
    assert!(age.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn stopping_leader_hands_over() {
    let mut cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let term = cluster.node(leader).status().term;
    let running = cluster.nodes[leader].take().unwrap();
    running.node.shutdown().await.unwrap();
    let next = cluster.leader().await;
    assert_ne!(next, leader);
    assert_eq!(
        cluster.node(next).status().term,
        term + 1,
        "the handover must need only one election"
    );
    cluster.must(next, cluster.entry("after")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_that_loses_its_vote_hands_over() {
    let cluster = Cluster::of(3).await;
    let (founder, site) = (cluster.running(0).id, &cluster.sites[0]);
    while cluster.leader().await != 0 {
        cluster.node(cluster.leader().await).transfer_leader(founder).await;
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }

    let (organisation, site) = (site.organisation.clone(), Some(site.domain.site.clone()));
    cluster
        .must(
            0,
            cluster.admin.envelope(Command::Leave { organisation, site, step: LeaveStep::Begin }),
        )
        .await;

    until("a voter leads", || {
        cluster.node(0).status().leader.is_some_and(|leader| leader != founder)
    })
    .await;
    cluster.must(0, cluster.entry("after")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn site_without_inbound_connections_can_lead() {
    let mut cluster = Cluster::of(1).await;
    cluster.admit().await;
    let silent = cluster.admit_silent().await;
    cluster.until_voters(3).await;

    assert_eq!(cluster.running(silent).address, None);
    let state = cluster.node(0).read().await.unwrap();
    let routes =
        verbund_node::routes_of(&state, cluster.running(0).id, &std::collections::BTreeSet::new());
    assert!(
        routes[&cluster.running(silent).id].addresses.is_empty(),
        "the address of its API must not be dialled"
    );
    cluster.must(silent, cluster.entry("from-within")).await;
    assert!(entry_exists(&cluster.node(0).read().await.unwrap(), "from-within"));

    // It can also lead: followers answer on connections that it opened.
    let leader = cluster.leader().await;
    cluster.node(leader).transfer_leader(cluster.running(silent).id).await;
    until("the node without an address leads", || {
        cluster.node(silent).status().role == Role::Leader
    })
    .await;
    cluster.must(0, cluster.entry("through-it")).await;
    assert!(entry_exists(&cluster.node(1).read().await.unwrap(), "through-it"));

    // Others can lead again as well, because it keeps connections open on which they call it.
    let other = cluster.running(0).id;
    cluster.node(silent).transfer_leader(other).await;
    until("the founder leads", || cluster.node(0).status().role == Role::Leader).await;
    cluster.must(silent, cluster.entry("and-back")).await;
    cluster.until_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn panic_in_a_background_task_stops_the_node() {
    let cluster = Cluster::of(1).await;
    cluster.node(0).panic_in_background();
    let why = tokio::time::timeout(crate::kit::TIMEOUT, cluster.node(0).stopped()).await.unwrap();
    assert!(why.contains("\"a test\" panicked"), "{why}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn all_nodes_report_a_lagging_voter() {
    let cluster = Cluster::of(3).await;
    let (leader, deaf) = (cluster.leader().await, cluster.follower().await);
    cluster.until_equal().await;
    let id = cluster.running(deaf).id;
    let lags = |by: usize| {
        let peers = cluster.node(by).status().peers;
        peers.iter().any(|peer| peer.node == id && peer.lags_since.is_some())
    };
    let others = || (0..3).filter(|node| *node != deaf);
    // The node answers, but does not accept entries.
    cluster.running(deaf).free.store(1000, std::sync::atomic::Ordering::SeqCst);
    until("the lagging node has the alarm", || cluster.running(deaf).has_alarm("low-disk")).await;
    cluster.must(leader, cluster.entry("missed")).await;
    until("the other nodes report the lagging voter", || others().all(&lags)).await;
    cluster.running(deaf).free.store(u64::MAX, std::sync::atomic::Ordering::SeqCst);
    until("the other nodes no longer report the voter", || !others().any(&lags)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_that_misses_heartbeats_lags_without_a_write() {
    let cluster = Cluster::of(3).await;
    let deaf = cluster.follower().await;
    cluster.until_equal().await;
    let lagging = |by: usize| -> Vec<NodeId> {
        let peers = cluster.node(by).status().peers;
        peers.iter().filter(|peer| peer.lags_since.is_some()).map(|peer| peer.node).collect()
    };
    let others = || (0..3).filter(|node| *node != deaf);

    cluster.node(deaf).tamper().ignore_leader(true);
    let id = cluster.running(deaf).id;
    until("the other nodes report only this voter", || others().all(|by| lagging(by) == [id]))
        .await;

    cluster.node(deaf).tamper().ignore_leader(false);
    until("no node reports a voter", || (0..3).all(|by| lagging(by).is_empty())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_clients_at_all_nodes_succeed() {
    let cluster = std::sync::Arc::new(Cluster::of(3).await);
    let tasks = (0..3).flat_map(|node| (0..20).map(move |writer| (node, writer)));

    let tasks: Vec<_> = tasks
        .map(|(node, writer)| {
            let cluster = cluster.clone();
            tokio::spawn(async move {
                for i in 0..10 {
                    let name = format!("entry-{node}-{writer}-{i}");
                    let submitted = cluster.node(node).submit(cluster.entry(&name)).await.unwrap();
                    assert!(
                        matches!(submitted.outcome, Outcome::Accepted(_)),
                        "{:?}",
                        submitted.outcome
                    );
                    assert!(entry_exists(
                        &cluster.node((node + 1) % 3).read().await.unwrap(),
                        &name
                    ));
                }
            })
        })
        .collect();
    for task in tasks {
        task.await.unwrap();
    }

    cluster.until_equal().await;
    assert_eq!(cluster.node(0).read_stale().0.catalogue().count(), 600);
    for running in cluster.all() {
        let counts = running.node.counts();
        assert!(counts.signatures_checked < counts.signatures_asked, "{counts:?}");
        assert!(
            counts.read_rounds < counts.reads || counts.reads == 0,
            "concurrent reads must share rounds: {counts:?}"
        );
    }
}
