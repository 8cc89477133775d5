//! The model check of the lease protocol. stateright runs the crate's own voter, holder, grants,
//! guard and `count` through every order of events within a bound.
//!
//! The tests in [`safe`] keep all rules and find no state with two active copies. Each test in
//! [`needed_rules`] leaves out one rule, in a wrapper that only the model has, and fails if no
//! counterexample is found. The tests in [`healing`] show that a copy runs again after every
//! reachable state.

#![allow(clippy::unwrap_used)]

mod agent;
mod calm;
mod case;
mod check;
mod healing;
mod log;
mod mail;
mod needed_rules;
mod node;
mod part;
mod quorum;
mod safe;
mod step;
mod world;
