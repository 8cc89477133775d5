//! A demo on real clusters: two sites with Kubernetes and a third that votes. A person uploads a
//! file to MediaWiki, cuts its site off, and finds the file at the other site. A second
//! Fachverfahren never runs twice, and a customer orders a database.

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use clap::Args;
use tokio::sync::mpsc;
use verbund_sites::applications::{Application, Case, LocalWiki, Stage, Trial, WIKI_LOGIN};
use verbund_sites::failover::Loss;
use verbund_sites::operator::step;
use verbund_sites::{Federation, Mode, Writing};

use crate::setup::deploy_sample;

/// Name of the Fachverfahren without data.
const NAME: &str = "melderegister";
const WIKI: Application = Application::Mediawiki;

/// A federation with real Kubernetes clusters on this machine. Needs root.
#[derive(Args)]
pub struct Options {
    /// Directory for the sites' data and logs. Its path must be short.
    #[arg(long, env = "VERBUND_DEMO_KUBERNETES_DIR", default_value = "/var/lib/verbund-demo")]
    directory: PathBuf,
    /// Local port for the wiki.
    #[arg(long, default_value_t = 18_080)]
    port: u16,
    /// Runs the whole demo once, including the upload and the loss of the site, and ends.
    #[arg(long, env = "VERBUND_DEMO_EXIT", value_parser = clap::builder::BoolishValueParser::new(), num_args = 0..=1,
        require_equals = true, default_value = "false", default_missing_value = "true")]
    once: bool,
}

pub async fn run(options: &Options) -> Result<()> {
    println!("Getting the programs. The first time, this takes several minutes.");
    WIKI.fetch()?;

    println!(
        "1. Two sites start, each with a Kubernetes cluster of its own, and a third that votes"
    );
    println!(
        "   The demo uses the quick timings: a silent site is lost after 2 s. A federation for real use waits 9 s."
    );
    let mut stage = tokio::select! {
        stage = Stage::start(&options.directory, false, None) => stage?,
        _ = tokio::signal::ctrl_c() => return Ok(()),
    };

    let ended = tokio::select! {
        ended = show(&mut stage, options) => ended,
        _ = tokio::signal::ctrl_c() => Ok(()),
    };
    if ended.is_err() {
        print!("{}", stage.workload(WIKI).diagnosis().await);
    }
    println!("\nstopping everything that was started here");
    stage.federation.testbed.stop().await?;
    ended
}

async fn show(stage: &mut Stage, options: &Options) -> Result<()> {
    println!(
        "2. A Fachverfahren that may never run twice is applied, with a fallback at least 200 km away"
    );
    deploy_sample(&mut stage.federation, NAME, Mode::Exclusive("guard")).await?;

    println!(
        "3. MediaWiki is applied. The other site copies its database, its uploads and its certificate"
    );
    let mut trial = stage.deploy(WIKI, Case::Failovers).await?;
    let wiki = LocalWiki::start(&trial, options.port)?;
    trial.workload.settled().await?;
    print!("{}", trial.workload.run(&["get", "placements"])?);

    println!("4. The customer Kiel orders PostgreSQL from the catalogue, and logs in");
    let pause = trial.client.pause().await;
    let _delivery = trial.workload.order_database().await?;
    if options.once {
        trial.workload.renew_database_password().await?;
    }
    drop(pause);

    suggest(&trial.workload)?;
    let (user, password) = WIKI_LOGIN;
    println!(
        "Open {}/index.php?title=Special:Upload, log in as {user} with the password {password}, and upload a file.",
        wiki.url
    );
    println!("This local port leads to the site that the name {} leads to.", WIKI.host());
    if options.once {
        wiki.upload()?;
    }

    let (mut keys, mut told) = ((!options.once).then(keys), BTreeSet::new());
    loop {
        wait_for_enter(&trial, keys.as_mut(), "cut the wiki's site off").await?;
        println!(
            "Files are copied every few seconds, so the demo first waits for your upload. It also uploads two files a second."
        );
        let roles = trial.ready().await?;

        let [old, new] =
            [roles.active, roles.standby].map(|member| trial.workload.name(member).to_owned());
        println!("{old} is cut off from all other sites");
        let outcome = trial.fail_over(roles, Loss::LinkCut).await?;
        println!("The wiki runs at {new}, with every row and every older file: {outcome}.");
        tell(&trial.workload.sink.writings(), &mut told);
        println!("Reload the page: your file is there.");
        if options.once {
            step("the uploaded file is there", async || wiki.expect_upload()).await?;
        }

        wait_for_enter(&trial, keys.as_mut(), &format!("bring {old} back")).await?;
        trial.workload.repair().await?;
        trial.workload.settled().await?;
        Federation::settled(&mut trial.workload, NAME).await?;
        print!("{old} is the standby.\n$ verbund status\n{}", trial.workload.status()?);
        if options.once {
            return Ok(());
        }
    }
}

/// Returns a message for each press of Enter. A thread reads them, because tokio's own would delay
/// the end of the program.
fn keys() -> mpsc::UnboundedReceiver<()> {
    let (sender, receiver) = mpsc::unbounded_channel();
    std::thread::spawn(move || std::io::stdin().lines().try_for_each(|_| sender.send(())));
    receiver
}

/// Waits for Enter, and uploads nothing meanwhile. Without `keys`, it returns at once.
async fn wait_for_enter(
    trial: &Trial<'_>,
    keys: Option<&mut mpsc::UnboundedReceiver<()>>,
    action: &str,
) -> Result<()> {
    let Some(keys) = keys else { return Ok(()) };
    let _pause = trial.client.pause().await;
    while keys.try_recv().is_ok() {}

    println!("\nPress Enter to {action}. Ctrl-C stops everything.");
    keys.recv()
        .await
        .context("standard input has ended; without a terminal, run: make demo-kubernetes ONCE=1")
}

/// Prints commands to try.
fn suggest(federation: &Federation) -> Result<()> {
    println!(
        "\nAll of them run. In another terminal, as root:\n{}",
        federation.access()?.trim_end()
    );
    for (command, purpose) in [
        (format!("verbund --context sued why {NAME}"), "why it runs there"),
        (format!("verbund --context mitte drill {NAME}"), "practise its failover, with a report"),
        (format!("verbund --context operator describe standby {WIKI}"), "what the other site has"),
        (
            format!("verbund --context operator describe files {WIKI}"),
            "the age of the copy, and kept files",
        ),
        (
            "verbund --context kiel describe order melde-db".to_owned(),
            "access data, costs and availability",
        ),
        ("testbed cut-off nord".to_owned(), "cut a site off by hand; `testbed heal` mends it"),
        ("kubectl-mitte get pods -A".to_owned(), "what runs in a cluster"),
    ] {
        println!("  {command:<55} # {purpose}");
    }
    println!();
    Ok(())
}

/// Prints when the containers of the Fachverfahren began and ceased to write.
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
