//! Members that were admitted while this node was offline.
//!
//! If one of them became the leader, this node would refuse its connections. Then it would never
//! receive the entries that admit that member. So each exchange of heads also contains the last
//! change of members. A node that lacks that change **and receives no entries** asks the peer for
//! the members. It uses those that its own state lacks only for connections, and only until its
//! state has caught up or some time has passed. A joining node uses them until its state has
//! reached its own admission, however long that takes.
//!
//! A malicious peer could report members that do not exist, which could then connect. Their entries
//! are checked like those of any leader. If they show a different history, this node halts alone.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use verbund_identity::TrustDomain;
use verbund_machine::State;
use verbund_model::resource::{Address, Der};
use verbund_model::{NodeId, SiteName};
use verbund_tls::{Bundle, Domain, Route};

use super::route::route_to;

/// How long a report is used if the state does not catch up.
const HOLDS: Duration = Duration::from_secs(30);
/// The maximum number of unknown members that are accepted in one report.
const MAX_MEMBERS: usize = 1024;

/// A member, as peers report it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Member {
    node: NodeId,
    site: SiteName,
    anchors: Vec<Der>,
    addresses: Vec<Address>,
}

/// The members that a peer reported last.
#[derive(Debug, Default)]
pub(crate) struct ReportedMembers(Mutex<Option<MissedMembers>>);

impl ReportedMembers {
    pub(crate) fn set(&self, members: MissedMembers) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(members);
    }

    /// Returns the report as long as `state` lacks something from it.
    pub(super) fn get(&self, state: &State) -> Option<MissedMembers> {
        let mut reported = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if reported.as_ref().is_some_and(|reported| !reported.holds(state)) {
            *reported = None;
        }
        reported.clone()
    }
}

/// A peer's report of members.
#[derive(Clone, Debug)]
pub(crate) struct MissedMembers {
    index: u64,
    members: Vec<Member>,
    since: Instant,
}

/// Returns the members that changed after the index `since`.
pub(crate) fn members_since(state: &State, since: u64) -> Vec<Member> {
    let member = |(node, site): (&verbund_machine::Held<_>, &verbund_machine::Held<_>)| {
        let (node, site): (&verbund_model::resource::Node, &verbund_model::resource::Site) =
            (&node.value, &site.value);
        Member {
            node: node.id,
            site: site.name.clone(),
            anchors: site.anchors.clone(),
            addresses: node.addresses.clone(),
        }
    };
    state
        .active_nodes()
        .filter(|(node, site)| node.version.max(site.version) > since)
        .map(member)
        .collect()
}

/// Returns the members in a peer's answer that the state lacks. Returns `None` if the answer is
/// malformed or too long.
fn unknown_of(told: &[u8], state: &State) -> Option<Vec<Member>> {
    let mut members: Vec<Member> = serde_json::from_slice(told).ok()?;
    members.retain(|member| state.node(&member.node).is_none());
    (members.len() <= MAX_MEMBERS).then_some(members)
}

/// Returns the index of the last change of a site or node.
pub(crate) fn last_change(state: &State) -> u64 {
    let nodes = state.nodes().map(|node| node.version);
    nodes.chain(state.sites().map(|site| site.version)).max().unwrap_or(0)
}

impl MissedMembers {
    /// Reads a peer's answer, which describes the state at `index`. Returns `None` if it is
    /// malformed or too long.
    pub(crate) fn read(index: u64, answer: &[u8], state: &State) -> Option<Self> {
        Some(Self { index, members: unknown_of(answer, state)?, since: Instant::now() })
    }

    /// Returns true if the report is recent and newer than the state.
    fn holds(&self, state: &State) -> bool {
        state.applied().index < self.index && self.since.elapsed() < HOLDS
    }

    /// Adds the trust domains that the bundle lacks.
    pub(super) fn add_domains(&self, state: &State, bundle: &mut Bundle) {
        for member in self.unknown(state) {
            let anchors = member.anchors.iter().map(|anchor| anchor.0.clone()).collect();
            bundle
                .domains
                .entry(domain_of(state, member))
                .or_insert(Domain { anchors, ..Domain::default() });
        }
    }

    /// Returns routes to the nodes that the state lacks, as [`route_to`] does.
    pub(super) fn routes<'a>(
        &'a self,
        state: &'a State,
        networks: &'a BTreeSet<String>,
    ) -> impl Iterator<Item = (NodeId, Route)> + 'a {
        self.unknown(state).map(move |member| {
            (
                member.node,
                route_to(domain_of(state, member), member.node, &member.addresses, networks),
            )
        })
    }

    fn unknown<'a>(&'a self, state: &'a State) -> impl Iterator<Item = &'a Member> {
        self.members.iter().filter(|member| state.node(&member.node).is_none())
    }
}

fn domain_of(state: &State, member: &Member) -> TrustDomain {
    TrustDomain { site: member.site.clone(), federation: state.federation().value.name.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a state with one site, `nord`, and its node.
    fn state() -> State {
        let genesis = include_str!("../../../machine/tests/golden/genesis.hex").trim();
        let byte = |at| u8::from_str_radix(&genesis[at..at + 2], 16).unwrap();
        State::from_genesis(&(0..genesis.len()).step_by(2).map(byte).collect::<Vec<u8>>()).unwrap()
    }

    fn told(nodes: impl Iterator<Item = u64>) -> Vec<u8> {
        let member = |node| Member {
            node: NodeId(node),
            site: format!("site-{node}").parse().unwrap(),
            anchors: vec![Der(vec![7; 600])],
            addresses: vec!["site.example:7100".parse().unwrap()],
        };
        serde_json::to_vec(&nodes.map(member).collect::<Vec<_>>()).unwrap()
    }

    #[test]
    fn too_many_unknown_members_are_rejected() {
        let state = state();
        let known = state.active_nodes().next().unwrap().0.value.id;
        let strangers = |count| (0..count).map(|number| 1_000_000 + number);
        let members =
            unknown_of(&told(strangers(MAX_MEMBERS as u64).chain([known.0])), &state).unwrap();
        assert_eq!(members.len(), MAX_MEMBERS, "known members must not count towards the limit");
        assert!(unknown_of(&told(strangers(MAX_MEMBERS as u64 + 1)), &state).is_none());
        assert!(unknown_of(b"[{}]", &state).is_none());
    }

    #[test]
    fn up_to_date_node_misses_no_members() {
        let state = state();
        assert!(members_since(&state, last_change(&state)).is_empty());
    }
}
