//! The protocol between an agent and its site's daemon: gRPC over a TLS connection that the agent
//! opens.
//!
//! - The daemon implements [`AgentService`] and serves it with [`serve`] on a separate listener.
//! - The agent uses [`Link`]. [`Link::watch`] returns the desired state: first all of it, read
//!   linearizably, then its changes. [`Link::renew`] forwards a renewal of the lease to the voters
//!   and returns their answers. [`Link::submit`] submits signed envelopes. On [`Link::questions`]
//!   the agent answers questions of the daemon, such as those for the logs of a workload.
//!
//! The certificate identifies the caller: `spiffe://<trust domain>/agent/<cluster>` in the site's
//! own trust domain. The connection does not prove the content. Every replica checks the envelopes,
//! and the holder of a lease counts the answers itself.
//!
//! **Never in this crate**: decisions of an agent or of a daemon, keys, and the replicated state.

mod client;
mod dial;
mod message;
mod server;
mod service;
#[allow(missing_docs, clippy::all, clippy::pedantic)]
mod proto {
    tonic::include_proto!("verbund.agent.v1");
}

pub use client::{Answers, Link, LinkError, QuestionStream, Update, Watch};
pub use dial::{DialAs, DialTarget, Dialled};
pub use message::{AgentTask, Certified, Membership, OpenSession, Refusal, Sessions};
pub use server::{QueryError, Questions, serve};
pub use service::{AgentService, AgentServiceError, RenewalMessage, RenewalMessages};
pub use verbund_agent_core::{AgentAnswer, Question};

/// The version of this protocol. A daemon also serves agents of the version before.
const PROTOCOL: u32 = 2;

/// The reason why an agent gets no desired state from a federation with too low a log format.
pub const NEEDS_UPGRADE: &str = "the federation's log format is too old for this release; \
    update all daemons, and run verbund federation upgrade";

/// Maximum size of a message from an agent, in bytes.
pub const MAX_MESSAGE: usize = 4 * 1024 * 1024;

/// Maximum size of a message to an agent, in bytes. A copy has 8 MiB of manifests, and 1 MiB of
/// secrets that grow by a third as base64.
pub const MAX_TO_AGENT: usize = 16 * 1024 * 1024;
/// Maximum number of workloads that an agent may name when it starts a watch.
pub const MAX_HAVE: usize = 100_000;
