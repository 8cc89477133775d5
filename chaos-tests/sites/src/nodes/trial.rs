//! The same application without Verbund and at two fence levels, all on one node.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde_json::json;
use verbund_model::resource::CopyRole;
use verbund_testbed::{STORAGE_CLASS, Site};

use super::client::Client;
use super::events::{NodeEvent, add_workers, confirm_stopped_on, node_of};
use crate::applications::Workload;
use crate::failover::Loss;
use crate::operator::{self, step, timed};
use crate::{Federation, Guards, Plan, kubernetes};

const MANIFESTS: &str = include_str!("application.yaml");
const APPLICATION: &str = "app=items";

/// The namespace without Verbund, and the workloads. The first word of a name is its fence level.
const PLAIN: &str = "plain";
const GUARD: &str = "guard-items";
const AGENT: &str = "agent-items";
const WORKLOADS: [&str; 2] = [GUARD, AGENT];
/// The port of the first of them. Kubernetes assigns the lowest node ports last.
const FIRST_PORT: u16 = 30_050;

/// The member with several nodes, and the other one, at which the operator may confirm a stop.
const HOME: usize = 1;
const AWAY: usize = 0;

/// The longest times for which the clients got no answer during an event.
#[derive(Clone, Copy, Debug)]
pub struct Outages {
    pub plain: Duration,
    pub guard: Duration,
    pub agent: Duration,
}

pub struct Trial {
    pub federation: Federation,
    home: Site,
    plain: Client,
    /// The clients of [`WORKLOADS`].
    clients: [Client; 2],
}

impl Trial {
    /// Starts the federation with the standard timings, and the three applications.
    pub async fn start(directory: &Path, is_upgradable: bool) -> Result<Self> {
        let plan = Plan { timings: "standard", is_upgradable, ..Plan::of(3, Guards::Real) };
        let federation = timed("the federation starts", Federation::up(directory, &plan)).await?;
        operator::add_context(&federation)?;
        timed("the clusters have Services and storage", prepare(&federation)).await?;

        let home = federation.cluster(HOME)?.clone();
        timed("two nodes join", add_workers(&home)).await?;
        federation.measured(STORAGE_CLASS).await?;

        home.kubectl(&["create", "namespace", PLAIN]).await?;
        let file = write_manifests(&federation, PLAIN, FIRST_PORT)?;
        home.kubectl(&["apply", "--namespace", PLAIN, "-f", &file]).await?;
        apply(&federation, GUARD, FIRST_PORT + 1)?;
        apply(&federation, AGENT, FIRST_PORT + 2)?;

        let client = |port: u16| Client::start(SocketAddr::from((home.address(), port)));
        let (plain, clients) = (client(FIRST_PORT), [FIRST_PORT + 1, FIRST_PORT + 2].map(client));
        let mut trial = Self { federation, home, plain, clients };
        for name in WORKLOADS {
            if trial.workload(name).settled().await?.active != HOME {
                trial.move_to(name, HOME)?;
            }
        }
        Ok(trial)
    }

    /// Lets an event happen to the applications' node. Fails if that moves a workload or loses an
    /// item, or if a move away or a failover back fails afterwards.
    pub async fn run(&mut self, event: NodeEvent) -> Result<Outages> {
        let node = self.gather().await?;
        let before = self.epochs_at_home().await?;

        let begin = Instant::now();
        timed(&format!("{event} of {node}"), event.happen(&self.home, &node)).await?;
        self.answer_again().await?;
        ensure!(self.epochs_at_home().await? == before, "the event has activated a workload again");

        let [guard, agent] = self.clients.each_ref().map(|client| client.outage_since(begin));
        let outages = Outages { plain: self.plain.outage_since(begin), guard, agent };
        self.expect_items_at(HOME).await?;

        self.move_to(GUARD, AWAY)?;
        if event == NodeEvent::Replacement {
            self.expect_refusal_until_confirmed(&node).await?;
        }
        self.move_to(AGENT, AWAY)?;
        self.expect_items_at(AWAY).await?;

        self.fail_over().await?;
        Ok(outages)
    }

    /// Control: an item is deleted from a volume, and the check must miss it.
    pub async fn control(&mut self) -> Result<()> {
        let delete = "cd /data; rm $(ls | grep '^[0-9]' | sort -n | tail -n 20)";
        let exec = ["exec", "deployment/items", "-c", "items", "--", "sh", "-c", delete];
        self.workload(AGENT).kubectl(HOME, &exec).await?;

        let error = self.expect_items_at(HOME).await.err().context("VOID: no item is missed")?;
        ensure!(error.to_string().starts_with("LOST"), "the control failed otherwise: {error:#}");
        println!("control: deleted items are reported as lost");
        Ok(())
    }

    /// Returns what Verbund and the clusters report about the workloads.
    pub async fn diagnosis(&mut self) -> String {
        let mut text = self.home.kubectl(&["get", "nodes"]).await.unwrap_or_default();
        for name in WORKLOADS {
            text += &self.workload(name).diagnosis().await;
        }
        text
    }

