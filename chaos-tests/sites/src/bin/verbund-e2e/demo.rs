//! A demo on real clusters: two sites with Kubernetes and a third that votes, two Fachverfahren
//! with a fallback, and the commands to lose their site. One of them has a database, and a customer
//! orders another. Shows where they run and whether rows are missing, until Ctrl-C.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Result;
use clap::Args;
use verbund_kit::Process;
use verbund_sites::data::{self, Case, Trial};
use verbund_sites::{Federation, Guards, Mode, Plan, Writing};

use crate::setup::deploy_sample;

/// Name of the Fachverfahren without a database.
const NAME: &str = "melderegister";
/// Pause between two updates of the output.
const LOOK: Duration = Duration::from_millis(100);
/// Shortest time without an answer that the output shows.
const PAUSE: Duration = Duration::from_secs(1);

/// A federation with real Kubernetes clusters on this machine. Needs root.
#[derive(Args)]
pub struct Options {
    /// Directory for the sites' data and logs. Its path must be short.
    #[arg(long, env = "VERBUND_DEMO_KUBERNETES_DIR", default_value = "/var/lib/verbund-demo")]
    directory: PathBuf,
    /// Runs the whole demo once, including the loss of the site, and ends.
    #[arg(long, env = "VERBUND_DEMO_EXIT", value_parser = clap::builder::BoolishValueParser::new(), num_args = 0..=1,
        require_equals = true, default_value = "false", default_missing_value = "true")]
    once: bool,
}

pub async fn run(options: &Options) -> Result<()> {
    let (mut trial, _delivery) = tokio::select! {
        trial = start(options) => trial?,
        _ = tokio::signal::ctrl_c() => return Ok(()),
    };
    next(&trial.federation)?;
    let shown = async { if options.once { lose(&mut trial).await } else { follow(&trial).await } };
    let ended = tokio::select! {
        ended = shown => ended,
        _ = tokio::signal::ctrl_c() => Ok(()),
    };
    println!("\nstopping everything that was started here");
    trial.federation.testbed.stop().await?;
    ended
}

async fn start(options: &Options) -> Result<(Trial, Process)> {
    println!(
        "1. Two sites start, each with a Kubernetes cluster of its own, and a third that votes"
    );
    println!(
        "   The demo uses the quick timings: a silent site is lost after 2 s. A federation for real use waits 9 s."
    );
    let federation = Federation::up(&options.directory, &Plan::of(3, Guards::Real)).await?;
    let mut trial = Trial::prepare(federation).await?;

    println!(
        "2. A Fachverfahren that may never run twice is applied, with a fallback at least 200 km away"
    );
    deploy_sample(&mut trial.federation, NAME, Mode::Exclusive("guard")).await?;

    println!(
        "3. A second one has a PostgreSQL database, which the other site copies; this takes about two minutes"
    );
    trial.deploy().await?;
    print!("{}{}", trial.run(&["get", "placements"])?, trial.run(&["get", "replications"])?);

    println!("4. The customer Kiel orders PostgreSQL from the catalogue, and logs in");
    let delivery = trial.order_database().await?;
    Ok((trial, delivery))
}

/// Prints commands to try.
fn next(federation: &Federation) -> Result<()> {
    println!(
        "\nAll of them run. In another terminal, as root:\n{}",
        federation.access()?.trim_end()
    );
    println!("  verbund --context sued why {NAME}              # why it runs there");
    println!(
        "  verbund --context mitte drill {NAME}           # practise its failover, with a report"
    );
    println!(
        "  verbund --context sued get replications                # whether the standby has every row"
    );
    println!(
        "  verbund --context kiel describe order melde-db         # access data, costs and availability"
    );

    for site in federation.kit.sites.iter().filter(|site| !site.clusters.is_empty()) {
        let name = &site.name;
        println!(
            "  testbed cut-off {name:<6} # cut {name} off from all others; the output below shows the effect"
        );
    }
    println!("  testbed heal              # mend it");
    println!("  kubectl-mitte get pods -A");
    println!("Ctrl-C stops everything.\n");

    println!(
        "{NAME} writes to a sink that accepts everybody. A client sends {} ten rows a second.",
        data::NAME
    );
    Ok(())
}

/// Prints when containers start and stop writing, and when the database answers again after a
/// pause.
async fn follow(trial: &Trial) -> Result<()> {
    let (mut told, mut last) = (BTreeSet::new(), trial.client.rows().len().saturating_sub(1));
    loop {
        tell(&trial.federation.sink.writings(), &mut told);

        let rows = trial.client.rows();
        for pair in rows[last..].windows(2) {
            let gap = pair[1].answered - pair[0].answered;
            if gap > PAUSE || pair[0].member != pair[1].member {
                let (at, site) = (
                    trial.federation.sink.now().as_secs_f64(),
                    trial.federation.name(pair[1].member),
                );
                println!(
                    "  {at:>7.1} s  {}: {site} answers after {:.1} s without an answer",
                    data::NAME,
                    gap.as_secs_f64()
                );
                let missing = trial.missing(pair[1].member).await?.len();
                println!(
                    "             its database lacks {missing} of {} acknowledged rows",
                    rows.len()
                );
            }
        }

        last = rows.len().saturating_sub(1);
        tokio::time::sleep(LOOK).await;
    }
}

/// Cuts off the site of each Fachverfahren in turn, and waits until it runs at the other site.
async fn lose(trial: &mut Trial) -> Result<()> {
    println!("\nThe site of {} is cut off from all others, and then returns", data::NAME);
    let outcome = Case::LinkCut.run(trial).await?;
    let gap = outcome.gap.unwrap_or_default().as_secs_f64();
    println!(
        "The other site answered after {gap:.1} s. Both sites have all {} acknowledged rows.\n",
        outcome.found
    );

    let federation = &mut trial.federation;
    let victim = federation.settled(NAME).await?;
    let (name, begin) = (federation.name(victim).to_owned(), federation.sink.now());
    println!("{name} is cut off from all others");
    federation.testbed.cut_off(&name)?;
    let to = federation.cluster_name(federation.fallback_of(victim)?)?;
    let first = federation.first_write(NAME, &to, begin).await?;
    let mut told = BTreeSet::new();
    tell(&federation.sink.writings(), &mut told);
    println!("{NAME} runs on {to} after {:.1} s", (first - begin).as_secs_f64());
    print!("{}", federation.cli().run(&["--context", "sued", "get", "placements", NAME])?);
    Ok(())
}

fn tell(writings: &[Writing], told: &mut BTreeSet<(usize, bool)>) {
    for (number, writing) in writings.iter().enumerate() {
        let Writing { cluster, epoch, first, .. } = writing;
        if told.insert((number, false)) {
            println!("  {:>7.1} s  {NAME}: {cluster}, epoch {epoch}: writes", first.as_secs_f64());
        }
        if let Some(ended) = writing.ended
            && told.insert((number, true))
        {
            println!(
                "  {:>7.1} s  {NAME}: {cluster}, epoch {epoch}: has ended",
                ended.as_secs_f64()
            );
        }
    }
}
