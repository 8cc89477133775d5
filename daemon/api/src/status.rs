//! The status of a federation and of one of its nodes, as `verbund status` shows it.

use std::collections::BTreeSet;

use schemars::{JsonSchema, Schema};
use serde::{Deserialize, Serialize};
use serde_json::json;
use verbund_identity::Head;
use verbund_model::resource::{CoordinatorLife, Land, Millis, Standing};
use verbund_model::{ClusterName, FederationId, NodeId, OrgName, SiteName};

use crate::language::Localised;

/// The name of the note that a node is away, as announced. Its subject is the node.
pub const NODE_AWAY: &str = "node-away";
/// How long before its expiry a coordinator's key is reported, in milliseconds.
pub const EXPIRES_SOON: Millis = 60 * 24 * 60 * 60 * 1000;
/// The alarm that a cluster has exclusive workloads, but holds no lease.
pub const NO_LEASE: &str = "no-lease";
/// The warning that a workload has a host name which another organisation has, too.
pub const HOSTS_SHARED: &str = "hosts-shared";
/// The warning that a namespace keeps labels or annotations which its cluster does not allow.
pub const NAMESPACE_KEYS_KEPT: &str = "namespace-keys-kept";

/// Id, name and generation of the federation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FederationRef {
    /// Id of the federation.
    pub id: FederationId,
    /// Name of the federation.
    pub name: SiteName,
    /// Generation of the federation. It rises when the federation is founded again after a lost
    /// quorum.
    pub generation: u32,
}

/// The part of the status that everybody can read, even without a certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PublicStatus {
    /// The federation of the node that answers.
    pub federation: FederationRef,
    /// Name of the site that answers.
    pub site: SiteName,
    /// The node's clock, in milliseconds since 1970. Callers whose own clock differs by minutes get
    /// no certificates.
    pub now: Millis,
}

/// The role of a node in the Raft log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The node leads.
    Leader,
    /// The node votes and follows the leader.
    Follower,
    /// The node votes and asks the others to elect it as leader.
    Candidate,
    /// The node follows the leader and has no vote.
    Learner,
    /// The node has not been admitted, or has no state yet.
    Joining,
    /// The node has stopped. An alarm names the reason.
    Halted,
}

/// The majority of voters, which writes require.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Quorum {
    /// Whether this node knows a leader that a majority of voters follows, and this majority can
    /// write.
    pub held: bool,
    /// Total number of voters.
    pub voters: u32,
    /// Number of voters that this node can reach and that have free disk space, including itself.
    pub reachable: u32,
    /// Number of voters that writes require.
    pub needed: u32,
    /// Number of voters that may be lost before writes stop.
    pub spare: u32,
}

/// A node, as seen by the node that answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeStatus {
    /// Id of the node.
    pub node: NodeId,
    /// Role of the node, as far as known.
    pub role: Role,
    /// Whether the node that answers is connected to it.
    pub connected: bool,
    /// Milliseconds since its last message. `null` if none has arrived since the node that answers
    /// was started.
    pub last_seen_ms: Option<u64>,
    /// Highest log index that the node is known to have. `null` if none is known.
    pub matched: Option<u64>,
    /// Round-trip time of a message, in microseconds. Only present if the query asks for it and it
    /// is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay_us: Option<u64>,
}

/// A site, as seen by the node that answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SiteStatus {
    /// Name of the site.
    pub site: SiteName,
    /// Name of the organisation that runs the site.
    pub organisation: OrgName,
    /// Land in which the site is located.
    pub land: Land,
    /// Standing of the site as a member.
    pub standing: Standing,
    /// Details if the voters have found the site lost. `null` if they have not, or if the site has
    /// returned.
    pub lost: Option<Loss>,
    /// Whether any node of the site has run since the site was admitted, as far as known.
    pub started: bool,
    /// The active nodes of the site.
    pub nodes: Vec<NodeStatus>,
}

/// The loss of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Loss {
    /// Time at which the voters found the site lost, in milliseconds since 1970.
    pub since: Millis,
    /// Milliseconds until the site counts as returned, if it stays reachable. `null` if the site
    /// cannot be reached, or if the node that answers does not know.
    pub returns_in_ms: Option<u64>,
    /// Whether the site was found lost right after its admission, before it was first started.
    pub before_start: bool,
}

