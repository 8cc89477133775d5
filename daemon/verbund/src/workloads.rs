//! Commands about workloads and the clusters that run them.

pub mod agent;
pub mod answers;
pub mod apply;
pub mod cluster;
pub mod cluster_add;
pub mod consent;
pub mod data;
pub mod drain;
pub mod drill;
pub mod events;
pub mod fence;
pub mod files;
pub mod guard;
pub mod logs;
pub mod moves;
pub mod plan;
pub mod pods;
pub mod progress;
pub mod secret;
mod site_failover;
pub mod standby;
pub mod ticket;
pub mod volumes;
pub mod why;
pub mod workload;
