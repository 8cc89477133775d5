//! Proposals, which several coordinators approve together.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::{Federation, Proposal};
use verbund_model::view::{Kind, Resource};
use verbund_operations::members::directive::sealed::Draft;
use verbund_operations::members::proposal::Approved;
use verbund_operations::members::{directive, proposal};
use verbund_texts::t;
use verbund_view::proposals;

use crate::WebUi;
use crate::html::{Block, Form, Page, Tone};
use crate::pages::gone;
use crate::pages::members::signing;
use crate::parts::{coordinators, facts, heading, section};
use crate::server::input::Input;

/// Returns the page of a proposal. Proposed directives have a page of their own.
pub async fn page(ui: &WebUi, hash: &str) -> Result<Option<Page>, Failure> {
    let Some((resource, federation)) = proposed(ui, hash).await? else { return Ok(None) };
    let proposal: Proposal = from_resource(&resource)?;
    let page = if directive::drafted(&proposal).is_some() {
        signing::page(ui, &federation, &proposal).await?
    } else {
        ordinary(ui, hash, &federation, &resource, &proposal).await?
    };
    Ok(Some(page))
}

/// Requests the current state of a proposal, so that users see their own approval at once. Without
/// a quorum, returns the last known state. Opens a sealed exclusion.
async fn proposed(ui: &WebUi, hash: &str) -> Result<Option<(Resource, Arc<Federation>)>, Failure> {
    let Ok(federation) = coordinators::federation(ui) else { return Ok(None) };
    let has_quorum = ui.live.last_status().is_some_and(|last| last.status.quorum.held);
    let asked = if has_quorum { ui.client.get(Kind::Proposal, hash).await.ok() } else { None };
    let heard = || ui.live.one(Kind::Proposal, hash).map(Arc::unwrap_or_clone);
    let found = asked.map_or_else(heard, |found| found.map(|read| read.value));
    if let Some(resource) = found {
        return Ok(Some((resource, federation)));
    }
    let asked = if has_quorum { ui.client.list(Kind::SealedSignature).await.ok() } else { None };
    let drafts = asked.map_or_else(
        || Draft::all(&ui.live.every(Kind::SealedSignature)),
        |all| Draft::all(&all.value),
    )?;
    let Some(draft) = drafts.iter().find(|draft| draft.metadata.name == hash) else {
        return Ok(None);
    };
    Ok(Some((draft.open(&ui.client, &federation).await?, federation)))
}

async fn ordinary(
    ui: &WebUi,
    hash: &str,
    federation: &Federation,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<Page, Failure> {
    let names = coordinators::names(ui);
    let mut sections = vec![section(
        "what",
        t!("page-facts"),
        vec![facts(proposals::facts(federation, &names, resource, proposal)?)],
    )];
    let details = proposals::details(federation, &names, proposal)?;
    sections.extend(
        (!details.is_empty())
            .then(|| section("details", t!("page-details"), vec![Block::Code(details)])),
    );
    if let Some(heard) = proposal::heard(&ui.client, proposal).await {
        sections.push(section("heard", t!("page-heard"), vec![Block::Text(heard)]));
    }

    let is_open =
        !proposal.done && proposal.coordinator_set_version == federation.coordinators.version;
    let mut lead = Vec::new();
    if is_open && proposal.approvals.contains(&ui.key) {
        lead.push(Block::alert(Tone::Info, t!("page-agreed-already")));
    } else if is_open {
        let form = Form {
            action: format!("/proposals/{hash}/approve"),
            button: t!("page-approve"),
            ..Form::default()
        };
        sections.push(section("approve", t!("page-approve"), vec![Block::Form(form)]));
    }

    Ok(Page {
        title: heading(&proposal::act(&proposal.action)?),
        lead,
        sections,
        ..Page::default()
    })
}

/// Approves a proposal, or signs a proposed directive.
pub async fn approve(ui: &WebUi, hash: &str, form: &Input) -> Result<String, Failure> {
    let (proposal, federation) = proposed(ui, hash).await?.ok_or_else(gone)?;
    let proposal: Proposal = from_resource(&proposal)?;
    if directive::drafted(&proposal).is_some() {
        proposal::check_not_overtaken(&ui.client, &proposal).await?;
        return signing::sign(ui, &federation, &proposal, form).await;
    }

    let Approved { about, accepted, .. } = proposal::approve(&ui.client, &proposal).await?;
    ui.results.tell_outcome(&about, &accepted);
    Ok(format!("/proposals/{hash}"))
}
