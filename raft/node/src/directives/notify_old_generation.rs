//! Informs the nodes of the old generation that it has ended. They do not know the addresses and
//! names of the new members, but the new generation knows theirs.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use verbund_model::SiteName;

use super::DirectiveGossip;
use crate::local::Local;
use crate::peers::transport::to_notify;

/// The time between two attempts.
const ROUND: Duration = Duration::from_secs(2);

pub(crate) struct OldGenerationNotifier {
    pub(crate) local: Arc<Local>,
    pub(crate) gossip: Arc<DirectiveGossip>,
    pub(crate) site: SiteName,
    pub(crate) networks: BTreeSet<String>,
}

impl OldGenerationNotifier {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self) {
        loop {
            tokio::time::sleep(ROUND).await;
            let told = to_notify(&self.local.published.state(), &self.site, &self.networks);
            join_all(told.into_iter().map(|told| self.gossip.exchange_over(told.key, told.node)))
                .await;
        }
    }
}
