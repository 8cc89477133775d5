//! `verbund create user`, `verbund create key` and `verbund delete key`: users and their keys.

use clap::Args;
use serde::Serialize;
use verbund_client::Change;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::view::Kind;
use verbund_model::{Accepted, KeyId, OrgName, PublicKey, UserId};
use verbund_operations::changes::outcome;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values::public_key;
use verbund_operations::members::user;
use verbund_operations::resource::by_prefix;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

/// `create key`
#[derive(Args)]
pub struct CreateKey {
    #[arg(value_name = "USER")]
    pub user: UserId,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub key: PublicKey,
}

pub async fn create_key(app: &App, args: CreateKey) -> Result<Exit, Failure> {
    let CreateKey { user, organisation, key } = args;
    register(app, (key_id(&key), None), user::add_key(organisation, user, key)).await
}

/// `create user`
#[derive(Args)]
pub struct CreateUser {
    #[arg(value_name = "USER")]
    pub user: Option<UserId>,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub key: PublicKey,
}

pub async fn create_user(app: &App, args: CreateUser) -> Result<Exit, Failure> {
    let CreateUser { user, organisation, key } = args;
    let generated = user.is_none();
    let user = user.map_or_else(user::new_id, Ok)?;

    let shown = generated.then(|| user.clone());
    register(app, (key_id(&key), shown), user::create(organisation, user, key)).await
}

/// `delete key`
#[derive(Args)]
pub struct DeleteKey {
    #[arg(value_name = "KEY_ID")]
    pub key: HashPrefix,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn delete_key(app: &App, args: DeleteKey) -> Result<Exit, Failure> {
    let DeleteKey { key, organisation, confirm } = args;
    let client = app.client()?;

    let key: KeyId = by_prefix(&client, Kind::Key, &key).await?.metadata.name.parse()?;
    app.confirm(&t!("confirm-revoke-key", id = key.0.short()), confirm.yes)?;
    app.change(&client, user::revoke_key(organisation, key)).await
}

/// The result of a change, with the id of the registered key.
#[derive(Serialize)]
struct Registered {
    #[serde(flatten)]
    accepted: Accepted,
    key: KeyId,
    /// The id of a new user, if it was generated.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<UserId>,
}

/// Registers a key and prints its id, which identifies the author of signatures.
async fn register(
    app: &App,
    (key, user): (KeyId, Option<UserId>),
    change: Change,
) -> Result<Exit, Failure> {
    let about = change.about.clone();
    let accepted = app.client()?.write_if(change).await?;

    let lines = [outcome(&about, &accepted, None), t!("user-key", id = key.to_string())];
    let of_user = user.as_ref().map(|user| t!("user-id", id = user.as_str()));
    let text: String = lines.into_iter().chain(of_user).map(|line| line + "\n").collect();
    app.output.value(&Registered { accepted, key, user }, || text)?;
    Ok(Exit::Ok)
}
