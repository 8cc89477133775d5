//! Reviews of evidence, with which coordinators accept or reject it.

use std::borrow::Borrow;

use verbund_client::failure::Failure;
use verbund_client::{Change, from_resource};
use verbund_identity::Precondition;
use verbund_model::resource::EvidenceReview;
use verbund_model::view::Resource;
use verbund_model::{Command, EvidenceName};
use verbund_texts::t;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    Accept,
    Reject,
}

/// The state of evidence in the coordinators' review.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reviewed {
    /// The current version has not been reviewed. It counts.
    Not,
    Accepted,
    /// Rejected. It no longer counts.
    Rejected,
    /// It replaces rejected evidence, and counts once it is accepted.
    Replaced,
}

impl Reviewed {
    /// Returns the state of evidence with this resource version.
    #[must_use]
    pub fn of(version: u64, review: Option<&EvidenceReview>) -> Self {
        match review {
            Some(EvidenceReview { accepted: false, version: seen, .. }) if *seen == version => {
                Self::Rejected
            }
            Some(EvidenceReview { accepted: false, .. }) => Self::Replaced,
            Some(EvidenceReview { version: seen, .. }) if *seen == version => Self::Accepted,
            _ => Self::Not,
        }
    }

    /// Describes the state.
    #[must_use]
    pub fn text(self) -> String {
        match self {
            Self::Not => t!("review-not"),
            Self::Accepted => t!("review-accepted"),
            Self::Rejected => t!("review-rejected"),
            Self::Replaced => t!("review-replaced"),
        }
    }
}

/// Finds the review of this evidence.
pub fn find(
    reviews: &[impl Borrow<Resource>],
    evidence: &str,
) -> Result<Option<EvidenceReview>, Failure> {
    let mut reviews = reviews.iter().map(Borrow::borrow);
    reviews
        .find(|review: &&Resource| review.metadata.name == evidence)
        .map(from_resource)
        .transpose()
}

/// Returns the change with which a coordinator reviews evidence. `version` is the resource version
/// that the coordinator saw.
#[must_use]
pub fn decide(name: EvidenceName, version: u64, decision: Decision, reason: String) -> Change {
    let about = match decision {
        Decision::Accept => t!("about-accept-evidence", name = name.to_string()),
        Decision::Reject => t!("about-reject-evidence", name = name.to_string()),
    };
    let command = Command::ReviewEvidence { name, accepted: decision == Decision::Accept, reason };
    Change { about, command, precondition: Some(Precondition::Version(version)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn review_applies_to_the_reviewed_version() {
        let review = |accepted| EvidenceReview {
            evidence: "c5".parse().unwrap(),
            version: 7,
            accepted,
            reason: String::new(),
            by: verbund_model::KeyId::default(),
        };
        assert_eq!(Reviewed::of(7, None), Reviewed::Not);
        assert_eq!(Reviewed::of(7, Some(&review(true))), Reviewed::Accepted);
        assert_eq!(
            Reviewed::of(8, Some(&review(true))),
            Reviewed::Not,
            "the new version may contain another document"
        );
        assert_eq!(Reviewed::of(7, Some(&review(false))), Reviewed::Rejected);
        assert_eq!(Reviewed::of(8, Some(&review(false))), Reviewed::Replaced);
    }
}
