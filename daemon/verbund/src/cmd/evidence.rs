//! `verbund approve evidence` and `verbund reject evidence`: certificates and attestations of sites and clusters.
//! Evidence is registered with `verbund apply`, and counts at once; coordinators accept or reject it.

pub mod review;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::Command;
use verbund_model::view::Kind;
use verbund_operations::changes::change;
use verbund_texts::t;

use super::resource::{print_list, print_one};
use crate::app::App;
use crate::cli::EvidenceCommand;

pub async fn run(app: &App, command: EvidenceCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        EvidenceCommand::List => {
            let exit = print_list(app, &client, Kind::Evidence).await?;
            review::show(app, &client, None).await?;
            Ok(exit)
        }
        EvidenceCommand::Show { name } => {
            let exit = print_one(app, &client, Kind::Evidence, name.as_str()).await?;
            review::show(app, &client, Some(&name)).await?;
            Ok(exit)
        }
        EvidenceCommand::Accept { name, reason, confirm } => {
            review::decide(app, &client, name, (true, reason.unwrap_or_default()), &confirm).await
        }
        EvidenceCommand::Reject { name, reason, confirm } => {
            review::decide(app, &client, name, (false, reason), &confirm).await
        }
        EvidenceCommand::Delete { name, confirm } => {
            let what = format!("evidence/{name}");
            app.confirm(&t!("confirm-delete", what = what.as_str()), confirm.yes)?;
            app.change(&client, change(t!("about-delete", what = what), Command::DeleteEvidence { name })).await
        }
    }
}
