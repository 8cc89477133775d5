//! Measures the cluster, and decides which measurements are worth an entry in the log.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;
use verbund_agent_core::Driver;
use verbund_model::resource::{Amounts, KindNames, Observation};

use crate::reporting::Outbox;
use crate::state::Shared;

const TIMEOUT: Duration = Duration::from_secs(10);
/// The age at which a measurement is repeated although the leader confirms it. The leader stops an
/// hour later.
const QUIET_AGE: Duration = Duration::from_secs(6 * 3600);
/// The first and the longest pause between reports of minor changes.
const PAUSES: (Duration, Duration) = (Duration::from_secs(10), Duration::from_secs(3600));

/// Measures the cluster at an interval. Never returns.
pub(crate) async fn measure<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    let mut reported = Reported { last: None, exact: Instant::now(), pause: PAUSES.0 };
    loop {
        let observation = match tokio::time::timeout(TIMEOUT, driver.measure()).await {
            Ok(Ok(measured)) => {
                shared.set_scopes(measured.scopes);
                Some(reportable(measured.observation))
            }
            Ok(Err(error)) => reported.impaired(&error.to_string()),
            Err(_) => reported.impaired("no answer from its API server in time"),
        };

        let age = if outbox.is_quiet() { QUIET_AGE } else { shared.config.measurement_age };
        if let Some(news) = observation.and_then(|now| reported.news(now, &reserved(&shared), age))
        {
            outbox.observe(Observation { measured: shared.clock.wall(), ..news.clone() });
            reported.last = Some(news);
        }

        let (measure, again) = (shared.config.measure, shared.config.again);
        let wait = match &reported.last {
            // Measure again soon, because nothing can be applied before the first measurement.
            None => again,
            // Measure more often, because no workload is placed here before the cluster is ready
            // again.
            Some(last) if !last.ready => measure.min(4 * again),
            Some(_) => measure,
        };
        tokio::time::sleep(wait).await;
    }
}

/// Leaves out the kinds for which the log would refuse the whole observation.
fn reportable(mut seen: Observation) -> Observation {
    seen.kinds.retain(|kind| KindNames::Any.has(kind));
    seen
}

/// Returns the parts of an observation that an update cannot change.
pub(crate) fn lasting(seen: &Observation) -> impl PartialEq + '_ {
    (seen.kubernetes, &seen.kinds, &seen.storage_classes, &seen.ingress_classes)
}

/// Returns the parts of an observation whose changes never wait. The capacity of storage changes with
/// every written file.
fn urgent(seen: &Observation) -> impl PartialEq + '_ {
    let of_nodes = Amounts { storage_bytes: 0, ..seen.allocatable.clone() };
    (lasting(seen), seen.ready, &seen.impairment, of_nodes)
}

struct Reported {
    last: Option<Observation>,
    /// When a measurement was last reported as it was.
    exact: Instant,
    /// How long minor changes wait after that. It doubles while they keep coming.
    pause: Duration,
}

impl Reported {
    /// Returns the observation to report, if there is one.
    fn news(&mut self, now: Observation, reserved: &Amounts, age: Duration) -> Option<Observation> {
        let passed = self.exact.elapsed();
        let minor = self.last.as_ref().filter(|last| urgent(last) == urgent(&now));

        if let Some(last) = minor.filter(|_| passed < age) {
            if *last == now || passed < self.pause {
                return loss(last, now, reserved);
            }
            let was_calm = passed >= 2 * PAUSES.1;
            self.pause = if was_calm { PAUSES.0 } else { PAUSES.1.min(2 * self.pause) };
        }

        self.exact = Instant::now();
        Some(now)
    }

    /// Returns the last measurement with the current problem, or `None` before the first measurement.
    fn impaired(&self, reason: &str) -> Option<Observation> {
        tracing::warn!(
            reason,
            "cannot measure the cluster; no new workloads are placed here until it succeeds"
        );
        let impairment = reason.chars().take(500).collect();
        self.last.clone().map(|last| Observation { ready: false, impairment, ..last })
    }
}

/// Returns a report if the room for new copies has shrunk by more than a tenth, and by more than a
/// hundredth of the cluster. It leaves out gains of other resources, or two could take turns without
/// end.
fn loss(last: &Observation, now: Observation, reserved: &Amounts) -> Option<Observation> {
    let free = |seen: &Observation| seen.allocatable.minus(&seen.foreign);
    let room = free(last).minus(reserved);
    let lost = room.minus(&free(&now).minus(reserved));

    let (tenth, least) = (divided(&room, 10), divided(&now.allocatable, 100));
    let tolerated = least.plus(&tenth.minus(&least));
    tolerated.lacks(&lost)?;

    let gained = free(&now).minus(&free(last));
    Some(Observation { foreign: now.foreign.plus(&gained), ..now })
}

fn divided(whole: &Amounts, by: u64) -> Amounts {
    Amounts {
        cpu_millis: whole.cpu_millis / by,
        memory_bytes: whole.memory_bytes / by,
        storage_bytes: whole.storage_bytes / by,
        pods: whole.pods / by,
        extended: whole.extended.iter().map(|(name, amount)| (name.clone(), amount / by)).collect(),
    }
}

/// Returns what the copies in this cluster may use.
fn reserved(shared: &Shared) -> Amounts {
    let desired = shared.desired();
    let copies = desired.iter().flat_map(|desired| desired.workloads.values());
    copies.fold(Amounts::default(), |sum, copy| sum.plus(&copy.amounts))
}

#[cfg(test)]
mod tests {
    use verbund_agent_core::ObjectKey;
    use verbund_model::resource::KubernetesVersion;

    use super::*;

    #[test]
    fn only_kinds_that_the_log_accepts_are_reported() {
        let kind = |kind| ObjectKey::new("example.org/v1", kind, None, "").kind;
        let seen = Observation {
            measured: 0,
            kubernetes: KubernetesVersion { major: 1, minor: 35 },
            kinds: ["User", "ldapUser", "ldap_user"].map(kind).into(),
            storage_classes: [].into(),
            ingress_classes: [].into(),
            allocatable: Amounts::default(),
            foreign: Amounts::default(),
            ready: true,
            impairment: String::new(),
        };

        assert_eq!(reportable(seen).kinds, ["User", "ldapUser"].map(kind).into());
    }
}
