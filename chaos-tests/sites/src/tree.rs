//! Files and scripts of the repository.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

pub(crate) fn path(below: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(below)
}

/// Runs a script, and returns the path that it prints.
pub(crate) fn script(name: &str, arguments: &[&str]) -> Result<PathBuf> {
    Ok(verbund_testbed::run(Command::new(path(name)).args(arguments))?.trim().into())
}
