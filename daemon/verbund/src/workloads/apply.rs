//! `verbund apply`: creates or changes resources from documents.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_all, say};
use verbund_model::resource::{Cluster, CopyRole, Placement, Waiting};
use verbund_model::view::Kind;
use verbund_model::{Accepted, OrgName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::documents::document::Origin;
use verbund_operations::shell::quoted;
use verbund_operations::workloads::apply::{
    self, Applied, FileDocument, How, RequestedChanges, in_files,
};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::standby::outgrown::unfit_standbys;
use verbund_texts::t;
use verbund_view::Table;

use super::moves::Urgency;
use super::plan::Plan;
use super::volumes;
use super::workload::Render;
use crate::app::App;
use crate::cli::losses;

/// Files with documents, and folders of them.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Files {
    #[arg(short = 'f', long = "file", value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    #[arg(short = 'R', long)]
    pub recursive: bool,
}

/// Writes the options as users type them.
impl fmt::Display for Files {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let files =
            self.files.iter().map(|file| format!("-f {}", quoted(&file.display().to_string())));
        let recursive = self.recursive.then(|| "-R".to_owned());
        f.write_str(&files.chain(recursive).collect::<Vec<_>>().join(" "))
    }
}

/// Treatment of Secrets among the manifests.
#[derive(Args, Clone, Default)]
pub struct SecretsAmong {
    #[arg(long)]
    pub plain_secrets: bool,
    #[arg(long)]
    pub renew_secrets: bool,
}

impl SecretsAmong {
    #[must_use]
    pub const fn how(&self) -> apply::SecretsAmong {
        apply::SecretsAmong { plain_secrets: self.plain_secrets, renew_secrets: self.renew_secrets }
    }
}

/// `apply`
#[derive(Args, Clone)]
pub struct Apply {
    #[command(flatten)]
    pub files: Files,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "ID")]
    pub plan: Option<verbund_model::Hash>,
    #[arg(long, conflicts_with = "plan")]
    pub dry_run: bool,
    #[command(flatten)]
    pub secrets: SecretsAmong,
    #[command(flatten)]
    pub urgency: Urgency,
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::EmptyVolumes]))]
    pub accept: Vec<Loss>,
}

pub async fn run(app: &App, apply: Apply) -> Result<Exit, Failure> {
    if apply.dry_run {
        let Apply { files, organisation, secrets, .. } = apply;
        let plan =
            Plan { of: Render { files, organisation }, secrets, server: false, render: false };
        return super::plan::run(app, plan).await;
    }

    let documents = in_files(&apply.files.files, apply.files.recursive)?;
    let clusters = clusters(app, &documents).await?;
    let origin = Origin {
        directory: Path::new("."),
        organisation: apply.organisation.as_ref(),
        clusters: &clusters,
    };
    let requested = RequestedChanges::read(documents, origin, &mut say)?;
    let workloads = requested.workloads().count();
    if apply.plan.is_some() && workloads != 1 {
        return Err(Failure::usage(t!("apply-plan-one", found = workloads)));
    }

    let client = app.client()?;
    let emergency = apply.urgency.emergency();
    let how =
        How { plan: apply.plan, secrets: apply.secrets.how(), emergency: emergency.as_deref() };
    let preview = apply::preview(&client, requested, how, &apply.accept).await?;
    let accepted = [apply.accept.clone(), volumes::ask_each(app, &preview.risks)?].concat();
    let all = apply::submit(&client, preview, &accepted, &mut say).await?;

    let is_applied = |one: &&Applied| one.kind == Kind::Workload && one.result.is_ok();
    let applied = all.iter().filter(is_applied).filter_map(|one| one.name.parse().ok()).collect();
    let exit = report(app, all)?;
    say_unplaced(&client, &applied).await;
    unfit_standbys(&client, applied).await.iter().for_each(|text| say(text));
    Ok(exit)
}

/// Names the workloads for which a cluster is missing. Reads once, however many were applied.
async fn say_unplaced(client: &Client, applied: &BTreeSet<WorkloadName>) {
    let placements: Result<Vec<Placement>, Failure> = match applied.first() {
        None => return,
        Some(only) if applied.len() == 1 => {
            placing::placement(client, only).await.map(Vec::from_iter)
        }
        Some(_) => read_all(client, Kind::Placement).await,
    };
    let placements = placements.unwrap_or_default();

    let is_unplaced = |one: &&Placement| {
        one.waiting == Some(Waiting::NotPlaceable) && applied.contains(&one.workload)
    };
    for one in placements.iter().filter(is_unplaced) {
        let workload = one.workload.to_string();
        match one.copies.iter().filter(|copy| copy.role == CopyRole::Active).count() {
            0 => say(&t!("apply-nowhere", workload = workload)),
            count => say(&t!("status-placing-partly", workload = workload, count = count)),
        }
    }
}

/// Returns the federation's clusters if there is a chart to render for them. Returns none without a
/// context.
pub async fn clusters(app: &App, documents: &[FileDocument]) -> Result<Vec<Cluster>, Failure> {
    if !documents.iter().any(|document| document.value["spec"]["chart"].is_object()) {
        return Ok(Vec::new());
    }
    let Ok(client) = app.client() else { return Ok(Vec::new()) };
    read_all(&client, Kind::Cluster).await
}

fn report(app: &App, all: Vec<Applied>) -> Result<Exit, Failure> {
    let mut exit = Exit::Ok;
    let (mut table, mut values) = (Table::plain(), Vec::new());

    for one in all {
        let name = format!("{}/{}", one.kind.plural(), one.name);
        let ((key, word), result) = (one.word(), one.result);
        match &result {
            Ok(Accepted::Waiting { subject, have, need }) => {
                let command = format!("verbund approve {subject}");
                say(&t!(
                    "done-waiting",
                    about = name.as_str(),
                    have = *have,
                    need = *need,
                    command = command
                ));
                exit = worse(exit, Exit::Waiting);
            }
            Ok(_) => {}
            Err(failure) => {
                failure.report();
                exit = worse(exit, failure.exit());
            }
        }
        values.push(json!({ "resource": name, "result": key, "outcome": result.ok() }));
        table.row(vec![name, word]);
    }

    app.output.value(&values, || table.render())?;
    Ok(exit)
}

/// Returns the more serious exit code: an unknown outcome before a failure, and a failure before
/// waiting.
fn worse(a: Exit, b: Exit) -> Exit {
    let rank = |exit| match exit {
        Exit::Ok => 0,
        Exit::Waiting => 1,
        Exit::Unknown => 3,
        _ => 2,
    };
    if rank(b) > rank(a) { b } else { a }
}
