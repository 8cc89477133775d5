//! The document of an owner's workload.

use std::collections::BTreeSet;

use anyhow::Result;
use serde_json::{Value, json};
use verbund_kit::Workload;
use verbund_model::resource::{FenceLevel, Mode};

use crate::desk::OWNER;

pub const MODES: [Mode; 4] = [
    Mode::Parallel { copies: 1 },
    Mode::Parallel { copies: 2 },
    Mode::Exclusive { fence: FenceLevel::Agent },
    Mode::Exclusive { fence: FenceLevel::Guard },
];

/// The parts of the document that its owner changes.
#[derive(Clone, Debug)]
pub struct Manifests {
    pub name: String,
    pub mode: Mode,
    /// Never empty. The application mounts all of them.
    pub claims: BTreeSet<String>,
    /// Kubernetes cannot change the class of a claim, so the copy may fail.
    pub has_class: bool,
    /// With a Secret, `apply` submits several commands, and the first one has no manifests.
    pub has_secret: bool,
    /// True if `data.volumes` lists the claims.
    pub is_copied: bool,
}

impl Manifests {
    pub fn document(&self) -> Result<Value> {
        let mut spec = serde_json::to_value(Workload::new(&self.name, self.mode.clone())?.spec)?;
        (spec["organisation"], spec["failover"]) = (OWNER.into(), "ask".into());
        spec["requirements"]["amounts"] =
            json!({ "cpu": "100m", "memory": "256Mi", "storage": "8Gi", "pods": 4 });
        if self.is_copied && matches!(self.mode, Mode::Exclusive { .. }) {
            (spec["data"], spec["rpo"]) = (json!({ "volumes": self.claims }), 60.into());
        }

        let mut application = spec["manifests"][0].take();
        let pod = &mut application["spec"]["template"]["spec"];
        let volume = |name| json!({ "name": name, "persistentVolumeClaim": { "claimName": name } });
        let mount = |name| json!({ "name": name, "mountPath": format!("/{name}") });
        pod["volumes"] = self.claims.iter().map(volume).collect();
        pod["containers"][0]["volumeMounts"] = self.claims.iter().map(mount).collect();

        let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "login" },
            "stringData": { "password": "not a secret" } });
        let claims = self.claims.iter().map(|name| self.claim(name));
        spec["manifests"] = [application]
            .into_iter()
            .chain(claims)
            .chain(self.has_secret.then_some(secret))
            .collect();

        let metadata = json!({ "name": self.name });
        Ok(
            json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": metadata, "spec": spec }),
        )
    }

    fn claim(&self, name: &str) -> Value {
        let mut claim = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "100Mi" } } },
        });

        if self.has_class {
            claim["spec"]["storageClassName"] = "standard".into();
        }
        claim
    }
}
