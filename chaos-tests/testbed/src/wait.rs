//! Waiting for a condition, with a limit.

use std::future::Future;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};

const SHORTEST_PAUSE: Duration = Duration::from_millis(20);
const LONGEST_PAUSE: Duration = Duration::from_millis(500);

/// The general time limit for tests. It is generous, because other builds may use the machine at
/// the same time.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(120);

/// Waits until `condition` returns a value. Returns it, and the time that this took. Fails after
/// [`WAIT_TIMEOUT`], with `what` and the last error in the message.
pub async fn until<T, F>(what: &str, mut condition: impl FnMut() -> F) -> Result<(T, Duration)>
where
    F: Future<Output = Result<T>>,
{
    let check = || {
        // Limit a single check, too, because an API server that is stopped never answers.
        let check = tokio::time::timeout(WAIT_TIMEOUT, condition());
        async { check.await.context("a single check did not end")? }
    };
    until_async(what, WAIT_TIMEOUT, check).await
}

/// Like [`until`], but fails after `bound`, and does not limit a single check.
pub async fn until_async<T, F>(
    what: &str,
    bound: Duration,
    condition: impl FnMut() -> F,
) -> Result<(T, Duration)>
where
    F: Future<Output = Result<T>>,
{
    until_paced(what, bound, pause_after, condition).await
}

/// Like [`until_async`], for a measurement: it always makes the shortest pause.
pub async fn until_measured<T, F>(
    what: &str,
    bound: Duration,
    condition: impl FnMut() -> F,
) -> Result<(T, Duration)>
where
    F: Future<Output = Result<T>>,
{
    until_paced(what, bound, |_| SHORTEST_PAUSE, condition).await
}

async fn until_paced<T, F>(
    what: &str,
    bound: Duration,
    pause_after: fn(Duration) -> Duration,
    mut condition: impl FnMut() -> F,
) -> Result<(T, Duration)>
where
    F: Future<Output = Result<T>>,
{
    let start = Instant::now();
    loop {
        let check = Instant::now();
        match condition().await {
            Ok(value) => return Ok((value, start.elapsed())),
            Err(last) if start.elapsed() >= bound => {
                bail!("{what}: not within {bound:?}; last: {last:#}")
            }
            Err(_) => tokio::time::sleep(pause_after(check.elapsed())).await,
        }
    }
}

/// Like [`until_async`], for code without an async runtime. Returns the value only.
pub fn until_blocking<T>(
    what: &str,
    bound: Duration,
    mut condition: impl FnMut() -> Result<T>,
) -> Result<T> {
    let start = Instant::now();
    loop {
        let check = Instant::now();
        match condition() {
            Ok(value) => return Ok(value),
            Err(last) if start.elapsed() >= bound => {
                bail!("{what}: not within {bound:?}; last: {last:#}")
            }
            Err(_) => std::thread::sleep(pause_after(check.elapsed())),
        }
    }
}

/// Returns the pause after a check that took this long. A check that starts a program then leaves
/// the processor to the daemons most of the time.
fn pause_after(check: Duration) -> Duration {
    (check * 3).clamp(SHORTEST_PAUSE, LONGEST_PAUSE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pause_grows_with_the_cost_of_a_check() {
        let pauses = [1, 50, 5_000].map(|check| pause_after(Duration::from_millis(check)));
        assert_eq!(pauses.map(|pause| pause.as_millis()), [20, 150, 500]);
    }

    #[test]
    fn returns_the_value_or_the_last_error() {
        let mut checks = 0;
        let found = until_blocking("third check", WAIT_TIMEOUT, || {
            checks += 1;
            if checks == 3 { Ok(checks) } else { bail!("only {checks}") }
        });
        assert_eq!(found.unwrap(), 3);
        let never = until_blocking("never", Duration::from_millis(1), || -> Result<()> {
            bail!("the reason")
        });
        let message = never.unwrap_err().to_string();
        assert!(message.contains("never") && message.contains("the reason"), "{message}");
    }
}
