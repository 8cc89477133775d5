//! Renders a Helm chart beside the document, on the author's machine and with the real
//! `helm template`. The result is signed, replicated and applied, and names its chart. Daemons and
//! agents never render anything.

mod copy;
mod helm;
mod version;

use std::ffi::OsStr;
use std::path::{Component, Path, PathBuf};

use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_model::resource::{Cluster, Requirements};
use verbund_texts::t;

use self::helm::Helm;
use super::volatile::{self, Volatile};
use crate::workloads::apply;

/// Annotation of each rendered object: the chart's name and version.
const NAME: &str = "chart.verbund.de/name";
/// Annotation of each rendered object: the digest of the chart.
const DIGEST: &str = "chart.verbund.de/digest";
/// Annotation of objects that Helm itself would run at some point of a release.
const HOOK: &str = "helm.sh/hook";

/// `spec.chart` of a workload's document.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Chart {
    /// A directory or a packed chart (`.tgz`), relative to the document's directory and within it.
    path: String,
    /// Values of the chart that the document sets.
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
        let source = self.source(directory)?;
        let helm = Helm::find()?;

        // The copy ensures that the digest covers what is rendered, even if somebody changes the
        // chart meanwhile.
        let desk =
            tempfile::tempdir().map_err(|error| t!("chart-desk", reason = error.to_string()))?;
        let copied = copy::into(&source, desk.path())?;
        let chart = copied.path.as_os_str();
        let word = OsStr::new;

        let about = helm.run(desk.path(), &[word("show"), word("chart"), chart])?;
        let about =
            apply::parse(&self.path, &about).map_err(|error| error.to_string())?.into_iter().next();
        let about: Option<About> = about.and_then(|about| serde_json::from_value(about).ok());
        let about = about.ok_or_else(|| t!("chart-form", path = self.path.as_str()))?;

        let values = desk.path().join("values.json");
        std::fs::write(&values, json!(self.values).to_string())
            .map_err(|error| t!("chart-desk", reason = error.to_string()))?;

        let mut arguments =
            vec![word("template"), word(workload), chart, word("--namespace"), word(workload)];
        arguments.extend([
            word("--values"),
            values.as_os_str(),
            word("--include-crds"),
            word("--skip-tests"),
        ]);
        // A schema can refer to others by URL, and helm would fetch them.
        arguments.push(word("--skip-schema-validation"));
        let version = version::oldest(wanted, clusters).to_string();
        arguments.extend([word("--kube-version"), word(&version)]);
        let apis = version::api_versions(wanted, clusters);
        arguments.extend(apis.iter().flat_map(|api| [word("--api-versions"), word(api)]));

        let rendered = || {
            let text = helm.run(desk.path(), &arguments)?;
            apply::parse(&self.path, &text).map_err(|error| error.to_string())
        };
        let (objects, again) = (rendered()?, rendered()?);
        let volatile: Vec<Volatile> =
            objects.iter().zip(&again).map(|(one, other)| volatile::between(one, other)).collect();
        let label = format!("{}-{}", about.name, about.version);
        Ok(finished(objects, &label, &copied.digest)?.into_iter().zip(volatile).collect())
    }

    /// Returns the path of the chart. Fails if it is not within the document's directory.
    fn source(&self, directory: &Path) -> Result<PathBuf, String> {
        if self.path.contains("://") {
            return Err(t!("chart-remote", found = self.path.as_str()));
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
        Ok(at)
    }
}

/// Adds the annotations that name the chart. Fails if there are no objects, or if one is a hook
/// that only Helm could run.
fn finished(mut objects: Vec<Value>, label: &str, digest: &str) -> Result<Vec<Value>, String> {
    if objects.is_empty() {
        return Err(t!("chart-empty", chart = label));
    }

    for object in &mut objects {
        let text = |field: &Value| field.as_str().unwrap_or_default().to_owned();
        let shown = format!("{} {}", text(&object["kind"]), text(&object["metadata"]["name"]));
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
        if let Some(hook) = annotations.get(HOOK) {
            return Err(t!("chart-hook", object = shown, hook = text(hook)));
        }

        annotations.insert(NAME.to_owned(), json!(label));
        annotations.insert(DIGEST.to_owned(), json!(digest));
    }
    Ok(objects)
}
