//! Samples the databases of workloads, and reports their state to the federation.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_agent_core::postgres::{
    DatabaseReading, Observer, Sample, Seen, exposure, is_closed, is_down, is_full, is_hopeless,
    needs_frequent_samples, waits_for_operator, wanted_major,
};
use verbund_agent_core::{DesiredCopy, DesiredDatabase, DesiredRole, Driver, LogQuery};
use verbund_lease::Tick;
use verbund_model::resource::{Address, DatabaseReport, Postgres};
use verbund_model::{ClusterName, WorkloadName};
use verbund_tls::Repeats;

use crate::reporting::Outbox;
use crate::state::Shared;

/// Interval between samples, in milliseconds.
const INTERVAL: Tick = 2_000;
/// Interval while a workload waits for its database.
const SHORT_INTERVAL: Duration = Duration::from_millis(250);
/// How long after a change of the copy or its replication the short interval is used, in
/// milliseconds.
const HURRY: Tick = 60_000;
/// Interval at which the operator is made to check a database whose role changes, in milliseconds.
const NUDGE_INTERVAL: Tick = 500;
/// Least and greatest time for a sample, in milliseconds. Between them, it may take twice as long
/// as the last one.
const TIMEOUTS: (Tick, Tick) = (2_000, 16_000);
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
    /// The duration of the last sample, in milliseconds.
    took: Tick,
    /// The major version of PostgreSQL in the copy's manifests.
    major: Option<u32>,
    observer: Observer,
}

impl Watched {
    fn timeout(&self) -> Duration {
        Duration::from_millis(self.took.saturating_mul(2).clamp(TIMEOUTS.0, TIMEOUTS.1))
    }
}

/// Samples each database at an interval. Never returns.
pub(crate) async fn sample<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    let mut all: BTreeMap<WorkloadName, Watched> = BTreeMap::new();
    let (mut running, mut ticks) = (FuturesUnordered::new(), tokio::time::interval(SHORT_INTERVAL));
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let (driver, repeats) = (&*driver, Repeats::default());

    loop {
        if all.is_empty() && running.is_empty() {
            shared.wait_for_copy(|copy| copy.database.is_some()).await;
        }

        tokio::select! {
            _ = ticks.tick() => {
                let room = MAX_PARALLEL.saturating_sub(running.len());
                for copy in due(&shared, &mut all, room) {
                    let mark = shared.clock.tick() / NUDGE_INTERVAL;
                    let watched = all.entry(copy.workload.clone()).or_default();
                    let (timeout, major) = (watched.timeout(), watched.major);
                    // A database that is kept has no pod either.
                    let may_resume = watched.sampled < watched.changed + HURRY && lacks_pod(&copy, &shared.seen_database(&copy));
                    let is_due = waits_for_operator(&copy) || may_resume;
                    let mark = is_due.then_some(mark);
                    running.push(async move { (tokio::join!(look(driver, &copy, timeout, major), nudge(driver, &copy, mark)).0, copy) });
                }
            }
            Some((looked, copy)) = running.next() => {
                let Some(watched) = all.get_mut(&copy.workload) else { continue };
                let (here, now) = (&shared.config.cluster, shared.clock.tick());
                (watched.is_running, watched.took) = (false, now.saturating_sub(watched.sampled));
                let (mut seen, port) = looked.unwrap_or_else(|error| (Seen { trouble: Some(error), ..Seen::default() }, None));
                seen.needs_restart = watched.observer.needs_restart(&seen, now);
                seen.is_demotion_late = watched.observer.is_demotion_late(&copy, now);
                if let Some(error) = &seen.trouble
                    && watched.sampled > watched.changed + HURRY
                    && let Some(unlogged) = repeats.due(error, std::time::Instant::now())
                {
                    tracing::warn!(workload = %copy.workload, error, unlogged,
                        "cannot read the state of a database; the federation does not learn whether its standby follows");
                }
                let reports = watched.observer.see(&copy, here, &seen, now);
                let format = shared.desired().map_or(0, |desired| desired.format);
                let of_port = port.into_iter().flat_map(|port| port.news(&copy, here, format));
                for report in reports.into_iter().chain(of_port) {
                    outbox.database(&copy.workload, report);
                }
                shared.see_database(&copy, seen);
            }
        }
    }
}

