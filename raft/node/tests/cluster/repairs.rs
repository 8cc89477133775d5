//! Common jumps of the clocks, and the directives that end a stall.

use verbund_identity::Directive;
use verbund_identity::directive::to_file;
use verbund_model::resource::{Action, Der, DirectiveAction, Repair, SignedDirective};
use verbund_model::{Command, Hash, Outcome, Refusal};
use verbund_node::{Clock as _, NotTaken};

use crate::directives::{exclusion, sign};
use crate::kit::{Cluster, until};
use crate::life::entry_exists;

const MONTH: i64 = 30 * 24 * 3_600_000;

async fn upgrade(cluster: &Cluster) {
    for format in 2..=verbund_machine::format::REPAIRS {
        let propose = Command::Propose { action: Action::SwitchOn { format } };
        cluster.must(0, cluster.coordinator.envelope(propose)).await;
    }
    cluster.until_equal().await;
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
    upgrade(&cluster).await;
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
    let mut cluster = Cluster::found().await;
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
