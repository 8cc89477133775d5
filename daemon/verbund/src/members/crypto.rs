//! `verbund describe crypto` and `verbund federation set-crypto`: show the crypto profile in force,
//! and propose a new one after checking which nodes support it.

mod words;

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::crypto::CryptoPlan;
use verbund_model::resource::{Group, NotUpwards, Suite};
use verbund_model::{Algorithm, NodeId};
use verbund_operations::documents::values;
use verbund_operations::members::crypto::{self, Impossible, NodeSupport, Overview, Request};
use verbund_texts::{listed, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, candidates};

/// Changes to the profile. Settings without an option stay the same.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct CryptoChange {
    #[arg(long, value_name = "GROUP", value_delimiter = ',', add = ArgValueCandidates::new(candidates::groups))]
    pub groups: Vec<Group>,
    #[arg(long, value_name = "SUITE", value_delimiter = ',', add = ArgValueCandidates::new(candidates::suites))]
    pub suites: Vec<Suite>,
    #[arg(long, value_name = "ALGORITHM", value_delimiter = ',', value_parser = values::algorithm, add = ArgValueCandidates::new(candidates::algorithms))]
    pub authors: Vec<Algorithm>,
}

/// `federation set-crypto`
#[derive(Args, Clone)]
pub struct FederationSetCrypto {
    #[command(flatten)]
    pub change: CryptoChange,
    #[arg(long = "leave-behind", value_name = "NODE")]
    pub leave_behind: Vec<NodeId>,
    #[arg(long)]
    pub dry_run: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn describe_crypto(app: &App) -> Result<Exit, Failure> {
    let shown = crypto::overview(&*app.client()?).await?;
    app.output.value(&shown, || screen(&shown))?;
    Ok(Exit::Ok)
}

pub async fn set_crypto(app: &App, wanted: FederationSetCrypto) -> Result<Exit, Failure> {
    let client = app.client()?;
    if wanted.dry_run {
        plan(app, &client, wanted.change).await
    } else {
        apply(app, &client, wanted).await
    }
}

fn screen(shown: &Overview) -> String {
    let mut text = words::profile(&shown.profile, shown.since);
    let mut table = Table::new(vec![t!("column-node"), t!("column-site"), t!("crypto-can")]);
    for NodeSupport { node, site, can } in &shown.nodes {
        let can =
            can.as_ref().map_or_else(|| t!("crypto-silent"), |can| listed(can.groups.iter().rev()));
        table.row(vec![node.to_string(), site.to_string(), can]);
    }
    text.push('\n');
    text + &table.render()
}

/// Fails if no option names a change.
fn request(CryptoChange { groups, suites, authors }: CryptoChange) -> Result<Request, Failure> {
    if groups.is_empty() && suites.is_empty() && authors.is_empty() {
        return Err(
            Failure::usage(t!("crypto-nothing-named")).remedy(t!("crypto-nothing-named-remedy"))
        );
    }
    Ok(Request { groups, suites, authors })
}

async fn plan(app: &App, client: &Client, wanted: CryptoChange) -> Result<Exit, Failure> {
    let plan = crypto::preview(client, request(wanted)?).await?;
    app.output.value(&plan, || words::plan(&plan))?;
    Ok(exit_of(&plan))
}

/// Returns 0 if nothing changes, 5 if something changes and all nodes support it, and 3 if the
/// change is impossible or a node does not support it.
const fn exit_of(plan: &CryptoPlan) -> Exit {
    match plan.downwards {
        Some(NotUpwards::Same) => Exit::Ok,
        Some(_) => Exit::CheckFailed,
        None if plan.quorum && plan.stragglers.is_empty() => Exit::Differences,
        None => Exit::CheckFailed,
    }
}

async fn apply(app: &App, client: &Client, wanted: FederationSetCrypto) -> Result<Exit, Failure> {
    let plan = crypto::preview(client, request(wanted.change)?).await?;
    if plan.downwards.is_none() {
        say(&words::plan(&plan));
    }

    let leave_behind = wanted.leave_behind.into_iter().collect();
    let proposal = crypto::propose(plan, leave_behind).map_err(explain)?;
    app.confirm(&t!("confirm-crypto"), wanted.confirm.yes)?;
    app.change(client, proposal).await
}

fn explain(impossible: Impossible) -> Failure {
    let failure = match impossible {
        Impossible::NotStronger(why) => Failure::new(words::downwards(&why)),
        Impossible::NoQuorum => Failure::new(t!("crypto-no-quorum")),
        Impossible::CutsOff(nodes) => {
            let flags: Vec<_> = nodes.iter().map(|node| format!("--leave-behind {node}")).collect();
            Failure::new(t!("crypto-cut-off", nodes = listed(&nodes)))
                .remedy(t!("crypto-cut-off-remedy", flags = flags.join(" ")))
        }
    };
    failure.exit_with(Exit::CheckFailed)
}

#[cfg(test)]
mod tests;
