//! Workloads and the clusters that run them: applying, moving, draining, and what a user needs to
//! know before.

pub mod alerts;
pub mod apply;
pub mod classes;
pub mod cluster;
pub mod connections;
pub mod consent;
pub mod data;
pub mod database;
pub mod draft;
pub mod drain;
pub mod drill;
pub mod files;
pub mod forecast;
pub mod hooks;
pub mod kept;
pub mod logs;
pub mod moves;
mod neighbours;
pub mod outage;
pub mod placing;
pub mod plan;
pub mod pods;
pub mod prepare;
pub mod progress;
pub mod prune;
pub mod query;
pub mod rollout;
pub mod secret;
pub mod silence;
pub mod standby;
pub mod stranded;
pub mod ticket;
pub mod unconfirmed;
pub mod volumes;
pub mod why;
