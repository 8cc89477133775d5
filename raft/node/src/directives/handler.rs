//! Accepts directives and receipts from users and peers, and enforces directives.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use futures::future::BoxFuture;
use verbund_identity::directive::{self, Directive, DirectiveError};
use verbund_identity::receipt::MAX_RECEIPT;
use verbund_identity::{Receipt, SignatureVerifier as _, SignedReceipt};
use verbund_machine::MIN_FORMAT;
use verbund_model::resource::{
    Federation, Millis, NewRoot, NodeStanding, RecordedDirective, Recovery, Repair, SignedDirective,
};
use verbund_model::{Hash, NodeId, SiteName, phrase};

use super::gossip::{AnswerHandler, DirectiveGossip};
use super::message::MOST_IN_MESSAGE;
use super::refused::NotTaken;
use crate::directive_store::{DirectiveStore, MAX_DIRECTIVES, Unanswered, is_recent};
use crate::integrity::HeadTracker;
use crate::local::ended::{Ended, judge};
use crate::local::proto::DirectivesMessage;
use crate::local::{HeadSigner, Local};
use crate::peers::transport::Transport;
use crate::recovery::{LogEndReader, write_pending};

/// A missing receipt is signed after this many milliseconds. The key may have failed, or the node
/// may have stopped in between.
const OVERDUE: Millis = 3_000;

/// A directive that is in effect at this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AcceptedDirective {
    pub hash: Hash,
    /// True if this node did not have it before.
    pub is_new: bool,
}

/// A message that no honest peer sends.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(crate) struct ProtocolViolation(String);

/// Why a peer's message was not processed completely.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NotHeard {
    #[error(transparent)]
    ProtocolViolation(#[from] ProtocolViolation),
    /// A directive is not on disk here, so the peer must send it again.
    #[error("{0}")]
    Disk(NotTaken),
}

/// Accepts directives and receipts, enforces directives, and signs receipts.
pub(crate) struct DirectiveHandler {
    pub(crate) local: Arc<Local>,
    pub(crate) directive_store: Arc<DirectiveStore>,
    pub(crate) transport: Arc<Transport>,
    pub(crate) gossip: Arc<DirectiveGossip>,
    pub(crate) signer: Arc<dyn HeadSigner>,
    pub(crate) site: SiteName,
    pub(crate) log_end: Arc<LogEndReader>,
    pub(crate) head_tracker: Arc<HeadTracker>,
    /// The directory of the store.
    pub(crate) directory: PathBuf,
    /// Held while receipts are signed, so that there is only one for each directive.
    pub(crate) answering: Mutex<()>,
}

impl DirectiveHandler {
    /// Accepts a directive: verifies it, sends it to the peers, closes the connections that it
    /// forbids, writes it to disk, and signs a receipt. When this returns, the directive is in
    /// effect here, even after a restart.
    ///
    /// If only a roster proves it, it is provisional until the state knows its coordinators.
    pub(crate) async fn take(
        self: &Arc<Self>,
        from: Option<NodeId>,
        signed: SignedDirective,
    ) -> Result<AcceptedDirective, NotTaken> {
        let hash = Directive::hash_of(&signed);
        if self.directive_store.has_kept(&hash) {
            // Another task may still be closing connections. The caller relies on that being done.
            if !self.directive_store.is_in_effect(&hash) {
                self.enforce();
            }
            return Ok(AcceptedDirective { hash, is_new: false });
        }

        let state = self.local.published.state();
        let (federation, roster) = (state.federation().value.clone(), self.transport.roster());
        let verifier = &*self.local.verifier;
        let (directive, is_by_roster) = match Directive::verify(&signed, &federation, verifier) {
            Ok(directive) => (directive, false),
            Err(DirectiveError::WrongSet { found, current }) if found > current => {
                let proven =
                    roster.as_ref().and_then(|one| one.verify(&signed, &federation, verifier));
                let Some(directive) = proven else {
                    self.directive_store.put_aside(from, signed);
                    return Err(NotTaken::Ahead { found, known: current });
                };
                (directive, true)
            }
            Err(error) => {
                let refused = NotTaken::Invalid(error);
                if !refused.is_protocol_violation() {
                    self.directive_store.decline(hash);
                }
                return Err(refused);
            }
        };

        if self.directive_store.is_full() {
            return Err(NotTaken::Full { most: MAX_DIRECTIVES });
        }
        let format = state.format().max(roster.map_or(0, |proven| proven.roster.format));
        if directive.order.repair().is_some() && format < MIN_FORMAT {
            // The log could not record it. A peer may know of a later format.
            if from.is_some() {
                self.directive_store.put_aside(from, signed);
            }
            let reason = phrase::not_enabled(phrase::commands_of_format(MIN_FORMAT));
            return Err(NotTaken::Unfit(DirectiveError::Rule { field: "order", reason }));
        }
        self.directive_store.check_repair(&directive, &state).map_err(NotTaken::Unfit)?;
        if from.is_none() && state.directive(&hash).is_none() && !self.directive_store.holds(&hash)
        {
            self.check_roots(&directive).map_err(NotTaken::Unfit)?;
        }

        if is_by_roster {
            return self.take_provisional(hash, directive, signed, federation);
        }
        if self.survives(&directive) {
            return self.survive(hash, directive, signed, federation).await;
        }

        // Run it in a separate task, so that a cancelled caller does not interrupt it halfway.
        let work = tokio::spawn(self.clone().act(from, hash, directive, signed, federation));
        work.await.unwrap_or_else(|error| Err(NotTaken::Disk { why: error.to_string() }))
    }

