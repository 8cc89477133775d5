//! `verbund approve`, `verbund reject` and `verbund describe proposal`: proposals that several
//! coordinators must approve.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::Accepted;
use verbund_model::resource::{Federation, Proposal};
use verbund_model::view::Resource;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::proposal::{self, Approved, act, federation, find, heard};
use verbund_texts::t;
use verbund_view::proposals::{details, facts};

use super::directive::proposed;
use crate::app::App;
use crate::cli::Confirm;

pub async fn show(client: &Client, hash: &HashPrefix) -> Result<Exit, Failure> {
    let (resource, proposal) = find(client, hash).await?;
    crate::output::print(&describe(client, &resource, &proposal).await?)?;
    Ok(Exit::Ok)
}

/// Approves a proposal, and prints whether it was carried out or still waits.
pub async fn approve(
    app: &App,
    client: &Client,
    hash: &HashPrefix,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let (resource, proposal) = find(client, hash).await?;
    if !proposal.done && client.known_key().is_some_and(|own| proposal.approvals.contains(&own)) {
        say(&t!("approve-again"));
    }
    if directive::drafted(&proposal).is_some() {
        proposal::check_not_overtaken(client, &proposal).await?;
        return proposed::approve(app, client, &federation(client).await?, &proposal, confirm)
            .await;
    }

    let what = act(&proposal.action)?;
    say(&describe(client, &resource, &proposal).await?);
    proposal::notes(client, &proposal).await?.iter().for_each(|note| say(note));
    if !proposal.done {
        app.confirm(&t!("confirm-approve"), confirm.yes)?;
    }

    let Approved { about, accepted, taker } = proposal::approve(client, &proposal).await?;
    let (text, exit) = match (taker, &accepted) {
        (Some(taker), _) => {
            let command = format!("verbund approve {}", proposal.hash.short());
            let text = t!("hand-over-taker", organisation = taker.to_string(), command = command);
            (text, Exit::Waiting)
        }
        (None, Accepted::Waiting { .. }) => return app.tell(&about, &accepted, None),
        (None, _) => (t!("proposal-carried-out", what = what), Exit::Ok),
    };
    app.output.value(&accepted, || text + "\n")?;
    Ok(exit)
}

/// Withdraws the approval of the context's key. Fails if there is none.
pub async fn withdraw(
    app: &App,
    client: &Client,
    hash: &HashPrefix,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let (_, proposal) = find(client, hash).await?;
    proposal::check_withdrawable(&proposal, client.known_key())?;

    let what = act(&proposal.action)?;
    let question = match directive::drafted(&proposal) {
        Some(_) => t!("confirm-withdraw-signature", what = what),
        None => t!("confirm-withdraw-approval", what = what),
    };
    app.confirm(&question, confirm.yes)?;

    app.change(client, proposal::withdraw(client, proposal.hash).await?).await
}

/// Describes a proposal in full, so that coordinators can read it before they sign.
async fn describe(
    client: &Client,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<String, Failure> {
    let federation = federation(client).await?;
    let names = CoordinatorNames::read(client).await?;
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
    use verbund_client::from_resource;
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
