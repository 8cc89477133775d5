//! `verbund describe`: shows one resource in detail.

use std::path::PathBuf;

use clap::Args;
use serde_json::Value;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::Contact;
use verbund_model::view::{Kind, Resource};
use verbund_operations::audit::outage;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::resource::{by_prefix, is_digest, missing};
use verbund_texts::{local_of, t};
use verbund_view::{Table, outages};

use super::get::{Get, full_name};
use crate::app::App;
use crate::members::{directive, evidence, finding, proposal, site};
use crate::output::{Format, print};
use crate::workloads::{cluster, secret, workload};

/// `describe`
#[derive(Args, Clone)]
pub struct Describe {
    #[command(flatten)]
    pub get: Get,
    #[arg(long, requires = "data_dir")]
    pub details: bool,
    #[arg(long, value_name = "DIR", requires = "details")]
    pub data_dir: Option<PathBuf>,
}

pub async fn run(
    app: &App,
    Describe { get, details, data_dir }: Describe,
) -> Result<Exit, Failure> {
    let Get { kind, name: Some(name), watch, filter, .. } = get.clone() else {
        return super::get::run(app, get).await;
    };
    if details {
        if kind != Kind::Finding {
            return Err(Failure::usage(t!("describe-details-only")));
        }
        return finding::open(app, &name.parse()?, &data_dir.unwrap_or_default()).await;
    }
    // Programs get the resource unchanged.
    if app.output.format() != Format::Table || (watch && kind != Kind::Workload) {
        return super::get::run(app, get).await;
    }

    // The file of a directive can be shown without a context.
    if kind == Kind::Directive {
        return directive::show(app, &name).await;
    }

    let client = &*app.client()?;
    match kind {
        Kind::Site => site::show(client, &name.parse()?).await,
        Kind::Workload if watch => workload::watch(app, client, &name.parse()?).await,
        Kind::Workload => workload::show(client, &name.parse()?).await,
        Kind::Cluster => cluster::show(client, &name.parse()?).await,
        Kind::Finding => finding::show(client, &name.parse()?).await,
        Kind::Proposal => proposal::show(client, &name.parse().map_err(Failure::usage)?).await,
        Kind::Secret => {
            let whole = full_name(kind, &name, &filter);
            let Some((workload, name)) = whole.split_once('.') else {
                return Err(Failure::usage(t!("delete-secret-name", name = name)));
            };
            secret::show(client, &workload.parse()?, &name.parse()?).await
        }
        _ => one(client, kind, &full_name(kind, &name, &filter)).await,
    }
}

async fn one(client: &Client, kind: Kind, name: &str) -> Result<Exit, Failure> {
    let resource = if is_digest(kind) {
        let prefix: HashPrefix = name.parse().map_err(Failure::usage)?;
        by_prefix(client, kind, &prefix).await?
    } else {
        let Some(read) = client.get(kind, name).await? else {
            return Err(missing(client, kind, name).await);
        };
        read.value
    };

    if let Some(text) = crate::services::order::show::described(client, &resource).await? {
        return print(&text).map(|()| Exit::Ok);
    }

    if kind == Kind::Outage {
        let report = outage::Report::new(from_resource(&resource)?, verbund_client::now());
        return print(&outages::text(&report, &[])).map(|()| Exit::Ok);
    }

    let mut table = facts(&resource);
    if kind == Kind::Organisation
        && let Some(read) = client.get(Kind::Contact, name).await?
    {
        table.fact(t!("column-contact"), from_resource::<Contact>(&read.value)?.contact);
    }
    if kind == Kind::Change {
        for report in outage::of_change(client, &from_resource(&resource)?).await? {
            let command = outage::command(&report.outage.workload, Some(report.outage.number));
            table
                .fact(t!("outage-of-change"), format!("{} ({command})", outages::summary(&report)));
        }
    }
    print(&table.render())?;
    if kind == Kind::Evidence {
        evidence::review::show(client, Some(&name.parse()?)).await?;
    }
    Ok(Exit::Ok)
}

/// Returns a table with a row for each field of a resource, under its name in documents.
fn facts(resource: &Resource) -> Table {
    let mut table = Table::plain();
    table.fact(t!("column-name"), resource.metadata.name.clone());
    table.fact(t!("column-created"), local_of(&resource.metadata.created));
    table.fact(t!("column-changed"), local_of(&resource.metadata.changed));
    for value in [&resource.spec, &resource.status] {
        fields("", value, &mut |field, text| {
            // The log writes these texts in English.
            let is_cause = matches!(field.as_str(), "reason" | "description");
            table.row(vec![field, if is_cause { verbund_texts::happened(&text) } else { text }]);
        });
    }
    table
}

fn fields(path: &str, value: &Value, row: &mut impl FnMut(String, String)) {
    let below =
        |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    let is_plain = |value: &Value| !value.is_object() && !value.is_array();

    match value {
        Value::Null => {}
        Value::Object(all) => all.iter().for_each(|(name, value)| fields(&below(name), value, row)),
        Value::Array(items) if items.is_empty() => {}
        Value::Array(items) if items.iter().all(is_plain) => {
            row(path.to_owned(), items.iter().map(text).collect::<Vec<_>>().join(", "));
        }
        Value::Array(items) => {
            items
                .iter()
                .enumerate()
                .for_each(|(at, value)| fields(&format!("{path}[{at}]"), value, row));
        }
        plain => row(path.to_owned(), text(plain)),
    }
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_field_has_a_row() {
        let mut rows = Vec::new();
        let value = json!({ "a": 1, "b": { "c": "x", "none": null }, "d": ["y", "z"], "e": [{ "f": true }], "g": [] });
        fields("", &value, &mut |field, text| rows.push(format!("{field}={text}")));
        assert_eq!(rows, ["a=1", "b.c=x", "d=y, z", "e[0].f=true"]);
    }
}
