//! Founds the next federation generation. The agents keep running, and they know more than the log
//! that survives.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_testbed::until_blocking;

use crate::desk::COORDINATOR;
use crate::schedule::SiteNumber;
use crate::world::World;

const FOUNDED: Duration = Duration::from_secs(60);
/// Time for the agents to start and register, in entries that the recovery loses.
const LOST_ENTRIES: Duration = Duration::from_secs(4);

/// Recovers from a node that was cut off before the others were lost.
pub fn recover(world: &mut World, site: SiteNumber) -> Result<()> {
    let survivor = world.nodes_of(site)[0];
    let kept = applied(world, survivor)?;
    for other in
        world.machines.iter().filter(|other| other.name() != world.machines[survivor].name())
    {
        world.testbed.cut(world.machines[survivor].name(), other.name())?;
    }
    restart_agents(world, site)?;

    for at in (0..world.machines.len()).filter(|at| *at != survivor) {
        world.machines[at].kill()?;
    }
    world.testbed.heal()?;
    found_again(world, survivor, kept)
}

/// Recovers from a backup, after all nodes were lost.
pub fn restore(world: &mut World, site: SiteNumber) -> Result<()> {
    let survivor = world.nodes_of(site)[0];
    let kept = applied(world, survivor)?;
    let backup = world.desk.path(&format!("backup-{}", world.record.histories.len()));

    // A backup ends at the last index that a majority has signed.
    until_blocking("a backup with the latest writes", FOUNDED, || {
        let _ = std::fs::remove_file(&backup);
        let made = world.desk.json(
            COORDINATOR,
            &world.machines[survivor],
            &format!("backup create --out {backup}"),
        )?;
        ensure!(made["head"]["index"].as_u64() >= Some(kept), "it does not reach {kept}: {made}");
        Ok(())
    })?;
    restart_agents(world, site)?;

    world.machines.iter_mut().try_for_each(crate::machine::Machine::kill)?;
    let machine = &mut world.machines[survivor];
    let (old, config, data, id) =
        (machine.lose_data()?, machine.config(), machine.data(), world.author.federation());
    let places = format!(
        "--config {} --ca-dir {} --data-dir {}",
        config.display(),
        old.display(),
        data.display()
    );
    world.desk.local(&format!("backup restore {backup} --found --federation {id} {places}"))?;
    world.start_with_root(survivor, &old)?;

    found_again(world, survivor, kept)
}

fn applied(world: &World, at: usize) -> Result<u64> {
    let status = world.get(&mut world.connect(&world.machines[at])?, "/v1/status")?;
    status["applied"].as_u64().context("the status has no index")
}

/// Restarts the agents of all sites but one.
fn restart_agents(world: &mut World, except: SiteNumber) -> Result<()> {
    for (_, site) in
        world.sites.iter_mut().filter(|(number, site)| site.member && **number != except)
    {
        site.agent.terminate()?;
        site.agent.launch(&world.desk.cli)?;
    }

    std::thread::sleep(LOST_ENTRIES);
    Ok(())
}

/// Recovers from the only node that runs, and gives all other machines new nodes, one right after
/// the other. Writes up to the index `kept` must survive.
fn found_again(world: &mut World, survivor: usize, kept: u64) -> Result<()> {
    world.stop_load(kept);
    let (desk, at) = (&world.desk, &world.machines[survivor]);

    let plan = until_blocking("the end of the survivor's log", FOUNDED, || {
        let said = desk.say(COORDINATOR, at, "federation recover --dry-run -o json")?;
        let plan: Value = serde_json::from_str(&said.out).with_context(|| format!("{said:?}"))?;
        ensure!(plan["answered"][0].is_object() && plan["quorumStands"] == false, "{plan}");
        Ok(plan)
    })?;
    let missing =
        plan["missing"].as_array().into_iter().flatten().filter_map(|one| one["site"].as_str());
    let absent: std::collections::BTreeSet<String> =
        missing.map(|site| format!("--absent {site}=destroyed")).collect();

    let (absent, file) =
        (Vec::from_iter(absent).join(" "), desk.path(&format!("recover-{kept}.json")));
    desk.insist_on(
        &[0, 4],
        COORDINATOR,
        at,
        &format!("federation recover --reason chaos {absent} --yes --out {file}"),
    )?;
    desk.insist_on(&[0, 4], COORDINATOR, at, &format!("submit {file}"))?;

    for at in world.positions(|machine| !machine.runs()) {
        let old = world.machines[at].lose_data()?;
        world.add_node(at, &old, survivor)?;
    }
    world.start_load()
}