    fn take_provisional(
        &self,
        hash: Hash,
        directive: Directive,
        signed: SignedDirective,
        federation: Federation,
    ) -> Result<AcceptedDirective, NotTaken> {
        let heard = self.local.clock.now();
        let is_new =
            self.directive_store.hold_provisional(directive.clone(), signed, federation, heard);
        if !self.directive_store.holds(&hash) {
            return Err(NotTaken::Full { most: MAX_DIRECTIVES });
        }

        if is_new {
            self.confirm_clock(&directive, heard);
            let closed = self.enforce();
            tracing::warn!(directive = %hash, number = directive.number, closed,
                "directive of newer coordinators in effect at this node; confirming it when the log arrives");
        }
        Ok(AcceptedDirective { hash, is_new })
    }

    /// Checks the provisional directives again, and drops those that have lost their proof.
    async fn review_provisional(self: &Arc<Self>) {
        for signed in self.directive_store.provisional() {
            let hash = Directive::hash_of(&signed);
            if let Err(error) = self.take(None, signed).await {
                tracing::warn!(directive = %hash, %error,
                    "directive of newer coordinators no longer proven; dropping it");
                self.directive_store.drop_provisional(&hash);
                self.enforce();
            }
        }
    }

    /// Fails if a directive has new roots, and none of them counts.
    fn check_roots(&self, directive: &Directive) -> Result<(), DirectiveError> {
        let state = self.local.published.state();
        let roots = directive.order.repair().map(Repair::roots).unwrap_or_default();
        let (bundle, verifier) = (self.transport.trust.bundle(), &*self.local.verifier);
        let issued = directive.issued.min(self.local.clock.now());
        let counts = |new: &NewRoot| {
            // A roster may have brought newer anchors than the state has.
            let trusted = bundle.domains.iter().filter(|(name, _)| name.site == new.site);
            let anchors = trusted.flat_map(|(_, domain)| &domain.anchors);
            state.accepts_new_root(new, anchors, issued, verifier)
                || state.with_new_root(new, issued, verifier).is_some()
        };

        match roots.first() {
            Some(first) if !roots.iter().any(counts) => {
                let reason = phrase::no_expired_root(&first.site);
                Err(DirectiveError::Rule { field: "roots", reason })
            }
            _ => Ok(()),
        }
    }

    /// Enforces the exclusions that the log has recorded, but this node does not hold. Some were
    /// only signed in the log. Others were signed by former coordinators, so a rebuilt site cannot
    /// verify them. Each replica did so when it recorded them.
    async fn catch_up(self: &Arc<Self>) {
        let state = self.local.published.state();
        let lacks = |one: &&RecordedDirective| {
            !self.directive_store.has_kept(&one.hash) && one.order.recovery().is_none()
        };
        // A recovery is part of the entry that founded its generation.
        let lacking: Vec<RecordedDirective> =
            state.directives().map(|held| &held.value).filter(lacks).cloned().collect();

        for recorded in lacking {
            let Some(federation) =
                state.ordered_by(&recorded).filter(|_| !self.directive_store.is_full())
            else {
                continue;
            };
            let taken =
                match Directive::verify(&recorded.signed, &federation, &*self.local.verifier) {
                    Ok(directive) => {
                        self.clone()
                            .act(None, recorded.hash, directive, recorded.signed, federation)
                            .await
                    }
                    Err(error) => Err(NotTaken::Invalid(error)),
                };
            if let Err(error) = taken {
                tracing::warn!(directive = %recorded.hash, %error,
                    "cannot put a directive from the log into effect at this node; retrying");
            }
        }
    }

