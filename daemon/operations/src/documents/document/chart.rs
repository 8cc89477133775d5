//! Renders a Helm chart from a file or a registry, on the author's machine and with the real
//! `helm template`. The result is signed, replicated and applied, and names its chart. Daemons and
//! agents never render anything.

mod about;
mod copy;
mod helm;
mod ignore;
mod lookups;
pub mod output;
mod version;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::{Component, Path, PathBuf};
use std::time::Duration;

use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_model::WorkloadName;
use verbund_model::resource::Workload;
use verbund_texts::t;

use self::about::About;
use self::helm::Helm;
pub use self::ignore::Ignore;
pub use self::lookups::looked_up;
use super::files::Reader;
use super::program::Input;
use super::sources::Object;
use super::{Access, Origin, leftovers, parallel};
use crate::documents::yaml;

/// Annotation of each rendered object: the chart's name and version.
pub const NAME: &str = "chart.verbund.de/name";
/// Annotation of each rendered object: the digest of the chart.
const DIGEST: &str = "chart.verbund.de/digest";
const REGISTRY: &str = "oci://";
/// Maximum size of a file of values in bytes.
const MAX_VALUES: u64 = 1 << 20;

/// `spec.chart` of a workload's document, or an entry of `spec.charts`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Chart {
    /// A directory or a packed chart (`.tgz`), relative to the document's directory. Or a chart in a
    /// registry. In `charts`, it may also be a folder that is already rendered.
    pub path: String,
    /// Of a chart in a registry.
    version: Option<String>,
    /// The names of most objects begin with it (default in `chart`: the workload's name).
    pub release_name: Option<WorkloadName>,
    /// Relative to the document's directory. Later ones take precedence.
    #[serde(default)]
    value_files: Vec<String>,
    /// They take precedence over the files.
    #[serde(default)]
    values: Map<String, Value>,
    /// Only in `charts`: the next entry begins when this one is ready.
    pub wait: Option<bool>,
    /// Only in `charts`: a file with the output of `helmfile build`. `path` then has a rendered
    /// folder for each of its releases.
    pub helmfile: Option<String>,
}

/// The result of a chart.
#[derive(Default)]
pub struct Rendered {
    pub objects: Vec<Object>,
    /// The keys that it writes twice, each with its template.
    pub repeated: BTreeSet<String>,
    /// The kinds for which its `lookup` is always empty, each with its template.
    pub lookups: BTreeSet<String>,
    /// The templates with a hook that Helm renders differently in an upgrade.
    pub upgrade_hooks: BTreeSet<String>,
}

impl Chart {
    /// Renders the chart twice, in the workload's own namespace. Fails with a translated message.
    pub fn render(
        &self,
        release: &str,
        values: &[Input],
        workload: &Workload,
        origin: Origin<'_>,
    ) -> Result<Rendered, String> {
        let local = self.local(origin)?;
        let helm = Helm::find()?;

        let temporary =
            || tempfile::tempdir().map_err(|error| t!("chart-desk", reason = error.to_string()));
        let (desk, downloads) = (temporary()?, temporary()?);
        let source = match local {
            Some(path) => path,
            None => helm.pull(&self.path, self.version.as_deref(), downloads.path())?,
        };

        // The copy ensures that the digest covers what is rendered, even if somebody changes the
        // chart meanwhile.
        let copied = copy::into(&source, desk.path())?;
        let word = OsStr::new;

        // Never `--is-upgrade`: many charts then demand the passwords that they cannot look up.
        let mut arguments = vec![word("template"), word(release), copied.path.as_os_str()];
        arguments.extend([word("--namespace"), word(workload.name.as_str())]);
        arguments.extend([word("--include-crds"), word("--skip-tests")]);
        // A schema can refer to others by URL, and helm would fetch them.
        arguments.push(word("--skip-schema-validation"));
        let wanted = &workload.spec.requirements;
        let version = version::oldest(wanted, origin.clusters).to_string();
        arguments.extend([word("--kube-version"), word(&version)]);
        let apis = version::api_versions(wanted, origin.clusters);
        arguments.extend(apis.iter().flat_map(|api| [word("--api-versions"), word(api)]));

        let About { label, lookups, upgrade_hooks, reads_clock, .. } = About::of(&copied.files);
        let texts = twice(reads_clock, || helm.run(desk.path(), &arguments, values))?;
        let mut repeated = BTreeSet::new();
        let mut objects = output::objects(&texts[0], &texts[1], &mut repeated)?;

        let label = label.ok_or_else(|| t!("chart-form", path = self.path.as_str()))?;
        if objects.is_empty() {
            return Err(t!("chart-empty", chart = label));
        }
        for object in &mut objects {
            object.annotate(NAME, &label);
            object.annotate(DIGEST, &copied.digest);
        }
        Ok(Rendered { objects, repeated, lookups, upgrade_hooks })
    }

