//! Limits for concurrent work: all requests, certificates being issued, and the streams of each
//! caller.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use http::HeaderValue;
use http::header::RETRY_AFTER;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use verbund_texts::t;

use crate::caller::Caller;
use crate::problem::{Problem, ProblemKind};
use crate::settings::Settings;

#[derive(Debug)]
pub struct Gate {
    requests: Arc<Semaphore>,
    logins: Arc<Semaphore>,
    streams: Arc<Mutex<HashMap<Caller, usize>>>,
    max_streams: usize,
    max_guest_streams: usize,
}

/// A permit for one stream of a caller. Dropping it releases the permit.
#[derive(Debug)]
pub struct StreamPlace {
    caller: Caller,
    streams: Arc<Mutex<HashMap<Caller, usize>>>,
}

impl Gate {
    #[must_use]
    pub fn new(settings: &Settings) -> Self {
        let semaphore = |n: usize| Arc::new(Semaphore::new(n.min(Semaphore::MAX_PERMITS)));
        Self {
            requests: semaphore(settings.max_requests),
            logins: semaphore(settings.max_logins),
            streams: Arc::default(),
            max_streams: settings.max_streams,
            max_guest_streams: settings.max_guest_streams,
        }
    }

    /// Acquires a permit for a request. Fails if the limit is reached.
    pub fn request(&self) -> Result<OwnedSemaphorePermit, Problem> {
        Arc::clone(&self.requests).try_acquire_owned().map_err(|_| Problem::busy())
    }

    /// Acquires a permit for costly signatures, such as issuing a certificate. Fails if the limit
    /// is reached.
    pub fn login(&self) -> Result<OwnedSemaphorePermit, Problem> {
        Arc::clone(&self.logins).try_acquire_owned().map_err(|_| Problem::busy())
    }

    /// Acquires a permit for a stream of this caller. All callers that are not users share one
    /// limit.
    pub fn stream(&self, caller: &Caller) -> Result<StreamPlace, Problem> {
        let (caller, limit) = match caller {
            Caller::User(_) => (caller.clone(), self.max_streams),
            Caller::Anonymous | Caller::Other(_) => (Caller::Anonymous, self.max_guest_streams),
        };
        let mut streams = lock(&self.streams);
        let open = streams.entry(caller.clone()).or_default();
        if *open >= limit {
            let detail = || t!("problem-too-many-streams", limit = limit);
            return Err(Problem::with_detail(ProblemKind::TooManyStreams, detail)
                .with("limit", limit)
                .header(RETRY_AFTER, HeaderValue::from_static("1")));
        }
        *open += 1;
        Ok(StreamPlace { caller, streams: Arc::clone(&self.streams) })
    }
}

impl Drop for StreamPlace {
    fn drop(&mut self) {
        let mut streams = lock(&self.streams);
        if let Some(open) = streams.get_mut(&self.caller) {
            *open -= 1;
            if *open == 0 {
                streams.remove(&self.caller);
            }
        }
    }
}

/// Locks the counts. They are consistent after every statement, so a panic elsewhere does not
/// matter.
fn lock(streams: &Mutex<HashMap<Caller, usize>>) -> MutexGuard<'_, HashMap<Caller, usize>> {
    streams.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_are_limited_per_user() {
        let gate =
            Gate::new(&Settings { max_streams: 2, max_guest_streams: 1, ..Settings::default() });
        let user = |n: &str| Caller::User(format!("spiffe://nord.dvc/user/{n}").parse().unwrap());
        let node = Caller::Other("spiffe://nord.dvc/node/0.1".parse().unwrap());
        let first = gate.stream(&user("a")).unwrap();
        let _second = gate.stream(&user("a")).unwrap();
        assert_eq!(gate.stream(&user("a")).unwrap_err().kind(), ProblemKind::TooManyStreams);
        let _other = gate.stream(&user("b")).unwrap();
        drop(first);
        let _third = gate.stream(&user("a")).unwrap();
        let guest = gate.stream(&Caller::Anonymous).unwrap();
        assert!(gate.stream(&node).is_err());
        drop(guest);
        drop(gate.stream(&node).unwrap());
        assert_eq!(lock(&gate.streams).len(), 2);
    }
}
