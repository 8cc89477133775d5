//! Runs the schedules of `make chaos` on real clusters, with a database under pgbench.
//!
//! The daemons here have no disks and clocks that a test can break. So those faults hit the
//! database instead, and of the acts only moves are carried out.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use tokio::time::sleep;
use verbund_chaos::schedule::{Act, Fault, Step, Target};
use verbund_testbed::Component;

use super::history;
use super::trial::{Roles, Trial};
use super::workload::{NAME, with_pgbench};
use crate::operator::until;

/// The share of a core that a starved site gets, in percent.
const STARVED: u32 = 20;

/// What happened in the runs so far.
#[derive(Debug, Default)]
pub struct Totals {
    /// The faults that hit, by kind.
    pub faults: BTreeMap<&'static str, usize>,
    /// The longest time from a repair until the standby had every row again.
    pub longest_heal: Duration,
    pub rows: usize,
}

impl Trial {
    /// Runs the schedule of a seed. Fails if a row is missing, if two sites acknowledge rows, or if
    /// the database does not heal.
    pub async fn run_schedule(
        &mut self,
        seed: u64,
        instances: u32,
        totals: &mut Totals,
    ) -> Result<()> {
        self.deploy().await?;
        let roles = self.change(self.document(instances)).await?;
        self.database(roles.active)?.prepare_pgbench().await?;
        let mut roles = self.change(with_pgbench(self.document(instances))).await?;

        let (mut calm, mut epoch) = (self.client.now(), self.replication()?.epoch);
        for step in verbund_chaos::generate::schedule(seed).steps.into_iter().chain([Step::Heal]) {
            match step {
                Step::Fault(fault) => match self.strike(fault, roles).await {
                    Ok(kind) => {
                        println!("  {:.0} s: {kind}, {step}", self.client.now().as_secs_f64());
                        *totals.faults.entry(kind).or_default() += 1;
                    }
                    Err(error) => {
                        println!("  not counted, because {step} found nothing to hit: {error:#}")
                    }
                },
                Step::Wait(millis) => sleep(Duration::from_millis(millis)).await,
                Step::Repair => self.end_faults().await?,
                Step::Heal => {
                    self.end_faults().await?;
                    let repaired = Instant::now();
                    roles = self.settled().await?;
                    totals.longest_heal = totals.longest_heal.max(repaired.elapsed());
                    totals.rows = self.check(roles).await?;

                    let (now, changes) = (
                        self.replication()?.epoch,
                        history::site_changes(&self.client.rows(), calm),
                    );
                    ensure!(
                        changes <= now - epoch,
                        "TWO PRIMARIES: {changes} changes of site from epoch {epoch} to {now}"
                    );
                    println!(
                        "  healed after {:.0} s, at {}",
                        repaired.elapsed().as_secs_f64(),
                        self.federation.name(roles.active)
                    );
                    (calm, epoch) = (self.client.now(), now);
                    self.federation.kit.forget_losses()?;
                }
                Step::Act(Act::Move(_) | Act::Drain(_)) => {
                    let to = self.federation.cluster_name(roles.standby)?;
                    until("a move", async || {
                        self.run(&["move", NAME, "--to", &to, "--yes", "--no-wait"])
                    })
                    .await?;
                    println!("  moving to {to}");
                }
                Step::Act(_) | Step::Blip(_) => {}
            }
        }
        Ok(())
    }

    /// Begins a fault, and returns its kind.
    async fn strike(&mut self, fault: Fault, roles: Roles) -> Result<&'static str> {
        let members = self.federation.kit.sites.len();
        let leader = (0..members).find_map(|witness| self.federation.kit.leader(witness).ok());
        let member = |target| match target {
            Target::Leader => leader.unwrap_or_default(),
            Target::Node(number) => number % members,
        };
        let cluster =
            |number: usize| if number.is_multiple_of(3) { roles.standby } else { roles.active };
        let names: Vec<String> =
            (0..members).map(|member| self.federation.name(member).to_owned()).collect();
        let others = |target| (1..members).map(move |step| (member(target) + step) % members);
        let pair = |one, other| {
            let other = if member(other) == member(one) {
                (member(one) + 1) % members
            } else {
                member(other)
            };
            (&names[member(one)], &names[other])
        };

        let (testbed, sites) = (&self.federation.testbed, &mut self.federation.kit.sites);
        Ok(match fault {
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
                .federation
                .cluster(cluster(site))?
                .kill(Component::ApiServer)
                .map(|()| "kill API server")?,
            Fault::Starve(target) => self
                .federation
                .cluster(cluster(member(target)))?
                .limit_processor(Some(STARVED))
                .map(|()| "starve")?,

            Fault::FailingDisk(target) => self
                .database(cluster(member(target)))?
                .shell("kill -KILL $(head -1 $PGDATA/postmaster.pid)")
                .await
                .map(|_| "kill PostgreSQL")?,
            Fault::FullDisk(target) => {
                let database = self.database(cluster(member(target)))?;
                database
                    .delete_pods(&[database.primary_pod().await?])
                    .await
                    .map(|()| "delete primary's pod")?
            }
            Fault::OldDisk(target) | Fault::Clock(target, _) => {
                let database = self.database(cluster(member(target)))?;
                let last =
                    database.instances().await?.pop().context("the database has no instance")?;
                database.delete_pods(&[last]).await.map(|()| "delete last instance's pod")?
            }
            Fault::SlowDisk(..) => self
                .federation
                .cluster(roles.standby)?
                .cut_off_pods()
                .map(|()| "break replication")?,
        })
    }

    async fn power_off(&self, members: &[usize]) -> Result<()> {
        for member in members {
            self.federation.cluster(*member)?.power_off().await?;
        }
        Ok(())
    }
}
