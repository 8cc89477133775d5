//! `verbund approve`, `verbund reject` and `verbund describe proposal`: proposals that several
//! coordinators must approve.

use clap::Subcommand;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_model::Accepted;
use verbund_model::resource::{Federation, Proposal};
use verbund_model::view::{Kind, Resource};
use verbund_operations::changes::change;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::directive::proposed::withdrawal;
use verbund_operations::members::directive::sealed::Draft;
use verbund_operations::members::proposal::{
    act, agreement, awaits_taker, federation, heard, still_waiting,
};
use verbund_operations::resource::by_prefix;
use verbund_texts::t;
use verbund_view::proposals::{details, facts};

use super::directive::proposed;
use crate::app::App;
use crate::cli::Confirm;
use crate::output::Format;

/// `proposal`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum ProposalCommand {
    List,
    Show {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
    },
    Approve {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
        #[command(flatten)]
        confirm: Confirm,
    },
    Withdraw {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
        #[command(flatten)]
        confirm: Confirm,
    },
}

pub async fn run(app: &App, command: ProposalCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        ProposalCommand::List => {
            crate::resources::get::print_list(app, &client, Kind::Proposal).await
        }
        ProposalCommand::Show { hash } => show(app, &client, &hash).await,
        ProposalCommand::Approve { hash, confirm } => {
            let (resource, proposal) = find(&client, &hash).await?;
            if !proposal.done
                && client.known_key().is_some_and(|own| proposal.approvals.contains(&own))
            {
                say(&t!("approve-again"));
            }
            if directive::drafted(&proposal).is_some() {
                not_overtaken(&client, &proposal).await?;
                return proposed::approve(
                    app,
                    &client,
                    &federation(&client).await?,
                    &proposal,
                    &confirm,
                )
                .await;
            }
            say(&describe(&client, &resource, &proposal).await?);
            if !proposal.done {
                app.confirm(&t!("confirm-approve"), confirm.yes)?;
            }
            approve(app, &client, &proposal).await
        }
        ProposalCommand::Withdraw { hash, confirm } => {
            let (_, proposal) = find(&client, &hash).await?;
            let question = if directive::drafted(&proposal).is_some() {
                t!("confirm-withdraw-signature", what = act(&proposal.action)?)
            } else {
                t!("confirm-withdraw-approval", what = act(&proposal.action)?)
            };
            app.confirm(&question, confirm.yes)?;
            let about = t!("about-withdraw-approval", hash = proposal.hash.short());
            app.change(&client, change(about, withdrawal(&client, proposal.hash).await?)).await
        }
    }
}

async fn show(app: &App, client: &Client, hash: &HashPrefix) -> Result<Exit, Failure> {
    let (resource, proposal) = find(client, hash).await?;
    if matches!(app.output.format(), Format::Table) {
        crate::output::print(&describe(client, &resource, &proposal).await?)?;
    } else {
        app.output.resource(&resource)?;
    }
    Ok(Exit::Ok)
}

/// Approves a proposal, and prints whether it was carried out or still waits.
async fn approve(app: &App, client: &Client, proposal: &Proposal) -> Result<Exit, Failure> {
    let (subject, what) = (proposal.hash, act(&proposal.action)?);
    let about = t!("about-approve", hash = subject.short());
    let accepted = client.write(about.clone(), agreement(client, proposal).await?).await?;
    let accepted = still_waiting(client, subject, accepted).await?;
    if matches!(accepted, Accepted::Waiting { .. }) {
        if let Some(organisation) = awaits_taker(client, subject).await? {
            let command = format!("verbund approve {}", subject.short());
            let text = || {
                t!("hand-over-taker", organisation = organisation.to_string(), command = command)
                    + "\n"
            };
            return app.output.value(&accepted, text).map(|()| Exit::Waiting);
        }
        return app.tell(&about, &accepted, None);
    }
    app.output.value(&accepted, || t!("proposal-carried-out", what = what) + "\n")?;
    Ok(Exit::Ok)
}

/// Fails if the context's key has not approved the proposal: there is nothing to withdraw, and the
/// proposal keeps waiting.
pub async fn check_withdrawable(client: &Client, hash: &HashPrefix) -> Result<(), Failure> {
    let (_, proposal) = find(client, hash).await?;
    let approved = client.known_key().is_none_or(|own| proposal.approvals.contains(&own));
    if approved || proposal.done || directive::drafted(&proposal).is_some() {
        return Ok(());
    }
    Err(Failure::new(t!("reject-not-approved", hash = proposal.hash.short()))
        .remedy(t!("reject-not-approved-remedy")))
}

