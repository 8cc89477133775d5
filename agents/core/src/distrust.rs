//! The sites with which a copy must exchange no data, and the secrets that excluded members know (I7).

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::resource::Data;
use verbund_model::{ClusterName, SecretName};

/// What exclusions and suspensions mean for one copy. It includes exclusions that the site's daemon
/// enforces, and that the log has not recorded yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Distrust {
    /// The excluded or suspended clusters that have a database of the workload.
    pub clusters: BTreeSet<ClusterName>,
    /// The excluded ones among `clusters`.
    pub excluded: BTreeSet<ClusterName>,
    /// The cluster whose data counts, if it is excluded or suspended.
    pub source: Option<ClusterName>,
    pub has_excluded_standby: bool,
    /// The workload's sealed secrets whose values an excluded member may know.
    pub exposed: BTreeSet<SecretName>,
    /// Those among `exposed` that have changed since. Their owner has not confirmed that all values
    /// are new.
    pub changed: BTreeSet<SecretName>,
    /// True if the log waits for the time at which this standby stopped copying.
    pub awaits_cut_off: bool,
    /// The log index since which this primary's database counts as closed to other sites.
    pub closed_since: Option<u64>,
}

impl Distrust {
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns true if an excluded site knows the key with which senders offer files.
    #[must_use]
    pub fn exposes_files(&self) -> bool {
        has_copy_of(&self.exposed, Data::FILES_KEY)
    }

    /// Returns true if one of the two copies that exchange data is at a distrusted site.
    #[must_use]
    pub const fn separates_copies(&self) -> bool {
        self.source.is_some() || self.has_excluded_standby
    }
}

/// Returns true if one of these sealed secrets is the copy of a Secret.
pub(crate) fn has_copy_of(sealed: &BTreeSet<SecretName>, secret: &str) -> bool {
    !sealed.is_empty() && Data::sealed_name(secret).is_some_and(|name| sealed.contains(&name))
}
