//! Measures one daemon with a large state: its memory when idle, how long a write waits while the
//! state is written to disk, and how soon the daemon serves again after a restart.

mod run;

use std::path::Path;

use anyhow::Result;
use clap::Args;
use verbund_kit::bench::{self, Goal, Row, number, render};

use run::Measured;

const MIB: f64 = 1024.0 * 1024.0;

/// One daemon with a large state: idle memory, waits of writes, restarts.
#[derive(Clone, Debug, Args)]
pub struct Options {
    /// Size of the state in MiB.
    #[arg(long, default_value_t = 1024)]
    mib: u64,
    /// Entries in the catalogue, for the second state.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..=99_999))]
    entries: u32,
    /// Active orders, for the second state.
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(1..50_000))]
    orders: u32,
    /// Seconds for which writes are measured.
    #[arg(long, default_value_t = 20)]
    seconds: u64,
}

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    let Options { mib, entries, orders, seconds } = *options;

    let measured = run::all(mib, seconds, directory).await?;
    let idle = (Some(measured.idle as f64 / MIB), None);
    let mut all = vec![Row::new("resident memory", "idle", "MiB", idle, Some(Goal::Below(40.0)))];
    all.extend(rows(&format!("{mib} MiB of state"), "a small write among large ones", &measured));

    let (measured, listed) = run::orders(entries, orders, seconds, directory).await?;
    let state = format!("{entries} entries, {orders} orders");
    all.extend(rows(&state, "a step of an order", &measured));
    all.push(Row::new("verbund get orders", &state, "s", (Some(listed), None), None));
    Ok(print(all))
}

fn print(rows: Vec<Row>) -> Vec<Row> {
    let line = |row: &Row| {
        let (goal, met) = row.verdict();
        vec![
            format!("{}, {}", row.name, row.case),
            row.unit.clone(),
            number(row.ours),
            goal,
            met.to_owned(),
        ]
    };
    let lines: Vec<_> = rows.iter().map(line).collect();
    println!(
        "{}",
        render("One daemon with a large state", &["", "unit", "", "goal", ""], &lines).trim_end()
    );
    rows
}

fn rows(state: &str, write: &str, measured: &Measured) -> Vec<Row> {
    let millis =
        |share| bench::percentile(measured.writes.clone(), share).map(|seconds| 1000.0 * seconds);
    let row = |name: &str, unit: &str, ours, goal| Row::new(name, state, unit, (ours, None), goal);

    vec![
        row("resident memory", "MiB", Some(measured.full as f64 / MIB), None),
        row(&format!("{write}: p50"), "ms", millis(0.5), None),
        row(&format!("{write}: p99"), "ms", millis(0.99), None),
        row(&format!("{write}: longest"), "ms", millis(1.0), Some(Goal::Below(50.0))),
        row(
            "from start to serving, after a stop",
            "s",
            Some(measured.stopped),
            Some(Goal::Below(5.0)),
        ),
        row(
            "from start to serving, after kill -9",
            "s",
            Some(measured.killed),
            Some(Goal::Below(5.0)),
        ),
    ]
}
