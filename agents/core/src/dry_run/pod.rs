//! Tries one pod for each template. An API server accepts a Deployment even if it then rejects all
//! its pods.

use serde_json::{Value, json};

use super::{TriedObject, TryOutcome};
use crate::object::{Object, ObjectKey, Origin};
use crate::{names, pods};

/// The name of the pod that stands for those of a controller.
const NAME: &str = "verbund-dry-run";
/// The start of the warning about an accepted object whose pods could not be tried.
const UNTRIED: &str = "its pods were not tried";
/// Fields of a pod that name an object which must exist, each with the kind of that object.
const CLASSES: [(&str, &str); 2] =
    [("priorityClassName", "PriorityClass"), ("runtimeClassName", "RuntimeClass")];

/// Returns a pod as the controller of an object would create it, or `None` if the object has no
/// pods. Fails with the reason if the pod cannot be tried yet. `is_pending` returns true for kind and
/// name of an object that the manifests have, but the cluster lacks.
pub(super) fn of(
    object: &Object,
    is_pending: impl Fn(&str, &Value) -> bool,
) -> Option<Result<Object, String>> {
    let mut pod = pods::sample(&object.key.kind, &object.body)?;
    let spec = pod.get_mut("spec")?.as_object_mut()?;

    let names_pending =
        |field: &str, kind: &str| spec.get(field).is_some_and(|name| is_pending(kind, name));
    if let Some((_, kind)) = CLASSES.iter().find(|(field, kind)| names_pending(field, kind)) {
        return Some(Err(format!("the workload itself creates their {kind}")));
    }
    // The namespace's default account stands in for it.
    if names_pending("serviceAccountName", "ServiceAccount") {
        spec.remove("serviceAccountName");
    }
    add_claims(&mut pod, &object.body);

    let metadata = &mut pod["metadata"];
    if let Some(owner) = metadata.pointer_mut("/ownerReferences/0") {
        owner["apiVersion"] = object.key.api_version().into();
        (owner["uid"], owner["controller"]) = (NAME.into(), true.into());
        metadata["name"] = NAME.into();
    }

    let key =
        ObjectKey::new("v1", "Pod", object.key.namespace.as_deref(), metadata["name"].as_str()?);
    (pod["apiVersion"], pod["kind"]) = ("v1".into(), "Pod".into());
    Some(Ok(Object::seal(key, Origin::Manifest, pod)))
}

/// Adds the volumes that a StatefulSet gives its pods.
pub fn add_claims(pod: &mut Value, set: &Value) {
    for template in set["spec"]["volumeClaimTemplates"].as_array().into_iter().flatten() {
        let name = &template["metadata"]["name"];
        let mut volumes = pod["spec"]["volumes"].as_array().cloned().unwrap_or_default();

        volumes.retain(|volume| volume["name"] != *name);
        volumes.push(json!({ "name": name, "persistentVolumeClaim": { "claimName": name } }));
        pod["spec"]["volumes"] = volumes.into();
    }
}

impl TriedObject {
    /// Adds the API server's answer about a pod of this object.
    pub(crate) fn add_pod(&mut self, outcome: TryOutcome) {
        // A closed namespace has no room for pods. The API server checks quotas last, so it has
        // accepted everything else.
        let is_quota = |reason: &str| {
            let starts = ["exceeded quota", "status unknown for quota"];
            starts.iter().any(|start| reason.contains(&format!("{start}: {},", names::QUOTA)))
        };

        let untried = match outcome {
            TryOutcome::Untried { reason } => reason,
            TryOutcome::Refused { reason } if reason.contains("Verbund has fenced") => {
                "the cluster's admission.yaml is outdated; apply that of this agent".to_owned()
            }
            TryOutcome::Refused { reason } if !is_quota(&reason) => {
                self.outcome = TryOutcome::Refused { reason };
                return;
            }
            _ => return,
        };
        self.warnings.push(format!("{UNTRIED}: {untried}"));
    }

    /// Returns the outcome for the object together with its pods.
    #[must_use]
    pub fn outcome_with_pods(&self) -> TryOutcome {
        let untried = self.warnings.iter().find(|warning| warning.starts_with(UNTRIED));
        untried
            .map_or(self.outcome.clone(), |reason| TryOutcome::Untried { reason: reason.clone() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_other_refusals_than_those_of_the_fence_count() {
        let refused = |reason: &str| TryOutcome::Refused { reason: reason.to_owned() };
        let after = |reason| {
            let (object, outcome) = ("Deployment web".to_owned(), TryOutcome::Created);
            let mut tried = TriedObject { object, outcome, warnings: Vec::new() };
            tried.add_pod(refused(reason));
            tried.outcome_with_pods()
        };

        assert_eq!(after("exceeded quota: verbund, requested: pods=1"), TryOutcome::Created);
        let other = "exceeded quota: verbund-team, requested: pods=1";
        assert_eq!(after(other), refused(other));
        assert!(matches!(after("Verbund has fenced this namespace"), TryOutcome::Untried { .. }));
    }
}
