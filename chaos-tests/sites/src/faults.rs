//! The faults of `make chaos`, on real clusters.

use std::time::Duration;

use anyhow::Result;
use tokio::time::sleep;
use verbund_chaos::schedule::{Fault, Target};
use verbund_testbed::Component;

use crate::Federation;

/// The share of a core that a starved site gets, in percent.
const STARVED: u32 = 20;

/// The members that have the two copies of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Roles {
    pub active: usize,
    pub standby: usize,
}

impl Roles {
    pub(crate) const fn swapped(self) -> Self {
        Self { active: self.standby, standby: self.active }
    }

    /// Returns the active member for two of three numbers.
    const fn draw(self, number: usize) -> usize {
        if number.is_multiple_of(3) { self.standby } else { self.active }
    }
}

impl Federation {
    /// Repairs all links, and starts all processes that a fault has ended or paused.
    pub(crate) async fn end_faults(&mut self) -> Result<()> {
        self.testbed.heal()?;
        for site in self.testbed.started() {
            site.reconnect_pods()?;
            site.limit_processor(None)?;
            if !site.is_alive(Component::ApiServer) {
                site.power_on().await?;
            }
        }
        (0..self.kit.sites.len()).try_for_each(|member| self.revive(member))
    }

    /// Begins a fault, and returns its kind. Returns `None` for faults of disks and clocks, which a
    /// test cannot break here.
    pub(crate) async fn strike(
        &mut self,
        fault: Fault,
        roles: Roles,
    ) -> Result<Option<&'static str>> {
        let members = self.kit.sites.len();
        let leader = self.any_leader();
        let member = |target| member_of(target, leader, members);
        let cluster = |number| roles.draw(number);
        let names: Vec<String> = (0..members).map(|member| self.name(member).to_owned()).collect();
        let others = |target| (1..members).map(move |step| (member(target) + step) % members);
        let pair = |one, other| {
            let other = if member(other) == member(one) {
                (member(one) + 1) % members
            } else {
                member(other)
            };
            (&names[member(one)], &names[other])
        };

        let (testbed, sites) = (&self.testbed, &mut self.kit.sites);
        Ok(Some(match fault {
            Fault::Kill(target) => sites[member(target)].kill().map(|()| "kill daemon")?,
            Fault::Restart(target) => {
                sites[member(target)].terminate().map(|()| "restart daemon")?
            }
            Fault::Pause(target) => sites[member(target)].freeze().map(|()| "pause daemon")?,
            Fault::LoseQuorum => {
                sites[1..].iter_mut().try_for_each(|site| site.kill()).map(|()| "lose quorum")?
            }
            Fault::KillAgent(site) => {
                sites[cluster(site)].clusters[0].kill().map(|()| "kill agent")?
            }
            Fault::PauseAgent(site) => {
                sites[cluster(site)].clusters[0].freeze().map(|()| "pause agent")?
            }

            Fault::Isolate(target) => {
                testbed.cut_off(&names[member(target)]).map(|()| "isolate")?
            }
            Fault::Cut(one, other) => {
                testbed.cut(pair(one, other).0, pair(one, other).1).map(|()| "cut")?
            }
            Fault::OneWay(one, other) => {
                testbed.lose(pair(one, other).0, pair(one, other).1, 100.0).map(|()| "one-way")?
            }
            Fault::Deaf(target) => {
                others(target).try_for_each(|other| {
                    testbed.lose(&names[other], &names[member(target)], 100.0)
                })?;
                "deaf"
            }
            Fault::Loss(target, percent) => {
                others(target).try_for_each(|other| {
                    testbed.lose(&names[member(target)], &names[other], percent.into())
                })?;
                "packet loss"
            }
            Fault::Ambush(_, site) => {
                testbed.cut_off(&names[cluster(site)])?;
                sleep(Duration::from_secs(2)).await;
                sites[member(Target::Leader)].kill().map(|()| "isolate, then kill leader")?
            }

            Fault::LoseSite(site) => {
                self.power_off(&[cluster(site)]).await.map(|()| "power off")?
            }
            Fault::PowerOff(target) => {
                self.power_off(&[cluster(member(target))]).await.map(|()| "power off")?
            }
            Fault::Blackout => self.power_off(&self.members()).await.map(|()| "blackout")?,
            Fault::CutAgent(site) => self
                .cluster(cluster(site))?
                .kill(Component::ApiServer)
                .map(|()| "kill API server")?,
            Fault::Starve(target) => self
                .cluster(cluster(member(target)))?
                .limit_processor(Some(STARVED))
                .map(|()| "starve")?,

            Fault::FailingDisk(_)
            | Fault::FullDisk(_)
            | Fault::OldDisk(_)
            | Fault::Clock(..)
            | Fault::SlowDisk(..) => return Ok(None),

            Fault::Clocks(_) | Fault::KillVoter(_) | Fault::Away(_) => {
                anyhow::bail!("only make chaos has the fault {fault:?}")
            }
        }))
    }

    /// Returns the member with the copy that a fault at `target` hits.
    pub(crate) fn copy_of(&self, target: Target, roles: Roles) -> usize {
        roles.draw(member_of(target, self.any_leader(), self.kit.sites.len()))
    }

    fn any_leader(&self) -> Option<usize> {
        (0..self.kit.sites.len()).find_map(|witness| self.kit.leader(witness).ok())
    }

    async fn power_off(&self, members: &[usize]) -> Result<()> {
        for member in members {
            self.cluster(*member)?.power_off().await?;
        }
        Ok(())
    }
}

fn member_of(target: Target, leader: Option<usize>, members: usize) -> usize {
    match target {
        Target::Leader => leader.unwrap_or_default(),
        Target::Node(number) => number % members,
    }
}
