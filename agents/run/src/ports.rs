//! Keeps an excluded site out of databases: closes their ports for other sites while it knows a CA
//! or a password, and ends the sessions that it may have (I7).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::{AbortHandle, abortable};
use futures::stream::FuturesUnordered;
use verbund_agent_core::postgres::{exposed_credentials, trusted_standby};
use verbund_agent_core::{DesiredCopy, Driver};
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;
use verbund_tls::Backoff;

use crate::state::Shared;

/// The delays between the rounds for a closed port. Proxies and load balancers learn of it late, so
/// sessions may still begin during the first rounds.
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));
/// The number of successful rounds in which sessions are ended. They take about 15 s.
const ENDING_ROUNDS: u32 = 8;

#[derive(Clone, PartialEq, Eq)]
struct Port {
    database: Postgres,
    is_open: bool,
    /// The standby whose session may stay.
    standby: Option<String>,
}

impl Port {
    fn of(copy: &DesiredCopy) -> Option<Self> {
        let database = copy.database.as_ref()?.data.clone();
        let is_open = exposed_credentials(copy).is_empty();
        Some(Self { database, is_open, standby: trusted_standby(copy).filter(|_| !is_open) })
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
            let port = unchanged.map(|(_, port, _)| port.clone()).or_else(|| Port::of(copy));
            let Some(port) = port else { continue };

            let is_kept = known.is_some_and(|(_, old, _)| *old == port);
            let kept = is_kept.then(|| before.remove(name)).flatten();
            let handle = kept.map(|(.., handle)| handle).unwrap_or_else(|| {
                let (task, handle) = abortable(enforce(&*driver, name.clone(), port.clone()));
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

/// Returns once a port is open. Keeps a closed one closed, because its operator may replace it.
async fn enforce<D: Driver>(driver: &D, workload: WorkloadName, port: Port) {
    let Port { database, is_open, standby } = &port;
    if !is_open {
        tracing::warn!(%workload,
            "an excluded site knows the CA or a password of a database; closing it to other sites until its owner replaces them");
    }

    let (mut backoff, mut rounds) = (BACKOFF, 0);
    loop {
        let mut done = driver.set_database_port(&workload, database, *is_open).await;
        if !is_open && rounds < ENDING_ROUNDS {
            done =
                done.and(driver.end_remote_sessions(&workload, database, standby.as_deref()).await);
        }

        match done {
            Ok(()) if *is_open => return,
            Ok(()) => rounds = rounds.saturating_add(1),
            Err(error) => {
                tracing::warn!(%workload, %error, is_open, "cannot set who reaches a database; retrying");
            }
        }
        tokio::time::sleep(backoff.next_delay()).await;
    }
}
