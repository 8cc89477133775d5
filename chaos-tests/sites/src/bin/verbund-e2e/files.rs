//! Tests on real clusters that the recipe for files of release 0.3 still works: a failover, the
//! return of the old site, and the way back.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use futures::future::try_join_all;
use verbund_sites::operator::{self, step};
use verbund_sites::{Federation, Guards, Plan, rsync_and_stunnel};
use verbund_testbed::{Image, Site};

use crate::setup::Location;

const WORKLOAD: &str = "akten";
const DOCUMENT: &str = include_str!("../../../recipe/akten.yaml");
const MANIFESTS: &str = include_str!("../../../recipe/rsync.yaml");
const IMAGE: &str = "verbund.de/testbed/files:1";
/// Stands in for the application. It writes a file a second after it is told to stop.
const APPLICATION: &str =
    "trap 'sleep 1; echo $VERBUND_CLUSTER > /files/stopped; exit' TERM; sleep 86400 & wait";

/// Tests that files follow a workload to its standby, with the rsync recipe of release 0.3.
/// Needs root.
#[derive(Args)]
pub struct Options {
    /// Directory that `.ci/install/files` prints.
    programs: PathBuf,
    #[command(flatten)]
    location: Location,
    /// Keeps the federation running until Ctrl-C, and prints how to reach it.
    #[arg(long)]
    keep: bool,
}

pub async fn run(options: &Options) -> Result<()> {
    let image = Image::with_files(IMAGE, rsync_and_stunnel(&options.programs)?)?;
    let image = image.and_busybox()?.runs(["sh", "-c", APPLICATION]);

    let (directory, _temporary) = options.location.create()?;
    println!("starting two clusters and three daemons in {} ...", directory.display());
    let mut federation = Federation::up(&directory, &Plan::of(3, Guards::LeftOut)).await?;
    prepare(&federation, &image).await?;

    let ended = steps(&mut federation).await;
    if options.keep {
        println!(
            "{ended:?}\n\nThe federation keeps running until Ctrl-C:\n{}",
            federation.access()?
        );
        std::future::pending::<()>().await;
    }
    federation.testbed.stop().await?;
    ended
}

/// Gives the clusters volumes, Services and the image, and creates the operator's context.
async fn prepare(federation: &Federation, image: &Image) -> Result<()> {
    try_join_all(federation.testbed.started().iter().map(async |site| {
        site.offer_volumes(1, 4).await?;
        site.load(image).await?;
        site.start_services().await
    }))
    .await?;
    operator::add_context(federation)
}

/// Replaces each example in a text. Fails if the text lacks one.
fn replaced(text: &str, examples: &[(&str, &str)]) -> Result<String> {
    let mut text = text.to_owned();
    for &(example, here) in examples {
        ensure!(text.contains(example), "the recipe lacks {example}");
        text = text.replace(example, here);
    }
    Ok(text)
}

/// Applies the recipe with the names of the testbed, and with a copy every 5 s.
fn deploy(federation: &Federation) -> Result<()> {
    let workload = replaced(DOCUMENT, &[("dataport", federation.organisation())])?;
    let mitte = federation.cluster(0)?.address().to_string();
    let nord = federation.cluster(1)?.address().to_string();
    let examples = [
        ("registry.example/akten:1", IMAGE),
        ("registry.example/rsync:1", IMAGE),
        ("mitte.example", mitte.as_str()),
        ("nord.example", nord.as_str()),
        ("sleep 60", "sleep 5"),
    ];
    let manifests = replaced(MANIFESTS, &examples)?;

    let write = |name: &str, text: &str| {
        let path = federation.cli().path(name);
        fs::write(&path, text).map(|()| path.display().to_string())
    };
    let document = write("akten.yaml", &workload)?;
    write("rsync.yaml", &manifests)?;
    let key = format!("psk={}", write("psk", &format!("akten:{:032x}\n", rand::random::<u128>()))?);

    federation.run(&["apply", "-f", &document])?;
    federation
        .run(&["secret", "set", "copy-key", "--workload", WORKLOAD, "--from-file", &key, "--yes"])
        .map(drop)
}

