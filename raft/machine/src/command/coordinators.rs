//! Actions that need m of n coordinators: one proposes, the others approve, and the m-th approval
//! carries it out.

use std::collections::BTreeSet;
use verbund_model::phrase::{self};

use verbund_identity::key_id;
use verbund_model::resource::{
    Action, Admission, BadSetting, CoordinatorSet, Federation, KeyOwner, Node, NodeStanding,
    Policy, Proposal, RegisteredKey, Settings,
};
use verbund_model::{Accepted, Algorithm, Document, Hash, KeyId, NodeId, PublicKey, Refusal};

use crate::command_context::{CommandContext, Decision, check_key, conflict, invalid, within};
use crate::format::{FORMATS_CAN_BE_SKIPPED, NEED_TO_KNOW, NEIGHBOURS, may_follow};
use crate::limits::{MAX_COORDINATORS, MAX_DOCUMENT, MAX_POLICIES};
use crate::object::label;
use crate::state::State;
use crate::tables::Single;

/// Whether there are enough approvals.
pub(crate) enum Count {
    Waiting(Accepted),
    Enough,
}

impl CommandContext<'_> {
    /// Counts the approvals of present coordinators.
    pub(crate) fn count(&self, subject: Hash, approvals: &BTreeSet<KeyId>) -> Count {
        let coordinators = &self.federation().coordinators;
        let have = coordinators.keys.iter().filter(|key| approvals.contains(&key_id(key))).count();
        let (have, need) = (u32::try_from(have).unwrap_or(u32::MAX), coordinators.threshold);
        if have >= need {
            Count::Enough
        } else {
            Count::Waiting(Accepted::Waiting { subject, have, need })
        }
    }

    pub(crate) fn propose(&mut self, action: &Action) -> Decision {
        if let Action::IssueDirective { directive } = action {
            return self.propose_directive(directive);
        }
        let hash = self.author.payload;
        self.absent::<Proposal>(&hash)?;
        self.check_action(action)?;
        let proposal = Proposal {
            hash,
            action: action.clone(),
            coordinator_set_version: self.federation().coordinators.version,
            approvals: BTreeSet::from([self.author.key]),
            done: false,
        };
        self.settle(proposal)
    }

    pub(crate) fn approve(&mut self, subject: &Hash) -> Decision {
        if self.state.find::<Admission>(subject).is_some() {
            return self.approve_admission(subject);
        }
        if self.state.find::<Proposal>(subject).is_none() {
            return Err(Refusal::NotFound { what: phrase::admission_or_proposal(subject) });
        }
        self.agree(subject)
    }

    /// Adds the author's approval to a proposal.
    pub(super) fn agree(&mut self, hash: &Hash) -> Decision {
        let found = self.existing::<Proposal>(hash)?;
        if found.value.done || found.value.approvals.contains(&self.author.key) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let (made, current) =
            (found.value.coordinator_set_version, self.federation().coordinators.version);
        if made != current {
            return Err(conflict(phrase::proposal_void(made, current)));
        }
        let mut proposal = found.value.clone();
        let taken = self.new_operators_consent(&proposal);
        self.keep_living(&mut proposal.approvals);
        proposal.approvals.extend(taken);
        proposal.approvals.insert(self.author.key);
        self.check_action(&proposal.action)?;
        self.settle(proposal)
    }

    /// Stores the proposal, and carries it out if enough coordinators agree. The action was checked
    /// before.
    fn settle(&mut self, mut proposal: Proposal) -> Decision {
        match self.tally(&proposal) {
            Count::Waiting(waiting) => {
                self.put(proposal);
                Ok(waiting)
            }
            Count::Enough => {
                proposal.done = true;
                let action = proposal.action.clone();
                self.put(proposal);
                self.carry_out(action);
                Ok(self.changed())
            }
        }
    }

    fn check_action(&self, action: &Action) -> Result<(), Refusal> {
        match action {
            Action::SetPolicy { name, document } => {
                within(phrase::document, document.len() as u64, MAX_DOCUMENT)?;
                if name.as_str() == Policy::FEDERATION && self.state.format() >= NEED_TO_KNOW {
                    self.check_settings(document)?;
                }

                let new = u64::from(self.state.policy(name).is_none());
                within(
                    phrase::policies,
                    self.state.tables.policies.len() as u64 + new,
                    MAX_POLICIES,
                )
            }
            Action::DeletePolicy { name } => self.existing::<Policy>(name).map(|_| ()),
            Action::ReplaceVoter { lost } => self.check_lost(*lost),
            Action::SetCoordinators { keys, threshold } => {
                self.check_coordinators("action.setCoordinators", keys, *threshold)
            }
            Action::SetTimings { timings } => super::timings::check_timings(timings),
            Action::SwitchOn { format } => self.check_format(*format),
            Action::SetCryptoProfile { profile, leave_behind } => {
                self.check_crypto_profile(profile, leave_behind)
            }
            Action::ReplaceAnchor { site, certificate, voucher } => {
                self.check_anchor(site, certificate, voucher)
            }
            Action::HandOverWorkload { workload, organisation } => {
                self.check_hand_over(workload, organisation)
            }
            Action::AppointAdministrator { organisation, user, key } => {
                self.check_administrator(organisation, user, key)
            }
            // Coordinators agree to a directive by signing the directive itself.
            Action::IssueDirective { .. } => Err(conflict(phrase::directives_are_signed())),
        }
    }

    fn check_settings(&self, document: &Document) -> Result<(), Refusal> {
        let (settings, bad) = Settings::read(document);
        if let Some(BadSetting { field, reason }) = bad.into_iter().next() {
            return Err(Refusal::Invalid { field, reason });
        }

        let is_top =
            |name| self.state.organisation(name).is_some_and(|it| it.value.parent.is_none());
        let other = settings.named_organisations().find(|name| !is_top(name));
        other.map_or(Ok(()), |name| Err(invalid("document", phrase::budget_of_no_top(name))))
    }

    fn check_lost(&self, lost: NodeId) -> Result<(), Refusal> {
        let node = &self.existing::<Node>(&lost)?.value;
        if node.standing == NodeStanding::Removed {
            return Err(conflict(phrase::was_removed(label::<Node>(&lost))));
        }
        self.keep_a_voter(node)
    }

    /// Fails if these keys could not be the coordinators. `field` is where they are in the command.
    pub(crate) fn check_coordinators(
        &self,
        field: &str,
        keys: &[PublicKey],
        threshold: u32,
    ) -> Result<(), Refusal> {
        within(phrase::coordinators, keys.len() as u64, MAX_COORDINATORS)?;
        let set = CoordinatorSet { version: 0, keys: keys.to_vec(), threshold };
        if !set.is_sound() {
            let n = keys.len();
            return Err(invalid(field, phrase::bad_threshold(threshold, n)));
        }

        let field = format!("{field}.keys");
        let present = &self.federation().coordinators.keys;
        for key in keys {
            if !present.contains(key) {
                self.fresh_key(&field, key, &[Algorithm::P384])?;
                continue;
            }
            // Copying the current list must not renew a key that was not used for a year.
            let life = self.state.life_of(key_id(key));
            if !life.lives(self.now) {
                return Err(Refusal::KeyLapsed { key: life.key, since: life.expires });
            }
        }

        keys.iter().try_for_each(|key| check_key(&field, key, &[Algorithm::P384]))
    }

    fn carry_out(&mut self, action: Action) {
        match action {
            Action::SetPolicy { name, document } => self.put(Policy { name, document }),
            Action::DeletePolicy { name } => self.delete::<Policy>(&name),
            Action::ReplaceVoter { lost } => self.retire(lost),
            Action::SetCoordinators { keys, threshold } => self.set_coordinators(keys, threshold),
            Action::SetTimings { timings } => self.set_timings(timings),
            Action::SwitchOn { format } => self.switch_on(format),
            Action::SetCryptoProfile { profile, .. } => self.put(profile),
            Action::ReplaceAnchor { site, certificate, voucher } => {
                self.replace_anchor(&site, certificate, voucher)
            }
            Action::HandOverWorkload { workload, organisation } => {
                self.hand_over(&workload, &organisation)
            }
            Action::AppointAdministrator { organisation, user, key } => {
                self.appoint_administrator(&organisation, &user, &key);
            }
            // Never reached: a directive is recorded with its m-th signature.
            Action::IssueDirective { .. } => {}
        }
    }

    fn check_format(&self, format: u32) -> Result<(), Refusal> {
        let current = self.state.format();
        if may_follow(current, format) {
            return Ok(());
        }
        let reason = if current < FORMATS_CAN_BE_SKIPPED {
            phrase::not_next_format(format, current)
        } else {
            phrase::not_later_format(format, current)
        };
        Err(invalid("action.switchOn.format", reason))
    }

    /// Switches on a format and all between. Anything that a format converts must also be converted
    /// when it is skipped.
    fn switch_on(&mut self, format: u32) {
        let single = self.state.single().clone();
        if single.format < NEIGHBOURS && format >= NEIGHBOURS {
            self.state.establish_neighbours();
        }
        self.state.tables.single.put((), Single { format, ..single });

        let State { tables, index, .. } = &mut *self.state;
        index.set_format(format);
        tables.policies.iter().for_each(|(_, held)| index.policy(&held.value, true));
    }

    pub(crate) fn set_coordinators(&mut self, keys: Vec<PublicKey>, threshold: u32) {
        let federation = self.federation().clone();
        let old = &federation.coordinators;
        for key in old.keys.iter().filter(|key| !keys.contains(key)) {
            let id = key_id(key);
            self.revoke(&id);
            self.state.tables.proofs.take(&id);
            self.state.tables.losses.take(&id);
        }
        for key in keys.iter().filter(|key| !old.keys.contains(key)) {
            let id = key_id(key);
            self.put(RegisteredKey {
                id,
                key: key.clone(),
                owner: KeyOwner::Coordinator,
                revoked: false,
            });
        }
        let coordinators =
            CoordinatorSet { version: old.version.saturating_add(1), keys, threshold };
        self.put(Federation { coordinators, ..federation });
    }
}
