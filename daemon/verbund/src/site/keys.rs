//! `verbund keys`: creates and lists keys of users, coordinators and agents, in files and in
//! tokens.

mod backup;
mod certificates;
mod probe;
mod replace;
mod root;
mod rotate;
mod sealing;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::key_id;
use verbund_keys::{KeyLabel, StoredKey, Token, TokenKeyInfo, TokenUri};
use verbund_operations::members::fingerprint::fingerprint;
use verbund_site::keys::{self, public_file};
use verbund_texts::t;
use verbund_view::Table;

use self::backup::BackupCheck;
use self::certificates::KeysRevoke;
use self::rotate::{RotateCommand, SignCa};
use super::ceremony::KeysCeremony;
use super::init::KeysInit;
use crate::app::App;
use crate::cli::SiteDirectory;

/// What a key is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum KeyKind {
    Coordinator,
    User,
    /// The agent of a cluster: `--out` names its directory.
    Agent,
}

/// `keys`
#[derive(Subcommand)]
pub enum KeysCommand {
    New {
        #[arg(long, value_enum, value_name = "KIND", default_value = "user")]
        kind: KeyKind,
        #[arg(
            long,
            value_name = "FILE",
            required_unless_present = "custody",
            conflicts_with = "custody"
        )]
        out: Option<PathBuf>,
        #[arg(long, value_name = "URI")]
        custody: Option<TokenUri>,
    },
    List {
        #[arg(value_name = "DIR", default_value = ".")]
        directory: PathBuf,
        #[arg(long, value_name = "URI", conflicts_with = "directory")]
        custody: Option<TokenUri>,
    },
    Show {
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    Probe {
        #[arg(value_name = "URI")]
        token: TokenUri,
    },
    Replace(replace::KeysReplace),
    BackupCheck(BackupCheck),
    Issued(SiteDirectory),
    Revoke(KeysRevoke),
    #[command(subcommand)]
    Rotate(RotateCommand),
    SignCa(SignCa),
    Init(Box<KeysInit>),
    Ceremony(Box<KeysCeremony>),
}

impl KeysCommand {
    /// Returns the site whose files the command writes, if it writes any.
    #[must_use]
    pub const fn site(&self) -> Option<&SiteDirectory> {
        match self {
            Self::Revoke(revoke) => Some(&revoke.site),
            Self::Rotate(RotateCommand::Node { site }) | Self::Issued(site) => Some(site),
            Self::Rotate(RotateCommand::Ca(rotate)) => Some(&rotate.site),
            Self::Rotate(RotateCommand::Root(rotate)) => Some(&rotate.site),
            Self::Rotate(RotateCommand::Sealing(rotate)) => Some(&rotate.site),
            Self::SignCa(sign) => Some(&sign.site),
            _ => None,
        }
    }
}

pub async fn run(app: &App, command: KeysCommand) -> Result<Exit, Failure> {
    match command {
        KeysCommand::New { kind: KeyKind::Agent, out: Some(out), .. } => {
            crate::workloads::agent::create_key(app, &out)
        }
        KeysCommand::New { kind: KeyKind::Agent, .. } => {
            Err(Failure::usage(t!("keys-agent-in-file")))
        }
        KeysCommand::New { kind, out: Some(out), .. } => new(app, kind, &out),
        KeysCommand::New { kind, custody: Some(uri), .. } => new_in_token(app, kind, &uri),
        // clap requires one of the two options.
        KeysCommand::New { .. } => Err(Failure::internal("keys new")),
        KeysCommand::List { custody: Some(uri), .. } => list_token(app, &uri),
        KeysCommand::List { directory, .. } => list(app, &directory),
        KeysCommand::Show { file } => show(app, &file),
        KeysCommand::Probe { token } => probe::run(app, &token),
        KeysCommand::Replace(args) => replace::run(app, args).await,
        KeysCommand::BackupCheck(check) => backup::run(app, check),
        KeysCommand::Issued(site) => certificates::issued(app, &site),
        KeysCommand::Revoke(revoke) => certificates::revoke(app, &revoke),
        KeysCommand::Rotate(command) => rotate::run(app, command).await,
        KeysCommand::SignCa(sign) => rotate::sign(app, &sign),
        KeysCommand::Init(args) => super::init::run(app, *args),
        KeysCommand::Ceremony(args) => super::ceremony::run(app, &args),
    }
}

