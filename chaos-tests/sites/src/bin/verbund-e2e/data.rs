//! Tests on real clusters that a workload with PostgreSQL loses no acknowledged row, and measures
//! how long its users wait.

use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use clap::{Args, ValueEnum as _};
use verbund_sites::data::{Case, Operators, Outcome, Results, Totals, Trial, table};
use verbund_sites::{Federation, Guards, Plan};
use verbund_testbed::DatabasePrograms;

use crate::setup::Location;

/// Tests that a workload with PostgreSQL survives the loss of its site with all rows. Needs root.
#[derive(Args)]
pub struct Options {
    /// The directory that .ci/install/databases prints. Without it, NetworkPolicies have no effect,
    /// and the cases closed, no-operator, backup and the upgrades fail.
    #[arg(long, value_name = "DIRECTORY")]
    programs: Option<PathBuf>,
    /// Profile of timings.
    #[arg(long, value_parser = ["standard", "quick"], default_value = "quick")]
    timings: String,
    /// Versions of CloudNativePG.
    #[arg(long, value_enum, default_value_t, requires = "programs")]
    operators: Operators,
    /// Runs the random faults of these seeds instead of the cases, separated by commas.
    #[arg(long, value_name = "SEED", value_delimiter = ',', conflicts_with = "only")]
    seeds: Vec<u64>,
    /// Number of instances at each site, for random faults.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=3))]
    instances: u32,
    /// Number of runs of the three losses and of the planned move. The other cases run once.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u16).range(1..=1000))]
    runs: u16,
    /// Runs only these cases, separated by commas.
    #[arg(long, value_name = "CASE", value_delimiter = ',')]
    only: Vec<Case>,
    /// Expects the cases that protect rows to lose some. For a `VERBUND_BIN` with the bugs of
    /// data-controls.patch.
    #[arg(long, conflicts_with_all = ["seeds", "directory"])]
    controls: bool,
    #[command(flatten)]
    location: Location,
    /// Stops at the first failure, keeps the federation running until Ctrl-C, and prints how to
    /// reach it.
    #[arg(long)]
    keep: bool,
}

pub async fn run(options: &Options) -> Result<()> {
    let lists =
        if options.controls { Case::PROTECTED.to_vec() } else { vec![Case::value_variants()] };
    let is_wanted = |case: &Case| options.only.is_empty() || options.only.contains(case);

    for case in &options.only {
        ensure!(lists.concat().contains(case), "{case} has no control; leave it out of --only");
    }

    for list in lists {
        let cases: Vec<Case> = list.iter().copied().filter(is_wanted).collect();
        if !cases.is_empty() {
            run_federation(options, &cases).await?;
        }
    }
    Ok(())
}

/// Starts a federation, and runs the seeds or the cases in it.
async fn run_federation(options: &Options, cases: &[Case]) -> Result<()> {
    let (directory, mut temporary) = options.location.create()?;
    println!("starting two clusters and three daemons in {} ...", directory.display());
    // Fence level `data` does not use the guard.
    let timings = if options.timings == "quick" { "quick" } else { "standard" };
    let federation =
        Federation::up(&directory, &Plan { timings, ..Plan::of(3, Guards::LeftOut) }).await?;
    let mut trial = Trial::prepare(federation).await?;

    let ended = async {
        if let Some(programs) = &options.programs {
            trial.extend(DatabasePrograms(programs.clone()), options.operators).await?;
        }
        if !options.seeds.is_empty() {
            return run_seeds(options, &mut trial).await;
        }

        let mut results = Results::new();
        let ended = run_cases(options, cases, &mut trial, &mut results).await;
        println!("{}", table(&results, timings == "quick").trim_end());
        ended
    };
    let ended = ended.await;

    if let Err(error) = &ended {
        temporary.disable_cleanup(options.location.is_temporary());
        match trial.save_logs().await {
            Ok(()) => println!("\nThe logs are in {}/*/logs.", directory.display()),
            Err(error) => println!("\ncannot save the logs: {error:#}"),
        }
        if options.keep {
            println!(
                "FAILED: {error:#}\n\nThe federation keeps running until Ctrl-C (process {}):",
                std::process::id()
            );
            print!("{}", trial.federation.access()?);
            std::future::pending::<()>().await;
        }
    }
    trial.federation.testbed.stop().await?;
    ended
}

/// Runs the cases. Without `--keep`, it repairs the sites after a failure, and continues with the
/// next case.
async fn run_cases(
    options: &Options,
    cases: &[Case],
    trial: &mut Trial,
    results: &mut Results,
) -> Result<()> {
    let mut failed = Vec::new();
    let mut cases = cases.iter().peekable();

    while let Some(&case) = cases.next() {
        match repeat(case, options.runs, trial, results).await {
            Ok(()) if options.controls => {
                println!("FAILED: the control {case} did not lose a row");
                failed.push(case.to_string());
            }
            Ok(()) => continue,
            Err(error) if options.controls && format!("{error:#}").contains("LOST") => {
                println!("as expected: {error:#}");
            }
            Err(error) if options.keep => return Err(error),
            Err(error) => {
                println!("FAILED: {error:#}");
                failed.push(case.to_string());
            }
        }

        if cases.peek().is_some() {
            trial
                .repair()
                .await
                .with_context(|| format!("repairing the sites after {case} failed"))?;
        }
    }

    ensure!(failed.is_empty(), "these cases failed: {}", failed.join(", "));
    Ok(())
}

async fn run_seeds(options: &Options, trial: &mut Trial) -> Result<()> {
    let (mut totals, instances) = (Totals::default(), options.instances);
    for &seed in &options.seeds {
        println!("seed {seed}:");
        let repeat = || format!("repeat with: make chaos-data SEEDS={seed} INSTANCES={instances}");
        trial.run_schedule(seed, instances, &mut totals).await.with_context(repeat)?;
    }

    let Totals { faults, longest_heal, rows } = totals;
    println!("{} faults: {faults:?}", faults.values().sum::<usize>());
    println!(
        "{rows} acknowledged rows, none missing; longest time to heal: {:.0} s",
        longest_heal.as_secs_f64()
    );
    Ok(())
}

async fn repeat(case: Case, runs: u16, trial: &mut Trial, results: &mut Results) -> Result<()> {
    for number in 1..=if case.has_goal() { runs } else { 1 } {
        let outcome = case.run(trial).await.with_context(|| format!("{case}, run {number}"))?;
        println!("{case}, run {number}: {}", summary(&outcome));
        if number == 1 {
            outcome.reported.lines().for_each(|line| println!("    {line}"));
        }
        results.entry(case).or_default().push(outcome);
    }
    Ok(())
}

fn summary(outcome: &Outcome) -> String {
    let parts = [
        outcome.gap.map(|gap| format!("{:.1} s without an answer", gap.as_secs_f64())),
        outcome.led.then(|| "the lost site led".to_owned()),
        outcome
            .recovery
            .map(|recovery| format!("standby current after {:.0} s", recovery.as_secs_f64())),
        (outcome.lost > 0).then(|| format!("{} rows lost on purpose", outcome.lost)),
        Some(format!("{} rows found at both sites", outcome.found)),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
