//! The agent's driver for Kubernetes. It carries out the decisions of `verbund-agent-core` through
//! an API server (architecture/lease.md).
//!
//! - **Writes** are server-side applies under one field manager, by force. A delete first checks
//!   the owner's label, and then names the exact object by its uid. Kinds come from discovery; an
//!   unknown kind causes another discovery.
//! - **Rights**: with its own rights the agent only changes what every namespace has. Everything
//!   from a manifest goes through the ServiceAccount of the workload (`Impersonate-User`), which
//!   RBAC and an admission policy confine to its namespace (`deploy/kubernetes`).
//! - **Reads**: pods, nodes and namespaces are watched, so that a stop is noticed at once. Other objects
//!   are listed whenever the agent checks a workload, for each workload through its own
//!   ServiceAccount. Lists are read from the store, never from a cache, because receipts depend on
//!   them.
//! - **Stopped** means that the kubelet has confirmed it. Before the agent deletes a pod of an
//!   exclusive workload, it adds a finalizer. So the pod's last status stays until it was read,
//!   even if a watch breaks or the agent restarts. A pod that vanished without confirmation is kept
//!   as unconfirmed (see [`mod@ghosts`]). For a lost node, a person confirms instead of the kubelet.
//! - **Faults**: 429, 5xx, time-outs and broken connections are retried with growing pauses, for a
//!   limited time. Every operation may be repeated.
//! - **Images**: if a guarded container has no command, the configuration of its image defines the
//!   command. Only the registry of the image is asked.
//!
//! **Never in this crate**: decisions about what should run (they are in `verbund-agent-core`),
//! leases, and anything that writes outside the API server.

mod address;
mod api;
mod applied;
mod binding;
mod changes;
mod connect;
mod credentials;
mod database;
mod driver;
mod election;
mod error;
mod events;
pub mod ghosts;
mod images;
mod kinds;
mod logs;
mod measure;
mod nodes;
mod objects;
mod operator;
mod pods;
mod port;
mod primary;
mod registry;
mod rules;
mod sessions;
mod snapshots;
mod stop;
mod stranded;
mod unread;
mod volumes;
mod watches;

pub use connect::{ConnectError, Connection, connect};
pub use driver::{KubeDriver, Options};
pub use election::{Election, NAME as ELECTION};
pub use error::KubeError;
pub use registry::{Registries, RegistriesError, SiteRegistry, SiteRegistryError};
pub use stop::FINALIZER;
