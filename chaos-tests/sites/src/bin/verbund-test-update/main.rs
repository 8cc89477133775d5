//! Updates a federation from the first release to the current version, site by site, under a steady load of writes and with
//! workloads at each site. Checks whether any workload is interrupted.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use clap::Parser;
use verbund_kit::checker::{check_members, equal_heads};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::federation::clusters::SIMULATED;
use verbund_kit::placements::{All, expect_untouched};
use verbund_kit::traffic::{History, Load, Traffic};
use verbund_kit::{
    Author, Cluster, Federation, Operator, Placements, Serving, Settings, UserCli, Workload, bench, cli, until_async,
};
use verbund_model::Hash;
use verbund_model::resource::{FenceLevel, Mode, ServedName};
use verbund_sites::or_interrupted;

/// Number of sites, each with a voter and a simulated cluster.
const SITES: usize = 3;
/// Timings during the update. A daemon of the first release takes up to eight seconds to stop, and does not announce its restart.
/// With the usual timings, its site would be lost, and the lease of its cluster would end.
const PATIENT: [&str; 6] = ["--lease", "30s", "--margin", "6s", "--unreachable-after", "30s"];
/// The usual timings.
const USUAL: [&str; 6] = ["--lease", "8400ms", "--margin", "1600ms", "--unreachable-after", "2s"];
/// How long anything may take on a busy machine.
const BOUND: Duration = Duration::from_secs(120);

/// Checks a rolling update from the first release. It must not lose an acknowledged write, and not move or restart a workload.
#[derive(Parser)]
#[command(name = "verbund-test-update")]
struct Options {
    /// The binary of an earlier release. .ci/first-release builds that of the first one.
    #[arg(long)]
    from: PathBuf,
    /// Load in writes per second, each with its own signature.
    #[arg(long, default_value_t = 200)]
    rate: u32,
    /// Number of acknowledged writes before the next site is updated.
    #[arg(long, default_value_t = 2_000)]
    between: usize,
}

#[tokio::main]
async fn main() -> ExitCode {
    bench::ended(env!("CARGO_BIN_NAME"), or_interrupted(act(&Options::parse())).await)
}

async fn act(options: &Options) -> Result<()> {
    println!("founding a federation of {SITES} sites with {}", options.from.display());
    let settings = Settings { binary: Some(options.from.clone()), ..Settings::default() };
    let mut federation = Federation::of(SITES, settings).await?;
    federation.simulate_clusters().await?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    let workloads = deploy(&federation, &operator).await?;
    // A simulated cluster ends with its agent. This one runs no workloads, so that its agent can be updated before the other
    // sites are.
    let idle = federation.add_cluster(0, SIMULATED)?;
    federation.sites[0].clusters[idle].launch(&federation.cli)?;
    federation.clusters_ready().await?;
    let author = federation.new_provider("load")?;
    set_timings(&federation, &PATIENT)?;
    let before = placements(&federation, &operator).await?;
    let traffic = Traffic::start(&federation, &author, Load { rate: options.rate, ..Load::default() }).await?;

    let old = federation.cli.clone();
    federation.cli = old.clone().with_binary(cli::binary()?);
    for site in 0..SITES {
        if site == SITES - 1 {
            refuses_new_format(&federation, &operator, site).await?;
        }
        traffic.acknowledge(options.between).await?;
        update(&mut federation, site).await?;
        if site == 0 {
            update_agent(&federation.cli, &mut federation.sites[0].clusters[idle])?;
        }
        // Replicas of both releases must place the workload in the same way.
        let late = Workload::new(&format!("late-{site}"), Mode::Parallel { copies: 1 })?;
        operator.apply(&federation, site, &[late]).await?;
        // A command line of the first release must still work.
        old.run(&["--context", &federation.sites[site].name, "list", "workloads"])?;
    }
    traffic.acknowledge(options.between).await?;
    federation.switch_all_on()?;
    println!("{}", federation.cli.run(&["--context", COORDINATOR, "upgrade", "plan"])?.trim_end());
    traffic.acknowledge(options.between).await?;
    let history = traffic.stop().await?;

    let now = placements(&federation, &operator).await?;
    expect_untouched(&federation, &before, &now, &workloads).with_context(|| federation.logs())?;
    println!("none of {} workloads was moved or restarted", workloads.len());
    judge(&federation, &author, &history).await?;
    set_timings(&federation, &USUAL)?;
    stay_away(&mut federation, &operator, &workloads).await.context("the control")?;
    update_agents(&mut federation, &workloads).await
}

/// Applies an exclusive and a parallel workload at each site. Returns their names.
async fn deploy(federation: &Federation, operator: &Operator) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for site in 0..SITES {
        let name = &federation.sites[site].name;
        let register = Workload::new(&format!("register-{name}"), Mode::Exclusive { fence: FenceLevel::Guard })?;
        let portal = Workload::new(&format!("portal-{name}"), Mode::Parallel { copies: 1 })?;
        let both = [register, portal];
        operator.settle_at(federation, site, &both).await?;
        names.extend(both.map(|workload| workload.name.to_string()));
    }
    Ok(names)
}

