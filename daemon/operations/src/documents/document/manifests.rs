//! Manifests of a workload: read from files beside the document, and checked before anything is
//! signed.

use std::path::Path;

use serde_json::{Map, Value};
use verbund_agent_core::manifest::{self, Rules};
use verbund_identity::envelope::MAX_PAYLOAD;
use verbund_model::resource::Workload;
use verbund_texts::t;

/// Maximum size of a workload in bytes. A statement contains the workload and its author.
const MAX_BYTES: usize = MAX_PAYLOAD - 1024;

/// Returns the inline manifests, then those of each file in order. Paths are relative to
/// `directory`. Fails if a file cannot be read or has no manifests.
pub fn with_files(
    inline: Vec<Value>,
    files: &[String],
    directory: &Path,
) -> Result<Vec<Value>, String> {
    let mut all = inline;
    for (number, file) in files.iter().enumerate() {
        let field = format!("spec.manifestFiles[{number}]");
        let found = crate::workloads::apply::documents(&directory.join(file))
            .map_err(|error| format!("{field}: {}", error.problem()))?;
        if found.is_empty() {
            return Err(t!("document-no-manifest", field = field, file = file.as_str()));
        }
        all.extend(found);
    }
    Ok(all)
}

/// Returns the objects in the form in which they are replicated, with lists replaced by their
/// items. Fails if an object is nested too deeply.
pub fn documents(manifests: Vec<Value>) -> Result<Vec<Value>, String> {
    let one = |object: Value| match manifest::document(&object) {
        Some(document) => Ok(document.to_value()),
        None if object.is_object() => {
            let text = |value: &Value| value.as_str().unwrap_or("?").to_owned();
            let (kind, name) = (text(&object["kind"]), text(&object["metadata"]["name"]));
            Err(t!(
                "manifest-deep",
                object = format!("{kind} {name}"),
                most = verbund_model::document::MAX_DEPTH
            ))
        }
        // Anything that is not an object is refused later, where its place in the list is known.
        None => Ok(object),
    };
    manifests.into_iter().flat_map(manifest::unfold).map(one).collect()
}

/// Returns true for the workload's own namespace without labels or annotations. The agent creates
/// it anyway, and with it the workload would not fit a cluster that allows no cluster-scoped kinds.
pub fn is_plain_namespace(object: &Value, workload: &str) -> bool {
    let is_plain = |metadata: &Map<String, Value>| {
        metadata.iter().all(|(field, value)| field == "name" || value.is_null())
    };
    object["apiVersion"] == "v1"
        && object["kind"] == "Namespace"
        && object["metadata"]["name"] == workload
        && object["metadata"].as_object().is_some_and(is_plain)
}

/// Refuses what an agent would refuse, as far as that can be decided without a cluster.
pub fn judge(workload: &Workload) -> Result<(), String> {
    let all = workload.spec.manifests.iter().enumerate();
    let all = all
        .map(|(number, document)| (format!("spec.manifests[{number}]"), document.to_value()))
        .collect();
    judge_all(workload, all)?;
    let bytes = serde_json::to_vec(workload).map_or(0, |bytes| bytes.len());
    if bytes > MAX_BYTES {
        return Err(t!("manifest-large", found = bytes >> 10, most = MAX_PAYLOAD >> 10));
    }
    Ok(())
}

/// Checks some manifests, each with its place in the document.
pub fn judge_all(workload: &Workload, all: Vec<(String, Value)>) -> Result<(), String> {
    let Workload { name, spec, .. } = workload;
    let rules = Rules { workload: name, mode: &spec.mode, secrets: &spec.secrets, cluster: None };
    manifest::judge(all, &rules).map(drop).map_err(|unfit| verbund_errors::unfit(&unfit))
}
