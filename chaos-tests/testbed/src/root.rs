//! Checks whether this process may create a testbed.

use anyhow::{Result, ensure};

/// Fails unless this process is root.
pub fn demand_root() -> Result<()> {
    ensure!(
        rustix::process::geteuid().is_root(),
        "this needs root: it creates network namespaces, mounts and control groups; run it with sudo"
    );
    Ok(())
}
