//! A customer's consent that sites process the data of a workload (Rahmenwerk 4.2).

use verbund_client::Change;
use verbund_model::resource::Consent;
use verbund_model::{Command, WorkloadName};
use verbund_texts::t;

use crate::changes::change;

#[must_use]
pub fn give(consent: Consent) -> Change {
    let about = t!("about-consent", workload = consent.workload.to_string());
    change(about, Command::GiveConsent { consent })
}

#[must_use]
pub fn withdraw(workload: WorkloadName) -> Change {
    let about = t!("about-withdraw", workload = workload.to_string());
    change(about, Command::WithdrawConsent { workload })
}
