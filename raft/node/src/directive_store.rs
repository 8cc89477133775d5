//! The directives and receipts of this node.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::watch;
use verbund_identity::directive::{Directive, Distrust};
use verbund_identity::{SignatureVerifier, SignedReceipt, sha256};
use verbund_machine::State;
use verbund_model::resource::{Federation, Millis, Recovery, SignedDirective};
use verbund_model::{FederationId, Hash, KeyId, NodeId, OrgName, SiteName};
use verbund_store::{StoreFailure, Tables};
use verbund_tls::Bundle;

mod provisional;
mod repairs;
mod rows;

use crate::local::ended::Proven;
pub(crate) use repairs::is_recent;
use rows::Stored;

/// The maximum number of directives that a node holds.
pub(crate) const MAX_DIRECTIVES: usize = 1024;
/// The maximum number of directives from unknown coordinators that are kept for each sender.
const MAX_WAITING: usize = 4;
/// The maximum number of senders for which such directives are kept.
const MAX_SENDERS: usize = 32;
/// The number of rejected directives whose hashes are remembered, so that peers need not send them
/// again.
const MAX_REJECTED: usize = 64;

/// A directive, and what this node knows about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldDirective {
    pub hash: Hash,
    pub directive: Directive,
    /// The signed bytes.
    pub signed: SignedDirective,
    /// When this node received it, by its own clock.
    pub heard: Millis,
    /// The receipts of all nodes, including this one.
    pub receipts: Vec<SignedReceipt>,
    /// Whether the log has recorded it, as far as this node has applied the log.
    pub recorded: bool,
}

/// A directive for which this node has not signed a receipt yet.
pub(crate) struct Unanswered {
    pub(crate) hash: Hash,
    pub(crate) heard: Millis,
    pub(crate) lines: u64,
}

#[derive(Debug)]
struct DirectiveState {
    directive: Directive,
    signed: SignedDirective,
    heard: Millis,
    receipts: BTreeMap<NodeId, SignedReceipt>,
    /// True if all connections that it forbids are closed.
    in_effect: bool,
    /// The number of connections that were closed because of it.
    lines: u64,
    /// The nodes to which this node has forwarded it, because another node could not reach them.
    passed_on: BTreeSet<NodeId>,
    /// Set until the directive is on disk: the federation against which the signatures were
    /// verified.
    unkept: Option<Federation>,
    /// True while only a roster proves it. See [`provisional`].
    is_provisional: bool,
}

impl DirectiveState {
    fn new(
        directive: Directive,
        signed: SignedDirective,
        heard: Millis,
        unkept: Option<Federation>,
    ) -> Self {
        let (receipts, passed_on) = (BTreeMap::new(), BTreeSet::new());
        Self {
            directive,
            signed,
            heard,
            receipts,
            in_effect: false,
            lines: 0,
            passed_on,
            unkept,
            is_provisional: false,
        }
    }
}

#[derive(Debug, Default)]
struct Directives {
    held: BTreeMap<Hash, DirectiveState>,
    /// Directives of unknown coordinators, by the node that sent them, or `None` if a user did.
    aside: BTreeMap<Option<NodeId>, VecDeque<SignedDirective>>,
    declined: VecDeque<Hash>,
    /// All keys, nodes and sites that directives distrust. Entries are never removed.
    distrust: Distrust,
}

impl Directives {
    fn hold(&mut self, hash: Hash, state: DirectiveState) {
        self.distrust.add(&state.directive.order);
        self.held.insert(hash, state);
    }

    /// Returns the directives that the state's coordinators have signed.
    fn verified(&self) -> impl Iterator<Item = (&Hash, &DirectiveState)> {
        self.held.iter().filter(|(_, state)| !state.is_provisional)
    }

    /// Returns the directives that are on disk. Other nodes may rely only on these.
    fn kept(&self) -> impl Iterator<Item = (&Hash, &DirectiveState)> {
        self.held.iter().filter(|(_, state)| state.unkept.is_none())
    }
}

#[derive(Debug)]
pub(crate) struct DirectiveStore {
    tables: Tables,
    /// The federation generation of this node.
    generation: u32,
    directives: Mutex<Directives>,
    /// Increases with every directive and receipt.
    changed: watch::Sender<u64>,
}

