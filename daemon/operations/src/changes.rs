//! Changes to the federation, each with its translated description.

use verbund_client::Change;
use verbund_model::{Accepted, Command};
use verbund_texts::t;

/// Describes the outcome of a change. `approval` is the command that approves it, if it waits for
/// other people.
#[must_use]
pub fn outcome(about: &str, accepted: &Accepted, approval: Option<String>) -> String {
    match accepted {
        Accepted::Changed { version } => t!("done-changed", about = about, version = *version),
        Accepted::Unchanged { version } => t!("done-unchanged", about = about, version = *version),
        Accepted::SessionOpened { until } => {
            t!("done-session", until = verbund_texts::local(*until))
        }
        Accepted::Admitted { node } => t!("done-admitted", about = about, node = node.to_string()),
        Accepted::Proven { until } => t!("done-proven", until = verbund_texts::local(*until)),
        Accepted::Waiting { subject, have, need } => {
            let command = approval.unwrap_or_else(|| format!("verbund approve {subject}"));
            t!("done-waiting", about = about, have = *have, need = *need, command = command)
        }
    }
}

/// Returns a change without a precondition.
#[must_use]
pub fn change(about: String, command: Command) -> Change {
    Change { about, command, precondition: None }
}
