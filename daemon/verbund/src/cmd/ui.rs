//! `verbund ui`: serves the web page to a browser on this machine.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_ui::Options;

use crate::app::App;
use crate::cli::Ui;
use crate::output::print;

pub async fn run(app: &App, args: Ui) -> Result<Exit, Failure> {
    let (context, settings) = app.context()?;
    let client = app.client_of(&context, settings, app.paths()?);
    verbund_ui::run(client, Options { context, port: args.port, opens_browser: !args.no_browser, print }).await
}
