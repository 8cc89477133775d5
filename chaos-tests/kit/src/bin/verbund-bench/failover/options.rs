//! Command line options.

use clap::Args;
use verbund_kit::bench::Conditions;

/// From the loss of a site to all its workloads ready elsewhere: three sites on loopback, kill -9
/// of daemon and agents.
#[derive(Clone, Debug, Args)]
pub struct Options {
    /// Number of runs of each case. The output shows median and maximum.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub runs: u16,
    /// Numbers of workloads at the site that is lost.
    #[arg(long, value_delimiter = ',', default_values_t = [1, 100, 1000])]
    pub workloads: Vec<usize>,
    /// Timings and delays.
    #[command(flatten)]
    pub conditions: Conditions,
}
