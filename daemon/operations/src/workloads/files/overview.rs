//! The state of each volume, as the copying pods write it into their logs. Only people who may read
//! a workload's logs learn it, because it contains names of files.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use verbund_agent_core::files::protocol::{CONTAINER, KeptFiles, LISTING_INTERVAL, Line, Status};
use verbund_agent_core::{LogLine, LogQuery, Question};
use verbund_client::failure::Failure;
use verbund_client::{Client, now, read_all};
use verbund_model::resource::{Cluster, CopyRole, DataCopy, FileTrouble, Files, Millis};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use super::late::{LateFiles, Reach};
use super::snapshots::CopyMode;
use crate::members::former::Former;
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::query;
use crate::workloads::silence::Silences;

/// The number of last lines that contain a status.
pub(crate) const WITH_STATUS: u32 = 2;
/// The number of last lines that also contain the list of kept files.
pub(crate) const WITH_LISTING: u32 = LISTING_INTERVAL + 10;

/// The files of a workload in each cluster.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Overview {
    pub workload: WorkloadName,
    pub rpo: u32,
    /// The time at which it was read.
    pub now: Millis,
    /// The listed claims.
    pub claims: BTreeSet<String>,
    /// How each of them is copied. Empty unless the workload has `data.snapshots`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub modes: BTreeMap<String, CopyMode>,
    /// Empty if the workload lists no claims, or has never run.
    pub clusters: Vec<InCluster>,
    #[serde(skip)]
    pub late: Vec<LateFiles>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct InCluster {
    pub cluster: ClusterName,
    /// `None` if the cluster no longer has a copy.
    pub role: Option<CopyRole>,
    pub log: Files,
    /// The trouble in `log`, unless that of the source explains it.
    #[serde(skip)]
    pub trouble: Option<FileTrouble>,
    /// The volumes whose pods have written a status.
    pub volumes: Vec<Volume>,
    /// The reason why the logs of the pods cannot be read.
    pub failed: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Volume {
    #[serde(flatten)]
    pub status: Status,
    /// `None` if there are no kept files, or if their list was not read.
    pub kept_files: Option<KeptFiles>,
}

impl Overview {
    /// Reads the state of the files in one cluster or in all. Fails if the workload or the cluster
    /// does not exist.
    pub async fn read(
        client: &Client,
        name: &WorkloadName,
        only: Option<&ClusterName>,
    ) -> Result<Self, Failure> {
        let PlacedWorkload { workload, placement } = PlacedWorkload::read(client, name).await?;
        let known: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
        if let Some(unknown) = only.filter(|only| !known.iter().any(|one| one.name == **only)) {
            return Err(crate::resource::none(Kind::Cluster, unknown.as_str()));
        }

        let data = workload.spec.data.clone().unwrap_or_default();
        let mode = |claim: &String| Some((claim.clone(), CopyMode::of(&data, claim)?));
        let mut overview = Self {
            workload: name.clone(),
            rpo: workload.spec.rpo,
            now: now(),
            claims: data.claims().cloned().collect(),
            modes: data.claims().filter(|_| !data.snapshots.is_empty()).filter_map(mode).collect(),
            clusters: Vec::new(),
            late: Vec::new(),
        };
        let copy = super::data_copy(client, &workload).await?;
        let Some(copy) = copy.filter(|copy| !copy.volumes.is_empty()) else { return Ok(overview) };

        let mut roles: BTreeMap<&ClusterName, Option<CopyRole>> =
            copy.clusters.keys().map(|cluster| (cluster, None)).collect();
        let placed = placement.iter().flat_map(|placement| &placement.copies);
        roles.extend(placed.map(|placed| (&placed.cluster, Some(placed.role))));
        roles.retain(|cluster, _| only.is_none_or(|only| only == *cluster));

        let each = roles.into_iter().map(|(at, role)| InCluster::read(client, &copy, at, role));
        overview.clusters = futures::future::join_all(each).await;
        overview.clusters.sort_by_key(|one| (one.cluster != copy.source, one.role.is_none()));
        overview.now = now();

        let (former, silences) = (Former::read(client).await?, Silences::ask(client).await?);
        let reach = |name: &ClusterName| match known.iter().find(|one| one.name == *name) {
            Some(cluster) if former.sites.contains(&cluster.site) => Reach::Gone,
            _ if silences.of_cluster(name).is_some() => Reach::Silent,
            _ => Reach::Answers,
        };
        overview.late = LateFiles::of(&copy, &data, placement.as_ref(), reach);
        overview.late.retain(|late| only.is_none_or(|only| *only == late.cluster));
        Ok(overview)
    }
}

impl InCluster {
    async fn read(
        client: &Client,
        copy: &DataCopy,
        cluster: &ClusterName,
        role: Option<CopyRole>,
    ) -> Self {
        let found = match role {
            Some(_) => volumes(client, copy, cluster, WITH_LISTING).await,
            None => Ok(Vec::new()),
        };

        let failed = found.as_ref().err().map(|failure| failure.problem().to_owned());
        let (log, volumes) = (copy.files_at(cluster), found.unwrap_or_default());
        let trouble = log.trouble.filter(|own| super::trouble(copy, cluster) == Some(*own));
        Self { cluster: cluster.clone(), role, log, trouble, volumes, failed }
    }
}

/// Reads the last `tail` lines of each copying pod in a cluster. Fails if its agent does not answer,
/// or if the user may not read logs.
pub(crate) async fn volumes(
    client: &Client,
    copy: &DataCopy,
    cluster: &ClusterName,
    tail: u32,
) -> Result<Vec<Volume>, Failure> {
    let (workload, container) = (copy.workload.clone(), Some(CONTAINER.to_owned()));
    let asked = LogQuery { workload, pod: None, container, tail, since: None, previous: false };
    let answers = query::ask::<LogLine>(client, &Question::Logs(asked), Some(cluster)).await?;
    if let Some(reason) = answers.copies.iter().find_map(query::failed) {
        return Err(Failure::new(reason));
    }

    let lines = crate::workloads::logs::lines(&answers);
    Ok(parse(lines.iter().map(|(_, line)| line.text.as_str()), copy, *cluster == copy.source))
}

/// Returns the last state of each listed claim. Skips the lines of a pod that had the other task.
/// Readers of snapshots write no status. A restorer writes one only if it fails, as the source.
fn parse<'a>(
    lines: impl Iterator<Item = &'a str>,
    copy: &DataCopy,
    is_sender: bool,
) -> Vec<Volume> {
    let (mut statuses, mut listings) = (BTreeMap::new(), BTreeMap::new());
    for line in lines.filter_map(|line| serde_json::from_str(line).ok()) {
        match line {
            Line::Status(status) if status.is_sender == is_sender => {
                statuses.insert(status.claim.clone(), status);
            }
            Line::Kept(listing) => drop(listings.insert(listing.claim.clone(), listing)),
            Line::Status(_) => {}
        }
    }

    let volume = |claim: &String| {
        let status: Status = statuses.remove(claim)?;
        let kept_files = listings.remove(claim).filter(|_| status.kept > 0);
        Some(Volume { status, kept_files })
    };
    copy.volumes.keys().filter_map(volume).collect()
}

