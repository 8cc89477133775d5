//! Prepares the directive for a recovery. Coordinators then sign and submit it like any other
//! directive.

use std::collections::BTreeSet;
use std::path::PathBuf;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{now, open_author, say, sign_directive};
use verbund_identity::Directive;
use verbund_identity::directive::{SCHEMA, to_file};
use verbund_model::resource::{
    Absence, AbsentNode, Der, DirectiveAction, Recovery, SignedDirective,
};
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_texts::t;
use verbund_view::directives;

use super::assess::Missing;
use super::plan::{ends, missing};
use super::{Assessment, FederationRecover, gather};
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
    let found = gather(app).await?;
    say(&ends(&found));
    say(&missing(&found));
    let directive = directive(&found, &wanted)?;
    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    say(&directives::directive(&directive, &signed, &CoordinatorNames::default()));
    say(&t!("recover-may-be-lost"));
    warn_of_a_majority(&found, &directive);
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
    app.output.value(&value, || t!("directive-written", file = path.as_str()) + "\n")?;
    Ok(next(&path, signed.signatures.len(), found.answered.first().map(|view| view.threshold)))
}

/// Warns if the absent voters that may still exist can continue the old generation by themselves.
fn warn_of_a_majority(found: &Assessment, directive: &Directive) {
    let absent = directive.order.recovery().into_iter().flat_map(|recovery| &recovery.absent);
    let may_exist = absent.filter(|one| one.absence == Absence::ForkRiskAccepted);
    if found.is_majority(&may_exist.clone().map(|one| one.node).collect()) {
        let sites: BTreeSet<&str> = may_exist.map(|one| one.site.as_str()).collect();
        say(&t!("recover-risk-majority", sites = verbund_texts::listed(sites)));
    }
}

/// Creates the directive. Fails if the quorum is not lost, if an absent voter is not mentioned, or
/// if the wanted survivor does not have the longest log.
fn directive(found: &Assessment, wanted: &FederationRecover) -> Result<Directive, Failure> {
    if found.quorum_stands {
        return Err(Failure::new(t!(
            "recover-quorum-stands",
            have = found.have,
            voters = found.voters
        ))
        .exit_with(Exit::CheckFailed));
    }
    let end = match &wanted.survivor {
        None => found.longest(),
        Some(site) => {
            let of_site =
                found.answered.iter().map(|view| &view.signed.end).find(|end| end.site == *site);
            of_site
                .ok_or_else(|| Failure::new(t!("recover-no-survivor", site = site.to_string())))?
        }
    };
    let recovery = Recovery {
        survivor: end.node,
        ends: found.answered.iter().map(|view| view.signed.clone()).collect(),
        absent: absent(found, wanted)?,
        reason: wanted.reason.clone().unwrap_or_default(),
    };
    let (number, predecessor) = found.last_directive().unwrap_or((0, end.federation.0));
    let directive = Directive {
        v: SCHEMA,
        federation: end.federation,
        generation: end.generation,
        number: number + 1,
        predecessor,
        coordinator_set_version: found
            .answered
            .first()
            .map_or(0, |view| view.coordinator_set_version),
        issued: now(),
        order: DirectiveAction::Recover(recovery),
        accept_quorum_loss: true,
    };
    // This checks that there is a reason, and that no log is longer than the survivor's.
    Ok(Directive::from_payload(&directive.to_payload())?)
}

/// Returns all missing nodes, each with the reason that the user gave. Fails if one has no reason,
/// or if a site with a reason has answered.
fn absent(found: &Assessment, wanted: &FederationRecover) -> Result<Vec<AbsentNode>, Failure> {
    let is_missing = |site| found.missing.iter().any(|one| one.site.as_ref() == Some(site));
    if let Some(present) = wanted.absent.iter().find(|absent| !is_missing(&absent.site)) {
        return Err(Failure::new(t!("recover-not-absent", site = present.site.to_string())));
    }
    let (mut absent, mut unnamed) = (Vec::new(), Vec::new());
    for Missing { node, site, seen, .. } in &found.missing {
        let said = wanted.absent.iter().find(|absent| Some(&absent.site) == site.as_ref());
        match said {
            Some(said) => absent.push(AbsentNode {
                node: *node,
                site: said.site.clone(),
                absence: said.absence,
                seen: *seen,
            }),
            None => {
                unnamed.push(site.as_ref().map_or_else(|| node.to_string(), ToString::to_string))
            }
        }
    }
    if unnamed.is_empty() {
        return Ok(absent);
    }
    let sites = unnamed.join(", ");
    Err(Failure::new(t!("recover-unnamed", sites = sites.as_str()))
        .remedy(t!("recover-unnamed-remedy", site = unnamed[0].as_str()))
        .exit_with(Exit::CheckFailed))
}
