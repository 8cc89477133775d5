//! Directives at this node. They take effect at once, are sent to every peer, and are confirmed
//! with a signed receipt.
//!
//! A directive needs neither the log nor a leader, because the signatures of m coordinators prove
//! it, no matter which node sends it. [`DirectiveHandler`] accepts directives and enforces them,
//! [`DirectiveGossip`] sends them to the peers, and [`DirectiveCatchUp`] fetches the missed ones
//! before this node accepts calls.
//!
//! **Never in this module**: a change of the replicated state, because a later command records the
//! directive in the log; a receipt before all forbidden connections are closed and the directive is
//! on disk.

mod catch_up;
mod contacts;
mod gossip;
mod handler;
mod message;
mod notify_old_generation;
mod refused;
pub(crate) mod service;
mod stale_disk;

pub use handler::AcceptedDirective;
pub use refused::NotTaken;

pub(crate) use catch_up::DirectiveCatchUp;
pub(crate) use contacts::Contacts;
pub(crate) use gossip::DirectiveGossip;
pub(crate) use handler::{DirectiveHandler, NotHeard};
pub(crate) use message::{answered, answering};
pub(crate) use notify_old_generation::OldGenerationNotifier;
