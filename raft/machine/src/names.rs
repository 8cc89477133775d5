//! Answers where a DNS name leads. Nothing here changes the state.

use verbund_model::resource::{
    CopyPhase, CopyRole, DnsZone, Mode, PlacedCopy, ServedName, Workload,
};
use verbund_model::{ClusterName, HostName, WorkloadName};

use crate::state::State;

impl State {
    /// Returns the closest zone that contains a name.
    #[must_use]
    pub fn zone_of(&self, host: &HostName) -> Option<&DnsZone> {
        host.with_parents().find_map(|name| self.zone(&name)).map(|held| &held.value)
    }

    /// Returns the workload that has a name, if the name's zone still lists its organisation.
    #[must_use]
    pub fn named(&self, host: &HostName) -> Option<(&Workload, &ServedName)> {
        let workload = &self.workload(self.index.hosts.get(host)?)?.value;
        let name = workload.spec.names.iter().find(|name| name.host == *host)?;
        self.zone_of(host)?
            .organisations
            .contains(&workload.organisation)
            .then_some((workload, name))
    }

    /// Returns the names of all workloads.
    pub fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.index.hosts.keys()
    }

    /// Returns true if a workload has a name below this one.
    #[must_use]
    pub fn has_names_below(&self, host: &HostName) -> bool {
        self.index.hosts_below.count(host) > 0
    }

    /// Returns the clusters to which the names of a workload lead. A parallel workload prefers
    /// ready copies at sites that are not lost. No name leads to an excluded site.
    #[must_use]
    pub fn leads_to(&self, name: &WorkloadName) -> Vec<&ClusterName> {
        let (Some(workload), Some(placement)) = (self.workload(name), self.placement(name)) else {
            return Vec::new();
        };
        let active = placement.value.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let mut active: Vec<&PlacedCopy> =
            active.filter(|copy| !self.is_at_excluded_site(&copy.cluster)).collect();
        let answers = |copy: &&PlacedCopy| copy.phase == CopyPhase::Ready && self.serves(copy);
        if matches!(workload.value.spec.mode, Mode::Parallel { .. }) && active.iter().any(answers) {
            active.retain(answers);
        }
        active.into_iter().map(|copy| &copy.cluster).collect()
    }
}
