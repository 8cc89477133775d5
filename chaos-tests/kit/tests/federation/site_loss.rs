//! The loss of a site, with three sites and a simulated cluster each. When a site is lost
//! (`kill -9` of daemon and agent), leader or not, its parallel workloads become ready elsewhere,
//! based on a verdict of a majority of voters. An exclusive workload of level `guard` moves only
//! after such a verdict has ended its lease, one of level `agent` only after an operator's
//! `cluster confirm-stopped`. A site that is isolated while its cluster runs keeps its parallel
//! workloads and fences its exclusive ones. After its return, it restarts none of the exclusive
//! ones, and gives up the others. If failover needs a decision, an incident asks the operator, and
//! the workload does not move before that.
//!
//! Tests wait for conditions, and print how long they took. No test depends on timing.

use std::time::Duration;

use anyhow::{Result, ensure};
use verbund_kit::checker::export_reaching;
use verbund_kit::placements::{All, Placed};
use verbund_kit::{
    Federation, Operator, Placements, Replay, Serving, Settings, Workload, until_async,
};
use verbund_model::resource::{
    CopyRole, FailoverAuthority, FenceLevel, Incident, Mode, VoterFinding, Waiting,
};

/// Number of sites, each with a voter and a cluster.
const SITES: usize = 3;
/// How long anything may take on a busy machine.
pub(crate) const BOUND: Duration = Duration::from_secs(120);
pub(crate) const PARALLEL: Mode = Mode::Parallel { copies: 1 };

/// Returns a federation with clusters, and an operator of workloads.
pub(crate) async fn federation() -> (Federation, Operator) {
    let mut federation = Federation::of(SITES, Settings::default()).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    let operator = Operator::new(&federation, "ops", 0).await.unwrap();
    (federation, operator)
}

fn names(prefix: &str, count: usize) -> Vec<String> {
    (1..=count).map(|number| format!("{prefix}-{number}")).collect()
}

/// Runs workloads at one site, each with a standby at another, then lets them move anywhere.
pub(crate) async fn settle_at(
    federation: &Federation,
    operator: &Operator,
    site: usize,
    wanted: &[(String, Mode)],
) {
    let all: Vec<Workload> =
        wanted.iter().map(|(name, mode)| Workload::new(name, mode.clone()).unwrap()).collect();
    operator.settle_at(federation, site, &all).await.unwrap();
}

pub(crate) fn cluster_of(federation: &Federation, site: usize) -> String {
    federation.sites[site].clusters[0].name.clone()
}

fn placed<'a>(all: &'a All, name: &str) -> Result<&'a Placed> {
    let found = all.iter().find(|(workload, _)| workload.as_str() == name);
    found.map(|(_, placed)| placed).ok_or_else(|| anyhow::anyhow!("{name} has no placement"))
}

/// Fails unless a workload is ready at exactly one cluster other than `old`.
pub(crate) fn elsewhere(all: &All, name: &str, old: &str) -> Result<()> {
    let placed = placed(all, name)?;
    let ready: Vec<&str> = placed.ready().collect();
    ensure!(
        ready.len() == 1 && ready[0] != old,
        "{name} is not ready elsewhere than {old}: {placed:?}"
    );
    Ok(())
}

/// Applies a site's audit export again, as far as the site has applied the log now.
async fn replay(federation: &Federation, operator: &Operator, site: usize) -> Replay {
    let mut connection = federation.connect(site, &operator.author).await.unwrap();
    let applied = federation.status(site).unwrap()["applied"].as_u64().unwrap();
    let export = export_reaching(&mut connection, applied).await.unwrap();
    let file = federation.cli.path("export.audit");
    std::fs::write(&file, &export).unwrap();
    let (file, id) = (file.display().to_string(), federation.id.to_string());
    federation.cli.run(&["audit", "verify", &file, "--federation", &id]).unwrap();
    Replay::of(&export).unwrap()
}

