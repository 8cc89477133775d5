//! Seals a secret, either with the values from its author, or at a site that can open it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::{Accepted, SecretName, SiteName, WorkloadName};
use verbund_operations::action::Risk as _;
use verbund_operations::workloads::secret::setting::{self, Request, Risk, Values};
use verbund_operations::workloads::secret::{Put, values};
use verbund_site::reseal;
use verbund_texts::t;

use super::recipients;
use crate::app::App;
use crate::cli::Confirm;
use crate::output::warn;

/// Where the values come from.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct ValuesFrom {
    #[arg(long = "from-file", value_name = "KEY=FILE")]
    pub files: Vec<String>,
    #[arg(long = "from-env-file", value_name = "FILE")]
    pub env_file: Option<PathBuf>,
}

impl ValuesFrom {
    /// Returns true if no values were given.
    #[must_use]
    pub const fn is_none(&self) -> bool {
        self.files.is_empty() && self.env_file.is_none()
    }
}

/// `secret set`
#[derive(Args, Clone)]
pub struct SecretSet {
    #[arg(value_name = "SECRET")]
    pub name: SecretName,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[command(flatten)]
    pub values: ValuesFrom,
    #[arg(long, conflicts_with_all = ["files", "env_file"])]
    pub new_ca: bool,
    #[arg(long = "to", value_name = "SITE")]
    pub sites: Vec<SiteName>,
    #[arg(long, value_name = "BOOL")]
    pub delegate: Option<bool>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `secret reseal`
#[derive(Args, Clone)]
pub struct SecretReseal {
    #[arg(value_name = "SECRET")]
    pub name: SecretName,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[command(flatten)]
    pub values: ValuesFrom,
    #[arg(long, value_name = "DIR", conflicts_with_all = ["files", "env_file", "delegate"])]
    pub data_dir: Option<PathBuf>,
    #[arg(long = "to", value_name = "SITE")]
    pub sites: Vec<SiteName>,
    #[arg(long, value_name = "BOOL")]
    pub delegate: Option<bool>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Creates a secret, or replaces its values.
pub async fn set(app: &App, client: &Client, set: SecretSet) -> Result<Exit, Failure> {
    let SecretSet { name, workload, values, new_ca, sites, delegate, confirm } = set;
    let kind = if new_ca { Values::NewAuthority } else { Values::New };
    let request = Request { workload, name, values: kind, sites, delegate };
    seal(app, client, request, &values, &confirm).await
}

/// Seals the same values for other recipients. The user must provide the values.
pub async fn reseal(app: &App, client: &Client, args: SecretReseal) -> Result<Exit, Failure> {
    let SecretReseal { name, workload, values, sites, delegate, confirm, .. } = args;
    if values.is_none() {
        return Err(
            Failure::usage(t!("secret-reseal-values")).remedy(t!("secret-reseal-values-remedy"))
        );
    }

    let request = Request { workload, name, values: Values::Same, sites, delegate };
    seal(app, client, request, &values, &confirm).await
}

async fn seal(
    app: &App,
    client: &Client,
    request: Request,
    from: &ValuesFrom,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let (secret, named) = (format!("{}.{}", request.workload, request.name), request.sites.clone());
    let read = || values::read(&from.files, from.env_file.as_deref(), &mut say);

    let preview = setting::preview(client, request, read).await?;
    // The user can still answer no.
    let (before, after): (Vec<&Risk>, Vec<_>) =
        preview.risks.iter().partition(|risk| matches!(risk, Risk::Ordered { .. }));
    before.iter().for_each(|risk| warn(&risk.text()));
    recipients::confirm(app, &preview.to, &named, confirm)?;
    let put = setting::submit(client, &preview, &[]).await?;

    print_result(app, &secret, &put, &preview.to.keys().cloned().collect())?;
    after.iter().for_each(|risk| say(&risk.text()));
    put.reminder.iter().for_each(|text| say(text));
    Ok(Exit::Ok)
}

/// Adds recipients at a site that can open the secret.
pub async fn at_site(
    app: &App,
    client: &Client,
    args: &SecretReseal,
    directory: &Path,
) -> Result<Exit, Failure> {
    let SecretReseal { name, workload, sites, confirm, .. } = args;
    let secret = format!("{workload}.{name}");

    let preview = reseal::preview(client, directory, workload, name, sites).await?;
    if preview.added.is_empty() {
        say(&t!("secret-sealed-to-all", secret = secret));
        return Ok(Exit::Ok);
    }
    recipients::confirm(app, &preview.added, sites, confirm)?;

    let put = reseal::submit(client, &preview, app.passphrase()).await?;
    print_result(app, &secret, &put, &preview.recipients())?;
    Ok(Exit::Ok)
}

fn print_result(
    app: &App,
    secret: &str,
    put: &Put,
    to: &BTreeSet<SiteName>,
) -> Result<(), Failure> {
    let version = match put.accepted {
        Accepted::Changed { version } | Accepted::Unchanged { version } => version,
        _ => 0,
    };
    let value = json!({ "secret": secret, "revision": put.revision, "recipients": to });
    let text = || t!("done-changed", about = put.about.as_str(), version = version) + "\n";
    app.output.value(&value, text)
}
