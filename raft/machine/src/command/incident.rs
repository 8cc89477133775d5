//! Incidents inform a workload's operator of problems, and of decisions that a person must make
//! (Rahmenwerk 5.3.4).

use std::collections::BTreeSet;

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    AwaitedDecision, CopyRole, FailoverAuthority, Incident, Lease, Observation, Placement,
    Presence, Replication, Rows, VoterFinding, Waiting, Workload,
};
use verbund_model::view::Change;
use verbund_model::{Accepted, ClusterName, OrgName, Refusal, TicketName, WorkloadName};

use super::broken_rules::is_about_rules;
use super::form;
use super::hosting::is_about_hosting;
use super::ticket::given_name;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::ORDER_HISTORY;
use crate::limits::{KEPT_TICKETS, MAX_OPEN_REPORTS};
use crate::object::Object;
use crate::reason::IncidentReason;

/// The prefix of the names that the federation gives to incidents.
pub(super) const INCIDENT: &str = "inc-";
/// The prefix of incidents about vulnerabilities. Only a person closes them.
const VULNERABILITY: &str = "vulnerability-";
/// The cluster in the incident of an order that has no copy.
const NOWHERE: &str = "nowhere";

impl CommandContext<'_> {
    /// A person closes an incident, because it is over or noted.
    pub(crate) fn close_incident(&mut self, name: &TicketName) -> Decision {
        let found = self.existing::<Incident>(name)?;
        if found.value.resolved {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let closed = Incident { resolved: true, awaits: None, ..found.value.clone() };
        self.put(closed);
        Ok(self.changed())
    }

    /// Opens an incident that a person reports about a workload or an order.
    pub(crate) fn report_incident(
        &mut self,
        name: &TicketName,
        workload: &WorkloadName,
        reason: &str,
        customer: Option<&OrgName>,
    ) -> Decision {
        let order = self.state.open_order(workload);
        let (organisation, served) = match order {
            Some(order) => (order.provider.clone(), Some(&order.customer)),
            None => self
                .living(workload)
                .map(|found| (found.organisation.clone(), found.customer.as_ref()))?,
        };
        if let Some(customer) = customer.filter(|customer| served != Some(*customer)) {
            return Err(conflict(phrase::not_customer(customer, workload)));
        }

        self.absent::<Incident>(name)?;
        given_name(name)?;
        form::text("reason", reason, true)?;

        self.check_room_for_report(workload)?;

        let placement = self.state.find::<Placement>(workload).map(|found| &found.value);
        let serving = placement.and_then(|placement| {
            let serving = placement.copies.iter().find(|copy| copy.role != CopyRole::Standby);
            serving.map(|copy| &copy.cluster).or(placement.home.as_ref())
        });
        let is_order = order.is_some();
        let nowhere = || ClusterName::new(NOWHERE).ok().filter(|_| is_order);
        let cluster = serving
            .cloned()
            .or_else(nowhere)
            .ok_or_else(|| conflict(phrase::runs_nowhere(workload)))?;

        let reason = self.state.kept(&IncidentReason::Reported { report: reason.to_owned() });
        if is_order {
            self.forget_incidents(workload);
        }
        let (name, workload) = (name.clone(), workload.clone());
        self.put(Incident {
            name,
            workload,
            organisation,
            cluster,
            reason,
            awaits: None,
            resolved: false,
        });
        Ok(self.changed())
    }

    fn check_room_for_report(&self, workload: &WorkloadName) -> Result<(), Refusal> {
        let incidents = self.state.index.incidents.of(workload).into_iter();
        let incidents = incidents
            .filter_map(|name| self.state.find::<Incident>(&name))
            .map(|found| &found.value);
        let open = incidents.filter(|one| !one.resolved && is_reported(one)).count();
        within(phrase::reports_of_workload, open as u64 + 1, MAX_OPEN_REPORTS)
    }

    /// Returns whether an incident is resolved after a message. A message about an outage or a
    /// vulnerability is only a comment: otherwise a customer could hide these from the operator.
    pub(super) fn resolved_after_message(
        &self,
        incident: &Incident,
        closes: bool,
    ) -> Result<bool, Refusal> {
        if !is_from_person(incident) {
            return Ok(incident.resolved);
        }
        if incident.resolved && !closes {
            self.check_room_for_report(&incident.workload)?;
        }
        Ok(closes)
    }

    /// Deletes the incidents of a deleted workload. Those that people have reported about an order
    /// stay with that order.
    pub(super) fn delete_incidents(&mut self, workload: &WorkloadName) {
        let order = self.state.order(workload).filter(|_| self.state.format() >= ORDER_HISTORY);
        let provider = order.map(|held| held.value.provider.clone());

        for name in self.state.index.incidents.of(workload) {
            let stays = self.state.incident(&name).is_some_and(|held| {
                is_from_person(&held.value) && Some(&held.value.organisation) == provider.as_ref()
            });
            if !stays {
                self.delete::<Incident>(&name);
            }
        }
    }

    /// Opens an incident about a vulnerability, unless the workload has an open one. All members
    /// read incidents, so it names neither the image nor the vulnerability.
    pub(crate) fn report_vulnerability(
        &mut self,
        cluster: &ClusterName,
        workload: &WorkloadName,
    ) -> Decision {
        let organisation = self.living(workload)?.organisation.clone();
        if !self.state.has_copy(cluster, workload) {
            return Err(Refusal::NotFound { what: phrase::copy_at_cluster(workload, cluster) });
        }

        let names = self.state.index.incidents.of(workload).into_iter();
        let mut earlier =
            names.filter(is_about_vulnerability).filter_map(|name| self.state.incident(&name));
        if let Some(open) = earlier.find(|found| !found.value.resolved) {
            return Ok(Accepted::Unchanged { version: open.version });
        }

        let name = TicketName::new(format!("{VULNERABILITY}{}-{workload}", self.index))
            .map_err(|error| invalid("workload", Phrase::Text(error.to_string())))?;
        self.absent::<Incident>(&name)?;
        self.put(Incident {
            name,
            workload: workload.clone(),
            organisation,
            cluster: cluster.clone(),
            reason: self.state.kept(&IncidentReason::Vulnerable { cluster: cluster.clone() }),
            awaits: None,
            resolved: false,
        });
        self.forget_incidents(workload);
        Ok(self.changed())
    }

    /// Opens incidents when an agent newly reports its cluster as impaired, and resolves them when
    /// it reports it as healthy. A repeated report opens nothing, because a person may have closed
    /// the incident.
    pub(crate) fn note_impairment(
        &mut self,
        cluster: &ClusterName,
        before: Option<&Observation>,
        observation: &Observation,
    ) {
        let said = |observation: &Observation| (observation.ready, observation.impairment.clone());

        if is_well(observation) {
            if !self.is_lost(cluster) {
                self.resolve_incidents(cluster);
            }
        } else if before.map(said) != Some(said(observation)) {
            let reason = match observation.impairment.as_str() {
                "" => IncidentReason::NotReady,
                impairment => IncidentReason::Impaired { report: impairment.to_owned() },
            };
            for name in self.state.index.copies.of(cluster) {
                self.report(&name, cluster, &reason);
            }
        }
    }

    /// Opens incidents for a batch of workloads because their cluster's agent does not answer, or
    /// their site is lost.
    pub(crate) fn note_finding(&mut self, finding: &VoterFinding, batch: &[WorkloadName]) {
        match finding {
            VoterFinding::LeaseEnded { cluster, generation } => {
                let (site_lost, generation) = (self.is_lost(cluster), *generation);
                let reason =
                    IncidentReason::LeaseEnded { cluster: cluster.clone(), generation, site_lost };
                batch.iter().for_each(|name| self.report(name, cluster, &reason));
            }
            VoterFinding::Unreachable { site, .. } => {
                let reason = IncidentReason::SiteLost { site: site.clone() };
                for name in batch {
                    let copies =
                        self.state.find::<Placement>(name).map(|found| found.value.copies.clone());
                    let at = |cluster: &ClusterName| {
                        self.state.cluster(cluster).is_some_and(|c| c.value.site == *site)
                    };
                    let here: Vec<_> =
                        copies.into_iter().flatten().filter(|copy| at(&copy.cluster)).collect();
                    here.iter().for_each(|copy| self.report(name, &copy.cluster, &reason));
                }
            }
            VoterFinding::Returned { .. } | VoterFinding::NodeProgress { .. } => {}
        }
    }

    pub(crate) fn is_active_at(&self, name: &WorkloadName, cluster: &ClusterName) -> bool {
        self.state.find::<Placement>(name).is_some_and(|placement| {
            let mut copies = placement.value.copies.iter();
            copies.any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Active)
        })
    }

    /// Opens an incident for a workload with an active copy on a cluster, unless one is open there.
    fn report(&mut self, name: &WorkloadName, cluster: &ClusterName, reason: &IncidentReason) {
        if self.is_active_at(name, cluster) && self.open_at(name, cluster).is_none() {
            self.open_incident(name, cluster, reason, None);
        }
    }

    /// Replaces the reason of a workload's open incident at a cluster, or opens one.
    pub(super) fn explain(
        &mut self,
        name: &WorkloadName,
        cluster: &ClusterName,
        reason: &IncidentReason,
    ) {
        match self.open_at(name, cluster) {
            Some(incident) => {
                self.put(Incident { reason: self.state.kept(reason), ..incident.clone() })
            }
            None => self.open_incident(name, cluster, reason, None),
        }
    }

    /// Returns the open incident that the federation has opened for a workload at a cluster.
    fn open_at(&self, name: &WorkloadName, cluster: &ClusterName) -> Option<&Incident> {
        let found = self
            .state
            .index
            .incidents
            .of(name)
            .into_iter()
            .filter_map(|one| self.state.find::<Incident>(&one));
        found
            .map(|found| &found.value)
            .find(|one| !one.resolved && one.cluster == *cluster && is_about_health(one))
    }

    /// Returns true if the cluster's site was found lost.
    pub(crate) fn is_lost(&self, cluster: &ClusterName) -> bool {
        let site = self.state.cluster(cluster).map(|cluster| &cluster.value.site);
        let presence = site.and_then(|site| self.state.find::<Presence>(site));
        presence.is_some_and(|presence| presence.value.lost)
    }

    fn open_incident(
        &mut self,
        name: &WorkloadName,
        cluster: &ClusterName,
        reason: &IncidentReason,
        awaits: Option<AwaitedDecision>,
    ) {
        let Some(workload) = self.state.find::<Workload>(name) else { return };
        let organisation = workload.value.organisation.clone();

        // Several clusters of one workload can have problems at the same time.
        let part = self.events.len();
        let Ok(ticket) = TicketName::new(format!("{INCIDENT}{}-{part}-{name}", self.index)) else {
            return;
        };
        self.put(Incident {
            name: ticket,
            workload: name.clone(),
            organisation,
            cluster: cluster.clone(),
            reason: self.state.kept(reason),
            awaits,
            resolved: false,
        });
        self.forget_incidents(name);
    }

    /// Resolves the open incidents at the cluster, except those that await a decision or were
    /// reported by a person.
    pub(crate) fn resolve_incidents(&mut self, cluster: &ClusterName) {
        for name in self.state.index.open_incidents.of(cluster) {
            let Some(found) = self.state.find::<Incident>(&name) else { continue };
            if found.value.awaits.is_none() && is_about_health(&found.value) {
                let resolved = Incident { resolved: true, ..found.value.clone() };
                self.put(resolved);
            }
        }
    }

    pub(super) fn forget_incidents(&mut self, workload: &WorkloadName) {
        let names = self.state.index.incidents.of(workload);
        let mut resolved: Vec<_> = names
            .into_iter()
            .filter_map(|name| {
                self.state
                    .find::<Incident>(&name)
                    .map(|found| (found.value.resolved, found.version, name))
            })
            .filter(|(resolved, _, _)| *resolved)
            .collect();
        resolved.sort();
        let surplus = resolved.len().saturating_sub(KEPT_TICKETS);
        for (_, _, name) in resolved.into_iter().take(surplus) {
            self.delete::<Incident>(&name);
        }
    }

    /// Resolves the open incidents at a cluster if its last observation was good.
    pub(crate) fn resolve_if_well(&mut self, name: &ClusterName) {
        let observation =
            self.state.cluster(name).and_then(|cluster| cluster.value.observation.as_ref());
        if observation.is_some_and(is_well) {
            self.resolve_incidents(name);
        }
    }

    /// Returns true if a cluster has a known problem.
    fn has_problem(&self, name: &ClusterName) -> bool {
        let Some(cluster) = self.state.cluster(name) else { return false };
        let closed = self.state.find::<Lease>(name).is_some_and(|lease| !lease.value.open);
        closed
            || self.is_lost(name)
            || cluster.value.observation.as_ref().is_some_and(|seen| !is_well(seen))
    }

    /// Updates the incidents of workloads whose placements this entry changed. If a person must
    /// decide, an incident contains that and the possible loss. It is resolved once the decision is
    /// made, or no copy is left on the affected cluster.
    pub(crate) fn settle_incidents(&mut self) {
        let moved: BTreeSet<WorkloadName> = self
            .events
            .iter()
            .filter_map(|event| match &event.object {
                Object::Placement(held) if event.change != Change::Deleted => {
                    Some(held.value.workload.clone())
                }
                _ => None,
            })
            .collect();
        moved.iter().for_each(|name| self.settle_incidents_of(name));
    }

    pub(super) fn settle_incidents_of(&mut self, name: &WorkloadName) {
        for incident in &self.state.index.incidents.of(name) {
            self.resolve_if_hosted(incident);
            self.resolve_if_copy_is_gone(incident);
        }

        let (Some(placement), Some(workload)) =
            (self.state.find::<Placement>(name), self.state.find::<Workload>(name))
        else {
            return;
        };
        let (placement, workload) = (placement.value.clone(), &workload.value);
        // An automatic failover waits for a person only if data may be missing, or is suspect.
        let is_suspect = self.state.suspect_source(name).is_some();
        let asks = (workload.spec.failover != FailoverAuthority::Manual || is_suspect)
            && !workload.deleting;
        let decision = AwaitedDecision { since: self.now, rpo: workload.spec.rpo };

        let names = self.state.index.incidents.of(name);
        let found = names.into_iter().filter_map(|name| self.state.find::<Incident>(&name));
        let open: Vec<Incident> = found
            .map(|found| &found.value)
            .filter(|one| !one.resolved && is_about_health(one))
            .cloned()
            .collect();

        if asks && placement.waiting == Some(Waiting::Person) {
            self.await_decision(&placement, &open, decision);
        } else {
            let at = |cluster: &ClusterName| {
                placement.copies.iter().any(|copy| copy.cluster == *cluster)
            };
            for incident in open {
                let resolved = !at(&incident.cluster)
                    || (incident.awaits.is_some() && !self.has_problem(&incident.cluster));
                if resolved || incident.awaits.is_some() {
                    self.put(Incident { awaits: None, resolved, ..incident });
                }
            }
        }
    }

    fn await_decision(
        &mut self,
        placement: &Placement,
        open: &[Incident],
        decision: AwaitedDecision,
    ) {
        // A problem on a standby's cluster does not need this decision.
        let standby = |cluster: &ClusterName| {
            placement
                .copies
                .iter()
                .any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Standby)
        };
        let left: Vec<&Incident> =
            open.iter().filter(|incident| !standby(&incident.cluster)).collect();
        let missing = self
            .state
            .suspicion(&placement.workload)
            .or_else(|| rows_missing(&self.state.find::<Replication>(&placement.workload)?.value))
            .or_else(|| self.files_missing(&placement.workload));
        for incident in &left {
            let reason = missing
                .as_ref()
                .map_or_else(|| incident.reason.clone(), |reason| self.state.kept(reason));
            if incident.awaits.is_none() || incident.reason != reason {
                self.put(Incident {
                    awaits: incident.awaits.or(Some(decision)),
                    reason,
                    ..(*incident).clone()
                });
            }
        }
        let serving = placement
            .copies
            .iter()
            .find(|copy| copy.role != CopyRole::Standby)
            .map(|copy| &copy.cluster);
        // The placement forgets a parallel copy at an excluded site.
        let local = self.state.index.inventory.local_claims(&placement.workload);
        let cluster = serving.or(placement.home.as_ref()).or(local.and_then(BTreeSet::first));
        if let (true, Some(cluster)) = (left.is_empty(), cluster.cloned()) {
            let reason =
                missing.unwrap_or_else(|| IncidentReason::NoCopy { cluster: cluster.clone() });
            self.open_incident(&placement.workload, &cluster, &reason, Some(decision));
        }
    }
}

/// Returns the reason against a failover, unless the standby has every acknowledged row.
fn rows_missing(replication: &Replication) -> Option<IncidentReason> {
    let standby =
        replication.standby.as_ref().map_or(Rows::None, |standby| replication.rows_at(standby));
    (standby != Rows::All)
        .then(|| IncidentReason::RowsMissing { cluster: replication.primary.clone(), standby })
}

/// Returns true if a person or a scanner reported the incident. Then only a person closes it.
fn is_reported(incident: &Incident) -> bool {
    !incident.name.as_str().starts_with(INCIDENT)
}

/// Returns true if the federation opened the incident for a problem of a cluster or a copy.
fn is_about_health(incident: &Incident) -> bool {
    !is_reported(incident) && !is_about_hosting(incident) && !is_about_rules(&incident.name)
}

#[must_use]
pub fn is_from_person(incident: &Incident) -> bool {
    is_reported(incident) && !is_about_vulnerability(&incident.name)
}

pub(crate) fn is_about_vulnerability(incident: &TicketName) -> bool {
    incident.as_str().starts_with(VULNERABILITY)
}

fn is_well(observation: &Observation) -> bool {
    observation.ready && observation.impairment.is_empty()
}
