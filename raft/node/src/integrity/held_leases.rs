//! Observes which clusters really hold their lease. The state only says that a lease is open.
//!
//! A node forwards the voters' answers to the agents of its site, and counts them as an agent does.
//! With its heads, it reports the clusters for which it has seen no grant of a majority. This is
//! only shown to people: no decision about a lease depends on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use verbund_lease::{Answer, Renewal, Terms, Tick, Voters};
use verbund_machine::State;
use verbund_model::{ClusterName, NodeId};

use crate::local::Local;
use crate::local::boottime::boottime;
use crate::local::proto;

/// How long a report of another node counts, and the longest gap between renewals of an agent that
/// keeps asking.
const RECENT: Tick = 5_000;
/// The maximum number of clusters that are read from one report.
const MOST: usize = 4096;

/// A cluster that does not hold its lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unheld {
    /// Milliseconds since the lease ran out.
    pub ago: u64,
    /// True if the agent keeps asking, but no majority grants the lease. False if the agent does
    /// not ask.
    pub asks: bool,
}

type Report = BTreeMap<ClusterName, Unheld>;

/// The renewals of one cluster that passed through this node.
struct Renewals {
    held_until: Tick,
    /// The first and the last of the latest renewals without a gap.
    asked: Option<(Tick, Tick)>,
}

#[derive(Default)]
struct Table {
    own: BTreeMap<ClusterName, Renewals>,
    /// The last report of each other node, and when it arrived.
    reports: BTreeMap<NodeId, (Tick, Report)>,
}

impl Table {
    /// Sets the clusters of this site. A new one counts as holding a lease of `length`, because an
    /// earlier process of this node may have renewed it.
    fn follow(&mut self, clusters: BTreeSet<ClusterName>, length: u64, now: Tick) {
        self.own.retain(|cluster, _| clusters.contains(cluster));
        for cluster in clusters {
            self.own
                .entry(cluster)
                .or_insert(Renewals { held_until: now.saturating_add(length), asked: None });
        }

        self.reports.retain(|_, (at, _)| now.saturating_sub(*at) <= RECENT);
    }

    fn asked(&mut self, cluster: &ClusterName, now: Tick) {
        if let Some(renewals) = self.own.get_mut(cluster) {
            let before = renewals.asked.filter(|(_, last)| now.saturating_sub(*last) <= RECENT);
            renewals.asked = Some((before.map_or(now, |(first, _)| first), now));
        }
    }

    fn granted(&mut self, cluster: &ClusterName, until: Tick) {
        if let Some(renewals) = self.own.get_mut(cluster) {
            renewals.held_until = renewals.held_until.max(until);
        }
    }

    fn own_view(&self, cluster: &ClusterName, now: Tick) -> Option<Unheld> {
        let renewals = self.own.get(cluster)?;
        // An agent that has just come from another node of the site is still waiting for its first
        // answers here.
        let keeps_asking = |(first, last): (Tick, Tick)| {
            last.saturating_sub(first) >= RECENT && now.saturating_sub(last) <= RECENT
        };
        Some(Unheld {
            ago: now.checked_sub(renewals.held_until)?,
            asks: renewals.asked.is_some_and(keeps_asking),
        })
    }

    /// Combines the views of `nodes`, which are all nodes of the cluster's site. Returns `None` if
    /// the cluster holds its lease, or may hold it through a node that does not report.
    fn judge(
        &self,
        cluster: &ClusterName,
        nodes: &[NodeId],
        own: NodeId,
        now: Tick,
    ) -> Option<Unheld> {
        let mut views = Vec::new();
        for node in nodes {
            if *node == own {
                views.push(self.own_view(cluster, now)?);
            } else if let Some((at, report)) = self.reports.get(node)
                && let age @ ..=RECENT = now.saturating_sub(*at)
            {
                let view = report.get(cluster)?;
                views.push(Unheld { ago: view.ago.saturating_add(age), ..*view });
            }
        }

        // An agent asks one node at a time.
        let asks = views.iter().any(|view| view.asks);
        let ago = views.iter().map(|view| view.ago).min()?;
        (asks || views.len() == nodes.len()).then_some(Unheld { ago, asks })
    }
}

/// The observations of this node, and the reports of the others.
pub(crate) struct HeldLeases {
    local: Arc<Local>,
    table: Mutex<Table>,
}

impl HeldLeases {
    pub(super) fn new(local: Arc<Local>) -> Self {
        Self { local, table: Mutex::default() }
    }

    fn table(&self) -> MutexGuard<'_, Table> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reads from the state which clusters of this site have ever had a lease.
    pub(super) fn follow(&self) {
        let state = self.local.published.state();
        let site = state.node(&self.local.id).map(|node| &node.value.site);
        let own = state
            .clusters()
            .map(|cluster| &cluster.value)
            .filter(|cluster| Some(&cluster.site) == site);
        let own = own
            .map(|cluster| cluster.name.clone())
            .filter(|name| state.lease(name).is_some())
            .collect();

        self.table().follow(own, Terms::now(&state.timings().value).length, boottime());
    }

