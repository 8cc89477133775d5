//! How a workload's data is protected from a copy at a site that is not trusted.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::phrase::{self, Phrase, ToPhrase};
use verbund_model::resource::{FenceLevel, Mode};

/// The protection of a workload's data from a copy that an excluded site may still run.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Protection {
    /// No protection is needed, because several copies may run.
    Parallel,
    /// The data store rejects older epochs, even from a hostile site.
    Data,
    /// Only the end of the lease protects the data. A new copy starts after it, but anybody who
    /// controls the old node can bypass the guard.
    Time,
    /// There is no technical protection. A new copy starts only after a coordinator confirms that
    /// the old one has stopped.
    Confirmation,
}

impl Protection {
    /// Returns the protection of workloads with this mode.
    #[must_use]
    pub const fn of(mode: &Mode) -> Self {
        match mode {
            Mode::Parallel { .. } => Self::Parallel,
            Mode::Exclusive { fence: FenceLevel::Data } => Self::Data,
            Mode::Exclusive { fence: FenceLevel::Guard } => Self::Time,
            Mode::Exclusive { fence: FenceLevel::Agent } => Self::Confirmation,
        }
    }
}

/// The words of reports.
impl ToPhrase for Protection {
    fn to_phrase(&self) -> Phrase {
        match self {
            Self::Parallel => phrase::protected_in_parallel(),
            Self::Data => phrase::protected_by_data(),
            Self::Time => phrase::protected_by_time(),
            Self::Confirmation => phrase::protected_by_confirmation(),
        }
    }
}
