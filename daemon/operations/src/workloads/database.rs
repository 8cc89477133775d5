//! A workload's database (`spec.data`): its `Cluster` among the manifests, and the operator that it
//! needs.

mod advice;
pub(crate) mod authority;
mod rows;

use serde_json::Value;
use verbund_agent_core::ObjectKey;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_machine::planner::{ClusterReport, Reason, Report};
use verbund_model::WorkloadName;
use verbund_model::resource::{
    ApiKind, Lag, Millis, Postgres, ReplicaState, Replication, Workload,
};
use verbund_model::view::Kind;
use verbund_texts::{age, listed, local, t};

pub(crate) use self::advice::Advice;
pub use self::rows::Successor;
use crate::workloads::why;

/// Returns the replication of a workload's database. Returns `None` if the workload has no `data`,
/// or has never run.
pub async fn replication(
    client: &Client,
    workload: &Workload,
) -> Result<Option<Replication>, Failure> {
    if workload.spec.database().is_none() {
        return Ok(None);
    }
    client
        .get(Kind::Replication, workload.name.as_str())
        .await?
        .map(|read| from_resource(&read.value))
        .transpose()
}

/// Describes how closely the standby follows the primary.
#[must_use]
pub fn state(state: ReplicaState) -> String {
    match state {
        ReplicaState::Detached => t!("replica-detached"),
        ReplicaState::Streaming => t!("replica-streaming"),
        ReplicaState::Joining => t!("replica-joining"),
        ReplicaState::Current => t!("replica-current"),
    }
}

/// Describes how far the standby is behind at `now`.
#[must_use]
pub fn lag(lag: Option<Lag>, now: Millis) -> String {
    match lag {
        Some(Lag::Small) => t!("lag-small"),
        Some(Lag::Since(time)) => {
            t!("lag-since", age = age(now.saturating_sub(time)), since = local(time))
        }
        Some(Lag::Unknown) => t!("lag-unknown"),
        None => t!("lag-unmeasured"),
    }
}

/// Returns the kinds in the manifests that only an operator can provide, without those that the
/// manifests define.
pub(crate) fn kinds_of_operators(workload: &Workload) -> Vec<ApiKind> {
    let objects: Vec<Value> =
        workload.spec.manifests.iter().map(|manifest| manifest.to_value()).collect();
    let defines = |object: &Value, kind: &ApiKind| {
        object["kind"] == "CustomResourceDefinition"
            && object["spec"]["group"] == kind.group.as_str()
    };
    let is_needed = |kind: &ApiKind| {
        kind.group.contains('.') && !objects.iter().any(|object| defines(object, kind))
    };
    objects.iter().map(ObjectKey::kind_of).filter(is_needed).collect()
}

/// Makes the planner check the version of CloudNativePG. A database that an earlier release applied
/// stays as it is, so that the same document changes nothing.
// STORED: stored_database_gets_no_new_requirement
pub(crate) fn require_operator(workload: &mut Workload, now: Option<&Workload>) {
    let kind = Postgres::required_kind();
    let is_earlier = now.is_some_and(|now| {
        now.spec.database().is_some() && !now.spec.requirements.kinds.contains(&kind)
    });
    if workload.spec.database().is_some() && !is_earlier {
        workload.spec.requirements.kinds.insert(kind);
    }
}

/// Names the clusters that would fit, but lack the operator of CloudNativePG. Returns `None` if
/// there are none.
#[must_use]
pub fn missing_operator(report: &Report) -> Option<String> {
    let is_operator = |reason: &Reason| match reason {
        Reason::ApiKinds { missing } => missing.iter().any(|kind| kind.group == Postgres::GROUP),
        _ => false,
    };
    let is_curable = |reason: &Reason| {
        is_operator(reason)
            || reason.rule().is_momentary()
            || matches!(reason, Reason::Secrets { .. })
    };
    let lacks = |cluster: &&ClusterReport| {
        why::failed(cluster).any(is_operator) && why::failed(cluster).all(is_curable)
    };

    let clusters: Vec<_> =
        report.clusters.iter().filter(lacks).map(|cluster| &cluster.cluster).collect();
    (!clusters.is_empty()).then(|| {
        t!(
            "database-no-operator",
            workload = report.workload.to_string(),
            clusters = listed(clusters)
        )
    })
}

/// Like [`missing_operator`], for a workload in the state. Returns `None` if it has an active copy
/// and a standby. Describes a failed read instead.
pub(crate) async fn lacks_operator(client: &Client, workload: &WorkloadName) -> Option<String> {
    let report = match client.why(workload).await {
        Ok(read) => read.value,
        Err(failure) => return Some(crate::unread::text(&failure)),
    };
    let copies = report.clusters.iter().filter(|cluster| cluster.holds.is_some()).count();
    missing_operator(&report).filter(|_| copies < 2)
}

#[cfg(test)]
pub(crate) mod tests {
    use serde_json::json;

    use super::*;

    pub(crate) fn cluster(name: &str) -> Value {
        json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": name },
            "spec": { "instances": 1, "storage": { "size": "1Gi" } } })
    }

    /// Returns the workload `fach` with the database `db`.
    pub(crate) fn workload(manifests: &[Value]) -> Workload {
        serde_json::from_value(json!({
            "name": "fach", "organisation": "dataport", "customer": null, "deleting": false, "spec": {
                "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
                    "stage": "production", "amounts": {} },
                "mode": { "exclusive": { "fence": "data" } }, "standby": { "distance": "georedundant" },
                "stopBudget": 2000, "failover": "automatic", "data": { "postgres": "db" }, "manifests": manifests },
        }))
        .unwrap()
    }

    /// Returns the replication from `nord-1` to `sued-1`.
    pub(crate) fn replication(state: &str, complete_until: Option<u64>) -> Replication {
        let copy = |until| json!({ "address": null, "completeUntil": until, "kept": false });
        serde_json::from_value(json!({
            "workload": "fach", "primary": "nord-1", "epoch": 1, "serving": true, "standby": "sued-1", "state": state,
            "round": 1, "began": 1, "lineage": 1, "token": null, "lossAccepted": null,
            "copies": { "nord-1": copy(Some(1)), "sued-1": copy(complete_until) },
        }))
        .unwrap()
    }

    #[test]
    fn stored_database_gets_no_new_requirement() {
        let stored = workload(&[]);
        let is_required = |now| {
            let mut next = stored.clone();
            require_operator(&mut next, now);
            next.spec.requirements.kinds.contains(&Postgres::required_kind())
        };

        assert!(is_required(None));
        assert!(!is_required(Some(&stored)));
    }

    #[test]
    fn kinds_that_the_manifests_define_need_no_operator() {
        let object = |api: &str, kind: &str| json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "x" } });
        let mut definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition");
        definition["spec"] = json!({ "group": "amt.example" });
        let all = [
            cluster("db"),
            object("apps/v1", "Deployment"),
            object("amt.example/v1", "Antrag"),
            definition,
        ];
        let kinds: Vec<String> =
            kinds_of_operators(&workload(&all)).into_iter().map(|kind| kind.kind).collect();
        assert_eq!(kinds, ["Cluster", "CustomResourceDefinition"]);
    }
}
