//! The known heads, and the selection that is sent. Neither reading a message nor writing one
//! iterates over all known heads.

use std::collections::{BTreeMap, BTreeSet, HashSet, VecDeque};
use std::ops::Bound;
use std::time::{Duration, Instant};

use bytes::Bytes;
use verbund_identity::SignedHead;
use verbund_model::NodeId;
use verbund_model::resource::Millis;

use super::LowDisk;
use super::active_sites::ActiveSites;
use super::findings::Findings;
use super::leader_contact::LeaderContact;
use crate::local::proto;
use crate::local::ring::STEP;

/// The number of heads that are kept for each other node.
const KEPT: usize = 96;
/// The maximum number of nodes whose heads are forwarded in one message. The others follow in the
/// next messages.
const RELAYED: usize = 100;
/// The number of heads that are recognised by their bytes, so that they are not verified again.
/// Large federations keep more.
const KNOWN: usize = 1024;
/// The number of such heads for each node.
const KNOWN_OF_EACH: usize = 16;
/// A node that has missed an entry for this long is not receiving the leader's messages. On a slow
/// link, an entry may take a second.
pub(super) const LAG: Duration = Duration::from_secs(5);
/// The number of exchanges in which a new head of this node is sent to all peers unasked.
const NEWS: u8 = 3;

pub(super) struct KnownHeads {
    /// This node's signed heads, by index.
    pub(super) own: BTreeMap<u64, SignedHead>,
    /// Those that peers need, by index.
    outgoing: BTreeMap<u64, Outgoing>,
    pub(super) seen: PeerHeads,
    pub(super) findings: Findings,
    /// The bytes of known heads. Each of them arrives several times, and checking it again would be
    /// expensive.
    known: HashSet<Box<[u8]>>,
    /// The index of each peer's newest head at its last answer.
    answered: BTreeMap<NodeId, u64>,
    /// An operator has cleared the alarms about these nodes. Their heads are ignored up to these
    /// indexes.
    pub(super) settled: BTreeMap<NodeId, u64>,
    /// The last node whose heads were forwarded.
    relayed: NodeId,
    /// For each other node, the time of its last message, and the index at which members last
    /// changed as far as it knows.
    pub(super) heard: BTreeMap<NodeId, (Instant, u64)>,
    /// When each node last began an exchange itself.
    pub(super) called: BTreeMap<NodeId, Instant>,
    /// The nodes whose disks are nearly full, as they last reported.
    pub(super) low_disks: BTreeMap<NodeId, LowDisk>,
    /// The duration of the last exchanges with each node.
    pub(super) took: BTreeMap<NodeId, VecDeque<Duration>>,
    /// The nodes that have not received the leader's messages for seconds, and when this node
    /// noticed it, by its own clock.
    pub(super) lagging: BTreeMap<NodeId, Millis>,
    pub(super) leader_contact: LeaderContact,
    /// The newest index, and when it was reached.
    pub(super) newest: (u64, Instant),
    /// The index that this node had applied at each of its last exchanges.
    applied: VecDeque<(Instant, u64)>,
    /// Its index, and when it was written.
    pub(super) last_checkpoint: Option<(u64, Instant)>,
    pub(super) active_sites: ActiveSites,
}

/// A head of this node, ready to be sent.
struct Outgoing {
    bytes: Bytes,
    /// The number of exchanges since it was signed.
    age: u8,
}

/// The heads in one message.
pub(super) struct Selection {
    pub(super) own: Vec<Bytes>,
    pub(super) relayed: Vec<Bytes>,
}

impl KnownHeads {
    pub(super) fn new() -> Self {
        Self {
            own: BTreeMap::new(),
            outgoing: BTreeMap::new(),
            seen: PeerHeads::default(),
            findings: Findings::default(),
            known: HashSet::new(),
            answered: BTreeMap::new(),
            settled: BTreeMap::new(),
            relayed: NodeId(0),
            heard: BTreeMap::new(),
            called: BTreeMap::new(),
            low_disks: BTreeMap::new(),
            lagging: BTreeMap::new(),
            leader_contact: LeaderContact::default(),
            took: BTreeMap::new(),
            newest: (0, Instant::now()),
            applied: VecDeque::new(),
            last_checkpoint: None,
            active_sites: ActiveSites::default(),
        }
    }

    /// Forgets the status of nodes that are no longer members. Evidence is kept.
    pub(super) fn forget_nodes(&mut self, is_gone: impl Fn(&NodeId) -> bool) {
        self.heard.retain(|node, _| !is_gone(node));
        self.called.retain(|node, _| !is_gone(node));
        self.low_disks.retain(|node, _| !is_gone(node));
        self.answered.retain(|node, _| !is_gone(node));
        self.took.retain(|node, _| !is_gone(node));
    }

