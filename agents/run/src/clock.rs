//! Clocks: ticks that include time in suspension, and the wall clock.

use std::time::{SystemTime, UNIX_EPOCH};

use rustix::time::{ClockId, clock_gettime};
use verbund_lease::Tick;
use verbund_model::resource::Millis;

pub trait Clock: Send + Sync + 'static {
    /// Returns milliseconds of a clock that includes time in suspension and never goes back
    /// (lease.md 1).
    fn tick(&self) -> Tick;

    /// Returns the wall clock in milliseconds since 1970.
    fn wall(&self) -> Millis;
}

/// The system's clocks: `CLOCK_BOOTTIME` and the wall clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn tick(&self) -> Tick {
        let now = clock_gettime(ClockId::Boottime);
        // This cannot be negative, because the clock starts at boot.
        let seconds = u64::try_from(now.tv_sec).unwrap_or(0);
        seconds * 1_000 + u64::try_from(now.tv_nsec).unwrap_or(0) / 1_000_000
    }

    fn wall(&self) -> Millis {
        // With a clock before 1970, every envelope has expired, and the refusal reports that.
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .map_or(0, |d| Millis::try_from(d.as_millis()).unwrap_or(Millis::MAX))
    }
}
