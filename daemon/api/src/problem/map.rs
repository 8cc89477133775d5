//! Converts the errors and refusals of the federation to problems.

use std::time::{Duration, UNIX_EPOCH};

use http::HeaderValue;
use http::header::RETRY_AFTER;
use httpdate::HttpDate;
use serde_json::json;
use verbund_model::Refusal;
use verbund_texts::{lang, t};

use super::{PHRASES, Problem, ProblemKind};
use crate::language::{both, size};
use crate::port::{AuditError, IssueError, ReadError, SubmitError, WatchError, WatchInterrupted};
use crate::share::SHARE_CHANGED_FIELD;

/// Seconds after which a caller should try again while the federation elects a leader or a node
/// starts.
const RETRY_SOON: HeaderValue = HeaderValue::from_static("1");
/// The end of the year 9999 in milliseconds since 1970. A date in a header has only four digits for
/// the year.
const LAST_DATE: u64 = 253_402_300_799_000;

impl From<&Refusal> for ProblemKind {
    fn from(refusal: &Refusal) -> Self {
        match refusal {
            Refusal::Malformed { .. } => Self::Malformed,
            Refusal::TooLarge { .. } => Self::TooLarge,
            Refusal::NotEnabled { .. } => Self::NotEnabled,
            Refusal::WrongFederation { .. } => Self::WrongFederation,
            Refusal::WrongGeneration { .. } => Self::WrongGeneration,
            Refusal::UnknownKey { .. } => Self::UnknownKey,
            Refusal::KeyRevoked { .. } => Self::KeyRevoked,
            Refusal::BadSignature { .. } => Self::BadSignature,
            Refusal::Expired { .. } => Self::Expired,
            Refusal::ValidTooLong { .. } => Self::ValidTooLong,
            Refusal::NoSession { .. } => Self::NoSession,
            Refusal::SessionNotNew { .. } => Self::SessionNotNew,
            Refusal::TooManySessions { .. } => Self::TooManySessions,
            Refusal::SequenceTooOld { .. } => Self::SequenceTooOld,
            Refusal::SequenceReused { .. } => Self::SequenceReused,
            Refusal::NotAuthorised { .. } => Self::NotAuthorised,
            Refusal::Suspended { .. } => Self::Suspended,
            Refusal::VersionMismatch { .. } => Self::VersionMismatch,
            Refusal::AlreadyExists { .. } => Self::AlreadyExists,
            Refusal::NotFound { .. } => Self::NotFound,
            Refusal::Invalid { .. } => Self::Invalid,
            Refusal::InvitationSpent { .. } => Self::InvitationSpent,
            Refusal::BadProof { .. } => Self::BadProof,
            Refusal::NotNow { .. } => Self::NotNow,
            Refusal::Conflict { .. } => Self::Conflict,
            Refusal::Excluded { .. } => Self::Excluded,
            Refusal::BadDirective { .. } => Self::BadDirective,
            Refusal::AlgorithmRetired { .. } => Self::AlgorithmRetired,
            Refusal::KeyLapsed { .. } => Self::KeyLapsed,
        }
    }
}

impl From<Refusal> for Problem {
    fn from(refusal: Refusal) -> Self {
        let mut problem = Self::new(ProblemKind::from(&refusal), both(&refusal.phrase()));
        let phrases = refusal.whole();
        if !phrases.is_empty() {
            problem = problem.with(PHRASES, json!(phrases));
        }
        if let Refusal::NotNow { next: Some(next), .. } = &refusal {
            problem = problem.with("notBefore", verbund_model::instant::rfc3339(*next));
        }
        if let Refusal::TooManySessions { first_end, .. } = &refusal {
            let end = UNIX_EPOCH + Duration::from_millis((*first_end).min(LAST_DATE));
            let end = HeaderValue::try_from(HttpDate::from(end).to_string());
            problem = problem.header(RETRY_AFTER, end.unwrap_or(RETRY_SOON));
        }
        problem.content.refusal = Some(refusal);
        problem
    }
}

impl From<SubmitError> for Problem {
    fn from(error: SubmitError) -> Self {
        match error {
            SubmitError::NoLeader => retry_soon(ProblemKind::NoLeader, || t!("problem-no-leader")),
            // The same envelope, sent again, returns the outcome.
            SubmitError::OutcomeUnknown => {
                retry_soon(ProblemKind::OutcomeUnknown, || t!("problem-outcome-unknown"))
                    .with("sendAgain", true)
            }
            SubmitError::LowDisk { free, low_water } => {
                Self::with_detail(ProblemKind::LowDisk, || {
                    t!("problem-low-disk", free = size(free), needed = size(low_water))
                })
                .with("free", free)
                .with("lowWater", low_water)
            }
            SubmitError::LeaderLowDisk { node } => Self::with_detail(ProblemKind::LowDisk, || {
                t!("problem-leader-low-disk", node = node.to_string())
            }),
            SubmitError::OverBudget { organisation, daily_bytes } => {
                Self::with_detail(ProblemKind::OverBudget, || {
                    let (organisation, budget) = (organisation.as_str(), size(daily_bytes));
                    t!("problem-over-budget", organisation = organisation, budget = budget)
                })
                .with("dailyBytes", daily_bytes)
            }
            SubmitError::WritesStopped { alarm } => {
                let detail = alarm.message.clone();
                Self::new(ProblemKind::WritesStopped, detail).with("alarm", json!(alarm))
            }
            SubmitError::Refused(refusal) => refusal.into(),
            SubmitError::Busy => Self::busy(),
            SubmitError::Stopping => Self::stopping(),
        }
    }
}

