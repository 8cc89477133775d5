//! Updates a federation from the previous release to the current version, site by site, under a
//! steady load of writes and with workloads at each site. Clients, agents and daemons of both
//! releases work together meanwhile. One site goes back once. At the end, the coordinators switch
//! on the newest log format, if the previous release did not have it.

use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use serde_json::{Value, json};
use verbund_kit::checker::{check_members, equal_heads};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::federation::clusters::SIMULATED;
use verbund_kit::placements::{All, expect_untouched};
use verbund_kit::traffic::{History, Load, Traffic};
use verbund_kit::{
    Author, Cluster, Federation, Operator, Placements, Ports, Serving, Settings, UserCli, Workload,
    cli, until_async,
};
use verbund_model::Hash;
use verbund_model::resource::{FenceLevel, Mode};
use verbund_sites::Sample;

/// Number of sites, each with a voter and a simulated cluster.
const SITES: usize = 3;
const LAST: usize = SITES - 1;
/// How long anything may take on a busy machine.
const BOUND: Duration = Duration::from_secs(120);

/// Checks a rolling update from the previous release. It must not lose an acknowledged write, and not
/// move or restart a workload.
#[derive(Args)]
pub struct Options {
    /// The binary of the previous release. .ci/install/old-release builds it.
    #[arg(long)]
    from: PathBuf,
    /// Load in writes per second, each with its own signature.
    #[arg(long, default_value_t = 200)]
    rate: u32,
    /// Number of acknowledged writes before the next site is updated.
    #[arg(long, default_value_t = 2_000)]
    between: usize,
}

pub async fn run(options: &Options) -> Result<()> {
    println!("founding a federation of {SITES} sites with {}", options.from.display());
    let settings = Settings { binary: Some(options.from.clone()), ..Settings::default() };
    let mut federation = Federation::of(SITES, settings).await?;
    let old = federation.cli.clone();
    federation.simulate_clusters().await?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    let workloads = deploy(&federation, &operator).await?;

    // A simulated cluster ends with its agent. This one runs none of these workloads, so that its
    // agent can be updated before the other sites are.
    let idle = federation.add_cluster(0, SIMULATED)?;
    federation.sites[0].clusters[idle].launch(&old)?;
    federation.clusters_ready().await?;

    old.run(&["--context", "s1", "create", "role", "admin", "softwarebetreiber", "--org", "o1"])?;
    let author = federation.new_provider("load")?;
    let before = placements(&federation, &operator).await?;
    let traffic =
        Traffic::start(&federation, &author, Load { rate: options.rate, ..Load::default() })
            .await?;

    federation.cli = old.clone().with_binary(cli::binary()?);
    let mut rollout = Rollout {
        federation: &mut federation,
        operator: &operator,
        traffic: &traffic,
        old: &old,
        between: options.between,
        steps: 0,
    };
    let has_new_format = rollout.run(idle).await?;

    traffic.acknowledge(options.between).await?;
    if has_new_format {
        raise_format(&federation)?;
    } else {
        println!("both releases have log format {}", plan(&federation, &[0])?["switchedOn"]);
    }
    use_old_client_and_agent(&federation, &old, "mixed-last").await?;
    traffic.acknowledge(options.between).await?;
    let history = traffic.stop().await?;

    let now = placements(&federation, &operator).await?;
    expect_untouched(&federation, &before, &now, &workloads).with_context(|| federation.logs())?;
    println!("none of {} workloads was moved or restarted", workloads.len());
    judge(&federation, &author, &history).await?;

    stay_away(&mut federation, &operator, &workloads).await.context("the control")?;
    update_agents(&mut federation, &workloads).await
}

/// The replacement of all daemons, under load.
struct Rollout<'a> {
    federation: &'a mut Federation,
    operator: &'a Operator,
    traffic: &'a Traffic,
    /// The previous release.
    old: &'a UserCli,
    /// Number of acknowledged writes before each step.
    between: usize,
    /// Number of steps so far.
    steps: usize,
}

impl Rollout<'_> {
    /// Updates all daemons, and the agent of the first site's cluster `idle`. Returns true if the
    /// current version has a newer log format than the previous release.
    async fn run(&mut self, idle: usize) -> Result<bool> {
        let new = self.federation.cli.clone();
        self.step(0, &new).await?;
        update_image(self.federation, idle).await?;
        self.step(1, &new).await?;

        let has_new_format = knows_newer_format(self.federation)?;
        if has_new_format {
            refuses_new_format(self.federation, LAST)?;
        }
        self.step(LAST, &new).await?;

        println!("going back to the previous release at one site");
        self.step(LAST, self.old).await?;
        if has_new_format {
            refuses_new_format(self.federation, LAST)?;
        }
        self.step(LAST, &new).await?;
        Ok(has_new_format)
    }

    /// Restarts a site's daemon with `release`, and checks that both releases still work together.
    async fn step(&mut self, site: usize, release: &UserCli) -> Result<()> {
        self.traffic.acknowledge(self.between).await?;
        restart(self.federation, site, release).await?;
        self.steps += 1;

        // Replicas of both releases must place the workload in the same way.
        let late = Workload::new(&format!("late-{}", self.steps), Mode::Parallel { copies: 1 })?;
        self.operator.apply(self.federation, site, &[late]).await?;

        self.old.run(&["--context", &self.federation.sites[site].name, "get", "workloads"])?;
        use_old_client_and_agent(self.federation, self.old, &format!("mixed-{}", self.steps)).await
    }
}

