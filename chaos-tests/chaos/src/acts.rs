//! What operators do between the faults, with the commands of the manual.

mod recovery;

use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::time::timeout;
use verbund_kit::api::{ApiEndpoint, Watch, log_in};
use verbund_kit::placements::Placed;
use verbund_testbed::run;
use verbund_tls::LiveIdentity;

use crate::check::suspect::Suspect;
use crate::desk::{COORDINATOR, OWNER};
use crate::machine::API;
use crate::schedule::{Act, SiteNumber};
use crate::shop::Shop;
use crate::world::{World, document, organisation};

/// How long a stream of an excluded site may stay open after the exclusion (I7).
const CUT_OFF: Duration = Duration::from_secs(5);

pub fn carry_out(world: &mut World, act: Act) -> Result<()> {
    let as_coordinator =
        |line: String| world.desk.insist(COORDINATOR, world.any_node()?, &line).map(drop);
    let as_operator = |site, line: String| {
        world.desk.insist(&organisation(site), world.first_node(site)?, &line).map(drop)
    };

    match act {
        Act::Suspend(site) => {
            let suspect = Suspect::plant(world, site)?;
            as_coordinator(format!("suspend site s{site} --reason chaos --yes"))?;
            world.suspended = Some(suspect);
            Ok(())
        }
        Act::Resume(site) => {
            if let Some(suspect) = &world.suspended {
                suspect.expect_waiting(world)?;
                suspect.delete(world)?;
            }
            as_coordinator(format!("resume site s{site}"))?;
            world.suspended = None;
            Ok(())
        }
        Act::Timings(millis) => {
            as_coordinator(format!("federation set-timings --returned-after {millis}ms --yes"))
        }
        Act::Drain(site) => drain(world, site),
        Act::Uncordon(site) => as_operator(site, format!("cluster uncordon s{site}-1")),
        Act::Unhost(site) => {
            let nobody = document("Hosting", &format!("s{site}"), json!({ "allow": [] }));
            as_operator(
                site,
                format!("apply -f {} --yes", world.desk.file("hosting.json", &nobody)?),
            )
        }
        Act::Host(site) => as_operator(site, format!("delete hosting s{site} --yes")),
        Act::Move(site) => move_to(world, site),
        Act::RotateCa(site) => rotate_ca(world, site),
        Act::RotateRoot(site) => rotate_root(world, site),
        Act::Readdress(site) => readdress(world, site),
        Act::Join => {
            let site = world.sites.len() + 1;
            world.join(site)?;
            world.add_cluster(site)
        }
        Act::Leave(site) => leave(world, site),
        Act::Exclude(site) => exclude(world, site),
        Act::Replace(site) => replace_node(world, site),
        Act::Order => order(world),
        Act::Release => crate::release::begin(world),
        Act::Recover(site) => recovery::recover(world, site),
        Act::Restore(site) => recovery::restore(world, site),
    }
}

fn drain(world: &World, site: SiteNumber) -> Result<()> {
    world.desk.insist(
        &organisation(site),
        world.first_node(site)?,
        &format!("cluster cordon s{site}-1"),
    )?;

    // Two parallel copies and their standby need three sites. With fewer, the standby stays and the
    // exit code is 6.
    let others = world.sites.values().filter(|other| other.member).count() - 1;
    let codes: &[i32] = if others < 3 { &[0, 6] } else { &[0] };
    world
        .desk
        .insist_on(codes, OWNER, world.first_node(1)?, &format!("cluster drain s{site}-1 --yes"))
        .map(drop)
}

/// Begins to move an exclusive workload. The next fault hits while it moves.
fn move_to(world: &World, site: SiteNumber) -> Result<()> {
    let (at, cluster) = (world.any_node()?, format!("s{site}-1"));
    let placements = world.get(&mut world.connect(at)?, "/v1/placements")?;

    for placement in placements["items"].as_array().context("a list has items")? {
        let name = placement["metadata"]["name"].as_str().context("an item has a name")?;
        if name.starts_with("exclusive") && Placed::read(placement)?.serving() != Some(&cluster) {
            return world
                .desk
                .insist_on(
                    &[0, 8],
                    OWNER,
                    at,
                    &format!("move {name} --to {cluster} --yes --no-wait"),
                )
                .map(drop);
        }
    }
    Ok(())
}

/// Replaces a site's CA without waiting for its agent to renew its certificate.
fn rotate_ca(world: &World, site: SiteNumber) -> Result<()> {
    let first = world.first_node(site)?;
    let step = |step: &str| {
        world.desk.insist(
            &organisation(site),
            first,
            &format!("keys rotate ca {step} --data-dir {}", first.data().display()),
        )
    };

    step("prepare")?;
    for other in world.nodes().filter(|other| other.site == site && other.name() != first.name()) {
        run(Command::new("sh")
            .args(["-c", "cp -p \"$0\"/keys/ca-* \"$1\"/keys/"])
            .arg(first.data())
            .arg(other.data()))?;
        other.disk.sync()?;
    }
    ["activate", "taint", "revoke --yes"].into_iter().try_for_each(|name| step(name).map(drop))
}

