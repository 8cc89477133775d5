//! Benchmarks of whole federations on loopback. Each prints its tables. The last line of the output
//! is the path of a JSON list of all rows.

mod comparison;
mod exclusion;
mod failover;
mod history;
mod page;
mod scale;
mod state;

use std::path::Path;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use verbund_kit::bench::Files;

/// Measures federations of real processes on this machine.
#[derive(Parser)]
#[command(name = "verbund-bench", mut_args(|option| option.global(true)))]
struct Options {
    #[command(subcommand)]
    benchmark: Benchmark,
    #[command(flatten)]
    files: Files,
}

#[derive(Subcommand)]
enum Benchmark {
    Etcd(comparison::Options),
    Failover(failover::Options),
    Exclusion(exclusion::Options),
    Scale(scale::Options),
    History(history::Options),
    Page(page::Options),
    State(state::Options),
}

#[tokio::main]
async fn main() -> ExitCode {
    let Options { benchmark, files } = Options::parse();
    let name = match benchmark {
        Benchmark::Etcd(_) => "verbund-bench",
        Benchmark::Failover(_) => "verbund-bench-failover",
        Benchmark::Exclusion(_) => "verbund-bench-exclusion",
        Benchmark::Scale(_) => "verbund-bench-scale",
        Benchmark::History(_) => "verbund-bench-history",
        Benchmark::Page(_) => "verbund-bench-page",
        Benchmark::State(_) => "verbund-bench-state",
    };

    let measure = async |directory: &Path| match &benchmark {
        Benchmark::Etcd(options) => comparison::measure(options, directory).await,
        Benchmark::Failover(options) => failover::measure(options, directory).await,
        Benchmark::Exclusion(options) => exclusion::measure(options, directory).await,
        Benchmark::Scale(options) => scale::measure(options, directory).await,
        Benchmark::History(options) => history::measure(options, directory).await,
        Benchmark::Page(options) => page::measure(options, directory).await,
        Benchmark::State(options) => state::measure(options, directory).await,
    };
    files.run(name, measure).await
}
