//! Samples the databases of workloads, and reports their state to the federation.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_agent_core::postgres::{
    DatabaseReading, Sample, Seen, Tracker, is_hopeless, needs_frequent_samples, waits_for_operator,
};
use verbund_agent_core::{DesiredCopy, DesiredDatabase, DesiredRole, Driver, LogQuery};
use verbund_lease::Tick;
use verbund_model::WorkloadName;
use verbund_model::resource::{Address, DatabaseReport};
use verbund_tls::Repeats;

use crate::reporting::Outbox;
use crate::state::Shared;

/// Interval between samples, in milliseconds.
const INTERVAL: Tick = 2_000;
/// Interval while a workload waits for its database.
const SHORT_INTERVAL: Duration = Duration::from_millis(250);
/// How long after a change of the copy or its replication the short interval is used, in milliseconds.
const HURRY: Tick = 60_000;
/// Interval at which the operator is made to check a database whose role changes, in milliseconds.
const NUDGE_INTERVAL: Tick = 500;
const MAX_PARALLEL: usize = 16;
/// Number of log lines to search for the reason why a replica receives nothing.
const LOG_LINES: u32 = 30;

/// The sampling of one database.
#[derive(Default)]
struct Watched {
    /// The copy at the last sample.
    copy: Option<Arc<DesiredCopy>>,
    changed: Tick,
    sampled: Tick,
    is_running: bool,
    tracker: Tracker,
}

/// Samples each database at an interval. Never returns.
pub(crate) async fn sample<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    let mut all: BTreeMap<WorkloadName, Watched> = BTreeMap::new();
    let (mut running, mut ticks) = (FuturesUnordered::new(), tokio::time::interval(SHORT_INTERVAL));
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let (driver, repeats) = (&*driver, Repeats::default());
    loop {
        tokio::select! {
            _ = ticks.tick() => {
                let room = MAX_PARALLEL.saturating_sub(running.len());
                for copy in due(&shared, &mut all, room) {
                    let mark = shared.clock.tick() / NUDGE_INTERVAL;
                    running.push(async move { (tokio::join!(look(driver, &copy), nudge(driver, &copy, mark)).0, copy) });
                }
            }
            Some((looked, copy)) = running.next() => {
                let Some(watched) = all.get_mut(&copy.workload) else { continue };
                watched.is_running = false;
                let (seen, address) = looked.unwrap_or_else(|error| (Seen { trouble: Some(error), ..Seen::default() }, None));
                if let Some(error) = &seen.trouble
                    && watched.sampled > watched.changed + HURRY
                    && let Some(unlogged) = repeats.due(error, std::time::Instant::now())
                {
                    tracing::warn!(workload = %copy.workload, error, unlogged,
                        "cannot read the state of a database; the federation does not learn whether its standby follows");
                }
                for report in reports(&shared, &copy, &seen, address, &mut watched.tracker) {
                    outbox.database(&copy.workload, report);
                }
                shared.see_database(&copy, seen);
            }
        }
    }
}

/// Returns at most `room` copies whose databases must be sampled now, those that have waited longest first.
fn due(shared: &Shared, all: &mut BTreeMap<WorkloadName, Watched>, room: usize) -> Vec<Arc<DesiredCopy>> {
    let (Some(desired), now) = (shared.desired(), shared.clock.tick()) else { return Vec::new() };
    all.retain(|name, watched| {
        watched.is_running || desired.workloads.get(name).is_some_and(|copy| copy.database.is_some())
    });
    let mut due = Vec::new();
    for copy in desired.workloads.values().filter(|copy| copy.database.is_some()) {
        let watched = all.entry(copy.workload.clone()).or_default();
        if !watched.copy.as_ref().is_some_and(|before| Arc::ptr_eq(before, copy)) {
            (watched.copy, watched.changed) = (Some(copy.clone()), now);
        }
        let hurries = now < watched.changed + HURRY && needs_frequent_samples(copy, &shared.seen_database(copy));
        if !watched.is_running && (hurries || watched.sampled <= watched.changed || now >= watched.sampled + INTERVAL) {
            due.push((watched.sampled, copy));
        }
    }
    due.sort_by_key(|(sampled, _)| *sampled);
    let start = |(_, copy): (Tick, &Arc<DesiredCopy>)| {
        let watched = all.entry(copy.workload.clone()).or_default();
        (watched.is_running, watched.sampled) = (true, now);
        copy.clone()
    };
    due.into_iter().take(room).map(start).collect()
}

