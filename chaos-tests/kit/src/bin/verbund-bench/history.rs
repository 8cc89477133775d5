//! Measures what age costs: two federations have the same state, and one has ten times the history.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use clap::Args;
use verbund_kit::bench::{Goal, Row, median, number, render};
use verbund_kit::operator::Operator;
use verbund_kit::{Federation, Settings};

/// The steps, and whether their time must not depend on the history.
const STEPS: [(&str, bool); 6] = [
    ("join, until the node serves", true),
    ("start of a node", true),
    ("short backup", true),
    ("restore of a short backup", true),
    ("copy of the history after a join", false),
    ("whole backup", false),
];
/// The number of measurements of each quick step. Their median counts.
const RUNS: usize = 5;

/// Joining, backups and a node's start, with a history and with ten times as much.
#[derive(Clone, Debug, Args)]
pub struct Options {
    /// Log entries in the shorter history.
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u64).range(1000..))]
    records: u64,
}

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    let sizes = [options.records, 10 * options.records];
    // Joiners get a snapshot in both federations. By default, the log keeps 10,000 entries.
    let kept = (options.records / 2).min(10_000);
    let young = seconds(sizes[0], kept, directory).await?;
    let old = seconds(sizes[1], kept, directory).await?;

    let cases = sizes.map(|size| format!("{size} entries"));
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    for (((name, has_goal), young), old) in STEPS.into_iter().zip(young).zip(old) {
        let factor = young.zip(old).map(|(young, old)| old / young);
        let goal = has_goal.then_some(Goal::Below(1.5));
        let row = Row::new(name, "ten times the history", "factor", (factor, None), goal);

        let (goal, met) = row.verdict();
        lines.push(vec![name.into(), number(young), number(old), number(factor), goal, met.into()]);
        rows.push(Row::new(name, &cases[0], "s", (young, None), None));
        rows.push(Row::new(name, &cases[1], "s", (old, None), None));
        rows.push(row);
    }

    let head = ["seconds", &cases[0], &cases[1], "factor", "goal", ""];
    println!("{}", render("Three sites with a long history", &head, &lines).trim_end());
    Ok(rows)
}

/// Returns the seconds of all [`STEPS`] in a new federation with so many log entries.
async fn seconds(records: u64, kept: u64, directory: &Path) -> Result<[Option<f64>; 6]> {
    eprintln!("writing {records} entries ...");
    let extra = format!("log: {{level: warn}}\nraft: {{keptEntries: {kept}}}");
    let settings = Settings { extra, ..Settings::default() };
    let mut federation = Federation::found(settings, Some(directory)).await?;
    let writer = Operator::of(&federation, federation.new_provider("bench")?, 0).await?;
    federation.write_history(&writer, 0..records).await?;
    // The daemon writes its state to disk, and then purges its log.
    tokio::time::sleep(Duration::from_secs(4)).await;

    let mut all: [Vec<f64>; 6] = Default::default();
    let [joins, starts, shorts, restores, copies, wholes] = &mut all;
    for _ in 0..2 {
        let site = federation.invite()?;
        timed(joins, federation.join(site)).await?;
        timed(copies, federation.until_history_is_copied(site, Duration::from_secs(3600))).await?;
    }
    federation.settle().await?;

    let (cli, id) = (federation.cli.clone(), federation.id.to_string());
    let keys = federation.sites[2].data_dir().display().to_string();
    let create = ["--context", "s3", "backup", "create", "--out"];
    for run in 0..RUNS {
        let (file, to) = (cli.text(&format!("short-{run}")), cli.text(&format!("restored-{run}")));
        timed(shorts, async { cli.run(&[&create[..], &[&file, "--short"]].concat()) }).await?;

        let restore = ["backup", "restore", &file, "--found", "--federation", &id];
        let restore = [&restore[..], &["--ca-dir", &keys, "--data-dir", &to]].concat();
        timed(restores, async { cli.run(&restore) }).await?;
    }

    // This also verifies the history that the site has copied.
    let file = cli.text("whole");
    let whole = timed(wholes, async { cli.json(&[&create[..], &[&file]].concat()) }).await?;
    ensure!(whole["records"].as_u64() > Some(records), "the backup lacks records: {whole}");

    for _ in 0..RUNS {
        federation.sites[2].terminate()?;
        timed(starts, federation.start(2)).await?;
    }
    Ok(all.map(median))
}

async fn timed<T>(seconds: &mut Vec<f64>, step: impl Future<Output = Result<T>>) -> Result<T> {
    let began = Instant::now();
    let result = step.await;
    seconds.push(began.elapsed().as_secs_f64());
    result
}
