//! The clock that measures leases.

use rustix::time::{ClockId, clock_gettime};
use verbund_lease::Tick;

/// Returns the milliseconds of `CLOCK_BOOTTIME`. This clock never goes back, cannot be set, and
/// also counts while the machine is suspended (lease.md 1).
#[must_use]
pub fn boottime() -> Tick {
    let now = clock_gettime(ClockId::Boottime);
    let seconds = u64::try_from(now.tv_sec).unwrap_or(0);
    let nanos = u64::try_from(now.tv_nsec).unwrap_or(0);
    seconds.saturating_mul(1_000).saturating_add(nanos / 1_000_000)
}
