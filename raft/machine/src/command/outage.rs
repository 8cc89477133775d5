//! Records the outages of workloads, from what each entry changes (architecture/outages.md). No
//! decision of the federation depends on them.

mod data;
mod steps;
mod trigger;

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::{
    CopyPhase, CopyRole, DatabaseCheck, LeaseLoss, Millis, Missing, Outage, PlacedCopy, Placement,
    Replication, Workload,
};
use verbund_model::{ClusterName, Command, WorkloadName};

use self::trigger::{Trigger, escalate};
use crate::command_context::CommandContext;
use crate::format::OUTAGES;
use crate::limits::KEPT_OUTAGES;
use crate::object::{Held, Object};
use crate::state::State;

/// What an entry has replaced of a workload, and what its agent has reported.
#[derive(Default)]
struct Before {
    placement: Option<Held<Placement>>,
    replication: Option<Held<Replication>>,
    check: Option<Held<DatabaseCheck>>,
    lease_loss: Option<(ClusterName, LeaseLoss)>,
}

/// A workload, with its placement before and after an entry.
struct Transition<'a> {
    workload: &'a Workload,
    old: &'a Placement,
    new: &'a Placement,
    before: &'a Before,
}

impl State {
    /// Returns the recorded outages of a workload, the oldest first.
    pub fn outages_of(&self, name: &WorkloadName) -> impl DoubleEndedIterator<Item = &Outage> {
        let all = self.tables.outages.range((name.clone(), 0)..=(name.clone(), u64::MAX));
        all.map(|(_, held)| &held.value)
    }

    /// Returns true if a workload is active in a cluster, or was until its last outage. No other
    /// agent can change its outages.
    fn ran_at(&self, name: &WorkloadName, cluster: &ClusterName) -> bool {
        let mut copies = self.placement(name).into_iter().flat_map(|held| active(&held.value));
        copies.any(|copy| copy.cluster == *cluster)
            || self.outages_of(name).next_back().is_some_and(|last| last.cluster == *cluster)
    }

    fn is_up(&self, placement: &Placement) -> bool {
        active(placement).any(|copy| copy.phase == CopyPhase::Ready && self.serves(copy))
    }
}

