//! Attacks by a hostile member. Each defence has a control: the same attack succeeds while the
//! defence is off.

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_identity::Subject;
use verbund_model::{FederationId, Hash, NodeId, Outcome, Refusal, UserId};
use verbund_node::tamper::{Code, Defence, call_raft};
use verbund_node::{KeptAlarms, SubmitError};
use verbund_samples::Site;
use verbund_tls::{LiveIdentity, PeerConnections, PeerConnectionsSettings, Route, TlsCredentials};

use crate::kit::{Cluster, Running, issue_identity, until};
use crate::life::entry_exists;

/// Returns an envelope with an invalid signature.
fn forged(cluster: &Cluster, name: &str) -> Vec<u8> {
    let mut envelope = cluster.entry(name).to_vec();
    let end = envelope.len() - 1;
    envelope[end] ^= 1;
    envelope
}

#[tokio::test(flavor = "multi_thread")]
async fn all_nodes_refuse_a_forged_envelope() {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let submitted = cluster.node(leader).forge(forged(&cluster, "forged")).await.unwrap();
    assert!(
        matches!(submitted.outcome, Outcome::Refused(Refusal::BadSignature { .. })),
        "{:?}",
        submitted.outcome
    );
    until("all nodes have the alarm", || {
        cluster.all().all(|running| running.has_alarm("unauthorised-entry"))
    })
    .await;
    cluster.until_equal().await;
    for running in cluster.all() {
        let state = running.node.read().await.unwrap();
        assert!(!entry_exists(&state, "forged"));
        assert!(!running.has_alarm("fork"), "all nodes have the same state hash");
        assert_eq!(running.node.counts().refused_by_apply, 1);
    }
    // Control: a valid signature is accepted in the same way.
    let submitted = cluster.node(leader).forge(cluster.entry("true").to_vec()).await.unwrap();
    assert!(matches!(submitted.outcome, Outcome::Accepted(_)));
    assert!(entry_exists(&cluster.node(leader).read().await.unwrap(), "true"));
}

