//! Runs real daemons and agents in network namespaces under random faults, and acts of operators
//! and owners. Checks the invariants, and that the federation heals by itself.
//!
//! ```text
//! seed ── generate ──▶ schedule ── run ──▶ faults, acts ──▶ world: machines, agents, desk, load ──▶ check
//! ```
//!
//! A seed fixes the schedule, but not the timing of the processes. So a finding may need several
//! runs to show again.
//!
//! **Never in this crate**: anything that a daemon needs to run. It knows Verbund only from
//! outside.

mod acts;
mod check;
mod desk;
mod faults;
mod interrupt;
mod load;
mod machine;
mod owners;
mod release;
mod run;
mod shop;
mod world;

use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use clap::Parser;
use tokio::runtime::Runtime;
use verbund_chaos::{generate, schedule};

use faults::Void;
use run::Counts;
use schedule::Schedule;

/// How often a schedule is tried before it counts as void.
const TRIES: usize = 2;
/// The prefix of the seeds that leave only a majority of the voters.
const MAJORITY: &str = "majority-";

/// Runs federations under random faults, and checks that they stay safe and heal. Needs root.
#[derive(Parser)]
struct Options {
    /// Seeds such as 7 or majority-7, or files with schedules.
    #[arg(required_unless_present = "minutes")]
    runs: Vec<String>,
    /// Also run new seeds until this time is over.
    #[arg(long)]
    minutes: Option<u64>,
    /// Continue after a finding.
    #[arg(long)]
    keep_going: bool,
    /// Use this access in all runs. Otherwise each schedule decides, and even seeds have need-to-know.
    #[arg(long, value_parser = ["open", "need-to-know"])]
    access: Option<String>,
    /// Only print the schedules.
    #[arg(long, conflicts_with = "minutes")]
    print: bool,
    /// Directory for disks and logs. The logs of runs that fail or are void stay there.
    #[arg(long, default_value = "/var/tmp/verbund-chaos")]
    directory: PathBuf,
}

#[derive(Default)]
struct Summary {
    counts: Counts,
    passed: Vec<String>,
    void: Vec<String>,
    failed: Vec<String>,
}

fn main() -> Result<ExitCode> {
    let options = Options::parse();
    if options.print {
        options
            .runs
            .iter()
            .try_for_each(|name| read(name).map(|schedule| println!("{schedule}")))?;
        return Ok(ExitCode::SUCCESS);
    }
    verbund_testbed::demand_root()?;

    let (runtime, start) = (Runtime::new()?, Instant::now());
    interrupt::listen(&runtime)?;
    let time = Duration::from_secs(60 * options.minutes.unwrap_or(0));
    let prefixes = [MAJORITY, ""].into_iter().cycle().take_while(|_| start.elapsed() < time);
    let new_seeds = prefixes.map(|prefix| format!("{prefix}{}", rand::random::<u32>()));

    let mut summary = Summary::default();
    for name in options.runs.iter().cloned().chain(new_seeds) {
        // After Ctrl-C, the earlier runs still count.
        if let Err(error) = summary.run(&runtime, &options, name) {
            summary.print(start.elapsed());
            return Err(error);
        }
        if !summary.failed.is_empty() && !options.keep_going {
            break;
        }
    }

    summary.print(start.elapsed());
    // A new seed may ask for something impossible. A run that was named must happen.
    let is_void =
        summary.passed.is_empty() || summary.void.iter().any(|name| options.runs.contains(name));
    Ok(if summary.failed.is_empty() && !is_void { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Returns the schedule of a seed, or that in a file.
fn read(name: &str) -> Result<Schedule> {
    if let Ok(seed) = name.parse() {
        return Ok(generate::schedule(seed));
    }
    if let Some(Ok(seed)) = name.strip_prefix(MAJORITY).map(str::parse) {
        return Ok(generate::majority::schedule(seed));
    }

    let text = fs::read_to_string(name)
        .with_context(|| format!("{name} is neither a seed nor a file that can be read"))?;
    serde_json::from_str(&text)
        .with_context(|| format!("{name} is not a schedule; --print 1 shows an example"))
}

impl Summary {
    fn run(&mut self, runtime: &Runtime, options: &Options, name: String) -> Result<()> {
        let (mut schedule, parent) = (read(&name)?, &options.directory);
        if let Some(access) = &options.access {
            schedule.need_to_know = access != "open";
        }
        fs::create_dir_all(parent)?;

        for _ in 0..TRIES {
            let (nodes, timings, delay) = (&schedule.nodes, schedule.timings, schedule.delay);
            let access = if schedule.need_to_know { "need to know" } else { "open" };
            println!(
                "== {name}: nodes of each site {nodes:?}, timings {timings:?}, delay {delay}, {access}"
            );
            let directory = tempfile::Builder::new().prefix("").tempdir_in(parent)?.keep();

            let file = directory.join("schedule.json");
            fs::write(&file, format!("{schedule}\n"))?;

            let result = run::run(runtime.handle().clone(), &directory, &schedule);
            interrupt::check()?;
            match result {
                Ok(counts) => {
                    println!("passed");
                    self.counts.add(counts);
                    self.passed.push(name);
                    return Ok(fs::remove_dir_all(directory)?);
                }
                Err(error) if error.is::<Void>() => {
                    println!("{error:#}\nlogs: {}", directory.display())
                }
                Err(error) => {
                    println!("FAILED: {error:#}\n\n{schedule}\n\nlogs:  {}", directory.display());
                    println!(
                        "again: make chaos RUNS={name}\nkeep:  cp {} chaos-tests/chaos/schedules/NAME.json",
                        file.display()
                    );
                    self.failed.push(name);
                    return Ok(());
                }
            }
        }
        self.void.push(name);
        Ok(())
    }

    fn print(&self, took: Duration) {
        let Self { counts, passed, void, failed } = self;
        println!("\n{} s in all", took.as_secs());
        for (what, runs) in [("passed", passed), ("void", void), ("failed", failed)] {
            println!(
                "{what}: {} {}",
                runs.len(),
                if runs.is_empty() { String::new() } else { format!("({})", runs.join(" ")) }
            );
        }

        let kinds: Vec<String> =
            counts.kinds.iter().map(|(kind, count)| format!("{kind} {count}")).collect();
        println!("in the runs that passed:\n  faults and acts: {}", kinds.join(", "));
        println!(
            "  acknowledged writes: {}\n  claims: {}\n  longest time to heal: {:.1?}",
            counts.acknowledged, counts.claims, counts.longest_healing
        );
        println!("  longest time until a majority wrote: {:.1?}", counts.longest_stall);
    }
}
