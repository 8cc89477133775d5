//! `verbund secret confirm-replaced`: confirms that a secret has kept no confidential value.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::{SecretName, WorkloadName};
use verbund_operations::workloads::secret::replacement;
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
    let secrets = replacement::open(client, &workload, &name).await?;
    if secrets.is_empty() {
        say(&t!("secret-nothing-to-confirm", secret = format!("{workload}.{name}")));
        return Ok(Exit::Ok);
    }
    secrets.iter().for_each(|(_, secret)| say(&replacement::statement(secret)));
    app.confirm(&t!("secret-replaced-question"), confirm.yes)?;

    for (version, secret) in secrets {
        let change = replacement::confirm(secret.workload, secret.name, version);
        let about = change.about.clone();
        app.tell(&about, &client.write_if(change).await?, None)?;
    }
    Ok(Exit::Ok)
}
