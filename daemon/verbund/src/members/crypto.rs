//! `verbund describe crypto` and `verbund federation set-crypto`: show the crypto profile in force,
//! and propose a new one after checking which nodes support it.

mod words;

use std::collections::BTreeSet;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_model::crypto::CryptoPlan;
use verbund_model::resource::{
    Action, CryptoAbility, CryptoProfile, Group, Node, NodeStanding, NotUpwards, Suite,
};
use verbund_model::view::Kind;
use verbund_model::{Algorithm, Command, NodeId, SiteName};
use verbund_operations::changes::change;
use verbund_operations::documents::values;
use verbund_texts::{listed, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, candidates};

/// `crypto`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum CryptoCommand {
    Plan(CryptoChange),
}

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

/// The profile in force, and what each node supports.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Shown {
    profile: CryptoProfile,
    /// Log index at which the profile took effect. `None` if it has applied since the founding.
    since: Option<u64>,
    nodes: Vec<ShownNode>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ShownNode {
    node: NodeId,
    site: SiteName,
    /// `None` if the node has not reported it.
    can: Option<CryptoAbility>,
}

pub async fn run(app: &App, command: CryptoCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        CryptoCommand::Plan(wanted) => plan(app, &client, wanted).await,
    }
}

pub async fn describe_crypto(app: &App) -> Result<Exit, Failure> {
    let client = app.client()?;
    show(app, &client).await
}

pub async fn set_crypto(app: &App, wanted: FederationSetCrypto) -> Result<Exit, Failure> {
    let client = app.client()?;
    if wanted.dry_run {
        plan(app, &client, wanted.change).await
    } else {
        apply(app, &client, wanted).await
    }
}

/// Returns the profile in force, and the log index at which it took effect. `None` if it has
/// applied since the founding.
async fn current(client: &Client) -> Result<(CryptoProfile, Option<u64>), Failure> {
    let mut found = (CryptoProfile::default(), None);
    for resource in client.list(Kind::CryptoProfile).await?.value {
        let profile: CryptoProfile = from_resource(&resource)?;
        if profile.version > found.0.version {
            found = (profile, Some(resource.metadata.resource_version));
        }
    }
    Ok(found)
}

async fn show(app: &App, client: &Client) -> Result<Exit, Failure> {
    let (profile, since) = current(client).await?;
    let mut abilities = Vec::new();
    for resource in client.list(Kind::CryptoAbility).await?.value {
        abilities.push(from_resource::<CryptoAbility>(&resource)?);
    }
    let mut nodes = Vec::new();
    for resource in client.list(Kind::Node).await?.value {
        let node: Node = from_resource(&resource)?;
        if node.standing == NodeStanding::Active {
            let can = abilities.iter().find(|ability| ability.node == node.id).cloned();
            nodes.push(ShownNode { node: node.id, site: node.site, can });
        }
    }
    let shown = Shown { profile, since, nodes };
    app.output.value(&shown, || screen(&shown))?;
    Ok(Exit::Ok)
}

fn screen(shown: &Shown) -> String {
    let mut text = words::profile(&shown.profile, shown.since);
    let mut table = Table::new(vec![t!("column-node"), t!("column-site"), t!("crypto-can")]);
    for ShownNode { node, site, can } in &shown.nodes {
        let can =
            can.as_ref().map_or_else(|| t!("crypto-silent"), |can| listed(can.groups.iter().rev()));
        table.row(vec![node.to_string(), site.to_string(), can]);
    }
    text.push('\n');
    text + &table.render()
}

/// Returns the next profile, with the wanted changes. Fails if there are none.
fn next(old: &CryptoProfile, wanted: CryptoChange) -> Result<CryptoProfile, Failure> {
    let CryptoChange { groups, suites, authors } = wanted;
    if groups.is_empty() && suites.is_empty() && authors.is_empty() {
        return Err(
            Failure::usage(t!("crypto-nothing-named")).remedy(t!("crypto-nothing-named-remedy"))
        );
    }
    Ok(CryptoProfile {
        version: old.version.saturating_add(1),
        groups: if groups.is_empty() { old.groups.clone() } else { groups },
        suites: if suites.is_empty() { old.suites.clone() } else { suites },
        authors: if authors.is_empty() { old.authors.clone() } else { authors },
    })
}

async fn plan(app: &App, client: &Client, wanted: CryptoChange) -> Result<Exit, Failure> {
    let plan = client.plan_crypto(&next(&current(client).await?.0, wanted)?).await?.value;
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
    let plan = client.plan_crypto(&next(&current(client).await?.0, wanted.change)?).await?.value;
    if let Some(why) = &plan.downwards {
        return Err(Failure::new(words::downwards(why)).exit_with(Exit::CheckFailed));
    }
    say(&words::plan(&plan));
    let leave_behind: BTreeSet<NodeId> = wanted.leave_behind.into_iter().collect();
    check(&plan, &leave_behind)?;
    app.confirm(&t!("confirm-crypto"), wanted.confirm.yes)?;
    let about = t!("about-crypto", version = plan.to.version);
    let action = Action::SetCryptoProfile { profile: plan.to, leave_behind };
    app.change(client, change(about, Command::Propose { action })).await
}

/// Fails if the change would cut off a node that is not in `leave_behind`. The state machine checks
/// the same, but only once other coordinators have approved.
fn check(plan: &CryptoPlan, leave_behind: &BTreeSet<NodeId>) -> Result<(), Failure> {
    if !plan.quorum {
        return Err(Failure::new(t!("crypto-no-quorum")).exit_with(Exit::CheckFailed));
    }
    let unnamed: Vec<String> = plan
        .stragglers
        .iter()
        .filter(|straggler| !leave_behind.contains(&straggler.node))
        .map(|straggler| straggler.node.to_string())
        .collect();
    if unnamed.is_empty() {
        return Ok(());
    }
    let flags =
        unnamed.iter().map(|node| format!("--leave-behind {node}")).collect::<Vec<_>>().join(" ");
    Err(Failure::new(t!("crypto-cut-off", nodes = unnamed.join(", ")))
        .remedy(t!("crypto-cut-off-remedy", flags = flags))
        .exit_with(Exit::CheckFailed))
}

#[cfg(test)]
mod tests;
