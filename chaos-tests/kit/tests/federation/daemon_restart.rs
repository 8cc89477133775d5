//! Restarts of a daemon, with three sites and a simulated cluster each. A daemon stops at once,
//! even if connections are open. It may be away for longer than the time after which an
//! unresponsive site is lost. Meanwhile, the workloads of its site are not moved or restarted,
//! whether it leads or not. A daemon that does not return, or that was killed, counts as lost.

mod absences;

use std::time::{Duration, Instant};

use verbund_kit::placements::{self, All};
use verbund_kit::{Federation, Operator, Placements};
use verbund_lease::RESTART;
use verbund_model::resource::{FenceLevel, Mode};

use crate::site_loss::{BOUND, PARALLEL, cluster_of, elsewhere, federation, settle_at};

/// How long a daemon is away: longer than the two seconds after which an unresponsive site is lost,
/// but shorter than a lease.
const AWAY: Duration = Duration::from_secs(4);
/// How long a daemon may take to stop.
const STOP: Duration = Duration::from_secs(1);

/// Creates a parallel and a guarded workload at `site`.
async fn workloads(
    federation: &Federation,
    operator: &Operator,
    site: usize,
    round: &str,
) -> [String; 2] {
    let names = ["parallel", "guarded"].map(|kind| format!("{kind}-{round}"));
    let modes = [PARALLEL, Mode::Exclusive { fence: FenceLevel::Guard }];
    settle_at(federation, operator, site, &names.iter().cloned().zip(modes).collect::<Vec<_>>())
        .await;
    names
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn restart_moves_no_workload() {
    let (mut federation, operator) = federation().await;
    let leader = federation.leader(0).unwrap();
    let mut stops = Vec::new();

    for (site, round) in [((leader + 1) % 3, "follows"), (leader, "leads")] {
        let names = workloads(&federation, &operator, site, round).await;
        let watcher = federation.another(site).unwrap();
        // Users and pages keep watches open, in addition to the calls of agents and peers.
        let mut open = Placements::follow(&federation, site, &operator.author).await.unwrap();
        let mut placements =
            Placements::follow(&federation, watcher, &operator.author).await.unwrap();
        let before = placements.all().clone();

        let told = Instant::now();
        federation.sites[site].terminate().unwrap();
        stops.push(told.elapsed());
        let ended = open
            .until("the end of the watch", STOP, |_| anyhow::bail!("the watch is still open"))
            .await
            .unwrap_err();
        assert!(!format!("{ended:#}").contains("the watch is still open"), "{ended:#}");

        tokio::time::sleep(AWAY).await;
        assert!(
            !federation.is_lost(site).unwrap(),
            "the site is lost, although it announced its restart\n{}",
            federation.logs()
        );

        federation.start(site).await.unwrap();
        // Without the announcement, the site would be reported as lost by now.
        tokio::time::sleep(AWAY).await;
        assert!(!federation.is_lost(site).unwrap());
        let looked = placements
            .until("nothing", Duration::from_millis(1), |_| anyhow::bail!("all is read"))
            .await;
        looked.unwrap_err();
        placements::expect_untouched(&federation, &before, placements.all(), &names).unwrap();
    }

    println!("daemons stopped within {stops:?}");
    assert!(stops.iter().min().unwrap() < &STOP, "{stops:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn daemon_that_stays_away_counts_as_lost() {
    let (mut federation, operator) = federation().await;
    let site = (federation.leader(0).unwrap() + 1) % 3;
    let names = workloads(&federation, &operator, site, "stopped").await;
    let (watcher, cluster) = (federation.another(site).unwrap(), cluster_of(&federation, site));
    let mut placements = Placements::follow(&federation, watcher, &operator.author).await.unwrap();
    let told = Instant::now();
    federation.sites[site].terminate().unwrap();
    let moved = |all: &All| elsewhere(all, &names[0], &cluster);
    let seen = placements.until("the parallel workload elsewhere", BOUND, moved).await.unwrap();
    println!(
        "a daemon that does not come back: its parallel workload was ready elsewhere after {:?}",
        seen - told
    );
    assert!(seen - told >= Duration::from_millis(RESTART), "{:?}", seen - told);
    federation.start(site).await.unwrap();
    federation.returned(site).await.unwrap();

    // Control: a killed daemon cannot announce its restart, and is lost as soon as usual.
    let names = workloads(&federation, &operator, site, "killed").await;
    let mut placements = Placements::follow(&federation, watcher, &operator.author).await.unwrap();
    let killed = Instant::now();
    federation.sites[site].kill().unwrap();
    let moved = |all: &All| elsewhere(all, &names[0], &cluster);
    let seen = placements.until("the parallel workload elsewhere", BOUND, moved).await.unwrap();
    println!(
        "a daemon that was killed: its parallel workload was ready elsewhere after {:?}",
        seen - killed
    );
    assert!(seen - killed < Duration::from_millis(RESTART), "{:?}", seen - killed);
}
