//! `verbund apply`: creates or changes resources from documents.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_all, say};
use verbund_model::resource::{Cluster, CopyRole, Placement, Waiting};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, OrgName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::documents::document::{self, Access, Origin};
use verbund_operations::documents::duration::Span;
use verbund_operations::shell::quoted;
use verbund_operations::unread;
use verbund_operations::workloads::apply::{
    self, Applied, FileDocument, How, Renew, RequestedChanges, Sealing, in_files,
};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::prune;
use verbund_operations::workloads::rollout::{self, Pace, Step};
use verbund_operations::workloads::secret::lacking;
use verbund_operations::workloads::standby::outgrown::unfit_standbys;
use verbund_texts::t;
use verbund_view::{Table, clean_line};

use super::moves::Urgency;
use super::plan::Plan;
use super::volumes;
use super::workload::Render;
use crate::app::App;
use crate::cli::{Confirm, losses};
use crate::output::{Format, print};

/// The time limit of `--wait`, which is also the default deadline of a Deployment.
const WAIT: Duration = Duration::from_secs(10 * 60);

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

/// Treatment of the manifests, and of the Secrets among them.
#[derive(Args, Clone, Default)]
pub struct SecretsAmong {
    #[arg(long)]
    pub plain_secrets: bool,
    #[arg(long, value_name = "SECRET.KEY", num_args = 0..=1, require_equals = true)]
    pub renew_secrets: Option<Vec<String>>,
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub seal: Option<bool>,
}

impl SecretsAmong {
    /// Fails if a key is named that no chart of the documents generates.
    pub fn how(&self, requested: &RequestedChanges) -> Result<apply::SecretsAmong, Failure> {
        let renew = match self.renew_secrets.as_deref() {
            None => Renew::Nothing,
            Some([]) => Renew::All,
            Some(keys) => Renew::Keys(keys.iter().cloned().collect()),
        };

        renew.check(requested.workloads())?;
        Ok(apply::SecretsAmong {
            plain_secrets: self.plain_secrets,
            renew,
            sealing: Sealing::new(self.seal),
        })
    }
}

/// Writes the options as users type them, each after a space.
impl fmt::Display for SecretsAmong {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.plain_secrets {
            f.write_str(" --plain-secrets")?;
        }
        if let Some(seals) = self.seal {
            f.write_str(if seals { " --seal" } else { " --seal=false" })?;
        }
        match self.renew_secrets.as_deref() {
            None => Ok(()),
            Some([]) => f.write_str(" --renew-secrets"),
            Some(keys) => keys.iter().try_for_each(|key| write!(f, " --renew-secrets={key}")),
        }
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
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::EmptyVolumes, Loss::DataLoss, Loss::PlainValues]))]
    pub accept: Vec<Loss>,
    #[arg(long, value_name = "TIME", num_args = 0..=1, conflicts_with = "dry_run")]
    pub wait: Option<Option<Span>>,
    #[arg(long, conflicts_with_all = ["plan", "dry_run"])]
    pub one_by_one: bool,
    #[arg(long, conflicts_with_all = ["plan", "dry_run"])]
    pub retry_hooks: bool,
    #[command(flatten)]
    pub prune: Prune,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// The workloads to delete if they are not in the files.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Prune {
    #[arg(long = "prune", value_name = "PATTERN", value_parser = prune::pattern)]
    pub patterns: Vec<String>,
}

impl Apply {
    fn pace(&self) -> Option<Pace> {
        let limit = self.wait.flatten().map_or(WAIT, |span| span.0);
        (self.wait.is_some() || self.one_by_one)
            .then_some(Pace { limit, one_by_one: self.one_by_one })
    }
}

