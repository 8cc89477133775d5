//! Objects with data that leave the manifests. The agent keeps them, but the workload no longer
//! gets their data under a new name.

use serde_json::Value;
use verbund_agent_core::deletion::may_own_data;
use verbund_agent_core::{claims, manifest};
use verbund_model::resource::Workload;
use verbund_model::{ClusterName, Document, WorkloadName};
use verbund_texts::{listed, t};

use crate::documents::document::manifests::is_for;
use crate::workloads::kept::delete_command;

/// An object that may hold data, and that an update takes out of the manifests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leaving {
    /// Its kind and name, such as `StatefulSet db`.
    pub object: String,
    /// The clusters that no longer get it. Empty if no cluster gets it any longer.
    clusters: Vec<ClusterName>,
}

impl Leaving {
    /// Compares two versions of a workload that has copies on these clusters.
    pub(super) fn between(now: &Workload, next: &Workload, clusters: &[ClusterName]) -> Vec<Self> {
        let (now, next) = (objects(now), objects(next));

        let mut all = Vec::new();
        for old in now.iter().filter(|old| holds_data(old)) {
            let successors: Vec<&Value> = next.iter().filter(|new| continues(new, old)).collect();
            let loses_it = |cluster: &&ClusterName| {
                let cluster = Some(cluster.as_str());
                is_for(old, cluster) && !successors.iter().any(|new| is_for(new, cluster))
            };

            let clusters = clusters.iter().filter(loses_it).filter(|_| !successors.is_empty());
            let object = format!("{} {}", text(&old["kind"]), text(&old["metadata"]["name"]));
            let leaving = Self { object, clusters: clusters.cloned().collect() };
            if (successors.is_empty() || !leaving.clusters.is_empty()) && !all.contains(&leaving) {
                all.push(leaving);
            }
        }
        all
    }

    pub(super) fn text(&self, workload: &WorkloadName) -> String {
        let command = delete_command(workload, None);
        let (workload, object) = (workload.as_str(), self.object.as_str());

        let leaves = match &self.clusters[..] {
            [] => t!("volumes-leaves", workload = workload, object = object),
            on => {
                t!("volumes-leaves-on", workload = workload, object = object, clusters = listed(on))
            }
        };
        format!("{leaves} {}", t!("volumes-leaves-kept", command = command))
    }
}

fn objects(workload: &Workload) -> Vec<Value> {
    workload.spec.manifests.iter().map(Document::to_value).flat_map(manifest::unfold).collect()
}

fn holds_data(body: &Value) -> bool {
    if body["kind"] == "StatefulSet" && group(body) == "apps" {
        return templates(body).next().is_some();
    }
    body["kind"] == claims::KIND || may_own_data(body)
}

/// Returns true if `new` is the same object as `old`, and has all its claim templates.
fn continues(new: &Value, old: &Value) -> bool {
    (group(new), &new["kind"], &new["metadata"]["name"])
        == (group(old), &old["kind"], &old["metadata"]["name"])
        && templates(old).all(|name| templates(new).any(|other| other == name))
}

fn templates(body: &Value) -> impl Iterator<Item = &Value> {
    let all = body["spec"]["volumeClaimTemplates"].as_array().into_iter().flatten();
    all.map(|template| &template["metadata"]["name"])
}

fn group(body: &Value) -> &str {
    text(&body["apiVersion"]).split_once('/').map_or("", |(group, _)| group)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::workloads::database::tests::{cluster, workload};
    use crate::workloads::files::tests::name;

    fn claim(name: &str, clusters: &str) -> Value {
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": { "name": name, "annotations": { "verbund.de/clusters": clusters } } })
    }

    fn set(templates: &[&str]) -> Value {
        let templates: Vec<Value> =
            templates.iter().map(|name| json!({ "metadata": { "name": name } })).collect();
        json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": "db" },
            "spec": { "volumeClaimTemplates": templates } })
    }

    #[test]
    fn objects_with_data_are_named_when_they_leave() {
        let settings =
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" } });
        let table = [
            (vec![claim("a", "")], vec![claim("a", "")], ""),
            (vec![claim("a", "")], vec![claim("b", "")], "PersistentVolumeClaim a: -"),
            (vec![claim("a", "")], vec![claim("a", "nord-1")], "PersistentVolumeClaim a: sued-1"),
            (vec![claim("a", "")], vec![claim("a", "nord-1"), claim("a", "sued-1")], ""),
            (
                vec![claim("a", "nord-1"), claim("a", "sued-1")],
                vec![],
                "PersistentVolumeClaim a: -",
            ),
            (vec![set(&["data"])], vec![set(&["data", "logs"])], ""),
            (vec![set(&["data"])], vec![set(&["daten"])], "StatefulSet db: -"),
            (vec![cluster("db")], vec![cluster("main")], "Cluster db: -"),
            (vec![set(&[]), settings], vec![], ""),
        ];

        for (now, next, expected) in table {
            let clusters = [name("nord-1"), name("sued-1")];
            let found = Leaving::between(&workload(&now), &workload(&next), &clusters);
            let shown = |one: &Leaving| format!("{}: {}", one.object, listed(&one.clusters));
            assert_eq!(found.iter().map(shown).collect::<String>(), expected);
        }
    }
}
