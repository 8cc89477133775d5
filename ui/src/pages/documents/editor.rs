//! Creating and changing resources with documents: users write or upload them, see what would
//! change, and apply them.

use std::sync::Arc;

use axum::body::Bytes;
use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::resource::Cluster;
use verbund_model::view::{Kind, Resource};
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::documents::document::{self, Access, Origin, units};
use verbund_operations::documents::yaml::text as yaml;
use verbund_operations::workloads::apply::{
    Applied, FileDocument, How, RequestedChanges, SecretsAmong,
};
use verbund_operations::workloads::plan::{Changed, Planned, plan_one};
use verbund_operations::workloads::standby::outgrown::unfit_standbys;
use verbund_operations::workloads::{apply, moves, placing};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Section, Table, Tone};
use crate::pages::documents::search;
use crate::pages::services::offer_form;
use crate::pages::sites::rules;
use crate::pages::workloads::new_workload;
use crate::parts::{failed, section, terms, workloads};
use crate::server::charts::Charts;
use crate::server::input::Input;
use crate::server::refused::with_failure;

/// The number of changed fields shown. Others are only counted.
const SHOWN: usize = 40;

/// Returns the page with the editor, either empty or with the document of a resource.
pub async fn write(ui: &WebUi, input: &Input) -> Result<Page, Failure> {
    if input.has("outline") {
        return Ok(offer_form::page(ui, input));
    }

    let known = match input.get("kind").parse::<Kind>().ok() {
        Some(kind) => ui.live.whole(kind, input.get("name")).await?,
        None => None,
    };
    let mut known = known.map(std::sync::Arc::unwrap_or_clone);
    if let Some(resource) = &mut known {
        verbund_operations::workloads::bundle::open_resource(&ui.client, resource).await?;
    }

    let text = known.as_ref().map(document).transpose()?.unwrap_or_default();
    Ok(Page {
        title: t!("page-apply"),
        lead: vec![Block::Text(t!("page-apply-text"))],
        sections: vec![editor(text)],
        ..Page::default()
    })
}

/// Returns a resource as `apply` takes it: the output of `get`, without the fields that the
/// federation sets.
fn document(resource: &Resource) -> Result<String, Failure> {
    let mut value = serde_json::to_value(resource)?;
    if let Some(fields) = value.as_object_mut() {
        fields.remove("status");
    }
    if let Some(metadata) = value["metadata"].as_object_mut() {
        metadata.retain(|name, _| name == "name" || name == "resourceVersion");
    }
    yaml(&value)
}

fn editor(text: String) -> Section {
    let fields = vec![
        Field::Lines {
            name: "document",
            label: t!("page-document"),
            hint: t!("page-document-hint"),
            value: text,
        },
        Field::File { name: "file", label: t!("page-or-file"), required: false },
    ];
    let form = Form {
        action: "/apply/look".to_owned(),
        fields,
        button: t!("page-look"),
        ..Form::default()
    };
    section("write", t!("page-document"), vec![Block::Form(form)])
}

/// A document that does not describe a workload: its kind, name and fields.
type Other = (Kind, String, Value);

/// The documents of a form.
struct Documents {
    requested: RequestedChanges,
    others: Vec<Other>,
    /// Warnings and explanations about them.
    notes: Vec<String>,
}

/// Returns a document that does not describe a workload, with the units in which it is stored.
fn other(document: &Value) -> Option<Other> {
    let kind: Kind = document["kind"].as_str()?.parse().ok()?;
    let name = document["metadata"]["name"].as_str()?.to_owned();

    let mut spec = document["spec"].clone();
    units::convert(kind, &mut spec).ok()?;
    (kind != Kind::Workload).then_some((kind, name, spec))
}

/// Returns the uploaded charts that documents name. Fails if a document names any other file: only
/// the command line reads files of this machine.
fn charts_of(documents: &[FileDocument], charts: &Charts) -> Result<Vec<(String, Bytes)>, Failure> {
    let refused = |field: &str| {
        Failure::usage(t!("page-no-files", field = field)).remedy(t!("page-no-files-remedy"))
    };
    let mut named = Vec::new();
    for spec in documents.iter().map(|document| &document.value["spec"]) {
        if !spec["manifestFiles"].is_null() {
            return Err(refused("manifestFiles"));
        }
        for chart in document::charts(spec) {
            if !chart["valueFiles"].is_null() {
                return Err(refused("chart.valueFiles"));
            }
            let name = chart["path"].as_str().unwrap_or_default();
            named.push((name.to_owned(), charts.get(name).ok_or_else(|| refused("chart"))?));
        }
    }
    Ok(named)
}

