//! A connected majority of voters writes, whatever its nodes have missed (I21).

use std::time::Duration;

use verbund_identity::directive::to_file;
use verbund_keys::Signer as _;
use verbund_model::resource::{Action, Der};
use verbund_model::{Command, NodeId};
use verbund_node::SignedRoster;
use verbund_node::tamper::Defence;

use crate::directives::exclusion;
use crate::kit::{Cluster, Gone, TIMEOUT, until};

/// Longer than a starting node waits before less than a majority of sites may do.
const WAIT: Duration = Duration::from_secs(7);

/// Waits until the node at `index` holds a roster of its present members, signed by all that run.
async fn until_signed(cluster: &Cluster, index: usize) {
    cluster.until_equal().await;
    let state = cluster.node(index).read_stale().0;
    let changed = state.nodes().map(|node| node.version).max().unwrap();

    until("all running nodes have signed the roster", || {
        cluster.node(index).rosters().last().is_some_and(|signed| {
            let roster: serde_json::Value = serde_json::from_str(&signed.roster).unwrap();
            roster["index"].as_u64().unwrap() >= changed.max(state.last_change_of_voters())
                && cluster.all().all(|running| signed.signatures.contains_key(&running.id))
        })
    })
    .await;
}

async fn restart(cluster: &mut Cluster, index: usize) {
    let gone = cluster.kill(index).await;
    cluster.revive(index, gone).await;
}

