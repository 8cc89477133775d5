//! The reports in the data directory: `reports/cluster/NAME/TIME.json`, and `latest.json` beside
//! them. Only reports that evidence names, or whose results differ from the one before, get a file of
//! their own.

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
    pub fn read(&self, subject: &EvidenceSubject, until: Millis) -> Option<String> {
        let latest = self.file(subject, LATEST);
        if let Some((_, json)) = latest.filter(|(report, _)| report.measured <= until) {
            return Some(json);
        }
        let time = self.times(subject).filter(|time| *time <= until).max()?;
        self.file(subject, &format!("{time}.json")).map(|(_, json)| json)
    }

    pub fn write(&self, report: &Report, json: &str) -> io::Result<()> {
        let before = self.file(&report.subject, LATEST).map(|(before, _)| before);
        if before.is_none_or(|before| !before.has_same_outcomes(report)) {
            self.keep(report, json)?;
        }
        files::replace(&self.folder_of(&report.subject).join(LATEST), json.as_bytes())
    }

    /// Gives a report its own file, and deletes old ones.
    pub fn keep(&self, report: &Report, json: &str) -> io::Result<()> {
        let folder = self.folder_of(&report.subject);
        for time in
            self.times(&report.subject).filter(|time| time.saturating_add(KEPT) < report.measured)
        {
            std::fs::remove_file(folder.join(format!("{time}.json")))?;
        }
        files::replace(&folder.join(format!("{}.json", report.measured)), json.as_bytes())
    }

    fn folder_of(&self, subject: &EvidenceSubject) -> PathBuf {
        self.folder.join(subject.to_string())
    }

    fn file(&self, subject: &EvidenceSubject, name: &str) -> Option<(Report, String)> {
        let json = std::fs::read_to_string(self.folder_of(subject).join(name)).ok()?;
        Some((serde_json::from_str(&json).ok()?, json))
    }

    fn times(&self, subject: &EvidenceSubject) -> impl Iterator<Item = Millis> + use<> {
        let entries = std::fs::read_dir(self.folder_of(subject)).into_iter().flatten().flatten();
        entries.filter_map(|entry| entry.file_name().to_str()?.strip_suffix(".json")?.parse().ok())
    }
}
