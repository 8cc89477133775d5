//! The controller's port, implemented by the node.

use std::sync::Arc;
use std::time::Duration;

use verbund_control::{LocalObservations, Port, Said};
use verbund_keys::AwsVerifier;
use verbund_machine::State;
use verbund_model::resource::{Millis, SignedFinding, VoterFinding};
use verbund_model::{Command, SiteName};
use verbund_node::{NodeHandle, SubmitError};

use super::author::{AuthorError, NodeAuthor};
use super::directives;

pub struct ControlPort {
    pub node: NodeHandle,
    /// Author of the controller's commands.
    pub author: Arc<NodeAuthor>,
}

impl Port for ControlPort {
    fn leads(&self) -> bool {
        self.node.leads()
    }

    async fn until_leading(&self) {
        self.node.until_leading().await;
    }

    async fn until_applied(&self, index: u64) {
        self.node.wait_applied(index, Duration::from_secs(60)).await;
    }

    fn state(&self) -> Arc<State> {
        self.node.read_stale().0
    }

    fn now(&self) -> Millis {
        self.node.time()
    }

    async fn observations(&self) -> LocalObservations {
        let directives = directives::recordable(&self.node, &AwsVerifier);
        let (standings, asked) = (self.node.standings().await, self.node.asked().await);
        LocalObservations {
            standings,
            stalled: self.node.stalled().await,
            asked,
            reports: self.node.expiry_reports().await,
            directives,
        }
    }

    fn silence_of(&self, site: &SiteName) -> Option<u64> {
        let peers = self.node.status().peers;
        let heard = peers.iter().filter(|peer| peer.site == *site).filter_map(|peer| peer.heard);
        u64::try_from(heard.min()?.as_millis()).ok()
    }

    async fn find(&self, finding: &VoterFinding) -> Vec<SignedFinding> {
        let found = self.node.find(finding).await;
        for (voter, why) in &found.without {
            tracing::debug!(%voter, why, ?finding, "a voter does not confirm a verdict");
        }
        found.statements
    }

    async fn say(&self, command: Command) -> Result<(), Said> {
        match self.author.submit(command).await {
            Ok(_) => Ok(()),
            Err(AuthorError::Refused(refusal)) => Err(Said::Refused(refusal.to_string())),
            Err(AuthorError::Submit(SubmitError::OutcomeUnknown { why })) => Err(Said::Failed(why)),
            Err(error) => Err(Said::Failed(error.to_string())),
        }
    }
}
