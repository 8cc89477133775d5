//! The plan of one run: the size of the federation, and its faults and acts in order. It is saved
//! as JSON.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The number of a site, from 1. Site 1 is `s1`, with the organisation `o1` and the cluster `s1-1`.
pub type SiteNumber = usize;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Schedule {
    /// The number of nodes of each site.
    pub nodes: Vec<usize>,
    pub timings: Profile,
    /// True if the links between sites have 30 ms of delay, with jitter.
    pub delay: bool,
    /// The seed of the owners' acts, which run beside the steps.
    #[serde(default)]
    pub owners: u64,
    /// True if the federation restricts reads, and seals manifests.
    #[serde(default)]
    pub need_to_know: bool,
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    Standard,
    Quick,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Step {
    /// Begins a fault, which lasts until the next repair.
    Fault(Fault),
    /// Waits for this many milliseconds.
    Wait(u64),
    /// Ends all faults, and starts the processes that they ended.
    Repair,
    /// Repairs the faults that still last, and waits until the federation has healed.
    Heal,
    Act(Act),
    /// A fault of 6 s in a healed federation, which must not move or stop anything, or open an
    /// incident.
    Blip(Fault),
    /// Starts the nodes and the agent of one site again. The faults of other sites last.
    Start(SiteNumber),
    /// Repairs nothing, and waits until a user has written at each running node, and the voters
    /// are in place (I21).
    Writes,
}

/// The node that a fault hits. If another fault has hit it since the last repair, the next node
/// takes its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Target {
    Leader,
    /// A position among the nodes of all members, counted round.
    Node(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fault {
    Kill(Target),
    /// Kills the daemon, and its disk loses everything that was not synced.
    PowerOff(Target),
    /// Stops the daemon in order.
    Restart(Target),
    Pause(Target),
    /// Cuts the node off from all other nodes.
    Isolate(Target),
    /// The node sends, but receives nothing from other nodes.
    Deaf(Target),
    /// Cuts one link in both directions.
    Cut(Target, Target),
    /// Drops the packets from the first node to the second.
    OneWay(Target, Target),
    /// The node's links lose this percentage of their packets.
    Loss(Target, u8),
    /// Each fsync takes this many milliseconds longer.
    SlowDisk(Target, u32),
    /// The next fsync of the Raft log fails.
    FailingDisk(Target),
    FullDisk(Target),
    /// The node starts on a copy of its disk that is some seconds old. The repair puts the newer
    /// one back.
    OldDisk(Target),
    Starve(Target),
    /// The node's clock jumps by this many seconds.
    Clock(Target, i64),
    /// The clocks of all nodes jump by this many seconds, and a user with the same clock tries to
    /// write.
    Clocks(i64),
    /// Kills the node that votes for a site.
    KillVoter(SiteNumber),
    /// Announces the absence of a site's nodes, and stops them. The site keeps its vote.
    Away(SiteNumber),
    KillAgent(SiteNumber),
    PauseAgent(SiteNumber),
    CutAgent(SiteNumber),
    /// Nodes and agent of a site lose power. It may be a former member.
    LoseSite(SiteNumber),
    /// Kills a majority of the voters.
    LoseQuorum,
    /// All nodes lose power at the same time.
    Blackout,
    /// Provokes a moment at a site, and kills the leader in it.
    Ambush(Moment, SiteNumber),
}

/// A moment between two steps of the leader. Random times nearly always miss it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Moment {
    /// The voters have refused a lease on disk, and the verdict is not submitted yet.
    Refusal,
    /// The voters have confirmed the loss of a site, and the verdict is not submitted yet.
    Loss,
    /// The leader is about to open the next lease.
    Opening,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Act {
    /// The next site joins, with a cluster.
    Join,
    Leave(SiteNumber),
    Exclude(SiteNumber),
    Suspend(SiteNumber),
    Resume(SiteNumber),
    Drain(SiteNumber),
    Uncordon(SiteNumber),
    /// The site hosts nobody, so that the workloads that can move leave it.
    Unhost(SiteNumber),
    /// The site deletes its hosting.
    Host(SiteNumber),
    /// Moves an exclusive workload to the site's cluster.
    Move(SiteNumber),
    RotateCa(SiteNumber),
    /// Replaces the site's root, and its CA.
    RotateRoot(SiteNumber),
    /// The site's nodes restart with new addresses for their peers.
    Readdress(SiteNumber),
    /// Sets the time after which a site has returned, in milliseconds.
    Timings(u32),
    /// A node of the site loses its disk, and is replaced.
    Replace(SiteNumber),
    /// A clerk orders a service at a portal.
    Order,
    /// A job begins to update a parallel workload, one cluster after the other.
    Release,
    /// All other sites lose their nodes, and the federation is founded again from this site's
    /// shorter log.
    Recover(SiteNumber),
    /// All sites lose their nodes, and the federation is founded again from this site's backup.
    Restore(SiteNumber),
}

impl Step {
    /// Returns the name under which reports count a fault or an act.
    #[must_use]
    pub fn kind(&self) -> Option<String> {
        let value = match self {
            Self::Fault(fault) => serde_json::to_value(fault).ok()?,
            Self::Act(act) => serde_json::to_value(act).ok()?,
            Self::Blip(_) => "blip".into(),
            Self::Wait(_) | Self::Repair | Self::Heal | Self::Start(_) | Self::Writes => {
                return None;
            }
        };

        value.as_str().map(str::to_owned).or_else(|| value.as_object()?.keys().next().cloned())
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&serde_json::to_string(self).map_err(|_| fmt::Error)?)
    }
}

/// Writes JSON with one step in each line, so that people can shorten a schedule by hand.
impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { nodes, timings, delay, owners, need_to_know, steps } = self;
        let timings = serde_json::to_string(timings).map_err(|_| fmt::Error)?;
        let steps: Vec<String> = steps.iter().map(|step| format!("  {step}")).collect();

        writeln!(
            f,
            "{{\"nodes\": {nodes:?}, \"timings\": {timings}, \"delay\": {delay}, \"owners\": {owners}, \
             \"need_to_know\": {need_to_know}, \"steps\": ["
        )?;
        write!(f, "{}\n]}}", steps.join(",\n"))
    }
}
