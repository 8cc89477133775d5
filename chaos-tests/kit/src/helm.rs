//! Finds the real helm.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

/// Returns the helm for rendering charts. Fails if `.ci/install/helm` has not installed it.
pub fn helm() -> Result<PathBuf> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/helm");
    let said =
        Command::new(script).arg("where").output().with_context(|| format!("starting {script}"))?;
    let program = PathBuf::from(String::from_utf8(said.stdout)?.trim());
    ensure!(program.is_file(), "{} is missing: make test-system installs it", program.display());
    Ok(program)
}