/// Parses the documents of a form, and renders their charts. Fails if one has a mistake.
async fn read(ui: &WebUi, text: &str) -> Result<Documents, Failure> {
    let documents = apply::in_text(&t!("page-document"), text)?;
    let charts = charts_of(&documents, &ui.charts)?;
    let others: Vec<Other> = documents.iter().filter_map(|one| other(&one.value)).collect();
    let clusters: Vec<Cluster> =
        ui.live.typed(Kind::Cluster).into_iter().map(Arc::unwrap_or_clone).collect();

    let prepare = move || -> Result<Documents, Failure> {
        let directory = tempfile::tempdir()?;
        charts
            .iter()
            .try_for_each(|(name, chart)| std::fs::write(directory.path().join(name), chart))?;

        let origin = Origin {
            directory: directory.path(),
            organisation: None,
            clusters: &clusters,
            access: Access::Confined,
        };
        let mut notes = Vec::new();
        let requested = RequestedChanges::read(documents, origin, &mut collect(&mut notes))?;
        Ok(Documents { requested, others, notes })
    };

    // Helm may take seconds, and all pages share one thread.
    let lang = verbund_texts::lang();
    tokio::task::spawn_blocking(move || verbund_texts::within(lang, prepare)).await?
}

/// Returns a function that keeps the messages which the command line would print.
fn collect(notes: &mut Vec<String>) -> impl FnMut(&str) + Send {
    move |note: &str| notes.push(note.to_owned())
}

fn warnings(notes: Vec<String>) -> Vec<Block> {
    notes.into_iter().map(|note| Block::alert(Tone::Warning, note)).collect()
}

/// Shows what applying the documents would change. Plain Kubernetes manifests lead to the form for
/// a new workload.
pub async fn look(ui: &WebUi, form: &Input) -> Page {
    let text = Some(form.get("file"))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| form.get("document"));
    let is_manifest = |one: &Value| {
        one["apiVersion"].as_str().is_some_and(|version| !version.starts_with("verbund.de/"))
    };
    let is_text = form.check_text("file");
    if is_text.is_ok()
        && apply::parse("", text).is_ok_and(|all| !all.is_empty() && all.iter().all(is_manifest))
    {
        return new_workload::form(ui, &Input::default(), text);
    }
    // Keeps the text, so that the user can correct it.
    let shown = async {
        is_text?;
        preview(ui, text).await
    };
    shown.await.unwrap_or_else(|failure| {
        let (lead, sections) = (failed(&failure), vec![editor(text.to_owned())]);
        Page { title: t!("page-apply"), lead, sections, ..Page::default() }
    })
}

/// Returns the page with the changes that documents would cause, and the form that applies them.
pub async fn preview(ui: &WebUi, text: &str) -> Result<Page, Failure> {
    let Documents { requested, others, mut notes } = read(ui, text).await?;
    let preview = apply::preview(&ui.client, requested, How::default(), &[]).await?;

    let (mut blocks, secrets) = (Vec::new(), SecretsAmong::default());
    for described in preview.requested().workloads() {
        let planned =
            plan_one(&ui.client, described, &secrets, false, &mut collect(&mut notes)).await?;
        let name = planned.workload.name.as_str();
        blocks.extend(workload(&planned, ui.live.one(Kind::Workload, name).is_none()));

        let risk = preview.risks.iter().find(|risk| risk.workload == name);
        blocks.extend(risk.map(|risk| Block::alert(Tone::Warning, risk.text())));
    }
    for one in preview.requested().plan_others(&ui.client).await? {
        let is_it = |(kind, name, _): &&Other| (*kind, name) == (Kind::CatalogueEntry, &one.name);
        let offer = others.iter().find(is_it).filter(|_| one.kind == Kind::CatalogueEntry);
        blocks.extend(offer.into_iter().flat_map(|(.., spec)| offer_form::preview(spec)));

        let name = format!("{}/{}", one.kind.plural(), one.name);
        blocks.push(Block::Table(differences(name, &one.fields)));
    }
    notes.extend(preview.notes.iter().cloned());
    blocks.extend(warnings(notes));

    let mut fields = vec![Field::Hidden("document", text.to_owned())];
    if !preview.risks.is_empty() {
        fields.push(Field::Tick { name: "start-empty", label: t!("page-start-empty-all") });
    }
    let form = Form {
        action: "/apply/do".to_owned(),
        fields,
        button: t!("page-apply-now"),
        ..Form::default()
    };
    blocks.push(Block::Form(form));

    let sections = vec![section("would", t!("page-would-happen"), blocks), editor(text.to_owned())];
    Ok(Page { title: t!("page-apply"), sections, ..Page::default() })
}

fn differences(name: String, all: &[Changed]) -> Table {
    let mut rows: Vec<Vec<Cell>> =
        all.iter().take(SHOWN).map(|one| vec![one.line().into()]).collect();
    if all.len() > SHOWN {
        rows.push(vec![t!("page-more", count = all.len() - SHOWN).into()]);
    }
    Table { caption: name.clone(), head: vec![name], rows, empty: t!("plan-stays") }
}

