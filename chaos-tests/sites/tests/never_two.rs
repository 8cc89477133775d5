//! Two real clusters with Fachverfahren. Restarts of daemon, agent or API server do not affect
//! them. After the loss of its site, a Fachverfahren runs at the other site, and never at both.
//! Without the guard, it does run at both, so the test would detect that. Needs root.

use anyhow::{Context as _, Result, ensure};
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use tempfile::TempDir;
use verbund_sites::failover::{Loss, measure};
use verbund_sites::fencing::{Fault, run};
use verbund_sites::restarts::{Part, members, pause, restart};
use verbund_sites::{Federation, Guards, Mode, Plan, Sample};

const SEED: u64 = 20_261_128;

async fn up(directory: &TempDir, name: &str, guards: Guards) -> Result<Federation> {
    let directory = directory.path().join(name);
    let mut federation = Federation::up(&directory, &Plan::of(3, guards)).await?;
    let (organisation, sink) = (federation.organisation().to_owned(), federation.sink.address());
    let sample = |name: &str, mode| Sample {
        name: name.to_owned(),
        organisation: organisation.clone(),
        mode,
        stop_budget: 1_000,
        sink,
    };
    let (register, portal) =
        (sample("register", Mode::Exclusive("guard")), sample("portal", Mode::Parallel));
    federation.deploy(&register).await?;
    if guards == Guards::Real {
        federation.deploy(&portal).await?;
    }
    Ok(federation)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn exclusive_workload_never_runs_twice() -> Result<()> {
    println!("seed {SEED}");
    let mut random = StdRng::seed_from_u64(SEED);
    let directory = tempfile::Builder::new().prefix("vsi").tempdir_in("/tmp")?;
    let mut federation = up(&directory, "a", Guards::Real).await?;
    // Test restarts before any loss. `make test-restarts` repeats this ten times, with a control.
    let workloads = ["register", "portal"];
    for part in Part::ALL {
        for member in members(&mut federation, &workloads).await? {
            let (stopped, longest) = restart(&mut federation, &workloads, (member, part)).await?;
            println!(
                "{part} restarted: stopped after {stopped:?}, longest pause {}",
                pause(longest)
            );
        }
    }
    // The second fault moves the workload back to the site where the first one left a pod with an
    // unknown end.
    for fault in [Fault::PodsForced, Fault::AgentKilled] {
        let seen = run(&mut federation, "register", fault, &mut random).await?;
        println!(
            "{fault}: elsewhere after {:?}, the old copy ended after {:?}",
            seen.elsewhere, seen.ended
        );
        ensure!(
            seen.overlaps.is_empty(),
            "{fault}: two copies wrote at the same time: {:#?}",
            seen.overlaps
        );
        ensure!(seen.elsewhere.is_some(), "{fault}: the workload did not move");
    }
    let took = measure(&mut federation, "portal", Loss::PowerOff, false).await?;
    println!("a parallel workload, {}: elsewhere after {took:?}", Loss::PowerOff);
    federation.testbed.stop().await?;

    let mut federation = up(&directory, "b", Guards::LeftOut).await?;
    let seen = run(&mut federation, "register", Fault::AgentKilled, &mut random).await?;
    federation.testbed.stop().await?;
    let longest = seen.overlaps.iter().map(|overlap| overlap.length).max();
    let longest = longest.context("VOID: no overlap was seen without the guard")?;
    println!("control: without the guard, two copies wrote at the same time for {longest:?}");
    Ok(())
}
