//! Decides from the reports of the sites which log can continue, which nodes are absent, and what
//! may be lost.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use verbund_api::port::LogEndView;
use verbund_model::resource::LogEnd;
use verbund_model::{Hash, NodeId, SiteName};

/// A node that did not answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Missing {
    pub node: NodeId,
    pub site: Option<SiteName>,
    pub votes: bool,
    /// The highest index of a head that it signed, as far as other nodes have seen one.
    pub seen: Option<u64>,
}

/// Result of comparing the answers of all sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Assessment {
    /// The answers, the one with the most recent log first.
    pub answered: Vec<LogEndView>,
    /// Voters that did not answer, and other nodes that signed entries which none of these logs
    /// has. If a majority of voters answered, but not of sites, all nodes that did not answer.
    pub missing: Vec<Missing>,
    /// Number of voters that answered. In a joint configuration, this is the half with the fewest
    /// answers.
    pub have: usize,
    /// Number of all voters, in the same half.
    pub voters: usize,
    /// Number of sites that answered.
    pub sites_answer: usize,
    /// Number of all sites.
    pub sites: usize,
    /// True if majorities of both voters and sites answered. Without a majority of sites, a
    /// restarted node does not vote.
    pub quorum_stands: bool,
}

impl Assessment {
    /// Returns the end of the most recent log.
    #[must_use]
    pub fn longest(&self) -> &LogEnd {
        // `assess` returns `None` without an answer.
        &self.answered[0].signed.end
    }

    /// Returns true if these nodes are a majority of the voters, so that they can elect a leader
    /// among themselves.
    #[must_use]
    pub fn is_majority(&self, nodes: &BTreeSet<NodeId>) -> bool {
        let configs = &self.answered[0].voters;
        !configs.is_empty()
            && configs.iter().all(|config| config.intersection(nodes).count() * 2 > config.len())
    }

    /// Returns true if a majority of voters answered, but too few sites for a voter that starts.
    #[must_use]
    pub const fn lacks_only_sites(&self) -> bool {
        self.have * 2 > self.voters && self.sites_answer * 2 <= self.sites
    }

    /// Returns the last directive that any of the answering nodes has.
    #[must_use]
    pub fn last_directive(&self) -> Option<(u64, Hash)> {
        self.answered.iter().filter_map(|view| view.last_directive).max()
    }
}

/// Compares the answers. Ignores all but the highest federation generation. Returns `None` without
/// an answer.
#[must_use]
pub fn assess(mut views: Vec<LogEndView>) -> Option<Assessment> {
    let generation = views.iter().map(|view| view.signed.end.generation).max()?;
    views.retain(|view| view.signed.end.generation == generation);
    views.sort_by_key(|view| {
        (std::cmp::Reverse(view.signed.end.reach()), view.restored, view.signed.end.node)
    });

    let mut sites: BTreeMap<NodeId, SiteName> = BTreeMap::new();
    let mut seen: BTreeMap<NodeId, u64> = BTreeMap::new();
    for view in views.iter().rev() {
        sites.extend(view.nodes.iter().map(|node| (node.node, node.site.clone())));
        for head in &view.seen {
            let newest = seen.entry(head.node).or_default();
            *newest = head.index.max(*newest);
        }
    }

    // A site can answer several times, once for each of its pins. Of the logs restored from
    // backups, only the one that continues can count, because the original nodes are gone.
    let mut known = BTreeSet::new();
    let mut first = true;
    views.retain(|view| {
        let counts = std::mem::take(&mut first) || !view.restored;
        counts && known.insert(view.signed.end.node)
    });

    let longest = views.first()?;
    let (sites_answer, count) = sites_that_answer(longest, &views);
    let configs = longest.voters.clone();
    let votes: BTreeSet<NodeId> = configs.iter().flatten().copied().collect();
    let have = |config: &BTreeSet<NodeId>| config.intersection(&known).count();
    let voters_stand =
        !configs.is_empty() && configs.iter().all(|config| have(config) * 2 > config.len());
    let sites_stand = 2 * sites_answer > count;

    let others = longest
        .nodes
        .iter()
        .map(|node| node.node)
        .filter(|_| voters_stand && (!sites_stand || longest.restored));
    let beyond =
        seen.iter().filter(|(_, index)| **index > longest.signed.end.index).map(|(node, _)| *node);
    let missing: BTreeSet<NodeId> = votes
        .iter()
        .copied()
        .chain(beyond)
        .chain(others)
        .filter(|node| !known.contains(node))
        .collect();

    // Entries that the longest log had before it was restored were committed, so absent voters had
    // them, too.
    let end = &longest.signed.end;
    let forgotten = seen.get(&end.node).copied().filter(|index| *index > end.index);
    let missing = missing.into_iter().map(|node| {
        let votes = votes.contains(&node);
        let seen = seen.get(&node).copied().max(forgotten.filter(|_| votes));
        Missing { node, site: sites.get(&node).cloned(), votes, seen }
    });
    let missing = missing.collect();

    if longest.restored {
        known.remove(&end.node);
    }
    let have = |config: &BTreeSet<NodeId>| config.intersection(&known).count();
    let least = configs.iter().min_by_key(|config| have(config));
    let (have, voters) = least.map_or((0, 0), |config| (have(config), config.len()));
    let quorum_stands = voters_stand && sites_stand && !longest.restored;
    Some(Assessment {
        answered: views,
        missing,
        have,
        voters,
        sites_answer,
        sites: count,
        quorum_stands,
    })
}

