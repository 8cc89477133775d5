//! `verbund coordinator appoint`: sites appoint coordinators when fewer than m are left. The sites
//! pass the appointment on as a file, because they may keep their roots offline.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_argument, say};
use verbund_config::files;
use verbund_identity::{AppointmentFile, sha256};
use verbund_keys::SiteKeys;
use verbund_machine::limits::MAX_SITE_SIGNATURES;
use verbund_model::resource::{CoordinatorSet, Der, Federation, SiteSignature};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, Command, Hash, PublicKey, SiteName};
use verbund_operations::changes::change;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values::public_key;
use verbund_operations::members::fingerprint::fingerprint;
use verbund_operations::resource::by_prefix;
use verbund_operations::status::DECLARED_LOST;
use verbund_site::local_site::LocalSite;
use verbund_site::unlocking::Unlocking;
use verbund_texts::{groups, local_of, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory};

/// Maximum size of an appointment's file, in bytes.
const MAX_FILE: u64 = 64 * 1024;

/// `coordinator appoint`
#[derive(Subcommand)]
pub enum AppointCommand {
    #[command(hide = true)]
    Submit {
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    #[command(hide = true)]
    Withdraw {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
        #[arg(long, value_name = "SITE")]
        site: SiteName,
    },
}

pub async fn run(app: &App, command: AppointCommand) -> Result<Exit, Failure> {
    match command {
        AppointCommand::Submit { file } => {
            submit(app, &file, &read_argument(&file, MAX_FILE)?).await
        }
        AppointCommand::Withdraw { hash, site } => withdraw(app, &hash, site).await,
    }
}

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
    let ApproveAppointment { file, site, confirm } = args;
    sign(app, &file, &site.local()?, confirm.yes)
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
    new(app, keys, threshold, out.as_deref()).await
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
    let RejectAppointment { hash, site } = args;
    match site {
        Some(site) => withdraw(app, &hash, site).await,
        None => object(app, &hash).await,
    }
}

/// Creates the file of an appointment. It refers to the current set of coordinators, so that it
/// cannot be used later.
async fn new(
    app: &App,
    keys: Vec<PublicKey>,
    threshold: u32,
    out: Option<&Path>,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let found = client.list(Kind::Federation).await?.value;
    let found = found.first().ok_or_else(|| Failure::new(t!("invite-no-federation")))?;
    let federation: Federation = from_resource(found)?;
    let status = client.status().await?;
    let living = status.coordinators.keys.iter().filter(|life| life.lives(status.now)).count();
    let need = federation.coordinators.threshold;
    if living >= need as usize {
        let is_declared = status.alarms.iter().any(|alarm| alarm.name == DECLARED_LOST);
        return Err(Failure::new(t!("appoint-needless", living = living, need = need))
            .remedy(if is_declared {
                t!("appoint-later-remedy")
            } else {
                t!("appoint-needless-remedy")
            })
            .exit_with(Exit::CheckFailed));
    }
    let version = federation.coordinators.version.saturating_add(1);
    let coordinators = CoordinatorSet { version, keys, threshold };
    if !coordinators.is_sound() {
        return Err(Failure::usage(t!(
            "appoint-unsound",
            n = coordinators.keys.len(),
            m = threshold
        )));
    }
    let (federation, generation) = (federation.id, federation.generation);
    let file = AppointmentFile { federation, generation, coordinators, signatures: Vec::new() };
    let default = format!("appointment-{version}.json");
    let out = out.unwrap_or_else(|| Path::new(&default));
    files::create(out, &file.to_bytes())?;
    let path = out.display().to_string();
    app.output.value(&file, || describe(&file))?;
    say(&t!("appoint-drawn", file = path.as_str(), command = format!("verbund approve {path}")));
    Ok(Exit::Waiting)
}

