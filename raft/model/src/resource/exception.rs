//! Exceptions from rules.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{EvidenceSubject, Millis};
use crate::id::{ExceptionName, KeyId, NameError, WorkloadName};

/// An exception from a rule for a workload, a cluster or a site. It has a reason and an end, and two
/// coordinators must approve it (Rahmenwerk 2.2).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Exception {
    /// Name of the exception.
    pub name: ExceptionName,
    /// The rule, such as `georedundancy`.
    pub rule: String,
    /// Name of the workload, or `cluster/NAME`, or `site/NAME`.
    #[serde(rename = "workload")]
    pub subject: ExceptionSubject,
    /// Reason for the exception.
    pub reason: String,
    /// End of the exception.
    pub until: Millis,
    /// Ids of the keys of the coordinators who approved it. The exception takes effect with the
    /// second approval.
    pub approvals: BTreeSet<KeyId>,
}

/// The name of a workload, or `cluster/NAME`, or `site/NAME`.
// It is stored as this text, so that exceptions of earlier releases can be read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(extend("pattern" = "^(cluster/|site/)?[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$"))]
pub enum ExceptionSubject {
    Workload(WorkloadName),
    Place(EvidenceSubject),
}

impl ExceptionSubject {
    #[must_use]
    pub const fn workload(&self) -> Option<&WorkloadName> {
        match self {
            Self::Workload(workload) => Some(workload),
            Self::Place(_) => None,
        }
    }
}

impl FromStr for ExceptionSubject {
    type Err = NameError;

    fn from_str(text: &str) -> Result<Self, NameError> {
        Ok(match text.split_once('/') {
            Some(("cluster", name)) => Self::Place(EvidenceSubject::Cluster(name.parse()?)),
            Some(("site", name)) => Self::Place(EvidenceSubject::Site(name.parse()?)),
            _ => Self::Workload(text.parse()?),
        })
    }
}

impl TryFrom<String> for ExceptionSubject {
    type Error = NameError;

    fn try_from(text: String) -> Result<Self, NameError> {
        text.parse()
    }
}

impl From<ExceptionSubject> for String {
    fn from(subject: ExceptionSubject) -> Self {
        subject.to_string()
    }
}

impl fmt::Display for ExceptionSubject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Workload(workload) => workload.fmt(f),
            Self::Place(place) => place.fmt(f),
        }
    }
}