/// Returns how many of the sites that `longest` knows have answered, and how many it knows.
fn sites_that_answer(longest: &LogEndView, views: &[LogEndView]) -> (usize, usize) {
    let all: BTreeSet<&SiteName> = longest.nodes.iter().map(|node| &node.site).collect();
    let there: BTreeSet<&SiteName> = views.iter().map(|view| &view.signed.end.site).collect();
    (there.intersection(&all).count(), all.len())
}

#[cfg(test)]
mod tests {
    use verbund_api::port::{Awaited, SeenHead};
    use verbund_model::FederationId;
    use verbund_model::resource::{Der, SignedLogEnd};

    use super::*;

    fn view(node: u64, term: u64, index: u64, seen: &[(u64, u64)]) -> LogEndView {
        let site = |node: u64| format!("s{node}").parse().unwrap();
        let end = LogEnd {
            federation: FederationId(Hash([1; 32])),
            generation: 0,
            site: site(node),
            node: NodeId(node),
            term,
            leader: NodeId(1),
            index,
            chain: Hash([2; 32]),
            state: Hash([3; 32]),
            at: 7,
        };

        LogEndView {
            signed: SignedLogEnd { end, signature: Der(vec![]) },
            coordinator_set_version: 1,
            threshold: 2,
            voters: vec![(1..=5).map(NodeId).collect()],
            nodes: (1..=8).map(|node| Awaited { site: site(node), node: NodeId(node) }).collect(),
            seen: seen
                .iter()
                .map(|(node, index)| SeenHead { node: NodeId(*node), index: *index })
                .collect(),
            last_directive: None,
            restored: false,
        }
    }

    fn restored(view: LogEndView) -> LogEndView {
        LogEndView { restored: true, ..view }
    }

    #[test]
    fn later_term_beats_longer_log() {
        let found =
            assess(vec![view(4, 2, 90, &[]), view(5, 3, 80, &[]), view(6, 3, 79, &[])]).unwrap();
        let order: Vec<u64> = found.answered.iter().map(|view| view.signed.end.node.0).collect();
        assert_eq!((order, found.longest().index), (vec![5, 6, 4], 80));
        assert_eq!((found.have, found.voters, found.quorum_stands), (2, 5, false));
        let missing: Vec<u64> = found.missing.iter().map(|missing| missing.node.0).collect();
        assert_eq!(missing, [1, 2, 3]);
        assert_eq!(found.missing[0].site, Some("s1".parse().unwrap()));
        assert_eq!(assess(Vec::new()), None);
    }