    /// Notes the index that this node has applied.
    pub(super) fn note_applied(&mut self, index: u64, now: Instant) {
        self.applied.push_back((now, index));
        // Keep one element that is older than `LAG`. It shows which index was applied that long
        // ago.
        while self.applied.get(1).is_some_and(|(at, _)| now.duration_since(*at) >= LAG) {
            self.applied.pop_front();
        }
    }

    /// Returns true if a node still lacks an entry that this one applied at least [`LAG`] ago, or
    /// has not heard the leader for that long.
    pub(super) fn lags(&self, node: &NodeId, now: Instant) -> bool {
        let old = self.applied.front().filter(|(at, _)| now.duration_since(*at) >= LAG);
        old.zip(self.seen.newest(node)).is_some_and(|((_, index), signed)| signed < *index)
            || self.leader_contact.misses_leader(node)
    }

    /// Remembers a head's bytes. If there are too many, all of them are forgotten.
    pub(super) fn remember(&mut self, bytes: &[u8]) {
        if self.known.len() >= KNOWN.max(KNOWN_OF_EACH * self.seen.heads.len()) {
            self.known.clear();
        }
        self.known.insert(bytes.into());
    }

    pub(super) fn knows(&self, bytes: &[u8]) -> bool {
        self.known.contains(bytes)
    }

    /// Begins an exchange: selects this node's heads at the `wanted` indexes, and forgets old ones.
    pub(super) fn keep_own(&mut self, wanted: &BTreeSet<u64>, newest: u64) {
        self.own.retain(|index, _| wanted.contains(index) || index + 8 * STEP > newest);
        prune(&mut self.own, |_| {});

        self.outgoing.retain(|index, _| wanted.contains(index));
        for (index, head) in self.own.iter().filter(|(index, _)| wanted.contains(index)) {
            self.outgoing
                .entry(*index)
                .and_modify(|head| head.age = head.age.saturating_add(1))
                .or_insert_with(|| Outgoing { bytes: proto::json(head), age: 0 });
        }
    }

    /// Forgets all comparisons, and the heads on which they are based.
    pub(super) fn forget(&mut self) {
        self.findings = Findings::default();
        self.seen = PeerHeads::default();
        self.answered.clear();
        self.known.clear();
    }

    /// Returns true if this node has nothing that peers should get at once.
    pub(super) fn is_quiet(&self) -> bool {
        !self.relays_all() && self.outgoing.values().all(|head| head.age >= NEWS)
    }

    /// Returns true if each peer gets all heads in its turn. Once heads differ, any head may prove
    /// that its node has signed two.
    fn relays_all(&self) -> bool {
        !self.findings.proofs().is_empty()
    }

    /// Returns the question for a node's heads that are not known here.
    pub(super) fn want(&self, node: NodeId) -> proto::WantedHeads {
        proto::WantedHeads { node: node.0, after: self.seen.newest(&node).unwrap_or(0) }
    }

    /// Returns the question for a peer's own heads. Those that came unasked do not count, because
    /// the heads for a checkpoint before them may be missing.
    pub(super) fn want_own(&self, peer: NodeId) -> proto::WantedHeads {
        proto::WantedHeads { node: peer.0, after: self.answered.get(&peer).copied().unwrap_or(0) }
    }

    /// Notes that a peer has sent the wanted heads.
    pub(super) fn note_answer(&mut self, peer: NodeId) {
        self.answered.extend(self.seen.newest(&peer).map(|index| (peer, index)));
    }

    /// Selects the heads that a peer gets unasked.
    pub(super) fn for_request(&mut self, turn: bool) -> Selection {
        if !(turn && self.relays_all()) {
            // The newest one is repeated, because the peer may know another head for its index.
            let newest = self.outgoing.keys().next_back().filter(|_| turn);
            return self.select(|index| Some(&index) == newest);
        }

        let mut selection = self.select(|_| true);
        for (node, heads) in self.seen.after(self.relayed).take(RELAYED) {
            self.relayed = node;
            selection.relayed.extend(latest(heads, 0));
        }
        selection
    }

