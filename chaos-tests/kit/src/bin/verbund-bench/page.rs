//! Measures how long the pages of `verbund ui` take in a large federation, and how many bytes the
//! first visit loads.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use verbund_kit::bench::{Goal, Row, median, number, percentile, render};
use verbund_kit::market::Market;
use verbund_kit::{Federation, Operator, Placements, Settings, Ui, Workload};
use verbund_model::resource::Mode;

/// How long it may take until all workloads run.
const SETTLE: Duration = Duration::from_mins(10);
/// Goal for a page, in milliseconds. People perceive faster pages as instant.
const AT_ONCE: f64 = 50.0;
/// Goal for the first visit, in kilobytes.
const FIRST_VISIT: f64 = 100.0;

/// Measures each page of `verbund ui` many times.
#[derive(Debug, Args)]
pub struct Options {
    /// Clusters, over three sites.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u16).range(3..=500))]
    clusters: u16,
    /// Workloads.
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    workloads: u16,
    /// Entries in the catalogue.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(2..=99_999))]
    entries: u32,
    /// Active orders.
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(..50_000))]
    orders: u32,
    /// Number of requests for each page.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..))]
    times: u16,
}

pub async fn measure(options: &Options, directory: &Path) -> Result<Vec<Row>> {
    let mut federation = Federation::found(Settings::default(), Some(directory)).await?;
    federation.grow(3).await?;
    federation.simulate_many(options.clusters.into()).await?;

    let operator = Operator::new(&federation, "ops", 0).await?;
    let one = |number| Workload::new(&format!("w-{number:04}"), Mode::Parallel { copies: 1 });
    let all = (1..=options.workloads).map(one).collect::<Result<Vec<_>>>()?;
    operator.apply(&federation, 0, &all).await?;
    let mut placements = Placements::follow(&federation, 0, &operator.author).await?;
    let everywhere = |now: &verbund_kit::placements::All| {
        let ready = now.values().filter(|placed| placed.ready().next().is_some()).count();
        ensure!(ready == all.len(), "{ready} of {} workloads are ready", all.len());
        Ok(())
    };
    placements.until("every workload being ready", SETTLE, everywhere).await?;
    Market(&federation).crowd(options.entries, options.orders).await?;

    let ui = Ui::start(&federation.cli, "s1").await?;
    let known = ui.let_in().await?;
    let whole = |text: &str| text.contains("w-0001");
    verbund_kit::until_async("the workloads on the page", SETTLE, || async {
        let page = ui.raw("GET /workloads", &known).await?;
        ensure!(whole(&page), "no workload yet");
        Ok(())
    })
    .await?;
    ask(options, &federation, &ui, &known).await
}

async fn ask(options: &Options, federation: &Federation, ui: &Ui, known: &str) -> Result<Vec<Row>> {
    let cluster = federation.sites[0].clusters.first().context("a cluster")?.name.clone();
    let pages = [
        "/",
        "/workloads",
        "/workloads?q=w-09",
        "/workloads?state=ready&site=s1",
        "/search?q=w-09",
        "/todo",
        "/workloads/w-0500",
        "/workloads/w-0500/drill",
        "/workloads/w-0500/move?how=drill",
        "/sites",
        "/sites/s1",
        &format!("/clusters/{cluster}"),
        "/people",
        "/people/o1",
        "/evidence",
        "/catalogue",
        "/catalogue?q=dienst+0099",
        "/catalogue/postgresql",
        "/orders",
        "/orders?q=order-099",
        "/orders/melde-db",
        "/statements",
        "/exclusion",
        "/resources",
        "/resources/workloads",
        "/resources/orders",
        "/resources/placements?q=w-0500",
        "/record",
    ];

    let Options { workloads, clusters, entries, orders, .. } = options;
    let case =
        format!("{workloads} workloads on {clusters} clusters, {entries} entries, {orders} orders");
    let (mut rows, mut lines, mut first_visit) = (Vec::new(), Vec::new(), 0);
    for asset in ["/", "/style.css", "/page.js", "/icon.svg"] {
        first_visit += ui.raw(&format!("GET {asset}"), known).await?.len();
    }

    let mut memory = Vec::new();
    let mut measure_memory = |name: &str| {
        let resident = verbund_kit::usage_of(ui.pid())?.resident as f64 / f64::from(1 << 20);
        memory.push(Row::new(name, &case, "MiB", (Some(resident), None), None));
        anyhow::Ok(format!("{name}: {resident:.0} MiB\n"))
    };

    let mut said = String::new();
    for page in pages {
        if page == "/record" {
            said += &measure_memory("resident memory of verbund ui")?;
        }
        let mut took = Vec::new();
        for _ in 0..options.times {
            let began = Instant::now();
            let answer = ui.raw(&format!("GET {page}"), known).await?;
            took.push(began.elapsed().as_secs_f64() * 1_000.0);
            ensure!(
                answer.starts_with("HTTP/1.1 200"),
                "{page}: {}",
                answer.lines().next().unwrap_or_default()
            );
        }
        let (first, middle) = (took.first().copied(), median(took.clone()));
        let row =
            Row::new(page, &case, "ms", (percentile(took, 0.95), None), Some(Goal::Below(AT_ONCE)));
        lines.push(vec![
            page.to_owned(),
            number(first),
            number(middle),
            number(row.ours),
            row.verdict().1.to_owned(),
        ]);
        rows.push(row);
    }

    let size = first_visit as f64 / 1_000.0;
    let row =
        Row::new("first visit", &case, "kB", (Some(size), None), Some(Goal::Below(FIRST_VISIT)));
    println!(
        "{}",
        render(
            &format!("{case}, in milliseconds"),
            &["page", "first", "median", "p95", "< 50"],
            &lines
        )
    );
    println!("first visit: {size:.0} kB, {}", row.verdict().1);
    rows.push(row);
    print!("{said}{}", measure_memory("resident memory with the audit log")?);
    rows.extend(memory);
    Ok(rows)
}
