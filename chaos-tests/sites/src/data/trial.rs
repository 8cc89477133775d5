//! A federation with the workload and its client, and the steps that all cases share.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::ops::Deref;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde::Deserialize;
use serde_json::Value;
use verbund_kit::Said;
use verbund_kit::placements::Placed;
use verbund_model::resource::{Postgres, ReplicaState};
use verbund_testbed::{DatabasePrograms, postgres_image};

use super::client::Client;
use super::database::Database;
use super::history::{self, Acknowledged};
use super::workload::{self, NAME, PORT};
use crate::Federation;
pub(super) use crate::faults::Roles;
use crate::operator::{self, until};
use crate::resolver::Resolver;

/// How long a step may leave the client without an answer before the case fails. The goals are far
/// below it.
pub(super) const ANSWER_TIMEOUT: Duration = Duration::from_secs(90);
/// Number and size in GiB of each site's volumes.
const VOLUMES: (usize, u32) = (8, 4);

/// The status of the workload's replication.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Replication {
    pub(super) primary: String,
    pub(super) standby: Option<String>,
    pub(super) state: ReplicaState,
    pub(super) serving: bool,
    pub(super) epoch: u64,
}

/// The versions of CloudNativePG at the two sites.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Operators {
    #[default]
    Newest,
    /// The oldest version that is supported.
    Oldest,
    /// The oldest version at the first site, and the newest one at the second.
    Mixed,
}

/// A federation of two sites with clusters and a third voter, and a client that writes to both
/// sites.
#[derive(Debug)]
pub struct Trial {
    pub federation: Federation,
    pub client: Client,
    /// Rows that a case was allowed to lose.
    given_up: BTreeSet<u64>,
    /// End of the last planned move.
    pub(super) moved: Option<Instant>,
    /// The document that was applied last. `None` until CloudNativePG is installed.
    deployed: Option<Value>,
    /// The image with PostgreSQL.
    pub(super) image: String,
    programs: Option<DatabasePrograms>,
    pub(super) operators: Operators,
}

impl Deref for Trial {
    type Target = Federation;

    fn deref(&self) -> &Federation {
        &self.federation
    }
}

impl Trial {
    /// Delegates a zone, and gives the clusters Services and volumes. They have no operator yet.
    pub async fn prepare(federation: Federation) -> Result<Self> {
        operator::add_context(&federation)?;

        let mut sites = Vec::new();
        for member in
            (0..federation.kit.sites.len()).filter(|member| federation.has_cluster(*member))
        {
            sites.push((member, federation.cluster(member)?.clone()));
        }
        try_join_all(sites.iter().map(async |(_, site)| {
            site.offer_volumes(VOLUMES.0, VOLUMES.1).await?;
            site.start_services().await
        }))
        .await?;

        let addresses =
            sites.iter().map(|(member, site)| (*member, SocketAddr::from((site.address(), PORT))));
        let client = Client::start(addresses.collect(), Resolver::start(&federation).await?);
        let trial = Self {
            federation,
            client,
            given_up: BTreeSet::new(),
            moved: None,
            deployed: None,
            image: postgres_image()?,
            programs: None,
            operators: Operators::Newest,
        };

        trial.measured("testbed").await?;
        Ok(trial)
    }

    /// Enforces NetworkPolicies from now on, and allows the cases that need further programs.
    pub async fn extend(&mut self, programs: DatabasePrograms, operators: Operators) -> Result<()> {
        try_join_all(
            self.federation.testbed.started().iter().map(|site| site.enforce_policies(&programs)),
        )
        .await?;
        (self.programs, self.operators) = (Some(programs), operators);
        Ok(())
    }

    pub(super) fn programs(&self) -> Result<DatabasePrograms> {
        self.programs.clone().context("this case needs the programs of .ci/install/databases")
    }

    /// Installs CloudNativePG, applies the workload, and waits until its standby has every row.
    /// Does nothing the second time.
    pub async fn deploy(&mut self) -> Result<()> {
        if self.is_deployed() {
            return Ok(());
        }

        try_join_all(self.members().into_iter().map(async |member| {
            let site = self.federation.cluster(member)?;
            match (self.operators, member) {
                (Operators::Oldest, _) | (Operators::Mixed, 0) => {
                    site.install_oldest_postgres(&self.programs()?).await
                }
                _ => site.install_postgres().await,
            }
        }))
        .await?;
        self.measured(Postgres::GROUP).await?;
        self.change(self.document(1)).await.map(drop)
    }

