//! Rosters: signed lists of the members, for a node that cannot get them from the log.
//!
//! A node that was offline may know none of the running nodes, or only old addresses and anchors.
//! It accepts a newer roster from any source if a majority of the voters that it knows has signed
//! it. That roster names the voters who may sign the next one.
//!
//! A roster only serves connections, directives and the wait for them, until the state has caught
//! up. It lifts no exclusion, and signatures of excluded nodes do not count.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use verbund_identity::envelope::pae;
use verbund_identity::{Directive, SignatureVerifier, TrustDomain};
use verbund_machine::State;
use verbund_model::resource::{
    Action, Address, CoordinatorSet, CryptoProfile, Der, Federation, SignedDirective,
};
use verbund_model::{FederationId, Hash, KeyId, NodeId, PublicKey, SiteName};
use verbund_tls::{Bundle, Route};

use super::missed_members::last_change;
use super::route::route_to;
use super::transport::leaving;

const ROSTER_TYPE: &str = "application/vnd.verbund.roster.v1+json";

/// The members at one index. All replicas must write the same JSON, or their signatures do not add
/// up.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Roster {
    federation: FederationId,
    pub(crate) generation: u32,
    /// The last entry that changed anything in it.
    pub(crate) index: u64,
    /// The current and the planned voters. A majority of either may sign the next roster, so a voter
    /// that leaves has time to sign for its successor.
    voters: [BTreeSet<NodeId>; 2],
    nodes: BTreeMap<NodeId, ListedNode>,
    sites: BTreeMap<SiteName, ListedSite>,
    pub(super) profile: CryptoProfile,
    /// With the log format, they let a node accept a repair, and the directives before it.
    coordinators: Coordinators,
    pub(crate) format: u32,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ListedNode {
    site: SiteName,
    key: PublicKey,
    addresses: Vec<Address>,
}

/// The parts of a site's [`verbund_tls::Domain`] that come from the state.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ListedSite {
    anchors: Vec<Der>,
    leaving: BTreeMap<KeyId, BTreeSet<KeyId>>,
    retired: BTreeSet<KeyId>,
}

/// A list of the members, with the signatures of the nodes that have seen it in their state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SignedRoster {
    /// The JSON that was signed.
    pub roster: String,
    pub signatures: BTreeMap<NodeId, Der>,
}

impl SignedRoster {
    pub(crate) fn unsigned(roster: &Roster) -> Self {
        // This cannot fail, because all keys of its maps are names or numbers.
        let roster = serde_json::to_string(roster).unwrap_or_default();
        Self { roster, signatures: BTreeMap::new() }
    }

    /// Returns the bytes that a node's registered key signs.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        pae(ROSTER_TYPE, self.roster.as_bytes())
    }

    /// Parses the roster. Does not check signatures.
    pub(crate) fn read(&self) -> Option<Roster> {
        serde_json::from_str(&self.roster).ok()
    }
}

/// Returns the index of a state's roster.
pub(crate) fn index_of(state: &State) -> u64 {
    let profile = state.crypto_profiles().next_back().map_or(0, |held| held.version);
    let switches = state
        .proposals()
        .filter(|held| held.value.done && matches!(held.value.action, Action::SwitchOn { .. }));
    let rules = switches.map(|held| held.version).fold(state.federation().version, u64::max);

    last_change(state).max(state.last_change_of_voters()).max(profile).max(rules)
}

/// Returns the registered key of a node, also of a removed one.
pub(crate) fn key_of(state: &State, node: NodeId) -> Option<&PublicKey> {
    Some(&state.key(&state.node(&node)?.value.key)?.value.key)
}

impl Roster {
    pub(crate) fn of(state: &State) -> Self {
        let (mut nodes, mut sites) = (BTreeMap::new(), BTreeMap::new());
        for (node, site) in state.active_nodes() {
            let (node, site) = (&node.value, &site.value);
            let Some(key) = key_of(state, node.id).cloned() else { continue };

            let addresses = node.addresses.clone();
            nodes.insert(node.id, ListedNode { site: site.name.clone(), key, addresses });

            let (anchors, retired) = (site.anchors.clone(), site.retired.clone());
            sites
                .insert(site.name.clone(), ListedSite { anchors, leaving: leaving(site), retired });
        }

        let federation = &state.federation().value;
        let voters =
            [state.membership().0.configs.last(), state.voter_target(state.applied().index)];
        let recorded = state.directives().map(|held| &held.value);
        let former =
            recorded.filter(|one| one.coordinator_set_version < federation.coordinators.version);

        Self {
            federation: federation.id,
            generation: federation.generation,
            index: index_of(state),
            voters: voters.map(|voters| voters.cloned().unwrap_or_default()),
            nodes,
            sites,
            profile: state.crypto_profile(),
            coordinators: Coordinators {
                current: federation.coordinators.clone(),
                directives: former.map(|one| one.hash).collect(),
            },
            format: state.format(),
        }
    }

    /// Returns the current voters.
    pub(crate) fn voters(&self) -> &BTreeSet<NodeId> {
        &self.voters[0]
    }