pub async fn run(app: &App, apply: Apply) -> Result<Exit, Failure> {
    if apply.dry_run {
        let Apply { files, organisation, secrets, prune, accept, .. } = apply;
        let of = Render { files, organisation, accept };
        let plan = Plan { of, secrets, prune, server: false, render: false, draft: <_>::default() };
        return super::plan::run(app, plan).await;
    }

    let mut requested = read(app, &apply.files, apply.organisation.as_ref(), &apply.accept).await?;
    if apply.retry_hooks {
        requested.retry_hooks()?;
    }
    let client = app.client()?;
    let surplus =
        prune::preview(&client, &apply.prune.patterns, &requested, &apply.files.files).await?;

    let (emergency, pace) = (apply.urgency.emergency(), apply.pace());
    let mut how = How {
        plan: None,
        secrets: apply.secrets.how(&requested)?,
        emergency: emergency.as_deref(),
        pace,
    };
    if let Some(seen) = apply.plan {
        requested.expect_plan(&client, seen, &surplus, &mut how).await?;
    }

    let preview = apply::preview(&client, requested, how, &apply.accept).await?;
    preview.notes.iter().for_each(|note| say(note));
    for effects in preview.hostings.iter().filter(|effects| effects.displaces()) {
        let question = t!("confirm-hosting", site = effects.hosting.name.as_str());
        app.confirm(&question, apply.confirm.yes)?;
    }
    let accepted = [apply.accept.clone(), volumes::ask_each(app, &preview.risks)?].concat();
    let all = apply::submit(&client, preview, &accepted, &mut say).await?;

    let applied: Vec<_> = all.iter().filter_map(Applied::workload).collect();
    let mut report = Report::new(app);
    report.add(
        all.into_iter()
            .map(|one| (format!("{}/{}", one.kind.plural(), one.name), one.word(), one.result)),
    )?;

    let names = applied.iter().map(|(name, _)| name.clone()).collect();
    // The documents are applied, so a failed read is only a warning.
    unread::or_warn(say_unplaced(&client, &names).await);
    unfit_standbys(&client, names).await.iter().for_each(|text| say(text));

    if let Some(pace) = pace {
        follow(&client, &applied, pace, &mut report).await;
    }
    if report.exit == Exit::Ok && !surplus.is_empty() {
        surplus.iter().filter(|one| one.has_volumes).for_each(|one| say(&one.text()));
        let results = prune::submit(&client, &surplus).await?;
        report.add(surplus.iter().zip(results).map(|(one, result)| {
            let word = if result.is_ok() {
                ("deleted", t!("prune-deleted"))
            } else {
                ("failed", t!("apply-failed"))
            };
            (format!("{}/{}", Kind::Workload.plural(), one.name), word, result)
        }))?;
    }
    report.end()
}

/// Reads the documents in files, and renders their charts.
pub async fn read(
    app: &App,
    files: &Files,
    organisation: Option<&OrgName>,
    accepted: &[Loss],
) -> Result<RequestedChanges, Failure> {
    let documents = in_files(&files.files, files.recursive)?;
    let clusters = clusters(app, &documents).await?;
    let origin = Origin {
        directory: Path::new("."),
        organisation,
        clusters: &clusters,
        access: access(accepted),
    };
    RequestedChanges::read(documents, origin, &mut say)
}

/// Lets documents use the user's files and keys.
pub fn access(accepted: &[Loss]) -> Access {
    Access::User { plain_values: accepted.contains(&Loss::PlainValues) }
}

/// Waits for each workload in turn. After a failure, no further cluster gets a new version.
async fn follow(
    client: &Client,
    applied: &[(WorkloadName, u64)],
    pace: Pace,
    report: &mut Report<'_>,
) {
    for (name, version) in applied {
        if !matches!(report.exit, Exit::Ok | Exit::Waiting) {
            say(&t!("rollout-not-followed", workload = name.as_str()));
            continue;
        }

        let mut show = |cluster: &ClusterName, step: &Step| {
            let text = match step {
                Step::Waits { reason } => reason.clone(),
                Step::Failed { reason } => t!("phase-failed", reason = reason.as_str()),
                Step::Ready { after } => t!("rollout-ready", seconds = after.as_secs()),
                Step::Held => t!("rollout-held"),
                Step::Lost => t!("rollout-lost"),
            };
            say(&format!("  {name}  {cluster}  {}", clean_line(&text)));
        };
        let result = tokio::select! {
            result = rollout::follow(client, name, *version, pace, &mut show) => result,
            _ = tokio::signal::ctrl_c() => {
                Err(Failure::new(t!("rollout-interrupted", workload = name.as_str())).exit_with(Exit::Unknown))
            }
        };
        report.add_wait(name, result);
    }
}

