//! Ids and names. Each has exactly one text form, and parsing rejects all others.

mod dns;
mod hash;
mod host;
mod key;
mod name;
mod node;

pub use dns::{DnsName, DnsNameError};
pub use hash::{FederationId, Hash, HashError, KeyId};
pub use host::{HostError, HostName};
pub use key::ResourceKey;
pub(crate) use key::key_by_text;
pub(crate) use name::is_label;
pub use name::{
    CatalogueName, ClusterName, EvidenceName, ExceptionName, FindingName, NameError, OrgName,
    PlanName, PolicyName, SecretName, SiteName, SuspensionName, TaskName, TicketName, UnitName,
    UserId, WorkloadName,
};
pub use node::{NodeId, NodeIdError};
