//! Finds the programs that a cluster needs.

use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// Directory of Debian's package containernetworking-plugins.
pub(crate) const CNI: &str = "/usr/lib/cni";
/// Programs that must be on the path.
const TOOLS: [&str; 7] =
    ["containerd", "containerd-shim-runc-v2", "ctr", "runc", "nft", "ip", "nsenter"];
/// Programs that each version of Kubernetes has.
const PROGRAMS: [&str; 4] =
    ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"];
/// The sources from which `.ci/install/postgres` builds, in the order in which it hashes them.
const ADDITIONS: [&str; 7] = [
    include_str!("../postgres/go.mod"),
    include_str!("../postgres/go.sum"),
    include_str!("../postgres/coredns/main.go"),
    include_str!("../postgres/web/main.go"),
    include_str!("../postgres/oldest/go.mod"),
    include_str!("../postgres/oldest/go.sum"),
    include_str!("../kubernetes/packaged"),
];
/// The sources from which `.ci/install/storage` builds, in the order in which it hashes them.
const STORAGE: [&str; 6] = [
    include_str!("../storage/go.mod"),
    include_str!("../storage/go.sum"),
    include_str!("../storage/driver/controller.go"),
    include_str!("../storage/driver/main.go"),
    include_str!("../storage/driver/node.go"),
    include_str!("../storage/driver/pool.go"),
];

/// A version of Kubernetes that `.ci/install/kubernetes` installs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Kubernetes {
    /// It is built from source, which takes half an hour.
    Newest,
    /// The newest version that conda-forge has.
    Packaged,
    /// The minor version before `Packaged`, from which clusters are upgraded.
    Previous,
    /// The oldest version that is supported.
    Oldest,
}

impl Kubernetes {
    /// Returns the version that runs beside the oldest one. `KUBERNETES` selects it.
    pub(crate) fn selected() -> Result<Self> {
        match std::env::var("KUBERNETES").unwrap_or_default().as_str() {
            "" | "packaged" => Ok(Self::Packaged),
            "newest" => Ok(Self::Newest),
            other => bail!("KUBERNETES is {other}; choose packaged or newest"),
        }
    }

    /// Returns the version, such as `v1.37.3`.
    pub(crate) fn version(self) -> &'static str {
        let pinned = self.sources()[0];
        let required =
            pinned.lines().find_map(|line| line.trim().strip_prefix("k8s.io/kubernetes "));
        required.unwrap_or(pinned).split_whitespace().next().unwrap_or_default()
    }

    /// Returns the files that pin the version.
    const fn sources(self) -> &'static [&'static str] {
        match self {
            Self::Newest => &[
                include_str!("../kubernetes/newest/go.mod"),
                include_str!("../kubernetes/newest/go.sum"),
            ],
            Self::Packaged => &[include_str!("../kubernetes/packaged")],
            Self::Previous => &[include_str!("../kubernetes/previous")],
            Self::Oldest => &[
                include_str!("../kubernetes/oldest/go.mod"),
                include_str!("../kubernetes/oldest/go.sum"),
            ],
        }
    }

    /// Returns the path of one of its programs.
    pub(crate) fn program(self, name: &str) -> Result<PathBuf> {
        Ok(self.directory()?.join(name))
    }

    /// Returns the directory of the programs. As in `.ci/install/kubernetes`, the hash of the
    /// sources names it.
    fn directory(self) -> Result<PathBuf> {
        Ok(cached("kubernetes", self.sources())?.join("bin"))
    }
}

/// Returns the directory in the cache that the hash of these sources names.
fn cached(kind: &str, sources: &[&str]) -> Result<PathBuf> {
    let cache = match (std::env::var_os("VERBUND_CACHE"), std::env::var_os("HOME")) {
        (Some(cache), _) => PathBuf::from(cache),
        (None, Some(home)) => PathBuf::from(home).join(".cache/verbund"),
        (None, None) => {
            bail!("neither VERBUND_CACHE nor HOME is set, so the testbed cannot find its programs")
        }
    };
    let key = HEXLOWER.encode(&Sha256::digest(sources.concat()));
    Ok(cache.join(kind).join(&key[..16]))
}

/// Returns the path of a file that `.ci/install/postgres` builds or unpacks. Fails if it is missing.
pub(crate) fn addition(name: &str) -> Result<PathBuf> {
    installed(cached("postgres", &ADDITIONS)?.join(name), "postgres")
}

/// Returns the path of a file that `.ci/install/storage` builds. Fails if it is missing.
pub(crate) fn for_storage(name: &str) -> Result<PathBuf> {
    installed(cached("storage", &STORAGE)?.join(name), "storage")
}

