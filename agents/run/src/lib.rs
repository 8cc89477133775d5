//! The agent of a cluster. It connects to its site's daemons, applies the desired state, holds the
//! cluster's lease, stops copies that may no longer run, answers guards, and signs its reports
//! (architecture/lease.md).
//!
//! ```text
//!            ┌────────── watch ──────────┐          ┌── act ──▶ Driver ──▶ cluster
//!  daemon ◀──┼── renewals, answers ──▶ Holder ──▶ reconcile ◀── observe ──┘
//!            └── submit ◀── Outbox ◀─────┴───────────┘
//!                               GuardGrants ◀── guards (UDP)
//! ```
//!
//! [`Agent::run`] is generic over the [`verbund_agent_core::Driver`] (Kubernetes, or the simulated
//! cluster) and over the [`Uplink`], which is [`verbund_agent_link::Link`] in a real agent. Time
//! comes from a [`Clock`].
//!
//! Everything that renders or talks to the cluster is one task, which [`Agent::working_on`] puts on
//! other threads. The lease, guards and reports do not wait for it.
//!
//! Other crates make the decisions: `verbund_lease` decides whether the lease is held and whether a
//! receipt may be signed, and `verbund_agent_core` decides on the actions in the cluster. This
//! crate only decides when to check.
//!
//! **Never in this crate**: the rules of the lease, decisions about what may run, and anything that
//! only Kubernetes has.

mod agent;
mod anchors;
mod answering;
mod asked;
mod author;
mod blocking;
mod clock;
mod config;
mod connection;
mod databases;
mod dry_run;
mod enrolment;
mod files;
mod guards;
mod lacks;
mod leasing;
mod measuring;
mod monitor;
mod pauses;
mod ports;
mod reconciling;
mod rendering;
mod reporting;
mod rules;
mod schedule;
mod sealing;
mod starting;
mod state;
mod stored;
mod uplink;
mod watching;

pub use agent::{Agent, Parts};
pub use anchors::AnchorStore;
pub use answering::Answering;
pub use asked::answer_questions;
pub use author::{Author, AuthorError, SessionStore};
pub use clock::{Clock, SystemClock};
pub use config::AgentConfig;
pub use connection::{Connection, ConnectionError};
pub use enrolment::{Enrolment, EnrolmentError};
pub use guards::{GuardService, serve_guards};
pub use monitor::{AgentStatus, Monitor};
pub use uplink::{Updates, Uplink};
pub use watching::AgentError;
