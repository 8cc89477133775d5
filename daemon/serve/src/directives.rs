//! Translates directives between the API and the node.

use std::collections::{BTreeMap, BTreeSet};

use verbund_api::port::{Awaited, DirectiveView, LogEndView, SeenHead, TakeError};
use verbund_identity::{Directive, SignatureVerifier};
use verbund_machine::State;
use verbund_model::resource::{Recovery, SignedDirective};
use verbund_model::{Hash, NodeId, SiteName};
use verbund_node::{HeldDirective, NodeHandle, NotTaken};

/// Submits a directive to this node. Returns it with the receipts that have arrived by then.
pub async fn take(node: &NodeHandle, signed: &[u8]) -> Result<DirectiveView, TakeError> {
    let taken = node.take_directive(signed).await.map_err(|error| match error {
        NotTaken::Invalid(error) | NotTaken::Unfit(error) => TakeError::Invalid(error),
        NotTaken::Ahead { found, known } => TakeError::Ahead { found, known },
        NotTaken::NotRecovered { why } => TakeError::NotRecovered { reason: why },
        NotTaken::Full { .. } | NotTaken::Disk { .. } => {
            TakeError::Failed { reason: error.to_string() }
        }
    })?;
    let lost = || TakeError::Failed { reason: "the node no longer has it".to_owned() };
    views(node).into_iter().find(|view| view.hash == taken.hash).ok_or_else(lost)
}

/// Returns the end of this node's log, and the members known there.
pub async fn log_end(node: &NodeHandle) -> Result<LogEndView, String> {
    let signed = node.log_end().await?;
    let (state, seen) = node.members_at_end().await?;
    let coordinators = &state.federation().value.coordinators;
    let nodes = state.active_nodes();
    let nodes = nodes
        .map(|(node, site)| Awaited { site: site.value.name.clone(), node: node.value.id })
        .collect();

    // A restored node has the directives of its backup only in its log.
    let recorded = state.directives().map(|held| (held.value.number, held.value.hash));
    let held = node.directives().pop().map(|last| (last.directive.number, last.hash));

    Ok(LogEndView {
        signed,
        coordinator_set_version: coordinators.version,
        threshold: coordinators.threshold,
        voters: state.membership().0.configs.clone(),
        nodes,
        seen: seen.into_iter().map(|(node, index)| SeenHead { node, index }).collect(),
        last_directive: recorded.chain(held).max(),
        restored: node.is_restored(),
    })
}

/// Returns all directives that this node has, by number.
pub fn views(node: &NodeHandle) -> Vec<DirectiveView> {
    let state = node.read_stale().0;
    let held = node.directives();
    let out: BTreeSet<SiteName> = held.iter().filter(|one| !one.recorded).flat_map(sites).collect();
    held.into_iter().map(|one| view(&state, &out, one)).collect()
}

/// Returns the directives in force here that the log could record now. The current coordinators
/// must have signed them, and the directive before must be recorded.
pub fn recordable(
    node: &NodeHandle,
    verifier: &dyn SignatureVerifier,
) -> BTreeMap<Hash, SignedDirective> {
    let state = node.read_stale().0;
    let federation = &state.federation().value;
    let open = node
        .directives()
        .into_iter()
        .filter(|held| !held.recorded && held.directive.order.recovery().is_none());
    let follows = |held: &HeldDirective| {
        let before =
            state.directive(&held.directive.predecessor).map(|before| before.value.number + 1);
        held.directive.number == 1 || before == Some(held.directive.number)
    };
    let counts =
        |held: &HeldDirective| Directive::verify(&held.signed, federation, verifier).is_ok();
    open.filter(|held| follows(held) && counts(held)).map(|held| (held.hash, held.signed)).collect()
}

fn sites(held: &HeldDirective) -> Vec<SiteName> {
    held.directive.order.sites().into_iter().map(|out| out.site).collect()
}

fn view(state: &State, out: &BTreeSet<SiteName>, held: HeldDirective) -> DirectiveView {
    let own: Vec<SiteName> = sites(&held);
    let answered: BTreeSet<NodeId> =
        held.receipts.iter().map(|signed| signed.receipt.node).collect();
    let awaited = state.active_nodes().filter(|(node, site)| {
        let site = &site.value.name;
        !answered.contains(&node.value.id) && !out.contains(site) && !own.contains(site)
    });
    let awaited =
        awaited.map(|(node, site)| Awaited { site: site.value.name.clone(), node: node.value.id });
    let awaited = match held.directive.order.recovery() {
        // Only its founder sends a receipt for a recovery.
        Some(recovery) => {
            let founder = Recovery::founder(held.directive.generation);
            let end = recovery.survivors_end().filter(|_| !answered.contains(&founder));
            end.map(|end| Awaited { site: end.site.clone(), node: end.node }).into_iter().collect()
        }
        None => awaited.collect(),
    };

    let HeldDirective { hash, directive, signed, heard, receipts, recorded } = held;
    DirectiveView {
        hash,
        number: directive.number,
        coordinator_set_version: directive.coordinator_set_version,
        issued: directive.issued,
        order: directive.order,
        accept_quorum_loss: directive.accept_quorum_loss,
        heard,
        recorded,
        receipts,
        awaited,
        signed,
    }
}
