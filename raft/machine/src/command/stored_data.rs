//! The data that agents report in their clusters. A row outlives its workload, and keeps the
//! workload's secrets.
//!
//! An agent can report on any workload, because data may be older than the first report. So a row
//! alone never affects a plan: the cluster must also be one of the workload's [`LastPlaces`].

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cluster, CopyRole, StoredData, StoredObject, StoredReport, Usage, Waiting, Workload,
};
use verbund_model::{Accepted, ClusterName, OrgName, Refusal, WorkloadName};

use super::form;
use crate::command_context::{CommandContext, Decision, within};
use crate::format::STORED_DATA;
use crate::limits::MAX_STORED_OBJECTS;
use crate::object::{Held, Object, label};
use crate::state::State;
use crate::table::Row;

/// The clusters of a workload's active copies. While it has none, also after it was deleted, these
/// are the clusters where it ran last.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastPlaces {
    pub(crate) clusters: BTreeSet<ClusterName>,
    /// Those with claims that stay behind in a move. The reports cannot replace this: they end with
    /// an exclusion, and list all claims as kept once the copy has stopped.
    pub(crate) with_local_claims: BTreeSet<ClusterName>,
}

impl Row for LastPlaces {
    const TAG: u8 = 78;
    type Key = WorkloadName;
}

impl CommandContext<'_> {
    pub(crate) fn report_stored(&mut self, report: &StoredReport) -> Decision {
        let StoredReport { cluster, workload, objects, retained } = report;
        // Only the audit log has these.
        within(
            || phrase::number_of("retained"),
            retained.len() as u64,
            StoredData::MAX_OBJECTS as u64,
        )?;
        retained.iter().try_for_each(|volume| check_name("retained", volume))?;

        let version = self.existing::<Cluster>(cluster)?.version;
        let old = self.state.find::<StoredData>(&(workload.clone(), cluster.clone()));
        let before = old.map_or(&[][..], |old| &old.value.objects);
        if before == objects {
            return Ok(Accepted::Unchanged { version: old.map_or(version, |old| old.version) });
        }

        let owner = self.state.last_owner(workload).cloned();
        let organisation =
            owner.ok_or_else(|| Refusal::NotFound { what: label::<Workload>(workload) })?;
        check_objects(objects)?;
        self.check_room_for_objects(cluster, workload, objects.len().saturating_sub(before.len()))?;

        let kept = objects.iter().filter(|object| object.usage == Usage::Kept);
        let since = |id: &String| old.and_then(|old| old.value.kept_times.get(id).copied());
        let kept_times: BTreeMap<_, _> = kept
            .map(StoredObject::id)
            .map(|id| (id.clone(), since(&id).unwrap_or(self.now)))
            .collect();

        if objects.is_empty() {
            self.forget_stored(workload, cluster);
        } else {
            self.put(StoredData {
                workload: workload.clone(),
                cluster: cluster.clone(),
                organisation,
                objects: objects.clone(),
                kept_since: kept_times.values().min().copied(),
                kept_times,
            });
        }
        self.note_last_places(workload);
        Ok(self.changed())
    }

    /// Fails if a cluster would have too many objects. Reports on its copies always pass, because
    /// their failover depends on them.
    fn check_room_for_objects(
        &self,
        cluster: &ClusterName,
        workload: &WorkloadName,
        added: usize,
    ) -> Result<(), Refusal> {
        if added == 0 || self.state.index.copies.of(cluster).contains(workload) {
            return Ok(());
        }
        let count = self.state.index.stored_objects.get(cluster).copied().unwrap_or(0);
        within(phrase::stored_objects_of_cluster, count + added as u64, MAX_STORED_OBJECTS)
    }

    /// Deletes the rows of a cluster that is removed, or whose site is no longer a member.
    pub(super) fn forget_stored_at(&mut self, cluster: &ClusterName) {
        for workload in self.state.index.stored_at.of(cluster) {
            self.forget_stored(&workload, cluster);
        }
    }

    fn forget_stored(&mut self, workload: &WorkloadName, cluster: &ClusterName) {
        self.delete::<StoredData>(&(workload.clone(), cluster.clone()));
        if self.state.workload(workload).is_none() {
            self.forget_secrets_without_data(workload);
        }
    }

    /// Deletes the secrets of a deleted workload, unless a cluster has data that they may open.
    pub(super) fn forget_secrets_without_data(&mut self, workload: &WorkloadName) {
        if self.state.stored_of(workload).next().is_some() {
            return;
        }
        for secret in self.state.index.secrets.of(workload) {
            self.remove_secret(&(workload.clone(), secret));
        }
    }

    pub(super) fn hand_stored_over(&mut self, workload: &WorkloadName, to: &OrgName) {
        let rows: Vec<StoredData> =
            self.state.stored_of(workload).map(|held| held.value.clone()).collect();
        for row in rows {
            self.put(StoredData { organisation: to.clone(), ..row });
        }
    }

    /// Updates the last places of workloads whose placements this entry changed.
    pub(crate) fn settle_last_places(&mut self) {
        let moved: BTreeSet<WorkloadName> = self
            .events
            .iter()
            .filter_map(|event| match &event.object {
                Object::Placement(held) => Some(held.value.workload.clone()),
                _ => None,
            })
            .collect();
        moved.iter().for_each(|name| self.note_last_places(name));
    }

    pub(super) fn note_last_places(&mut self, name: &WorkloadName) {
        let Some(places) = self.state.present_places(name) else { return };
        if self.state.tables.last_places.get(name) != Some(&places) {
            self.state.index.put_last_places(name, &places);
            self.state.tables.last_places.put(name.clone(), places);
        }
    }
}

