//! Directives, and whether this node takes part in the federation.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::sync::watch;
use verbund_identity::directive;
use verbund_model::resource::{Millis, SignedLogEnd};
use verbund_model::{KeyId, NodeId, OrgName, SiteName};

use super::NodeHandle;
use crate::directive_store::HeldDirective;
use crate::directives::{AcceptedDirective, NotTaken};
use crate::local::ended::Ended;

impl NodeHandle {
    /// Accepts a signed directive from a user, as JSON. When this returns, it is in effect at this
    /// node, and the peers are being informed. It needs no leader, no quorum and no login, because
    /// its signatures prove it. Repeating the call changes nothing.
    pub async fn take_directive(&self, bytes: &[u8]) -> Result<AcceptedDirective, NotTaken> {
        self.0.directive_handler.take(None, directive::from_file(bytes)?).await
    }

    /// Returns the directives of this node, ordered by number.
    #[must_use]
    pub fn directives(&self) -> Vec<HeldDirective> {
        self.0.directive_handler.directive_store.all(&self.0.local.published.state())
    }

    /// Returns a number that increases with every directive and every receipt at this node.
    #[must_use]
    pub fn watch_directives(&self) -> watch::Receiver<u64> {
        self.0.directive_handler.directive_store.subscribe()
    }

    /// Returns true if a directive distrusts this key, whether the log has recorded it or not.
    #[must_use]
    pub fn distrusts_key(&self, key: &KeyId) -> bool {
        self.0.directive_handler.directive_store.distrusts_key(key)
    }

    /// Returns the sites that directives exclude, whether the log has recorded them or not.
    #[must_use]
    pub fn distrusted_sites(&self) -> BTreeSet<SiteName> {
        self.0.directive_handler.directive_store.distrusted_sites()
    }

    /// Like [`Self::distrusted_sites`], for organisations.
    #[must_use]
    pub fn distrusted_organisations(&self) -> BTreeSet<OrgName> {
        self.0.directive_handler.directive_store.distrusted_organisations()
    }

    /// Returns why this node permanently stopped taking part under its id, if it did. A survivor
    /// must be started again as the founder of the next generation ([`crate::carry_out`]).
    #[must_use]
    pub fn ended(&self) -> Option<Ended> {
        self.0.local.participation.ended()
    }

    /// Returns true if a majority of sites has sent its directives since this node started. Until
    /// then it does not vote.
    #[must_use]
    pub fn has_heard(&self) -> bool {
        self.0.local.participation.has_heard()
    }

    /// Returns the time with which this node would stamp an entry.
    #[must_use]
    pub fn time(&self) -> Millis {
        self.0.local.federation_time()
    }

    /// Returns the log's time. While a voter refuses stamps, that includes entries which are not
    /// committed, because a bare majority cannot drop them.
    pub async fn log_time(&self) -> Millis {
        let applied = self.0.local.published.state().time();
        if !self.0.local.peer_clocks.is_refused() {
            return applied;
        }
        self.members_at_end().await.map_or(applied, |(end, _)| end.time().max(applied))
    }

    /// Returns how far the clocks have jumped ahead of that time. A directive can confirm it.
    #[must_use]
    pub fn clock_jump(&self) -> Option<Millis> {
        self.0.local.peer_clocks.common_jump(self.0.local.clock.now())
    }

    /// Returns true if this node's store came from a backup. The node does not take part until a
    /// recovery founds the next federation generation from it.
    #[must_use]
    pub fn is_restored(&self) -> bool {
        self.0.local.participation.is_restored()
    }

    /// Returns the signed end of this node's log, with which coordinators prepare a recovery.
    pub async fn log_end(&self) -> Result<SignedLogEnd, String> {
        let log_end = self.0.directive_handler.log_end.clone();
        tokio::task::spawn_blocking(move || log_end.signed())
            .await
            .map_err(|error| error.to_string())?
    }

    /// Returns the state after the last entry of this node's log. Also returns, for each other
    /// node, the greatest index for which it has signed a head, as far as this node knows. On a
    /// restored node, these include its own.
    pub async fn members_at_end(
        &self,
    ) -> Result<(verbund_machine::State, BTreeMap<NodeId, u64>), String> {
        let log_end = self.0.directive_handler.log_end.clone();
        let state = tokio::task::spawn_blocking(move || log_end.state())
            .await
            .map_err(|error| error.to_string())??;
        let mut seen = self.0.head_tracker.newest_seen();
        let forgotten = self.0.local.participation.forgotten();
        seen.extend((forgotten > 0).then_some((self.0.local.id, forgotten)));
        Ok((state, seen))
    }

    /// Waits until this node has received the directives of other sites, so that it may serve
    /// clients and agents. Returns false if that takes longer than `most`.
    pub async fn heard_directives(&self, most: Duration) -> bool {
        tokio::time::timeout(most, self.0.local.participation.wait_until_open()).await.is_ok()
    }
}
