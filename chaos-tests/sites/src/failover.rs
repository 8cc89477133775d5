//! Measures how long a parallel workload is interrupted when its site is lost.

use std::fmt;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};

use crate::Federation;

/// The maximum number of times that the leader is changed.
const MOST_TURNS: usize = 10;

/// The way in which the site of the workload is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Loss {
    /// The site is cut off from all other sites, but everything there keeps running.
    LinkCut,
    /// Daemon, agent, cluster and containers end at the same time.
    PowerOff,
    /// The agent is killed, then the link is cut.
    AgentKilledThenCut,
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::LinkCut => "link cut",
            Self::PowerOff => "all processes killed",
            Self::AgentKilledThenCut => "agent killed, then link cut",
        })
    }
}

impl Loss {
    pub const ALL: [Self; 3] = [Self::LinkCut, Self::PowerOff, Self::AgentKilledThenCut];

    pub async fn strike(self, federation: &mut Federation, victim: usize) -> Result<()> {
        let name = federation.name(victim).to_owned();
        match self {
            Self::LinkCut => federation.testbed.cut_off(&name),
            Self::PowerOff => federation.cluster(victim)?.clone().power_off().await,
            Self::AgentKilledThenCut => {
                federation.kill_agent(victim)?;
                federation.testbed.cut_off(&name)
            }
        }
    }

    pub async fn mend(self, federation: &mut Federation, victim: usize) -> Result<()> {
        let name = federation.name(victim).to_owned();
        federation.testbed.reconnect(&name)?;
        if self == Self::PowerOff {
            federation.cluster(victim)?.clone().power_on().await?;
        }
        federation.revive(victim)?;
        federation.kit.sites[victim].ready().await.map(drop)
    }
}

/// Loses the site of `workload`, and returns the time from the loss to the first write of a
/// container at the fallback. `led` decides whether the lost site leads at that time. Repairs
/// everything afterwards.
pub async fn measure(
    federation: &mut Federation,
    workload: &str,
    loss: Loss,
    led: bool,
) -> Result<Duration> {
    federation.kit.forget_losses()?;
    let (victim, other) = ready(federation, workload, led).await?;
    let to = federation.cluster_name(other)?;
    let begin = federation.sink.now();
    loss.strike(federation, victim).await?;
    let first = federation
        .first_write(workload, &to, begin)
        .await
        .with_context(|| format!("after {loss}"))?;
    loss.mend(federation, victim).await?;
    federation.settled(workload).await.with_context(|| format!("after {loss} was mended"))?;
    Ok(first - begin)
}

/// Waits until the workload is settled, and the member where it runs leads or not, as wanted.
/// Returns that member and the fallback. A change of the leader may itself move the workload. If
/// its site must not lead, a member without a cluster gets the lead, because otherwise the workload
/// might keep moving between the sites.
async fn ready(federation: &mut Federation, workload: &str, led: bool) -> Result<(usize, usize)> {
    for _ in 0..MOST_TURNS {
        let victim = federation.settled(workload).await.context("before the loss")?;
        let other = federation.fallback_of(victim)?;
        if (federation.leader(other).await? == victim) == led {
            return Ok((victim, other));
        }
        let leader = if led { victim } else { federation.without_cluster().unwrap_or(other) };
        federation.let_lead(leader).await?;
    }
    bail!(
        "the site of {workload} {}",
        if led { "does not become the leader" } else { "remains the leader" }
    )
}
