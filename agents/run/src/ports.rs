//! Keeps an excluded site out of databases: closes their ports for other sites while it knows a CA
//! or a password, and ends the sessions that it may have (I7).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::{AbortHandle, abortable};
use futures::stream::FuturesUnordered;
use tokio::time::Instant;
use verbund_agent_core::postgres::{exposed_credentials, trusted_standby};
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver, has_new_credentials};
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;
use verbund_tls::Backoff;

use crate::state::Shared;
use crate::stored;

const BACKOFF: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(2));
/// How long sessions can still begin behind a closed port. Proxies learn of it late, and PostgreSQL
/// gives an open connection a minute to log in.
const ENDING_TIME: Duration = Duration::from_secs(80);
/// How long CloudNativePG gets to set new passwords. It does not report that.
const SETTLING_TIME: Duration = Duration::from_secs(15);
const READ_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Clone, PartialEq, Eq)]
struct Port {
    database: Postgres,
    is_open: bool,
    /// The standby whose session may stay.
    standby: Option<String>,
}

impl Port {
    /// Returns `None` if the port may stay as it is.
    fn of(copy: &DesiredCopy, before: Option<&Self>) -> Option<Self> {
        let database = copy.database.as_ref()?.data.clone();
        let is_open = exposed_credentials(copy).is_empty();
        let is_used = matches!(copy.role, DesiredRole::Active | DesiredRole::Standby);

        // No new standby can have come through a closed port.
        let was_there = |name: &String| {
            before.is_none_or(|before| before.is_open || before.standby.as_ref() == Some(name))
        };
        let standby = trusted_standby(copy).filter(|name| !is_open && was_there(name));
        (is_used || !is_open).then_some(Self { database, is_open, standby })
    }
}

/// Opens and closes the port of each database, as the desired state demands. Never returns.
pub(crate) async fn guard<D: Driver>(shared: Arc<Shared>, driver: Arc<D>) {
    let mut all: BTreeMap<WorkloadName, (Arc<DesiredCopy>, Port, AbortHandle)> = BTreeMap::new();
    let mut running = FuturesUnordered::new();

    loop {
        let mut next = std::pin::pin!(shared.next_desired());
        let mut before = std::mem::take(&mut all);

        for (name, copy) in shared.desired().iter().flat_map(|desired| &desired.workloads) {
            let known = before.get(name);
            let unchanged = known.filter(|(old, ..)| Arc::ptr_eq(old, copy));
            let port = unchanged.map(|(_, port, _)| port.clone());
            let port = port.or_else(|| Port::of(copy, known.map(|(_, port, _)| port)));
            let Some(port) = port else { continue };

            let is_kept = known.is_some_and(|(_, old, _)| *old == port);
            let kept = is_kept.then(|| before.remove(name)).flatten();
            let handle = kept.map(|(.., handle)| handle).unwrap_or_else(|| {
                let (task, handle) =
                    abortable(enforce(&shared, &*driver, name.clone(), port.clone()));
                running.push(task);
                handle
            });
            all.insert(name.clone(), (copy.clone(), port, handle));
        }
        before.values().for_each(|(.., handle)| handle.abort());

        loop {
            tokio::select! {
                () = &mut next => break,
                Some(_) = running.next() => {}
            }
        }
    }
}

async fn enforce<D: Driver>(shared: &Shared, driver: &D, workload: WorkloadName, port: Port) {
    if !port.is_open {
        return keep_closed(driver, &workload, &port).await;
    }

    let mut backoff = BACKOFF;
    while !open(shared, driver, &workload, &port.database).await {
        tokio::time::sleep(backoff.next_delay()).await;
    }
}

/// Returns false if the database may still accept an exposed CA or password.
async fn open<D: Driver>(
    shared: &Shared,
    driver: &D,
    workload: &WorkloadName,
    database: &Postgres,
) -> bool {
    match driver.database(workload, database, READ_TIMEOUT).await {
        Ok(reading) if reading.is_closed() => {}
        read => return read.is_ok(),
    }

    let Ok(Some(observed)) = stored::observe(driver, shared, workload).await else { return false };
    let target = shared.target(workload);
    let is_ready = |copy| has_new_credentials(copy, &observed, &target.context(shared));
    if !target.copy.as_deref().is_some_and(is_ready) {
        return false;
    }

    tokio::time::sleep(SETTLING_TIME).await;
    let opened = driver.set_database_port(workload, database, true).await;
    if let Err(error) = &opened {
        tracing::warn!(%workload, %error, "cannot open a database to other sites yet; retrying");
    }
    opened.is_ok()
}

/// Never returns, because the operator may replace the Service.
async fn keep_closed<D: Driver>(driver: &D, workload: &WorkloadName, port: &Port) {
    tracing::warn!(%workload,
        "an excluded site knows the CA or a password of a database; closing it to other sites until its owner replaces them");

    let (mut backoff, mut closed_at, mut has_sessions) = (BACKOFF, None, true);
    loop {
        let (began, standby) = (Instant::now(), port.standby.as_deref());
        let mut done = driver.set_database_port(workload, &port.database, false).await;
        if has_sessions {
            done = done.and(driver.end_remote_sessions(workload, &port.database, standby).await);
        }

        match done {
            Ok(()) => has_sessions = began < *closed_at.get_or_insert(began) + ENDING_TIME,
            Err(error) => {
                tracing::warn!(%workload, %error, "cannot close a database to other sites; retrying");
            }
        }
        tokio::time::sleep(backoff.next_delay()).await;
    }
}
