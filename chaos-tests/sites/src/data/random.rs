//! Runs the schedules of `make chaos` on real clusters, with a database under pgbench.
//!
//! The daemons here have no disks and clocks that a test can break. So those faults hit the
//! database instead, and of the acts only moves are carried out.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use tokio::time::sleep;
use verbund_chaos::schedule::{Act, Fault, Step};

use super::database::Database;
use super::history;
use super::trial::{Roles, Trial};
use super::workload::{NAME, with_pgbench};
use crate::Federation;
use crate::operator::until;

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
                Step::Fault(fault) => match self.hit(fault, roles).await {
                    Ok(kind) => {
                        println!("  {:.0} s: {kind}, {step}", self.client.now().as_secs_f64());
                        *totals.faults.entry(kind).or_default() += 1;
                    }
                    Err(error) => {
                        println!("  not counted, because {step} found nothing to hit: {error:#}")
                    }
                },
                Step::Wait(millis) => sleep(Duration::from_millis(millis)).await,
                Step::Repair => self.federation.end_faults().await?,
                Step::Heal => {
                    self.federation.end_faults().await?;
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
                Step::Act(_) | Step::Blip(_) | Step::Start(_) | Step::Writes => {}
            }
        }
        Ok(())
    }

    /// Begins a fault, and returns its kind.
    async fn hit(&mut self, fault: Fault, roles: Roles) -> Result<&'static str> {
        match self.federation.strike(fault, roles).await? {
            Some(kind) => Ok(kind),
            None => strike_database(&self.federation, NAME, fault, roles).await,
        }
    }
}

/// Lets a fault of a disk or a clock hit the database of a workload. Returns its kind.
pub(crate) async fn strike_database(
    federation: &Federation,
    workload: &'static str,
    fault: Fault,
    roles: Roles,
) -> Result<&'static str> {
    let database = |target| {
        let site = federation.cluster(federation.copy_of(target, roles))?;
        anyhow::Ok(Database(site.clone(), workload))
    };

    match fault {
        Fault::FailingDisk(target) => {
            let kill = "kill -KILL $(head -1 $PGDATA/postmaster.pid)";
            database(target)?.shell(kill).await.map(|_| "kill PostgreSQL")
        }
        Fault::FullDisk(target) => {
            let database = database(target)?;
            database
                .delete_pods(&[database.primary_pod().await?])
                .await
                .map(|()| "delete primary's pod")
        }
        Fault::OldDisk(target) | Fault::Clock(target, _) => {
            let database = database(target)?;
            let last = database.instances().await?.pop().context("the database has no instance")?;
            database.delete_pods(&[last]).await.map(|()| "delete last instance's pod")
        }
        _ => federation.cluster(roles.standby)?.cut_off_pods().map(|()| "break replication"),
    }
}
