//! Directives work without the log. At all nodes that can be reached, they take effect at once. At
//! the others, they take effect before these nodes accept peers.

use std::sync::Arc;
use std::time::Duration;

use verbund_identity::directive::{DirectiveError, to_file};
use verbund_identity::{Directive, SignatureVerifier as _, add_signature, key_id};
use verbund_keys::{AwsVerifier, Signer as _, SoftwareKey};
use verbund_model::resource::{Action, Der, DirectiveSignature, SignedDirective, UserRole};
use verbund_model::{Algorithm, Command, UserId};
use verbund_node::{NotTaken, SubmitError};

use crate::kit::{Author, Cluster, until};
use crate::life::entry_exists;

/// Returns an unsigned exclusion of a site.
fn unsigned(cluster: &Cluster, site: usize) -> SignedDirective {
    let state = cluster.all().next().unwrap().node.read_stale().0;
    let federation = &state.federation().value;
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: federation.coordinators.version,
        issued: 1,
        order: state
            .exclude_site_order(&cluster.sites[site].domain.site, "its operator sold the keys")
            .unwrap(),
        accept_quorum_loss: true,
    };
    SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() }
}

pub fn sign(signed: &mut SignedDirective, key: &SoftwareKey) {
    let signature = key.sign(&Directive::message(&signed.payload.0)).unwrap();
    add_signature(signed, key.public_key(), &signature, &AwsVerifier).unwrap();
}

/// Returns an exclusion of a site, signed by the only coordinator.
pub fn exclusion(cluster: &Cluster, site: usize) -> SignedDirective {
    let mut signed = unsigned(cluster, site);
    sign(&mut signed, &cluster.coordinator.key);
    signed
}

/// Returns true if two nodes have an open connection.
fn connected(cluster: &Cluster, node: usize, other: usize) -> bool {
    let id = cluster.running(other).id;
    let subject = verbund_identity::Subject::Node(id);
    cluster
        .node(node)
        .status()
        .connections
        .iter()
        .any(|connection| connection.peer.subject == subject)
}

/// Returns all running nodes except `out`.
fn others(cluster: &Cluster, out: usize) -> Vec<usize> {
    (0..cluster.nodes.len())
        .filter(|index| *index != out && cluster.nodes[*index].is_some())
        .collect()
}

