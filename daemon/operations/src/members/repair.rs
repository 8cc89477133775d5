//! Drafts the directives that end a stall without a recovery. This needs no quorum. Coordinators
//! sign and submit them like any other.

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{Der, DirectiveAction, Federation, Millis, Repair, SignedDirective};
use verbund_model::view::Kind;
use verbund_texts::{age, listed, local, t};

use super::directive::outlook::Outlook;
use super::directive::signing::{Origin, Preview};
use super::exclusion::check_signer;
use super::recovery::{gather_from, next_directive};

/// How far the clocks of coordinator and site may differ, in milliseconds.
const MAX_SKEW: Millis = 30_000;

/// An unsigned repair.
pub struct Draft {
    pub preview: Preview,
    /// The number of coordinators that must sign it.
    pub threshold: u32,
}

/// Asks the sites for their last directive, and drafts the next one. Fails if no site answers, or
/// if the site knows that the context's key does not belong to a coordinator.
pub async fn draft(
    client: &Client,
    repair: Repair,
    reason: Option<String>,
    tell: &mut impl FnMut(&str),
) -> Result<Draft, Failure> {
    let found = gather_from(client, &client.endpoints_with(repair.roots())?, tell).await?;
    let reason = reason.unwrap_or_else(|| usual_reason(&repair));
    let directive = next_directive(&found, DirectiveAction::Repair { repair, reason })?;
    match with_coordinators(client, directive.coordinator_set_version).await {
        Ok(Some(federation)) => check_signer(&federation, client.author().await?.id())?,
        Ok(None) => {}
        // Nobody may be able to log in before the repair.
        Err(failure) => tell(&crate::unread::text(&failure)),
    }

    let signed = SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    let origin = Origin::Drafted { accepts_quorum_loss: false };
    Ok(Draft {
        preview: Preview { directive, signed, outlook: Outlook::default(), origin },
        threshold: found.answered.first().map_or(0, |view| view.threshold),
    })
}

/// Returns the federation, if the context's site knows this set of coordinators.
async fn with_coordinators(client: &Client, version: u64) -> Result<Option<Federation>, Failure> {
    let found = client.list_stale(Kind::Federation).await?;
    let federation: Option<Federation> = found.first().map(from_resource).transpose()?;
    Ok(federation.filter(|one| one.coordinators.version == version))
}

/// Returns the repair that sets the federation's time to the clocks. Fails if this machine's clock
/// differs from the site's.
pub async fn set_time(client: &Client) -> Result<Repair, Failure> {
    let status = client.status().await?;
    let difference = client.clock_difference(&status.site).unwrap_or_default();
    if difference > MAX_SKEW {
        return Err(Failure::new(t!("repair-clocks-differ", difference = age(difference)))
            .remedy(t!("repair-clocks-differ-remedy")));
    }

    let others = client.other_statuses(&status.site).await;
    let all = others.iter().chain([&status]);
    // The alarm also covers entries that are not applied.
    let alarms = all.clone().flat_map(|one| &one.alarms).filter(|one| one.name == "log-time-ahead");
    let times = all.map(|one| one.time).chain(alarms.map(|alarm| alarm.since));
    let log_time = times.max().unwrap_or_default();
    Ok(Repair::SetTime { log_time })
}

/// Returns the subcommand of `verbund federation` that drafts a repair.
#[must_use]
pub const fn name(repair: &Repair) -> &'static str {
    match repair {
        Repair::SetTime { .. } => "set-time",
        Repair::ReplaceRoots { .. } => "replace-root",
        Repair::WaiveWait {} => "waive-wait",
    }
}

/// Describes a repair in one line.
#[must_use]
pub fn act(repair: &Repair) -> String {
    match repair {
        Repair::SetTime { log_time } => t!("repair-time", time = local(*log_time)),
        Repair::ReplaceRoots { roots } => {
            t!("repair-roots", sites = listed(roots.iter().map(|root| &root.site)))
        }
        Repair::WaiveWait {} => t!("repair-wait"),
    }
}

/// Describes what each coordinator must check before signing.
#[must_use]
pub fn to_check(repair: &Repair) -> String {
    match repair {
        Repair::SetTime { .. } => t!("repair-time-check"),
        Repair::ReplaceRoots { .. } => t!("repair-roots-check"),
        Repair::WaiveWait {} => t!("repair-wait-check"),
    }
}

fn usual_reason(repair: &Repair) -> String {
    match repair {
        Repair::SetTime { .. } => t!("repair-time-reason"),
        Repair::ReplaceRoots { .. } => t!("repair-roots-reason"),
        Repair::WaiveWait {} => t!("repair-wait-reason"),
    }
}
