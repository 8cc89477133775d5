//! Measures how long workloads are interrupted when a site is lost: from `kill -9` of its daemon
//! and its agents until all its workloads are ready elsewhere. Failover uses signed, replicated
//! entries with statements of a majority of voters. At the end, the audit export must verify, and
//! each move must have a record with its verdict.

mod case;
mod options;
mod report;
mod simulated;

use std::path::Path;

use anyhow::Result;
use verbund_kit::bench::Row;

pub use options::Options;

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    Ok(report::print(&simulated::run(options, directory).await?))
}
