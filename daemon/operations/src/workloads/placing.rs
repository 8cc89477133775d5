//! Describes placements: the role and the state of each copy.

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_machine::planner::Protection;
use verbund_model::local::Weekday;
use verbund_model::resource::{
    CopyPhase, CopyRole, Freeze, Maintenance, PlacedCopy, Placement, Waiting, Window, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use crate::workloads::silence::Silences;
use crate::workloads::{bundle, silence};

#[derive(Debug)]
pub struct PlacedWorkload {
    pub workload: Workload,
    /// `None` if the workload has never run.
    pub placement: Option<Placement>,
}

impl PlacedWorkload {
    /// Reads a workload and its placement. Fails if the workload does not exist.
    pub async fn read(client: &Client, name: &WorkloadName) -> Result<Self, Failure> {
        Ok(Self {
            workload: workload(client, name).await?,
            placement: placement(client, name).await?,
        })
    }

    /// Like [`Self::read`], with the manifests of its bundle if that can be opened.
    pub async fn read_opened(client: &Client, name: &WorkloadName) -> Result<Self, Failure> {
        let Self { workload, placement } = Self::read(client, name).await?;
        Ok(Self { workload: bundle::open_if_possible(client, workload).await, placement })
    }

    pub fn active_copies(&self) -> impl Iterator<Item = &PlacedCopy> {
        self.placement
            .iter()
            .flat_map(|placement| &placement.copies)
            .filter(|copy| copy.role == CopyRole::Active)
    }
}

/// Returns the placement of a workload, or `None` if it has never run.
pub async fn placement(client: &Client, name: &WorkloadName) -> Result<Option<Placement>, Failure> {
    client
        .get(Kind::Placement, name.as_str())
        .await?
        .map(|read| from_resource(&read.value))
        .transpose()
}

/// Returns a workload. Fails if it does not exist.
pub async fn workload(client: &Client, name: &WorkloadName) -> Result<Workload, Failure> {
    match client.get(Kind::Workload, name.as_str()).await? {
        Some(read) => from_resource(&read.value),
        None => Err(crate::resource::none(Kind::Workload, name.as_str())),
    }
}

/// Describes the role of a copy.
#[must_use]
pub fn role(role: CopyRole) -> String {
    match role {
        CopyRole::Active => t!("copy-active"),
        CopyRole::Standby => t!("copy-standby"),
        CopyRole::Stopping => t!("copy-stopping"),
    }
}

/// Describes the phase of a copy.
#[must_use]
pub fn phase(phase: &CopyPhase) -> String {
    match phase {
        CopyPhase::Pending => t!("phase-pending"),
        CopyPhase::Starting { reason } => t!("phase-starting", reason = reason.as_str()),
        CopyPhase::Ready => t!("phase-ready"),
        CopyPhase::Failed { reason } => t!("phase-failed", reason = reason.as_str()),
    }
}

/// Describes the state of a copy. One that is being stopped counts as running until somebody
/// confirms that it has stopped, whatever its agent reported before. The state of any other copy on
/// a cluster that does not answer is unknown.
#[must_use]
pub fn state(copy: &PlacedCopy, silences: &Silences) -> String {
    match (copy.role, silences.of_cluster(&copy.cluster)) {
        (CopyRole::Stopping, _) => t!("copy-unconfirmed"),
        (_, Some(silence)) => t!("copy-unknown", why = silence::text(silence)),
        (_, None) if silences.lacks_lease(copy) => t!("copy-no-lease"),
        (_, None) => phase(&copy.phase),
    }
}

/// Returns true if a workload's only copy is stopping, and no cluster fits for the next one.
#[must_use]
pub fn stops_without_successor(placement: &Placement) -> bool {
    // The planner reserves the next place before it waits for the old copy.
    matches!(placement.waiting, Some(Waiting::Fence { .. })) && placement.copies.len() == 1
}

/// Describes what a workload would wait for after a plan.
#[must_use]
pub fn planned_waiting(placement: &Placement) -> Option<String> {
    if stops_without_successor(placement) {
        return Some(t!("plan-stops", workload = placement.workload.as_str()));
    }
    placement.waiting.as_ref().map(waiting)
}

/// Describes what a workload waits for.
#[must_use]
pub fn waiting(waiting: &Waiting) -> String {
    match waiting {
        Waiting::NotPlaceable => t!("waiting-not-placeable"),
        Waiting::Fence { cluster } => t!("waiting-fence", cluster = cluster.to_string()),
        Waiting::Person => t!("waiting-person"),
        Waiting::Files => t!("waiting-files"),
        Waiting::Turn => t!("waiting-turn"),
        Waiting::Window => t!("waiting-window"),
        Waiting::Return { until } => t!("waiting-return", until = verbund_texts::local(*until)),
    }
}

/// Like [`waiting`], and says whether an old copy needs a confirmation.
#[must_use]
pub fn waiting_with(waits: &Waiting, protection: Protection) -> String {
    match (waits, awaited_lease(waits, protection)) {
        (_, Some(cluster)) => t!("waiting-lease", cluster = cluster.as_str()),
        (Waiting::Fence { cluster }, None) => {
            t!("waiting-confirmation", cluster = cluster.as_str())
        }
        _ => waiting(waits),
    }
}

/// Returns the cluster of the old copy, if the end of its lease is enough for the next one.
#[must_use]
pub fn awaited_lease(waits: &Waiting, protection: Protection) -> Option<&ClusterName> {
    let Waiting::Fence { cluster } = waits else { return None };
    matches!(protection, Protection::Data | Protection::Time).then_some(cluster)
}

/// Describes when something may be moved as planned, with a row for each window and each freeze.
/// Empty if that is always.
#[must_use]
pub fn maintenance(maintenance: &Maintenance) -> Vec<String> {
    let window = |window: &Window| {
        let day = |day: &Weekday| match day {
            Weekday::Mon => t!("weekday-mon"),
            Weekday::Tue => t!("weekday-tue"),
            Weekday::Wed => t!("weekday-wed"),
            Weekday::Thu => t!("weekday-thu"),
            Weekday::Fri => t!("weekday-fri"),
            Weekday::Sat => t!("weekday-sat"),
            Weekday::Sun => t!("weekday-sun"),
        };
        let days: Vec<String> = window.days.iter().map(day).collect();
        t!(
            "maintenance-window",
            days = days.join(", "),
            from = window.from.to_string(),
            to = window.to.to_string()
        )
    };

    let freeze = |freeze: &Freeze| {
        let (from, to) = (freeze.from.to_string(), freeze.to.to_string());
        t!("maintenance-freeze", from = from, to = to, reason = freeze.reason.as_str())
    };

    maintenance.windows.iter().map(window).chain(maintenance.freezes.iter().map(freeze)).collect()
}

/// Describes the copies in one line.
#[must_use]
pub fn line(placement: &Placement, silences: &Silences) -> String {
    told(&placement.copies, placement.waiting.as_ref(), silences)
}

/// Describes copies, and what the workload waits for, in one line.
#[must_use]
pub fn told(copies: &[PlacedCopy], waits: Option<&Waiting>, silences: &Silences) -> String {
    let copy = |copy: &PlacedCopy| {
        let (role, cluster) = (role(copy.role), copy.cluster.to_string());
        match copy.role {
            CopyRole::Standby => t!("copy-line-standby", role = role, cluster = cluster),
            _ => t!(
                "copy-line",
                role = role,
                cluster = cluster,
                epoch = copy.epoch,
                phase = state(copy, silences)
            ),
        }
    };
    let mut parts: Vec<String> = copies.iter().map(copy).collect();
    parts.extend(waits.map(waiting));
    if parts.is_empty() { t!("copy-none") } else { parts.join("; ") }
}
