//! People and programs with keys, and their roles.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{ClusterName, KeyId, NodeId, OrgName, ResourceKey, SiteName, UserId};
use crate::key::PublicKey;

/// A user with a pseudonymous id. Only the organisation knows the person's name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct User {
    /// Name of the organisation.
    pub organisation: OrgName,
    /// Id of the user, unique within the organisation.
    pub id: UserId,
}

/// A role of a user. The roles of an organisation determine which ones it can give to its users.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum UserRole {
    /// Manages the organisation's users, keys, role bindings and sub-organisations.
    Administrator,
    /// Manages the organisation's sites, nodes and clusters.
    Plattformbetreiber,
    /// Manages the organisation's workloads.
    Softwarebetreiber,
    /// Manages the organisation's entries in the service catalogue.
    CloudServiceAnbieter,
    /// Manages the organisation's orders and consents.
    CloudServiceKunde,
    /// Reads everything that is not sealed.
    Auditor,
    /// Lends its other roles to people and programs that sign in at a portal. It cannot use them
    /// itself.
    Portal,
}

impl UserRole {
    /// Every role.
    pub const ALL: [Self; 7] = [
        Self::Administrator,
        Self::Plattformbetreiber,
        Self::Softwarebetreiber,
        Self::CloudServiceAnbieter,
        Self::CloudServiceKunde,
        Self::Auditor,
        Self::Portal,
    ];

    /// Returns the role's name, as in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Administrator => "administrator",
            Self::Plattformbetreiber => "plattformbetreiber",
            Self::Softwarebetreiber => "softwarebetreiber",
            Self::CloudServiceAnbieter => "cloud-service-anbieter",
            Self::CloudServiceKunde => "cloud-service-kunde",
            Self::Auditor => "auditor",
            Self::Portal => "portal",
        }
    }
}

impl ResourceKey for UserRole {
    fn text(&self) -> String {
        self.as_str().to_owned()
    }

    fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.as_str() == text)
    }
}

/// A role of a user, for all sites of the organisation or for some of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RoleBinding {
    /// Name of the organisation.
    pub organisation: OrgName,
    /// Id of the user.
    pub user: UserId,
    /// The role.
    pub role: UserRole,
    /// Sites to which the role is limited. Empty for all sites of the organisation.
    pub sites: BTreeSet<SiteName>,
}

/// The owner of a key. It determines which commands the key may sign.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum KeyOwner {
    /// A coordinator.
    Coordinator,
    /// A user.
    User {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the user.
        user: UserId,
    },
    /// A node.
    Node {
        /// Id of the node.
        node: NodeId,
    },
    /// An invitation, for which this is the one-time key.
    Invitation,
    /// The agent of a cluster.
    Agent {
        /// Name of the cluster.
        cluster: ClusterName,
    },
}

/// A registered key. It is never deleted, so that nobody can register a revoked key again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RegisteredKey {
    /// Id of the key.
    pub id: KeyId,
    /// The public key.
    pub key: PublicKey,
    /// Owner of the key.
    pub owner: KeyOwner,
    /// Whether the key was revoked.
    pub revoked: bool,
}
