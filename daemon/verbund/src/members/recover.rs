//! `verbund federation recover`: recovers from a permanently lost quorum.

mod assess;
mod draw;
mod plan;
mod report;

use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use assess::{Assessment, assess};
use clap::{Args, Subcommand};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_api::port::LogEndView;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::SiteName;
use verbund_model::resource::Absence;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

/// How long a site may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// `recover`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum RecoverCommand {
    Plan,
    Report {
        #[arg(long, value_name = "DIR")]
        data_dir: Option<PathBuf>,
    },
}

/// Options of a recovery.
#[derive(Args, Clone)]
#[group(skip)]
pub struct FederationRecover {
    #[arg(long, value_name = "TEXT", required_unless_present_any = ["dry_run", "report"])]
    pub reason: Option<String>,
    #[arg(long)]
    pub dry_run: bool,
    #[arg(long, conflicts_with = "dry_run")]
    pub report: bool,
    #[arg(long, value_name = "DIR", requires = "report")]
    pub data_dir: Option<PathBuf>,
    #[arg(long, value_name = "SITE=WHY")]
    pub absent: Vec<AbsentSite>,
    #[arg(long, value_name = "SITE")]
    pub survivor: Option<SiteName>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// A site that does not answer, with the reason to continue without it: `nord=destroyed` or
/// `nord=fork-risk-accepted`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AbsentSite {
    pub site: SiteName,
    pub absence: Absence,
}

impl FromStr for AbsentSite {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (site, why) = text.split_once('=').ok_or_else(|| t!("words-absent", got = text))?;
        let absence = match why {
            "destroyed" => Absence::Destroyed,
            "fork-risk-accepted" => Absence::ForkRiskAccepted,
            _ => return Err(t!("words-absent", got = text)),
        };
        Ok(Self { site: site.parse().map_err(|_| t!("words-absent", got = text))?, absence })
    }
}

pub async fn run(app: &App, command: RecoverCommand) -> Result<Exit, Failure> {
    match command {
        RecoverCommand::Plan => plan::run(app).await,
        RecoverCommand::Report { data_dir } => report::run(app, data_dir.as_deref()).await,
    }
}

pub async fn recover(app: &App, wanted: FederationRecover) -> Result<Exit, Failure> {
    if wanted.dry_run {
        plan::run(app).await
    } else if wanted.report {
        report::run(app, wanted.data_dir.as_deref()).await
    } else {
        draw::run(app, wanted).await
    }
}

/// Asks every site that the context knows for the end of its log, and assesses the answers.
async fn gather(app: &App) -> Result<Assessment, Failure> {
    let client = app.client()?;
    let federation = client.context().federation;
    let endpoints = client.endpoints();
    let ask = endpoints.iter().map(|endpoint| async move {
        (endpoint, tokio::time::timeout(ANSWER_TIMEOUT, endpoint.log_end()).await)
    });
    let mut asked: FuturesUnordered<_> = ask.collect();
    let mut views: Vec<LogEndView> = Vec::new();
    while let Some((endpoint, answer)) = asked.next().await {
        let silent =
            |reason: String| say(&t!("recover-silent", site = endpoint.name(), reason = reason));
        match answer {
            Ok(Ok(view)) if view.signed.end.federation == federation => views.push(view),
            Ok(Ok(_)) => silent(t!("recover-other-federation")),
            Ok(Err(error)) => silent(error.to_string()),
            Err(_) => silent(t!("client-deadline", seconds = ANSWER_TIMEOUT.as_secs())),
        }
    }
    assess(views)
        .ok_or_else(|| Failure::new(t!("recover-nobody")).remedy(t!("client-unreachable-remedy")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absent_site_needs_a_known_reason() {
        let site = |absence| Ok(AbsentSite { site: "nord".parse().unwrap(), absence });
        assert_eq!("nord=destroyed".parse(), site(Absence::Destroyed));
        assert_eq!("nord=fork-risk-accepted".parse(), site(Absence::ForkRiskAccepted));
        for wrong in ["", "nord", "nord=", "nord=gone", "=destroyed", "NORD=destroyed"] {
            assert!(wrong.parse::<AbsentSite>().is_err(), "{wrong}");
        }
    }
}
