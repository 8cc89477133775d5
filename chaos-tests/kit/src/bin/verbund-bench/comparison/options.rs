//! Command line options.

use std::time::Duration;

use clap::Args;

use crate::comparison::load::Span;

/// Verbund and etcd side by side: three nodes each on loopback, TLS, fsync, 256-byte values, the
/// same kind of client.
#[derive(Clone, Debug, Args)]
pub struct Options {
    /// About one minute, one round of short runs: for development, its numbers prove nothing.
    #[arg(long)]
    pub quick: bool,
    /// Number of rounds. The medians count [default: 3, with --quick 1].
    #[arg(long)]
    rounds: Option<usize>,
    /// Seconds that each run is measured for [default: 5, with --quick 2].
    #[arg(long)]
    seconds: Option<f64>,
    /// Numbers of clients.
    #[arg(long, value_delimiter = ',', default_values_t = [1, 16, 128, 512])]
    pub clients: Vec<usize>,
    /// Only these loads: single, batched, read, idle.
    #[arg(long, value_delimiter = ',')]
    only: Vec<Part>,
}

/// A part of the benchmark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Part {
    /// One signature for each write.
    Single,
    /// Writes signed in batches by their author.
    Batched,
    /// Linearizable reads at a follower.
    Read,
    /// Memory at idle and time from start to serving.
    Idle,
}

impl Options {
    pub fn rounds(&self) -> usize {
        self.rounds.unwrap_or(if self.quick { 1 } else { 3 })
    }

    pub fn span(&self) -> Span {
        let measured = self.seconds.unwrap_or(if self.quick { 2.0 } else { 5.0 });
        Span {
            warm_up: Duration::from_millis(if self.quick { 500 } else { 1000 }),
            measured: Duration::from_secs_f64(measured.clamp(0.5, 600.0)),
        }
    }

    /// Returns true if a part was selected.
    pub fn wants(&self, part: Part) -> bool {
        self.only.is_empty() || self.only.contains(&part)
    }
}