impl From<ReadError> for Problem {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::NoQuorum => retry_soon(ProblemKind::NoQuorum, || t!("problem-no-quorum")),
            ReadError::DiskFull => {
                Self::with_detail(ProblemKind::LowDisk, || t!("problem-disk-full"))
            }
            ReadError::Starting => retry_soon(ProblemKind::Starting, || t!("problem-starting")),
            ReadError::Clocks { told } => retry_soon(ProblemKind::Starting, || {
                t!("problem-clocks", reason = told.get(lang()))
            }),
            ReadError::Stopping => Self::stopping(),
        }
    }
}

impl From<WatchError> for Problem {
    fn from(error: WatchError) -> Self {
        match error {
            WatchError::Gone { oldest } => {
                Self::with_detail(ProblemKind::Gone, || t!("problem-gone", oldest = oldest))
                    .with("oldest", oldest)
            }
            WatchError::Stopping => Self::stopping(),
        }
    }
}

impl From<WatchInterrupted> for Problem {
    fn from(error: WatchInterrupted) -> Self {
        match error {
            WatchInterrupted::Lagged => {
                Self::with_detail(ProblemKind::Lagged, || t!("problem-lagged"))
            }
            WatchInterrupted::ShareChanged => {
                Self::with_detail(ProblemKind::Gone, || t!("problem-share-changed"))
                    .with(SHARE_CHANGED_FIELD, true)
            }
            WatchInterrupted::Stopping => Self::stopping(),
        }
    }
}

impl From<AuditError> for Problem {
    fn from(error: AuditError) -> Self {
        match error {
            AuditError::NotHeld { oldest, newest } => {
                Self::with_detail(ProblemKind::RangeNotHeld, || {
                    t!("problem-range-not-held", oldest = oldest, newest = newest)
                })
                .with("oldest", oldest)
                .with("newest", newest)
            }
            AuditError::NotVouched { wanted, first: Some(first) } => {
                Self::with_detail(ProblemKind::RangeNotHeld, || {
                    t!("problem-range-not-confirmed", wanted = wanted.to_string(), first = first)
                })
                .with("oldest", first)
            }
            // This passes by itself, so the caller may try again.
            AuditError::NotVouched { wanted, first: None } => {
                retry_soon(ProblemKind::Starting, || {
                    t!("problem-nothing-confirmed", wanted = wanted.to_string())
                })
            }
            AuditError::FewSigned { signed, sites } => retry_soon(ProblemKind::Starting, || {
                t!("problem-few-signed", signed = signed, sites = sites)
            }),
            AuditError::Failed { reason } => Self::with_detail(ProblemKind::Internal, || {
                t!("problem-archive", reason = reason.as_str())
            }),
        }
    }
}

impl From<IssueError> for Problem {
    fn from(error: IssueError) -> Self {
        match error {
            IssueError::Csr { reason } => Self::with_detail(ProblemKind::CsrRefused, || {
                t!("problem-csr", reason = reason.as_str())
            }),
            IssueError::Unavailable { reason } => retry_soon(ProblemKind::CaUnavailable, || {
                t!("problem-ca", reason = reason.get(lang()))
            }),
        }
    }
}

impl Problem {
    #[must_use]
    pub fn busy() -> Self {
        retry_soon(ProblemKind::Busy, || t!("problem-busy"))
    }

    #[must_use]
    pub fn stopping() -> Self {
        retry_soon(ProblemKind::Stopping, || t!("problem-stopping"))
    }

    /// Returns the problem for a read that the federation did not answer in time.
    #[must_use]
    pub fn timeout() -> Self {
        retry_soon(ProblemKind::Timeout, || t!("problem-timeout"))
    }
}

/// Returns a problem that passes by itself, with the time after which the caller should try again.
fn retry_soon(kind: ProblemKind, detail: impl Fn() -> String) -> Problem {
    Problem::with_detail(kind, detail).header(RETRY_AFTER, RETRY_SOON)
}

#[cfg(test)]
mod tests {
    use verbund_model::resource::MaintenanceOf;
    use verbund_model::view::Kind;
    use verbund_model::{Algorithm, FederationId, KeyId, Phrase};
    use verbund_texts::Lang;

    use super::*;
    use crate::problem::ProblemDocument;