impl CommandContext<'_> {
    /// Opens, continues and ends the outages of the workloads that this entry affects.
    pub(crate) fn settle_outages(&mut self) {
        if self.state.format() < OUTAGES {
            return;
        }

        for (name, before) in self.affected_workloads() {
            if self.living(&name).is_err() {
                let numbers: Vec<u64> =
                    self.state.outages_of(&name).map(|one| one.number).collect();
                numbers.into_iter().for_each(|one| self.delete::<Outage>(&(name.clone(), one)));
            } else if let Some(outage) = self.changed_outage(&name, &before) {
                self.store_outage(outage);
            }
        }
    }

    fn store_outage(&mut self, outage: Outage) {
        let (name, has_ended) = (outage.workload.clone(), outage.ended.is_some());

        if has_ended && outage.is_brief_rollout(self.now) {
            return self.delete::<Outage>(&(name, outage.number));
        }
        self.put(outage);
        // A rollout that may still be deleted pushes no older outage out.
        if has_ended {
            self.forget_outages(&name);
        }
    }

    fn affected_workloads(&self) -> BTreeMap<WorkloadName, Before> {
        let mut all = BTreeMap::<WorkloadName, Before>::new();

        // The first replacement has the value from before the entry.
        for object in self.replaced.iter().rev() {
            match object {
                Object::Placement(held) => {
                    all.entry(held.value.workload.clone()).or_default().placement =
                        Some(held.clone());
                }
                Object::Replication(held) => {
                    all.entry(held.value.workload.clone()).or_default().replication =
                        Some(held.clone());
                }
                Object::DatabaseCheck(held) => {
                    all.entry(held.value.workload.clone()).or_default().check = Some(held.clone());
                }
                _ => {}
            }
        }

        let mut clusters = BTreeSet::new();
        for event in &self.events {
            match &event.object {
                Object::Lease(held) => clusters.extend([held.value.cluster.clone()]),
                Object::Presence(held) => clusters.extend(self.state.clusters_of(&held.value.site)),
                Object::Site(held) if self.state.is_excluded_site(&held.value.name) => {
                    clusters.extend(self.state.clusters_of(&held.value.name));
                }
                _ => {}
            }
        }
        for name in clusters.iter().flat_map(|cluster| self.state.index.copies.of(cluster)) {
            all.entry(name).or_default();
        }

        if let Command::ReportCopies { cluster, copies } = &self.author.statement.command {
            for report in copies.iter().filter(|one| self.state.ran_at(&one.workload, cluster)) {
                let Some(loss) = report.lease_loss else { continue };
                let loss = LeaseLoss { since: loss.since.min(self.now), ..loss };
                all.entry(report.workload.clone()).or_default().lease_loss =
                    Some((cluster.clone(), loss));
            }
        }
        all
    }

    /// Returns the outage that this entry opens or changes.
    fn changed_outage(&self, name: &WorkloadName, before: &Before) -> Option<Outage> {
        let (workload, new) = (self.living(name).ok()?, &self.state.placement(name)?.value);
        let old = before.placement.as_ref().map_or(new, |held| &held.value);
        let transition = Transition { workload, old, new, before };

        let is_up = self.state.is_up(new);
        let last = self.state.outages_of(name).next_back();
        let trigger = self.outage_trigger(&transition, last, is_up);

        // An agent may report the beginning of an outage after its end.
        let is_late = |ended: Millis| {
            is_up && before.lease_loss.as_ref().is_some_and(|(_, loss)| loss.since <= ended)
        };
        let mut outage = match last.filter(|last| last.ended.is_none_or(is_late)) {
            Some(last) => last.clone(),
            None => self.first_record(workload, trigger.as_ref()?),
        };

        if let Some(trigger) = trigger {
            escalate(&mut outage, trigger);
        }
        self.add_steps(&mut outage, &transition);
        if outage.ended.is_none() {
            self.note_missing_data(&mut outage, &transition);
            outage.ended = is_up.then_some(self.now);
        }

        let mut earlier = self.state.outages_of(name).filter(|one| one.number < outage.number);
        let earliest = earlier.next_back().and_then(|one| one.ended).unwrap_or(0);
        outage.began = outage.began.max(earliest).min(outage.ended.unwrap_or(self.now));

        (Some(&outage) != last).then_some(outage)
    }

    fn first_record(&self, workload: &Workload, trigger: &Trigger) -> Outage {
        let spec = &workload.spec;

        Outage {
            workload: workload.name.clone(),
            number: self.index,
            organisation: workload.organisation.clone(),
            cluster: trigger.cluster.clone(),
            rto: spec.rto,
            rpo: spec.rpo,
            cause: trigger.cause.clone(),
            began: trigger.began,
            is_begin_known: trigger.is_begin_known,
            ended: None,
            change: None,
            rows: spec.database().map(|_| Missing::Nothing),
            files: spec.copies_files().then_some(Missing::Nothing),
            left_volumes: false,
            steps: Vec::new(),
            omitted: 0,
        }
    }

    /// Deletes the oldest outages of a workload. Each group has its own limit, so that neither drills
    /// nor a crashing pod push the loss of a site out.
    fn forget_outages(&mut self, name: &WorkloadName) {
        let mut counts = BTreeMap::<_, usize>::new();
        let is_surplus = |outage: &&Outage| {
            let group = (outage.cause.is_planned(), outage.cause.is_about_pods());
            let count = counts.entry(group).or_default();
            *count += 1;
            *count > KEPT_OUTAGES
        };

        let surplus = self.state.outages_of(name).rev().filter(is_surplus);
        for number in surplus.map(|outage| outage.number).collect::<Vec<_>>() {
            self.delete::<Outage>(&(name.clone(), number));
        }
    }
}

fn active(placement: &Placement) -> impl Iterator<Item = &PlacedCopy> {
    placement.copies.iter().filter(|copy| copy.role == CopyRole::Active)
}

/// Returns the copy in a placement that has the same cluster, epoch and role.
fn same<'a>(placement: &'a Placement, copy: &PlacedCopy) -> Option<&'a PlacedCopy> {
    let mut copies = placement.copies.iter();
    copies.find(|one| (&one.cluster, one.epoch, one.role) == (&copy.cluster, copy.epoch, copy.role))
}