    /// Enforces a verified directive. Informs peers and closes connections before the directive is
    /// on disk, because a node that loses it gets it again. Only the receipt confirms that it is on
    /// disk.
    async fn act(
        self: Arc<Self>,
        from: Option<NodeId>,
        hash: Hash,
        directive: Directive,
        signed: SignedDirective,
        federation: Federation,
    ) -> Result<AcceptedDirective, NotTaken> {
        let (number, told, heard) = (directive.number, signed.clone(), self.local.clock.now());
        let is_new = self.directive_store.hold(directive.clone(), signed, federation, heard);
        if is_new {
            self.confirm_clock(&directive, heard);
        }

        // The peer that sent the directive also sends it to all others, unless the directive
        // excludes that peer.
        if is_new && from.is_none_or(|peer| !self.gossip.others().contains(&peer)) {
            self.gossip.tell(told);
        }

        let directive_handler = self.clone();
        let kept =
            tokio::task::spawn_blocking(move || directive_handler.directive_store.keep(&hash));
        let closed = self.enforce();
        if is_new {
            tracing::warn!(directive = %hash, number, closed, "directive in effect at this node");
        }

        let kept = kept.await.map_err(|error| NotTaken::Disk { why: error.to_string() })?;
        kept.map_err(|error| NotTaken::Disk { why: error.to_string() })?;
        self.answer().await;
        Ok(AcceptedDirective { hash, is_new })
    }

    /// Accepts this node's clock, if a recent directive sets the time.
    fn confirm_clock(&self, directive: &Directive, heard: Millis) {
        let sets_time = matches!(directive.order.repair(), Some(Repair::SetTime { .. }));
        if sets_time && is_recent(directive, heard) {
            self.local.peer_clocks.confirm(heard);
        }
    }

    /// Returns true if this node is the survivor of a recovery that ends its own generation.
    fn survives(&self, directive: &Directive) -> bool {
        let me = |recovery: &Recovery| recovery.survivor == self.local.id;
        directive.generation == self.local.generation && directive.order.recovery().is_some_and(me)
    }

    /// Accepts the recovery that names this node as the survivor, if the node's log ends where the
    /// directive specifies. From then on the node does not take part under its old id. The daemon
    /// carries the recovery out and starts the node again.
    async fn survive(
        self: &Arc<Self>,
        hash: Hash,
        directive: Directive,
        signed: SignedDirective,
        federation: Federation,
    ) -> Result<AcceptedDirective, NotTaken> {
        if self.local.participation.ended().is_some() {
            return Err(NotTaken::NotRecovered {
                why: "this node has already stopped taking part".to_owned(),
            });
        }

        let (founder, heard) = (Recovery::founder(directive.generation), self.local.clock.now());
        let (directive_handler, told) = (self.clone(), signed.clone());
        let work = tokio::task::spawn_blocking(move || {
            directive_handler.may_survive(&directive, &signed)?;
            let disk = |error: &dyn std::fmt::Display| NotTaken::Disk { why: error.to_string() };
            let is_new = directive_handler.directive_store.hold(
                directive,
                signed.clone(),
                federation,
                heard,
            );
            directive_handler.directive_store.keep(&hash).map_err(|error| disk(&error))?;
            directive_handler.directive_store.note_effect(&[hash], 0);
            write_pending(&directive_handler.directory, &signed).map_err(|error| disk(&error))?;
            directive_handler.local.participation.end(Ended::Survives { founder });
            Ok(is_new)
        });
        let is_new =
            work.await.unwrap_or_else(|error| Err(NotTaken::Disk { why: error.to_string() }))?;

        tracing::warn!(directive = %hash, %founder,
            "recovery accepted; this node founds the next federation generation from its log");
        self.gossip.tell(told);
        Ok(AcceptedDirective { hash, is_new })
    }

