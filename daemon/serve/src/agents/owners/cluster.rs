//! A toy Kubernetes with one namespace: API server, garbage collector, controllers and operators.
//! Everything happens at once.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::{Value, json};
use verbund_agent_core::{
    Facts, NamespaceState, Object, ObjectKey, ObservedCopy, ObservedObject, ObservedPod, Since,
    base, names,
};

use super::application::{POLICY, TENANT, claim_of};
use super::log::WORKLOAD;

pub const CLAIM: &str = "PersistentVolumeClaim";
pub const SECRET: &str = "Secret";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pod {
    /// For whom it runs.
    pub tenant: String,
    pub claim: String,
    pub secret: Option<String>,
    epoch: u64,
}

/// The API server refuses to change a field.
pub struct Immutable;

#[derive(Clone, Default)]
pub struct Cluster {
    pub namespace: Option<Arc<Value>>,
    pub objects: BTreeMap<ObjectKey, Arc<Value>>,
    /// By the name of the object that runs it.
    pub pods: BTreeMap<String, Pod>,
    /// Counts all changes.
    pub version: u64,
}

pub fn key(kind: &str, name: &str) -> ObjectKey {
    ObjectKey::new("v1", kind, Some(WORKLOAD), name)
}

impl Cluster {
    pub fn all(&self, kind: &str) -> impl Iterator<Item = (&ObjectKey, &Arc<Value>)> {
        self.objects.iter().filter(move |(key, _)| key.kind.kind == kind)
    }

    pub fn uid(&self, key: &ObjectKey) -> Option<&str> {
        self.objects.get(key)?["metadata"]["uid"].as_str()
    }

    pub fn apply(&mut self, object: &Object) -> Result<(), Immutable> {
        let (key, mut body) = (&object.key, object.body.clone());
        assert!(key.is_namespace() || self.namespace.is_some(), "{key} has no namespace");

        let class = |body: &Value| body["spec"]["storageClassName"].clone();
        if self.objects.get(key).is_some_and(|live| class(live) != class(&body)) {
            return Err(Immutable);
        }

        if key.kind.kind == "ResourceQuota" {
            body["status"] = body["spec"].clone();
        }
        self.store(key, body, names::FIELD_MANAGER);
        Ok(())
    }

    fn store(&mut self, key: &ObjectKey, mut body: Value, manager: &str) {
        self.version += 1;
        let live = if key.is_namespace() { self.namespace.as_ref() } else { self.objects.get(key) };
        let version = Value::from(self.version.to_string());

        let metadata = &mut body["metadata"];
        metadata["uid"] = live.map_or(&version, |live| &live["metadata"]["uid"]).clone();
        metadata["resourceVersion"] = version;
        metadata["managedFields"] = json!([{ "manager": manager, "operation": "Apply" }]);

        if key.is_namespace() {
            self.namespace = Some(Arc::new(body));
        } else {
            self.objects.insert(key.clone(), Arc::new(body));
        }
    }

    /// Deletes an object with everything that it contains or owns.
    pub fn delete(&mut self, key: &ObjectKey) {
        if key.is_namespace() {
            *self = Self { version: self.version + 1, ..Self::default() };
        } else if let Some(gone) = self.objects.remove(key) {
            self.version += 1;
            let uid = &gone["metadata"]["uid"];
            self.objects.retain(|_, live| live["metadata"]["ownerReferences"][0]["uid"] != *uid);
            if runs_a_pod(&gone) {
                self.pods.remove(&key.name);
            }
        }
    }

    pub fn stop_pods(&mut self, stops: impl Fn(&String) -> bool) {
        self.version += 1;
        self.pods.retain(|name, _| !stops(name));
    }

