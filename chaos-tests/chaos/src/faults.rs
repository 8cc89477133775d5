//! Makes faults, checks that they happened, and repairs them.

use std::collections::BTreeSet;
use std::fs;
use std::net::UdpSocket;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::author::now;
use verbund_model::resource::Millis;
use verbund_testbed::{Signal, Space, run, until_blocking};

use crate::check::majority;
use crate::machine::Machine;
use crate::machine::shim::Field;
use crate::schedule::{Fault, Moment, SiteNumber, Target};
use crate::world::{Outage, World, organisation};

/// How long a fault may take to happen. The longest waits for the end of a lease.
const HAPPEN: Duration = Duration::from_secs(45);
/// The share of a processor that a starved daemon gets, in percent.
const STARVED: u32 = 1;
/// The age of an old copy of a disk. Nodes exchange what they have signed once a second.
const OLD: Duration = Duration::from_secs(4);
/// Time for the nodes to report their clocks to each other.
const CLOCKS_SPREAD: Duration = Duration::from_secs(3);
/// The number of packets with which a link is tested.
const PROBES: usize = 200;

/// A planned fault did not happen, so the run proves nothing.
#[derive(Debug, thiserror::Error)]
#[error("void: {0}")]
pub struct Void(pub String);

/// The faults since the last repair. Nodes are positions in [`World::machines`].
#[derive(Default)]
pub struct Faults {
    is_open: bool,
    hit: BTreeSet<usize>,
    /// Nodes that run on an old copy of their disk.
    on_old_disk: BTreeSet<usize>,
    /// Nodes whose daemon has a reason to end by itself, until the federation has healed. A service
    /// manager would start it again.
    may_end: BTreeSet<usize>,
}

impl Faults {
    /// Begins a fault. Returns the names of the nodes that it has hit.
    pub fn begin(&mut self, world: &mut World, fault: Fault) -> Result<Vec<String>> {
        self.expect_no_crash(world)?;

        self.is_open = true;
        let before = self.hit.clone();
        match fault {
            Fault::Kill(target) => self.take(world, target)?.kill()?,
            Fault::PowerOff(target) => self.take(world, target)?.power_off()?,
            Fault::Restart(target) => self.take(world, target)?.terminate()?,
            Fault::Pause(target) => self.take(world, target)?.signal(Signal::STOP)?,

            Fault::Isolate(target) => self.lose_packets(world, target, None, (100, 100))?,
            Fault::Deaf(target) => self.lose_packets(world, target, None, (0, 100))?,
            Fault::Loss(target, percent) => {
                self.lose_packets(world, target, None, (percent, percent))?
            }
            Fault::Cut(one, other) => self.lose_packets(world, one, Some(other), (100, 100))?,
            Fault::OneWay(from, to) => self.lose_packets(world, from, Some(to), (100, 0))?,

            Fault::SlowDisk(target, millis) => {
                shim(self.take(world, target)?, Field::SlowMillis, millis.into(), Field::Slowed)?
            }
            Fault::Clock(target, seconds) => {
                shim(self.take(world, target)?, Field::ShiftSeconds, seconds, Field::Shifted)?
            }
            Fault::Clocks(seconds) => self.shift_clocks(world, seconds)?,
            Fault::FailingDisk(target) => fail_fsync(self.take(world, target)?)?,
            Fault::FullDisk(target) => self.fill_disk(world, target)?,
            Fault::OldDisk(target) => self.start_on_old_disk(world, target)?,
            Fault::Starve(target) => starve(&self.take(world, target)?.space)?,

            Fault::KillAgent(site) => world.site(site)?.agent.kill()?,
            Fault::PauseAgent(site) => pause_agent(world, site)?,
            Fault::CutAgent(site) => cut_agent(world, site)?,
            Fault::LoseSite(site) => {
                world.site(site)?.agent.kill()?;
                let all = 0..world.machines.len();
                let nodes = all.filter(|at| world.machines[*at].site == site).collect();
                self.power_off(world, nodes)?;
            }
            Fault::KillVoter(site) => {
                let at = voter_of(world, site)?;
                self.hit.insert(at);
                world.machines[at].kill()?;
            }
            Fault::Away(site) => self.go_away(world, site)?,
            Fault::LoseQuorum => self.kill_majority(world)?,
            Fault::Blackout => self.power_off(world, world.positions(|_| true))?,
            Fault::Ambush(moment, site) => self.ambush(world, moment, site)?,
        }

        note_dead_sites(world);
        Ok(self.hit.difference(&before).map(|at| world.machines[*at].name().to_owned()).collect())
    }

