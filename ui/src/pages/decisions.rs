//! Decisions that several people make together: admissions, proposals, exceptions and reviews of changes.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::{Admission, ChangeTicket, Exception, Federation, Proposal};
use verbund_model::view::{Kind, Resource};
use verbund_operations::members::directive::sealed::Draft;
use verbund_operations::members::{exception, proposal};
use verbund_texts::{local, local_of, t};
use verbund_view::{proposals, sites};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Tone};
use crate::parts::me::Me;
use crate::parts::{coordinators, decides, exceptions, facts, heading, path, reviews, section};

/// Shows the request of a site to join. To approve it, the user enters a code that the site's operator reads out.
pub fn admission(ui: &WebUi, hash: &str) -> Result<Option<Page>, Failure> {
    let (Some(resource), Ok(federation)) = (ui.live.one(Kind::Admission, hash), coordinators::federation(ui)) else {
        return Ok(None);
    };
    let admission: Admission = from_resource(&resource)?;
    let name = admission.request.site.to_string();
    let have = verbund_join::counted(&federation, &admission.approvals).len();
    let need = federation.coordinators.threshold;
    let (about, keys) = sites::request_tables(&admission)?;
    let state = match (&admission.admitted, &admission.refused) {
        (Some(_), _) => Block::alert(Tone::Good, t!("page-admitted", site = name.as_str())),
        (None, Some(refused)) => {
            Block::alert(Tone::Bad, t!("page-refused", site = name.as_str(), reason = refused.reason.as_str()))
        }
        (None, None) => Block::alert(Tone::Info, t!("page-approvals", have = have, need = need)),
    };
    let mut sections = vec![section("who", t!("page-who"), vec![facts(about), invited(ui, &admission)])];
    if admission.admitted.is_none() && admission.refused.is_none() {
        let read_out = Field::Line {
            name: "code",
            label: t!("page-read-out"),
            hint: t!("page-read-out-hint"),
            value: String::new(),
            required: true,
        };
        let approve = Form {
            action: format!("/admissions/{hash}/approve"),
            fields: vec![read_out],
            button: t!("page-approve"),
            ..Form::default()
        };
        let reason = Field::Line {
            name: "reason",
            label: t!("column-reason"),
            hint: t!("page-refuse-hint"),
            value: String::new(),
            required: true,
        };
        let refuse = Form {
            action: format!("/admissions/{hash}/refuse"),
            fields: vec![reason],
            button: t!("page-refuse"),
            grave: true,
            ..Form::default()
        };
        let agree = if admission.approvals.contains(&ui.key) {
            vec![Block::Text(t!("page-agreed-already"))]
        } else {
            vec![Block::Text(t!("page-call")), Block::Form(approve)]
        };
        sections.push(section("approve", t!("page-approve"), agree));
        sections.push(section("refuse", t!("page-refuse"), vec![Block::Form(refuse)]));
    }
    // Shown below the form and collapsed, so that users type the code that they hear, and not one that they see here.
    let keys = Block::Details(t!("page-show-keys"), vec![facts(keys)]);
    sections.push(section("keys", t!("page-keys"), vec![keys]));
    Ok(Some(Page { title: t!("page-admission", site = name), lead: vec![state], sections, ..Page::default() }))
}

/// Shows who invited the site and who has approved it, so that the user can ask them.
fn invited(ui: &WebUi, admission: &Admission) -> Block {
    let request = admission.hash.to_string();
    let invitations = ui.live.every(Kind::Invitation);
    let invitation = invitations.iter().find(|one| one.status["used"]["request"] == request.as_str());
    let by = invitation.and_then(|one| one.status["invitedBy"].as_str()?.parse().ok());
    let by = by.map(|by| reviews::coordinator(ui, &by));
    let agreed = admission.approvals.iter().map(|key| reviews::coordinator(ui, key)).collect::<Vec<_>>().join(", ");
    let mut rows: Vec<(String, Cell)> = by.map(|by| (t!("page-invited-by"), by.into())).into_iter().collect();
    rows.extend((!agreed.is_empty()).then(|| (t!("page-agreed"), agreed.into())));
    Block::Facts(rows)
}

