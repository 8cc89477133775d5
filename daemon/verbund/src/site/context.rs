//! `verbund context`: manages the federations and keys that this user can choose from.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use serde_json::json;
use verbund_client::context::{Context, Contexts};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::sha256;
use verbund_model::resource::Address;
use verbund_model::{FederationId, Hash, SiteName};
use verbund_operations::documents::values;
use verbund_site::first_context::key_reference;
use verbund_site::local_site::{anchor_pin, keys_directory};
use verbund_texts::{local, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, candidates};

/// `context`
#[derive(Subcommand)]
pub enum ContextCommand {
    List,
    Use {
        #[arg(value_name = "NAME", add = ArgValueCandidates::new(candidates::contexts))]
        name: String,
    },
    Show {
        #[arg(value_name = "NAME")]
        name: Option<String>,
    },
    Add(ContextAdd),
    Certificate {
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    Remove {
        #[arg(value_name = "NAME")]
        name: String,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `context add`
#[derive(Args, Clone)]
pub struct ContextAdd {
    #[arg(value_name = "NAME")]
    pub name: String,
    #[arg(long = "address", value_name = "ADDRESS")]
    pub addresses: Vec<Address>,
    #[arg(long, value_name = "HASH")]
    pub federation: Option<FederationId>,
    #[arg(long, value_name = "HASH")]
    pub pin: Option<Hash>,
    #[arg(long, value_name = "DIR", conflicts_with_all = ["federation", "pin"])]
    pub data_dir: Option<PathBuf>,
    #[arg(long, value_name = "URI")]
    pub key: Option<String>,
    #[arg(long = "other", value_name = "SITE=ADDRESS")]
    pub others: Vec<Address>,
    #[arg(long = "other-pin", value_name = "SITE=HASH", value_parser = values::site_pin)]
    pub other_pins: Vec<(SiteName, Hash)>,
    #[arg(long)]
    pub replace: bool,
}

pub async fn run(app: &App, command: ContextCommand) -> Result<Exit, Failure> {
    let path = app.paths()?.contexts();

    match command {
        ContextCommand::List => list(app, &Contexts::read(&path)?),
        ContextCommand::Show { name } => {
            let contexts = Contexts::read(&path)?;
            let (name, context) =
                contexts.choose(name.as_deref().or(app.global.context.as_deref()))?;
            show(app, name, context)
        }
        ContextCommand::Use { name } => {
            Contexts::change(&path, |contexts| contexts.set_current(&name))?;
            say(&t!("context-used", name = name));
            Ok(Exit::Ok)
        }
        ContextCommand::Add(add) => {
            let (name, replace) = (add.name.clone(), add.replace);
            let old = Contexts::read(&path)?.contexts.remove(&name).filter(|_| replace);
            let context = build(add, old)?;
            let replaced = is_there(&path, &name)?;
            Contexts::change(&path, |contexts| contexts.add(&name, context.clone(), replace))?;

            let name = name.as_str();
            say(&if replaced {
                t!("context-replaced", name = name)
            } else {
                t!("context-added", name = name)
            });
            for site in context.unknown_others(verbund_client::now()) {
                say(&format!(
                    "{}: {}",
                    t!("warning-prefix"),
                    t!("context-other-unknown", name = name, site = site)
                ));
            }
            Ok(Exit::Ok)
        }
        ContextCommand::Certificate { out } => {
            let (pem, until) = app.client()?.certificate().await?;
            let path = out.display().to_string();
            verbund_config::files::replace(&out, pem.as_bytes()).map_err(|error| {
                Failure::new(t!(
                    "file-unwritable",
                    path = path.as_str(),
                    reason = verbund_errors::chain(&error)
                ))
            })?;
            say(&t!("context-certificate", path = path, until = local(until)));
            Ok(Exit::Ok)
        }
        ContextCommand::Remove { name, confirm } => {
            // If there is no such context, the change fails with a message.
            if is_there(&path, &name)? {
                app.confirm(&t!("confirm-delete", what = name.as_str()), confirm.yes)?;
            }
            Contexts::change(&path, |contexts| contexts.remove(&name))?;
            say(&t!("context-removed", name = name));
            Ok(Exit::Ok)
        }
    }
}

/// Returns true if there is a context with this name.
fn is_there(path: &std::path::Path, name: &str) -> Result<bool, Failure> {
    Ok(Contexts::read(path)?.contexts.contains_key(name))
}

/// Creates a context from the flags. Missing values come from the one that is replaced.
fn build(add: ContextAdd, old: Option<Context>) -> Result<Context, Failure> {
    let key = match &add.key {
        Some(text) => Some(key_reference(text)?),
        None => old.as_ref().and_then(|old| old.key.clone()),
    };
    let (mut federation, mut pin) = (add.federation, add.pin);

    if let Some(data_dir) = &add.data_dir {
        let genesis = std::fs::read(data_dir.join("genesis.json")).map_err(|error| {
            let path = data_dir.join("genesis.json").display().to_string();
            Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::chain(&error)))
        })?;
        federation = Some(FederationId(sha256(&genesis)));
        pin = anchor_pin(&keys_directory(data_dir))?;
    }

    let federation = federation.or(old.as_ref().map(|old| old.federation));
    let pin = pin.or(old.as_ref().map(|old| old.pin));
    if let Some(nameless) = add.others.iter().find(|address| address.network == "default") {
        return Err(Failure::usage(t!("context-other-form", got = nameless.to_string())));
    }

    let others = match &old {
        Some(old) if add.others.is_empty() => old.others.clone(),
        _ => add.others,
    };
    let other_pins = match &old {
        Some(old) if add.other_pins.is_empty() => old.other_pins.clone(),
        _ => add.other_pins.into_iter().collect(),
    };
    let learned = old.as_ref().and_then(|old| old.learned.clone());
    let known = old.as_ref().map(|old| (old.federation, old.pin));
    let addresses = match old {
        Some(old) if add.addresses.is_empty() => old.addresses,
        _ => add.addresses,
    };

    let (Some(federation), Some(pin), false) = (federation, pin, addresses.is_empty()) else {
        return Err(
            Failure::usage(t!("context-incomplete")).remedy(t!("context-incomplete-remedy"))
        );
    };

    // What the context has learned about other sites is valid only for the same federation and pin.
    let learned = learned.filter(|_| known == Some((federation, pin)));
    Ok(Context { addresses, federation, pin, key, others, other_pins, learned })
}

fn list(app: &App, contexts: &Contexts) -> Result<Exit, Failure> {
    app.output.value(contexts, || {
        let mut table = Table::new(vec![
            String::new(),
            t!("column-name"),
            t!("column-federation"),
            t!("column-addresses"),
        ]);
        for (name, context) in &contexts.contexts {
            let mark = if contexts.current.as_ref() == Some(name) { "*" } else { "" };
            let addresses =
                context.addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
            table.row(vec![mark.to_owned(), name.clone(), context.federation.0.short(), addresses]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}

fn show(app: &App, name: &str, context: &Context) -> Result<Exit, Failure> {
    let excluded = app.client_of(name, context.clone(), app.paths()?).exclusions();

    app.output.value(&json!({ "name": name, "context": context }), || {
        let mut table = Table::plain();
        table.fact(t!("column-name"), name.to_owned());
        table.fact(t!("column-federation"), context.federation.to_string());
        table.fact(t!("column-pin"), context.pin.to_string());
        for address in &context.addresses {
            table.fact(t!("column-addresses"), address.to_string());
        }
        let key = context.key.as_ref().map_or_else(|| "-".to_owned(), ToString::to_string);
        table.fact(t!("column-key"), key);

        let mut others = context.other_sites(verbund_client::now());
        others.retain(|site| excluded.iter().all(|out| out.site != site.name));
        for site in others {
            let addresses =
                site.addresses.iter().map(|a| a.authority()).collect::<Vec<_>>().join(", ");
            table.fact(t!("column-other-site"), format!("{}: {addresses}", site.name));
        }
        for site in context.unknown_others(verbund_client::now()) {
            table.fact(t!("column-other-site"), t!("context-other-not-asked", site = site));
        }
        for out in &excluded {
            let value = t!("excluded-by", site = out.site.as_str(), number = out.number);
            table.fact(t!("column-excluded"), value);
        }
        if let Some(learned) = &context.learned {
            let value = t!("context-learned", time = local(learned.time), index = learned.index);
            table.fact(t!("column-learned"), value);
        }
        table.render()
    })?;

    Ok(Exit::Ok)
}
