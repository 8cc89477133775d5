//! A space with a Kubernetes cluster.

mod certificates;
mod databases;
mod images;
mod nodes;
mod postgres;
mod programs;
mod services;
mod storage;
mod upgrade;

use std::collections::BTreeMap;
use std::fs;
use std::future::Future;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context as _, Result, bail, ensure};
use futures::future::try_join_all;
use kube::Client;
use serde_json::Value;

use crate::binaries::Binaries;
use crate::cluster::{self, Component, Layout};
use crate::command::{run, run_with};
use crate::image::Image;
use crate::network;
use crate::process::{Process, ProcessId, Signal, tail};
use crate::space::{Space, lock};
use crate::state::SpaceState;
use crate::teardown;
use crate::wait::until;
pub use certificates::{CertificatePrograms, Pebble};
pub use databases::DatabasePrograms;
pub use postgres::{WEB_IMAGE, postgres_image};
pub use storage::{STORAGE_CLASS, STORAGE_DRIVER};

/// A [`Space`] with a real cluster. Its first node has the site's name, and runs the control plane.
/// Clones refer to the same site.
#[derive(Clone, Debug)]
pub struct Site {
    space: Space,
    /// Its versions are those before any upgrade. [`Site::current_layout`] has the present ones.
    layout: Layout,
    binaries: Binaries,
    processes: Arc<Mutex<BTreeMap<Component, Process>>>,
    /// The programs of added nodes and of the storage, by the names of their logs.
    programs: Arc<Mutex<BTreeMap<String, Process>>>,
    /// Locked while images are copied to added nodes.
    copying: Arc<Mutex<()>>,
}

impl Deref for Site {
    type Target = Space;

    fn deref(&self) -> &Space {
        &self.space
    }
}

impl Site {
    /// Creates a site. Its cluster is not started yet.
    pub(crate) fn new(space: Space, binaries: Binaries) -> Result<Self> {
        let layout = Layout::of(&lock(&space.shared), space.name());
        for below in ["logs", "etcd", "images"] {
            fs::create_dir_all(layout.path(below))?;
        }
        cluster::write_certificates(&layout)?;
        cluster::write_configuration(&layout, false)?;
        Ok(Self::known(space, binaries))
    }

    /// Returns a site with the processes that the state lists, which another process started.
    pub(crate) fn known(space: Space, binaries: Binaries) -> Self {
        let state = lock(&space.shared).clone();
        let layout = Layout::of(&state, space.name());
        let SpaceState { components, programs, .. } =
            state.spaces.get(space.name()).cloned().unwrap_or_default();

        let known = |(component, id): (Component, ProcessId)| {
            (component, Process::known(component.name(), id, &layout.log(component.name())))
        };
        let processes = Arc::new(Mutex::new(components.into_iter().map(known).collect()));
        let known = |(name, id): (String, ProcessId)| {
            let process = Process::known(&name, id, &layout.log(&name));
            (name, process)
        };
        let programs = Arc::new(Mutex::new(programs.into_iter().map(known).collect()));

        Self { space, layout, binaries, processes, programs, copying: Arc::default() }
    }

