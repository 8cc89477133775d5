//! The service for the agents of this site's clusters, behind `verbund-agent-link`.

mod bundles;
mod certify;
pub(crate) mod desired;
mod distrust;
mod hosts;
mod opened;
#[cfg(test)]
mod owners;
mod secrets;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures::{StreamExt as _, TryFutureExt as _};
use verbund_agent_core::{Desired, Distrust};
use verbund_agent_link::{
    AgentService, AgentServiceError, Certified, Membership, NEEDS_UPGRADE, OpenSession, Refusal,
    RenewalMessage, RenewalMessages, Sessions,
};
use verbund_identity::{Envelope, LoginRequest};
use verbund_keys::SiteKeys;
use verbund_lease::{Generation, Incarnation, Nonce, Renewal, Voters};
use verbund_machine::{Held, MIN_FORMAT, State};
use verbund_model::resource::{Cluster, MembershipId};
use verbund_model::{ClusterName, Outcome, SiteName, WorkloadName};
use verbund_node::{NodeHandle, SubmitError};

use crate::enforced::Excluded;
use desired::Copies;
pub use secrets::SecretOpener;

/// Delay before an agent gets a new desired state. Log entries come in bursts, which this combines.
const BATCH_DELAY: Duration = Duration::from_millis(50);
/// Maximum time until a waiting agent gets the latest index, even without a change.
const MAX_WAIT: Duration = Duration::from_secs(10);
/// Interval at which connected agents without a lease are announced to the voters, so that a new
/// lease generation is opened.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(1);

pub struct SiteAgents {
    node: NodeHandle,
    site: SiteName,
    keys: Arc<Mutex<SiteKeys>>,
    copies: Mutex<BTreeMap<ClusterName, Copies>>,
    opening: SecretOpener,
    /// Number of waiting calls of each cluster's agent. An agent without one is not connected to
    /// this node.
    waiting: Mutex<BTreeMap<ClusterName, usize>>,
}

impl SiteAgents {
    pub fn new(node: NodeHandle, site: SiteName, keys: Arc<Mutex<SiteKeys>>) -> Self {
        let opening = SecretOpener::new(keys.clone(), site.clone());
        Self { node, site, keys, copies: Mutex::default(), opening, waiting: Mutex::default() }
    }

    /// Announces connected agents without a lease to the voters, until it is dropped. A voter never
    /// grants generation 0, which was never opened. It only notes that the agent is alive.
    pub async fn announce_waiting(self: Arc<Self>) {
        loop {
            tokio::time::sleep(ANNOUNCE_INTERVAL).await;
            let state = self.node.read_stale().0;
            let waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let without = |cluster: &&ClusterName| {
                !state.lease(cluster).is_some_and(|lease| lease.value.open)
            };
            let renewals: Vec<Renewal> = waiting.keys().filter(without).map(announcement).collect();
            if !renewals.is_empty() {
                self.node.renew(&renewals).await;
            }
        }
    }

    /// Waits until an entry after the index `after` may concern a cluster. Most entries do not.
    async fn news(&self, cluster: &ClusterName, known: &BTreeSet<WorkloadName>, after: u64) {
        let mut before = self.node.read_stale().0;
        if before.applied().index != after {
            // The agent's state is no longer there for a comparison.
            return tokio::time::sleep(BATCH_DELAY).await;
        }

        loop {
            self.node.wait_applied(before.applied().index.saturating_add(1), MAX_WAIT).await;
            tokio::time::sleep(BATCH_DELAY).await;

            let state = self.node.read_stale().0;
            if state.has_news_for(cluster, known, &before) {
                return;
            }
            before = state;
        }
    }

    /// Returns the cluster, or an error if it does not belong to this site.
    fn own<'a>(
        &self,
        state: &'a State,
        cluster: &ClusterName,
    ) -> Result<&'a Held<Cluster>, AgentServiceError> {
        let found = state.cluster(cluster).filter(|found| found.value.site == self.site);
        found.ok_or_else(|| AgentServiceError::Unknown(cluster.clone()))
    }

    fn desired(
        &self,
        state: &State,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
    ) -> Result<Desired, AgentServiceError> {
        let found = self.own(state, cluster)?;
        // The log would refuse the agent's reports. It keeps its last state, and renews its lease.
        if state.format() < MIN_FORMAT {
            return Err(AgentServiceError::Unavailable(NEEDS_UPGRADE.to_owned()));
        }

        // Read the count first, so that no later directive seems to be included.
        let directives = *self.node.watch_directives().borrow();
        let excluded = Excluded::at(&self.node);

        let mut copies = self.copies.lock().unwrap_or_else(PoisonError::into_inner);
        let copies = copies.entry(cluster.clone()).or_default();
        let desired = copies.desired(state, &excluded, &found.value, known, &self.opening);
        Ok(Desired { directives, ..desired })
    }
}

fn announcement(cluster: &ClusterName) -> Renewal {
    Renewal {
        cluster: cluster.clone(),
        generation: Generation(0),
        length: 1,
        nonce: Nonce(0),
        incarnation: Incarnation(0),
    }
}

