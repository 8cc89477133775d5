//! A customer's consent that its data is processed at sites (Rahmenwerk 4.2).

use verbund_model::phrase::{self};
use verbund_model::resource::{Consent, Site, Workload};
use verbund_model::{Accepted, Refusal, WorkloadName};

use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::CONSENT_BINDS_CUSTOMER;
use crate::limits::MAX_LIST;
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn give_consent(&mut self, consent: &Consent) -> Decision {
        let workload = &self.existing::<Workload>(&consent.workload)?.value;
        if workload.customer.as_ref() != Some(&consent.customer) {
            return Err(invalid(
                "consent.customer",
                phrase::data_of_another(&consent.workload, &consent.customer),
            ));
        }
        within(|| phrase::number_of("consent.sites"), consent.sites.len() as u64, MAX_LIST)?;
        for site in &consent.sites {
            self.existing::<Site>(site)?;
        }
        let old = self.state.find::<Consent>(&consent.workload);
        if let Some(old) = old.filter(|old| old.value == *consent) {
            return Ok(Accepted::Unchanged { version: old.version });
        }
        self.put(consent.clone());
        Ok(self.changed())
    }

    /// Without consent, nothing is placed, and the next plan stops the running copies.
    pub(crate) fn withdraw_consent(&mut self, workload: &WorkloadName) -> Decision {
        self.existing::<Consent>(workload)?;
        self.delete::<Consent>(workload);
        Ok(self.changed())
    }
}

impl State {
    /// Fails if a workload would lose a customer that has not withdrawn its consent. A former member
    /// can no longer do that, so its consent does not bind.
    pub(super) fn check_customer_stays(&self, workload: &Workload) -> Result<(), Refusal> {
        let consent = self.consent(&workload.name);
        let Some(consent) = consent.filter(|_| self.format() >= CONSENT_BINDS_CUSTOMER) else {
            return Ok(());
        };

        let customer = &consent.value.customer;
        let is_member =
            self.organisation(customer).is_some_and(|found| found.value.standing.is_member());
        if is_member && workload.customer.as_ref() != Some(customer) {
            return Err(conflict(phrase::consent_binds_customer(&workload.name, customer)));
        }
        Ok(())
    }
}
