//! Describes the other end of a connection.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::SystemTime;

use rustls::{CipherSuite, NamedGroup};
use verbund_identity::SpiffeId;
use verbund_model::{Hash, KeyId};

use crate::alpn::Alpn;
use crate::service::{Service, may_call};

/// Which side dialled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// The peer dialled this node.
    Accepted,
    /// This node dialled the peer.
    Dialled,
}

/// A peer with a verified certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    pub id: SpiffeId,
    pub direction: Direction,
    /// Address of the other end, or of the proxy between.
    pub remote: SocketAddr,
    pub alpn: Alpn,
    /// SHA-256 of its certificate in DER.
    pub fingerprint: Hash,
    /// Id of its certificate's key.
    pub key: KeyId,
    /// Expiry of its certificate, in Unix seconds.
    pub not_after: i64,
    pub suite: CipherSuite,
    /// Key exchange group.
    pub group: NamedGroup,
    /// End of the handshake.
    pub since: SystemTime,
}

/// The connection on which a request arrived. tonic adds it to the extensions of the request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The peer, or `None` if it has no certificate. That is the case for joining sites, and for
    /// anonymous clients of the administration listener.
    pub peer: Option<Arc<Peer>>,
    pub alpn: Alpn,
    pub remote: SocketAddr,
}

impl Caller {
    /// Returns true if the caller's name allows it to call `service`.
    #[must_use]
    pub fn may_call(&self, service: Service) -> bool {
        may_call(self.peer.as_ref().map(|peer| &peer.id.subject), service)
    }
}
