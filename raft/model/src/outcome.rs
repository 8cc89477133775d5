//! The outcome of an entry: accepted, or refused with a reason. It is the same on every replica,
//! and part of the audit log.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{FederationId, Hash, KeyId, NodeId, WorkloadName};
use crate::key::Algorithm;
use crate::phrase::{self, Phrase, Whole};
use crate::resource::{MaintenanceOf, Millis};

/// The outcome of one log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// The command was accepted.
    Accepted(Accepted),
    /// The command was refused. Nothing changed, except that the session of an authenticated author
    /// remembers the refusal.
    Refused(Refusal),
}

/// The result of an accepted command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Accepted {
    /// A resource was created, changed or deleted.
    Changed {
        /// Log index of the change, which is also the new version of the resource.
        version: u64,
    },
    /// The state already was as requested, so nothing changed.
    Unchanged {
        /// Present version of the resource.
        version: u64,
    },
    /// A session was opened.
    SessionOpened {
        /// End of the session, in milliseconds since 1970.
        until: Millis,
    },
    /// The approval was counted, but more approvals are needed.
    Waiting {
        /// Hash of the request, proposal or appointment that needs the approvals.
        subject: Hash,
        /// Number of approvals so far.
        have: u32,
        /// Number of approvals needed.
        need: u32,
    },
    /// A node was admitted.
    Admitted {
        /// Id of the new node.
        node: NodeId,
    },
    /// A coordinator has shown that its key is in use.
    Proven {
        /// New end of the key's validity, in milliseconds since 1970.
        until: Millis,
    },
}

/// A reason why a command was refused.
// Records contain the numbers of the variants, so new variants go to the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Refusal {
    /// The payload does not follow its schema.
    Malformed {
        /// The error and its position.
        reason: Phrase,
    },
    /// A part of the request is larger than allowed.
    TooLarge {
        /// The part that is too large.
        what: Phrase,
        /// Size or number that was found.
        found: u64,
        /// Maximum size or number.
        limit: u64,
    },
    /// The request uses a reserved feature that is not enabled.
    NotEnabled {
        /// The reserved feature.
        what: Phrase,
    },
    /// The request is for another federation.
    WrongFederation {
        /// Id of the federation that the request names.
        found: FederationId,
    },
    /// The request is for another generation of the federation.
    WrongGeneration {
        /// Generation that the request names.
        found: u32,
        /// Present generation.
        current: u32,
    },
    /// The key is not registered.
    UnknownKey {
        /// Id of the key.
        key: KeyId,
    },
    /// The key was revoked.
    KeyRevoked {
        /// Id of the key.
        key: KeyId,
    },
    /// The signature does not match the key and the signed bytes.
    BadSignature {
        /// Id of the key.
        key: KeyId,
    },
    /// The request has expired.
    Expired {
        /// End of the request's validity, in milliseconds since 1970.
        not_after: Millis,
        /// The log's time, in milliseconds since 1970.
        now: Millis,
    },
    /// The request would be valid for too long.
    ValidTooLong {
        /// End of the request's validity, in milliseconds since 1970.
        not_after: Millis,
        /// The log's time, in milliseconds since 1970.
        now: Millis,
        /// Longest allowed validity, in milliseconds.
        limit: Millis,
    },
    /// The session is not open.
    NoSession {
        /// Number of the session.
        session: u64,
    },
    /// The number of a new session must be higher than that of the last one.
    SessionNotNew {
        /// Requested number.
        session: u64,
        /// Number of the last session.
        last: u64,
    },
    /// The key has too many open sessions.
    TooManySessions {
        /// Maximum number of open sessions.
        limit: u32,
        /// Time at which the first of them ends, in milliseconds since 1970.
        first_end: Millis,
    },
    /// The sequence number is too old for the session to remember whether it was used.
    SequenceTooOld {
        /// Sequence number of the statement.
        sequence: u64,
        /// Oldest sequence number that is still accepted.
        oldest: u64,
    },
    /// The sequence number was already used for another statement.
    SequenceReused {
        /// Sequence number of the statement.
        sequence: u64,
    },
    /// The author may not do this.
    NotAuthorised {
        /// The author of the request.
        author: Phrase,
        /// The author that the request needs.
        needed: Phrase,
    },
    /// An organisation or site is suspended.
    Suspended {
        /// The suspended organisation or site.
        what: Phrase,
    },
    /// The resource has another version than the author expected.
    VersionMismatch {
        /// The resource.
        what: Phrase,
        /// Expected version.
        expected: u64,
        /// Present version. 0 if the resource does not exist.
        found: u64,
    },
    /// The resource already exists.
    AlreadyExists {
        /// The resource.
        what: Phrase,
        /// Present version of the resource.
        version: u64,
    },
    /// The resource does not exist.
    NotFound {
        /// The resource.
        what: Phrase,
    },
    /// The value of a field is not allowed.
    Invalid {
        /// Path of the field.
        field: String,
        /// The value that was found, and the values that are allowed.
        reason: Phrase,
    },
    /// The invitation can no longer be used.
    InvitationSpent {
        /// Reason, such as a revocation or an earlier use.
        reason: Phrase,
    },
    /// A signature that proves the possession of a key is invalid.
    BadProof {
        /// The key to which the signature should belong.
        which: Phrase,
    },
    /// The change would break a rule of the federation's state.
    Conflict {
        /// The rule, and what to do.
        what: Phrase,
    },
    /// A planned move is not allowed now, because no maintenance window is open or there is a
    /// freeze.
    NotNow {
        /// Name of the workload that would move.
        workload: WorkloadName,
        /// Owner of the windows or the freeze.
        by: MaintenanceOf,
        /// Reason of the freeze. `null` if there is no freeze, but no window is open.
        freeze: Option<String>,
        /// Next time at which the move is allowed, in milliseconds since 1970, if nothing changes
        /// before. `null` if the windows never overlap.
        next: Option<Millis>,
    },
    /// A directive has excluded the named member or key.
    Excluded {
        /// The excluded member or key.
        what: Phrase,
    },
    /// The directive is invalid and cannot be recorded.
    BadDirective {
        /// Reason why it is invalid.
        reason: Phrase,
    },
    /// The crypto profile no longer allows the algorithm of the author's key.
    AlgorithmRetired {
        /// Id of the key.
        key: KeyId,
        /// Algorithm of the key.
        algorithm: Algorithm,
        /// Version of the present crypto profile.
        profile: u64,
    },
    /// The coordinator's key has lapsed because it was not used for too long.
    KeyLapsed {
        /// Id of the key.
        key: KeyId,
        /// Time at which the key lapsed, in milliseconds since 1970.
        since: Millis,
    },
}

