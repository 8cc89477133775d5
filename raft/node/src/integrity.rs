//! Signed log heads. Nodes exchange them every second, outside the log. Differing heads reveal a
//! fork, and equal heads of a majority become a checkpoint.

mod active_sites;
mod checkpoint;
mod exchange;
mod findings;
mod held_leases;
mod known;
mod leader_contact;
mod member_catch_up;
mod schedule;
pub(crate) mod service;
mod witness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use verbund_identity::{Head, SignatureVerifier as _, SignedHead};
use verbund_model::NodeId;
use verbund_model::resource::{Millis, NodeStanding};
use verbund_store::{Archive, DiskWatch, LogStore, Store, StoreFailure};

use crate::directive_store::DirectiveStore;
use crate::local::alarm::Alarm;
use crate::local::proto;
use crate::local::ring::{Ring, STEP};
use crate::local::{HeadSigner, Local};
use crate::peers::missed_members::last_change;
use held_leases::HeldLeases;
use known::{KnownHeads, LAG, Selection};
use witness::Witness;

pub(crate) use exchange::Exchange;
pub use held_leases::Unheld;
pub(crate) use member_catch_up::MemberCatchUp;

/// The maximum number of heads that are read from one message.
const MOST: usize = 256;
/// The number of latest multiples that get a checkpoint. Under load, several multiples pass between
/// two exchanges, and nodes reach them at different times. If only the newest one counted, a
/// majority might never sign the same index.
const MULTIPLES: u64 = 8;
/// The newest heads of other nodes are written to disk after this many exchanges.
const KEEP: u32 = 10;
/// The number of latest exchanges from which a node's delay is calculated.
const EXCHANGES: usize = 16;
/// A node counts as silent after this many intervals without a message.
const RECENT: u32 = 6;
/// After this many exchanges without a message from a node, others are asked for its heads.
const UNHEARD: u32 = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeadSettings {
    /// The time between two exchanges.
    pub interval: Duration,
    /// Every index that is a multiple of this number gets a checkpoint.
    pub checkpoint_every: u64,
    /// If there is no new entry for this long, the last one gets a checkpoint, too.
    pub quiet: Duration,
}

impl Default for HeadSettings {
    fn default() -> Self {
        Self {
            interval: Duration::from_secs(1),
            checkpoint_every: 4096,
            quiet: Duration::from_secs(60),
        }
    }
}

/// A report that a node's disk is nearly full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LowDisk {
    /// When this node learned of it.
    pub since: Millis,
    /// True if the node does not accept any log entries, so it cannot acknowledge them.
    pub full: bool,
}

/// The heads of all nodes, and the results of comparing them.
pub(crate) struct HeadTracker {
    local: Arc<Local>,
    ring: Arc<Ring>,
    directive_store: Arc<DirectiveStore>,
    signer: Arc<dyn HeadSigner>,
    settings: HeadSettings,
    /// A head is only signed once its entries are durable here.
    log: LogStore,
    archive: Arc<Archive>,
    disk: Arc<DiskWatch>,
    witness: Witness,
    known_heads: Mutex<KnownHeads>,
    started: Instant,
    pub(crate) held_leases: Arc<HeldLeases>,
}

impl HeadTracker {
    pub(crate) fn new(
        local: Arc<Local>,
        ring: Arc<Ring>,
        directive_store: Arc<DirectiveStore>,
        signer: Arc<dyn HeadSigner>,
        settings: HeadSettings,
        store: &Store,
    ) -> Result<Self, StoreFailure> {
        let witness =
            Witness::open(store.tables().clone(), local.generation, settings.interval * KEEP)?;

        Ok(Self {
            started: Instant::now(),
            held_leases: Arc::new(HeldLeases::new(local.clone())),
            local,
            ring,
            directive_store,
            signer,
            settings,
            log: store.log().clone(),
            archive: store.archive().clone(),
            disk: store.disk().clone(),
            witness,
            known_heads: Mutex::new(KnownHeads::new()),
        })
    }

