//! Exclusions, as coordinators issue them on the command line with files.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::Value;
use verbund_model::NodeId;
use verbund_tls::LiveIdentity;

use super::{Federation, administrator, coordinator};
use crate::api::log_in;
use crate::author::Author;
use crate::cli::{PASSPHRASE, Said};

/// How long to wait for an answer. A caller without an answer counts as refused.
const SILENCE: Duration = Duration::from_secs(5);

impl Federation {
    /// Tells users the address of a site's API, so that their contexts can turn to it.
    pub fn advertise_api(&self, site: usize) -> Result<()> {
        let (at, node) = (&self.sites[site], self.node_of(site, 0)?.to_string());
        let (peers, api) = (at.peer_address(), format!("api={}", at.admin_address()));
        self.cli
            .run(&[
                "--context",
                &at.name,
                "update",
                "node",
                &node,
                "--address",
                &peers,
                "--address",
                &api,
            ])
            .map(drop)
    }

    /// Registers the sealing keys of all coordinators, so that exclusions are sealed instead of
    /// being passed on as files.
    pub fn register_sealing_keys(&self) -> Result<()> {
        let register = |number| {
            self.cli
                .run(&["--context", &coordinator(number), "coordinator", "sealing-key"])
                .map(drop)
        };
        (1..=self.settings.coordinators).try_for_each(register)
    }

    /// As the first coordinator, creates and signs the exclusion of a site, but does not submit it.
    /// Returns the output of the command, and the path of the directive.
    pub fn draw_up(&self, site: usize, more: &[&str]) -> Result<(Said, String)> {
        self.draw_up_for("site", &self.sites[site].name, more)
    }

    /// Like [`Federation::draw_up`], for a `site` or an `org`.
    fn draw_up_for(&self, kind: &str, name: &str, more: &[&str]) -> Result<(Said, String)> {
        let file = self.cli.path(&format!("exclude-{name}.json"));
        // The command does not overwrite the file of an earlier try.
        if file.exists() {
            std::fs::remove_file(&file)?;
        }
        let file = file.display().to_string();
        let arguments = [
            "--context",
            "coordinator-1",
            "exclude",
            kind,
            name,
            "--reason",
            "its operator sold the keys",
        ];
        let mut options = vec!["--out", &file, "--yes", "-o", "json"];
        // The caller decides when and where the directive is submitted.
        options.extend((self.settings.threshold == 1).then_some("--file-only"));
        let said = self.cli.say(&[&arguments[..], &options, more].concat())?;
        Ok((said, file))
    }

    /// Signs a directive's file as another coordinator, without any network.
    pub fn sign_directive(&self, number: usize, file: &str) -> Result<()> {
        let context = coordinator(number);
        // Exit code 8 means that more signatures are needed.
        self.cli.run_to(&["--context", &context, "approve", file, "--yes"], &[0, 8]).map(drop)
    }

    /// Submits a directive at one site, and waits for `wait`, such as `20s`. Returns the output of
    /// the command.
    pub fn hand_in(&self, site: usize, file: &str, wait: &str) -> Result<Said> {
        let context = self.sites[site].name.as_str();
        self.cli.say(&["--context", context, "submit", file, "--wait", wait, "-o", "json"])
    }

    /// Excludes a site with as many signatures as needed, and submits the directive at another
    /// site. Returns the result.
    pub fn exclude(&self, site: usize, at: usize, more: &[&str]) -> Result<Value> {
        self.carry_out(self.draw_up(site, more)?, at)
    }

    /// Like [`Federation::exclude`], for a site's whole organisation.
    pub fn exclude_organisation_of(&self, site: usize, at: usize) -> Result<Value> {
        self.carry_out(self.draw_up_for("org", &self.sites[site].organisation, &[])?, at)
    }

    fn carry_out(&self, (said, file): (Said, String), at: usize) -> Result<Value> {
        ensure!([0, 8].contains(&said.code), "drawing up: {said:?}");
        for number in 2..=self.settings.threshold {
            self.sign_directive(number, &file)?;
        }
        let said = self.hand_in(at, &file, "30s")?;
        ensure!([0, 4].contains(&said.code), "handing in: {said:?}");
        serde_json::from_str(&said.out).with_context(|| format!("no JSON: {said:?}"))
    }

    /// Returns for each directive that a site holds whether the log has recorded it. Needs no quorum.
    pub fn recorded_directives(&self, site: usize) -> Result<Vec<bool>> {
        let context = &self.sites[site].name;
        let table = self.cli.run(&[
            "--lang",
            "en",
            "--context",
            context,
            "get",
            "directives",
            "-o",
            "wide",
        ])?;
        let is_recorded = |row: &str| row.split_whitespace().nth_back(1) == Some("yes");
        Ok(table.lines().skip(1).map(is_recorded).collect())
    }

    /// Returns a certificate for reading that a site issued to its organisation's administrator.
    pub async fn administrator_of(&self, site: usize) -> Result<Arc<LiveIdentity>> {
        let path = self.cli.path(&administrator(&self.sites[site]));
        let author = Author::from_file(&path, PASSPHRASE, self.id)?;
        log_in(self.sites[site].endpoint()?, &author).await
    }

    /// Reads something at a site with a certificate. Fails if the site refuses or does not answer.
    pub async fn reads(&self, site: usize, identity: &Arc<LiveIdentity>) -> Result<()> {
        let endpoint = self.sites[site].endpoint()?.clone();
        let read = async {
            let answer =
                endpoint.connect(Some(identity)).await?.get("/v1/sites?consistency=stale").await?;
            if answer.status.is_success() { Ok(()) } else { bail!("{}", answer.status) }
        };
        tokio::time::timeout(SILENCE, read).await.context("no answer")?
    }

    /// Returns true if a site reports an open connection to the node of another.
    pub fn is_connected(&self, site: usize, with: usize) -> Result<bool> {
        let status = self.status(site)?;
        let name = self.sites[with].name.as_str();
        let sites = status["sites"].as_array().cloned().unwrap_or_default();
        let nodes = sites
            .iter()
            .filter(|one| one["site"] == name)
            .flat_map(|one| one["nodes"].as_array().cloned());
        Ok(nodes.flatten().any(|node| node["connected"] == true))
    }

    /// Returns the node of a site, as another site knows it.
    pub fn node_of(&self, site: usize, by: usize) -> Result<NodeId> {
        let name = self.sites[site].name.as_str();
        let nodes = self.cli.json(&[
            "--context",
            &self.sites[by].name,
            "--consistency=stale",
            "get",
            "nodes",
        ])?;
        let items = nodes["items"].as_array().cloned().unwrap_or_default();
        let node = items
            .iter()
            .find(|node| node["spec"]["site"] == name)
            .context("the site has no node")?;
        let id = node["metadata"]["name"].as_str().context("a node has a name")?;
        Ok(id.parse()?)
    }
}
