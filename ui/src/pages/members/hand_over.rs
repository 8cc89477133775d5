//! Hands the workloads of former members over to another organisation, all at once.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::OrgName;
use verbund_model::resource::{Organisation, Proposal, Workload};
use verbund_model::view::Kind;
use verbund_operations::members::hand_over::{self, workload_of};
use verbund_operations::members::proposal;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Section};
use crate::pages::gone;
use crate::parts::waiting::ToDo;
use crate::parts::{decides, path, section};
use crate::server::input::Input;

/// Shows coordinators the form that proposes a new owner for the workloads of former members.
pub fn orphans(ui: &WebUi) -> Option<Section> {
    let (members, former): (Vec<Arc<Organisation>>, Vec<_>) = ui
        .live
        .typed::<Organisation>(Kind::Organisation)
        .into_iter()
        .partition(|one| one.standing.is_member());
    if former.is_empty() || !decides(ui) {
        return None;
    }

    let mut all = ui.live.typed::<Workload>(Kind::Workload);
    all.retain(|one| !one.deleting && former.iter().any(|owner| owner.name == one.organisation));
    let proposals = ui.live.typed::<Proposal>(Kind::Proposal);
    let proposed: BTreeSet<_> =
        proposals.iter().filter(|one| !one.done).filter_map(|one| workload_of(one)).collect();

    let names = || all.iter().map(|one| &one.name);
    let chosen: BTreeSet<String> =
        names().filter(|name| !proposed.contains(name)).map(ToString::to_string).collect();
    let text =
        Block::Text(t!("page-orphans", count = all.len(), proposed = all.len() - chosen.len()));
    let takers = members.iter().map(|one| (one.name.to_string(), one.name.to_string()));
    let takers = [(String::new(), t!("page-choose"))].into_iter().chain(takers).collect();
    let options = names().map(|name| (name.to_string(), name.to_string())).collect();

    let fields = vec![
        Field::Choice {
            name: "organisation",
            label: t!("page-new-owner"),
            options: takers,
            value: String::new(),
        },
        Field::Several { name: "workload", label: t!("page-workloads"), options, chosen },
        Field::Tick { name: "sure", label: t!("page-hand-over-means") },
    ];
    let form = Form {
        action: "/todo/hand-over".to_owned(),
        fields,
        button: t!("page-propose-hand-over"),
        ..Form::default()
    };
    (!all.is_empty())
        .then(|| section("orphans", t!("page-orphans-title"), vec![text, Block::Form(form)]))
}

/// Proposes the hand-over of each selected workload.
pub async fn propose(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    for (name, label) in
        [("organisation", t!("page-new-owner")), ("workload", t!("page-workloads"))]
    {
        if form.get(name).is_empty() {
            return Err(Failure::usage(t!("page-not-chosen", field = label)));
        }
    }

    let organisation: OrgName = form.parse("organisation")?;
    let propose = |name: &str| Ok(hand_over::propose(name.parse()?, organisation.clone()));
    let changes = form.all("workload").map(propose).collect::<Result<Vec<_>, Failure>>()?;
    let done =
        t!("page-hand-over-proposed", count = changes.len(), organisation = organisation.as_str());
    ui.write_all(changes, done).await?;
    Ok("/todo".to_owned())
}

/// Shows a form for each organisation that takes workloads, which approves all these hand-overs.
pub fn proposed(to_do: &ToDo) -> Option<Section> {
    let mut blocks = Vec::new();
    for (organisation, all) in &to_do.hand_overs {
        blocks.push(Block::Text(t!(
            "page-hand-over-count",
            count = all.len(),
            organisation = organisation.as_str()
        )));
        let link = |one: &Arc<Proposal>| {
            Some(Cell::link(workload_of(one)?.as_str(), path("/proposals", &one.hash.to_string())))
        };
        blocks.push(Block::Links(all.iter().filter_map(link).collect()));

        let hashes = all.iter().map(|one| Field::Hidden("proposal", one.hash.to_string()));
        let fields = hashes
            .chain([Field::Tick { name: "sure", label: t!("page-hand-over-means") }])
            .collect();
        let (action, button) = ("/todo/hand-over/approve".to_owned(), t!("page-approve"));
        blocks.push(Block::Form(Form { action, fields, button, ..Form::default() }));
    }
    (!blocks.is_empty()).then(|| section("hand-overs", t!("page-hand-over"), blocks))
}

/// Approves the hand-overs that the form showed. It approves no other kind of proposal.
pub async fn approve(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    let mut changes = Vec::new();
    for hash in form.all("proposal") {
        let found = ui
            .live
            .one_typed::<Proposal>(Kind::Proposal, hash)
            .filter(|one| workload_of(one).is_some());
        let found = found.ok_or_else(gone)?;
        changes.push(proposal::approval(&ui.client, &found).await?);
    }
    let done = t!("page-hand-over-approved", count = changes.len());
    ui.write_all(changes, done).await?;
    Ok("/todo".to_owned())
}
