//! Mutually authenticated connections over TLS 1.3, with rustls (architecture/keys.md). The
//! replicated trust bundle decides at every handshake which certificates are valid. Whenever it
//! changes, all open connections are checked again.
//!
//! Main parts, from the inside out:
//! - [`Bundle`] and [`Trust`]: which certificates are valid for which name. Only the anchors that
//!   the bundle lists for the trust domain of a name count. A change closes the connections that
//!   are no longer allowed.
//! - [`LiveIdentity`]: this node's own chain and key, replaced without a restart.
//! - [`Acceptor`] and [`Dialer`]: limited inbound handshakes; outbound connections to several
//!   addresses, or through an HTTP CONNECT proxy.
//! - [`PeerConnections`]: byte streams to nodes. Either side may have dialled, so a site need not
//!   accept inbound connections.
//! - [`may_call`]: which services a certificate may call, by its name.
//! - [`web`]: the HTTP client for servers outside the federation, which uses the same proxy.
//!
//! **Never in this crate**: session resumption, tickets or 0-RTT, which would skip the check of
//! certificates; a verifier without an expected name; creating keys or certificates
//! (`verbund-keys`); knowledge of Raft, the replicated state or the content of RPCs; private keys
//! or proxy passwords in logs or messages.

mod acceptor;
mod address;
mod alpn;
mod backoff;
mod bundle;
mod certificate;
mod config;
mod connector;
mod dialer;
mod identity;
mod keeper;
mod limits;
mod lists;
mod peer;
mod peer_connection;
mod peer_connections;
mod pin;
mod profile;
mod proxy;
mod race;
mod repeats;
mod revocation;
mod service;
mod signature_cache;
mod socket;
mod switch;
mod tcp;
mod trust;
mod trust_error;
mod verifier;
mod verify;
mod waiting;
pub mod web;

pub use acceptor::{Accepted, Acceptor, Listener};
pub use address::{Address, AddressError};
pub use alpn::Alpn;
pub use backoff::Backoff;
pub use bundle::{Bundle, Domain, DomainFault};
pub use certificate::{Certificate, CertificateError};
pub use connector::{ConnectError, Connector};
pub use dialer::{AttemptError, DialError, Dialer, TlsCredentials};
pub use identity::{IdentityError, LiveIdentity, renew_at, renewal_due};
pub use keeper::{KeepSettings, Keeper};
pub use limits::{ConnectionSlot, Counters, Gate, Limits};
pub use lists::{HeldList, ListUpdate};
pub use peer::{Caller, Direction, Peer};
pub use peer_connection::PeerConnection;
pub use peer_connections::{Inbound, Incoming, PeerConnections, PeerConnectionsSettings, Route};
pub use pin::{Pin, Pinned};
pub use profile::{Abilities, provider};
pub use proxy::{Proxy, ProxyAuth, ProxyError};
pub use repeats::Repeats;
pub use revocation::{RevocationError, RevocationList};
pub use service::{Service, may_call};
pub use socket::prepare;
pub use tcp::{connect, connect_to_any};
pub use trust::{Applied, BundleError, Closed, Trust};
pub use trust_error::TrustError;
pub use verifier::Expected;
pub use verify::Role;
