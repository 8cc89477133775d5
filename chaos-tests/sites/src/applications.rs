//! Real applications under faults, from the examples in `deploy`. Each application's own client
//! writes numbered items all the time, and the checker looks for every acknowledged one.
//!
//! Each application runs in an image that is made from its packages, not in the official image.

mod bad_input;
mod browser;
mod case;
mod checker;
mod client;
mod example;
mod exclusion;
mod failovers;
mod hard;
mod kept_volume;
mod ledger;
mod outside;
mod random;
mod report;
mod rules;
mod snapshots;
mod stage;
mod storage;
mod trial;
mod volume;
mod workload;

pub use browser::LocalWiki;
pub use case::{Amounts, Case};
pub(crate) use client::Client;
pub(crate) use example::archives;
pub use example::{Application, WIKI_LOGIN};
pub use exclusion::ExclusionCase;
pub use report::{Outcome, Report};
pub use stage::{Setting, Stage};
pub use trial::Trial;
pub use workload::Workload;
