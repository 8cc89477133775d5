//! `verbund get events`: prints the events of a workload's objects from all clusters where it runs.

use std::collections::BTreeMap;

use clap::Args;
use serde_json::json;
use verbund_agent_core::{ClusterEvent, Question};
use verbund_api::wire::Answers;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::query::{self, AGAIN};
use verbund_texts::t;
use verbund_view::events::{row, table};
use verbund_view::{Paint, Table};

use super::answers::tell_failed;
use crate::app::App;

/// `get events`
#[derive(Args, Clone)]
pub struct GetEvents {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
    #[arg(short = 'w', long)]
    pub watch: bool,
}

pub async fn run(app: &App, events: GetEvents) -> Result<Exit, Failure> {
    let client = app.client()?;
    let question = Question::Events(events.workload.clone());
    let answers: Answers<ClusterEvent> =
        query::ask(&client, &question, events.cluster.as_ref()).await?;
    if !events.watch {
        app.output.value(&answers, || screen(&answers, app.output.paint()))?;
        return Ok(super::answers::tell(&answers));
    }
    tokio::select! {
        ended = watch(app, &client, &question, events.cluster.as_ref(), answers) => ended,
        _ = tokio::signal::ctrl_c() => Ok(Exit::Ok),
    }
}

fn screen(answers: &Answers<ClusterEvent>, paint: Paint) -> String {
    match table(answers) {
        Some(table) => table.painted(paint),
        None if answers.copies.iter().any(|copy| copy.found.is_some()) => t!("events-none") + "\n",
        None => String::new(),
    }
}

/// Prints each event when it is new or has occurred again. Ends only with an error.
async fn watch(
    app: &App,
    client: &Client,
    question: &Question,
    cluster: Option<&ClusterName>,
    mut answers: Answers<ClusterEvent>,
) -> Result<Exit, Failure> {
    let mut seen: BTreeMap<(ClusterName, String, String, String), (u64, u32)> = BTreeMap::new();
    let mut failed = Vec::new();

    loop {
        let silent: Vec<ClusterName> = answers
            .copies
            .iter()
            .filter(|copy| copy.failed.is_some())
            .map(|copy| copy.cluster.clone())
            .collect();
        // Report a failure only when it begins, not in each round.
        answers.copies.iter().filter(|copy| !failed.contains(&copy.cluster)).for_each(tell_failed);
        failed = silent;

        for copy in &answers.copies {
            for event in copy.found.iter().flatten() {
                let key = (
                    copy.cluster.clone(),
                    event.object.clone(),
                    event.reason.clone(),
                    event.message.clone(),
                );
                let now = (event.time, event.count);
                if seen.insert(key, now) == Some(now) {
                    continue;
                }
                let item = json!({ "cluster": copy.cluster, "site": copy.site, "event": event });
                app.output.item(&item, || {
                    let mut table = Table::plain();
                    table.row(row(copy, event));
                    table.painted(app.output.paint())
                })?;
            }
        }

        tokio::time::sleep(AGAIN).await;
        answers = query::ask(client, question, cluster).await?;
    }
}