    fn known_heads(&self) -> MutexGuard<'_, KnownHeads> {
        self.known_heads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Signs a head of this node. Returns `None` and logs the error if the key cannot be used.
    fn sign(&self, head: Head) -> Option<SignedHead> {
        let (federation, generation, node) =
            (self.local.federation, self.local.generation, self.local.id);
        match self.signer.sign(&SignedHead::message(&federation, generation, &head, node)) {
            Ok(signature) => Some(SignedHead { federation, generation, head, node, signature }),
            Err(error) => {
                tracing::error!(%error,
                    "cannot sign a log head with the node's key; retrying, check the key if this persists");
                None
            }
        }
    }

    /// Signs the newest head and those at the marks. Blocks on the disk and the key.
    fn sign_due(&self) {
        let Some(newest) = self.ring.newest() else { return };
        let wanted = self.marks(newest.index);
        let unsigned = wanted.iter().filter(|index| !self.known_heads().own.contains_key(index));
        let due: Vec<Head> = unsigned.filter_map(|index| self.ring.at(*index)).collect();

        // Entries are applied before they are durable. If a node signed more than its log contains
        // after a power failure, it would be treated like one with an old disk.
        if !due.is_empty()
            && let Err(error) = self.log.flush()
        {
            tracing::debug!(%error, "log closed; not signing a log head");
            return;
        }
        for signed in due.into_iter().filter_map(|head| self.sign(head)) {
            self.known_heads().own.insert(signed.head.index, signed);
        }

        let mut known_heads = self.known_heads();
        known_heads.note_applied(newest.index, Instant::now());
        known_heads.keep_own(&wanted, newest.index);
        if known_heads.newest.0 != newest.index {
            known_heads.newest = (newest.index, Instant::now());
        }
    }

    /// Returns the indexes whose heads this node sends: the newest, the last multiple of [`STEP`],
    /// and the multiples that get a checkpoint.
    fn marks(&self, newest: u64) -> BTreeSet<u64> {
        let multiples = self.multiples(newest);
        multiples.chain([newest, newest - newest % STEP]).filter(|index| *index > 0).collect()
    }

    /// Returns the last multiples up to `newest` that get a checkpoint, the newest first.
    fn multiples(&self, newest: u64) -> impl Iterator<Item = u64> + use<> {
        let every = self.settings.checkpoint_every.max(1);
        let last = newest / every;
        (last.saturating_sub(MULTIPLES - 1)..=last)
            .rev()
            .map(move |count| count * every)
            .filter(|index| *index > 0)
    }

    /// Returns a request for a peer's new heads. If it is the peer's turn, it also asks for the
    /// heads of those `others` that this node does not hear itself.
    fn request(&self, peer: NodeId, turn: bool, others: &[NodeId]) -> proto::HeadsMessage {
        let mut known_heads = self.known_heads();
        let is_unheard = |node: &NodeId| {
            let heard = known_heads.heard.get(node);
            heard.is_none_or(|(at, _)| at.elapsed() > UNHEARD * self.settings.interval)
        };
        let unheard = others.iter().filter(|node| turn && **node != peer && is_unheard(node));
        let wanted = unheard
            .map(|node| known_heads.want(*node))
            .chain([known_heads.want_own(peer)])
            .collect();

        let heads = known_heads.for_request(turn);
        drop(known_heads);
        proto::HeadsMessage { wanted, ..self.message(heads) }
    }

    fn answer(&self, request: &proto::HeadsMessage) -> proto::HeadsMessage {
        let heads = self.known_heads().for_answer(self.local.id, &request.wanted);
        self.message(heads)
    }

    fn message(&self, Selection { own, relayed }: Selection) -> proto::HeadsMessage {
        let members = last_change(&self.local.published.state());
        let [directives, receipts] =
            self.directive_store.digests().map(|digest| digest.0.to_vec().into());
        let clock = self.local.clock.now();
        let (low_disk, full_disk) = (self.disk.is_low(), self.disk.is_full());
        let message = proto::HeadsMessage {
            own,
            relayed,
            clock,
            jump: self.local.peer_clocks.jump(clock),
            members,
            directives,
            receipts,
            twice: None,
            low_disk,
            full_disk,
            hears_no_leader: self.local.published.age().unwrap_or_else(|| self.started.elapsed())
                >= LAG,
            unheld: self.held_leases.report(),
            wanted: Vec::new(),
            asks: true,
            format: self.local.known_format(),
            may_skip: false,
        };
        #[cfg(feature = "tamper")]
        let message = self.tampered(message);
        message
    }