    /// Ends all faults. Fails if a daemon has ended without a reason.
    pub fn repair(&mut self, world: &mut World) -> Result<()> {
        self.is_open = false;
        world.testbed.heal()?;
        for at in std::mem::take(&mut self.on_old_disk) {
            let machine = &mut world.machines[at];
            machine.lose_data()?;
            fs::rename(machine.disk.path("newer"), machine.data())?;
            machine.disk.sync()?;
        }

        for at in std::mem::take(&mut self.hit) {
            let machine = &world.machines[at];
            machine.shim.clear()?;
            machine.disk.free()?;
            machine.space.limit_processor(None)?;
            // This fails for a daemon that has ended.
            let _ = machine.signal(Signal::CONT);
        }

        end_outages(&mut world.record.dead_sites);
        self.revive(world)?;
        for site in world.sites.values_mut().filter(|site| site.member) {
            site.agent.revive(&world.desk.cli)?;
        }
        end_outages(&mut world.record.paused_agents);
        Ok(())
    }

    /// Starts the nodes and the agent of one site, and repairs nothing else.
    pub fn start_site(&self, world: &mut World, site: SiteNumber) -> Result<()> {
        self.expect_no_crash(world)?;

        end_outages(world.record.dead_sites.iter_mut().filter(|dead| dead.site == site));
        for at in world.nodes_of(site) {
            world.machines[at].start(&world.desk.cli)?;
        }

        let cli = world.desk.cli.clone();
        world.site(site)?.agent.revive(&cli)?;
        end_outages(world.record.paused_agents.iter_mut().filter(|paused| paused.site == site));
        Ok(())
    }

    /// Starts the daemons that faults have ended. Fails if a daemon or an agent has ended without a
    /// reason.
    pub fn revive(&mut self, world: &mut World) -> Result<()> {
        self.expect_no_crash(world)?;

        for at in world.positions(|machine| !machine.runs()) {
            // A daemon that has ended since the check above is found by the next one.
            if self.may_end.remove(&at) {
                world.machines[at].kill()?;
            }
            world.machines[at].start(&world.desk.cli)?;
        }
        Ok(())
    }

    pub fn expect_no_crash(&self, world: &mut World) -> Result<()> {
        for at in world.positions(|_| true).into_iter().filter(|at| !self.may_end.contains(at)) {
            world.machines[at].expect_no_crash()?;
        }

        for site in world.sites.values_mut().filter(|site| site.member && site.agent.runs()) {
            site.agent.process()?.expect_running()?;
        }
        Ok(())
    }

    /// Returns true if a fault may still last.
    pub const fn is_open(&self) -> bool {
        self.is_open
    }

    /// Notes that the federation has healed. From now on, no earlier fault is a reason to end.
    pub fn forget(&mut self) {
        self.may_end.clear();
    }

    /// Finds the node that a fault hits, and returns its position.
    fn choose(&mut self, world: &World, target: Target) -> Result<usize> {
        let nodes = world.positions(|_| true);
        let first = match target {
            Target::Node(number) => number,
            Target::Leader => happen("a leader", || {
                let leads = |at: &usize| {
                    ["raft_leader", "quorum_held"]
                        .iter()
                        .all(|name| world.reports(&world.machines[*at], name))
                };
                nodes.iter().position(leads).context("no node leads")
            })?,
        };

        let mut candidates = nodes.iter().copied().cycle().skip(first).take(nodes.len());
        let at = candidates.find(|at| !self.hit.contains(at) && world.machines[*at].runs());
        let at = at.ok_or_else(|| Void("no node is left to hit".to_owned()))?;
        self.hit.insert(at);
        Ok(at)
    }