impl Outcome {
    /// Returns the outcome without words. Outcomes that are compared or kept permanently must not
    /// depend on a release's wording.
    #[must_use]
    pub fn without_words(&self) -> Self {
        match self {
            Self::Accepted(accepted) => Self::Accepted(accepted.clone()),
            Self::Refused(refusal) => Self::Refused(refusal.without_words()),
        }
    }
}

impl Refusal {
    /// Returns the refusal as one sentence.
    #[must_use]
    pub fn phrase(&self) -> Phrase {
        if self.lacks_words() {
            return phrase::refused_before();
        }

        match self {
            Self::Malformed { reason } => phrase::malformed(reason),
            Self::TooLarge { what, found, limit } => phrase::too_large(what, found, limit),
            Self::NotEnabled { what } => phrase::not_enabled(what),
            Self::WrongFederation { found } => phrase::wrong_federation(found),
            Self::WrongGeneration { found, current } => phrase::wrong_generation(found, current),
            Self::UnknownKey { key } => phrase::unknown_key(key),
            Self::KeyRevoked { key } => phrase::key_revoked(key),
            Self::BadSignature { key } => phrase::bad_signature(key),
            Self::Expired { not_after, now } => {
                phrase::expired(Phrase::Time(*not_after), Phrase::Time(*now))
            }
            Self::ValidTooLong { not_after, now, .. } => {
                phrase::valid_too_long(Phrase::Time(*not_after), Phrase::Time(*now))
            }
            Self::NoSession { session } => phrase::no_session(session),
            Self::SessionNotNew { session, last } => phrase::session_not_new(session, last),
            Self::TooManySessions { limit, first_end } => {
                phrase::too_many_sessions(limit, Phrase::Time(*first_end))
            }
            Self::SequenceTooOld { sequence, oldest } => phrase::sequence_too_old(sequence, oldest),
            Self::SequenceReused { sequence } => phrase::sequence_reused(sequence),
            Self::NotAuthorised { author, needed } => phrase::not_authorised(author, needed),
            Self::Suspended { what } => phrase::suspended(what),
            Self::VersionMismatch { what, expected, found } => {
                phrase::version_mismatch(what, found, expected)
            }
            Self::AlreadyExists { what, version } => phrase::already_exists(what, version),
            Self::NotFound { what } => phrase::not_found(what),
            Self::Invalid { field, reason } => phrase::invalid(field, reason),
            Self::InvitationSpent { reason } => phrase::invitation_spent(reason),
            Self::BadProof { which } => phrase::bad_proof(which),
            Self::Conflict { what } => what.clone(),
            Self::NotNow { workload, by, freeze, next } => {
                let why = match freeze {
                    Some(reason) => phrase::freeze_of(by, reason),
                    None => phrase::no_window_of(by),
                };
                match next {
                    // In local time like the windows, and not in the reader's time zone.
                    Some(next) => phrase::not_before(workload, why, crate::local::text(*next)),
                    None => phrase::not_now(workload, why),
                }
            }
            Self::Excluded { what } => phrase::excluded(what),
            Self::BadDirective { reason } => phrase::bad_directive(reason),
            Self::AlgorithmRetired { key, algorithm, profile } => {
                phrase::algorithm_retired(key, algorithm.as_str(), profile)
            }
            Self::KeyLapsed { key, since } => phrase::key_lapsed(key, Phrase::Time(*since)),
        }
    }

