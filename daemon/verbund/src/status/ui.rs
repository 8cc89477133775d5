//! `verbund ui`: serves the web page to a browser on this machine.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_ui::Options;

use crate::app::App;
use crate::output::print;

/// `ui`
#[derive(Args, Clone)]
pub struct Ui {
    #[arg(long, value_name = "PORT")]
    pub port: Option<u16>,
    #[arg(long)]
    pub no_browser: bool,
}

pub async fn run(app: &App, args: Ui) -> Result<Exit, Failure> {
    let (context, settings) = app.context()?;
    let client = app.client_of(&context, settings, app.paths()?);
    verbund_ui::run(
        client,
        Options { context, port: args.port, opens_browser: !args.no_browser, print },
    )
    .await
}
