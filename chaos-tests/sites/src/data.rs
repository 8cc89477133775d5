//! A workload with PostgreSQL under faults. A client writes numbered rows all the time. After each case, the checker looks for
//! every acknowledged row in the databases of both sites.

mod case;
mod client;
mod database;
mod faults;
mod history;
mod ordering;
mod refusals;
mod report;
mod resolver;
mod trial;
mod workload;

pub use case::{Case, Outcome};
pub use client::Client;
pub use history::Acknowledged;
pub use report::{Results, rows, table};
pub use trial::Trial;
pub use workload::NAME;
