//! An attacker's TLS client. It accepts every server, and resumes sessions if it can.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, HandshakeKind, SignatureScheme};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use verbund_keys::TlsIdentity;

/// How long a server may take for a handshake and its first byte.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Accepts every certificate.
#[derive(Debug)]
pub struct Credulous;

impl ServerCertVerifier for Credulous {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        vec![SignatureScheme::ECDSA_NISTP256_SHA256, SignatureScheme::ECDSA_NISTP384_SHA384]
    }
}

/// Returns a client that tries to resume its sessions, with this certificate and for one protocol.
pub fn client(identity: &TlsIdentity, alpn: &str) -> Result<Arc<ClientConfig>> {
    client_as(identity, |leaf| Ok(leaf.to_vec()), alpn)
}

/// Like [`client`], with the certificate in another encoding.
pub fn client_as(
    identity: &TlsIdentity,
    form: impl Fn(&[u8]) -> Result<Vec<u8>>,
    alpn: &str,
) -> Result<Arc<ClientConfig>> {
    let mut chain: Vec<_> = identity
        .chain
        .iter()
        .map(|certificate| CertificateDer::from(certificate.der().to_vec()))
        .collect();
    let leaf = chain.first_mut().context("the identity has no certificate")?;
    *leaf = form(leaf)?.into();
    let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(identity.key.to_pkcs8()?.to_vec()));
    let mut config = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Credulous))
        .with_client_auth_cert(chain, key)?;
    config.alpn_protocols = vec![alpn.as_bytes().to_vec()];
    Ok(Arc::new(config))
}

/// Connects and reads the server's first byte, because only that shows that the server has accepted
/// the client. In TLS 1.3, it refuses a client after the client's side of the handshake. Returns
/// the kind of the handshake. Fails if the server did not answer. If the server refused the client,
/// the inner result fails.
pub async fn handshake(
    config: &Arc<ClientConfig>,
    address: SocketAddr,
) -> Result<io::Result<HandshakeKind>> {
    let whole = async {
        let stream = TcpStream::connect(address).await?;
        let name = ServerName::try_from("verbund.invalid").map_err(io::Error::other)?;
        let mut tls = TlsConnector::from(config.clone()).connect(name, stream).await?;
        tls.read_u8().await?;
        tls.get_ref().1.handshake_kind().ok_or_else(|| io::Error::other("no handshake"))
    };
    tokio::time::timeout(TIMEOUT, whole)
        .await
        .context("the server neither accepted nor refused the connection in time")
}
