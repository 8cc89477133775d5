//! The files, Secrets and ConfigMaps that follow a workload to its standby.
//!
//! The log knows only whether a copy is current. [`overview`] asks the copying pods for the rest.

pub mod late;
mod loss;
pub(crate) mod manifests;
pub mod overview;
pub(crate) mod replicas;
mod secrets;
pub mod snapshots;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{DataCopy, FileTrouble, Files, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{local, t};

pub use self::loss::{FileLoss, Since};
pub use self::secrets::{Arrived, copied_secret, explain_copies};

/// Returns what the log knows about a workload's files and Secrets. Returns `None` if it copies
/// none, or has never run.
pub async fn data_copy(client: &Client, workload: &Workload) -> Result<Option<DataCopy>, Failure> {
    if workload.spec.copied().is_none() {
        return Ok(None);
    }
    read(client, &workload.name).await
}

pub(crate) async fn read(
    client: &Client,
    workload: &WorkloadName,
) -> Result<Option<DataCopy>, Failure> {
    let found = client.get(Kind::DataCopy, workload.as_str()).await?;
    found.map(|read| from_resource(&read.value)).transpose()
}

/// Describes a standby's copy of the files.
#[must_use]
pub fn state(files: Files) -> String {
    match files.complete_until {
        _ if files.is_within_rpo() => t!("files-current"),
        Some(time) => t!("files-behind", time = local(time)),
        None => t!("files-incomplete"),
    }
}

/// Returns why a standby's copy is not current. Without snapshots at the source, the standby can
/// only report that its passes fail, so the source's trouble comes first.
#[must_use]
pub fn trouble(copy: &DataCopy, standby: &ClusterName) -> Option<FileTrouble> {
    let own = copy.files_at(standby);
    let is_urgent = |trouble: &FileTrouble| trouble.needs_owner() || *trouble == FileTrouble::Full;
    let at_source = copy.files_at(&copy.source).trouble.filter(|_| !own.is_current);

    own.trouble.filter(is_urgent).or(at_source).or(own.trouble)
}

/// Describes why files are not copied.
#[must_use]
pub fn cause(trouble: FileTrouble) -> String {
    match trouble {
        FileTrouble::OtherVolume => t!("files-other-volume"),
        FileTrouble::OlderSource => t!("files-older-source"),
        FileTrouble::Full => t!("files-full"),
        FileTrouble::Unreadable => t!("files-unreadable"),
        FileTrouble::Unreachable => t!("files-unreachable"),
        FileTrouble::NotRunning => t!("files-not-running"),
        FileTrouble::Failed => t!("files-failed"),
        FileTrouble::Slow => t!("files-slow"),
        FileTrouble::SnapshotFailed => t!("snapshot-failed"),
        FileTrouble::CheckFailed => t!("snapshot-check-failed"),
    }
}

/// Describes what the owner can do about it.
#[must_use]
pub fn way_out(trouble: FileTrouble, workload: &WorkloadName, standby: &ClusterName) -> String {
    let command = format!("verbund describe files {workload}");

    match trouble {
        FileTrouble::OtherVolume | FileTrouble::OlderSource => t!(
            "files-decide",
            failover = format!("verbund failover {workload} --to {standby} --accept data-loss"),
            delete = format!("verbund delete data {workload} --cluster {standby}")
        ),
        FileTrouble::Full => t!("files-full-remedy"),
        FileTrouble::Unreadable => t!("files-unreadable-remedy", command = command),
        FileTrouble::Unreachable => t!("files-unreachable-remedy", command = command),
        FileTrouble::NotRunning => {
            t!("files-not-running-remedy", command = format!("verbund get events {workload}"))
        }
        FileTrouble::Failed => t!("files-failed-remedy", command = command),
        FileTrouble::Slow => t!("files-slow-remedy", command = command),
        FileTrouble::SnapshotFailed => t!(
            "snapshot-failed-remedy",
            events = format!("verbund get events {workload}"),
            pods = format!("verbund get pods {workload}")
        ),
        FileTrouble::CheckFailed => {
            t!("snapshot-check-failed-remedy", command = snapshots::check_log(workload))
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use verbund_model::resource::{Data, Handover, HandoverKind};

    use super::*;

    pub(crate) fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
        text.parse().unwrap()
    }

    /// Returns the copy of the claim `files` from `nord-1` to `sued-1`, which has these files.
    pub(crate) fn copy(at_standby: Files) -> DataCopy {
        DataCopy {
            standby: Some(name("sued-1")),
            volumes: [("files".to_owned(), None)].into(),
            clusters: [(name("sued-1"), at_standby)].into(),
            ..DataCopy::first(name("fach"), name("nord-1"), 1)
        }
    }

    pub(crate) fn current() -> Files {
        Files { complete_until: Some(5), is_current: true, ..Files::default() }
    }

    pub(crate) const fn handover(kind: HandoverKind, is_done: Option<bool>) -> Option<Handover> {
        Some(Handover { kind, began: 9, ends: 10, is_done })
    }

    /// Lets a workload copy the claim `files`.
    pub(crate) fn list_claim(workload: &mut Workload) {
        workload.spec.data.get_or_insert_default().volumes.insert("files".to_owned());
        workload.spec.rpo = 60;
    }

    /// Returns `data` in which the claim `files` is copied from snapshots.
    pub(crate) fn from_snapshots(is_checked: bool) -> Data {
        let check = is_checked.then_some(["true"]);
        let snapshots = serde_json::json!({ "snapshots": [{ "claim": "files", "check": check }] });
        serde_json::from_value(snapshots).unwrap()
    }

    /// Lets a workload copy the claim `files` from snapshots.
    pub(crate) fn list_snapshot(workload: &mut Workload, is_checked: bool) {
        let data = workload.spec.data.get_or_insert_default();
        data.volumes.remove("files");
        data.snapshots = from_snapshots(is_checked).snapshots;
        workload.spec.rpo = 60;
    }

    #[test]
    fn trouble_of_the_source_comes_first_unless_the_standby_needs_help() {
        use FileTrouble::{CheckFailed, Full, OtherVolume, Unreachable};

        let shown = |at_source, at_standby: Files| {
            let mut copy = copy(at_standby);
            copy.clusters.insert(name("nord-1"), Files { trouble: at_source, ..Files::default() });
            trouble(&copy, &name("sued-1"))
        };
        let behind = |trouble| Files { trouble, ..Files::default() };

        assert_eq!(shown(None, behind(Some(Unreachable))), Some(Unreachable));
        assert_eq!(shown(Some(CheckFailed), behind(Some(Unreachable))), Some(CheckFailed));
        assert_eq!(shown(Some(CheckFailed), behind(Some(Full))), Some(Full));
        assert_eq!(shown(Some(CheckFailed), behind(Some(OtherVolume))), Some(OtherVolume));
        assert_eq!(shown(Some(CheckFailed), current()), None);
    }
}
