//! Shared by all routes: the federation, the limits, and the rules for reading.

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use http::{HeaderMap, HeaderName, HeaderValue};
use verbund_identity::Subject;
use verbund_identity::login::LOGIN_NAME_DIGITS;
use verbund_model::resource::{Access, KeyOwner};
use verbund_model::{Hash, KeyId, UserId};
use verbund_texts::t;

use crate::caller::Caller;
use crate::gate::Gate;
use crate::port::{Consistency, Federation, Needs, ReadState, View};
use crate::problem::{Problem, ProblemKind};
use crate::settings::Settings;
use crate::share::{Share, VERBUND_SHARE};

/// The index of the state that an answer shows, or of the log entry that it describes.
pub const VERBUND_INDEX: HeaderName = HeaderName::from_static("verbund-index");
/// The highest resource version among sites and nodes. Clients that store their addresses see from
/// it when these have changed.
pub const VERBUND_DIRECTORY: HeaderName = HeaderName::from_static("verbund-directory");
/// How fresh an answer is: `linearizable` or `stale`.
pub const VERBUND_CONSISTENCY: HeaderName = HeaderName::from_static("verbund-consistency");
/// The maximum age of a stale answer in milliseconds.
pub const VERBUND_AGE_MS: HeaderName = HeaderName::from_static("verbund-age-ms");

/// The maximum age that is shown: the largest number that every JSON reader represents exactly (RFC
/// 8259, 6). It also means that the node never knew its state to be the newest.
const MAX_AGE_MS: u64 = (1 << 53) - 1;

/// The data that all handlers share.
pub struct Service<F> {
    pub federation: Arc<F>,
    pub settings: Settings,
    pub gate: Gate,
    started: u64,
    requests: AtomicU64,
}

impl<F: Federation> Service<F> {
    pub fn new(federation: Arc<F>, settings: Settings) -> Self {
        let started = federation.now();
        Self {
            gate: Gate::new(&settings),
            federation,
            settings,
            started,
            requests: AtomicU64::new(0),
        }
    }

    /// Returns an id for one request, unique on this node.
    pub fn next_instance(&self) -> String {
        format!(
            "urn:verbund:request:{:x}-{:x}",
            self.started,
            self.requests.fetch_add(1, Ordering::Relaxed)
        )
    }

    /// Waits for the federation's answer. `None` if it does not come within `request_timeout`.
    pub async fn in_time<T>(&self, answer: impl Future<Output = T>) -> Option<T> {
        tokio::time::timeout(self.settings.request_timeout, answer).await.ok()
    }

    /// Returns the state as a caller sees it. Fails if the caller may not read.
    pub async fn read_for(
        &self,
        caller: &Caller,
        consistency: Consistency,
    ) -> Result<Reading, Problem> {
        let name = reader_name(caller)?;
        let mut reading = self.read(consistency).await?;

        reading.key = check_reader(name, &*reading.view.state)?;
        reading.view.state = reading.view.state.read_by(&reading.key);
        Ok(reading)
    }

    /// Returns the state as every key sees it, without checking the caller.
    pub async fn read(&self, consistency: Consistency) -> Result<Reading, Problem> {
        let view = self
            .in_time(self.federation.read(consistency))
            .await
            .ok_or_else(Problem::timeout)??;
        Ok(Reading { view, key: KeyId::default(), consistency })
    }
}

/// A state, and how it was read.
pub struct Reading {
    pub view: View,
    /// The reader's key. All zeros if nobody was checked.
    pub key: KeyId,
    consistency: Consistency,
}

impl Reading {
    /// Returns the headers that describe the state behind an answer.
    pub fn headers(&self) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(VERBUND_INDEX, HeaderValue::from(self.view.state.index()));
        headers.insert(VERBUND_DIRECTORY, HeaderValue::from(self.view.state.directory()));
        headers.insert(VERBUND_CONSISTENCY, HeaderValue::from_static(self.consistency.as_str()));
        if self.consistency == Consistency::Stale {
            let age = u64::try_from(self.view.age.as_millis()).unwrap_or(u64::MAX);
            headers.insert(VERBUND_AGE_MS, HeaderValue::from(age.min(MAX_AGE_MS)));
        }
        if let Some(share) = self.share() {
            headers.insert(VERBUND_SHARE, HeaderValue::from_static(share.as_str()));
        }
        headers
    }

    /// Returns the reader's share. `None` in a federation in which every key reads everything.
    pub fn share(&self) -> Option<Share> {
        let state = &self.view.state;
        (state.access() == Access::NeedToKnow).then(|| Share::of(state.reader()))
    }

    /// Fails if the reader does not see what a request needs.
    pub fn check(&self, needed: Needs<'_>) -> Result<(), Problem> {
        let checked = self.view.state.check(needed);
        checked.map_err(|refusal| Problem::from(refusal).headers(&self.headers()))
    }
}

/// Returns the name in a user's certificate. Fails for all other callers, who may not read.
pub fn reader_name(caller: &Caller) -> Result<&UserId, Problem> {
    match caller {
        Caller::Anonymous => Err(unauthenticated(|| t!("problem-no-certificate"))),
        Caller::Other(id) => Err(Problem::with_detail(ProblemKind::NotAuthorised, || {
            t!("problem-not-a-user", id = id.to_string())
        })),
        Caller::User(id) => match &id.subject {
            Subject::User(name) => Ok(name),
            // `Caller::from_certificate` never creates this value, so it may not read.
            _ => reader_name(&Caller::Anonymous),
        },
    }
}

/// Returns the key for which a certificate was issued. Fails if it is no longer registered to a user
/// or coordinator.
pub fn check_reader(name: &UserId, state: &dyn ReadState) -> Result<KeyId, Problem> {
    // The name is a prefix of the key's id, so only the first key at or after it can match.
    let digits = name.as_str();
    let first = (digits.len() == LOGIN_NAME_DIGITS)
        .then(|| format!("{digits:0<64}").parse::<Hash>().ok())
        .flatten();
    let key = first.and_then(|first| {
        let mut all = state.keys_from(&KeyId(first)).into_iter();
        state.key(&all.find(|id| id.to_string().starts_with(digits))?)
    });
    match key {
        Some(key)
            if !key.revoked
                && matches!(key.owner, KeyOwner::User { .. } | KeyOwner::Coordinator) =>
        {
            Ok(key.id)
        }
        _ => Err(unauthenticated(|| t!("problem-certificate-key"))),
    }
}

/// Returns the problem for a caller without a sufficient certificate, with a challenge (RFC 9110,
/// 15.5.2).
fn unauthenticated(detail: impl Fn() -> String) -> Problem {
    Problem::with_detail(ProblemKind::Unauthenticated, detail)
        .with("obtain", "/v1/certificates")
        .header(
            http::header::WWW_AUTHENTICATE,
            HeaderValue::from_static("ClientCertificate realm=\"verbund\""),
        )
}
