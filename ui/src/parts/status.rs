//! The issues in the status, and exclusions that wait for signatures.

use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_operations::rules::RULES_BROKEN;
use verbund_operations::status::{StatusIssue, Waiting, Waits};
use verbund_texts::t;

use crate::html::{Block, Cell, Tone};
use crate::parts::path;

/// Returns an issue with a link to the affected resource.
pub fn line(issue: &StatusIssue) -> Cell {
    let cell = Cell { tone: issue.is_error().then_some(Tone::Bad), ..issue.plain().into() };
    match &issue.about {
        Some((Kind::Workload, name)) => cell.to(path("/workloads", name)),
        Some((Kind::Site, name)) => cell.to(path("/sites", name)),
        Some((Kind::Presence, site)) => cell.to(path("/sites", site) + "/failover"),
        Some((Kind::Change, _)) => cell.to("/todo#reviews"),
        Some((Kind::Cluster, name)) => cell.to(path("/clusters", name)),
        _ if issue.name.as_deref() == Some(RULES_BROKEN) => cell.to("/rules"),
        _ if issue.is_about_workloads => cell.to("/workloads"),
        _ if issue.name.as_deref().is_some_and(|name| name.starts_with("coordinator")) => {
            cell.to("/coordinators")
        }
        _ => cell,
    }
}

/// Shows a failed read, in place of the part that is missing.
pub fn unread(failure: &Failure) -> Block {
    Block::alert(Tone::Warning, verbund_operations::unread::text(failure))
}

/// Shows the exclusions that wait for signatures.
pub fn urgent(waiting: &Waiting) -> Option<Block> {
    let all: Vec<&Waits> = waiting.proposals.iter().filter(|one| one.urgent).collect();
    let (tone, title) = if all.iter().any(|one| one.mine) {
        (Tone::Bad, t!("page-exclusion-waits-for-you"))
    } else {
        (Tone::Info, t!("page-exclusion-waits"))
    };
    let lines = all
        .iter()
        .map(|one| Cell::link(one.text.as_str(), path("/proposals", &one.name)))
        .collect();
    (!all.is_empty()).then_some(Block::Alert { tone, title, lines })
}