/// Fails unless the programs of both versions of an upgrade are installed.
pub(crate) fn demand_upgrade() -> Result<()> {
    for kubernetes in [Kubernetes::Previous, Kubernetes::Packaged] {
        for name in PROGRAMS {
            installed(kubernetes.program(name)?, "kubernetes upgrade")?;
        }
    }
    Ok(())
}

fn installed(path: PathBuf, script: &str) -> Result<PathBuf> {
    ensure!(
        path.exists(),
        "the testbed lacks {}; `.ci/install/{script}` installs it",
        path.display()
    );
    Ok(path)
}

/// The programs that all clusters share, whatever their version.
#[derive(Clone, Debug)]
pub(crate) struct Binaries {
    newer: PathBuf,
}

impl Binaries {
    /// Finds all programs of the oldest version and of `newer`. Fails if one is missing; the
    /// message names it and the command that installs it.
    pub(crate) fn find(newer: Kubernetes) -> Result<Self> {
        let found = Self { newer: newer.directory()? };

        // A program appears in these directories only when it is complete.
        let mut files = vec![Path::new(CNI).join("bridge"), found.etcd(), found.kubectl()];
        for kubernetes in [newer, Kubernetes::Oldest] {
            let directory = kubernetes.directory()?;
            files.extend(PROGRAMS.map(|program| directory.join(program)));
        }
        let files = files.iter().filter(|path| !path.exists());
        let tools = TOOLS.iter().filter(|tool| on_path(tool).is_none()).map(ToString::to_string);
        let missing: Vec<_> = tools.chain(files.map(|path| path.display().to_string())).collect();

        ensure!(
            missing.is_empty(),
            "the testbed lacks {}; `.ci/install/kubernetes` installs it",
            missing.join(", ")
        );
        Ok(found)
    }

    pub(crate) fn etcd(&self) -> PathBuf {
        self.newer.join("etcd")
    }

    pub(crate) fn kubectl(&self) -> PathBuf {
        self.newer.join("kubectl")
    }
}

/// Returns the path for programs that start others. Network plugins, runc and mkfs may be in
/// directories that only an administrator's path contains.
pub(crate) fn administrators_path() -> String {
    format!("{}:/usr/sbin:/sbin", std::env::var("PATH").unwrap_or_default())
}

/// Returns the first program of this name on the path, or in the administrator's directories, which
/// root's path may lack.
pub(crate) fn on_path(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let extra = ["/usr/sbin", "/sbin"].map(PathBuf::from);
    std::env::split_paths(&path)
        .chain(extra)
        .map(|directory| directory.join(name))
        .find(|file| file.is_file())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    const ALL: [(Kubernetes, &str); 4] = [
        (Kubernetes::Newest, "newest"),
        (Kubernetes::Packaged, "packaged"),
        (Kubernetes::Previous, "previous"),
        (Kubernetes::Oldest, "oldest"),
    ];

    #[test]
    fn directories_match_the_build_script() {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/kubernetes");
        for (kubernetes, name) in ALL {
            let said = crate::command::run(Command::new(script).args(["where", name])).unwrap();
            assert_eq!(Path::new(said.trim()), kubernetes.directory().unwrap());
        }
    }

    #[test]
    fn directory_of_additions_matches_its_script() {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/postgres");
        let said = crate::command::run(Command::new(script).arg("where")).unwrap();
        assert_eq!(Path::new(said.trim()), cached("postgres", &ADDITIONS).unwrap());
    }

    #[test]
    fn directory_of_storage_matches_its_script() {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/storage");
        let said = crate::command::run(Command::new(script).arg("where")).unwrap();
        assert_eq!(Path::new(said.trim()), cached("storage", &STORAGE).unwrap());
    }

    #[test]
    fn upgrade_is_between_adjacent_minor_versions() {
        let minor = |kubernetes: Kubernetes| -> u32 {
            kubernetes.version().split('.').nth(1).unwrap().parse().unwrap()
        };
        assert_eq!(minor(Kubernetes::Previous) + 1, minor(Kubernetes::Packaged));
    }

    #[test]
    fn kube_proxy_has_the_version_of_its_cluster() {
        for (kubernetes, module) in
            [(Kubernetes::Newest, ADDITIONS[0]), (Kubernetes::Oldest, ADDITIONS[4])]
        {
            assert!(
                module.contains(&format!("k8s.io/kubernetes {}", kubernetes.version())),
                "{kubernetes:?}"
            );
        }
    }

    #[test]
    fn versions_are_read_from_their_sources() {
        assert!(ALL.iter().all(|(kubernetes, _)| kubernetes.version().starts_with("v1.")));
    }
}
