//! DNS names that follow a workload.
//!
//! - [`server`] answers resolvers for the zones that are delegated to the sites.
//! - [`update`] sends signed updates to the name server of a zone that somebody else runs.
//! - [`probe`] asks a name server where a name leads, to check it.
//!
//! **Never in this crate**: recursion, zone transfers, or the decision where a workload runs. The
//! daemon reads that from the replicated state, and passes it in.

pub mod probe;
pub mod server;
pub mod update;

mod wire;
