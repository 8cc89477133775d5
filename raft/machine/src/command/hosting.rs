//! A site decides whose workloads it runs and how much they may reserve, and stops single ones.

use verbund_model::phrase::{self, ToPhrase as _};
use verbund_model::resource::{
    Allowance, CopyRole, Hosting, Incident, Organisation, Site, UserRole, Workload,
};
use verbund_model::{ClusterName, Refusal, SiteName, TicketName, WorkloadName};
use verbund_planner::{BATCH, Reason};

use crate::authority::{Needed, site_of};
use crate::command_context::{CommandContext, conflict, invalid, within};
use crate::limits::MAX_LIST;
use crate::object::label;
use crate::reason::IncidentReason;
use crate::state::State;
use crate::written::Written;

/// The prefixes of the incidents about a hosting. No person can choose such a name.
const STOPPED: &str = "inc-stopped-";
const NOT_HOSTED: &str = "inc-not-hosted-";

/// Returns true for an incident that does not depend on the health of its cluster.
#[must_use]
pub fn is_about_hosting(incident: &Incident) -> bool {
    [STOPPED, NOT_HOSTED].iter().any(|prefix| incident.name.as_str().starts_with(prefix))
}

impl Written for Hosting {
    /// Each site has at most one.
    const MAX_COUNT: u64 = u64::MAX;

    fn writer<'a>(&'a self, state: &'a State) -> Needed<'a> {
        Needed::Role(UserRole::Plattformbetreiber, site_of(state, &self.name))
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.state.check_hosting(self)
    }

    fn follow(before: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        let Some(site) = after.or(before).map(|hosting| &hosting.name) else { return };

        let mut stopped = Vec::new();
        for cluster in context.state.clusters_of(site) {
            for incident in context.state.index.open_incidents.of(&cluster) {
                context.resolve_if_hosted(&incident);
            }
            for workload in context.state.index.copies.of(&cluster) {
                if context.report_unwelcome(&workload, &cluster, site) == Some(STOPPED) {
                    stopped.push(workload);
                }
            }
        }

        // A stop does not wait for the leader's next search, which finds everything else.
        for workload in stopped.iter().take(BATCH) {
            let _found_again_later = context.replan(workload);
        }
    }
}

impl CommandContext<'_> {
    /// Returns the prefix of the incident that a workload should have at a cluster.
    fn hosting_trouble(&self, workload: &WorkloadName, at: &ClusterName) -> Option<&'static str> {
        let reason = self.state.inventory().unwelcome(workload, at)?;
        Some(if matches!(reason, Reason::Stopped { .. }) { STOPPED } else { NOT_HOSTED })
    }

    /// Tells the owner that an active copy or a standby must leave, unless an open incident already
    /// does. Returns the prefix of that incident.
    fn report_unwelcome(
        &mut self,
        workload: &WorkloadName,
        cluster: &ClusterName,
        site: &SiteName,
    ) -> Option<&'static str> {
        let prefix = self.hosting_trouble(workload, cluster)?;
        let organisation = self.living(workload).ok()?.organisation.clone();
        let copies = &self.state.placement(workload)?.value.copies;
        copies.iter().find(|copy| copy.cluster == *cluster && copy.role != CopyRole::Stopping)?;

        let mut own = self.state.index.incidents.of(workload).into_iter();
        let open = self.state.index.open_incidents.of(cluster);
        if !own.any(|name| name.as_str().starts_with(prefix) && open.contains(&name)) {
            let site = site.clone();
            let reason = if prefix == STOPPED {
                IncidentReason::StoppedBySite { site }
            } else {
                IncidentReason::NotHosted { site, cluster: cluster.clone() }
            };
            self.put(Incident {
                name: TicketName::new(format!("{prefix}{}-{}", self.index, self.events.len()))
                    .ok()?,
                workload: workload.clone(),
                organisation,
                cluster: cluster.clone(),
                reason: self.state.kept(&reason),
                awaits: None,
                resolved: false,
            });
            self.forget_incidents(workload);
        }
        Some(prefix)
    }

    /// Resolves an incident about a hosting once its cause is gone. One about a stop outlasts the
    /// copy, because the workload may now run nowhere.
    pub(super) fn resolve_if_hosted(&mut self, name: &TicketName) {
        let incident = self.state.incident(name).map(|held| &held.value);
        let Some(incident) = incident.filter(|one| !one.resolved && is_about_hosting(one)) else {
            return;
        };

        let Incident { workload, cluster, .. } = incident;
        let lasts = self.hosting_trouble(workload, cluster).is_some_and(|prefix| {
            let has_copy = self.state.index.copies.of(cluster).contains(workload);
            name.as_str().starts_with(prefix) && (prefix == STOPPED || has_copy)
        });
        if !lasts {
            self.put(Incident { resolved: true, ..incident.clone() });
        }
    }
}