    fn may_survive(&self, directive: &Directive, signed: &SignedDirective) -> Result<(), NotTaken> {
        let refused = |why: String| NotTaken::NotRecovered { why };
        let state = self.log_end.state().map_err(refused)?;
        state
            .check_founding(signed, &*self.local.verifier)
            .map_err(|error| refused(error.to_string()))?;

        let Some(recovery) = directive.order.recovery() else { return Ok(()) };
        let out = recovery
            .ends
            .iter()
            .find(|one| self.directive_store.distrusts_node(one.end.node, &one.end.site));
        if let Some(out) = out {
            return Err(refused(format!(
                "a directive excludes node {} of site {}",
                out.end.node, out.end.site
            )));
        }

        // Heads only cover committed entries. A node that signed one above the survivor's end must
        // be listed as absent.
        let last = state.applied().index;
        let told = recovery.absent.iter().filter_map(|absent| absent.seen).max().unwrap_or(0);
        let forgotten = self.local.participation.forgotten();
        if forgotten > last && told <= last {
            return Err(refused(format!(
                "this node was restored from a backup that ends at index {last}, but it signed a head of index \
                 {forgotten} before; prepare the recovery again, so that it states the loss"
            )));
        }

        let named = |node: NodeId| recovery.absent.iter().any(|absent| absent.node == node);
        let seen = self
            .head_tracker
            .newest_seen()
            .into_iter()
            .find(|(node, index)| *index > last && !named(*node));
        match seen {
            Some((node, index)) => Err(refused(format!(
                "node {node} signed a head of index {index}, but this log ends at index {last}; prepare the recovery \
                 again with that node, or list it as absent"
            ))),
            None => Ok(()),
        }
    }

    /// Stops this node if a recovery has ended its generation.
    pub(crate) fn conclude(&self) {
        if self.local.participation.ended().is_some() {
            return;
        }
        let state = self.local.published.state();
        let ended = |directive: &RecordedDirective, recovery: &Recovery| {
            let end = recovery.survivors_end()?;
            Some((end.generation, directive.hash))
        };
        let recorded: Vec<(u32, Hash)> = state
            .recoveries()
            .filter_map(|(_, directive, recovery)| ended(directive, recovery))
            .collect();
        if let Some(ended) = judge(self.local.generation, &self.directive_store.proven(), &recorded)
        {
            tracing::error!(node = %self.local.id, %ended, "node halted; it no longer takes part in the federation");
            self.local.participation.end(ended);
        }
    }

    /// Closes the connections that directives forbid. Returns how many there were. Must be called
    /// within a tokio runtime.
    fn enforce(&self) -> usize {
        let fresh = self.directive_store.not_in_effect();
        let closed = self.transport.follow();
        self.directive_store.note_effect(&fresh, closed as u64);
        closed
    }

    /// Signs the missing receipts of this node for directives that are in effect.
    pub(crate) async fn answer(self: &Arc<Self>) {
        let directive_handler = self.clone();
        // Signing may take a while.
        let answered = tokio::task::spawn_blocking(move || directive_handler.sign_receipts()).await;
        if answered.is_err() {
            tracing::error!("signing receipts panicked; retrying");
        }
    }

    fn sign_receipts(&self) {
        let _one_at_a_time = self.answering.lock().unwrap_or_else(PoisonError::into_inner);
        for Unanswered { hash: directive, heard, lines } in
            self.directive_store.unanswered(self.local.id, &self.site)
        {
            let recovers = self
                .directive_store
                .directive(&directive)
                .is_some_and(|held| held.order.recovery().is_some());
            if recovers && self.local.published.state().directive(&directive).is_none() {
                continue; // This receipt stops the others, so this node must have founded the new generation first.
            }

            let receipt = Receipt {
                federation: self.local.federation,
                directive,
                site: self.site.clone(),
                node: self.local.id,
                heard,
                done: self.local.clock.now(),
                lines,
            };

            match self.signer.sign(&receipt.message()) {
                Ok(signature) => {
                    let signed = SignedReceipt { receipt, signature };
                    // The peer that sent the directive gets the receipt in the answer. The receipt
                    // of a recovery also stops other nodes, so it is sent to all of them.
                    if self.directive_store.add_receipt(signed.clone()) && recovers {
                        self.gossip.answer(signed);
                    }
                }
                Err(error) => {
                    tracing::error!(%directive, %error,
                        "cannot sign a receipt with the node's key; retrying, check the key if this persists");
                }
            }
        }
    }

