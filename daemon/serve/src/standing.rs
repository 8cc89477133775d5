//! Finds out whether this node was removed, or its site excluded. The node cannot learn this from
//! its log, because the other nodes reject it. It would continue as a voter that finds no quorum.
//! So while there is no leader, it asks the other members without its certificate.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::watch;
use verbund_identity::directive::to_file;
use verbund_identity::{Directive, TrustDomain};
use verbund_keys::Signer;
use verbund_machine::State;
use verbund_model::resource::{API_NETWORK, Der, Millis};
use verbund_model::{NodeId, SiteName};
use verbund_node::{Clock as _, NodeHandle, SystemClock};
use verbund_tls::{Address, Dialer, Pin, Pinned};

use verbund_join::client::{excluded_by, was_removed};

/// Interval between two queries, and how long there must be no leader before the first one. An
/// election takes less time.
const INTERVAL: Duration = Duration::from_secs(5);

/// The site that reported the removal of this node, if any. A removal is permanent, so this never
/// changes back.
#[derive(Clone, Default)]
pub struct GivenUp(Arc<Mutex<Option<(SiteName, Millis)>>>);

impl GivenUp {
    /// Returns the site that reported the removal, and the time.
    #[must_use]
    pub fn said_by(&self) -> Option<(SiteName, Millis)> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn note(&self, site: SiteName) {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .get_or_insert_with(|| (site, SystemClock.now()));
    }
}

/// Asks until a member reports the removal or exclusion, or until the daemon stops. A directive is
/// signed, so it takes effect. Other reports are only shown, because a single member could lie.
pub async fn run(
    node: NodeHandle,
    dialer: Dialer,
    signer: Arc<dyn Signer>,
    given_up: GivenUp,
    mut stop: watch::Receiver<bool>,
) {
    let mut pause = INTERVAL;
    while given_up.said_by().is_none() {
        tokio::select! {
            () = tokio::time::sleep(std::mem::replace(&mut pause, INTERVAL)) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }

        let seen = node.status();
        if seen.age.is_some_and(|age| age < INTERVAL) {
            continue;
        }

        let (state, _) = node.read_stale();
        pause = pause_between_questions(&state);
        let question = Directive::question_of_excluded(&state.federation().value.id, seen.node);
        // If the key does not sign, the node can only learn whether it was removed.
        let signature = Der(signer.sign(&question).unwrap_or_default());

        for (site, addresses, pinned) in members(&state, seen.node) {
            // Members that do not answer, or know no such directive, are ignored.
            let told = excluded_by(&dialer, (&addresses, &pinned), seen.node, &signature).await;
            if let Ok(signed) = told
                && node.take_directive(&to_file(&signed)).await.is_ok()
            {
                tracing::error!(told_by = %site,
                    "this site was excluded from the federation; run \"verbund status\" for the reason");
                return;
            }
            if was_removed(&dialer, &addresses, &pinned, seen.node).await.unwrap_or(false) {
                tracing::error!(node = %seen.node, %site,
                    "this node was removed permanently; if its site is still a member, add a new node with \"verbund \
                     node add\"");
                given_up.note(site);
                break;
            }
        }
    }
}

/// Returns the pause after this node has asked others without its certificate. All nodes may ask
/// the same one, and must leave room in its limit for joins, rosters and revocation lists.
pub fn pause_between_questions(state: &State) -> Duration {
    let pairs = u32::try_from(state.active_nodes().count() / 2).unwrap_or(u32::MAX);
    INTERVAL * pairs.max(1)
}

/// Returns the other members that accept connections, once for each of their anchors.
pub fn members(state: &State, me: NodeId) -> Vec<(SiteName, Vec<Address>, Pinned)> {
    contacts_of(state, |node| node != me)
}

/// Like [`members`], for the chosen nodes.
pub fn contacts_of(
    state: &State,
    is_chosen: impl Fn(NodeId) -> bool,
) -> Vec<(SiteName, Vec<Address>, Pinned)> {
    let federation = &state.federation().value.name;
    let mut all = Vec::new();
    for (node, site) in state.active_nodes().filter(|(node, _)| is_chosen(node.value.id)) {
        let for_peers =
            node.value.addresses.iter().filter(|address| address.network != API_NETWORK);
        let addresses: Vec<Address> =
            for_peers.filter_map(|address| address.authority().parse().ok()).collect();
        if addresses.is_empty() {
            continue;
        }
        let domain = TrustDomain { site: site.value.name.clone(), federation: federation.clone() };
        for anchor in &site.value.anchors {
            if let Ok(pin) = Pin::of_certificate(&anchor.0) {
                let pinned = Pinned { pin, domain: Some(domain.clone()) };
                all.push((site.value.name.clone(), addresses.clone(), pinned));
            }
        }
    }
    all
}
