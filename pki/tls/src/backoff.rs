//! Delays between retries.
//!
//! The crate backon adds its jitter on top of the maximum. Here jitter only shortens a delay, so
//! the maximum is a limit.

use std::time::Duration;

use rand::RngExt as _;

/// A delay that doubles with each failure, up to a maximum. Each delay is shortened at random by up
/// to a half, so that clients that failed together do not retry together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backoff {
    first: Duration,
    max: Duration,
    failures: u32,
}

impl Backoff {
    #[must_use]
    pub const fn new(first: Duration, max: Duration) -> Self {
        Self { first, max, failures: 0 }
    }

    /// Counts a failure, and returns the delay before the next attempt.
    pub fn next_delay(&mut self) -> Duration {
        let doubled = self.first.saturating_mul(2_u32.saturating_pow(self.failures));
        self.failures = self.failures.saturating_add(1);
        doubled.min(self.max).mul_f64(rand::rng().random_range(0.5..1.0))
    }

    /// Starts again with the first delay.
    pub const fn reset(&mut self) {
        self.failures = 0;
    }

    /// Returns the number of failures since the last reset.
    #[must_use]
    pub const fn failures(&self) -> u32 {
        self.failures
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(10));

    #[test]
    fn delay_doubles_up_to_the_maximum() {
        let mut backoff = BACKOFF;

        for most in [1, 2, 4, 8].into_iter().chain([10; 100]).map(Duration::from_secs) {
            let delay = backoff.next_delay();
            assert!((most / 2..=most).contains(&delay), "{delay:?} instead of about {most:?}");
        }
    }

    #[test]
    fn reset_returns_to_the_first_delay() {
        let mut backoff = Backoff { failures: 9, ..BACKOFF };

        backoff.reset();

        assert!(backoff.next_delay() <= Duration::from_secs(1));
    }

    #[test]
    fn clients_get_different_delays() {
        let delays: BTreeSet<_> = [BACKOFF; 10].iter_mut().map(Backoff::next_delay).collect();
        assert!(delays.len() > 1, "{delays:?}");
    }
}