    fn workload(&mut self, name: &'static str) -> Workload<'_> {
        Workload::new(&mut self.federation, name, false)
    }

    /// Brings all applications to the node of the plain one, and returns that node.
    async fn gather(&self) -> Result<String> {
        self.answer_again().await?;
        let node = node_of(&self.home, PLAIN, APPLICATION).await?;
        let others: Vec<String> =
            self.home.nodes().into_iter().skip(1).filter(|other| *other != node).collect();

        for other in &others {
            self.home.drain(other).await?;
        }
        self.answer_again().await?;
        for other in &others {
            self.home.uncordon(other).await?;
        }

        for name in WORKLOADS {
            let found = node_of(&self.home, name, APPLICATION).await?;
            ensure!(found == node, "{name} runs on {found}, not on {node}");
        }
        Ok(node)
    }

    async fn answer_again(&self) -> Result<()> {
        let now = Instant::now();
        let all = || self.clients.iter().chain([&self.plain]);
        step("all clients get answers", async || {
            all().try_for_each(|client| client.expect_answer_after(now))
        })
        .await
    }

    /// Waits until the standbys have all files, and returns the epochs of the workloads.
    async fn epochs_at_home(&mut self) -> Result<Vec<u64>> {
        let mut epochs = Vec::new();
        for name in WORKLOADS {
            let mut workload = self.workload(name);
            ensure!(workload.settled().await?.active == HOME, "{name} has left its cluster");
            workload.caught_up(AWAY).await?;
            epochs.push(workload.placement()?.epoch);
        }
        Ok(epochs)
    }

    fn move_to(&self, name: &str, member: usize) -> Result<()> {
        let (to, begin) = (self.federation.cluster_name(member)?, Instant::now());
        self.federation.run(&["move", name, "--to", &to, "--yes"])?;
        println!("  {:>5.1} s  {name} moves to {to}", begin.elapsed().as_secs_f64());
        Ok(())
    }

    /// Nothing shows that the deleted node is off. So at level `agent`, `status` must name the way
    /// out, and a move must be refused while the application keeps running.
    async fn expect_refusal_until_confirmed(&self, node: &str) -> Result<()> {
        let remedy = format!("verbund.de/stopped-on={node}");
        let expect_warning = |is_expected: bool| {
            let status = self.federation.status()?;
            ensure!(status.contains(&remedy) == is_expected, "{status}");
            Ok(())
        };
        step("status names the deleted node", async || expect_warning(true)).await?;

        let error = self.move_to(AGENT, AWAY).err().context("the move was not refused")?;
        ensure!(format!("{error:#}").contains(&remedy), "the move failed otherwise: {error:#}");
        let now = Instant::now();
        step("the application continues", async || self.clients[1].expect_answer_after(now))
            .await?;

        confirm_stopped_on(&self.home, node).await?;
        step("the confirmation ends the warning", async || expect_warning(false)).await
    }

    /// Cuts the power of the other site, so that the workloads return, and starts it again.
    async fn fail_over(&mut self) -> Result<()> {
        self.federation.kit.forget_losses()?;
        let copied = Instant::now();
        for name in WORKLOADS {
            let mut workload = self.workload(name);
            workload.settled().await?;
            workload.caught_up(HOME).await?;
        }

        Loss::PowerOff.strike(&mut self.federation, AWAY).await?;
        let workload = self.workload(AGENT);
        step("a person confirms the stop at level agent", async || {
            let placed = workload.placement()?;
            let old =
                placed.of(CopyRole::Stopping).next().with_context(|| format!("{placed:?}"))?;
            let (cluster, epoch) = (old.cluster.as_str(), old.epoch.to_string());
            let copy = [AGENT, "--cluster", cluster, "--epoch", &epoch, "--yes"];
            workload.run(&[&["cluster", "confirm-stopped"][..], &copy].concat())
        })
        .await?;

        self.clients.iter().for_each(|client| client.forget_after(copied));
        self.expect_items_at(HOME).await?;

        timed("the other site starts again", Loss::PowerOff.mend(&mut self.federation, AWAY))
            .await?;
        self.federation.kit.returned(AWAY).await.map(drop)
    }

    /// Waits until the workloads answer at a member. Fails if an acknowledged item is missing.
    async fn expect_items_at(&self, member: usize) -> Result<()> {
        let address = self.federation.cluster(member)?.address();
        self.clients.iter().for_each(|client| client.turn_to(address));
        self.answer_again().await?;

        for (name, client) in WORKLOADS.iter().zip(&self.clients) {
            let (count, missing) =
                operator::until("a list", async || client.missing().await).await?;
            ensure!(missing.is_empty(), "LOST: {name} lacks the items {missing:?}");
            println!("           {name} has all {count} items");
        }
        Ok(())
    }
}

/// Gives all clusters storage, Services, and the agent's image with the programs that copy files.
async fn prepare(federation: &Federation) -> Result<()> {
    let copier = kubernetes::tested_copier()?;
    let image = kubernetes::image_with_copier(&federation.testbed, &copier, None)?;

    let install = async |site: &Site| {
        site.load(&image).await?;
        site.install_storage().await?;
        site.start_services().await
    };
    let sites = federation.testbed.started();
    try_join_all(sites.iter().map(install)).await.map(drop)
}

/// Writes the manifests for a namespace, and returns their path.
fn write_manifests(federation: &Federation, name: &str, port: u16) -> Result<String> {
    let file = federation.cli().path(&format!("{name}-manifests.yaml"));
    fs::write(&file, MANIFESTS.replace("$PORT", &port.to_string()))?;
    Ok(file.display().to_string())
}

fn apply(federation: &Federation, name: &str, port: u16) -> Result<()> {
    write_manifests(federation, name, port)?;
    let document = json!({
        "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name },
        "spec": {
            "organisation": federation.organisation(),
            "requirements": {
                "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
            },
            "mode": { "exclusive": { "fence": name.split('-').next() } },
            "standby": { "distance": "georedundant" }, "stopBudget": 2_000, "failover": "automatic",
            "rpo": 60, "data": { "volumes": ["data"] },
            "manifestFiles": [format!("{name}-manifests.yaml")],
        },
    });

    let file = federation.cli().path(&format!("{name}.yaml"));
    fs::write(&file, document.to_string())?;
    federation.run(&["apply", "-f", &file.display().to_string()]).map(drop)
}
