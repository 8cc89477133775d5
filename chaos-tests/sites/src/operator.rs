//! The operator of a workload with data, who acts through the site without a cluster. That site is
//! never lost.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_kit::Said;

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

impl Federation {
    /// Waits until the measurements of all clusters contain `word`.
    pub(crate) async fn measured(&self, word: &str) -> Result<()> {
        for member in self.members() {
            let name = self.cluster_name(member)?;
            until(&format!("{word} in the measurement of {name}"), async || {
                let seen = self.get(&["clusters", &name])?["status"]["observation"].to_string();
                ensure!(seen.contains(word), "{seen}");
                Ok(())
            })
            .await?;
        }
        Ok(())
    }

    /// Returns the members with a cluster.
    pub(crate) fn members(&self) -> Vec<usize> {
        (0..self.kit.sites.len()).filter(|member| self.has_cluster(*member)).collect()
    }

    /// Runs a command as the workload's operator, and accepts any exit code.
    pub(crate) fn say(&self, arguments: &[&str]) -> Result<Said> {
        self.cli().say(&[&["--context", OPERATOR], arguments].concat())
    }

    /// Runs a command as the workload's operator. Fails unless it succeeds.
    pub fn run(&self, arguments: &[&str]) -> Result<String> {
        self.cli().run(&[&["--context", OPERATOR], arguments].concat())
    }

    pub(crate) fn get(&self, what: &[&str]) -> Result<Value> {
        self.cli().json(&[&["--context", OPERATOR, "get"], what].concat())
    }

    /// Returns the report on a workload's newest outage. Fails while that lasts.
    pub fn outage(&self, workload: &str) -> Result<Value> {
        let report = ["--context", OPERATOR, "audit", "report", "--workload", workload];
        let outage = self.cli().json(&report)?["outage"].take();
        ensure!(outage["ended"].is_u64(), "no outage has ended: {outage}");
        Ok(outage)
    }

    /// Returns the output of `verbund status`.
    pub fn status(&self) -> Result<String> {
        let said = self.say(&["status"])?;
        ensure!(
            [0, 3, 4].contains(&said.code),
            "verbund status: exit code {}\n{}",
            said.code,
            said.err
        );
        Ok(said.out)
    }
}

/// Like [`until`], and prints how long that took.
pub async fn step<T>(what: &str, look: impl AsyncFnMut() -> Result<T>) -> Result<T> {
    timed(what, until(what, look)).await
}

/// Runs `work`, and prints how long it took.
pub async fn timed<T>(what: &str, work: impl Future<Output = Result<T>>) -> Result<T> {
    let start = Instant::now();
    let value = work.await?;
    println!("  {:>5.1} s  {what}", start.elapsed().as_secs_f64());
    Ok(value)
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
