//! Answers questions about a workload's data, and carries out its owner's orders to delete some.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_agent_core::stored::Stock;
use verbund_agent_core::{
    Clearing, DesiredCopy, Driver, Facts, NamespaceState, ObservedCopy, Owner, WorkloadData, claims,
};
use verbund_model::WorkloadName;
use verbund_model::resource::{StoredData, StoredObject, StoredReport, Usage};

use crate::answering::Answering;
use crate::state::{ReconcileTarget, Shared};

/// The data of a workload in this cluster.
pub(crate) struct Found {
    pub(crate) data: WorkloadData,
    /// `None` while it is unknown which objects are in use.
    stock: Option<Stock>,
}

impl Found {
    /// Returns `None` if the workload is not here.
    pub(crate) async fn read<D: Driver>(
        driver: &D,
        shared: &Shared,
        workload: &WorkloadName,
    ) -> Result<Option<Self>, String> {
        let Some(observed) = observe(driver, shared, workload).await? else { return Ok(None) };
        let target = shared.target(workload);

        let claims: Vec<serde_json::Value> = match (&observed.namespace, &observed.claims) {
            (NamespaceState::Absent | NamespaceState::Ours(_), Some(claims)) => {
                claims.iter().map(|claim| serde_json::Value::clone(claim)).collect()
            }
            _ => driver.volume_claims(workload).await.map_err(|error| error.to_string())?,
        };

        let copy = target
            .copy
            .as_deref()
            .filter(|_| !matches!(observed.namespace, NamespaceState::Terminating { .. }));
        let stock =
            copy.and_then(|copy| Stock::of(copy, &observed, target.context(shared).cluster));
        let Some(mut data) = WorkloadData::of(workload, &observed, &claims) else {
            return Ok(None);
        };

        // A cluster may have thousands of volumes, so they are read only if data can be deleted.
        let is_used = |claim: &str| {
            let usage = stock.as_ref().and_then(|stock| stock.usage(claims::KIND, claim));
            usage.is_some_and(|usage| usage != Usage::Kept)
        };
        let names = claims.iter().filter_map(|claim| claim["metadata"]["name"].as_str());
        if data.removing.is_some() || !names.into_iter().all(is_used) {
            let mut volumes = driver.volumes(workload).await.map_err(|error| error.to_string())?;
            volumes.retain(|volume| volume.is_released || !is_used(&volume.claim));
            data.mark_retained(&volumes);
        }
        Ok(Some(Self { data, stock }))
    }

    pub(crate) fn with_usage(self) -> WorkloadData {
        match &self.stock {
            Some(stock) => self.data.with_usage(stock),
            None => self.data,
        }
    }
}

/// Reads what the cluster has of a workload. Returns `None` for a namespace of another organisation
/// or federation: it is not the workload's, although it has its name.
pub(crate) async fn observe<D: Driver>(
    driver: &D,
    shared: &Shared,
    workload: &WorkloadName,
) -> Result<Option<Arc<ObservedCopy>>, String> {
    let observed = driver.observe(&[(workload.clone(), BTreeSet::new())].into()).await;
    let observed =
        observed.map_err(|error| error.to_string())?.remove(workload).unwrap_or_default();
    let target = shared.target(workload);

    let is_foreign = match (&observed.namespace, &target.copy) {
        (NamespaceState::Foreign, _) => true,
        (NamespaceState::Ours(namespace), Some(copy)) => {
            Facts::read(&namespace.live).owner(copy, target.federation) != Owner::Copy
        }
        _ => false,
    };
    Ok((!is_foreign).then_some(observed))
}

/// Returns the volumes that outlive their claims, if a report takes objects out of the log. Returns
/// `None` while a report that no data is left must wait for the storage.
pub(crate) async fn newly_retained<D: Driver>(
    driver: &D,
    target: &ReconcileTarget,
    objects: &[StoredObject],
) -> Result<Option<Vec<String>>, D::Error> {
    let is_named =
        target.desired.as_ref().is_some_and(|all| all.format >= StoredReport::RETAINED_FROM);
    let is_gone = |known: &StoredObject| objects.iter().all(|one| one.id() != known.id());
    let has_lost = |copy: &&DesiredCopy| copy.stored.iter().flatten().any(is_gone);
    let Some(copy) = target.copy.as_deref().filter(has_lost).filter(|_| is_named) else {
        return Ok(Some(Vec::new()));
    };

    // The cluster may not have released the volume of a deleted claim yet.
    let claims = driver.volume_claims(&copy.workload).await?;
    let has_claim = |name: &str| {
        let mut all = claims.iter().map(|claim| &claim["metadata"]);
        all.any(|claim| claim["name"] == name && claim["deletionTimestamp"].is_null())
    };
    let was_reported = |name: &str| copy.stored.iter().flatten().any(|one| one.name == name);
    let mut left = driver.volumes(&copy.workload).await?;
    left.retain(|volume| {
        volume.is_released || (was_reported(&volume.claim) && !has_claim(&volume.claim))
    });

    let is_known = !objects.is_empty() || left.iter().all(|volume| volume.is_retained);
    let retained = left.into_iter().filter(|volume| volume.is_retained).map(|volume| volume.name);
    Ok(is_known.then(|| retained.take(StoredData::MAX_OBJECTS).collect()))
}

/// Begins to delete what the order names, and returns the data that was there.
pub(crate) async fn clear<D: Driver>(
    driver: &D,
    answering: &Answering,
    order: &Clearing,
) -> Result<Option<WorkloadData>, String> {
    let found = Found::read(driver, &answering.0, &order.workload).await?;
    if order.objects.is_empty() {
        answering.clear(order)?;
        return Ok(found.map(|found| found.data));
    }

    answering.check_cluster(order)?;
    let Some(Found { data, stock }) = found else { return Ok(None) };
    let stock = stock.ok_or(
        "it is not known which data is in use, because the copy is held or paused, or its manifests cannot be read",
    )?;

    for deletion in stock.deletions(order)? {
        tracing::info!(workload = %order.workload, object = %deletion.key(),
            "deleting kept data, as ordered by the workload's owner");
        driver.delete(&order.workload, &deletion).await.map_err(|error| error.to_string())?;
    }
    Ok(Some(data))
}
