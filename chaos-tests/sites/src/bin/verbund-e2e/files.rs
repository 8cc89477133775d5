//! Tests the manual's recipe for files on real clusters: a failover, the return of the old site,
//! and the way back.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use futures::future::try_join_all;
use verbund_sites::operator::{self, OPERATOR};
use verbund_sites::{Federation, Guards, Plan};
use verbund_testbed::{Image, ImageFile, Site};

use crate::setup::Location;

const WORKLOAD: &str = "akten";
const IMAGE: &str = "verbund.de/testbed/files:1";
/// Stands in for the application. It writes a file a second after it is told to stop.
const APPLICATION: &str =
    "trap 'sleep 1; echo $VERBUND_CLUSTER > /files/stopped; exit' TERM; sleep 86400 & wait";

/// Tests that files follow a workload to its standby, with the manifests of the manual. Needs root.
#[derive(Args)]
pub struct Options {
    /// Directory that `.ci/files` prints.
    programs: PathBuf,
    /// Page with the recipe.
    #[arg(long, default_value = "deploy/docs/en/other-data.md")]
    manual: PathBuf,
    /// Manifests that the recipe names.
    #[arg(long, default_value = "deploy/examples/rsync.yaml")]
    manifests: PathBuf,
    #[command(flatten)]
    location: Location,
    /// Keeps the federation running until Ctrl-C, and prints how to reach it.
    #[arg(long)]
    keep: bool,
}

/// The two files that the manual tells a user to write.
struct Recipe {
    workload: String,
    manifests: String,
}

impl Recipe {
    fn read(options: &Options) -> Result<Self> {
        let read = |path: &Path| {
            fs::read_to_string(path).with_context(|| format!("reading {}", path.display()))
        };
        let page = read(&options.manual)?;

        let blocks = page.split("```yaml\n").skip(1).filter_map(|rest| rest.split("```").next());
        let blocks: Vec<&str> = blocks.collect();
        ensure!(blocks.len() == 1, "the workload must be the only block of YAML on the page");
        Ok(Self { workload: blocks[0].to_owned(), manifests: read(&options.manifests)? })
    }
}

pub async fn run(options: &Options) -> Result<()> {
    let recipe = Recipe::read(options)?;
    let image = image(&options.programs)?;

    let (directory, _temporary) = options.location.create()?;
    println!("starting two clusters and three daemons in {} ...", directory.display());
    let mut federation = Federation::up(&directory, &Plan::of(3, Guards::LeftOut)).await?;
    prepare(&federation, &image).await?;

    let ended = steps(&mut federation, &recipe).await;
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

fn image(programs: &Path) -> Result<Image> {
    let mut files =
        ImageFile::unpacked_program(programs, &programs.join("usr/bin/rsync"), "/usr/bin/rsync")?;
    files.extend(ImageFile::unpacked_program(
        programs,
        &programs.join("usr/bin/stunnel4"),
        "/usr/bin/stunnel",
    )?);
    // The C library loads this one only when a thread ends, so ldd does not list it.
    let unwinder = format!("/lib/{}-linux-gnu/libgcc_s.so.1", std::env::consts::ARCH);
    files.push(ImageFile::copy(Path::new(&unwinder), &unwinder, 0o755));
    Ok(Image::with_files(IMAGE, files)?.and_busybox()?.runs(["sh", "-c", APPLICATION]))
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

fn verbund(federation: &Federation, arguments: &[&str]) -> Result<String> {
    federation.cli().run(&[&["--context", OPERATOR], arguments].concat())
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
fn deploy(federation: &Federation, recipe: &Recipe) -> Result<()> {
    let workload = replaced(&recipe.workload, &[("dataport", federation.organisation())])?;
    let mitte = federation.cluster(0)?.address().to_string();
    let nord = federation.cluster(1)?.address().to_string();
    let examples = [
        ("registry.example/akten:1", IMAGE),
        ("registry.example/rsync:1", IMAGE),
        ("mitte.example", mitte.as_str()),
        ("nord.example", nord.as_str()),
        ("sleep 60", "sleep 5"),
    ];
    let manifests = replaced(&recipe.manifests, &examples)?;

    let write = |name: &str, text: &str| {
        let path = federation.cli().path(name);
        fs::write(&path, text).map(|()| path.display().to_string())
    };
    let document = write("akten.yaml", &workload)?;
    write("rsync.yaml", &manifests)?;
    let key = format!("psk={}", write("psk", &format!("akten:{:032x}\n", rand::random::<u128>()))?);

    verbund(federation, &["apply", "-f", &document])?;
    verbund(
        federation,
        &["secret", "set", "copy-key", "--workload", WORKLOAD, "--from-file", &key, "--yes"],
    )
    .map(drop)
}

async fn steps(federation: &mut Federation, recipe: &Recipe) -> Result<()> {
    deploy(federation, recipe)?;
    let first = until("the application starts", async || {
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
    until("the failover is accepted", async || {
        ensure!(
            verbund(federation, &["get", "incidents", "--open"])?.contains(WORKLOAD),
            "no incident is open"
        );
        verbund(federation, &["failover", WORKLOAD, "--no-wait", "--yes"])
    })
    .await?;
    verbund(
        federation,
        &[
            "cluster",
            "confirm-stopped",
            WORKLOAD,
            "--cluster",
            &cluster,
            "--epoch",
            &epoch,
            "--yes",
        ],
    )?;
    shows(
        "the application finds its files",
        &new,
        "web",
        "sha256sum large; cat sub/a gone",
        &copied,
    )
    .await?;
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
    until("the old copy fails to send twice", async || {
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

    until("the standby is ready", async || verbund(federation, &["describe", "standby", WORKLOAD]))
        .await?;
    verbund(federation, &["move", WORKLOAD, "--back", "--no-wait", "--yes"])?;
    let last = format!("2\n{}\n", federation.cluster_name(1 - first)?);
    shows("the move back brings the last write", &old, "web", "cat sub/a stopped", &last).await?;
    shell(&old, "web", "echo 3 > sub/a").await?;
    shows("the standby receives files again", &new, "receiver", "cat sub/a", "3\n").await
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
async fn shows(step: &str, site: &Site, name: &str, script: &str, wanted: &str) -> Result<()> {
    until(step, async || {
        let found = shell(site, name, script).await?;
        ensure!(found == wanted, "{script} prints {found:?} at {}, not {wanted:?}", site.name());
        Ok(())
    })
    .await
}

/// Checks once a second until `look` succeeds, and prints how long that took.
async fn until<T>(step: &str, look: impl AsyncFnMut() -> Result<T>) -> Result<T> {
    let start = Instant::now();
    let value = operator::until(step, look).await?;
    println!("{step}: after {:.0} s", start.elapsed().as_secs_f64());
    Ok(value)
}