/// Returns the kept files of each volume in a cluster. Fails unless all of them are known.
pub(crate) async fn kept_files(
    client: &Client,
    copy: &DataCopy,
    cluster: &ClusterName,
) -> Result<Vec<KeptFiles>, Failure> {
    let unknown = |reason: String| {
        Failure::new(t!("kept-unknown", cluster = cluster.as_str(), reason = reason))
            .remedy(t!("kept-unknown-remedy"))
    };
    let all = volumes(client, copy, cluster, WITH_LISTING).await;
    let all = all.map_err(|failure| unknown(failure.problem().to_owned()))?;

    let is_listed = |volume: &Volume| volume.status.kept == 0 || volume.kept_files.is_some();
    if all.len() < copy.volumes.len() || !all.iter().all(is_listed) {
        return Err(unknown(t!("files-no-status")));
    }
    Ok(all.into_iter().filter_map(|volume| volume.kept_files).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workloads::files::tests::{copy, current};

    #[test]
    fn last_lines_of_listed_claims_count() {
        let lines = [
            r#"{"kept":{"claim":"files","count":2}}"#,
            r#"{"status":{"claim":"files","kept":2,"files":7}}"#,
            "not JSON",
            r#"{"status":{"claim":"other","files":1}}"#,
            r#"{"status":{"claim":"files","isSender":true,"files":9}}"#,
            r#"{"status":{"claim":"files","kept":0,"files":8}}"#,
        ];
        let found = |count: usize| {
            let all = parse(lines.into_iter().take(count), &copy(current()), false).into_iter();
            all.map(|one| (one.status.files, one.kept_files.map(|kept| kept.count)))
                .collect::<Vec<_>>()
        };

        assert_eq!(found(1), []);
        assert_eq!(found(5), [(7, Some(2))]);
        assert_eq!(found(6), [(8, None)], "the kept files were discarded");
    }
}
