//! Compares Verbund and etcd in one run, with the same kind of client. Each has three nodes on
//! loopback, with TLS on every connection, fsync, 256-byte values, at most 16 connections, and the
//! same number of outstanding requests. The rounds of both alternate, and medians count.

mod checks;
mod etcd;
mod load;
mod options;
mod ours;
mod report;
mod rounds;
mod workload;

use std::path::Path;

use anyhow::Result;
use verbund_kit::bench::Row;

pub use options::Options;

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    let peer = etcd::Cluster::start(&directory.join("etcd")).await?;
    let ours = ours::Cluster::start(&directory.join("verbund")).await?;
    println!(
        "Verbund beside etcd {}: {} rounds of {:?}",
        peer.version,
        options.rounds(),
        options.span().measured
    );

    let mut rounds = rounds::Rounds::new(options.clone(), ours, peer);
    rounds.run().await?;
    Ok(report::print(&rounds.into_results()))
}
