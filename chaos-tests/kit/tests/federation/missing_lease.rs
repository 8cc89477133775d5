//! Status, lists, page and metrics report a cluster that has an exclusive workload, but holds no
//! lease.

use std::time::Duration;

use anyhow::{Result, ensure};
use verbund_kit::{Browser, Federation, Said, Serving, Ui, Workload, metrics, until_async};
use verbund_model::resource::{FailoverAuthority, FenceLevel, Mode};

use crate::site_loss::{BOUND, federation};

/// Returns a federation in which `kfz` runs at s1-1, and stays there until a person moves it.
async fn with_exclusive_workload() -> Federation {
    let (federation, operator) = federation().await;
    let kfz = Workload::new("kfz", Mode::Exclusive { fence: FenceLevel::Guard }).unwrap();
    operator
        .settle_at(&federation, 0, &[kfz.moved_by(FailoverAuthority::Manual, 0)])
        .await
        .unwrap();
    federation
}

/// Waits until status and metrics of a site report the alarm with this remedy. With `None`, waits
/// until they do not.
async fn expect_alarm(federation: &Federation, site: usize, remedy: Option<&str>) {
    let site = &federation.sites[site];
    let look = || async {
        let said = federation.cli.say(&["--context", &site.name, "status"])?;
        let text = said.out.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some(remedy) = remedy {
            let parts = ["no-lease cluster s1-1", "its exclusive workload kfz", remedy];
            ensure!(said.code == 3 && parts.iter().all(|part| text.contains(part)), "{said:?}");
        } else {
            ensure!(said.code != 3 && !text.contains("no-lease"), "{said:?}");
        }

        let missing = metrics::value(
            &metrics::read(site.metrics_port).await?,
            "verbund_cluster_lease_missing",
        );
        ensure!(
            missing == Some(f64::from(u8::from(remedy.is_some()))),
            "the metric is {missing:?}"
        );
        Ok(())
    };
    let found = until_async(&format!("{remedy:?} at {}", site.name), BOUND, look).await;
    found.unwrap_or_else(|error| panic!("{error:#}\n{}", federation.logs()));
}

fn placements(federation: &Federation) -> Result<String> {
    federation.cli.run(&["--context", "s1", "--consistency=stale", "get", "placements"])
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn paused_agent_raises_the_alarm_at_every_site() {
    let mut federation = with_exclusive_workload().await;
    expect_alarm(&federation, 1, None).await;

    federation.sites[0].clusters[0].freeze().unwrap();
    for site in 0..3 {
        expect_alarm(&federation, site, Some("Its agent does not renew the lease")).await;
    }

    let ui = Ui::start(&federation.cli, "s2").await.unwrap();
    let page = Browser::open(&federation.cli, &ui).await.unwrap();
    page.until("#frame-lead", "The cluster s1-1 holds no lease").await.unwrap();

    federation.sites[0].clusters[0].thaw().unwrap();
    for site in 0..3 {
        expect_alarm(&federation, site, None).await;
    }
}

/// The kernel keeps the connection of a paused agent open.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn paused_agent_gets_no_new_lease() {
    let mut federation = with_exclusive_workload().await;
    let cli = federation.cli.clone();
    let lease = || {
        let lease = cli.json(&["--context", "s2", "get", "leases", "s1-1"])?;
        anyhow::Ok((
            lease["status"]["generation"].as_u64().unwrap(),
            lease["status"]["open"] == true,
        ))
    };
    let (generation, _) = lease().unwrap();

    federation.sites[0].clusters[0].freeze().unwrap();
    let has_ended = || async {
        ensure!(lease()? != (generation, true), "the lease is open");
        Ok(())
    };
    until_async("the end of the lease", BOUND, has_ended).await.unwrap();

    // A daemon reports its connected agents to the voters once a second.
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert_eq!(lease().unwrap(), (generation, false));
}

/// Without a quorum, nobody closes the lease, and the state says that the copy is ready.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn open_lease_without_grants_raises_the_alarm() {
    let mut federation = with_exclusive_workload().await;
    assert!(!placements(&federation).unwrap().contains("no lease"));

    for site in [1, 2] {
        federation.sites[site].kill().unwrap();
    }
    expect_alarm(&federation, 0, Some("no majority of voters grants")).await;
    let lease = federation
        .cli
        .json(&["--context", "s1", "--consistency=stale", "get", "leases", "s1-1"])
        .unwrap();
    assert_eq!(lease["status"]["open"], true, "VOID: the lease was closed");
    let listed = placements(&federation).unwrap();
    assert!(listed.contains("s1-1 (must stop: the cluster holds no lease)"), "{listed}");

    let is_stopped = || async {
        let serving = Serving::read(&federation.sites[0].clusters)?;
        ensure!(serving.now("kfz").is_empty(), "kfz runs");
        Ok(())
    };
    until_async("the stop of kfz", BOUND, is_stopped).await.unwrap();

    let returned = verbund_kit::author::now();
    for site in [1, 2] {
        federation.start(site).await.unwrap();
    }
    expect_alarm(&federation, 0, None).await;

    // The log could record nothing while the copy was stopped.
    let report = ["--context", "s1", "audit", "report", "--workload", "kfz", "-o", "json"];
    let has_ended = |said: &Said| said.code == 0 && said.json()["outage"]["ended"].is_u64();
    let outage = federation.cli.until(&report, has_ended).json()["outage"].take();
    assert!(outage["cause"] == "noLease" && outage["isBeginKnown"] == true, "{outage}");
    assert!(outage["began"].as_u64() < Some(returned), "{outage}");
}