/// Shows what would change for a workload.
fn workload(planned: &Planned, is_new: bool) -> Vec<Block> {
    let name = planned.workload.name.to_string();
    let after = &planned.dry.plan.placement;
    let places = workloads::places(t!("page-runs"), planned.before.as_ref(), after);
    let waiting = placing::planned_waiting(after);
    let closed = planned.dry.closed.as_ref().map(verbund_errors::refusal);
    let warnings = waiting
        .into_iter()
        .chain(closed)
        .chain(moves::no_standby(&planned.workload, after).map(|risk| risk.text()))
        .chain(planned.gaps.iter().map(|gap| gap.text()));
    let warnings = warnings.map(|title| Block::alert(Tone::Warning, title));
    let what = if is_new {
        terms::of_workload(&planned.workload, None)
    } else {
        Block::Table(differences(name, &planned.fields))
    };
    [what, Block::Table(places)]
        .into_iter()
        .chain(warnings)
        .chain(rules::planned(&planned.broken))
        .collect()
}

/// Applies the documents and shows the results.
pub async fn apply(ui: &WebUi, form: &Input) -> Result<Page, Failure> {
    let requested = read(ui, form.get("document")).await?.requested;
    let accepted = Vec::from_iter(form.has("start-empty").then_some(Loss::EmptyVolumes));
    let preview = apply::preview(&ui.client, requested, How::default(), &accepted).await?;

    // The risk may have arisen since the preview, which then had no box to accept it.
    if let (Some(risk), true) = (preview.risks.first(), accepted.is_empty()) {
        let failure = Failure::new(t!("page-not-agreed", workload = risk.workload.as_str()));
        let page = self::preview(ui, form.get("document")).await?;
        return Ok(with_failure(page, form, &failure.remedy(t!("page-tick"))));
    }

    let mut notes = Vec::new();
    let submitted = apply::submit(&ui.client, preview, &accepted, &mut collect(&mut notes)).await;
    let all = submitted.map_err(|error| {
        error.explain(|risk| {
            Failure::new(t!("page-not-agreed", workload = risk.workload)).remedy(t!("page-tick"))
        })
    })?;
    ui.live.hurry();

    let row = |one: &Applied| {
        let to = search::address(one.kind, &one.name);
        let tone = if one.result.is_err() { Tone::Bad } else { Tone::Good };
        let said = one
            .result
            .as_ref()
            .err()
            .map(|failure| failure.problem().to_owned())
            .unwrap_or_default();
        let name = Cell::from(one.name.as_str());
        // A refused resource may not exist, so it gets no link.
        vec![
            if one.result.is_ok() { name.to(to) } else { name },
            Cell::marked(tone, one.word().1),
            said.into(),
        ]
    };
    let table = Table {
        caption: t!("page-applied"),
        head: vec![t!("column-name"), t!("column-state"), t!("column-reason")],
        rows: all.iter().map(row).collect(),
        empty: t!("page-none"),
    };

    let mut sections = vec![section("done", t!("page-applied"), vec![Block::Table(table)])];
    // Keeps the text if something was refused, so that the user can correct it.
    sections.extend(
        all.iter().any(|one| one.result.is_err()).then(|| editor(form.get("document").to_owned())),
    );

    let workloads: Vec<_> = all
        .iter()
        .filter(|one| one.kind == Kind::Workload)
        .filter_map(|one| one.name.parse().ok())
        .collect();
    notes.extend(unfit_standbys(&ui.client, workloads).await);
    Ok(Page { title: t!("page-apply"), lead: warnings(notes), sections, ..Page::default() })
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::catalogue::Offer;

    use super::*;

    #[test]
    fn value_with_a_unit_equals_the_stored_number() {
        let spec = |service: Value| {
            let document = json!({ "plans": [], "service": service });
            json!({ "schemaVersion": Offer::SCHEMA, "document": document })
        };
        let typed = spec(json!({ "reaction": "1h" }));
        let entry = json!({ "kind": "CatalogueEntry", "metadata": { "name": "a" }, "spec": typed });

        let (_, _, after) = other(&entry).unwrap();
        assert_eq!(after, spec(json!({ "reactionMinutes": 60 })));
    }

    #[test]
    fn documents_that_refer_to_local_files_are_refused() {
        let charts = Charts::default();
        let uploaded = charts.keep(Bytes::from_static(b"chart"));
        let named = |spec: Value| charts_of(&[json!({ "spec": spec }).into()], &charts);
        assert!(named(json!({ "manifestFiles": ["/etc/passwd"] })).is_err());
        for path in ["/srv", "chart.tgz", &format!("../{uploaded}")] {
            assert!(named(json!({ "chart": { "path": path } })).is_err(), "{path}");
            assert!(named(json!({ "charts": [{ "path": path }] })).is_err(), "{path}");
        }
        assert_eq!(named(json!({ "chart": { "path": uploaded } })).unwrap().len(), 1);
    }
}
