//! `verbund node clear-alarms`: clears the alarms of a node, on that node's machine. The alarms are
//! in the data directory.

use std::time::Duration;

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_node::KeptAlarms;
use verbund_operations::status;
use verbund_texts::t;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory};

/// How long to wait for a running daemon, which looks for requests each second.
const CLEAR_TIMEOUT: Duration = Duration::from_secs(5);

/// `node clear-alarms`
#[derive(Args, Clone)]
pub struct NodeClearAlarms {
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn clear(
    app: &App,
    NodeClearAlarms { site, confirm }: NodeClearAlarms,
) -> Result<Exit, Failure> {
    let data_dir = site.local()?.data_dir;
    let alarms = KeptAlarms::of(&data_dir.join("state"));
    let failed = |error: std::io::Error| {
        let directory = data_dir.display().to_string();
        Failure::new(t!("alarms-failed", directory = directory, reason = error.to_string()))
            .remedy(t!("alarms-failed-remedy"))
    };

    let raised = alarms.all().map_err(failed)?;
    if raised.is_empty() {
        app.output
            .value(&json!({ "cleared": raised, "done": true }), || t!("alarms-none") + "\n")?;
        return Ok(Exit::Ok);
    }

    raised.iter().for_each(|alarm| say(&status::notice(&verbund_serve::alarm_notice(alarm))));
    say(&t!("alarms-before"));
    app.confirm(&t!("confirm-clear-alarms"), confirm.yes)?;

    alarms.ask_to_clear().map_err(failed)?;
    let cleared = async {
        while !alarms.is_done() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let done = tokio::time::timeout(CLEAR_TIMEOUT, cleared).await.is_ok();

    let text = || if done { t!("alarms-cleared") } else { t!("alarms-cleared-later") } + "\n";
    app.output.value(&json!({ "cleared": raised, "done": done }), text)?;
    Ok(Exit::Ok)
}
