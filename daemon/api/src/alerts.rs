//! Decides what the owner of a workload must be told, for the metrics, the portal's events and the
//! page alike.
//!
//! Alerts depend only on the replicated state and the time. So all sites report the same ones, and
//! Alertmanager recognises them as duplicates.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Serialize, Serializer};
use verbund_model::resource::{
    Cause, Cluster, ClusterStanding, CopyPhase, CopyRole, FailoverAuthority, Lease, Millis,
    Organisation, PlacedCopy, Placement, Presence, SealedSecret, Site, Standing, VoterFinding,
    Waiting, Workload,
};
use verbund_model::{ClusterName, OrgName, SiteName, WorkloadName};

const MINUTE: Millis = 60_000;
/// How long an automatic failover is reported.
const RECENT: Millis = 60 * MINUTE;
/// A copy that starts within this time after a verdict or an exclusion has started because of it.
const PROMPT: Millis = MINUTE;

/// What has happened to a workload, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Event {
    /// A person must decide about the failover.
    DecisionAwaited,
    /// Each of its copies has failed, has lost its lease, or is at a lost or excluded site.
    Stopped,
    /// It has no active copy, for another reason.
    Nowhere,
    /// An excluded member knows the values of one of its secrets.
    SecretExposed,
    /// Its secrets were replaced after an exclusion, but not the access data of its order. Only
    /// the customer gets this event.
    AccessOutdated,
    /// It has recently moved by itself after a failure.
    FailedOver,
    /// It has a copy on a cordoned cluster. The log does not know whether a drain has run.
    DrainWaits,
}

impl Event {
    /// Returns the name in metrics and webhooks. It does not change between releases.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::DecisionAwaited => "decision-awaited",
            Self::Stopped => "stopped",
            Self::Nowhere => "nowhere",
            Self::SecretExposed => "secret-exposed",
            Self::AccessOutdated => "access-outdated",
            Self::FailedOver => "failed-over",
            Self::DrainWaits => "drain-waits",
        }
    }

    /// Returns true if the workload lacks a running copy.
    #[must_use]
    pub const fn is_outage(self) -> bool {
        matches!(self, Self::DecisionAwaited | Self::Stopped | Self::Nowhere)
    }

    /// Returns how long the event must last before somebody is notified, because planned moves and
    /// drains cause it for a while. `deploy/monitoring/alerts.yaml` has the same times.
    #[must_use]
    pub const fn delay(self) -> Millis {
        match self {
            Self::Nowhere => 2 * MINUTE,
            Self::DrainWaits => 5 * MINUTE,
            Self::DecisionAwaited
            | Self::Stopped
            | Self::SecretExposed
            | Self::AccessOutdated
            | Self::FailedOver => 0,
        }
    }
}

impl Serialize for Event {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// An event with the place that has caused it, if that is known.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Alert {
    pub event: Event,
    pub site: Option<SiteName>,
    pub cluster: Option<ClusterName>,
}

/// The parts of the state on which alerts depend, besides a workload and its placement. Each time
/// is that of the resource's last change.
#[derive(Debug, Default)]
pub struct Conditions {
    sites: BTreeMap<ClusterName, SiteName>,
    cordoned: BTreeSet<ClusterName>,
    open_leases: BTreeMap<ClusterName, u64>,
    closed_leases: BTreeMap<ClusterName, Millis>,
    lost: BTreeMap<SiteName, Millis>,
    excluded_sites: BTreeMap<SiteName, Millis>,
    excluded_organisations: BTreeSet<OrgName>,
    verdicts: Vec<(VoterFinding, Millis)>,
    /// The workloads with an exposed secret, each with an excluded site that could open it.
    exposed: BTreeMap<WorkloadName, Option<SiteName>>,
}

impl Conditions {
    pub fn add_cluster(&mut self, cluster: &Cluster) {
        self.sites.insert(cluster.name.clone(), cluster.site.clone());
        if cluster.standing == ClusterStanding::Cordoned {
            self.cordoned.insert(cluster.name.clone());
        }
    }

    pub fn add_lease(&mut self, lease: &Lease, changed: Millis) {
        if lease.open {
            self.open_leases.insert(lease.cluster.clone(), lease.generation);
        } else {
            self.closed_leases.insert(lease.cluster.clone(), changed);
        }
    }

    pub fn add_presence(&mut self, presence: &Presence, changed: Millis) {
        if presence.lost {
            self.lost.insert(presence.site.clone(), changed);
        }
    }

    pub fn add_site(&mut self, site: &Site, changed: Millis) {
        if site.standing == Standing::Excluded {
            self.excluded_sites.insert(site.name.clone(), changed);
        }
    }

    pub fn add_organisation(&mut self, organisation: &Organisation) {
        if organisation.standing == Standing::Excluded {
            self.excluded_organisations.insert(organisation.name.clone());
        }
    }

    /// Returns false if a verdict of this time is too old to matter.
    #[must_use]
    pub const fn needs_verdict(at: Millis, now: Millis) -> bool {
        now < at.saturating_add(PROMPT + RECENT)
    }

    pub fn add_verdict(&mut self, finding: &VoterFinding, created: Millis) {
        self.verdicts.push((finding.clone(), created));
    }

    /// Returns false if no secret can be exposed, so that the caller need not read any.
    #[must_use]
    pub fn needs_secrets(&self) -> bool {
        !self.excluded_sites.is_empty() || !self.excluded_organisations.is_empty()
    }

    /// Must be called after all sites and organisations were added.
    pub fn add_secret(&mut self, secret: &SealedSecret) {
        let site = secret.exposed.iter().find(|site| self.excluded_sites.contains_key(*site));
        if site.is_some() || secret.owners().any(|one| self.excluded_organisations.contains(one)) {
            self.exposed.entry(secret.workload.clone()).or_insert_with(|| site.cloned());
        }
    }

