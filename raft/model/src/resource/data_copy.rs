//! A workload's files and Secrets: which cluster has them, and how old the standby's copy is
//! (architecture/files.md).

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Address, Millis, Sealed};
use crate::id::{ClusterName, WorkloadName};

/// The copying of a workload's files and Secrets to its standby.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DataCopyDocument")]
pub struct DataCopy {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the cluster whose files count. It is the cluster of the last activation.
    pub source: ClusterName,
    /// Epoch of the last activation.
    pub epoch: u64,
    /// Name of the cluster that gets the copy. `null` if the workload has no standby.
    pub standby: Option<ClusterName>,
    /// Log index at which the source, the standby, the volumes or the handover last changed.
    /// Reports about files must name it.
    pub round: u64,
    /// The standby's task before it may take over. `null` while the source runs.
    pub handover: Option<Handover>,
    /// The volume claims, each with the address at which the source offers its files.
    pub volumes: BTreeMap<String, Option<Address>>,
    /// The addresses at which the standby will offer these files after a move, by claim.
    pub standby_addresses: BTreeMap<String, Address>,
    /// The files in each cluster.
    pub clusters: BTreeMap<ClusterName, Files>,
    /// The Secrets that are in the log, by name, and the ConfigMaps, as `configmap/NAME`.
    pub secrets: BTreeMap<String, CopiedSecret>,
    /// Name of the cluster to which a person has ordered a failover that may lose files. `null` if
    /// there is no such order.
    pub loss_accepted: Option<ClusterName>,
    /// Name of the cluster that puts its kept files back during the present move. `null` if nobody
    /// has asked for that.
    pub returns_kept_files: Option<ClusterName>,
    /// The files that the last move left behind. `null` if it left none.
    pub gap: Option<FileGap>,
}

impl DataCopy {
    /// Returns the row of a workload that has just begun to copy.
    #[must_use]
    pub const fn first(workload: WorkloadName, source: ClusterName, epoch: u64) -> Self {
        Self {
            workload,
            source,
            epoch,
            standby: None,
            round: 0,
            handover: None,
            volumes: BTreeMap::new(),
            standby_addresses: BTreeMap::new(),
            clusters: BTreeMap::new(),
            secrets: BTreeMap::new(),
            loss_accepted: None,
            returns_kept_files: None,
            gap: None,
        }
    }

    /// Returns what the log knows about the files in a cluster.
    #[must_use]
    pub fn files_at(&self, cluster: &ClusterName) -> Files {
        self.clusters.get(cluster).copied().unwrap_or_default()
    }

    /// Returns the handover if it is of this kind.
    #[must_use]
    pub fn handover_of(&self, kind: HandoverKind) -> Option<Handover> {
        self.handover.filter(|handover| handover.kind == kind)
    }

    /// Returns true if `cluster` is the standby, and has done its task in a handover of this kind.
    #[must_use]
    pub fn is_handed_to(&self, cluster: &ClusterName, kind: HandoverKind) -> bool {
        self.standby.as_ref() == Some(cluster)
            && self.handover_of(kind).is_some_and(|handover| handover.is_done == Some(true))
    }
}

/// The reason for a handover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum HandoverKind {
    /// The application has stopped. The standby must copy once more.
    Planned,
    /// The source is lost. The standby must report a copy that is within `rpo`.
    Failover,
}

/// The standby's task before it may take over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "FilesHandover")]
pub struct Handover {
    /// The reason.
    pub kind: HandoverKind,
    /// Time at which it began, in milliseconds since 1970.
    pub began: Millis,
    /// Time after which the workload no longer waits for the standby.
    pub ends: Millis,
    /// Whether the standby has done its task. `null` until it has answered.
    pub is_done: Option<bool>,
}

/// The files in one cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ClusterFiles")]
pub struct Files {
    /// The cluster has every file from before this time, in milliseconds since 1970. While its copy
    /// is current, it has later ones, too. `null` if it has no complete copy.
    pub complete_until: Option<Millis>,
    /// Whether the copy is within `rpo`, or was so when the present move began.
    pub is_current: bool,
    /// The reason why the copy is not within `rpo`, if it is known. At the source, the reason why its
    /// last snapshots were not offered.
    pub trouble: Option<FileTrouble>,
    /// Whether it was the source until a failover, and has not compared its files since.
    pub may_have_late_files: bool,
    /// Number of files that it has kept, because the source lacks them.
    pub kept: u64,
    /// The owner's order to discard files there. `null` if there is none, or it was carried out.
    pub discard: Option<Discard>,
}

impl Files {
    /// Unlike `is_current`, this is false for a copy that has aged during a move.
    #[must_use]
    pub const fn is_within_rpo(&self) -> bool {
        self.is_current && self.trouble.is_none()
    }