/// Starts the node at index 2, which the quorum needs. The control switches the defence off in the
/// node at `defender` first.
async fn assert_heals(mut cluster: Cluster, gone: Gone, defender: usize) {
    cluster.revive(2, gone).await;
    cluster.node(defender).tamper().switch_off(Defence::FindMembers);
    assert!(!cluster.node(2).heard_directives(WAIT).await, "control: the node must be stuck");

    cluster.node(defender).tamper().switch_on(Defence::FindMembers);
    cluster.must(2, cluster.entry("healed")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_with_an_old_address_of_its_peer_writes() {
    let mut cluster = Cluster::of(3).await;
    let stale = cluster.kill(2).await;

    let (id, site, _) = cluster.kill(1).await;
    let moved = ([127, 0, 0, 1], verbund_kit::Ports::free().unwrap()).into();
    cluster.undefended.insert(Defence::FindMembers);
    cluster.revive(1, (id, site, Some(moved))).await;
    assert!(cluster.node(1).heard_directives(TIMEOUT).await);
    cluster.kill(0).await;

    assert_heals(cluster, stale, 1).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn voter_that_missed_a_departure_writes() {
    let mut cluster = Cluster::of(3).await;
    let fourth = cluster.admit().await;
    cluster.until_equal().await;
    cluster.node(2).shutdown().await.unwrap();
    let stale = cluster.kill(2).await;

    let (lost, ..) = cluster.kill(fourth).await;
    let remove = Command::Propose { action: Action::ReplaceVoter { lost } };
    cluster.must(0, cluster.coordinator.envelope(remove)).await;
    until_signed(&cluster, 1).await;
    cluster.kill(0).await;

    assert_heals(cluster, stale, 2).await;
}

/// Returns a federation whose node at index 2 knows neither of the other two that run.
async fn among_strangers() -> Cluster {
    let mut cluster = Cluster::of(3).await;
    cluster.until_equal().await;
    cluster.node(2).shutdown().await.unwrap();
    let stale = cluster.kill(2).await;

    cluster.admit().await;
    cluster.admit().await;
    cluster.until_voters(5).await;
    until_signed(&cluster, 3).await;

    cluster.kill(0).await;
    cluster.kill(1).await;
    cluster.revive(2, stale).await;
    cluster
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn voter_that_knows_no_running_peer_writes() {
    let mut cluster = among_strangers().await;
    restart(&mut cluster, 3).await;
    assert!(cluster.node(3).lacking_rosters().contains(&cluster.running(2).id));
    assert!(!cluster.node(2).heard_directives(WAIT).await, "control: the node must be stuck");

    // The daemon sends them over the join protocol.
    for roster in cluster.node(3).rosters() {
        cluster.node(2).take_roster(&roster);
    }

    cluster.must(2, cluster.entry("healed")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn roster_needs_a_majority_of_known_voters_that_are_not_excluded() {
    let cluster = among_strangers().await;
    let (node, genuine) = (cluster.node(2), cluster.node(3).rosters().pop().unwrap());
    let trusted_sites = || cluster.running(2).trust.bundle().domains.len();

    let mut minority = genuine.clone();
    minority.signatures.remove(&NodeId::mint(0, 1));
    let changed = |from: &str, to: &str| {
        assert!(genuine.roster.contains(from));
        SignedRoster { roster: genuine.roster.replace(from, to), ..genuine.clone() }
    };
    let mut other_generation = changed(r#""generation":0"#, r#""generation":1"#);
    for (site, counter) in cluster.sites.iter().zip(1..) {
        let signature = site.node_key.sign(&other_generation.message()).unwrap();
        other_generation.signatures.insert(NodeId::mint(0, counter), Der(signature));
    }
    for forged in [minority, changed("site-5", "site-6"), other_generation] {
        assert!(!node.take_roster(&forged));
    }
    assert_eq!(trusted_sites(), 3);

    assert!(node.take_roster(&genuine), "control");
    // Without a leader, the log cannot replace the roster.
    for index in [3, 4] {
        cluster.node(index).stop().await;
    }
    until("the node trusts the new sites", || trusted_sites() == 5).await;

    node.take_directive(&to_file(&exclusion(&cluster, 1))).await.unwrap();
    assert_eq!(trusted_sites(), 3, "the exclusion of a signer must end the roster");
    assert!(!node.take_roster(&genuine));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn restarted_voter_waits_only_for_sites_that_answered_before() {
    let mut cluster = Cluster::of(3).await;
    let fourth = cluster.admit().await;
    cluster.until_equal().await;
    cluster.node(2).shutdown().await.unwrap();
    let unaware = cluster.kill(2).await;
    cluster.kill(fourth).await;

    // Of the nodes at 1 and 2, only the first has seen the other sites fall silent.
    tokio::time::sleep(WAIT).await;
    restart(&mut cluster, 1).await;
    cluster.must(1, cluster.entry("after-the-restart")).await;

    cluster.kill(0).await;
    cluster.revive(2, unaware).await;
    assert!(!cluster.node(2).heard_directives(WAIT).await, "it may have missed a directive");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_waits_for_all_sites_after_a_long_time_off() {
    let mut cluster = Cluster::of(1).await;
    let second = cluster.admit().await;
    cluster.until_equal().await;
    cluster.kill(second).await;

    // The next process reads the right time, so the record is an hour old.
    cluster.running(0).clock.shift(-3_600_000);
    tokio::time::sleep(WAIT).await;
    restart(&mut cluster, 0).await;

    assert!(!cluster.node(0).heard_directives(WAIT).await);
    assert!(cluster.node(0).submit(cluster.entry("alone")).await.is_err());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voters_alone_cannot_replace_the_anchor_of_a_known_site() {
    // Three sites that never start leave the founder as the only voter.
    let mut cluster = Cluster::of(1).await;
    let victim = cluster.admit().await;
    for _ in 0..3 {
        cluster.admit_only(None).await;
    }
    until_signed(&cluster, 0).await;
    let genuine = cluster.node(0).rosters().pop().unwrap();
    cluster.kill(0).await;

    let mut roster: serde_json::Value = serde_json::from_str(&genuine.roster).unwrap();
    roster["index"] = u64::MAX.into();
    for site in ["site-5", "invented"] {
        roster["sites"][site] = roster["sites"]["site-1"].clone();
    }
    let mut forged = SignedRoster { roster: roster.to_string(), signatures: [].into() };
    let mut signed_by = |site: usize| {
        let signature = cluster.sites[site].node_key.sign(&forged.message()).unwrap();
        forged.signatures.insert(NodeId(site as u64 + 1), Der(signature));
        forged.clone()
    };
    let domains = || cluster.running(victim).trust.bundle().domains;
    let anchors = |site: usize| domains()[&cluster.sites[site].domain].anchors.clone();

    let by_voter = signed_by(0);
    until("the node misses its leader", || cluster.node(victim).take_roster(&by_voter)).await;
    until("the roster is in use", || domains().len() == 6).await;
    assert_ne!(anchors(4), anchors(0));

    assert!(cluster.node(victim).take_roster(&signed_by(2)));
    until("control: most sites replace the anchor", || anchors(4) == anchors(0)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn voters_find_a_node_stalled_unless_the_leader_could_be_the_cause() {
    let mut cluster = Cluster::of(5).await;
    let leader = cluster.leader().await;
    let [dead, starved] = [1, 2].map(|step| (leader + step) % 5);
    let (dead, ..) = cluster.kill(dead).await;
    cluster.node(starved).tamper().ignore_leader(true);
    cluster.must(leader, cluster.entry("missed")).await;

    let state = cluster.node(leader).read_stale().0;
    let statements = async |node| {
        cluster.node(leader).find(&state.next_finding_about(node)).await.statements.len()
    };
    assert_eq!(statements(dead).await, 0, "a restart must not cost the vote");

    let confirmed = async {
        while statements(dead).await < 3 {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, confirmed).await.unwrap();
    assert_eq!(statements(cluster.running(starved).id).await, 0);
}
