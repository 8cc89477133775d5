//! The interface between the controller and its node.

use std::future::Future;
use std::sync::Arc;

use verbund_machine::State;
use verbund_model::resource::{Millis, SignedFinding, VoterFinding};
use verbund_model::{Command, SiteName};

use crate::tasks::LocalObservations;

/// The reason why a command was not applied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Said {
    /// Apply refused it, usually because another entry came first.
    #[error("refused: {0}")]
    Refused(String),
    /// The command may or may not have reached the log.
    #[error("failed: {0}")]
    Failed(String),
}

/// The node on which the controller runs.
pub trait Port: Send + Sync + 'static {
    fn leads(&self) -> bool;
    /// Waits until this node leads.
    fn until_leading(&self) -> impl Future<Output = ()> + Send;
    /// Waits until `index` is applied here. May return earlier.
    fn until_applied(&self, index: u64) -> impl Future<Output = ()> + Send;
    fn state(&self) -> Arc<State>;
    /// Returns the node's time in milliseconds since 1970.
    fn now(&self) -> Millis;
    /// Returns this node's own observations of sites and agents.
    fn observations(&self) -> impl Future<Output = LocalObservations> + Send;
    /// Returns the milliseconds since this node last received a message from a site. `None` if it has
    /// received none since its start.
    fn silence_of(&self, site: &SiteName) -> Option<u64>;
    /// Asks the voters about `finding`. Returns their statements, with verified signatures. Voters
    /// without a statement are left out.
    fn find(&self, finding: &VoterFinding) -> impl Future<Output = Vec<SignedFinding>> + Send;
    /// Submits a command of this node to the log.
    fn say(&self, command: Command) -> impl Future<Output = Result<(), Said>> + Send;
}
