//! Two of five sites are killed (`kill -9`), one after the other, under a load of at least 200
//! writes/s. Afterwards, no member lacks an acknowledged write, and writes with an unknown outcome
//! were applied exactly once when sent again. One killed site catches up from the log, the other
//! from a snapshot.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rand::RngExt as _;
use rand::seq::SliceRandom as _;
use verbund_kit::checker::{check_members, equal_heads};
use verbund_kit::traffic::{Load, Traffic};
use verbund_kit::{Federation, Settings, metrics, seeded, until_async};

/// Entries between snapshots, and entries that are kept before a snapshot. A node that lacks less
/// than `KEPT` catches up from the log, one that lacks more than both from a snapshot.
const SNAPSHOT: usize = 1500;
const KEPT: usize = 3000;
/// Acknowledged writes between two faults.
const BETWEEN: usize = 1000;
/// Minimum load in writes per second. A slower run is void.
const LEAST_RATE: f64 = 200.0;
/// How long the acknowledgements may take.
const BOUND: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn acknowledged_writes_survive_two_killed_sites() {
    let mut rng =
        seeded("federation", "write_durability::acknowledged_writes_survive_two_killed_sites");
    let extra = format!(
        "raft: {{snapshotEntries: {SNAPSHOT}, keptEntries: {KEPT}}}\ncheckpoint: {{quietSeconds: 2}}"
    );
    let mut federation =
        Federation::of(5, Settings { extra, ..Settings::default() }).await.unwrap();
    let author = federation.new_provider("load").unwrap();
    let traffic = Traffic::start(&federation, &author, Load::default()).await.unwrap();
    traffic.acknowledge(BETWEEN).await.unwrap();

    // One of the two is the leader, first or second at random.
    let mut sites: Vec<usize> = (0..5).collect();
    sites.shuffle(&mut rng);
    let leader = federation.leader(sites[0]).unwrap();
    let other = sites.into_iter().find(|site| *site != leader).unwrap();
    let (first, second) = if rng.random_bool(0.5) { (leader, other) } else { (other, leader) };
    println!("killed: {} then {}; the leader was {}", first + 1, second + 1, leader + 1);
    traffic.kill_in_a_write(&mut federation.sites[first], first).await.unwrap();
    traffic.acknowledge(BETWEEN).await.unwrap();
    traffic.kill_in_a_write(&mut federation.sites[second], second).await.unwrap();
    traffic.acknowledge(BETWEEN).await.unwrap();

    federation.start(second).await.unwrap();
    let installed = caught_up(&federation, second, &traffic).await.unwrap();
    assert_eq!(installed, 0, "the second site must catch up from the log");
    traffic.acknowledge(SNAPSHOT + KEPT + BETWEEN).await.unwrap();
    federation.start(first).await.unwrap();
    let installed = caught_up(&federation, first, &traffic).await.unwrap();
    assert!(installed > 0, "the first site must catch up from a snapshot");

    let history = traffic.stop().await.unwrap();
    let ((gap, began), rate) = (history.longest_gap(), history.rate());
    let (writes, unknown) = (history.writes.len(), history.once_unknown());
    println!("{writes} writes at {rate:.0}/s, {unknown} of them once of unknown outcome");
    println!("longest gap in writes: {gap:?}, {began:?} after the beginning");
    assert!(rate >= LEAST_RATE, "VOID: {rate:.0} writes/s, less than {LEAST_RATE}");
    assert!(unknown > 0, "VOID: no write had an unknown outcome");
    check_members(&federation, &author, &history).await.unwrap();
    equal_heads(&federation, &author, history.last_version()).await.unwrap();
}

/// Waits until a returned site has all writes that are acknowledged now. Returns how many snapshots
/// it installed for that.
async fn caught_up(federation: &Federation, site: usize, traffic: &Traffic) -> Result<u64> {
    let site = &federation.sites[site];
    let wanted = traffic.last_version();
    let look = || async {
        let metrics = metrics::read(site.metrics_port).await?;
        let applied =
            metrics::value(&metrics, "verbund_applied_index").context("no applied index")?;
        ensure!(applied >= wanted as f64, "applied {applied}, not {wanted}");
        metrics::value(&metrics, "verbund_snapshots_installed_total")
            .context("no count of snapshots")
    };
    Ok(until_async(&format!("{} catching up", site.name), BOUND, look).await?.0 as u64)
}
