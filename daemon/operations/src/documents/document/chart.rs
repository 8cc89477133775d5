//! Renders a Helm chart from a file or a registry, on the author's machine and with the real
//! `helm template`. The result is signed, replicated and applied, and names its chart. Daemons and
//! agents never render anything.

mod copy;
mod helm;
mod version;

use std::ffi::OsStr;
use std::path::{Component, Path, PathBuf};

use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_agent_core::manifest;
use verbund_model::WorkloadName;
use verbund_model::resource::{Cluster, Requirements};
use verbund_texts::t;

use self::helm::Helm;
use super::leftovers;
use super::volatile::{self, Volatile};
use crate::workloads::apply;

/// Annotation of each rendered object: the chart's name and version.
const NAME: &str = "chart.verbund.de/name";
/// Annotation of each rendered object: the digest of the chart.
const DIGEST: &str = "chart.verbund.de/digest";
const REGISTRY: &str = "oci://";
/// Maximum size of a file of values in bytes.
const MAX_VALUES: u64 = 1 << 20;

/// `spec.chart` of a workload's document.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Chart {
    /// A directory or a packed chart (`.tgz`), relative to the document's directory and within it.
    /// Or a chart in a registry.
    path: String,
    /// Of a chart in a registry.
    version: Option<String>,
    /// The names of most objects begin with it (default: the workload's name).
    release_name: Option<WorkloadName>,
    /// Relative to the document's directory. Later ones take precedence.
    #[serde(default)]
    value_files: Vec<String>,
    /// They take precedence over the files.
    #[serde(default)]
    values: Map<String, Value>,
}

#[derive(Deserialize)]
struct About {
    name: String,
    version: String,
}

impl Chart {
    /// Renders the chart for a workload with this name and these requirements, in the workload's
    /// own namespace. Returns each object with the places that differ at each rendering. Fails with
    /// a translated message.
    pub fn render(
        &self,
        workload: &str,
        wanted: &Requirements,
        clusters: &[Cluster],
        directory: &Path,
    ) -> Result<Vec<(Value, Volatile)>, String> {
        let local = self.local(directory)?;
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
        let chart = copied.path.as_os_str();
        let word = OsStr::new;

        let about = helm.run(desk.path(), &[word("show"), word("chart"), chart])?;
        let about =
            apply::parse(&self.path, &about).map_err(|error| error.to_string())?.into_iter().next();
        let about: Option<About> = about.and_then(|about| serde_json::from_value(about).ok());
        let about = about.ok_or_else(|| t!("chart-form", path = self.path.as_str()))?;

        let release = self.release_name.as_ref().map_or(workload, WorkloadName::as_str);
        let mut arguments =
            vec![word("template"), word(release), chart, word("--namespace"), word(workload)];
        let values = self.copy_values(directory, desk.path())?;
        arguments.extend(values.iter().flat_map(|(_, file)| [word("--values"), file.as_os_str()]));
        arguments.extend([word("--include-crds"), word("--skip-tests")]);
        // A schema can refer to others by URL, and helm would fetch them.
        arguments.push(word("--skip-schema-validation"));
        let version = version::oldest(wanted, clusters).to_string();
        arguments.extend([word("--kube-version"), word(&version)]);
        let apis = version::api_versions(wanted, clusters);
        arguments.extend(apis.iter().flat_map(|api| [word("--api-versions"), word(api)]));

        let with_names = |text: String| {
            values
                .iter()
                .fold(text, |text, (name, file)| text.replace(&*file.to_string_lossy(), name))
        };
        let rendered = || {
            let text = helm.run(desk.path(), &arguments).map_err(with_names)?;
            let all = apply::parse(&self.path, &text).map_err(|error| error.to_string())?;
            Ok::<Vec<Value>, String>(all.into_iter().flat_map(manifest::unfold).collect())
        };
        let (objects, again) = (rendered()?, rendered()?);
        let volatile: Vec<Volatile> =
            objects.iter().zip(&again).map(|(one, other)| volatile::between(one, other)).collect();
        let label = format!("{}-{}", about.name, about.version);
        Ok(finished(objects, &label, &copied.digest)?.into_iter().zip(volatile).collect())
    }

    /// Writes all values into `desk`, and returns their names and files in order. Helm merges them.
    fn copy_values(&self, directory: &Path, desk: &Path) -> Result<Vec<(String, PathBuf)>, String> {
        let mut texts = Vec::new();
        for name in &self.value_files {
            let text = verbund_client::read_argument(&directory.join(name), MAX_VALUES);
            texts.push((name.as_str(), text.map_err(|failure| failure.problem().to_owned())?));
        }
        texts.push(("values", json!(self.values).to_string()));

        let copy = |(number, (name, text)): (usize, (&str, String))| {
            // Helm decides whether the text is valid.
            let values = apply::parse(name, &text).unwrap_or_default();
            if let Some(field) = values.iter().find_map(leftovers::encrypted) {
                return Err(t!("leftover-sops", object = name, field = field));
            }

            let path = desk.join(format!("values-{number}.yaml"));
            std::fs::write(&path, text)
                .map_err(|error| t!("chart-desk", reason = error.to_string()))?;
            Ok((name.to_owned(), path))
        };
        texts.into_iter().enumerate().map(copy).collect()
    }

    /// Returns the path of the chart, or `None` if it is in a registry. Fails if it is not within the
    /// document's directory, or if it could be any version.
    fn local(&self, directory: &Path) -> Result<Option<PathBuf>, String> {
        let is_pinned = self.path.rsplit('/').next().is_some_and(|name| name.contains([':', '@']));
        match (self.path.starts_with(REGISTRY), &self.version) {
            (true, None) if !is_pinned => return Err(t!("chart-no-version")),
            (true, _) => return Ok(None),
            (false, _) if self.path.contains("://") => {
                return Err(t!("chart-remote", found = self.path.as_str()));
            }
            (false, Some(_)) => return Err(t!("chart-local-version")),
            (false, None) => {}
        }

        let (path, mut at) = (Path::new(&self.path), directory.to_owned());
        let inside =
            path.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir));
        if self.path.is_empty() || !inside {
            return Err(t!("chart-outside", found = self.path.as_str()));
        }
        for part in path.components() {
            at.push(part);
            if at.is_symlink() {
                return Err(t!("chart-link", path = at.display().to_string()));
            }
        }
        Ok(Some(at))
    }
}

/// Adds the annotations that name the chart. Fails if there are no objects.
fn finished(mut objects: Vec<Value>, label: &str, digest: &str) -> Result<Vec<Value>, String> {
    if objects.is_empty() {
        return Err(t!("chart-empty", chart = label));
    }

    for object in &mut objects {
        let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) else {
            return Err(t!("chart-object", chart = label));
        };

        let annotations = metadata.entry("annotations").or_insert(Value::Null);
        if annotations.is_null() {
            *annotations = json!({});
        }
        let Some(annotations) = annotations.as_object_mut() else {
            return Err(t!("chart-object", chart = label));
        };

        annotations.insert(NAME.to_owned(), json!(label));
        annotations.insert(DIGEST.to_owned(), json!(digest));
    }
    Ok(objects)
}
