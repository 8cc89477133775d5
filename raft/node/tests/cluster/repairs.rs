//! Common jumps of the clocks, and the directives that end a stall.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use verbund_identity::Directive;
use verbund_identity::directive::to_file;
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_model::resource::{Action, Der, DirectiveAction, Repair, SignedDirective};
use verbund_model::{Algorithm, Command, Hash, NodeId, Outcome, Refusal};
use verbund_node::{Clock as _, NotTaken, SignedRoster};

use crate::directives::{exclusion, sign};
use crate::kit::{Author, Cluster, until};
use crate::life::entry_exists;

const MONTH: i64 = 30 * 24 * 3_600_000;

async fn upgrade(cluster: &Cluster) {
    let action = Action::SwitchOn { format: verbund_machine::MIN_FORMAT };
    cluster.must(0, cluster.coordinator.envelope(Command::Propose { action })).await;
    cluster.must(0, cluster.provider_role()).await;
    cluster.until_equal().await;
}

/// Replaces the only coordinator, and waits until three nodes have signed the roster.
async fn replace_coordinator(cluster: &mut Cluster) {
    let next = Arc::new(SoftwareKey::generate(Algorithm::P384).unwrap());
    let action = Action::SetCoordinators { keys: vec![next.public_key().clone()], threshold: 1 };
    cluster.must(0, cluster.coordinator.envelope(Command::Propose { action })).await;
    cluster.coordinator = Author::new(cluster.federation, next, 1);
    cluster.must(0, cluster.coordinator.envelope(Command::OpenSession {})).await;

    let key = serde_json::to_string(cluster.coordinator.key.public_key()).unwrap();
    until("three nodes have signed the new coordinators", || {
        let rosters = cluster.node(0).rosters();
        rosters.iter().any(|one| one.roster.contains(&key) && one.signatures.len() == 3)
    })
    .await;
}

