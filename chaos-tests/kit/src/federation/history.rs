//! A long history with a small state, for tests and measurements of joining and backups.

use std::ops::Range;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_model::{Command, Document};

use super::Federation;
use crate::operator::Operator;
use crate::until_async;

/// The number of catalogue entries that are written again and again.
const NAMES: u64 = 200;

impl Federation {
    /// Writes one log entry of about 1 KiB for each number, at the first site.
    pub async fn write_history(&self, writer: &Operator, numbers: Range<u64>) -> Result<()> {
        let entry = |number: u64| {
            let text = serde_json::json!({ "text": format!("{number:0500}") });
            Ok(Command::ApplyCatalogueEntry {
                name: format!("entry-{}", number % NAMES).parse()?,
                organisation: self.sites[0].organisation.parse()?,
                schema_version: 1,
                document: Document::from_value(&text).context("no document")?,
            })
        };

        for first in numbers.clone().step_by(1000) {
            let commands = (first..numbers.end).take(1000).map(entry).collect::<Result<_>>()?;
            writer.submit(self, 0, commands).await?;
        }
        Ok(())
    }

    /// Waits until a site's archive has the first segments, which it copies last.
    pub async fn until_history_is_copied(&self, site: usize, bound: Duration) -> Result<()> {
        let (archive, second) =
            (self.sites[site].data_dir().join("state/archive"), format!("{:020}-", 1));
        let is_copied = || async {
            let mut files = std::fs::read_dir(&archive)?.flatten();
            let has_it = files.any(|file| file.file_name().to_string_lossy().starts_with(&second));
            ensure!(has_it, "{}", self.sites[site].log_tail());
            Ok(())
        };
        until_async("the copy of the history", bound, is_copied).await.map(drop)
    }
}
