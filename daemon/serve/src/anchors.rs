//! Confirms the new trust anchor of a site in the state. Nothing is issued below a new anchor
//! before every node trusts it.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use verbund_identity::{CaCertificate, TrustDomain, key_id};
use verbund_machine::State;
use verbund_model::{Command, KeyId, NodeId, SiteName};
use verbund_node::NodeHandle;
use verbund_tls::Trust;

use super::author::NodeAuthor;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Confirms each new anchor once this node's trust bundle contains it, until `stop`.
pub async fn confirm(
    node: NodeHandle,
    id: NodeId,
    trust: Arc<Trust>,
    author: Arc<NodeAuthor>,
    mut stop: watch::Receiver<bool>,
) {
    loop {
        let state = node.read_stale().0;
        for (site, anchor) in awaited(&state, id) {
            if !trusts(&state, &trust, &site, &anchor) {
                continue;
            }
            match author.submit(Command::ConfirmAnchor { site: site.clone(), anchor }).await {
                Ok(_) => tracing::info!(%site, %anchor, "confirmed the new trust anchor of a site"),
                Err(error) => {
                    tracing::debug!(%site, %error, "cannot confirm the new trust anchor of a site; retrying")
                }
            }
        }

        tokio::select! {
            () = tokio::time::sleep(POLL_INTERVAL) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }
    }
}

/// Returns the anchors that this node has not confirmed yet.
fn awaited(state: &State, id: NodeId) -> Vec<(SiteName, KeyId)> {
    let successions =
        state.sites().filter_map(|site| Some((&site.value.name, site.value.succession.as_ref()?)));
    let own = successions.filter(|(_, succession)| succession.awaited.contains(&id));
    own.map(|(site, succession)| (site.clone(), succession.anchor)).collect()
}

fn trusts(state: &State, trust: &Trust, site: &SiteName, anchor: &KeyId) -> bool {
    let domain =
        TrustDomain { site: site.clone(), federation: state.federation().value.name.clone() };
    let is = |der: &Vec<u8>| {
        CaCertificate::from_der(der).is_ok_and(|known| key_id(&known.key) == *anchor)
    };
    trust.bundle().domains.get(&domain).is_some_and(|domain| domain.anchors.iter().any(is))
}
