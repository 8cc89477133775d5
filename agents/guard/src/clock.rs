//! The clock of the guard.

use nix::sys::time::TimeValLike as _;
use nix::time::ClockId;
use verbund_lease::Tick;

#[derive(Debug, thiserror::Error)]
#[error("cannot read CLOCK_BOOTTIME: {0}")]
pub struct ClockError(#[from] nix::Error);

/// Returns the milliseconds since boot, including time in suspension (`CLOCK_BOOTTIME`, lease.md
/// 1).
///
/// Fails if the kernel is older than 2.6.39, or if a seccomp filter forbids the call.
pub fn now() -> Result<Tick, ClockError> {
    let time = ClockId::CLOCK_BOOTTIME.now()?;
    // This cannot be negative, because the clock starts at boot.
    Ok(u64::try_from(time.num_milliseconds()).unwrap_or(0))
}
