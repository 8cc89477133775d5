//! The members that this node treats as excluded (I7).

use std::collections::BTreeSet;

use verbund_machine::State;
use verbund_model::{ClusterName, OrgName, SiteName};
use verbund_node::NodeHandle;

/// The members that this node's directives exclude. The log may not have recorded them yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Excluded {
    sites: BTreeSet<SiteName>,
    organisations: BTreeSet<OrgName>,
}

impl Excluded {
    pub fn at(node: &NodeHandle) -> Self {
        Self { sites: node.distrusted_sites(), organisations: node.distrusted_organisations() }
    }

    pub fn has_organisation(&self, state: &State, organisation: &OrgName) -> bool {
        self.organisations.contains(organisation) || state.is_excluded_organisation(organisation)
    }

    pub fn has_site(&self, state: &State, site: &SiteName) -> bool {
        self.sites.contains(site) || state.is_excluded_site(site)
    }

    pub fn has_cluster(&self, state: &State, cluster: &ClusterName) -> bool {
        state.cluster(cluster).is_some_and(|held| self.has_site(state, &held.value.site))
    }

    /// Returns true if the log lacks the exclusion of one of its sites.
    pub fn is_ahead_of(&self, state: &State) -> bool {
        self.sites.iter().any(|site| state.site(site).is_some() && !state.is_excluded_site(site))
    }
}
