//! `verbund delete`: deletes a resource of any kind.

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, say};
use verbund_identity::Precondition;
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::changes::change;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values;
use verbund_operations::resource::{by_prefix, deletion, is_digest};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::t;

use super::get::{Filter, full_name};
use crate::app::App;
use crate::cli::{Confirm, candidates, losses};
use crate::services::order;

/// `delete`
#[derive(Args, Clone)]
pub struct Delete {
    #[arg(value_name = "KIND", value_parser = values::kind, add = ArgValueCandidates::new(candidates::deletable))]
    pub kind: Kind,
    #[arg(value_name = "NAME")]
    pub name: String,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "VERSION")]
    pub resource_version: Option<u64>,
    #[command(flatten)]
    pub confirm: Confirm,
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::DataLoss]))]
    pub accept: Vec<Loss>,
}

pub async fn run(app: &App, delete: Delete) -> Result<Exit, Failure> {
    let client = app.client()?;
    if delete.kind == Kind::Order {
        return order::delete(app, &client, delete).await;
    }

    let owner = Filter {
        organisation: delete.organisation,
        workload: delete.workload,
        ..Filter::default()
    };
    let name = if is_digest(delete.kind) {
        let prefix: HashPrefix = delete.name.parse().map_err(Failure::usage)?;
        by_prefix(&client, delete.kind, &prefix).await?.metadata.name
    } else {
        full_name(delete.kind, &delete.name, &owner)
    };
    let what = format!("{}/{name}", delete.kind.plural());
    let command = deletion(delete.kind, &name)?;

    if let Command::DeleteWorkload { name } = &command
        && let Some(placement) = placing::placement(&client, name).await?
        && !placement.copies.is_empty()
    {
        let copies = placing::line(&placement, &Silences::ask(&client).await);
        say(&t!("delete-runs", workload = name.to_string(), copies = copies));
    }
    if let Command::DeleteCatalogueEntry { name } = &command {
        order::warn_of_orders(&client, name).await;
    }

    app.confirm(&t!("confirm-delete", what = what.as_str()), delete.confirm.yes)?;
    let about = t!("about-delete", what = what);
    let precondition = delete.resource_version.map(Precondition::Version);
    app.change(&client, Change { precondition, ..change(about, command) }).await
}
