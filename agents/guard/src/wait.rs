//! The task of the container that has copied the guard. It only waits.

use std::os::fd::AsFd as _;

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

use crate::signals::{Signals, asks_to_end};

/// Waits until a signal asks the process to end. As process 1 it would otherwise not receive such
/// signals.
///
/// Fails if the kernel refuses to deliver signals.
pub fn wait() -> nix::Result<()> {
    let signals = Signals::new()?;
    loop {
        match poll(&mut [PollFd::new(signals.as_fd(), PollFlags::POLLIN)], PollTimeout::NONE) {
            Ok(_) | Err(Errno::EINTR) => {}
            Err(error) => return Err(error),
        }
        while let Some(signal) = signals.next()? {
            if asks_to_end(signal) {
                return Ok(());
            }
        }
    }
}
