//! Checks that a connected majority of voters writes, while the other nodes stay off (I21).

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use verbund_api::Status;
use verbund_kit::{Author, Said};

use crate::desk::OWNER;
use crate::faults::{Faults, Void};
use crate::machine::Machine;
use crate::world::{World, organisation};

/// Users must write this long after the last fault or act.
const WRITES_WITHIN: Duration = Duration::from_secs(90);
/// How long a user waits for one command.
const TRY: Duration = Duration::from_secs(10);
const LOOK_INTERVAL: Duration = Duration::from_millis(400);

/// Waits until the voters are in place and a user has written at each running node. Returns the
/// time since `start`. The run is void if the schedule has left no majority.
pub fn wait(world: &mut World, faults: &Faults, start: Instant) -> Result<Duration> {
    loop {
        crate::interrupt::check()?;
        faults.expect_no_crash(world)?;

        // The writes come last, so they prove that a change of voters is committed.
        let works = voters(world).and_then(|()| writes(world));
        let took = start.elapsed();
        if took > WRITES_WITHIN {
            return report(world, works);
        }
        if works.is_ok() {
            return Ok(took);
        }
        std::thread::sleep(LOOK_INTERVAL);
    }
}

/// Lets the administrator of a node's site create a user there, with the words `before` in front of
/// the command. Accepts any exit code.
pub fn try_write(world: &World, at: &Machine, before: &[String]) -> Result<Said> {
    let organisation = organisation(at.site);
    let context = world.desk.context(&organisation, at)?;
    let (user, key) =
        (rand::random::<u32>(), Author::new(world.author.federation())?.public_key().to_string());
    let line =
        format!("--context {context} create user u{user:x} --org {organisation} --key {key}");

    let before = [&["timeout".to_owned(), TRY.as_secs().to_string()], before].concat();
    world.desk.cli.say_in(&before, &line.split(' ').collect::<Vec<_>>())
}

fn running(world: &World) -> impl Iterator<Item = &Machine> {
    world.nodes().filter(|machine| machine.runs())
}

fn writes(world: &World) -> Result<()> {
    for machine in running(world) {
        let Said { code, err, .. } = try_write(world, machine, &[])?;
        ensure!(code == 0, "a write at {} ends with {code}: {}", machine.name(), err.trim());
    }
    Ok(())
}

/// The voters, according to the running node with the newest state.
struct Voters {
    all: usize,
    /// The site of each voter that does not run.
    dead: Vec<String>,
}

impl Voters {
    fn read(world: &World) -> Result<Self> {
        let all: Vec<Status> = running(world).map(|at| world.status(at)).collect::<Result<_>>()?;
        let alive: BTreeSet<_> = all.iter().filter_map(|status| status.node).collect();
        let newest = all.iter().max_by_key(|status| status.applied).context("no node runs")?;

        let site_of = |voter| {
            let mut sites = newest.sites.iter();
            let site = sites.find(|site| site.nodes.iter().any(|node| node.node == voter));
            Ok(site.with_context(|| format!("the voter {voter} has no site"))?.site.to_string())
        };
        let dead = newest.voters.difference(&alive).copied().map(site_of).collect::<Result<_>>()?;
        Ok(Self { all: newest.voters.len(), dead })
    }
}

/// As many nodes vote as may, and no dead node keeps the vote of a site that runs.
fn voters(world: &World) -> Result<()> {
    let (Voters { all, dead }, seats) = (Voters::read(world)?, world.seats());
    ensure!(all == usize::try_from(seats)?, "{all} nodes vote, not {seats}");

    for site in running(world).map(|machine| format!("s{}", machine.site)) {
        ensure!(!dead.contains(&site), "a dead node votes for {site}, although another one runs");
    }
    Ok(())
}

/// Fails with the result of the last look, and with the status at each running node.
fn report(world: &World, last: Result<()>) -> Result<Duration> {
    if let Ok(Voters { all, dead }) = Voters::read(world) {
        ensure!(dead.len() * 2 < all, Void(format!("of {all} voters, those of {dead:?} are off")));
    }

    let wrong =
        last.map_or_else(|wrong| format!("{wrong:#}"), |()| "it writes only now".to_owned());
    let mut lines = vec![format!("I21: the majority is stalled after {WRITES_WITHIN:?}: {wrong}")];
    for machine in running(world) {
        let Said { out, err, .. } = world.desk.say(OWNER, machine, "status")?;
        lines.push(format!("verbund status at {} says:\n{out}{err}", machine.name()));
    }
    bail!("{}", lines.join("\n"))
}