    /// Returns the phrases in its fields, in the order of the fields. Records and programs have
    /// only their words.
    pub fn phrases(&mut self) -> Vec<&mut Phrase> {
        match self {
            Self::Malformed { reason }
            | Self::Invalid { reason, .. }
            | Self::InvitationSpent { reason }
            | Self::BadDirective { reason } => vec![reason],
            Self::TooLarge { what, .. }
            | Self::NotEnabled { what }
            | Self::Suspended { what }
            | Self::VersionMismatch { what, .. }
            | Self::AlreadyExists { what, .. }
            | Self::NotFound { what }
            | Self::Conflict { what }
            | Self::Excluded { what } => vec![what],
            Self::NotAuthorised { author, needed } => vec![author, needed],
            Self::BadProof { which } => vec![which],
            Self::WrongFederation { .. }
            | Self::WrongGeneration { .. }
            | Self::UnknownKey { .. }
            | Self::KeyRevoked { .. }
            | Self::BadSignature { .. }
            | Self::Expired { .. }
            | Self::ValidTooLong { .. }
            | Self::NoSession { .. }
            | Self::SessionNotNew { .. }
            | Self::TooManySessions { .. }
            | Self::SequenceTooOld { .. }
            | Self::SequenceReused { .. }
            | Self::NotNow { .. }
            | Self::AlgorithmRetired { .. }
            | Self::KeyLapsed { .. } => Vec::new(),
        }
    }

    /// Returns the phrases with their structure, so that the receiver can use its own words
    /// ([`Self::with_phrases`]).
    #[must_use]
    pub fn whole(&self) -> Vec<Whole> {
        self.clone().phrases().into_iter().map(|phrase| Whole(phrase.clone())).collect()
    }

    /// Restores the structure of the phrases from [`Self::whole`]. Ignores a phrase whose words
    /// differ.
    #[must_use]
    pub fn with_phrases(mut self, said: Vec<Whole>) -> Self {
        for (words, Whole(said)) in self.phrases().into_iter().zip(said) {
            if *words == said {
                *words = said;
            }
        }
        self
    }

    /// Returns the refusal without words. Its kind and numbers still identify the broken rule.
    #[must_use]
    pub fn without_words(&self) -> Self {
        let mut refusal = self.clone();
        for phrase in refusal.phrases() {
            *phrase = Phrase::Text(String::new());
        }
        if let Self::Invalid { field, .. } = &mut refusal {
            field.clear();
        }
        refusal
    }

    /// Returns true if the words were removed ([`Self::without_words`]). Only the first answer to a
    /// statement has them.
    #[must_use]
    pub fn lacks_words(&self) -> bool {
        self.clone().phrases().into_iter().any(|phrase| phrase.is_empty())
    }

