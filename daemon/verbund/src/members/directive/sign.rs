//! `verbund approve FILE`: signs the file of a directive. This needs no network, so it works on an
//! offline machine.

use std::path::Path;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::directive::to_file;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::directive::outlook::Outlook;
use verbund_operations::members::directive::signing::{self, Preview, Received};
use verbund_texts::t;
use verbund_view::directives;

use super::read;
use crate::app::App;
use crate::cli::Confirm;
use crate::output::warn;

/// Shows the directive in a file with its impact, asks for confirmation, and adds a signature with
/// the context's key.
pub async fn run(app: &App, file: &Path, confirm: &Confirm) -> Result<Exit, Failure> {
    if file == Path::new("-") {
        return Err(Failure::usage(t!("directive-sign-stdin")));
    }

    let client = app.client()?;
    let received = Received::new(read(file)?, &client, &app.context()?.0)?;
    say(&t!("directive-signs-only"));
    say(&directives::directive(
        received.directive(),
        received.signed(),
        &CoordinatorNames::default(),
    ));
    // Fail now if the key cannot be opened, and not after the question.
    client.author().await?;

    let preview = signing::preview(&client, received).await;
    show_impact(&preview)?;
    confirm_signature(app, &preview, confirm)?;

    let signed = signing::sign(&client, &preview).await?;
    if signed.signatures.len() == preview.signed.signatures.len() {
        say(&t!("directive-signed-before"));
    } else {
        verbund_config::files::replace(file, &to_file(&signed))?;
    }

    let path = file.display().to_string();
    let count = signed.signatures.len();
    app.output
        .value(&signed, || t!("directive-signed", file = path.as_str(), count = count) + "\n")?;
    Ok(next(&path, count, client.context().threshold(preview.directive.coordinator_set_version)))
}

/// Shows the impact of a directive, or why it is unknown. Fails if it must not be signed.
pub(super) fn show_impact(preview: &Preview) -> Result<(), Failure> {
    let Outlook { impact, unchanged, warnings } = &preview.outlook;
    if let Some(impact) = impact {
        say(&directives::impact(impact, unchanged));
    }
    warnings.iter().for_each(|warning| warn(warning));
    preview.check()
}

pub(super) fn confirm_signature(
    app: &App,
    preview: &Preview,
    confirm: &Confirm,
) -> Result<(), Failure> {
    let what = directive::act(&preview.directive.order);
    app.confirm(&t!("directive-question", what = what), confirm.yes)
}

/// Prints the next step. Returns exit code 8 if signatures are missing. `need` is `None` if the
/// context has never asked a site how many it takes.
pub fn next(path: &str, have: usize, need: Option<u32>) -> Exit {
    let (approve, submit) = (format!("verbund approve {path}"), format!("verbund submit {path}"));
    let (text, exit) = match need {
        Some(need) if have < need as usize => {
            (t!("directive-next-sign", have = have, need = need, command = approve), Exit::Waiting)
        }
        Some(need) => {
            (t!("directive-enough", have = have, need = need, command = submit), Exit::Ok)
        }
        None => (t!("directive-next-submit", command = submit), Exit::Ok),
    };

    say(&text);
    exit
}
