//! The crypto profile in force, and the effects of a new profile: nodes that do not support it, and
//! keys that it retires.

use std::collections::BTreeSet;

use verbund_model::crypto::{CryptoPlan, Obstacle, RetiringKey, Straggler};
use verbund_model::resource::{CryptoProfile, KeyOwner, Node, NodeStanding, RegisteredKey};
use verbund_model::{Algorithm, NodeId};

use crate::state::State;
use crate::voters::voter_plan;

impl State {
    /// Returns the crypto profile in force, which applies to the next entry.
    #[must_use]
    pub fn crypto_profile(&self) -> CryptoProfile {
        self.crypto_profiles()
            .next_back()
            .map_or_else(CryptoProfile::default, |held| held.value.clone())
    }

    #[must_use]
    pub fn crypto_version(&self) -> u64 {
        self.crypto_profiles().next_back().map_or(1, |held| held.value.version)
    }

    /// Returns the profile that applies to the entry at `index`: the last one that an earlier entry
    /// set.
    #[must_use]
    pub fn crypto_profile_at(&self, index: u64) -> CryptoProfile {
        let before = self.crypto_profiles().rev().find(|held| held.version < index);
        before.map_or_else(CryptoProfile::default, |held| held.value.clone())
    }

    /// Returns true if authors other than coordinators may sign with keys of this algorithm.
    pub(crate) fn allows_author(&self, algorithm: Algorithm) -> bool {
        match self.crypto_profiles().next_back() {
            Some(held) => held.value.authors.contains(&algorithm),
            // The same as in the default profile, without building one for every entry.
            None => algorithm == Algorithm::P256,
        }
    }

    /// Returns the active nodes that cannot follow a profile, in the order of their ids.
    #[must_use]
    pub fn stragglers(&self, profile: &CryptoProfile) -> Vec<Straggler> {
        let voters = self.voters_now().into_iter().flatten().collect::<BTreeSet<_>>();
        let straggler = |node: &Node| {
            let obstacles = self.obstacles(node, profile);
            let (id, site) = (node.id, node.site.clone());
            (!obstacles.is_empty()).then(|| Straggler {
                node: id,
                site,
                voter: voters.contains(&id),
                obstacles,
            })
        };
        self.active_nodes().filter_map(|(node, _)| straggler(&node.value)).collect()
    }

    fn obstacles(&self, node: &Node, profile: &CryptoProfile) -> Vec<Obstacle> {
        let mut obstacles = Vec::new();
        match self.crypto_ability(&node.id).map(|held| &held.value) {
            None => obstacles.push(Obstacle::Silent {}),
            Some(can) => {
                if !profile.groups.iter().any(|group| can.groups.contains(group)) {
                    obstacles.push(Obstacle::Groups { can: can.groups.clone() });
                }
                if !profile.suites.iter().any(|suite| can.suites.contains(suite)) {
                    obstacles.push(Obstacle::Suites { can: can.suites.clone() });
                }
            }
        }
        let algorithm = self.key(&node.key).map(|key| key.value.key.algorithm());
        if let Some(algorithm) = algorithm.filter(|algorithm| !profile.authors.contains(algorithm))
        {
            obstacles.push(Obstacle::Key { key: node.key, algorithm });
        }
        obstacles
    }

    /// Returns the sets of voters, each of which needs a majority. Before the first membership
    /// entry, returns the planned one.
    fn voters_now(&self) -> Vec<BTreeSet<NodeId>> {
        let configs = self.membership().0.configs.clone();
        if configs.is_empty() { vec![voter_plan(self).voters] } else { configs }
    }

    /// Returns true if the voters keep a majority without the stragglers.
    pub(crate) fn keeps_quorum(&self, stragglers: &[Straggler]) -> bool {
        let out: BTreeSet<NodeId> = stragglers.iter().map(|straggler| straggler.node).collect();
        self.voters_now().iter().all(|voters| voters.difference(&out).count() * 2 > voters.len())
    }

    /// Previews a change to the profile `to`.
    #[must_use]
    pub fn crypto_plan(&self, to: &CryptoProfile) -> CryptoPlan {
        let from = self.crypto_profile();
        let stragglers = self.stragglers(to);
        let quorum = self.keeps_quorum(&stragglers);
        let mut retiring: Vec<RetiringKey> =
            self.keys().filter_map(|held| self.retires(&held.value, to)).collect();
        retiring.sort_by_key(|retiring| {
            (replacement_order(&retiring.owner), retiring.owner.clone(), retiring.key)
        });
        let downwards = to.rises_from(&from).err();
        CryptoPlan { from, to: to.clone(), downwards, stragglers, quorum, retiring }
    }

    fn retires(&self, key: &RegisteredKey, to: &CryptoProfile) -> Option<RetiringKey> {
        let algorithm = key.key.algorithm();
        let counts =
            !key.revoked && key.owner != KeyOwner::Coordinator && !to.authors.contains(&algorithm);
        let lives = match &key.owner {
            KeyOwner::Node { node } => {
                self.node(node).is_some_and(|n| n.value.standing == NodeStanding::Active)
            }
            // An invitation's key is used once, and a new invitation is easy to issue.
            KeyOwner::Invitation => false,
            _ => true,
        };
        (counts && lives).then(|| RetiringKey { key: key.id, owner: key.owner.clone(), algorithm })
    }
}

/// Returns the order in which keys are replaced. People come first, because they register the other
/// keys. Nodes come last, one at a time.
const fn replacement_order(owner: &KeyOwner) -> u8 {
    match owner {
        KeyOwner::Coordinator | KeyOwner::Invitation | KeyOwner::User { .. } => 0,
        KeyOwner::Agent { .. } => 1,
        KeyOwner::Node { .. } => 2,
    }
}
