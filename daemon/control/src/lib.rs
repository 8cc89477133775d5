//! The tasks of the leader (architecture/lease.md): sites that are lost or return, leases that end
//! or can be opened, workloads to replan, and directives that the log does not contain yet.
//!
//! [`tasks`] determines the due tasks, only from the state and this node's observations. [`Search`]
//! finds workloads that are in a wrong place or could get a better one, with a limited number of
//! plans. [`Controller`] carries the tasks out: it asks the voters for statements, and submits
//! commands to the log through [`Port`]. It neither places workloads nor ends leases. Apply does
//! that on every replica, from the submitted causes and their proofs. If two nodes both act as the
//! leader, the second command finds nothing left to do.
//!
//! **Never in this crate**: a placement, the decision that there are enough votes (apply makes it),
//! a key, or a clock of its own.

mod absences;
mod controller;
mod port;
mod search;
mod tasks;

pub use controller::Controller;
pub use port::{Port, Said};
pub use search::{Budget, Search};
pub use tasks::{LocalObservations, Task, tasks};
