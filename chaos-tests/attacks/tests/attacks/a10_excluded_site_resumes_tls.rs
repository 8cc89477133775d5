//! Attack 10: an excluded site returns with a TLS session from before the exclusion (SPIRE #6715).
//! A resumed session would keep the certificate chain of the first one without checking it again.
//!
//! Expected: the server issues no tickets, so there is nothing to resume. Every handshake is a full
//! one, and after the exclusion it is refused. Control: with a server that issues tickets, as
//! rustls does by default, the same client does resume.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use rustls::{HandshakeKind, ServerConfig};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use verbund_identity::Subject;
use verbund_keys::TlsIdentity;
use verbund_kit::peer::site_keys;
use verbund_kit::tls::{client, handshake};
use verbund_kit::{Federation, Settings};

const ALPN: &str = "verbund-peer/1";

/// Returns true if certificates were exchanged. That includes handshakes in which the server first
/// asked for another group.
const fn is_full(kind: HandshakeKind) -> bool {
    matches!(kind, HandshakeKind::Full | HandshakeKind::FullWithHelloRetryRequest)
}

/// Starts a server that issues tickets, within this process. It sends one byte to each client.
async fn server_with_tickets(identity: &TlsIdentity) -> SocketAddr {
    let chain = identity
        .chain
        .iter()
        .map(|certificate| CertificateDer::from(certificate.der().to_vec()))
        .collect();
    let key =
        PrivateKeyDer::from(PrivatePkcs8KeyDer::from(identity.key.to_pkcs8().unwrap().to_vec()));
    let builder = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()));
    let builder = builder.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let mut config = builder.with_single_cert(chain, key).unwrap();
    config.alpn_protocols = vec![ALPN.as_bytes().to_vec()];

    let acceptor = TlsAcceptor::from(Arc::new(config));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();

    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let Ok(mut tls) = acceptor.accept(stream).await else { continue };
            let _ = tls.write_all(b".").await;
            let _ = tls.flush().await;
            // Wait until the client disconnects.
            let _ = tls.read(&mut [0; 1]).await;
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn tls_sessions_are_never_resumed() {
    let federation = Federation::of(2, Settings::default()).await.unwrap();
    let node = federation.node_of(1, 0).unwrap();
    let keys = site_keys(&federation.sites[1]).unwrap();
    let lifetime = Duration::from_secs(3600);
    let now = SystemTime::now().into();
    let identity =
        keys.ca().issue_identity(Subject::Node(node), vec![], vec![], lifetime, now).unwrap();

    let elsewhere = client(&identity, ALPN).unwrap();
    let server = server_with_tickets(&identity).await;
    let (first, second) = (
        handshake(&elsewhere, server).await.unwrap().unwrap(),
        handshake(&elsewhere, server).await.unwrap().unwrap(),
    );
    assert!(
        is_full(first) && !is_full(second),
        "control: this client resumes if it can: {first:?}, {second:?}"
    );

    let client = client(&identity, ALPN).unwrap();
    let address: SocketAddr = federation.sites[0].peer_address().parse().unwrap();
    for _ in 0..3 {
        let kind =
            handshake(&client, address).await.unwrap().expect("control: a member can connect");
        assert!(is_full(kind), "the server resumed a session: {kind:?}");
    }

    federation.exclude(1, 0, &[]).unwrap();
    for _ in 0..3 {
        let refused = handshake(&client, address)
            .await
            .unwrap()
            .expect_err("an excluded site could connect")
            .to_string();
        // RFC 8446, 6.2: certificate_revoked.
        assert!(refused.contains("CertificateRevoked"), "{refused}");
    }
}
