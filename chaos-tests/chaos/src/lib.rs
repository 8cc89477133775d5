//! The schedules of random faults. The program of this crate runs them on daemons with simulated
//! clusters, and `verbund-e2e data` on real clusters.

pub mod generate;
pub mod schedule;
