//! Directives in the log. Each is recorded once, in the order of their chain. It does not matter
//! who submits it.
//!
//! A directive proves itself, and daemons act on it before the log records it. The log gives it an
//! index, and from there on apply trusts nothing that was excluded. **Two directives with the same
//! number both stay in force.** Coordinators who have no access to the log can issue two, by
//! mistake or in bad faith, and no exclusion may be lost because of another exclusion. Exclusions
//! only add up, so both can be carried out in either order. The chain is therefore a tree, in which
//! every directive follows a recorded one with the number before. A fork raises an alarm, because
//! at least one coordinator signed both.

use verbund_identity::{Directive, DirectiveError};
use verbund_model::phrase::{self, ToPhrase as _};
use verbund_model::resource::{RecordedDirective, SignedDirective};
use verbund_model::{Accepted, Hash, Refusal};

use super::repair::refuse_repair;
use crate::command_context::{CommandContext, Decision, conflict, invalid};
use crate::format::REPAIRS;

impl CommandContext<'_> {
    pub(crate) fn record_directive(&mut self, signed: &SignedDirective) -> Decision {
        let hash = Directive::hash_of(signed);
        if let Some(found) = self.state.find::<RecordedDirective>(&hash) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let known = if self.state.format() < REPAIRS { refuse_repair(signed) } else { Ok(()) };
        let directive =
            known.and_then(|()| Directive::verify(signed, self.federation(), self.verifier));
        let directive = directive.map_err(|error| {
            self.false_cause |= !is_overtaken(&error);
            refusal(&error)
        })?;
        if directive.order.recovery().is_some() {
            // Only the entry that continues the survivor's log may contain a recovery.
            return Err(Refusal::NotEnabled { what: phrase::unused_recovery() });
        }
        let accepted = self.enter(directive, signed)?;
        self.settle_draft(&hash, signed);
        Ok(accepted)
    }

    /// Records a verified directive, and carries it out.
    fn enter(&mut self, directive: Directive, signed: &SignedDirective) -> Decision {
        let hash = Directive::hash_of(signed);
        self.check_chain(&directive)?;
        if let Some(repair) = directive.order.repair() {
            self.repair(repair, directive.issued);
            self.store_directive(hash, directive, signed);
            return Ok(self.changed());
        }

        let reach = self.state.reach(&directive.order);
        self.keep_a_voter_beside(&reach)?;
        self.store_directive(hash, directive, signed);
        self.exclude(&reach, hash);
        Ok(self.changed())
    }

    /// Stores a verified directive, and notes whether another one has the same number.
    pub(crate) fn store_directive(
        &mut self,
        hash: Hash,
        directive: Directive,
        signed: &SignedDirective,
    ) {
        let beside = self.state.directives().find(|other| other.value.number == directive.number);
        let beside = beside.map(|other| other.value.hash);
        self.forked = beside.map(|_| directive.number);
        self.put(RecordedDirective {
            hash,
            number: directive.number,
            predecessor: directive.predecessor,
            coordinator_set_version: directive.coordinator_set_version,
            issued: directive.issued,
            order: directive.order,
            accept_quorum_loss: directive.accept_quorum_loss,
            signed: signed.clone(),
            beside,
        });
    }

    /// Records a directive whose signatures were collected in the log, and carries it out.
    pub(crate) fn enter_directive(&mut self, signed: &SignedDirective) -> Decision {
        let directive = Directive::verify(signed, self.federation(), self.verifier)
            .map_err(|error| refusal(&error))?;
        self.enter(directive, signed)
    }

    /// Fails unless a directive follows the federation itself, or a recorded one with the number
    /// before.
    pub(crate) fn check_chain(&self, directive: &Directive) -> Result<(), Refusal> {
        if directive.number == 1 {
            return Ok(()); // its form demands the federation's id
        }
        let (number, before) = (directive.number, &directive.predecessor);
        let found = self.state.find::<RecordedDirective>(before).map(|found| found.value.number);
        match found {
            Some(found) if found.checked_add(1) == Some(number) => Ok(()),
            Some(found) => Err(conflict(phrase::follows_number(number, found))),
            None => Err(missing(number, before)),
        }
    }
}

fn missing(number: u64, before: &Hash) -> Refusal {
    conflict(phrase::predecessor_missing(number, before.short()))
}

/// Returns true if an honest node can have submitted it, because the federation has moved on since.
fn is_overtaken(error: &DirectiveError) -> bool {
    match error {
        DirectiveError::WrongSet { found, current } => found < current,
        DirectiveError::WrongGeneration { found, current } => found < current,
        _ => false,
    }
}

pub(super) fn refusal(error: &DirectiveError) -> Refusal {
    match error {
        DirectiveError::Form { .. } => invalid("directive", phrase::directive_form()),
        DirectiveError::TooLarge { .. }
        | DirectiveError::TooManySignatures { .. }
        | DirectiveError::Version { .. }
        | DirectiveError::ShorterSurvivor { .. }
        | DirectiveError::Rule { .. } => invalid("directive", error.to_phrase()),
        DirectiveError::WrongFederation { found } => Refusal::WrongFederation { found: *found },
        DirectiveError::WrongGeneration { found, current } => {
            Refusal::WrongGeneration { found: *found, current: *current }
        }
        DirectiveError::WrongSet { .. }
        | DirectiveError::NamesCoordinator { .. }
        | DirectiveError::UnknownSigner { .. }
        | DirectiveError::SignedTwice { .. }
        | DirectiveError::BadSignature { .. }
        | DirectiveError::TooFew { .. } => Refusal::BadDirective { reason: error.to_phrase() },
    }
}
