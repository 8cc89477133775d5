//! Kinds whose objects cannot be read, because another program's conversion webhook or aggregated
//! API is broken. That only affects workloads that use these kinds.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use verbund_model::resource::ApiKind;

use crate::kinds::KindTable;

/// How long a kind is skipped after a failure, because each attempt may take until the time-out.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// The kinds that have failed, with the time and the reason.
#[derive(Default)]
pub struct Unread(Mutex<BTreeMap<ApiKind, (Instant, String)>>);

impl Unread {
    /// Returns true if Kubernetes itself serves a kind. If reading it fails, the API server has
    /// failed.
    pub fn is_own(kind: &ApiKind) -> bool {
        !kind.group.contains('.')
    }

    /// Returns the reason if a kind is skipped now. After the pause, one caller gets `None` and
    /// tries again, while the others still skip the kind.
    pub fn why(&self, kind: &ApiKind) -> Option<String> {
        let mut failed = self.lock();
        let (when, why) = failed.get_mut(kind)?;
        if when.elapsed() < RETRY_DELAY {
            return Some(why.clone());
        }
        *when = Instant::now();
        None
    }

    /// Records whether a kind could be read.
    pub fn note(&self, kind: &ApiKind, failure: Option<&str>) {
        let mut failed = self.lock();
        match failure {
            Some(why) => drop(failed.insert(kind.clone(), (Instant::now(), why.to_owned()))),
            None => drop(failed.remove(kind)),
        }
    }

    /// Returns a message about all kinds that cannot be read, or an empty text if there are none.
    /// Forgets kinds that no longer exist in the cluster.
    pub fn told(&self, known: &KindTable) -> String {
        let mut failed = self.lock();
        failed.retain(|kind, _| known.contains_key(kind));
        let tell =
            |(kind, (_, why)): (&ApiKind, &(Instant, String))| format!("cannot read {kind}: {why}");
        failed.iter().map(tell).collect::<Vec<_>>().join("; ")
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<ApiKind, (Instant, String)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