    #[test]
    fn only_voters_count_towards_a_majority() {
        let found = assess(vec![view(4, 2, 90, &[])]).unwrap();
        assert!(found.is_majority(&[1, 2, 3].map(NodeId).into()));
        assert!(!found.is_majority(&[1, 2, 7].map(NodeId).into()));
    }

    #[test]
    fn missing_nodes_have_their_highest_signed_index() {
        let found =
            assess(vec![view(4, 2, 90, &[(1, 88), (7, 95)]), view(5, 2, 90, &[(1, 93), (2, 80)])])
                .unwrap();
        let seen: Vec<(u64, bool, Option<u64>)> =
            found.missing.iter().map(|one| (one.node.0, one.votes, one.seen)).collect();
        // Node 7 is not a voter, but has entries that no other node has.
        assert_eq!(
            seen,
            [(1, true, Some(93)), (2, true, Some(80)), (3, true, None), (7, false, Some(95))]
        );
    }

    #[test]
    fn restored_logs_do_not_count_as_votes() {
        // All five voters were restored, each from its own backup. Before that, node 5 had signed
        // index 99.
        let backups = |node| restored(view(node, 2, 80 + node, &[(5, 99)]));
        let found = assess((1..=5).map(backups).collect()).unwrap();
        assert_eq!((found.longest().node, found.answered.len(), found.have), (NodeId(5), 1, 0));
        assert!(!found.quorum_stands);
        let missing: Vec<(u64, Option<u64>)> =
            found.missing.iter().map(|one| (one.node.0, one.seen)).collect();
        assert_eq!(
            missing,
            [1, 2, 3, 4].map(|node| (node, Some(99))),
            "each missing node has its highest signed index"
        );

        // The only voter was restored, so all other nodes are listed as missing.
        let alone = LogEndView { voters: vec![[NodeId(1)].into()], ..restored(view(1, 2, 9, &[])) };
        let found = assess(vec![alone]).unwrap();
        assert_eq!((found.quorum_stands, found.missing.len()), (false, 7));

        // A restored log does not count beside a running node whose log is as long.
        let found = assess(vec![restored(view(1, 2, 9, &[])), view(2, 2, 9, &[])]).unwrap();
        assert_eq!((found.longest().node, found.answered.len(), found.have), (NodeId(2), 1, 1));
    }

    #[test]
    fn quorum_needs_a_majority_of_sites() {
        // Three of five voters answered, but only three of eight sites.
        let voters = || vec![view(1, 2, 9, &[]), view(2, 2, 9, &[]), view(3, 2, 9, &[])];
        let found = assess(voters()).unwrap();
        assert_eq!((found.have, found.voters, found.sites_answer, found.sites), (3, 5, 3, 8));
        assert!(!found.quorum_stands);
        let missing: Vec<u64> = found.missing.iter().map(|missing| missing.node.0).collect();
        assert_eq!(
            missing,
            [4, 5, 6, 7, 8],
            "coordinators must give a reason for every missing node"
        );
        let all: Vec<LogEndView> =
            voters().into_iter().chain([view(6, 2, 9, &[]), view(7, 2, 9, &[])]).collect();
        let found = assess(all).unwrap();
        assert!(found.quorum_stands);
        let missing: Vec<u64> = found.missing.iter().map(|missing| missing.node.0).collect();
        assert_eq!(missing, [4, 5]);
    }

    #[test]
    fn joint_configuration_needs_both_majorities() {
        let five = || [1, 2, 3, 5, 6].map(|node| view(node, 2, 9, &[])).to_vec();
        assert!(assess(five()).unwrap().quorum_stands);
        let mut joint = five();
        joint
            .iter_mut()
            .for_each(|view| view.voters.push([NodeId(3), NodeId(7), NodeId(8)].into()));
        let found = assess(joint).unwrap();
        assert_eq!((found.quorum_stands, found.have, found.voters), (false, 1, 3));
        // Answers of an older generation are ignored.
        let mut mixed = five();
        mixed[0].signed.end.generation = 1;
        assert_eq!(assess(mixed).unwrap().answered.len(), 1);
    }
}
