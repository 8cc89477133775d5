//! A workload with PostgreSQL under faults. A client writes numbered rows all the time. After each
//! case, the checker looks for every acknowledged row in the databases of both sites.

mod asynchronous;
mod backups;
mod case;
mod client;
mod closed;
mod cost;
mod database;
mod faults;
mod history;
mod instances;
mod kept;
mod random;
mod refusals;
mod report;
mod trial;
mod upgrades;
mod workload;

pub use case::{Case, Outcome};
pub use client::Client;
pub use history::Acknowledged;
pub(crate) use history::longest_gap;
pub use random::Totals;
pub(crate) use random::strike_database;
pub use report::{Results, rows, table};
pub use trial::{Operators, Trial};
