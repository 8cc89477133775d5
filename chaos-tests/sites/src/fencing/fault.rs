//! Faults at the site of an exclusive workload.

use std::fmt;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rand::rngs::StdRng;
use rand::{RngExt as _, seq::IndexedRandom as _};
use tokio::task::JoinHandle;
use verbund_kit::{Signal, until_async};
use verbund_testbed::{Component, Site, WAIT_TIMEOUT};

use crate::Federation;
use crate::kubernetes::recovered;

/// Pause between cutting the link and a second fault, while the federation waits for the end of the
/// lease.
const MEANWHILE: Duration = Duration::from_secs(3);
/// The pause between two attempts of a user to scale up. Each attempt starts and stops containers
/// on the machine that all sites share. With shorter pauses, the other site could not start its own
/// containers.
const INSISTS: Duration = Duration::from_secs(2);

/// A fault at the site where the workload runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, clap::ValueEnum)]
pub enum Fault {
    /// The site is cut off from all other sites.
    LinkCut,
    /// Its agent is killed and does not come back.
    AgentKilled,
    /// Its agent is paused for longer than the lease, and then continues.
    AgentStopped,
    /// Its API server is killed, and its link cut.
    ApiServerDead,
    /// Its daemon is stopped or paused.
    DaemonStopped,
    /// Its link is cut, and the leader is killed while the federation waits.
    LeaderChanged,
    /// Its link is cut, and two voters are killed and restarted while the federation waits.
    VotersRestarted,
    /// Its link is cut, and repaired at about the time when its lease ends.
    SiteReturns,
    /// Its link is cut, and a user there scales the workload up repeatedly.
    ScaledUp,
    /// Its link is cut, and a user there deletes the workload's pods by force, so that no kubelet
    /// confirms their end.
    PodsForced,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::LinkCut => "link cut",
            Self::AgentKilled => "agent killed for good",
            Self::AgentStopped => "agent stopped beyond the lease",
            Self::ApiServerDead => "API server dead, link cut",
            Self::DaemonStopped => "daemon stopped",
            Self::LeaderChanged => "leader changed during the wait",
            Self::VotersRestarted => "voters restarted during the wait",
            Self::SiteReturns => "site returns in the middle",
            Self::ScaledUp => "scaled up at the fenced site",
            Self::PodsForced => "pods deleted by force, link cut",
        })
    }
}

impl Fault {
    /// Returns true if the printed limit (lease + margin + 2 s) holds for the activation elsewhere.
    /// It does not hold if voters restart their wait, if the quorum is lost for a while, or if the
    /// site may continue.
    #[must_use]
    pub fn is_bounded(self) -> bool {
        !matches!(self, Self::LeaderChanged | Self::VotersRestarted | Self::SiteReturns)
    }

    /// Returns true if the workload must move.
    #[must_use]
    pub fn moves(self) -> bool {
        self != Self::SiteReturns
    }

    /// Injects the fault at `victim`.
    pub(super) fn strike(
        self,
        federation: &mut Federation,
        victim: usize,
        random: &mut StdRng,
    ) -> Result<()> {
        let name = federation.name(victim).to_owned();
        match self {
            Self::AgentKilled => federation.kill_agent(victim),
            Self::AgentStopped => federation.agent(victim)?.signal(Signal::STOP),
            Self::DaemonStopped if random.random() => federation.kit.sites[victim].terminate(),
            Self::DaemonStopped => federation.kit.sites[victim].freeze(),
            Self::ApiServerDead => {
                federation.cluster(victim)?.kill(Component::ApiServer)?;
                federation.testbed.cut_off(&name)
            }
            _ => federation.testbed.cut_off(&name),
        }
    }

    /// Injects the second fault while the federation waits. `other` is the member of the fallback.
    /// Lease and margin are in milliseconds.
    pub(super) async fn meanwhile(
        self,
        federation: &mut Federation,
        (victim, other): (usize, usize),
        workload: &str,
        (lease, margin): (u64, u64),
        random: &mut StdRng,
    ) -> Result<Option<JoinHandle<()>>> {
        match self {
            Self::LeaderChanged => {
                tokio::time::sleep(MEANWHILE).await;
                change_leader(federation, victim).await?;
            }
            Self::VotersRestarted => {
                tokio::time::sleep(MEANWHILE).await;
                restart_two(federation, (victim, other), random).await?;
            }
            Self::SiteReturns => {
                let after = random.random_range(lease - 1_000..lease + margin + 1_500);
                tokio::time::sleep(Duration::from_millis(after)).await;
                let name = federation.name(victim).to_owned();
                federation.testbed.reconnect(&name)?;
            }
            Self::ScaledUp => {
                let (site, namespace) = (federation.cluster(victim)?.clone(), workload.to_owned());
                return Ok(Some(tokio::spawn(scale_up(site, namespace))));
            }
            Self::PodsForced => {
                let all = [
                    "delete",
                    "pods",
                    "--all",
                    "--force",
                    "--grace-period",
                    "0",
                    "--namespace",
                    workload,
                ];
                federation.cluster(victim)?.kubectl(&all).await?;
            }
            _ => {}
        }
        Ok(None)
    }

    /// Repairs the fault.
    pub(super) async fn mend(self, federation: &mut Federation, victim: usize) -> Result<()> {
        let name = federation.name(victim).to_owned();
        federation.testbed.reconnect(&name)?;
        let site = federation.cluster(victim)?.clone();
        if !site.is_alive(Component::ApiServer) {
            site.start(Component::ApiServer)?;
            recovered(&site).await?;
        }
        federation.revive(victim)
    }
}

/// Kills the leader, waits for another one, and restarts it.
async fn change_leader(federation: &mut Federation, victim: usize) -> Result<()> {
    let others: Vec<usize> =
        (0..federation.kit.sites.len()).filter(|member| *member != victim).collect();
    let first = *others.first().context("a federation has other members")?;
    let (leader, _) = until_async("a leader among the remaining members", WAIT_TIMEOUT, || async {
        let leader = federation.leader(first).await?;
        ensure!(leader != victim, "the lost site still counts as the leader");
        Ok(leader)
    })
    .await?;
    let witness = *others
        .iter()
        .find(|member| **member != leader)
        .context("the leader is the only remaining member")?;
    federation.kit.sites[leader].kill()?;
    federation.another_leader(witness, leader).await?;
    federation.revive(leader)
}

/// Sends `SIGKILL` to two voters that have neither copy, and restarts them.
async fn restart_two(
    federation: &mut Federation,
    (victim, other): (usize, usize),
    random: &mut StdRng,
) -> Result<()> {
    let bystanders: Vec<usize> = (0..federation.kit.sites.len())
        .filter(|member| *member != victim && *member != other)
        .collect();
    let two: Vec<usize> = bystanders.sample(random, 2).copied().collect();
    for member in &two {
        federation.kit.sites[*member].kill()?;
    }
    two.into_iter().try_for_each(|member| federation.revive(member))
}

/// Scales up repeatedly, like a user or an autoscaler that ignores the answers.
async fn scale_up(site: Site, namespace: String) {
    for replicas in (2..5).cycle() {
        let replicas = replicas.to_string();
        let scale =
            ["scale", "deployment", "writer", "--namespace", &namespace, "--replicas", &replicas];
        // This should be refused, or have no effect.
        let _refused = site.kubectl(&scale).await;
        tokio::time::sleep(INSISTS).await;
    }
}