    #[cfg(feature = "tamper")]
    fn tampered(&self, mut message: proto::HeadsMessage) -> proto::HeadsMessage {
        if let Some(head) = self.local.tamper.other_head(self.ring.newest()) {
            message.own = self.sign(head).iter().map(proto::json).collect();
        }
        message.asks &= message.format >= verbund_machine::MIN_FORMAT;
        message
    }

    /// Reads a peer's message, and compares its heads.
    pub(crate) fn take(&self, from: NodeId, message: &proto::HeadsMessage) {
        self.local.peer_clocks.note(from, message.clock, message.jump);
        self.held_leases.take(from, &message.unheld);

        let mut known_heads = self.known_heads();
        known_heads.heard.insert(from, (Instant::now(), message.members));
        known_heads.leader_contact.note(from, message.hears_no_leader, Instant::now());
        if message.low_disk {
            let since = self.local.clock.now();
            known_heads.low_disks.entry(from).or_insert(LowDisk { since, full: false }).full =
                message.full_disk;
        } else {
            known_heads.low_disks.remove(&from);
        }

        let own = message.own.iter().map(|bytes| (bytes, true));
        let all = own.chain(message.relayed.iter().map(|bytes| (bytes, false))).take(MOST);
        let new: Vec<(&Bytes, bool)> = all.filter(|(bytes, _)| !known_heads.knows(bytes)).collect();
        drop(known_heads);
        if new.is_empty() {
            return;
        }

        for (bytes, is_own) in new {
            let Ok(head) = serde_json::from_slice::<SignedHead>(bytes) else { continue };
            if is_own && head.node != from || self.is_settled(&head) {
                continue;
            }
            if self.is_signed(from, &head) {
                self.note(head);
                self.known_heads().remember(bytes);
            }
        }

        self.judge();
    }

    fn is_settled(&self, head: &SignedHead) -> bool {
        self.known_heads().settled.get(&head.node).is_some_and(|upto| head.head.index <= *upto)
    }

    /// Returns true if the head belongs to this federation, and the registered key of its node
    /// signed it.
    pub(crate) fn is_signed(&self, from: NodeId, head: &SignedHead) -> bool {
        if head.federation != self.local.federation || head.generation != self.local.generation {
            return false;
        }
        let state = self.local.published.state();
        let Some(node) = state.node(&head.node) else { return false };
        let Some(key) = state.key(&node.value.key).filter(|key| !key.value.revoked) else {
            return false;
        };
        let signed =
            self.local.verifier.verify(&key.value.key, &head.signed_message(), &head.signature);
        if !signed {
            self.local.raise(Alarm::ForgedHead { from, node: head.node });
        }
        signed
    }

    /// Adds a head. Raises an alarm if the same node signed a different head for that index.
    fn note(&self, head: SignedHead) {
        if head.node == self.local.id {
            return;
        }
        self.witness.note(&head);
        let mut known_heads = self.known_heads();
        if let Some(known) = known_heads.seen.enter(&head) {
            known_heads.findings.keep_proof(&head);
            drop(known_heads);
            self.local
                .raise(Alarm::Equivocation { one: Box::new(known), other: Box::new(head.clone()) });
            self.compare(&head);
        }
    }

    /// Compares a head with this node's own history, if that still contains the index.
    fn compare(&self, head: &SignedHead) {
        let Some(own) = self.ring.at(head.head.index) else { return };
        self.local.counters.heads_compared.add(1);
        self.known_heads().findings.note(head, own == head.head);
    }

