//! The audit log: the format of its export, the offline verification of an export, and summaries of
//! records.
//!
//! **Never in this crate**: the network, private keys outside tests, or a check that needs a
//! running node. An auditor must be able to verify an export without any site.

mod format;
mod signed_state;
mod summary;
mod verify;
#[cfg(any(test, feature = "testing"))]
#[allow(clippy::unwrap_used, reason = "where it fails, the test does")]
pub mod world;

pub use format::{Content, ExportWriter, each};
pub use signed_state::{StateSignature, members_hash, state_digest};
pub use summary::{Said, Summary};
pub use verify::{Anchored, Bad, Options, Report, carry_out, verify, verify_behind, verify_state};
