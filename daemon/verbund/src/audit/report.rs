//! `verbund audit report`: writes a report of an exclusion, from its reason to the open tasks, to
//! print and file. With `--workload`, it reports on an outage instead.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_operations::audit::open;
use verbund_operations::members::directive::report::Report;
use verbund_texts::t;
use verbund_view::report::{html, open as still_open};

use super::not_there;
use crate::app::App;

/// `audit report`
#[derive(Args, Clone)]
pub struct AuditReport {
    #[arg(value_name = "NUMBER|HASH", required_unless_present = "workload")]
    pub directive: Option<String>,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: Option<verbund_model::WorkloadName>,
    #[arg(long, value_name = "FILE", required_unless_present = "workload")]
    pub out: Option<PathBuf>,
    #[arg(long, value_name = "FILE")]
    pub export: Option<PathBuf>,
}

pub async fn run(app: &App, args: &AuditReport) -> Result<Exit, Failure> {
    if let Some(workload) = &args.workload {
        let (out, export) = (args.out.as_deref(), args.export.as_deref());
        return super::outage::run(app, workload, args.directive.as_deref(), out, export).await;
    }

    let (directive, out) =
        (args.directive.clone().unwrap_or_default(), args.out.clone().unwrap_or_default());
    not_there(&out)?;
    let report = match &args.export {
        Some(path) => Report::of_export(open(path)?, &directive)?,
        None => Report::of(&*app.client()?, &directive).await?,
    };
    verbund_config::files::create(&out, html(&report.exclusion, report.view.as_ref()).as_bytes())?;
    let (path, open) =
        (out.display().to_string(), still_open(&report.exclusion, report.view.as_ref()));
    let (directive, index) = (report.exclusion.hash, report.exclusion.head.index);
    let value = json!({ "file": path, "directive": directive, "index": index, "open": open });
    app.output
        .value(&value, || t!("report-written", file = path.as_str(), open = open.len()) + "\n")?;
    Ok(Exit::Ok)
}

/// Prints the command that writes a report of an exclusion.
pub fn advise(number: u64) {
    say(&t!(
        "report-advice",
        command = format!("verbund audit report {number} --out directive-{number}.html")
    ));
}
