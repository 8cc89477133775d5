//! `verbund keys rotate` and `verbund keys sign-ca`: replace the issuing CA of a site step by step.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand, ValueEnum};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::TokenUri;
use verbund_model::resource::{AuthorityPhase, AuthorityStep};
use verbund_operations::documents::duration::Span;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_site::keys::ca::{
    CaOptions, CaRequest, NextCa, Phase, Renewal, Rotation, renew, renew_node, sign as sign_ca,
};
use verbund_site::local_site::{LocalSite, own_site};
use verbund_texts::t;
use verbund_view::Table;

use super::root::RotateRoot;
use super::sealing::RotateSealing;
use crate::app::App;
use crate::cli::{Confirm, SiteDirectory, warn_ignored};

/// `keys rotate`
#[derive(Subcommand)]
pub enum RotateCommand {
    Node {
        #[command(flatten)]
        site: SiteDirectory,
    },
    Ca(Box<RotateCa>),
    Root(Box<RotateRoot>),
    Sealing(Box<RotateSealing>),
}

/// `keys rotate ca`
#[derive(Args, Clone)]
pub struct RotateCa {
    #[arg(value_enum, value_name = "STEP")]
    pub step: CaStep,
    #[arg(long, value_name = "ID")]
    pub key: Option<HashPrefix>,
    #[arg(long, value_name = "FILE")]
    pub request: Option<PathBuf>,
    #[arg(long, value_name = "FILE")]
    pub certificate: Option<PathBuf>,
    #[arg(long, value_name = "URI")]
    pub custody: Option<TokenUri>,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// The steps of a rotation. `Status` shows the present one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum CaStep {
    Status,
    Renew,
    Prepare,
    Activate,
    Taint,
    Revoke,
    Withdraw,
}

/// `keys sign-ca`
#[derive(Args, Clone)]
pub struct SignCa {
    #[arg(value_name = "REQUEST")]
    pub request: PathBuf,
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    #[arg(long, value_name = "TIME", default_value = "365d")]
    pub valid: Span,
    #[command(flatten)]
    pub site: SiteDirectory,
}

pub async fn run(app: &App, command: RotateCommand) -> Result<Exit, Failure> {
    match command {
        RotateCommand::Node { site } => node(&site.local()?.keys()),
        RotateCommand::Ca(rotate) => ca(app, *rotate).await,
        RotateCommand::Root(rotate) => super::root::run(app, *rotate).await,
        RotateCommand::Sealing(rotate) => super::sealing::run(app, *rotate).await,
    }
}

/// Asks the running daemon to renew its certificate.
fn node(keys: &Path) -> Result<Exit, Failure> {
    if !renew_node(keys)? {
        say(&t!("keys-rotate-node-waits"));
        return Ok(Exit::Warnings);
    }
    say(&t!("keys-rotate-node-done"));
    Ok(Exit::Ok)
}

/// Signs the request of an issuing CA, on the machine with the root.
pub fn sign(app: &App, sign: &SignCa) -> Result<Exit, Failure> {
    let local = sign.site.local()?;
    let certificate =
        sign_ca(&local, &sign.request, sign.valid.0, &sign.out, &app.passphrases(), &mut say)?;
    let (path, info) = (sign.out.display().to_string(), certificate.info()?);
    let id = info.key_id.map(|id| id.to_string()).unwrap_or_default();
    let value = json!({ "file": path, "key": id, "subject": info.subject });
    app.output
        .value(&value, || t!("keys-signed-ca", path = path.as_str(), key = id.as_str()) + "\n")?;
    Ok(Exit::Ok)
}

