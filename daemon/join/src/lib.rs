//! Joining a federation, and what a node stores about it: its enrolment and the keys of its site.
//!
//! The protocol has its own ALPN id, no client certificate, and a rate limit:
//!
//! ```text
//! joiner                                                contact (found by address, authenticated by the pin)
//!   GET  /join/v1/hello            ──────────────────▶    federation, name, generation
//!   POST /join/v1/challenge        ──────────────────▶    32 random bytes, sealed to the joiner's sealing key
//!   POST /join/v1/request          ──────────────────▶    answer to the challenge + envelope `RequestAdmission`
//!   GET  /join/v1/admissions/HASH  ──────────────────▶    approvals so far; finally node id, genesis and members
//! ```
//!
//! The contact can refuse, delay or lie about progress, but cannot admit a site. That takes m
//! coordinators, through the log.
//!
//! **Never in this crate**: the decision to admit a site, consensus, or the store of the log.

pub mod client;
pub mod code;
pub mod enrolment;
mod keys;
pub mod protocol;

pub use keys::{CA_ENDED, KEYS, OpenKeysError, RENEW, needs_passphrase, open_keys};

use std::collections::BTreeSet;

use verbund_identity::key_id;
use verbund_model::KeyId;
use verbund_model::resource::Federation;

/// Returns the approvals that count, which are those of current coordinators, with the
/// coordinator's number in the set.
#[must_use]
pub fn counted(federation: &Federation, approvals: &BTreeSet<KeyId>) -> Vec<(usize, KeyId)> {
    let keys = (1..).zip(&federation.coordinators.keys).map(|(number, key)| (number, key_id(key)));
    keys.filter(|(_, id)| approvals.contains(id)).collect()
}