impl DirectiveStore {
    /// Loads the directives of earlier runs and verifies them again.
    pub(crate) fn open(
        tables: Tables,
        federation: &FederationId,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Self, StoreFailure> {
        let mut directives = Directives::default();
        for (directive, stored, receipts) in rows::read(&tables, federation, verifier)? {
            let receipts =
                receipts.into_iter().map(|signed| (signed.receipt.node, signed)).collect();
            let hash = Directive::hash_of(&stored.signed);
            // They take effect before the first connection.
            let (signed, heard) = (stored.signed, stored.heard);
            let state = DirectiveState {
                receipts,
                in_effect: true,
                ..DirectiveState::new(directive, signed, heard, None)
            };
            directives.hold(hash, state);
        }
        let (directives, changed) = (Mutex::new(directives), watch::Sender::new(0));
        Ok(Self { tables, generation: 0, directives, changed })
    }

    pub(crate) fn of_generation(self, generation: u32) -> Self {
        Self { generation, ..self }
    }

    fn directives(&self) -> MutexGuard<'_, Directives> {
        self.directives.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn change(&self) {
        self.changed.send_modify(|number| *number += 1);
    }

    /// Returns a number that increases with every directive and receipt.
    pub(crate) fn subscribe(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }

    pub(crate) fn holds(&self, hash: &Hash) -> bool {
        self.directives().held.contains_key(hash)
    }

    /// Returns true if the directive is held and on disk.
    pub(crate) fn has_kept(&self, hash: &Hash) -> bool {
        self.directives().held.get(hash).is_some_and(|state| state.unkept.is_none())
    }

    /// Returns true if the directive is held, and all connections that it forbids are closed.
    pub(crate) fn is_in_effect(&self, hash: &Hash) -> bool {
        self.directives().held.get(hash).is_some_and(|state| state.in_effect)
    }

    /// Returns the directives whose forbidden connections may still be open.
    pub(crate) fn not_in_effect(&self) -> Vec<Hash> {
        let directives = self.directives();
        directives
            .held
            .iter()
            .filter(|(_, state)| !state.in_effect)
            .map(|(hash, _)| *hash)
            .collect()
    }

    /// Notes that all connections which these directives forbid are closed, and how many there
    /// were.
    pub(crate) fn note_effect(&self, hashes: &[Hash], lines: u64) {
        let mut directives = self.directives();
        for hash in hashes {
            if let Some(state) = directives.held.get_mut(hash) {
                state.in_effect = true;
                state.lines += lines;
            }
        }
    }

    pub(crate) fn is_full(&self) -> bool {
        self.directives().verified().count() >= MAX_DIRECTIVES
    }

    /// Holds a verified directive, which distrusts the excluded members from now on. After a
    /// restart it is lost unless [`Self::keep`] has written it to disk. Returns false if it was
    /// already held.
    pub(crate) fn hold(
        &self,
        directive: Directive,
        signed: SignedDirective,
        federation: Federation,
        heard: Millis,
    ) -> bool {
        let hash = Directive::hash_of(&signed);
        let mut directives = self.directives();
        if directives.held.get(&hash).is_some_and(|held| !held.is_provisional) {
            return false;
        }
        directives.hold(hash, DirectiveState::new(directive, signed, heard, Some(federation)));
        drop(directives);
        self.change();
        true
    }

    /// Writes a held directive to disk, if it is not there yet. Blocks on the disk.
    pub(crate) fn keep(&self, hash: &Hash) -> Result<(), StoreFailure> {
        let unkept = |state: &DirectiveState| {
            Some(Stored {
                heard: state.heard,
                federation: state.unkept.clone()?,
                signed: state.signed.clone(),
            })
        };
        let unkept = self.directives().held.get(hash).and_then(unkept);
        let Some(stored) = unkept else { return Ok(()) };
        rows::keep(&self.tables, hash, &stored)?;
        if let Some(state) = self.directives().held.get_mut(hash) {
            state.unkept = None;
        }
        Ok(())
    }

    /// Keeps a directive until its coordinators are known. It replaces only directives of the same
    /// sender.
    pub(crate) fn put_aside(&self, from: Option<NodeId>, signed: SignedDirective) {
        let mut directives = self.directives();
        if directives.aside.len() >= MAX_SENDERS && !directives.aside.contains_key(&from) {
            return;
        }
        let queue = directives.aside.entry(from).or_default();
        if queue.contains(&signed) {
            return;
        }
        queue.push_back(signed);
        if queue.len() > MAX_WAITING {
            queue.pop_front();
        }
    }

    /// Removes and returns the directives that wait for their coordinators, so that they are tried
    /// again.
    pub(crate) fn take_aside(&self) -> Vec<(Option<NodeId>, SignedDirective)> {
        let aside = std::mem::take(&mut self.directives().aside);
        aside
            .into_iter()
            .flat_map(|(from, all)| all.into_iter().map(move |signed| (from, signed)))
            .collect()
    }

    /// Remembers that a directive was rejected.
    pub(crate) fn decline(&self, hash: Hash) {
        let mut directives = self.directives();
        if directives.declined.contains(&hash) {
            return;
        }
        directives.declined.push_back(hash);
        if directives.declined.len() > MAX_REJECTED {
            directives.declined.pop_front();
        }
    }

    /// Adds a verified receipt. Returns false if its directive is not held, or the node's receipt
    /// is already there.
    pub(crate) fn add_receipt(&self, signed: SignedReceipt) -> bool {
        let mut directives = self.directives();
        let Some(state) = directives.held.get_mut(&signed.receipt.directive) else { return false };
        let node = signed.receipt.node;
        if state.receipts.contains_key(&node) {
            return false;
        }
        state.receipts.insert(node, signed);
        drop(directives);
        self.change();
        true
    }

    pub(crate) fn has_receipt(&self, directive: &Hash, node: NodeId) -> bool {
        self.directives()
            .held
            .get(directive)
            .is_some_and(|state| state.receipts.contains_key(&node))
    }

    /// Writes all receipts to disk. Blocks on the disk.
    pub(crate) fn write_receipts(&self) {
        let all: Vec<(String, Vec<SignedReceipt>)> = {
            let directives = self.directives();
            let receipts = |(hash, state): (&Hash, &DirectiveState)| {
                (hash.to_string(), state.receipts.values().cloned().collect())
            };
            directives
                .held
                .iter()
                .filter(|(_, state)| !state.receipts.is_empty())
                .map(receipts)
                .collect()
        };
        if let Err(error) = rows::keep_receipts(&self.tables, &all) {
            tracing::warn!(%error, "cannot write receipts to disk; after a restart, peers are asked for them again");
        }
    }

    /// Returns all directives, ordered by number.
    pub(crate) fn all(&self, replicated: &State) -> Vec<HeldDirective> {
        let directives = self.directives();
        let view = |(hash, state): (&Hash, &DirectiveState)| HeldDirective {
            hash: *hash,
            directive: state.directive.clone(),
            signed: state.signed.clone(),
            heard: state.heard,
            receipts: state.receipts.values().cloned().collect(),
            recorded: replicated.directive(hash).is_some(),
        };
        let mut all: Vec<HeldDirective> = directives.held.iter().map(view).collect();
        all.sort_by_key(|held| (held.directive.number, held.hash));
        all
    }

    /// Returns the directives that peers need not send: those on disk, rejected ones, and those
    /// that wait for their coordinators.
    pub(crate) fn known(&self) -> Vec<Hash> {
        let directives = self.directives();
        let aside = directives.aside.values().flatten().map(Directive::hash_of);
        directives
            .kept()
            .map(|(hash, _)| *hash)
            .chain(directives.declined.iter().copied())
            .chain(aside)
            .collect()
    }

    /// Returns for each directive on disk a digest of the nodes with a receipt.
    pub(crate) fn receipt_digests(&self) -> Vec<(Hash, Hash)> {
        self.directives().kept().map(|(hash, state)| (*hash, digest_of(state))).collect()
    }

    /// Returns a digest of the directives on disk, and one of their receipts. Two nodes with equal
    /// digests have nothing to exchange.
    pub(crate) fn digests(&self) -> [Hash; 2] {
        let directives = self.directives();
        let (directives, receipts): (Vec<_>, Vec<_>) =
            directives.kept().map(|(hash, state)| (hash.0, digest_of(state).0)).unzip();
        [directives.concat(), receipts.concat()].map(|all| sha256(&all))
    }

    /// Returns the receipts of this node, `me`, for the given directives.
    pub(crate) fn own_receipts(&self, wanted: &[Hash], me: NodeId) -> Vec<SignedReceipt> {
        let directives = self.directives();
        wanted
            .iter()
            .filter_map(|hash| directives.held.get(hash)?.receipts.get(&me).cloned())
            .collect()
    }

    /// Returns the receipts for one directive.
    pub(crate) fn receipts(&self, directive: &Hash) -> Vec<SignedReceipt> {
        let directives = self.directives();
        directives
            .held
            .get(directive)
            .map(|state| state.receipts.values().cloned().collect())
            .unwrap_or_default()
    }

    /// Notes that this node forwards a directive to another one. Returns false if it has done so
    /// before.
    pub(crate) fn note_passed_on(&self, directive: &Hash, to: NodeId) -> bool {
        self.directives().held.get_mut(directive).is_some_and(|state| state.passed_on.insert(to))
    }

    /// Returns the directives that are not in `known`, each after its predecessor.
    pub(crate) fn directives_beyond(&self, known: &BTreeSet<Hash>) -> Vec<SignedDirective> {
        let directives = self.directives();
        let mut beyond: Vec<_> =
            directives.verified().filter(|(hash, _)| !known.contains(*hash)).collect();
        beyond.sort_by_key(|(_, state)| state.directive.number);
        beyond.into_iter().map(|(_, state)| state.signed.clone()).collect()
    }

    /// Returns the receipts that a peer may lack. These are the receipts of directives for which it
    /// reported another digest, and of directives that it does not know. The peer cannot use
    /// receipts of a directive that it knows but does not hold.
    pub(crate) fn receipts_beyond(
        &self,
        known: &BTreeSet<Hash>,
        digests: &BTreeMap<Hash, Hash>,
    ) -> Vec<SignedReceipt> {
        let directives = self.directives();
        let differs = |hash: &Hash, state: &DirectiveState| match digests.get(hash) {
            Some(digest) => *digest != digest_of(state),
            None => !known.contains(hash),
        };
        let differing = directives.held.iter().filter(|(hash, state)| differs(hash, state));
        differing.flat_map(|(_, state)| state.receipts.values().cloned()).collect()
    }

    /// Returns true if a directive distrusts this key.
    pub(crate) fn distrusts_key(&self, key: &KeyId) -> bool {
        self.directives().distrust.keys.contains(key)
    }

    pub(crate) fn distrusted_sites(&self) -> BTreeSet<SiteName> {
        self.directives().distrust.sites.clone()
    }

    pub(crate) fn distrusted_organisations(&self) -> BTreeSet<OrgName> {
        self.directives().distrust.organisations.clone()
    }

    /// Returns true if a directive distrusts this node or its site.
    pub(crate) fn distrusts_node(&self, node: NodeId, site: &SiteName) -> bool {
        let directives = self.directives();
        directives.distrust.nodes.contains(&node) || directives.distrust.sites.contains(site)
    }

    /// Adds the distrusted keys and sites to a bundle. Directives about the site `own` are left
    /// out, so that an excluded site's daemon still serves its own agents.
    pub(crate) fn add_to(&self, bundle: &mut Bundle, own: &SiteName) {
        let directives = self.directives();
        for state in directives.held.values().filter(|state| !Self::is_about(&state.directive, own))
        {
            // A bundle never forgets a refused key.
            if !state.is_provisional {
                bundle.refused_keys.extend(state.directive.order.keys());
            }
            bundle
                .excluded_sites
                .extend(state.directive.order.sites().into_iter().map(|out| out.site));
        }
    }

    /// Returns true if a directive excludes the site itself. Then the site's daemon does not sign a
    /// receipt.
    pub(crate) fn is_about(directive: &Directive, own: &SiteName) -> bool {
        directive.order.sites().iter().any(|out| out.site == *own)
    }

    /// Returns the recoveries that were carried out, as the receipts of their founders prove.
    pub(crate) fn proven(&self) -> Vec<Proven> {
        let directives = self.directives();
        let proven = directives.held.iter().filter_map(|(hash, state)| {
            let recovery = state.directive.order.recovery()?;
            let generation = state.directive.generation;
            state.receipts.contains_key(&Recovery::founder(generation)).then_some(())?;
            let site = recovery.survivors_end()?.site.clone();
            Some(Proven { directive: *hash, generation, site })
        });
        proven.collect()
    }

    /// Returns the signed bytes of a directive, unless it is provisional.
    pub(crate) fn signed(&self, hash: &Hash) -> Option<SignedDirective> {
        let directives = self.directives();
        let verified = directives.held.get(hash).filter(|state| !state.is_provisional);
        verified.map(|state| state.signed.clone())
    }

    pub(crate) fn directive(&self, hash: &Hash) -> Option<Directive> {
        self.directives().held.get(hash).map(|state| state.directive.clone())
    }

    /// Returns true if a node signs receipts for a directive: all nodes for exclusions, only the
    /// founder for a recovery.
    fn answers(directive: &Directive, me: NodeId, own: &SiteName) -> bool {
        match directive.order.recovery() {
            None => !Self::is_about(directive, own),
            Some(recovery) => {
                let at_home = recovery.survivors_end().is_some_and(|end| end.site == *own);
                at_home && Recovery::founder(directive.generation) == me
            }
        }
    }

    /// Returns the directives that are in effect and on disk, but have no receipt of this node yet.
    pub(crate) fn unanswered(&self, me: NodeId, own: &SiteName) -> Vec<Unanswered> {
        let directives = self.directives();
        let open = directives
            .kept()
            .filter(|(_, state)| state.in_effect && !state.receipts.contains_key(&me));
        let answerable = open.filter(|(_, state)| Self::answers(&state.directive, me, own));
        answerable
            .map(|(hash, state)| Unanswered { hash: *hash, heard: state.heard, lines: state.lines })
            .collect()
    }
}

fn digest_of(state: &DirectiveState) -> Hash {
    let bytes: Vec<u8> = state.receipts.keys().flat_map(|node| node.0.to_be_bytes()).collect();
    sha256(&bytes)
}

#[cfg(test)]
mod tests;
