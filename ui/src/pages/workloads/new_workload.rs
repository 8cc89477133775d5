//! Creates a workload from plain Kubernetes manifests or a Helm chart, and a few answers. The user
//! sees the document before it is applied.

use serde_json::{Value, json};
use verbund_client::failure::Failure;
use verbund_model::WorkloadName;
use verbund_model::resource::{Network, Schutzbedarf, Zone};
use verbund_model::view::Kind;
use verbund_operations::documents::yaml;
use verbund_operations::workloads::apply;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page};
use crate::pages::documents::editor;
use crate::parts::me::Me;
use crate::parts::section;
use crate::parts::terms::{choice, chosen, options};
use crate::server::input::Input;
use crate::server::refused::with_failure;

/// The sizes: name, cores, GiB of memory, GiB of storage, and pods.
const SIZES: [(&str, u64, u64, u64, u64); 3] =
    [("small", 1, 2, 10, 10), ("medium", 4, 8, 50, 30), ("large", 16, 32, 200, 100)];

/// The value of the field `from` if the workload is made from a chart.
const CHART: &str = "chart";

pub fn page(ui: &WebUi, input: &Input) -> Page {
    form(ui, input, input.get("manifests"))
}

/// Returns the page with the answers in `input`, and these manifests.
pub fn form(ui: &WebUi, input: &Input, manifests: &str) -> Page {
    let title = t!("page-new-workload");
    if Me::of(ui).runs_workloads_of().is_none() {
        return Page {
            title,
            lead: vec![Block::Text(t!("page-needs-softwarebetreiber"))],
            ..Page::default()
        };
    }

    let select = |name, label, options| Field::Choice {
        name,
        label,
        options,
        value: input.get(name).to_owned(),
    };
    let size = |(name, cores, memory, storage, pods): (&str, u64, u64, u64, u64)| {
        (
            name.to_owned(),
            t!("page-size-value", cores = cores, memory = memory, storage = storage, pods = pods),
        )
    };
    let standbys = [
        ("exclusive", t!("page-standby-exclusive")),
        ("parallel", t!("page-standby-parallel")),
        ("none", t!("page-standby-none")),
    ];
    let (name, networks) =
        (input.get("name").to_owned(), input.all("network").map(str::to_owned).collect());
    let is_chart = input.get("from") == CHART;

    let mut fields = if is_chart { chart_fields(ui, input) } else { manifest_fields(manifests) };
    fields.extend([
        Field::Line {
            name: "name",
            label: t!("column-name"),
            hint: t!("page-workload-name-hint"),
            value: name,
            required: true,
        },
        choice("zone", t!("column-zone"), Zone::ALL, Zone::Internal, input),
        choice(
            "schutzbedarf",
            t!("column-schutzbedarf"),
            Schutzbedarf::ALL,
            Schutzbedarf::Normal,
            input,
        ),
        Field::Several {
            name: "network",
            label: t!("page-workload-networks"),
            options: options("network", Network::ALL),
            chosen: networks,
        },
        select(
            "standby",
            t!("page-if-site-fails"),
            standbys.map(|(name, text)| (name.to_owned(), text)).into(),
        ),
        select("size", t!("page-size"), SIZES.map(size).into()),
    ]);

    let form =
        Form { action: "/new".to_owned(), fields, button: t!("page-look"), ..Form::default() };
    let other = match is_chart {
        true => Cell::link(t!("page-have-manifests"), "/new"),
        false => Cell::link(t!("page-have-chart"), format!("/new?from={CHART}")),
    };
    let lead = vec![
        Block::Text(t!("page-new-text")),
        Block::Links(vec![other, Cell::link(t!("page-have-document"), "/apply")]),
    ];
    Page {
        title,
        lead,
        sections: vec![section("new", t!("page-new-questions"), vec![Block::Form(form)])],
        ..Page::default()
    }
}

fn manifest_fields(manifests: &str) -> Vec<Field> {
    let (label, hint) = (t!("page-manifests"), t!("page-manifests-hint"));
    vec![
        Field::Lines { name: "manifests", label, hint, value: manifests.into() },
        Field::File { name: "file", label: t!("page-manifests-file"), required: false },
    ]
}

fn chart_fields(ui: &WebUi, input: &Input) -> Vec<Field> {
    // Browsers do not fill in a file again, so the form remembers the uploaded one.
    let uploaded = chart(ui, input);
    let label = if uploaded.is_some() { t!("page-chart-other") } else { t!("page-chart") };
    let values = input.whole("values").to_owned();
    vec![
        Field::Hidden("from", CHART.to_owned()),
        Field::File { name: "chart", label, required: uploaded.is_none() },
        Field::Hidden("uploaded", uploaded.unwrap_or_default()),
        Field::Lines {
            name: "values",
            label: t!("page-chart-values"),
            hint: t!("page-chart-values-hint"),
            value: values,
        },
    ]
}

