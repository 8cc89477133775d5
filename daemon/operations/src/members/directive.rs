//! Directives of the coordinators.

pub mod outlook;
pub mod proposed;
pub mod report;
pub mod sealed;
pub mod signing;
pub mod standing;
pub mod submit;

use std::borrow::Borrow;
use std::collections::BTreeSet;

use serde_json::json;
use verbund_api::port::DirectiveView;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_identity::Directive;
use verbund_model::resource::{
    Action, DirectiveAction, Proposal, RecordedDirective, SignedDirective,
};
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use crate::shell::quoted;

/// Parses the signed bytes of a directive.
pub fn parse(signed: &SignedDirective) -> Result<Directive, Failure> {
    Ok(Directive::from_payload(&signed.payload.0)?)
}

/// Describes the action of a directive in one line.
pub fn act(order: &DirectiveAction) -> String {
    match order {
        DirectiveAction::ExcludeSite { site, .. } => {
            t!("directive-exclude-site", site = site.to_string())
        }
        DirectiveAction::ExcludeOrganisation { organisation, .. } => {
            t!("directive-exclude-org", organisation = organisation.to_string())
        }
        DirectiveAction::Recover(recovery) => {
            t!("directive-recover", node = recovery.survivor.to_string())
        }
        DirectiveAction::Repair { repair, .. } => super::repair::act(repair),
    }
}

/// Returns the command that drafts such a directive.
pub fn command(order: &DirectiveAction) -> String {
    let reason = quoted(order.reason());
    match order {
        DirectiveAction::ExcludeSite { site, .. } => {
            format!("verbund exclude site {site} --reason {reason}")
        }
        DirectiveAction::ExcludeOrganisation { organisation, .. } => {
            format!("verbund exclude org {organisation} --reason {reason}")
        }
        DirectiveAction::Recover(_) => format!("verbund federation recover --reason {reason}"),
        DirectiveAction::Repair { repair, .. } => {
            format!("verbund federation {}", super::repair::name(repair))
        }
    }
}

/// Returns the directive that a proposal would issue.
#[must_use]
pub const fn drafted(proposal: &Proposal) -> Option<&SignedDirective> {
    match &proposal.action {
        Action::IssueDirective { directive } => Some(directive),
        _ => None,
    }
}

/// Describes a proposed directive that can no longer be signed, because a recorded one has taken
/// its number. The second text is the command that drafts it again.
#[must_use]
pub fn overtaken(
    proposal: &Proposal,
    recorded: &[impl Borrow<Resource>],
) -> Option<(String, String)> {
    let directive =
        drafted(proposal).filter(|_| !proposal.done).and_then(|signed| parse(signed).ok())?;
    let taken: BTreeSet<u64> =
        recorded.iter().filter_map(|one| one.borrow().spec["number"].as_u64()).collect();
    taken.contains(&directive.number).then(|| (act(&directive.order), command(&directive.order)))
}

/// Returns true if a recorded directive has already done what a proposed one would do.
#[must_use]
pub fn is_carried_out(proposal: &Proposal, recorded: &[impl Borrow<Resource>]) -> bool {
    let Some(directive) = drafted(proposal).and_then(|signed| parse(signed).ok()) else {
        return false;
    };
    let orders =
        recorded.iter().filter_map(|one| from_resource::<RecordedDirective>(one.borrow()).ok());
    orders.map(|recorded| act(&recorded.order)).any(|done| done == act(&directive.order))
}

/// Returns the directives that are in force at the site, but are not among the `recorded` ones.
/// They have the form of resources, with `status.recorded`.
pub async fn unrecorded(client: &Client, recorded: &[Resource]) -> Result<Vec<Resource>, Failure> {
    let is_missing = |view: &&DirectiveView| {
        recorded.iter().all(|one| one.metadata.name != view.hash.to_string())
    };
    let resource = |view: &DirectiveView| {
        let heard = verbund_texts::utc(view.heard);
        let resource = json!({
            "apiVersion": "verbund.de/v1",
            "kind": Kind::Directive,
            "metadata": { "name": view.hash, "resourceVersion": 0, "created": heard, "changed": heard },
            "spec": { "number": view.number, "order": view.order },
            "status": { "recorded": view.recorded },
        });
        serde_json::from_value(resource).map_err(|error| Failure::new(error.to_string()))
    };
    client.directives().await?.iter().filter(is_missing).map(resource).collect()
}

/// Describes a directive that is in force.
#[must_use]
pub fn state(is_recorded: bool) -> String {
    if is_recorded { t!("directive-state-recorded") } else { t!("directive-state-unrecorded") }
}
