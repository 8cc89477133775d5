//! What agents have measured about a workload's database, besides the state of its replication
//! (architecture/data.md).

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Millis;
use crate::id::{ClusterName, WorkloadName};

/// How far the standby's database is behind the primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ReplicaLag")]
pub enum Lag {
    /// It keeps up, within a few seconds.
    Small,
    /// It has every row that was acknowledged before this time, in milliseconds since 1970. It may
    /// lack later ones.
    Since(Millis),
    /// It does not keep up, and its agent does not know since when.
    Unknown,
}

/// The end of a database's write-ahead log (WAL).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct WalEnd {
    /// Major version of PostgreSQL. An upgrade begins a new WAL.
    pub major: u32,
    /// Timeline of PostgreSQL. Each promotion begins a new one.
    pub timeline: u32,
    /// Position in bytes.
    pub position: u64,
}

impl WalEnd {
    /// Returns true if the WAL that ends here contains all of another one. After a promotion that
    /// is unknown, because the promoted instance may have lacked some of it.
    #[must_use]
    pub const fn contains(&self, other: &Self) -> bool {
        self.major == other.major
            && self.timeline == other.timeline
            && self.position >= other.position
    }
}

/// A standby's database that can never catch up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "StuckReplica")]
pub struct Stuck {
    /// End of its WAL.
    pub end: WalEnd,
    /// Whether the primary is proven to have each of its rows. `null` until the primary's agent has
    /// compared them.
    pub contained: Option<bool>,
    /// Number of such proofs since the standby last received rows.
    pub proofs: u32,
}

impl Stuck {
    /// The most copies in a row that an agent makes by itself. A busy primary can outrun each of
    /// them.
    pub const MAX_COPIES: u32 = 2;
}

/// The measurements of a workload's database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DatabaseCheckDocument")]
pub struct DatabaseCheck {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Lineage of the replication during which the standby was measured.
    pub lineage: u64,
    /// Name of the standby's cluster. `null` if the workload has no standby.
    pub standby: Option<ClusterName>,
    /// How far the standby is behind. `null` if its agent has not reported that.
    pub lag: Option<Lag>,
    /// The standby's database, if it can never catch up. Otherwise `null`.
    pub stuck: Option<Stuck>,
    /// Whether the standby received rows until the primary began a major upgrade, and has not
    /// received any since.
    pub upgrading: bool,
    /// Whether a setting lets commits return before the standby has them.
    pub skips_standby: bool,
    /// Whether the primary keeps another amount of WAL than the default of `CloudNativePG`.
    pub has_own_wal_size: bool,
}

/// A measurement that an agent reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DatabaseMeasurement")]
pub enum Measurement {
    /// The standby keeps up again, or no longer does.
    Lag {
        /// The lineage that the agent has seen in the log.
        lineage: u64,
        /// How far the standby is behind.
        lag: Lag,
    },
    /// The standby's database can never catch up.
    Stuck {
        /// The round that the agent has seen in the log.
        round: u64,
        /// End of its WAL.
        end: WalEnd,
    },
    /// The primary's answer, from a sample that began after its agent read that the standby is
    /// stuck.
    Compared {
        /// The round that the agent has seen in the log.
        round: u64,
        /// End of the standby's WAL, as in the log.
        standby: WalEnd,
        /// End of the primary's WAL.
        primary: WalEnd,
    },
    /// The primary needs a major upgrade, and its standby still receives rows. This detaches the
    /// standby.
    Upgrading {
        /// The round in which the agent saw the standby.
        round: u64,
    },
    /// The settings of the primary.
    Settings {
        /// Whether one of them lets commits return before the standby has them.
        skips_standby: bool,
        /// Whether it keeps another amount of WAL than the default of `CloudNativePG`.
        has_own_wal_size: bool,
    },
}