    /// Returns one refusal of each variant.
    pub(crate) fn all() -> Vec<Refusal> {
        let text = || "r".to_owned();
        let key = KeyId::default();

        vec![
            Refusal::Malformed { reason: Phrase::Text("r".into()) },
            Refusal::TooLarge { what: Phrase::Text("w".into()), found: 2, limit: 1 },
            Refusal::NotEnabled { what: Phrase::Text("w".into()) },
            Refusal::WrongFederation { found: FederationId::default() },
            Refusal::WrongGeneration { found: 1, current: 2 },
            Refusal::UnknownKey { key },
            Refusal::KeyRevoked { key },
            Refusal::BadSignature { key },
            Refusal::Expired { not_after: 1, now: 2 },
            Refusal::ValidTooLong { not_after: 1, now: 2, limit: 3 },
            Refusal::NoSession { session: 1 },
            Refusal::SessionNotNew { session: 1, last: 2 },
            Refusal::TooManySessions { limit: 1, first_end: 2 },
            Refusal::SequenceTooOld { sequence: 1, oldest: 2 },
            Refusal::SequenceReused { sequence: 1 },
            Refusal::NotAuthorised {
                author: Phrase::Text("a".into()),
                needed: Phrase::Text("n".into()),
            },
            Refusal::Suspended { what: Phrase::Text("w".into()) },
            Refusal::VersionMismatch { what: Phrase::Text("w".into()), expected: 1, found: 2 },
            Refusal::AlreadyExists { what: Phrase::Text("w".into()), version: 1 },
            Refusal::NotFound { what: Phrase::Text("w".into()) },
            Refusal::Invalid { field: "f".into(), reason: Phrase::Text("r".into()) },
            Refusal::InvitationSpent { reason: Phrase::Text(text()) },
            Refusal::BadProof { which: Phrase::Text("w".into()) },
            Refusal::NotNow {
                workload: "w".parse().unwrap(),
                by: MaintenanceOf::Site("s".parse().unwrap()),
                freeze: Some("f".into()),
                next: Some(1),
            },
            Refusal::Conflict { what: Phrase::Text("w".into()) },
            Refusal::Excluded { what: Phrase::Text("w".into()) },
            Refusal::BadDirective { reason: Phrase::Text("r".into()) },
            Refusal::AlgorithmRetired { key, algorithm: Algorithm::P256, profile: 3 },
            Refusal::KeyLapsed { key, since: 1 },
        ]
    }

    #[test]
    fn refusals_become_problems_of_the_same_name() {
        let mut kinds = std::collections::BTreeSet::new();
        for refusal in all() {
            let kind = ProblemKind::from(&refusal);
            assert_eq!(kind.name(), refusal.name());
            kinds.insert(kind);
            let problem = Problem::from(refusal.clone());
            let (de, en) = (problem.document(Lang::De, "i"), problem.document(Lang::En, "i"));
            let said = both(&refusal.phrase());
            assert_eq!((&de.detail, &en.detail), (&said.de, &said.en));
            assert!(!de.detail.is_empty());
            if !matches!(refusal, Refusal::Conflict { .. } | Refusal::Invalid { .. }) {
                assert_ne!(de.detail, en.detail, "{refusal:?}");
            }
            assert_eq!(en.refusal, Some(refusal));
        }
        assert_eq!(kinds.len(), 29);
    }

    #[test]
    fn refusal_phrases_survive_transmission() {
        let what = Phrase::Resource(Kind::Site, "nord".to_owned());
        let sent =
            serde_json::to_vec(&Problem::from(Refusal::NotFound { what }).document(Lang::De, "i"))
                .unwrap();
        let read: ProblemDocument = serde_json::from_slice(&sent).unwrap();
        let Some(Refusal::NotFound { what }) = read.with_phrases().refusal else { panic!() };
        assert!(what.is_of(Kind::Site), "{what:?}");
    }

    #[test]
    fn too_many_sessions_sets_retry_after() {
        let problem =
            Problem::from(Refusal::TooManySessions { limit: 16, first_end: 1_795_363_471_000 });
        let response = problem.render(Lang::En, "i");
        assert_eq!(response.headers()[RETRY_AFTER], "Sun, 22 Nov 2026 16:04:31 GMT");
    }

    #[test]
    fn refusals_match_their_schema() {
        let document: serde_json::Value = serde_json::from_str(crate::openapi()).unwrap();
        let schema =
            json!({"$ref": "#/components/schemas/Refusal", "components": document["components"]});
        let validator = jsonschema::draft202012::new(&schema).unwrap();
        let mut seen = std::collections::BTreeSet::new();
        for refusal in all() {
            let value = json!(refusal);
            assert!(validator.is_valid(&value), "{value}");
            seen.extend(value.as_object().unwrap().keys().cloned());
        }
        let described =
            document["components"]["schemas"]["Refusal"]["properties"].as_object().unwrap().keys();
        assert_eq!(seen, described.cloned().collect());
    }
}
