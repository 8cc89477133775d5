//! `verbund create change`, `verbund create incident`, and `verbund close` for both: changes under
//! which workloads move, and incidents.

use clap::{Args, ValueEnum};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::Coverage;
use verbund_model::view::Kind;
use verbund_model::{OrgName, TicketName, WorkloadName};
use verbund_operations::workloads::ticket::{self, OPEN_INCIDENTS, awaits};
use verbund_texts::t;

use crate::app::App;
use crate::output::Format;

/// `close change`
#[derive(Args)]
pub struct CloseChange {
    #[arg(value_name = "CHANGE", required_unless_present = "verdict")]
    pub name: Option<TicketName>,
    #[arg(long, value_name = "INDEX", conflicts_with = "name", requires = "review")]
    pub verdict: Option<u64>,
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub review: String,
}

pub async fn close_change(app: &App, args: CloseChange) -> Result<Exit, Failure> {
    let client = app.client()?;
    if let Some(name) = args.name {
        return app.change(&client, ticket::close_change(name, args.review)).await;
    }

    let all =
        ticket::review_verdict(&client, args.verdict.unwrap_or_default(), &args.review).await?;
    let closed: Vec<_> =
        all.iter().filter(|(_, result)| result.is_ok()).map(|(name, _)| name).collect();
    app.output.value(&json!({ "closed": closed }), || {
        t!("review-verdict-closed", closed = closed.len(), all = all.len()) + "\n"
    })?;

    // The failures usually have one cause, and running the command again closes the rest.
    all.into_iter().find_map(|(_, result)| result.err()).map_or(Ok(Exit::Ok), Err)
}

/// `close incident`
#[derive(Args)]
pub struct CloseIncident {
    #[arg(value_name = "INCIDENT")]
    pub name: TicketName,
}

pub async fn close_incident(app: &App, args: CloseIncident) -> Result<Exit, Failure> {
    app.change(&*app.client()?, ticket::close_incident(args.name)).await
}

/// `create change`
#[derive(Args)]
pub struct CreateChange {
    #[arg(value_name = "CHANGE")]
    pub name: TicketName,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "TEXT")]
    pub description: String,
    #[arg(
        long,
        value_enum,
        value_name = "WHAT",
        default_value = "failovers",
        hide_default_value = true
    )]
    pub covers: Covers,
}

#[derive(Clone, Copy, ValueEnum)]
pub enum Covers {
    Failovers,
    Releases,
}

pub async fn create_change(app: &App, args: CreateChange) -> Result<Exit, Failure> {
    let CreateChange { name, workload, description, covers } = args;
    let covers = match covers {
        Covers::Failovers => Coverage::Failovers,
        Covers::Releases => Coverage::Releases,
    };
    app.change(&*app.client()?, ticket::open_change(name, workload, description, covers)).await
}

/// `create incident`
#[derive(Args)]
pub struct CreateIncident {
    #[arg(value_name = "INCIDENT")]
    pub name: TicketName,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long, value_name = "ORG")]
    pub customer: Option<OrgName>,
}

pub async fn create_incident(app: &App, args: CreateIncident) -> Result<Exit, Failure> {
    let CreateIncident { name, workload, reason, customer } = args;
    let client = app.client()?;

    let reporter = customer.map_or(ticket::Reporter::Author, ticket::Reporter::Customer);
    let report = ticket::open_incident(&client, name, workload, reason, reporter).await?;
    app.change(&client, report).await
}

/// Lists the open incidents, with the decisions that they wait for.
pub async fn open_incidents(
    app: &App,
    client: &Client,
    workload: Option<&WorkloadName>,
) -> Result<Exit, Failure> {
    let own = workload.map(|name| format!("spec.workload={name},")).unwrap_or_default();
    let read = client.list_some(Kind::Incident, &(own + OPEN_INCIDENTS), &[]).await?;
    if read.value.is_empty() && app.output.format() == Format::Table {
        say(&t!("resource-empty", kind = Kind::Incident.plural()));
        return Ok(Exit::Ok);
    }

    app.output.resources(&read.value, read.index)?;
    if app.output.format() == Format::Table {
        for incident in &read.value {
            if let Some(text) = awaits(incident) {
                say(&format!("{}: {text}", incident.metadata.name));
            }
        }
    }
    Ok(Exit::Ok)
}