/// Reads the state of a database, and the address at which other sites reach it.
async fn look<D: Driver>(driver: &D, copy: &DesiredCopy) -> Result<(Seen, Option<Address>), String> {
    // No decision about a copy that stops depends on a sample.
    let wanted = copy.database.as_ref().filter(|_| copy.role != DesiredRole::Stopping);
    let Some(DesiredDatabase { data, .. }) = wanted else { return Ok(Default::default()) };
    let (workload, failed) = (&copy.workload, |error: D::Error| error.to_string());
    let reading = driver.database(workload, data).await.map_err(failed)?;
    let mut seen = Seen::default();
    match &reading.metrics {
        Some(Ok(metrics)) => {
            seen.sample = Sample::parse(metrics);
            seen.trouble = seen.sample.is_none().then(|| "PostgreSQL does not answer".to_owned());
        }
        Some(Err(error)) => seen.trouble = Some(error.clone()),
        None if copy.role == DesiredRole::Standby => {
            let claims = driver.volume_claims(workload).await.map_err(failed)?;
            let own = claims.iter().filter(|claim| claim["metadata"]["labels"]["cnpg.io/cluster"] == *data.postgres);
            seen.claims = Some(own.count());
        }
        None => {}
    }
    if copy.role == DesiredRole::Standby && seen.sample.is_some_and(|sample| !sample.writable && !sample.receiving) {
        seen.hopeless = cannot_catch_up(driver, workload, &reading).await;
    }
    Ok((seen, reading.address()))
}

/// Makes the operator check a database whose role changes. It would check some steps again only after 10 s.
async fn nudge<D: Driver>(driver: &D, copy: &DesiredCopy, mark: u64) {
    if let Some(wanted) = copy.database.as_ref().filter(|_| waits_for_operator(copy))
        && let Err(error) = driver.nudge(&copy.workload, &wanted.data, mark).await
    {
        tracing::debug!(workload = %copy.workload, %error, "cannot nudge the operator; the database may change its role later");
    }
}

async fn cannot_catch_up<D: Driver>(driver: &D, workload: &WorkloadName, reading: &DatabaseReading) -> bool {
    let pod = reading.pod.as_ref().and_then(|pod| pod["metadata"]["name"].as_str()).map(str::to_owned);
    let (workload, container) = (workload.clone(), Some("postgres".to_owned()));
    let query = LogQuery { workload, pod, container, tail: LOG_LINES, since: None, previous: false };
    driver.logs(&query).await.is_ok_and(|lines| lines.iter().any(|line| is_hopeless(&line.text)))
}

/// Returns the observations that the log lacks.
fn reports(
    shared: &Shared,
    copy: &DesiredCopy,
    seen: &Seen,
    address: Option<Address>,
    tracker: &mut Tracker,
) -> Vec<DatabaseReport> {
    let Some(wanted) = &copy.database else { return Vec::new() };
    let (log, mut reports) = (wanted.replication.as_ref(), Vec::new());
    let sample = seen.sample.filter(|_| copy.role == DesiredRole::Active);
    if sample.is_some_and(|sample| sample.writable) && log.is_none_or(|log| !log.serving) {
        reports.push(DatabaseReport::Serving { epoch: copy.epoch });
    }
    let Some(log) = log else { return reports };
    let address = address.filter(|address| log.address(&shared.config.cluster) != Some(address));
    reports.extend(address.map(|address| DatabaseReport::Reachable { address }));
    let state = tracker.see(log, wanted.synchronous, sample, shared.clock.tick());
    reports.extend(state.map(|state| DatabaseReport::Standby { round: log.round, state }));
    reports
}