    /// Returns the clear text of all values, in the order in which Helm merges them.
    pub fn values(&self, reader: &mut Reader<'_>) -> Result<Vec<Input>, String> {
        let mut all = Vec::new();
        for name in &self.value_files {
            let text = reader.text(&reader.origin.directory.join(name), MAX_VALUES)?;
            all.push(Input { name: name.clone(), text });
        }
        all.push(Input { name: "values".to_owned(), text: json!(self.values).to_string() });

        for Input { name, text } in all.iter().filter(|one| one.text.contains(leftovers::SOPS)) {
            // Helm decides whether the text is valid.
            let values = yaml::lenient(text).map(|read| read.documents).unwrap_or_default();
            if let Some(field) = values.iter().find_map(leftovers::encrypted) {
                return Err(t!("leftover-sops", object = name.as_str(), field = field));
            }
        }
        Ok(all)
    }

    /// Returns true if it has a field that only matters for rendering.
    pub fn has_settings(&self) -> bool {
        self.version.is_some() || !self.value_files.is_empty() || !self.values.is_empty()
    }

    /// Returns true if it needs nothing but a chart below the document's directory.
    pub fn is_confined(&self) -> bool {
        let mut parts = Path::new(&self.path).components();
        parts.all(|part| matches!(part, Component::Normal(_) | Component::CurDir))
            && !self.path.contains("://")
            && self.value_files.is_empty()
            && self.helmfile.is_none()
    }

    /// Returns its folder, if that is already rendered and the document may read it.
    pub fn rendered_folder(&self, origin: Origin<'_>) -> Option<PathBuf> {
        let path = origin.directory.join(&self.path);
        let is_rendered =
            !self.path.is_empty() && path.is_dir() && !path.join("Chart.yaml").exists();
        (is_rendered && origin.access != Access::Confined).then_some(path)
    }

    /// Returns the path of the chart, or `None` if it is in a registry. Fails if it could be any
    /// version.
    fn local(&self, origin: Origin<'_>) -> Result<Option<PathBuf>, String> {
        let is_pinned = self.path.rsplit('/').next().is_some_and(|name| name.contains([':', '@']));
        match (self.path.starts_with(REGISTRY), &self.version) {
            (true, None) if !is_pinned => Err(t!("chart-no-version")),
            (true, _) => Ok(None),
            (false, _) if self.path.contains("://") => {
                Err(t!("chart-remote", found = self.path.as_str()))
            }
            (false, Some(_)) => Err(t!("chart-local-version")),
            (false, None) => {
                let path = origin.directory.join(&self.path);
                // Checked before anything is copied, because the folder may be any.
                if self.path.is_empty() || (path.is_dir() && !path.join("Chart.yaml").exists()) {
                    return Err(t!("chart-none", found = self.path.as_str()));
                }
                if origin.access != Access::Confined && !path.exists() {
                    return Err(t!("chart-missing", path = path.display().to_string()));
                }
                Ok(Some(path))
            }
        }
    }
}

/// Renders a chart twice. If it reads the clock, the renderings share no second, so that a timestamp
/// differs and counts as a generated value.
fn twice(
    reads_clock: bool,
    render: impl Fn() -> Result<String, String> + Sync,
) -> Result<Vec<String>, String> {
    if !reads_clock {
        return parallel::map(&[(), ()], |()| render()).into_iter().collect();
    }

    let first = render()?;
    std::thread::sleep(Duration::from_millis(1_000 - verbund_client::now() % 1_000));
    Ok(vec![first, render()?])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn late_first_rendering_still_gets_another_second() {
        let delay = std::sync::Mutex::new(Duration::from_secs(1));
        let render = || {
            let delay = std::mem::take(&mut *delay.lock().unwrap());
            std::thread::sleep(delay);
            Ok((verbund_client::now() / 1_000).to_string())
        };

        let seconds = twice(true, render).unwrap();
        assert_ne!(seconds[0], seconds[1]);
    }
}
