//! Plans exclusive workloads, which never have two active copies (lease.md 8).

use verbund_model::ClusterName;
use verbund_model::resource::{Cause, CopyRole, FenceLevel, Waiting};

use super::draft::Draft;
use crate::report::{Lack, Refused};

/// Plans the one active copy.
pub(super) fn place(draft: &mut Draft<'_, '_>, fence: FenceLevel) -> Result<(), Refused> {
    // There is more than one only if the mode was parallel before. All but the first are stopped.
    let active = draft.of_role(CopyRole::Active);
    for surplus in active.iter().skip(1) {
        draft.stop(surplus);
    }

    let serving = active.first();
    if let Some(source) = draft.undecided_source()? {
        await_owner(draft, source, fence);
        return Ok(());
    } else if let Some(serving) = serving {
        keep_or_move(draft, serving, fence)?;
    } else if draft.request.cause == Cause::Drill {
        return Err(Refused::NotActive);
    } else if draft.is_asked() {
        // While the old copy stops, a person may still choose another place, including the old one.
        reserve_target(draft, None)?;
    }

    let person = draft.waited_for_person() && !draft.may_replace();
    if draft.placement.waiting.is_none() && draft.at(CopyRole::Active).next().is_none() {
        if person { draft.wait(Waiting::Person) } else { start(draft, fence) }
    }
    Ok(())
}

/// Gives up any move away from suspect data, and waits for the owner. At a suspended site, the copy
/// keeps running meanwhile, or starts again.
fn await_owner(draft: &mut Draft<'_, '_>, source: &ClusterName, fence: FenceLevel) {
    draft.placement.target = None;
    draft.wait(Waiting::Person);

    let is_active = draft.at(CopyRole::Active).any(|cluster| cluster == source);
    if draft.must_leave(source) {
        if is_active {
            draft.stop(source);
        }
    } else if !(is_active && is_leased(draft, source))
        && !draft.is_lost(source)
        && draft.open_generation(source).is_some()
        && running(draft, fence, Some(source)).is_none()
    {
        draft.keep_way_back(source);
        draft.activate(source, &[]);
    }
}

/// Keeps, moves or stops the active copy.
fn keep_or_move(
    draft: &mut Draft<'_, '_>,
    serving: &ClusterName,
    fence: FenceLevel,
) -> Result<(), Refused> {
    if draft.is_asked() {
        return move_on_request(draft, serving);
    }

    let leased = is_leased(draft, serving);
    if draft.must_leave(serving) {
        draft.stop(serving);
        if (!leased && !draft.may_replace()) || draft.has_left_claims() {
            draft.wait(Waiting::Person);
        }
        return Ok(());
    }

    let is_lost = draft.is_lost(serving) || (!leased && draft.unfit(serving, &[]).is_some());
    // Only a database fences a copy that still has its lease.
    let may_fail_over = is_lost && draft.may_replace() && (!leased || draft.replication.is_some());
    if let Some(standby) = draft.standby_with_rows().filter(|_| may_fail_over).cloned() {
        if draft.awaits_files_at(&standby) {
            draft.wait(Waiting::Files);
            return Ok(());
        }
        if draft.has_files_at(&standby) {
            match draft.waits_until() {
                Some(until) => draft.wait(Waiting::Return { until }),
                None => draft.stop(serving),
            }
            return Ok(());
        }
    }

    if leased {
        if draft.may_move() && draft.should_leave(serving) && !draft.is_database_closed() {
            move_if_possible(draft, serving);
        }
        return Ok(());
    }

    // Its lease has ended. If the next generation is already open, the copy continues in place: its
    // agent accepts the new epoch only after all containers of the old one have ended (lease.md 9
    // to 11).
    if draft.unfit(serving, &[]).is_none() {
        match running(draft, fence, Some(serving)) {
            Some(cluster) => draft.wait(Waiting::Fence { cluster }),
            None => draft.activate(serving, &[]),
        }
    } else if draft.may_replace() && draft.data_source().is_none() {
        draft.stop(serving);
    } else {
        draft.wait(Waiting::Person);
    }
    Ok(())
}

/// Moves the copy at a person's request. A place is found and reserved before anything stops.
fn move_on_request(draft: &mut Draft<'_, '_>, serving: &ClusterName) -> Result<(), Refused> {
    if draft.request.cause != Cause::Failover && draft.is_database_closed() {
        return Err(Refused::ClosedDatabase);
    }

    reserve_target(draft, Some(serving))?;
    draft.stop(serving);
    Ok(())
}

