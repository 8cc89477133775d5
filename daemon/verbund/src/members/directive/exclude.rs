//! `verbund exclude`: shows the consequences of an exclusion, asks for confirmation, and signs it.

use std::path::PathBuf;

use clap::Args;
use verbund_api::port::{Drawn, WantedExclusion};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say, sign_directive};
use verbund_identity::directive::to_file;
use verbund_identity::{Directive, key_id};
use verbund_machine::Impact;
use verbund_model::Hash;
use verbund_model::resource::{Der, Federation, SignedDirective};
use verbund_model::view::Kind;
use verbund_operations::action::Loss;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::outlook::check_impact;
use verbund_operations::members::directive::proposed::{self, Audience};
use verbund_operations::members::directive::sealed::Readers;
use verbund_operations::members::directive::{self};
use verbund_operations::members::exclusion::Unchanged;
use verbund_texts::{groups, t};
use verbund_view::directives;

use super::sign::next;
use crate::app::App;
use crate::cli::{Confirm, losses};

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

/// Creates the directive of an exclusion, signs it with the context's key, and writes it to a file
/// for the other coordinators.
pub async fn exclude(
    app: &App,
    wanted: WantedExclusion,
    options: Exclude,
    name: &str,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let author = client.author().await?;
    let federation: Federation = match client.list_stale(Kind::Federation).await?.first() {
        Some(resource) => from_resource(resource)?,
        None => return Err(Failure::new(t!("invite-no-federation"))),
    };
    if !federation.coordinators.keys.iter().any(|key| key_id(key) == author.id()) {
        return Err(Failure::new(t!("directive-no-coordinator"))
            .remedy(t!("directive-no-coordinator-remedy")));
    }
    let Drawn { directive, impact } = drawn(app, &client, &wanted, options.confirm.yes).await?;
    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    say(&directives::directive(&directive, &signed, &CoordinatorNames::default()));
    say(&directives::impact(&impact, &Unchanged::read(&*client, &impact).await));
    check_impact(&impact, options.accept.contains(&Loss::QuorumLoss))?;
    let audience = audience(&client, &federation, &options).await?;
    if audience.is_some()
        && let Some(proposal) = proposed::same(&client, &federation, &directive).await.first()
    {
        let command = format!("verbund approve {}", proposal.hash.short());
        say(&format!(
            "{}: {}",
            t!("warning-prefix"),
            t!("directive-waits-already", command = command)
        ));
    }
    app.confirm(
        &t!("directive-question", what = directive::act(&directive.order)),
        options.confirm.yes,
    )?;
    sign_directive(author, &mut signed)?;
    let out = options.out.unwrap_or_else(|| {
        let usual = PathBuf::from(format!("directive-{}-{name}.json", directive.number));
        // A file of an earlier attempt must not stop an exclusion.
        let other = || {
            format!(
                "directive-{}-{name}-{}.json",
                directive.number,
                Directive::hash_of(&signed).short()
            )
        };
        if usual.exists() { other().into() } else { usual }
    });
    verbund_config::files::create(&out, &to_file(&signed))?;
    let (path, need) = (out.display().to_string(), federation.coordinators.threshold);
    let have = signed.signatures.len();
    let proposal = if let Some(audience) = audience {
        let proposed = proposed::propose(&client, &federation, &signed, audience).await;
        proposed.map_err(|reason| say(&t!("directive-not-proposed", reason = reason))).ok()
    } else {
        None
    };
    let value = serde_json::json!({
        "file": path, "directive": directive, "impact": impact, "signed": signed, "proposal": proposal,
    });
    app.output.value(&value, || t!("directive-written", file = path.as_str()) + "\n")?;
    let exit = match proposal {
        Some(proposal) => {
            let approve = format!("verbund approve {}", proposal.short());
            let file = format!("verbund approve {path}");
            say(&t!(
                "directive-next-approve",
                have = have,
                need = need,
                command = approve,
                file = file
            ));
            say(&t!(
                "directive-next-withdraw",
                command = format!("verbund reject {}", proposal.short())
            ));
            say(&t!("directive-compare", hash = beginning(&Directive::hash_of(&signed))));
            Exit::Waiting
        }
        None => next(&path, have, Some(need)),
    };
    Ok(exit)
}

/// Returns who will read the exclusion in the log, and tells the user. Returns `None` if it stays
/// out of the log.
async fn audience(
    client: &Client,
    federation: &Federation,
    options: &Exclude,
) -> Result<Option<Audience>, Failure> {
    if federation.coordinators.threshold == 1 || options.file_only {
        return Ok(None);
    }
    if options.unsealed {
        say(&t!("directive-everybody-reads"));
        return Ok(Some(Audience::Everybody));
    }
    let (readers, signer) = (Readers::read(client, federation).await?, client.author().await?.id());
    say(&readers.explain(signer));
    let is_sealed = readers.suffice_for(&signer);
    say(&if is_sealed { t!("sealed-or-file") } else { t!("sealed-or-unsealed") });
    Ok(is_sealed.then_some(Audience::Coordinators))
}

/// Returns the beginning of a hash, which two people can compare by telephone.
fn beginning(hash: &Hash) -> String {
    groups(&hash.to_string()).chars().take(19).collect()
}

/// Returns the directive and its impact. If only the site to be excluded answers, asks the user
/// before it asks that site.
async fn drawn(
    app: &App,
    client: &Client,
    wanted: &WantedExclusion,
    yes: bool,
) -> Result<Drawn<Impact>, Failure> {
    if let Some(site) = client.turn_from(wanted).await? {
        say(&format!(
            "{}: {}",
            t!("warning-prefix"),
            t!("directive-warns-target", site = site.as_str())
        ));
        say(&t!("directive-warns-target-remedy"));
        app.confirm(&t!("directive-ask-target", site = site.as_str()), yes)?;
    }
    client.draw_up(wanted).await
}