    /// Returns the alerts about a workload, the most urgent first, and each event at most once.
    #[must_use]
    pub fn alerts(
        &self,
        workload: &Workload,
        placement: Option<&Placement>,
        now: Millis,
    ) -> Vec<Alert> {
        if workload.deleting {
            return Vec::new();
        }

        let exposed = self.exposed.get(&workload.name).map(|site| Alert {
            event: Event::SecretExposed,
            site: site.clone(),
            cluster: None,
        });
        let Some(placement) = placement else {
            return [self.alert(Event::Nowhere, None)].into_iter().chain(exposed).collect();
        };

        let moves_by_itself =
            !matches!(workload.spec.failover, FailoverAuthority::Ask | FailoverAuthority::Manual);
        // An exclusion moves a workload without asking.
        let is_excluded = |site: &SiteName| self.excluded_sites.contains_key(site);
        let failover = self
            .failover(placement, now)
            .filter(|alert| moves_by_itself || alert.site.as_ref().is_some_and(is_excluded));
        [self.outage(placement), exposed, failover, self.drain(placement)]
            .into_iter()
            .flatten()
            .collect()
    }

    fn alert(&self, event: Event, cluster: Option<&ClusterName>) -> Alert {
        let site = cluster.and_then(|cluster| self.sites.get(cluster));
        Alert { event, site: site.cloned(), cluster: cluster.cloned() }
    }

    /// Returns since when a cluster's site has been lost or excluded.
    fn gone_since(&self, cluster: &ClusterName) -> Option<Millis> {
        let site = self.sites.get(cluster)?;
        self.lost.get(site).into_iter().chain(self.excluded_sites.get(site)).min().copied()
    }

    fn is_down(&self, copy: &PlacedCopy) -> bool {
        let lacks_lease =
            copy.generation > 0 && self.open_leases.get(&copy.cluster) != Some(&copy.generation);
        lacks_lease
            || self.gone_since(&copy.cluster).is_some()
            || matches!(copy.phase, CopyPhase::Failed { .. })
    }

    fn outage(&self, placement: &Placement) -> Option<Alert> {
        let of_role = |role| placement.copies.iter().filter(move |copy| copy.role == role);
        // An old copy at a site that has long been lost does not cause the pause of a planned move.
        let matters = |copy: &&PlacedCopy| match &placement.waiting {
            Some(Waiting::Fence { cluster }) => copy.cluster == *cluster,
            _ => true,
        };
        let down = of_role(CopyRole::Active)
            .chain(of_role(CopyRole::Stopping).filter(matters))
            .find(|copy| self.is_down(copy))
            .map(|copy| &copy.cluster);

        if placement.waiting == Some(Waiting::Person) {
            let cluster = down.or(placement.home.as_ref());
            let alert = self.alert(Event::DecisionAwaited, cluster);
            // With a site, the mail advises `failover --site`, which needs a lost or excluded one.
            let is_gone = cluster.is_some_and(|cluster| self.gone_since(cluster).is_some());
            return Some(if is_gone { alert } else { Alert { site: None, ..alert } });
        }
        let event = if down.is_some() { Event::Stopped } else { Event::Nowhere };
        of_role(CopyRole::Active).all(|copy| self.is_down(copy)).then(|| self.alert(event, down))
    }

    /// The next plan replaces a placement's cause, for example when it finds a new standby. So this
    /// asks whether the old place had failed when the newest copy started.
    fn failover(&self, placement: &Placement, now: Millis) -> Option<Alert> {
        let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let newest = active.max_by_key(|copy| copy.since)?;
        let is_asked = matches!(
            placement.cause,
            Cause::Failover | Cause::Relocate | Cause::Failback | Cause::Drill
        );
        if is_asked || now >= newest.since.saturating_add(RECENT) {
            return None;
        }

        let is_prompt = |at: Millis| (at..=at.saturating_add(PROMPT)).contains(&newest.since);
        let had_failed = |home: &&ClusterName| {
            let is_about_home = |finding: &VoterFinding| match finding {
                VoterFinding::LeaseEnded { cluster, .. } => cluster == *home,
                VoterFinding::Unreachable { site, .. } => self.sites.get(*home) == Some(site),
                VoterFinding::Returned { .. } | VoterFinding::NodeProgress { .. } => false,
            };
            let still = [self.gone_since(home), self.closed_leases.get(*home).copied()];
            still.into_iter().flatten().any(|since| since <= newest.since)
                || self
                    .verdicts
                    .iter()
                    .any(|(finding, at)| is_about_home(finding) && is_prompt(*at))
        };
        let left = placement.home.as_ref().filter(|home| **home != newest.cluster);
        if let Some(home) = left.filter(had_failed) {
            return Some(self.alert(Event::FailedOver, Some(home)));
        }

        // The placement forgets a parallel copy at an excluded site.
        let (site, _) = self.excluded_sites.iter().find(|(_, at)| is_prompt(**at))?;
        (placement.cause == Cause::Excluded).then(|| Alert {
            event: Event::FailedOver,
            site: Some(site.clone()),
            cluster: None,
        })
    }

    fn drain(&self, placement: &Placement) -> Option<Alert> {
        let stays = placement.copies.iter().find(|copy| {
            copy.role != CopyRole::Stopping
                && self.cordoned.contains(&copy.cluster)
                && self.gone_since(&copy.cluster).is_none()
        })?;
        Some(self.alert(Event::DrainWaits, Some(&stays.cluster)))
    }
}