/// Reserves the place to which a person wants the workload to move.
fn reserve_target(draft: &mut Draft<'_, '_>, serving: Option<&ClusterName>) -> Result<(), Refused> {
    let away: Vec<ClusterName> = serving.into_iter().cloned().collect();
    let target = match draft.request.cause {
        Cause::Drill => {
            let target = draft.request.target.clone().or_else(|| standby_that_fits(draft));
            target.ok_or_else(|| lacks_data(draft).unwrap_or(Refused::NoStandby))?
        }
        Cause::Relocate => draft.request.target.clone().ok_or(Refused::NoTarget)?,
        Cause::Failback => {
            let home = draft.request.target.clone().or_else(|| draft.placement.home.clone());
            home.ok_or(Refused::NoHome)?
        }
        _ => match draft.request.target.clone() {
            Some(target) => target,
            // Without an active copy, `start` searches for a place, and reports what the workload
            // waits for.
            None if serving.is_none() && draft.data_source().is_none() => return Ok(()),
            None => draft
                .find(&[], &away)
                .ok_or_else(|| lacks_data(draft).unwrap_or(Refused::NoPlace))?,
        },
    };

    if Some(&target) == serving {
        return Err(Refused::AlreadyThere { cluster: target });
    }
    if let Some(refused) = draft.unfit(&target, &[]) {
        return Err(refused);
    }
    // The old primary would stop, and the new one would wait for its last rows.
    if serving.is_some() && draft.request.cause != Cause::Failover && draft.standby_is_behind() {
        return Err(Refused::LacksData { cluster: target });
    }

    if let Some(other) = draft.placement.target.take_if(|other| *other != target) {
        // The place that was requested before is free again, if it was reserved only for this move.
        if draft.at(CopyRole::Standby).count() > 1 {
            draft.drop_standby(&other);
        }
    }
    draft.reserve(&target, &[]);
    draft.placement.target = Some(target);
    Ok(())
}

fn standby_that_fits(draft: &Draft<'_, '_>) -> Option<ClusterName> {
    draft.at(CopyRole::Standby).find(|standby| draft.unfit(standby, &[]).is_none()).cloned()
}

/// Returns the refusal for a standby that lacks nothing but the data.
fn lacks_data(draft: &Draft<'_, '_>) -> Option<Refused> {
    let mut refusals = draft.at(CopyRole::Standby).filter_map(|standby| draft.unfit(standby, &[]));
    refusals
        .find(|refused| matches!(refused, Refused::LacksData { .. } | Refused::LacksFiles { .. }))
}

/// Moves a copy whose place is no longer valid, if there is another place, which is reserved first.
/// If the move must wait for a window, the placement shows that.
fn move_if_possible(draft: &mut Draft<'_, '_>, serving: &ClusterName) {
    if let Some(place) = draft.find(&[], std::slice::from_ref(serving)) {
        if draft.is_held() {
            draft.wait(Waiting::Window);
            return;
        }
        draft.reserve(&place, &[]);
        draft.placement.target = Some(place);
        draft.stop(serving);
    }
}

/// Activates the workload at its next place, if every old copy is proven stopped.
fn start(draft: &mut Draft<'_, '_>, fence: FenceLevel) {
    let Some(place) = next_place(draft) else {
        let running = running(draft, fence, None);
        // A person can still choose a standby that lacks rows.
        let otherwise =
            if lacks_data(draft).is_some() { Waiting::Person } else { Waiting::NotPlaceable };
        draft.wait(running.map_or(otherwise, |cluster| Waiting::Fence { cluster }));
        draft.lack(Lack::Active);
        return;
    };

    match running(draft, fence, Some(&place)) {
        Some(cluster) => {
            draft.reserve(&place, &[]);
            draft.wait(Waiting::Fence { cluster });
        }
        None if !draft.has_rows_at(&place) => draft.wait(Waiting::Person),
        None if draft.awaits_files_at(&place) => draft.wait(Waiting::Files),
        None if !draft.has_files_at(&place) => draft.wait(Waiting::Person),
        None => {
            draft.keep_way_back(&place);
            draft.activate(&place, &[]);
            draft.placement.target = None;
        }
    }
}

/// Returns the place where a person wants it, if that still fits; else a standby; else the best
/// place.
fn next_place(draft: &mut Draft<'_, '_>) -> Option<ClusterName> {
    if let Some(target) = draft.placement.target.clone() {
        if draft.unfit(&target, &[]).is_none() {
            return Some(target);
        }
        draft.placement.target = None;
    }
    draft.find(&[], &[]).or_else(|| draft.source_of_move())
}

/// Returns the first old copy that may still run. A copy at `place` does not count: the same agent
/// activates the new epoch there, and ends the old one first (lease.md 11).
fn running(
    draft: &Draft<'_, '_>,
    fence: FenceLevel,
    place: Option<&ClusterName>,
) -> Option<ClusterName> {
    let old = draft.placement.copies.iter().filter(|copy| copy.role != CopyRole::Standby);
    let mut old = old.filter(|copy| {
        Some(&copy.cluster) != place && !draft.is_fenced_by_standby(&copy.cluster, place)
    });
    let by_time = matches!(fence, FenceLevel::Data | FenceLevel::Guard);
    old.find(|copy| !(by_time && has_ended(draft, &copy.cluster, copy.generation)))
        .map(|copy| copy.cluster.clone())
}

/// Returns true if the lease under which a copy ran has ended.
fn has_ended(draft: &Draft<'_, '_>, cluster: &ClusterName, generation: u64) -> bool {
    let lease = draft.lease(cluster);
    generation > 0
        && lease.is_some_and(|(last, open)| last > generation || (last == generation && !open))
}

/// Returns true if an active copy runs under the open generation.
fn is_leased(draft: &Draft<'_, '_>, cluster: &ClusterName) -> bool {
    let generation = draft.copy(cluster).map(|copy| copy.generation);
    generation.is_some() && generation == draft.open_generation(cluster)
}
