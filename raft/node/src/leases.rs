//! This voter's part in leases, and the detection of unreachable sites (lease.md). `verbund-lease`
//! contains the rules.
//!
//! Every node sends a heartbeat to every voter several times a second, together with lease renewals
//! for its site's clusters. A voter decides with its lease table ([`verbund_lease::Voter`]) and its
//! failure detector ([`verbund_lease::Liveness`]). Both use its own clock, which also counts while
//! the machine is suspended. On request, the voter signs its own findings. Replicas derive a
//! verdict from enough signed statements.

mod beat;
mod lease_voter;
mod progress;
mod refusals;
mod round;
pub(crate) mod service;
mod view;

pub(crate) use beat::Beats;
pub(crate) use lease_voter::LeaseVoter;
pub(crate) use refusals::recall;
pub(crate) use round::Rounds;

pub use round::{RenewalResult, VoterStatements};
