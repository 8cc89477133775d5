//! The guard: process 1 in each container of an exclusive workload of fence level `guard`
//! (architecture/lease.md).
//!
//! It asks the agent of its cluster whether this workload may run with this epoch. A grant counts
//! from the moment when the guard sent the question. The guard starts the program only under a
//! grant, and stops it `stopBudget` before the last grant ends. That works without the agent, the
//! kubelet and the API server. [`verbund_lease::Guard`] makes the decisions; this crate has the
//! clock, the socket, the signals and the processes around it.
//!
//! As process 1 the guard also forwards signals to the program and reaps orphaned processes. When
//! it exits, the kernel kills everything else in the container. That is why it refuses to run as
//! another process than process 1 (except in tests), and why such pods may not share their process
//! namespace.
//!
//! The guard needs no capabilities, no root, no writable file system and no name server. Linked
//! statically (`agents/guard/static`), it needs no shared library either.
//!
//! **Never in this crate**: threads, an asynchronous runtime, decisions about leases, and anything
//! that could keep the guard from checking its clock, such as locks, blocking reads and name
//! look-ups.

pub mod cli;
mod clock;
mod config;
mod copy;
mod line;
mod program;
mod signals;
mod supervisor;
mod wait;
pub mod wire;

pub use clock::{ClockError, now};
pub use config::{Config, ConfigError};
pub use copy::{CopyError, copy};
pub use supervisor::{GuardFailure, NO_LEASE_MESSAGE, run};
pub use wait::wait;