    fn take<'a>(&mut self, world: &'a mut World, target: Target) -> Result<&'a mut Machine> {
        let at = self.choose(world, target)?;
        Ok(&mut world.machines[at])
    }

    /// Drops percentages of the packets from and to a node: on its link to `other`, or on all its
    /// links to nodes.
    fn lose_packets(
        &mut self,
        world: &World,
        target: Target,
        other: Option<Target>,
        (out, back): (u8, u8),
    ) -> Result<()> {
        let at = self.choose(world, target)?;
        let others = match other {
            Some(other) => vec![Self { hit: [at].into(), ..Self::default() }.choose(world, other)?],
            None => (0..world.machines.len()).filter(|other| *other != at).collect(),
        };

        let here = &world.machines[at].space;
        for there in others.iter().map(|other| &world.machines[*other].space) {
            for (from, to, percent) in
                [(here, there, out), (there, here, back)].into_iter().filter(|link| link.2 > 0)
            {
                world.testbed.lose(from.name(), to.name(), percent.into())?;
            }
        }

        let there = &world.machines[others[0]].space;
        if out > 0 { expect_loss(here, there) } else { expect_loss(there, here) }
    }

    fn shift_clocks(&mut self, world: &World, seconds: i64) -> Result<()> {
        for at in world.positions(Machine::runs) {
            self.hit.insert(at);
            shim(&world.machines[at], Field::ShiftSeconds, seconds, Field::Shifted)?;
        }
        std::thread::sleep(CLOCKS_SPREAD);

        // The federation may refuse this write.
        let at = world.any_node()?;
        majority::try_write(world, at, &at.shim.loading()).map(drop)
    }

    fn go_away(&mut self, world: &mut World, site: SiteNumber) -> Result<()> {
        voter_of(world, site)?;

        for machine in world.nodes().filter(|machine| machine.site == site) {
            let line = format!("node away {} --for 10m --yes", world.node_id(machine)?);
            world.desk.insist(&organisation(site), machine, &line)?;
        }

        self.hit.extend(world.nodes_of(site));
        world.nodes_of(site).into_iter().try_for_each(|at| world.machines[at].terminate())
    }

    fn fill_disk(&mut self, world: &World, target: Target) -> Result<()> {
        let at = self.choose(world, target)?;
        self.may_end.insert(at);

        ensure!(world.machines[at].disk.fill()?, Void("the disk is not full".to_owned()));
        Ok(())
    }

    /// Starts a node on an old copy of its data. Fails unless it stops by itself.
    fn start_on_old_disk(&mut self, world: &mut World, target: Target) -> Result<()> {
        let at = self.choose(world, target)?;
        let machine = &mut world.machines[at];
        let copy = machine.disk.path("copy");

        // The pause makes the copy consistent, as the snapshot of a virtual machine is.
        machine.signal(Signal::STOP)?;
        run(Command::new("cp").arg("-a").arg(machine.data()).arg(&copy))?;
        machine.signal(Signal::CONT)?;
        std::thread::sleep(OLD);

        machine.kill()?;
        fs::rename(machine.data(), machine.disk.path("newer"))?;
        fs::rename(copy, machine.data())?;
        machine.disk.sync()?;
        self.on_old_disk.insert(at);
        machine.start(&world.desk.cli)?;

        until_blocking("the end of a node on an old disk", HAPPEN, || {
            ensure!(!machine.runs(), "{} still runs", machine.name());
            Ok(())
        })?;
        let log = machine.daemon()?.log_tail();
        ensure!(
            log.contains("old copy"),
            "{} did not name the old copy as the reason for its end:\n{log}",
            machine.name()
        );
        machine.kill()
    }

    fn power_off(&mut self, world: &mut World, nodes: Vec<usize>) -> Result<()> {
        // All stop before the first disk does, so that none of them can sync what another has lost.
        for at in &nodes {
            let _ = world.machines[*at].signal(Signal::STOP);
        }

        self.hit.extend(&nodes);
        nodes.into_iter().try_for_each(|at| world.machines[at].power_off())
    }

    fn kill_majority(&mut self, world: &mut World) -> Result<()> {
        let silent = world.positions(|machine| {
            world.metric(machine.address(crate::machine::METRICS), "raft_voter").is_err()
        });
        let voters = world.positions(|machine| world.reports(machine, "raft_voter"));
        ensure!(!voters.is_empty(), Void("no voter answers".to_owned()));

        // A node that does not answer may vote, and may come back in a moment.
        for at in voters.iter().take(voters.len() / 2 + 1).chain(&silent) {
            world.machines[*at].kill()?;
            self.hit.insert(*at);
        }
        Ok(())
    }

    /// Provokes a moment, kills the leader when it logs that moment, and ends the provocation.
    fn ambush(&mut self, world: &mut World, moment: Moment, site: SiteNumber) -> Result<()> {
        let sprung = |world: &World| {
            world.positions(|machine| machine.shim.happened(Field::Sprung).unwrap_or(false))
        };
        let happened = provoke(world, moment, site).and_then(|()| {
            happen("the moment of the ambush", || {
                sprung(world).first().copied().context("no leader has logged it")
            })
        });

        // Also disarm if the moment did not come, because a void run must still heal.
        world.nodes().try_for_each(|machine| machine.shim.set(Field::Armed, 0))?;
        for at in sprung(world) {
            self.hit.insert(at);
            world.machines[at].kill()?;
        }

        resume_agent(world, site)?;
        for at in world.nodes_of(site) {
            // This fails for the leader that was killed.
            let _ = world.machines[at].signal(Signal::CONT);
        }
        happened.map(drop)
    }
}

