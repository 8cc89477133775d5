//! The operator of a workload with data, who acts through the site without a cluster. That site is
//! never lost.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};

use crate::Federation;

/// Name of the operator's context.
pub const OPERATOR: &str = "operator";
/// How long a step may take. The longest ones copy a database on a busy machine.
const STEP_TIMEOUT: Duration = Duration::from_secs(240);

/// Creates the operator's context.
pub fn add_context(federation: &Federation) -> Result<()> {
    let witness =
        federation.without_cluster().context("the test needs a third site, which only votes")?;
    let (cli, site) = (federation.cli(), &federation.kit.sites[witness]);
    let (address, data) = (site.admin_address(), site.data_dir().display().to_string());
    let key =
        format!("file:{}", cli.path(&format!("admin-{}", federation.organisation())).display());
    cli.run(&[
        "context",
        "add",
        OPERATOR,
        "--address",
        &address,
        "--data-dir",
        &data,
        "--key",
        &key,
    ])
    .map(drop)
}

/// Waits until `look` succeeds. Checks only once a second, because each check starts programs,
/// which would slow the sites down.
pub async fn until<T>(what: &str, mut look: impl AsyncFnMut() -> Result<T>) -> Result<T> {
    let start = Instant::now();
    loop {
        match look().await {
            Ok(value) => return Ok(value),
            Err(last) if start.elapsed() > STEP_TIMEOUT => {
                return Err(last.context(format!("{what}: not within {STEP_TIMEOUT:?}")));
            }
            Err(_) => tokio::time::sleep(Duration::from_secs(1)).await,
        }
    }
}
