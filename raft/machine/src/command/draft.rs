//! Directives that collect their signatures in the log.
//!
//! A proposal contains the directive's bytes with the proposer's signature, and all other
//! coordinators sign exactly these bytes. So the result proves itself to every daemon and in every
//! export, like a directive that was passed on as a file. A leader cannot add, change or replace
//! anything. The m-th signature records the directive.

use std::collections::BTreeSet;
use verbund_model::phrase::{self};

use verbund_identity::Directive;
use verbund_identity::directive::signatures;
use verbund_model::resource::{Action, Der, DirectiveSignature, Proposal, SignedDirective};
use verbund_model::{Accepted, Hash, KeyId, Refusal};

use super::directive::refusal;
use super::repair::refuse_repair;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::MAX_DRAFTS;

const FIELD: &str = "action.issueDirective.directive";

impl CommandContext<'_> {
    pub(crate) fn propose_directive(&mut self, signed: &SignedDirective) -> Decision {
        let hash = self.author.payload;
        self.absent::<Proposal>(&hash)?;
        let approvals = self.check_draft(signed)?;
        if !approvals.contains(&self.author.key) {
            return Err(invalid(FIELD, phrase::proposer_signs()));
        }

        let (void, waiting): (Vec<_>, Vec<_>) = self
            .state
            .proposals()
            .map(|held| &held.value)
            .filter(|one| drafted(one).is_some())
            .partition(|one| self.is_void(one));
        let own =
            waiting.iter().filter(|one| proposer(one) == Some(self.author.key)).count() as u64;
        within(phrase::drafts_of_coordinator, own + 1, MAX_DRAFTS)?;

        // Void proposals are deleted: they are large, and directives that were issued are stored by
        // themselves.
        let void: Vec<Hash> = void.into_iter().map(|one| one.hash).collect();
        let coordinator_set_version = self.federation().coordinators.version;
        let action = Action::IssueDirective { directive: signed.clone() };
        let accepted = self.gather(Proposal {
            hash,
            action,
            coordinator_set_version,
            approvals,
            done: false,
        })?;
        void.iter().for_each(|hash| self.delete::<Proposal>(hash));
        Ok(accepted)
    }

    pub(crate) fn sign_directive(&mut self, proposal: &Hash, signature: &Der) -> Decision {
        let found = self.existing::<Proposal>(proposal)?;
        let Some(draft) = drafted(&found.value) else {
            return Err(conflict(phrase::only_directives_are_signed()));
        };
        if found.value.done || found.value.approvals.contains(&self.author.key) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let mut directive = draft.clone();
        directive
            .signatures
            .push(DirectiveSignature { key: self.author.key, signature: signature.clone() });
        let approvals = self.check_draft(&directive)?;
        let found = found.value.clone();
        self.gather(Proposal { action: Action::IssueDirective { directive }, approvals, ..found })
    }

    /// Stores the proposal, and records its directive if enough coordinators have signed.
    fn gather(&mut self, proposal: Proposal) -> Decision {
        let (have, need) = (proposal.approvals.len(), self.federation().coordinators.threshold);
        if have < need as usize {
            let have = u32::try_from(have).unwrap_or(u32::MAX);
            let waiting = Accepted::Waiting { subject: proposal.hash, have, need };
            self.put(proposal);
            return Ok(waiting);
        }
        if let Some(directive) = drafted(&proposal) {
            self.enter_directive(directive)?;
        }
        self.put(Proposal { done: true, ..proposal });
        Ok(self.changed())
    }

    /// Returns the signers of a directive that could be issued now. Fails if it cannot be issued,
    /// or if anybody else signed.
    fn check_draft(&self, signed: &SignedDirective) -> Result<BTreeSet<KeyId>, Refusal> {
        let federation = self.federation();
        // A repair is for a log that accepts no writes, so it travels as a file.
        let directive = refuse_repair(signed)
            .and_then(|()| Directive::for_federation(&signed.payload.0, federation))
            .map_err(|error| refusal(&error))?;
        if directive.generation != federation.generation {
            let (found, current) = (directive.generation, federation.generation);
            return Err(Refusal::WrongGeneration { found, current });
        }
        if directive.order.recovery().is_some() {
            return Err(invalid(FIELD, phrase::recovery_is_a_file()));
        }
        if self.is_overtaken(&directive) {
            let number = directive.number;
            return Err(conflict(phrase::directive_in_force(number)));
        }
        self.check_chain(&directive)?;
        self.keep_a_voter_beside(&self.state.reach(&directive.order))?;
        signatures(signed, federation, self.verifier).map_err(|error| refusal(&error))
    }

    /// Returns true if another directive has this number already. Two with the same number would be
    /// a fork.
    fn is_overtaken(&self, directive: &Directive) -> bool {
        self.state.directives().any(|other| other.value.number == directive.number)
    }

    /// Returns true if a proposed directive can no longer be signed.
    fn is_void(&self, proposal: &Proposal) -> bool {
        let is_old = proposal.coordinator_set_version != self.federation().coordinators.version;
        let directive =
            drafted(proposal).and_then(|signed| Directive::from_payload(&signed.payload.0).ok());
        proposal.done || is_old || directive.is_none_or(|directive| self.is_overtaken(&directive))
    }

    /// Marks the proposal of a recorded directive as done. The directive may have been submitted
    /// with all its signatures.
    pub(crate) fn settle_draft(&mut self, hash: &Hash, signed: &SignedDirective) {
        let waits = |one: &Proposal| {
            !one.done && drafted(one).is_some_and(|draft| Directive::hash_of(draft) == *hash)
        };
        let found: Vec<Proposal> = self
            .state
            .proposals()
            .map(|held| &held.value)
            .filter(|one| waits(one))
            .cloned()
            .collect();
        for proposal in found {
            let approvals = signed.signatures.iter().map(|signature| signature.key).collect();
            let action = Action::IssueDirective { directive: signed.clone() };
            self.put(Proposal { action, approvals, done: true, ..proposal });
        }
    }

    /// Withdraws the author's approval of a proposal. Anybody who kept the signature of a directive
    /// can still use it.
    pub(crate) fn withdraw_approval(&mut self, hash: &Hash) -> Decision {
        let found = self.existing::<Proposal>(hash)?;
        if found.value.done {
            return Err(conflict(phrase::proposal_done()));
        }
        let mut proposal = found.value.clone();
        if !proposal.approvals.remove(&self.author.key) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        if let Action::IssueDirective { directive } = &mut proposal.action {
            directive.signatures.retain(|signature| signature.key != self.author.key);
        }
        if proposal.approvals.is_empty() {
            self.delete::<Proposal>(hash)
        } else {
            self.put(proposal)
        }
        Ok(self.changed())
    }
}

/// Returns the directive that a proposal would issue.
const fn drafted(proposal: &Proposal) -> Option<&SignedDirective> {
    match &proposal.action {
        Action::IssueDirective { directive } => Some(directive),
        _ => None,
    }
}

/// Returns the first signer.
fn proposer(proposal: &Proposal) -> Option<KeyId> {
    drafted(proposal)?.signatures.first().map(|signature| signature.key)
}
