//! `verbund federation set-time`, `waive-wait`, and `replace-root` for expired roots: directives
//! that end a stall.

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::directive::to_file;
use verbund_model::resource::Repair;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::signing;
use verbund_operations::members::repair::{self, Draft};
use verbund_texts::t;
use verbund_view::directives;

use super::exclude::file_name;
use super::sign::{confirm_signature, next};
use crate::app::App;
use crate::cli::Confirm;

/// Options of every repair.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Options {
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn set_time(app: &App, options: Options) -> Result<Exit, Failure> {
    run(app, repair::set_time(&*app.client()?).await?, options).await
}

pub async fn waive_wait(app: &App, options: Options) -> Result<Exit, Failure> {
    run(app, Repair::WaiveWait {}, options).await
}

/// Drafts a repair, signs it with the context's key, and writes it to a file. Submits it if that
/// signature is enough.
pub async fn run(app: &App, wanted: Repair, options: Options) -> Result<Exit, Failure> {
    let (client, name) = (app.client()?, repair::name(&wanted));
    // Fail now if the key cannot be opened, and not after the question.
    client.author().await?;

    let Draft { preview, threshold } =
        repair::draft(&client, wanted, options.reason, &mut say).await?;
    let directive = &preview.directive;
    say(&directives::directive(directive, &preview.signed, &CoordinatorNames::default()));
    confirm_signature(app, &preview, &options.confirm)?;

    let signed = signing::sign(&client, &preview).await?;
    let out = options.out.unwrap_or_else(|| file_name(directive.number, name, &signed));
    let (path, content) = (out.display().to_string(), to_file(&signed));
    verbund_config::files::create(&out, &content)?;

    if threshold == 1 {
        say(&t!("directive-written", file = path.as_str()));
        return super::submit(app, &content, &[], None).await;
    }
    let value = serde_json::json!({ "file": path, "directive": directive, "signed": signed });
    app.output.value(&value, || t!("directive-only-written", file = path.as_str()) + "\n")?;
    Ok(next(&path, signed.signatures.len(), Some(threshold)))
}
