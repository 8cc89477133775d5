//! Releases from a pipeline on real clusters, and moving in from Argo CD and Helm.

use anyhow::{Context as _, Result};
use clap::{Args, ValueEnum};
use verbund_sites::pipeline::{Trial, broken_image, jobs, moving_in, sources, timing};

use crate::setup::Location;

/// Runs the example pipeline against two real clusters, and the manual's page on moving in. Needs
/// root.
#[derive(Args)]
pub struct Options {
    /// The parts to run. broken-image is a short form of jobs.
    #[arg(long, value_delimiter = ',', default_value = "sources,jobs,wait,sessions,moving-in")]
    only: Vec<Part>,
    /// Number of releases that are compared with kubectl.
    #[arg(long, default_value_t = 50)]
    runs: usize,
    #[command(flatten)]
    location: Location,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Part {
    Sources,
    Jobs,
    BrokenImage,
    Wait,
    Sessions,
    MovingIn,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, _temporary) = options.location.create()?;
    println!("starting two clusters and three daemons ...");
    let mut trial = Trial::up(&directory).await?;

    for part in &options.only {
        let result = match part {
            Part::Sources => sources::check(&trial),
            Part::Jobs => jobs::check(&mut trial).await,
            Part::BrokenImage => broken_image::check(&trial).await,
            Part::Wait => timing::wait(&trial, options.runs).await,
            Part::Sessions => timing::many_jobs(&trial),
            Part::MovingIn => moving_in::check(&mut trial).await,
        };
        trial.federation.save_logs()?;
        result.with_context(|| format!("{part:?}"))?;
    }
    trial.federation.testbed.stop().await
}
