//! Log formats that a node does not know, or that are too low for it.

use verbund_machine::{FORMAT, MIN_FORMAT};
use verbund_model::resource::Action;
use verbund_model::{Accepted, Command, Refusal};
use verbund_node::{Role, SubmitError};

use crate::kit::{Cluster, until};
use crate::life::entry_exists;

/// The latest format of a later release, which adds two.
const LATER: u32 = FORMAT + 2;

fn switch_on(format: u32) -> Command {
    Command::Propose { action: Action::SwitchOn { format } }
}

/// Starts three nodes and enables the formats of a later release. One follower does not support
/// them, unless `updated` is set. Returns the cluster, that follower, and the index of the
/// entry that enabled them.
async fn switched_on(updated: bool) -> (Cluster, usize, u64) {
    let cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    let old = cluster.follower().await;
    cluster.must(leader, cluster.entry("before")).await;
    cluster.until_equal().await;

    for (number, running) in cluster.nodes.iter().flatten().enumerate() {
        if updated || number != old {
            running.node.tamper().know_format(LATER);
        }
    }

    let envelope = cluster.coordinator.envelope(switch_on(LATER));
    let Accepted::Changed { version } = cluster.must(leader, envelope).await else {
        panic!("one coordinator must be enough")
    };

    cluster.must(leader, cluster.entry("after")).await;
    (cluster, old, version)
}

#[tokio::test(flavor = "multi_thread")]
async fn older_build_halts_at_an_unknown_format() {
    let (mut cluster, old, entry) = switched_on(false).await;
    until("the old node has halted", || cluster.node(old).status().role == Role::Stopped).await;
    let said = cluster.node(old).stopped().await;
    let named = |text: &str| {
        text.contains(&format!("entry {entry} "))
            && text.contains(&format!("format {LATER}"))
            && text.contains("update it")
    };
    assert!(named(&said), "{said}");
    let alarms = cluster.node(old).alarms();
    let alarm = alarms
        .iter()
        .find(|raised| raised.alarm.name() == "unknown-format")
        .expect("the old node has the alarm");
    assert!(named(&alarm.alarm.to_string()), "{}", alarm.alarm);
    let state = cluster.node(old).read_stale().0;
    assert!(state.applied().index < entry, "the unknown entry must not be applied");
    assert!(
        entry_exists(&state, "before") && !entry_exists(&state, "after"),
        "no later entry may be applied"
    );

    // The others continue without that alarm.
    let others: Vec<usize> = (0..3).filter(|number| *number != old).collect();
    for number in &others {
        cluster.must(*number, cluster.entry(&format!("later-{number}"))).await;
        assert!(!cluster.running(*number).has_alarm("unknown-format"));
    }

    // The same build cannot start again, because of the same entry. After an update, the node
    // continues from there.
    let gone = cluster.kill(old).await;
    let said = cluster.does_not_revive(gone).await;
    assert!(named(&said), "{said}");
    cluster.knows_format = LATER;
    cluster.revive(old, gone).await;
    cluster.until_equal().await;
    let state = cluster.node(old).read_stale().0;
    assert!(
        others.iter().all(|number| entry_exists(&state, &format!("later-{number}"))),
        "the updated node must have all later entries"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn control_build_that_knows_the_format_continues() {
    let (cluster, new, entry) = switched_on(true).await;
    cluster.until_equal().await;
    let running = cluster.running(new);
    assert!(running.node.read_stale().0.applied().index > entry && running.alarms().is_empty());
    assert!(entry_exists(&running.node.read_stale().0, "after"));
}

/// If the node accepted it, replicas would apply the entry and halt until a release supports the
/// format.
#[tokio::test(flavor = "multi_thread")]
async fn node_refuses_to_enable_an_unknown_format() {
    let cluster = Cluster::found().await;
    let error =
        cluster.node(0).submit(cluster.coordinator.envelope(switch_on(LATER))).await.unwrap_err();
    let SubmitError::Refused(Refusal::Invalid { reason, .. }) = &error else { panic!("{error}") };
    assert!(reason.is("unknown_format"), "{error}");
    cluster.must(0, cluster.entry("after")).await;
    assert_eq!(cluster.node(0).read_stale().0.format(), FORMAT);

    cluster.node(0).tamper().know_format(LATER);
    cluster.must(0, cluster.coordinator.envelope(switch_on(LATER))).await;
    assert_eq!(cluster.node(0).read_stale().0.format(), LATER);
}

#[tokio::test(flavor = "multi_thread")]
async fn users_write_only_after_the_upgrade() {
    let cluster = Cluster::before_upgrade(3).await;
    let follower = cluster.follower().await;

    let error = cluster.node(follower).submit(cluster.provider_role()).await.unwrap_err();
    let needed = verbund_model::phrase::commands_of_format(MIN_FORMAT);
    assert!(
        matches!(&error, SubmitError::Refused(Refusal::NotEnabled { what }) if *what == needed)
    );

    // Sites must be able to replace the coordinators who could upgrade. Apply judges this one.
    let lost = Command::DeclareLost { keys: [].into(), site: None };
    let judged = cluster.node(follower).submit(cluster.admin.envelope(lost)).await;
    assert!(judged.is_ok(), "{judged:?}");

    cluster.must(follower, cluster.coordinator.envelope(switch_on(MIN_FORMAT))).await;
    cluster.must(follower, cluster.provider_role()).await;
    cluster.must(follower, cluster.entry("after")).await;
    assert!(entry_exists(&cluster.node(follower).read_stale().0, "after"));
}

#[tokio::test(flavor = "multi_thread")]
async fn heads_of_a_node_that_is_too_old_are_refused() {
    let cluster = Cluster::before_upgrade(3).await;
    let refused = || cluster.node(0).counts().calls_refused;
    let before = refused();

    cluster.node(1).tamper().know_format(MIN_FORMAT - 1);
    until("the node is refused", || refused() > before + 2).await;
}