/// Checks that the newest log format stays off while the daemon of `old` does not know it, and that a workload cannot use it.
async fn refuses_new_format(federation: &Federation, operator: &Operator, old: usize) -> Result<()> {
    let (said, name) = (federation.switch_all_on().err(), &federation.sites[old].name);
    let said = format!("{:#}", said.context("a format was switched on although a node does not know it")?);
    ensure!(said.contains("cannot be switched on yet") && said.contains(&format!("({name})")), "{said}");
    let mut named = Workload::new("named", Mode::Parallel { copies: 1 })?;
    named.spec.names.push(ServedName { host: "named.dvc.example".parse()?, ttl: 2 });
    let refused = operator.apply(federation, 0, &[named]).await.err().context("a workload got a DNS name")?;
    println!("while {name} is not updated, newer formats stay off, and a DNS name is refused: {refused:#}");
    Ok(())
}

fn set_timings(federation: &Federation, timings: &[&str]) -> Result<()> {
    let set = ["--context", COORDINATOR, "timings", "set", "--yes"];
    federation.cli.run(&[&set, timings].concat()).map(drop)
}

/// Returns the current placements.
async fn placements(federation: &Federation, operator: &Operator) -> Result<All> {
    Ok(Placements::follow(federation, 0, &operator.author).await?.all().clone())
}

/// Stops a site's daemon, and starts the current version on the same data. As in the manual, the next site follows when `verbund
/// status` reaches all voters and lists no lost site.
async fn update(federation: &mut Federation, site: usize) -> Result<()> {
    let (name, leads) = (federation.sites[site].name.clone(), federation.leader(site)? == site);
    let told = Instant::now();
    federation.sites[site].terminate()?;
    let stopped = told.elapsed();
    federation.start(site).await?;
    let ready = told.elapsed();
    let fine = || async {
        let status = federation.status(site)?;
        let lost = status["sites"].as_array().is_none_or(|sites| sites.iter().any(|site| !site["lost"].is_null()));
        ensure!(!lost && status["quorum"]["reachable"] == SITES, "{status}");
        Ok(())
    };
    until_async(&format!("{name} reaching all sites"), BOUND, fine).await.with_context(|| federation.logs())?;
    let role = if leads { ", which led," } else { "" };
    println!("{name}{role} stopped within {stopped:.1?} and was back after {ready:.1?}");
    Ok(())
}

/// Checks that every member has every acknowledged write exactly once. Control: an invented write is reported as missing.
async fn judge(federation: &Federation, author: &Author, history: &History) -> Result<()> {
    let ((gap, began), writes) = (history.longest_gap(), history.writes.len());
    println!("{writes} writes, {:.0}/s, {} of them once of unknown outcome", history.rate(), history.once_unknown());
    println!("longest gap in writes: {gap:.1?}, {began:.0?} after the beginning");
    check_members(federation, author, history).await?;
    equal_heads(federation, author, history.last_version()).await?;
    println!("no acknowledged write is missing at any site");
    let mut invented = history.clone();
    invented.writes.last_mut().context("no write")?.payload = Hash::default();
    let missed = check_members(federation, author, &invented)
        .await
        .err()
        .context("an invented write was not reported as missing")?;
    let missed = format!("{missed:#}");
    ensure!(missed.contains("applied at []"), "{missed}");
    println!("control: an invented write is reported: {missed}");
    Ok(())
}

fn update_agent(cli: &UserCli, cluster: &mut Cluster) -> Result<()> {
    cluster.terminate()?;
    cluster.launch(cli)
}

/// Replaces all agents of the first release. Simulated clusters end with their agents, so workloads restart.
async fn update_agents(federation: &mut Federation, workloads: &[String]) -> Result<()> {
    let cli = federation.cli.clone();
    let mut clusters = federation.sites.iter_mut().flat_map(|site| &mut site.clusters);
    clusters.try_for_each(|cluster| update_agent(&cli, cluster))?;
    let serves = || async {
        let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters))?;
        let missing = workloads.iter().find(|name| serving.now(name).len() != 1);
        ensure!(missing.is_none(), "{missing:?} does not serve");
        Ok(())
    };
    let (_, took) = until_async("all workloads serving with the current agents", BOUND, serves).await?;
    println!("with the current agents, all workloads serve again after {took:.1?}");
    Ok(())
}

/// Control: a daemon stays away for a while. The workloads of its site must move.
async fn stay_away(federation: &mut Federation, operator: &Operator, workloads: &[String]) -> Result<()> {
    let before = placements(federation, operator).await?;
    let away = SITES - 1;
    federation.sites[away].terminate()?;
    let moved = || async {
        let now = placements(federation, operator).await?;
        expect_untouched(federation, &before, &now, workloads).err().context("no workload has moved")
    };
    let (noticed, took) = until_async("a workload being moved", BOUND, moved).await?;
    println!("control: a site that stays away loses its workloads, seen after {took:.1?}: {noticed:#}");
    federation.start(away).await?;
    federation.returned(away).await.map(drop)
}
