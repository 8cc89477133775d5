//! Workloads: where they run, and how to create, move and watch them.

pub mod changes;
pub mod drain;
pub mod drills;
pub mod files;
pub mod list;
pub mod logs;
pub mod moves;
pub mod new_workload;
pub mod outages;
pub mod pods;
pub mod secrets;
pub mod site_failover;
pub mod workload;
