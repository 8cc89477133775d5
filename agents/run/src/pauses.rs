//! Pauses between repeated writes of an object. An object is written repeatedly if the cluster
//! rejects it, or if another program keeps changing its fields. Neither may overload the API
//! server.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use verbund_agent_core::{Object, ObjectKey};
use verbund_model::WorkloadName;

/// The pause after the first write. Each further pause is twice as long.
const FIRST_PAUSE: Duration = Duration::from_secs(1);
/// This is rather short, because the cause of a refusal may disappear by itself.
const MAX_AFTER_REFUSAL: Duration = Duration::from_secs(30);
const MAX_AFTER_REPAIR: Duration = Duration::from_secs(600);

/// Whether an object may be written now.
pub(crate) enum MayWrite {
    Yes,
    /// The cluster has just rejected the object, for this reason.
    Refused(String),
    /// The object has just been repaired, and was changed again.
    Later {
        /// True during the first few pauses.
        is_soon: bool,
    },
}

struct Pause {
    digest: String,
    refused: Option<String>,
    long: Duration,
    until: Instant,
}

/// The pauses of all objects that have one.
#[derive(Default)]
pub(crate) struct Pauses(Mutex<BTreeMap<(WorkloadName, ObjectKey), Pause>>);

impl Pauses {
    pub(crate) fn may_write(&self, workload: &WorkloadName, object: &Object) -> MayWrite {
        match self.lock().get(&(workload.clone(), object.key.clone())) {
            Some(pause) if pause.digest == object.digest && Instant::now() < pause.until => {
                match &pause.refused {
                    Some(reason) => MayWrite::Refused(reason.clone()),
                    None => MayWrite::Later { is_soon: pause.long <= 4 * FIRST_PAUSE },
                }
            }
            _ => MayWrite::Yes,
        }
    }

    /// Starts a pause after a repair, and returns its length in seconds. It shows roughly how often
    /// the object was repaired in a row.
    pub(crate) fn repaired(&self, workload: &WorkloadName, object: &Object) -> u64 {
        self.pause(workload, object, None, MAX_AFTER_REPAIR).as_secs()
    }

    pub(crate) fn refused(&self, workload: &WorkloadName, object: &Object, reason: &str) {
        self.pause(workload, object, Some(reason.to_owned()), MAX_AFTER_REFUSAL);
    }

    /// Ends the pauses of an object that was written as wanted.
    pub(crate) fn done(&self, workload: &WorkloadName, object: &Object) {
        self.lock().remove(&(workload.clone(), object.key.clone()));
    }

    /// Forgets the objects of a workload that has been removed.
    pub(crate) fn forget(&self, workload: &WorkloadName) {
        self.lock().retain(|(other, _), _| other != workload);
    }

    /// Forgets workloads that are neither wanted nor present.
    pub(crate) fn keep(&self, names: &BTreeSet<WorkloadName>) {
        self.lock().retain(|(name, _), _| names.contains(name));
    }

    fn pause(
        &self,
        workload: &WorkloadName,
        object: &Object,
        refused: Option<String>,
        most: Duration,
    ) -> Duration {
        let (mut all, now) = (self.lock(), Instant::now());
        let key = (workload.clone(), object.key.clone());
        // After ten pauses without a write, pauses are short again.
        let before = all
            .get(&key)
            .filter(|pause| pause.digest == object.digest && now < pause.until + 10 * pause.long);
        let long = before.map_or(FIRST_PAUSE, |pause| (pause.long * 2).min(most));
        all.insert(key, Pause { digest: object.digest.clone(), refused, long, until: now + long });
        long
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<(WorkloadName, ObjectKey), Pause>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