    /// Returns the stable name for problem types, metrics and tests.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Malformed { .. } => "malformed",
            Self::TooLarge { .. } => "too-large",
            Self::NotEnabled { .. } => "not-enabled",
            Self::WrongFederation { .. } => "wrong-federation",
            Self::WrongGeneration { .. } => "wrong-generation",
            Self::UnknownKey { .. } => "unknown-key",
            Self::KeyRevoked { .. } => "key-revoked",
            Self::BadSignature { .. } => "bad-signature",
            Self::Expired { .. } => "expired",
            Self::ValidTooLong { .. } => "valid-too-long",
            Self::NoSession { .. } => "no-session",
            Self::SessionNotNew { .. } => "session-not-new",
            Self::TooManySessions { .. } => "too-many-sessions",
            Self::SequenceTooOld { .. } => "sequence-too-old",
            Self::SequenceReused { .. } => "sequence-reused",
            Self::NotAuthorised { .. } => "not-authorised",
            Self::Suspended { .. } => "suspended",
            Self::Excluded { .. } => "excluded",
            Self::BadDirective { .. } => "bad-directive",
            Self::VersionMismatch { .. } => "version-mismatch",
            Self::AlreadyExists { .. } => "already-exists",
            Self::NotFound { .. } => "not-found",
            Self::Invalid { .. } => "invalid",
            Self::InvitationSpent { .. } => "invitation-spent",
            Self::BadProof { .. } => "bad-proof",
            Self::Conflict { .. } => "conflict",
            Self::NotNow { .. } => "not-now",
            Self::AlgorithmRetired { .. } => "algorithm-retired",
            Self::KeyLapsed { .. } => "key-lapsed",
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.phrase())
    }
}

impl std::error::Error for Refusal {}

/// Serialises a refusal as JSON together with the structure of its phrases. Daemons send it to each
/// other, because each uses its own words. Earlier releases read only the words.
pub mod with_phrases {
    use serde::de::Error as _;
    use serde::ser::Error as _;
    use serde::{Deserialize as _, Deserializer, Serialize as _, Serializer};
    use serde_json::{Map, Value, from_value, to_value};

    use super::Refusal;

    const PHRASES: &str = "phrases";

    /// Returns the fields of the refusal's variant.
    fn fields(refusal: &mut Value) -> Option<&mut Map<String, Value>> {
        refusal.as_object_mut()?.values_mut().next()?.as_object_mut()
    }

    /// Adds the phrases to the fields.
    pub fn serialize<S: Serializer>(refusal: &Refusal, serializer: S) -> Result<S::Ok, S::Error> {
        let mut value = to_value(refusal).map_err(S::Error::custom)?;
        if let Some(fields) = fields(&mut value) {
            fields.insert(PHRASES.to_owned(), to_value(refusal.whole()).map_err(S::Error::custom)?);
        }
        value.serialize(serializer)
    }

    /// Restores the phrases that are present and known.
    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Refusal, D::Error> {
        let mut value = Value::deserialize(deserializer)?;
        let phrases = fields(&mut value).and_then(|fields| fields.remove(PHRASES));
        let refusal: Refusal = from_value(value).map_err(D::Error::custom)?;
        Ok(refusal
            .with_phrases(phrases.and_then(|phrases| from_value(phrases).ok()).unwrap_or_default()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Kind;

    #[derive(Serialize, Deserialize)]
    struct WithPhrases(#[serde(with = "with_phrases")] Refusal);

    fn missing() -> Refusal {
        Refusal::NotFound { what: Phrase::Resource(Kind::Site, "nord".to_owned()) }
    }

    #[test]
    fn phrases_keep_their_structure_between_daemons() {
        let json = serde_json::to_string(&WithPhrases(missing())).unwrap();
        let WithPhrases(Refusal::NotFound { what }) = serde_json::from_str(&json).unwrap() else {
            panic!("{json}")
        };
        assert!(what.is_of(Kind::Site));
        let old: Refusal = serde_json::from_str(&json).unwrap();
        assert_eq!(old, missing(), "a daemon that knows only texts must read the refusal");
        let words = serde_json::to_string(&missing()).unwrap();
        assert_eq!(words, r#"{"notFound":{"what":"site nord"}}"#);
        assert_eq!(serde_json::from_str::<WithPhrases>(&words).unwrap().0, missing());
    }

    #[test]
    fn phrases_that_differ_from_the_words_are_ignored() {
        let said = vec![Whole(Phrase::Resource(Kind::Site, "west".to_owned()))];
        let Refusal::NotFound { what } = missing().with_phrases(said) else { panic!() };
        assert_eq!(what.to_string(), "site nord");
    }

    #[test]
    fn refusal_without_text_names_an_earlier_refusal() {
        let bare = missing().without_words();
        assert!(bare.lacks_words() && !missing().lacks_words());
        assert!(bare.to_string().contains("refused before"), "{bare}");
    }
}
