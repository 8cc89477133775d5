//! Certificates for agents. The agent's registered key must sign the request.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use verbund_agent_link::{AgentServiceError, Certified};
use verbund_identity::{LoginRequest, SignatureVerifier as _, SpiffeId, Subject};
use verbund_keys::{AwsVerifier, LeafRequest, ProvenKey, SiteKeys};
use verbund_machine::State;
use verbund_model::resource::{Der, KeyOwner};
use verbund_model::{ClusterName, SiteName};
use verbund_node::{Clock as _, SystemClock};

use crate::start::waiting;
use time::OffsetDateTime;

const LIFETIME: Duration = Duration::from_secs(24 * 60 * 60);

/// Returns the cluster of the agent that asks. Fails if the request is too old, for another
/// federation, or not signed by the registered key of an agent.
pub fn check(state: &State, request: &LoginRequest) -> Result<ClusterName, AgentServiceError> {
    let refused = |why: String| AgentServiceError::Refused(why);
    if request.federation != state.federation().value.id {
        return Err(refused(format!(
            "the request is for another federation, {}",
            request.federation
        )));
    }
    if !request.is_fresh(SystemClock.now()) {
        return Err(refused(
            "the request is too old, or the clocks of agent and daemon differ; check both clocks"
                .to_owned(),
        ));
    }

    let key = state.key(&request.key).filter(|key| !key.value.revoked);
    let key = key.ok_or_else(|| {
        refused(format!("the key {} is not registered, or was revoked", request.key))
    })?;
    if !AwsVerifier.verify(&key.value.key, &request.signed_message(), &request.signature) {
        return Err(refused(format!("the request is not signed with the key {}", request.key)));
    }

    match &key.value.owner {
        KeyOwner::Agent { cluster } => Ok(cluster.clone()),
        _ => Err(refused(format!("the key {} does not belong to an agent", request.key))),
    }
}

/// Issues the certificate. `anchors` are the site's trust anchors. Fails if the CSR is invalid, or
/// if the CA cannot sign.
pub fn issue(
    keys: &Mutex<SiteKeys>,
    anchors: &[Der],
    cluster: &ClusterName,
    request: &LoginRequest,
) -> Result<Certified, AgentServiceError> {
    let refused = |error: String| AgentServiceError::Refused(error);
    let unavailable = |error: String| AgentServiceError::Unavailable(error);
    let key =
        ProvenKey::from_csr(request.csr.as_bytes()).map_err(|error| refused(error.to_string()))?;
    let name = SiteName::new(cluster.as_str()).map_err(|error| refused(error.to_string()))?;

    // A panic while the lock was held leaves the keys as they were.
    let mut keys = keys.lock().unwrap_or_else(PoisonError::into_inner);
    let spiffe_id =
        SpiffeId { trust_domain: keys.trust_domain().clone(), subject: Subject::Agent(name) };
    let leaf = LeafRequest {
        spiffe_id,
        key,
        dns_names: Vec::new(),
        ip_addresses: Vec::new(),
        lifetime: LIFETIME,
    };
    let issued = waiting(|| keys.issue_leaf(&leaf, OffsetDateTime::now_utc()));
    let issued = issued.map_err(|error| unavailable(error.to_string()))?;
    tracing::info!(%cluster, "issued a certificate to an agent");

    let chain = vec![issued.der().to_vec(), keys.ca().certificate().der().to_vec()];
    let anchors = anchors.iter().map(|anchor| anchor.0.clone()).collect();
    Ok(Certified { chain, anchor: keys.anchor_certificate().der().to_vec(), anchors })
}
