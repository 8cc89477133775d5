//! Translates the reasons why manifests are refused.

use verbund_agent_core::manifest::{Fault, MAX_OBJECTS, Problem, Unfit};
use verbund_agent_core::names;

use verbund_texts::t;

/// Lists each fault with its object and field.
#[must_use]
pub fn unfit(unfit: &Unfit) -> String {
    let Unfit::Refused(faults) = unfit else { return unfit.to_string() };
    let one =
        |fault: &Fault| format!("{}: {}: {}", fault.object, fault.field, problem(&fault.problem));
    faults.iter().map(one).collect::<Vec<_>>().join("\n    ")
}

fn problem(problem: &Problem) -> String {
    match problem {
        Problem::ReservedNamespace { found } => {
            t!("manifest-reserved-namespace", found = found.as_str())
        }
        Problem::NoList => t!("manifest-no-list"),
        Problem::TooMany { found } => t!("manifest-too-many", found = *found, most = MAX_OBJECTS),
        Problem::Twice => t!("manifest-twice"),
        Problem::Unnamed => t!("manifest-unnamed"),
        Problem::Name => t!("manifest-name"),
        Problem::ForeignNamespace { found, own } => {
            t!("manifest-foreign-namespace", found = found.as_str(), own = own.as_str())
        }
        Problem::ClusterKind => t!("manifest-cluster-kind"),
        Problem::SealedName => t!("manifest-sealed-name"),
        Problem::NoText { found } => t!("manifest-no-text", found = found.as_str()),
        Problem::Type { wanted } => t!("manifest-type", wanted = wanted.as_str()),
        Problem::ItemTwice { found } => t!("manifest-item-twice", found = found.as_str()),
        Problem::AgentSets { found } => t!("manifest-agent-sets", found = found.as_str()),
        Problem::AgentMakes { found } => t!("manifest-agent-makes", found = found.as_str()),
        Problem::AgentAccount => t!("manifest-agent-account"),
        Problem::GuardedStandby => t!("manifest-guarded-standby"),
        Problem::NotInManifest => t!("manifest-not-there"),
        Problem::NoTemplate => t!("manifest-no-template"),
        Problem::SharesNode => t!("manifest-shares-node"),
        Problem::Scheduler => t!("manifest-scheduler"),
        Problem::NotAllowed { found, allowed } => {
            t!("manifest-not-allowed", found = found.as_str(), allowed = allowed.as_str())
        }
        Problem::Unguarded => t!("manifest-unguarded"),
        Problem::Guards => t!("manifest-guards", name = names::GUARD, folder = names::GUARD_FOLDER),
        Problem::Rights => t!("manifest-rights"),
    }
}
