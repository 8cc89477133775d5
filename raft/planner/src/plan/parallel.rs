//! Plans parallel workloads, which have several active copies, each at a site of its own.

use verbund_model::ClusterName;
use verbund_model::resource::{Cause, CopyPhase, CopyRole, Waiting};

use super::draft::Draft;
use crate::report::{Lack, Refused};

/// Plans the active copies.
pub(super) fn place(draft: &mut Draft<'_, '_>, wanted: usize) -> Result<(), Refused> {
    forget_removed(draft);
    let lost = !dead(draft).is_empty();
    stop_forbidden(draft);
    let has_left_claims = draft.has_left_claims();

    if draft.is_asked() {
        move_on_request(draft)?;
    } else {
        complete_relocation(draft);
    }

    let held =
        !draft.may_replace() && (draft.waited_for_person() || (lost && !draft.waited_for_place()));
    replace_and_fill(draft, wanted, held || has_left_claims);

    // Surplus copies stop before others move, because they need no other place.
    stop_surplus(draft, wanted);
    if draft.may_move() && draft.placement.target.is_none() {
        // A copy that leaves may make room for another one, so this repeats, at most once for each
        // copy.
        let mut rounds = wanted;
        while rounds > 0 && move_misplaced(draft) {
            rounds -= 1;
        }
    }
    Ok(())
}

/// Removes copies at removed clusters, where no agent can stop them, and at excluded sites, which
/// are not trusted.
///
/// Keeps copies at excluded sites that ran under a lease before the workload became parallel,
/// because it may become exclusive again.
fn forget_removed(draft: &mut Draft<'_, '_>) {
    let all: Vec<ClusterName> =
        draft.placement.copies.iter().map(|copy| copy.cluster.clone()).collect();
    for cluster in all {
        let unleased = || draft.copy(&cluster).is_some_and(|copy| copy.generation == 0);
        if draft.view(&cluster).is_none_or(|view| view.is_excluded() && unleased()) {
            draft.drop_copy(&cluster);
        }
    }
}

/// Stops copies that their place may no longer run.
fn stop_forbidden(draft: &mut Draft<'_, '_>) {
    for cluster in draft.of_role(CopyRole::Active) {
        if draft.must_leave(&cluster) {
            stop_lost(draft, &cluster);
        }
    }
}

/// Returns the active copies at sites that are not lost.
fn live(draft: &Draft<'_, '_>) -> Vec<ClusterName> {
    draft.at(CopyRole::Active).filter(|cluster| !draft.is_lost(cluster)).cloned().collect()
}

/// Returns the active copies at lost sites.
fn dead(draft: &Draft<'_, '_>) -> Vec<ClusterName> {
    draft.at(CopyRole::Active).filter(|cluster| draft.is_lost(cluster)).cloned().collect()
}

/// Moves a copy at a person's request. A relocation starts the new copy first, and stops the old
/// one when the new one is ready. A failover stops the old copy immediately.
fn move_on_request(draft: &mut Draft<'_, '_>) -> Result<(), Refused> {
    let cancelled = cancel_relocation(draft);
    let dead = dead(draft);
    let target = match draft.request.cause {
        Cause::Drill => {
            let standbys = draft.of_role(CopyRole::Standby);
            draft
                .request
                .target
                .clone()
                .or_else(|| standbys.first().cloned())
                .ok_or(Refused::NoStandby)?
        }
        Cause::Relocate => draft.request.target.clone().ok_or(Refused::NoTarget)?,
        Cause::Failback => {
            let home = draft.request.target.clone().or_else(|| draft.placement.home.clone());
            home.ok_or(Refused::NoHome)?
        }
        _ => match draft.request.target.clone() {
            Some(target) => target,
            // Lost copies are replaced later. Without a loss, the copy that is least ready leaves.
            None if !dead.is_empty() || live(draft).is_empty() => return Ok(()),
            None => {
                let others = others_than(draft, &leaving(draft, None));
                draft.find(&others, &draft.of_role(CopyRole::Active)).ok_or(Refused::NoPlace)?
            }
        },
    };

    if cancelled.as_ref() == Some(&target) {
        let reasons = draft.misfits(&target).unwrap_or_default();
        return if reasons.is_empty() {
            Ok(())
        } else {
            Err(Refused::Unfit { cluster: target, reasons })
        };
    }
    if draft.copy(&target).is_some_and(|copy| copy.role == CopyRole::Active) {
        return Err(Refused::AlreadyThere { cluster: target });
    }

    // A copy that a rule has stopped returns to its claims. No other copy leaves for it.
    let (local, live) = (draft.workspace.inventory.local_claims(&draft.demand.name), live(draft));
    if local.is_some_and(|all| all.contains(&target))
        && live.len() + dead.len() < draft.demand.copies()
    {
        draft.unfit(&target, &live).map_or(Ok(()), Err)?;
        draft.activate(&target, &live);
        return Ok(());
    }

    let Some(from) = dead.first().cloned().or_else(|| leaving(draft, Some(&target))) else {
        return Err(Refused::NotActive);
    };
    let others = others_than(draft, &Some(from.clone()));
    if let Some(refused) = draft.unfit(&target, &others) {
        return Err(refused);
    }

    draft.activate(&target, &others);
    if draft.request.cause == Cause::Failover || dead.contains(&from) {
        draft.stop(&from);
        draft.placement.target = None;
    } else {
        draft.placement.home = Some(from);
        draft.placement.target = Some(target);
    }
    Ok(())
}

