//! Follows the desired state.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use verbund_agent_core::Driver;
use verbund_agent_link::LinkError;
use verbund_lease::{AdoptError, Incarnation};
use verbund_model::WorkloadName;
use verbund_tls::Repeats;

use crate::state::Shared;
use crate::uplink::{Updates as _, Uplink};

const FIRST_DELAY: Duration = Duration::from_millis(100);
const MAX_DELAY: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long a new watch waits for the list of the cluster's workloads. The lease needs the watch.
const LIST_TIMEOUT: Duration = Duration::from_millis(250);

/// The reason why an agent exits by itself.
#[derive(Debug, thiserror::Error)]
pub enum AgentError {
    #[error(
        "a newer agent of this cluster has started; this one (incarnation {0}) exits, because only one may run"
    )]
    Superseded(Incarnation),
}

/// The federation has continued in a later generation, whose log may lack entries that the agent
/// knows.
pub(crate) struct Recovered {
    pub(crate) generation: u32,
}

/// Watches the desired state, and starts again whenever the watch ends. Returns after a recovery
/// has ended the federation generation `own`. Fails if a newer agent of this cluster has started.
pub(crate) async fn watch<D: Driver, U: Uplink>(
    shared: Arc<Shared>,
    driver: Arc<D>,
    uplink: U,
    own: u32,
) -> Result<Recovered, AgentError> {
    let (mut wait, repeats) = (FIRST_DELAY, Repeats::default());
    let mut listed = None;

    loop {
        while shared.hangs() {
            tokio::time::sleep(FIRST_DELAY).await;
        }

        let mut listing = std::pin::pin!(present(&*driver));
        if listed.is_none() {
            listed = tokio::time::timeout(LIST_TIMEOUT, &mut listing).await.ok();
        }
        let is_listed = listed.is_some();
        let have = listed.take().unwrap_or_else(|| shared.wanted());

        let ended = tokio::select! {
            ended = once(&shared, &uplink, own, &have, &mut wait) => ended,
            // The daemon reports only workloads as gone that the agent has named.
            present = listing, if !is_listed => {
                // Copies may have started since the cluster answered.
                listed = Some(&present | &shared.wanted());
                continue;
            }
            // The daemon would ask for a new lease on behalf of an agent that watches.
            () = hangs_without_lease(&shared) => {
                shared.end_watch();
                tracing::error!("the work in the cluster hangs; gave up the lease, restart the agent if this lasts");
                continue;
            }
        };

        shared.end_watch();
        match ended {
            Ended::Superseded(own) => return Err(AgentError::Superseded(own)),
            Ended::Generation(generation) if generation > own => {
                return Ok(Recovered { generation });
            }
            Ended::Generation(generation) => tracing::warn!(
                generation,
                "the site's daemon belongs to a federation generation that has ended; ignoring it, stop that daemon"
            ),
            Ended::Link(error) => {
                if let Some(unlogged) = repeats.due(&error.to_string(), Instant::now()) {
                    tracing::info!(%error, unlogged, "lost the watch on the desired state; reconnecting");
                }
            }
            Ended::Adopt(error) => tracing::warn!(%error,
                "cannot use the desired state from the site's daemon; reading it again"),
        }
        tokio::time::sleep(wait).await;
        wait = (wait * 2).min(MAX_DELAY);
    }
}

/// Asks the daemon about exclusions while there is no watch, which needs a quorum to begin. Never
/// returns.
pub(crate) async fn poll_distrust<U: Uplink>(shared: &Shared, uplink: &U) {
    loop {
        if !shared.is_watching() {
            match tokio::time::timeout(MAX_DELAY, uplink.distrust()).await {
                Ok(Ok(all)) => shared.adopt_distrust(all),
                Ok(Err(error)) => tracing::debug!(%error, "cannot ask the daemon about exclusions"),
                Err(_) => tracing::debug!("the daemon does not answer about exclusions"),
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

enum Ended {
    Superseded(Incarnation),
    /// The daemon is in this federation generation, and the agent has registered in another.
    Generation(u32),
    Link(LinkError),
    Adopt(AdoptError),
}

async fn once<U: Uplink>(
    shared: &Shared,
    uplink: &U,
    own: u32,
    have: &BTreeSet<WorkloadName>,
    wait: &mut Duration,
) -> Ended {
    // The daemon cannot begin to read before it is asked, so its read begins after this tick
    // (lease.md 9).
    let begun = shared.clock.tick();
    let mut watch = match uplink.watch(shared.config.cluster.clone(), have).await {
        Ok(watch) => watch,
        Err(error) => return Ended::Link(error),
    };
    loop {
        let update = match watch.next().await {
            Ok(update) => update,
            Err(error) => return Ended::Link(error),
        };
        let (first, index) = (update.first, update.desired.index);

        // Indexes and incarnations of two federation generations cannot be compared. A recovery
        // ends every watch, so it is enough to ask after the first state.
        if first {
            match uplink.sessions().await {
                Ok(sessions) if sessions.generation != own => {
                    return Ended::Generation(sessions.generation);
                }
                Ok(_) => {}
                Err(error) => return Ended::Link(error),
            }
        }

        match shared.adopt(update, begun) {
            Ok(()) => {
                *wait = FIRST_DELAY;
                tracing::debug!(index, first, "received a desired state");
                if first {
                    shared.mark_all(have.iter().cloned());
                }
            }
            Err(AdoptError::Superseded { own, .. }) => return Ended::Superseded(own),
            Err(error) => return Ended::Adopt(error),
        }
    }
}

/// Returns the workloads that have objects in the cluster, as soon as it answers.
async fn present<D: Driver>(driver: &D) -> BTreeSet<WorkloadName> {
    loop {
        // The reconciler logs the error.
        if let Ok(present) = driver.present().await {
            return present;
        }
        tokio::time::sleep(MAX_DELAY).await;
    }
}

async fn hangs_without_lease(shared: &Shared) {
    // Right after a pause of the whole process, the last pulse is old, too.
    let mut hung = false;
    while !(hung && shared.hangs() && shared.lease_until().is_none()) {
        hung = shared.hangs();
        tokio::time::sleep(shared.config.renew).await;
    }
}
