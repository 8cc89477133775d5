//! The information about a workload that its namespace records. It is enough to fence the workload
//! when the desired state is unknown.

use serde_json::Value;
use verbund_model::resource::{FenceLevel, Millis, Mode};
use verbund_model::{FederationId, OrgName};

use crate::desired::DesiredCopy;
use crate::names;
use crate::pod_security::Level;

/// The federation in which an agent has registered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Membership {
    pub federation: FederationId,
    pub generation: u32,
}

/// The owner of a namespace that has the name of a copy's workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// The copy's own organisation.
    Copy,
    OtherOrganisation,
    OtherFederation,
}

/// The labels and annotations that an agent writes to a namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    pub workload: String,
    pub organisation: String,
    /// The id of the federation. Empty if an agent of release 0.4 or earlier wrote the namespace.
    // STORED: namespace_without_a_federation_follows_only_a_handover
    pub federation: String,
    /// The federation generation in which the log last confirmed the organisation.
    pub federation_generation: u64,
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
    pub pod_security: Level,
    /// True while no pod may start, except replicas at a standby.
    pub fenced: bool,
    /// True if replicas may start although the namespace is fenced.
    pub standby: bool,
    /// True if the workload was deleted, or a recovery has lost it. Another organisation may then
    /// have its name.
    pub orphan: bool,
    /// The time since which this standby is cut off from its source, or 0.
    pub cut_off: Millis,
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
            federation: String::new(),
            federation_generation: 0,
            epoch: copy.epoch,
            stopped: 0,
            generation: copy.generation,
            fence: fence.to_owned(),
            stop_budget: copy.stop_budget,
            pod_security: copy.pod_security,
            fenced: false,
            standby: false,
            orphan: false,
            cut_off: 0,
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
            federation: text("annotations", names::FEDERATION),
            federation_generation: number(names::FEDERATION_GENERATION),
            epoch: number(names::EPOCH),
            stopped: number(names::STOPPED_EPOCH),
            generation: number(names::GENERATION),
            fence: text("labels", names::FENCE),
            stop_budget: u32::try_from(number(names::STOP_BUDGET)).unwrap_or(u32::MAX),
            pod_security: Level::named(metadata["labels"][names::ENFORCED_LEVEL].as_str()),
            fenced: metadata["labels"][names::FENCED] == "true",
            standby: metadata["labels"][names::STANDBY] == "true",
            orphan: metadata["annotations"][names::ORPHAN] == "true",
            cut_off: number(names::CUT_OFF),
            images: text("annotations", names::IMAGES),
            mirror: text("annotations", names::MIRROR),
        }
    }

    /// Records the federation whose log has confirmed these facts.
    pub(crate) fn within(self, membership: Option<Membership>) -> Self {
        let Some(Membership { federation, generation }) = membership else { return self };
        Self {
            federation: federation.to_string(),
            federation_generation: generation.into(),
            ..self
        }
    }

    /// Returns whose namespace this is. Within one federation generation, the organisation of a
    /// workload changes only by a handover, which includes the data.
    #[must_use]
    pub fn owner(&self, copy: &DesiredCopy, membership: Option<Membership>) -> Owner {
        let present = self.clone().within(membership);
        if !self.federation.is_empty() && self.federation != present.federation {
            return Owner::OtherFederation;
        }

        // An earlier release may have handed the workload over, and recorded no federation.
        // STORED: namespace_without_a_federation_follows_only_a_handover
        let is_own = |organisation: &OrgName| self.organisation == organisation.as_str();
        let was_excluded = self.federation.is_empty() && copy.excluded.iter().any(is_own);
        let is_handed_over = !self.orphan && (*self == present || was_excluded);

        if is_own(&copy.organisation) || is_handed_over {
            Owner::Copy
        } else {
            Owner::OtherOrganisation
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
