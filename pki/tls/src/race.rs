//! Trying several addresses side by side ("happy eyeballs", RFC 8305, 5).

use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;

/// Tries the first address, and the next one as soon as an attempt fails or `stagger` has passed.
/// Returns the first success and drops the other attempts. If all attempts fail, returns the error
/// of each.
pub(crate) async fn race<A, T, E, F>(
    addresses: impl IntoIterator<Item = A>,
    stagger: Duration,
    attempt: impl Fn(A) -> F,
) -> Result<T, Vec<E>>
where
    F: Future<Output = Result<T, E>>,
{
    let mut rest = addresses.into_iter().peekable();
    let mut running = FuturesUnordered::new();
    let mut errors = Vec::new();

    loop {
        running.extend(rest.next().map(&attempt));
        let outcome = match rest.peek() {
            Some(_) => tokio::time::timeout(stagger, running.next()).await,
            None => Ok(running.next().await),
        };
        match outcome {
            Ok(Some(Ok(success))) => return Ok(success),
            Ok(Some(Err(error))) => errors.push(error),
            Ok(None) => return Err(errors),
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAGGER: Duration = Duration::from_millis(250);

    async fn attempt(address: &'static str) -> Result<&'static str, &'static str> {
        match address {
            "silent" => std::future::pending().await,
            "refused" => Err(address),
            "slow" => {
                tokio::time::sleep(STAGGER * 3).await;
                Ok(address)
            }
            _ => Ok(address),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn silent_address_delays_the_next_by_the_stagger() {
        let start = tokio::time::Instant::now();
        assert_eq!(race(["silent", "works"], STAGGER, attempt).await, Ok("works"));
        assert_eq!(start.elapsed(), STAGGER);
    }

    #[tokio::test(start_paused = true)]
    async fn refused_address_does_not_delay_the_next() {
        let start = tokio::time::Instant::now();
        assert_eq!(race(["refused", "works", "silent"], STAGGER, attempt).await, Ok("works"));
        assert_eq!(start.elapsed(), Duration::ZERO);
    }

    #[tokio::test(start_paused = true)]
    async fn slow_address_still_wins_over_silent_ones() {
        assert_eq!(race(["slow", "silent", "silent"], STAGGER, attempt).await, Ok("slow"));
    }

    #[tokio::test(start_paused = true)]
    async fn all_failures_are_returned() {
        assert_eq!(race(["refused"; 2], STAGGER, attempt).await, Err(vec!["refused"; 2]));
        assert_eq!(race([], STAGGER, attempt).await, Err(Vec::new()));
    }
}
