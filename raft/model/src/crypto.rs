//! The effects of a change of the crypto profile, shown before coordinators approve it.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{KeyId, NodeId, SiteName};
use crate::key::Algorithm;
use crate::resource::{CryptoProfile, Group, KeyOwner, NotUpwards, Suite};

/// A reason why a node cannot follow a new crypto profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
#[schemars(rename = "CryptoObstacle")]
pub enum Obstacle {
    /// The node has never reported which algorithms it supports. Its software may be too old.
    #[error("it has not said what it can do: update it")]
    Silent {},
    /// The node supports none of the profile's key exchange groups.
    #[error("it can do none of the groups, only {}", join(.can))]
    Groups {
        /// Groups that the node supports.
        can: BTreeSet<Group>,
    },
    /// The node supports none of the profile's cipher suites.
    #[error("it can do none of the suites, only {}", join(.can))]
    Suites {
        /// Suites that the node supports.
        can: BTreeSet<Suite>,
    },
    /// The profile no longer allows the algorithm of the node's key. A node with another key must
    /// replace it.
    #[error("its key {key} is of algorithm {}: another node must take its place", .algorithm.as_str())]
    Key {
        /// Id of the key.
        key: KeyId,
        /// Algorithm of the key.
        algorithm: Algorithm,
    },
}

fn join<T: ToString>(all: &BTreeSet<T>) -> String {
    if all.is_empty() {
        "none".to_owned()
    } else {
        all.iter().rev().map(T::to_string).collect::<Vec<_>>().join(", ")
    }
}

/// A node that cannot follow a new crypto profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Straggler {
    /// Id of the node.
    pub node: NodeId,
    /// Name of the node's site.
    pub site: SiteName,
    /// Whether the node votes now.
    pub voter: bool,
    /// All reasons why the node cannot follow.
    pub obstacles: Vec<Obstacle>,
}

/// A key that is no longer valid after the change. It must be replaced before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RetiringKey {
    /// Id of the key.
    pub key: KeyId,
    /// Owner of the key.
    pub owner: KeyOwner,
    /// Algorithm of the key.
    pub algorithm: Algorithm,
}

/// The consequences of a change of the crypto profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CryptoPlan {
    /// The present profile.
    pub from: CryptoProfile,
    /// The requested profile.
    pub to: CryptoProfile,
    /// Reason why the requested profile cannot replace the present one. Profiles can only become
    /// stronger. `null` if the change is allowed.
    pub downwards: Option<NotUpwards>,
    /// Nodes that cannot follow. The change is refused unless the coordinators name each of them.
    pub stragglers: Vec<Straggler>,
    /// Whether a majority of the voters can follow. If not, the change is refused in any case.
    pub quorum: bool,
    /// Keys that must be replaced before the change, in the order in which to replace them. Users
    /// come first, then agents, then nodes.
    pub retiring: Vec<RetiringKey>,
}

impl CryptoPlan {
    /// Returns true if coordinators can make the change by naming every straggler.
    #[must_use]
    pub const fn possible(&self) -> bool {
        self.downwards.is_none() && self.quorum
    }
}
