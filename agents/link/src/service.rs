//! The interface that a daemon implements for the agents of its site.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;

use futures::stream::BoxStream;
use verbund_agent_core::{Desired, Distrust};
use verbund_identity::LoginRequest;
use verbund_lease::{Answer, Renewal};
use verbund_model::{ClusterName, Outcome, WorkloadName};

use crate::message::{Certified, Membership, Refusal, Sessions};

/// The reason why a daemon does not carry out a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AgentServiceError {
    /// The cluster is not registered, or belongs to another site.
    #[error("cluster {0} is not registered at this site")]
    Unknown(ClusterName),
    /// There is no leader, or no quorum.
    #[error("not ready: {0}")]
    Unavailable(String),
    /// The daemon does not forward the request.
    #[error("refused: {0}")]
    Refused(String),
}

/// A message that a daemon forwards while it asks the voters to renew a lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RenewalMessage {
    /// A membership. Answers that refer to it count from now on. The current memberships come
    /// first.
    Membership(Membership),
    /// A voter's grant. The daemon has checked that it came from that voter.
    Answer(Answer),
    Refused(Refusal),
}

/// The messages about one renewal.
pub type RenewalMessages = BoxStream<'static, RenewalMessage>;

/// A daemon, as the agents of its site use it. `cluster` is the caller, according to its
/// certificate. The daemon must check that the cluster is registered at this site.
pub trait AgentService: Send + Sync + 'static {
    /// Reads the desired state of the cluster linearizably. It includes everything that was
    /// committed when the call began. Workloads in `known` that have no copy there are
    /// [`verbund_agent_core::DesiredRole::Gone`].
    fn read(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
    ) -> impl Future<Output = Result<Desired, AgentServiceError>> + Send;

    /// Waits until the desired state of the cluster may differ from `after`, and returns it as this
    /// daemon has applied it. Copies that have not changed should be the same `Arc`.
    fn next(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
        after: &Desired,
    ) -> impl Future<Output = Result<Desired, AgentServiceError>> + Send;

    /// Returns the copies in the cluster that an exclusion or a suspension affects. Needs no quorum.
    fn distrust(
        &self,
        cluster: &ClusterName,
    ) -> Result<BTreeMap<WorkloadName, Distrust>, AgentServiceError>;

    /// Sends a renewal to all voters at the same time, and returns the messages that arrive. The
    /// caller has checked that the renewal is for this cluster.
    fn renew(
        &self,
        cluster: &ClusterName,
        renewal: Renewal,
    ) -> impl Future<Output = Result<RenewalMessages, AgentServiceError>> + Send;

    /// Submits an envelope in binary form, whose size is limited, and waits for its outcome. The
    /// key of this cluster's agent must have signed it.
    fn submit(
        &self,
        cluster: &ClusterName,
        envelope: Vec<u8>,
    ) -> impl Future<Output = Result<Outcome, AgentServiceError>> + Send;

    /// Returns the sessions of the agent's key, which the agent needs to sign.
    fn sessions(
        &self,
        cluster: &ClusterName,
    ) -> impl Future<Output = Result<Sessions, AgentServiceError>> + Send;

    /// Issues a certificate for an agent's name to the key in the request. The caller may have no
    /// certificate yet, so the daemon must check that the request is fresh, and signed with the key
    /// that is registered for an agent of this site.
    fn certify(
        &self,
        request: LoginRequest,
    ) -> impl Future<Output = Result<Certified, AgentServiceError>> + Send;
}
