//! Compares the report on each kind of outage with the pause in a container's writes.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use verbund_sites::failover::Loss;
use verbund_sites::operator::{self, until};
use verbund_sites::{Federation, Guards, Mode, Plan};

use crate::setup::{Location, deploy_sample};

const WORKLOAD: &str = "register";
/// How far a report may differ from the measurement, unless it names the reason.
const TOLERANCE: Duration = Duration::from_secs(3);
/// It is longer than a lease of any profile.
const WITHOUT_QUORUM: Duration = Duration::from_secs(30);

/// Checks that the report on an outage agrees with the pause in the writes of an exclusive workload,
/// on real clusters. Needs root.
#[derive(Args)]
pub struct Options {
    /// Profile of the timings.
    #[arg(long, default_value = "standard", value_parser = ["standard", "quick"])]
    timings: String,
    #[command(flatten)]
    location: Location,
}

#[derive(Clone, Copy, Debug)]
enum Case {
    Drill,
    PowerOff,
    /// The container still reaches the sink, which the other sites cannot know.
    LinkCut,
    NoQuorum,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, _temporary) = options.location.create()?;
    let timings = if options.timings == "quick" { "quick" } else { "standard" };

    println!("starting two clusters and three daemons ...");
    let plan = Plan { timings, ..Plan::of(3, Guards::Real) };
    let mut federation = Federation::up(&directory, &plan).await?;
    operator::add_context(&federation)?;
    deploy_sample(&mut federation, WORKLOAD, Mode::Exclusive("guard")).await?;

    for case in [Case::Drill, Case::NoQuorum, Case::PowerOff, Case::LinkCut] {
        let measured =
            interrupt(&mut federation, case).await.with_context(|| format!("{case:?}"))?;
        compare(&federation, case, measured)?;
    }
    federation.testbed.stop().await
}

/// Interrupts the workload, and repairs everything. Returns the time without a write.
async fn interrupt(federation: &mut Federation, case: Case) -> Result<Duration> {
    federation.kit.forget_losses()?;
    let home = federation.settled(WORKLOAD).await?;
    let begin = federation.sink.now();

    match case {
        Case::Drill => {
            let file = federation.cli().path("drill.json").display().to_string();
            federation.run(&["drill", WORKLOAD, "--yes", "--report", &file])?;
        }
        Case::PowerOff | Case::LinkCut => {
            let loss = if matches!(case, Case::PowerOff) { Loss::PowerOff } else { Loss::LinkCut };
            let to = federation.cluster_name(federation.fallback_of(home)?)?;
            loss.strike(federation, home).await?;
            federation.first_write(WORKLOAD, &to, begin).await?;
            loss.mend(federation, home).await?;
        }
        Case::NoQuorum => {
            let others = (0..federation.kit.sites.len()).filter(|member| *member != home);
            others.clone().try_for_each(|member| federation.kit.sites[member].kill())?;
            tokio::time::sleep(WITHOUT_QUORUM).await;
            others.clone().try_for_each(|member| federation.revive(member))?;
        }
    }

    let pause = until("a write after the outage", async || pause(federation, begin)).await?;
    until("the end of the outage in its report", async || federation.outage(WORKLOAD).map(drop))
        .await?;
    federation.settled(WORKLOAD).await?;
    Ok(pause)
}

/// Returns the time between the last write of the old container and the first of the next one.
fn pause(federation: &Federation, begin: Duration) -> Result<Duration> {
    let (old, new): (Vec<_>, Vec<_>) =
        federation.sink.of(WORKLOAD).into_iter().partition(|writing| writing.first < begin);

    let last = old.iter().map(|writing| writing.last).max().context("nothing was written")?;
    let first = new.iter().map(|writing| writing.first).min().context("no new container writes")?;
    Ok(first.saturating_sub(last))
}

fn compare(federation: &Federation, case: Case, measured: Duration) -> Result<()> {
    let report = federation.outage(WORKLOAD)?;
    let reported = Duration::from_millis(report["duration"].as_u64().context("no duration")?);
    println!("{case:?}: no write for {measured:.1?}; the report has {reported:.1?}");
    println!("{}", federation.run(&["audit", "report", "--workload", WORKLOAD])?);

    let cause = match case {
        Case::Drill => "drill",
        Case::PowerOff | Case::LinkCut => "siteLost",
        Case::NoQuorum => "noLease",
    };
    ensure!(report["cause"].to_string().contains(cause), "the cause is not {cause}: {report}");

    let is_explained = matches!(case, Case::LinkCut)
        && reported > measured
        && report["doubts"].to_string().contains("mayHaveAnswered");
    ensure!(reported.abs_diff(measured) <= TOLERANCE || is_explained, "they differ: {report}");
    Ok(())
}
