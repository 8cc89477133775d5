//! Hands a workload of a former member over to another organisation.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::resource::{Action, Proposal};
use verbund_model::view::Kind;
use verbund_model::{OrgName, WorkloadName};
use verbund_texts::t;

use crate::members::proposal::{self, federation};

/// What the new operator would get, and who must agree.
#[derive(Debug)]
pub struct Preview {
    /// The number of the workload's secrets. Its operator decides which programs get them.
    pub secrets: usize,
    /// The number of coordinators who must approve.
    pub approvals: u32,
}

pub async fn preview(client: &Client, workload: &WorkloadName) -> Result<Preview, Failure> {
    let all = client.list(Kind::Secret).await?.value;
    let secrets = all.iter().filter(|secret| secret.spec["workload"] == workload.as_str()).count();
    Ok(Preview { secrets, approvals: federation(client).await?.coordinators.threshold })
}

/// Returns the proposal that `organisation` runs the workload.
#[must_use]
pub fn propose(workload: WorkloadName, organisation: OrgName) -> Change {
    let about =
        t!("about-hand-over", workload = workload.as_str(), organisation = organisation.as_str());
    proposal::propose(about, Action::HandOverWorkload { workload, organisation })
}

/// Returns the workload that a proposal hands over, if it is a hand-over.
#[must_use]
pub const fn workload_of(proposal: &Proposal) -> Option<&WorkloadName> {
    match &proposal.action {
        Action::HandOverWorkload { workload, .. } => Some(workload),
        _ => None,
    }
}