/// Returns the name of the chart that the user has uploaded with this form, now or before.
fn chart(ui: &WebUi, input: &Input) -> Option<String> {
    let before = || ui.charts.get(input.get("uploaded")).map(|_| input.get("uploaded").to_owned());
    input.file("chart").map(|chart| ui.charts.keep(chart)).or_else(before)
}

/// Returns the field of the document that contains the workload's objects, and its value.
fn content(ui: &WebUi, input: &Input, manifests: &str) -> Result<(&'static str, Value), Failure> {
    let parsed = |name: String, text: &str| {
        if text.trim().is_empty() { Ok(Vec::new()) } else { apply::parse(&name, text) }
    };
    if input.get("from") == CHART {
        let path = chart(ui, input).ok_or_else(|| Failure::usage(t!("page-chart-missing")))?;
        let values = match parsed(t!("page-chart-values"), input.whole("values"))?.as_slice() {
            [] => json!({}),
            [values] if values.is_object() => values.clone(),
            _ => return Err(Failure::usage(t!("page-chart-values-form"))),
        };
        return Ok(("chart", json!({ "path": path, "values": values })));
    }
    match parsed(t!("page-manifests"), manifests)? {
        none if none.is_empty() => Err(Failure::usage(t!("page-manifests-missing"))),
        manifests => {
            Ok(("manifests", manifests.into_iter().map(without_default_namespace).collect()))
        }
    }
}

/// Tools write `namespace: default` where their user has named none. A workload has its own.
fn without_default_namespace(mut manifest: Value) -> Value {
    if let Some(metadata) = manifest.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.retain(|name, value| name != "namespace" || *value != "default");
    }
    manifest
}

/// Shows the preview of the workload. If that fails, returns the form with the error and the
/// answers.
pub async fn look(ui: &WebUi, input: &Input) -> Page {
    let manifests = Some(input.get("file"))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| input.whole("manifests"));
    let shown = async {
        input.check_text("file")?;
        editor::preview(ui, &yaml::text(&document(ui, input, manifests)?)?).await
    };
    shown.await.unwrap_or_else(|failure| with_failure(form(ui, input, manifests), input, &failure))
}

fn document(ui: &WebUi, input: &Input, manifests: &str) -> Result<Value, Failure> {
    let name: WorkloadName = input.parse("name")?;
    if ui.live.one(Kind::Workload, name.as_str()).is_some() {
        let exists = Failure::usage(t!("page-workload-exists", workload = name.as_str()));
        return Err(input.blame("name", exists));
    }

    let (field, content) = content(ui, input, manifests)?;
    let size = SIZES.into_iter().find(|size| size.0 == input.get("size"));
    let (_, cores, memory, storage, pods) =
        size.ok_or_else(|| Failure::usage(t!("page-not-chosen", field = t!("page-size"))))?;
    let (mode, failover) = match input.get("standby") {
        "parallel" => (json!({ "parallel": { "copies": 1 } }), "automatic"),
        _ => (json!({ "exclusive": { "fence": "agent" } }), "ask"),
    };

    let mut spec = json!({
        "organisation": Me::of(ui).organisation,
        "requirements": {
            "zone": chosen(input, "zone", Zone::ALL)?,
            "schutzbedarf": chosen(input, "schutzbedarf", Schutzbedarf::ALL)?,
            "confidentiality": "internal",
            "stage": "production",
            "networks": input.all("network").collect::<Vec<_>>(),
            "amounts": { "cpuMillis": cores * 1000, "memoryBytes": memory << 30, "storageBytes": storage << 30, "pods": pods },
        },
        "mode": mode,
        "failover": failover,
        "stopBudget": 30_000,
        field: content,
    });
    if input.get("standby") != "none" {
        spec["standby"] = json!({ "distance": "georedundant" });
    }
    Ok(
        json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name }, "spec": spec }),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_default_namespace_is_dropped() {
        let manifest = |namespace| json!({ "metadata": { "name": "a", "namespace": namespace } });
        assert_eq!(
            without_default_namespace(manifest("default")),
            json!({ "metadata": { "name": "a" } })
        );
        assert_eq!(without_default_namespace(manifest("akte")), manifest("akte"));
    }
}
