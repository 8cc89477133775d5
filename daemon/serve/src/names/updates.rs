//! Sends the names of the replicated state to other name servers. Each zone has its own task, so
//! that a slow server delays no other zone.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::task::JoinSet;
use verbund_config::UpdateKey;
use verbund_machine::State;
use verbund_model::HostName;
use verbund_model::resource::{CopyRole, Millis, ZoneUpdates};
use verbund_names::update::{Entry, Failure, Publisher, Stamp};
use verbund_node::{Clock as _, NodeHandle, SystemClock};

use super::directory::{addresses, next_change, target};
use crate::enforced::Excluded;

/// Interval at which a task looks for retries and checks that are due.
const TICK: Duration = Duration::from_millis(500);

#[derive(Default)]
pub struct Progress {
    pub accepted: AtomicU64,
    pub failed: AtomicU64,
    failing: Mutex<BTreeMap<HostName, Failing>>,
}

/// A zone with names that are not up to date.
pub struct Failing {
    pub zone: HostName,
    pub server: String,
    pub since: Millis,
    pub failure: Failure,
}

impl Progress {
    pub fn failing(&self) -> MutexGuard<'_, BTreeMap<HostName, Failing>> {
        self.failing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn set_failure(&self, zone: &HostName, server: &str, failure: Option<Failure>) {
        let mut failing = self.failing();
        let since = failing.remove(zone).map_or_else(|| SystemClock.now(), |before| before.since);
        if let Some(failure) = failure {
            failing.insert(
                zone.clone(),
                Failing { zone: zone.clone(), server: server.to_owned(), since, failure },
            );
        }
    }
}

/// Runs a task for each zone whose key is among `keys`, until it is dropped.
pub async fn run(node: NodeHandle, keys: Vec<UpdateKey>, progress: Arc<Progress>) {
    let (mut tasks, mut running) = (JoinSet::new(), BTreeSet::<HostName>::new());
    loop {
        while let Some(ended) = tasks.try_join_next() {
            // Tasks are never aborted. The daemon ends after a panic.
            running.remove(
                &ended.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic())),
            );
        }
        let state = node.read_stale().0;
        for zone in state.zones().map(|zone| &zone.value) {
            let Some(updates) = zone.updates.as_ref().filter(|_| !running.contains(&zone.name))
            else {
                continue;
            };
            let Some(key) = keys.iter().find(|key| key.name == updates.key_name) else { continue };
            running.insert(zone.name.clone());
            tasks.spawn(follow(
                node.clone(),
                zone.name.clone(),
                updates.clone(),
                key.clone(),
                progress.clone(),
            ));
        }
        let index = state.applied().index;
        drop(state);
        next_change(&node, index, TICK).await;
    }
}

/// Publishes the names of a zone until the zone is deleted, or gets another server or key. Its
/// records then stay on the former server. Returns the zone.
async fn follow(
    node: NodeHandle,
    zone: HostName,
    updates: ZoneUpdates,
    key: UpdateKey,
    progress: Arc<Progress>,
) -> HostName {
    tracing::info!(%zone, server = %updates.server, key = %key.name, "sending DNS updates for a zone");
    let mut publisher = Publisher::new(zone.clone(), updates.server.clone(), key);
    // Returns false if the zone no longer has these updates.
    let take = |publisher: &mut Publisher, state: &State| {
        publisher.retain(|host| is_in(state, host, &zone));
        publisher.want(entries(state, &Excluded::at(&node), &zone));
        state.zone(&zone).is_some_and(|found| found.value.updates.as_ref() == Some(&updates))
    };

    let mut taken = None;
    loop {
        let state = node.read_stale().0;
        let (index, excluded) = (state.applied().index, Excluded::at(&node));
        let is_ahead = excluded.is_ahead_of(&state);
        let now = Some((index, excluded));
        if taken != now && !take(&mut publisher, &state) {
            break;
        }
        taken = now;
        drop(state);

        // A node without a majority sends nothing, and the status warns of that. An exclusion cannot
        // wait for one. The markers keep an outdated sender from undoing a newer one.
        if publisher.is_due(Instant::now())
            && let Ok(state) = if is_ahead { Ok(node.read_stale().0) } else { node.read().await }
        {
            if !take(&mut publisher, &state) {
                break;
            }
            let sent = publisher.round(&stamp(&state), Instant::now()).await;
            progress.accepted.fetch_add(sent.accepted, Ordering::Relaxed);
            progress.failed.fetch_add(sent.failed, Ordering::Relaxed);
        }

        progress.set_failure(&zone, &updates.server, publisher.failure());
        next_change(
            &node,
            index,
            if publisher.is_due(Instant::now()) { Duration::ZERO } else { TICK },
        )
        .await;
    }

    progress.set_failure(&zone, &updates.server, None);
    zone
}

