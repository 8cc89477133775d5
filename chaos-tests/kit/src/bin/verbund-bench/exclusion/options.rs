//! Command line options.

use std::time::Duration;

use clap::Parser;

/// Measures the time from a directive's last signature to the last closed stream and handshake of
/// the excluded site.
#[derive(Clone, Debug, Parser)]
pub struct Options {
    /// Number of sites to exclude, one after the other.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub runs: u16,
    /// Number of remaining sites.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u16).range(3..=50))]
    pub sites: u16,
    /// Number of the excluded site's open streams at each site.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u16).range(2..=120))]
    pub streams: u16,
    /// Number of sites with delayed links.
    #[arg(long, default_value_t = 5)]
    pub delayed: usize,
    /// Delay of these links in each direction, in milliseconds.
    #[arg(long, default_value_t = 150)]
    pub delay: u64,
}

impl Options {
    pub fn delay(&self) -> Duration {
        Duration::from_millis(self.delay)
    }
}
