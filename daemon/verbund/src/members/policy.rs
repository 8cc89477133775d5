//! `verbund federation set-policy` and `verbund delete policy`: propose a change of a policy, which
//! m coordinators must approve.

use std::io::{self, IsTerminal as _};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::PolicyName;
use verbund_model::resource::Policy;
use verbund_model::view::Kind;
use verbund_operations::members::policy;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;
use crate::resources::get::{print_list, print_one};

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
    match command {
        PolicyCommand::List => print_list(app, &client, Kind::Policy).await,
        PolicyCommand::Show { name } => print_one(app, &client, Kind::Policy, name.as_str()).await,
        PolicyCommand::Delete { name, confirm } => {
            policy::notes(&client, &name, None)
                .await?
                .iter()
                .for_each(|note| verbund_client::say(note));
            app.confirm(&t!("confirm-delete", what = format!("policies/{name}")), confirm.yes)?;
            app.change(&client, policy::delete(name)).await
        }
    }
}

/// `federation set-policy`
#[derive(Args)]
pub struct FederationSetPolicy {
    #[arg(value_name = "POLICY")]
    pub name: PolicyName,
    #[arg(short = 'f', long, value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn set_policy(app: &App, args: FederationSetPolicy) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (is_federation, mut has_notes) = (args.name.as_str() == Policy::FEDERATION, false);
    let mut tell = |note: &str| {
        has_notes = true;
        verbund_client::say(note);
    };
    let change = policy::set(&client, args.name, &args.file, &mut tell).await?;

    // With a single coordinator, the settings count at once. Scripts for 0.4 expect no question.
    if is_federation && has_notes && io::stdin().is_terminal() {
        app.confirm(&t!("confirm-settings"), args.confirm.yes)?;
    }
    app.change(&client, change).await
}
