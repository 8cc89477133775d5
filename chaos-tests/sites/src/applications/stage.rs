//! A federation on which the applications run, one after the other.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use futures::future::try_join_all;
use verbund_model::resource::{Observation, Postgres};
use verbund_testbed::{
    CertificatePrograms, DatabasePrograms, ImageFile, Pebble, STORAGE_CLASS, Site, Space,
};

use super::case::Case;
use super::client::Client;
use super::example::{self, Application, Archive, WIKI_LOGIN};
use super::ledger::Ledger;
use super::outside::OutsideDatabase;
use super::trial::Trial;
use super::workload::{GARAGE, THIRD, Workload};
use crate::operator::{self, step, timed};
use crate::resolver::Resolver;
use crate::{Federation, Guards, Plan, Where, kubernetes, nodes, tree};

/// Number and size in GiB of each site's volumes.
const VOLUMES: (usize, u32) = (16, 8);

/// The kind of sites that a case needs. Cases with the same setting share a stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Setting {
    pub has_default_timings: bool,
    /// True for CSI storage with snapshots, false for plain folders.
    pub has_storage: bool,
    pub has_third: bool,
    /// True if the applications run on further nodes of each cluster. Needs the storage.
    pub has_nodes: bool,
}

impl Setting {
    #[must_use]
    pub fn of(application: Application, case: Case) -> Self {
        Self {
            has_default_timings: application == Application::Workplace,
            has_storage: application.needs_storage(),
            has_third: case == Case::Third || application == Application::Gitea,
            has_nodes: false,
        }
    }
}

/// Two or three sites with clusters, and one without. Programs are installed when the first
/// application needs them.
#[derive(Debug)]
pub struct Stage {
    pub federation: Federation,
    resolver: Resolver,
    pebble: Option<(Space, Pebble)>,
    outside: Option<OutsideDatabase>,
    /// The build of `verbund-files` with the bugs of the controls.
    faulty: Option<PathBuf>,
    /// The bug that the agent's image has now.
    bug: Option<&'static str>,
    has_postgres: bool,
    /// True until the first deployment has added the further nodes of the setting.
    lacks_nodes: bool,
    /// The applications whose images are loaded.
    loaded: BTreeSet<Application>,
    deployed: Option<Application>,
}

impl Stage {
    /// Builds `verbund-files` with the bugs of the controls, and returns its path.
    pub fn build_controls() -> Result<PathBuf> {
        tree::script("chaos-tests/sites/build-controls", &["verbund-files"])
    }

    /// Starts the federation, with Services, volumes and a zone. `faulty` is the result of
    /// [`Self::build_controls`].
    pub async fn start(directory: &Path, has_third: bool, faulty: Option<PathBuf>) -> Result<Self> {
        Self::of_setting(directory, Setting { has_third, ..Setting::default() }, faulty).await
    }

    /// Like [`Self::start`], for any kind of sites.
    pub async fn of_setting(
        directory: &Path,
        setting: Setting,
        faulty: Option<PathBuf>,
    ) -> Result<Self> {
        let mut plan = Plan::of(3 + usize::from(setting.has_third), Guards::Real);
        if setting.has_third {
            plan.members[THIRD].1 = Where::Site;
        }
        if setting.has_default_timings {
            plan.timings = "standard";
        }
        if !setting.has_storage {
            return Self::of_plan(directory, &plan, faulty).await;
        }

        let mut stage = Self::without_volumes(directory, &plan, faulty).await?;
        stage.lacks_nodes = setting.has_nodes;
        let install = async |site: &Site| {
            site.install_storage().await?;
            site.start_services().await
        };
        stage.at_each_site("Services and the storage are ready", install).await?;
        stage.federation.measured(&snapshot_group()).await?;
        Ok(stage)
    }

