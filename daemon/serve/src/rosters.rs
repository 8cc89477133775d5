//! Offers signed lists of the members to nodes that do not answer. Such a node may have been offline
//! when this one was admitted, so the connection shows no certificate. It verifies that of the node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use verbund_join::client::offer_rosters;
use verbund_model::NodeId;
use verbund_node::{NodeHandle, SignedRoster};
use verbund_tls::{Dialer, Pin, Pinned, Trust};

use crate::standing::contacts_of;

const INTERVAL: Duration = Duration::from_secs(5);
/// The pause after a delivery. A node that is still silent has another reason, or has restarted.
const AFTER_DELIVERY: Duration = Duration::from_secs(25);

/// Runs until it is cancelled.
pub async fn offer(node: NodeHandle, trust: Arc<Trust>, dialer: Dialer) {
    let mut delivered: BTreeMap<NodeId, Instant> = BTreeMap::new();
    loop {
        tokio::time::sleep(INTERVAL).await;
        delivered.retain(|_, at| at.elapsed() < AFTER_DELIVERY);

        let mut due = node.lacking_rosters();
        due.retain(|peer| !delivered.contains_key(peer));
        if due.is_empty() {
            continue;
        }

        let rosters = node.rosters();
        let offers = due.into_iter().map(|peer| deliver(&node, &trust, &dialer, peer, &rosters));
        delivered.extend(join_all(offers).await.into_iter().flatten());
    }
}

/// Returns the peer and the time, if it has received all rosters.
async fn deliver(
    node: &NodeHandle,
    trust: &Trust,
    dialer: &Dialer,
    peer: NodeId,
    rosters: &[SignedRoster],
) -> Option<(NodeId, Instant)> {
    let (_, addresses, Pinned { domain, .. }) =
        contacts_of(&node.read_stale().0, |node| node == peer).pop()?;
    // Unlike the state, the bundle has the roots of a repair that the log has not recorded yet.
    let anchors = trust.bundle().domains.get(domain.as_ref()?)?.anchors.clone();

    for anchor in anchors {
        let Ok(pin) = Pin::of_certificate(&anchor) else { continue };
        let pinned = Pinned { pin, domain: domain.clone() };
        match offer_rosters(dialer, (&addresses, &pinned), rosters).await {
            Ok(()) => return Some((peer, Instant::now())),
            Err(error) => tracing::debug!(%peer, %error, "cannot offer rosters; retrying"),
        }
    }
    None
}
