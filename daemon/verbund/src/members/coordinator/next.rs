//! Compares a proposed set of coordinators with the current one, for those who propose or approve
//! it.

use verbund_client::context::Context;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::{Action, Address};
use verbund_model::{Command, PublicKey};
use verbund_operations::changes::change;
use verbund_operations::members::coordinators::{CoordinatorNames, replaced};
use verbund_operations::members::proposal;
use verbund_texts::t;
use verbund_view::coordinators::compare;

use crate::app::App;
use crate::cli::Confirm;

/// Proposes a new set of coordinators. `threshold` of them must approve their decisions.
pub async fn propose(
    app: &App,
    client: &Client,
    keys: Vec<PublicKey>,
    threshold: u32,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let now = proposal::federation(client).await?.coordinators;
    let somebody_comes = keys.iter().any(|key| !now.keys.contains(key));
    say(&compare(&now, &CoordinatorNames::read(client).await, &keys, threshold));
    app.confirm(&t!("confirm-coordinators", m = threshold, n = keys.len()), confirm.yes)?;
    let action = Action::SetCoordinators { keys, threshold };
    let exit =
        app.change(client, change(t!("about-coordinators"), Command::Propose { action })).await?;
    if somebody_comes {
        say(&way_in(client.context()));
    }
    Ok(exit)
}

/// Describes how a new coordinator adds a context for the federation, with the values of the
/// current context.
fn way_in(context: &Context) -> String {
    let api =
        context.addresses.iter().map(Address::authority).collect::<Vec<_>>().join(" --address ");
    t!(
        "found-next-others",
        federation = context.federation.to_string(),
        pin = context.pin.to_string(),
        api = api
    )
}

/// Proposes another key for the coordinator with this number in the list.
pub async fn replace(
    app: &App,
    client: &Client,
    number: usize,
    key: PublicKey,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let now = proposal::federation(client).await?.coordinators;
    let keys = replaced(&now, number, key)?;
    propose(app, client, keys, now.threshold, confirm).await
}
