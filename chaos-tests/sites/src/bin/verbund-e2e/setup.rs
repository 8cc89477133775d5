//! Set-up that several subcommands share.

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use tempfile::TempDir;
use verbund_sites::{Federation, Mode, Sample};

#[derive(Args)]
pub struct Location {
    /// Directory for the sites' data and logs. Its path must be short. Kubernetes deletes a volume
    /// with its claim only below /tmp [default: a temporary directory].
    #[arg(long)]
    directory: Option<PathBuf>,
}

impl Location {
    /// Returns the directory to use, and a guard that deletes the temporary one.
    pub fn create(&self) -> Result<(PathBuf, TempDir)> {
        let temporary = tempfile::Builder::new().prefix("e2e").tempdir_in("/tmp")?;
        Ok((self.directory.clone().unwrap_or_else(|| temporary.path().to_owned()), temporary))
    }

    pub fn is_temporary(&self) -> bool {
        self.directory.is_none()
    }
}

/// Deploys a workload that writes to the federation's sink.
pub async fn deploy_sample(federation: &mut Federation, name: &str, mode: Mode) -> Result<()> {
    let (organisation, sink) = (federation.organisation().to_owned(), federation.sink.address());
    federation
        .deploy(&Sample { name: name.to_owned(), organisation, mode, stop_budget: 1_000, sink })
        .await
}
