//! `verbund approve evidence` and `verbund reject evidence`: certificates and attestations of sites
//! and clusters. Evidence is registered with `verbund apply`, and counts at once; coordinators
//! accept or reject it.

pub mod review;

use clap::Args;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::EvidenceName;
use verbund_model::view::Kind;
use verbund_operations::members::review::Decision;

use crate::app::App;
use crate::cli::Confirm;
use crate::resources::get::print_list;

/// Lists all evidence, with the decisions of the coordinators.
pub async fn list(app: &App, client: &Client) -> Result<Exit, Failure> {
    let exit = print_list(app, client, Kind::Evidence).await?;
    review::show(client, None).await?;
    Ok(exit)
}

/// `approve evidence`
#[derive(Args)]
pub struct ApproveEvidence {
    #[arg(value_name = "EVIDENCE")]
    pub name: EvidenceName,
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn approve_evidence(app: &App, args: ApproveEvidence) -> Result<Exit, Failure> {
    let ApproveEvidence { name, reason, confirm } = args;
    let client = app.client()?;
    review::decide(app, &client, name, Decision::Accept, reason.unwrap_or_default(), &confirm).await
}

/// `reject evidence`
#[derive(Args)]
pub struct RejectEvidence {
    #[arg(value_name = "EVIDENCE")]
    pub name: EvidenceName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn reject_evidence(app: &App, args: RejectEvidence) -> Result<Exit, Failure> {
    let RejectEvidence { name, reason, confirm } = args;
    let client = app.client()?;
    review::decide(app, &client, name, Decision::Reject, reason, &confirm).await
}