/// The leader of three voters proposes itself as the only voter. Returns the cluster, the leader,
/// and whether that was committed.
async fn propose_sole_voter(defended: bool) -> (Cluster, usize, bool) {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let me = BTreeSet::from([cluster.running(leader).id]);
    cluster.must(leader, cluster.entry("before")).await;
    cluster.until_equal().await;
    if !defended {
        cluster.all().for_each(|running| running.node.tamper().switch_off(Defence::Membership));
    }
    let basis = cluster.node(leader).status().head.index;
    let done = cluster.node(leader).force_members(me, basis, Duration::from_secs(4)).await;
    (cluster, leader, done)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn followers_reject_a_forged_membership() {
    let (mut cluster, leader, done) = propose_sole_voter(true).await;

    assert!(!done, "followers must reject the membership");
    let followers: Vec<usize> = (0..3).filter(|i| *i != leader).collect();
    for follower in &followers {
        until("the follower has the alarm", || {
            cluster.running(*follower).has_alarm("forged-membership")
        })
        .await;
        let alarms = cluster.node(*follower).alarms();
        let named = format!("node {}", cluster.running(leader).id);
        assert!(
            alarms.iter().any(|raised| raised.alarm.to_string().contains(&named)),
            "the alarm must name the leader"
        );
    }

    // Without the hostile leader the federation continues, and no acknowledged write is lost.
    cluster.kill(leader).await;
    let next = cluster.leader().await;
    cluster.must(next, cluster.entry("after")).await;
    for follower in followers {
        let state = cluster.node(follower).read().await.unwrap();
        assert!(entry_exists(&state, "before") && entry_exists(&state, "after"));
        assert_eq!(cluster.node(follower).status().voters[0].len(), 3);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn control_forged_membership_succeeds_without_vetting() {
    let (cluster, leader, done) = propose_sole_voter(false).await;
    assert!(done, "the attack succeeds");
    until("the leader is the only voter", || {
        let voters = cluster.node(leader).status().voters;
        voters.len() == 1 && voters[0].len() == 1
    })
    .await;
}

const YEAR_2099: u64 = 4_070_908_800_000;

#[tokio::test(flavor = "multi_thread")]
async fn followers_reject_far_future_timestamps() {
    let mut cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    cluster.must(leader, cluster.entry("before")).await;
    cluster.node(leader).tamper().stamp_with(Some(YEAR_2099));
    let submitted = tokio::time::timeout(
        Duration::from_secs(3),
        cluster.node(leader).submit(cluster.entry("late")),
    )
    .await;
    assert!(!matches!(submitted, Ok(Ok(_))), "no follower may accept the entry");
    for follower in (0..3).filter(|i| *i != leader) {
        until("the follower has the alarm", || cluster.running(follower).has_alarm("clock-ahead"))
            .await;
        assert!(cluster.node(follower).read_stale().0.time() < YEAR_2099);
    }
    until("the leader has the alarm", || cluster.running(leader).has_alarm("clock-ahead")).await;
    cluster.kill(leader).await;
    let next = cluster.leader().await;
    cluster.must(next, cluster.entry("after")).await;
    let state = cluster.node(next).read().await.unwrap();
    assert!(entry_exists(&state, "before") && entry_exists(&state, "after"));
}

#[tokio::test(flavor = "multi_thread")]
async fn control_far_future_timestamp_succeeds_without_the_check() {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    cluster.all().for_each(|running| running.node.tamper().switch_off(Defence::Stamp));
    cluster.node(leader).tamper().stamp_with(Some(YEAR_2099));
    // The log's time is now past the end of the envelope's validity. No later envelope would be
    // valid either.
    let outcome = cluster.submit(leader, cluster.entry("late")).await;
    assert!(matches!(outcome, Outcome::Refused(Refusal::Expired { .. })), "{outcome:?}");
    assert!(cluster.node(leader).read().await.unwrap().time() >= YEAR_2099);
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_with_a_fast_clock_resigns() {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    cluster.running(leader).clock.shift(3_600_000);
    until("another node leads", || {
        let leaders: Vec<_> = cluster.all().map(|running| running.node.status().leader).collect();
        leaders.iter().all(|l| l.is_some() && *l == leaders[0])
            && leaders[0] != Some(cluster.running(leader).id)
    })
    .await;
    assert!(cluster.running(leader).has_alarm("clock-ahead"));
    let next = cluster.leader().await;
    cluster.must(next, cluster.entry("after")).await;
    cluster.until_equal().await;
}

/// The leader sends one follower a different entry than the others. Returns the cluster, the
/// leader, and that follower.
async fn forked_federation(defended: bool) -> (Cluster, usize, usize) {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let fooled = cluster.follower().await;
    if !defended {
        cluster.all().for_each(|running| running.node.tamper().switch_off(Defence::Fork));
    }
    cluster.must(leader, cluster.entry("before")).await;
    cluster.until_equal().await;
    cluster.node(leader).tamper().lie_to(cluster.running(fooled).id);
    cluster.must(leader, cluster.entry("two-stories")).await;
    until("the leader has sent the changed entry", || cluster.node(leader).tamper().lies() == 1)
        .await;
    (cluster, leader, fooled)
}

#[tokio::test(flavor = "multi_thread")]
async fn fork_stops_writes_even_after_a_restart() {
    let (mut cluster, leader, fooled) = forked_federation(true).await;
    until("all nodes report the fork", || cluster.all().all(|running| running.has_alarm("fork")))
        .await;
    let named = cluster.running(fooled).id.to_string();
    for (index, running) in cluster.nodes.iter().flatten().enumerate() {
        let alarms = running.node.alarms();
        let fork = alarms.iter().find(|raised| raised.alarm.name() == "fork").unwrap();
        assert!(
            fork.alarm.to_string().contains(&named),
            "the alarm must name the nodes: {}",
            fork.alarm
        );
        let error = running.node.submit(cluster.entry(&format!("late-{index}"))).await.unwrap_err();
        assert!(matches!(error, SubmitError::WritesStopped { .. }), "{error}");
    }
    let other = (0..3).find(|i| *i != leader && *i != fooled).unwrap();
    let gone = cluster.kill(other).await;
    cluster.revive(other, gone).await;
    let error = cluster.node(other).submit(cluster.entry("later")).await.unwrap_err();
    assert!(
        matches!(error, SubmitError::WritesStopped { .. }),
        "writes must stay stopped after a restart: {error}"
    );
    assert!(
        entry_exists(&cluster.node(other).read_stale().0, "before"),
        "earlier entries must be kept"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_resume_after_operators_clear_a_fork() {
    let (mut cluster, leader, fooled) = forked_federation(true).await;
    until("all nodes report the fork", || cluster.all().all(|running| running.has_alarm("fork")))
        .await;
    cluster.kill(fooled).await;
    let others: Vec<usize> = (0..3).filter(|node| *node != fooled).collect();
    for node in &others {
        let Running { id, site, .. } = cluster.running(*node);
        let alarms = KeptAlarms::of(&cluster.dir(*id, *site));
        assert_eq!(alarms.all().unwrap()[0].alarm.name(), "fork");
        alarms.ask_to_clear().unwrap();
        until("the alarm is cleared", || alarms.is_done()).await;
        // Nodes whose alarms are not cleared yet still forward the differing heads.
        tokio::time::sleep(5 * cluster.heads.interval).await;
        assert!(!cluster.running(*node).has_alarm("fork"), "a cleared alarm came back");
    }
    cluster.must(leader, cluster.entry("after")).await;
    cluster.until_equal().await;
    assert!(others.iter().all(|node| !cluster.running(*node).has_alarm("fork")));
}

#[tokio::test(flavor = "multi_thread")]
async fn control_fork_goes_unnoticed_without_comparing_heads() {
    let (cluster, leader, fooled) = forked_federation(false).await;
    cluster.must(leader, cluster.entry("after")).await;
    until("the follower with the changed entry is up to date", || {
        entry_exists(&cluster.node(fooled).read_stale().0, "after")
    })
    .await;
    until("both nodes are at the same index", || {
        cluster.node(fooled).status().head.index == cluster.node(leader).status().head.index
    })
    .await;
    assert_ne!(
        cluster.node(fooled).status().head,
        cluster.node(leader).status().head,
        "the nodes must have different histories"
    );
    assert!(cluster.all().all(|running| !running.has_alarm("fork")));
}

#[tokio::test(flavor = "multi_thread")]
async fn two_heads_for_one_index_raise_an_alarm() {
    let cluster = Cluster::of(3).await;
    let liar = cluster.follower().await;
    cluster.node(liar).tamper().sign_two_heads(true);
    until("a node reports the two heads", || {
        cluster.all().any(|running| running.has_alarm("equivocation"))
    })
    .await;
    let raised = cluster
        .all()
        .flat_map(|running| running.node.alarms())
        .find(|r| r.alarm.name() == "equivocation");
    assert!(raised.unwrap().alarm.to_string().contains(&cluster.running(liar).id.to_string()));
}

#[tokio::test(flavor = "multi_thread")]
async fn diverged_learner_halts_alone() {
    let mut cluster = Cluster::of(3).await;
    let learner = cluster.admit().await;
    let id = cluster.running(learner).id;
    until("the new node is a learner", || cluster.node(learner).status().learners.contains(&id))
        .await;
    cluster.until_equal().await;
    let leader = cluster.leader().await;
    cluster.node(leader).tamper().lie_to(id);
    cluster.must(leader, cluster.entry("another")).await;
    until("the learner halts", || cluster.running(learner).has_alarm("diverged")).await;
    let why = cluster.node(learner).stopped().await;
    assert!(!why.is_empty());
    let next = (0..3).find(|i| *i != learner).unwrap();
    cluster.must(next, cluster.entry("they-go-on")).await;
    assert!(
        cluster.all().filter(|r| r.id != id).all(|running| !running.has_alarm("fork")),
        "alone"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn node_cannot_send_messages_for_another() {
    let cluster = Cluster::of(3).await;
    let (speaker, target, other) = (1, 2, NodeId::mint(0, 1));
    let to = cluster.running(target).id;
    let refused = cluster.node(target).counts().calls_refused;

    let (code, message) = cluster.node(speaker).call_as(to, other).await;
    assert_eq!(code, Code::PermissionDenied, "{message}");
    assert!(message.contains(&other.to_string()), "{message}");

    // Naming the other node in the call's metadata does not help either.
    cluster.node(speaker).tamper().speak_as(Some(other));
    let (code, _) = cluster.node(speaker).call_as(to, other).await;
    assert_eq!(code, Code::PermissionDenied);
    assert!(cluster.node(target).counts().calls_refused >= refused + 2);

    // Control: without the comparison, Raft answers. A node may always call in its own name.
    cluster.node(target).tamper().switch_off(Defence::Speaker);
    let (code, message) = cluster.node(speaker).call_as(to, other).await;
    assert_eq!(code, Code::Ok, "{message}");

    cluster.node(speaker).tamper().speak_as(None);
    let (code, message) = cluster.node(speaker).call_as(to, cluster.running(speaker).id).await;
    assert_eq!(code, Code::Ok, "{message}");
}

/// Returns connections to a running node with any certificate.
fn connections_with(
    identity: std::sync::Arc<LiveIdentity>,
    target: &Running,
    site: &Site,
) -> PeerConnections {
    let (connections, _inbound) = PeerConnections::new(
        TlsCredentials { trust: target.trust.clone(), identity },
        PeerConnectionsSettings::default(),
    );
    let route = Route {
        id: issue_identity(site, Subject::Node(target.id)).id(),
        addresses: vec![target.address.unwrap().into()],
    };
    connections.set_routes([(target.id, route)].into());
    connections
}

#[tokio::test(flavor = "multi_thread")]
async fn operator_certificate_cannot_call_raft() {
    let cluster = Cluster::of(1).await;
    let target = cluster.running(0);
    // A valid certificate of the site's CA, but for a user.
    let identity =
        issue_identity(&cluster.sites[0], Subject::User(UserId::new("operator").unwrap()));
    let connections = connections_with(identity, target, &cluster.sites[0]);
    let (code, message) =
        call_raft(&connections, cluster.federation, target.id, NodeId::mint(0, 1)).await;
    assert_eq!(code, Code::PermissionDenied, "{message}");
    assert!(message.contains("operator"), "{message}");
    // Control: without the table of permissions the call reaches Raft.
    target.node.tamper().switch_off(Defence::MayCall);
    target.node.tamper().switch_off(Defence::Speaker);
    let (code, message) =
        call_raft(&connections, cluster.federation, target.id, NodeId::mint(0, 1)).await;
    assert_eq!(code, Code::Ok, "{message}");
}

#[tokio::test(flavor = "multi_thread")]
async fn certificate_for_a_foreign_node_is_refused() {
    let cluster = Cluster::of(3).await;
    let target = cluster.running(0);

    // All nodes trust the CA of the second site, but only for that site's own nodes.
    let site = &cluster.sites[1];
    let second = cluster.running(1).id;
    for (node, wanted) in [
        (NodeId::mint(0, 1), "belongs to site site-1"),
        (cluster.running(2).id, "belongs to site site-3"),
        (NodeId::mint(0, 0), "was never admitted"),
    ] {
        let connections =
            connections_with(issue_identity(site, Subject::Node(node)), target, &cluster.sites[0]);
        let (code, message) = call_raft(&connections, cluster.federation, target.id, node).await;
        assert_eq!(code, Code::PermissionDenied, "{message}");
        assert!(message.contains(wanted), "{message}");
    }

    let connections =
        connections_with(issue_identity(site, Subject::Node(second)), target, &cluster.sites[0]);
    let elsewhere = FederationId(Hash([7; 32]));
    let (code, message) = call_raft(&connections, elsewhere, target.id, second).await;
    assert_eq!(code, Code::FailedPrecondition, "{message}");

    // Control: the site's own node, with the right federation.
    let (code, message) = call_raft(&connections, cluster.federation, target.id, second).await;
    assert_eq!(code, Code::Ok, "{message}");
}
