//! Exclusion by a directive's file. It takes effect at every connected site without the log:
//! connections and streams of the excluded site end, and its handshakes and certificates are
//! refused. A site that was down enforces it before it accepts any connection. This also works if
//! the excluded site leads, and if the quorum is lost because of the exclusion. In that case, the
//! log is completed automatically.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::api::{Watch, Watched};
use verbund_kit::peer::{Says, Vote, ask_for_vote, node_identity};
use verbund_kit::{Browser, Federation, Said, Settings, Ui, until_async};
use verbund_model::NodeId;
use verbund_tls::LiveIdentity;

/// How long automatic changes may take.
const TIMEOUT: Duration = Duration::from_secs(60);

async fn federation(sites: usize) -> Federation {
    Federation::of(sites, Settings { coordinators: 3, threshold: 2, ..Settings::default() })
        .await
        .unwrap()
}

/// Returns three sites, any of which can be excluded. A site that counted as lost before it was
/// started would not count for the quorum.
async fn three() -> Federation {
    let federation = federation(3).await;
    for site in 0..3 {
        federation.returned(site).await.unwrap();
    }
    federation
}

/// Requests a vote from `site` as the node of another site. Fails if it is refused, in the
/// handshake or later.
async fn votes(federation: &Federation, site: usize, as_node: usize, node: NodeId) -> Result<()> {
    let identity = node_identity(&federation.sites[as_node], node)?;
    let to = federation.node_of(site, site)?;
    let old = Vote { term: 0, node: node.0, committed: false };
    let says = Says { federation: federation.id, from: node, to };
    let asked = ask_for_vote(&federation.sites[site], &identity, says, old);
    let reply =
        tokio::time::timeout(Duration::from_secs(5), asked).await.context("no answer")??;
    reply.map(drop).map_err(|status| anyhow::anyhow!("{status}"))
}

/// Opens a watch at `site`, and waits for its first message.
async fn watch(federation: &Federation, site: usize, identity: &Arc<LiveIdentity>) -> Watch {
    let mut connection =
        federation.sites[site].endpoint().unwrap().connect(Some(identity)).await.unwrap();
    let mut watch = Watch::open(&mut connection, &["sites"]).await.unwrap();
    assert!(matches!(watch.next().await.unwrap(), Watched::Is(_)));
    watch
}

/// Reads a watch until it ends. Fails if that takes too long.
async fn ends(mut watch: Watch) -> Result<()> {
    let end = async { while watch.next().await.is_ok() {} };
    tokio::time::timeout(Duration::from_secs(10), end).await.context("the stream is still open")
}

