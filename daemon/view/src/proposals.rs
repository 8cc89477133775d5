//! Describes proposals and their approvals.

use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_join::counted;
use verbund_model::resource::{Action, Federation, Proposal};
use verbund_model::view::Resource;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive;
use verbund_operations::members::proposal::{act, tally};
use verbund_texts::t;

use crate::{Table, directives};

/// Returns the properties of a proposal, and who has approved it.
pub fn facts(
    federation: &Federation,
    names: &CoordinatorNames,
    resource: &Resource,
    proposal: &Proposal,
) -> Result<Table, Failure> {
    let approved = counted(federation, &proposal.approvals);
    let (have, need) = tally(federation, proposal);

    let mut table = Table::plain();
    table.fact(t!("column-proposal"), verbund_texts::groups(&proposal.hash.to_string()));
    table.fact(t!("column-created"), verbund_texts::local_of(&resource.metadata.created));

    let current = federation.coordinators.version == proposal.coordinator_set_version;
    let state = match (proposal.done, current) {
        (true, _) => {
            t!("proposal-done", since = verbund_texts::local_of(&resource.metadata.changed))
        }
        (false, true) if directive::drafted(proposal).is_some() => {
            t!("proposal-waiting-signatures", have = have, need = need)
        }
        (false, true) => t!("proposal-waiting", have = have, need = need),
        (false, false) => t!("proposal-void"),
    };
    table.fact(t!("column-standing"), state);

    // If there is only one approval, it is the proposer's.
    let label = if approved.len() == 1 { t!("column-proposer") } else { t!("column-approvals") };
    for (number, id) in approved {
        table.fact(label.clone(), names.called(number, &id));
    }
    if let Action::HandOverWorkload { organisation, .. } = &proposal.action {
        let keys = federation
            .coordinators
            .keys
            .iter()
            .map(key_id)
            .collect::<std::collections::BTreeSet<_>>();
        for key in proposal.approvals.difference(&keys) {
            table.fact(t!("column-approvals"), format!("{organisation} ({})", key.0.short()));
        }
    }

    table.fact(t!("column-action"), act(&proposal.action)?);
    Ok(table)
}

/// Returns the full content of a proposal, or an empty text if the facts contain everything.
pub fn details(
    federation: &Federation,
    names: &CoordinatorNames,
    proposal: &Proposal,
) -> Result<String, Failure> {
    let current = federation.coordinators.version == proposal.coordinator_set_version;

    Ok(match &proposal.action {
        Action::SetPolicy { document, .. } => verbund_operations::documents::yaml::text(document)?,
        Action::IssueDirective { directive } => {
            directives::directive(&directive::parse(directive)?, directive, names)
        }
        // Once the proposal is done, the current set no longer shows what it changed.
        Action::SetCoordinators { keys, threshold } if current && !proposal.done => {
            crate::coordinators::compare(&federation.coordinators, names, keys, *threshold)
        }
        Action::SetCoordinators { keys, .. } => keys
            .iter()
            .map(|key| {
                format!("  {}\n", verbund_operations::members::fingerprint::fingerprint(key))
            })
            .collect(),
        _ => String::new(),
    })
}
