//! The information about a workload that its namespace records. It is enough to fence the workload
//! when the desired state is unknown.

use serde_json::Value;
use verbund_model::resource::{FenceLevel, Mode};

use crate::desired::DesiredCopy;
use crate::names;

/// The labels and annotations that an agent writes to a namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    pub workload: String,
    pub organisation: String,
    /// The last epoch that was activated here. It never decreases.
    pub epoch: u64,
    /// The last epoch with a receipt that it has stopped, or 0 if there is none.
    pub stopped: u64,
    /// The lease generation, or 0 for a parallel workload.
    pub generation: u64,
    /// `parallel`, or the fence level.
    pub fence: String,
    /// The time that containers have to stop, in milliseconds.
    pub stop_budget: u32,
    /// True while no pod may start, except replicas at a standby.
    pub fenced: bool,
    /// True if replicas may start although the namespace is fenced.
    pub standby: bool,
    /// True if a recovery has lost the workload. The log then does not keep its name for its
    /// organisation.
    pub orphan: bool,
    /// The start commands of images (see `images`). Empty if none are recorded.
    pub images: String,
    /// The references to copied images (see `mirror`). Empty if none are recorded.
    pub mirror: String,
}

impl Facts {
    /// Returns the facts for a copy that is neither fenced nor stopped.
    #[must_use]
    pub fn of(copy: &DesiredCopy) -> Self {
        let fence = match copy.mode {
            Mode::Parallel { .. } => "parallel",
            Mode::Exclusive { fence: FenceLevel::Data } => "data",
            Mode::Exclusive { fence: FenceLevel::Guard } => "guard",
            Mode::Exclusive { fence: FenceLevel::Agent } => "agent",
        };

        Self {
            workload: copy.workload.to_string(),
            organisation: copy.organisation.to_string(),
            epoch: copy.epoch,
            stopped: 0,
            generation: copy.generation,
            fence: fence.to_owned(),
            stop_budget: copy.stop_budget,
            fenced: false,
            standby: false,
            orphan: false,
            images: String::new(),
            mirror: String::new(),
        }
    }

    /// Reads the facts from a namespace. Values that cannot be parsed become the cautious default:
    /// 0, or `false` for `fenced`.
    #[must_use]
    pub fn read(namespace: &Value) -> Self {
        let metadata = &namespace["metadata"];
        let text =
            |field: &str, name: &str| metadata[field][name].as_str().unwrap_or_default().to_owned();
        let number = |name: &str| {
            metadata["annotations"][name].as_str().and_then(|n| n.parse().ok()).unwrap_or(0)
        };
        Self {
            workload: text("labels", names::WORKLOAD),
            organisation: text("annotations", names::ORGANISATION),
            epoch: number(names::EPOCH),
            stopped: number(names::STOPPED_EPOCH),
            generation: number(names::GENERATION),
            fence: text("labels", names::FENCE),
            stop_budget: u32::try_from(number(names::STOP_BUDGET)).unwrap_or(u32::MAX),
            fenced: metadata["labels"][names::FENCED] == "true",
            standby: metadata["labels"][names::STANDBY] == "true",
            orphan: metadata["annotations"][names::ORPHAN] == "true",
            images: text("annotations", names::IMAGES),
            mirror: text("annotations", names::MIRROR),
        }
    }

    /// Returns true if the admission policy of the cluster lets a pod start.
    #[must_use]
    pub const fn admits(&self, is_replica: bool) -> bool {
        !self.fenced || (self.standby && is_replica)
    }

    /// Returns true if two copies must never run at the same time.
    #[must_use]
    pub fn is_exclusive(&self) -> bool {
        self.fence != "parallel"
    }
}
