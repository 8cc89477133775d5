//! Checks the manifests of a workload before anything is signed.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_agent_core::manifest::{self, Manifest, Rules};
use verbund_agent_core::{ObjectKey, names};
use verbund_identity::envelope::MAX_PAYLOAD;
use verbund_model::resource::{Bundle, Workload};
use verbund_texts::t;

use super::{faults, pod_security};
use crate::workloads::{files, secret};

/// Maximum size of a workload in bytes. A statement contains the workload and its author.
const MAX_BYTES: usize = MAX_PAYLOAD - 1024;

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

/// Refuses what an agent would refuse, as far as that can be decided without a cluster. Fails
/// with every cause.
pub fn judge(workload: &Workload) -> Result<(), String> {
    let (manifests, mut wrong) = match judged(workload) {
        Ok(manifests) => (manifests, Vec::new()),
        Err(first) => (unchecked(workload), every_fault(workload, first)),
    };
    wrong.extend(files::manifests::check(workload, &manifests).err());
    wrong.extend(pod_security::check(workload, manifests.iter().map(|one| &one.body)).err());
    wrong.extend(check_size(&secret::among::without_secrets(workload)).err());
    faults::all(wrong)
}

/// Fails if a workload does not even fit into a bundle.
fn check_size(Workload { spec, .. }: &Workload) -> Result<(), String> {
    let bytes: usize = spec.manifests.iter().map(|manifest| manifest.len() + 1).sum();
    if bytes > Bundle::MAX_BYTES + 1 {
        return Err(t!("manifest-large", found = bytes >> 10, most = Bundle::MAX_BYTES >> 10));
    }
    Ok(())
}

/// Fails if a workload does not fit into a statement.
pub(crate) fn check_plain_size(workload: &Workload) -> Result<(), String> {
    let bytes = serde_json::to_vec(workload).map_or(0, |bytes| bytes.len());
    if bytes > MAX_BYTES {
        return Err(t!(
            "bundle-needed",
            workload = workload.name.as_str(),
            found = bytes >> 10,
            most = MAX_PAYLOAD >> 10
        ));
    }
    Ok(())
}

/// Adds the faults of each single manifest to the `first` ones, after which an agent stops.
fn every_fault(workload: &Workload, first: String) -> Vec<String> {
    let each = placed(workload).filter_map(|one| parse(workload, vec![one]).err());
    let texts: Vec<String> = [first].into_iter().chain(each).collect();

    let mut seen = BTreeSet::new();
    let lines = texts.iter().flat_map(|text| text.lines()).map(str::trim_start);
    lines.filter(|line| seen.insert(*line)).map(str::to_owned).collect()
}

/// Returns all manifests, even those that an agent refuses.
fn unchecked(workload: &Workload) -> Vec<Manifest> {
    let one = |(_, body): (String, Value)| {
        let (api, kind) = (body["apiVersion"].as_str()?, body["kind"].as_str()?);
        let name = body["metadata"]["name"].as_str()?;
        let key = ObjectKey::new(api, kind, Some(workload.name.as_str()), name);
        Some(Manifest { key, body, take_over: false, defined_by: None })
    };
    placed(workload).filter_map(one).collect()
}

/// Returns each manifest with its place in the document.
fn placed(workload: &Workload) -> impl Iterator<Item = (String, Value)> {
    let all = workload.spec.manifests.iter().enumerate();
    all.map(|(number, one)| (format!("spec.manifests[{number}]"), one.to_value()))
}

/// Returns the manifests of a workload as an agent reads them, for all clusters.
pub(crate) fn judged(workload: &Workload) -> Result<Vec<Manifest>, String> {
    parse(workload, placed(workload).collect())
}

/// Checks some manifests, each with its place in the document.
pub fn judge_all(workload: &Workload, all: Vec<(String, Value)>) -> Result<(), String> {
    let pods = pod_security::check(workload, all.iter().map(|(_, object)| object));
    faults::all([parse(workload, all).err(), pods.err()].into_iter().flatten().collect())
}

/// Returns the clusters that an object names. Without any, it is meant for all.
pub(crate) fn clusters(object: &Value) -> impl Iterator<Item = &str> {
    let named = object["metadata"]["annotations"][names::CLUSTERS].as_str().unwrap_or_default();
    named.split(',').map(str::trim).filter(|name| !name.is_empty())
}

/// Returns true if an object is applied to a cluster. `None` stands for one that no object names.
pub(crate) fn is_for(object: &Value, cluster: Option<&str>) -> bool {
    clusters(object).next().is_none() || clusters(object).any(|name| Some(name) == cluster)
}

fn parse(workload: &Workload, all: Vec<(String, Value)>) -> Result<Vec<Manifest>, String> {
    let Workload { name, spec, .. } = workload;
    let rules = Rules {
        workload: name,
        mode: &spec.mode,
        secrets: &spec.secrets,
        pod_security: None,
        cluster: None,
    };
    manifest::judge(all, &rules).map_err(|unfit| verbund_errors::unfit(&unfit))
}
