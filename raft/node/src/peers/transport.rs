//! Updates trust and routes when the state or the directives change, so that admitted, moved,
//! removed and excluded members are treated accordingly a moment later.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::Notify;
use verbund_identity::{CaCertificate, SpiffeId, Subject, TrustDomain, key_id};
use verbund_machine::State;
use verbund_model::resource::{API_NETWORK, Address, Node, NodeStanding, Recovery, Site, Standing};
use verbund_model::{KeyId, NodeId, SiteName};
use verbund_tls::{Bundle, Domain, Keeper, PeerConnections, Route, Trust};

use super::Peers;
use super::missed_members::ReportedMembers;
use super::roster::{ProvenRoster, SignedRoster};
use super::route::route_to;
use crate::directive_store::DirectiveStore;
use crate::local::Local;

/// How long to wait after a change of the state before connections are closed, so that a node that
/// leaves still gets its answer. Directives take effect at once.
const ANSWERED: Duration = Duration::from_millis(100);
/// How often open connections are checked again.
const REVIEW: Duration = Duration::from_secs(60);

/// Returns the trust bundle for `state`. Revocation lists are not part of the state, so they are
/// copied from `current`.
#[must_use]
pub fn bundle_of(state: &State, current: &Bundle) -> Bundle {
    let federation = &state.federation().value.name;
    let domain_of = |site: &verbund_model::SiteName| TrustDomain {
        site: site.clone(),
        federation: federation.clone(),
    };
    let domains = state.sites().map(|site| {
        let name = domain_of(&site.value.name);
        let before = current.domains.get(&name);
        let domain = Domain {
            anchors: site.value.anchors.iter().map(|anchor| anchor.0.clone()).collect(),
            leaving: leaving(&site.value),
            // CAs that the site has retired. Certificates below them are not valid.
            refused_keys: site.value.retired.clone(),
            crls: before.map(|domain| domain.crls.clone()).unwrap_or_default(),
        };
        (name, domain)
    });

    // Nodes that a recovery removed may still exchange directives. The gate refuses all their other
    // calls.
    let recoveries: BTreeSet<u64> = state.recoveries().map(|(index, _, _)| index).collect();
    let removed = state.nodes().filter(|node| node.value.standing == NodeStanding::Removed);
    let removed = removed.filter(|node| {
        !recoveries.contains(&node.version) || state.is_excluded_site(&node.value.site)
    });

    let distrust = state.distrust();
    let left = state
        .sites()
        .filter(|site| site.value.standing == Standing::Left)
        .map(|site| site.value.name.clone());
    Bundle {
        // Increases with every entry, and is greater than that of the empty state.
        sequence: state.applied().index + 1,
        domains: domains.collect(),
        excluded_sites: distrust.sites.into_iter().chain(left).collect(),
        excluded_ids: removed
            .map(|node| SpiffeId {
                trust_domain: domain_of(&node.value.site),
                subject: Subject::Node(node.value.id),
            })
            .collect(),
        refused_keys: current.refused_keys.union(&distrust.keys).copied().collect(),
    }
}

/// Returns the anchors of a site that its new anchor replaces. For each of them, also returns the
/// CAs below it that are still valid: those in the state, and the new anchor, which the old one has
/// signed.
pub(super) fn leaving(site: &Site) -> BTreeMap<KeyId, BTreeSet<KeyId>> {
    let Some(succession) = &site.succession else { return BTreeMap::new() };
    let cas = site
        .authorities
        .iter()
        .map(|authority| &authority.key)
        .chain([&site.issuing_key])
        .map(key_id);
    let known: BTreeSet<KeyId> = cas.chain([succession.anchor]).collect();
    // An unreadable anchor makes the whole domain invalid.
    let anchors = site.anchors.iter().filter_map(|anchor| CaCertificate::from_der(&anchor.0).ok());
    let leaving =
        anchors.map(|anchor| key_id(&anchor.key)).filter(|anchor| *anchor != succession.anchor);
    leaving.map(|anchor| (anchor, known.clone())).collect()
}

/// Returns the routes to the other active nodes. Only addresses in `networks` count, or all if that
/// is empty.
#[must_use]
pub fn routes_of(
    state: &State,
    me: NodeId,
    networks: &BTreeSet<String>,
) -> BTreeMap<NodeId, Route> {
    let federation = &state.federation().value.name;
    let others = state
        .nodes()
        .filter(|node| node.value.id != me && node.value.standing == NodeStanding::Active);
    let route = |node: &Node| {
        let trust_domain = TrustDomain { site: node.site.clone(), federation: federation.clone() };
        (node.id, route_to(trust_domain, node.id, &node.addresses, networks))
    };
    others.map(|node| route(&node.value)).collect()
}

/// A node of an old generation, which may not know that its generation has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Recipient {
    /// The id under which its route is stored here.
    pub(crate) key: NodeId,
    /// Its own id.
    pub(crate) node: NodeId,
    /// Its addresses and its certificate's name.
    pub(crate) route: Route,
}

