//! TLS configurations: only TLS 1.3, algorithms of the current crypto profile, no session
//! resumption.

use std::sync::{Arc, OnceLock};

use rustls::client::Resumption;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::CryptoProvider;
use rustls::server::{NoServerSessionStorage, ResolvesServerCert};
use rustls::time_provider::{DefaultTimeProvider, TimeProvider};
use rustls::version::TLS13;
use rustls::{ClientConfig, ServerConfig};

use crate::alpn::Alpn;
use crate::identity::{LiveIdentity, ToMembers, ToStrangers};
use crate::pin::{AsOf, Pinned, PinnedVerifier};
use crate::profile::provider;
use crate::trust::Trust;
use crate::trust_error::TrustError;
use crate::verifier::{ClientVerifier, Expected, ServerVerifier};

/// Receives the full error of a verifier.
pub(crate) type Why = Arc<OnceLock<TrustError>>;

fn server(
    trust: &Arc<Trust>,
    verifier: Option<ClientVerifier>,
    identity: Arc<dyn ResolvesServerCert>,
    alpns: &[Alpn],
) -> Result<Arc<ServerConfig>, rustls::Error> {
    let builder = ServerConfig::builder_with_details(trust.provider(), trust.clock())
        .with_protocol_versions(&[&TLS13])?;
    let builder = match verifier {
        Some(verifier) => builder.with_client_cert_verifier(Arc::new(verifier)),
        None => builder.with_no_client_auth(),
    };
    let mut config = builder.with_cert_resolver(identity);

    // A resumed session would skip the verification of certificates.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    config.max_early_data_size = 0;
    // Use the profile's order of algorithms, not the client's.
    config.ignore_client_order = true;
    config.alpn_protocols = alpns.iter().map(|alpn| alpn.wire()).collect();
    Ok(Arc::new(config))
}

/// Server configuration for [`Alpn::Peer`] and [`Alpn::Reverse`]. Requires a client certificate.
pub(crate) fn for_peers(
    trust: &Arc<Trust>,
    identity: &Arc<LiveIdentity>,
) -> Result<Arc<ServerConfig>, rustls::Error> {
    let verifier = ClientVerifier { trust: trust.clone(), mandatory: true };
    server(
        trust,
        Some(verifier),
        Arc::new(ToMembers(identity.clone())),
        &[Alpn::Peer, Alpn::Reverse],
    )
}

/// Server configuration for [`Alpn::Join`]. Does not ask for a client certificate.
pub(crate) fn for_joiners(
    trust: &Arc<Trust>,
    identity: &Arc<LiveIdentity>,
) -> Result<Arc<ServerConfig>, rustls::Error> {
    server(trust, None, Arc::new(ToStrangers(identity.clone())), &[Alpn::Join])
}

/// Server configuration for administration. The client certificate is optional, but an invalid one
/// is rejected.
pub(crate) fn for_admin(
    trust: &Arc<Trust>,
    identity: &Arc<LiveIdentity>,
) -> Result<Arc<ServerConfig>, rustls::Error> {
    let verifier = ClientVerifier { trust: trust.clone(), mandatory: false };
    server(trust, Some(verifier), Arc::new(ToStrangers(identity.clone())), &[Alpn::H2, Alpn::Http1])
}

fn client(
    provider: Arc<CryptoProvider>,
    clock: Arc<dyn TimeProvider>,
    verifier: Arc<dyn ServerCertVerifier>,
    identity: Option<&Arc<LiveIdentity>>,
    alpn: Alpn,
) -> Result<Arc<ClientConfig>, rustls::Error> {
    let builder = ClientConfig::builder_with_details(provider, clock)
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(verifier);
    let mut config = match identity {
        Some(identity) => builder.with_client_cert_resolver(Arc::new(ToMembers(identity.clone()))),
        None => builder.with_no_client_auth(),
    };

    config.resumption = Resumption::disabled();
    config.enable_early_data = false;
    // Servers are identified by their SPIFFE id, so a host name is not needed and would only reveal
    // information.
    config.enable_sni = false;
    config.alpn_protocols = vec![alpn.wire()];
    Ok(Arc::new(config))
}

/// Client configuration for a server that the bundle can verify.
pub(crate) fn towards(
    trust: &Arc<Trust>,
    identity: &Arc<LiveIdentity>,
    expected: Expected,
    alpn: Alpn,
) -> Result<(Arc<ClientConfig>, Why), rustls::Error> {
    let why = Why::default();
    let verifier = ServerVerifier { trust: trust.clone(), expected, why: why.clone() };
    Ok((client(trust.provider(), trust.clock(), Arc::new(verifier), Some(identity), alpn)?, why))
}

/// Client configuration for a server that is only known by a pin.
pub(crate) fn towards_pinned(
    (pinned, as_of): (Pinned, AsOf),
    identity: Option<&Arc<LiveIdentity>>,
    alpn: Alpn,
) -> Result<(Arc<ClientConfig>, Why), rustls::Error> {
    let why = Why::default();
    let verifier = PinnedVerifier { pinned, as_of, why: why.clone() };
    Ok((
        client(provider(), Arc::new(DefaultTimeProvider), Arc::new(verifier), identity, alpn)?,
        why,
    ))
}
