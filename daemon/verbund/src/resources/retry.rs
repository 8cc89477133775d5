//! `verbund retry`: sends a change again whose outcome is unknown.

use std::path::{Path, PathBuf};

use clap::Args;
use verbund_client::Pending;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_texts::t;

use crate::app::App;

/// `retry`
#[derive(Args)]
pub struct Retry {
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
}

/// Sends exactly the same envelope again, because its outcome was unknown.
pub async fn run(app: &App, file: &Path) -> Result<Exit, Failure> {
    let pending = Pending::read(file)?;
    let contexts = verbund_client::context::Contexts::read(&app.paths()?.contexts())?;
    let name = app.global.context.clone().unwrap_or_else(|| pending.context.clone());
    let (name, context) = contexts.choose(Some(&name))?;
    if context.federation != pending.federation {
        return Err(Failure::new(t!("resume-other-federation", context = name)));
    }

    let client = app.client_of(name, context.clone(), app.paths()?);
    let about = pending.about.clone();
    let accepted = client.resume(pending).await?;
    let exit = app.tell(&about, &accepted, None)?;
    if file != Path::new("-") {
        std::fs::remove_file(file)?;
    }
    Ok(exit)
}
