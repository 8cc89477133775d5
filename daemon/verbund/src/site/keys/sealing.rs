//! `verbund keys rotate sealing`: replaces the sealing key of a site.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::{SiteKeys, StoredKey, TokenUri};
use verbund_model::resource::SealedSecret;
use verbund_site::keys::sealing::{Next, check_needless, prepare, settle};
use verbund_site::local_site::own_site;
use verbund_texts::t;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory};

/// `keys rotate sealing`
#[derive(Args, Clone)]
pub struct RotateSealing {
    #[arg(long, conflicts_with = "custody")]
    pub forget: bool,
    #[arg(long, value_name = "URI")]
    pub custody: Option<TokenUri>,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn run(app: &App, rotate: RotateSealing) -> Result<Exit, Failure> {
    let client = app.client()?;
    let local = rotate.site.local()?;
    let (site, keys) = (own_site(&client, &local.data_dir).await?, local.keys());

    if rotate.forget {
        check_needless(&client, &site).await?;
        app.confirm(
            &t!("confirm-forget-sealing", site = site.name.to_string()),
            rotate.confirm.yes,
        )?;
        let gone = SiteKeys::forget_sealing(&keys, &site.sealing_key)?;
        say(&t!("keys-sealing-forgotten", count = gone.len()));
        let in_tokens: Vec<String> =
            gone.iter().filter_map(StoredKey::token).map(TokenUri::to_string).collect();
        if !in_tokens.is_empty() {
            say(&t!("keys-sealing-in-token", keys = in_tokens.join(", ")));
        }
        return Ok(Exit::Ok);
    }

    app.confirm(&t!("confirm-rotate-sealing", site = site.name.to_string()), rotate.confirm.yes)?;
    let Next { key, announcement, resealing } =
        prepare(&client, &site, &local, rotate.custody, &app.passphrases(), &mut say).await?;
    let exit = app.change(&client, announcement).await?;

    let left = settle(&client, site, &keys, key, resealing).await?;
    if left.is_empty() {
        say(&t!("keys-sealing-done"));
        return Ok(exit);
    }

    if !left.secrets.is_empty() {
        say(&t!("keys-sealing-old", secrets = left.secret_names()));
    }
    let delegated: Vec<&SealedSecret> =
        left.secrets.iter().filter(|secret| secret.delegated).collect();
    if !delegated.is_empty() {
        say(&t!("keys-sealing-from-here"));
    }
    for secret in delegated {
        let (name, workload, directory) =
            (&secret.name, &secret.workload, local.data_dir.display());
        say(&format!(
            "  verbund secret reseal {name} --workload {workload} --data-dir {directory}"
        ));
    }

    if !left.findings.is_empty() {
        say(&t!("keys-sealing-findings", findings = left.finding_names()));
    }
    Ok(exit)
}
