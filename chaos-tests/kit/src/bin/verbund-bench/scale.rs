//! Measures a large federation with the default timings: applying workloads, idling, reading with
//! the command line, and the loss and return of its fullest site.

mod idle;
mod lists;
mod run;
mod workload;

use std::path::Path;

use anyhow::Result;
use clap::{Args, value_parser};
use verbund_kit::bench::{Goal, Row, number};

use run::Run;

const KIB: f64 = 1024.0;
const MIB: f64 = KIB * KIB;

/// Many sites and workloads: apply, idle cost, status, and the loss of the fullest site.
#[derive(Clone, Debug, Args)]
pub struct Options {
    /// Number of sites, each of another organisation.
    #[arg(long, default_value_t = 20, value_parser = value_parser!(u16).range(3..=64))]
    sites: u16,
    /// Simulated clusters of each site, each with an agent.
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u16).range(1..))]
    clusters: u16,
    /// Numbers of workloads. Each is measured in a new federation.
    #[arg(long, default_value = "200,2000", value_delimiter = ',', value_parser = value_parser!(u16).range(1..))]
    workloads: Vec<u16>,
    /// Size of a workload's manifests in KiB.
    #[arg(long, default_value_t = 20)]
    kib: usize,
    /// Seconds for which the last federation idles. Earlier ones idle for a fifth of that.
    #[arg(long, default_value_t = 300, value_parser = value_parser!(u64).range(5..))]
    idle: u64,
    /// With need-to-know, reads are filtered, and manifests are sealed and compressed.
    #[arg(long, default_value = "open", value_parser = ["open", "need-to-know"])]
    access: String,
}

/// The rows of one size. Each is printed at once, because a large run may not reach its end.
struct Figures {
    case: String,
    rows: Vec<Row>,
}

impl Figures {
    fn add(&mut self, name: &str, value: f64, unit: &str, goal: Option<Goal>) {
        let row = Row::new(name, &self.case, unit, (Some(value), None), goal);
        let (goal, met) = row.verdict();
        let value = if value.fract() == 0.0 { value.to_string() } else { number(row.ours) };

        let line = format!("  {name:<52}{value:>8} {unit:<14}{goal:<8}{met}");
        println!("{}", line.trim_end());
        self.rows.push(row);
    }
}

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    let Options { sites, clusters, kib, idle, .. } = *options;
    let (sites, clusters) = (usize::from(sites), usize::from(sites) * usize::from(clusters));
    let access = options.access.as_str();

    let mut rows = Vec::new();
    for (number, workloads) in (1..).zip(&options.workloads) {
        let idle = if number == options.workloads.len() { idle } else { idle / 5 };
        let case = format!(
            "{sites} sites, {clusters} clusters, {workloads} workloads of {kib} KiB, {access}"
        );
        println!("\n{case}; idle for {idle} s");

        let mut figures = Figures { case, rows: Vec::new() };
        let mut run =
            Run::start(directory, (sites, clusters), access != "open", &mut figures).await?;
        let measured = run.measure(usize::from(*workloads), kib, idle).await;
        // These may explain a failure.
        run.count_losses()?;
        measured?;
        rows.extend(figures.rows);
    }
    Ok(rows)
}