/// Returns the nodes that recoveries removed, at their old addresses. Each appears twice: under its
/// old id, and as the founder that it would be if another recovery had chosen it. Nodes whose
/// address now belongs to an active node are left out.
pub(crate) fn to_notify(
    state: &State,
    own: &SiteName,
    networks: &BTreeSet<String>,
) -> Vec<Recipient> {
    let recoveries: Vec<(u64, u32)> = state
        .recoveries()
        .filter_map(|(index, _, recovery)| Some((index, recovery.survivors_end()?.generation)))
        .collect();
    let taken: BTreeSet<String> = state
        .nodes()
        .filter(|node| node.value.standing == NodeStanding::Active)
        .flat_map(|node| node.value.addresses.iter().map(Address::authority))
        .collect();

    let mut told = Vec::new();
    for held in state.nodes().filter(|node| node.value.standing == NodeStanding::Removed) {
        let node: &Node = &held.value;
        let Some((_, generation)) = recoveries.iter().find(|(index, _)| *index == held.version)
        else {
            continue;
        };
        let accepts_nothing = node.addresses.iter().all(|address| address.network == API_NETWORK);
        if node.site == *own || state.is_excluded_site(&node.site) || accepts_nothing {
            continue;
        }
        if node.addresses.iter().any(|address| taken.contains(&address.authority())) {
            continue;
        }

        let trust_domain = TrustDomain {
            site: node.site.clone(),
            federation: state.federation().value.name.clone(),
        };
        let route = |id: NodeId| route_to(trust_domain.clone(), id, &node.addresses, networks);
        told.push(Recipient { key: node.id, node: node.id, route: route(node.id) });
        let founder = Recovery::founder(*generation);
        // No federation reaches that generation.
        told.push(Recipient {
            key: NodeId::mint(u32::MAX, node.id.counter()),
            node: founder,
            route: route(founder),
        });
    }
    told
}

/// Keeps trust, routes and reverse connections up to date.
pub(crate) struct Transport {
    pub(crate) local: Arc<Local>,
    pub(crate) trust: Arc<Trust>,
    pub(crate) connections: PeerConnections,
    pub(crate) peers: Arc<Peers>,
    pub(crate) directive_store: Arc<DirectiveStore>,
    pub(crate) reported_members: Arc<ReportedMembers>,
    /// The newest roster that was proven to this process.
    pub(crate) roster: Mutex<Option<Arc<ProvenRoster>>>,
    /// True while this node keeps reverse connections to the voters, although it has a listener.
    pub(crate) calls_voters_back: AtomicBool,
    /// Notified when sites or nodes changed, or the state jumped to a snapshot.
    pub(crate) members_changed: Arc<Notify>,
    pub(crate) networks: BTreeSet<String>,
    /// True if this node does not accept inbound connections. Then it keeps reverse connections to
    /// all others.
    pub(crate) accepts_nothing: bool,
    /// The site of this node.
    pub(crate) site: SiteName,
    /// The sequence number of the trust bundle with which the node started.
    pub(crate) given: u64,
    /// The reverse connections. The lock is held while trust and routes change, so that changes do
    /// not overlap.
    pub(crate) keepers: Mutex<BTreeMap<NodeId, Keeper>>,
}