/// Returns the file of a repair, issued by the first node's clock. It is the first directive, or
/// the second one `after` another.
fn file(cluster: &Cluster, repair: Repair, after: Option<Hash>) -> Vec<u8> {
    let directive = Directive {
        number: 1 + u64::from(after.is_some()),
        predecessor: after.unwrap_or(cluster.federation.0),
        issued: cluster.running(0).clock.now(),
        order: DirectiveAction::Repair { repair, reason: "stalled".to_owned() },
        ..Directive::from_payload(&exclusion(cluster, 0).payload.0).unwrap()
    };
    let mut signed = SignedDirective { payload: Der(directive.to_payload()), signatures: vec![] };
    sign(&mut signed, &cluster.coordinator.key);
    to_file(&signed)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn common_jump_is_stamped_only_after_a_directive() {
    let cluster = Cluster::of(3).await;
    cluster.all().for_each(|running| running.clock.shift(MONTH));
    until("all report the jump", || cluster.all().all(|one| one.node.clock_jump().is_some())).await;
    cluster.must(0, cluster.entry("signed-with-the-right-time")).await;

    let repair = Repair::SetTime { log_time: cluster.node(0).read_stale().0.time() };
    cluster.node(0).take_directive(&file(&cluster, repair, None)).await.unwrap();
    until("all follow their clocks", || {
        cluster.all().all(|one| one.node.time().abs_diff(one.clock.now()) < 60_000)
    })
    .await;
    let outcome = cluster.submit(0, cluster.entry("late")).await;
    assert!(matches!(outcome, Outcome::Refused(Refusal::Expired { .. })), "{outcome:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn joiner_with_a_slow_clock_catches_up() {
    let mut cluster = Cluster::found().await;
    let slow = cluster.admit().await;
    cluster.running(slow).clock.shift(-120_000);

    cluster.must(0, cluster.entry("after")).await;
    until("the joiner has the entry", || entry_exists(&cluster.node(slow).read_stale().0, "after"))
        .await;
    assert!(!cluster.running(slow).has_alarm("clock-ahead"));
}

#[tokio::test(flavor = "multi_thread")]
async fn repair_needs_its_format_and_its_predecessors() {
    let mut cluster = Cluster::before_upgrade(1).await;
    let out = cluster.admit().await;
    let take = async |file: Vec<u8>| cluster.node(0).take_directive(&file).await;
    let waiver = |after| file(&cluster, Repair::WaiveWait {}, after);
    assert!(matches!(take(waiver(None)).await, Err(NotTaken::Unfit(_))));

    upgrade(&cluster).await;
    let missed = exclusion(&cluster, out);
    let second = waiver(Some(Directive::hash_of(&missed)));
    assert!(matches!(take(second.clone()).await, Err(NotTaken::Unfit(_))));
    assert!(cluster.node(0).directives().is_empty());

    take(to_file(&missed)).await.unwrap();
    take(second).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_that_missed_format_and_coordinators_takes_the_waiver() {
    let mut cluster = Cluster::before_upgrade(3).await;
    let fourth = cluster.admit().await;
    cluster.until_equal().await;
    cluster.node(2).shutdown().await.unwrap();
    let stale = cluster.kill(2).await;

    upgrade(&cluster).await;
    replace_coordinator(&mut cluster).await;

    cluster.kill(fourth).await;
    cluster.kill(1).await;
    cluster.revive(2, stale).await;
    assert!(!cluster.node(2).heard_directives(Duration::from_secs(7)).await, "control");

    cluster.node(0).take_directive(&file(&cluster, Repair::WaiveWait {}, None)).await.unwrap();
    cluster.must(2, cluster.entry("waived")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn directive_lets_a_bare_majority_pass_an_uncommitted_entry() {
    let mut cluster = Cluster::of(3).await;
    cluster.kill(2).await;
    let leader = cluster.node(cluster.leader().await);

    let stamp = leader.time() + MONTH.unsigned_abs();
    leader.tamper().stamp_with(Some(stamp));
    let _late =
        tokio::time::timeout(Duration::from_secs(2), leader.submit(cluster.entry("a"))).await;
    leader.tamper().stamp_with(None);
    until("the entry is refused", || cluster.all().all(|one| one.has_alarm("clock-ahead"))).await;
    assert!(leader.read_stale().0.time() < stamp, "control");

    let repair = Repair::SetTime { log_time: leader.log_time().await };
    leader.take_directive(&file(&cluster, repair, None)).await.unwrap();
    until("the entry is committed", || leader.read_stale().0.time() == stamp).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_that_missed_an_exclusion_by_unknown_coordinators_takes_the_waiver() {
    let mut cluster = Cluster::of(3).await;
    let fourth = cluster.admit().await;
    cluster.admit_only(None).await;
    cluster.node(2).shutdown().await.unwrap();
    let stale = cluster.kill(2).await;

    // Neither its state nor the last roster has the coordinator who signs.
    replace_coordinator(&mut cluster).await;
    let directive = exclusion(&cluster, 4);
    let missed = Directive::hash_of(&directive);
    cluster.node(0).take_directive(&to_file(&directive)).await.unwrap();
    cluster.must(0, cluster.coordinator.envelope(Command::RecordDirective { directive })).await;
    replace_coordinator(&mut cluster).await;

    cluster.kill(fourth).await;
    cluster.kill(1).await;
    cluster.revive(2, stale).await;
    assert!(!cluster.node(2).heard_directives(Duration::from_secs(7)).await, "control");
    let excluded = || cluster.running(2).trust.bundle().excluded_sites;
    until("it enforces the exclusion", || excluded().contains(&cluster.sites[4].domain.site)).await;

    let waiver = file(&cluster, Repair::WaiveWait {}, Some(missed));
    cluster.node(0).take_directive(&waiver).await.unwrap();
    cluster.must(2, cluster.entry("waived")).await;
    until("it confirms both directives", || {
        let receipts = cluster.node(2).directives().into_iter().flat_map(|held| held.receipts);
        receipts.filter(|one| one.receipt.node == cluster.running(2).id).count() == 2
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn new_coordinators_can_exclude_a_voter_that_signed_their_roster() {
    let mut cluster = Cluster::of(3).await;
    let fourth = cluster.admit().await;
    cluster.node(2).shutdown().await.unwrap();
    let stale = cluster.kill(2).await;

    replace_coordinator(&mut cluster).await;
    let directive = exclusion(&cluster, 1);
    cluster.kill(fourth).await;
    cluster.kill(1).await;
    cluster.node(0).take_directive(&to_file(&directive)).await.unwrap();

    cluster.revive(2, stale).await;
    let excluded = || cluster.running(2).trust.bundle().excluded_sites;
    until("it enforces the exclusion", || excluded().contains(&cluster.sites[1].domain.site)).await;

    let waiver = file(&cluster, Repair::WaiveWait {}, Some(Directive::hash_of(&directive)));
    cluster.node(0).take_directive(&waiver).await.unwrap();
    cluster.must(2, cluster.entry("waived")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn invented_coordinators_need_most_sites_and_end_with_a_forgers_exclusion() {
    // Three sites that never start leave the founder as the only voter.
    let mut cluster = Cluster::of(1).await;
    let victim = cluster.admit().await;
    for _ in 0..3 {
        cluster.admit_only(None).await;
    }
    cluster.until_equal().await;
    until("there is a roster", || !cluster.node(0).rosters().is_empty()).await;

    let invented = SoftwareKey::generate(Algorithm::P384).unwrap();
    let genuine = cluster.node(0).rosters().pop().unwrap();
    let mut roster: serde_json::Value = serde_json::from_str(&genuine.roster).unwrap();
    roster["index"] = (u64::MAX - 1).into();
    roster["coordinators"]["current"]["version"] = 9.into();
    roster["coordinators"]["current"]["keys"] = serde_json::json!([invented.public_key()]);

    let directive = Directive::from_payload(&exclusion(&cluster, 4).payload.0).unwrap();
    let payload = Der(Directive { coordinator_set_version: 9, ..directive }.to_payload());
    let mut signed = SignedDirective { payload, signatures: vec![] };
    sign(&mut signed, &invented);
    let of_forger = exclusion(&cluster, 2);
    cluster.kill(0).await;

    let mut forged = SignedRoster { roster: roster.to_string(), signatures: [].into() };
    for (site, most_agree) in [(0, false), (2, true)] {
        let signature = cluster.sites[site].node_key.sign(&forged.message()).unwrap();
        forged.signatures.insert(NodeId(site as u64 + 1), Der(signature));
        until("the node takes the roster", || cluster.node(victim).take_roster(&forged)).await;

        let taken = cluster.node(victim).take_directive(&to_file(&signed)).await;
        assert_eq!(taken.is_ok(), most_agree, "{taken:?}");
    }
    assert!(cluster.node(victim).directives()[0].receipts.is_empty());

    // A later roster that only the voter has signed does not change the coordinators.
    roster["index"] = u64::MAX.into();
    let mut later = SignedRoster { roster: roster.to_string(), signatures: [].into() };
    let signature = cluster.sites[0].node_key.sign(&later.message()).unwrap();
    later.signatures.insert(NodeId(1), Der(signature));
    assert!(cluster.node(victim).take_roster(&later));
    cluster.node(victim).take_directive(&to_file(&signed)).await.unwrap();

    let excluded = || cluster.running(victim).trust.bundle().excluded_sites;
    let only = |site: usize| BTreeSet::from([cluster.sites[site].domain.site.clone()]);
    assert_eq!(excluded(), only(4));

    cluster.node(victim).take_directive(&to_file(&of_forger)).await.unwrap();
    until("only the genuine exclusion is left", || excluded() == only(2)).await;

    let disk = cluster.kill(victim).await;
    cluster.revive(victim, disk).await;
    assert_eq!(cluster.node(victim).directives().len(), 1);
}
