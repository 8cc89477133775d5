//! Prepares the directive for a recovery. Coordinators then sign and submit it like any other
//! directive.

use std::path::PathBuf;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{open_author, say, sign_directive};
use verbund_identity::directive::to_file;
use verbund_model::resource::{Der, SignedDirective};
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::recovery::{self, Request};
use verbund_texts::{listed, t};
use verbund_view::directives;

use super::plan::{ends, missing};
use super::{FederationRecover, gather};
use crate::app::App;
use crate::members::directive::next;

/// Creates the directive, signs it with the context's key, and writes it to a file for the other
/// coordinators.
pub async fn run(app: &App, wanted: FederationRecover) -> Result<Exit, Failure> {
    let (name, context) = app.context()?;
    let key = context.key.as_ref().ok_or_else(|| {
        Failure::new(t!("client-no-key", context = name.as_str()))
            .remedy(t!("client-no-key-remedy", context = name.as_str()))
    })?;

    say(&t!("directive-signs-only"));
    let found = gather(app).await?;
    say(&ends(&found));
    say(&missing(&found));
    if found.lacks_only_sites() {
        crate::output::warn(&t!("recover-waive-instead"));
    }

    let reason = wanted.reason.unwrap_or_default();
    let request = Request { reason, absent: wanted.absent, survivor: wanted.survivor };
    let directive = recovery::directive(&found, &request)?;
    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };

    say(&directives::directive(&directive, &signed, &CoordinatorNames::default()));
    say(&t!("recover-may-be-lost"));
    if let Some(sites) = recovery::may_fork(&found, &directive) {
        say(&t!("recover-risk-majority", sites = listed(sites)));
    }
    app.confirm(
        &t!("directive-question", what = directive::act(&directive.order)),
        wanted.confirm.yes,
    )?;

    sign_directive(&open_author(key, &app.passphrase())?, &mut signed)?;
    let out = wanted
        .out
        .unwrap_or_else(|| PathBuf::from(format!("directive-{}-recover.json", directive.number)));
    verbund_config::files::create(&out, &to_file(&signed))?;

    let path = out.display().to_string();
    let value = serde_json::json!({ "file": path, "directive": directive, "found": found, "signed": signed });
    app.output.value(&value, || t!("directive-only-written", file = path.as_str()) + "\n")?;
    Ok(next(&path, signed.signatures.len(), found.answered.first().map(|view| view.threshold)))
}
