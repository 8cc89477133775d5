//! The request of a site to join, which coordinators approve or refuse.

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::Admission;
use verbund_model::view::Kind;
use verbund_operations::members::admission::{self, Proof};
use verbund_operations::members::readmission;
use verbund_texts::t;
use verbund_view::sites;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Tone};
use crate::pages::gone;
use crate::parts::{coordinators, facts, reviews, section};
use crate::server::input::Input;

/// Shows the request of a site to join. To approve it, the user enters a code that the site's
/// operator reads out.
pub async fn page(ui: &WebUi, hash: &str) -> Result<Option<Page>, Failure> {
    let (Some(resource), Ok(federation)) =
        (ui.live.one(Kind::Admission, hash), coordinators::federation(ui))
    else {
        return Ok(None);
    };
    let admission: Admission = from_resource(&resource)?;
    let name = admission.request.site.to_string();
    let have = verbund_join::counted(&federation, &admission.approvals).len();
    let need = federation.coordinators.threshold;
    let (about, keys) = sites::request_tables(&admission)?;

    let state = match (&admission.admitted, &admission.refused) {
        (Some(_), _) => Block::alert(Tone::Good, t!("page-admitted", site = name.as_str())),
        (None, Some(refused)) => Block::alert(
            Tone::Bad,
            t!("page-refused", site = name.as_str(), reason = refused.reason.as_str()),
        ),
        (None, None) => Block::alert(Tone::Info, t!("page-approvals", have = have, need = need)),
    };

    let mut sections =
        vec![section("who", t!("page-who"), vec![facts(about), invited(ui, &admission)])];
    let mut lead = vec![state];
    if admission.admitted.is_none() && admission.refused.is_none() {
        let warnings = readmission::warnings(&ui.live, &admission.request).await?;
        lead.extend(warnings.iter().map(|warning| Block::alert(Tone::Warning, warning.text())));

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
            kind: FormKind::Destructive,
        };

        let agree = if admission.approvals.contains(&ui.key) {
            vec![Block::Text(t!("page-agreed-already"))]
        } else {
            vec![Block::Text(t!("page-call")), Block::Form(approve)]
        };
        sections.push(section("approve", t!("page-approve"), agree));
        sections.push(section("refuse", t!("page-refuse"), vec![Block::Form(refuse)]));
    }

    // Shown below the form and collapsed, so that users type the code that they hear, and not one
    // that they see here.
    let keys = Block::Details(t!("page-show-keys"), vec![facts(keys)]);
    sections.push(section("keys", t!("page-keys"), vec![keys]));
    Ok(Some(Page { title: t!("page-admission", site = name), lead, sections, ..Page::default() }))
}

/// Shows who invited the site and who has approved it, so that the user can ask them.
fn invited(ui: &WebUi, admission: &Admission) -> Block {
    let request = admission.hash.to_string();
    let invitations = ui.live.every(Kind::Invitation);
    let invitation =
        invitations.iter().find(|one| one.status["used"]["request"] == request.as_str());
    let by = invitation.and_then(|one| one.status["invitedBy"].as_str()?.parse().ok());
    let by = by.map(|by| reviews::coordinator(ui, &by));
    let agreed = admission
        .approvals
        .iter()
        .map(|key| reviews::coordinator(ui, key))
        .collect::<Vec<_>>()
        .join(", ");
    let mut rows: Vec<(String, Cell)> =
        by.map(|by| (t!("page-invited-by"), by.into())).into_iter().collect();
    rows.extend((!agreed.is_empty()).then(|| (t!("page-agreed"), agreed.into())));
    Block::Facts(rows)
}

/// Approves a request. The code was read out on the telephone, so the user has talked to the site's
/// operator.
pub async fn approve(ui: &WebUi, hash: &str, form: &Input) -> Result<String, Failure> {
    let admission = find(ui, hash)?;
    let proof = Proof::Code(form.parse("code")?);

    ui.write_if(admission::approve(&ui.client, &admission, proof).await?.change).await?;
    Ok(format!("/admissions/{}", admission.hash))
}

/// Refuses a request.
pub async fn refuse(ui: &WebUi, hash: &str, form: &Input) -> Result<String, Failure> {
    let admission = find(ui, hash)?;
    ui.write_if(admission::refuse(&admission, form.get("reason").to_owned())).await?;
    Ok(format!("/admissions/{}", admission.hash))
}

fn find(ui: &WebUi, hash: &str) -> Result<Admission, Failure> {
    let resource = ui.live.one(Kind::Admission, hash).ok_or_else(gone)?;
    from_resource(&resource)
}
