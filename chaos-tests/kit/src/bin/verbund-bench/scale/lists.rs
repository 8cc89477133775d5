//! Measures what the filter adds to a list.

use std::time::Instant;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_kit::api::Connection;
use verbund_kit::bench::{Goal, median};
use verbund_kit::{Author, Federation};

use super::Figures;

const REPEATS: usize = 41;

/// Lists the same number of resources as `auditor`, who sees everything, and as a Softwarebetreiber
/// of the organisation with the most workloads. In an open federation, that one sees everything, too.
pub async fn measure(
    federation: &Federation,
    auditor: &Author,
    figures: &mut Figures,
) -> Result<()> {
    let (site, owner) = (&federation.sites[1], Author::new(federation.id)?);
    let lines = [
        format!("create user reader --key {}", owner.public_key()),
        "create role reader softwarebetreiber".to_owned(),
    ];
    for line in lines {
        let line = format!("--context {} {line} --org {}", site.name, site.organisation);
        federation.cli.run(&line.split(' ').collect::<Vec<_>>())?;
    }
    let mut readers = [federation.connect(1, auditor).await?, federation.connect(1, &owner).await?];

    for kind in ["workloads", "placements"] {
        let page: Value =
            readers[1].get_json(&format!("/v1/{kind}?limit=1000&fields=metadata")).await?;
        let count = page["items"].as_array().context("no list")?.len();
        let path = format!("/v1/{kind}?limit={count}&consistency=stale");

        let mut times = [Vec::new(), Vec::new()];
        for round in 0..2 * REPEATS {
            times[round % 2].push(milliseconds(&mut readers[round % 2], &path).await?);
        }

        let [whole, own] = times.map(|times| median(times).unwrap_or(f64::NAN));
        figures.add(&format!("list {count} {kind} as an auditor"), whole, "ms", None);
        figures.add(
            "  the same number as their owner",
            own / whole,
            "times that",
            Some(Goal::Below(1.2)),
        );
    }
    Ok(())
}

async fn milliseconds(reader: &mut Connection, path: &str) -> Result<f64> {
    let start = Instant::now();
    let answer = reader.get(path).await?;

    ensure!(answer.status.is_success(), "{path}: {}", answer.status);
    Ok(start.elapsed().as_secs_f64() * 1_000.0)
}
