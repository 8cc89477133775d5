//! The reports of agents about files and Secrets. Reports of an earlier epoch, round or revision
//! are ignored, so a delayed one never undoes a later one.

use verbund_model::resource::{
    Cause, CopiedSecret, CopyRole, Data, DataCopy, DataReport, FileTrouble, FilesReport, Handover,
    HandoverKind, Millis, PlacedCopy, Placement, Sealed, SealedSecret, Verdict, Workload,
};
use verbund_model::{Accepted, ClusterName, Refusal, WorkloadName, phrase};

use crate::command::Values;
use crate::command_context::{CommandContext, Decision, invalid};
use crate::format::{MOVE_LIMITS, is_of_snapshots};
use crate::limits::move_limit;
use crate::reason::Purpose;

impl CommandContext<'_> {
    pub(crate) fn report_data(
        &mut self,
        cluster: &ClusterName,
        name: &WorkloadName,
        report: &DataReport,
    ) -> Decision {
        if let DataReport::CutOff { at } = report {
            return self.report_cut_off(cluster, name, *at);
        }

        let spec = &self.existing::<Workload>(name)?.value.spec;
        let (rpo, format) = (spec.rpo, self.state.format());
        let stop_budget = Millis::from(spec.stop_budget);
        let has_snapshots = spec.copied().is_some_and(|data| !data.snapshots.is_empty());
        let placement = self.existing::<Placement>(name)?;
        let unchanged = Accepted::Unchanged { version: placement.version };
        let placed = placement.value.copies.iter().find(|copy| copy.cluster == *cluster);
        let (Some(role), Some(held)) = (placed.map(|copy| copy.role), self.state.data_copy(name))
        else {
            return Ok(unchanged);
        };

        let mut copy = held.value.clone();
        // A suspect source can neither replace the standby's Secrets nor take them away.
        let is_source = copy.source == *cluster && !self.state.index.inventory.is_suspect(cluster);
        let limit = Millis::from(move_limit(rpo, format)) * 1_000;
        let oldest = self.now.saturating_sub(stop_budget + limit);
        let is_moving = is_moving(&copy, &placement.value, oldest);

        match report {
            DataReport::Reachable { address, .. } if !address.is_well_formed() => {
                return Err(invalid("report.reachable.address", phrase::not_host_and_port()));
            }
            DataReport::Reachable { claim, address } if is_source => {
                copy.volumes.entry(claim.clone()).and_modify(|old| *old = Some(address.clone()));
            }
            DataReport::Reachable { claim, address }
                if copy.standby.as_ref() == Some(cluster) && copy.volumes.contains_key(claim) =>
            {
                copy.standby_addresses.insert(claim.clone(), address.clone());
            }
            DataReport::Files(files) if files.round == copy.round => {
                // The last pass brings every file, so a move needs no recent copy once it has begun.
                let stays = format >= MOVE_LIMITS && is_moving && copy.files_at(cluster).is_current;
                let files = FilesReport { is_current: files.is_current || stays, ..*files };
                note_files(&mut copy, cluster, &files, Millis::from(rpo) * 1_000, self.now);
            }
            DataReport::Snapshots { epoch, trouble }
                if is_source && *epoch == copy.epoch && has_snapshots =>
            {
                note_snapshots(&mut copy, *trouble);
            }
            DataReport::Stopped { epoch }
                if is_source && *epoch == copy.epoch && role == CopyRole::Stopping =>
            {
                let (kind, began) = (HandoverKind::Planned, self.now);
                let planned = Handover { kind, began, ends: began + limit, is_done: None };
                copy.handover = copy.handover.or((!copy.volumes.is_empty()).then_some(planned));
            }
            DataReport::Secret { epoch, name, sealed, same_values, certificate_ends }
                if is_source && *epoch == copy.epoch =>
            {
                let (from, certificate_ends) = (cluster.clone(), *certificate_ends);
                let secret = CopiedSecret { from, certificate_ends };
                match self.store_secret(&copy, name, sealed, *same_values) {
                    Ok(is_stored) => copy.secrets.extend(is_stored.then(|| (name.clone(), secret))),
                    // An outdated revision must not count as a copy.
                    Err(Refusal::TooLarge { .. }) => drop(copy.secrets.remove(name)),
                    Err(refusal) => return Err(refusal),
                }
            }
            DataReport::SecretTooLarge { epoch, name } if is_source && *epoch == copy.epoch => {
                copy.secrets.remove(name);
            }
            _ => {}
        }
        if !has_snapshots {
            super::forget_trouble_of_snapshots(&mut copy);
        }

        let (round, has_handover) = (copy.round, copy.handover.is_some());
        self.put_data_copy(copy);
        if self.events.is_empty() {
            return Ok(unchanged);
        }
        if has_handover {
            self.continue_handover(name, round);
        }
        Ok(self.changed())
    }

    /// Stores the next revision of a listed Secret. Returns false for any other. An agent can seal
    /// it only for the sites of the source and of the standby.
    fn store_secret(
        &mut self,
        copy: &DataCopy,
        secret: &str,
        sealed: &Sealed,
        same_values: bool,
    ) -> Result<bool, Refusal> {
        let workload = &copy.workload;
        let data = self.living(workload)?.spec.copied();
        let is_listed = data.is_some_and(|data| data.copied_secrets().any(|one| one == secret));
        let Some(name) = Data::sealed_name(secret).filter(|_| is_listed) else { return Ok(false) };

        let old = self.state.find::<SealedSecret>(&(workload.clone(), name.clone()));
        let is_next = sealed.revision == old.map_or(0, |old| old.value.sealed.revision) + 1;
        if !is_next || !sealed.recipients.keys().eq(&self.state.sites_of_copy(copy)) {
            return Ok(false);
        }

        let values = match (same_values, Data::is_owners_secret(secret)) {
            (true, _) => Values::Same,
            (false, true) => Values::Changed,
            (false, false) => Values::Harmless,
        };
        self.apply_secret(workload, &name, sealed, values, false)?;
        Ok(true)
    }

    /// Plans a workload after its standby has answered. The verdict that began the round is the
    /// cause of the failover.
    fn continue_handover(&mut self, name: &WorkloadName, round: u64) {
        if self.state.find::<Verdict>(&round).is_some() {
            let (cause, purpose) =
                (Cause::Verdict { index: round }, Purpose::Verdict { index: round });
            self.move_batch(std::slice::from_ref(name), &cause, &purpose);
        } else {
            let _nothing_is_due = self.replan(name);
        }
    }
}