    pub(crate) async fn of_plan(
        directory: &Path,
        plan: &Plan,
        faulty: Option<PathBuf>,
    ) -> Result<Self> {
        let stage = Self::without_volumes(directory, plan, faulty).await?;
        let offer = async |site: &Site| {
            site.offer_volumes(VOLUMES.0, VOLUMES.1).await?;
            site.start_services().await
        };
        stage.at_each_site("Services and volumes are ready", offer).await?;
        stage.federation.measured("testbed").await?;
        Ok(stage)
    }

    async fn without_volumes(
        directory: &Path,
        plan: &Plan,
        faulty: Option<PathBuf>,
    ) -> Result<Self> {
        let federation = timed("the federation starts", Federation::up(directory, plan)).await?;
        operator::add_context(&federation)?;

        let resolver = Resolver::start(&federation).await?;
        let stage = Self {
            federation,
            resolver,
            pebble: None,
            outside: None,
            faulty,
            bug: None,
            has_postgres: false,
            lacks_nodes: false,
            loaded: BTreeSet::new(),
            deployed: None,
        };
        stage.load_copier().await?;
        Ok(stage)
    }

    /// Enforces NetworkPolicies from now on.
    pub async fn enforce_policies(&self, programs: &DatabasePrograms) -> Result<()> {
        let enforce = async |site: &Site| site.enforce_policies(programs).await;
        self.at_each_site("NetworkPolicies are enforced", enforce).await
    }

    /// Removes the last application, applies this one as `case` needs it, and waits until its
    /// client gets answers.
    pub async fn deploy(&mut self, application: Application, case: Case) -> Result<Trial<'_>> {
        if let Some(last) = self.deployed.take() {
            self.workload(last).remove().await?;
        }
        self.deployed = Some(application);
        if std::mem::replace(&mut self.bug, case.bug()) != case.bug() {
            self.load_copier().await?;
        }

        let archives = application.archives()?;
        if !self.loaded.contains(&application) {
            self.install(application, &archives).await?;
            self.loaded.insert(application);
        }
        // The operators stay on the first node, so they must run before it is cordoned.
        if std::mem::take(&mut self.lacks_nodes) {
            self.at_each_site("further nodes are ready", nodes::add_workers).await?;
        }

        let file = self.document(application, case, &archives)?;
        let pebble = self.pebble.as_ref().filter(|_| application == Application::Mediawiki);
        let authority = pebble.map(|(_, pebble)| pebble.root());
        let names = (application.client(), application.host());
        let client = Client::start(names, &self.federation, self.resolver(), authority)?;
        let pebble = pebble.map(|(space, pebble)| (space.clone(), pebble.root().to_owned()));

