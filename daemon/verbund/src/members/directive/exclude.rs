//! `verbund exclude`: shows the consequences of an exclusion, asks for confirmation, and signs it.
//! If that signature is enough, also submits it.

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{from_resource, say};
use verbund_identity::Directive;
use verbund_identity::directive::to_file;
use verbund_model::resource::{Federation, SignedDirective};
use verbund_model::view::Kind;
use verbund_model::{Hash, KeyId, SiteName};
use verbund_operations::action::Loss;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::signing::Received;
use verbund_operations::members::directive::{proposed, signing};
use verbund_operations::members::exclusion::{self, Delivery, Request, Sharing};
use verbund_operations::members::member::Member;
use verbund_operations::shell::quoted;
use verbund_texts::{groups, t};
use verbund_view::directives;

use super::sign::{confirm_signature, next, show_impact};
use super::submit::Submitted;
use crate::app::App;
use crate::cli::{Confirm, losses};
use crate::output::warn;

/// Options of every exclusion.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Exclude {
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long)]
    pub file_only: bool,
    #[arg(long, conflicts_with = "file_only")]
    pub unsealed: bool,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::QuorumLoss]))]
    pub accept: Vec<Loss>,
}

/// Creates the directive of an exclusion, signs it with the context's key, and writes it to a file.
/// Then submits it, or passes it on to the other coordinators.
pub async fn exclude(app: &App, member: Member, options: Exclude) -> Result<Exit, Failure> {
    let Exclude { reason, file_only, unsealed, out, confirm, accept } = options;
    let client = &*app.client()?;
    let signer = client.author().await?.id();
    let federation: Federation = match client.list_stale(Kind::Federation).await?.first() {
        Some(resource) => from_resource(resource)?,
        None => return Err(Failure::new(t!("invite-no-federation"))),
    };
    exclusion::check_signer(&federation, signer)?;

    let request = Request { member: member.clone(), reason, accepted: accept };
    let preview = exclusion::preview(client, request, |site| may_ask(app, &site, &confirm)).await?;
    let directive = &preview.directive;
    say(&directives::directive(directive, &preview.signed, &CoordinatorNames::default()));
    show_impact(&preview)?;

    let sharing = Sharing::of(file_only, unsealed);
    let delivery = exclusion::delivery(client, &federation, signer, sharing).await?;
    explain(&delivery, signer);
    if delivery.audience().is_some()
        && let Some(proposal) = verbund_operations::unread::or_warn(
            proposed::same(client, &federation, directive).await,
        )
        .first()
    {
        let command = format!("verbund approve {}", proposal.hash.short());
        warn(&t!("directive-waits-already", command = command));
    }
    confirm_signature(app, &preview, &confirm)?;

    let signed = signing::sign(client, &preview).await?;
    let out = out.unwrap_or_else(|| file_name(directive.number, member.name(), &signed));
    verbund_config::files::create(&out, &to_file(&signed))?;
    let mut proposal = None;
    if let Some(audience) = delivery.audience() {
        let proposed = proposed::propose(client, &federation, &signed, audience).await;
        proposal = proposed.map_err(|failure| say(failure.problem())).ok();
    }

    let path = out.display().to_string();
    let mut value = serde_json::json!({
        "file": path, "directive": directive, "impact": preview.outlook.impact, "signed": signed,
        "proposal": proposal,
    });
    if matches!(delivery, Delivery::Submit) {
        let received = Received::new(signed, client, &app.context()?.0)?;
        let submitted =
            Submitted::follow(client, &received, &[], None).await.map_err(|failure| {
                let command = format!("verbund submit {}", quoted(&path));
                failure.and_remedy(&t!("directive-submit-again", command = command))
            })?;

        value["submission"] = serde_json::to_value(submitted.progress())?;
        let written = t!("directive-written", file = path.as_str());
        app.output.value(&value, || format!("{written}\n{}", submitted.receipts()))?;
        submitted.advise(app, client, directive, preview.outlook.impact.as_ref()).await?;
        // Missing receipts follow by themselves. Scripts that run `submit` next expect 0 here.
        return Ok(Exit::Ok);
    }

    app.output.value(&value, || t!("directive-only-written", file = path.as_str()) + "\n")?;
    let need = federation.coordinators.threshold;
    Ok(match proposal {
        Some(proposal) => next_in_log(&path, &signed, need, proposal),
        None => next(&path, signed.signatures.len(), Some(need)),
    })
}

/// Asks the user whether the site to be excluded may compute the impact.
fn may_ask(app: &App, site: &SiteName, confirm: &Confirm) -> Result<(), Failure> {
    warn(&t!("directive-warns-target", site = site.as_str()));
    say(&t!("directive-warns-target-remedy"));
    app.confirm(&t!("directive-ask-target", site = site.as_str()), confirm.yes)
}

/// Prints what follows from the signature, and who will read the exclusion in the log.
fn explain(delivery: &Delivery, signer: KeyId) {
    let (readers, alternative) = match delivery {
        Delivery::Submit => return say(&t!("directive-yours-is-enough")),
        Delivery::File => return,
        Delivery::Unsealed => return say(&t!("directive-everybody-reads")),
        Delivery::Sealed(readers) => (readers, t!("sealed-or-file")),
        Delivery::CannotSeal(readers) => (readers, t!("sealed-or-unsealed")),
    };
    say(&readers.explain(signer));
    say(&alternative);
}

/// Returns the default name of a directive's file. A file of an earlier attempt must not stop an
/// exclusion, so the name then includes the hash.
pub(super) fn file_name(
    number: u64,
    about: impl std::fmt::Display,
    signed: &SignedDirective,
) -> PathBuf {
    let stem = format!("directive-{number}-{about}");
    let usual = PathBuf::from(format!("{stem}.json"));
    if usual.exists() {
        return format!("{stem}-{}.json", Directive::hash_of(signed).short()).into();
    }
    usual
}

/// Prints the next steps for an exclusion that collects its signatures in the log.
fn next_in_log(path: &str, signed: &SignedDirective, need: u32, proposal: Hash) -> Exit {
    say(&t!(
        "directive-next-approve",
        have = signed.signatures.len(),
        need = need,
        command = format!("verbund approve {}", proposal.short()),
        file = format!("verbund approve {path}")
    ));
    say(&t!("directive-next-withdraw", command = format!("verbund reject {}", proposal.short())));

    // Two people can compare the beginning of the hash by telephone.
    let hash: String = groups(&Directive::hash_of(signed).to_string()).chars().take(19).collect();
    say(&t!("directive-compare", hash = hash));
    Exit::Waiting
}
