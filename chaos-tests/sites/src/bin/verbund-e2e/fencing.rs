//! Injects every fault at the site of an exclusive workload, many times, and checks whether two
//! copies ever wrote at the same time.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::{Args, ValueEnum as _};
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use verbund_sites::fencing::{self, Counted, Fault, Report, Run};
use verbund_sites::{Federation, Guards, Mode, Plan};

use crate::setup::{Location, deploy_sample};

const NAME: &str = "register";
/// Time that the workload may need in addition to lease and margin until it serves elsewhere.
const ACTIVATION: Duration = Duration::from_secs(2);
/// How many times the whole federation is rebuilt after an aborted run, before the test fails.
const MOST_BROKEN: usize = 3;
/// Maximum number of runs for each one that must count.
const MOST_TRIED: usize = 2;

/// Checks that an exclusive workload of level `guard` never runs twice, on real clusters with
/// faults. Needs root.
#[derive(Args)]
pub struct Options {
    /// Number of runs that must count, spread evenly over the faults. Runs that do not count are
    /// repeated.
    #[arg(long, default_value_t = 10)]
    runs: usize,
    /// Only this fault. Can be given several times [default: all].
    #[arg(long = "fault", value_name = "FAULT")]
    faults: Vec<Fault>,
    /// Seed of all random choices. The output shows it, to repeat a run [default: random].
    #[arg(long)]
    seed: Option<u64>,
    /// Skips the control, a federation without the guard, in which two copies must overlap.
    #[arg(long)]
    without_control: bool,
    #[command(flatten)]
    location: Location,
}

pub async fn run(options: &Options) -> Result<()> {
    let seed = options.seed.unwrap_or_else(rand::random);
    let named = options.faults.iter().filter_map(Fault::to_possible_value);
    let faults =
        named.map(|fault| format!(" --fault {}", fault.get_name())).collect::<Vec<_>>().concat();
    println!(
        "seed {seed}; to repeat: verbund-e2e fencing --runs {}{faults} --seed {seed}",
        options.runs
    );

    let (directory, _temporary) = options.location.create()?;
    let (report, bound) = guarded(options, &directory, seed).await?;
    print!("\n{}", report.table(bound));
    if !options.without_control {
        control(&directory, seed).await.context("the control")?;
    }
    judge(&report, options.runs, bound)
}

/// Runs the test with the guard. Returns the report and the time limit that applied.
async fn guarded(options: &Options, directory: &Path, seed: u64) -> Result<(Report, Duration)> {
    let mut random = StdRng::seed_from_u64(seed);
    let faults = if options.faults.is_empty() { Fault::value_variants() } else { &options.faults };
    let mut report = Report::default();
    let mut broken = Vec::new();
    let mut bound = Duration::ZERO;
    let done = |report: &Report| {
        report.all_counted() >= options.runs || report.runs.len() >= MOST_TRIED * options.runs
    };

    while !done(&report) {
        let mut federation = up(&directory.join(broken.len().to_string()), Guards::Real).await?;
        let (lease, margin) = federation.timings()?;
        bound = Duration::from_millis(lease + margin) + ACTIVATION;
        println!("lease {lease} ms + margin {margin} ms + 2 s = {:.1} s", bound.as_secs_f64());
        while !done(&report) {
            let fault = report.least_counted(faults).context("no fault was selected")?;
            match fencing::run(&mut federation, NAME, fault, &mut random).await {
                Ok(run) => {
                    println!("{:>4}  {}", report.runs.len() + 1, line(&run));
                    report.runs.push(run);
                }
                Err(error) => {
                    println!("      {fault}: aborted: {error:#}");
                    // Results from before the failure still count.
                    let seen =
                        verbund_sites::overlaps(&federation.sink.writings(), federation.sink.now());
                    ensure!(seen.is_empty(), "overlaps before the run was aborted: {seen:#?}");
                    broken.push(format!("{fault}: {error:#}"));
                    break;
                }
            }
        }
        federation.testbed.stop().await?;
        ensure!(broken.len() <= MOST_BROKEN, "too many aborted runs: {broken:#?}");
    }

    println!("aborted: {}", broken.len());
    Ok((report, bound))
}

async fn up(directory: &Path, guards: Guards) -> Result<Federation> {
    println!("starting two clusters and five daemons ...");
    let mut federation = Federation::up(directory, &Plan::of(5, guards)).await?;
    deploy_sample(&mut federation, NAME, Mode::Exclusive("guard")).await?;
    Ok(federation)
}

fn line(run: &Run) -> String {
    let seconds = |time: Option<Duration>| {
        time.map_or("never".to_owned(), |time| format!("{:.1} s", time.as_secs_f64()))
    };
    let counted = match &run.counted {
        Counted::Yes => String::new(),
        Counted::No(why) => format!("  not counted: {why}"),
    };
    let overlap = if run.overlaps.is_empty() { "" } else { "  OVERLAP" };
    let (ended, elsewhere) = (seconds(run.ended), seconds(run.elsewhere));
    format!(
        "{:<34} at {}: old ended {ended}, elsewhere {elsewhere}{counted}{overlap}",
        run.fault, run.from
    )
}

/// Control without the guard: the sink must see two copies.
async fn control(directory: &Path, seed: u64) -> Result<()> {
    let mut federation = up(&directory.join("c"), Guards::LeftOut).await?;
    let mut random = StdRng::seed_from_u64(seed);
    let seen = fencing::run(&mut federation, NAME, Fault::AgentKilled, &mut random).await?;
    federation.testbed.stop().await?;
    let longest = seen.overlaps.iter().map(|overlap| overlap.length).max();
    let longest = longest.context("VOID: no overlap was seen without the guard")?;
    println!(
        "control: without the guard, two copies wrote at the same time for {:.1} s",
        longest.as_secs_f64()
    );
    Ok(())
}

fn judge(report: &Report, wanted: usize, bound: Duration) -> Result<()> {
    for run in &report.runs {
        ensure!(
            run.overlaps.is_empty(),
            "{}: two copies wrote at the same time: {:#?}",
            run.fault,
            run.overlaps
        );
    }
    let (tried, counted) = (report.runs.len(), report.all_counted());
    println!("{tried} runs, {counted} counted, {} overlaps", report.overlaps());
    ensure!(counted >= wanted, "VOID: {wanted} runs must count");
    let late = report.late(bound);
    ensure!(late.is_empty(), "{} runs took longer than {:.1} s", late.len(), bound.as_secs_f64());
    Ok(())
}