fn rotate_root(world: &World, site: SiteNumber) -> Result<()> {
    let (desk, operator, at) = (&world.desk, organisation(site), world.first_node(site)?);
    let file = desk.path(&format!("s{site}.root.json"));
    let line = |step: &str| format!("keys rotate root {step} --data-dir {}", at.data().display());

    // Exit code 8 means that the coordinators must approve.
    let prepare = line(&format!("prepare --out {file} -o json"));
    let prepared = desk.insist_on(&[8], &operator, at, &prepare)?.json();
    let pin = prepared["pin"].as_str().context("the new root has no pin")?;
    desk.insist(
        COORDINATOR,
        at,
        &format!("federation replace-root {file} --fingerprint {pin} --yes"),
    )?;
    std::fs::remove_file(file)?;

    rotate_ca(world, site)?;
    desk.insist(&operator, at, &line("drop --yes")).map(drop)
}

/// Moves each node of a site to a new address. The federation knows both during the restart,
/// because the quorum may need this node.
fn readdress(world: &mut World, site: SiteNumber) -> Result<()> {
    for at in world.nodes_of(site) {
        let node = world.node_id(&world.machines[at])?;
        let (desk, machine) = (&world.desk, &mut world.machines[at]);
        let [old, new] = machine.readdress(&desk.cli)?;
        let update =
            format!("update node {node} --address {new} --address api={}", machine.address(API));

        desk.insist(&organisation(site), machine, &format!("{update} --address {old}"))?;
        machine.terminate()?;
        machine.start(&desk.cli)?;
        desk.insist(&organisation(site), machine, &update)?;
    }
    Ok(())
}

fn leave(world: &mut World, site: SiteNumber) -> Result<()> {
    let line = format!(
        "leave site s{site} --yes --out {}",
        world.desk.path(&format!("s{site}.export.json"))
    );
    world.desk.insist(&organisation(site), world.first_node(1)?, &line)?;

    forget_site(world, site)
}

/// Excludes a site. Fails if somebody with its certificate can still watch or read at another site
/// (I7).
fn exclude(world: &mut World, site: SiteNumber) -> Result<()> {
    world.excluded = Some(Suspect::plant(world, site)?);
    let (theirs, at) = (world.desk.endpoint(world.first_node(site)?)?, world.first_node(1)?);
    let ours = world.desk.endpoint(at)?;
    let (identity, mut watch) = world.runtime.block_on(async {
        let identity = log_in(&theirs, &world.author).await?;
        ensure!(
            reads(&ours, &identity).await,
            "a certificate of s{site} does not read before the exclusion"
        );
        let watch = Watch::open(&mut ours.connect(Some(&identity)).await?, &["catalogue"]).await?;
        anyhow::Ok((identity, watch))
    })?;

    let file = world.desk.path(&format!("exclude-s{site}.json"));
    // Under faults, only the submission of a file can be repeated safely.
    world.desk.insist(
        COORDINATOR,
        at,
        &format!("exclude site s{site} --reason chaos --file-only --yes --out {file}"),
    )?;
    world.desk.insist_on(&[0, 4], COORDINATOR, at, &format!("submit {file}"))?;

    world.runtime.block_on(async {
        let ended = timeout(CUT_OFF, async { while watch.next().await.is_ok() {} }).await;
        ensure!(
            ended.is_ok(),
            "I7: a stream with a certificate of s{site} is still open after its exclusion"
        );

        ensure!(!reads(&ours, &identity).await, "I7: a certificate of s{site} still reads");
        Ok(())
    })?;
    forget_site(world, site)
}

async fn reads(at: &ApiEndpoint, identity: &Arc<LiveIdentity>) -> bool {
    let read = async { at.connect(Some(identity)).await?.get("/v1/sites?consistency=stale").await };
    timeout(CUT_OFF, read)
        .await
        .is_ok_and(|answer| answer.is_ok_and(|answer| answer.status.is_success()))
}

fn forget_site(world: &mut World, site: SiteNumber) -> Result<()> {
    for at in world.nodes_of(site) {
        world.machines[at].member = false;
    }
    world.site(site)?.member = false;
    Ok(())
}

fn replace_node(world: &mut World, site: SiteNumber) -> Result<()> {
    let at = world.nodes_of(site)[0];
    let via = world.positions(|machine| machine.site != site)[0];
    let node = world.node_id(&world.machines[at])?;

    let old = world.machines[at].lose_data()?;
    world.desk.insist(COORDINATOR, &world.machines[via], &format!("node replace {node} --yes"))?;
    world.add_node(at, &old, via)
}

/// Orders the demo's service. The provider delivers it while the next fault hits.
fn order(world: &mut World) -> Result<()> {
    let name = format!("order-{}", world.orders.len() + 1);
    let shop = world.shop.take().map_or_else(|| Shop::open(world), Ok)?;
    world.shop.insert(shop).order(&name)?;

    world.workloads.insert(name.clone(), 1);
    world.orders.push(name);
    Ok(())
}
