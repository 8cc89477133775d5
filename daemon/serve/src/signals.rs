//! The signals that stop a daemon or an agent in an orderly way.

use std::sync::LazyLock;

use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Is cancelled by the first signal. So a signal also counts if it arrives while nothing waits for
/// it.
static RECEIVED: LazyLock<CancellationToken> = LazyLock::new(|| {
    for kind in [SignalKind::terminate(), SignalKind::interrupt()] {
        // If a signal cannot be caught, it still ends the process.
        let Ok(mut signals) = signal(kind) else { continue };
        tokio::spawn(async move {
            signals.recv().await;
            RECEIVED.cancel();
        });
    }
    CancellationToken::new()
});

/// Catches SIGTERM and SIGINT from this call on, not only from the first poll. The future ends once
/// one of them has arrived.
///
/// Call it before the process reports that it is ready, because a service manager may stop it right
/// after that.
pub fn stop_signal() -> impl Future<Output = ()> {
    RECEIVED.cancelled()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use rustix::process::{Signal, getpid, kill_process};

    use super::*;

    #[tokio::test]
    async fn signal_counts_while_nothing_waits_for_it() {
        drop(stop_signal());

        kill_process(getpid(), Signal::TERM).unwrap();
        tokio::time::sleep(Duration::from_millis(50)).await;

        tokio::time::timeout(Duration::from_secs(60), stop_signal()).await.unwrap();
    }
}
