//! Tests the federation's rules on real clusters, or measures what they cost.

use std::path::PathBuf;

use anyhow::{Context as _, Result};
use clap::{Args, ValueEnum};
use verbund_sites::operator::{self, timed};
use verbund_sites::{Federation, Guards, Plan, rules};

use crate::setup::Location;

/// Long enough for a restart, short enough to wait for its end.
const SETTINGS: &str = "rules: {validSeconds: 45}";

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    /// A rule is broken and repaired.
    Clusters,
    /// Signatures and scans.
    Images,
    /// The benchmark.
    Cost,
}

/// Tests the federation's rules on real clusters. Needs root.
#[derive(Args)]
pub struct Options {
    /// The parts to run, separated by commas.
    #[arg(long, value_name = "PART", value_delimiter = ',', required = true)]
    only: Vec<Part>,
    /// The directory that .ci/install/rule-tools prints.
    #[arg(long, value_name = "DIRECTORY")]
    tools: Option<PathBuf>,
    /// The numbers of pods for the benchmark, in hundreds and rising.
    #[arg(long, value_delimiter = ',', default_value = "1000,10000")]
    pods: Vec<usize>,
    #[command(flatten)]
    location: Location,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, mut temporary) = options.location.create()?;
    let mut federation =
        timed("the federation starts", Federation::up(&directory, &Plan::of(3, Guards::Real)))
            .await?;
    let ended = on_clusters(options, &mut federation).await;
    if ended.is_err() {
        temporary.disable_cleanup(options.location.is_temporary());
        federation.save_logs()?;
        println!("The logs are in {}/*/logs.", directory.display());
    }
    federation.testbed.stop().await?;
    ended
}

async fn on_clusters(options: &Options, federation: &mut Federation) -> Result<()> {
    operator::add_context(federation)?;
    let tools = || options.tools.as_deref().context("--tools is missing");

    if options.only.contains(&Part::Cost) {
        return rules::measure_cost(federation, &options.pods).await;
    }
    if options.only.contains(&Part::Clusters) {
        for member in 0..2 {
            federation.reconfigure(member, SETTINGS).await?;
        }
        rules::break_and_repair(federation, tools()?).await?;
    }
    if options.only.contains(&Part::Images) {
        rules::judge_images(federation, tools()?).await?;
    }
    Ok(())
}