    /// Applies a document unless it is the last one, and waits until the workload has settled with
    /// all its instances.
    pub(super) async fn change(&mut self, document: Value) -> Result<Roles> {
        let instances = document["spec"]["manifests"][0]["spec"]["instances"].clone();
        if self.deployed.as_ref() != Some(&document) {
            self.apply(&document)?;
            self.deployed = Some(document);
        }

        self.settled().await?;
        for member in self.members() {
            let database = self.database(member)?;
            until(&format!("{instances} instances at {}", database.0.name()), async || {
                let status = &database.cluster().await?["status"];
                let ready =
                    status["instances"] == instances && status["readyInstances"] == instances;

                // The copy for a new instance waits for a checkpoint, which PostgreSQL spreads over
                // up to 270 s.
                if status["phase"] == "Creating a new replica" {
                    database.sql(&["CHECKPOINT"]).await?;
                }

                ensure!(
                    ready && status["phase"] == "Cluster in healthy state",
                    "{}",
                    status["phase"]
                );
                Ok(())
            })
            .await?;
        }
        self.settled().await
    }

    pub(super) const fn is_deployed(&self) -> bool {
        self.deployed.is_some()
    }

    pub(super) fn database(&self, member: usize) -> Result<Database> {
        Ok(Database(self.federation.cluster(member)?.clone(), NAME))
    }

    pub(super) fn document(&self, instances: u32) -> Value {
        workload::document(
            self.federation.organisation(),
            &self.image,
            instances,
            self.federation.testbed.host(),
        )
    }

    /// Runs `verbund apply`, and accepts any exit code.
    pub(super) fn try_apply(&self, document: &Value) -> Result<Said> {
        let file = self.federation.cli().path(&format!("{NAME}.json"));
        std::fs::write(&file, serde_json::to_vec_pretty(document)?)?;
        self.say(&["apply", "-f", &file.display().to_string()])
    }

    pub(super) fn apply(&self, document: &Value) -> Result<()> {
        let said = self.try_apply(document)?;
        ensure!(said.code == 0, "verbund apply: exit code {}\n{}{}", said.code, said.out, said.err);
        Ok(())
    }

    pub(super) fn placed(&self) -> Result<Placed> {
        Placed::read(&self.get(&["placements", NAME])?)
    }

    pub(super) fn replication(&self) -> Result<Replication> {
        let document = self.get(&["replications", NAME])?;
        serde_json::from_value(document["status"].clone())
            .with_context(|| format!("not a replication: {document}"))
    }

    /// Waits until the replication has this state.
    pub(super) async fn reaches(&self, state: ReplicaState) -> Result<()> {
        until(&format!("the replication being {state:?}"), async || {
            let replication = self.replication()?;
            ensure!(replication.state == state, "{replication:?}");
            Ok(())
        })
        .await
    }

    /// Returns the output of `verbund describe standby`.
    pub(super) fn described(&self) -> Result<String> {
        Ok(self.say(&["describe", "standby", NAME])?.out)
    }

    /// Returns the output of `verbund status` and the open incidents, each under its command.
    pub(super) fn reported(&self) -> Result<String> {
        let incidents = self.run(&["get", "incidents", "--open"])?;
        Ok(format!(
            "$ verbund status\n{}$ verbund get incidents --open\n{incidents}",
            self.status()?
        ))
    }

    /// Waits until one site serves and answers the client, and the other one has every row, or
    /// streams if commits do not wait for it.
    pub(super) async fn settled(&mut self) -> Result<Roles> {
        let waits = self.deployed.as_ref().is_none_or(|document| document["spec"]["rpo"] == 0);
        let state = if waits { ReplicaState::Current } else { ReplicaState::Streaming };

        let roles =
            until(&format!("{NAME} serving at one site, with a current standby"), async || {
                self.federation
                    .kit
                    .sites
                    .iter_mut()
                    .try_for_each(verbund_kit::Site::expect_running)?;
                let replication = self.replication()?;
                ensure!(replication.serving && replication.state == state, "{replication:?}");
                let placed = self.placed()?;
                ensure!(
                    placed.is_settled() && placed.serving() == Some(&replication.primary),
                    "{placed:?}"
                );
                let standby = replication.standby.context("the replication has no standby")?;
                let kit = &self.federation.kit;
                Ok(Roles {
                    active: kit.site_of(&replication.primary)?,
                    standby: kit.site_of(&standby)?,
                })
            })
            .await?;
        self.answers(roles.active).await?;
        Ok(roles)
    }

