//! Tests applications as administrations run them, with their makers' charts, on two real clusters.
//! They are applied, repaired, updated, moved when their site is lost, and moved back, with all
//! volumes. Then Nextcloud's chart moves with a database, files and Secrets that are copied.

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use clap::Args;
use verbund_sites::charts::{CLOUD, Trial, applications, move_cloud};
use verbund_sites::{Federation, Guards, Plan};

use crate::setup::Location;

/// Runs charts of Nextcloud and Zammad, and other objects that claim volumes, on real clusters.
/// Needs root. All workloads except stateful-set and custom-resource need .ci/install/charts.
#[derive(Args)]
pub struct Options {
    /// Only this workload. Can be given several times [default: all].
    #[arg(long, value_name = "WORKLOAD")]
    only: Vec<String>,
    /// Time during which the agents must not write anything, in seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = 300)]
    quiet: u64,
    #[command(flatten)]
    location: Location,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, _temporary) = options.location.create()?;
    if options.only != [CLOUD] {
        run_without_copies(options, &directory.join("1")).await?;
    }
    if options.only.is_empty() || options.only.iter().any(|name| name == CLOUD) {
        move_cloud(&directory.join("2")).await?;
    }
    Ok(())
}

async fn run_without_copies(options: &Options, directory: &Path) -> Result<()> {
    let federation = Federation::up(directory, &Plan::of(3, Guards::Real)).await?;

    let chosen = applications(federation.cli(), &options.only)?;
    ensure!(!chosen.is_empty(), "unknown workload: {:?}", options.only);
    Trial::prepare(federation, chosen).await?.run(Duration::from_secs(options.quiet)).await
}
