//! Holds the lease: sends renewals at an interval, and counts answers as they arrive.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use tokio::task::JoinSet;
use tokio::time::MissedTickBehavior;
use verbund_agent_core::Right;

use crate::state::Shared;
use crate::uplink::Uplink;

/// The interval of renewals while the lease is about to expire. There are two reasons for that. The
/// agent may have just started, so that guards still use grants of its predecessor and the voters
/// may not know of the start yet. Or its daemon cannot be reached, because it restarts.
const URGENT_INTERVAL: Duration = Duration::from_millis(200);
const MAX_PENDING: usize = 16;

/// Renews the lease. Each renewal waits for its answers separately, so that a slow one does not
/// delay the next. An agent that hangs sends none, so that its workloads fail over. Never returns.
pub(crate) async fn renew<U: Uplink>(shared: Arc<Shared>, uplink: U) {
    let mut ticks = tokio::time::interval(shared.config.renew);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut running = JoinSet::new();

    loop {
        tokio::select! {
            _ = ticks.tick() => {
                let hangs = shared.hangs();
                if hangs || shared.right() == Right::Starting {
                    ticks.reset_after(URGENT_INTERVAL);
                }
                if !hangs && running.len() < MAX_PENDING && let Some(renewal) = shared.renewal() {
                    let (shared, uplink) = (shared.clone(), uplink.clone());
                    running.spawn(async move {
                        let timeout = Duration::from_millis(renewal.length);
                        let sent = tokio::time::timeout(timeout, send_renewal(&shared, &uplink, &renewal)).await;
                        sent.unwrap_or_else(|_| {
                            tracing::debug!("lease renewal timed out; the next one follows");
                            true
                        })
                    });
                }
            }
            Some(went_out) = running.join_next() => {
                if matches!(went_out, Ok(false)) && shared.lease_until().is_some() {
                    ticks.reset_after(URGENT_INTERVAL);
                }
            }
            () = ended(&shared) => shared.check_lease(),
        }
    }
}

/// Sends a renewal and processes its answers. Returns false if it could not be sent.
async fn send_renewal<U: Uplink>(
    shared: &Shared,
    uplink: &U,
    renewal: &verbund_lease::Renewal,
) -> bool {
    let mut answers = match uplink.renew(renewal).await {
        Ok(answers) => answers,
        Err(error) => {
            tracing::debug!(%error, "cannot send a lease renewal; retrying");
            return false;
        }
    };

    while let Some(message) = answers.next().await {
        match message {
            Ok(message) => shared.handle_message(message),
            Err(error) => {
                tracing::debug!(%error,
                    "lost the connection while waiting for answers to a lease renewal; the next one follows");
                break;
            }
        }
    }
    true
}

/// Waits until the current lease has expired. Never returns if there is no lease.
async fn ended(shared: &Shared) {
    match shared.lease_until() {
        Some(until) => {
            let rest = until.saturating_sub(shared.clock.tick());
            tokio::time::sleep(Duration::from_millis(rest)).await;
        }
        None => std::future::pending().await,
    }
}