/// Names the workloads for which a cluster is missing. Reads once, however many were applied.
async fn say_unplaced(client: &Client, applied: &BTreeSet<WorkloadName>) -> Result<(), Failure> {
    let placements: Vec<Placement> = match applied.first() {
        None => return Ok(()),
        Some(only) if applied.len() == 1 => Vec::from_iter(placing::placement(client, only).await?),
        Some(_) => {
            let read = client.list_some(Kind::Placement, "status.waiting!=null", &[]).await?;
            read.value.iter().map(from_resource).collect::<Result<_, _>>()?
        }
    };

    let is_unplaced = |one: &&Placement| {
        (one.waiting == Some(Waiting::NotPlaceable) || placing::stops_without_successor(one))
            && applied.contains(&one.workload)
    };
    for one in placements.iter().filter(is_unplaced) {
        let advice = lacking::of_workload(client, &one.workload).await;
        advice.iter().for_each(|line| say(line));
        let workload = one.workload.to_string();
        match one.copies.iter().filter(|copy| copy.role == CopyRole::Active).count() {
            0 if !advice.is_empty() => {}
            0 => say(&t!("apply-nowhere", workload = workload)),
            count => say(&t!("status-placing-partly", workload = workload, count = count)),
        }
    }
    Ok(())
}

/// Returns the federation's clusters if there is a chart to render for them. Returns none without a
/// context.
pub async fn clusters(app: &App, documents: &[FileDocument]) -> Result<Vec<Cluster>, Failure> {
    if !documents.iter().any(|one| document::charts(&one.value["spec"]).any(Value::is_object)) {
        return Ok(Vec::new());
    }
    let Some(client) = app.client_if_any()? else { return Ok(Vec::new()) };
    read_all(&client, Kind::Cluster).await
}

/// The results of the command. People see each at once, and programs get one list at the end.
struct Report<'a> {
    app: &'a App,
    exit: Exit,
    values: Vec<Value>,
}

/// A resource, what happened to it as a word for programs and for people, and the log's answer.
type Row = (String, (&'static str, String), Result<Accepted, Failure>);

impl<'a> Report<'a> {
    const fn new(app: &'a App) -> Self {
        Self { app, exit: Exit::Ok, values: Vec::new() }
    }

    fn add(&mut self, rows: impl Iterator<Item = Row>) -> Result<(), Failure> {
        let mut table = Table::plain();

        for (name, (key, word), result) in rows {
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
                    self.exit = worse(self.exit, Exit::Waiting);
                }
                Ok(_) => {}
                Err(failure) => {
                    failure.report();
                    self.exit = worse(self.exit, failure.exit());
                }
            }
            self.values.push(json!({ "resource": name, "result": key, "outcome": result.ok() }));
            table.row(vec![name, word]);
        }

        if self.app.output.format() == Format::Table { print(&table.render()) } else { Ok(()) }
    }

    fn add_wait(&mut self, workload: &WorkloadName, result: Result<(), Failure>) {
        let name = format!("{}/{workload}", Kind::Workload.plural());
        for value in self.values.iter_mut().filter(|value| value["resource"] == name) {
            value["ready"] = result.is_ok().into();
            value["problem"] = json!(result.as_ref().err().map(Failure::problem));
        }

        if let Err(failure) = result {
            say(&verbund_view::clean_text(&failure.to_string()));
            self.exit = worse(self.exit, failure.exit());
        }
    }

    fn end(self) -> Result<Exit, Failure> {
        self.app.output.value(&self.values, String::new)?;
        Ok(self.exit)
    }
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
