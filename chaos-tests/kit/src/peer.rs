//! A client of the peer protocol that can use any certificate, like an attacker on the network.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::Result;
use prost::Message as _;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use tonic::Status;
use verbund_identity::Subject;
use verbund_keys::{Passphrase, SiteKeys};
use verbund_model::{FederationId, NodeId};
use verbund_tls::{
    Alpn, Bundle, Dialer, Domain, Expected, LiveIdentity, PeerConnection, TlsCredentials, Trust,
};

use crate::cli::PASSPHRASE;
use crate::rpc::Rpc;
use crate::site::Site;

/// `Vote` of the peer protocol.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub struct Vote {
    #[prost(uint64, tag = "1")]
    pub term: u64,
    /// Candidate.
    #[prost(uint64, tag = "2")]
    pub node: u64,
    /// True if a majority granted it.
    #[prost(bool, tag = "3")]
    pub committed: bool,
}

/// `VoteRequest`, in part.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub struct VoteRequest {
    #[prost(message, optional, tag = "1")]
    pub vote: Option<Vote>,
}

/// `VoteReply`, in part.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub struct VoteReply {
    /// The vote that the node has granted last.
    #[prost(message, optional, tag = "1")]
    pub vote: Option<Vote>,
    #[prost(bool, tag = "2")]
    pub granted: bool,
}

/// Headers of a call, which the caller can choose freely.
#[derive(Clone, Copy, Debug)]
pub struct Says {
    pub federation: FederationId,
    pub from: NodeId,
    pub to: NodeId,
}

/// Opens a site's keys.
pub fn site_keys(site: &Site) -> Result<SiteKeys> {
    Ok(SiteKeys::open(
        &site.data_dir().join("keys"),
        &Passphrase::new(PASSPHRASE.as_bytes().to_vec())?,
    )?)
}

/// Returns an identity that the site's own CA issues for a node. A thief of the site's keys could
/// create it, too.
pub fn node_identity(site: &Site, node: NodeId) -> Result<Arc<LiveIdentity>> {
    identity(site, Subject::Node(node), SystemTime::now(), Duration::from_secs(3600))
}

/// Returns an identity that the site's own CA issues for any subject, by a clock that shows `now`.
pub fn identity(
    site: &Site,
    subject: Subject,
    now: SystemTime,
    lifetime: Duration,
) -> Result<Arc<LiveIdentity>> {
    let keys = site_keys(site)?;
    let identity =
        keys.ca().issue_identity(subject, Vec::new(), Vec::new(), lifetime, now.into())?;
    let chain = identity.chain.into_iter().map(|c| CertificateDer::from(c.into_der())).collect();
    let anchor = CertificateDer::from(keys.anchor_certificate().der().to_vec());
    let key = PrivatePkcs8KeyDer::from(identity.key.to_pkcs8()?.to_vec());
    Ok(LiveIdentity::from_pkcs8(chain, anchor, key)?)
}

/// Returns a trust bundle that contains only this site.
fn trust_in(site: &Site) -> Result<Arc<Trust>> {
    let keys = site_keys(site)?;
    let anchors = vec![keys.anchor_certificate().der().to_vec()];
    let domain = Domain { anchors, ..Domain::default() };
    let domains = [(keys.trust_domain().clone(), domain)].into();
    Ok(Trust::new(Bundle { sequence: 1, domains, ..Bundle::default() }))
}

/// Connects to a site's peer listener as `identity`. Fails if the connection is refused.
pub async fn peer_line(site: &Site, identity: &Arc<LiveIdentity>) -> Result<PeerConnection> {
    let credentials = TlsCredentials { trust: trust_in(site)?, identity: identity.clone() };
    let addresses = [site.peer_address().parse()?];
    let expected = Expected::Domain(site_keys(site)?.trust_domain().clone());
    Ok(Dialer::default().dial(&credentials, &addresses, &expected, Alpn::Peer).await?)
}

/// Requests a vote from a site's peer listener, with `identity`. Fails if there was no connection.
/// If the call was refused, the inner result fails.
pub async fn ask_for_vote(
    site: &Site,
    identity: &Arc<LiveIdentity>,
    says: Says,
    vote: Vote,
) -> Result<Result<VoteReply, Status>> {
    let rpc = Rpc::over(peer_line(site, identity).await?).await?;
    let request = VoteRequest { vote: Some(vote) }.encode_to_vec().into();
    match rpc.call("/verbund.peer.v1.Raft/Vote", Some(says), request).await? {
        Ok(reply) => Ok(Ok(VoteReply::decode(reply)?)),
        Err(status) => Ok(Err(status)),
    }
}
