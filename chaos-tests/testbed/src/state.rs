//! A list of everything that a testbed has created. It is on disk, so that another process or the
//! next run after a crash can remove it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use serde::{Deserialize, Serialize};

use crate::binaries::Kubernetes;
use crate::cluster::Component;
use crate::network;
use crate::process::ProcessId;

/// Directory that a restart of the machine clears, like namespaces, mounts and groups.
const ROOT: &str = "/run/verbund-testbed";
/// Maximum number of testbeds on one machine. Each has its own network, `10.160.0.0/16` and
/// following.
const SLOTS: u8 = 32;
/// Kernel settings that a kubelet changes for the whole machine.
const SETTINGS: [&str; 4] =
    ["vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops"];

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct State {
    /// Number of the testbed on this machine.
    pub(crate) slot: u8,
    /// Directory for the data of the sites.
    pub(crate) directory: PathBuf,
    /// Process whose end ends the testbed. `None` if the testbed stays.
    pub(crate) owner: Option<ProcessId>,
    /// The version that every second cluster runs. The others run the oldest one.
    pub(crate) kubernetes: Kubernetes,
    pub(crate) spaces: BTreeMap<String, SpaceState>,
    pub(crate) losses: Vec<Loss>,
    /// Spaces without a link to any other.
    pub(crate) cut_off: BTreeSet<String>,
    /// Kernel settings before the first testbed, by path below `/proc/sys`.
    pub(crate) settings: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SpaceState {
    /// The number, counted from 1. It determines the addresses.
    pub(crate) number: u8,
    pub(crate) cluster: bool,
    pub(crate) components: BTreeMap<Component, ProcessId>,
    /// The programs of added nodes and of the storage, by the names of their logs.
    #[serde(default)]
    pub(crate) programs: BTreeMap<String, ProcessId>,
    /// The version of the control plane, if the cluster is one for upgrades.
    #[serde(default)]
    pub(crate) control_plane: Option<Kubernetes>,
    /// The version of the first node, if the cluster is one for upgrades.
    #[serde(default)]
    pub(crate) kubelet: Option<Kubernetes>,
    /// All nodes that were ever added.
    #[serde(default)]
    pub(crate) nodes: Vec<NodeState>,
    #[serde(default)]
    pub(crate) has_services: bool,
    #[serde(default)]
    pub(crate) has_storage: bool,
}

/// A node that was added to a site.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct NodeState {
    pub(crate) name: String,
    /// The number, counted from 1 in each site. It determines the addresses.
    pub(crate) number: u8,
    pub(crate) kubelet: Kubernetes,
    pub(crate) status: NodeStatus,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NodeStatus {
    /// The node runs whenever its site has power.
    Running,
    Dead,
    Removed,
}

/// Packet loss from one space to another, in one direction only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Loss {
    pub(crate) from: String,
    pub(crate) to: String,
    pub(crate) permille: u16,
}

impl State {
    /// Takes a free slot for a testbed in `directory`, after removing the remains of crashed runs.
    /// Fails without root, if there is a testbed in this directory, or if no slot is free.
    pub(crate) fn claim(directory: &Path) -> Result<Self> {
        let _lock = lock()?;
        for state in all()? {
            if state.owner.is_some_and(|owner| !owner.is_alive()) {
                crate::teardown::tear_down(&state).context("removing what an earlier run left")?;
            } else if state.directory == directory {
                bail!("a testbed in {} is up already; stop it first", directory.display());
            }
        }

        let others = all()?;
        for slot in 0..SLOTS {
            if others.iter().any(|other| other.slot == slot) || network::is_taken(slot)? {
                continue;
            }
            let settings =
                others.first().map_or_else(read_settings, |other| other.settings.clone());
            let state = Self {
                slot,
                directory: directory.to_owned(),
                owner: ProcessId::own(),
                kubernetes: Kubernetes::selected()?,
                spaces: BTreeMap::new(),
                losses: Vec::new(),
                cut_off: BTreeSet::new(),
                settings,
            };
            state.save()?;
            return Ok(state);
        }

        bail!(
            "all {SLOTS} testbeds of this machine are taken, or 10.160.0.0 and following are in use"
        )
    }

    /// Writes the state to disk.
    pub(crate) fn save(&self) -> Result<()> {
        let run = self.run();
        fs::create_dir_all(&run)
            .with_context(|| format!("making {} (it needs root)", run.display()))?;
        let new = run.join("state.new");
        fs::write(&new, serde_json::to_vec_pretty(self)?).context("writing the testbed's state")?;
        fs::rename(&new, run.join("state.json")).context("writing the testbed's state")
    }

    /// Removes the state from disk.
    pub(crate) fn forget(&self) -> Result<()> {
        if self.run().exists() {
            fs::remove_dir_all(self.run())
                .with_context(|| format!("removing {}", self.run().display()))?;
        }
        Ok(())
    }

    /// Returns the directory for sockets and runtime state. It is short, because the path of a
    /// socket may have at most 107 bytes.
    pub(crate) fn run(&self) -> PathBuf {
        Path::new(ROOT).join(self.slot.to_string())
    }
}

/// Returns all testbeds of this machine. Needs root.
pub(crate) fn all() -> Result<Vec<State>> {
    let mut found = Vec::new();
    for slot in 0..SLOTS {
        let file = Path::new(ROOT).join(slot.to_string()).join("state.json");
        if file.exists() {
            let bytes = fs::read(&file).with_context(|| format!("reading {}", file.display()))?;
            let state = serde_json::from_slice(&bytes);
            found.push(
                state.with_context(|| {
                    format!("{} is damaged; restart the machine", file.display())
                })?,
            );
        }
    }
    Ok(found)
}

/// Locks the assignment of slots. Needs root.
pub(crate) fn lock() -> Result<File> {
    fs::create_dir_all(ROOT).with_context(|| format!("making {ROOT} (it needs root)"))?;
    let path = Path::new(ROOT).join("lock");
    let file = OpenOptions::new().create(true).append(true).open(&path)?;
    file.lock().with_context(|| format!("locking {}", path.display()))?;
    Ok(file)
}

/// Restores the kernel settings, unless another testbed needs them.
pub(crate) fn restore_settings(state: &State) -> Result<()> {
    if all()?.iter().any(|other| other.slot != state.slot) {
        return Ok(());
    }
    for (name, value) in &state.settings {
        let file = Path::new("/proc/sys").join(name);
        if fs::read_to_string(&file).ok().as_ref() != Some(value) {
            fs::write(&file, value).with_context(|| format!("putting {} back", file.display()))?;
        }
    }
    Ok(())
}

fn read_settings() -> BTreeMap<String, String> {
    let read = |name: &&str| {
        Some(((*name).to_owned(), fs::read_to_string(Path::new("/proc/sys").join(name)).ok()?))
    };
    SETTINGS.iter().filter_map(read).collect()
}
