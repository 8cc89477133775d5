//! `verbund audit report`: writes a report of an exclusion, from its reason to the open tasks, to
//! print and file.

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
    #[arg(value_name = "NUMBER|HASH")]
    pub directive: String,
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    #[arg(long, value_name = "FILE")]
    pub export: Option<PathBuf>,
}

pub async fn run(app: &App, args: &AuditReport) -> Result<Exit, Failure> {
    not_there(&args.out)?;
    let report = match &args.export {
        Some(path) => Report::of_export(open(path)?, &args.directive)?,
        None => Report::of(&*app.client()?, &args.directive).await?,
    };
    verbund_config::files::create(
        &args.out,
        html(&report.exclusion, report.view.as_ref()).as_bytes(),
    )?;
    let (path, open) =
        (args.out.display().to_string(), still_open(&report.exclusion, report.view.as_ref()));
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