    /// Selects the heads that a peer has asked for. `me` is this node.
    pub(super) fn for_answer(&self, me: NodeId, wanted: &[proto::WantedHeads]) -> Selection {
        let own = wanted.iter().find(|wanted| wanted.node == me.0);
        let mut selection = self.select(|index| own.is_some_and(|own| index > own.after));

        let known = wanted.iter().filter_map(|wanted| {
            Some(latest(self.seen.heads.get(&NodeId(wanted.node))?, wanted.after))
        });
        selection.relayed.extend(known.flatten().take(2 * RELAYED));
        selection
    }

    /// Selects all proofs, and this node's heads that are new or wanted.
    fn select(&self, is_wanted: impl Fn(u64) -> bool) -> Selection {
        let own = self.outgoing.iter().rev();
        let own = own.filter(|(index, head)| head.age < NEWS || is_wanted(**index));
        Selection {
            own: own.map(|(_, head)| head.bytes.clone()).collect(),
            relayed: self.findings.proofs().iter().map(proto::json).collect(),
        }
    }
}

/// Returns a node's newest head, and the last one before it at a multiple of [`STEP`], as far as
/// they come after the index `after`.
fn latest(heads: &BTreeMap<u64, SignedHead>, after: u64) -> impl Iterator<Item = Bytes> {
    let mut later = heads.range((Bound::Excluded(after), Bound::Unbounded)).rev();
    let newest = later.next();
    let mark = later.find(|(index, _)| index.is_multiple_of(STEP));
    newest.into_iter().chain(mark).map(|(_, head)| proto::json(head))
}

/// Verified heads of other nodes, and which of them are not compared with this node's history yet.
#[derive(Default)]
pub(super) struct PeerHeads {
    heads: BTreeMap<NodeId, BTreeMap<u64, SignedHead>>,
    /// Heads stay here until their index is applied.
    undecided: BTreeSet<(u64, NodeId)>,
}

impl PeerHeads {
    /// Adds a head. Returns another head that the same node signed for the same index, if there is
    /// one.
    pub(super) fn enter(&mut self, head: &SignedHead) -> Option<SignedHead> {
        let (node, index) = (head.node, head.head.index);
        let heads = self.heads.entry(node).or_default();
        if let Some(known) = heads.get(&index) {
            return (known.head != head.head).then(|| known.clone());
        }
        heads.insert(index, head.clone());
        self.undecided.insert((index, node));
        prune(heads, |index| {
            self.undecided.remove(&(index, node));
        });
        None
    }

    /// Removes and returns the heads up to index `applied`, because they can now be compared. Each
    /// head is returned once. If its index is no longer in this node's history by then, it can
    /// never be compared.
    pub(super) fn due(&mut self, applied: u64) -> Vec<SignedHead> {
        let later = self.undecided.split_off(&(applied.saturating_add(1), NodeId(0)));
        let due = std::mem::replace(&mut self.undecided, later);
        due.iter().filter_map(|(index, node)| self.heads.get(node)?.get(index).cloned()).collect()
    }

    /// Returns all heads for an index.
    pub(super) fn at(&self, index: u64) -> impl Iterator<Item = &SignedHead> {
        self.heads.values().filter_map(move |heads| heads.get(&index))
    }

    /// Returns the index of a node's newest head.
    pub(super) fn newest(&self, node: &NodeId) -> Option<u64> {
        self.heads.get(node)?.keys().next_back().copied()
    }

    /// Returns the nodes after `last`, and then those from the beginning up to it.
    fn after(
        &self,
        last: NodeId,
    ) -> impl Iterator<Item = (NodeId, &BTreeMap<u64, SignedHead>)> + use<'_> {
        let behind = self.heads.range((Bound::Excluded(last), Bound::Unbounded));
        behind.chain(self.heads.range(..=last)).map(|(node, heads)| (*node, heads))
    }
}

