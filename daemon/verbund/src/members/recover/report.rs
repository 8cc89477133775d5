//! `verbund federation recover --report`: shows what a recovery may have lost, and which entries
//! only a node that was left behind has.

use std::path::Path;

use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::Directive;
use verbund_join::enrolment::Enrolment;
use verbund_model::KeyId;
use verbund_model::resource::{Millis, Recovery};
use verbund_node::{LostEntry, lost_entries};
use verbund_operations::members::directive;
use verbund_store::Header;
use verbund_texts::{local, t};
use verbund_view::{Table, directives};

use crate::app::App;

/// An entry that the federation lost.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Lost {
    index: u64,
    /// Time by the leader's clock. `None` for an entry without an author.
    at: Option<Millis>,
    author: Option<KeyId>,
    command: Option<String>,
}

pub async fn run(app: &App, data_dir: Option<&Path>) -> Result<Exit, Failure> {
    let views = app.client()?.directives().await?;
    let carried_out = views
        .iter()
        .rev()
        .filter(|view| view.recorded)
        .find(|view| view.order.recovery().is_some());
    let Some(view) = carried_out else {
        return Err(Failure::new(t!("recover-none")));
    };
    let directive = directive::parse(&view.signed)?;
    let Some(recovery) = directive.order.recovery() else {
        return Err(Failure::internal("recover report"));
    };
    let Some(data_dir) = data_dir else {
        app.output
            .value(&serde_json::json!({ "directive": directive }), || told(&directive, recovery))?;
        say(&t!("recover-report-more"));
        return Ok(Exit::Ok);
    };
    let lost = lost(recovery, &directive, data_dir)?;
    let value = serde_json::json!({ "directive": directive, "lost": lost });
    app.output.value(&value, || told(&directive, recovery) + "\n" + &listed(&lost))?;
    say(&t!("recover-report-lost", count = lost.len()));
    Ok(if lost.is_empty() { Exit::Ok } else { Exit::Warnings })
}

/// Describes the directive.
fn told(directive: &Directive, recovery: &Recovery) -> String {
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

fn lost(recovery: &Recovery, directive: &Directive, data_dir: &Path) -> Result<Vec<Lost>, Failure> {
    let (enrolment, _) = Enrolment::read(data_dir)?;
    if enrolment.federation != directive.federation
        || enrolment.node.generation() != directive.generation
    {
        return Err(Failure::new(t!(
            "recover-other-node",
            directory = data_dir.display().to_string()
        )));
    }
    let Some(end) = recovery.survivors_end() else {
        return Err(Failure::internal("recover report"));
    };
    let header = Header { node: enrolment.node.0, federation: enrolment.federation.0.0 };
    let entries = lost_entries(&data_dir.join("state"), header, end)?;
    Ok(entries.into_iter().map(entry).collect())
}

fn entry(lost: LostEntry) -> Lost {
    let command =
        lost.statement.as_ref().and_then(|statement| serde_json::to_value(&statement.command).ok());
    // A command is an object with one field, whose name is that of the command.
    let command = command.and_then(|value| value.as_object()?.keys().next().cloned());
    Lost {
        index: lost.index,
        at: lost.stamp,
        author: lost.statement.map(|statement| statement.key),
        command,
    }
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
        let entry = entry(LostEntry { index: 9, stamp: Some(1), statement: None });
        assert_eq!(
            (entry.index, entry.at, entry.author, entry.command.is_none()),
            (9, Some(1), None, true)
        );
        assert!(listed(&[entry]).contains('9'));
    }
}