/// Requests the current state of a proposal, so that users see their own approval at once. Without a quorum, returns the last
/// known state. Opens a sealed exclusion.
pub async fn proposed(ui: &WebUi, hash: &str) -> Result<Option<(Resource, Arc<Federation>)>, Failure> {
    let Ok(federation) = coordinators::federation(ui) else { return Ok(None) };
    let has_quorum = ui.live.last_status().is_some_and(|last| last.status.quorum.held);
    let asked = if has_quorum { ui.client.get(Kind::Proposal, hash).await.ok() } else { None };
    let heard = || ui.live.one(Kind::Proposal, hash).map(Arc::unwrap_or_clone);
    let found = asked.map_or_else(heard, |found| found.map(|read| read.value));
    if let Some(resource) = found {
        return Ok(Some((resource, federation)));
    }
    let asked = if has_quorum { ui.client.list(Kind::SealedSignature).await.ok() } else { None };
    let drafts =
        asked.map_or_else(|| Draft::all(&ui.live.every(Kind::SealedSignature)), |all| Draft::all(&all.value))?;
    let Some(draft) = drafts.iter().find(|draft| draft.metadata.name == hash) else { return Ok(None) };
    Ok(Some((draft.open(&ui.client, &federation).await?, federation)))
}

pub async fn proposal(
    ui: &WebUi,
    hash: &str,
    federation: &Federation,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<Page, Failure> {
    let names = coordinators::names(ui);
    let mut sections =
        vec![section("what", t!("page-facts"), vec![facts(proposals::facts(federation, &names, resource, proposal)?)])];
    let details = proposals::details(federation, &names, proposal)?;
    sections.extend((!details.is_empty()).then(|| section("details", t!("page-details"), vec![Block::Code(details)])));
    if let Some(heard) = proposal::heard(&ui.client, proposal).await {
        sections.push(section("heard", t!("page-heard"), vec![Block::Text(heard)]));
    }
    let is_open = !proposal.done && proposal.coordinator_set_version == federation.coordinators.version;
    let mut lead = Vec::new();
    if is_open && proposal.approvals.contains(&ui.key) {
        lead.push(Block::alert(Tone::Info, t!("page-agreed-already")));
    } else if is_open {
        let form = Form { action: format!("/proposals/{hash}/approve"), button: t!("page-approve"), ..Form::default() };
        sections.push(section("approve", t!("page-approve"), vec![Block::Form(form)]));
    }
    Ok(Page {
        title: heading(&verbund_operations::members::proposal::act(&proposal.action)?),
        lead,
        sections,
        ..Page::default()
    })
}

pub fn exception(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.one(Kind::Exception, name) else { return Ok(None) };
    let exception: Exception = from_resource(&resource)?;
    let workload = exception.workload.to_string();
    let rows = vec![
        (t!("column-state"), exceptions::state(ui, &exception)),
        (t!("column-rule"), exception.rule.as_str().into()),
        (t!("column-workload"), Cell::link(workload.as_str(), path("/workloads", &workload))),
        (t!("column-reason"), exception.reason.as_str().into()),
        (t!("column-until"), local(exception.until).into()),
        (t!("column-approvals"), exception.approvals.len().to_string().into()),
    ];
    let mut sections = vec![section("what", t!("page-facts"), vec![Block::Facts(rows)])];
    if exception::waiting(&resource)?.is_some() && decides(ui) && !exception.approvals.contains(&ui.key) {
        let action = path("/exceptions", name) + "/approve";
        let form = Form { action, button: t!("page-approve"), ..Form::default() };
        sections.push(section("approve", t!("page-approve"), vec![Block::Form(form)]));
    }
    sections.extend(exceptions::ending(ui, &exception));
    Ok(Some(Page { title: t!("page-exception", name = name), sections, ..Page::default() }))
}

/// Shows the change under which a workload moved. Emergency changes stay open until somebody has reviewed them.
pub fn change(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.one(Kind::Change, name) else { return Ok(None) };
    let change: ChangeTicket = from_resource(&resource)?;
    let workload = change.workload.to_string();
    let state = if change.closed { t!("page-change-closed") } else { t!("page-change-open") };
    let mut rows = vec![
        (t!("column-workload"), Cell::link(workload.as_str(), path("/workloads", &workload))),
        (t!("page-what"), reviews::cause(ui, &change.description).into()),
        (t!("column-created"), local_of(&resource.metadata.created).into()),
        (t!("column-state"), state.into()),
    ];
    if !change.review.is_empty() {
        rows.push((t!("page-review"), change.review.into()));
    }
    let mut sections = vec![section("what", t!("page-facts"), vec![Block::Facts(rows)])];
    if !change.closed && Me::of(ui).runs_workloads_of() == Some(&change.organisation) {
        let review = Field::Line {
            name: "review",
            label: t!("page-review"),
            hint: t!("page-review-hint"),
            value: String::new(),
            required: true,
        };
        let action = path("/changes", name) + "/close";
        let form = Form { action, fields: vec![review], button: t!("page-close-change"), ..Form::default() };
        sections.push(section("close", t!("page-close-change"), vec![Block::Form(form)]));
    }
    Ok(Some(Page { title: name.to_owned(), sections, ..Page::default() }))
}
