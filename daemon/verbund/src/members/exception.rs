//! `verbund create exception`, `verbund approve exception` and `verbund reject exception`:
//! exceptions from a rule, with a reason and an end, approved by two coordinators.

use clap::{ArgGroup, Args};
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_machine::planner::EXCEPTION_APPROVALS as APPROVALS;
use verbund_model::resource::{EvidenceSubject, ExceptionSubject};
use verbund_model::{ClusterName, ExceptionName, SiteName, WorkloadName};
use verbund_operations::documents::moment::Until;
use verbund_operations::documents::yaml;
use verbund_operations::members::exception::{self, Approved, Request};
use verbund_texts::t;

use crate::app::App;
use crate::cli::{Confirm, candidates};

/// `approve exception`
#[derive(Args)]
pub struct ApproveException {
    #[arg(value_name = "EXCEPTION")]
    pub name: ExceptionName,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn approve_exception(app: &App, args: ApproveException) -> Result<Exit, Failure> {
    let ApproveException { name, confirm } = args;
    let client = app.client()?;

    // Coordinators read the exception before they approve it.
    say(&yaml::text(&exception::find(&client, &name).await?.spec)?);
    app.confirm(&t!("confirm-approve"), confirm.yes)?;

    let Approved { about, accepted, waits_with } = exception::approve(&client, &name).await?;
    match waits_with {
        None => app.tell(&about, &accepted, None),
        Some(have) => {
            let command = format!("verbund approve exception {name}");
            let text =
                t!("done-waiting", about = about, have = have, need = APPROVALS, command = command);
            app.output.value(&accepted, || text + "\n")?;
            Ok(Exit::Waiting)
        }
    }
}

/// `create exception`
#[derive(Args)]
#[command(group(ArgGroup::new("subject").required(true)))]
pub struct CreateException {
    #[arg(value_name = "EXCEPTION")]
    pub name: ExceptionName,
    #[arg(long, value_name = "WORKLOAD", group = "subject")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "CLUSTER", group = "subject")]
    pub cluster: Option<ClusterName>,
    #[arg(long, value_name = "SITE", group = "subject")]
    pub site: Option<SiteName>,
    #[arg(long, value_name = "RULE", default_value = "georedundancy", add = ArgValueCandidates::new(candidates::exception_rules))]
    pub rule: String,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long, value_name = "TIME", default_value = "90d")]
    pub expires: Until,
}

pub async fn create_exception(app: &App, args: CreateException) -> Result<Exit, Failure> {
    let CreateException { name, workload, cluster, site, rule, reason, expires } = args;
    let place = cluster.map(EvidenceSubject::Cluster).or(site.map(EvidenceSubject::Site));
    let subject = workload.map(ExceptionSubject::Workload).or(place.map(ExceptionSubject::Place));
    let subject = subject.ok_or_else(|| Failure::internal("no subject"))?;
    let client = app.client()?;

    let request = Request { name: name.clone(), rule, subject, reason, until: expires.0 };
    let exit = app.change(&client, exception::request(&client, request).await?).await?;
    say(&t!(
        "exception-next",
        need = APPROVALS,
        command = format!("verbund approve exception {name}")
    ));
    Ok(exit)
}

/// `reject exception`
#[derive(Args)]
pub struct RejectException {
    #[arg(value_name = "EXCEPTION")]
    pub name: ExceptionName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn reject_exception(app: &App, args: RejectException) -> Result<Exit, Failure> {
    let RejectException { name, reason, confirm } = args;
    let client = app.client()?;

    say(&yaml::text(&exception::find(&client, &name).await?.spec)?);
    app.confirm(&t!("confirm-end-exception", name = name.to_string()), confirm.yes)?;
    app.change(&client, exception::end(name, reason)).await
}