        let workload = self.workload(application);
        workload.allow_third_cluster(false)?;
        if case == Case::FirstCopy {
            workload.cut_copy()?;
        }
        if case == Case::NoSnapshotClass {
            workload.apply_without_snapshot_class(&file).await?;
        }
        workload.apply(&file)?;
        if application == Application::Mediawiki {
            seal_wiki_password(&workload)?;
        }
        Trial::begin(workload, application, client, file, pebble).await
    }

    /// Writes the files of an application as `case` needs them, and returns that of its workload.
    fn document(
        &self,
        application: Application,
        case: Case,
        images: &[Archive],
    ) -> Result<PathBuf> {
        if application == Application::Ledger {
            return Ledger::of(case).write(&self.federation);
        }

        let file = application.copy(&self.federation, images)?;
        match (application, case) {
            (_, Case::WithoutPassword) => {
                example::changed(&file, &[("secrets: [db-app, ", "secrets: [")])
            }
            (Application::Wordpress, Case::LiveCopy) => {
                example::with_live_copies(&file, &["uploads", "data-mariadb-0"])
            }
            (Application::Openldap, Case::LiveCopy) => {
                example::with_live_copies(&file, &["data-openldap-0"])
            }
            (Application::OutsideDatabase, _) => {
                let database = self.outside.as_ref().context("MariaDB does not run")?;
                database.enter_address(&file).map(|()| file)
            }
            _ => Ok(file),
        }
    }

    pub fn workload(&mut self, application: Application) -> Workload<'_> {
        Workload::new(&mut self.federation, application.name(), application.has_database())
    }

    pub(crate) const fn resolver(&self) -> SocketAddr {
        self.resolver.address
    }

    pub(crate) async fn install_postgres(&mut self) -> Result<()> {
        if !self.has_postgres {
            self.at_each_site("CloudNativePG runs", Site::install_postgres).await?;
            self.federation.measured(Postgres::GROUP).await?;
            self.has_postgres = true;
        }
        Ok(())
    }

    pub(crate) async fn load(&self, name: &str, archives: &[Archive]) -> Result<()> {
        let load = async |site: &Site| {
            for archive in archives {
                site.load_archive(&archive.file, &archive.reference).await?;
            }
            Ok(())
        };
        self.at_each_site(&format!("the images of {name} are loaded"), load).await
    }

    /// Loads the images of an application, and starts the programs that it depends on.
    async fn install(&mut self, application: Application, archives: &[Archive]) -> Result<()> {
        self.load(application.name(), archives).await?;

        if application.has_database() {
            self.install_postgres().await?;
        }
        match application {
            Application::Mediawiki => self.install_certificates().await,
            Application::Gitea => self.install_garage(archives).await,
            Application::OutsideDatabase => {
                let start = OutsideDatabase::start(&self.federation.testbed);
                self.outside = Some(timed("MariaDB runs outside the clusters", start).await?);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    async fn install_certificates(&mut self) -> Result<()> {
        let programs = CertificatePrograms(example::programs("certificates")?);
        let space = self.federation.testbed.space("pebble").await?;
        let pebble = Pebble::start(&space, &programs, self.resolver()).await?;

        let install = async |site: &Site| site.install_certificates(&programs, &pebble).await;
        self.at_each_site("Traefik and cert-manager run", install).await?;
        self.pebble = Some((space, pebble));
        self.federation.measured("traefik").await
    }

    async fn install_garage(&mut self, archives: &[Archive]) -> Result<()> {
        let file = example::copy(&self.federation, GARAGE, archives)?;
        let garage = Workload::new(&mut self.federation, GARAGE, false);
        garage.allow_third_cluster(true)?;
        garage.apply(&file)?;

        let wait = ["wait", "job/setup", "--for=condition=Complete", "--timeout=10s"];
        if let Err(error) =
            step("Garage has a bucket", async || garage.kubectl(0, &wait).await).await
        {
            return Err(error.context(garage.diagnosis().await));
        }
        Ok(())
    }

    /// Loads the agent's image with the programs that copy volumes.
    async fn load_copier(&self) -> Result<()> {
        let build = match self.bug {
            Some(_) => self.faulty.clone().context("the controls were not built")?,
            None => kubernetes::tested_copier()?,
        };

        let bug = self.bug.map(|bug| ImageFile::text("/bug", bug, 0o644));
        let image = kubernetes::image_with_copier(&self.federation.testbed, &build, bug)?;
        self.at_each_site("the agent's image is loaded", async |site| site.load(&image).await).await
    }

    async fn at_each_site(&self, what: &str, act: impl AsyncFn(&Site) -> Result<()>) -> Result<()> {
        let sites = self.federation.testbed.started();
        timed(what, try_join_all(sites.iter().map(|site| act(site)))).await.map(drop)
    }
}

/// Returns the word in the measurement of a cluster that can take snapshots.
pub(super) fn snapshot_group() -> String {
    Observation::snapshot_kind(STORAGE_CLASS).group
}

fn seal_wiki_password(workload: &Workload<'_>) -> Result<()> {
    let file = workload.cli().path("password.txt");
    fs::write(&file, WIKI_LOGIN.1)?;

    let value = format!("password={}", file.display());
    let set =
        ["secret", "set", "admin", "--workload", workload.name, "--from-file", &value, "--yes"];
    workload.run(&set).map(drop)
}
