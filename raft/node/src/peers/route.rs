//! The route to a node: its identity, and the addresses at which peers reach it.

use std::collections::BTreeSet;

use verbund_identity::{SpiffeId, Subject, TrustDomain};
use verbund_model::NodeId;
use verbund_model::resource::{API_NETWORK, Address};
use verbund_tls::Route;

/// Returns the route to a node. Addresses for clients do not count. If `networks` is not empty,
/// only addresses in these networks count.
#[must_use]
pub fn route_to(
    trust_domain: TrustDomain,
    node: NodeId,
    addresses: &[Address],
    networks: &BTreeSet<String>,
) -> Route {
    let is_for_peers = |address: &&Address| {
        address.network != API_NETWORK
            && (networks.is_empty() || networks.contains(&address.network))
    };
    // The transport can parse every address that the model accepts.
    let usable = addresses
        .iter()
        .filter(is_for_peers)
        .filter_map(|address| address.authority().parse().ok());
    Route {
        id: SpiffeId { trust_domain, subject: Subject::Node(node) },
        addresses: usable.collect(),
    }
}
