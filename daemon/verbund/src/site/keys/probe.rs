//! `verbund keys probe`: checks which mechanisms a token lacks, and what does not work without
//! them.

use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_keys::{Mechanism, Token, TokenUri};
use verbund_texts::t;
use verbund_view::Table;

use crate::app::App;

pub fn run(app: &App, uri: &TokenUri) -> Result<Exit, Failure> {
    let missing = Token::open(uri, &app.passphrase())?.missing_mechanisms()?;
    let lacks: Vec<&str> = missing.iter().map(|mechanism| mechanism.as_str()).collect();
    let value = json!({ "token": uri.token, "missing": lacks });
    app.output.value(&value, || {
        let mut table = Table::plain();
        for mechanism in Mechanism::ALL {
            let state = if missing.contains(&mechanism) {
                verbund_errors::without(mechanism)
            } else {
                t!("keys-probe-there")
            };
            table.row(vec![mechanism.to_string(), state]);
        }
        table.render()
    })?;
    Ok(if missing.is_empty() { Exit::Ok } else { Exit::CheckFailed })
}
