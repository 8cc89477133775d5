//! `verbund coordinator declare-lost`: reports lost keys of other coordinators, if too few
//! coordinators are left to replace them.

use std::collections::BTreeSet;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::{Command, KeyId, SiteName};
use verbund_operations::changes::change;
use verbund_operations::members::coordinators::{CoordinatorNames, no_number};
use verbund_texts::{listed, t};

use crate::app::App;
use crate::cli::Confirm;

/// Declares keys lost, by their numbers in the list. The user does so as a coordinator, or for a
/// site.
pub async fn declare(
    app: &App,
    client: &Client,
    numbers: &[usize],
    site: Option<SiteName>,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let all = client.status().await?.coordinators.keys;
    let named = |number: &usize| -> Result<KeyId, Failure> {
        let found = number.checked_sub(1).and_then(|at| all.get(at));
        found.map(|life| life.key).ok_or_else(|| no_number(*number, all.len()))
    };
    let keys: BTreeSet<KeyId> = numbers.iter().map(named).collect::<Result<_, _>>()?;
    if let Some(own) = client.known_key().filter(|own| keys.contains(own)) {
        let number = all.iter().position(|life| life.key == own).map_or(0, |at| at + 1);
        return Err(Failure::usage(t!("lost-is-own", number = number)));
    }
    let names = CoordinatorNames::read(client).await;
    let numbered = (1..).zip(&all).filter(|(_, life)| keys.contains(&life.key));
    let shown = listed(numbered.map(|(number, life): (usize, _)| names.called(number, &life.key)));
    say(&t!("lost-means", keys = shown.as_str()));
    app.confirm(&t!("confirm-lost"), confirm.yes)?;
    app.change(client, change(t!("about-lost", keys = shown), Command::DeclareLost { keys, site }))
        .await
}