    /// Accepts a receipt. Returns false if it is not needed, or cannot be verified yet. Fails if
    /// its signature is invalid.
    fn take_receipt(&self, signed: SignedReceipt) -> Result<bool, ProtocolViolation> {
        let receipt = &signed.receipt;
        if receipt.federation != self.local.federation {
            return Err(ProtocolViolation(format!(
                "the receipt is for federation {}",
                receipt.federation
            )));
        }
        if !self.directive_store.holds(&receipt.directive)
            || self.directive_store.has_receipt(&receipt.directive, receipt.node)
        {
            return Ok(false);
        }
        if let Some(directive) = self.directive_store.directive(&receipt.directive)
            && let Some(recovery) = directive.order.recovery()
        {
            return self.take_founders(&signed, directive.generation, recovery);
        }

        let state = self.local.published.state();
        // The peer may already know a node that this replica does not know yet.
        let Some(node) = state.node(&receipt.node) else { return Ok(false) };
        let Some(key) = state.key(&node.value.key) else { return Ok(false) };
        let is_out = self.directive_store.distrusts_node(receipt.node, &receipt.site);
        if is_out
            || key.value.revoked
            || node.value.standing != NodeStanding::Active
            || node.value.site != receipt.site
        {
            return Ok(false);
        }

        if !self.local.verifier.verify(&key.value.key, &receipt.message(), &signed.signature) {
            return Err(ProtocolViolation(format!(
                "the receipt of node {} has an invalid signature",
                receipt.node
            )));
        }
        Ok(self.directive_store.add_receipt(signed))
    }

    /// Accepts the receipt of a recovery's founder, which ends the previous generation. The founder
    /// signs with the key that the survivor had.
    fn take_founders(
        &self,
        signed: &SignedReceipt,
        generation: u32,
        recovery: &Recovery,
    ) -> Result<bool, ProtocolViolation> {
        let receipt = &signed.receipt;
        if !self.directive_store.has_kept(&receipt.directive) {
            return Ok(false); // The peer sends it again.
        }
        let site = recovery.survivors_end().map(|end| &end.site);
        if receipt.node != Recovery::founder(generation) || site != Some(&receipt.site) {
            return Ok(false);
        }

        let state = self.local.published.state();
        let Some(survivor) =
            state.node(&recovery.survivor).filter(|node| Some(&node.value.site) == site)
        else {
            return Ok(false);
        };
        let Some(key) = state.key(&survivor.value.key) else { return Ok(false) };
        if self.directive_store.distrusts_node(recovery.survivor, &receipt.site)
            || state.is_excluded_site(&receipt.site)
        {
            return Ok(false);
        }

        if !self.local.verifier.verify(&key.value.key, &receipt.message(), &signed.signature) {
            return Err(ProtocolViolation(format!(
                "the receipt of founder {} has an invalid signature",
                receipt.node
            )));
        }

        let is_new = self.directive_store.add_receipt(signed.clone());
        if is_new {
            // Write it to disk before this node halts because of it. Otherwise the node could start
            // again.
            self.directive_store.write_receipts();
            self.gossip.answer(signed.clone());
            self.conclude();
        }
        Ok(is_new)
    }

    /// Processes a peer's message, and returns this node's receipts for the directives in it. Fails
    /// at the first invalid part, or if a directive is not on disk. If a directive is not on disk,
    /// everything else is still processed.
    pub(crate) async fn take_all(
        self: &Arc<Self>,
        from: NodeId,
        said: &DirectivesMessage,
    ) -> Result<Vec<SignedReceipt>, NotHeard> {
        let DirectivesMessage { directives, receipts, known, digests, pass_on, .. } = said;
        let counts = [directives.len(), receipts.len(), known.len(), digests.len(), pass_on.len()];
        if counts.iter().any(|count| *count > MOST_IN_MESSAGE) {
            return Err(self.refuse(
                from,
                ProtocolViolation(format!(
                    "the message has too many parts; at most {MOST_IN_MESSAGE} are allowed"
                )),
            ));
        }

        let mut hashes = Vec::new();
        let mut heard = Ok(());
        for bytes in directives {
            let taken = match directive::from_file(bytes) {
                Ok(signed) => self.take(Some(from), signed).await,
                Err(error) => Err(NotTaken::Invalid(error)),
            };
            match taken {
                Ok(AcceptedDirective { hash, .. }) => {
                    self.gossip.pass_on(&hash, pass_on);
                    hashes.push(hash);
                }
                Err(error) if error.is_protocol_violation() => {
                    return Err(self.refuse(
                        from,
                        ProtocolViolation(format!("the directive is not valid: {error}")),
                    ));
                }
                Err(error) => {
                    tracing::info!(peer = %from, %error,
                        "cannot accept a directive from a peer yet; the peer sends it again");
                    if matches!(error, NotTaken::Disk { .. }) {
                        heard = Err(NotHeard::Disk(error));
                    }
                }
            }
        }

        self.take_receipts(from, receipts)?;
        heard.map(|()| self.directive_store.own_receipts(&hashes, self.local.id))
    }

