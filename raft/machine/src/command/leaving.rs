//! How an organisation, or one of its sites, leaves in good order: first all workloads move away,
//! then the membership ends. Nothing is distrusted because of it.

use verbund_identity::directive::Distrust;
use verbund_model::phrase::{self};
use verbund_model::resource::{LeaveStep, Organisation, Site, Standing};
use verbund_model::{Accepted, ClusterName, OrgName, Refusal, SiteName};

use crate::command_context::{CommandContext, Decision, conflict, gone};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn leave(
        &mut self,
        organisation: &OrgName,
        site: Option<&SiteName>,
        step: LeaveStep,
    ) -> Decision {
        let sites = self.sites_to_leave(organisation, site)?;
        match step {
            LeaveStep::Begin => self.begin_to_leave(organisation, &sites),
            LeaveStep::Stay => {
                self.change_standing(organisation, &sites, Standing::Leaving, Standing::Active)
            }
            LeaveStep::Finish => self.finish_leaving(organisation, site.is_none(), &sites),
        }
    }

    /// Returns the named site, or all member sites of the organisation.
    fn sites_to_leave(
        &self,
        organisation: &OrgName,
        site: Option<&SiteName>,
    ) -> Result<Vec<SiteName>, Refusal> {
        let Some(name) = site else {
            let own = self.state.sites().map(|site| &site.value);
            let own =
                own.filter(|site| site.organisation == *organisation && site.standing.is_member());
            return Ok(own.map(|site| site.name.clone()).collect());
        };
        let found = &self.existing::<Site>(name)?.value;
        if found.organisation != *organisation {
            let what = label::<Site>(name);
            return Err(conflict(phrase::of_organisation_not(
                what,
                &found.organisation,
                organisation,
            )));
        }
        if found.standing.is_member() {
            Ok(vec![name.clone()])
        } else {
            Err(gone(found.standing, label::<Site>(name)))
        }
    }

    fn begin_to_leave(&mut self, organisation: &OrgName, sites: &[SiteName]) -> Decision {
        for name in sites {
            // Otherwise a suspended site could lift its own suspension by deciding to stay.
            if self.existing::<Site>(name)?.value.standing == Standing::Suspended {
                return Err(Refusal::Suspended { what: label::<Site>(name) });
            }
        }
        self.keep_a_voter_beside(&Distrust {
            sites: sites.iter().cloned().collect(),
            ..Distrust::default()
        })?;
        self.change_standing(organisation, sites, Standing::Active, Standing::Leaving)
    }

    /// Changes the standing of the sites that have the standing `from`.
    fn change_standing(
        &mut self,
        organisation: &OrgName,
        sites: &[SiteName],
        from: Standing,
        to: Standing,
    ) -> Decision {
        let mut turned = false;
        for name in sites {
            let found = self.existing::<Site>(name)?.value.clone();
            if found.standing == from {
                self.put(Site { standing: to, ..found });
                turned = true;
            }
        }
        let version = self.existing::<Organisation>(organisation)?.version;
        Ok(if turned { self.changed() } else { Accepted::Unchanged { version } })
    }

    fn finish_leaving(
        &mut self,
        organisation: &OrgName,
        whole: bool,
        sites: &[SiteName],
    ) -> Decision {
        let clusters: Vec<ClusterName> =
            sites.iter().flat_map(|site| self.state.clusters_of(site)).collect();
        self.check_moved_out(sites, &clusters)?;
        if whole {
            self.check_no_ties(organisation)?;
        }
        for cluster in &clusters {
            self.remove_cluster(cluster)?;
        }
        let (sites, organisations) =
            (sites.iter().cloned().collect(), whole.then(|| organisation.clone()));
        let organisations = organisations.into_iter().collect();
        let reach =
            self.state.with_belongings(Distrust { sites, organisations, ..Distrust::default() });
        self.dismiss(&reach, Standing::Left);
        Ok(self.changed())
    }

    /// Fails while anything runs at the sites, or one of their nodes votes.
    fn check_moved_out(&self, sites: &[SiteName], clusters: &[ClusterName]) -> Result<(), Refusal> {
        for name in sites {
            if self.existing::<Site>(name)?.value.standing != Standing::Leaving {
                return Err(conflict(phrase::not_leaving(label::<Site>(name))));
            }
        }

        for cluster in clusters {
            let copies = self.state.index.copies.count(cluster);
            if copies > 0 {
                let what = label::<verbund_model::resource::Cluster>(cluster);
                return Err(conflict(phrase::copies_left_on(copies, what)));
            }
        }

        let voters = self.state.membership().0.voters();
        let votes = |node: &verbund_model::NodeId| {
            self.state.node(node).is_some_and(|node| sites.contains(&node.value.site))
        };
        match voters.iter().find(|node| votes(node)) {
            Some(node) => Err(conflict(phrase::still_votes(node))),
            None => Ok(()),
        }
    }

    /// Fails while the organisation has workloads, orders, or members below it.
    fn check_no_ties(&self, organisation: &OrgName) -> Result<(), Refusal> {
        let workloads = self.state.index.counts_of(organisation).workloads;
        if workloads > 0 {
            return Err(conflict(phrase::workloads_left(workloads, organisation)));
        }
        if self.state.index.orders.open.count(organisation) > 0 {
            return Err(conflict(phrase::orders_left(organisation)));
        }
        let below = |other: &&crate::Held<Organisation>| {
            other.value.parent.as_ref() == Some(organisation) && other.value.standing.is_member()
        };
        match self.state.organisations().find(below) {
            Some(other) => {
                let name = &other.value.name;
                Err(conflict(phrase::below_leaving(name, organisation)))
            }
            None => Ok(()),
        }
    }
}
