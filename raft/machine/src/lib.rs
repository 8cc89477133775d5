//! The replicated state machine: `apply(state, entry) → outcome + events`, the same on every
//! replica.
//!
//! This crate decides who may do what, in which order things happened, and what the state is
//! afterwards. Everything follows from the bytes of the log. The only other input is a signature
//! verifier, which is a pure function. Each entry leaves an audit record, chained by hash to the
//! one before.
//!
//! The answers of apply are permanent. A replica of a later release that replays the log must give
//! exactly the same ones, because outcomes are part of the audit log. So they contain no error
//! texts from libraries, and a change of a rule or a limit is switched on through the log
//! (architecture/state.md).
//!
//! **Never in this crate**: clocks, randomness, I/O, tokio, floating point, unordered maps, or a
//! panic, whatever the bytes.

mod agent_news;
pub mod alarm;
pub mod apply;
mod authenticate;
pub mod authority;
pub mod budgets;
mod command;
mod command_context;
mod coordinators;
mod crypto;
mod due;
pub mod entry;
pub mod event;
mod excluded;
pub mod format;
mod founding;
mod hosting_plan;
pub mod impact;
mod index;
pub mod limits;
mod listing;
pub mod log;
mod names;
mod neighbours;
pub mod object;
pub mod plans;
mod precondition;
pub mod reader;
mod reason;
pub mod record;
pub mod recovery;
mod render;
pub mod session;
mod session_rules;
pub mod sign_in;
pub mod snapshot;
pub mod state;
mod statements;
mod sum;
mod table;
mod tables;
pub mod vet;
pub mod voters;
mod written;

pub use alarm::Alarm;
pub use apply::Applied;
pub use command::{check_bundled, declare_bundle, is_about_hosting};
pub use command::{check_lent_fields, check_lent_stage, is_from_person, offer_digest, offer_of};
pub use coordinators::DeclaredLost;
pub use due::RESEALING_TIME;
pub use entry::{Entry, EntryError, MAX_ENTRY};
pub use event::StateEvent;
pub use format::{CONFIRMED_REPLACEMENTS, FORMAT, MIN_FORMAT, RECORDED_CLEARINGS, SUSPECT_DATA};
pub use hosting_plan::{HostedCopy, HostingEffect, HostingPlan};
pub use impact::{Impact, Moved, Quorum};
pub use listing::Among;
pub use log::{LogEntry, LogId, Membership};
pub use neighbours::claimed_hosts;
pub use object::{Held, Object, schemas};
pub use plans::{DryRun, plan_hash};
pub use reader::Reader;
pub use record::{AuditRecord, RecordError, RecordedEntry, chain_start};
pub use recovery::{Founding, RecoveryError};
pub use render::{Detail, MANIFESTS, Schemas};
pub use session::SessionInfo;
pub use snapshot::{Restore, RestoreError};
pub use state::State;
pub use verbund_identity::{GenesisError, Head};
pub use verbund_planner as planner;
pub use vet::VetError;
pub use voters::{MAX_VOTERS, VoterPlan, VoterWarning, voter_plan};
