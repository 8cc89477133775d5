//! `verbund keys backup-check`: checks that a restored token contains the right keys, and that they
//! work.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_keys::TokenUri;
use verbund_site::keys::backup::check as check_backup;
use verbund_texts::t;
use verbund_view::Table;

use crate::app::App;

/// `keys backup-check`
#[derive(Args, Clone)]
pub struct BackupCheck {
    #[arg(value_name = "URI")]
    pub backup: TokenUri,
    #[arg(
        long,
        value_name = "DIR",
        env = "VERBUND_DATA_DIR",
        hide_env = true,
        default_value = "/var/lib/verbund"
    )]
    pub data_dir: PathBuf,
    #[arg(long, value_name = "URI")]
    pub custody: Option<TokenUri>,
}

pub fn run(app: &App, check: BackupCheck) -> Result<Exit, Failure> {
    let results =
        check_backup(check.custody.as_ref(), &check.data_dir, &check.backup, &app.passphrase())?;
    let value: Vec<_> = results
        .iter()
        .map(|(object, result)| {
            json!({ "object": object, "usable": result.is_ok(), "reason": result.as_ref().err().map(ToString::to_string) })
        })
        .collect();

    app.output.value(&value, || {
        let mut table = Table::plain();
        for (object, result) in &results {
            let state =
                result.as_ref().map_or_else(ToString::to_string, |()| t!("keys-backup-good"));
            table.row(vec![object.clone(), state]);
        }
        table.render()
    })?;

    Ok(if results.iter().all(|(_, result)| result.is_ok()) { Exit::Ok } else { Exit::CheckFailed })
}
