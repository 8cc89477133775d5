//! Lets a process that serves others wait for the federation, instead of exiting.

use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_texts::t;

const PAUSE: Duration = Duration::from_secs(2);

/// Repeats an attempt while no site answers or there is no quorum. Reports each new reason.
pub async fn until_answered<T, F: Future<Output = Result<T, Failure>>>(
    attempt: impl Fn() -> F,
    tell: impl Fn(&str),
) -> Result<T, Failure> {
    let mut told = String::new();

    loop {
        match attempt().await {
            Err(failure) if failure.is_passing() && failure.problem() != told => {
                failure.problem().clone_into(&mut told);
                tell(&t!("waits-for-federation", reason = told.as_str()));
            }
            Err(failure) if failure.is_passing() => {}
            result => return result,
        }
        tokio::time::sleep(PAUSE).await;
    }
}