/// Applies an exclusive and a parallel workload at each site. Returns their names.
async fn deploy(federation: &Federation, operator: &Operator) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for site in 0..SITES {
        let name = &federation.sites[site].name;
        let register = Workload::new(
            &format!("register-{name}"),
            Mode::Exclusive { fence: FenceLevel::Guard },
        )?;
        let portal = Workload::new(&format!("portal-{name}"), Mode::Parallel { copies: 1 })?;
        let both = [register, portal];
        operator.settle_at(federation, site, &both).await?;
        names.extend(both.map(|workload| workload.name.to_string()));
    }
    Ok(names)
}

/// Checks that the newest log format stays off while the daemon of `old` does not know it.
fn refuses_new_format(federation: &Federation, old: usize) -> Result<()> {
    let name = &federation.sites[old].name;
    let refusal = federation
        .switch_all_on()
        .err()
        .context("a format was switched on although a node does not know it")?;
    let refusal = format!("{refusal:#}");
    ensure!(
        refusal.contains("cannot be switched on yet") && refusal.contains(&format!("({name})")),
        "{refusal}"
    );
    println!("while {name} runs the previous release, newer formats stay off");
    Ok(())
}

/// Returns the output of `federation upgrade --dry-run`, which must end with one of `codes`.
/// Exit code 5 means that a node knows a newer log format.
fn plan(federation: &Federation, codes: &[i32]) -> Result<Value> {
    let arguments = ["--context", COORDINATOR, "federation", "upgrade", "--dry-run", "-o", "json"];
    Ok(serde_json::from_str(&federation.cli.run_to(&arguments, codes)?)?)
}

/// Returns true if a node knows a newer log format than the one in use.
fn knows_newer_format(federation: &Federation) -> Result<bool> {
    let formats = plan(federation, &[0, 5])?;
    let nodes = formats["nodes"].as_array().into_iter().flatten();
    let newest = nodes.filter_map(|node| node["known"].as_u64()).max();

    let both = newest.zip(formats["switchedOn"].as_u64());
    let (newest, in_use) = both.with_context(|| format!("no log formats in {formats}"))?;
    Ok(newest > in_use)
}

/// Switches on all log formats that the current version knows.
fn raise_format(federation: &Federation) -> Result<()> {
    let before = plan(federation, &[5])?;
    federation.switch_all_on()?;
    let after = plan(federation, &[0])?;
    println!("raised the log format from {} to {}", before["switchedOn"], after["switchedOn"]);
    Ok(())
}

/// Applies and deletes a workload with the previous command line, through the first site's daemon,
/// which is updated. The previous agent of the second site must start and stop it.
async fn use_old_client_and_agent(
    federation: &Federation,
    old: &UserCli,
    name: &str,
) -> Result<()> {
    let site = &federation.sites[1];
    let serves_on = async |wanted: usize| {
        let look = || async {
            let serving = Serving::read(&site.clusters)?;
            ensure!(serving.now(name).len() == wanted, "{:?}", serving.of(name));
            Ok(())
        };
        let what = format!("{name} serving on {wanted} clusters of {}", site.name);
        until_async(&what, BOUND, look).await.with_context(|| federation.logs())
    };

    old.run(&["--context", "s1", "apply", "-f", &write_workload(federation, name)?])?;
    serves_on(1).await?;

    old.run(&["--context", "s1", "delete", "workload", name, "--yes"])?;
    serves_on(0).await?;
    println!(
        "the previous command line applied and deleted {name}, and the previous agent started and stopped it"
    );
    Ok(())
}

/// Writes the document of a workload for the second site, and returns its path.
fn write_workload(federation: &Federation, name: &str) -> Result<String> {
    // A simulated cluster starts no containers, so the sink is never contacted.
    let (mode, sink) = (verbund_sites::Mode::Parallel, (Ipv4Addr::LOCALHOST, 0).into());
    let sample = Sample {
        name: name.to_owned(),
        organisation: "o1".to_owned(),
        mode,
        stop_budget: 1_000,
        sink,
    };
    let mut document = sample.document();
    document["spec"]["standby"] = Value::Null;
    document["spec"]["requirements"]["sites"] = json!([federation.sites[1].name]);

    let file = federation.cli.text("mixed.json");
    std::fs::write(&file, document.to_string())?;
    Ok(file)
}