    /// Creates the claims and pods that are missing, if the namespace admits pods.
    pub fn control(&mut self) {
        let quota = self.objects.get(&base::quota_key(WORKLOAD));
        if quota.is_none_or(|quota| quota["spec"]["hard"]["pods"] == "0")
            || self.namespace.as_ref().is_none_or(|live| !Facts::read(live).admits(false))
        {
            return;
        }

        let makers = self.objects.iter().filter(|(_, live)| runs_a_pod(live));
        let makers: Vec<_> = makers.map(|(key, live)| (key.clone(), live.clone())).collect();
        for (maker, live) in makers {
            if live["spec"]["replicas"] == 0 {
                self.version += u64::from(self.pods.remove(&maker.name).is_some());
                continue;
            }

            let pod = pod_of(&maker, &live);
            let claim = key(CLAIM, &pod.claim);
            if !self.objects.contains_key(&claim) && maker.kind.kind != "Deployment" {
                self.store(&claim, claim_for(&maker, &live), "controller");
            }

            if self.objects.contains_key(&claim) && self.pods.get(&maker.name) != Some(&pod) {
                self.version += 1;
                self.pods.insert(maker.name.clone(), pod);
            }

            // The controller follows a changed policy only for the claims of existing pods.
            let is_owned = |claim: &Arc<Value>| claim["metadata"]["ownerReferences"].is_array();
            if is_retaining(&live) && self.objects.get(&claim).is_some_and(is_owned) {
                self.store(&claim, claim_for(&maker, &live), "controller");
            }
        }
    }

    /// Makes each StatefulSet own its claim, as if an agent of release 0.4 had applied it.
    pub fn age(&mut self) {
        for (key, live) in self.objects.clone().iter().filter(|(_, live)| is_retaining(live)) {
            let mut set = Value::clone(live);
            set["spec"][POLICY]["whenDeleted"] = "Delete".into();
            set["metadata"]["annotations"][names::APPLIED] = "older".into();

            self.store(&self::key(CLAIM, &claim_of(&key.name)), claim_for(key, &set), "controller");
            self.store(key, set, names::FIELD_MANAGER);
        }
    }

    pub fn observe(&self) -> ObservedCopy {
        let seen = |live: &Arc<Value>| ObservedObject { live: live.clone(), since: Since::Kept };
        let namespace = self.namespace.as_ref().map(seen);
        let mut observed = ObservedCopy {
            namespace: namespace.map_or(NamespaceState::Absent, NamespaceState::Ours),
            claims: Some(self.all(CLAIM).map(|(_, live)| live.clone()).collect()),
            ..ObservedCopy::default()
        };

        for (key, live) in &self.objects {
            if live["metadata"]["labels"][names::WORKLOAD] == WORKLOAD {
                observed.objects.insert(key.clone(), seen(live));
            }
        }
        observed.pods.extend(self.pods.iter().map(|(name, pod)| ObservedPod {
            name: name.clone(),
            epoch: pod.epoch,
            ready: true,
            confirmed: true,
            claims: vec![pod.claim.clone()],
            ..ObservedPod::default()
        }));
        observed
    }
}

fn runs_a_pod(live: &Value) -> bool {
    live["spec"]["template"].is_object()
}

fn is_retaining(set: &Value) -> bool {
    set["spec"][POLICY]["whenDeleted"] == "Retain"
}

fn pod_of(maker: &ObjectKey, live: &Value) -> Pod {
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let template = &live["spec"]["template"];
    let (annotations, spec) = (&template["metadata"]["annotations"], &template["spec"]);
    let declared = text(&spec["volumes"][0]["persistentVolumeClaim"]["claimName"]);

    Pod {
        tenant: text(&annotations[TENANT]).unwrap(),
        claim: declared.unwrap_or_else(|| claim_of(&maker.name)),
        secret: text(&spec["containers"][0]["envFrom"][0]["secretRef"]["name"]),
        epoch: annotations[names::EPOCH].as_str().map_or(0, |epoch| epoch.parse().unwrap()),
    }
}

/// Returns the claim that a StatefulSet or an operator creates.
fn claim_for(maker: &ObjectKey, live: &Value) -> Value {
    let mut metadata = json!({ "name": claim_of(&maker.name), "namespace": WORKLOAD });

    if maker.kind.kind == "Cache" {
        metadata["labels"] = live["metadata"]["labels"].clone();
        metadata["annotations"] = live["metadata"]["annotations"].clone();
    } else if !is_retaining(live) {
        metadata["ownerReferences"] = json!([{
            "apiVersion": live["apiVersion"], "kind": live["kind"], "name": maker.name,
            "uid": live["metadata"]["uid"], "controller": true,
        }]);
    }
    json!({ "apiVersion": "v1", "kind": CLAIM, "metadata": metadata })
}
