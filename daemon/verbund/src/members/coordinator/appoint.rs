//! `verbund coordinator appoint`: sites appoint coordinators when fewer than m are left. The sites
//! pass the appointment on as a file, because they may keep their roots offline.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{read_argument, say};
use verbund_config::files;
use verbund_identity::{AppointmentFile, sha256};
use verbund_model::resource::{CoordinatorSet, SiteSignature};
use verbund_model::{Accepted, PublicKey, SiteName};
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values::public_key;
use verbund_operations::members::appointment::{self, Submitted};
use verbund_operations::members::fingerprint::fingerprint;
use verbund_texts::{groups, local_of, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory};

/// Maximum size of an appointment's file, in bytes.
const MAX_FILE: u64 = 64 * 1024;

/// `approve appointment`
#[derive(Args)]
pub struct ApproveAppointment {
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub fn approve_appointment(app: &App, args: ApproveAppointment) -> Result<Exit, Failure> {
    let (path, local) = (&args.file, args.site.local()?);
    let mut file = parse(path, &read_argument(path, MAX_FILE)?)?;

    say(&t!("directive-signs-only"));
    say(&describe(&file));
    app.confirm(&t!("appoint-question"), args.confirm.yes)?;

    let source = app.passphrases().of_site(local.config.as_ref(), &mut say);
    let site = verbund_site::appointment::sign(&mut file, &local, source)?;
    files::replace(path, &file.to_bytes())?;

    let (name, count) = (path.display().to_string(), file.signatures.len());
    app.output.value(&file, || {
        t!("appoint-signed", file = name.as_str(), site = site.to_string(), count = count) + "\n"
    })?;
    say(&t!("appoint-next", command = format!("verbund submit {name}")));
    Ok(Exit::Ok)
}

/// `coordinator appoint`
#[derive(Args)]
pub struct CoordinatorAppoint {
    #[arg(long = "coordinator", value_name = "KEY|FILE", required = true, value_parser = public_key)]
    pub keys: Vec<PublicKey>,
    #[arg(long, value_name = "M")]
    pub threshold: u32,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

pub async fn appoint(app: &App, args: CoordinatorAppoint) -> Result<Exit, Failure> {
    let CoordinatorAppoint { keys, threshold, out } = args;
    let file = appointment::draft(&*app.client()?, keys, threshold).await?;

    let version = file.coordinators.version;
    let out = out.unwrap_or_else(|| format!("appointment-{version}.json").into());
    files::create(&out, &file.to_bytes())?;

    let path = out.display().to_string();
    app.output.value(&file, || describe(&file))?;
    say(&t!("appoint-drawn", file = path.as_str(), command = format!("verbund approve {path}")));
    Ok(Exit::Waiting)
}

/// `reject appointment`
#[derive(Args)]
pub struct RejectAppointment {
    #[arg(value_name = "HASH")]
    pub hash: HashPrefix,
    #[arg(long, value_name = "SITE")]
    pub site: Option<SiteName>,
}

pub async fn reject_appointment(app: &App, args: RejectAppointment) -> Result<Exit, Failure> {
    let client = app.client()?;
    let hash = appointment::find(&client, &args.hash).await?;
    if let Some(site) = args.site {
        return app.change(&client, appointment::withdraw(hash, site)).await;
    }

    let objection = appointment::object(hash);
    let accepted = client.write_if(objection.clone()).await?;
    let command = format!("verbund reject appointment {}", hash.short());
    app.tell(&objection.about, &accepted, Some(command))
}

/// Submits the text of an appointment's file.
pub async fn submit(app: &App, path: &Path, text: &str) -> Result<Exit, Failure> {
    let file = parse(path, text)?;
    let Submitted { hash, accepted, resource } =
        appointment::submit(&*app.client()?, &app.context()?.0, &file).await?;

    let (text, exit) = match (resource.as_ref().and_then(appointment::effective), &accepted) {
        (Some(at), _) => (t!("appoint-noticed", effective = local_of(at)), Exit::Ok),
        (None, Accepted::Waiting { have, need, .. }) => {
            (t!("appoint-waiting", have = *have, need = *need), Exit::Waiting)
        }
        (None, _) => (t!("appoint-known"), Exit::Waiting),
    };
    let value = json!({ "appointment": hash, "accepted": accepted, "resource": resource });
    app.output.value(&value, || text + "\n")?;
    Ok(exit)
}

fn parse(path: &Path, text: &str) -> Result<AppointmentFile, Failure> {
    AppointmentFile::from_bytes(text.as_bytes()).map_err(|reason| {
        Failure::new(t!("appoint-form", path = path.display().to_string(), reason = reason))
    })
}

/// Describes everything that is signed, so that users can read it before they sign.
fn describe(file: &AppointmentFile) -> String {
    let CoordinatorSet { version, keys, threshold } = &file.coordinators;
    let mut table = Table::plain();
    table.fact(t!("column-federation"), groups(&file.federation.to_string()));
    table.fact(t!("column-hash"), groups(&sha256(&file.binding()).to_string()));
    table.fact(
        t!("column-coordinators"),
        t!("appoint-set", version = *version, m = *threshold, n = keys.len()),
    );
    let mut text = table.render();
    // People compare the fingerprints. `keys new` shows them to the owner of a key.
    text.extend(keys.iter().map(|key| format!("  {}  {key}\n", fingerprint(key))));
    for SiteSignature { site, .. } in &file.signatures {
        text += &format!("{}\n", t!("appoint-by", site = site.to_string()));
    }
    text
}

#[cfg(test)]
mod tests {
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::resource::Der;
    use verbund_model::{Algorithm, FederationId, Hash};

    use super::*;

    #[test]
    fn description_contains_every_key_in_full() {
        let keys: Vec<PublicKey> = (0..3)
            .map(|_| SoftwareKey::generate(Algorithm::P384).unwrap().public_key().clone())
            .collect();
        let coordinators = CoordinatorSet { version: 4, keys: keys.clone(), threshold: 2 };
        let mut file = AppointmentFile {
            federation: FederationId(Hash([0xab; 32])),
            generation: 0,
            coordinators,
            signatures: Vec::new(),
        };
        file.add(SiteSignature { site: "nord".parse().unwrap(), signature: Der(vec![1]) });

        let text = describe(&file);
        let is_shown =
            |key: &PublicKey| text.contains(&key.to_string()) && text.contains(&fingerprint(key));
        assert!(keys.iter().all(is_shown), "{text}");
        assert!(
            text.contains("abab abab") && text.contains("nord") && text.contains('4'),
            "{text}"
        );
    }
}
