//! The wiki at a local port, for the browser of the demo.

use std::process::Stdio;

use anyhow::{Context as _, Result};
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;
use tokio::task::JoinSet;

use super::example::WIKI_LOGIN;
use super::trial::Trial;
use crate::tree;

const SCRIPTS: &str = "chaos-tests/sites/demo";

/// A proxy that follows the wiki's name. Stops on drop.
#[derive(Debug)]
pub struct LocalWiki {
    pub url: String,
    _task: JoinSet<std::io::Result<()>>,
}

impl LocalWiki {
    pub fn start(trial: &Trial<'_>, port: u16) -> Result<Self> {
        let (_, authority) = trial.pebble.as_ref().context("the application has no certificate")?;
        let mut command = Command::new("python3");
        command.arg(tree::path(SCRIPTS).join("proxy.py")).arg(port.to_string());
        command.arg(trial.application.host()).arg(authority).process_group(0);
        let mut proxy = command.stdin(Stdio::piped()).spawn()?;
        let mut input = proxy.stdin.take().context("the proxy has no pipe")?;

        let (mut task, mut address) = (JoinSet::new(), trial.client.address.clone());
        address.mark_changed();
        task.spawn(async move {
            while address.changed().await.is_ok() {
                let line = address.borrow().map(|address| format!("{address}\n"));
                input.write_all(line.unwrap_or_default().as_bytes()).await?;
            }
            Ok(())
        });
        Ok(Self { url: format!("http://localhost:{port}"), _task: task })
    }

    /// Logs in, and uploads a file through the wiki's pages.
    pub fn upload(&self) -> Result<()> {
        self.visit(&["upload", WIKI_LOGIN.0, WIKI_LOGIN.1])
    }

    /// Fails unless the wiki has the file of [`Self::upload`].
    pub fn expect_upload(&self) -> Result<()> {
        self.visit(&["find"])
    }

    fn visit(&self, arguments: &[&str]) -> Result<()> {
        let mut command = std::process::Command::new("python3");
        command.arg(tree::path(SCRIPTS).join("visit.py")).arg(&self.url).args(arguments);
        verbund_testbed::run(&mut command).map(drop)
    }
}