    /// Returns true for a current or planned voter.
    pub(crate) fn has_voter(&self, node: NodeId) -> bool {
        self.voters.iter().any(|voters| voters.contains(&node))
    }

    /// Returns each node with its site.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = (NodeId, &SiteName)> {
        self.nodes.iter().map(|(id, node)| (*id, &node.site))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Coordinators {
    current: CoordinatorSet,
    /// The recorded directives of former coordinators.
    directives: BTreeSet<Hash>,
}

/// A roster that follows from this node's state, by a chain of signatures.
#[derive(Clone, Debug)]
pub(crate) struct ProvenRoster {
    pub(crate) roster: Roster,
    /// The nodes whose signatures counted anywhere in the chain.
    pub(super) signers: BTreeMap<NodeId, SiteName>,
    /// True if a majority of sites signed each step. Voters alone must not decide whose answers
    /// about directives suffice.
    pub(crate) sites_agree: bool,
    /// Those of the last step on which the sites agree. Voters alone must not name coordinators.
    coordinators: Coordinators,
}

impl ProvenRoster {
    pub(crate) fn of(state: &State) -> Self {
        let roster = Roster::of(state);
        let coordinators = roster.coordinators.clone();
        Self { roster, signers: BTreeMap::new(), sites_agree: true, coordinators }
    }

    /// Returns a value that is greater for the roster that proves more.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        (self.coordinators.current.version, self.roster.index, self.sites_agree)
    }

    /// Returns an exclusion or a repair that the roster lists, or that its coordinators have signed.
    pub(crate) fn verify(
        &self,
        signed: &SignedDirective,
        known: &Federation,
        verifier: &dyn SignatureVerifier,
    ) -> Option<Directive> {
        let directive = if self.coordinators.directives.contains(&Directive::hash_of(signed)) {
            Directive::from_payload(&signed.payload.0)
        } else {
            let coordinators = self.coordinators.current.clone();
            Directive::verify(signed, &Federation { coordinators, ..known.clone() }, verifier)
        };

        directive.ok().filter(|directive| directive.order.recovery().is_none())
    }

    /// Adds the listed sites, nodes and addresses. Replaces the anchors of known sites only if the
    /// sites agree: otherwise voters could answer in their names, and lock the real ones out.
    pub(super) fn add_to(
        &self,
        state: &State,
        networks: &BTreeSet<String>,
        (bundle, routes): (&mut Bundle, &mut BTreeMap<NodeId, Route>),
    ) {
        let federation = &state.federation().value.name;
        let domain_of =
            |site: &SiteName| TrustDomain { site: site.clone(), federation: federation.clone() };

        let sites = self.roster.sites.iter();
        for (name, site) in sites.filter(|(name, _)| self.sites_agree || state.site(name).is_none())
        {
            let domain = bundle.domains.entry(domain_of(name)).or_default();
            domain.anchors = site.anchors.iter().map(|anchor| anchor.0.clone()).collect();
            domain.leaving.clone_from(&site.leaving);
            domain.refused_keys.extend(&site.retired);
        }

        for (id, node) in &self.roster.nodes {
            let mut listed = route_to(domain_of(&node.site), *id, &node.addresses, networks);
            let route = routes.entry(*id).or_insert_with(|| listed.clone());
            listed.addresses.retain(|address| !route.addresses.contains(address));
            route.addresses.extend(listed.addresses);
        }
    }

    /// Returns the next step of the chain, if `signed` is newer and enough voters have signed it.
    /// `own` is this node's site.
    pub(crate) fn follow(
        &self,
        signed: &SignedRoster,
        own: &SiteName,
        is_excluded: impl Fn(NodeId, &SiteName) -> bool,
        verifier: &dyn SignatureVerifier,
    ) -> Option<Self> {
        let (known, roster) = (&self.roster, signed.read()?);
        let is_ours =
            (roster.federation, roster.generation) == (known.federation, known.generation);
        if !is_ours || roster.index <= known.index {
            return None;
        }

        // Check the few voters first, because any stranger can send a roster.
        let message = signed.message();
        let has_signed = |id: &NodeId| {
            known.nodes.get(id).zip(signed.signatures.get(id)).is_some_and(|(node, signature)| {
                !is_excluded(*id, &node.site) && verifier.verify(&node.key, &message, &signature.0)
            })
        };
        let agree = |voters: &BTreeSet<NodeId>| {
            voters.iter().filter(|voter| has_signed(voter)).count() * 2 > voters.len()
        };
        if !known.voters.iter().any(agree) {
            return None;
        }

        let signing: Vec<_> = known.nodes().filter(|(node, _)| has_signed(node)).collect();
        let sites: BTreeSet<_> = signing.iter().map(|(_, site)| *site).chain([own]).collect();
        let sites_agree = self.sites_agree && sites.len() * 2 > known.sites.len();

        let mut signers = self.signers.clone();
        signers.extend(signing.into_iter().map(|(node, site)| (node, site.clone())));
        let agreed = if sites_agree { &roster.coordinators } else { &self.coordinators };
        Some(Self { coordinators: agreed.clone(), roster, signers, sites_agree })
    }
}