/// Returns true if `zone` is the closest zone of `host`.
fn is_in(state: &State, host: &HostName, zone: &HostName) -> bool {
    host.is_in(zone) && state.zone_of(host).is_some_and(|closest| closest.name == *zone)
}

fn stamp(state: &State) -> Stamp {
    let federation = &state.federation().value;
    Stamp {
        federation: federation.id,
        generation: federation.generation,
        index: state.applied().index,
    }
}

fn entries(state: &State, excluded: &Excluded, zone: &HostName) -> BTreeMap<HostName, Entry> {
    let hosts = state.hosts().filter(|host| is_in(state, host, zone));
    let distrusted = distrusted(state, excluded, zone).unwrap_or_default();
    let entry = |host| {
        Some(Entry { distrusted: distrusted.clone(), ..entry(state, excluded, host, zone)? })
    };
    hosts.filter_map(|host| Some((host.clone(), entry(host)?))).collect()
}

/// Returns the addresses that lead only to sites whose exclusion the log lacks.
fn distrusted(state: &State, excluded: &Excluded, zone: &HostName) -> Option<BTreeSet<IpAddr>> {
    let zone = &state.zone(zone).filter(|_| excluded.is_ahead_of(state))?.value;
    let without =
        |excluded| addresses(state, excluded, zone, state.clusters().map(|held| &held.value.name));
    Some(&without(&Excluded::default()) - &without(excluded))
}

fn entry(state: &State, excluded: &Excluded, host: &HostName, zone: &HostName) -> Option<Entry> {
    let (target, workload) = (target(state, excluded, host)?, &state.named(host)?.0.name);
    let placement = state.placement(workload);
    let of_clusters = state
        .leads_to(workload)
        .into_iter()
        .filter_map(|cluster| state.addresses_of_cluster(cluster));
    let versions = [
        state.zone(zone)?.version,
        state.workload(workload)?.version,
        placement.map_or(0, |p| p.version),
    ];

    // Resolvers remember for long that a name has no address. So it leads to the standby meanwhile.
    let copies = placement.iter().flat_map(|held| &held.value.copies);
    let (standbys, others): (Vec<_>, _) = copies.partition(|copy| copy.role == CopyRole::Standby);
    let home = placement.and_then(|held| held.value.home.as_ref());
    let mut former = others.iter().map(|copy| &copy.cluster).chain(home);
    let withdraws = target.addresses.is_empty() && former.any(|at| excluded.has_cluster(state, at));
    let standbys = standbys.iter().map(|copy| &copy.cluster).filter(|_| withdraws);

    Some(Entry {
        addresses: &target.addresses
            | &addresses(state, excluded, &state.zone(zone)?.value, standbys),
        withdraws,
        distrusted: BTreeSet::new(),
        ttl: target.ttl,
        epoch: placement.map_or(0, |placement| placement.value.epoch),
        changed: of_clusters.map(|addresses| addresses.version).chain(versions).max()?,
    })
}
