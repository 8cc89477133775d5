//! Evidence about sites and clusters (DVS-005, DVS-006).

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{Cluster, Evidence, EvidenceSubject, Site};
use verbund_model::{Accepted, EvidenceName, Refusal};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::{MAX_EVIDENCE, MAX_MEASURED};
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn apply_evidence(&mut self, evidence: &Evidence) -> Decision {
        self.check_exists(&evidence.subject)?;
        form::text("evidence.issuer", &evidence.issuer, true)?;
        if evidence.valid_until <= self.now {
            let (found, now) = (Phrase::Time(evidence.valid_until), Phrase::Time(self.now));
            return Err(invalid("evidence.validUntil", phrase::allowed_after(found, now)));
        }
        if evidence.kind.is_measured() {
            self.check_measured(evidence)?;
        }

        match self.state.find::<Evidence>(&evidence.name) {
            Some(old) if old.value == *evidence => {
                return Ok(Accepted::Unchanged { version: old.version });
            }
            Some(old) if old.value.subject != evidence.subject => {
                return Err(conflict(phrase::evidence_of_another(&evidence.name)));
            }
            Some(_) => {}
            None => {
                let count = self.state.index.evidence.count(&evidence.subject);
                within(phrase::evidence_of_subject, count + 1, MAX_EVIDENCE)?;
            }
        }
        self.check_after_rejection(evidence)?;

        self.put(evidence.clone());
        Ok(self.changed())
    }

    pub(super) fn check_exists(&self, subject: &EvidenceSubject) -> Result<(), Refusal> {
        match subject {
            EvidenceSubject::Site(site) => self.existing::<Site>(site).map(drop),
            EvidenceSubject::Cluster(cluster) => self.existing::<Cluster>(cluster).map(drop),
        }
    }

    /// Evidence about a site counts for all its clusters, so the kind must fit the subject.
    fn check_measured(&self, evidence: &Evidence) -> Result<(), Refusal> {
        let kind = evidence.subject.measured_kind();
        if evidence.kind != kind {
            return Err(invalid(
                "evidence.kind",
                phrase::allowed_is(evidence.kind.as_str(), kind.as_str()),
            ));
        }

        let latest = self.now.saturating_add(MAX_MEASURED);
        if evidence.valid_until > latest {
            let [found, now, latest] = [evidence.valid_until, self.now, latest].map(Phrase::Time);
            return Err(invalid(
                "evidence.validUntil",
                phrase::allowed_between(found, now, latest),
            ));
        }
        Ok(())
    }

    pub(crate) fn delete_evidence(&mut self, name: &EvidenceName) -> Decision {
        self.existing::<Evidence>(name)?;
        self.check_not_rejected(name)?;
        self.forget_evidence(name);
        Ok(self.changed())
    }
}

impl State {
    /// Returns all evidence about a site or a cluster itself, also if it has ended.
    #[must_use]
    pub fn evidence_of(&self, subject: &EvidenceSubject) -> Vec<&Evidence> {
        let names = self.index.evidence.of(subject).into_iter();
        names.filter_map(|name| Some(&self.evidence_named(&name)?.value)).collect()
    }
}
