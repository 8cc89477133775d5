//! `verbund create user`, `verbund create key` and `verbund delete key`: users and their keys.

use serde::Serialize;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, KeyId};
use verbund_operations::changes::{change, outcome};
use verbund_operations::resource::by_prefix;
use verbund_texts::t;

use crate::app::App;
use crate::cli::UserCommand;

pub async fn run(app: &App, command: UserCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (about, command) = match command {
        UserCommand::List => return super::resource::print_list(app, &client, Kind::User).await,
        UserCommand::Create { user, organisation, key } => {
            let about = t!("about-create-user", name = format!("{organisation}.{user}"));
            let id = key_id(&key);
            return register(app, &client, about, Command::CreateUser { organisation, user, key }, id).await;
        }
        UserCommand::Delete { user, organisation, confirm } => {
            let name = format!("{organisation}.{user}");
            app.confirm(&t!("confirm-delete", what = name.as_str()), confirm.yes)?;
            (t!("about-delete-user", name = name), Command::DeleteUser { organisation, user })
        }
        UserCommand::AddKey { user, organisation, key } => {
            let about = t!("about-add-key", name = format!("{organisation}.{user}"));
            let id = key_id(&key);
            return register(app, &client, about, Command::AddUserKey { organisation, user, key }, id).await;
        }
        UserCommand::RevokeKey { key, organisation, confirm } => {
            let key = by_prefix(&client, Kind::Key, &key).await?;
            let key: verbund_model::KeyId = key.metadata.name.parse()?;
            let id = key.0.short();
            app.confirm(&t!("confirm-revoke-key", id = id.as_str()), confirm.yes)?;
            (t!("about-revoke-key", id = id), Command::RevokeUserKey { organisation, key })
        }
    };
    app.change(&client, change(about, command)).await
}

/// The result of a change, with the id of the registered key.
#[derive(Serialize)]
struct Registered {
    #[serde(flatten)]
    accepted: Accepted,
    key: KeyId,
}

/// Registers a key and prints its id, which identifies the author of signatures.
async fn register(app: &App, client: &Client, about: String, command: Command, key: KeyId) -> Result<Exit, Failure> {
    let accepted = client.write_if(change(about.clone(), command)).await?;
    let text = format!("{}\n{}\n", outcome(&about, &accepted, None), t!("user-key", id = key.to_string()));
    app.output.value(&Registered { accepted, key }, || text)?;
    Ok(Exit::Ok)
}
