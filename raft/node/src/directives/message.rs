//! The messages about directives, and their maximum sizes.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use verbund_identity::SignedReceipt;
use verbund_model::resource::SignedDirective;
use verbund_model::{Hash, NodeId};

use crate::directive_store::DirectiveStore;
use crate::local::proto::{DirectivesMessage, ReceiptDigest, json};
use crate::peers::MAX_EXCHANGE;

/// The maximum size in bytes of directives and receipts in one message. The rest follows with the
/// next exchange.
const BUDGET: usize = MAX_EXCHANGE / 2;
/// The maximum number of directives, receipts or hashes that are read from one message.
pub(super) const MOST_IN_MESSAGE: usize = 4096;

/// Returns a request for missing directives, with those that this node holds.
pub(super) fn asking(directive_store: &DirectiveStore) -> DirectivesMessage {
    DirectivesMessage { asks: true, ..knowing(directive_store) }
}

/// Returns a message with the directives and receipts that this node holds.
fn knowing(directive_store: &DirectiveStore) -> DirectivesMessage {
    let bytes = |hash: Hash| Bytes::copy_from_slice(&hash.0);
    let digest =
        |(directive, digest)| ReceiptDigest { directive: bytes(directive), digest: bytes(digest) };
    DirectivesMessage {
        known: directive_store.known().into_iter().map(bytes).collect(),
        digests: directive_store.receipt_digests().into_iter().map(digest).collect(),
        ..DirectivesMessage::default()
    }
}

/// Returns the answer to such a request: the directives and receipts that the peer lacks, and a
/// list of those that this node holds.
pub(crate) fn answering(
    directive_store: &DirectiveStore,
    asked: &DirectivesMessage,
) -> DirectivesMessage {
    DirectivesMessage { asks: false, ..lacking(directive_store, asked, knowing(directive_store)) }
}

/// Returns the directives and receipts that a peer lacks according to its answer, or `None` if it
/// lacks none.
pub(super) fn completing(
    directive_store: &DirectiveStore,
    said: &DirectivesMessage,
) -> Option<DirectivesMessage> {
    let message = lacking(directive_store, said, DirectivesMessage::default());
    (!message.directives.is_empty() || !message.receipts.is_empty()).then_some(message)
}

fn lacking(
    directive_store: &DirectiveStore,
    said: &DirectivesMessage,
    mut message: DirectivesMessage,
) -> DirectivesMessage {
    let known: BTreeSet<Hash> =
        said.known.iter().take(MOST_IN_MESSAGE).filter_map(|bytes| hash(bytes)).collect();
    let digests = said.digests.iter().take(MOST_IN_MESSAGE);
    let digests: BTreeMap<Hash, Hash> =
        digests.filter_map(|one| Some((hash(&one.directive)?, hash(&one.digest)?))).collect();
    let mut room = BUDGET;
    fill(
        &mut message.directives,
        directive_store.directives_beyond(&known).iter().map(json),
        &mut room,
    );
    fill(
        &mut message.receipts,
        directive_store.receipts_beyond(&known, &digests).iter().map(json),
        &mut room,
    );
    message
}

fn fill(into: &mut Vec<Bytes>, from: impl Iterator<Item = Bytes>, room: &mut usize) {
    for bytes in from {
        if bytes.len() > *room {
            return;
        }
        *room -= bytes.len();
        into.push(bytes);
    }
}

/// Returns a message with a directive. The receiver forwards it to the nodes in `pass_on`, if it
/// can reach them.
pub(super) fn telling(signed: &SignedDirective, pass_on: &BTreeSet<NodeId>) -> DirectivesMessage {
    let pass_on = pass_on.iter().map(|node| node.0).collect();
    DirectivesMessage { directives: vec![json(signed)], pass_on, ..DirectivesMessage::default() }
}

/// Returns a message with as many of the receipts as fit.
pub(crate) fn answered(receipts: &[SignedReceipt]) -> DirectivesMessage {
    let mut message = DirectivesMessage::default();
    fill(&mut message.receipts, receipts.iter().map(json), &mut { BUDGET });
    message
}

fn hash(bytes: &[u8]) -> Option<Hash> {
    Some(Hash(bytes.try_into().ok()?))
}
