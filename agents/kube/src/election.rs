//! Elects the agent that works for a cluster, while the others stand by. The holder of a Lease
//! object is elected, as with Kubernetes' own controllers.
//!
//! Safety does not depend on the election. If two agents work, the federation renews the cluster's
//! lease only for the one that started last. The other one exits when it learns of that (lease.md
//! 2). So a holder that cannot reach the API server may continue, and a standby may take over
//! quickly.

use std::path::PathBuf;
use std::time::Duration;

use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime;
use kube::api::{ObjectMeta, PostParams};
use kube::{Api, Client};
use tokio::fs;
use tokio::time::{Instant, sleep, timeout};

/// The Lease object, in the agent's own namespace.
pub const NAME: &str = "verbund-agent";
/// The annotation with the file that the cluster's agents share.
const SHARED: &str = "verbund.de/shared";
/// How often the holder renews the Lease object, and how often a standby reads it.
const RENEW_INTERVAL: Duration = Duration::from_millis(500);
/// A holder counts as gone if it has not renewed the object for this long while the API server
/// answered. The last grants of guards are valid for about 6 s, less the stop budget. The election
/// and the start of the next agent must fit into that time.
const LEASE_DURATION: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);

/// One candidate in the election.
pub struct Election {
    leases: Api<Lease>,
    identity: String,
    shared: PathBuf,
    /// The object as this agent last wrote it.
    held: Option<Lease>,
}

impl Election {
    /// Creates a candidate with the unique name `identity`, in the namespace of `client`. `shared`
    /// is a small text file that the active agent writes. Its successor receives the file on any
    /// node. The file must not contain secrets.
    #[must_use]
    pub fn new(client: Client, identity: String, shared: PathBuf) -> Self {
        Self { leases: Api::default_namespaced(client), identity, shared, held: None }
    }

    /// Reads the shared file from the Lease object, unless this agent has one. If there is none,
    /// the agent starts with its enrolment alone.
    pub async fn take_over(&self) -> std::io::Result<()> {
        if fs::try_exists(&self.shared).await.unwrap_or(false) {
            return Ok(());
        }
        let found = self.look().await.flatten();
        match found.and_then(|lease| lease.metadata.annotations?.remove(SHARED)) {
            Some(text) => fs::write(&self.shared, text).await,
            None => Ok(()),
        }
    }

    /// Waits until this agent is elected, because there is no holder, or the holder is gone.
    pub async fn won(&mut self) {
        // The last observed version, and the time since which it has not changed.
        let mut seen: Option<(Option<String>, Instant)> = None;
        loop {
            match self.look().await {
                Some(found) => {
                    let version =
                        found.as_ref().and_then(|lease| lease.metadata.resource_version.clone());
                    let since = match &seen {
                        Some((before, since)) if *before == version => *since,
                        _ => Instant::now(),
                    };
                    seen = Some((version, since));

                    if (holder(found.as_ref()).is_none() || since.elapsed() >= LEASE_DURATION)
                        && self.take(found).await
                    {
                        return;
                    }
                }
                // If the API server does not answer, that does not show whether the holder still
                // runs.
                None => seen = None,
            }

            sleep(RENEW_INTERVAL).await;
        }
    }

    /// Renews the Lease object until another agent is elected, and returns the name of that agent.
    /// While this agent `hangs`, it only reads the object, so that the standby takes over.
    pub async fn lost(&mut self, hangs: impl Fn() -> bool) -> String {
        loop {
            sleep(RENEW_INTERVAL).await;
            if !hangs() && self.take(self.held.clone()).await {
                continue;
            }
            // The answer to an earlier write may have been lost, or another agent may have written
            // the object.
            let Some(found) = self.look().await else { continue };
            match holder(found.as_ref()) {
                Some(other) if other != self.identity => return other.to_owned(),
                _ => self.held = found,
            }
        }
    }

    /// Releases the lease, so that another agent can take over at once.
    pub async fn give_up(&mut self) {
        if let Some(mut lease) = self.held.take() {
            if let Some(spec) = &mut lease.spec {
                spec.holder_identity = None;
            }
            // If this fails, the others wait until the lease has expired.
            let _unheard =
                timeout(REQUEST_TIMEOUT, self.leases.replace(NAME, &PostParams::default(), &lease))
                    .await;
        }
    }

    /// Returns the object, or `Some(None)` if it does not exist. Returns `None` if the API server
    /// did not answer.
    async fn look(&self) -> Option<Option<Lease>> {
        match timeout(REQUEST_TIMEOUT, self.leases.get_opt(NAME)).await {
            Ok(Ok(found)) => Some(found),
            Ok(Err(error)) => {
                tracing::warn!(%error, "cannot read the Lease object that elects the active agent; retrying");
                None
            }
            Err(_) => None,
        }
    }

    /// Writes this agent's name into the object that was found. Returns false if another agent was
    /// faster, or if the write failed.
    async fn take(&mut self, found: Option<Lease>) -> bool {
        let now = Some(MicroTime(k8s_openapi::jiff::Timestamp::now()));
        let before = found.as_ref().and_then(|lease| lease.spec.clone()).unwrap_or_default();
        let continues = before.holder_identity.as_ref() == Some(&self.identity);
        let spec = LeaseSpec {
            holder_identity: Some(self.identity.clone()),
            lease_duration_seconds: i32::try_from(LEASE_DURATION.as_secs()).ok(),
            renew_time: now.clone(),
            acquire_time: if continues { before.acquire_time } else { now },
            lease_transitions: Some(
                before.lease_transitions.unwrap_or(0).saturating_add(i32::from(!continues)),
            ),
            ..LeaseSpec::default()
        };

        let is_new = found.is_none();
        // The write contains the version that was found, so the API server refuses it if the object
        // has changed.
        let new = || ObjectMeta { name: Some(NAME.to_owned()), ..ObjectMeta::default() };
        let mut metadata = found.map_or_else(new, |found| found.metadata);
        if let Ok(text) = fs::read_to_string(&self.shared).await {
            metadata.annotations.get_or_insert_default().insert(SHARED.to_owned(), text);
        }

        let (lease, params) = (Lease { metadata, spec: Some(spec) }, PostParams::default());
        let written = async {
            if is_new {
                self.leases.create(&params, &lease).await
            } else {
                self.leases.replace(NAME, &params, &lease).await
            }
        };

        match timeout(REQUEST_TIMEOUT, written).await {
            Ok(Ok(lease)) => {
                self.held = Some(lease);
                true
            }
            Ok(Err(error)) => {
                tracing::debug!(%error, "cannot write the Lease object that elects the active agent; retrying");
                false
            }
            Err(_) => false,
        }
    }
}

/// Returns the name of the elected agent.
fn holder(lease: Option<&Lease>) -> Option<&str> {
    lease?.spec.as_ref()?.holder_identity.as_deref().filter(|name| !name.is_empty())
}

#[cfg(test)]
mod tests;
