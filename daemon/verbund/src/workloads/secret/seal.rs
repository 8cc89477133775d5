//! Seals a secret, either with the values from its author, or at a site that can open it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, say};
use verbund_identity::Precondition;
use verbund_join::enrolment::Enrolment;
use verbund_keys::secret::SealingContext;
use verbund_keys::{SiteKeys, reseal_secret};
use verbund_model::resource::{CopyRole, Placement, SealedSecret, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, SecretName, SiteName, WorkloadName};
use verbund_operations::changes::change;
use verbund_operations::resource::none;
use verbund_operations::workloads::secret::{
    Put, SecretToSeal, find, manifests, put, recipients, values,
};
use verbund_site::local_site::keys_directory;
use verbund_site::unlocking::Unlocking;
use verbund_texts::{listed, t};

use super::outcome;
use crate::app::App;
use crate::cli::Confirm;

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
    let workload = workload(client, &set.workload).await?;
    let values = manifests::as_named(
        &workload,
        &set.name,
        values::read(&set.values.files, set.values.env_file.as_deref(), &mut say)?,
    )?;
    let old = find(client, &set.workload, &set.name).await?;
    let to = recipients::resolve(client, &set.workload, &set.sites).await?;
    super::recipients::confirm(app, &to, &set.sites, &set.confirm)?;
    let to_seal = SecretToSeal {
        workload: &workload,
        name: &set.name,
        values: &values,
        to: &to,
        same_values: false,
    };
    seal(app, client, to_seal, set.delegate, old).await
}

/// Seals the same values for other recipients. The user must provide the values.
pub async fn reseal(app: &App, client: &Client, reseal: SecretReseal) -> Result<Exit, Failure> {
    if reseal.values.is_none() {
        return Err(
            Failure::usage(t!("secret-reseal-values")).remedy(t!("secret-reseal-values-remedy"))
        );
    }
    let workload = workload(client, &reseal.workload).await?;
    let Some(old) = find(client, &reseal.workload, &reseal.name).await? else {
        return Err(none(Kind::Secret, &format!("{}.{}", reseal.workload, reseal.name)));
    };
    let values = manifests::as_named(
        &workload,
        &reseal.name,
        values::read(&reseal.values.files, reseal.values.env_file.as_deref(), &mut say)?,
    )?;
    if values.keys() != old.1.sealed.keys {
        let (found, wanted) = (listed(values.keys()), listed(&old.1.sealed.keys));
        return Err(Failure::usage(t!("secret-other-keys", found = found, wanted = wanted)));
    }
    let to = recipients::resolve(client, &reseal.workload, &reseal.sites).await?;
    super::recipients::confirm(app, &to, &reseal.sites, &reseal.confirm)?;
    let to_seal = SecretToSeal {
        workload: &workload,
        name: &reseal.name,
        values: &values,
        to: &to,
        same_values: true,
    };
    seal(app, client, to_seal, reseal.delegate, Some(old)).await
}

async fn seal(
    app: &App,
    client: &Client,
    to_seal: SecretToSeal<'_>,
    delegate: Option<bool>,
    old: Option<(u64, SealedSecret)>,
) -> Result<Exit, Failure> {
    let SecretToSeal { workload, name, to, .. } = to_seal;
    let delegated = delegate.unwrap_or_else(|| old.as_ref().is_some_and(|(_, old)| old.delegated));
    let Put { revision, about, accepted } = put(client, &to_seal, delegated, old).await?;
    let full = format!("{}.{name}", workload.name);
    let sites: BTreeSet<SiteName> = to.keys().cloned().collect();
    told(app, &about, &accepted, &outcome(&full, revision, &sites))?;
    hints(client, workload, name, &sites).await?;
    Ok(Exit::Ok)
}

