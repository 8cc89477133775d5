//! `verbund federation recover`: recovers from a permanently lost quorum.

mod assess;
mod draw;
mod plan;
mod report;

use std::time::Duration;

use assess::{Assessment, assess};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_api::port::LogEndView;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_texts::t;

use crate::app::App;
use crate::cli::RecoverCommand;

/// How long a site may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

pub async fn run(app: &App, command: RecoverCommand) -> Result<Exit, Failure> {
    match command {
        RecoverCommand::Plan => plan::run(app).await,
        RecoverCommand::Draw(wanted) if wanted.dry_run => plan::run(app).await,
        RecoverCommand::Draw(wanted) if wanted.report => report::run(app, wanted.data_dir.as_deref()).await,
        RecoverCommand::Draw(wanted) => draw::run(app, wanted).await,
        RecoverCommand::Report { data_dir } => report::run(app, data_dir.as_deref()).await,
    }
}

/// Asks every site that the context knows for the end of its log, and assesses the answers.
async fn gather(app: &App) -> Result<Assessment, Failure> {
    let client = app.client()?;
    let federation = client.context().federation;
    let endpoints = client.endpoints();
    let ask = endpoints
        .iter()
        .map(|endpoint| async move { (endpoint, tokio::time::timeout(ANSWER_TIMEOUT, endpoint.log_end()).await) });
    let mut asked: FuturesUnordered<_> = ask.collect();
    let mut views: Vec<LogEndView> = Vec::new();
    while let Some((endpoint, answer)) = asked.next().await {
        let silent = |reason: String| say(&t!("recover-silent", site = endpoint.name(), reason = reason));
        match answer {
            Ok(Ok(view)) if view.signed.end.federation == federation => views.push(view),
            Ok(Ok(_)) => silent(t!("recover-other-federation")),
            Ok(Err(error)) => silent(error.to_string()),
            Err(_) => silent(t!("client-deadline", seconds = ANSWER_TIMEOUT.as_secs())),
        }
    }
    assess(views).ok_or_else(|| Failure::new(t!("recover-nobody")).remedy(t!("client-unreachable-remedy")))
}