/// Signs with the root in a directory. Needs no network, because the directory may be on an offline
/// medium with only the root.
fn sign(app: &App, path: &Path, local: &LocalSite, yes: bool) -> Result<Exit, Failure> {
    let mut file = read(path)?;
    say(&describe(&file));
    app.confirm(&t!("appoint-question"), yes)?;
    let keys = local.keys();
    let unlocking = Unlocking::of_root(
        app.passphrases().of_site(local.config.as_ref(), &mut say),
        &keys,
        None,
    )?;
    let (domain, signature) =
        SiteKeys::sign_for_site(&keys, &file.binding(), &unlocking.as_stored())?;
    file.add(SiteSignature { site: domain.site.clone(), signature: Der(signature) });
    files::replace(path, &file.to_bytes())?;
    let (name, count) = (path.display().to_string(), file.signatures.len());
    app.output.value(&file, || {
        t!("appoint-signed", file = name.as_str(), site = domain.site.to_string(), count = count)
            + "\n"
    })?;
    say(&t!("appoint-next", command = format!("verbund submit {name}")));
    Ok(Exit::Ok)
}

/// Submits the text of an appointment's file.
pub async fn submit(app: &App, path: &Path, text: &str) -> Result<Exit, Failure> {
    let file = parse(path, text)?;
    let client = app.client()?;
    if file.federation != client.context().federation {
        return Err(Failure::new(t!("appoint-other-federation", context = app.context()?.0)));
    }
    if file.signatures.is_empty() {
        return Err(Failure::usage(t!("appoint-unsigned")));
    }
    let about = t!("about-appoint");
    let mut last = None;
    // Every replica verifies each signature, so the log accepts only some at a time.
    for some in file.signatures.chunks(usize::try_from(MAX_SITE_SIGNATURES).unwrap_or(1)) {
        let (coordinators, signatures) = (file.coordinators.clone(), some.to_vec());
        last = Some(
            client
                .write(about.clone(), Command::AppointCoordinators { coordinators, signatures })
                .await?,
        );
    }
    let hash = sha256(&file.binding());
    let found = client.get(Kind::Appointment, &hash.to_string()).await?.map(|read| read.value);
    let effective = found.as_ref().and_then(effective);
    let text = match (&last, &effective) {
        (_, Some(effective)) => t!("appoint-noticed", effective = effective.as_str()),
        (Some(Accepted::Waiting { have, need, .. }), None) => {
            t!("appoint-waiting", have = *have, need = *need)
        }
        _ => t!("appoint-known"),
    };
    app.output
        .value(&json!({ "appointment": hash, "accepted": last, "resource": found }), || {
            text + "\n"
        })?;
    Ok(if effective.is_some() { Exit::Ok } else { Exit::Waiting })
}

async fn withdraw(app: &App, hash: &HashPrefix, site: SiteName) -> Result<Exit, Failure> {
    let client = app.client()?;
    let appointment = find(&client, hash).await?;
    let about = t!("about-withdraw-appointment", site = site.to_string());
    app.change(&client, change(about, Command::WithdrawAppointment { site, appointment })).await
}

async fn object(app: &App, hash: &HashPrefix) -> Result<Exit, Failure> {
    let client = app.client()?;
    let appointment = find(&client, hash).await?;
    let about = t!("about-object-appointment");
    let accepted =
        client.write(about.clone(), Command::ObjectToAppointment { appointment }).await?;
    app.tell(&about, &accepted, Some(format!("verbund reject appointment {}", appointment.short())))
}

async fn find(client: &Client, hash: &HashPrefix) -> Result<Hash, Failure> {
    Ok(by_prefix(client, Kind::Appointment, hash).await?.metadata.name.parse()?)
}

fn read(path: &Path) -> Result<AppointmentFile, Failure> {
    parse(path, &read_argument(path, MAX_FILE)?)
}

fn parse(path: &Path, text: &str) -> Result<AppointmentFile, Failure> {
    AppointmentFile::from_bytes(text.as_bytes()).map_err(|reason| {
        Failure::new(t!("appoint-form", path = path.display().to_string(), reason = reason))
    })
}

/// Returns when the appointment takes effect, as a text.
pub fn effective(appointment: &Resource) -> Option<String> {
    appointment.status["effective"].as_str().map(local_of)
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
    use verbund_model::{Algorithm, FederationId};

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
        let is_shown = |key: &PublicKey| {
            text.contains(&key.to_string())
                && text.contains(&verbund_operations::members::fingerprint::fingerprint(key))
        };
        assert!(keys.iter().all(is_shown), "{text}");
        assert!(
            text.contains("abab abab") && text.contains("nord") && text.contains('4'),
            "{text}"
        );
    }
}