/// Finds the proposal whose hash has this prefix, or opens the sealed exclusion with such a name.
async fn find(client: &Client, hash: &HashPrefix) -> Result<(Resource, Proposal), Failure> {
    let drafts = Draft::read(client).await?;
    let resource = match drafts.iter().find(|draft| hash.fits(&draft.metadata.name)) {
        // A coordinator can claim any name for a draft, so it must not hide a proposal.
        Some(draft)
            if !client
                .list_stale(Kind::Proposal)
                .await?
                .iter()
                .any(|one| hash.fits(&one.metadata.name)) =>
        {
            draft.open(client, &federation(client).await?).await?
        }
        _ => by_prefix(client, Kind::Proposal, hash).await?,
    };
    let proposal = from_resource(&resource)?;
    Ok((resource, proposal))
}

/// Fails if a proposed directive can no longer be signed. The error contains the command that
/// creates it again.
async fn not_overtaken(client: &Client, proposal: &Proposal) -> Result<(), Failure> {
    match directive::overtaken(proposal, &directive::recorded(client).await) {
        Some((what, command)) => Err(Failure::new(t!("proposal-overtaken", what = what))
            .remedy(t!("proposal-overtaken-remedy", command = command))),
        None => Ok(()),
    }
}

/// Describes a proposal in full, so that coordinators can read it before they sign.
async fn describe(
    client: &Client,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<String, Failure> {
    let federation = federation(client).await?;
    let names = CoordinatorNames::read(client).await;
    let mut text = text(&federation, &names, resource, proposal)?;
    if let Some(heard) = heard(client, proposal).await {
        text += &format!("{heard}\n");
    }
    Ok(text)
}

fn text(
    federation: &Federation,
    names: &CoordinatorNames,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<String, Failure> {
    let details = details(federation, names, proposal)?;
    let facts = facts(federation, names, resource, proposal)?.render();
    Ok(if details.is_empty() { facts } else { format!("{facts}\n{details}") })
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_identity::key_id;
    use verbund_model::KeyId;
    use verbund_view::capitals;

    use super::*;

    fn federation() -> Federation {
        let keys: Vec<String> = (0..3)
            .map(|_| {
                let key =
                    verbund_keys::SoftwareKey::generate(verbund_model::Algorithm::P384).unwrap();
                verbund_keys::Signer::public_key(&key).to_string()
            })
            .collect();
        serde_json::from_value(json!({
            "id": "ab".repeat(32), "name": "dvc", "generation": 0,
            "coordinators": { "version": 1, "keys": keys, "threshold": 2 },
        }))
        .unwrap()
    }

    fn proposal(approvals: &[KeyId], done: bool) -> Resource {
        serde_json::from_value(json!({
            "apiVersion": "verbund.de/v1", "kind": "Proposal",
            "metadata": { "name": "cd".repeat(32), "resourceVersion": 7,
                "created": "2026-11-22T16:04:31.000Z", "changed": "2026-11-22T16:04:31.000Z" },
            "spec": { "action": { "replaceVoter": { "lost": 3 } } },
            "status": { "approvals": approvals, "coordinatorSetVersion": 1, "done": done },
        }))
        .unwrap()
    }

    #[test]
    fn proposal_shows_its_action_and_approvals() {
        let federation = federation();
        let id = |n: usize| key_id(&federation.coordinators.keys[n]);
        let shown = |approvals: &[KeyId], done| {
            let resource = proposal(approvals, done);
            text(
                &federation,
                &CoordinatorNames::default(),
                &resource,
                &from_resource(&resource).unwrap(),
            )
            .unwrap()
        };
        let one = shown(&[id(1)], false);
        assert!(one.contains("0.3") && !one.contains("lost"), "{one}");
        assert!(one.contains(&t!("proposal-waiting", have = 1_usize, need = 2_usize)), "{one}");
        assert!(
            one.contains(&capitals(&t!("column-proposer"))) && one.contains(&id(1).0.short()),
            "{one}"
        );
        // Approvals of former coordinators do not count.
        let stranger = shown(&[id(0), KeyId::default()], false);
        assert!(
            stranger.contains(&t!("proposal-waiting", have = 1_usize, need = 2_usize)),
            "{stranger}"
        );
        assert!(!stranger.contains(&KeyId::default().0.short()), "{stranger}");
        let both = shown(&[id(0), id(2)], true);
        assert!(both.contains(&id(0).0.short()) && both.contains(&id(2).0.short()), "{both}");
        assert!(!both.contains(&t!("proposal-waiting", have = 2_usize, need = 2_usize)), "{both}");
    }
}
