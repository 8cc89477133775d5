//! Converts errors of directives to problems.

use verbund_identity::DirectiveError;
use verbund_model::phrase::ToPhrase as _;
use verbund_texts::t;

use super::{Problem, ProblemKind};
use crate::language::both;
use crate::port::TakeError;

fn kind(error: &DirectiveError) -> ProblemKind {
    match error {
        DirectiveError::TooLarge { .. } | DirectiveError::TooManySignatures { .. } => {
            ProblemKind::TooLarge
        }
        DirectiveError::Form { .. } | DirectiveError::Version { .. } => ProblemKind::Malformed,
        DirectiveError::Rule { .. } | DirectiveError::NamesCoordinator { .. } => {
            ProblemKind::Invalid
        }
        DirectiveError::WrongFederation { .. } => ProblemKind::WrongFederation,
        DirectiveError::WrongGeneration { .. } => ProblemKind::WrongGeneration,
        DirectiveError::WrongSet { .. } => ProblemKind::Conflict,
        DirectiveError::ShorterSurvivor { .. } => ProblemKind::Conflict,
        DirectiveError::UnknownSigner { .. } => ProblemKind::UnknownKey,
        DirectiveError::SignedTwice { .. } | DirectiveError::BadSignature { .. } => {
            ProblemKind::BadSignature
        }
        DirectiveError::TooFew { .. } => ProblemKind::NotAuthorised,
    }
}

impl From<TakeError> for Problem {
    fn from(error: TakeError) -> Self {
        match error {
            TakeError::Invalid(error) => Self::new(kind(&error), both(&error.to_phrase())),
            TakeError::Ahead { found, known } => Self::with_detail(ProblemKind::Conflict, || {
                t!("problem-directive-ahead", found = found.to_string(), known = known.to_string())
            }),
            TakeError::NotRecovered { reason } => Self::with_detail(ProblemKind::Conflict, || {
                t!("problem-recovery", reason = reason.as_str())
            }),
            TakeError::Failed { reason } => Self::with_detail(ProblemKind::Internal, || {
                t!("problem-directive-not-stored", reason = reason.as_str())
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_identity::directive::LogPlace;
    use verbund_model::{FederationId, KeyId, Phrase};

    /// Returns one error of each variant.
    fn all() -> Vec<DirectiveError> {
        let key = KeyId::default();

        vec![
            DirectiveError::TooLarge { found: 1 },
            DirectiveError::TooManySignatures { found: 1 },
            DirectiveError::Form { reason: "r".into() },
            DirectiveError::Version { found: 9 },
            DirectiveError::Rule { field: "f", reason: Phrase::Text("r".into()) },
            DirectiveError::WrongFederation { found: FederationId::default() },
            DirectiveError::WrongGeneration { found: 1, current: 2 },
            DirectiveError::WrongSet { found: 1, current: 2 },
            DirectiveError::ShorterSurvivor {
                survivor: verbund_model::NodeId(1),
                at: LogPlace { term: 1, index: 5 },
                longer: verbund_model::NodeId(2),
                to: LogPlace { term: 1, index: 7 },
            },
            DirectiveError::NamesCoordinator { key },
            DirectiveError::UnknownSigner { key },
            DirectiveError::SignedTwice { key },
            DirectiveError::BadSignature { key },
            DirectiveError::TooFew { have: 1, need: 2 },
        ]
    }

    #[test]
    fn directive_errors_have_distinct_german_texts() {
        let german = |error: &DirectiveError| both(&error.to_phrase()).de;
        let all_said: std::collections::BTreeSet<String> = all().iter().map(german).collect();
        assert_eq!(all_said.len(), all().len());
        for error in all() {
            assert_ne!(german(&error), error.to_string());
            let problem = Problem::from(TakeError::Invalid(error.clone()));
            assert!(problem.kind().status().is_client_error(), "{error}");
        }
    }
}
