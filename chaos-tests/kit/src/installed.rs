//! Finds the programs that the scripts in `.ci/install` have installed.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

/// Returns the helm for rendering charts. Fails if `.ci/install/helm` has not installed it.
pub fn helm() -> Result<PathBuf> {
    existing(place_of("helm")?)
}

/// Returns `helmfile`, `kustomize`, `sops` or `age-keygen`. Fails if `.ci/install/chart-tools` has
/// not installed it.
pub fn chart_tool(name: &str) -> Result<PathBuf> {
    existing(place_of("chart-tools")?.join(name))
}

/// Returns a Python with `cryptography`. Fails if `.ci/install/python` has not installed it.
pub fn python() -> Result<PathBuf> {
    existing(place_of("python")?)
}

fn place_of(script: &str) -> Result<PathBuf> {
    let script = format!("{}/../../.ci/install/{script}", env!("CARGO_MANIFEST_DIR"));
    let said = Command::new(&script)
        .arg("where")
        .output()
        .with_context(|| format!("starting {script}"))?;
    Ok(PathBuf::from(String::from_utf8(said.stdout)?.trim()))
}

fn existing(program: PathBuf) -> Result<PathBuf> {
    ensure!(program.is_file(), "{} is missing: make test-system installs it", program.display());
    Ok(program)
}