#[tokio::test(flavor = "multi_thread")]
async fn excluded_site_is_disconnected_everywhere() {
    let mut federation = federation(4).await;
    let out = 3;
    let node = federation.node_of(out, 0).unwrap();
    let theirs = federation.administrator_of(out).await.unwrap();
    // Control: everything that is refused later succeeds now.
    let mut streams = Vec::new();
    for site in 0..out {
        federation.reads(site, &theirs).await.unwrap();
        votes(&federation, site, out, node).await.unwrap();
        streams.push(watch(&federation, site, &theirs).await);
    }
    let ours = federation.administrator_of(0).await.unwrap();
    // A suspension, which one coordinator can revert, keeps the site connected.
    let standing = || {
        federation.cli.json(&["--context", "s1", "get", "sites", "s3"]).unwrap()["status"]["standing"].clone()
    };
    federation.cli.run(&["--context", "coordinator-1", "suspend", "site", "s3", "--yes"]).unwrap();
    assert_eq!(
        (standing(), federation.is_connected(0, 2).unwrap()),
        (serde_json::json!("suspended"), true)
    );
    federation.cli.run(&["--context", "coordinator-1", "resume", "site", "s3"]).unwrap();
    assert_eq!(standing(), serde_json::json!("active"));
    let staying = watch(&federation, 1, &ours).await;

    // One of two signatures has no effect.
    let (said, file) = federation.draw_up(out, &[]).unwrap();
    assert_eq!(said.code, 8, "the directive must wait for a second signature: {said:?}");
    let shown = said.err.to_lowercase();
    assert!(
        shown.contains("voters remain") && shown.contains("stays a member"),
        "the command must show the consequences: {said:?}"
    );
    assert!(
        said.err.contains("as a file"),
        "without sealing keys, the directive is a file: {said:?}"
    );
    let said = federation.hand_in(1, &file, "1s").unwrap();
    assert_eq!(said.code, 1, "{said:?}");
    federation.reads(1, &theirs).await.unwrap();
    votes(&federation, 1, out, node).await.unwrap();

    // One site is down when the exclusion takes effect.
    federation.sites[2].kill().unwrap();
    federation.sign_directive(2, &file).unwrap();
    let said = federation.hand_in(1, &file, "3s").unwrap();
    assert_eq!(said.code, 4, "s3 has not answered: {said:?}");
    let seen: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    let enforced: Vec<&str> = seen["enforced"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|one| one["site"].as_str())
        .collect();
    assert!(
        enforced.contains(&"s1") && enforced.contains(&"s2") && !enforced.contains(&"s4"),
        "{seen}"
    );
    assert!(said.err.contains("Still to do"), "{said:?}");
    for stream in streams {
        ends(stream).await.unwrap();
    }
    assert!(
        tokio::time::timeout(Duration::from_secs(1), ends(staying)).await.is_err(),
        "the stream of a remaining site ended"
    );
    for site in 0..2 {
        federation.reads(site, &theirs).await.unwrap_err();
        votes(&federation, site, out, node).await.unwrap_err();
        assert!(!federation.is_connected(site, out).unwrap());
        federation.reads(site, &ours).await.unwrap();
    }

    // The excluded site keeps connecting. The site that was down never accepts it.
    let endpoint = federation.sites[2].endpoint().unwrap().clone();
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let probing = tokio::spawn(async move {
        let mut tries = 0_u32;
        let mut let_in = 0_u32;
        let mut stopped = std::pin::pin!(stopped);
        loop {
            let once = async {
                endpoint.connect(Some(&theirs)).await?.get("/v1/sites?consistency=stale").await
            };
            tokio::select! {
                _ = &mut stopped => return (tries, let_in),
                answer = tokio::time::timeout(Duration::from_secs(2), once) => {
                    tries += 1;
                    let_in += u32::from(matches!(answer, Ok(Ok(answer)) if answer.status.is_success()));
                }
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    });
    federation.start(2).await.unwrap();
    let all = || async {
        // Exit code 0 means that the log has the directive, and that no receipt is missing.
        federation.cli.run(&["--context", "s3", "describe", "directive", "1"])?;
        let shown = federation.cli.run(&["--context", "s3", "get", "directives", "-o", "wide"])?;
        ensure!(shown.contains("3 of 3"), "not all have answered: {shown}");
        Ok(())
    };
    until_async("receipts of all three", TIMEOUT, all).await.unwrap();
    votes(&federation, 2, out, node).await.unwrap_err();
    assert!(!federation.is_connected(2, out).unwrap());
    stop.send(()).unwrap();
    let (tries, let_in) = probing.await.unwrap();
    assert!(tries > 10, "VOID: the excluded site tried only {tries} times");
    assert_eq!(let_in, 0, "the excluded site connected, in {tries} attempts");

    // No site contacts the excluded one, but it still learns why, from the directive itself, which
    // contains the reason. It passes that on to a client that does not know it yet.
    let learns = || async {
        let mut status = federation.cli.command(&["--context", "s4", "status"]);
        let said = Said::of(status.env("XDG_STATE_HOME", federation.cli.path("other-machine")))?;
        ensure!(
            said.all().contains("site-excluded") && said.all().contains("sold the keys"),
            "{said:?}"
        );
        ensure!(!said.all().contains("node-removed"), "{said:?}");
        Ok(())
    };
    until_async("the excluded site learning the reason", TIMEOUT, learns).await.unwrap();

    // The exclusion survives a restart, and the command line still shows it.
    federation.sites[0].terminate().unwrap();
    federation.start(0).await.unwrap();
    votes(&federation, 0, out, node).await.unwrap_err();
    // Exit code 4 means that the receipts of the other sites may not have arrived again yet.
    let shown =
        federation.cli.run_to(&["--context", "s1", "describe", "directive", "1"], &[0, 4]).unwrap();
    assert!(shown.contains("exclude the site s4") && shown.contains("sold the keys"), "{shown}");
    let members = federation.cli.json(&["--context", "s1", "get", "sites"]).unwrap().to_string();
    assert!(members.contains("excluded"), "the log must contain the exclusion: {members}");
    let said = federation.draw_up(out, &[]).unwrap().0;
    assert!(
        said.code == 1 && said.err.contains("site s4 is already excluded"),
        "a second exclusion must be refused: {said:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn excluded_organisation_loses_its_sites_and_keys() {
    let federation = three().await;
    let out = 2;
    let node = federation.node_of(out, 0).unwrap();
    let theirs = federation.administrator_of(out).await.unwrap();
    for site in 0..out {
        federation.reads(site, &theirs).await.unwrap();
        votes(&federation, site, out, node).await.unwrap();
    }

    let seen = federation.exclude_organisation_of(out, 1).unwrap();
    assert!(!seen["recordedAfterMs"].is_null(), "{seen}");

    for site in 0..out {
        federation.reads(site, &theirs).await.unwrap_err();
        votes(&federation, site, out, node).await.unwrap_err();
        assert!(!federation.is_connected(site, out).unwrap());
    }

    let read = |kind: &str, name: &str| {
        federation.cli.json(&["--context", "s1", "get", kind, name]).unwrap()
    };
    for (kind, name) in [("sites", "s3"), ("organisations", "o3")] {
        assert_eq!(read(kind, name)["status"]["standing"], "excluded", "{kind}/{name}");
    }
    let keys = read_keys(&federation, "o3");
    assert!(
        !keys.is_empty() && keys.iter().all(|revoked| *revoked),
        "a user of the organisation still has a valid key: {keys:?}"
    );
}

/// Returns for each key of an organisation's users whether it was revoked.
fn read_keys(federation: &Federation, organisation: &str) -> Vec<bool> {
    let all = federation.cli.json(&["--context", "s1", "get", "keys"]).unwrap();
    let keys = all["items"].as_array().unwrap().iter();
    let theirs = keys.filter(|key| key["spec"]["owner"]["user"]["organisation"] == organisation);
    theirs.map(|key| key["status"]["revoked"] == true).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn excluded_leader_is_replaced() {
    let federation = three().await;
    let out = federation.leader(0).unwrap();
    let at = (out + 1) % 3;

    // The coordinators' context uses s1. If s1 is the leader, it creates the directive for its own
    // exclusion.
    let seen = federation.exclude(out, at, &[]).unwrap();
    assert!(!seen["recordedAfterMs"].is_null(), "{seen}");
    println!("the excluded site led; enforced: {}", seen["enforced"]);

    let node = federation.node_of(out, at).unwrap();
    let settled = || async {
        for site in (0..3).filter(|site| *site != out) {
            let status = federation.status(site)?;
            let voters = status["voters"].as_array().cloned().unwrap_or_default();
            ensure!(
                voters.len() == 1 && !voters.contains(&serde_json::json!(node)),
                "voters: {voters:?}"
            );
            ensure!(
                !status["leader"].is_null() && status["leader"] != serde_json::json!(node),
                "{}",
                status["leader"]
            );
        }
        Ok(())
    };
    until_async("a leader and a voter among the remaining sites", TIMEOUT, settled).await.unwrap();

    // Writes continue without it.
    let context = federation.sites[at].name.as_str();
    let organisation = federation.sites[at].organisation.as_str();
    let bind = ["--context", context, "create", "role", "admin", "auditor", "--org", organisation];
    federation.cli.run(&bind).unwrap();
    assert!(!federation.is_connected(at, out).unwrap());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn exclusion_without_quorum_is_recorded_later() {
    let mut federation = federation(5).await;
    // The coordinators' context uses s1.
    let out = 2;
    let node = federation.node_of(out, 0).unwrap();
    let theirs = federation.administrator_of(out).await.unwrap();
    federation.reads(1, &theirs).await.unwrap();
    for site in [3, 4] {
        federation.sites[site].kill().unwrap();
    }
    // The federation must notice the two lost sites before it can predict the consequences of
    // losing another.
    let refused = || async {
        let said = federation.draw_up(out, &[])?.0;
        ensure!(said.code == 3, "not refused: {said:?}");
        ensure!(said.err.contains("--accept quorum-loss"), "{said:?}");
        Ok(())
    };
    until_async("the loss of the quorum being announced", TIMEOUT, refused).await.unwrap();
    let seen = federation.exclude(out, 1, &["--accept", "quorum-loss"]).unwrap();
    assert!(
        seen["recordedAfterMs"].is_null(),
        "the directive was recorded without a quorum: {seen}"
    );
    println!("two of five were down; enforced: {}", seen["enforced"]);
    for site in 0..2 {
        federation.reads(site, &theirs).await.unwrap_err();
        votes(&federation, site, out, node).await.unwrap_err();
        assert!(!federation.is_connected(site, out).unwrap());
    }

    let get = |site: &str| {
        federation
            .cli
            .run(&["--context", site, "--consistency=stale", "get", "directives"])
            .unwrap()
    };
    for listed in ["s1", "s2"].map(get) {
        assert!(listed.contains("in force, not recorded") && listed.contains("s3"), "{listed}");
    }
    let ui = Ui::start(&federation.cli, "s2").await.unwrap();
    let page = Browser::open(&federation.cli, &ui).await.unwrap();
    page.go("/exclusion").await.unwrap();
    page.until("#past", "in force, not recorded").await.unwrap();

    federation.start(3).await.unwrap();
    let recorded = || async {
        ensure!(federation.recorded_directives(3)? == [true], "not recorded");
        Ok(())
    };
    until_async("the log recording the directive automatically", TIMEOUT, recorded).await.unwrap();
    federation.reads(3, &theirs).await.unwrap_err();
    let listed = federation
        .cli
        .run(&["--context", "s4", "--consistency=stale", "get", "directives"])
        .unwrap();
    assert!(listed.matches("s3").count() == 1 && !listed.contains("not recorded"), "{listed}");
}