    /// Accepts a peer's receipts. Fails at the first invalid one.
    pub(super) fn take_receipts(&self, from: NodeId, receipts: &[Bytes]) -> Result<(), NotHeard> {
        for bytes in receipts {
            let signed = serde_json::from_slice(bytes).ok().filter(|_| bytes.len() <= MAX_RECEIPT);
            let taken = match signed {
                Some(signed) => self.take_receipt(signed),
                None => Err(ProtocolViolation("cannot read the receipt".to_owned())),
            };
            if let Err(rubbish) = taken {
                return Err(self.refuse(from, rubbish));
            }
        }
        Ok(())
    }

    fn refuse(&self, from: NodeId, rubbish: ProtocolViolation) -> NotHeard {
        self.local.counters.directives_refused.add(1);
        tracing::warn!(peer = %from, %rubbish, "a peer sent an invalid directive or receipt; closing its connections");
        self.transport.hang_up(from, &rubbish.to_string());
        rubbish.into()
    }

    /// Retries directives whose coordinators were unknown, signs missing receipts, and writes
    /// receipts to disk. Runs until it is cancelled.
    pub(crate) async fn keep_up(self: Arc<Self>) {
        let mut changed = self.directive_store.subscribe();
        let (mut version, mut roster) = ((0, 0), None);

        loop {
            tokio::time::sleep(std::time::Duration::from_millis(500)).await;
            let (state, proven) = (self.local.published.state(), self.transport.roster());
            let current = (state.federation().value.coordinators.version, state.format());
            let is_other = proven.as_ref().map(Arc::as_ptr) != roster.as_ref().map(Arc::as_ptr);
            if current != version || is_other {
                (version, roster) = (current, proven);
                for (from, signed) in self.directive_store.take_aside() {
                    if let Err(error) = self.take(from, signed).await {
                        tracing::info!(%error,
                            "cannot accept a directive that was waiting for newer coordinators; peers send it again");
                    }
                }
            }

            self.catch_up().await;
            self.review_provisional().await;
            self.conclude();

            // Directives that just arrived get their receipts from the task that accepted them.
            let past = self.local.clock.now().saturating_sub(OVERDUE);
            let unanswered = self.directive_store.unanswered(self.local.id, &self.site);
            if unanswered.iter().any(|one| one.heard < past) {
                self.answer().await;
            }

            if changed.has_changed().unwrap_or(false) {
                changed.mark_unchanged();
                let directive_handler = self.clone();
                let written = tokio::task::spawn_blocking(move || {
                    directive_handler.directive_store.write_receipts()
                })
                .await;
                if written.is_err() {
                    tracing::error!(
                        "writing receipts to disk panicked; retrying after the next change"
                    );
                }
            }
        }
    }
}

impl AnswerHandler for DirectiveHandler {
    fn connected(&self) -> BTreeSet<NodeId> {
        self.transport.connected()
    }

    fn accept_receipts(&self, peer: NodeId, reply: &DirectivesMessage) -> Result<(), String> {
        self.take_receipts(peer, &reply.receipts).map_err(|error| error.to_string())
    }

    fn accept<'a>(
        self: Arc<Self>,
        peer: NodeId,
        reply: &'a DirectivesMessage,
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            self.recall(peer, &reply.witnessed);
            self.take_all(peer, reply).await.map(drop).map_err(|error| error.to_string())
        })
    }
}