impl State {
    /// Returns the workloads that have data in a cluster, including deleted ones.
    pub fn stored_at(&self, cluster: &ClusterName) -> impl Iterator<Item = WorkloadName> + use<> {
        self.index.stored_at.of(cluster).into_iter()
    }

    /// Returns a workload's data in each cluster.
    pub fn stored_of(
        &self,
        workload: &WorkloadName,
    ) -> impl Iterator<Item = &Held<StoredData>> + use<'_> {
        let workload = workload.clone();
        let clusters = self.index.stored_of.of(&workload).into_iter();
        clusters.filter_map(move |cluster| self.stored_data(&(workload.clone(), cluster)))
    }

    /// Returns the places of a workload's active copies. Returns `None` if it has none, or the log
    /// format does not record them.
    fn present_places(&self, name: &WorkloadName) -> Option<LastPlaces> {
        let placement = &self.placement(name).filter(|_| self.format() >= STORED_DATA)?.value;
        let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let clusters: BTreeSet<ClusterName> = active.map(|copy| copy.cluster.clone()).collect();
        if clusters.is_empty() {
            return None;
        }

        let reported = clusters.iter().filter(|cluster| {
            let row = self.stored_data(&(name.clone(), (*cluster).clone()));
            row.is_some_and(|row| row.value.with_usage(Usage::Local).next().is_some())
        });
        // Only the owner ends a wait for the owner, and an excluded site has no rows.
        let before = self.tables.last_places.get(name).into_iter();
        let remembered = before.flat_map(|before| &before.with_local_claims).filter(|cluster| {
            placement.waiting == Some(Waiting::Person)
                || (clusters.contains(*cluster) && self.is_at_excluded_site(cluster))
        });

        let with_local_claims = reported.chain(remembered).cloned().collect();
        Some(LastPlaces { clusters, with_local_claims })
    }
}

fn check_objects(objects: &[StoredObject]) -> Result<(), Refusal> {
    within(|| phrase::number_of("objects"), objects.len() as u64, StoredData::MAX_OBJECTS as u64)?;

    for (at, object) in objects.iter().enumerate() {
        for (field, text) in [("kind", &object.kind), ("name", &object.name)] {
            check_name(&format!("objects[{at}].{field}"), text)?;
        }
    }
    Ok(())
}

/// Checks the kind or the name of an object.
pub(super) fn check_name(field: &str, text: &str) -> Result<(), Refusal> {
    let is_valid =
        (1..=253).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic() && b != b'/');
    if is_valid { Ok(()) } else { Err(form::wrong(field, text, phrase::stored_name())) }
}