    /// Compares all heads whose index is applied by now, and raises alarms.
    fn judge(&self) {
        let applied = self.ring.newest().map_or(0, |head| head.index);
        let due = {
            let mut known_heads = self.known_heads();
            let mut due = known_heads.seen.due(applied);
            due.retain(|head| !known_heads.findings.knows(head.node, head.head.index));
            due
        };
        due.iter().for_each(|head| self.compare(head));
        self.conclude();
    }

    fn conclude(&self) {
        let state = self.local.published.state();
        let voters = state.membership().0.voters();
        let me = self.local.id;
        let differing = self.known_heads().findings.differing();
        if differing.is_empty() {
            return;
        }

        let i_vote = voters.contains(&me);
        for head in &differing {
            let index = head.head.index;
            if !voters.contains(&head.node) {
                self.local.raise(Alarm::LearnerDiffers { node: head.node, index });
            } else if i_vote {
                let own = self.ring.at(index).and_then(|own| self.sign(own));
                if let Some(own) = own {
                    self.fork(index, own, head.clone());
                }
            } else if let Some(other) = self.known_heads().findings.agreeing_voter(&voters, index) {
                self.fork(index, other, head.clone());
            }
        }

        let against: Vec<NodeId> =
            differing.iter().map(|h| h.node).filter(|node| voters.contains(node)).collect();
        if !i_vote && against.len() * 2 > voters.len() {
            let own = differing.iter().find_map(|head| self.ring.at(head.head.index));
            if let Some(own) = own {
                self.local.raise(Alarm::Diverged { own, voters: against });
            }
        }
    }

    fn fork(&self, index: u64, one: SignedHead, other: SignedHead) {
        #[cfg(feature = "tamper")]
        if !self.local.defends(crate::local::tamper::Defence::Fork) {
            return;
        }
        self.local.raise(Alarm::Fork { index, one: Box::new(one), other: Box::new(other) });
    }

    /// Notes the duration of an exchange.
    pub(crate) fn note_took(&self, node: NodeId, took: Duration) {
        let mut known_heads = self.known_heads();
        let last = known_heads.took.entry(node).or_default();
        last.truncate(EXCHANGES - 1);
        last.push_front(took);
    }

    /// Returns the round-trip time to each node. The shortest of the last exchanges counts, because
    /// the others include waiting for a processor.
    pub(crate) fn delays(&self) -> BTreeMap<NodeId, Duration> {
        let known_heads = self.known_heads();
        known_heads
            .took
            .iter()
            .filter_map(|(node, last)| Some((*node, *last.iter().min()?)))
            .collect()
    }

    /// Returns the nodes that sent a message during the last few exchanges.
    pub(crate) fn answering(&self) -> BTreeSet<NodeId> {
        let (known_heads, recent) = (self.known_heads(), RECENT * self.settings.interval);
        let heard = known_heads.heard.iter().filter(|(_, (at, _))| at.elapsed() <= recent);
        heard.map(|(node, _)| *node).collect()
    }

    /// Returns the nodes that still begin exchanges, and whose disks are not full. A node whose disk
    /// hangs only answers, because it writes between two exchanges.
    pub(crate) fn working(&self) -> BTreeSet<NodeId> {
        let (known_heads, recent) = (self.known_heads(), RECENT * self.settings.interval);
        let is_full = |node: &NodeId| known_heads.low_disks.get(node).is_some_and(|disk| disk.full);
        let calling = known_heads.called.iter().filter(|(_, at)| at.elapsed() <= recent);
        calling.map(|(node, _)| *node).filter(|node| !is_full(node)).collect()
    }

    /// Returns the nodes that sent a message within `recent`, and whose disks have free space.
    pub(crate) fn with_room(&self, recent: Duration) -> BTreeSet<NodeId> {
        let known_heads = self.known_heads();
        let heard = known_heads
            .heard
            .iter()
            .filter(|(_, (at, _))| at.elapsed() <= recent)
            .map(|(node, _)| *node);
        heard.filter(|node| !known_heads.low_disks.contains_key(node)).collect()
    }

    /// Returns the nodes that have missed an entry or have not heard the leader for seconds, and
    /// when this node noticed it.
    pub(crate) fn lagging(&self) -> BTreeMap<NodeId, Millis> {
        self.known_heads().lagging.clone()
    }

