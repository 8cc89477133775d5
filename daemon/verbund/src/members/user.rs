//! `verbund create user`, `verbund create key` and `verbund delete key`: users and their keys.

use clap::{Args, Subcommand};
use serde::Serialize;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, KeyId, OrgName, PublicKey, UserId};
use verbund_operations::changes::{change, outcome};
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values::public_key;
use verbund_operations::resource::by_prefix;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

/// `user`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum UserCommand {
    Delete {
        #[arg(value_name = "USER")]
        user: UserId,
        #[arg(long = "org", value_name = "ORG")]
        organisation: OrgName,
        #[command(flatten)]
        confirm: Confirm,
    },
    List,
}

pub async fn run(app: &App, command: UserCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (about, command) = match command {
        UserCommand::List => {
            return crate::resources::get::print_list(app, &client, Kind::User).await;
        }
        UserCommand::Delete { user, organisation, confirm } => {
            let name = format!("{organisation}.{user}");
            app.confirm(&t!("confirm-delete", what = name.as_str()), confirm.yes)?;
            (t!("about-delete-user", name = name), Command::DeleteUser { organisation, user })
        }
    };
    app.change(&client, change(about, command)).await
}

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
    let client = app.client()?;

    let about = t!("about-add-key", name = format!("{organisation}.{user}"));
    let id = key_id(&key);
    register(app, &client, about, Command::AddUserKey { organisation, user, key }, id).await
}

/// `create user`
#[derive(Args)]
pub struct CreateUser {
    #[arg(value_name = "USER")]
    pub user: UserId,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub key: PublicKey,
}

pub async fn create_user(app: &App, args: CreateUser) -> Result<Exit, Failure> {
    let CreateUser { user, organisation, key } = args;
    let client = app.client()?;

    let about = t!("about-create-user", name = format!("{organisation}.{user}"));
    let id = key_id(&key);
    register(app, &client, about, Command::CreateUser { organisation, user, key }, id).await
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

    let key = by_prefix(&client, Kind::Key, &key).await?;
    let key: verbund_model::KeyId = key.metadata.name.parse()?;
    let id = key.0.short();
    app.confirm(&t!("confirm-revoke-key", id = id.as_str()), confirm.yes)?;
    let about = t!("about-revoke-key", id = id);
    app.change(&client, change(about, Command::RevokeUserKey { organisation, key })).await
}

/// The result of a change, with the id of the registered key.
#[derive(Serialize)]
struct Registered {
    #[serde(flatten)]
    accepted: Accepted,
    key: KeyId,
}

/// Registers a key and prints its id, which identifies the author of signatures.
async fn register(
    app: &App,
    client: &Client,
    about: String,
    command: Command,
    key: KeyId,
) -> Result<Exit, Failure> {
    let accepted = client.write_if(change(about.clone(), command)).await?;
    let text =
        format!("{}\n{}\n", outcome(&about, &accepted, None), t!("user-key", id = key.to_string()));
    app.output.value(&Registered { accepted, key }, || text)?;
    Ok(Exit::Ok)
}
