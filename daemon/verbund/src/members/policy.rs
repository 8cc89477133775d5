//! `verbund federation set-policy`: proposes a policy, which m coordinators must approve.

use std::io::{self, IsTerminal as _};
use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::PolicyName;
use verbund_model::resource::Policy;
use verbund_operations::members::policy;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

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

    // With a single coordinator, the settings count at once. A script gets no question.
    if is_federation && has_notes && io::stdin().is_terminal() {
        app.confirm(&t!("confirm-settings"), args.confirm.yes)?;
    }
    app.change(&client, change).await
}