    /// Forgets the status of nodes that are no longer members.
    pub(crate) fn forget(&self, is_gone: impl Fn(&NodeId) -> bool) {
        self.known_heads().forget_nodes(is_gone);
    }

    /// `leader` is the leader with which this node is in contact.
    fn note_lagging(&self, leader: Option<NodeId>) {
        let (mut known_heads, now) = (self.known_heads(), Instant::now());
        known_heads.leader_contact.follow(leader, now);
        let lagging: Vec<NodeId> =
            known_heads.heard.keys().filter(|node| known_heads.lags(node, now)).copied().collect();
        known_heads.lagging.retain(|node, _| lagging.contains(node));
        let since = self.local.clock.now();
        lagging.into_iter().for_each(|node| {
            known_heads.lagging.entry(node).or_insert(since);
        });
    }

    /// Returns the nodes whose disks are nearly full, as they last reported.
    pub(crate) fn low_disks(&self) -> BTreeMap<NodeId, LowDisk> {
        self.known_heads().low_disks.clone()
    }

    /// Returns the time since the last message of each node, and the index of its newest signed
    /// head.
    pub(crate) fn heard(&self) -> BTreeMap<NodeId, (Duration, Option<u64>)> {
        let known_heads = self.known_heads();
        known_heads
            .heard
            .iter()
            .map(|(node, (at, _))| (*node, (at.elapsed(), known_heads.seen.newest(node))))
            .collect()
    }

    /// Returns the greatest index for which each other active node has ever signed a head, as far
    /// as this node knows.
    pub(crate) fn newest_seen(&self) -> BTreeMap<NodeId, u64> {
        let state = self.local.published.state();
        let mut seen = self.witness.indexes();
        seen.retain(|node, _| {
            state.node(node).is_some_and(|node| node.value.standing == NodeStanding::Active)
        });
        seen
    }

    /// Returns the newest head of another node that this one has ever seen.
    pub(crate) fn witnessed(&self, node: NodeId) -> Option<SignedHead> {
        self.witness.of(node)
    }

    /// Writes the newest heads of other nodes to disk, if that is due or `at_once` is set. Blocks
    /// on the disk.
    pub(crate) fn keep_witness(&self, at_once: bool) {
        self.witness.keep(at_once);
    }

    /// Returns the nodes that know of a change of members after `applied`. Those with the newest
    /// change come first, then those with the latest message.
    pub(crate) fn knowing_newer_members(&self, applied: u64) -> Vec<NodeId> {
        let known_heads = self.known_heads();
        let knowing = known_heads.heard.iter().filter(|(_, (_, members))| *members > applied);
        let mut knowing: Vec<(u64, Instant, NodeId)> =
            knowing.map(|(node, (heard, members))| (*members, *heard, *node)).collect();
        knowing.sort_unstable_by(|one, other| other.cmp(one));
        knowing.into_iter().map(|(.., node)| node).collect()
    }

    /// Clears all alarms if an operator has asked for it. If their causes persist, they return with
    /// the next entries.
    fn clear_if_asked(&self) {
        if !self.local.alarms.are_to_be_cleared() {
            return;
        }
        self.clear();
        match self.local.alarms.clear() {
            Ok(()) => tracing::info!("alarms cleared by an operator"),
            Err(error) => {
                tracing::error!(%error, "cannot clear the alarms; they remain in effect, retrying")
            }
        }
    }

    /// Forgets the results of comparisons. Nodes whose alarms are not cleared yet still send the
    /// same heads, which would raise the alarm again. So the heads of the nodes that differed are
    /// ignored up to the newest known index.
    fn clear(&self) {
        let newest = self.witness.indexes();
        let mut known_heads = self.known_heads();
        let guilty: BTreeSet<NodeId> =
            known_heads.findings.proofs().iter().map(|head| head.node).collect();
        known_heads.settled.extend(newest.into_iter().filter(|(node, _)| guilty.contains(node)));
        known_heads.forget();
    }
}