/// Returns the current placements.
async fn placements(federation: &Federation, operator: &Operator) -> Result<All> {
    Ok(Placements::follow(federation, 0, &operator.author).await?.all().clone())
}

/// Stops a site's daemon, and starts the binary of `release` on the same data. As in the manual,
/// the next site follows when `verbund status` reaches all voters and lists no lost site.
async fn restart(federation: &mut Federation, site: usize, release: &UserCli) -> Result<()> {
    let (name, leads) = (federation.sites[site].name.clone(), federation.leader(site)? == site);

    let began = Instant::now();
    federation.sites[site].terminate()?;
    let stopped = began.elapsed();
    federation.sites[site].launch(release)?;
    federation.sites[site].ready().await?;
    let ready = began.elapsed();

    let fine = || async {
        let status = federation.status(site)?;
        let lost = status["sites"]
            .as_array()
            .is_none_or(|sites| sites.iter().any(|site| !site["lost"].is_null()));
        ensure!(!lost && status["quorum"]["reachable"] == SITES, "{status}");
        Ok(status["version"].clone())
    };
    let what = format!("{name} reaching all sites");
    let (version, _) = until_async(&what, BOUND, fine).await.with_context(|| federation.logs())?;
    ensure!(
        version == release.json(&["version"])?["version"],
        "{name} runs another release: {version}"
    );

    let role = if leads { ", which led," } else { "" };
    println!(
        "{name}{role} stopped within {stopped:.1?} and was back after {ready:.1?}, with version {version}"
    );
    Ok(())
}

/// Checks that every member has every acknowledged write exactly once. Control: an invented write
/// is reported as missing.
async fn judge(federation: &Federation, author: &Author, history: &History) -> Result<()> {
    let ((gap, began), writes) = (history.longest_gap(), history.writes.len());
    println!(
        "{writes} writes, {:.0}/s, {} of them once of unknown outcome",
        history.rate(),
        history.once_unknown()
    );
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

/// Restarts an agent of the first site as a Deployment does that only got a new image: with an
/// empty data directory, and with the arguments of the previous release's chart. Only
/// `--leader-elect` is missing, because it needs Kubernetes.
async fn update_image(federation: &mut Federation, cluster: usize) -> Result<()> {
    let cluster = &mut federation.sites[0].clusters[cluster];
    cluster.terminate()?;
    let enrolment = cluster.agent_dir().with_extension("enrolment");
    std::fs::rename(cluster.agent_dir(), &enrolment)?;
    std::fs::rename(enrolment.join("keys/agent.key"), enrolment.join("agent.key"))?;
    std::fs::create_dir(cluster.agent_dir())?;

    // SKEW(0.5): its chart starts the agent by this name.
    cluster.command = ["agent", "run"];
    let (desk, metrics) = (Ports::free()?, Ports::free()?);
    cluster.driver.extend([
        format!("--enrolment={}", enrolment.display()),
        format!("--guard-listen=127.0.0.1:{desk}"),
        format!("--guard-desk=127.0.0.1:{desk},127.0.0.2:{desk}"),
        "--guard-image=verbund.example/verbund:1".to_owned(),
        format!("--metrics-listen=127.0.0.1:{metrics}"),
    ]);
    let before = std::fs::read(cluster.log())?.len();
    cluster.launch(&federation.cli)?;

    let has_lease = || async {
        let log = std::fs::read_to_string(cluster.log())?;
        ensure!(log[before..].contains("lease acquired"), "{}", cluster.log_tail());
        Ok(())
    };
    until_async("the updated agent holding its lease", BOUND, has_lease).await?;
    println!("the current agent runs with the arguments of the previous release's chart");
    Ok(())
}

fn update_agent(cli: &UserCli, cluster: &mut Cluster) -> Result<()> {
    cluster.terminate()?;
    cluster.launch(cli)
}

/// Replaces all agents of the previous release. Simulated clusters end with their agents, so
/// workloads restart.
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
    let (_, took) =
        until_async("all workloads serving with the current agents", BOUND, serves).await?;
    println!("with the current agents, all workloads serve again after {took:.1?}");
    Ok(())
}

/// Control: a daemon stays away for a while. The workloads of its site must move.
async fn stay_away(
    federation: &mut Federation,
    operator: &Operator,
    workloads: &[String],
) -> Result<()> {
    let before = placements(federation, operator).await?;
    federation.sites[LAST].terminate()?;

    let moved = || async {
        let now = placements(federation, operator).await?;
        expect_untouched(federation, &before, &now, workloads)
            .err()
            .context("no workload has moved")
    };
    let (noticed, took) = until_async("a workload being moved", BOUND, moved).await?;
    println!(
        "control: a site that stays away loses its workloads, seen after {took:.1?}: {noticed:#}"
    );

    federation.start(LAST).await?;
    federation.returned(LAST).await.map(drop)
}
