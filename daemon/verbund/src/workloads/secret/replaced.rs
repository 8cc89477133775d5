//! `verbund secret confirm-replaced`: the owner's word that a secret has kept no confidential value.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::{SecretName, WorkloadName};
use verbund_operations::workloads::secret::{existing, replacement};
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

#[derive(Args, Clone)]
pub struct ConfirmReplaced {
    #[arg(value_name = "SECRET")]
    pub name: SecretName,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn confirm(app: &App, client: &Client, args: ConfirmReplaced) -> Result<Exit, Failure> {
    let ConfirmReplaced { name, workload, confirm } = args;
    let (version, secret) = existing(client, &workload, &name).await?;
    say(&replacement::statement(&secret));
    app.confirm(&t!("secret-replaced-question"), confirm.yes)?;

    let change = replacement::confirm(workload, name, version);
    let about = change.about.clone();
    app.tell(&about, &client.write_if(change).await?, None)
}
