//! `verbund portal`: serves the catalogue and orders to other portals, shops and brokers.

use std::path::PathBuf;

use clap::Args;
use verbund_client::context::Contexts;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_portal::{NewSecret, PortalConfig};
use verbund_texts::t;

use crate::app::App;

/// `portal`
#[derive(Args)]
pub struct Portal {
    #[arg(long, value_name = "FILE", required_unless_present = "new_secret")]
    pub config: Option<PathBuf>,
    #[arg(long, conflicts_with = "config")]
    pub new_secret: bool,
}

pub async fn run(app: &App, portal: Portal) -> Result<Exit, Failure> {
    let Some(path) = portal.config else {
        let new = NewSecret::generate();
        app.output.value(&new, || {
            t!("portal-new-secret", secret = new.secret.as_str(), hash = new.hash.as_str()) + "\n"
        })?;
        return Ok(Exit::Ok);
    };
    let (config, contexts) =
        (PortalConfig::read(&path)?, Contexts::read(&app.paths()?.contexts())?);
    let client = |context: &str| {
        let (name, context) = contexts.choose(Some(context))?;
        Ok(app.client_of(name, context.clone(), app.paths()?))
    };
    verbund_portal::run(config, client).await.map(|()| Exit::Ok)
}
