//! `verbund keys rotate root`: replaces the root of a site.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::TokenUri;
use verbund_model::NodeId;
use verbund_model::resource::Site;
use verbund_model::view::Kind;
use verbund_operations::documents::duration::Span;
use verbund_site::keys::root::{
    Anchor, NextAnchor, anchors, check_withdrawable, drop_root, former, prepare, withdraw,
};
use verbund_site::local_site::own_site;
use verbund_texts::{groups, t};
use verbund_view::Table;
use verbund_view::kinds::is_open_invitation;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory, warn_ignored};

/// `keys rotate root`
#[derive(Args, Clone)]
pub struct RotateRoot {
    #[arg(value_enum, value_name = "STEP")]
    pub step: RootStep,
    #[arg(long, value_name = "FILE", required_if_eq("step", "prepare"))]
    pub out: Option<PathBuf>,
    #[arg(long, value_name = "TIME", default_value = "1825d")]
    pub valid: Span,
    #[arg(long, value_name = "URI")]
    pub custody: Option<TokenUri>,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// The site's steps. `Status` shows the present one. After `Prepare`, coordinators must approve the
/// new root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum RootStep {
    Status,
    Prepare,
    Drop,
    Withdraw,
}

pub async fn run(app: &App, rotate: RotateRoot) -> Result<Exit, Failure> {
    if let (RootStep::Prepare, Some(out)) = (rotate.step, &rotate.out) {
        let local = rotate.site.local()?;
        let next =
            prepare(&local, rotate.custody, rotate.valid.0, out, &app.passphrases(), &mut say)?;
        return tell_prepared(app, &next);
    }

    warn_ignored(
        &format!("keys rotate root {}", super::rotate::name_of(&rotate.step)),
        &[("--out", rotate.out.is_some()), ("--custody", rotate.custody.is_some())],
    );
    let client = app.client()?;
    let local = rotate.site.local()?;
    let site = own_site(&client, &local.data_dir).await?;

    match rotate.step {
        // clap requires `--out` for this step.
        RootStep::Prepare => Err(Failure::internal("keys rotate root prepare")),
        RootStep::Status => status(app, &site),
        RootStep::Drop => {
            let mut exit = Exit::Ok;
            for root in former(&site)? {
                app.confirm(&t!("confirm-drop-root", pin = groups(&root.pin)), rotate.confirm.yes)?;
                exit = app.change(&client, drop_root(&site, root.id)).await?;
            }
            // Open invitations may still contain the old root.
            let invitations = client.list(Kind::Invitation).await?.value;
            say(&t!(
                "root-dropped",
                invitations = invitations.iter().filter(|one| is_open_invitation(one)).count()
            ));
            Ok(exit)
        }
        RootStep::Withdraw => {
            check_withdrawable(&site)?;
            app.confirm(&t!("confirm-withdraw-root"), rotate.confirm.yes)?;
            let exit = match withdraw(&site, &local.keys())? {
                Some(change) => app.change(&client, change).await?,
                None => Exit::Ok,
            };
            say(&t!("root-withdrawn"));
            Ok(exit)
        }
    }
}

/// Prints the pin with which coordinators can identify the site's request.
pub fn tell_prepared(app: &App, next: &NextAnchor) -> Result<Exit, Failure> {
    let (site, path, pin) =
        (next.site.to_string(), next.file.display().to_string(), next.pin.as_str());
    app.output.value(&json!({ "file": path, "site": site, "pin": pin }), || {
        t!("root-prepared", site = site.as_str(), path = path.as_str(), pin = groups(pin)) + "\n"
    })?;
    Ok(Exit::Waiting)
}

fn status(app: &App, site: &Site) -> Result<Exit, Failure> {
    let (anchors, succession) = (anchors(site)?, site.succession.as_ref());
    let phase = |anchor: &Anchor| match (succession, anchor.is_next) {
        (None, _) => ("present", t!("root-present")),
        (Some(_), true) => ("next", t!("root-next")),
        (Some(_), false) => ("leaving", t!("root-leaving")),
    };
    let awaited: Vec<NodeId> =
        succession.iter().flat_map(|next| next.awaited.iter().copied()).collect();

    let shown: Vec<_> = anchors
        .iter()
        .map(|one| json!({ "key": one.id, "pin": one.pin, "phase": phase(one).0 }))
        .collect();

    app.output.value(&json!({ "roots": shown, "awaitedNodes": awaited }), || {
        let mut table = Table::new(vec![t!("column-pin"), t!("keys-column-state")]);
        anchors.iter().for_each(|one| table.row(vec![groups(&one.pin), phase(one).1]));
        let nodes = awaited.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        let waits =
            if nodes.is_empty() { String::new() } else { t!("root-awaited", nodes = nodes) + "\n" };
        table.render() + &waits
    })?;
    Ok(Exit::Ok)
}