/// Cancels a relocation under way: the new copy stops, and the old one stays. Returns the old one.
fn cancel_relocation(draft: &mut Draft<'_, '_>) -> Option<ClusterName> {
    let target = draft.placement.target.take()?;
    let home = draft.placement.home.clone()?;
    let active = |cluster| draft.copy(cluster).is_some_and(|copy| copy.role == CopyRole::Active);
    if !active(&home) || !active(&target) {
        return None;
    }
    draft.stop(&target);
    draft.placement.home = Some(home.clone());
    Some(home)
}

/// Returns the live copy that leaves for `target`: the one at the same site, else one whose place
/// is no longer valid, else one that is not ready, else the last by name. Never one that this plan
/// activated, nor one that a relocation under way involves.
fn leaving(draft: &Draft<'_, '_>, target: Option<&ClusterName>) -> Option<ClusterName> {
    let ends = [draft.placement.target.as_ref(), left_behind(draft)];
    let may_leave =
        |cluster: &ClusterName| !draft.is_new(cluster) && !ends.contains(&Some(cluster));
    let live: Vec<ClusterName> = live(draft).into_iter().filter(may_leave).collect();
    let site = target.and_then(|target| draft.site_of(target));
    let ready = |cluster: &ClusterName| {
        draft.copy(cluster).is_some_and(|copy| copy.phase == CopyPhase::Ready)
    };
    let same_site = live.iter().find(|cluster| site.is_some() && draft.site_of(cluster) == site);
    let misplaced = || live.iter().find(|cluster| draft.should_leave(cluster));
    let unready = || live.iter().find(|cluster| !ready(cluster));
    same_site.or_else(misplaced).or_else(unready).or(live.last()).cloned()
}

fn others_than(draft: &Draft<'_, '_>, leaving: &Option<ClusterName>) -> Vec<ClusterName> {
    live(draft).into_iter().filter(|cluster| Some(cluster) != leaving.as_ref()).collect()
}

/// Completes a relocation if the new copy is ready. Cancels it if the new copy no longer exists or
/// is lost.
fn complete_relocation(draft: &mut Draft<'_, '_>) {
    let Some(target) = draft.placement.target.clone() else { return };
    let arrived =
        draft.copy(&target).filter(|copy| copy.role == CopyRole::Active && !draft.is_lost(&target));
    match arrived.map(|copy| copy.phase == CopyPhase::Ready) {
        Some(false) => return,
        Some(true) => {
            let home = draft.placement.home.clone();
            let left = home
                .filter(|home| draft.copy(home).is_some_and(|copy| copy.role == CopyRole::Active));
            if let Some(left) = left {
                draft.stop(&left);
            }
        }
        None => {
            cancel_relocation(draft);
        }
    }
    draft.placement.target = None;
}

/// Replaces lost copies and adds missing ones, unless a person must decide first. A lost copy stays
/// active until another one replaces it, because its site keeps running it if it is only cut off
/// (I14).
fn replace_and_fill(draft: &mut Draft<'_, '_>, wanted: usize, held: bool) {
    let mut dead = dead(draft);
    while staying(draft) < wanted {
        if held {
            draft.wait(Waiting::Person);
            return;
        }

        // The site of a copy that a relocation leaves behind is no option, because the relocation
        // may still be cancelled.
        let live = live(draft);
        let avoid = draft.of_role(CopyRole::Active);
        let Some(place) = draft.find(&live, &avoid) else {
            draft.wait(Waiting::NotPlaceable);
            draft.lack(Lack::Active);
            return;
        };
        draft.activate(&place, &live);
        if !dead.is_empty() {
            stop_lost(draft, &dead.remove(0));
        }
    }

    dead.iter().for_each(|cluster| stop_lost(draft, cluster));
}

/// Returns the cluster of the copy that a relocation under way leaves behind.
fn left_behind<'d>(draft: &'d Draft<'_, '_>) -> Option<&'d ClusterName> {
    draft.placement.target.as_ref().and(draft.placement.home.as_ref())
}

/// Returns the number of live copies, without the one that a relocation under way leaves behind.
fn staying(draft: &Draft<'_, '_>) -> usize {
    let left = left_behind(draft);
    draft
        .at(CopyRole::Active)
        .filter(|cluster| Some(*cluster) != left && !draft.is_lost(cluster))
        .count()
}

/// Stops a lost copy. A relocation under way still knows which copy it leaves behind.
fn stop_lost(draft: &mut Draft<'_, '_>, cluster: &ClusterName) {
    let left = left_behind(draft).cloned();
    draft.stop(cluster);
    if left.is_some() {
        draft.placement.home = left;
    }
}

/// Moves copies whose place is no longer valid, if there is another one. If a move must wait for a
/// window, the placement shows that. Returns true if any copy moved.
fn move_misplaced(draft: &mut Draft<'_, '_>) -> bool {
    let mut moved = false;
    for cluster in live(draft) {
        if !draft.should_leave(&cluster) {
            continue;
        }
        let others = others_than(draft, &Some(cluster.clone()));
        if let Some(place) = draft.find(&others, &live(draft)) {
            if draft.is_held() {
                draft.wait_for_window();
                return false;
            }
            draft.activate(&place, &others);
            draft.stop(&cluster);
            moved = true;
        }
    }
    moved
}

/// Stops surplus copies, first at lost sites. A copy that waits for its successor is not surplus.
fn stop_surplus(draft: &mut Draft<'_, '_>, wanted: usize) {
    let home = draft.placement.home.clone();
    let moving = draft.placement.target.is_some();
    let (mut live, mut dead) = (live(draft).len(), dead(draft));
    while live + dead.len() > wanted + usize::from(moving) {
        let Some(surplus) = dead.pop().or_else(|| leaving(draft, None)) else { break };
        live -= usize::from(!draft.is_lost(&surplus));
        draft.stop(&surplus);
        // This copy was not moved, so there is no place for a failback.
        draft.placement.home.clone_from(&home);
    }
}
