//! Waiting in tests that fail by panicking.

use anyhow::ensure;
use verbund_testbed::{WAIT_TIMEOUT, until_blocking};

/// Waits until a condition holds. Panics after [`WAIT_TIMEOUT`] with `failure`, such as "the agent
/// did not start".
#[track_caller]
pub fn until_true(failure: &str, mut holds: impl FnMut() -> bool) {
    let waited = until_blocking(failure, WAIT_TIMEOUT, || {
        ensure!(holds(), "the condition was false");
        Ok(())
    });
    if let Err(error) = waited {
        panic!("{error:#}");
    }
}
