//! Recovery after the permanent loss of a quorum, as far as it concerns this node's store: the
//! signed end of its log, the founding of the next generation, and stores restored from a backup.
//!
//! ```text
//! directive, m of n ──▶ survivor: checks the end of its log ──▶ on disk, the node stops ──▶ `carry_out`: the store
//!                                                                                 continues under the founder's id
//!                  ──▶ others: keep it and pass it on, without effect
//! founder: applies the founding entry ──▶ receipt ──▶ others of the old generation: stop, and join as new nodes
//! ```
//!
//! The receipt ends the old generation. A directive that the survivor refuses stops no node.

mod carry_out;
mod end;
mod restore;

pub use carry_out::{CarryOutError, LostEntry, carry_out, lost_entries};
pub use restore::{RestoreAs, RestoreError, Restoring};

pub(crate) use carry_out::write_pending;
pub(crate) use end::LogEndReader;
pub(crate) use restore::is_restored;
