//! Whole federations in one process: replication, membership, restarts, and attacks by a hostile
//! leader. No test measures time. Each waits for conditions, with a time limit.

#![allow(clippy::unwrap_used)] // a test kit: what fails here fails the test
#![recursion_limit = "256"]

mod attacks;
mod clocks;
mod copied_node;
mod directives;
mod false_causes;
mod formats;
mod inquiries;
mod kit;
mod leases;
mod life;
mod majorities;
mod old_disks;
mod recovery;
mod repairs;
mod restored;
