//! Sample data for tests: persons and sites with real keys, the genesis of a federation, clusters,
//! workloads and an offer.
//!
//! **Never in this crate**: a runtime, sockets or files.

mod ordering;
mod person;
#[allow(clippy::unwrap_used, reason = "where it fails, the test does")]
mod placing;
mod site;

pub use ordering::offer;
pub use person::Person;
pub use placing::{cluster_spec, observation, requirements, site_facts, spec};
pub use site::Site;

/// Any error in a test.
pub type Failed = Box<dyn std::error::Error + Send + Sync>;
