//! `verbund create consent`: a customer allows that sites process its data (Rahmenwerk 4.2).

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::Consent;
use verbund_model::{OrgName, SiteName, WorkloadName};
use verbund_operations::workloads::consent;

use crate::app::App;

/// `create consent`
#[derive(Args)]
pub struct CreateConsent {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "ORG")]
    pub customer: OrgName,
    #[arg(long = "site", value_name = "SITE")]
    pub sites: Vec<SiteName>,
}

pub async fn create_consent(app: &App, args: CreateConsent) -> Result<Exit, Failure> {
    let CreateConsent { workload, customer, sites } = args;
    let given = Consent { customer, workload, sites: sites.into_iter().collect() };
    app.change(&*app.client()?, consent::give(given)).await
}