    /// Returns the version of Kubernetes that the control plane runs, such as `v1.37.3`.
    #[must_use]
    pub fn kubernetes_version(&self) -> &'static str {
        self.current_layout().kubernetes().version()
    }

    /// Returns the URL of the API server.
    #[must_use]
    pub fn api(&self) -> String {
        self.layout.api()
    }

    /// Returns the kubeconfig with the rights of `system:masters`. It works in every space and on
    /// the machine itself, as far as links allow.
    #[must_use]
    pub fn kubeconfig(&self) -> PathBuf {
        self.layout.kubeconfig("admin")
    }

    #[must_use]
    pub fn log(&self, component: Component) -> PathBuf {
        self.layout.log(component.name())
    }

    /// Returns all changes to objects since the first start of the cluster, as logged by the API
    /// server (`audit.k8s.io/v1`, `Event`), except changes by nodes and by Kubernetes itself. Fails
    /// if the cluster was never started.
    pub fn changes(&self) -> Result<Vec<Value>> {
        let file = self.layout.audit();
        let text =
            fs::read_to_string(&file).with_context(|| format!("reading {}", file.display()))?;
        // The last line may be incomplete.
        let whole = text.rsplit_once('\n').map_or("", |(whole, _)| whole);
        whole.lines().map(|line| serde_json::from_str(line).context("the audit log")).collect()
    }

    /// Returns the path of kubectl, which is the same for all sites.
    #[must_use]
    pub fn kubectl_path(&self) -> PathBuf {
        self.binaries.kubectl()
    }

    /// Returns a client with the rights of [`Site::kubeconfig`].
    pub async fn client(&self) -> Result<Client> {
        cluster::client(&self.kubeconfig()).await
    }

    /// Runs kubectl with the rights of [`Site::kubeconfig`], and returns its output. Only its own
    /// `--request-timeout` and `--timeout` limit its time. If it fails, the error contains its
    /// output.
    pub async fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        let mut command = self.kubectl_command(arguments);
        tokio::task::spawn_blocking(move || run(&mut command)).await?
    }

    /// Runs `kubectl apply --server-side -f -` with a manifest of one or more YAML documents.
    pub async fn apply(&self, manifest: &str) -> Result<String> {
        let mut command = self.kubectl_command(&["apply", "--server-side", "-f", "-"]);
        let manifest = manifest.to_owned();
        tokio::task::spawn_blocking(move || run_with(&mut command, &manifest)).await?
    }

    /// Waits until the API server enforces the last policy in `admission.yaml`, and with it all
    /// earlier ones. It loads new policies with a delay.
    pub async fn await_admission(&self) -> Result<()> {
        let agent = "--as=system:serviceaccount:verbund-system:agent";
        let forbidden = ["create", "namespace", "of-no-workload", "--dry-run=server", agent];

        let is_enforced = async || {
            let error = self.kubectl(&forbidden).await.err().context("nothing is refused yet")?;
            ensure!(format!("{error:#}").contains("Verbund:"), "{error:#}");
            Ok(())
        };
        until("the admission policies", is_enforced).await.map(drop)
    }

    /// Offers `count` persistent volumes of this size. When a claim is deleted, its volume is
    /// emptied and offered again.
    pub async fn offer_volumes(&self, count: usize, gibibytes: u32) -> Result<()> {
        self.apply(&cluster::offer_volumes(&self.layout, count, gibibytes)?).await.map(drop)
    }

    /// Drops all packets between the site's pods and other sites. Processes that were spawned in
    /// the site keep their links.
    pub fn cut_off_pods(&self) -> Result<()> {
        network::set_pods_cut_off(self.layout.slot(), self.name(), true)
    }

    /// Reverts [`Site::cut_off_pods`].
    pub fn reconnect_pods(&self) -> Result<()> {
        network::set_pods_cut_off(self.layout.slot(), self.name(), false)
    }

    /// Lets the site's runtime pull images from a registry with this CA certificate (PEM).
    pub fn trust_registry(&self, host: &str, authority: &Path) -> Result<()> {
        let folder = self.layout.registries().join(host);
        std::fs::create_dir_all(&folder)?;
        Ok(std::fs::copy(authority, folder.join("ca.crt")).map(drop)?)
    }

    /// Returns the current process of a component. Fails if it was not started.
    pub fn process(&self, component: Component) -> Result<ProcessId> {
        self.with(component, |process| Ok(process.id()))
    }

    /// Returns true if a component runs or is paused.
    #[must_use]
    pub fn is_alive(&self, component: Component) -> bool {
        self.processes().get(&component).is_some_and(Process::is_alive)
    }

    /// Sends `SIGKILL` to a component. Containers keep running without the kubelet and without
    /// containerd.
    pub fn kill(&self, component: Component) -> Result<()> {
        let process = self.processes().remove(&component);
        process.with_context(|| format!("{component} of {} was not started", self.name()))?.kill()
    }

    /// Pauses a component (`SIGSTOP`).
    pub fn pause(&self, component: Component) -> Result<()> {
        self.with(component, |process| process.signal(Signal::STOP))
    }

    /// Resumes a component (`SIGCONT`).
    pub fn resume(&self, component: Component) -> Result<()> {
        self.with(component, |process| process.signal(Signal::CONT))
    }

    /// Starts a component that was killed or has ended. Does not wait until it is ready.
    pub fn start(&self, component: Component) -> Result<()> {
        if self.is_alive(component) {
            bail!("{component} of {} runs already", self.name());
        }
        let command = cluster::command(component, &self.current_layout(), &self.binaries)?;
        let process = self.space.spawn(component.name(), &command)?;
        let id = process.id();
        self.processes().insert(component, process);
        self.change_state(|space| space.components.insert(component, id)).map(drop)
    }

    /// Kills all processes of the site immediately, as in a power failure: cluster, containers, and
    /// processes that were spawned here. Data on disk stays. Volumes of [`Site::install_storage`] lose
    /// what was not synced.
    pub async fn power_off(&self) -> Result<()> {
        let (state, name) = (lock(&self.space.shared).clone(), self.name().to_owned());
        let processes = std::mem::take(&mut *self.processes());
        let programs = std::mem::take(&mut *self.programs());
        tokio::task::spawn_blocking(move || {
            teardown::power_off(&state, &name)?;
            // All processes have ended. This only reaps the children of this process.
            processes.into_values().chain(programs.into_values()).try_for_each(Process::kill)
        })
        .await?
    }

    /// Starts the cluster with the data on disk, and waits until its nodes are ready. Does not
    /// restart dead nodes, or processes that were spawned in the site.
    pub async fn power_on(&self) -> Result<()> {
        self.boot().await?;

        if self.state().has_storage {
            self.start_storage().await?;
        }
        try_join_all(self.running_nodes().iter().map(|node| self.boot_node(node))).await.map(drop)
    }

    /// Starts all components that do not run, and waits until the first node is ready. Fails if a
    /// component ends or is not ready in time; the message ends with its log.
    pub(crate) async fn boot(&self) -> Result<()> {
        fs::create_dir_all(self.layout.run())?;
        // After a power failure that another process caused, the state still lists the components
        // that have ended.
        self.processes().retain(|_, process| process.is_alive());

        for component in [Component::Etcd, Component::Containerd, Component::ApiServer] {
            self.ensure_started(component)?;
        }
        self.wait_for(Component::Containerd, || async {
            let layout = self.layout.clone();
            tokio::task::spawn_blocking(move || cluster::runtime_answers(&layout)).await?
        })
        .await?;
        self.load_on_first_node(&Image::pause()?).await?;
        self.load_on_first_node(&Image::busybox()?).await?;

        let client = self.client().await?;
        self.wait_for(Component::ApiServer, || cluster::api_answers(&client)).await?;

        let began = k8s_openapi::jiff::Timestamp::now();
        for component in [Component::ControllerManager, Component::Scheduler, Component::Kubelet] {
            self.ensure_started(component)?;
        }
        self.wait_for(Component::Kubelet, || cluster::node_is_ready(&client, self.name(), began))
            .await
    }

    /// Lets the cluster keep running on drop.
    pub(crate) fn keep(&self) {
        self.processes().values_mut().for_each(Process::keep);
        self.programs().values_mut().for_each(Process::keep);
    }

    /// Kills the components that this process started.
    pub(crate) fn end(&self) -> Result<()> {
        std::mem::take(&mut *self.programs()).into_values().try_for_each(Process::kill)?;
        std::mem::take(&mut *self.processes()).into_values().try_for_each(Process::kill)
    }

    fn current_layout(&self) -> Layout {
        Layout::of(&lock(&self.space.shared), self.name())
    }

    fn state(&self) -> SpaceState {
        lock(&self.space.shared).spaces.get(self.name()).cloned().unwrap_or_default()
    }

    /// Changes the site's state, and writes it to disk.
    fn change_state<T>(&self, change: impl FnOnce(&mut SpaceState) -> T) -> Result<T> {
        let mut state = lock(&self.space.shared);
        let result = change(state.spaces.get_mut(self.name()).context("the site is gone")?);
        state.save()?;
        Ok(result)
    }

    fn restart(&self, component: Component) -> Result<()> {
        self.kill(component)?;
        self.start(component)
    }

    fn ensure_started(&self, component: Component) -> Result<()> {
        if self.is_alive(component) { Ok(()) } else { self.start(component) }
    }

    /// Waits for a condition. Fails as soon as a started component ends.
    async fn wait_for<F>(
        &self,
        component: Component,
        mut condition: impl FnMut() -> F,
    ) -> Result<()>
    where
        F: Future<Output = Result<()>>,
    {
        let what = format!("{component} of {}", self.name());
        let waited = until(&what, || {
            let dead =
                self.processes().values_mut().find_map(|process| process.expect_running().err());
            let look = condition();
            async {
                match dead {
                    Some(error) => Ok(Err(error)),
                    None => look.await.map(Ok),
                }
            }
        });
        let log = self.layout.log(component.name());
        waited
            .await
            .with_context(|| format!("the log {} ends with:\n{}", log.display(), tail(&log)))?
            .0
    }

    fn kubectl_command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(self.kubectl_path());
        command.arg("--kubeconfig").arg(self.kubeconfig());
        // Otherwise clusters with the same address would share kubectl's cache of the API.
        command.arg("--cache-dir").arg(self.layout.path("kubeconfig/cache")).args(arguments);
        command
    }

    fn with<T>(&self, component: Component, act: impl FnOnce(&Process) -> Result<T>) -> Result<T> {
        let processes = self.processes();
        act(processes
            .get(&component)
            .with_context(|| format!("{component} of {} was not started", self.name()))?)
    }

    fn processes(&self) -> MutexGuard<'_, BTreeMap<Component, Process>> {
        self.processes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
