//! The state of each workload in a few words, for lists and counts.

use std::sync::Arc;

use verbund_api::silence::Silence;
use verbund_client::failure::Failure;
use verbund_model::resource::{CopyPhase, CopyRole, PlacedCopy, Placement, Waiting, Workload};
use verbund_model::view::Kind;
use verbund_operations::status::standby_gaps;
use verbund_operations::workloads::silence::Silences;
use verbund_operations::workloads::{placing, silence};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Cell, Tone};
use crate::parts::shop::Shop;
use crate::parts::sites::silences;

/// The states of workloads, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    Down,
    /// No cluster with an active copy answers.
    Unknown,
    /// It starts, moves, or lacks a copy.
    Waits,
    /// It runs, but its standby is missing or has a gap.
    NoStandby,
    Ready,
}

impl Health {
    /// All states, each with its name in addresses.
    pub const ALL: [(Self, &str); 5] = [
        (Self::Down, "down"),
        (Self::Unknown, "unknown"),
        (Self::Waits, "waits"),
        (Self::NoStandby, "no-standby"),
        (Self::Ready, "ready"),
    ];

    pub fn text(self) -> String {
        match self {
            Self::Down => t!("page-health-down"),
            Self::Unknown => t!("page-health-unknown"),
            Self::Waits => t!("page-health-waits"),
            Self::NoStandby => t!("page-health-no-standby"),
            Self::Ready => t!("page-health-ready"),
        }
    }

    pub const fn tone(self) -> Tone {
        match self {
            Self::Down | Self::Unknown => Tone::Bad,
            Self::Waits | Self::NoStandby => Tone::Warning,
            Self::Ready => Tone::Good,
        }
    }
}

/// A workload with its state.
pub struct Assessed {
    pub workload: Arc<Workload>,
    pub placement: Option<Arc<Placement>>,
    pub health: Health,
    /// The cause of the state. `None` if its name says enough.
    pub detail: Option<String>,
}

/// Returns the workloads that the user sees, the worst first.
pub async fn all(ui: &WebUi) -> Result<Vec<Assessed>, Failure> {
    let (shop, mut all) = (Shop::of(ui), ui.live.typed::<Workload>(Kind::Workload));
    all.retain(|one| shop.shows_workload(one));
    assess(ui, all, &ui.live.typed(Kind::Placement)).await
}

pub async fn one(ui: &WebUi, workload: &Arc<Workload>) -> Result<Assessed, Failure> {
    let placement = Vec::from_iter(ui.live.one_typed(Kind::Placement, workload.name.as_str()));
    assess(ui, vec![Arc::clone(workload)], &placement).await?.pop().ok_or_else(crate::pages::gone)
}

async fn assess(
    ui: &WebUi,
    all: Vec<Arc<Workload>>,
    placements: &[Arc<Placement>],
) -> Result<Vec<Assessed>, Failure> {
    let gaps =
        standby_gaps(&ui.live, placements, ui.live.typed(Kind::Cluster), silences(ui)).await?;
    let silences = silences(ui);
    let assess = |workload: Arc<Workload>| {
        let placement = ui.live.one_typed::<Placement>(Kind::Placement, workload.name.as_str());
        let (health, detail) = match (of(placement.as_deref(), &silences), gaps.get(&workload.name))
        {
            ((Health::Ready, _), Some(gap)) => (Health::NoStandby, Some(gap.text())),
            (state, _) => state,
        };
        Assessed { workload, placement, health, detail }
    };
    let mut all: Vec<Assessed> = all.into_iter().map(assess).collect();
    all.sort_by_key(|one| one.health);
    Ok(all)
}

/// Returns a link for each state that occurs, with its number of workloads. `address` must end so
/// that a field can follow.
pub fn counts(all: &[Assessed], address: &str) -> Vec<Cell> {
    let link = |(health, name): (Health, &str)| {
        let count = all.iter().filter(|one| one.health == health).count();
        let text = format!("{count} {}", health.text());
        (count > 0).then(|| Cell::marked(health.tone(), text).to(format!("{address}state={name}")))
    };
    Health::ALL.into_iter().filter_map(link).collect()
}

/// Returns the state of a workload without regard to its standby, and the cause.
pub fn of(placement: Option<&Placement>, silences: &Silences) -> (Health, Option<String>) {
    let Some(placement) = placement else { return (Health::Waits, Some(t!("copy-none"))) };

    let active = || placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
    let is_silent = |copy: &PlacedCopy| silences.of_cluster(&copy.cluster).is_some();
    let state = |copy: &PlacedCopy| Some(placing::state(copy, silences));
    let waiting = placement
        .waiting
        .as_ref()
        .filter(|waiting| **waiting != Waiting::Window)
        .map(placing::waiting);

    let Some(first) = active().next() else {
        return (Health::Down, waiting.or_else(|| Some(t!("copy-none"))));
    };
    if active().all(is_silent) {
        let is_lost = matches!(silences.of_cluster(&first.cluster), Some(Silence::Lost { .. }));
        let why = silences.of_cluster(&first.cluster).map(silence::text);
        return (if is_lost { Health::Down } else { Health::Unknown }, why);
    }
    if active()
        .all(|copy| matches!(copy.phase, CopyPhase::Failed { .. }) || silences.lacks_lease(copy))
    {
        return (Health::Down, state(first));
    }

    let detail = waiting.or_else(|| {
        active().find(|copy| is_silent(copy) || copy.phase != CopyPhase::Ready).and_then(state)
    });
    (if detail.is_some() { Health::Waits } else { Health::Ready }, detail)
}
