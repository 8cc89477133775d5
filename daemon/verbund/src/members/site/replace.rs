//! `verbund federation replace-root`: a coordinator proposes the new trust anchor of a site.

use std::path::Path;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_argument, say};
use verbund_model::Command;
use verbund_model::resource::{Action, Site};
use verbund_model::view::Kind;
use verbund_operations::changes::change;
use verbund_operations::members::fingerprint::{check_fingerprint, of_anchors};
use verbund_operations::members::proposal;
use verbund_texts::t;
use verbund_view::sites::table;

use crate::app::App;
use crate::cli::Confirm;

/// Maximum size of a site's file, in bytes.
const MAX_FILE: u64 = 128 * 1024;

pub async fn run(
    app: &App,
    client: &Client,
    file: &Path,
    fingerprint: Option<&str>,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    if confirm.yes && fingerprint.is_none() {
        return Err(
            Failure::usage(t!("replace-root-blind")).remedy(t!("replace-root-blind-remedy"))
        );
    }
    let path = file.display().to_string();
    let text = read_argument(file, MAX_FILE)?;
    let form = |reason: String| {
        Failure::new(t!("replace-root-form", path = path.as_str(), reason = reason))
    };
    let action: Action = serde_json::from_str(&text).map_err(|error| form(error.to_string()))?;
    let Action::ReplaceAnchor { site: name, certificate, .. } = &action else {
        return Err(form(proposal::act(&action)?));
    };
    let next = of_anchors(std::slice::from_ref(certificate))?;
    if let Some(read_out) = fingerprint {
        check_fingerprint(read_out, &next)?;
    }
    let Some(found) = client.get(Kind::Site, name.as_str()).await? else {
        return Err(Failure::new(t!("resource-none", what = format!("sites/{name}")))
            .remedy(t!("resource-none-remedy", kind = "sites")));
    };
    let site: Site = from_resource(&found.value)?;
    let present = table(&of_anchors(&site.anchors)?).render();
    let next = table(&next).render();
    say(&t!("replace-root-shown", site = name.to_string(), present = present, next = next));
    app.confirm(&t!("confirm-replace-root", site = name.to_string()), confirm.yes)?;
    let about = t!("about-replace-root", site = name.to_string());
    app.change(client, change(about, Command::Propose { action })).await
}