/// Removes old heads, but keeps those at multiples of [`STEP`] longer. Calls `gone` with each
/// removed index.
fn prune(heads: &mut BTreeMap<u64, SignedHead>, mut gone: impl FnMut(u64)) {
    while heads.len() > KEPT {
        let newest = heads.keys().rev().nth(KEPT / 2).copied().unwrap_or(u64::MAX);
        let plain =
            heads.keys().find(|index| **index < newest && !index.is_multiple_of(STEP)).copied();
        let Some(index) = plain.or_else(|| heads.keys().next().copied()) else { return };
        heads.remove(&index);
        gone(index);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_identity::Head;
    use verbund_model::{FederationId, Hash};

    /// More nodes than any federation plans to have.
    const NODES: u64 = 1000;

    fn head(node: u64, index: u64) -> SignedHead {
        SignedHead {
            federation: FederationId(Hash([7; 32])),
            generation: 0,
            head: Head { index, chain: Hash([1; 32]), state: Hash([2; 32]) },
            node: NodeId(node),
            signature: vec![3; 64],
        }
    }

    #[test]
    fn each_head_is_compared_once_its_index_is_applied() {
        let mut seen = PeerHeads::default();
        for node in 1..=NODES {
            (1..=50).for_each(|index| assert_eq!(seen.enter(&head(node, index)), None));
        }
        assert_eq!(seen.due(49).len(), 49 * NODES as usize);
        assert_eq!(seen.due(49).len(), 0, "only new heads may be due");
        seen.enter(&head(5, 49));
        seen.enter(&head(5, 51));
        assert_eq!(seen.due(50).len(), NODES as usize);
        assert_eq!(seen.due(51), [head(5, 51)]);
        let other =
            SignedHead { head: Head { chain: Hash([9; 32]), ..head(5, 51).head }, ..head(5, 51) };
        assert_eq!(seen.enter(&other), Some(head(5, 51)), "two heads for one index");
    }

    #[test]
    fn node_lags_after_seconds_without_new_entries() {
        let (mut known, begin) = (KnownHeads::new(), Instant::now());
        let at = |seconds| begin + Duration::from_secs(seconds);
        known.seen.enter(&head(2, 10));
        known.seen.enter(&head(3, 12));
        for second in 0..10 {
            known.note_applied(if second < 3 { 10 } else { 12 }, at(second));
            assert_eq!(known.lags(&NodeId(2), at(second)), second >= 8, "{second}");
            assert!(!known.lags(&NodeId(3), at(second)), "a node with all entries does not lag");
            assert!(!known.lags(&NodeId(4), at(second)), "an unknown node does not lag");
        }
        known.seen.enter(&head(2, 12));
        assert!(!known.lags(&NodeId(2), at(10)));
    }

    #[test]
    fn heads_of_future_indexes_are_limited() {
        let mut seen = PeerHeads::default();
        (0..10_000).for_each(|step| assert_eq!(seen.enter(&head(1, 1_000_000 + step)), None));
        assert_eq!(seen.heads[&NodeId(1)].len(), KEPT);
        assert_eq!(seen.undecided.len(), KEPT);
    }

    const ME: NodeId = NodeId(1);

    /// Returns the heads of a node after `exchanges` without a new entry.
    fn after_exchanges(exchanges: u8) -> KnownHeads {
        let mut known = KnownHeads::new();
        let wanted: BTreeSet<u64> = (1..=8).map(|count| count * 4096).chain([40_000]).collect();
        known.own = wanted.iter().map(|index| (*index, head(1, *index))).collect();
        (2..=NODES).for_each(|node| assert_eq!(known.seen.enter(&head(node, 40_000)), None));
        (0..exchanges).for_each(|_| known.keep_own(&wanted, 40_000));
        known
    }

    fn counts(selection: &Selection) -> (usize, usize) {
        (selection.own.len(), selection.relayed.len())
    }

    #[test]
    fn only_new_heads_are_sent_unasked() {
        let mut busy = after_exchanges(NEWS);
        assert!(!busy.is_quiet());
        assert_eq!(counts(&busy.for_request(false)), (9, 0));

        let mut idle = after_exchanges(NEWS + 1);
        assert!(idle.is_quiet());
        assert_eq!(counts(&idle.for_request(false)), (0, 0));
        assert_eq!(counts(&idle.for_request(true)), (1, 0));
    }

    #[test]
    fn answer_contains_the_heads_that_the_peer_lacks() {
        let (known, mut peer) = (after_exchanges(NEWS + 1), KnownHeads::new());
        let ask =
            |peer: &KnownHeads| known.for_answer(ME, &[peer.want_own(ME), peer.want(NodeId(3))]);

        // The newest head came unasked, without those for checkpoints.
        peer.seen.enter(&head(1, 40_000));
        let first = ask(&peer);
        assert_eq!(counts(&first), (9, 1));
        for bytes in first.own.iter().chain(&first.relayed) {
            peer.seen.enter(&serde_json::from_slice(bytes).unwrap());
        }
        peer.note_answer(ME);
        assert_eq!(counts(&ask(&peer)), (0, 0));
    }

    #[test]
    fn differing_head_makes_the_node_relay_all() {
        let mut known = after_exchanges(NEWS + 1);
        known.findings.note(&head(3, 7), false);
        assert_eq!(counts(&known.for_answer(ME, &[])), (0, 1));
        assert_eq!(counts(&known.for_request(true)), (9, RELAYED + 1));
    }
}
