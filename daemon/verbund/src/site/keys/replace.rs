//! `verbund keys replace`: an administrator replaces the key of the context by a new one.

use clap::Args;
use serde_json::json;
use verbund_client::context::{Context, Contexts};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_operations::members::own_key;
use verbund_site::first_context::key_reference;
use verbund_texts::{listed, t};

use crate::app::App;
use crate::cli::Confirm;

/// `keys replace`
#[derive(Args)]
pub struct KeysReplace {
    #[arg(long, value_name = "URI")]
    pub key: String,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn run(app: &App, args: KeysReplace) -> Result<Exit, Failure> {
    let ((name, context), key) = (app.context()?, Some(key_reference(&args.key)?));
    let old = app.client_of(&name, context.clone(), app.paths()?);
    let new = app.client_of(&name, Context { key: key.clone(), ..context.clone() }, app.paths()?);
    app.confirm(&t!("own-key-question", context = name.as_str()), args.confirm.yes)?;

    let successor = own_key::add(&old, &new).await?;
    // The contexts change first, so that they have a valid key if the command is interrupted.
    let changed = Contexts::change(&app.paths()?.contexts(), |all| {
        let mut names = Vec::new();
        for (name, one) in &mut all.contexts {
            if one.key == context.key && one.federation == context.federation {
                one.key.clone_from(&key);
                names.push(name.clone());
            }
        }
        Ok(names)
    })?;

    let (organisation, old_id) = (successor.organisation.as_str(), successor.old.0.short());
    own_key::revoke_old(&new, &successor).await.map_err(|failure| {
        let command = format!("verbund delete key {old_id} --org {organisation}");
        failure.and_remedy(&t!("own-key-finish", command = command))
    })?;

    let value = json!({ "key": successor.new, "revoked": successor.old, "contexts": changed });
    app.output.value(&value, || {
        let (user, new) = (format!("{organisation}.{}", successor.user), successor.new.0.short());
        t!("own-key-done", user = user, new = new, old = old_id, contexts = listed(&changed)) + "\n"
    })?;
    Ok(Exit::Ok)
}
