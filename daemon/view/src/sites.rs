//! Describes a site that requests admission, and lists the fingerprints of its keys.

use verbund_client::failure::Failure;
use verbund_model::resource::Admission;
use verbund_operations::members::fingerprint::{Fingerprint, of_request};
use verbund_texts::{groups, t};

use crate::Table;

pub fn table(fingerprints: &[Fingerprint]) -> Table {
    let mut table = Table::plain();
    for fingerprint in fingerprints {
        table.row(vec![fingerprint.label.clone(), groups(&fingerprint.hash.to_string())]);
    }
    table
}

/// Returns the request, and the fingerprints of the site's keys.
pub fn request_tables(admission: &Admission) -> Result<(Table, Table), Failure> {
    Ok((facts(admission), table(&of_request(&admission.request)?)))
}

pub fn facts(admission: &Admission) -> Table {
    let request = &admission.request;
    let addresses =
        request.addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let mut facts = Table::plain();
    facts.fact(t!("column-site"), request.site.to_string());
    facts.fact(t!("column-organisation"), request.organisation.to_string());
    facts.fact(t!("column-land"), request.land.to_string());
    facts.fact(
        t!("column-addresses"),
        if addresses.is_empty() { t!("approve-no-address") } else { addresses },
    );
    facts.fact(t!("column-approvals"), admission.approvals.len().to_string());
    facts
}
