//! Attack 13: an excluded site tries to return with its old disk and node id, with an invitation
//! for its old name, or under a new name with its old keys (openraft's note on node ids that
//! return).
//!
//! Expected: all refused permanently. The only way back is an invitation for a new name with new
//! keys, as the control shows. Tested elsewhere: a removed node of a site that stays a member
//! (`raft/node/tests/cluster/life.rs`), and a node that lost its log
//! (`raft/store/tests/store/open.rs`).

use std::time::Duration;

use anyhow::ensure;
use verbund_identity::InvitationToken;
use verbund_keys::SoftwareKey;
use verbund_kit::joiner::{Contact, Joiner};
use verbund_kit::peer::{Says, Vote, ask_for_vote, node_identity, site_keys};
use verbund_kit::{Federation, Settings, until_async};
use verbund_model::Algorithm;
use verbund_model::resource::Der;

const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn old_disk_name_and_keys_stay_excluded() {
    let extra = "log: {level: debug}".to_owned();
    let mut federation =
        Federation::of(2, Settings { extra, ..Settings::default() }).await.unwrap();
    let (ours, theirs) = (federation.node_of(0, 0).unwrap(), federation.node_of(1, 0).unwrap());
    let identity = node_identity(&federation.sites[1], theirs).unwrap();
    let connected = || async {
        ensure!(federation.is_connected(0, 1)?, "not connected");
        Ok(())
    };
    until_async("control: the site is connected before the exclusion", TIMEOUT, connected)
        .await
        .unwrap();
    federation.exclude(1, 0, &[]).unwrap();

    // With its old disk, the same daemon starts again and keeps dialling.
    federation.sites[1].kill().unwrap();
    let cli = federation.cli.clone();
    federation.sites[1].launch(&cli).unwrap();
    let refusals = || {
        std::fs::read_to_string(federation.sites[0].log())
            .unwrap()
            .matches("rejected a connection")
            .count()
    };
    let before = refusals();
    let dialled = || async {
        ensure!(refusals() > before + 2, "the old daemon was not refused yet");
        Ok(())
    };
    until_async("the old daemon connecting repeatedly", TIMEOUT, dialled).await.unwrap();
    let says = Says { federation: federation.id, from: theirs, to: ours };
    let old = Vote { term: 0, node: theirs.0, committed: false };
    let asked = tokio::time::timeout(
        Duration::from_secs(5),
        ask_for_vote(&federation.sites[0], &identity, says, old),
    )
    .await;
    assert!(!matches!(asked, Ok(Ok(Ok(_)))), "the old node id was answered: {asked:?}");
    assert!(!federation.is_connected(0, 1).unwrap());

    // Try the site's old name.
    let (contact, out) =
        (federation.sites[0].peer_address(), federation.cli.path("again").display().to_string());
    let again = [
        "--context",
        "coordinator-1",
        "invite",
        "s2",
        "--org",
        "o1",
        "--contact",
        &contact,
        "--out",
        &out,
    ];
    let said = federation.cli.say(&again).unwrap();
    assert!(said.code == 1 && said.err.contains("excluded"), "{said:?}");

    // Try its old keys under a new name. Another member lends a new invitation to the excluded
    // site.
    let new = federation.invite().unwrap();
    let text = std::fs::read_to_string(federation.invitation(new)).unwrap();
    let disguised = Joiner::new(&federation.sites[1], &text).unwrap();
    let node = SoftwareKey::generate(Algorithm::P256).unwrap();
    let request = disguised.request(&federation.sites[1], &node).unwrap();
    let envelope = disguised.sign(request, &node, disguised.one_time_key().unwrap()).unwrap();
    let mut contact = Contact::of(&federation.sites[0]).await.unwrap();
    let refused = disguised.hand_in(&mut contact, &envelope).await.unwrap().refusal().unwrap();
    assert_eq!(refused, "excluded");
    // A single old key is enough for a refusal. This is a new site's request that also names the
    // excluded site's trust anchor.
    let true_one = Joiner::new(&federation.sites[new], &text).unwrap();
    let mut mixed = true_one.request(&federation.sites[new], &node).unwrap();
    let old_keys = site_keys(&federation.sites[1]).unwrap();
    mixed.anchors.push(Der(old_keys.anchor_certificate().der().to_vec()));
    let envelope = true_one.sign(mixed, &node, true_one.one_time_key().unwrap()).unwrap();
    let refused = true_one.hand_in(&mut contact, &envelope).await.unwrap().refusal().unwrap();
    assert_eq!(refused, "excluded", "an excluded trust anchor next to a new one");

    assert_eq!(InvitationToken::from_text(&text).unwrap().site.as_str(), "s3");
    federation.join(new).await.expect("control: a new site with its own keys can join");
}
