//! Reads zones and names from the replicated state, and tracks whether that state is current.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use verbund_machine::State;
use verbund_model::resource::{DnsZone, Mode};
use verbund_model::{ClusterName, HostName};
use verbund_names::server::{Directory, Target};
use verbund_node::NodeHandle;

use crate::enforced::Excluded;

/// Linearizable reads per lease. Several in a row may fail, for example during an election.
const READS_PER_LEASE: u32 = 8;
/// Delay after a change of the state. Log entries come in bursts, which this combines.
const BATCH_DELAY: Duration = Duration::from_millis(50);

#[derive(Clone)]
pub struct Reader {
    node: NodeHandle,
    /// Time at which the last successful linearizable read began.
    confirmed: Arc<Mutex<Option<Instant>>>,
}

impl Reader {
    pub fn new(node: NodeHandle) -> Self {
        Self { node, confirmed: Arc::default() }
    }

    pub fn directory(&self) -> StateDirectory {
        // Read the time first, so that the state is at least as new as the confirmed one.
        let confirmed = *self.confirmed.lock().unwrap_or_else(PoisonError::into_inner);
        let (state, since_leader) = self.node.read_stale();
        let age =
            if has_names(&state) { confirmed.map(|began| began.elapsed()) } else { since_leader };
        let is_current = age.is_some_and(|age| age < lease(&state));
        StateDirectory { is_current, state, excluded: Excluded::at(&self.node) }
    }

    /// Confirms the state several times per lease, while there are names.
    pub async fn keep_current(self) {
        let mut has_warned = false;
        loop {
            let (state, began) = (self.node.read_stale().0, Instant::now());
            let (index, lease, is_needed) =
                (state.applied().index, lease(&state), has_names(&state));
            drop(state);

            if !is_needed {
                next_change(&self.node, index, Duration::from_secs(60)).await;
                continue;
            }

            match self.node.read().await {
                Ok(_) => {
                    *self.confirmed.lock().unwrap_or_else(PoisonError::into_inner) = Some(began);
                    if std::mem::take(&mut has_warned) {
                        tracing::info!(
                            "state confirmed; the name server answers for all names again"
                        );
                    }
                }
                Err(error) if !has_warned && !self.directory().is_current => {
                    has_warned = true;
                    tracing::warn!(%error,
                        "cannot confirm the state with a majority; the name server answers SERVFAIL for exclusive workloads");
                }
                Err(_) => {}
            }

            tokio::time::sleep_until((began + lease / READS_PER_LEASE).into()).await;
        }
    }
}

/// Waits until an entry after `index` is applied, or until `timeout` is over.
pub async fn next_change(node: &NodeHandle, index: u64, timeout: Duration) {
    node.wait_applied(index.saturating_add(1), timeout).await;
    tokio::time::sleep(BATCH_DELAY).await;
}

fn has_names(state: &State) -> bool {
    state.hosts().next().is_some()
}

fn lease(state: &State) -> Duration {
    Duration::from_millis(state.timings().value.timings.lease.into())
}

/// Returns where a name leads: to the addresses that the clusters of its workload have in the
/// network of its zone.
pub fn target(state: &State, excluded: &Excluded, host: &HostName) -> Option<Target> {
    let ((workload, name), zone) = (state.named(host)?, state.zone_of(host)?);
    Some(Target {
        addresses: addresses(state, excluded, zone, state.leads_to(&workload.name)),
        ttl: name.ttl,
        exclusive: matches!(workload.spec.mode, Mode::Exclusive { .. }),
    })
}

/// Returns the addresses of clusters in the network of a zone, without those at excluded sites.
pub fn addresses<'a>(
    state: &State,
    excluded: &Excluded,
    zone: &DnsZone,
    clusters: impl IntoIterator<Item = &'a ClusterName>,
) -> BTreeSet<IpAddr> {
    let trusted = clusters.into_iter().filter(|cluster| !excluded.has_cluster(state, cluster));
    let in_network =
        |cluster| state.addresses_of_cluster(cluster)?.value.addresses.get(&zone.network);
    trusted.filter_map(in_network).flatten().copied().collect()
}

pub struct StateDirectory {
    state: Arc<State>,
    excluded: Excluded,
    is_current: bool,
}

impl Directory for StateDirectory {
    fn zone_of(&self, host: &HostName) -> Option<&DnsZone> {
        self.state.zone_of(host)
    }

    fn target(&self, host: &HostName) -> Option<Target> {
        target(&self.state, &self.excluded, host)
    }

    fn has_names_below(&self, host: &HostName) -> bool {
        self.state.has_names_below(host)
    }

    fn is_current(&self) -> bool {
        self.is_current
    }

    fn serial(&self) -> u32 {
        // Serial numbers wrap around (RFC 1982).
        self.state.applied().index as u32
    }
}
