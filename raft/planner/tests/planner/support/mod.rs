//! Support for the tests and the benchmark. Creates the resources from short descriptions of sites,
//! clusters and workloads.
// Each binary uses only a part of this module. If a test's description is wrong, a panic is the
// right reaction.
#![allow(dead_code, clippy::unwrap_used)]

pub mod large;
pub mod render;
pub mod scenario;
pub mod small;
pub mod state;
