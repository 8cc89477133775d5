//! Reads what has really arrived at a site: on its disks, in its database and in its Secrets.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use verbund_model::resource::Millis;

use super::document::{CLAIMS, SECRET};
use crate::applications::Workload;

/// How long data may still arrive after a site has enforced an exclusion or a suspension.
pub(super) const GRACE: Millis = 2_000;

fn times(marks: &str) -> BTreeSet<Millis> {
    marks.lines().filter_map(|mark| mark.strip_prefix("at-")?.parse().ok()).collect()
}

impl Workload<'_> {
    /// Returns the times of all rows or files in a claim. Reads the disk, so no pod must run.
    pub(super) async fn on_disk(&self, member: usize, claim: &str) -> Result<BTreeSet<Millis>> {
        let volume = self.volume_of(member, claim).await?;
        // The exit code also shows files that have vanished meanwhile.
        let found =
            Command::new("grep").args(["-rhoaE", "at-[0-9]{13}"]).arg(&volume.0).output()?;
        Ok(times(&String::from_utf8_lossy(&found.stdout)))
    }

    /// Fails if a member has anything that was written more than [`GRACE`] after `cut`, or if the
    /// source has not continued to write.
    pub(super) async fn expect_cut(&self, source: usize, member: usize, cut: Millis) -> Result<()> {
        let mut late = Vec::new();
        for claim in CLAIMS {
            let written = self.on_disk(source, claim).await?.pop_last().unwrap_or(0);
            ensure!(written > cut + 2 * GRACE, "the writer has not continued in {claim}");

            let last = self.on_disk(member, claim).await?.pop_last();
            let last = last.with_context(|| format!("{claim} has never arrived"))?;
            println!(
                "           {claim}: the last write that arrived is from {:+} ms",
                last.cast_signed() - cut.cast_signed()
            );
            late.extend((last > cut + GRACE).then_some(claim));
        }
        ensure!(late.is_empty(), "ARRIVED: later data in {late:?}");
        Ok(())
    }

    /// Returns the times of the rows in a member's database that meet a condition.
    pub(super) async fn rows(&self, member: usize, condition: &str) -> Result<BTreeSet<Millis>> {
        Ok(times(&self.sql(member, &format!("SELECT mark FROM rows WHERE {condition}")).await?))
    }

    /// Runs a query as the superuser of a member's database.
    pub(super) async fn sql(&self, member: usize, query: &str) -> Result<String> {
        let psql = ["exec", "db-1", "--container", "postgres", "--", "psql", "-AtX", "app", "-c"];
        self.kubectl(member, &[&psql[..], &[query]].concat()).await
    }

    /// Returns the longest time since `since` in which the application got no row acknowledged.
    pub(super) async fn longest_pause(
        &self,
        member: usize,
        since: Millis,
        until: Millis,
    ) -> Result<Millis> {
        let rows = self.rows(member, "writer = 'application'").await?;
        let mut times = vec![since];
        times.extend(rows.range(since..until).chain([&until]));
        Ok(times.array_windows().map(|[one, next]| next - one).max().unwrap_or(0))
    }

    pub(super) async fn set_token(&self, member: usize, value: &str) -> Result<()> {
        let secret = serde_json::json!({ "apiVersion": "v1", "kind": "Secret",
            "metadata": { "name": SECRET, "namespace": self.name }, "stringData": { "value": value } });
        self.cluster(member)?.apply(&secret.to_string()).await.map(drop)
    }

    pub(super) async fn expect_token(&self, member: usize, value: &str) -> Result<()> {
        let template = "--output=go-template={{.data.value | base64decode}}";
        let found = self.kubectl(member, &["get", "secret", SECRET, template]).await?;
        ensure!(found.trim() == value, "the Secret has the value {found}, not {value}");
        Ok(())
    }

    /// Fails if the application's Deployment was ever created at a member.
    pub(super) async fn expect_not_started(&self, member: usize) -> Result<()> {
        let found =
            self.kubectl(member, &["get", "deployment", "writer", "--ignore-not-found"]).await?;
        ensure!(found.is_empty(), "STARTED: the application runs without its owner's command");
        Ok(())
    }
}
