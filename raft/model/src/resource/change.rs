//! Changes, under which workloads move and get new versions.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::id::{OrgName, TicketName, WorkloadName};

/// The kind of a change (Rahmenwerk, Appendix).
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeKind {
    /// The change was approved beforehand, and can be repeated.
    Standard,
    /// The change was approved for this one time.
    Normal,
    /// The change was made at once, and is reviewed afterwards.
    Emergency,
}

/// What a standard change allows without a further approval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Coverage {
    /// The workload's automatic moves.
    #[default]
    Failovers,
    /// New versions of the workload and its secrets, from a job that has signed in.
    Releases,
}

impl Coverage {
    #[must_use]
    pub const fn is_default(&self) -> bool {
        matches!(self, Self::Failovers)
    }
}

/// A change. Every move of a workload needs one (Rahmenwerk 5.3.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ChangeTicket")]
pub struct ChangeTicket {
    /// Name of the change.
    pub name: TicketName,
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the organisation that runs the workload.
    pub organisation: OrgName,
    /// Kind of the change.
    pub kind: ChangeKind,
    /// What an open standard change allows (default: `failovers`).
    #[serde(default, skip_serializing_if = "Coverage::is_default")]
    pub covers: Coverage,
    /// Description of the change.
    pub description: String,
    /// Whether the change is closed.
    pub closed: bool,
    /// Result of the review when the change was closed. Empty if there is none. Emergency changes
    /// can only be closed with a review.
    #[serde(default)]
    pub review: String,
}

/// The binary form cannot get a further field, so `covers` is a further variant of the kind.
#[derive(Serialize, Deserialize)]
enum StoredKind {
    Standard,
    Normal,
    Emergency,
    Releases,
}

type Stored = (TicketName, WorkloadName, OrgName, StoredKind, String, bool, String);

impl Serialize for ChangeTicket {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
        }

        let Self { name, workload, organisation, kind, covers, description, closed, review } = self;
        let kind = match (kind, covers) {
            (ChangeKind::Standard, Coverage::Failovers) => StoredKind::Standard,
            (ChangeKind::Standard, Coverage::Releases) => StoredKind::Releases,
            (ChangeKind::Normal, _) => StoredKind::Normal,
            (ChangeKind::Emergency, _) => StoredKind::Emergency,
        };
        (name, workload, organisation, kind, description, closed, review).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for ChangeTicket {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            return Self::deserialize(deserializer);
        }

        let (name, workload, organisation, kind, description, closed, review) =
            Stored::deserialize(deserializer)?;
        let (kind, covers) = match kind {
            StoredKind::Standard => (ChangeKind::Standard, Coverage::Failovers),
            StoredKind::Releases => (ChangeKind::Standard, Coverage::Releases),
            StoredKind::Normal => (ChangeKind::Normal, Coverage::Failovers),
            StoredKind::Emergency => (ChangeKind::Emergency, Coverage::Failovers),
        };
        Ok(Self { name, workload, organisation, kind, covers, description, closed, review })
    }
}
