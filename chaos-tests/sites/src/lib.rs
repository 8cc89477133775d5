//! Federations of whole sites: a daemon and an agent of Verbund for each site of the testbed, next
//! to its real Kubernetes cluster, and workloads whose containers write to a sink that no cut
//! affects.
//!
//! ```text
//!   network namespace of mitte         of nord                  of sued (votes only)     the machine itself
//!  ┌───────────────────────────┐  ┌─────────────────────────┐  ┌──────────────────┐   ┌──────────────────┐
//!  │ verbund serve             │──│ verbund serve           │──│ verbund serve    │   │ Desk: operators  │
//!  │ verbund cluster agent         │  │ verbund cluster agent       │  └──────────────────┘   │ Sink: who wrote, │
//!  │ Kubernetes ─ pods ────────┼──┼─ Kubernetes ─ pods ─────┼─────────────────────────▶ and until when   │
//!  └───────────────────────────┘  └─────────────────────────┘                         └──────────────────┘
//! ```
//!
//! Daemons, agents and command line come from the kit. [`Federation::up`] starts a federation.
//! [`Sink`] accepts every write, and records who wrote for how long. [`overlaps`] finds copies of a
//! workload that wrote at the same time. The tests of fencing, charts, [`data`] and
//! [`applications`], the failover benchmark and the demo on real clusters are programs of this
//! crate.
//!
//! **Never in this crate**: anything that a daemon or an agent needs to run, or a sink that refuses
//! a write. If something forbidden happens, the sink must see it.

pub mod applications;
pub mod charts;
pub mod data;
pub mod failover;
mod faults;
mod federation;
pub mod fencing;
pub mod gitea;
mod interrupt;
mod interval;
pub mod keycloak;
mod kubernetes;
pub mod nodes;
pub mod operator;
mod ordering;
pub mod pilot;
pub mod pipeline;
mod resolver;
pub mod restarts;
pub mod rules;
mod sink;
mod tree;
mod workload;

pub use faults::Roles;
pub use federation::{Federation, Plan, Where};
pub use interrupt::or_interrupted;
pub use interval::{Overlap, PAUSE, Writing, overlaps};
pub use kubernetes::Guards;
pub use sink::Sink;
pub use workload::{Mode, Sample};
