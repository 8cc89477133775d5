//! `verbund create consent` and `verbund delete consent`: a customer allows that sites process its
//! data (Rahmenwerk 4.2).

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::Consent;
use verbund_model::view::Kind;
use verbund_model::{OrgName, SiteName, WorkloadName};
use verbund_operations::workloads::consent;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;
use crate::resources::get::print_list;

/// `consent`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum ConsentCommand {
    List,
    Withdraw {
        #[arg(value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

pub async fn run(app: &App, command: ConsentCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        ConsentCommand::List => print_list(app, &client, Kind::Consent).await,
        ConsentCommand::Withdraw { workload, confirm } => {
            app.confirm(&t!("confirm-withdraw", workload = workload.to_string()), confirm.yes)?;
            app.change(&client, consent::withdraw(workload)).await
        }
    }
}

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
