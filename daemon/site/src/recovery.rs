//! Reads the entries that a recovery left behind on a node's disk.

use std::path::Path;

use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_identity::Directive;
use verbund_join::enrolment::Enrolment;
use verbund_model::KeyId;
use verbund_model::resource::{Millis, Recovery};
use verbund_node::{LostEntry, lost_entries};
use verbund_store::Header;
use verbund_texts::t;

/// An entry that the federation lost.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Lost {
    pub index: u64,
    /// Time by the leader's clock. `None` for an entry without an author.
    pub at: Option<Millis>,
    pub author: Option<KeyId>,
    pub command: Option<String>,
}

/// Returns the entries that only the node in `data_dir` has, after the recovery by `directive`.
/// Fails if the node is not of the generation that the recovery ended.
pub fn lost(directive: &Directive, data_dir: &Path) -> Result<Vec<Lost>, Failure> {
    let (enrolment, _) = Enrolment::read(data_dir)?;
    if enrolment.federation != directive.federation
        || enrolment.node.generation() != directive.generation
    {
        return Err(Failure::new(t!(
            "recover-other-node",
            directory = data_dir.display().to_string()
        )));
    }

    let Some(end) = directive.order.recovery().and_then(Recovery::survivors_end) else {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entry_without_a_statement_has_no_author() {
        let Lost { index, at, author, command } =
            entry(LostEntry { index: 9, stamp: Some(1), statement: None });
        assert_eq!((index, at, author, command), (9, Some(1), None, None));
    }
}
