//! `verbund create change`, `verbund create incident`, and `verbund close` for both: changes under which workloads
//! move, and incidents.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::catalogue::ServiceOrder;
use verbund_model::view::{Kind, Resource};
use verbund_model::{Command, WorkloadName};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::changes::change as one;
use verbund_operations::workloads::ticket::{awaits, is_open};
use verbund_texts::t;

use super::resource::print_one;
use crate::app::App;
use crate::cli::{ChangeCommand, IncidentCommand};

pub async fn change(app: &App, command: ChangeCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (about, command) = match command {
        ChangeCommand::List { workload } => {
            return list(app, &client, Kind::Change, |change| is_of(change, workload.as_ref())).await;
        }
        ChangeCommand::Show { name } => return print_one(app, &client, Kind::Change, name.as_str()).await,
        ChangeCommand::Open { name, workload, description } => {
            let about = t!("about-open-change", name = name.to_string());
            (about, Command::OpenChange { name, workload, description })
        }
        ChangeCommand::Close { name, review } => {
            (t!("about-close-change", name = name.to_string()), Command::CloseChange { name, review })
        }
    };
    app.change(&client, one(about, command)).await
}

pub async fn incident(app: &App, command: IncidentCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        IncidentCommand::List { workload, all } => {
            let wanted = |incident: &Resource| is_of(incident, workload.as_ref()) && (all || is_open(incident));
            list(app, &client, Kind::Incident, wanted).await
        }
        IncidentCommand::Show { name } => print_one(app, &client, Kind::Incident, name.as_str()).await,
        IncidentCommand::Open { name, workload, reason, customer } => {
            let about = t!("about-open-incident", name = name.to_string());
            let order = client.named::<ServiceOrder>(Kind::Order, workload.as_str()).await.ok().flatten();
            let own = client.own_organisation().await.filter(|own| order.is_some_and(|order| order.customer == *own));
            let customer = customer.or(own);
            app.change(&client, one(about, Command::OpenIncident { name, workload, reason, customer })).await
        }
        IncidentCommand::Close { name } => {
            let about = t!("about-close-incident", name = name.to_string());
            app.change(&client, one(about, Command::CloseIncident { name })).await
        }
    }
}

fn is_of(resource: &Resource, workload: Option<&WorkloadName>) -> bool {
    workload.is_none_or(|workload| resource.spec["workload"] == workload.as_str())
}

async fn list(app: &App, client: &Client, kind: Kind, wanted: impl Fn(&Resource) -> bool) -> Result<Exit, Failure> {
    let mut read = client.list(kind).await?;
    read.value.retain(|resource| wanted(resource));
    if read.value.is_empty() && app.output.format() == crate::output::Format::Table {
        say(&t!("resource-empty", kind = kind.plural()));
        return Ok(Exit::Ok);
    }
    app.output.resources(&read.value, read.index)?;
    if app.output.format() == crate::output::Format::Table {
        for incident in &read.value {
            if let Some(text) = awaits(incident) {
                say(&format!("{}: {text}", incident.metadata.name));
            }
        }
    }
    Ok(Exit::Ok)
}
