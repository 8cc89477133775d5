//! Registers the start of this agent. The log assigns a number to the start, and voters renew the
//! lease only for the newest one (lease.md 2).

use std::time::Duration;

use verbund_lease::Incarnation;
use verbund_model::{Accepted, Command, Outcome};

use crate::author::Author;
use crate::state::Shared;
use crate::uplink::Uplink;

const FIRST_DELAY: Duration = Duration::from_millis(200);
const MAX_DELAY: Duration = Duration::from_secs(2);

/// Registers this start, and retries until that succeeds. Exclusive workloads only start after
/// that. Returns the federation generation whose log contains the registration.
pub(crate) async fn register<U: Uplink>(shared: &Shared, author: &mut Author<U>) -> u32 {
    let command = Command::RegisterStart { cluster: shared.config.cluster.clone() };
    let mut wait = FIRST_DELAY;
    loop {
        match author.submit_once(&command).await {
            Ok(Outcome::Accepted(Accepted::Changed { version })) => {
                let generation = author.keep_generation();
                tracing::info!(
                    incarnation = version,
                    generation,
                    "registered this start of the agent"
                );
                shared.registered(Incarnation(version), author.membership());
                return generation;
            }
            Ok(outcome) => tracing::warn!(
                ?outcome,
                "the federation rejected the registration of this start; retrying, exclusive workloads do not start \
                 until then"
            ),
            Err(error) => tracing::info!(%error, "cannot register this start yet; retrying"),
        }

        tokio::time::sleep(wait).await;
        wait = (wait * 2).min(MAX_DELAY);
    }
}
