//! The objects of a workload that the agent applied.

use std::collections::BTreeMap;

use serde_json::Value;
use verbund_model::resource::Postgres;

use crate::names;
use crate::object::ObjectKey;
use crate::observed::{ObservedCopy, ObservedObject};
use crate::{base, files, pods};

/// Group, kind, namespace and name.
type Identity<'a> = (&'a str, &'a str, Option<&'a str>, &'a str);

/// The existing objects that the agent applied. They are found by identity, because the API server
/// may return an object in another API version than the agent used.
pub(crate) struct OwnObjects<'a> {
    workload: &'a str,
    objects: BTreeMap<Identity<'a>, (&'a ObjectKey, &'a ObservedObject)>,
}

impl<'a> OwnObjects<'a> {
    pub(crate) fn of(workload: &'a str, observed: &'a ObservedCopy) -> Self {
        let ours = observed.objects.iter().filter(|(_, object)| is_ours(workload, &object.live));
        let objects = ours.map(|(key, object)| (key.identity(), (key, object))).collect();
        Self { workload, objects }
    }

    pub(crate) fn get(&self, key: &ObjectKey) -> Option<&'a ObservedObject> {
        self.objects.get(&key.identity()).map(|(_, object)| *object)
    }

    /// Returns the objects that came from manifests of any version.
    pub(crate) fn of_manifests(
        &self,
    ) -> impl Iterator<Item = (&'a ObjectKey, &'a ObservedObject)> + use<'a, '_> {
        self.objects.values().copied().filter(|(key, _)| !self.is_base(key) && !self.is_copier(key))
    }

    /// Returns true if deleting an object may delete data.
    pub(crate) fn may_hold_data(&self, key: &ObjectKey) -> bool {
        pods::may_hold_data(&key.kind)
            && !self.get(key).is_some_and(|there| Postgres::is_schedule(&there.live))
    }

    /// Returns true for an object that copies files. It is not in the manifests.
    pub(crate) fn is_copier(&self, key: &ObjectKey) -> bool {
        self.get(key).is_some_and(|there| files::is_copier(&there.live))
    }

    /// Returns the objects for which `leaves` is true, in reverse order of application. The
    /// namespace and the base objects are not included, because they are removed together.
    pub(crate) fn in_order_of_removal(
        &self,
        leaves: impl Fn(&ObjectKey) -> bool,
    ) -> Vec<ObjectKey> {
        let keys = self.objects.values().map(|(key, _)| *key);
        let mut keys: Vec<&ObjectKey> =
            keys.filter(|key| !self.is_base(key) && leaves(key)).collect();
        keys.sort_by_key(|key| {
            (std::cmp::Reverse(pods::rank(&key.kind, key.namespace.is_none())), *key)
        });
        keys.into_iter().cloned().collect()
    }

    fn is_base(&self, key: &ObjectKey) -> bool {
        let base = [
            base::quota_key(self.workload),
            ObjectKey::new("v1", "LimitRange", Some(self.workload), names::LIMITS),
            ObjectKey::new("v1", "ServiceAccount", Some(self.workload), names::SERVICE_ACCOUNT),
            ObjectKey::new(
                "networking.k8s.io/v1",
                "NetworkPolicy",
                Some(self.workload),
                names::DEFAULT_DENY,
            ),
            ObjectKey::new(
                "networking.k8s.io/v1",
                "NetworkPolicy",
                Some(self.workload),
                names::BASE_EGRESS,
            ),
            ObjectKey::new(
                "rbac.authorization.k8s.io/v1",
                "RoleBinding",
                Some(self.workload),
                names::ROLE_BINDING,
            ),
        ];
        base.iter().any(|base| base.identity() == key.identity())
    }
}

/// Returns true if the agent applied the object itself. A label does not prove it, because
/// controllers copy labels and annotations to the objects that they create.
pub(crate) fn is_ours(workload: &str, live: &Value) -> bool {
    let metadata = &live["metadata"];
    let owners = metadata["ownerReferences"].as_array();
    let is_agent = |manager: &Value| manager["manager"] == names::FIELD_MANAGER;

    metadata["labels"][names::WORKLOAD] == workload
        && metadata["managedFields"].as_array().is_none_or(|all| all.iter().any(is_agent))
        && metadata["annotations"][names::APPLIED].is_string()
        && !owners.is_some_and(|owners| owners.iter().any(|owner| owner["controller"] == true))
}

/// Returns the tool that manages an object, Argo CD or Flux, recognised by its labels and
/// annotations.
pub(crate) fn manager(live: &Value) -> Option<&'static str> {
    let metadata = &live["metadata"];
    let label = |name: &str| metadata["labels"][name].is_string();
    if metadata["annotations"]["argocd.argoproj.io/tracking-id"].is_string()
        || label("argocd.argoproj.io/instance")
    {
        return Some("Argo CD");
    }
    let flux = ["kustomize.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/name"];
    flux.into_iter().any(label).then_some("Flux")
}
