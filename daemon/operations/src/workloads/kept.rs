//! The data that agents have reported to the log: what no copy uses any more, and what keeps a
//! workload from failing over by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_model::resource::{
    Cluster, CopyRole, FailoverAuthority, Millis, Placement, Site, StoredData, StoredObject, Usage,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, OrgName, WorkloadName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists;

/// The kind of a volume claim.
pub const CLAIM: &str = "PersistentVolumeClaim";

/// The kept objects of a workload in one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeptData {
    pub workload: WorkloadName,
    pub cluster: ClusterName,
    pub objects: Vec<StoredObject>,
    pub bytes: u64,
    /// The time since which the oldest object is kept.
    pub since: Millis,
}

impl KeptData {
    /// Returns `None` if nothing is kept.
    #[must_use]
    pub fn of(row: &StoredData) -> Option<Self> {
        let objects: Vec<StoredObject> = row.with_usage(Usage::Kept).cloned().collect();
        Some(Self {
            workload: row.workload.clone(),
            cluster: row.cluster.clone(),
            bytes: objects.iter().map(|object| object.bytes).fold(0, u64::saturating_add),
            since: row.kept_since?,
            objects,
        })
    }
}

/// A workload whose automatic failover would wait for its owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LocalClaims {
    pub workload: WorkloadName,
    pub cluster: ClusterName,
    pub claims: Vec<String>,
}

impl LocalClaims {
    /// Returns the claims that a failover would leave in the row's cluster, if there are any.
    #[must_use]
    pub fn of(
        row: &StoredData,
        placement: &Placement,
        failover: FailoverAuthority,
    ) -> Option<Self> {
        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let claims: Vec<String> =
            row.with_usage(Usage::Local).map(|one| one.name.clone()).collect();

        let waits = failover.is_automatic()
            && !claims.is_empty()
            && active.any(|copy| copy.cluster == row.cluster);
        waits.then(|| Self { workload: row.workload.clone(), cluster: row.cluster.clone(), claims })
    }

    /// Describes why the workload would wait, and how to change that.
    #[must_use]
    pub fn text(&self) -> String {
        t!(
            "data-local-waits",
            workload = self.workload.as_str(),
            cluster = self.cluster.as_str(),
            claims = listed(&self.claims)
        )
    }
}

/// The reported data that concerns the reader's organisation. None of it needs attention.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Stored {
    /// Kept data of its workloads, and in its clusters. The oldest comes first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kept_data: Vec<KeptData>,
    /// Only those of its own workloads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub local_claims: Vec<LocalClaims>,
    /// Its workloads whose manifests every site has, although access is by need to know.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub plain_workloads: Vec<String>,
}

impl Stored {
    /// Reads only the node's own state.
    pub async fn read(lists: &impl Lists) -> Result<Self, Failure> {
        let plain_workloads = super::bundle::plain_workloads(lists).await?;
        Ok(Self { plain_workloads, ..Self::read_data(lists).await? })
    }

    /// Returns a note that names the first plain workloads.
    #[must_use]
    pub fn plain_note(&self) -> Option<String> {
        let named = super::volumes::some_of(self.plain_workloads.clone());
        named.map(|workloads| t!("bundle-plain", workloads = workloads))
    }

    async fn read_data(lists: &impl Lists) -> Result<Self, Failure> {
        let rows = lists.all_typed::<StoredData>(Kind::StoredData).await?;
        if rows.is_empty() {
            return Ok(Self::default());
        }
        let Some(own) = lists.own_organisation().await? else { return Ok(Self::default()) };

        let operated = clusters_of(lists, &own).await?;
        let concerns =
            |row: &&Arc<StoredData>| row.organisation == own || operated.contains(&row.cluster);
        let mut kept_data: Vec<KeptData> =
            rows.iter().filter(concerns).filter_map(|row| KeptData::of(row)).collect();
        kept_data.sort_by_key(|kept| kept.since);

        let local: Vec<&StoredData> = rows
            .iter()
            .filter(|row| row.organisation == own && row.with_usage(Usage::Local).next().is_some())
            .map(|row| &**row)
            .collect();
        Ok(Self { kept_data, local_claims: local_claims(lists, &local).await?, ..Self::default() })
    }
}

async fn clusters_of(
    lists: &impl Lists,
    organisation: &OrgName,
) -> Result<BTreeSet<ClusterName>, Failure> {
    let mut sites = lists.all_typed::<Site>(Kind::Site).await?;
    sites.retain(|site| site.organisation == *organisation);

    let clusters = lists.all_typed::<Cluster>(Kind::Cluster).await?;
    let own = clusters.iter().filter(|cluster| sites.iter().any(|site| site.name == cluster.site));
    Ok(own.map(|cluster| cluster.name.clone()).collect())
}

async fn local_claims(
    lists: &impl Lists,
    rows: &[&StoredData],
) -> Result<Vec<LocalClaims>, Failure> {
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let workloads = lists.parts(Kind::Workload, &["failover"]).await?;
    let placements = lists.all_typed::<Placement>(Kind::Placement).await?;

    let workloads: BTreeMap<_, _> =
        workloads.iter().map(|one| (&*one.metadata.name, one)).collect();
    let placements: BTreeMap<_, _> = placements.iter().map(|one| (&one.workload, one)).collect();

    let of_row = |row: &&StoredData| {
        let workload = workloads.get(row.workload.as_str())?;
        let failover = serde_json::from_value(workload.spec["failover"].clone()).ok()?;
        LocalClaims::of(row, placements.get(&row.workload)?, failover)
    };
    Ok(rows.iter().filter_map(of_row).collect())
}

/// Returns the reports about one workload, also a deleted one.
pub async fn rows_of(
    lists: &impl Lists,
    workload: &WorkloadName,
) -> Result<Vec<Arc<StoredData>>, Failure> {
    let selector = format!("spec.workload={workload}");
    let fits = |row: &StoredData| row.workload == *workload;
    lists.selected(Kind::StoredData, &selector, fits).await
}

/// Returns the command that deletes a workload's kept data. Name only a cluster without a copy: at a
/// standby, the command would give up its database or its files.
#[must_use]
pub fn delete_command(workload: &WorkloadName, cluster: Option<&ClusterName>) -> String {
    let option = cluster.map(|cluster| format!(" --cluster {cluster}")).unwrap_or_default();
    format!("verbund delete data {workload}{option}")
}
