//! The planner and its independent checker.

#![allow(clippy::unwrap_used, reason = "in tests a failure is the message")]

mod capacity;
mod checker;
mod digest;
mod golden;
mod large_federation;
mod properties;
mod support;
mod suspect;