/// Counts a waiting call until it is dropped.
struct WaitingCall<'a>(&'a SiteAgents, &'a ClusterName);

impl<'a> WaitingCall<'a> {
    fn new(agents: &'a SiteAgents, cluster: &'a ClusterName) -> Self {
        let mut waiting = agents.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        *waiting.entry(cluster.clone()).or_default() += 1;
        Self(agents, cluster)
    }
}

impl Drop for WaitingCall<'_> {
    fn drop(&mut self) {
        let mut waiting = self.0.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let left = waiting.get(self.1).map_or(0, |count| count.saturating_sub(1));
        if left == 0 {
            waiting.remove(self.1);
        } else {
            waiting.insert(self.1.clone(), left);
        }
    }
}

impl AgentService for SiteAgents {
    async fn read(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
    ) -> Result<Desired, AgentServiceError> {
        let state = self
            .node
            .read()
            .await
            .map_err(|error| AgentServiceError::Unavailable(error.to_string()))?;
        self.desired(&state, cluster, known)
    }

    async fn next(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
        after: &Desired,
    ) -> Result<Desired, AgentServiceError> {
        let _waiting = WaitingCall::new(self, cluster);
        let mut directives = self.node.watch_directives();
        tokio::select! {
            _ = tokio::time::timeout(MAX_WAIT, self.news(cluster, known, after.index)) => {}
            Ok(()) = directives.wait_for(|count| *count != after.directives).map_ok(drop) => {}
        }
        self.desired(&self.node.read_stale().0, cluster, known)
    }

    fn distrust(
        &self,
        cluster: &ClusterName,
    ) -> Result<BTreeMap<WorkloadName, Distrust>, AgentServiceError> {
        let (state, excluded) = (self.node.read_stale().0, Excluded::at(&self.node));
        self.own(&state, cluster)?;

        let all = state.desired(cluster).map(|(workload, _)| {
            (workload.value.name.clone(), distrust::of(&state, &excluded, &workload.value, cluster))
        });
        Ok(all.filter(|(_, distrust)| !distrust.is_empty()).collect())
    }

    async fn renew(
        &self,
        cluster: &ClusterName,
        renewal: Renewal,
    ) -> Result<RenewalMessages, AgentServiceError> {
        let state = self.node.read_stale().0;
        self.own(&state, cluster)?;
        if renewal.cluster != *cluster {
            return Err(AgentServiceError::Refused(format!(
                "the renewal is for cluster {}",
                renewal.cluster
            )));
        }
        let (membership, id) = state.membership();
        let id = MembershipId { term: id.term, node: id.node, index: id.index };
        let voters = Voters::new(membership.configs.clone());
        let first = futures::stream::iter([RenewalMessage::Membership(Membership { id, voters })]);
        let answers = self.node.renew_each(renewal).map(|(voter, said)| match said {
            Ok(answer) => RenewalMessage::Answer(answer),
            Err(why) => RenewalMessage::Refused(Refusal { voter, why }),
        });
        Ok(first.chain(answers).boxed())
    }

    async fn submit(
        &self,
        cluster: &ClusterName,
        envelope: Vec<u8>,
    ) -> Result<Outcome, AgentServiceError> {
        let agent = self.own(&self.node.read_stale().0, cluster)?.value.agent;
        let read = Envelope::from_bytes(&envelope)
            .map_err(|error| AgentServiceError::Refused(error.to_string()))?;
        if read.key != agent {
            return Err(AgentServiceError::Refused(format!(
                "the key {} does not belong to the agent of cluster {cluster}",
                read.key
            )));
        }
        match self.node.submit(envelope).await {
            Ok(done) => Ok(done.outcome),
            Err(SubmitError::Refused(refusal)) => Ok(Outcome::Refused(refusal)),
            Err(error) => Err(AgentServiceError::Unavailable(error.to_string())),
        }
    }

    async fn sessions(&self, cluster: &ClusterName) -> Result<Sessions, AgentServiceError> {
        let state = self
            .node
            .read()
            .await
            .map_err(|error| AgentServiceError::Unavailable(error.to_string()))?;
        let agent = self.own(&state, cluster)?.value.agent;
        let federation = &state.federation().value;
        let last = state.last_session(&agent);
        let open = |last: verbund_machine::SessionInfo| {
            last.highest.map(|highest| OpenSession { until: last.until, highest })
        };
        Ok(Sessions {
            federation: federation.id,
            generation: federation.generation,
            last: last.map_or(0, |session| session.number),
            time: state.time(),
            open: last.and_then(open),
        })
    }

    async fn certify(&self, request: LoginRequest) -> Result<Certified, AgentServiceError> {
        let state = self.node.read_stale().0;
        let cluster = certify::check(&state, &request)?;
        self.own(&state, &cluster)?;
        let anchors =
            state.site(&self.site).map(|site| site.value.anchors.as_slice()).unwrap_or_default();
        certify::issue(&self.keys, anchors, &cluster, &request)
    }
}