/// Returns true if a move waits for its last pass, or for a stop that began after `oldest`.
fn is_moving(copy: &DataCopy, placement: &Placement, oldest: Millis) -> bool {
    let stops = |one: &PlacedCopy| {
        one.cluster == copy.source && one.role == CopyRole::Stopping && one.since > oldest
    };
    match copy.handover {
        Some(handover) => handover.kind == HandoverKind::Planned,
        None => placement.copies.iter().any(stops),
    }
}

/// Ignores other troubles, because some of them would allow an order to discard the source's files.
fn note_snapshots(copy: &mut DataCopy, trouble: Option<FileTrouble>) {
    if trouble.is_none_or(is_of_snapshots) && copy.files_at(&copy.source).trouble != trouble {
        copy.clusters.entry(copy.source.clone()).or_default().trouble = trouble;
    }
}

fn note_files(
    copy: &mut DataCopy,
    cluster: &ClusterName,
    report: &FilesReport,
    rpo: Millis,
    now: Millis,
) {
    let files = copy.clusters.entry(cluster.clone()).or_default();
    files.kept = report.kept;
    files.discard.take_if(|order| order.index == report.discarded);
    if copy.standby.as_ref() != Some(cluster) {
        return;
    }

    let follows = !report.trouble.is_some_and(|trouble| trouble.needs_owner());
    files.complete_until = report.complete_until.map(|until| until.min(now));
    files.is_current = report.is_current && follows && files.complete_until.is_some();
    files.trouble = report.trouble;
    files.may_have_late_files &= !files.is_current;

    let Some(handover) = &mut copy.handover else { return };
    handover.is_done = match handover.kind {
        HandoverKind::Planned if !follows || files.complete_until.is_none() => None,
        HandoverKind::Planned => handover.is_done.or(report.has_final_pass.then_some(true)),
        HandoverKind::Failover => {
            let is_within_rpo = |until: Millis| until.saturating_add(rpo) >= handover.began;
            Some(follows && files.complete_until.is_some_and(is_within_rpo))
        }
    };
}
