//! `verbund keys issued` and `verbund keys revoke`: list and revoke certificates of this site's CA.

use std::collections::BTreeSet;

use clap::{Args, ValueEnum};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::Reason;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_site::keys::certificates::{chosen, issued as all, revoke as take_back};
use verbund_texts::{listed, local, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, SiteDirectory};

/// `keys revoke`
#[derive(Args, Clone)]
pub struct KeysRevoke {
    #[arg(value_name = "SERIAL", required_unless_present = "key")]
    pub serials: Vec<String>,
    #[arg(long, value_name = "ID", conflicts_with = "serials")]
    pub key: Option<HashPrefix>,
    #[arg(long, value_enum, default_value = "unspecified", value_name = "REASON")]
    pub reason: RevocationReason,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Reasons from RFC 5280, 5.3.1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum RevocationReason {
    Unspecified,
    KeyCompromise,
    AffiliationChanged,
    Superseded,
    CessationOfOperation,
    PrivilegeWithdrawn,
}

/// Lists the issued certificates that have not expired.
pub fn issued(app: &App, site: &SiteDirectory) -> Result<Exit, Failure> {
    let issued = all(&site.local()?.keys())?;
    let value: Vec<_> = issued
        .iter()
        .map(|(issued, is_revoked)| {
            json!({
                "serial": issued.serial,
                "name": issued.name,
                "key": issued.key.to_string(),
                "ca": issued.ca.to_string(),
                "notAfter": verbund_model::instant::rfc3339(millis(issued.not_after)),
                "revoked": is_revoked,
            })
        })
        .collect();

    app.output.value(&value, || {
        if issued.is_empty() {
            return t!("keys-issued-none") + "\n";
        }

        let heads = [
            t!("keys-column-serial"),
            t!("column-name"),
            t!("keys-column-until"),
            t!("keys-column-state"),
        ];
        let mut table = Table::new(heads.to_vec());

        for (issued, is_revoked) in &issued {
            let state = if *is_revoked { t!("keys-revoked") } else { t!("keys-valid") };
            table.row(vec![
                issued.serial.clone(),
                issued.name.clone(),
                local(millis(issued.not_after)),
                state,
            ]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}

fn millis(seconds: i64) -> u64 {
    u64::try_from(seconds).unwrap_or(0).saturating_mul(1000)
}

/// Revokes certificates by serial number, or all certificates of a key.
pub fn revoke(app: &App, revoke: &KeysRevoke) -> Result<Exit, Failure> {
    let keys = revoke.site.local()?.keys();
    let chosen = chosen(&keys, &revoke.serials, revoke.key.as_ref())?;

    let names: BTreeSet<&str> = chosen.iter().map(|issued| issued.name.as_str()).collect();
    let agents =
        names.iter().filter_map(|name| name.split_once("/agent/")).map(|(_, cluster)| cluster);
    let agents: Vec<&str> = agents.collect();
    let names = listed(&names);
    if !agents.is_empty() {
        say(&t!("keys-revoke-agent", clusters = listed(agents)));
    }
    app.confirm(&t!("confirm-revoke", count = chosen.len(), names = names), revoke.confirm.yes)?;

    let new = take_back(&keys, &chosen, reason(revoke.reason))?;
    let value: Vec<_> = chosen
        .iter()
        .map(|issued| json!({ "serial": issued.serial, "name": issued.name }))
        .collect();
    let unchanged = chosen.len() - new;

    app.output.value(&value, || t!("keys-revoke-done", new = new, unchanged = unchanged) + "\n")?;
    say(&t!("keys-revoke-next"));
    Ok(Exit::Ok)
}

const fn reason(reason: RevocationReason) -> Reason {
    match reason {
        RevocationReason::Unspecified => Reason::Unspecified,
        RevocationReason::KeyCompromise => Reason::KeyCompromise,
        RevocationReason::AffiliationChanged => Reason::AffiliationChanged,
        RevocationReason::Superseded => Reason::Superseded,
        RevocationReason::CessationOfOperation => Reason::CessationOfOperation,
        RevocationReason::PrivilegeWithdrawn => Reason::PrivilegeWithdrawn,
    }
}
