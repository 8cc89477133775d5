//! The connection to the site's daemons, as an agent uses it.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;

use futures::StreamExt as _;
use futures::stream::BoxStream;
use verbund_agent_core::Distrust;
use verbund_agent_link::{Link, LinkError, RenewalMessage, Sessions, Update, Watch};
use verbund_lease::Renewal;
use verbund_model::{ClusterName, Outcome, WorkloadName};

/// A watch on the desired state.
pub trait Updates: Send {
    /// Waits for the next state. The first one is complete. No state is lost if the future is
    /// dropped. Fails if the watch has ended.
    fn next(&mut self) -> impl Future<Output = Result<Update, LinkError>> + Send;
}

/// A daemon of the site. Any call may fail. Then the agent tries again.
pub trait Uplink: Clone + Send + Sync + 'static {
    type Watch: Updates;

    /// Follows the desired state (see [`Link::watch`]).
    fn watch(
        &self,
        cluster: ClusterName,
        have: &BTreeSet<WorkloadName>,
    ) -> impl Future<Output = Result<Self::Watch, LinkError>> + Send;

    /// Returns the copies that an exclusion or a suspension affects (see [`Link::distrust`]).
    fn distrust(
        &self,
    ) -> impl Future<Output = Result<BTreeMap<WorkloadName, Distrust>, LinkError>> + Send;

    /// Forwards a renewal (see [`Link::renew`]).
    fn renew(
        &self,
        renewal: &Renewal,
    ) -> impl Future<
        Output = Result<BoxStream<'static, Result<RenewalMessage, LinkError>>, LinkError>,
    > + Send;

    /// Submits an envelope (see [`Link::submit`]).
    fn submit(&self, envelope: Vec<u8>) -> impl Future<Output = Result<Outcome, LinkError>> + Send;

    /// Returns the sessions of the agent's key, which the agent needs to sign (see
    /// [`Link::sessions`]).
    fn sessions(&self) -> impl Future<Output = Result<Sessions, LinkError>> + Send;
}

impl Updates for Watch {
    async fn next(&mut self) -> Result<Update, LinkError> {
        Self::next(self).await
    }
}

impl Uplink for Link {
    type Watch = Watch;

    async fn watch(
        &self,
        cluster: ClusterName,
        have: &BTreeSet<WorkloadName>,
    ) -> Result<Watch, LinkError> {
        Self::watch(self, cluster, have).await
    }

    async fn distrust(&self) -> Result<BTreeMap<WorkloadName, Distrust>, LinkError> {
        Self::distrust(self).await
    }

    async fn renew(
        &self,
        renewal: &Renewal,
    ) -> Result<BoxStream<'static, Result<RenewalMessage, LinkError>>, LinkError> {
        Ok(Self::renew(self, renewal).await?.boxed())
    }

    async fn submit(&self, envelope: Vec<u8>) -> Result<Outcome, LinkError> {
        Self::submit(self, envelope).await
    }

    async fn sessions(&self) -> Result<Sessions, LinkError> {
        Self::sessions(self).await
    }
}
