//! Exclusions and suspensions of sites that have real data (I7). The agent of an excluded site is
//! killed first, as an intruder would do. So only the other site can end the copying.

mod clients;
mod document;
mod evidence;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::ValueEnum;
use serde_json::Value;
use tokio::time::sleep;
use verbund_kit::federation::COORDINATOR;
use verbund_model::resource::Millis;
use verbund_testbed::{DatabasePrograms, postgres_image};

use self::clients::Client;
use self::document::{CLAIMS, FIRST_PASSWORD, NAME, RPO, document};
use self::evidence::GRACE;
use super::{Setting, Stage, Workload, client};
use crate::Roles;
use crate::operator::step;

/// The member that stays, and the one that is suspended or excluded.
const CLEAN: usize = 0;
const SUSPECT: usize = 1;
/// It is longer than a lease, and than the time between two snapshots.
const WATCH: Duration = Duration::from_secs(RPO / 2);
/// The longest time for which commits may wait for a standby that is cut off.
const MAX_PAUSE: Millis = 10_000;

/// Each case gets a federation of its own, because an exclusion is permanent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ExclusionCase {
    /// The active site is excluded.
    Source,
    /// The active site is excluded without a quorum.
    SourceWithoutQuorum,
    /// The active site is suspended and resumed.
    Suspension,
    /// The active site is excluded without a quorum, while the standby's agent is down.
    LateAgent,
    /// The old site of a move is suspended before the new one has replayed its last rows.
    Move,
    /// The standby's site is excluded.
    Standby,
    /// The standby's site is excluded without a quorum.
    StandbyWithoutQuorum,
    /// The standby's site is excluded, and the secrets are replaced, while the active agent is down.
    StandbyWithoutAgent,
}

impl ExclusionCase {
    /// Starts a federation, and runs the case. With `programs`, NetworkPolicies are enforced.
    pub async fn run(self, directory: &Path, programs: Option<&DatabasePrograms>) -> Result<()> {
        let setting = Setting { has_storage: true, ..Setting::default() };
        let mut stage = Stage::of_setting(directory, setting, None).await?;
        if let Some(programs) = programs {
            stage.enforce_policies(programs).await?;
        }
        stage.install_postgres().await?;

        let mut trial = Trial(Workload::new(&mut stage.federation, NAME, true));
        let mut result = self.steps(&mut trial).await;
        if result.is_err() {
            let diagnosis = trial.0.diagnosis().await;
            result = result.inspect_err(|_| println!("{diagnosis}"));
            stage.federation.save_logs()?;
        }
        stage.federation.testbed.stop().await?;
        result
    }

