//! Evidence: certificates and attestations of sites and clusters. It counts at once, until
//! coordinators reject it in a [`review`](super::review).

use verbund_client::Change;
use verbund_model::resource::Evidence;
use verbund_model::{Command, EvidenceName};
use verbund_texts::t;

use crate::changes::change;

/// Registers evidence, or replaces the one with the same name.
#[must_use]
pub fn register(evidence: Evidence) -> Change {
    change(format!("evidence/{}", evidence.name), Command::ApplyEvidence { evidence })
}

#[must_use]
pub fn delete(name: EvidenceName) -> Change {
    change(t!("about-delete", what = format!("evidence/{name}")), Command::DeleteEvidence { name })
}