async fn steps(federation: &mut Federation) -> Result<()> {
    deploy(federation)?;
    let first = step("the application starts", async || {
        let placed = federation.placed(WORKLOAD)?;
        federation.kit.site_of(placed.serving().with_context(|| format!("{placed:?}"))?)
    })
    .await?;
    ensure!(
        first == 0,
        "the workload must start at the first site, because the operator may confirm a stop only there"
    );
    let (old, new) = (federation.cluster(first)?.clone(), federation.cluster(1 - first)?.clone());
    shell(
        &old,
        "web",
        "mkdir sub; echo 1 > sub/a; echo 1 > gone; head -c 50000000 /dev/urandom > large",
    )
    .await?;
    let sum = shell(&old, "web", "sha256sum large").await?;
    let copied = format!("{sum}1\n1\n");
    shows(
        "the standby receives the files",
        &new,
        "receiver",
        "sha256sum large; cat sub/a gone",
        &copied,
    )
    .await?;

    // Without its agent, the old copy continues to run and to send. So the confirmation is wrong,
    // which is the worst case.
    let (cluster, epoch) =
        (federation.cluster_name(first)?, federation.placed(WORKLOAD)?.epoch.to_string());
    federation.kill_agent(first)?;
    federation.testbed.cut_off(old.name())?;
    shell(&old, "web", "echo late > late").await?;
    step("the failover is accepted", async || {
        ensure!(
            federation.run(&["get", "incidents", "--open"])?.contains(WORKLOAD),
            "no incident is open"
        );
        federation.run(&["failover", WORKLOAD, "--no-wait", "--yes"])
    })
    .await?;
    federation.run(&[
        "cluster",
        "confirm-stopped",
        WORKLOAD,
        "--cluster",
        &cluster,
        "--epoch",
        &epoch,
        "--yes",
    ])?;
    shows(
        "the application finds its files",
        &new,
        "web",
        "sha256sum large; cat sub/a gone",
        &copied,
    )
    .await?;
    control(&new).await?;
    let receivers = new
        .kubectl(&["get", "pods", "--namespace", WORKLOAD, "-l", "app=receiver", "-o", "name"])
        .await?;
    ensure!(receivers.is_empty(), "the application runs beside {receivers}");
    shell(&new, "web", "echo 2 > sub/a; rm gone").await?;

    federation.testbed.heal()?;
    let attempts = async || {
        let log = old
            .kubectl(&["logs", "deployment/web", "--namespace", WORKLOAD, "-c", "sender"])
            .await?;
        anyhow::Ok(log.matches("rsync error").count())
    };
    let before = attempts().await?;
    step("the old copy fails to send twice", async || {
        ensure!(attempts().await? >= before + 2, "its log has no new errors");
        Ok(())
    })
    .await?;
    let (files, newer) = ("cat sub/a; ls | grep -v stopped", "2\nlarge\nsub\n");
    shows("the newer files are unchanged", &new, "web", files, newer).await?;

    federation.revive(first)?;
    shows("the old site receives the newer files", &old, "receiver", files, newer).await?;
    shows(
        "it keeps the file that it never sent",
        &old,
        "receiver",
        "cat .copy/replaced/*/late",
        "late\n",
    )
    .await?;

    step("the standby is ready", async || federation.run(&["describe", "standby", WORKLOAD]))
        .await?;
    federation.run(&["move", WORKLOAD, "--back", "--no-wait", "--yes"])?;
    let last = format!("2\n{}\n", federation.cluster_name(1 - first)?);
    shows("the move back brings the last write", &old, "web", "cat sub/a stopped", &last).await?;
    shell(&old, "web", "echo 3 > sub/a").await?;
    shows("the standby receives files again", &new, "receiver", "cat sub/a", "3\n").await
}

/// Control: the old site wrote the file `late` after the cut, so the check must fail for it.
async fn control(new: &Site) -> Result<()> {
    let checked = prints(new, "web", "cat late 2>/dev/null || true", "late\n").await;
    let error = checked.err().context("VOID: the standby has a file from after the cut")?;
    let error = format!("{error:#}");
    ensure!(error.contains(r#"prints "" at"#), "the control failed for another reason: {error}");
    println!("control: a file from after the cut is reported as missing");
    Ok(())
}

/// Runs a script in the volume, in the container that has the name of its Deployment.
async fn shell(site: &Site, name: &str, script: &str) -> Result<String> {
    let (deployment, script) =
        (format!("deployment/{name}"), format!("set -e; cd /files; {script}"));
    site.kubectl(&[
        "exec",
        &deployment,
        "--namespace",
        WORKLOAD,
        "-c",
        name,
        "--",
        "sh",
        "-c",
        &script,
    ])
    .await
}

/// Waits until a script prints `wanted`.
async fn shows(what: &str, site: &Site, name: &str, script: &str, wanted: &str) -> Result<()> {
    step(what, async || prints(site, name, script, wanted).await).await
}

/// Fails unless a script prints `wanted`.
async fn prints(site: &Site, name: &str, script: &str, wanted: &str) -> Result<()> {
    let found = shell(site, name, script).await?;
    ensure!(found == wanted, "{script} prints {found:?} at {}, not {wanted:?}", site.name());
    Ok(())
}
