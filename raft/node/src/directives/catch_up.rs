//! Fetches the directives that a node missed while it was offline, before it accepts calls. A
//! member that was excluded meanwhile may be the first one to connect. The answers also show
//! whether another process of this node is running. Two of them must not vote.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_model::{NodeId, SiteName};

use super::gossip::DirectiveGossip;
use crate::consensus::raft::Raft;
use crate::local::Local;
use crate::peers::roster::Roster;
use crate::peers::transport::Transport;

/// The pause before the next request to a peer that did not answer.
const AGAIN: Duration = Duration::from_millis(50);

/// How often the list of sites is updated.
const LOOK_AGAIN: Duration = Duration::from_millis(250);

pub(crate) struct DirectiveCatchUp {
    pub(crate) local: Arc<Local>,
    pub(crate) gossip: Arc<DirectiveGossip>,
    pub(crate) raft: Raft,
    pub(crate) transport: Arc<Transport>,
    /// The sites that were silent already before a short restart.
    pub(crate) silent_before: BTreeSet<SiteName>,
    /// How long every node waits for a majority of all sites, before less may do.
    pub(crate) limit: Duration,
}

impl DirectiveCatchUp {
    /// Asks the other sites until a majority of the active ones has answered, including this one.
    /// Until then the node neither votes nor runs for election. A voter does not accept calls
    /// either. A directive may have ended its generation, and together with other nodes that have
    /// not received it, the voter would continue the old generation. A node without a vote accepts
    /// calls after `limit`, because it may learn the current members only from its peers.
    ///
    /// Sites that start together answer each other with the directives on their disks.
    pub(crate) async fn run(self) {
        // Raft knows the voters only after it has read the disk. Without them, a founder would not
        // recognise itself. If Raft has stopped, this node stops, too.
        let _stopped = self.raft.with_raft_state(|_| ()).await;
        let mut majority = std::pin::pin!(self.majority());

        if self.local.participation.is_restored() {
            tracing::warn!(
                "node restored from a backup; it neither votes nor serves peers until a recovery names it, prepare one \
                 with \"verbund federation recover --dry-run\""
            );
            majority.await;
            tracing::warn!(
                "a majority of sites answers; if the federation still works, stop this node and restore the site with \
                 \"verbund backup restore\" without --found"
            );
            return;
        }

        if tokio::time::timeout(self.limit, &mut majority).await.is_err() {
            let (waited, votes) = (self.limit, self.votes());
            if votes {
                tracing::warn!(
                    ?waited,
                    "no answer about directives from a majority of sites; this node does not vote until it has one"
                );
            } else {
                tracing::warn!(
                    ?waited,
                    "no answer about directives from a majority of sites; this node has no vote and continues"
                );
                self.local.participation.open();
            }
            self.whole_majority(majority).await;
        }

        tracing::info!(
            "received the directives of a majority of sites; accepting calls from peers"
        );
        if self.local.participation.ended().is_some() {
            return;
        }

        self.local.participation.note_heard();
        self.local.participation.open();
        self.raft.runtime_config().elect(true);
    }

    #[cfg(not(feature = "tamper"))]
    async fn whole_majority(&self, majority: impl Future<Output = ()>) {
        majority.await;
    }

    /// Also continues if a test switches the defence off.
    #[cfg(feature = "tamper")]
    async fn whole_majority(&self, majority: impl Future<Output = ()>) {
        let off = async {
            while self.local.defends(crate::local::tamper::Defence::Hear) {
                tokio::time::sleep(AGAIN).await;
            }
        };
        tokio::select! {
            () = majority => {}
            () = off => {}
        }
    }

    /// Returns true if this node votes according to its own log.
    fn votes(&self) -> bool {
        self.voters().contains(&self.local.id.0)
    }

    /// Returns true if this node founds a generation, and has not applied the founding entry yet.
    /// Then it must not wait for other sites, because those in its state belong to the old
    /// generation.
    fn founds(&self) -> bool {
        let known = self.local.published.state().federation().value.generation;
        self.local.generation > known && self.voters() == BTreeSet::from([self.local.id.0])
    }

    fn voters(&self) -> BTreeSet<u64> {
        use openraft::async_runtime::WatchReceiver as _;
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.voter_ids().collect()
    }

    async fn majority(&self) {
        if self.founds() {
            return;
        }

        let since = Instant::now();
        let mut answered: BTreeSet<NodeId> = BTreeSet::new();
        let mut asked: BTreeSet<NodeId> = BTreeSet::new();
        let mut calls = FuturesUnordered::new();

        loop {
            // A new node only knows the sites of the genesis document, which may all be gone. The
            // log adds the others meanwhile, and directives may exclude some.
            let sites = self.sites();
            if self.is_majority(&sites, &answered)
                || (since.elapsed() >= self.limit && self.is_enough_after_wait(&answered))
            {
                return;
            }

            let sites = self.all_nodes();
            asked.retain(|node| sites.contains_key(node));
            let new = sites.into_keys().filter(|node| asked.insert(*node));
            calls.extend(new.map(|node| self.ask(node)));
            tokio::select! {
                Some(node) = calls.next() => drop(answered.insert(node)),
                () = tokio::time::sleep(LOOK_AGAIN) => {}
            }
        }
    }