impl Transport {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self: Arc<Self>) {
        loop {
            self.follow();
            tokio::select! {
                () = self.members_changed.notified() => tokio::time::sleep(ANSWERED).await,
                // Certificates and revocation lists expire without a change of the state.
                () = tokio::time::sleep(REVIEW) => {
                    self.trust.review();
                }
            }
        }
    }

    fn keepers(&self) -> MutexGuard<'_, BTreeMap<NodeId, Keeper>> {
        self.keepers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Updates trust and routes from the state and the directives. When this returns, no excluded
    /// node is connected. Returns how many connections were closed. Must be called within a tokio
    /// runtime.
    pub(crate) fn follow(&self) -> usize {
        let mut keepers = self.keepers();
        let state = self.local.published.state();
        // Set it before new connections are opened.
        self.trust.set_profile(state.crypto_profile());
        let current = self.trust.bundle();
        let told = self.reported_members.get(&state);

        let is_behind = self.is_joining(&state);
        let (mut bundle, mut routes) = if is_behind {
            (current.clone(), BTreeMap::clone(&self.connections.routes()))
        } else {
            (bundle_of(&state, &current), routes_of(&state, self.local.id, &self.networks))
        };
        let mut voters = state.membership().0.voters();
        if let Some(proven) = self.roster() {
            if proven.sites_agree {
                self.trust.set_profile(proven.roster.profile.clone());
            }
            proven.add_to(&state, &self.networks, (&mut bundle, &mut routes));
            routes.remove(&self.local.id);
            voters.extend(proven.roster.voters());
        }
        if let Some(told) = &told {
            told.add_domains(&state, &mut bundle);
            for (node, route) in
                told.routes(&state, &self.networks).filter(|(node, _)| *node != self.local.id)
            {
                routes.entry(node).or_insert(route);
            }
        }

        self.directive_store.replace_roots(&mut bundle, &state, &*self.local.verifier);
        self.directive_store.add_to(&mut bundle, &self.site);
        let closed = self.install(bundle, &current);

        routes.retain(|node, route| {
            !self.directive_store.distrusts_node(*node, &route.id.trust_domain.site)
        });
        let to_voters = self.calls_voters_back.load(Ordering::Relaxed);
        let called_back = routes.iter().filter(|(node, route)| {
            self.accepts_nothing
                || (to_voters && voters.contains(node) && !route.addresses.is_empty())
        });
        let called_back: BTreeSet<NodeId> = called_back.map(|(node, _)| *node).collect();

        for told in to_notify(&state, &self.site, &self.networks).into_iter().filter(|_| !is_behind)
        {
            routes.entry(told.key).or_insert(told.route);
        }
        let reached: BTreeSet<NodeId> = routes.keys().copied().collect();
        self.peers.forget(|node| reached.contains(&node));
        self.connections.set_routes(routes);
        self.keep(&mut keepers, &called_back);
        closed
    }

    /// Returns true while a joining node uses the trust and routes that it got at its admission,
    /// because they are newer than its state.
    fn is_joining(&self, state: &State) -> bool {
        state.applied().index + 1 < self.given
    }

    /// Returns the proven roster, as long as it is newer than the state and none of its signers is
    /// excluded.
    pub(crate) fn roster(&self) -> Option<Arc<ProvenRoster>> {
        let held = self.roster.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        let is_void = held
            .signers
            .iter()
            .any(|(node, site)| self.directive_store.distrusts_node(*node, site));
        (!is_void && held.roster.index > self.local.published.index()).then_some(held)
    }

    /// Uses a roster if it follows from the state or from the proven one, and adds to what is known.
    /// Returns true if so.
    pub(crate) fn take_roster(&self, signed: &SignedRoster) -> bool {
        #[cfg(feature = "tamper")]
        if !self.local.defends(crate::local::tamper::Defence::FindMembers) {
            return false;
        }

        // The voters in the state of a joining node may have been excluded long ago.
        let state = self.local.published.state();
        if self.is_joining(&state) {
            return false;
        }

        let follow = |known: &ProvenRoster| {
            let is_excluded =
                |node, site: &SiteName| self.directive_store.distrusts_node(node, site);
            known.follow(signed, &self.site, is_excluded, &*self.local.verifier)
        };
        let (own, held) = (ProvenRoster::of(&state), self.roster());
        let rank = ProvenRoster::rank;
        let next = held.as_deref().into_iter().chain([&own]).filter_map(follow).max_by_key(rank);
        let Some(next) = next.filter(|next| Some(rank(next)) > held.as_deref().map(rank)) else {
            return false;
        };

        tracing::info!(
            index = next.roster.index,
            "received a newer list of members; using it until the log arrives"
        );
        *self.roster.lock().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(next));
        self.members_changed.notify_one();
        true
    }

    /// Starts or stops keeping reverse connections to the voters. Those in use stay open.
    pub(crate) fn call_voters_back(&self, wanted: bool) {
        #[cfg(feature = "tamper")]
        let wanted = wanted && self.local.defends(crate::local::tamper::Defence::FindMembers);

        if self.calls_voters_back.swap(wanted, Ordering::Relaxed) != wanted {
            self.members_changed.notify_one();
        }
    }

    /// Installs a bundle if it differs from `current`. Returns how many connections were closed
    /// because of it.
    fn install(&self, mut bundle: Bundle, current: &Bundle) -> usize {
        let sequence = std::mem::replace(&mut bundle.sequence, current.sequence);
        if bundle == *current {
            return 0;
        }

        bundle.sequence = sequence.max(current.sequence + 1);
        match self.trust.set_bundle(bundle) {
            Ok(applied) => {
                let closed = applied.closed.len();
                tracing::info!(sequence = applied.sequence, closed, "updated the trust bundle");
                closed
            }
            Err(error) => {
                tracing::error!(%error,
                    "cannot install the new trust bundle; changes of members have no effect on connections until it \
                     succeeds");
                0
            }
        }
    }

    /// Returns the nodes with an open connection.
    pub(crate) fn connected(&self) -> BTreeSet<NodeId> {
        let node = |subject: &Subject| match subject {
            Subject::Node(node) => Some(*node),
            _ => None,
        };
        self.trust.connections().iter().filter_map(|peer| node(&peer.id.subject)).collect()
    }

    /// Closes the connections of a node that sent something invalid. It may connect again.
    pub(crate) fn hang_up(&self, node: NodeId, why: &str) {
        let of_node = |id: &SpiffeId| id.subject == Subject::Node(node);
        let ids: BTreeSet<SpiffeId> =
            self.trust.connections().iter().map(|peer| peer.id.clone()).filter(of_node).collect();
        for id in ids {
            self.trust.hang_up(&id, why);
        }
    }

    fn keep(&self, keepers: &mut BTreeMap<NodeId, Keeper>, called_back: &BTreeSet<NodeId>) {
        keepers.retain(|node, _| called_back.contains(node));
        for node in called_back {
            keepers.entry(*node).or_insert_with(|| self.connections.keep_reverse(*node));
        }
    }
}
