//! Signals and a timer as file descriptors to wait for, so that nothing interrupts the guard.

use std::os::fd::{AsFd, BorrowedFd};

use nix::errno::Errno;
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::time::{TimeSpec, TimeValLike as _};
use nix::sys::timer::TimerSetTimeFlags;
use nix::sys::timerfd::{ClockId, Expiration, TimerFd, TimerFlags};
use verbund_lease::Tick;

/// All signals that can be blocked, except for those that report a fault of the guard itself.
#[derive(Debug)]
pub struct Signals(SignalFd);

impl Signals {
    /// Blocks the signals. A program that is started later has none blocked, because the standard
    /// library clears the mask between fork and exec.
    pub fn new() -> nix::Result<Self> {
        let mut set = SigSet::all();
        for own in [
            Signal::SIGSEGV,
            Signal::SIGBUS,
            Signal::SIGFPE,
            Signal::SIGILL,
            Signal::SIGABRT,
            Signal::SIGTRAP,
        ] {
            set.remove(own);
        }
        set.thread_block()?;
        Ok(Self(SignalFd::with_flags(&set, SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC)?))
    }

    /// Returns the next signal that has arrived.
    pub fn next(&self) -> nix::Result<Option<Signal>> {
        loop {
            let Some(info) = self.0.read_signal()? else { return Ok(None) };
            // Real-time signals have no name here, and containers normally do not receive any.
            if let Some(signal) =
                i32::try_from(info.ssi_signo).ok().and_then(|raw| Signal::try_from(raw).ok())
            {
                return Ok(Some(signal));
            }
        }
    }
}

/// Returns true if a signal asks a process to end.
pub fn asks_to_end(signal: Signal) -> bool {
    matches!(signal, Signal::SIGTERM | Signal::SIGINT | Signal::SIGQUIT | Signal::SIGHUP)
}

impl AsFd for Signals {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.0.as_fd()
    }
}

/// A timer on `CLOCK_BOOTTIME`. It expires on time even if the machine was suspended.
#[derive(Debug)]
pub struct Alarm(TimerFd);

impl Alarm {
    /// Creates a disarmed timer.
    pub fn new() -> nix::Result<Self> {
        Ok(Self(TimerFd::new(
            ClockId::CLOCK_BOOTTIME,
            TimerFlags::TFD_NONBLOCK | TimerFlags::TFD_CLOEXEC,
        )?))
    }

    /// Sets the timer to `tick`, and replaces the previous setting. A tick in the past expires at
    /// once.
    pub fn set(&self, tick: Tick) -> nix::Result<()> {
        let millis = i64::try_from(tick.max(1)).map_err(|_| Errno::EINVAL)?;
        let at = Expiration::OneShot(TimeSpec::milliseconds(millis));
        self.0.set(at, TimerSetTimeFlags::TFD_TIMER_ABSTIME)
    }
}

impl AsFd for Alarm {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.0.as_fd()
    }
}
