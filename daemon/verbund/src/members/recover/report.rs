//! `verbund federation recover --report`: shows what a recovery may have lost, and which entries
//! only a node that was left behind has.

use std::path::Path;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::Directive;
use verbund_model::resource::Recovery;
use verbund_operations::members::recovery::last;
use verbund_site::recovery::{Lost, lost};
use verbund_texts::{local, t};
use verbund_view::{Table, directives};

use crate::app::App;

pub async fn run(app: &App, data_dir: Option<&Path>) -> Result<Exit, Failure> {
    let directive = last(&*app.client()?).await?;
    let Some(recovery) = directive.order.recovery() else {
        return Err(Failure::internal("recover report"));
    };

    let Some(data_dir) = data_dir else {
        app.output.value(&serde_json::json!({ "directive": directive }), || {
            describe(&directive, recovery)
        })?;
        say(&t!("recover-report-more"));
        return Ok(Exit::Ok);
    };

    let lost = lost(&directive, data_dir)?;
    let value = serde_json::json!({ "directive": directive, "lost": lost });
    app.output.value(&value, || describe(&directive, recovery) + "\n" + &listed(&lost))?;
    say(&t!("recover-report-lost", count = lost.len()));
    Ok(if lost.is_empty() { Exit::Ok } else { Exit::Warnings })
}

/// Describes the directive.
fn describe(directive: &Directive, recovery: &Recovery) -> String {
    let mut table = Table::plain();
    let mut row = |name: String, text: String| table.fact(name, text);
    row(t!("column-generation"), directive.generation.saturating_add(1).to_string());

    if let Some(end) = recovery.survivors_end() {
        row(
            t!("column-survivor"),
            t!(
                "recover-end",
                site = end.site.to_string(),
                node = end.node.to_string(),
                index = end.index,
                term = end.term
            ),
        );
        for absent in &recovery.absent {
            row(t!("column-absent"), directives::absent(absent, end.index));
        }
    }

    row(t!("column-reason"), recovery.reason.clone());
    table.render()
}

fn listed(lost: &[Lost]) -> String {
    let mut table = Table::new(vec![
        t!("column-last-index"),
        t!("column-created"),
        t!("column-author"),
        t!("column-action"),
    ]);
    let none = || "-".to_owned();
    for one in lost {
        table.row(vec![
            one.index.to_string(),
            one.at.map_or_else(none, local),
            one.author.map_or_else(none, |key| key.0.short()),
            one.command.clone().unwrap_or_else(none),
        ]);
    }
    table.render()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_without_author_are_listed() {
        let entry = Lost { index: 9, at: Some(1), author: None, command: None };
        assert!(listed(&[entry]).contains('9'));
    }
}