/// Adds recipients at a site that can open the secret, with its sealing key. The values never leave
/// this process.
pub async fn at_site(
    app: &App,
    client: &Client,
    reseal: &SecretReseal,
    directory: &Path,
) -> Result<Exit, Failure> {
    let full = format!("{}.{}", reseal.workload, reseal.name);
    let Some((version, secret)) = find(client, &reseal.workload, &reseal.name).await? else {
        return Err(none(Kind::Secret, &full));
    };
    if !secret.delegated {
        return Err(Failure::new(t!("secret-not-delegated", secret = full.as_str())).remedy(t!(
            "secret-not-delegated-remedy",
            organisation = secret.organisation.to_string()
        )));
    }
    let keys = keys_directory(directory);
    let (enrolment, _) = Enrolment::read(directory)?;
    if enrolment.federation != client.context().federation {
        return Err(Failure::new(t!(
            "node-other-federation",
            path = directory.display().to_string()
        )));
    }
    let mut to = recipients::resolve(client, &reseal.workload, &reseal.sites).await?;
    to.retain(|site, key| secret.sealed.recipients.get(site).is_none_or(|old| old.key != *key));
    if to.is_empty() {
        say(&t!("secret-sealed-to-all", secret = full.as_str()));
        return Ok(Exit::Ok);
    }
    super::recipients::confirm(app, &to, &reseal.sites, &reseal.confirm)?;
    let keys = SiteKeys::open(&keys, Unlocking::to_open(app.passphrase(), &keys)?.access())?;
    let site = keys.trust_domain().site.clone();
    let context = SealingContext::of(&client.context().federation, &secret);
    let revision = context.revision;
    let recipients =
        reseal_secret(&*keys.opener_of(&secret.sealed), &site, &context, &secret.sealed, &to)??;
    let about = t!("about-reseal", secret = full.as_str(), revision = revision);
    let (workload, name) = (reseal.workload.clone(), reseal.name.clone());
    let command = Command::ResealSecret { site, workload, name, revision, recipients };
    let precondition = Some(Precondition::Version(version));
    let accepted =
        client.write_if(Change { precondition, ..change(about.clone(), command) }).await?;
    let sites = to.into_keys().chain(secret.sealed.recipients.into_keys()).collect();
    told(app, &about, &accepted, &outcome(&full, revision, &sites))?;
    Ok(Exit::Ok)
}

fn told(
    app: &App,
    about: &str,
    accepted: &Accepted,
    value: &serde_json::Value,
) -> Result<(), Failure> {
    let version = match accepted {
        Accepted::Changed { version } | Accepted::Unchanged { version } => *version,
        _ => 0,
    };
    app.output.value(value, || t!("done-changed", about = about, version = version) + "\n")
}

async fn workload(client: &Client, name: &WorkloadName) -> Result<Workload, Failure> {
    let read = client.get(Kind::Workload, name.as_str()).await?;
    from_resource(&read.ok_or_else(|| none(Kind::Workload, name.as_str()))?.value)
}

/// Prints a hint if the workload does not name the secret, or runs at a site that cannot open it.
async fn hints(
    client: &Client,
    workload: &Workload,
    name: &SecretName,
    to: &BTreeSet<SiteName>,
) -> Result<(), Failure> {
    if !workload.spec.sealed().any(|needed| needed == name) {
        say(&t!(
            "secret-not-named",
            workload = workload.name.to_string(),
            secret = name.to_string()
        ));
        return Ok(());
    }
    let Some(read) = client.get(Kind::Placement, workload.name.as_str()).await? else {
        return Ok(());
    };
    let placement: Placement = from_resource(&read.value)?;
    for copy in placement.copies.iter().filter(|copy| copy.role != CopyRole::Stopping) {
        let Some(read) = client.get(Kind::Cluster, copy.cluster.as_str()).await? else { continue };
        let cluster: verbund_model::resource::Cluster = from_resource(&read.value)?;
        if !to.contains(&cluster.site) {
            let (site, cluster) = (cluster.site.to_string(), cluster.name.to_string());
            say(&t!(
                "secret-runs-elsewhere",
                workload = workload.name.to_string(),
                site = site,
                cluster = cluster
            ));
        }
    }
    Ok(())
}
