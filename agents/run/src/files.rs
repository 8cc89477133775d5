//! Reads the status of the pods that copy volumes, and reports it to the federation.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_agent_core::files::protocol::{CONTAINER, Line, Status};
use verbund_agent_core::files::{self, Observer};
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver};
use verbund_lease::Tick;
use verbund_model::WorkloadName;
use verbund_model::resource::DataReport;

use crate::reporting::Outbox;
use crate::state::Shared;

/// Interval between looks at a standby and at a source, in milliseconds.
const INTERVALS: (Tick, Tick) = (2_000, 10_000);
/// Interval while a workload waits for the standby's answer.
const SHORT_INTERVAL: Duration = Duration::from_millis(100);
const TIMEOUT: Duration = Duration::from_secs(5);
const MAX_PARALLEL: usize = 16;

#[derive(Default)]
struct Watched {
    /// The time of the last look, and the round that the agent had read before it.
    looked: Option<(Tick, u64)>,
    is_running: bool,
    observer: Observer,
}

/// Looks at the volumes of each workload at an interval. Never returns.
pub(crate) async fn watch<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    let mut all: BTreeMap<WorkloadName, Watched> = BTreeMap::new();
    let (mut running, mut ticks) = (FuturesUnordered::new(), tokio::time::interval(SHORT_INTERVAL));
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let driver = &*driver;

    loop {
        if all.is_empty() && running.is_empty() {
            shared.wait_for_copy(|copy| files::log(copy).is_some()).await;
        }

        tokio::select! {
            _ = ticks.tick() => {
                for copy in due(&shared, &mut all, MAX_PARALLEL.saturating_sub(running.len())) {
                    running.push(async move { (tokio::time::timeout(TIMEOUT, look(driver, &copy)).await, copy) });
                }
            }
            Some((statuses, copy)) = running.next() => {
                let Some(watched) = all.get_mut(&copy.workload) else { continue };
                watched.is_running = false;

                let statuses = statuses.ok().and_then(Result::ok).unwrap_or_default();
                let (here, now) = (&shared.config.cluster, shared.clock.wall());
                if let Some(report) = watched.observer.see(&copy, here, &statuses, now) {
                    outbox.data(&copy.workload, DataReport::Files(report));
                }
            }
        }
    }
}

/// Returns at most `room` copies to look at now, those that have waited longest first.
fn due(
    shared: &Shared,
    all: &mut BTreeMap<WorkloadName, Watched>,
    room: usize,
) -> Vec<Arc<DesiredCopy>> {
    let (Some(desired), now) = (shared.desired(), shared.clock.tick()) else { return Vec::new() };
    all.retain(|name, watched| watched.is_running || desired.workloads.contains_key(name));

    let mut due = Vec::new();
    for copy in desired.workloads.values() {
        let Some(log) = files::log(copy) else { continue };
        let watched = all.entry(copy.workload.clone()).or_default();
        let is_awaited = log.handover.is_some_and(|handover| {
            handover.is_done.is_none() && shared.clock.wall() < handover.ends
        });
        let interval = match copy.role {
            DesiredRole::Standby if is_awaited => 0,
            DesiredRole::Standby => INTERVALS.0,
            _ => INTERVALS.1,
        };

        let is_due = |(time, round)| now >= time + interval || round != log.round;
        if !watched.is_running && watched.looked.is_none_or(is_due) {
            due.push((watched.looked, log.round, copy));
        }
    }

    due.sort_by_key(|(looked, ..)| *looked);
    let start = |(_, round, copy): (_, u64, &Arc<DesiredCopy>)| {
        let watched = all.entry(copy.workload.clone()).or_default();
        (watched.is_running, watched.looked) = (true, Some((now, round)));
        copy.clone()
    };
    due.into_iter().take(room).map(start).collect()
}

/// Returns the last status of each volume. During a handover, it leaves out claims that are being
/// deleted, because they vanish as soon as their receiver stops.
async fn look<D: Driver>(driver: &D, copy: &DesiredCopy) -> Result<Vec<Status>, D::Error> {
    let lines = driver.last_lines(&copy.workload, CONTAINER).await?;

    let status = |text: &str| match serde_json::from_str(text) {
        Ok(Line::Status(status)) => Some(status),
        _ => None,
    };
    let mut statuses: Vec<Status> = lines.iter().filter_map(|line| status(&line.text)).collect();

    if files::log(copy).is_some_and(|log| log.handover.is_some()) {
        let mut claims = driver.volume_claims(&copy.workload).await?;
        claims.retain(|claim| claim["metadata"]["deletionTimestamp"].is_null());
        statuses.retain(|one| claims.iter().any(|claim| claim["metadata"]["name"] == *one.claim));
    }
    Ok(statuses)
}
