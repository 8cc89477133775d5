//! The timings and the delays between sites under which a failover is measured.

use std::fmt;
use std::time::Duration;

use clap::Args;

const PROFILES: [&str; 2] = ["standard", "quick"];

/// Options that select the conditions. Each profile is measured with each delay.
#[derive(Args, Clone, Debug)]
pub struct Conditions {
    /// Profiles of timings.
    #[arg(long, value_delimiter = ',', value_parser = PROFILES, default_values = PROFILES)]
    timings: Vec<String>,
    /// Delays between the sites, in milliseconds in each direction.
    #[arg(long, value_delimiter = ',', default_values_t = [0, 30])]
    delays: Vec<u64>,
}

/// A profile of timings, and a delay between the sites.
#[derive(Clone, Copy, Debug)]
pub struct Condition {
    pub timings: &'static str,
    /// The delay in each direction.
    pub delay: Duration,
}

impl Conditions {
    /// Returns the selected conditions, those with the default profile first.
    pub fn each(&self) -> impl Iterator<Item = Condition> + '_ {
        let profiles = PROFILES
            .into_iter()
            .filter(|profile| self.timings.iter().any(|wanted| wanted == profile));
        profiles.flat_map(|timings| {
            self.delays
                .iter()
                .map(move |millis| Condition { timings, delay: Duration::from_millis(*millis) })
        })
    }
}

impl Condition {
    #[must_use]
    pub fn is_quick(self) -> bool {
        self.timings == "quick"
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.delay.as_millis() {
            0 => write!(f, "{} timings", self.timings),
            millis => write!(f, "{} timings, {millis} ms between the sites", self.timings),
        }
    }
}
