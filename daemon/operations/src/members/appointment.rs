//! Appointments: sites appoint coordinators when fewer than m are left. The sites pass the
//! appointment on as a file, because they may keep their roots offline.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::{AppointmentFile, sha256};
use verbund_machine::limits::MAX_SITE_SIGNATURES;
use verbund_model::resource::CoordinatorSet;
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, Command, Hash, PublicKey, SiteName};
use verbund_texts::t;

use crate::changes::change;
use crate::documents::prefix::HashPrefix;
use crate::members::proposal::federation;
use crate::resource::by_prefix;
use crate::status::DECLARED_LOST;

/// An appointment whose signatures are in the log.
#[derive(Debug)]
pub struct Submitted {
    pub hash: Hash,
    /// The answer to the last signatures.
    pub accepted: Accepted,
    /// `None` if the log does not list the appointment.
    pub resource: Option<Resource>,
}

/// Creates an appointment without signatures. It refers to the current set of coordinators, so that
/// it cannot be used later. Fails if enough coordinators are left to decide themselves.
pub async fn draft(
    client: &Client,
    keys: Vec<PublicKey>,
    threshold: u32,
) -> Result<AppointmentFile, Failure> {
    let federation = federation(client).await?;
    let status = client.status().await?;

    let living = status.coordinators.keys.iter().filter(|life| life.lives(status.now)).count();
    let need = federation.coordinators.threshold;
    if living >= need as usize {
        let is_declared = status.alarms.iter().any(|alarm| alarm.name == DECLARED_LOST);
        let remedy =
            if is_declared { t!("appoint-later-remedy") } else { t!("appoint-needless-remedy") };
        return Err(Failure::new(t!("appoint-needless", living = living, need = need))
            .remedy(remedy)
            .exit_with(Exit::CheckFailed));
    }

    let version = federation.coordinators.version.saturating_add(1);
    let coordinators = CoordinatorSet { version, keys, threshold };
    if !coordinators.is_sound() {
        let count = coordinators.keys.len();
        return Err(Failure::usage(t!("appoint-unsound", n = count, m = threshold)));
    }

    let (federation, generation) = (federation.id, federation.generation);
    Ok(AppointmentFile { federation, generation, coordinators, signatures: Vec::new() })
}

/// Submits the signatures of an appointment. Fails if it has none, or belongs to another federation
/// than the client's context, whose name is `context`.
pub async fn submit(
    client: &Client,
    context: &str,
    file: &AppointmentFile,
) -> Result<Submitted, Failure> {
    if file.federation != client.context().federation {
        return Err(Failure::new(t!("appoint-other-federation", context = context)));
    }

    // Every replica verifies each signature, so the log accepts only some at a time.
    let mut last = None;
    for some in file.signatures.chunks(usize::try_from(MAX_SITE_SIGNATURES).unwrap_or(1)) {
        let (coordinators, signatures) = (file.coordinators.clone(), some.to_vec());
        let command = Command::AppointCoordinators { coordinators, signatures };
        last = Some(client.write(t!("about-appoint"), command).await?);
    }
    let accepted = last.ok_or_else(|| Failure::usage(t!("appoint-unsigned")))?;

    let hash = sha256(&file.binding());
    let resource = client.get(Kind::Appointment, &hash.to_string()).await?.map(|read| read.value);
    Ok(Submitted { hash, accepted, resource })
}

/// Returns the hash of the only appointment that begins with `prefix`.
pub async fn find(client: &Client, prefix: &HashPrefix) -> Result<Hash, Failure> {
    Ok(by_prefix(client, Kind::Appointment, prefix).await?.metadata.name.parse()?)
}

/// Returns the change with which a site withdraws its signature.
#[must_use]
pub fn withdraw(appointment: Hash, site: SiteName) -> Change {
    let about = t!("about-withdraw-appointment", site = site.to_string());
    change(about, Command::WithdrawAppointment { site, appointment })
}

/// Returns the change with which a coordinator objects.
#[must_use]
pub fn object(appointment: Hash) -> Change {
    change(t!("about-object-appointment"), Command::ObjectToAppointment { appointment })
}

/// Returns when the appointment takes effect, in RFC 3339. `None` while it lacks signatures.
#[must_use]
pub fn effective(appointment: &Resource) -> Option<&str> {
    appointment.status["effective"].as_str()
}
