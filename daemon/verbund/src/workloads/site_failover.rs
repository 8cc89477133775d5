//! `verbund failover --site`: one preview and one question for all of the user's workloads that
//! wait because a site is lost. The rules are in [`verbund_operations::workloads::moves::site`].

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, now, say};
use verbund_model::resource::Placement;
use verbund_model::{ClusterName, Hash, SiteName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::workloads::moves::{Preview, Risk, site};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::progress::hint;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{listed, local, t};
use verbund_view::{Table, clean_line};

use super::moves::{self, Agreed, Follow};
use crate::app::App;

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
enum State {
    Planned,
    Started,
    Serving,
    /// It was not decided, or does not start although it was.
    Down,
    /// The decision was sent, but not answered.
    Unknown,
}

/// What happens to one workload.
#[derive(Serialize)]
struct Row {
    workload: WorkloadName,
    target: Option<ClusterName>,
    /// What may be lost.
    warnings: Vec<String>,
    state: State,
    /// Why it is down, or why its state is unknown.
    reason: Option<String>,
    #[serde(skip)]
    terms: Option<Hash>,
    #[serde(skip)]
    exit: Exit,
}

pub async fn run(
    app: &App,
    site: &SiteName,
    agreed: &Agreed,
    follow: &Follow,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let waiting = site::preview(&client, site).await?;
    // As for one workload, the answer or `--yes` accepts the loss of a standby.
    let losses = [agreed.accept.as_slice(), &[Loss::NoStandby]].concat();
    let mut rows: Vec<Row> =
        waiting.own.into_iter().map(|(name, preview)| Row::new(name, preview, &losses)).collect();

    say(&t!("deciding-count", count = rows.len(), site = site.as_str()));
    rows.iter().for_each(Row::show);
    if !waiting.foreign.is_empty() {
        say(&t!("deciding-foreign", workloads = listed(&waiting.foreign)));
    }

    let count = rows.iter().filter(|row| row.terms.is_some()).count();
    if count > 0 && !agreed.dry_run {
        app.confirm(&t!("deciding-confirm", count = count), agreed.yes)?;
        let started = start(&client, &mut rows, &losses).await?;

        if follow.no_wait {
            say(&t!("progress-later", command = WATCH));
        } else if !started.is_empty() {
            say(&t!("progress-begun", about = t!("deciding-about", count = started.len())));
            wait(&client, &mut rows, started).await;
        }
    }

    let value = json!({ "site": site, "workloads": rows, "foreign": waiting.foreign });
    app.output.value(&value, || if agreed.dry_run { String::new() } else { table(&rows) })?;
    Ok(rows.iter().map(|row| row.exit).max().unwrap_or(Exit::Ok))
}

const WATCH: &str = "verbund get placements --watch";

/// Starts the planned failovers. Returns the log index of each.
async fn start(
    client: &Client,
    rows: &mut [Row],
    losses: &[Loss],
) -> Result<BTreeMap<String, u64>, Failure> {
    let shown: Vec<_> =
        rows.iter().filter_map(|row| Some((row.workload.clone(), row.terms?))).collect();
    let results = site::submit(client, &shown, losses).await?;

    let mut started = BTreeMap::new();
    for (row, result) in rows.iter_mut().filter(|row| row.terms.is_some()).zip(results) {
        match result {
            Ok(index) => {
                row.state = State::Started;
                started.insert(row.workload.to_string(), index);
            }
            Err(error) => {
                row.fail(&error.explain(not_accepted));
                row.show();
            }
        }
    }
    Ok(started)
}

/// The row's warnings already describe the volumes, so the reason only names them.
fn not_accepted(risk: Risk) -> Failure {
    let Risk::MissingVolumes(volumes) = &risk else { return moves::not_accepted(risk) };
    let (workload, objects) = (volumes.workload.as_str(), volumes.objects.as_str());
    Failure::new(t!("volumes-not-agreed", workload = workload, objects = objects))
        .remedy(t!("accept-remedy", loss = Loss::EmptyVolumes.name()))
}

/// Shows the progress until all workloads serve. The outcome of the others is unknown afterwards.
async fn wait(client: &Client, rows: &mut [Row], started: BTreeMap<String, u64>) {
    let mut last = BTreeMap::new();
    let each = |placement: &Placement, end: Option<Exit>| {
        let (name, line) = (&placement.workload, placing::line(placement, &Silences::default()));
        if last.insert(name.clone(), line.clone()).as_ref() != Some(&line) {
            say(&clean_line(&format!("{}  {name}: {line}", local(now()))));
            hint(placement).iter().for_each(|hint| say(hint));
        }

        if let (Some(row), Some(exit)) = (rows.iter_mut().find(|row| row.workload == *name), end) {
            row.exit = exit;
            row.state = if exit == Exit::Ok { State::Serving } else { State::Down };
            row.reason =
                placement.waiting.as_ref().filter(|_| exit != Exit::Ok).map(placing::waiting);
        }
    };

    tokio::select! {
        ended = site::follow(client, started, each) => ended.unwrap_or_else(|failure| failure.report()),
        _ = tokio::signal::ctrl_c() => say(&t!("progress-interrupted", command = WATCH)),
    }
    rows.iter_mut()
        .filter(|row| row.state == State::Started)
        .for_each(|row| row.exit = Exit::Unknown);
}

impl Row {
    fn new(workload: WorkloadName, preview: Result<Preview, Failure>, losses: &[Loss]) -> Self {
        let known = preview.as_ref().ok();
        let mut row = Self {
            workload,
            target: known.and_then(Preview::target).cloned(),
            warnings: known.map(Preview::warnings).unwrap_or_default(),
            state: State::Planned,
            reason: None,
            terms: None,
            exit: Exit::Ok,
        };

        let terms = preview.and_then(|preview| {
            preview.change(losses).map_err(|error| error.explain(not_accepted))?;
            Ok(preview.terms())
        });
        match terms {
            Ok(terms) => row.terms = Some(terms),
            Err(failure) => row.fail(&failure),
        }
        row
    }

    fn fail(&mut self, failure: &Failure) {
        let parts: Vec<&str> = [failure.problem()].into_iter().chain(failure.remedies()).collect();
        let state = if failure.exit() == Exit::Unknown { State::Unknown } else { State::Down };
        (self.state, self.reason, self.exit) = (state, Some(parts.join("; ")), failure.exit());
    }

    fn problem(&self) -> Option<String> {
        let reason = self.reason.as_deref()?;
        Some(match self.state {
            State::Unknown => reason.to_owned(),
            _ => t!("deciding-stays", reason = reason),
        })
    }

    fn show(&self) {
        let target = self.target.as_ref().map(|to| format!(" → {to}")).unwrap_or_default();
        say(&format!("  {}{target}", self.workload));

        let problem = self.problem();
        for line in self.warnings.iter().chain(&problem).flat_map(|text| text.lines()) {
            say(&format!("      {}", clean_line(line)));
        }
    }
}

fn table(rows: &[Row]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let mut table = Table::new(vec![t!("column-workload"), t!("page-to"), t!("column-result")]);
    for row in rows {
        let result = match (row.state, row.problem()) {
            (State::Serving, _) => t!("phase-ready"),
            (_, Some(problem)) => problem,
            _ => t!("deciding-started"),
        };
        let target = row.target.as_ref().map_or_else(|| "-".to_owned(), ToString::to_string);
        table.row(vec![row.workload.to_string(), target, result]);
    }
    table.render()
}
