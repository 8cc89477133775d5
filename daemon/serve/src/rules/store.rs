//! The reports in the data directory: `reports/cluster/NAME/TIME.json`, and `latest.json` beside
//! them. Only reports that evidence names, or whose results differ from the one before, get a file of
//! their own.

use std::fs::DirEntry;
use std::io;
use std::path::PathBuf;

use verbund_config::files;
use verbund_model::resource::{EvidenceSubject, Millis};
use verbund_rules::Report;

/// A year, and time for its audit.
const KEPT: Millis = 400 * 24 * 60 * 60 * 1000;
const LATEST: &str = "latest.json";

pub struct Store {
    folder: PathBuf,
}

impl Store {
    pub const fn new(folder: PathBuf) -> Self {
        Self { folder }
    }

    /// Returns the latest report. If that is after `until`, returns the last one until then.
    /// Fails if a file cannot be read, because an earlier report may have other results.
    pub fn read(&self, subject: &EvidenceSubject, until: Millis) -> io::Result<Option<String>> {
        let latest = self.file(subject, LATEST)?;
        if let Some((_, json)) = latest.filter(|(report, _)| report.measured <= until) {
            return Ok(Some(json));
        }

        let earlier = self.times(subject)?.into_iter().filter(|time| *time <= until);
        let Some(time) = earlier.max() else { return Ok(None) };
        Ok(self.file(subject, &format!("{time}.json"))?.map(|(_, json)| json))
    }

    pub fn write(&self, report: &Report, json: &str) -> io::Result<()> {
        // A damaged file is replaced.
        let before = self.file(&report.subject, LATEST).ok().flatten().map(|(before, _)| before);
        if before.is_none_or(|before| !before.has_same_outcomes(report)) {
            self.keep(report, json)?;
        }
        files::replace(&self.folder_of(&report.subject).join(LATEST), json.as_bytes())
    }

    /// Gives a report its own file, and deletes old ones.
    pub fn keep(&self, report: &Report, json: &str) -> io::Result<()> {
        let folder = self.folder_of(&report.subject);
        for time in self
            .times(&report.subject)?
            .into_iter()
            .filter(|time| time.saturating_add(KEPT) < report.measured)
        {
            std::fs::remove_file(folder.join(format!("{time}.json")))?;
        }
        files::replace(&folder.join(format!("{}.json", report.measured)), json.as_bytes())
    }

    fn folder_of(&self, subject: &EvidenceSubject) -> PathBuf {
        self.folder.join(subject.to_string())
    }

    fn file(&self, subject: &EvidenceSubject, name: &str) -> io::Result<Option<(Report, String)>> {
        let json = files::read_text(&self.folder_of(subject).join(name), u64::MAX)?;
        json.map(|json| Ok((serde_json::from_str(&json)?, json))).transpose()
    }

    fn times(&self, subject: &EvidenceSubject) -> io::Result<Vec<Millis>> {
        let entries = match std::fs::read_dir(self.folder_of(subject)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?,
        };
        let time =
            |entry: DirEntry| entry.file_name().to_str()?.strip_suffix(".json")?.parse().ok();
        entries.filter_map(|entry| entry.map(time).transpose()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_report_is_an_error_until_it_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let store = Store::new(folder.path().to_owned());
        let subject = EvidenceSubject::Site("nord".parse().unwrap());
        assert_eq!(store.read(&subject, Millis::MAX).unwrap(), None);

        let (results, unusable, vulnerable) = Default::default();
        let report =
            Report { subject: subject.clone(), measured: 1, results, unusable, vulnerable };
        let json = serde_json::to_string(&report).unwrap();
        store.write(&report, &json).unwrap();
        std::fs::write(store.folder_of(&subject).join(LATEST), "{").unwrap();
        assert!(store.read(&subject, Millis::MAX).is_err());

        store.write(&report, &json).unwrap();
        assert_eq!(store.read(&subject, Millis::MAX).unwrap(), Some(json));
    }
}
