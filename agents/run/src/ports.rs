//! Keeps an excluded member out of databases: closes their ports for other sites while it knows a CA
//! or a password, and ends the sessions that it may have (I7).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::{AbortHandle, abortable};
use futures::stream::FuturesUnordered;
use verbund_agent_core::postgres::{
    Exposure, connected_standby, credentials, exposure, trusted_standby,
};
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver, has_new_credentials};
use verbund_model::WorkloadName;
use verbund_model::resource::{Millis, Postgres};
use verbund_tls::Backoff;

use crate::state::Shared;
use crate::stored;

const BACKOFF: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(2));
/// How long connections can still pass a closed port, because proxies learn of it late.
const PROXY_DELAY: Duration = Duration::from_secs(20);
/// How long a login can take: twice PostgreSQL's `authentication_timeout`. PostgreSQL lists a
/// session only after its login.
const LOGIN_TIME: Duration = Duration::from_secs(120);

#[derive(Clone, PartialEq, Eq)]
struct Port {
    database: Postgres,
    exposure: Exposure,
    /// The standby whose session stays if it keeps up until the other sessions have ended.
    standby: Option<String>,
}

impl Port {
    /// Returns `None` if the port may stay as it is.
    fn of(copy: &DesiredCopy, before: Option<&Self>) -> Option<Self> {
        let database = copy.database.as_ref()?.data.clone();
        let is_used = matches!(copy.role, DesiredRole::Active | DesiredRole::Standby);

        // No new standby can have come through a closed port.
        let was_there = |name: &String| {
            before.is_none_or(|before| before.may_open() || before.standby.as_ref() == Some(name))
        };
        let standby = connected_standby(copy).filter(was_there);
        let port = Self { database, exposure: exposure(copy), standby };
        (is_used || !port.may_open()).then_some(port)
    }

    fn may_open(&self) -> bool {
        self.exposure.known.is_empty()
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

/// Runs until the port is open. It checks a closed port repeatedly, because the operator may replace
/// the Service.
async fn enforce<D: Driver>(shared: &Shared, driver: &D, workload: WorkloadName, port: Port) {
    if !port.may_open() {
        tracing::warn!(%workload,
            "an excluded member knows the CA or a password of a database; closing it to other sites until its owner replaces them");
    }

    let mut keeper =
        Keeper { shared, driver, workload: &workload, port: &port, since: None, is_clear: false };
    let mut backoff = BACKOFF;
    loop {
        match keeper.step().await {
            Ok(true) => return,
            Ok(false) => {}
            Err(error) if port.may_open() => {
                tracing::info!(%workload, %error, "cannot open a database to other sites yet; retrying");
            }
            Err(error) => {
                tracing::warn!(%workload, %error, "cannot close a database to other sites; retrying");
            }
        }
        tokio::time::sleep(backoff.next_delay()).await;
    }
}

struct Keeper<'a, D> {
    shared: &'a Shared,
    driver: &'a D,
    workload: &'a WorkloadName,
    port: &'a Port,
    /// Since when the port is known to be closed.
    since: Option<Millis>,
    /// True once every session that can have come through the port has ended.
    is_clear: bool,
}

impl<D: Driver> Keeper<'_, D> {
    /// Returns true once the port is open.
    async fn step(&mut self) -> Result<bool, D::Error> {
        let (driver, workload, port) = (self.driver, self.workload, self.port);
        let Port { database, exposure, .. } = port;
        if port.may_open() && driver.is_database_port_safe(workload, database, exposure).await? {
            return Ok(true);
        }

        self.keep_closed().await?;
        if !(port.may_open() && self.is_clear) {
            return Ok(false);
        }
        let Some(credentials) = self.new_credentials().await else { return Ok(false) };
        driver.open_database_port(workload, database, &credentials).await.map(|()| true)
    }

    async fn keep_closed(&mut self) -> Result<(), D::Error> {
        let Port { database, exposure, standby } = self.port;
        let (driver, workload, now) = (self.driver, self.workload, self.shared.clock.wall());
        let closed = driver.close_database_port(workload, database, exposure, now).await;
        match closed {
            Ok(None) => return Ok(()),
            Ok(since) => self.since = since,
            Err(_) => {}
        }

        // While the port cannot be closed, any session may have come through it.
        let since = self.since.unwrap_or(now);
        let min_age = Duration::from_millis(now.saturating_sub(since)).saturating_sub(PROXY_DELAY);
        let is_last = min_age > LOGIN_TIME;
        if !(self.is_clear && is_last) {
            self.is_clear = false;
            let trusted = self.shared.target(workload).copy.as_deref().and_then(trusted_standby);
            let standby = trusted.filter(|name| standby.as_ref() == Some(name));
            driver.end_remote_sessions(workload, database, min_age, standby.as_deref()).await?;
            self.is_clear = is_last;
        }
        closed.map(drop)
    }

    /// Returns the names of the database's Secrets, once the cluster has their current values.
    async fn new_credentials(&self) -> Option<BTreeSet<String>> {
        let observed = stored::observe(self.driver, self.shared, self.workload).await.ok()??;
        let target = self.shared.target(self.workload);
        let copy = target.copy.as_deref()?;
        has_new_credentials(copy, &observed, &target.context(self.shared))
            .then(|| credentials(copy))
    }
}
