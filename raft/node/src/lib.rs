//! A member of the federation's replicated log.
//!
//! The daemon uses [`NodeHandle`] for everything: writes ([`NodeHandle::submit`]) and linearizable
//! reads ([`NodeHandle::read`]) at any node, a feed of changes ([`NodeHandle::watch`]), and the
//! node's status ([`NodeHandle::status`]). To get to know this crate, start with `api`, then read
//! `supervisor`.
//!
//! A module imports only modules above it in this table. `.ci/purity` checks that.
//!
//! | module | owns |
//! |---|---|
//! | `local` | identity, clock, applied state, event feed, alarms, counters, signature checks, messages between nodes |
//! | `directive_store` | directives and receipts on disk, and whom they distrust |
//! | `peers` | connections, trust and routes, the check of every call, questions between daemons |
//! | `rosters` | signed lists of the members, for nodes that missed changes (architecture/majority.md) |
//! | `consensus` | the Raft group: log, state machine, snapshots, members, reads, writes |
//! | `integrity` | signed heads, which reveal forks and become checkpoints (architecture/state.md) |
//! | `leases` | this voter's part in leases, and the detection of unreachable sites (lease.md) |
//! | `recovery` | the founding of the next generation, and stores restored from a backup |
//! | `directives` | accepting, enforcing and spreading directives, without the log (architecture/exclusion.md) |
//! | `api` | [`NodeHandle`] |
//! | `supervisor` | builds all parts, starts and stops them |
//! | `fuzzing` | the readers of peer messages, for fuzz targets; only with the feature of that name |
//!
//! **Never in this crate**: permissions, which are checked when an entry is applied; private keys;
//! a clock that could influence applied entries; an answer to a peer before its certificate,
//! standing and sender were compared.

mod api;
mod consensus;
mod directive_store;
mod directives;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod integrity;
mod leases;
mod local;
mod peers;
mod recovery;
mod rosters;
mod supervisor;

pub use api::NodeHandle;
pub use api::status::{Connection, PeerStatus, Role, Status};
pub use consensus::archive_start::ArchiveStart;
pub use consensus::raft::config::{Timing, TimingError};
pub use consensus::read::ReadError;
pub use consensus::submit::{SubmitError, Submitted};
pub use directive_store::HeldDirective;
pub use directives::{AcceptedDirective, NotTaken};
pub use integrity::{HeadSettings, LowDisk, Unheld};
pub use leases::{RenewalResult, VoterStatements};
pub use local::HeadSigner;
pub use local::alarm::{Alarm, KeptAlarms, Process, RaisedAlarm};
pub use local::boottime::boottime;
pub use local::clock::{Clock, SystemClock};
pub use local::counters::Counts;
pub use local::ended::Ended;
pub use local::events::{Gone, Watch};
#[cfg(feature = "tamper")]
pub use local::tamper;
pub use peers::inquiry::{Inquiries, MAX_ANSWER, MAX_QUESTION, NoAnswer};
pub use peers::roster::SignedRoster;
pub use peers::route::route_to;
pub use peers::transport::{bundle_of, routes_of};
pub use recovery::{
    CarryOutError, LostEntry, RestoreAs, RestoreError, Restoring, carry_out, lost_entries,
};
pub use supervisor::config::{NodeConfig, NodeParts, StartError};
