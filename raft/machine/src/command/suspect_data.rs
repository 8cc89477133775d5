//! Suspect data: data whose source is at an excluded or suspended site. Nothing is copied from
//! there, and the owner learns until when the standby followed (architecture/exclusion.md).

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::resource::{CopyRole, Millis, Placement, Standing};
use verbund_model::{Accepted, ClusterName, WorkloadName};

use crate::command_context::{CommandContext, Decision};
use crate::format::SUSPECT_DATA;
use crate::object::Object;
use crate::reason::{Followed, IncidentReason};
use crate::state::State;
use crate::table::Row;

/// The time after which a standby has received nothing from a suspect source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CutOff {
    standby: ClusterName,
    at: Millis,
}

impl Row for CutOff {
    const TAG: u8 = 97;
    type Key = WorkloadName;
}

impl State {
    /// Returns the cluster whose data counts for a workload, if that data is suspect.
    #[must_use]
    pub fn suspect_source(&self, workload: &WorkloadName) -> Option<&ClusterName> {
        self.index.inventory.suspect_source(workload)
    }

    /// Returns true if a standby still has to report when it stopped copying suspect data.
    #[must_use]
    pub fn awaits_cut_off(&self, workload: &WorkloadName, cluster: &ClusterName) -> bool {
        self.suspect_source(workload).is_some()
            && self.standbys(workload).any(|standby| standby == cluster)
            && self.cut_off(workload).is_none()
    }

    /// Returns the reason for the incident of a workload with suspect data.
    pub(super) fn suspicion(&self, workload: &WorkloadName) -> Option<IncidentReason> {
        let site = &self.cluster(self.suspect_source(workload)?)?.value.site;
        let followed = match self.cut_off(workload) {
            Some(cut_off) => Followed::Until(cut_off.at),
            None if self.standbys(workload).any(|one| self.has_followed(workload, one)) => {
                Followed::Unconfirmed
            }
            None => Followed::Never,
        };

        let is_excluded = self.is_excluded_site(site);
        Some(IncidentReason::Suspect { site: site.clone(), is_excluded, followed })
    }

    fn cut_off(&self, workload: &WorkloadName) -> Option<&CutOff> {
        let row = self.tables.cut_offs.get(workload)?;
        self.standbys(workload).any(|standby| *standby == row.standby).then_some(row)
    }

    fn standbys(&self, workload: &WorkloadName) -> impl Iterator<Item = &ClusterName> + use<'_> {
        let copies = self.placement(workload).into_iter().flat_map(|held| &held.value.copies);
        copies.filter(|copy| copy.role == CopyRole::Standby).map(|copy| &copy.cluster)
    }

    /// Returns true if a cluster has a usable copy of some of the workload's data.
    fn has_followed(&self, workload: &WorkloadName, cluster: &ClusterName) -> bool {
        let rows = self.replication(workload).and_then(|held| held.value.complete_until(cluster));
        let has_copy = self.data_copy(workload).is_some_and(|held| {
            held.value.files_at(cluster).complete_until.is_some()
                || (held.value.volumes.is_empty()
                    && !held.value.secrets.is_empty()
                    && self.index.inventory.has_copied_secrets(workload, cluster))
        });
        rows.is_some() || has_copy
    }
}

impl CommandContext<'_> {
    pub(super) fn report_cut_off(
        &mut self,
        cluster: &ClusterName,
        name: &WorkloadName,
        at: Millis,
    ) -> Decision {
        let version = self.existing::<Placement>(name)?.version;
        if !self.state.awaits_cut_off(name, cluster) {
            return Ok(Accepted::Unchanged { version });
        }

        let cut_off = CutOff { standby: cluster.clone(), at: at.min(self.now) };
        self.state.tables.cut_offs.put(name.clone(), cut_off);
        self.settle_incidents_of(name);
        Ok(self.changed())
    }

    /// Updates the rows of workloads whose data has become suspect with this entry, or no longer is.
    pub(crate) fn settle_suspect_data(&mut self) {
        for name in self.with_new_standing() {
            self.settle_data_copy(&name);
            self.settle_replication(&name);
            self.settle_incidents_of(&name);
            self.forget_cut_off(&name);
        }

        let moved = self.events.iter().filter_map(|event| match &event.object {
            Object::Placement(held) => Some(held.value.workload.clone()),
            _ => None,
        });
        moved.collect::<Vec<_>>().iter().for_each(|name| self.forget_cut_off(name));
    }

    fn forget_cut_off(&mut self, name: &WorkloadName) {
        if self.state.suspect_source(name).is_none() || self.state.cut_off(name).is_none() {
            self.state.tables.cut_offs.take(name);
        }
    }

    /// Returns the workloads whose source is at a site that this entry has excluded, suspended or
    /// resumed.
    fn with_new_standing(&self) -> BTreeSet<WorkloadName> {
        let state = &*self.state;
        let differs = |old: Standing, new: Option<Standing>| Some(old) != new;
        let (mut sites, mut organisations) = (BTreeSet::new(), BTreeSet::new());

        for object in self.replaced.iter().filter(|_| state.format() >= SUSPECT_DATA) {
            match object {
                Object::Site(old)
                    if differs(
                        old.value.standing,
                        state.site(&old.value.name).map(|new| new.value.standing),
                    ) =>
                {
                    sites.insert(&old.value.name);
                }
                Object::Organisation(old)
                    if differs(
                        old.value.standing,
                        state.organisation(&old.value.name).map(|new| new.value.standing),
                    ) =>
                {
                    organisations.insert(&old.value.name);
                }
                _ => {}
            }
        }
        if sites.is_empty() && organisations.is_empty() {
            return BTreeSet::new();
        }

        let is_concerned = |name: &&WorkloadName| {
            let source = state.index.inventory.data_source(name).and_then(|at| state.cluster(at));
            let site = source.and_then(|cluster| state.site(&cluster.value.site));
            site.is_some_and(|site| {
                sites.contains(&site.value.name) || organisations.contains(&site.value.organisation)
            })
        };
        let databases = state.tables.replications.iter().map(|(name, _)| name);
        let copies = state.tables.data_copies.iter().map(|(name, _)| name);
        databases.chain(copies).filter(is_concerned).cloned().collect()
    }
}
