//! Recovery after the permanent loss of a quorum, as coordinators do it on the command line.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::{Federation, administrator, coordinator};
use crate::cli::Said;

impl Federation {
    /// Saves address and pin of every site in the first coordinator's context, as a
    /// Koordinierungsstelle should do before an emergency.
    pub fn note_every_site(&self) -> Result<()> {
        let name = coordinator(1);
        let (address, data) =
            (self.sites[0].admin_address(), self.sites[0].data_dir().display().to_string());
        let key = format!("file:{}", self.cli.path(&name).display());
        let mut arguments = ["context", "add", &name, "--replace", "--address", &address]
            .map(str::to_owned)
            .to_vec();
        arguments.extend(["--data-dir", &data, "--key", &key].map(str::to_owned));
        for site in &self.sites[1..] {
            arguments
                .extend(["--other".to_owned(), format!("{}={}", site.name, site.admin_address())]);
            arguments.extend([
                "--other-pin".to_owned(),
                format!("{}={}", site.name, site.endpoint()?.pin),
            ]);
        }
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        self.cli.run(&arguments)?;
        // The context trusts the pinned site for the identities of the others, and may have asked
        // it before the last one joined.
        self.cli.run(&["--context", &name, "get", "sites"]).map(drop)
    }

    /// Returns the recovery plan of the coordinator's context. Fails unless `answers` logs answer.
    pub fn recover_plan(&self, answers: usize) -> Result<Value> {
        self.recover_plan_by(&coordinator(1), answers)
    }

    /// Like [`Self::recover_plan`], with a context that asks another site.
    pub fn recover_plan_by(&self, context: &str, answers: usize) -> Result<Value> {
        let said = self.cli.say(&[
            "--context",
            context,
            "federation",
            "recover",
            "--dry-run",
            "-o",
            "json",
        ])?;
        ensure!([0, 4].contains(&said.code), "{said:?}");
        let plan: Value =
            serde_json::from_str(&said.out).with_context(|| format!("no JSON: {said:?}"))?;
        let answered = plan["answered"].as_array().map_or(0, Vec::len);
        ensure!(answered == answers, "{answered} and not {answers} answer: {}", said.err);
        Ok(plan)
    }

    /// As the first coordinator, creates and signs a recovery. Returns the output of the command,
    /// and the path of the directive.
    pub fn draw_recovery(&self, absent: &[String], more: &[&str]) -> Result<(Said, String)> {
        self.draw_recovery_by(&coordinator(1), absent, more)
    }

    /// Creates a context of the first coordinator for this site.
    pub fn coordinator_at(&self, site: usize) -> Result<String> {
        let context = format!("{}-at-{}", coordinator(1), self.sites[site].name);
        self.add_context(&context, site, &coordinator(1))?;
        Ok(context)
    }

    /// Like [`Self::draw_recovery`], with a context that asks another site.
    pub fn draw_recovery_by(
        &self,
        context: &str,
        absent: &[String],
        more: &[&str],
    ) -> Result<(Said, String)> {
        let file = self.cli.path("recover.json");
        if file.exists() {
            std::fs::remove_file(&file)?;
        }
        let file = file.display().to_string();
        let mut arguments = vec![
            "--context",
            context,
            "federation",
            "recover",
            "--reason",
            "three data centres burnt",
        ];
        arguments.extend(["--out", &file, "--yes", "-o", "json"]);
        for one in absent {
            arguments.extend(["--absent", one]);
        }
        arguments.extend(more);
        let said = self.cli.say(&arguments)?;
        Ok((said, file))
    }

    /// Returns the report of `site` on the last recovery, including lost writes from the disk of
    /// the stopped site `lost`.
    pub fn recover_report(&self, site: usize, lost: usize) -> Result<Value> {
        let data = self.sites[lost].data_dir().display().to_string();
        let context = self.sites[site].name.as_str();
        let said = self.cli.say(&[
            "--context",
            context,
            "federation",
            "recover",
            "--report",
            "--data-dir",
            &data,
            "-o",
            "json",
        ])?;
        ensure!([0, 4].contains(&said.code), "{said:?}");
        serde_json::from_str(&said.out).with_context(|| format!("no JSON: {said:?}"))
    }

    /// Waits until a site's daemon has ended by itself with an error. Returns the end of the
    /// daemon's log.
    pub fn ended_by_itself(&mut self, site: usize, bound: Duration) -> Result<String> {
        let status =
            self.sites[site].process()?.wait(bound).with_context(|| self.sites[site].log_tail())?;
        ensure!(!status.success(), "{} ended with {status}", self.sites[site].name);
        self.sites[site].forget();
        Ok(self.sites[site].log_tail())
    }

    /// Gives a site that was left behind a new node, as its administrator at the site `at`, and
    /// starts it.
    pub async fn return_as_new(&mut self, site: usize, at: usize) -> Result<()> {
        let name = self.sites[site].name.clone();
        self.return_with(site, at, &["node", "add", &name]).await
    }

    /// Restores a site from its keys and a backup, and starts it.
    pub async fn return_from_backup(&mut self, site: usize, at: usize, backup: &str) -> Result<()> {
        self.lose_all_but_keys(site)?;
        self.return_with(site, at, &["backup", "restore", backup]).await
    }

    /// Moves everything except the keys out of a stopped site's data directory, as if only the keys
    /// had been restored.
    pub fn lose_all_but_keys(&self, site: usize) -> Result<()> {
        let data = self.sites[site].data_dir();
        let lost = data.with_extension("lost");
        if lost.exists() {
            std::fs::remove_dir_all(&lost)?;
        }
        std::fs::rename(&data, &lost)?;
        std::fs::create_dir(&data)?;
        Ok(std::fs::rename(lost.join("keys"), data.join("keys"))?)
    }

    async fn return_with(&mut self, site: usize, at: usize, command: &[&str]) -> Result<()> {
        let (name, key) = (self.sites[site].name.clone(), administrator(&self.sites[site]));
        let context = format!("{name}-at-{}", self.sites[at].name);
        self.add_context(&context, at, &key)?;
        let organisation = self.sites[site].organisation.clone();
        let bind = [
            "--context",
            &context,
            "create",
            "role",
            "admin",
            "plattformbetreiber",
            "--org",
            &organisation,
        ];
        self.cli.run(&bind)?;
        let data = self.sites[site].data_dir();
        let old = data.with_extension("old");
        std::fs::rename(&data, &old)?;
        let (data, old, address) = (
            data.display().to_string(),
            old.display().to_string(),
            self.sites[site].peer_address(),
        );
        let arguments = ["--data-dir", &data, "--ca-dir", &old, "--address", &address];
        self.cli.run(&[&["--context", &context], command, &arguments[..]].concat())?;
        self.start(site).await
    }
}
