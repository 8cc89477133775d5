//! Repairs: directives that end a stall although the log accepts no writes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, Millis, Voucher};
use crate::id::SiteName;

/// A step that lets a majority of voters write again, without a recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Repair {
    /// Confirms that the clocks are right. Nodes accept a jump of their clocks, and a log whose
    /// time is ahead returns to them.
    SetTime {
        /// Time of the log when the directive was issued, in milliseconds since 1970.
        log_time: Millis,
    },
    /// Replaces roots that have expired.
    ReplaceRoots {
        /// The new roots, one for each site.
        roots: Vec<NewRoot>,
    },
    /// For a day, a starting voter waits only for a majority of the voters instead of all sites.
    WaiveWait {},
}

/// The successor of a site's expired trust anchor: its root, or its CA below an authority's PKI.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewRoot {
    /// Name of the site.
    pub site: SiteName,
    /// Certificate of the new anchor.
    pub certificate: Der,
    /// Confirmation by the expired anchor.
    pub voucher: Voucher,
}

impl Repair {
    /// Returns the latest time of the log that this repair sets back. It leaves an hour for entries
    /// that were not applied yet.
    #[must_use]
    pub const fn latest_time(&self) -> Option<Millis> {
        match self {
            Self::SetTime { log_time } => Some(log_time.saturating_add(60 * 60 * 1000)),
            Self::ReplaceRoots { .. } | Self::WaiveWait {} => None,
        }
    }

    #[must_use]
    pub fn roots(&self) -> &[NewRoot] {
        match self {
            Self::ReplaceRoots { roots } => roots,
            Self::SetTime { .. } | Self::WaiveWait {} => &[],
        }
    }
}
