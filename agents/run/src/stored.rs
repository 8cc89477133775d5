//! Answers questions about a workload's data, and carries out its owner's orders to delete some.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_agent_core::stored::Stock;
use verbund_agent_core::{
    Clearing, Driver, Facts, NamespaceState, ObservedCopy, Owner, WorkloadData,
};
use verbund_model::WorkloadName;

use crate::answering::Answering;
use crate::state::Shared;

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

        let claims = match (&observed.namespace, &observed.claims) {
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
        Ok(WorkloadData::of(workload, &observed, &claims).map(|data| Self { data, stock }))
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
