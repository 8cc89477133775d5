//! Hands a workload of an excluded organisation over to another one.
//!
//! The operator of a workload decides which programs get its secrets and its data. So a handover
//! needs m coordinators, as the exclusion did. It also needs the consent of a user who may run
//! workloads in the new organisation, because nobody is made responsible for what others built.
//!
//! The former owner knows the values of the secrets, so they name that owner until the new one has
//! replaced them.

use std::collections::BTreeSet;

use verbund_identity::key_id;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    ChangeTicket, Incident, KeyOwner, Organisation, Proposal, UserRole, Workload,
};
use verbund_model::{Accepted, Hash, KeyId, OrgName, Refusal, WorkloadName};

use super::coordinators::Count;
use crate::authority::{can_give, new_owner};
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::MAX_WORKLOADS;

impl CommandContext<'_> {
    pub(crate) fn check_hand_over(&self, name: &WorkloadName, to: &OrgName) -> Result<(), Refusal> {
        let owner = &self.living(name)?.organisation;
        if !self.state.is_excluded_organisation(owner) {
            return Err(conflict(phrase::workload_of_another(name, owner)));
        }
        let roles = &self.existing::<Organisation>(to)?.value.roles;
        self.state.check_organisation(to)?;
        if !can_give(roles, UserRole::Softwarebetreiber, self.state.format()) {
            return Err(invalid(
                "action.handOverWorkload.organisation",
                phrase::cannot_give_role(to, UserRole::Softwarebetreiber),
            ));
        }
        let count = self.state.index.counts_of(to).workloads;
        within(phrase::workloads_of_organisation, count + 1, MAX_WORKLOADS)
    }

    /// Records the new operator's consent.
    pub(crate) fn take_workload(&mut self, hash: &Hash) -> Decision {
        let found = self.existing::<Proposal>(hash)?;
        if new_owner(&found.value).is_none() {
            return Err(conflict(phrase::nothing_handed_over()));
        }
        self.agree(hash)
    }

    /// Counts the approvals of a proposal. A handover needs one more: the consent of the new
    /// operator.
    pub(crate) fn tally(&self, proposal: &Proposal) -> Count {
        let Some(organisation) = new_owner(proposal) else {
            return self.count(proposal.hash, &proposal.approvals);
        };
        let coordinators = &self.federation().coordinators;
        let agreed = coordinators
            .keys
            .iter()
            .filter(|key| proposal.approvals.contains(&key_id(key)))
            .count();
        let agreed = u32::try_from(agreed).unwrap_or(u32::MAX).min(coordinators.threshold);
        let have =
            agreed + u32::from(self.consenting_key(organisation, &proposal.approvals).is_some());
        let need = coordinators.threshold.saturating_add(1);
        if have < need {
            Count::Waiting(Accepted::Waiting { subject: proposal.hash, have, need })
        } else {
            Count::Enough
        }
    }

    /// Returns the key that gave the new operator's consent, if its owner still has that right.
    pub(crate) fn new_operators_consent(&self, proposal: &Proposal) -> Option<KeyId> {
        self.consenting_key(new_owner(proposal)?, &proposal.approvals)
    }

    fn consenting_key(&self, organisation: &OrgName, approvals: &BTreeSet<KeyId>) -> Option<KeyId> {
        let may_run = |key: &&KeyId| {
            let Some(key) = self.state.key(key).filter(|key| !key.value.revoked) else {
                return false;
            };
            let KeyOwner::User { organisation: of, user } = &key.value.owner else { return false };
            let role = self.state.role_of(&key.value.id, (of, user), UserRole::Softwarebetreiber);
            of == organisation && role.is_some_and(|role| role.sites.is_empty())
        };
        approvals.iter().find(may_run).copied()
    }

    /// Gives the workload, with its orders, data, changes and incidents, to another organisation.
    /// Everything was checked before.
    pub(crate) fn hand_over(&mut self, name: &WorkloadName, to: &OrgName) {
        let Ok(workload) = self.living(name).cloned() else { return };
        self.hand_orders_over(name, &workload.organisation, to);
        self.put(Workload { organisation: to.clone(), ..workload });
        self.hand_stored_over(name, to);
        for change in self.state.index.changes.of(name) {
            if let Some(change) =
                self.state.find::<ChangeTicket>(&change).map(|found| found.value.clone())
            {
                self.put(ChangeTicket { organisation: to.clone(), ..change });
            }
        }
        for incident in self.state.index.incidents.of(name) {
            if let Some(incident) =
                self.state.find::<Incident>(&incident).map(|found| found.value.clone())
            {
                self.put(Incident { organisation: to.clone(), ..incident });
            }
        }
    }
}
