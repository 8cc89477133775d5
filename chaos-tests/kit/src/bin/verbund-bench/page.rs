//! Measures the pages of `verbund ui` and of a portal in a large federation: their time, the memory of
//! both processes, and the bytes of the first visit. The portal's identity provider is a stand-in.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use verbund_kit::bench::{Goal, Row, median, number, percentile, render};
use verbund_kit::identity_provider::IdentityProvider;
use verbund_kit::market::Market;
use verbund_kit::portal::{BUYERS, USER};
use verbund_kit::web::Visitor;
use verbund_kit::{Federation, Operator, Placements, Portal, Settings, Ui, Workload};
use verbund_model::resource::Mode;

/// How long it may take until all workloads run.
const SETTLE: Duration = Duration::from_mins(10);
/// Goal for a page, in milliseconds. People perceive faster pages as instant.
const AT_ONCE: f64 = 50.0;
/// Goal for the first visit, in kilobytes.
const FIRST_VISIT: f64 = 100.0;
/// Goal for the first look at the audit log, in milliseconds.
const NEWEST_ENTRIES: f64 = 1_000.0;
/// Goal for the resident memory of each process, in MiB.
const MEMORY: f64 = 150.0;

const FONTS: [&str; 2] = ["/regular.ttf", "/bold.ttf"];
const VERIFIED: &str = "Verified up to";
const OPERATORS: [&str; 19] = [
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
    "/people",
    "/people/o1",
    "/evidence",
    "/exclusion",
    "/resources",
    "/resources/workloads",
    "/resources/orders",
    "/resources/placements?q=w-0500",
    "/offer",
];
const CUSTOMERS: [&str; 8] = [
    "/",
    "/catalogue",
    "/catalogue?q=dienst+0099",
    "/catalogue/postgresql",
    "/orders",
    "/orders?q=order-099",
    "/orders/melde-db",
    "/statements",
];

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
    /// People who are signed in at the portal.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u16).range(1..=1_000))]
    sessions: u16,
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

    let Options { workloads, clusters, entries, orders, .. } = options;
    let case =
        format!("{workloads} workloads on {clusters} clusters, {entries} entries, {orders} orders");
    let mut results = Results {
        case,
        times: options.times,
        rows: Vec::new(),
        lines: Vec::new(),
        figures: Vec::new(),
    };
    own_page(&federation, &mut results).await?;
    portal(&Market(&federation), options.sessions, &mut results)?;

    let Results { case, rows, lines, figures, .. } = results;
    println!(
        "{}",
        render(
            &format!("{case}, in milliseconds"),
            &["page", "first", "median", "p95", "< 50"],
            &lines
        )
    );
    println!("{}", render("further figures", &["", "measured", "goal", ""], &figures));
    Ok(rows)
}

struct Results {
    case: String,
    times: u16,
    rows: Vec<Row>,
    /// The table of the pages, and that of all other figures.
    lines: Vec<Vec<String>>,
    figures: Vec<Vec<String>>,
}

impl Results {
    /// Measures a page. The visitors take turns, and each of them opens it.
    fn page(&mut self, prefix: &str, path: &str, visitors: &mut [Visitor]) -> Result<()> {
        let turns = 0..visitors.len().max(self.times.into());
        let took = turns
            .map(|turn| time(&mut visitors[turn % visitors.len()], path))
            .collect::<Result<Vec<_>>>()?;

        let (name, first, middle) =
            (format!("{prefix}{path}"), took.first().copied(), median(took.clone()));
        let row = Row::new(
            &name,
            &self.case,
            "ms",
            (percentile(took, 0.95), None),
            Some(Goal::Below(AT_ONCE)),
        );
        self.lines.push(vec![
            name,
            number(first),
            number(middle),
            number(row.ours),
            row.verdict().1.to_owned(),
        ]);
        self.rows.push(row);
        Ok(())
    }

    fn figure(&mut self, name: &str, unit: &str, value: f64, goal: Option<f64>) {
        let row = Row::new(name, &self.case, unit, (Some(value), None), goal.map(Goal::Below));
        self.figures.push(vec![
            format!("{name}, in {unit}"),
            number(row.ours),
            number(goal),
            row.verdict().1.to_owned(),
        ]);
        self.rows.push(row);
    }

    fn memory(&mut self, name: &str, pid: u32, goal: Option<f64>) -> Result<()> {
        let resident = verbund_kit::usage_of(pid)?.resident as f64 / f64::from(1 << 20);
        self.figure(name, "MiB", resident, goal);
        Ok(())
    }
}

/// Returns the milliseconds until a page has arrived.
fn time(visitor: &mut Visitor, path: &str) -> Result<f64> {
    let began = Instant::now();
    let page = visitor.go(path)?;
    let took = began.elapsed().as_secs_f64() * 1_000.0;

    ensure!(page.answer.status() == 200, "{path}: {}", page.text());
    Ok(took)
}

async fn own_page(federation: &Federation, results: &mut Results) -> Result<()> {
    let ui = Ui::start(&federation.cli, "s1").await?;
    let visitors = &mut [Visitor::of(&ui)?];
    visitors[0].until("/workloads", &["w-0001"])?;

    let mut bytes = |all: &[&str]| -> Result<f64> {
        let sizes = all.iter().map(|path| {
            Ok(visitors[0].go(path)?.answer.header("content-length").parse::<f64>()?)
        });
        Ok(sizes.sum::<Result<f64>>()? / 1_000.0)
    };
    results.figure(
        "first visit",
        "kB",
        bytes(&["/", "/style.css", "/page.js", "/icon.svg"])?,
        Some(FIRST_VISIT),
    );
    results.figure("fonts, which the page does not wait for", "kB", bytes(&FONTS)?, None);

    let cluster = &federation.sites[0].clusters.first().context("a cluster")?.name;
    for path in OPERATORS.into_iter().chain([&*format!("/clusters/{cluster}")]).chain(CUSTOMERS) {
        results.page("", path, visitors)?;
    }
    results.memory("resident memory of verbund ui", ui.pid(), Some(MEMORY))?;

    results.figure(
        "newest audit entries",
        "ms",
        time(&mut visitors[0], "/record")?,
        Some(NEWEST_ENTRIES),
    );
    verbund_kit::until_blocking("the verified audit log", SETTLE, || {
        visitors[0].go("/record")?.says(&[VERIFIED]).map(drop)
    })?;
    results.page("", "/record", visitors)?;
    results.memory("resident memory with the audit log", ui.pid(), None)
}

fn portal(market: &Market<'_>, sessions: u16, results: &mut Results) -> Result<()> {
    let provider = IdentityProvider::start()?;
    market.add_portal_user()?;
    let portal = market.start_portal(&Portal::config(&provider.issuer, USER)?)?;

    let people = (0..sessions)
        .map(|number| portal.sign_in(0, &provider, &format!("person-{number}"), BUYERS));
    let mut people = people.collect::<Result<Vec<_>>>()?;
    for path in CUSTOMERS.into_iter().chain(["/catalogue/postgresql/order?plan=s"]) {
        results.page("portal: ", path, &mut people)?;
    }
    results.memory(
        &format!("resident memory of a portal with {sessions} sessions"),
        portal.process.id().pid,
        Some(MEMORY),
    )
}