    async fn steps(self, trial: &mut Trial<'_>) -> Result<()> {
        let is_source =
            !matches!(self, Self::Standby | Self::StandbyWithoutQuorum | Self::StandbyWithoutAgent);
        let roles = Roles { active: SUSPECT, standby: CLEAN };
        trial.deploy(if is_source { roles } else { roles.swapped() }).await?;

        match self {
            Self::Source => trial.exclude_source(Quorum::Kept).await,
            Self::SourceWithoutQuorum => trial.exclude_source(Quorum::Lost).await,
            Self::Suspension => trial.suspend_source().await,
            Self::LateAgent => trial.exclude_source(Quorum::LostWithAgent).await,
            Self::Move => trial.suspend_during_move().await,
            Self::Standby => trial.exclude_standby(Quorum::Kept).await,
            Self::StandbyWithoutQuorum => trial.exclude_standby(Quorum::Lost).await,
            Self::StandbyWithoutAgent => trial.replace_credentials_without_agent().await,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Quorum {
    Kept,
    Lost,
    /// The agent of the clean site starts only after the exclusion.
    LostWithAgent,
}

fn now() -> Millis {
    client::now().as_millis().try_into().unwrap_or(Millis::MAX)
}

struct Trial<'a>(Workload<'a>);

impl Trial<'_> {
    fn document(&self, password: &str) -> Result<Value> {
        Ok(document(self.0.organisation(), &postgres_image()?, password))
    }

    fn apply(&self, document: &Value) -> Result<()> {
        let file = self.0.cli().path("workload.json");
        std::fs::write(&file, document.to_string())?;
        self.0.apply(&file)
    }

    /// Applies a document while a member takes no new copies.
    async fn apply_without(&self, member: usize, document: &Value) -> Result<()> {
        let (site, cluster) = (&self.0.kit.sites[member].name, self.0.cluster_name(member)?);
        self.0.cli().run(&["--context", site, "cluster", "cordon", &cluster])?;
        self.apply(document)?;

        // The clusters may not have reported CloudNativePG yet.
        let name = document["metadata"]["name"].as_str().context("the document has no name")?;
        let is_placed =
            async || self.0.cluster(1 - member)?.kubectl(&["get", "namespace", name]).await;
        step(&format!("{name} is placed"), is_placed).await?;
        self.0.cli().run(&["--context", site, "cluster", "uncordon", &cluster]).map(drop)
    }

    async fn deploy(&mut self, roles: Roles) -> Result<()> {
        self.apply_without(roles.standby, &self.document(FIRST_PASSWORD)?).await?;

        let workload = &mut self.0;
        step("the Secret is created", async || workload.set_token(roles.active, "first").await)
            .await?;
        ensure!(workload.settled().await? == roles, "the copies are at other sites");
        workload.caught_up(roles.standby).await?;
        step("the Secret has arrived", async || workload.expect_token(roles.standby, "first").await)
            .await
    }

    /// Excludes the suspect site. Returns the time from which the clean one can act on that.
    async fn exclude(&mut self, quorum: Quorum) -> Result<Millis> {
        let workload = &mut self.0;
        let witness = workload.without_cluster().context("no member only votes")?;
        let (said, file) = workload.kit.draw_up(SUSPECT, &["--accept", "quorum-loss"])?;
        ensure!([0, 8].contains(&said.code), "{said:?}");

        if quorum != Quorum::Kept {
            workload.kit.sites[witness].kill()?;
        }
        if quorum == Quorum::LostWithAgent {
            workload.kill_agent(CLEAN)?;
        }
        // Root can do that at any time. A pause keeps the lease until the directive is in force.
        workload.kit.sites[SUSPECT].clusters[0].freeze()?;
        let said = workload.kit.hand_in(CLEAN, &file, "1s")?;
        workload.kill_agent(SUSPECT)?;

        if quorum == Quorum::LostWithAgent {
            workload.revive(CLEAN)?;
            let is_closed = async || {
                let label =
                    workload.field(CLEAN, &format!("namespace/{NAME}"), ".metadata.labels").await?;
                ensure!(label.contains(r#""verbund.de/standby":"false""#), "{label}");
                Ok(now())
            };
            return step("the new agent closes the namespace", is_closed).await;
        }

        let view: Value = serde_json::from_str(&said.out).with_context(|| format!("{said:?}"))?;
        let mut receipts = view["directive"]["receipts"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|one| &one["receipt"]);
        let own = receipts.find(|receipt| receipt["site"] == *workload.kit.sites[CLEAN].name);
        own.and_then(|receipt| receipt["done"].as_u64())
            .with_context(|| format!("no receipt: {view}"))
    }

    /// Restarts the agent and all pods of a member, and gives them time to connect again.
    async fn restart(&mut self, member: usize) -> Result<()> {
        if member == CLEAN {
            self.0.kill_agent(member)?;
        }
        // kubectl may wait endlessly for a pod that returns with the same name.
        let delete = ["delete", "pods", "--all", "--grace-period=1", "--wait=false"];
        self.0.kubectl(member, &delete).await?;
        if member == CLEAN {
            self.0.revive(member)?;
        }
        sleep(WATCH).await;
        Ok(())
    }

    /// Fails if later data reaches the clean standby, also after a restart, or if it starts.
    async fn expect_standby_cut(&mut self, cut: Millis) -> Result<()> {
        self.0.set_token(SUSPECT, "forged").await?;
        sleep(WATCH).await;
        self.0.expect_not_started(CLEAN).await?;
        self.0.expect_cut(SUSPECT, CLEAN, cut).await?;

        self.restart(CLEAN).await?;
        self.0.expect_cut(SUSPECT, CLEAN, cut).await?;
        self.0.expect_token(CLEAN, "first").await.context("ARRIVED: a later Secret")?;
        self.0.expect_not_started(CLEAN).await
    }

    /// Waits until the owner is asked, and told a time after which nothing has arrived.
    async fn expect_owner_told(&self) -> Result<()> {
        let told = step("the owner is told until when the copy followed", async || {
            let incidents = self.0.get(&["incidents"])?;
            let mut all = incidents["items"].as_array().into_iter().flatten();
            let awaited = all.find(|one| one["status"]["awaits"].is_object());
            let reason = awaited.and_then(|one| one["spec"]["reason"].as_str());
            let time = reason.and_then(|reason| reason.split_once("followed it until "));
            let time: jiff::Timestamp = time.with_context(|| incidents.to_string())?.1.parse()?;
            Ok(Millis::try_from(time.as_millisecond())?)
        });
        let told = told.await?;

        for claim in CLAIMS {
            let last = self.0.on_disk(CLEAN, claim).await?.pop_last();
            ensure!(last <= Some(told), "{claim} has data from {last:?}, after the told {told}");
        }
        let standby = self.0.say(&["describe", "standby", NAME])?;
        ensure!(standby.code != 0, "describe standby is green: {}", standby.out);
        super::trial::print_indented(&self.0.shown(&["status"]));
        Ok(())
    }

    async fn suspend_source(&mut self) -> Result<()> {
        let site = self.0.kit.sites[SUSPECT].name.clone();
        self.0.cli().run(&["--context", COORDINATOR, "suspend", "site", &site, "--yes"])?;
        let changed = self.0.get(&["sites", &site])?["metadata"]["changed"].take();
        let cut: jiff::Timestamp = changed.as_str().context("the site has no time")?.parse()?;
        let cut = Millis::try_from(cut.as_millisecond())?;

        sleep(WATCH).await;
        let pods = self
            .0
            .kubectl(SUSPECT, &["get", "pods", "--selector=app=writer", "--output=name"])
            .await?;
        ensure!(!pods.is_empty(), "MOVED: the application leaves without its owner's command");

        self.expect_standby_cut(cut).await?;
        self.expect_serving(SUSPECT, cut).await?;
        self.expect_owner_told().await?;

        let acknowledged = self.0.rows(SUSPECT, "true").await?;
        self.0.cli().run(&["--context", COORDINATOR, "resume", "site", &site])?;
        self.0.settled().await?;
        step("the Secret has arrived", async || self.0.expect_token(CLEAN, "forged").await).await?;
        ensure!(acknowledged.is_subset(&self.0.rows(CLEAN, "true").await?), "LOST: rows");
        Ok(())
    }

    async fn suspend_during_move(&mut self) -> Result<()> {
        let (site, new) = (self.0.kit.sites[SUSPECT].name.clone(), self.0.cluster_name(CLEAN)?);
        // The rows still reach its disk, and a restart ends the pause.
        self.0.sql(CLEAN, "SELECT pg_wal_replay_pause()").await?;
        self.0.run(&["move", NAME, "--to", &new, "--yes", "--no-wait"])?;
        step("the new primary waits for the last rows", async || {
            let placement = self.0.get(&["placements", NAME])?.to_string();
            let status = self.0.shown(&["--lang", "en", "describe", "workload", NAME]) + &placement;
            ensure!(status.contains("waiting for the last rows"), "{status}");
            Ok(())
        })
        .await?;

        let written = self.0.on_disk(SUSPECT, CLAIMS[1]).await?;
        self.0.cli().run(&["--context", COORDINATOR, "suspend", "site", &site, "--yes"])?;
        self.expect_new_rows().await?;
        ensure!(written.is_subset(&self.0.rows(CLEAN, "true").await?), "LOST: rows");
        ensure!(written.is_subset(&self.0.on_disk(CLEAN, CLAIMS[1]).await?), "LOST: files");

        self.0.cli().run(&["--context", COORDINATOR, "resume", "site", &site])?;
        self.0.settled().await.map(drop)
    }

    async fn expect_new_rows(&self) -> Result<()> {
        let condition = format!("cluster = '{}'", self.0.cluster_name(CLEAN)?);
        step("the application writes at the clean site", async || {
            ensure!(!self.0.rows(CLEAN, &condition).await?.is_empty(), "no row yet");
            Ok(())
        })
        .await
    }

    async fn exclude_source(&mut self, quorum: Quorum) -> Result<()> {
        let copied = now();
        self.0.caught_up(CLEAN).await?;
        let before = now();
        let cut = self.exclude(quorum).await?;
        self.expect_standby_cut(cut).await?;

        let witness = self.0.without_cluster().context("no member only votes")?;
        self.0.revive(witness)?;
        self.expect_owner_told().await?;
        if quorum != Quorum::Kept {
            sleep(WATCH).await;
        }
        self.0.expect_not_started(CLEAN).await?;

        let refused = self.0.say(&["failover", NAME, "--yes"])?;
        ensure!(refused.code != 0, "a failover on suspect data needs no consent: {refused:?}");
        self.0.run(&["failover", NAME, "--yes", "--accept", "data-loss"])?;

        self.expect_new_rows().await?;
        let of_old = format!("cluster = '{}'", self.0.cluster_name(SUSPECT)?);
        let (written, arrived) =
            (self.0.rows(SUSPECT, &of_old).await?, self.0.rows(CLEAN, &of_old).await?);
        ensure!(written.range(..before).all(|row| arrived.contains(row)), "LOST: rows");
        ensure!(arrived.last() <= Some(&(cut + GRACE)), "ARRIVED: rows, during the promotion");

        for claim in &CLAIMS[1..] {
            let listed =
                self.0.kubectl(CLEAN, &["exec", "deployment/writer", "--", "ls", claim]).await?;
            let written = self.0.on_disk(SUSPECT, claim).await?;
            let is_there = |time: &Millis| listed.contains(&time.to_string());
            // A file has the time of its row, and is written a moment later.
            ensure!(written.range(..copied - 1_000).all(is_there), "LOST: files in {claim}");
            ensure!(!written.range(cut + GRACE..).any(is_there), "ARRIVED: files in {claim}");
        }

        let outage = step("the outage has ended", async || self.0.outage(NAME)).await?;
        ensure!(outage["rows"] == "unknown" && outage["files"] == "unknown", "{outage}");
        super::trial::print_indented(&self.0.shown(&["audit", "report", "--workload", NAME]));
        super::trial::print_indented(&self.0.shown(&["describe", "exclusion"]));
        Ok(())
    }

    async fn exclude_standby(&mut self, quorum: Quorum) -> Result<()> {
        self.deploy_clients().await?;
        let cut = self.exclude(quorum).await?;
        sleep(WATCH).await;
        self.0.expect_cut(CLEAN, SUSPECT, cut).await?;

        let witness = self.0.without_cluster().context("no member only votes")?;
        self.0.revive(witness)?;
        // Without a quorum, every exclusive workload stops when its lease ends.
        let mut since = cut;
        if quorum != Quorum::Kept {
            since = step("the application writes again", async || {
                let rows = self.0.rows(CLEAN, "writer = 'application'").await?;
                rows.last().copied().filter(|last| last + 1_000 > now()).context("no recent row")
            })
            .await?;
        }

        self.expect_session(Client::Member, false).await?;
        self.begin_session(Client::Site).await?;
        self.restart(SUSPECT).await?;
        self.0.expect_cut(CLEAN, SUSPECT, cut).await?;
        self.expect_serving(CLEAN, since).await?;

        self.0.kill_agent(CLEAN)?;
        self.0.revive(CLEAN)?;
        self.replace_credentials(cut).await?;
        // Without a quorum, the database itself has stopped.
        if quorum == Quorum::Kept {
            self.expect_session(Client::Neighbour, true).await?;
        }
        self.expect_session(Client::Site, true).await?;

        // The member's certificate is worthless now.
        sleep(WATCH).await;
        self.0.expect_cut(CLEAN, SUSPECT, cut).await?;
        self.delete_data().await
    }

    /// Deletes the workload with its data, of which the storage keeps one volume.
    async fn delete_data(&self) -> Result<()> {
        let volume =
            self.0.field(CLEAN, "persistentvolumeclaim/uploads", ".spec.volumeName").await?;
        let retain = r#"--patch={"spec":{"persistentVolumeReclaimPolicy":"Retain"}}"#;
        self.0.kubectl(CLEAN, &["patch", "persistentvolume", &volume, retain]).await?;

        let said = self.0.shown(&["delete", "workload", NAME, "--accept", "data-loss", "--yes"]);
        super::trial::print_indented(&said);
        ensure!(said.contains(&volume), "the command does not name the volume {volume}");

        step("the audit log has the order, and names the volume", async || {
            let log = self.0.run(&["--lang", "en", "audit", "list"])?;
            ensure!(
                log.contains("ordered the deletion of the data") && log.contains(&volume),
                "{log}"
            );
            Ok(())
        })
        .await
    }

    async fn expect_serving(&self, member: usize, since: Millis) -> Result<()> {
        let pause = self.0.longest_pause(member, since, now()).await?;
        println!("           the longest wait for a commit was {pause} ms");
        ensure!(pause <= MAX_PAUSE, "BLOCKED: commits waited for {pause} ms");
        Ok(())
    }
}
