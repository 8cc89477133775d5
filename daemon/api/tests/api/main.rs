//! The API over a federation in memory.

#![allow(clippy::unwrap_used, missing_docs)]

mod access;
mod audit;
mod certificates;
mod client;
mod description;
mod directives;
mod envelopes;
mod general;
mod machine;
mod manual;
mod memory;
mod model;
mod ordering;
mod people;
mod promised;
mod reading;
mod schemas;
mod streaming;
mod watching;
mod workload_query;
