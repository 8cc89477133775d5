//! `verbund delete`: deletes a resource of any kind.

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::view::Kind;
use verbund_model::{OrgName, WorkloadName};
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values;
use verbund_operations::members::policy;
use verbund_operations::resource::{by_prefix, deletion, is_digest};
use verbund_operations::workloads::data::clearing;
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

    if let Some(organisation) = &owner.organisation {
        deletion::check_owner(&client, delete.kind, &name, organisation).await?;
    }

    let preview = deletion::preview(&client, delete.kind, &name, &delete.accept).await?;
    preview.risks.iter().for_each(|risk| say(&risk.text()));
    if delete.kind == Kind::Policy {
        policy::notes(&client, &name.parse()?, None).await?.iter().for_each(|note| say(note));
    }
    let question = match delete.kind {
        Kind::Cluster => t!("confirm-remove-cluster", cluster = name.as_str()),
        Kind::Consent => t!("confirm-withdraw", workload = name.as_str()),
        Kind::Node => t!("confirm-remove-node", node = name.as_str()),
        _ => t!("confirm-delete", what = preview.what.as_str()),
    };
    app.confirm(&question, delete.confirm.yes)?;

    let accepted = deletion::submit(&client, &preview, delete.resource_version, &delete.accept);
    let accepted = accepted.await?;
    let exit = if preview.is_deleted {
        app.output.value(&accepted, || t!("erase-deleted", workload = name.as_str()) + "\n")?;
        Exit::Ok
    } else {
        app.tell(&preview.about(), &accepted, None)?
    };

    if preview.waits_for_stop() {
        say(&t!("erase-waits", workload = name.as_str()));
    }
    for (cluster, retained) in deletion::erase(&client, &preview).await? {
        say(&clearing::done_text(name.as_str(), &cluster, &retained));
    }
    Ok(exit)
}
