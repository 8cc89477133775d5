//! Everything that runs during one schedule: machines, agents, people and clients.

mod setup;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::Value;
use tokio::runtime::Handle;
use verbund_api::Status;
use verbund_kit::api::Connection;
use verbund_kit::{Author, Cluster, metrics};
use verbund_model::NodeId;
use verbund_model::resource::Millis;
use verbund_testbed::{Space, Testbed, WAIT_TIMEOUT, until_blocking};

pub use self::setup::document;
use crate::check::suspect::Suspect;
use crate::desk::Desk;
use crate::load::{self, History, Load, TRY};
use crate::machine::{METRICS, Machine};
use crate::release::Release;
use crate::schedule::SiteNumber;
use crate::shop::Shop;

/// The zone in which each workload has its name.
pub const ZONE: &str = "dvc.example";
/// The workload that breaks a binding rule.
pub const OFFENDER: &str = "parallel-2";

pub struct Site {
    pub agent: Cluster,
    /// The agent's own namespace, so that it can be cut off from its daemon.
    pub space: Space,
    /// False once the site has left or was excluded. Its processes keep running.
    pub member: bool,
}

/// A time in which something was down. `until` is [`Millis::MAX`] while it lasts.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    pub site: SiteNumber,
    pub from: Millis,
    pub until: Millis,
}

/// What the harness has done and seen, for the checks at the end.
#[derive(Default)]
pub struct Record {
    /// The clients' history of each federation generation that has ended, with the last index that
    /// the next one kept.
    pub histories: Vec<(History, u64)>,
    /// When no daemon of a site ran.
    pub dead_sites: Vec<Outage>,
    pub paused_agents: Vec<Outage>,
}

pub struct World {
    pub runtime: Handle,
    pub desk: Desk,
    pub machines: Vec<Machine>,
    /// All sites that have ever joined.
    pub sites: BTreeMap<SiteNumber, Site>,
    /// The user who writes, reads and watches.
    pub author: Author,
    pub load: Option<Load>,
    /// The number of active copies that each workload should have. Those of orders are included.
    pub workloads: BTreeMap<String, usize>,
    pub orders: Vec<String>,
    /// From the first order on.
    pub shop: Option<Shop>,
    /// Until the federation has healed.
    pub release: Option<Release>,
    /// The workloads at a suspended site, and at an excluded one until the next healing.
    pub suspended: Option<Suspect>,
    pub excluded: Option<Suspect>,
    pub record: Record,
    has_delay: bool,
    shim_library: PathBuf,
    /// Dropped last, after all processes have ended.
    pub testbed: Testbed,
}

impl World {
    /// Returns the nodes of all members.
    pub fn nodes(&self) -> impl Iterator<Item = &Machine> {
        self.machines.iter().filter(|machine| machine.member)
    }

    /// Returns the positions of a site's nodes in [`World::machines`].
    pub fn nodes_of(&self, site: SiteNumber) -> Vec<usize> {
        self.positions(|machine| machine.site == site)
    }

    /// Returns the positions of the members' nodes that meet a condition.
    pub fn positions(&self, condition: impl Fn(&Machine) -> bool) -> Vec<usize> {
        (0..self.machines.len())
            .filter(|at| self.machines[*at].member && condition(&self.machines[*at]))
            .collect()
    }

    pub fn first_node(&self, site: SiteNumber) -> Result<&Machine> {
        self.nodes()
            .find(|machine| machine.site == site)
            .with_context(|| format!("s{site} is not a member"))
    }

    /// Returns a running node, at which people work.
    pub fn any_node(&self) -> Result<&Machine> {
        self.nodes().find(|machine| machine.runs()).context("no node runs")
    }

    pub fn members(&self) -> impl Iterator<Item = (SiteNumber, &Site)> {
        self.sites.iter().filter(|(_, site)| site.member).map(|(number, site)| (*number, site))
    }

    pub fn site(&mut self, site: SiteNumber) -> Result<&mut Site> {
        self.sites.get_mut(&site).with_context(|| format!("s{site} has not joined"))
    }

    /// Returns a metric of a daemon or an agent. Fails if the process does not answer.
    pub fn metric(&self, at: SocketAddr, name: &str) -> Result<f64> {
        let page = self.runtime.block_on(async {
            tokio::time::timeout(Duration::from_secs(1), metrics::read_at(at)).await
        })??;
        metrics::value(&page, &format!("verbund_{name}"))
            .with_context(|| format!("no metric {name} at {at}"))
    }

    /// Returns true if a daemon answers, and this metric is 1.
    pub fn reports(&self, machine: &Machine, name: &str) -> bool {
        self.metric(machine.address(METRICS), name).is_ok_and(|value| value > 0.5)
    }

    pub fn connect(&self, at: &Machine) -> Result<Connection> {
        let endpoint = self.desk.endpoint(at)?;
        self.runtime
            .block_on(load::connect(&endpoint, &self.author))
            .with_context(|| format!("connecting to {}", at.name()))
    }

    pub fn get(&self, connection: &mut Connection, path: &str) -> Result<Value> {
        self.runtime
            .block_on(async { tokio::time::timeout(TRY, connection.get_json(path)).await })?
    }

    pub fn status(&self, at: &Machine) -> Result<Status> {
        Ok(serde_json::from_value(self.get(&mut self.connect(at)?, "/v1/status")?)?)
    }

    /// Returns the id of a running node. Waits until it answers.
    pub fn node_id(&self, of: &Machine) -> Result<NodeId> {
        until_blocking(&format!("the id of {}", of.name()), WAIT_TIMEOUT, || {
            self.status(of)?.node.context("the node has no id")
        })
    }

    /// Returns how many nodes should vote.
    pub fn seats(&self) -> u32 {
        match self.members().count() {
            0..=2 => 1,
            3 | 4 => 3,
            _ => 5,
        }
    }

    /// Starts the clients of the current federation generation.
    pub fn start_load(&mut self) -> Result<()> {
        let generation = u32::try_from(self.record.histories.len())?;
        let first = self.desk.endpoint(self.any_node()?)?;
        self.load =
            Some(self.runtime.block_on(Load::start(self.author.clone(), generation, &first))?);

        self.positions(|_| true).into_iter().try_for_each(|at| self.start_clients(at))
    }

    fn start_clients(&mut self, at: usize) -> Result<()> {
        if let Some(load) = &mut self.load {
            let (machine, _inside) = (&self.machines[at], self.runtime.enter());
            load.add_clients(machine.name(), self.desk.endpoint(machine)?);
        }
        Ok(())
    }

    /// Stops the clients. Writes up to the index `kept` must survive.
    pub fn stop_load(&mut self, kept: u64) {
        if let Some(load) = self.load.take() {
            self.record.histories.push((self.runtime.block_on(load.stop()), kept));
        }
    }
}

/// Returns the address to which the names of a site's workloads lead.
pub fn ingress(site: SiteNumber) -> String {
    format!("192.0.2.{site}")
}

/// Returns the name of a site's organisation, and of its administrator's key.
pub fn organisation(site: SiteNumber) -> String {
    format!("o{site}")
}
