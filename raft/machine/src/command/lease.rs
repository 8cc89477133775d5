//! The generations of clusters' leases (lease.md 8 and 14).

use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cluster, CopyRole, Lease, Placement, Presence, SignedFinding, Site, VoterFinding,
};
use verbund_model::{ClusterName, Refusal};

use crate::command_context::{CommandContext, Decision, conflict, invalid};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn open_lease(
        &mut self,
        name: &ClusterName,
        generation: u64,
        refusal: Option<&SignedFinding>,
    ) -> Decision {
        let site = self.existing::<Cluster>(name)?.value.site.clone();
        if self.state.is_excluded_site(&site) {
            return Err(Refusal::Excluded { what: label::<Site>(&site) });
        }
        if self.state.find::<Presence>(&site).is_some_and(|presence| presence.value.lost) {
            return Err(conflict(phrase::site_was_lost(site)));
        }

        let last = self.state.find::<Lease>(name).map(|found| found.value.clone());
        let number = last.as_ref().map_or(0, |lease| lease.generation);
        if number.checked_add(1) != Some(generation) {
            let what = label::<Lease>(name);
            return Err(conflict(phrase::not_next_generation(generation, what, number)));
        }
        let in_place = self.check_cause(name, last.as_ref(), refusal)?;

        self.put(Lease { cluster: name.clone(), generation, open: true, opened_at: self.index });
        if in_place {
            self.carry_over(name, number, generation);
        } else {
            self.resolve_if_well(name);
        }
        Ok(self.changed())
    }

    /// Checks why another generation is opened: none is open, or a voter refuses the open one.
    /// Returns true for a refusal.
    fn check_cause(
        &mut self,
        name: &ClusterName,
        last: Option<&Lease>,
        refusal: Option<&SignedFinding>,
    ) -> Result<bool, Refusal> {
        let Some(open) = last.filter(|lease| lease.open) else {
            let none = phrase::nothing_to_refuse();
            return refusal.map_or(Ok(false), |_| Err(invalid("refusal", none)));
        };
        let Some(refusal) = refusal else {
            let what = label::<Lease>(name);
            return Err(conflict(phrase::refusal_needed(open.generation, what)));
        };
        let finding =
            VoterFinding::LeaseEnded { cluster: name.clone(), generation: open.generation };
        self.check_refusal(&finding, refusal)?;
        Ok(true)
    }

    /// Moves running copies to the generation that replaces theirs, because the lease's holder is
    /// alive. They count as running until the *new* one has ended.
    fn carry_over(&mut self, cluster: &ClusterName, from: u64, to: u64) {
        for name in self.state.index.copies.of(cluster) {
            let Some(found) = self.state.find::<Placement>(&name) else { continue };
            let mut placement = found.value.clone();
            let under = |copy: &&mut verbund_model::resource::PlacedCopy| {
                copy.cluster == *cluster
                    && copy.generation == from
                    && copy.role != CopyRole::Standby
            };
            let Some(copy) = placement.copies.iter_mut().find(under) else { continue };
            copy.generation = to;
            self.put(placement);
        }
    }
}
