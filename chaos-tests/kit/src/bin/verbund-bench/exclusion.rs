//! Measures how long an excluded site stays connected: from the last signature of a directive to
//! the last closed stream and the last successful handshake, at every connected site. Some links
//! are slow, and the excluded site keeps connecting. One site receives the directive late, and its
//! time counts from then on.

mod excluded;
mod options;
mod report;
mod run;

use std::path::Path;

use anyhow::Result;
use verbund_kit::bench::Row;

pub use options::Options;

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    Ok(report::print(options, &run::all(options, directory).await?))
}
