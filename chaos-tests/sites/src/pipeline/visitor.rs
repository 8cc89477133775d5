//! A user who opens the workload's name again and again.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use tokio::task::JoinHandle;
use verbund_testbed::Site;

use super::Trial;
use crate::operator::until;
use crate::resolver::resolve_all;

const HOST: &str = "kfz.dvc.example";
const PAUSE: Duration = Duration::from_millis(400);

pub(super) struct Visitor {
    ends: Arc<AtomicBool>,
    /// Returns the number of visits, and fails with the first one that got no page.
    task: JoinHandle<Result<usize>>,
}

impl Visitor {
    pub(super) fn start(trial: &Trial) -> Result<Self> {
        let (resolver, sites, ends) =
            (trial.resolver.address, trial.sites()?, Arc::<AtomicBool>::default());
        let has_ended = Arc::clone(&ends);

        let task = tokio::spawn(async move {
            let mut visits = 0;
            while !has_ended.load(Ordering::Relaxed) {
                visit(resolver, &sites).await.with_context(|| format!("after {visits} visits"))?;
                visits += 1;
                tokio::time::sleep(PAUSE).await;
            }
            Ok(visits)
        });
        Ok(Self { ends, task })
    }

    /// Returns the number of visits. Fails if one got no page.
    pub(super) async fn end(self) -> Result<usize> {
        self.ends.store(true, Ordering::Relaxed);
        let visits = self.task.await?.context("the name has not answered throughout")?;
        ensure!(visits > 0, "nobody has visited");
        Ok(visits)
    }
}

/// Waits until a visit gets the page.
pub(super) async fn until_served(trial: &Trial) -> Result<()> {
    let (resolver, sites) = (trial.resolver.address, trial.sites()?);
    until("the name answers", async || visit(resolver, &sites).await).await
}

/// Tries each address of the name, as a browser does.
async fn visit(resolver: SocketAddr, sites: &[Site]) -> Result<()> {
    let (addresses, mut failures) = (resolve_all(resolver, HOST).await?, Vec::new());
    for site in sites.iter().filter(|site| addresses.contains(&site.address())) {
        let path = "/api/v1/namespaces/kfz/services/web:80/proxy/";
        match site.kubectl(&["get", "--request-timeout=3s", "--raw", path]).await {
            Ok(_) => return Ok(()),
            Err(error) => failures.push(format!("{}: {error:#}", site.name())),
        }
    }
    bail!("{addresses:?}: {failures:?}")
}