    fn is_majority(&self, sites: &BTreeMap<NodeId, SiteName>, answered: &BTreeSet<NodeId>) -> bool {
        let heard = answered.iter().filter_map(|node| sites.get(node));
        is_majority(sites, &heard.chain([&self.transport.site]).cloned().collect())
    }

    /// Returns true if the answers suffice, although most sites in this node's state are silent.
    fn is_enough_after_wait(&self, answered: &BTreeSet<NodeId>) -> bool {
        if self.gossip.has_twin() || self.local.participation.is_restored() {
            return false;
        }

        // Sites may have joined and left while this node was offline.
        let proven = self.transport.roster();
        let agreed = proven.as_ref().filter(|proven| proven.sites_agree);
        let mut sites = agreed.map_or_else(|| self.sites(), |proven| self.listed(&proven.roster));
        if self.is_majority(&sites, answered) {
            return true;
        }

        let voters = match &proven {
            Some(proven) => proven.roster.voters().clone(),
            None => self.voters().into_iter().map(NodeId).collect(),
        };
        let nodes = self.all_nodes();
        let counts = |voter: &&NodeId| {
            **voter == self.local.id || (answered.contains(voter) && nodes.contains_key(voter))
        };
        let has_voters = voters.iter().filter(counts).count() * 2 > voters.len();

        sites.retain(|node, site| answered.contains(node) || !self.silent_before.contains(site));
        let is_waived = self.transport.directive_store.waives_wait(self.local.clock.now());
        has_voters && (is_waived || self.is_majority(&sites, answered))
    }

    /// Like [`Self::sites`], from a roster.
    fn listed(&self, roster: &Roster) -> BTreeMap<NodeId, SiteName> {
        let is_other = |(node, site): &(NodeId, &SiteName)| {
            *node != self.local.id && !self.transport.directive_store.distrusts_node(*node, site)
        };
        roster.nodes().filter(is_other).map(|(node, site)| (node, site.clone())).collect()
    }

    /// Returns the nodes to ask: those of the state, and those of a newer roster.
    fn all_nodes(&self) -> BTreeMap<NodeId, SiteName> {
        let listed = self.transport.roster().map(|proven| self.listed(&proven.roster));
        listed.into_iter().flatten().chain(self.sites()).collect()
    }

    /// Returns the other nodes that no directive excludes, and their sites.
    fn sites(&self) -> BTreeMap<NodeId, SiteName> {
        let others: BTreeSet<NodeId> = self.gossip.others().into_iter().collect();
        let state = self.local.published.state();
        let nodes = state.active_nodes().filter(|(node, _)| others.contains(&node.value.id));
        nodes.map(|(node, site)| (node.value.id, site.value.name.clone())).collect()
    }

    /// Exchanges directives with a node, and repeats that until it succeeds. Never returns if the
    /// node is excluded meanwhile.
    async fn ask(&self, node: NodeId) -> NodeId {
        while !self.gossip.exchange_with(node).await {
            tokio::time::sleep(AGAIN).await;
            if !self.all_nodes().contains_key(&node) {
                return std::future::pending().await;
            }
        }
        node
    }
}

fn is_majority(sites: &BTreeMap<NodeId, SiteName>, answered: &BTreeSet<SiteName>) -> bool {
    let all: BTreeSet<&SiteName> = sites.values().chain(answered).collect();
    answered.len() * 2 > all.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sites(names: &[&str]) -> BTreeMap<NodeId, SiteName> {
        (2..).map(NodeId).zip(names.iter().map(|name| SiteName::new(*name).unwrap())).collect()
    }

    fn answered(names: &[&str]) -> BTreeSet<SiteName> {
        names.iter().map(|name| SiteName::new(*name).unwrap()).collect()
    }

    #[test]
    fn each_site_counts_once() {
        assert!(is_majority(&sites(&[]), &answered(&["a"])), "alone");
        assert!(!is_majority(&sites(&["b"]), &answered(&["a"])));
        assert!(is_majority(&sites(&["b"]), &answered(&["a", "b"])));
        assert!(is_majority(&sites(&["b", "c"]), &answered(&["a", "b"])));
        assert!(!is_majority(&sites(&["b", "c", "d"]), &answered(&["a", "b"])));
        // Nodes of one site count once, including further nodes of this site.
        assert!(is_majority(&sites(&["b", "b", "c"]), &answered(&["a", "b"])));
        assert!(is_majority(&sites(&["a", "a"]), &answered(&["a"])));
    }
}
