//! Fetches the directives that a node missed while it was offline, before it accepts calls. A
//! member that was excluded meanwhile may be the first one to connect. The answers also show
//! whether another process of this node is running. Two of them must not vote.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_model::{NodeId, SiteName};

use super::gossip::DirectiveGossip;
use crate::consensus::raft::Raft;
use crate::local::Local;

/// The pause before the next request to a peer that did not answer.
const AGAIN: Duration = Duration::from_millis(50);

/// How often the list of sites is updated.
const LOOK_AGAIN: Duration = Duration::from_millis(250);

pub(crate) struct DirectiveCatchUp {
    pub(crate) local: Arc<Local>,
    pub(crate) gossip: Arc<DirectiveGossip>,
    pub(crate) raft: Raft,
    pub(crate) site: SiteName,
    /// How long a node without a vote waits for a majority.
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
        self.raft.runtime_config().elect(false);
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

        let mut answered: BTreeSet<NodeId> = BTreeSet::new();
        let mut asked: BTreeSet<NodeId> = BTreeSet::new();
        let mut calls = FuturesUnordered::new();

        loop {
            // A new node only knows the sites of the genesis document, which may all be gone. The
            // log adds the others meanwhile, and directives may exclude some.
            let sites = self.sites();
            let heard = sites
                .iter()
                .filter(|(node, _)| answered.contains(node))
                .map(|(_, site)| site.clone());
            if is_majority(&sites, &heard.chain([self.site.clone()]).collect()) {
                return;
            }

            asked.retain(|node| sites.contains_key(node));
            let new = sites.into_keys().filter(|node| asked.insert(*node));
            calls.extend(new.map(|node| self.ask(node)));
            tokio::select! {
                Some(node) = calls.next() => drop(answered.insert(node)),
                () = tokio::time::sleep(LOOK_AGAIN) => {}
            }
        }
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
            if !self.gossip.others().contains(&node) {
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
