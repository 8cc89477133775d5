//! Decides where workloads run (architecture/placement.md): filters with typed reasons, scores,
//! standbys, and an independent checker of the result.
//!
//! No person and no single node decides a placement: every replica runs [`plan`] when it applies an
//! entry with a cause. It is a pure function of the [`Inventory`], which the holder of the state
//! updates with each change, and of the [`Request`].
//!
//! ```text
//! Inventory ── plan, plan_batch ──> Plan { placement, report } ── check ──> apply
//!     │  └──── lost, excluded: the workloads that a finding or an exclusion affects, the most urgent first
//!     └─────── why, capacity: the same filters, asked by people
//! ```
//!
//! A placement satisfies every hard rule ([`Rule`]) at the moment when a copy is reserved or
//! activated. A running copy stays where it is while its place is still valid, even if there is a
//! better one. Ties break by name.
//!
//! **Never in this crate**: I/O, clocks, randomness, tokio, and unordered maps. Floating point is
//! used only for distances, which are rounded to whole kilometres. Apply decides who may request
//! what, and whether a cause is proven.

// The unit tests here use the support code of the integration tests, which refers to this crate by
// its name.
#[cfg(test)]
extern crate self as verbund_planner;

mod capacity;
mod check;
mod demand;
mod distance;
mod exception;
mod filter;
mod hosting;
mod inventory;
mod offer;
mod phrases;
mod plan;
mod protection;
mod reason;
mod report;
mod rule;
mod score;
mod sum;
mod suspect;
mod view;
mod why;
mod workspace;

pub use capacity::{SiteLoss, capacity};
pub use check::{Violation, check};
pub use demand::{is_cluster_scoped, kinds_of};
pub use distance::{GEOREDUNDANT, WITH_REASON, class, kilometres};
pub use exception::{APPROVALS as EXCEPTION_APPROVALS, GEOREDUNDANCY, is_in_force};
pub use inventory::Inventory;
pub use plan::{BATCH, excluded, lost, plan, plan_batch, turn, would_change};
pub use protection::Protection;
pub use reason::{Compute, Reason};
pub use report::{Choice, ClusterReport, Lack, Plan, Refused, Report, Request, Score, Tried};
pub use rule::Rule;
pub use why::why;
