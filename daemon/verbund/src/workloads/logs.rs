//! `verbund logs`: prints the logs of a workload's containers from all clusters where it runs.

use clap::Args;
use serde_json::json;
use verbund_agent_core::{LogLine, LogQuery, Question};
use verbund_api::wire::Answers;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, now, say};
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::documents::duration::Span;
use verbund_operations::workloads::logs::{Tail, lines};
use verbund_operations::workloads::query::{self, AGAIN};
use verbund_texts::t;
use verbund_view::{Tone, clean_line};

use super::answers::tell_failed;
use crate::app::App;

/// Maximum number of lines in a request.
const MAX_LINES: u32 = 10_000;
/// Number of rounds between searches for new copies.
const ROUNDS_PER_SEARCH: u32 = 5;

/// `logs`
#[derive(Args, Clone)]
pub struct Logs {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
    #[arg(long, value_name = "POD")]
    pub pod: Option<String>,
    #[arg(long, value_name = "CONTAINER")]
    pub container: Option<String>,
    #[arg(long, value_name = "LINES", default_value_t = 100, value_parser = clap::value_parser!(u32).range(0..=10_000))]
    pub tail: u32,
    #[arg(long, value_name = "TIME")]
    pub since: Option<Span>,
    #[arg(long)]
    pub previous: bool,
    #[arg(short = 'f', long, conflicts_with = "previous")]
    pub follow: bool,
}

pub async fn run(app: &App, logs: Logs) -> Result<Exit, Failure> {
    let client = app.client()?;
    let query = LogQuery {
        workload: logs.workload.clone(),
        pod: logs.pod,
        container: logs.container,
        tail: logs.tail,
        since: logs.since.map(|since| now().saturating_sub(since.millis())),
        previous: logs.previous,
    };

    let answers: Answers<LogLine> =
        query::ask(&client, &Question::Logs(query.clone()), logs.cluster.as_ref()).await?;
    if !logs.follow {
        app.output.value(&answers, || screen(app, &answers))?;
        let exit = super::answers::tell(&answers);
        let has_lines =
            answers.copies.iter().flat_map(|copy| &copy.found).any(|all| !all.is_empty());
        if exit == Exit::Ok && !has_lines {
            say(&t!("logs-none", workload = logs.workload.as_str()));
        }
        return Ok(exit);
    }

    super::answers::tell(&answers);
    tokio::select! {
        ended = follow(app, &client, query, logs.cluster.as_ref(), answers) => ended,
        _ = tokio::signal::ctrl_c() => Ok(Exit::Ok),
    }
}

/// Returns all lines, sorted by time.
fn screen(app: &App, answers: &Answers<LogLine>) -> String {
    lines(answers).into_iter().map(|(cluster, line)| shown(app, cluster, line)).collect()
}

/// Returns a line with its origin. Removes control characters, because the text comes from others.
fn shown(app: &App, cluster: &ClusterName, line: &LogLine) -> String {
    let from = clean_line(&format!("{cluster} {}/{}:", line.pod, line.container));
    format!("{} {}\n", app.output.paint().paint(Tone::Faint, &from), clean_line(&line.text))
}

/// Repeatedly requests new lines from each copy, and sometimes looks for new copies. Ends only with
/// an error.
async fn follow(
    app: &App,
    client: &Client,
    query: LogQuery,
    cluster: Option<&ClusterName>,
    first: Answers<LogLine>,
) -> Result<Exit, Failure> {
    let mut tail = Tail::new(query.since);
    print(app, &mut tail, first)?;

    for round in 1_u32.. {
        tokio::time::sleep(AGAIN).await;
        if round % ROUNDS_PER_SEARCH == 0 {
            // Request no lines, but only the clusters with a copy.
            let none = Question::Logs(LogQuery { tail: 0, ..query.clone() });
            match client.ask_agents::<LogLine>(&none, cluster).await? {
                Ok(answers) => tail.know(answers.copies.into_iter().map(|copy| copy.cluster)),
                Err(error) if query::is_gone(&error) && cluster.is_some() => {}
                Err(error) => return Err(query::failure(error, &query.workload)),
            }
        }

        for (cluster, since) in tail.wanted() {
            let question = Question::Logs(LogQuery { since, tail: MAX_LINES, ..query.clone() });
            match client.ask_agents::<LogLine>(&question, Some(&cluster)).await? {
                Ok(answers) => print(app, &mut tail, answers)?,
                Err(error) if query::is_gone(&error) => tail.forget(&cluster),
                Err(error) => return Err(query::failure(error, &query.workload)),
            }
        }
    }
    Ok(Exit::Ok)
}

/// Prints new lines, and reports once if a copy does not answer.
fn print(app: &App, tail: &mut Tail, answers: Answers<LogLine>) -> Result<(), Failure> {
    for copy in answers.copies {
        if tail.is_news(&copy.cluster, copy.failed.is_some()) {
            tell_failed(&copy);
        }
        let cluster = copy.cluster;
        for line in tail.fresh(&cluster, copy.found.unwrap_or_default()) {
            let item = json!({ "cluster": cluster, "site": copy.site, "line": line });
            app.output.item(&item, || shown(app, &cluster, &line))?;
        }
    }
    Ok(())
}
