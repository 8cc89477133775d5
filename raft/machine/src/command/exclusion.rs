//! The changes that an exclusion makes in the state: standing, nodes, keys, invitations, offerings,
//! orders, and the places of workloads.

use std::collections::BTreeSet;
use verbund_model::phrase::{self};

use verbund_identity::directive::Distrust;
use verbund_model::resource::{
    Cause, Invitation, InvitationUse, NodeStanding, Organisation, Site, Standing,
};
use verbund_model::{CatalogueName, Hash, KeyId, Refusal, SiteName, WorkloadName};
use verbund_planner::{BATCH, excluded};

use crate::command_context::{CommandContext, conflict};
use crate::reason::Purpose;
use crate::tables::{Distrusted, Trace};

impl CommandContext<'_> {
    /// Fails if no node that can vote would be left after this exclusion.
    pub(crate) fn keep_a_voter_beside(&self, reach: &Distrust) -> Result<(), Refusal> {
        let stays = self.state.active_nodes().any(|(node, site)| {
            !reach.nodes.contains(&node.value.id) && !reach.sites.contains(&site.value.name)
        });
        if stays { Ok(()) } else { Err(conflict(phrase::no_voter_left())) }
    }

    /// Carries out an exclusion. Everything was checked before.
    pub(crate) fn exclude(&mut self, reach: &Distrust, directive: Hash) {
        self.distrust(reach, directive);
        self.dismiss(reach, Standing::Excluded);
        self.state.close_databases_known_to(reach, self.index);
        self.move_workloads_away(&reach.sites);
    }

    /// Ends memberships: changes the standing, and removes nodes with their votes, keys,
    /// invitations, offerings, findings and reports of stored data. An excluded member stays
    /// excluded.
    pub(super) fn dismiss(&mut self, reach: &Distrust, standing: Standing) {
        let changes = |found: Standing| found != standing && found != Standing::Excluded;
        self.lift_suspensions(|suspension| {
            let before = suspension.organisations.len() + suspension.sites.len();
            suspension.organisations.retain(|name| !reach.organisations.contains(name));
            suspension.sites.retain(|name| !reach.sites.contains(name));
            suspension.organisations.len() + suspension.sites.len() < before
        });

        for name in &reach.organisations {
            let Some(found) =
                self.state.find::<Organisation>(name).map(|found| found.value.clone())
            else {
                continue;
            };
            if changes(found.standing) {
                self.put(Organisation { standing, ..found });
            }
        }
        for name in &reach.sites {
            let Some(found) = self.state.find::<Site>(name).map(|found| found.value.clone()) else {
                continue;
            };
            if changes(found.standing) {
                self.put(Site { standing, ..found });
            }
        }

        for node in &reach.nodes {
            if self.state.node(node).is_some_and(|node| node.value.standing == NodeStanding::Active)
            {
                self.retire(*node);
            }
        }

        reach.keys.iter().for_each(|key| self.revoke(key));
        self.take_invitations_back(reach);
        self.take_offerings_down(reach);
        self.end_orders_of(&reach.organisations);
        reach.sites.iter().for_each(|site| self.drop_findings(site));
        for site in &reach.sites {
            self.state.clusters_of(site).for_each(|cluster| self.forget_stored_at(&cluster));
        }
    }

    fn distrust(&mut self, reach: &Distrust, directive: Hash) {
        let sites = reach.sites.iter().cloned().map(Trace::Site);
        let organisations = reach.organisations.iter().cloned().map(Trace::Organisation);
        let nodes = reach.nodes.iter().copied().map(Trace::Node);
        let keys = reach.keys.iter().copied().map(Trace::Key);
        for trace in sites.chain(organisations).chain(nodes).chain(keys) {
            if !self.state.tables.distrusted.contains(&trace) {
                self.state.tables.distrusted.put(trace, Distrusted(directive));
            }
        }
    }

    fn take_invitations_back(&mut self, reach: &Distrust) {
        let concerned = |invitation: &&crate::Held<Invitation>| {
            let Invitation { site, organisation, used, .. } = &invitation.value;
            *used == InvitationUse::Open
                && (reach.sites.contains(site) || reach.organisations.contains(organisation))
        };
        let open: Vec<Invitation> = self
            .state
            .invitations()
            .filter(concerned)
            .map(|invitation| invitation.value.clone())
            .collect();
        for invitation in open {
            self.put(Invitation { used: InvitationUse::Revoked, ..invitation });
        }
    }

    /// Deletes offerings. Their organisation cannot return under its name, so they could never be
    /// shown again, and clients that watch the catalogue see that they are gone.
    fn take_offerings_down(&mut self, reach: &Distrust) {
        let gone: Vec<CatalogueName> =
            self.state.offerings_of(&reach.organisations).cloned().collect();
        gone.iter().for_each(|name| self.remove_entry(name));
    }

    /// Plans the first batch of workloads that ran at excluded sites, the most urgent first. The
    /// rest is due work. This ignores who decides on a workload's failover, because m coordinators
    /// ordered the exclusion. Only a workload that would start without its data waits for its
    /// owner. A copy that may still run there is stopped by its own protection, never by a report
    /// from the site.
    fn move_workloads_away(&mut self, sites: &BTreeSet<SiteName>) {
        let mut concerned: Vec<WorkloadName> = excluded(&self.state.index.inventory, sites);
        concerned.retain(|name| self.state.living(name).is_ok());
        concerned.truncate(BATCH);
        self.move_batch(&concerned, &Cause::Excluded, &Purpose::Exclusion);
    }
}

impl crate::State {
    /// Returns the catalogue entries of organisations, by name.
    pub(crate) fn offerings_of<'a>(
        &'a self,
        organisations: &'a BTreeSet<verbund_model::OrgName>,
    ) -> impl Iterator<Item = &'a CatalogueName> {
        // Without any counted entry there is no need to search.
        let any = organisations.iter().any(|name| self.index.counts_of(name).catalogue_entries > 0);
        let all = self
            .catalogue()
            .filter(move |entry| any && organisations.contains(&entry.value.organisation));
        all.map(|entry| &entry.value.name)
    }

    /// Returns the users to whom the keys belong.
    pub(crate) fn users_of(
        &self,
        keys: &BTreeSet<KeyId>,
    ) -> BTreeSet<(verbund_model::OrgName, verbund_model::UserId)> {
        keys.iter().filter_map(|key| self.user_of(key)).collect()
    }
}
