//! Recovery from the permanent loss of the quorum: the signed ends of the nodes' logs, and all
//! checks of a recovery that need no replicated state.

use std::collections::BTreeSet;

use verbund_model::phrase;
use verbund_model::resource::{LogEnd, Recovery};

use crate::directive::{Directive, DirectiveError, LogPlace};
use crate::envelope::pae;

/// Payload type of the signed end of a log.
pub const LOG_END_TYPE: &str = "application/vnd.verbund.log-end.v1+json";

/// Returns the bytes that a node signs to prove where its log ends.
#[must_use]
pub fn log_end_message(end: &LogEnd) -> Vec<u8> {
    // This cannot fail: no field has a serialiser that fails.
    pae(LOG_END_TYPE, &serde_json::to_vec(end).unwrap_or_default())
}

/// Returns the end of the log that reaches furthest.
#[must_use]
pub fn longest(recovery: &Recovery) -> Option<&LogEnd> {
    recovery.ends.iter().map(|signed| &signed.end).max_by_key(|end| end.reach())
}

/// Checks the form of a recovery. Fails with [`DirectiveError::ShorterSurvivor`] if another log
/// reaches further than the survivor's.
pub(crate) fn check_form(recovery: &Recovery, directive: &Directive) -> Result<(), DirectiveError> {
    let rule = |field, reason| Err(DirectiveError::Rule { field, reason });

    let mut nodes = BTreeSet::new();
    for signed in &recovery.ends {
        let end = &signed.end;
        if end.federation != directive.federation || end.generation != directive.generation {
            return rule("ends", phrase::end_of_another());
        }
        if !nodes.insert(end.node) {
            return rule("ends", phrase::node_twice());
        }
    }
    for absent in &recovery.absent {
        if !nodes.insert(absent.node) {
            return rule("absent", phrase::absent_twice());
        }
    }

    let Some(survivor) = recovery.survivors_end() else {
        return rule("survivor", phrase::survivor_silent());
    };
    let place = |end: &LogEnd| LogPlace { term: end.term, index: end.index };
    match longest(recovery).filter(|longest| longest.reach() > survivor.reach()) {
        Some(longer) => Err(DirectiveError::ShorterSurvivor {
            survivor: survivor.node,
            at: place(survivor),
            longer: longer.node,
            to: place(longer),
        }),
        None => Ok(()),
    }
}
