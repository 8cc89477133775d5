//! The Kubernetes version and the kinds for which a chart is rendered. By default, Helm uses the
//! version that it was built for, which is long outdated if `go install` built it, and knows only
//! the kinds of Kubernetes itself.

use std::collections::BTreeSet;

use verbund_model::resource::{ApiKind, Cluster, KubernetesVersion, Observation, Requirements};

/// The default version. Every cluster that is still maintained has at least this one.
const OLDEST: KubernetesVersion = KubernetesVersion { major: 1, minor: 33 };

/// Returns the version that the workload names, or the oldest one of the known clusters that may
/// run it. Newer clusters also serve what an older version has.
pub fn oldest(wanted: &Requirements, clusters: &[Cluster]) -> KubernetesVersion {
    let found = || fitting(wanted, clusters).map(|observation| observation.kubernetes).min();
    wanted.kubernetes_min.or_else(found).unwrap_or(OLDEST)
}

/// Returns the API versions and kinds that all clusters have which may run the workload, in the
/// form of `.Capabilities.APIVersions`: `apps/v1` and `apps/v1/Deployment`. Objects of other kinds
/// could not be applied to all of these clusters.
pub fn api_versions(wanted: &Requirements, clusters: &[Cluster]) -> BTreeSet<String> {
    let mut all = fitting(wanted, clusters).map(|observation| &observation.kinds);
    let Some(first) = all.next() else { return BTreeSet::new() };
    let rest: Vec<&BTreeSet<ApiKind>> = all.collect();
    let shared = first.iter().filter(|kind| rest.iter().all(|kinds| kinds.contains(*kind)));
    let named = shared.map(ToString::to_string);
    named
        .flat_map(|kind| {
            [
                kind.rsplit_once('/').map_or_else(String::new, |(version, _)| version.to_owned()),
                kind,
            ]
        })
        .collect()
}

/// Returns the measurements of the clusters that may run the workload.
fn fitting<'a>(
    wanted: &'a Requirements,
    clusters: &'a [Cluster],
) -> impl Iterator<Item = &'a Observation> {
    let fits = |cluster: &&Cluster| {
        let spec = &cluster.spec;
        (spec.zone, spec.schutzbedarf, spec.stage)
            == (wanted.zone, wanted.schutzbedarf, wanted.stage)
            && spec.confidentiality >= wanted.confidentiality
            && (wanted.sites.is_empty() || wanted.sites.contains(&cluster.site))
    };
    let within = |observation: &&Observation| {
        let found = observation.kubernetes;
        wanted.kubernetes_min.is_none_or(|min| found >= min)
            && wanted.kubernetes_max.is_none_or(|max| found <= max)
    };
    clusters.iter().filter(fits).filter_map(|cluster| cluster.observation.as_ref()).filter(within)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn cluster(minor: u16, more: &Value) -> Cluster {
        let mut spec = json!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "test" });
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        serde_json::from_value(json!({
            "name": "c", "site": "nord", "spec": spec, "agent": "ab".repeat(32), "standing": "active", "incarnation": 0,
            "observation": { "measured": 1, "kubernetes": { "major": 1, "minor": minor }, "kinds": [], "storageClasses": [],
                "ingressClasses": [], "allocatable": {}, "foreign": {}, "ready": true, "impairment": "" },
        }))
        .unwrap()
    }

    fn wanted(more: &Value) -> Requirements {
        let mut all = json!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "test", "amounts": {} });
        all.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        serde_json::from_value(all).unwrap()
    }

    #[test]
    fn kinds_that_one_cluster_lacks_are_left_out() {
        let with = |kinds: &[(&str, &str, &str)], more: &Value| {
            let kind = |(group, version, kind): &(&str, &str, &str)| ApiKind {
                group: (*group).to_owned(),
                version: (*version).to_owned(),
                kind: (*kind).to_owned(),
            };
            let mut cluster = cluster(35, more);
            cluster.observation.as_mut().unwrap().kinds = kinds.iter().map(kind).collect();
            cluster
        };

        let (service, monitor, route) = (
            ("", "v1", "Service"),
            ("monitoring.coreos.com", "v1", "ServiceMonitor"),
            ("x.example", "v1", "Route"),
        );
        let clusters = [
            with(&[service, monitor, route], &json!({})),
            with(&[service, monitor], &json!({})),
            with(&[], &json!({ "stage": "production" })),
        ];

        let found = api_versions(&wanted(&json!({})), &clusters);
        let all = [
            "monitoring.coreos.com/v1",
            "monitoring.coreos.com/v1/ServiceMonitor",
            "v1",
            "v1/Service",
        ];
        assert_eq!(found, all.map(str::to_owned).into());
        assert!(api_versions(&wanted(&json!({})), &[]).is_empty());
    }

    #[test]
    fn version_that_the_workload_names_wins() {
        let wanted = wanted(&json!({ "kubernetesMin": { "major": 1, "minor": 30 } }));
        assert_eq!(oldest(&wanted, &[cluster(35, &json!({}))]).to_string(), "1.30");
    }

    #[test]
    fn defaults_to_the_oldest_suitable_cluster() {
        let clusters = [
            cluster(36, &json!({})),
            cluster(35, &json!({})),
            cluster(30, &json!({ "stage": "production" })),
        ];
        let version =
            |more: Value, clusters: &[Cluster]| oldest(&wanted(&more), clusters).to_string();

        assert_eq!(version(json!({}), &clusters), "1.35");
        assert_eq!(
            version(json!({ "kubernetesMin": { "major": 1, "minor": 36 } }), &clusters),
            "1.36"
        );
        assert_eq!(
            version(
                json!({ "sites": ["sued"], "kubernetesMin": { "major": 1, "minor": 34 } }),
                &clusters
            ),
            "1.34"
        );
        assert_eq!(version(json!({}), &[]), OLDEST.to_string());
    }
}