/// Returns at most `room` copies whose databases must be sampled now, those that have waited
/// longest first.
fn due(
    shared: &Shared,
    all: &mut BTreeMap<WorkloadName, Watched>,
    room: usize,
) -> Vec<Arc<DesiredCopy>> {
    let (Some(desired), now) = (shared.desired(), shared.clock.tick()) else { return Vec::new() };
    all.retain(|name, watched| {
        watched.is_running
            || desired.workloads.get(name).is_some_and(|copy| copy.database.is_some())
    });

    let mut due = Vec::new();
    for copy in desired.workloads.values().filter(|copy| copy.database.is_some()) {
        let watched = all.entry(copy.workload.clone()).or_default();
        if !watched.copy.as_ref().is_some_and(|before| Arc::ptr_eq(before, copy)) {
            (watched.copy, watched.changed, watched.major) =
                (Some(copy.clone()), now, wanted_major(copy));
        }
        let hurries = now < watched.changed + HURRY
            && needs_frequent_samples(copy, &shared.seen_database(copy));
        if !watched.is_running
            && (hurries || watched.sampled <= watched.changed || now >= watched.sampled + INTERVAL)
        {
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

/// Reads the state of a database, and of its port for other sites. `major` is the version that it
/// should have.
async fn look<D: Driver>(
    driver: &D,
    copy: &DesiredCopy,
    timeout: Duration,
    major: Option<u32>,
) -> Result<(Seen, Option<Port>), String> {
    // No decision about a copy that stops depends on a sample.
    let wanted = copy.database.as_ref().filter(|_| copy.role != DesiredRole::Stopping);
    let Some(DesiredDatabase { data, .. }) = wanted else { return Ok(Default::default()) };
    let (workload, failed) = (&copy.workload, |error: D::Error| error.to_string());
    let reading = driver.database(workload, data, timeout).await.map_err(failed)?;
    let mut seen = Seen { plugins: reading.plugins(), ..Seen::default() };
    match &reading.metrics {
        Some(Ok(metrics)) => {
            seen.sample = Sample::parse(metrics);
            seen.is_full = seen.sample.is_none() && is_full(metrics);
            seen.is_down = seen.sample.is_none() && is_down(metrics);
            seen.needs_upgrade = seen
                .sample
                .and_then(|sample| sample.end)
                .is_some_and(|end| Some(end.major) < major);

            let trouble = if seen.is_full {
                "all connections to PostgreSQL are taken"
            } else {
                "PostgreSQL does not answer"
            };
            seen.trouble = seen.sample.is_none().then(|| trouble.to_owned());
        }
        Some(Err(error)) => seen.trouble = Some(error.clone()),
        None if copy.role == DesiredRole::Standby => {
            let claims = driver.volume_claims(workload).await.map_err(failed)?;
            let own = claims
                .iter()
                .filter(|claim| claim["metadata"]["labels"]["cnpg.io/cluster"] == *data.postgres);
            seen.claims = Some(own.count());
        }
        None => {}
    }

    let may_be_stuck =
        seen.sample.map_or(seen.trouble.is_some(), |sample| !sample.writable && !sample.receiving);
    if copy.role == DesiredRole::Standby && may_be_stuck {
        seen.hopeless = cannot_catch_up(driver, workload, &reading).await;
    }
    let Some(service) = &reading.service else { return Ok((seen, None)) };

    // After an exclusion, the log counts the port as closed before the agent has closed it.
    let is_closed = is_closed(service)
        || (copy.distrust.closed_since.is_some() && !stays_open(driver, copy, data).await);
    Ok((seen, Some(Port { address: reading.address(), is_closed })))
}

/// Returns true if no exclusion makes the agent close the port of a database.
async fn stays_open<D: Driver>(driver: &D, copy: &DesiredCopy, data: &Postgres) -> bool {
    let exposure = exposure(copy);
    exposure.known.is_empty()
        && driver.is_database_port_safe(&copy.workload, data, &exposure).await.unwrap_or(false)
}

/// Returns true if the database of a standby should run again. Its operator backs off for up to 16
/// minutes while a closed namespace rejects the pod.
fn lacks_pod(copy: &DesiredCopy, seen: &Seen) -> bool {
    seen.claims.is_some_and(|claims| claims > 0) && copy.cut_off_from().is_none()
}

/// Makes the operator check a database, if there is a mark. It would check some steps again only
/// after 10 s.
async fn nudge<D: Driver>(driver: &D, copy: &DesiredCopy, mark: Option<u64>) {
    if let Some((wanted, mark)) = copy.database.as_ref().zip(mark)
        && let Err(error) = driver.nudge(&copy.workload, &wanted.data, mark).await
    {
        tracing::debug!(workload = %copy.workload, %error, "cannot nudge the operator; the database may change its role later");
    }
}

async fn cannot_catch_up<D: Driver>(
    driver: &D,
    workload: &WorkloadName,
    reading: &DatabaseReading,
) -> bool {
    let pod =
        reading.pod.as_ref().and_then(|pod| pod["metadata"]["name"].as_str()).map(str::to_owned);
    let (workload, container) = (workload.clone(), Some("postgres".to_owned()));
    let query =
        LogQuery { workload, pod, container, tail: LOG_LINES, since: None, previous: false };
    driver.logs(&query).await.is_ok_and(|lines| lines.iter().any(|line| is_hopeless(&line.text)))
}

/// The port at which other sites reach a database.
struct Port {
    address: Option<Address>,
    is_closed: bool,
}

impl Port {
    /// Returns the reports that the log lacks.
    fn news(self, copy: &DesiredCopy, here: &ClusterName, format: u32) -> Vec<DatabaseReport> {
        let log = copy.database.as_ref().and_then(|database| database.replication.as_ref());
        let Some(log) = log else { return Vec::new() };

        let address = self.address.filter(|address| log.address(here) != Some(address));
        let (closed, since) = (self.is_closed, copy.distrust.closed_since);
        let is_news = format >= DatabaseReport::PORT_FROM
            && log.primary == *here
            && closed != since.is_some();
        let port = is_news.then_some(DatabaseReport::Port { closed, since: since.unwrap_or(0) });
        address
            .map(|address| DatabaseReport::Reachable { address })
            .into_iter()
            .chain(port)
            .collect()
    }
}
