//! Measures how long a workload is interrupted when its site is lost, on real clusters with real
//! containers: from the loss to the first write of a container at the fallback, and from the last
//! answer to the next one for a user with PostgreSQL.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use serde_json::Value;
use verbund_kit::bench::{Condition, Conditions, Goal, List, Row, median, number, render};
use verbund_sites::data::{self, Results, Trial};
use verbund_sites::failover::{Loss, measure};
use verbund_sites::{Federation, Guards, Mode, Plan};

use crate::setup::{Location, deploy_sample};

const WORKLOAD: &str = "portal";
/// Goals in seconds until the workload writes elsewhere, with each profile of timings.
const STANDARD_GOAL: f64 = 12.0;
const QUICK_GOAL: f64 = 4.0;

/// Measures the time from the loss of a site until its workloads run and answer elsewhere, on real
/// clusters. Needs root.
#[derive(Args)]
pub struct Options {
    /// Number of runs of each case. The output shows median and maximum.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u16).range(1..=1000))]
    runs: u16,
    /// A JSON list of another benchmark whose rows come first in this one's.
    #[arg(long)]
    with: Option<PathBuf>,
    #[command(flatten)]
    location: Location,
    /// Timings and delays.
    #[command(flatten)]
    conditions: Conditions,
    /// Location of the results.
    #[command(flatten)]
    list: List,
}

/// A way to lose a site, whether it led, and the measured times.
struct Case {
    loss: Loss,
    led: bool,
    took: Vec<Duration>,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, _temporary) = options.location.create()?;
    let mut rows = Vec::new();
    for (number, condition) in options.conditions.each().enumerate() {
        println!("{condition}:");
        let plan = Plan {
            timings: condition.timings,
            delay: condition.delay,
            ..Plan::of(3, Guards::Real)
        };
        let cases = containers(&directory.join(format!("c{number}")), &plan, options.runs).await?;
        let results = postgres(&directory.join(format!("p{number}")), &plan, options.runs).await?;

        let mut measured = report(&cases, condition);
        println!("{}", data::table(&results, condition.is_quick()).trim_end());
        measured.extend(data::rows(&results, condition.is_quick()));
        rows.extend(
            measured
                .into_iter()
                .map(|row| Row { case: format!("{}, {condition}", row.case), ..row }),
        );
    }

    let out = options.list.write("verbund-bench-failover-sites", &rows)?;
    match &options.with {
        Some(with) => join(with, &out),
        None => Ok(()),
    }
}

/// Measures the losses for a workload with a database.
async fn postgres(directory: &Path, plan: &Plan, runs: u16) -> Result<Results> {
    println!("starting two clusters with CloudNativePG, and three daemons ...");
    let mut trial = Trial::prepare(Federation::up(directory, plan).await?).await?;

    let mut results = Results::new();
    for case in data::Case::LOSSES {
        for number in 1..=runs {
            let outcome = case
                .run(&mut trial)
                .await
                .with_context(|| format!("PostgreSQL, {case}, run {number}"))?;
            println!(
                "PostgreSQL, {case}, run {number}: {:.1} s",
                outcome.gap.unwrap_or_default().as_secs_f64()
            );
            results.entry(case).or_default().push(outcome);
        }
    }

    trial.federation.testbed.stop().await?;
    Ok(results)
}

/// Measures the losses for a parallel workload without data.
async fn containers(directory: &Path, plan: &Plan, runs: u16) -> Result<Vec<Case>> {
    println!("starting two clusters and three daemons ...");
    let mut federation = Federation::up(directory, plan).await?;
    deploy_sample(&mut federation, WORKLOAD, Mode::Parallel).await?;

    let mut cases = Vec::new();
    for loss in Loss::ALL {
        for led in [false, true] {
            let mut case = Case { loss, led, took: Vec::new() };
            for number in 1..=runs {
                let took = measure(&mut federation, WORKLOAD, loss, led).await?;
                println!("{}, run {number}: {:.1} s", case.name(), took.as_secs_f64());
                case.took.push(took);
            }
            cases.push(case);
        }
    }
    federation.testbed.stop().await?;
    Ok(cases)
}

impl Case {
    fn name(&self) -> String {
        format!("{}{}", self.loss, if self.led { ", the lost site led" } else { "" })
    }
}

/// Prints a table and returns all rows.
fn report(cases: &[Case], condition: Condition) -> Vec<Row> {
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    for case in cases {
        let seconds: Vec<f64> = case.took.iter().map(Duration::as_secs_f64).collect();
        let goal = Goal::Below(if condition.is_quick() { QUICK_GOAL } else { STANDARD_GOAL });
        let row = |what: &str, value| {
            let name = format!("from the loss of a site to containers running elsewhere: {what}");
            Row::new(
                &name,
                &format!("1 parallel workload, real clusters, {}", case.name()),
                "s",
                (value, None),
                Some(goal),
            )
        };

        let (middle, most) = (median(seconds.clone()), seconds.into_iter().reduce(f64::max));
        let worst = row("max", most);
        let (wanted, met) = worst.verdict();
        lines.push(vec![
            case.name(),
            case.took.len().to_string(),
            number(middle),
            number(most),
            wanted,
            met.to_owned(),
        ]);
        rows.extend([row("p50", middle), worst]);
    }

    let title = format!(
        "From the loss of a site to containers running elsewhere, real clusters, {condition}, seconds"
    );
    println!("{}", render(&title, &["", "runs", "p50", "max", "goal", ""], &lines).trim_end());
    rows
}

/// Puts the rows of another list before those in `out`, and prints its path again as the last line.
fn join(with: &Path, out: &Path) -> Result<()> {
    let read = |path: &Path| -> Result<Vec<Value>> {
        let text =
            std::fs::read_to_string(path).with_context(|| format!("reading {}", path.display()))?;
        serde_json::from_str(&text)
            .with_context(|| format!("{} is not a list of rows", path.display()))
    };
    let mut rows = read(with)?;
    rows.extend(read(out)?);
    ensure!(!rows.is_empty(), "no rows");
    std::fs::write(out, serde_json::to_string_pretty(&rows)? + "\n")?;
    println!("{}", out.canonicalize()?.display());
    Ok(())
}