async fn until_enforced(cluster: &Cluster, out: usize) {
    let rest = others(cluster, out);
    until("every other node has the directive and all receipts", || {
        rest.iter().all(|node| {
            let held = cluster.node(*node).directives();
            held.len() == 1 && held[0].receipts.len() == rest.len()
        })
    })
    .await;
    for node in rest {
        assert!(
            !connected(cluster, node, out),
            "node {node} is still connected to the excluded node"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn exclusion_submitted_at_one_node_reaches_all() {
    let mut cluster = Cluster::of(3).await;
    let out = cluster.admit().await;
    cluster.until_equal().await;
    // Control: the site is connected and can write.
    until("the node to exclude is connected", || {
        others(&cluster, out).iter().all(|node| connected(&cluster, *node, out))
    })
    .await;
    cluster.must(out, cluster.entry("before")).await;

    let signed = exclusion(&cluster, out);
    let taken = cluster.node(1).take_directive(&to_file(&signed)).await.unwrap();
    assert!(
        taken.is_new && !connected(&cluster, 1, out),
        "an accepted directive must be in effect"
    );
    assert!(cluster.node(1).distrusts_key(&key_id(cluster.sites[out].node_key.public_key())));
    until_enforced(&cluster, out).await;
    let again = cluster.node(1).take_directive(&to_file(&signed)).await.unwrap();
    assert!(!again.is_new && again.hash == taken.hash, "a repeated directive must change nothing");

    for held in others(&cluster, out).iter().map(|node| cluster.node(*node).directives().remove(0))
    {
        assert_eq!((held.hash, held.recorded), (taken.hash, false));
        for signed in &held.receipts {
            let state = cluster.node(0).read_stale().0;
            let node = state.node(&signed.receipt.node).unwrap();
            let key = &state.key(&node.value.key).unwrap().value.key;
            assert!(AwsVerifier.verify(key, &signed.receipt.message(), &signed.signature));
            assert!(
                node.value.site == signed.receipt.site
                    && signed.receipt.done >= signed.receipt.heard
            );
            assert!(
                signed.receipt.lines >= 1,
                "the excluded node was connected everywhere: {signed:?}"
            );
        }
    }
    let written = tokio::time::timeout(
        Duration::from_secs(20),
        cluster.node(out).submit(cluster.entry("after")),
    )
    .await;
    assert!(
        matches!(
            written,
            Err(_) | Ok(Err(SubmitError::NoLeader | SubmitError::OutcomeUnknown { .. }))
        ),
        "{written:?}"
    );
    // The others continue, and the log records the directive.
    cluster.must(0, cluster.entry("without-it")).await;
    cluster
        .must(0, cluster.coordinator.envelope(Command::RecordDirective { directive: signed }))
        .await;
    for node in others(&cluster, out) {
        until("the log has recorded the directive", || cluster.node(node).directives()[0].recorded)
            .await;
        assert!(!connected(&cluster, node, out));
        assert!(!entry_exists(&cluster.node(node).read_stale().0, "after"));
    }
}

/// An auditor requires a majority of the sites that were active at an index. An exclusion lowers
/// that number.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn heads_before_an_exclusion_need_the_old_majority() {
    let mut cluster = Cluster::of(3).await;
    let out = cluster.admit().await;
    cluster.until_equal().await;

    // A node signs only the newest entry at each exchange, every 200 ms. So many entries have heads
    // of one or two sites only.
    let first = cluster.node(0).read_stale().0.applied().index;
    for number in 0..25 {
        cluster.must(0, cluster.entry(&format!("entry-{number}"))).await;
        tokio::time::sleep(Duration::from_millis(130)).await;
    }

    let directive = exclusion(&cluster, out);
    let command = Command::RecordDirective { directive };
    cluster.must(0, cluster.coordinator.envelope(command)).await;
    let excluded =
        cluster.node(0).read_stale().0.site(&cluster.sites[out].domain.site).unwrap().version;

    let vouched = |most| cluster.node(0).vouched_heads(most);
    until("a majority of the remaining sites has signed the head", || {
        vouched(u64::MAX).is_some_and(|(index, _)| index >= excluded)
    })
    .await;
    for (index, heads) in (first..excluded).filter_map(vouched) {
        assert!(heads.len() >= 3, "{} of four sites at {index}", heads.len());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn directive_is_relayed_to_an_unconnected_node() {
    let mut cluster = Cluster::found().await;
    let out = cluster.admit().await;
    let (bringer, other) = (cluster.admit_silent().await, cluster.admit_silent().await);
    cluster.until_equal().await;
    until("all possible connections are open", || {
        [bringer, other, out].iter().all(|node| connected(&cluster, 0, *node))
            && connected(&cluster, other, out)
    })
    .await;
    assert!(
        !connected(&cluster, bringer, other),
        "two nodes without listeners cannot be connected"
    );

    cluster.node(bringer).take_directive(&to_file(&exclusion(&cluster, out))).await.unwrap();
    until("the other node has enforced the directive", || {
        cluster.node(other).directives().len() == 1 && !connected(&cluster, other, out)
    })
    .await;
    until("the first node has forwarded the directive", || {
        cluster.node(0).counts().directives_passed_on == 1
    })
    .await;
    until_enforced(&cluster, out).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn excluded_leader_is_replaced() {
    let cluster = Cluster::of(3).await;
    let out = cluster.leader().await;
    let follower = others(&cluster, out)[0];

    let signed = exclusion(&cluster, cluster.running(out).site);
    cluster.node(follower).take_directive(&to_file(&signed)).await.unwrap();
    until_enforced(&cluster, out).await;

    let rest = others(&cluster, out);
    until("another node leads", || {
        let leaders: Vec<_> = rest.iter().map(|node| cluster.node(*node).status().leader).collect();
        leaders[0].is_some()
            && leaders[0] != Some(cluster.running(out).id)
            && leaders.iter().all(|l| *l == leaders[0])
    })
    .await;

    cluster
        .must(
            follower,
            cluster.coordinator.envelope(Command::RecordDirective { directive: signed }),
        )
        .await;
    until("the excluded node is no longer a voter", || {
        rest.iter().all(|node| {
            let voters = cluster.node(*node).status().voters;
            voters.len() == 1 && !voters[0].contains(&cluster.running(out).id)
        })
    })
    .await;

    let written = tokio::time::timeout(
        Duration::from_secs(20),
        cluster.node(out).submit(cluster.entry("alone")),
    )
    .await;
    assert!(
        !matches!(written, Ok(Ok(_))),
        "an excluded leader must not be able to write: {written:?}"
    );
    cluster.must(follower, cluster.entry("after")).await;
    let state = cluster.node(follower).read().await.unwrap();
    assert!(entry_exists(&state, "after") && !entry_exists(&state, "alone"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn returning_node_fetches_directives_before_accepting_peers() {
    let mut cluster = Cluster::of(3).await;
    let out = cluster.admit().await;
    cluster.until_equal().await;
    let gone = cluster.kill(2).await;
    // Control: a restarted node accepts all peers that no directive excludes.
    cluster.revive(2, gone).await;
    until("the learner is connected", || connected(&cluster, 2, out)).await;

    let gone = cluster.kill(2).await;
    cluster.node(0).take_directive(&to_file(&exclusion(&cluster, out))).await.unwrap();
    until("the other node has the directive", || cluster.node(1).directives().len() == 1).await;
    // The excluded site keeps trying to connect.
    cluster.revive(2, gone).await;
    assert!(cluster.node(2).heard_directives(Duration::from_secs(30)).await);
    assert_eq!(
        cluster.node(2).directives().len(),
        1,
        "the node must have the directive before it accepts peers"
    );
    assert!(!connected(&cluster, 2, out));
    until_enforced(&cluster, out).await;

    // No other node is running, so the node knows the directive from its own disk.
    let gone = cluster.kill(2).await;
    let (first, second) = (cluster.kill(0).await, cluster.kill(1).await);
    cluster.revive(2, gone).await;
    assert_eq!(
        cluster.node(2).directives().len(),
        1,
        "the node must read the directive from its disk"
    );
    assert!(
        !cluster.node(2).heard_directives(Duration::from_millis(500)).await,
        "no majority of sites can have sent its directives"
    );
    for _ in 0..20 {
        assert!(!connected(&cluster, 2, out));
        tokio::time::sleep(Duration::from_millis(130)).await;
    }
    cluster.revive(0, first).await;
    cluster.revive(1, second).await;
    until_enforced(&cluster, out).await;
    cluster.must(2, cluster.entry("all-are-back")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn directive_without_valid_signatures_is_refused() {
    let mut cluster = Cluster::of(3).await;
    let out = cluster.admit().await;
    cluster.until_equal().await;
    until("the sender is connected", || connected(&cluster, 0, out)).await;
    let unsigned = unsigned(&cluster, out);
    let stranger = SoftwareKey::generate(Algorithm::P384).unwrap();
    let mut foreign = unsigned.clone();
    sign(&mut foreign, &stranger);
    let mut altered = exclusion(&cluster, out);
    let other = altered.payload.0.windows(6).position(|bytes| bytes == b"reason").unwrap();
    altered.payload.0[other + 9] ^= 1;
    let key = key_id(cluster.coordinator.key.public_key());
    let mut forged = unsigned.clone();
    forged.signatures.push(DirectiveSignature { key, signature: Der(vec![1; 96]) });
    for (signed, wanted) in [
        (&unsigned, DirectiveError::TooFew { have: 0, need: 1 }),
        (&foreign, DirectiveError::UnknownSigner { key: key_id(stranger.public_key()) }),
        (&altered, DirectiveError::BadSignature { key }),
        (&forged, DirectiveError::BadSignature { key }),
    ] {
        assert_eq!(
            cluster.node(0).take_directive(&to_file(signed)).await,
            Err(NotTaken::Invalid(wanted))
        );
    }
    // A peer that sends an invalid directive is disconnected and counted. It may connect again.
    let told = cluster.node(out).tell_directive(cluster.running(0).id, to_file(&foreign)).await;
    assert!(told.is_err(), "{told:?}");
    assert_eq!(cluster.node(0).counts().directives_refused, 1);
    until("the sender is connected again", || connected(&cluster, 0, out)).await;
    assert!(cluster.all().all(|running| running.node.directives().is_empty()));

    // Control: the same peer may send the directive with a valid signature, even though it is the
    // excluded node itself.
    cluster
        .node(out)
        .tell_directive(cluster.running(0).id, to_file(&exclusion(&cluster, out)))
        .await
        .ok();
    until_enforced(&cluster, out).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn directive_of_unknown_coordinators_waits_until_they_are_known() {
    let cluster = Cluster::of(1).await;
    let next = SoftwareKey::generate(Algorithm::P384).unwrap();

    // The directive excludes a site that does not exist.
    let state = cluster.node(0).read_stale().0;
    let federation = &state.federation().value;
    let order = verbund_model::resource::DirectiveAction::ExcludeSite {
        site: "site-9".parse().unwrap(),
        nodes: [].into(),
        keys: [].into(),
        reason: "never admitted".to_owned(),
    };
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: federation.coordinators.version + 1,
        issued: 1,
        order,
        accept_quorum_loss: false,
    };

    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    sign(&mut signed, &next);

    let refused = cluster.node(0).take_directive(&to_file(&signed)).await;
    assert_eq!(refused, Err(NotTaken::Ahead { found: 2, known: 1 }));
    assert!(cluster.node(0).directives().is_empty());

    let action = verbund_model::resource::Action::SetCoordinators {
        keys: vec![next.public_key().clone()],
        threshold: 1,
    };
    cluster.must(0, cluster.coordinator.envelope(Command::Propose { action })).await;
    until("the waiting directive is accepted", || cluster.node(0).directives().len() == 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn new_site_takes_exclusions_from_the_state() {
    let mut cluster = Cluster::of(3).await;
    let out = cluster.admit().await;
    cluster.until_equal().await;

    let signed = exclusion(&cluster, out);
    cluster.node(1).take_directive(&to_file(&signed)).await.unwrap();
    until_enforced(&cluster, out).await;
    cluster
        .must(0, cluster.coordinator.envelope(Command::RecordDirective { directive: signed }))
        .await;
    let _gone = cluster.kill(out).await;

    // The signer is no longer a coordinator. From now on, only the state proves the directive to
    // nodes that join.
    let successor = Arc::new(SoftwareKey::generate(Algorithm::P384).unwrap());
    let action =
        Action::SetCoordinators { keys: vec![successor.public_key().clone()], threshold: 1 };
    cluster.must(0, cluster.coordinator.envelope(Command::Propose { action })).await;
    cluster.coordinator = Author::new(cluster.federation, successor, 1);
    cluster.must(0, cluster.coordinator.envelope(Command::OpenSession {})).await;

    let later = cluster.admit().await;
    let excluded = key_id(cluster.sites[out].node_key.public_key());
    until("the new site enforces the directive, and every node has its receipt", || {
        let id = cluster.running(later).id;
        cluster.node(later).distrusts_key(&excluded)
            && others(&cluster, out).iter().all(|node| {
                let held = cluster.node(*node).directives();
                held.len() == 1 && held[0].receipts.iter().any(|signed| signed.receipt.node == id)
            })
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn new_nodes_vote_without_the_first_node() {
    let mut cluster = Cluster::of(3).await;
    let lost = cluster.running(0).id;
    let _gone = cluster.kill(0).await;
    cluster.leader().await;

    let replace = Command::Propose { action: Action::ReplaceVoter { lost } };
    cluster.must(1, cluster.coordinator.envelope(replace)).await;
    let bind = Command::BindRole {
        organisation: cluster.sites[0].organisation.clone(),
        user: UserId::new("admin").unwrap(),
        role: UserRole::Plattformbetreiber,
        sites: std::collections::BTreeSet::new(),
    };
    cluster.must(1, cluster.admin.envelope(bind)).await;

    let (returned, joined) = (cluster.add_node(1, 0).await, cluster.admit().await);
    until("both nodes have the directives of a majority", || {
        [returned, joined].iter().all(|node| cluster.node(*node).has_heard())
    })
    .await;
    cluster.until_voters(3).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn directive_arrives_after_interrupted_exchanges() {
    let mut cluster = Cluster::of(3).await;
    let (bringer, out) = (0, 1);
    let other = cluster.admit().await;
    cluster.until_equal().await;
    let silence = |cluster: &Cluster, node: usize, silent: bool| {
        cluster.node(node).tamper().be_silent_about_directives(silent);
    };

    // Each node starts while the other one does not answer, gets answers from the majority, and
    // cancels its call to the other.
    for (starts, is_silent) in [(bringer, other), (other, bringer)] {
        silence(&cluster, is_silent, true);
        let gone = cluster.kill(starts).await;
        cluster.revive(starts, gone).await;
        until("the node has the directives of a majority", || cluster.node(starts).has_heard())
            .await;
    }

    silence(&cluster, other, true);
    let signed = exclusion(&cluster, out);
    let (_first, _second) = (cluster.kill(out).await, cluster.kill(2).await);
    cluster.node(bringer).take_directive(&to_file(&signed)).await.unwrap();
    assert!(
        cluster.node(other).directives().is_empty(),
        "control: the other node does not have the directive yet"
    );

    // The connection works again. Without a quorum the log cannot deliver the directive.
    [bringer, other].into_iter().for_each(|node| silence(&cluster, node, false));
    until("the other node has the directive", || cluster.node(other).directives().len() == 1).await;
}
