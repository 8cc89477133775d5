//! Information for the user before a workload is moved.

use verbund_agent_core::claims::{self, Way};
use verbund_client::failure::Failure;
use verbund_client::{Client, Move, from_resource};
use verbund_machine::DryRun;
use verbund_machine::planner::Report;
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{Cluster, CopyRole, Lease, Mode, Placement, Presence, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{listed, t};

use crate::workloads::database::Successor;
use crate::workloads::volumes::Without;
use crate::workloads::{database, placing, volumes, why};

/// A workload and its placement.
pub type Known = (Workload, Option<Placement>);

/// Reads a workload and its placement.
pub async fn known(client: &Client, name: &WorkloadName) -> Result<Known, Failure> {
    Ok((placing::workload(client, name).await?, placing::placement(client, name).await?))
}

/// Returns the volumes without whose content the workload would start, if there are any. `tell` receives a message if
/// sealed manifests may claim further volumes.
pub async fn without(
    client: &Client,
    (workload, before): &Known,
    dry: &DryRun,
    tell: &(dyn Fn(&str) + Sync),
) -> Option<Without> {
    volumes::sealed(workload).iter().for_each(|text| tell(text));
    let without = Without::of(workload, before.as_ref(), &dry.plan.placement)?;
    Some(without.look(client, &workload.name).await)
}

/// Returns a warning if a workload demands a standby, and runs without one in this placement.
#[must_use]
pub fn lacks_standby(workload: &Workload, after: &Placement) -> Option<String> {
    let has = |role| after.copies.iter().any(|copy| copy.role == role);
    let lacks = workload.spec.standby.is_some() && has(CopyRole::Active) && !has(CopyRole::Standby);
    lacks.then(|| t!("move-no-standby", workload = workload.name.to_string()))
}

/// Returns a warning for each workload that could not start on its standby, for example because it has grown. Each check
/// costs a plan, so it checks only the first workloads.
pub async fn unfit_standbys(client: &Client, workloads: impl IntoIterator<Item = WorkloadName>) -> Vec<String> {
    const CHECKED: usize = 20;
    let mut all = Vec::new();
    for workload in workloads.into_iter().take(CHECKED) {
        all.extend(client.why(&workload).await.ok().and_then(|report| unfit_standby(&report.value)));
    }
    all
}

fn unfit_standby(report: &Report) -> Option<String> {
    let standby = report.clusters.iter().find(|one| one.holds == Some(CopyRole::Standby))?;
    let reasons: Vec<String> = why::failed(standby).map(|one| verbund_errors::phrase(&one.to_phrase())).collect();
    let (workload, cluster) = (report.workload.to_string(), standby.cluster.to_string());
    (!reasons.is_empty())
        .then(|| t!("standby-outgrown", workload = workload, cluster = cluster, reasons = reasons.join(" ")))
}

/// Describes the standby at the end of a move. Returns `None` if the workload demands none, or if the site does not tell.
pub async fn standby_after(
    client: &Client,
    workload: &Workload,
    how: Move,
    to: Option<&ClusterName>,
) -> Option<String> {
    workload.spec.standby?;
    let after = client.end_of_move(&workload.name, how, to).await.filter(|after| after.target.is_none())?;
    let standby = after.copies.iter().find(|copy| copy.role == CopyRole::Standby);
    standby
        .map(|copy| t!("move-standby", cluster = copy.cluster.to_string()))
        .or_else(|| lacks_standby(workload, &after))
}

/// Returns the database on which a workload would continue after a failover, if it has one.
pub async fn successor(client: &Client, workload: &Workload, dry: &DryRun) -> Result<Option<Successor>, Failure> {
    let replication = database::replication(client, workload).await?;
    Ok(replication.and_then(|replication| Successor::of(&replication, &dry.plan.placement)))
}

/// Describes what may be lost if the move does not wait for the old copy.
pub fn losses(
    workload: &Workload,
    alive: &[String],
    without: Option<&Without>,
    successor: Option<&Successor>,
) -> String {
    let left = match (without, successor) {
        (Some(without), Some(successor)) => format!("{}\n{}", successor.text(), without.text()),
        (Some(without), None) => without.text(),
        (None, Some(successor)) => successor.text(),
        (None, None) if workload.spec.rpo == 0 => t!("failover-rpo-none"),
        (None, None) => t!("failover-rpo", seconds = workload.spec.rpo),
    };
    if alive.is_empty() { left } else { format!("{} {left}", t!("failover-may-run", clusters = alive.join(", "))) }
}

/// Returns the clusters with an active copy that may still be running. Its site is not lost, and the lease that it
/// needs has not ended.
pub async fn alive(client: &Client, placement: Option<&Placement>) -> Result<Vec<String>, Failure> {
    let mut alive = Vec::new();
    let copies = placement.map_or(&[][..], |placement| &placement.copies);
    for copy in copies.iter().filter(|copy| copy.role == CopyRole::Active) {
        let name = copy.cluster.as_str();
        let Some(cluster) = client.get(Kind::Cluster, name).await? else { continue };
        let cluster: Cluster = from_resource(&cluster.value)?;
        let presence = client.get(Kind::Presence, cluster.site.as_str()).await?;
        let lost = match presence {
            Some(read) => from_resource::<Presence>(&read.value)?.lost,
            None => false,
        };
        let lease = client.get(Kind::Lease, name).await?;
        let ended = match lease {
            Some(read) if copy.generation > 0 => {
                let lease: Lease = from_resource(&read.value)?;
                !lease.open || lease.generation > copy.generation
            }
            _ => false,
        };
        if !lost && !ended {
            alive.push(name.to_owned());
        }
    }
    Ok(alive)
}

/// Describes the order in which copies start and stop in a planned move. It promises nothing for data that the
/// application replicates itself.
#[must_use]
pub fn order_of_copies(workload: &Workload) -> String {
    let order = match workload.spec.mode {
        Mode::Parallel { .. } => t!("move-overlaps"),
        Mode::Exclusive { .. } => t!("move-stops-first"),
    };
    let mut own = claims::of(&workload.spec);
    own.retain(|claim| claim.way == Some(Way::Replicated));
    if own.is_empty() {
        return t!("move-loses-nothing", order = order);
    }
    t!("move-unchecked", order = order, objects = listed(own.iter().map(|claim| &claim.object)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::workloads::database::tests::{cluster, workload as with_database};

    fn workload(rpo: u32) -> Workload {
        serde_json::from_value(json!({
            "name": "kfz", "organisation": "dataport", "customer": null, "deleting": false, "spec": {
                "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
                    "stage": "production", "amounts": {} },
                "mode": { "exclusive": { "fence": "guard" } }, "stopBudget": 2000, "rpo": rpo, "failover": "ask",
                "manifests": [] },
        }))
        .unwrap()
    }

    #[test]
    fn losses_name_rpo_and_running_copies() {
        assert!(losses(&workload(30), &[], None, None).contains("30"));
        let text = losses(&workload(0), &["nord".to_owned()], None, None);
        assert!(text.contains("nord") && text.contains(&t!("failover-rpo-none")), "{text}");
    }

    #[test]
    fn move_promises_nothing_for_data_that_the_application_replicates() {
        let files = serde_json::json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": { "name": "files", "annotations": { "verbund.de/data": "replicated" } } });
        assert!(order_of_copies(&with_database(&[cluster("db")])).contains("No data is lost"));
        let text = order_of_copies(&with_database(&[cluster("db"), files]));
        assert!(!text.contains("No data is lost") && text.contains("PersistentVolumeClaim files"), "{text}");
    }
}