impl State {
    /// Checks the content of a hosting. It may keep the names of clusters and workloads that no
    /// longer exist, so that a deletion never blocks the next change.
    pub(crate) fn check_hosting(&self, hosting: &Hosting) -> Result<(), Refusal> {
        let Hosting { name: site, allow, stop } = hosting;
        self.site(site).ok_or_else(|| Refusal::NotFound { what: label::<Site>(site) })?;
        within(|| phrase::number_of("spec.allow"), allow.len() as u64, MAX_LIST)?;
        within(|| phrase::number_of("spec.stop"), stop.len() as u64, MAX_LIST)?;

        for (position, entry) in allow.iter().enumerate() {
            let field = format!("spec.allow[{position}]");
            self.check_allowance(&field, site, entry)?;

            let overlaps = |other: &Allowance| {
                let (one, two) = (&entry.clusters, &other.clusters);
                other.organisation == entry.organisation
                    && (one.is_empty() || two.is_empty() || !one.is_disjoint(two))
            };
            if allow.iter().take(position).any(overlaps) {
                return Err(invalid(&field, phrase::allowed_twice(entry.organisation.to_string())));
            }
        }

        let was_stopped =
            |name| self.hosting(site).is_some_and(|old| old.value.stop.contains(name));
        let unknown =
            stop.iter().find(|name| self.last_owner(name).is_none() && !was_stopped(*name));
        unknown.map_or(Ok(()), |name| {
            Err(invalid("spec.stop", phrase::not_found(label::<Workload>(name))))
        })
    }

    fn check_allowance(
        &self,
        field: &str,
        site: &SiteName,
        entry: &Allowance,
    ) -> Result<(), Refusal> {
        if let Some(name) = entry.organisation.0.as_ref().filter(|n| self.organisation(n).is_none())
        {
            let reason = phrase::not_found(label::<Organisation>(name));
            return Err(invalid(&format!("{field}.organisation"), reason));
        }
        if entry.amounts.limits().contains(&Some(0)) {
            return Err(invalid(&format!("{field}.amounts"), phrase::share_of_zero()));
        }

        let field = format!("{field}.clusters");
        within(|| phrase::number_of(field.as_str()), entry.clusters.len() as u64, MAX_LIST)?;
        let before = self.hosting(site).map_or(&[][..], |old| &old.value.allow);
        let is_known = |name: &ClusterName| {
            self.cluster(name).is_some_and(|cluster| cluster.value.site == *site)
                || before.iter().any(|old| old.clusters.contains(name))
        };
        entry.clusters.iter().find(|name| !is_known(name)).map_or(Ok(()), |name| {
            Err(invalid(&field, phrase::not_found(phrase::cluster_of_site(name, site))))
        })
    }

    /// Fails if a workload would grow beyond its share at a site where it has a copy.
    pub(super) fn check_shares(&self, workload: &Workload) -> Result<(), Refusal> {
        let (name, amounts) = (&workload.name, &workload.spec.requirements.amounts);
        self.inventory().outgrown_share(name, amounts).map_or(Ok(()), |(cluster, reason)| {
            Err(conflict(phrase::outgrows_share(name, cluster, reason.to_phrase())))
        })
    }
}
