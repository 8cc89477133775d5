//! Files and addresses of a cluster.

use std::net::Ipv4Addr;
use std::path::PathBuf;

use crate::binaries::Kubernetes;
use crate::network;
use crate::state::State;

/// Paths, addresses and version of one site, all derived from its testbed, its name and its number.
#[derive(Clone, Debug)]
pub(crate) struct Layout {
    slot: u8,
    number: u8,
    name: String,
    directory: PathBuf,
    run: PathBuf,
    kubernetes: Kubernetes,
}

impl Layout {
    /// Returns the layout of the space `name`, which must be in `state`.
    pub(crate) fn of(state: &State, name: &str) -> Self {
        let number = state.spaces.get(name).map_or(0, |space| space.number);
        let earlier =
            state.spaces.values().filter(|space| space.cluster && space.number < number).count();
        Self {
            slot: state.slot,
            number,
            name: name.to_owned(),
            directory: state.directory.join(name),
            run: state.run().join(name),
            // Clusters alternate between the versions, so that a test with two sites covers both.
            kubernetes: [state.kubernetes, Kubernetes::Oldest][earlier % 2],
        }
    }

    /// Returns the site's name, which is also the name of its node.
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Returns the number of the testbed.
    pub(crate) fn slot(&self) -> u8 {
        self.slot
    }

    /// Returns the version of Kubernetes that the cluster runs.
    pub(crate) fn kubernetes(&self) -> Kubernetes {
        self.kubernetes
    }

    /// Returns the directory that survives a power failure.
    pub(crate) fn directory(&self) -> PathBuf {
        self.directory.clone()
    }

    /// Returns the directory for sockets and runtime state, which a power failure clears.
    pub(crate) fn run(&self) -> PathBuf {
        self.run.clone()
    }

    /// Returns the directories that are removed when the testbed stops: all except the logs.
    pub(crate) fn data(&self) -> Vec<PathBuf> {
        let all = [
            "etcd",
            "containerd",
            "kubelet",
            "pods",
            "cni",
            "networks",
            "images",
            "volumes",
            "audit",
        ];
        all.into_iter().chain(["pki", "kubeconfig"]).map(|name| self.directory.join(name)).collect()
    }

    pub(crate) fn path(&self, below: &str) -> PathBuf {
        self.directory.join(below)
    }

    /// Returns the directory in which containerd looks for the settings of registries.
    pub(crate) fn registries(&self) -> PathBuf {
        self.path("containerd/registries")
    }

    pub(crate) fn pki(&self, file: &str) -> PathBuf {
        self.directory.join("pki").join(file)
    }

    /// Returns the kubeconfig of the user `of`: `admin`, `scheduler`, `controller-manager` or
    /// `kubelet`.
    pub(crate) fn kubeconfig(&self, of: &str) -> PathBuf {
        self.directory.join("kubeconfig").join(of)
    }

    pub(crate) fn containerd_socket(&self) -> PathBuf {
        self.run.join("containerd.sock")
    }

    /// Returns the API server's audit log.
    pub(crate) fn audit(&self) -> PathBuf {
        self.directory.join("audit/changes.log")
    }

    pub(crate) fn log(&self, of: &str) -> PathBuf {
        self.directory.join("logs").join(format!("{of}.log"))
    }

    pub(crate) fn address(&self) -> Ipv4Addr {
        network::address(self.slot, self.number)
    }

    pub(crate) fn api(&self) -> String {
        format!("https://{}:6443", self.address())
    }

    pub(crate) fn pods(&self) -> String {
        network::pods(self.slot, self.number)
    }

    pub(crate) fn services(&self) -> String {
        network::services(self.slot, self.number)
    }

    pub(crate) fn name_server(&self) -> Ipv4Addr {
        network::name_server(self.slot, self.number)
    }

    pub(crate) fn first_service(&self) -> Ipv4Addr {
        network::first_service(self.slot, self.number)
    }
}
