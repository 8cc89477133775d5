//! An agent with a simulated cluster.

#![allow(clippy::unwrap_used, reason = "in tests a failure is the message")]

mod agent;
mod desk;
mod distrust;
mod load;
mod quiet;
mod recoveries;
mod webhooks;
mod wire;
