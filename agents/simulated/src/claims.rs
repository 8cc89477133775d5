//! The creation and deletion of volume claims, for tests that check which data survives.

use serde_json::Value;
use verbund_agent_core::{ObjectKey, pods};
use verbund_model::WorkloadName;

use crate::space::Space;

/// The creation or deletion of a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimChange {
    pub workload: WorkloadName,
    pub claim: String,
    pub kind: ClaimChangeKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClaimChangeKind {
    Created,
    Deleted,
    /// It was deleted while a pod used it.
    DeletedInUse,
}

impl Space {
    /// Returns the claims that vanish if this object is deleted.
    pub(crate) fn claim_deletions(
        &self,
        workload: &WorkloadName,
        deleted: &ObjectKey,
    ) -> Vec<ClaimChange> {
        let vanishes = |key: &&ObjectKey| {
            is_claim(key) && (deleted.is_namespace() || key.identity() == deleted.identity())
        };
        let change = |key: &ObjectKey| {
            let is_used = self
                .pods
                .values()
                .any(|pod| !pod.terminating && self.mounts(&pod.maker, &key.name));
            let kind =
                if is_used { ClaimChangeKind::DeletedInUse } else { ClaimChangeKind::Deleted };
            ClaimChange { workload: workload.clone(), claim: key.name.clone(), kind }
        };
        self.objects.keys().filter(vanishes).map(change).collect()
    }

    fn mounts(&self, maker: &ObjectKey, claim: &str) -> bool {
        let template = self.objects.get(maker).and_then(|live| pods::template(&maker.kind, live));
        let volumes = template.and_then(|template| template["spec"]["volumes"].as_array());
        let names_claim = |volume: &Value| volume["persistentVolumeClaim"]["claimName"] == claim;
        volumes.is_some_and(|volumes| volumes.iter().any(names_claim))
    }
}

pub(crate) fn is_claim(key: &ObjectKey) -> bool {
    key.kind.kind == "PersistentVolumeClaim"
}
