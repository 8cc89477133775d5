//! Restarts daemons, agents and API servers many times, and checks whether any workload is
//! interrupted.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use verbund_sites::restarts::{AWAY, Part, members, pause, restart};
use verbund_sites::{Federation, Guards, Mode, Plan};

use crate::setup::{Location, deploy_sample};

const NAMES: [&str; 2] = ["register", "portal"];

/// Checks that restarts of daemons, agents and API servers do not interrupt an exclusive and a
/// parallel workload, on real clusters. Needs root.
#[derive(Args)]
pub struct Options {
    /// Number of restarts of each part, at each site where a workload runs.
    #[arg(long, default_value_t = 10)]
    times: usize,
    #[command(flatten)]
    location: Location,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, _temporary) = options.location.create()?;
    let mut federation = up(&directory).await?;

    for time in 1..=options.times {
        for part in Part::ALL {
            for member in members(&mut federation, &NAMES).await? {
                let (stopped, longest) = restart(&mut federation, &NAMES, (member, part)).await?;
                let (name, longest) = (federation.name(member), pause(longest));
                println!(
                    "{time:>3}  {part:<10} of {name:<5} stopped after {stopped:>8.0?}, longest pause {longest}"
                );
            }
        }
    }

    control(&mut federation).await.context("the control")?;
    federation.testbed.stop().await
}

async fn up(directory: &Path) -> Result<Federation> {
    println!("starting two clusters and three daemons ...");
    let mut federation = Federation::up(directory, &Plan::of(3, Guards::Real)).await?;
    for (name, mode) in NAMES.into_iter().zip([Mode::Exclusive("guard"), Mode::Parallel]) {
        deploy_sample(&mut federation, name, mode).await?;
    }
    Ok(federation)
}

/// Control: a daemon is killed, without an announcement, and stays away for the same time. Its
/// parallel workload must move.
async fn control(federation: &mut Federation) -> Result<()> {
    let parallel = NAMES[1];
    let member = federation.settled(parallel).await?;
    let to = federation.cluster_name(federation.fallback_of(member)?)?;
    let begin = federation.sink.now();
    federation.kit.sites[member].kill()?;
    tokio::time::sleep(AWAY).await;
    federation.revive(member)?;
    let moved = federation.first_write(parallel, &to, begin).await?.saturating_sub(begin);
    ensure!(
        moved < 2 * AWAY + Duration::from_secs(4),
        "the workload moved after {moved:?}, for another reason"
    );
    println!(
        "control: a killed daemon that was away for as long lost its parallel workload after {moved:.1?}"
    );
    Ok(())
}