    /// Waits until the workload's name leads to `member`, which acknowledges a row that is sent
    /// from now on.
    pub(super) async fn answers(&self, member: usize) -> Result<Acknowledged> {
        let wanted = |row: &Acknowledged| row.member == member && row.by_name;
        let first = self.client.first_row(wanted, self.client.now(), ANSWER_TIMEOUT).await;
        first.with_context(|| format!("{} does not answer", self.federation.name(member)))
    }

    /// Returns the rows that were acknowledged until now and that the database at `member` lacks,
    /// except those that were given up.
    pub async fn missing(&self, member: usize) -> Result<Vec<Acknowledged>> {
        let rows = self.kept_rows();
        let database = self.database(member)?;
        Ok(history::missing(
            &rows,
            &until("reading the rows", async || database.rows().await).await?,
        ))
    }

    /// Returns the acknowledged rows, except those that were given up.
    pub(super) fn kept_rows(&self) -> Vec<Acknowledged> {
        self.client.rows().into_iter().filter(|row| !self.given_up.contains(&row.number)).collect()
    }

    /// Lets later checks ignore these rows.
    pub(super) fn give_up(&mut self, rows: &[Acknowledged]) {
        self.given_up.extend(rows.iter().map(|row| row.number));
    }

    /// Fails unless the primary, which is at `member`, has every acknowledged row.
    pub(super) async fn expect_all_rows(&self, member: usize) -> Result<()> {
        let missing = self.missing(member).await?;
        ensure!(
            missing.is_empty(),
            "LOST: the primary lacks {} acknowledged rows, from {:?} on",
            missing.len(),
            missing[0]
        );
        Ok(())
    }

    /// Fails unless both databases have every acknowledged row. Returns the number of these rows.
    pub(super) async fn check(&self, roles: Roles) -> Result<usize> {
        let rows = self.kept_rows();
        self.expect_all_rows(roles.active).await?;

        // The standby has these rows on its disk, but shows them only once it has replayed them.
        let standby = self.database(roles.standby)?;
        until("all rows at the standby", async || {
            let missing = history::missing(&rows, &standby.rows().await?);
            ensure!(
                missing.is_empty(),
                "it lacks {} rows, from {:?} on",
                missing.len(),
                missing.first()
            );
            Ok(rows.len())
        })
        .await
    }

    /// Ends all faults after a case has failed, and waits until the workload has settled. Later
    /// checks ignore the rows that are missing now.
    pub async fn repair(&mut self) -> Result<()> {
        self.federation.end_faults().await?;
        for member in self.members() {
            self.database(member)?.cordon(false).await?;
        }

        if self.is_deployed() {
            for member in self.members() {
                self.database(member)?.pause_operator(false).await?;
            }

            until("a standby that receives rows", async || self.release_standby()).await?;
            let roles = self.settled().await?;
            let missing = self.missing(roles.active).await?;
            self.give_up(&missing);

            // Remove the other instances. One that is ahead of its primary would not start again.
            self.change(self.document(1)).await?;
        }
        Ok(())
    }

    /// Gives up the standby's database if it is kept. Fails while the standby is detached.
    fn release_standby(&self) -> Result<()> {
        let Replication { standby, state, .. } = self.replication()?;
        if let Some(standby) =
            standby.filter(|_| self.described().is_ok_and(|text| text.contains("delete data")))
        {
            self.run(&["delete", "data", NAME, "--cluster", &standby, "--yes"])?;
        }

        ensure!(state != ReplicaState::Detached, "it is detached");
        Ok(())
    }

    /// Copies the logs of daemons, agents, operators and databases to the logs of the sites, which
    /// outlive the testbed.
    pub async fn save_logs(&self) -> Result<()> {
        self.federation.save_logs()?;
        for member in self.members() {
            self.database(member)?.save_logs().await?;
        }
        Ok(())
    }
}