async fn ca(app: &App, rotate: RotateCa) -> Result<Exit, Failure> {
    let RotateCa { step, key, request, certificate, custody, site, confirm } = rotate;
    let certifies = matches!(step, CaStep::Renew | CaStep::Prepare);
    warn_ignored(
        &format!("keys rotate ca {}", name_of(&step)),
        &[
            ("--key", key.is_some() && (certifies || step == CaStep::Status)),
            ("--request", request.is_some() && !certifies),
            ("--certificate", certificate.is_some() && !certifies),
            ("--custody", custody.is_some() && step != CaStep::Prepare),
        ],
    );
    let (named, options) = (key.as_ref(), CaOptions { certificate, request, custody });

    if step == CaStep::Renew {
        return renew_ca(app, &site.local()?, &options);
    }

    let client = app.client()?;
    let local = site.local()?;
    let rotation = Rotation { site: own_site(&client, &local.data_dir).await?, local };

    let (step, next) = match step {
        // `Renew` needs no federation, and was handled above.
        CaStep::Status | CaStep::Renew => return status(app, &rotation),
        CaStep::Prepare => {
            let federation = &client.context().federation;
            match rotation.prepare(federation, &options, &app.passphrases(), &mut say)? {
                NextCa::Request(request) => {
                    return ask(app, &request, |path, key| {
                        t!("keys-rotate-request", path = path, key = key)
                    });
                }
                NextCa::Anchor(next) => return super::root::tell_prepared(app, &next),
                NextCa::Announcement(key, step) => {
                    (step, t!("keys-rotate-prepared", key = key.to_string()))
                }
            }
        }
        CaStep::Activate => {
            let key = rotation.chosen(named, AuthorityPhase::Prepared)?;
            (AuthorityStep::Activate { key }, t!("keys-rotate-activated"))
        }
        CaStep::Taint => {
            let key = rotation.chosen(named, AuthorityPhase::Previous)?;
            (AuthorityStep::Taint { key }, t!("keys-rotate-tainted"))
        }
        CaStep::Withdraw => {
            let key = rotation.chosen(named, AuthorityPhase::Prepared)?;
            app.confirm(&t!("confirm-withdraw-ca", key = key.to_string()), confirm.yes)?;
            (AuthorityStep::Withdraw { key }, t!("keys-rotate-withdrawn"))
        }
        CaStep::Revoke => {
            let key = rotation.chosen(named, AuthorityPhase::Tainted)?;
            let count = rotation.issued_by(&key)?;
            app.confirm(
                &t!("confirm-revoke-ca", key = key.to_string(), count = count),
                confirm.yes,
            )?;
            (AuthorityStep::Revoke { key }, t!("keys-rotate-revoked"))
        }
    };

    let exit = app.change(&client, rotation.change(step)).await?;
    say(&next);
    Ok(exit)
}

fn renew_ca(app: &App, local: &LocalSite, options: &CaOptions) -> Result<Exit, Failure> {
    match renew(local, options, &app.passphrases(), &mut say)? {
        Renewal::Done => {
            say(&t!("keys-renew-done"));
            node(&local.keys())
        }
        Renewal::AskRoot(request) => {
            ask(app, &request, |path, key| t!("keys-renew-request", path = path, key = key))
        }
        Renewal::AskPki(request) => {
            ask(app, &request, |path, _| t!("ca-expired-request", path = path))
        }
        Renewal::Anchor(next) => {
            say(&t!("ca-expired-next"));
            super::root::tell_prepared(app, &next)
        }
    }
}

/// Returns the name of a step on the command line.
pub fn name_of(step: &impl ValueEnum) -> String {
    step.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}

/// Prints the path of the request that the root, which is elsewhere, must sign.
fn ask(
    app: &App,
    request: &CaRequest,
    text: impl Fn(&str, &str) -> String,
) -> Result<Exit, Failure> {
    let (path, key) = (request.file.display().to_string(), request.key.to_string());
    app.output.value(&json!({ "request": path, "key": key }), || text(&path, &key) + "\n")?;
    Ok(Exit::Waiting)
}

fn status(app: &App, rotation: &Rotation) -> Result<Exit, Failure> {
    let all = rotation.all()?;
    app.output.value(&all, || {
        let mut table = Table::new(vec![
            t!("column-id"),
            t!("keys-column-state"),
            t!("keys-column-here"),
            t!("keys-column-valid"),
        ]);

        for ca in &all {
            let phase = match ca.phase {
                Phase::Issuing => t!("keys-ca-issuing"),
                Phase::Prepared => t!("keys-ca-prepared"),
                Phase::Previous => t!("keys-ca-previous"),
                Phase::Tainted => t!("keys-ca-tainted"),
                Phase::Unannounced => t!("keys-ca-unannounced"),
            };
            let here = if ca.key_is_here { t!("keys-here") } else { t!("keys-elsewhere") };
            table.row(vec![ca.key.to_string(), phase, here, ca.valid_certificates.to_string()]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}