/// Causes a moment at a site. The shim kills each daemon that logs this moment.
fn provoke(world: &mut World, moment: Moment, site: SiteNumber) -> Result<()> {
    let arm =
        |world: &World, text: &str| world.nodes().try_for_each(|machine| machine.shim.arm(text));

    match moment {
        Moment::Refusal => {
            arm(world, "finding=LeaseEnded")?;
            pause_agent(world, site)
        }
        Moment::Loss => {
            arm(world, "finding=Unreachable")?;
            world.nodes_of(site).iter().try_for_each(|at| world.machines[*at].signal(Signal::STOP))
        }
        Moment::Opening => {
            pause_agent(world, site)?;
            let mut connection = world.connect(world.any_node()?)?;
            happen("the end of the lease", || {
                let lease = world.get(&mut connection, &format!("/v1/leases/s{site}-1"))?;
                ensure!(lease["status"]["open"] == false, "the lease is open");
                Ok(())
            })?;

            arm(world, "opening a lease")?;
            resume_agent(world, site)
        }
    }
}

/// Waits for the proof of a fault. Without it, the run is void.
fn happen<T>(what: &str, proof: impl FnMut() -> Result<T>) -> Result<T> {
    Ok(until_blocking(what, HAPPEN, proof).map_err(|error| Void(format!("{error:#}")))?)
}

/// Returns the position of the node that votes for a site. Without one, the run is void.
fn voter_of(world: &World, site: SiteNumber) -> Result<usize> {
    happen(&format!("a voter at s{site}"), || {
        let votes = |at: &usize| world.reports(&world.machines[*at], "raft_voter");
        world.nodes_of(site).into_iter().find(votes).context("no node votes")
    })
}

/// Sets a fault in the shim, and waits for its first effect.
fn shim(machine: &Machine, setting: Field, value: i64, count: Field) -> Result<()> {
    machine.shim.set(setting, value)?;

    happen(&format!("{setting:?} at {}", machine.name()), || {
        ensure!(machine.shim.happened(count)?, "the daemon has not made such a call");
        Ok(())
    })
}

/// Fails one fsync of the Raft log. The daemon must end (I13).
fn fail_fsync(machine: &mut Machine) -> Result<()> {
    shim(machine, Field::Fail, 1, Field::Failed)?;

    until_blocking("the end of a daemon after a failed fsync", HAPPEN, || {
        ensure!(!machine.runs(), "{} still runs", machine.name());
        Ok(())
    })?;
    machine.kill()
}

fn starve(space: &Space) -> Result<()> {
    let before = space.throttled()?;
    space.limit_processor(Some(STARVED))?;

    happen("a starved daemon", || {
        ensure!(space.throttled()? > before, "the daemon needs less than its limit");
        Ok(())
    })
}

fn pause_agent(world: &mut World, site: SiteNumber) -> Result<()> {
    world.site(site)?.agent.freeze()?;
    world.record.paused_agents.push(Outage { site, from: now(), until: Millis::MAX });
    Ok(())
}

fn resume_agent(world: &mut World, site: SiteNumber) -> Result<()> {
    world.site(site)?.agent.thaw()?;
    end_outages(&mut world.record.paused_agents);
    Ok(())
}

fn cut_agent(world: &mut World, site: SiteNumber) -> Result<()> {
    let space = world.site(site)?.space.clone();
    world.testbed.cut_off(space.name())?;

    expect_loss(&space, &world.first_node(site)?.space)
}

/// Sends packets over a link. The run is void if all of them arrive.
fn expect_loss(from: &Space, to: &Space) -> Result<()> {
    let receiver = to.within(|| UdpSocket::bind("0.0.0.0:0"))??;
    let sender = from.within(|| UdpSocket::bind("0.0.0.0:0"))??;
    receiver.set_read_timeout(Some(Duration::from_millis(20)))?;

    let address = (to.address(), receiver.local_addr()?.port());
    let all_arrive = (0..PROBES)
        .all(|_| sender.send_to(&[0], address).is_ok() && receiver.recv(&mut [0]).is_ok());
    ensure!(!all_arrive, Void(format!("no packet from {} to {} was lost", from.name(), to.name())));
    Ok(())
}

fn note_dead_sites(world: &mut World) {
    let is_dead =
        |site: &SiteNumber| world.nodes_of(*site).iter().all(|at| !world.machines[*at].runs());
    let dead: Vec<SiteNumber> = world.members().map(|(site, _)| site).filter(is_dead).collect();

    world.record.dead_sites.extend(dead.into_iter().map(|site| Outage {
        site,
        from: now(),
        until: Millis::MAX,
    }));
}

fn end_outages<'a>(outages: impl IntoIterator<Item = &'a mut Outage>) {
    for outage in outages {
        outage.until = outage.until.min(now());
    }
}