    /// Returns true if the cluster may have files that no other cluster has.
    #[must_use]
    pub fn has_late_or_kept(&self) -> bool {
        self.may_have_late_files || self.kept > 0
    }
}

/// The reason why files are not copied. The log of the copying pod has the details, because names
/// of files must not leave the two sites.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum FileTrouble {
    /// The standby's volume has files that are not from the active volume. It stays unchanged.
    OtherVolume,
    /// The active volume lacks changes that the standby has, as after a restore. The standby's
    /// volume stays unchanged.
    OlderSource,
    /// The standby's volume is full.
    Full,
    /// A file or folder of the active volume cannot be read.
    Unreadable,
    /// The standby cannot reach the source.
    Unreachable,
    /// The pod that copies does not run.
    NotRunning,
    /// A pass has failed for another reason.
    Failed,
    /// The passes take too long for `rpo`.
    Slow,
    /// The active cluster has not taken a snapshot, or has not made a volume from it.
    SnapshotFailed,
    /// The `check` of a snapshot has failed, or has not ended within `rpo`.
    CheckFailed,
}

impl FileTrouble {
    /// Returns true if only the owner's decision ends it.
    #[must_use]
    pub const fn needs_owner(self) -> bool {
        matches!(self, Self::OtherVolume | Self::OlderSource)
    }
}

/// The files that an owner gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Discarded {
    /// The kept files.
    KeptFiles,
    /// The content of a standby's volumes that cannot follow the source.
    Copy,
    /// Both.
    Everything,
}

/// An owner's order to discard files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DiscardOrder")]
pub struct Discard {
    /// Log index of the order.
    pub index: u64,
    /// The files to discard.
    pub what: Discarded,
}

/// The time whose files a failover left behind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FileGap {
    /// Name of the cluster that has them.
    pub cluster: ClusterName,
    /// No file from before this time is missing, in milliseconds since 1970. `null` if any file may
    /// be missing.
    pub since: Option<Millis>,
    /// Time of the failover.
    pub until: Millis,
}

/// A Secret that an agent has sealed for the standby.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CopiedSecret {
    /// Name of the cluster from which it was copied.
    pub from: ClusterName,
    /// End of the certificate in its key `tls.crt`, in milliseconds since 1970. `null` if it has
    /// none.
    pub certificate_ends: Option<Millis>,
}

/// An agent's measurement of all volumes of a workload in its cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FilesReport {
    /// The round that the agent had read before it measured.
    pub round: u64,
    /// The volumes have every file from before this time. `null` if one has no complete copy.
    pub complete_until: Option<Millis>,
    /// Whether that time is within `rpo`.
    pub is_current: bool,
    /// The reason why it is not.
    pub trouble: Option<FileTrouble>,
    /// Whether each volume has had a complete pass that began in this round, for a planned move.
    pub has_final_pass: bool,
    /// Number of kept files.
    pub kept: u64,
    /// Log index of the last order to discard that was carried out. 0 if there was none.
    pub discarded: u64,
}

/// An agent's report about the files or Secrets in its cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum DataReport {
    /// Other sites reach the files of a claim at this address, while the cluster is the source.
    Reachable {
        /// Name of the claim.
        claim: String,
        /// The address.
        address: Address,
    },
    /// A measurement of the volumes.
    Files(FilesReport),
    /// The application has stopped for a planned move, so its files no longer change.
    Stopped {
        /// Epoch of the copy.
        epoch: u64,
    },
    /// A Secret of the source, sealed for its own site and for that of the standby.
    Secret {
        /// Epoch of the copy.
        epoch: u64,
        /// Name of the Secret, or `configmap/NAME` for a ConfigMap.
        name: String,
        /// The sealed Secret.
        sealed: Sealed,
        /// Whether the last revision has the same values.
        same_values: bool,
        /// End of its certificate, in milliseconds since 1970. `null` if it has none.
        certificate_ends: Option<Millis>,
    },
    /// A Secret of the source has become too large for the log, so its copy is outdated.
    SecretTooLarge {
        /// Epoch of the copy.
        epoch: u64,
        /// Name of the Secret, or `configmap/NAME` for a ConfigMap.
        name: String,
    },
    /// The source has offered its last snapshots, or has failed to. Needs log format 8.
    Snapshots {
        /// Epoch of the copy.
        epoch: u64,
        /// The reason for a failure.
        trouble: Option<FileTrouble>,
    },
    /// The standby has stopped all copying from an excluded or suspended site, also that of the
    /// database. Needs log format 9.
    CutOff {
        /// Time after which nothing has arrived, in milliseconds since 1970.
        at: Millis,
    },
}
