//! Finds the programs that a cluster needs.

use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};

/// Directory of Debian's package containernetworking-plugins.
pub(crate) const CNI: &str = "/usr/lib/cni";
/// Programs that must be on the path.
const TOOLS: [&str; 7] =
    ["containerd", "containerd-shim-runc-v2", "ctr", "runc", "nft", "ip", "nsenter"];
/// The sources from which `.ci/install/postgres` builds, in the order in which it hashes them.
const ADDITIONS: [&str; 6] = [
    include_str!("../postgres/go.mod"),
    include_str!("../postgres/go.sum"),
    include_str!("../postgres/coredns/main.go"),
    include_str!("../postgres/web/main.go"),
    include_str!("../postgres/oldest/go.mod"),
    include_str!("../postgres/oldest/go.sum"),
];

/// A version of Kubernetes that `.ci/install/kubernetes` builds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kubernetes {
    Newest,
    /// The oldest version that is supported.
    Oldest,
}

impl Kubernetes {
    pub(crate) const ALL: [Self; 2] = [Self::Newest, Self::Oldest];

    /// Returns the version, such as `v1.37.3`.
    pub(crate) fn version(self) -> &'static str {
        let [module, _] = self.module();
        let required =
            module.lines().find_map(|line| line.trim().strip_prefix("k8s.io/kubernetes "));
        required.and_then(|version| version.split(' ').next()).unwrap_or_default()
    }

    /// Returns `go.mod` and `go.sum` of the Go module that the programs are built from.
    const fn module(self) -> [&'static str; 2] {
        match self {
            Self::Newest => [
                include_str!("../kubernetes/newest/go.mod"),
                include_str!("../kubernetes/newest/go.sum"),
            ],
            Self::Oldest => [
                include_str!("../kubernetes/oldest/go.mod"),
                include_str!("../kubernetes/oldest/go.sum"),
            ],
        }
    }

    /// Returns the programs that are built. All sites use the newest kubectl and etcd.
    const fn programs(self) -> &'static [&'static str] {
        match self {
            Self::Newest => &[
                "kube-apiserver",
                "kube-controller-manager",
                "kube-scheduler",
                "kubelet",
                "kubectl",
                "etcd",
            ],
            Self::Oldest => {
                &["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"]
            }
        }
    }

    /// Returns the directory of the programs. As in `.ci/install/kubernetes`, the hash of the Go module
    /// names it.
    fn directory(self) -> Result<PathBuf> {
        Ok(cached("kubernetes", &self.module())?.join("bin"))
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
    let path = cached("postgres", &ADDITIONS)?.join(name);
    ensure!(path.exists(), "the testbed lacks {}; `.ci/install/postgres` installs it", path.display());
    Ok(path)
}

/// Directories of the programs that `.ci/install/kubernetes` builds.
#[derive(Clone, Debug)]
pub(crate) struct Binaries {
    newest: PathBuf,
    oldest: PathBuf,
}

impl Binaries {
    /// Finds all programs. Fails if one is missing; the message names it and the command that
    /// installs it.
    pub(crate) fn find() -> Result<Self> {
        let found = Self {
            newest: Kubernetes::Newest.directory()?,
            oldest: Kubernetes::Oldest.directory()?,
        };
        let mut missing: Vec<String> =
            TOOLS.iter().filter(|tool| on_path(tool).is_none()).map(ToString::to_string).collect();
        if !Path::new(CNI).join("bridge").exists() {
            missing.push(format!("{CNI}/bridge"));
        }
        for kubernetes in Kubernetes::ALL {
            let programs =
                kubernetes.programs().iter().map(|program| found.path(kubernetes, program));
            // A program appears here only when it is complete.
            missing.extend(
                programs.filter(|path| !path.exists()).map(|path| path.display().to_string()),
            );
        }
        if !missing.is_empty() {
            bail!(
                "the testbed lacks {}; `.ci/install/kubernetes` (or `make testbed`) installs it",
                missing.join(", ")
            );
        }
        Ok(found)
    }

    pub(crate) fn path(&self, kubernetes: Kubernetes, name: &str) -> PathBuf {
        match kubernetes {
            Kubernetes::Newest => self.newest.join(name),
            Kubernetes::Oldest => self.oldest.join(name),
        }
    }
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

    #[test]
    fn directories_match_the_build_script() {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/kubernetes");
        for (kubernetes, arguments) in
            [(Kubernetes::Newest, &["where"][..]), (Kubernetes::Oldest, &["where", "oldest"])]
        {
            let said = crate::command::run(Command::new(script).args(arguments)).unwrap();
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
    fn versions_are_read_from_the_go_modules() {
        assert!(Kubernetes::ALL.iter().all(|kubernetes| kubernetes.version().starts_with("v1.")));
    }
}
