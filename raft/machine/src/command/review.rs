//! Coordinators review evidence. Evidence that a site's operator registers counts at once. A
//! coordinator who rejects it ends that.
//!
//! Rejected evidence counts again once a coordinator accepts it, or accepts its replacement under
//! the same name. It cannot be deleted, and no other evidence of its kind can be registered beside
//! it. Otherwise the operator could simply register it again.

use verbund_model::phrase::{self};
use verbund_model::resource::{Evidence, EvidenceKind, EvidenceReview};
use verbund_model::{Accepted, EvidenceName, Refusal};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict};
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn review_evidence(
        &mut self,
        name: &EvidenceName,
        accepted: bool,
        reason: &str,
    ) -> Decision {
        let version = self.existing::<Evidence>(name)?.version;
        form::text("reason", reason, !accepted)?;
        let (evidence, reason, by) = (name.clone(), reason.to_owned(), self.author.key);
        let review = EvidenceReview { evidence, version, accepted, reason, by };
        match self.state.find::<EvidenceReview>(name) {
            Some(old) if old.value == review => Ok(Accepted::Unchanged { version: old.version }),
            _ => {
                self.put(review);
                Ok(self.changed())
            }
        }
    }

    /// Fails if the evidence would bypass a rejection with another name or kind.
    pub(super) fn check_after_rejection(&self, evidence: &Evidence) -> Result<(), Refusal> {
        for name in self.state.index.evidence.of(&evidence.subject) {
            let Some(other) =
                self.state.find::<Evidence>(&name).filter(|_| self.state.is_rejected(&name))
            else {
                continue;
            };
            // Each document is about another rule.
            let is_beside = name != evidence.name && evidence.kind == EvidenceKind::Document;
            if !is_beside && (name == evidence.name) != (other.value.kind == evidence.kind) {
                return Err(conflict(phrase::evidence_replaced_wrong(name)));
            }
        }
        Ok(())
    }

    pub(super) fn check_not_rejected(&self, name: &EvidenceName) -> Result<(), Refusal> {
        if self.state.is_rejected(name) {
            return Err(conflict(phrase::evidence_rejected(name)));
        }
        Ok(())
    }

    /// Deletes evidence together with its review.
    pub(super) fn forget_evidence(&mut self, name: &EvidenceName) {
        self.delete::<Evidence>(name);
        if self.state.find::<EvidenceReview>(name).is_some() {
            self.delete::<EvidenceReview>(name);
        }
    }
}

impl State {
    /// Returns true if a coordinator rejected the evidence, and none has accepted it since.
    #[must_use]
    pub fn is_rejected(&self, name: &EvidenceName) -> bool {
        self.find::<EvidenceReview>(name).is_some_and(|review| !review.value.accepted)
    }
}
