//! `verbund secret confirm-replaced`: confirms that a secret has kept no confidential value.

use clap::Args;
use serde_json::json;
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
    } else {
        secrets.iter().for_each(|(_, secret)| say(&replacement::statement(secret)));
        app.confirm(&t!("secret-replaced-question"), confirm.yes)?;
    }

    let mut confirmed = Vec::new();
    for (version, secret) in secrets {
        confirmed.push(format!("{workload}.{}", secret.name));
        client.write_if(replacement::confirm(secret.workload, secret.name, version)).await?;
    }

    let line = |secret: &String| t!("secret-confirmed", secret = secret.as_str()) + "\n";
    app.output
        .value(&json!({ "confirmed": confirmed }), || confirmed.iter().map(line).collect())?;
    Ok(Exit::Ok)
}