    /// Notes a renewal that is sent now. Returns a function that must be called with each grant.
    pub(crate) fn count(self: Arc<Self>, renewal: &Renewal) -> impl FnMut(&Answer) + Send + use<> {
        let now = boottime();
        let (cluster, until) = (renewal.cluster.clone(), now.saturating_add(renewal.length));
        self.table().asked(&cluster, now);

        let mut granting = BTreeSet::new();
        move |answer: &Answer| {
            let state = self.local.published.state();
            let (membership, id) = state.membership();
            // The agent learns the voters from this node, so it cannot count an answer under a
            // later membership.
            if answer.membership.index <= id.index {
                granting.insert(answer.voter);
            }
            if Voters::new(membership.configs.clone()).is_majority(&granting) {
                self.table().granted(&cluster, until);
            }
        }
    }

    /// Returns the clusters of this site that hold no lease through this node.
    pub(super) fn report(&self) -> Vec<proto::UnheldLease> {
        let (table, now) = (self.table(), boottime());
        let row = |cluster: &ClusterName| {
            let Unheld { ago, asks } = table.own_view(cluster, now)?;
            Some(proto::UnheldLease { cluster: cluster.to_string(), ago, asks })
        };
        table.own.keys().filter_map(row).collect()
    }

    /// Stores the report of another node.
    pub(super) fn take(&self, from: NodeId, rows: &[proto::UnheldLease]) {
        let read = |row: &proto::UnheldLease| {
            Some((row.cluster.parse().ok()?, Unheld { ago: row.ago, asks: row.asks }))
        };
        let report: Report = rows.iter().take(MOST).filter_map(read).collect();
        self.table().reports.insert(from, (boottime(), report));
    }

    /// Returns the clusters that hold no lease, according to the nodes of their sites.
    pub(crate) fn unheld(&self, state: &State) -> BTreeMap<ClusterName, Unheld> {
        let mut nodes: BTreeMap<_, Vec<NodeId>> = BTreeMap::new();
        for (node, site) in state.active_nodes() {
            nodes.entry(&site.value.name).or_default().push(node.value.id);
        }

        let (table, now) = (self.table(), boottime());
        let clusters = state.clusters().map(|cluster| &cluster.value);
        clusters
            .filter_map(|cluster| {
                let unheld =
                    table.judge(&cluster.name, nodes.get(&cluster.site)?, self.local.id, now)?;
                Some((cluster.name.clone(), unheld))
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LENGTH: u64 = 8_000;
    const OWN: NodeId = NodeId(1);
    const OTHER: NodeId = NodeId(2);

    fn cluster() -> ClusterName {
        "nord-1".parse().unwrap()
    }

    /// Returns the table of a node that started at tick 0.
    fn started() -> Table {
        let mut table = Table::default();
        table.follow([cluster()].into(), LENGTH, 0);
        table
    }

    fn ask_every_second(table: &mut Table, seconds: std::ops::RangeInclusive<u64>) {
        seconds.for_each(|second| table.asked(&cluster(), second * 1_000));
    }

    #[test]
    fn new_process_waits_for_one_lease_length() {
        let mut table = started();
        table.follow([cluster()].into(), LENGTH, 1_000);

        assert_eq!(table.judge(&cluster(), &[OWN], OWN, LENGTH - 1), None);
        assert_eq!(
            table.judge(&cluster(), &[OWN], OWN, LENGTH + 5),
            Some(Unheld { ago: 5, asks: false })
        );
    }

    #[test]
    fn only_a_grant_keeps_the_lease() {
        let mut table = started();
        ask_every_second(&mut table, 0..=20);
        assert_eq!(
            table.judge(&cluster(), &[OWN], OWN, 20_000),
            Some(Unheld { ago: 12_000, asks: true })
        );

        table.granted(&cluster(), 20_000 + LENGTH);
        assert_eq!(table.judge(&cluster(), &[OWN], OWN, 20_000), None);
    }

    #[test]
    fn lease_may_be_held_through_another_node() {
        let mut table = started();
        let judge = |table: &Table, now| table.judge(&cluster(), &[OWN, OTHER], OWN, now);
        assert_eq!(judge(&table, 20_000), None, "the other node does not report");

        table.reports.insert(OTHER, (20_000, Report::new()));
        assert_eq!(judge(&table, 20_000), None, "the other node has seen a grant");

        table
            .reports
            .insert(OTHER, (20_000, [(cluster(), Unheld { ago: 100, asks: false })].into()));
        assert_eq!(judge(&table, 21_000), Some(Unheld { ago: 1_100, asks: false }));
        assert_eq!(judge(&table, 20_001 + RECENT), None, "the report is too old");
    }

    #[test]
    fn refused_agent_is_reported_while_another_node_is_down() {
        let mut table = started();
        ask_every_second(&mut table, 20..=21);
        assert_eq!(
            table.judge(&cluster(), &[OWN, OTHER], OWN, 21_000),
            None,
            "the agent has just changed nodes"
        );

        ask_every_second(&mut table, 22..=25);
        assert!(
            table.judge(&cluster(), &[OWN, OTHER], OWN, 25_000).is_some_and(|unheld| unheld.asks)
        );
    }
}
