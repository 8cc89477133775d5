//! `verbund audit report --workload`: shows the report on an outage, or writes it to print and file.

use std::path::Path;

use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::WorkloadName;
use verbund_operations::audit::open;
use verbund_operations::audit::outage::{History, Report};
use verbund_texts::t;
use verbund_view::outages;

use super::not_there;
use crate::app::App;

/// `wanted` is the number of an outage. Without it, the report is about the newest.
pub async fn run(
    app: &App,
    workload: &WorkloadName,
    wanted: Option<&str>,
    out: Option<&Path>,
    export: Option<&Path>,
) -> Result<Exit, Failure> {
    let parse =
        |text: &str| text.parse().map_err(|_| Failure::usage(t!("outage-number", got = text)));
    let number = wanted.map(parse).transpose()?;
    out.map_or(Ok(()), not_there)?;

    let history = match export {
        Some(path) => History::of_export(open(path)?, workload)?,
        None => History::read(&*app.client()?, workload).await?,
    };
    let report = history.select(number)?;
    let others: Vec<&Report> = history.reports.iter().filter(|one| Some(*one) != report).collect();
    let none = || t!("outage-none", workload = workload.as_str());

    if let Some(out) = out {
        let page = outages::html(history.federation, report.ok_or_else(|| Failure::new(none()))?);
        verbund_config::files::create(out, page.as_bytes())?;
    }

    let value = json!({ "workload": workload, "outage": report, "others": others });
    app.output.value(&value, || {
        report.map_or_else(|| none() + "\n", |one| outages::text(one, &others))
    })?;
    if let Some(out) = out {
        say(&t!("drill-report", path = out.display().to_string()));
    }
    Ok(Exit::Ok)
}
