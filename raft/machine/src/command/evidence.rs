//! Evidence about sites and clusters (DVS-005, DVS-006).

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{Cluster, Evidence, EvidenceSubject, Site};
use verbund_model::{Accepted, EvidenceName};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::MAX_EVIDENCE;

impl CommandContext<'_> {
    pub(crate) fn apply_evidence(&mut self, evidence: &Evidence) -> Decision {
        match &evidence.subject {
            EvidenceSubject::Site(site) => drop(self.existing::<Site>(site)?),
            EvidenceSubject::Cluster(cluster) => drop(self.existing::<Cluster>(cluster)?),
        }
        form::text("evidence.issuer", &evidence.issuer, true)?;
        if evidence.valid_until <= self.now {
            let (found, now) = (Phrase::Time(evidence.valid_until), Phrase::Time(self.now));
            return Err(invalid("evidence.validUntil", phrase::allowed_after(found, now)));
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

    pub(crate) fn delete_evidence(&mut self, name: &EvidenceName) -> Decision {
        self.existing::<Evidence>(name)?;
        self.check_not_rejected(name)?;
        self.forget_evidence(name);
        Ok(self.changed())
    }
}