/// A note, warning or alarm for people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Notice {
    /// Name of the notice for programs, such as `fork` or `clock-ahead`. It does not change between
    /// releases.
    pub name: String,
    /// Start of the condition, in milliseconds since 1970.
    pub since: Millis,
    /// The affected node, site or certificate. `null` if the notice is not about a single one.
    pub subject: Option<String>,
    /// Description of the condition and what to do, in German and English.
    pub message: Localised,
}

/// The disk that contains the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Disk {
    /// Size of the disk in bytes.
    pub total: u64,
    /// Free bytes.
    pub free: u64,
    /// Number of free bytes below which writes are refused.
    pub low_water: u64,
    /// Whether writes are refused at the moment because the disk is nearly full.
    pub writes_refused: bool,
}

/// The coordinators of the federation, and the validity of their keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Coordinators {
    /// Version of the set of coordinators.
    pub version: u64,
    /// Number of coordinators that must agree (m).
    pub threshold: u32,
    /// Keys of the coordinators, in the order of the set.
    pub keys: Vec<CoordinatorLife>,
}

/// Makes only the fields of a [`PublicStatus`] required. Users and everybody else share one schema,
/// because generated clients cannot tell two apart.
fn for_anybody(schema: &mut Schema) {
    schema.insert("required".to_owned(), json!(["federation", "site", "now"]));
}

/// The status of the federation and of the node that answers. Without a user certificate, it
/// contains only `federation`, `site` and `now`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(transform = for_anybody)]
pub struct Status {
    /// The federation of the node that answers.
    pub federation: FederationRef,
    /// Name of the site that answers.
    pub site: SiteName,
    /// Id of the node that answers. `null` before it is admitted.
    pub node: Option<NodeId>,
    /// Software version of the node.
    pub version: String,
    /// Role of the node.
    pub role: Role,
    /// Id of the leader. `null` if the node knows none.
    pub leader: Option<NodeId>,
    /// Raft term of the node.
    pub term: u64,
    /// Log index of the last entry that the node has applied.
    pub applied: u64,
    /// The log's time at that entry, in milliseconds since 1970.
    pub time: Millis,
    /// The node's clock, in milliseconds since 1970.
    pub now: Millis,
    /// Milliseconds since the node last knew that its state was the newest. `null` if it has not
    /// known that since its start.
    pub age_ms: Option<u64>,
    /// The majority of voters, which writes require.
    pub quorum: Quorum,
    /// All sites, ordered by name.
    pub sites: Vec<SiteStatus>,
    /// Ids of the nodes that vote.
    pub voters: BTreeSet<NodeId>,
    /// Ids of the nodes that follow the log without a vote.
    pub learners: BTreeSet<NodeId>,
    /// The last head that the node signed. `null` if there is none.
    pub head: Option<Head>,
    /// Log index of the newest checkpoint that the node has. `null` if it has none.
    pub checkpoint: Option<u64>,
    /// End of validity of the node's TLS certificate, in milliseconds since 1970.
    pub certificate_not_after: Option<Millis>,
    /// The disk that contains the log.
    pub disk: Disk,
    /// The coordinators of the federation.
    pub coordinators: Coordinators,
    /// Useful information about conditions that are not dangerous and that nobody can change at the
    /// moment.
    pub notes: Vec<Notice>,
    /// Problems that somebody should look at.
    pub warnings: Vec<Notice>,
    /// Problems that have stopped something, or that need a person now.
    pub alarms: Vec<Notice>,
}

impl Status {
    /// Returns the clusters that have exclusive workloads, but hold no lease.
    #[must_use]
    pub fn without_lease(&self) -> BTreeSet<ClusterName> {
        let alarms = self.alarms.iter().filter(|alarm| alarm.name == NO_LEASE);
        alarms
            .filter_map(|alarm| alarm.subject.as_ref()?.strip_prefix("cluster ")?.parse().ok())
            .collect()
    }

    /// Returns the part that anybody may know.
    #[must_use]
    pub fn public(&self) -> PublicStatus {
        PublicStatus { federation: self.federation.clone(), site: self.site.clone(), now: self.now }
    }
}
