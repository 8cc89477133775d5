//! Announced absences and profiles of timings, with real daemons and simulated clusters.

use std::time::Duration;

use anyhow::{Result, ensure};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::placements::{All, expect_untouched};
use verbund_kit::{Federation, Placements, Serving, Settings, until_async};
use verbund_model::resource::{FenceLevel, Mode};

use crate::site_loss::{BOUND, PARALLEL, cluster_of, elsewhere, federation, settle_at};

/// Longer than the quick timings need to find a site lost and to end its lease.
const AWAY: Duration = Duration::from_secs(14);

fn count(federation: &Federation, site: usize, kind: &str) -> Result<usize> {
    let list = federation.cli.json(&["--context", &federation.sites[site].name, "get", kind])?;
    list["items"].as_array().map(Vec::len).ok_or_else(|| anyhow::anyhow!("not a list: {list}"))
}

fn serving(federation: &Federation) -> Result<Serving> {
    Serving::read(federation.sites.iter().flat_map(|site| &site.clusters))
}

fn node_of(federation: &Federation, site: usize) -> String {
    verbund_model::NodeId(federation.status(site).unwrap()["node"].as_u64().unwrap()).to_string()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn announced_absence_moves_nothing() {
    let (mut federation, operator) = federation().await;
    let site = federation.leader(0).unwrap();
    let guarded = Mode::Exclusive { fence: FenceLevel::Guard };
    settle_at(
        &federation,
        &operator,
        site,
        &[("parallel".to_owned(), PARALLEL), ("guarded".to_owned(), guarded)],
    )
    .await;
    let (watcher, cluster) = (federation.another(site).unwrap(), cluster_of(&federation, site));
    let (context, node) = (federation.sites[site].name.clone(), node_of(&federation, site));
    let away = ["--context", &context, "node", "away", &node, "--for", "30m"];
    let before =
        Placements::follow(&federation, watcher, &operator.author).await.unwrap().all().clone();
    let incidents = count(&federation, watcher, "incidents").unwrap();

    let outlook = federation.cli.json(&[&away[..], &["--dry-run"]].concat()).unwrap();
    assert_eq!(
        (&outlook["exclusive"][0], &outlook["parallel"][0]),
        (&"guarded".into(), &"parallel".into())
    );
    assert_eq!(
        (outlook["spare"].as_u64(), count(&federation, site, "absences").unwrap()),
        (Some(0), 0)
    );

    federation.cli.run(&[&away[..], &["--yes"]].concat()).unwrap();
    federation.sites[site].kill().unwrap();
    tokio::time::sleep(AWAY).await;
    let other = federation.sites[watcher].name.clone();
    let status = federation.cli.say(&["--context", &other, "status"]).unwrap().out;
    assert!(
        status.contains("node-away") && status.contains(&format!("verbund node back {node}")),
        "{status}"
    );
    assert!(
        serving(&federation).unwrap().now("guarded").is_empty(),
        "it must not run without a lease"
    );

    // A second voter would take the quorum with it.
    let second = [
        "--context",
        &other,
        "node",
        "away",
        &node_of(&federation, watcher),
        "--for",
        "5m",
        "--yes",
    ];
    let refused = federation.cli.say(&second).unwrap();
    assert!(refused.code != 0 && refused.err.contains("--accept quorum-loss"), "{refused:?}");

    federation.start(site).await.unwrap();
    let is_back = || async {
        ensure!(count(&federation, watcher, "absences")? == 0, "the absence has not ended");
        ensure!(
            serving(&federation)?.now("guarded") == [cluster.as_str()],
            "guarded does not run in place"
        );
        Ok(())
    };
    until_async("the end of the absence", BOUND, is_back).await.unwrap();
    let mut placements = Placements::follow(&federation, watcher, &operator.author).await.unwrap();
    expect_untouched(&federation, &before, placements.all(), &["parallel".to_owned()]).unwrap();
    assert_eq!(count(&federation, watcher, "incidents").unwrap(), incidents);
    federation.cli.run(&["--context", &context, "node", "back", &node]).unwrap();

    // Control: the workloads fail over as soon as the operator ends an absence while the node is
    // down.
    federation
        .cli
        .run(&["--context", &context, "node", "away", &node, "--for", "10m", "--yes"])
        .unwrap();
    federation.sites[site].kill().unwrap();
    let key = format!("admin-{}", federation.sites[site].organisation);
    federation.add_context("elsewhere", watcher, &key).unwrap();
    federation.cli.run(&["--context", "elsewhere", "node", "back", &node]).unwrap();
    let moved = |all: &All| {
        ["parallel", "guarded"].iter().try_for_each(|name| elsewhere(all, name, &cluster))
    };
    placements.until("the workloads elsewhere", BOUND, moved).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn coordinators_change_the_profile() {
    let federation =
        Federation::found(Settings { timings: "standard", ..Settings::default() }, None)
            .await
            .unwrap();
    let shown = || {
        let shown =
            federation.cli.json(&["--context", COORDINATOR, "describe", "timings"]).unwrap();
        (shown["profile"].as_str().map(str::to_owned), shown["restart"].as_u64().unwrap())
    };
    let set = |options: &[&str]| {
        federation
            .cli
            .run(
                &[&["--context", COORDINATOR, "federation", "set-timings", "--yes"][..], options]
                    .concat(),
            )
            .unwrap()
    };
    assert_eq!(shown(), (Some("standard".to_owned()), 17_000));

    set(&["--profile", "quick"]);
    assert_eq!(shown(), (Some("quick".to_owned()), 10_000));

    set(&["--profile", "standard", "--unreachable-after", "12s"]);
    assert_eq!(shown(), (None, 20_000));
}
