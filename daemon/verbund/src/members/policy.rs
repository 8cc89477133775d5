//! `verbund federation set-policy` and `verbund delete policy`: propose a change of a policy, which
//! m coordinators must approve.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::Action;
use verbund_model::view::Kind;
use verbund_model::{Command, Document, PolicyName};
use verbund_operations::changes::change;
use verbund_operations::workloads::apply;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

/// `policy`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum PolicyCommand {
    List,
    Show {
        #[arg(value_name = "POLICY")]
        name: PolicyName,
    },
    Delete {
        #[arg(value_name = "POLICY")]
        name: PolicyName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

pub async fn run(app: &App, command: PolicyCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (about, action) = match command {
        PolicyCommand::List => {
            return crate::resources::get::print_list(app, &client, Kind::Policy).await;
        }
        PolicyCommand::Show { name } => {
            return crate::resources::get::print_one(app, &client, Kind::Policy, name.as_str())
                .await;
        }
        PolicyCommand::Delete { name, confirm } => {
            app.confirm(&t!("confirm-delete", what = format!("policies/{name}")), confirm.yes)?;
            (t!("about-delete-policy", name = name.to_string()), Action::DeletePolicy { name })
        }
    };
    app.change(&client, change(about, Command::Propose { action })).await
}

/// `federation set-policy`
#[derive(Args)]
pub struct FederationSetPolicy {
    #[arg(value_name = "POLICY")]
    pub name: PolicyName,
    #[arg(short = 'f', long, value_name = "FILE")]
    pub file: PathBuf,
}

pub async fn set_policy(app: &App, args: FederationSetPolicy) -> Result<Exit, Failure> {
    let FederationSetPolicy { name, file } = args;
    let client = app.client()?;

    let documents = apply::documents(&file)?;
    let [document] = documents.as_slice() else {
        return Err(Failure::usage(t!("policy-one-document", count = documents.len())));
    };
    let document =
        Document::from_value(document).ok_or_else(|| Failure::usage(t!("policy-no-document")))?;

    let about = t!("about-set-policy", name = name.to_string());
    app.change(
        &client,
        change(about, Command::Propose { action: Action::SetPolicy { name, document } }),
    )
    .await
}