/// Checks that the last activation of each workload is based on a majority's verdict about this
/// site, and was at another site.
fn expect_moved_by_verdict(
    federation: &Federation,
    replay: &Replay,
    workloads: &[String],
    site: usize,
) {
    let (name, cluster) = (&federation.sites[site].name, cluster_of(federation, site));
    for workload in workloads {
        let last = replay.moves_of(workload).last().unwrap();
        let finding = replay
            .finding(last, SITES)
            .unwrap()
            .unwrap_or_else(|| panic!("{last:?} is not based on a verdict"));
        let VoterFinding::Unreachable { site: lost, .. } = finding else {
            panic!("{last:?} is based on {finding:?}")
        };
        assert_eq!(lost.as_str(), name);
        assert_ne!(last.cluster.as_str(), cluster);
        // According to the records, it was active at the lost site before.
        let before =
            replay.moves_of(workload).take_while(|moved| moved.index < last.index).last().unwrap();
        assert_eq!(before.cluster.as_str(), cluster, "{workload} was somewhere else before");
    }
}

/// Kills a site that runs these parallel workloads, and waits until they are ready elsewhere.
async fn expect_failover(
    federation: &mut Federation,
    operator: &Operator,
    site: usize,
    workloads: &[String],
    what: &str,
) {
    let cluster = cluster_of(federation, site);
    let watcher = federation.another(site).unwrap();
    let mut placements = Placements::follow(federation, watcher, &operator.author).await.unwrap();
    let before = federation.lose(site).unwrap();
    let moved = |all: &All| workloads.iter().try_for_each(|name| elsewhere(all, name, &cluster));
    let seen =
        placements.until("workloads ready elsewhere", BOUND, moved).await.unwrap_or_else(|error| {
            panic!("{error:#}\n{}", federation.logs());
        });
    println!(
        "{what}: {} workloads ready elsewhere {:?} after the loss",
        workloads.len(),
        seen - before
    );
    let replay = replay(federation, operator, watcher).await;
    expect_moved_by_verdict(federation, &replay, workloads, site);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn parallel_workloads_move_when_any_site_is_lost() {
    let (mut federation, operator) = federation().await;
    let workloads = names("register", 6);
    let wanted: Vec<(String, Mode)> =
        workloads.iter().map(|name| (name.clone(), PARALLEL)).collect();

    let follower = (federation.leader(0).unwrap() + 1) % SITES;
    settle_at(&federation, &operator, follower, &wanted).await;
    expect_failover(&mut federation, &operator, follower, &workloads, "a site that does not lead")
        .await;
    federation.bring_back(follower).await.unwrap();
    expect_given_up(&federation, &operator, follower, &workloads).await;

    let leader = federation.leader(follower).unwrap();
    settle_at(&federation, &operator, leader, &wanted).await;
    assert_eq!(federation.leader(follower).unwrap(), leader, "VOID: another site leads by now");
    expect_failover(&mut federation, &operator, leader, &workloads, "the site that leads").await;
    federation.bring_back(leader).await.unwrap();
    expect_given_up(&federation, &operator, leader, &workloads).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn one_review_closes_the_changes_of_a_verdict() {
    let (mut federation, operator) = federation().await;
    let workloads = names("register", 3);
    let wanted: Vec<_> = workloads.iter().map(|name| (name.clone(), PARALLEL)).collect();
    settle_at(&federation, &operator, 2, &wanted).await;
    expect_failover(&mut federation, &operator, 2, &workloads, "a site").await;

    let say = |context: &str, command: &str| {
        let arguments: Vec<_> =
            ["--context", context].into_iter().chain(command.split(' ')).collect();
        federation.cli.call(&arguments)
    };
    let reviewed = || say("s1", "get changes -o json").out.matches("power-failure").count();

    let status = say("s1", "status").out;
    let verdict = status.split("--verdict ").nth(1).and_then(|rest| rest.split(' ').next());
    let review =
        format!("close change --verdict {} --review power-failure", verdict.expect(&status));

    // Another organisation, a missing role, and another verdict.
    say("s2", &review).expect(1);
    say("s1", &review).expect(1);
    say("s1", "create role admin softwarebetreiber --org o1").expect(0);
    say("s1", "close change --verdict 1 --review power-failure").expect(1);
    assert_eq!(reviewed(), 0);

    say("s1", &review).expect(0);
    assert_eq!(reviewed(), 3);
}

/// Waits until a returned site has given up all workloads that moved away, and has stopped their
/// old copies.
async fn expect_given_up(
    federation: &Federation,
    operator: &Operator,
    site: usize,
    workloads: &[String],
) {
    let cluster = cluster_of(federation, site);
    let mut placements =
        Placements::follow(federation, federation.another(site).unwrap(), &operator.author)
            .await
            .unwrap();
    let given_up = |all: &All| {
        workloads.iter().try_for_each(|name| {
            let placed = placed(all, name)?;
            ensure!(!placed.is_at(&cluster, CopyRole::Active), "{name} is back: {placed:?}");
            ensure!(
                !placed.is_at(&cluster, CopyRole::Stopping),
                "{name} is still being stopped: {placed:?}"
            );
            elsewhere(all, name, &cluster)
        })
    };
    let given_up =
        placements.until("the returned site giving up the moved workloads", BOUND, given_up).await;
    given_up.unwrap_or_else(|error| panic!("{error:#}\n{}", federation.logs()));
}

/// Runs a guarded, an agent-fenced and a parallel workload at a site that does not lead. Returns
/// its position.
async fn three_kinds(federation: &Federation, operator: &Operator) -> usize {
    let site = (federation.leader(0).unwrap() + 1) % SITES;
    let exclusive = |fence| Mode::Exclusive { fence };
    let wanted = [
        ("guarded".to_owned(), exclusive(FenceLevel::Guard)),
        ("fenced".to_owned(), exclusive(FenceLevel::Agent)),
        ("parallel".to_owned(), PARALLEL),
    ];
    settle_at(federation, operator, site, &wanted).await;
    site
}

/// Checks that a guarded workload moved because a majority's verdict ended the lease of its
/// cluster.
fn expect_moved_by_the_lease(replay: &Replay, workload: &str, cluster: &str) {
    let last = replay.moves_of(workload).last().unwrap();
    let finding = replay.finding(last, SITES).unwrap();
    let ended = matches!(finding, Some(VoterFinding::LeaseEnded { cluster: ended, .. }) if ended.as_str() == cluster);
    assert!(ended, "{last:?} is based on {finding:?}");
    assert_ne!(last.cluster.as_str(), cluster);
}

/// Checks what the workloads of [`three_kinds`] leave of the loss of a site: the report, the same one
/// from an export, and lines in the audit log and in the descriptions.
fn expect_evidence(federation: &Federation, context: &str, lost: usize) {
    let (cli, site) = (&federation.cli, &federation.sites[lost]);
    let words = |line: &str| format!("--context {context} {line}");
    let call = |line: &str| cli.call(&Vec::from_iter(words(line).split(' ')));

    let report = call("audit report --workload fenced -o json").expect(0).json()["outage"].take();
    assert_eq!(report["cause"]["siteLost"]["site"], *site.name, "{report}");
    assert!(report["isBeginKnown"] == true && report["ended"].is_u64(), "{report}");

    let text = call("audit report --workload fenced --out outage.html").expect(0).out;
    let confirmed = format!("{}/admin confirmed that the copy on", site.organisation);
    let page = std::fs::read_to_string(cli.path("outage.html")).unwrap();
    assert!(text.contains(&confirmed) && page.contains(&confirmed), "{text}");
    call("audit report --workload fenced --out outage.html").expect(2);
    call("audit report --workload fenced 1").expect(1);
    call("audit report --workload unknown").expect(1);

    let change = report["change"].as_str().unwrap();
    for line in ["describe workload fenced", &format!("describe change {change}")] {
        let said = call(line).expect(0).out;
        assert!(said.contains(&format!("was lost; {} → ", site.clusters[0].name)), "{said}");
    }

    // An export ends where a majority of sites has signed the log.
    let end = report["steps"].as_array().unwrap().last().unwrap()["index"].as_u64();
    let list = words("audit list -o json");
    cli.until(&Vec::from_iter(list.split(' ')), |said| {
        said.json()["head"]["index"].as_u64() >= end
    });
    assert!(call("audit list").expect(0).out.contains("told to start: guarded on"));

    call("audit export --out outage.audit").expect(0);
    let again = call("audit report --workload fenced --export outage.audit -o json").expect(0);
    assert_eq!(again.json()["outage"], report);
}

#[tokio::test(flavor = "multi_thread")]
async fn exclusive_workload_moves_only_after_fencing() {
    let (mut federation, operator) = federation().await;
    let site = three_kinds(&federation, &operator).await;
    let (watcher, cluster) = (federation.another(site).unwrap(), cluster_of(&federation, site));
    let mut placements = Placements::follow(&federation, watcher, &operator.author).await.unwrap();
    let before = federation.lose(site).unwrap();
    let seen = placements
        .until("parallel", BOUND, |all| elsewhere(all, "parallel", &cluster))
        .await
        .unwrap();
    println!("parallel: ready elsewhere {:?} after the loss", seen - before);
    let seen = placements
        .until("guarded", BOUND, |all| elsewhere(all, "guarded", &cluster))
        .await
        .unwrap();
    println!("exclusive, level guard: ready elsewhere {:?} after the loss", seen - before);
    let waits = |all: &All| {
        let placed = placed(all, "fenced")?;
        let fence = Some(Waiting::Fence { cluster: cluster.parse()? });
        ensure!(placed.waiting == fence && placed.of(CopyRole::Active).count() == 0, "{placed:?}");
        Ok(placed.of(CopyRole::Stopping).next().map_or(0, |copy| copy.epoch))
    };
    placements
        .until("fenced waiting for the operator", BOUND, |all| waits(all).map(drop))
        .await
        .unwrap();
    let epoch = waits(placements.all()).unwrap();
    let replay_before = replay(&federation, &operator, watcher).await;
    expect_moved_by_the_lease(&replay_before, "guarded", &cluster);
    assert_eq!(
        replay_before.moves_of("fenced").last().unwrap().cluster.as_str(),
        cluster,
        "fenced has moved"
    );

    // The operator of the lost cluster confirms that its copy has stopped. Their own site is down,
    // so the command uses another one.
    let (owner, there) =
        (federation.sites[site].name.clone(), federation.sites[watcher].admin_address());
    let data = federation.sites[watcher].data_dir().display().to_string();
    let key = format!(
        "file:{}",
        federation.cli.path(&format!("admin-{}", federation.sites[site].organisation)).display()
    );
    let context = format!("{owner}-elsewhere");
    federation
        .cli
        .run(&["context", "add", &context, "--address", &there, "--data-dir", &data, "--key", &key])
        .unwrap();
    let epoch = epoch.to_string();
    let confirm = [
        "--context",
        &context,
        "cluster",
        "confirm-stopped",
        "fenced",
        "--cluster",
        &cluster,
        "--epoch",
        &epoch,
        "--yes",
    ];
    federation.cli.run(&confirm).unwrap();
    placements.until("fenced", BOUND, |all| elsewhere(all, "fenced", &cluster)).await.unwrap();

    expect_evidence(&federation, &context, site);

    federation.bring_back(site).await.unwrap();
    let all = ["guarded", "fenced", "parallel"].map(str::to_owned);
    expect_given_up(&federation, &operator, site, &all).await;
    let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters)).unwrap();
    for workload in ["guarded", "fenced"] {
        serving.expect_one_at_a_time(workload).unwrap();
        assert_eq!(
            serving.of(workload).len(),
            2,
            "{workload} must serve once at each site: {:?}",
            serving.of(workload)
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn isolated_site_keeps_only_parallel_workloads() {
    let (mut federation, operator) = federation().await;
    let site = three_kinds(&federation, &operator).await;
    let (watcher, cluster) = (federation.another(site).unwrap(), cluster_of(&federation, site));
    let mut placements = Placements::follow(&federation, watcher, &operator.author).await.unwrap();
    // The frozen daemon isolates the agent and its cluster, which keep running.
    federation.sites[site].freeze().unwrap();
    let moved = |all: &All| {
        ["parallel", "guarded"].iter().try_for_each(|name| elsewhere(all, name, &cluster))
    };
    placements
        .until("the parallel and the guarded workload elsewhere", BOUND, moved)
        .await
        .unwrap();
    let waits = |all: &All| {
        let placed = placed(all, "fenced")?;
        ensure!(placed.waiting.is_some() && placed.of(CopyRole::Active).count() == 0, "{placed:?}");
        Ok(())
    };
    placements.until("fenced waiting", BOUND, waits).await.unwrap();
    let serving =
        || Serving::read(federation.sites.iter().flat_map(|site| &site.clusters)).unwrap();
    let there =
        |serving: &Serving, workload: &str| serving.now(workload).contains(&cluster.as_str());
    let cut_off = serving();
    assert!(
        there(&cut_off, "parallel"),
        "a cut-off site keeps its parallel workloads (I14): {:?}",
        cut_off.of("parallel")
    );
    assert_eq!(cut_off.now("parallel").len(), 2, "the parallel workload must also run elsewhere");
    for workload in ["guarded", "fenced"] {
        assert!(
            !there(&cut_off, workload),
            "{workload} still runs without its lease: {:?}",
            cut_off.of(workload)
        );
    }

    federation.sites[site].thaw().unwrap();
    federation.returned(site).await.unwrap();
    // The running agent signs the receipt that the workload was waiting for.
    placements.until("fenced", BOUND, |all| elsewhere(all, "fenced", &cluster)).await.unwrap();
    expect_given_up(&federation, &operator, site, &["guarded".to_owned(), "parallel".to_owned()])
        .await;
    let look = || async {
        let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters))?;
        ensure!(serving.now("parallel").len() == 1, "{:?}", serving.of("parallel"));
        Ok(serving)
    };
    let (serving, _) = until_async("one copy of the parallel workload", BOUND, look).await.unwrap();
    assert!(!there(&serving, "parallel") && !there(&serving, "guarded"));
    serving.expect_one_at_a_time("guarded").unwrap();
    serving.expect_one_at_a_time("fenced").unwrap();
    let replay = replay(&federation, &operator, watcher).await;
    expect_moved_by_the_lease(&replay, "guarded", &cluster);
}

/// Returns the open incidents of a workload, as the command line lists them.
fn incidents(federation: &Federation, workload: &str) -> Result<Vec<Incident>> {
    let list = federation.cli.json(&[
        "--context",
        "s1",
        "get",
        "incidents",
        "--open",
        "--workload",
        workload,
    ])?;
    let items = list["items"].as_array().ok_or_else(|| anyhow::anyhow!("no list: {list}"))?;
    let whole = |item: &serde_json::Value| {
        let mut fields = item["spec"].clone();
        fields["name"] = item["metadata"]["name"].clone();
        for field in ["awaits", "resolved"] {
            fields[field] = item["status"][field].clone();
        }
        Ok(serde_json::from_value(fields)?)
    };
    items.iter().map(whole).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn failover_on_request_waits_for_the_operator() {
    let (mut federation, operator) = federation().await;
    federation
        .cli
        .run(&["--context", "s1", "create", "role", "admin", "softwarebetreiber", "--org", "o1"])
        .unwrap();
    // The operator's context uses the first site. Another site is lost, which does not lead.
    let leader = federation.leader(0).unwrap();
    let site = (1..SITES).find(|site| *site != leader).unwrap();
    let guarded = || Mode::Exclusive { fence: FenceLevel::Guard };
    let wanted = [
        Workload::new("by-itself", guarded()).unwrap(),
        Workload::new("asked", guarded()).unwrap().moved_by(FailoverAuthority::Ask, 30),
    ];
    operator.settle_at(&federation, site, &wanted).await.unwrap();
    let (cluster, name) = (cluster_of(&federation, site), federation.sites[site].name.clone());
    assert_eq!(incidents(&federation, "asked").unwrap(), []);

    let mut placements = Placements::follow(&federation, 0, &operator.author).await.unwrap();
    federation.lose(site).unwrap();
    // The end of the lease moves one workload, while the other one waits.
    placements
        .until("by-itself elsewhere", BOUND, |all| elsewhere(all, "by-itself", &cluster))
        .await
        .unwrap();
    let waits = |all: &All| {
        let placed = placed(all, "asked")?;
        ensure!(placed.waiting == Some(Waiting::Person), "{placed:?}");
        ensure!(
            placed.is_at(&cluster, CopyRole::Active) && placed.of(CopyRole::Active).count() == 1,
            "{placed:?}"
        );
        Ok(())
    };
    placements.until("asked waiting for the operator", BOUND, waits).await.unwrap();
    let awaited = |incidents: &[Incident]| {
        let asks: Vec<_> = incidents.iter().filter(|incident| incident.awaits.is_some()).collect();
        ensure!(
            asks.len() == 1 && asks[0].cluster.as_str() == cluster,
            "no incident awaits a decision: {incidents:?}"
        );
        Ok(asks[0].clone())
    };
    let asks = awaited(&incidents(&federation, "asked").unwrap()).unwrap();
    assert_eq!((asks.organisation.as_str(), asks.awaits.unwrap().rpo), ("o1", 30), "{asks:?}");
    let told = incidents(&federation, "by-itself").unwrap();
    assert!(told.iter().all(|incident| incident.awaits.is_none()), "{told:?}");
    // The status shows the question and the command for the decision.
    let status = federation.cli.say(&["--context", "s1", "status"]).unwrap();
    for part in [name.as_str(), asks.name.as_str(), "verbund failover asked", "30 s"] {
        assert!(status.out.contains(part), "\"{part}\" is missing:\n{}", status.out);
    }
    let before = replay(&federation, &operator, 0).await;
    assert_eq!(
        before.moves_of("asked").last().unwrap().cluster.as_str(),
        cluster,
        "asked has moved"
    );
    placements.until("asked still waiting", BOUND, waits).await.unwrap();

    // The administrator of another organisation may not decide.
    let other = federation
        .sites
        .iter()
        .find(|other| other.runs() && other.name != "s1")
        .unwrap()
        .name
        .clone();
    let foreign = federation.cli.say(&["--context", &other, "failover", "asked", "--yes"]).unwrap();
    assert_eq!(foreign.code, 1, "{}{}", foreign.out, foreign.err);
    federation.cli.run(&["--context", "s1", "failover", "asked", "--yes"]).unwrap();
    placements
        .until("asked elsewhere", BOUND, |all| elsewhere(all, "asked", &cluster))
        .await
        .unwrap();
    let after = incidents(&federation, "asked").unwrap();
    assert!(
        after.iter().all(|incident| incident.awaits.is_none()),
        "an incident still awaits a decision: {after:?}"
    );
    let replay = replay(&federation, &operator, 0).await;
    let last = replay.moves_of("asked").last().unwrap();
    assert!(
        replay.finding(last, SITES).unwrap().is_none(),
        "a verdict moved the workload, not the operator: {last:?}"
    );

    federation.bring_back(site).await.unwrap();
    expect_given_up(&federation, &operator, site, &["asked".to_owned(), "by-itself".to_owned()])
        .await;
    let over = || async {
        let open = incidents(&federation, "asked")?;
        ensure!(open.is_empty(), "{open:?}");
        Ok(())
    };
    until_async("the incident being over", BOUND, over).await.unwrap();
    let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters)).unwrap();
    serving.expect_one_at_a_time("asked").unwrap();
}
