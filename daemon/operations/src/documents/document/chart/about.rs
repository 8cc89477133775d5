//! Reads a chart's name and version, and finds the templates that depend on the cluster or the
//! clock.

use std::collections::BTreeSet;
use std::io::{self, Read};

use flate2::read::GzDecoder;
use serde_json::Value;
use verbund_model::FileText;

use super::copy::Files;
use super::looked_up;
use crate::documents::yaml;

/// Maximum number of bytes that are unpacked from a chart and its dependencies, as in Helm.
const MAX_UNPACKED: u64 = 100 << 20;
/// Maximum nesting of packed charts.
const MAX_DEPTH: usize = 8;

#[derive(Default)]
pub struct About {
    /// `NAME-VERSION`
    pub label: Option<String>,
    /// The kinds that templates look up, each with its template. Secrets are left out, because
    /// Verbund keeps generated values itself.
    pub lookups: BTreeSet<String>,
    /// The templates with a hook that Helm renders differently in an upgrade.
    pub upgrade_hooks: BTreeSet<String>,
    /// True if a template calls `now`.
    pub reads_clock: bool,
    unpacked: u64,
}

impl About {
    /// Reads a chart. Helm decides whether it is valid, so a damaged archive is read as far as
    /// possible.
    pub fn of(files: &Files) -> Self {
        let mut about = Self::default();
        match files {
            Files::Packed(bytes) => drop(about.add_packed("", bytes, 0)),
            Files::Folder(all) => all.iter().for_each(|(name, bytes)| about.add(name, bytes, 0)),
        }
        about
    }

    fn add(&mut self, name: &str, bytes: &[u8], depth: usize) {
        let mut folders = name.split('/').rev().skip(1);
        if name == "Chart.yaml" {
            self.label = label(&FileText::decode(bytes).lossy());
        } else if name.ends_with(".tgz") && folders.clone().next() == Some("charts") {
            drop(self.add_packed(&format!("{name}/"), bytes, depth + 1));
        } else if folders.any(|folder| folder == "templates") {
            let text = FileText::decode(bytes).lossy();
            let kinds = looked_up(&text).into_iter().filter(|kind| *kind != "Secret");
            let shown = |kind: &str| format!("{} ({})", kind.escape_debug(), name.escape_debug());
            self.lookups.extend(kinds.map(shown));
            self.reads_clock |= calls_now(&text);

            let asks =
                [".Release.IsUpgrade", ".Release.IsInstall"].iter().any(|one| text.contains(one));
            if asks && text.contains("helm.sh/hook") {
                self.upgrade_hooks.insert(name.escape_debug().to_string());
            }
        }
    }

    /// Reads the files of a packed chart in memory. Their names get a prefix.
    fn add_packed(&mut self, prefix: &str, bytes: &[u8], depth: usize) -> io::Result<()> {
        let left = if depth > MAX_DEPTH { 0 } else { MAX_UNPACKED.saturating_sub(self.unpacked) };
        let mut archive = tar::Archive::new(GzDecoder::new(bytes).take(left));

        for entry in archive.entries()? {
            let (mut entry, mut bytes) = (entry?, Vec::new());
            self.unpacked += entry.read_to_end(&mut bytes)? as u64;

            let path = String::from_utf8_lossy(&entry.path_bytes()).replace('\\', "/");
            let name = path.split_once('/').map_or("", |(_, name)| name);
            self.add(&format!("{prefix}{}", name.trim_start_matches("./")), &bytes, depth);
        }
        Ok(())
    }
}

fn calls_now(template: &str) -> bool {
    let actions = template.split("{{").skip(1).filter_map(|rest| rest.split("}}").next());
    let mut actions = actions.filter(|action| !action.contains("/*"));
    actions.any(|action| action.split([' ', '(', ')', '|', '\n', '-']).any(|word| word == "now"))
}

/// Returns the name and the version in a `Chart.yaml`.
fn label(text: &str) -> Option<String> {
    let about = yaml::lenient(text).ok()?.documents.into_iter().next()?;
    let field = |name: &str| match &about[name] {
        Value::String(text) => Some(text.clone()),
        Value::Null => None,
        other => Some(other.to_string()),
    };
    Some(format!("{}-{}", field("name")?, field("version")?))
}
