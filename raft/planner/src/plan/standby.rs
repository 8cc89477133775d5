//! Plans the standby: a place with reserved capacity, far enough away.

use verbund_model::ClusterName;
use verbund_model::resource::CopyRole;

use super::draft::Draft;
use crate::report::{Lack, Refused};

/// Plans the standby beside the active copies. The target of a request that is not a move is the
/// place that a person has chosen for it.
pub(super) fn place(draft: &mut Draft<'_, '_>) -> Result<(), Refused> {
    let active = draft.of_role(CopyRole::Active);
    if let Some(chosen) = draft.request.target.clone().filter(|_| !draft.is_asked()) {
        choose(draft, chosen, &active)?;
    } else if active.is_empty() {
        hold(draft);
    } else {
        keep_or_seek(draft, &active);
    }
    Ok(())
}

/// Replaces the standby by one at the cluster that a person has chosen.
fn choose(
    draft: &mut Draft<'_, '_>,
    cluster: ClusterName,
    active: &[ClusterName],
) -> Result<(), Refused> {
    if active.is_empty() || draft.placement.waiting.is_some() {
        return Err(Refused::NotActive);
    }
    if draft.demand.standby.is_none() {
        return Err(Refused::NoStandby);
    }
    if draft.copy(&cluster).is_some_and(|copy| copy.role != CopyRole::Standby) {
        return Err(Refused::AlreadyThere { cluster });
    }
    match draft.workspace.reasons(&draft.seek(CopyRole::Standby, active, &[]), &cluster) {
        None => return Err(Refused::UnknownCluster { cluster }),
        Some(reasons) if !reasons.is_empty() => return Err(Refused::Unfit { cluster, reasons }),
        Some(_) => {}
    }

    for standby in draft.of_role(CopyRole::Standby).iter().filter(|other| **other != cluster) {
        draft.drop_copy(standby);
    }
    draft.reserve(&cluster, active);
    Ok(())
}

fn keep_or_seek(draft: &mut Draft<'_, '_>, active: &[ClusterName]) {
    let mut kept = None;
    for standby in draft.of_role(CopyRole::Standby) {
        if kept.is_none() && draft.demand.standby.is_some() && stays(draft, &standby, active) {
            kept = Some(standby);
        } else {
            draft.drop_copy(&standby);
        }
    }
    if draft.demand.standby.is_none() || kept.is_some() {
        return;
    }

    let held: Vec<ClusterName> =
        draft.placement.copies.iter().map(|copy| copy.cluster.clone()).collect();
    let best = |avoid: &[ClusterName]| {
        draft.workspace.best(&draft.seek(CopyRole::Standby, active, avoid)).map(|(place, _)| place)
    };
    let apart =
        same_administrators(draft, active).and_then(|same| best(&[&held[..], &same].concat()));

    match apart.or_else(|| best(&held)) {
        Some(place) => draft.reserve(place, active),
        None => draft.lack(Lack::Standby),
    }
}

/// Returns the clusters of the organisation that runs the active copy of a workload with `data`.
/// One intruder would reach both copies there, and one exclusion would take both away.
fn same_administrators(draft: &Draft<'_, '_>, active: &[ClusterName]) -> Option<Vec<ClusterName>> {
    let inventory = draft.workspace.inventory;
    let site = draft.site_of(active.first()?)?;

    (inventory.suspects_data && draft.demand.data_wait.is_some())
        .then(|| inventory.clusters_under_one_roof(site))
}

/// Keeps standbys while there is no active copy, because the workload will continue at one of them:
/// the requested place, and one more if a standby is demanded. Frees those that may never run it.
fn hold(draft: &mut Draft<'_, '_>) {
    let target = draft.placement.target.clone();
    let mut standbys = draft.of_role(CopyRole::Standby);
    standbys.sort_by_key(|standby| {
        (Some(standby) != target.as_ref(), draft.unfit(standby, &[]).is_some())
    });
    let mut room = 1 + usize::from(draft.demand.standby.is_some());
    for standby in &standbys {
        if room == 0 || draft.must_leave(standby) {
            draft.drop_copy(standby);
        } else {
            room -= 1;
        }
    }
    if draft.demand.standby.is_some() && draft.at(CopyRole::Standby).next().is_none() {
        draft.lack(Lack::Standby);
    }
}

/// Returns true if a standby is still valid. Temporary reasons do not matter, except that its site
/// is lost. Beside a suspect source, it stays if it may, because no other standby could copy.
fn stays(draft: &Draft<'_, '_>, standby: &ClusterName, active: &[ClusterName]) -> bool {
    if draft.suspect_source().is_some() {
        return !draft.must_leave(standby);
    }

    let seek = draft.seek(CopyRole::Standby, active, &[]);
    let reasons = draft.workspace.reasons(&seek, standby);
    let breaks = |reason: &crate::Reason| !reason.rule().is_momentary();
    !draft.is_lost(standby) && reasons.is_some_and(|reasons| !reasons.iter().any(breaks))
}
