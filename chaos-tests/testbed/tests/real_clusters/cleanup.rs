//! Cleaning up after commands and crashes.

use std::process::Command;

use anyhow::{Result, ensure};
use verbund_testbed::{Signal, Testbed, until};

use crate::{TURN, directory, program};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "cluster: make test-cluster"]
async fn sites_outlive_the_up_command() -> Result<()> {
    let _turn = TURN.lock().await;
    let directory = directory()?;
    let testbed = |arguments: &[&str]| -> Result<String> {
        let mut command = Command::new(program());
        let output = command.arg("--directory").arg(directory.path()).args(arguments).output()?;
        ensure!(
            output.status.success(),
            "{arguments:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let said = testbed(&["up", "--sites", "1"])?;
    ensure!(said.contains("KUBECONFIG=") && said.contains("down"), "{said}");

    let attached = Testbed::attach(directory.path())?;
    let site = attached.find("mitte")?;
    site.kubectl(&["get", "--raw", "/readyz"]).await?;
    let remains = attached.remains()?;
    ensure!(!remains.left()?.is_empty(), "VOID: the search finds no traces of a running testbed");
    drop((attached, site));
    let said = testbed(&["status"])?;
    ensure!(
        said.contains("components that do not run: none"),
        "a component ended with the attached program: {said}"
    );
    testbed(&["down"])?;
    ensure!(remains.left()?.is_empty(), "left: {:#?}", remains.left()?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "cluster: make test-cluster"]
async fn next_run_cleans_up_after_a_crash() -> Result<()> {
    let _turn = TURN.lock().await;
    let (first, second) = (directory()?, directory()?);
    let mut command = Command::new(program());
    let mut crashing =
        command.arg("--directory").arg(first.path()).args(["up", "--sites", "1"]).spawn()?;
    let (remains, _) = until("the first processes of the site", || async {
        let testbed = Testbed::attach(first.path())?;
        let site = testbed.find("mitte")?;
        ensure!(site.processes()?.len() >= 2, "no processes run yet");
        testbed.remains()
    })
    .await?;
    crashing.kill()?;
    crashing.wait()?;
    ensure!(!remains.left()?.is_empty(), "VOID: the crash left nothing to clean up");

    let next = Testbed::new(second.path()).await?;
    let left = remains.left()?;
    // The next run may have taken the slot of the first, with its bridge and files. Nothing else
    // may be left.
    let own = next.remains()?.left()?;
    let foreign: Vec<_> = left.iter().filter(|line| !own.contains(line)).collect();
    ensure!(foreign.is_empty(), "left: {foreign:#?}");
    next.stop().await?;
    ensure!(remains.left()?.is_empty(), "left: {:#?}", remains.left()?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "cluster: make test-cluster"]
async fn spawned_process_ends_with_its_space() -> Result<()> {
    let _turn = TURN.lock().await;
    let directory = directory()?;
    let testbed = Testbed::new(directory.path()).await?;
    let (a, b) = (testbed.space("a").await?, testbed.space("b").await?);
    ensure!(testbed.space("a").await.is_err(), "a name was assigned twice");

    let mut command = Command::new("sh");
    command
        .args(["-c", "echo $GREETING; busybox ip addr show eth0; sleep 600 & wait"])
        .env("GREETING", "good day");
    let process = a.spawn("sleeper", &command)?;
    let address = format!("inet {}/24", a.address());

    until("the output of the process", || async {
        let log = std::fs::read_to_string(process.log())?;
        ensure!(log.contains("good day") && log.contains(&address), "{log}");
        Ok(())
    })
    .await?;
    ensure!(
        a.processes()?.contains(&process.id()) && a.processes()?.len() == 2,
        "{:?}",
        a.processes()?
    );
    ensure!(b.processes()?.is_empty(), "the process runs in the wrong space");

    process.signal(Signal::STOP)?;
    let id = process.id();
    let remains = testbed.remains()?;
    testbed.stop().await?;
    ensure!(!id.is_alive() && remains.left()?.is_empty(), "left: {:#?}", remains.left()?);
    Ok(())
}