/// Returns the purpose of a key as key files name it.
const fn label(kind: KeyKind) -> KeyLabel {
    match kind {
        KeyKind::Coordinator => KeyLabel::Coordinator,
        KeyKind::User | KeyKind::Agent => KeyLabel::User,
    }
}

/// Describes who registers the public key, and how.
fn next(kind: KeyKind) -> String {
    match kind {
        KeyKind::Coordinator => t!("keys-next-coordinator"),
        KeyKind::User | KeyKind::Agent => t!("keys-next-user"),
    }
}

fn new(app: &App, kind: KeyKind, out: &Path) -> Result<Exit, Failure> {
    let file = keys::new(out, label(kind), &app.passphrase())?;
    say(&t!(
        "keys-made",
        path = out.display().to_string(),
        public = public_file(out).display().to_string()
    ));
    app.output.value(&describe(&StoredKey::Sealed(file.clone())), || {
        format!("{}\n", file.public_key())
    })?;
    say(&t!("keys-fingerprint", fingerprint = fingerprint(file.public_key())));
    say(&next(kind));
    Ok(Exit::Ok)
}

fn new_in_token(app: &App, kind: KeyKind, uri: &TokenUri) -> Result<Exit, Failure> {
    let key = keys::new_in_token(uri, label(kind), &app.passphrase())?;
    say(&t!("keys-made-in-token", uri = key.uri().to_string()));
    let public = key.public_key();
    let value = json!({
        "token": key.uri().to_string(),
        "kind": label(kind).as_str(),
        "id": key_id(public).to_string(),
        "publicKey": public.to_string(),
    });
    app.output.value(&value, || format!("{public}\n"))?;
    say(&t!("keys-fingerprint", fingerprint = fingerprint(public)));
    say(&next(kind));
    Ok(Exit::Ok)
}

fn describe(key: &StoredKey) -> serde_json::Value {
    let public = key.public_key();
    json!({
        "file": key.path().display().to_string(),
        "token": key.token().map(ToString::to_string),
        "kind": key.label().as_str(),
        "id": key_id(public).to_string(),
        "publicKey": public.to_string(),
    })
}

fn show(app: &App, path: &Path) -> Result<Exit, Failure> {
    let key = StoredKey::read(path)?;
    app.output.value(&describe(&key), || format!("{}\n", key.public_key()))?;
    Ok(Exit::Ok)
}

fn list(app: &App, directory: &Path) -> Result<Exit, Failure> {
    let keys = keys::in_directory(directory)?;
    let descriptions: Vec<_> = keys.iter().map(describe).collect();
    app.output.value(&descriptions, || {
        let heads =
            [t!("column-file"), t!("column-kind"), t!("column-id"), t!("keys-column-custody")];
        let mut table = Table::new(heads.to_vec());
        for key in &keys {
            let id = key_id(key.public_key()).to_string();
            let custody = key.token().map_or_else(|| t!("keys-sealed"), |uri| uri.token.clone());
            table.row(vec![key.path().display().to_string(), key.label().to_string(), id, custody]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}

fn list_token(app: &App, uri: &TokenUri) -> Result<Exit, Failure> {
    let keys = Token::open(uri, &app.passphrase())?.keys()?;
    let describe = |key: &TokenKeyInfo| {
        json!({
            "token": key.uri.to_string(),
            "algorithm": key.kind,
            "id": key.public.as_ref().map(|public| key_id(public).to_string()),
            "publicKey": key.public.as_ref().map(ToString::to_string),
            "signs": key.signs,
            "agrees": key.agrees,
            "protected": key.protected,
        })
    };
    let descriptions: Vec<_> = keys.iter().map(describe).collect();

    app.output.value(&descriptions, || {
        if keys.is_empty() {
            return t!("keys-token-empty", token = uri.token.as_str()) + "\n";
        }

        let heads = [
            t!("keys-column-object"),
            t!("column-kind"),
            t!("column-id"),
            t!("keys-column-protection"),
        ];
        let mut table = Table::new(heads.to_vec());

        for key in &keys {
            let id =
                key.public.as_ref().map(|public| key_id(public).to_string()).unwrap_or_default();
            let protection =
                if key.protected { t!("keys-protected") } else { t!("keys-unprotected") };
            table.row(vec![
                key.uri.object.clone().unwrap_or_default(),
                key.kind.clone(),
                id,
                protection,
            ]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}
