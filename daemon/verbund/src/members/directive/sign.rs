//! `verbund approve FILE`: signs the file of a directive. This needs no network, so it works on an
//! offline machine.

use std::path::Path;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say, sign_directive};
use verbund_identity::Directive;
use verbund_identity::directive::to_file;
use verbund_machine::Impact;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::directive::outlook::{Outlook, check, outlook};
use verbund_texts::t;
use verbund_view::directives;

use super::read;
use crate::app::App;
use crate::cli::Confirm;

/// Shows the directive in a file with its impact, asks for confirmation, and adds a signature with
/// the context's key.
pub async fn run(app: &App, file: &Path, confirm: &Confirm) -> Result<Exit, Failure> {
    if file == Path::new("-") {
        return Err(Failure::usage(t!("directive-sign-stdin")));
    }
    let (name, context) = app.context()?;
    let mut signed = read(file)?;
    let directive = directive::parse(&signed)?;
    if directive.federation != context.federation {
        return Err(Failure::new(t!("directive-other-federation", context = name)));
    }
    say(&directives::directive(&directive, &signed, &CoordinatorNames::default()));
    let client = app.client()?;
    let author = client.author().await?;
    show_impact(&client, &directive).await?;
    app.confirm(&t!("directive-question", what = directive::act(&directive.order)), confirm.yes)?;
    let before = signed.signatures.len();
    sign_directive(author, &mut signed)?;
    let path = file.display().to_string();
    if signed.signatures.len() == before {
        say(&t!("directive-signed-before"));
    } else {
        verbund_config::files::replace(file, &to_file(&signed))?;
    }
    let count = signed.signatures.len();
    app.output
        .value(&signed, || t!("directive-signed", file = path.as_str(), count = count) + "\n")?;
    Ok(next(&path, count, context.threshold(directive.coordinator_set_version)))
}

/// Shows the impact of a directive before it is signed. Returns `None` if no site knows it, which
/// is printed, or if there is none.
pub(super) async fn show_impact(
    client: &Client,
    directive: &Directive,
) -> Result<Option<Impact>, Failure> {
    let Outlook { impact, unchanged, warnings } = outlook(client, directive).await;
    if let Some(impact) = &impact {
        say(&directives::impact(impact, &unchanged));
    }
    warnings.iter().for_each(|warning| say(&format!("{}: {warning}", t!("warning-prefix"))));
    impact.as_ref().map_or(Ok(()), |impact| check(directive, impact))?;
    Ok(impact)
}

/// Prints the next step. Returns exit code 8 if signatures are missing. `need` is `None` if the
/// context has never asked a site how many it takes.
pub fn next(path: &str, have: usize, need: Option<u32>) -> Exit {
    match need {
        Some(need) if have < need as usize => {
            say(&t!(
                "directive-next-sign",
                have = have,
                need = need,
                command = format!("verbund approve {path}")
            ));
            Exit::Waiting
        }
        Some(need) => {
            let command = format!("verbund submit {path}");
            say(&t!("directive-enough", have = have, need = need, command = command));
            Exit::Ok
        }
        None => {
            say(&t!("directive-next-submit", command = format!("verbund submit {path}")));
            Exit::Ok
        }
    }
}
