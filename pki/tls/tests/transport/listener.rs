//! The connections that a listener accepts, and its limits.

use std::sync::Arc;
use std::time::Duration;

use rustls::crypto::{CryptoProvider, SupportedKxGroup, aws_lc_rs};
use rustls::pki_types::PrivateKeyDer;
use rustls::{ClientConfig, HandshakeKind, ServerConfig};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{TlsAcceptor, TlsConnector};
use verbund_kit::tls::{Credulous, handshake};
use verbund_tls::{Acceptor, Alpn, Dialer, Limits, Listener, Pin, Pinned, Trust};

use crate::ca::{Issued, Leaf, Site, bundle};
use crate::echo::who;
use crate::net::until;
use crate::node::{Options, connect, name, start};

pub fn client(
    issued: Option<&Issued>,
    alpns: &[&str],
    groups: Option<&[&'static dyn SupportedKxGroup]>,
) -> ClientConfig {
    let mut provider = aws_lc_rs::default_provider();
    if let Some(groups) = groups {
        provider.kx_groups = groups.to_vec();
    }

    let builder = ClientConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()
        .unwrap()
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Credulous));

    let mut config = match issued {
        Some(issued) => builder
            .with_client_auth_cert(issued.chain.clone(), PrivateKeyDer::from(issued.private()))
            .unwrap(),
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols = alpns.iter().map(|alpn| alpn.as_bytes().to_vec()).collect();
    config
}

#[tokio::test]
async fn no_session_is_resumed() {
    let a = Site::new("a");
    let issued = a.issue(&Leaf::named(&name(&a, 2)));
    let one = start(&a, 1, bundle(1, &[&a]), Options::default()).await;
    let groups: [&'static dyn SupportedKxGroup; 1] = [aws_lc_rs::kx_group::SECP256R1MLKEM768];
    let config = Arc::new(client(Some(&issued), &["verbund-peer/1"], Some(&groups)));

    for _ in 0..3 {
        assert_eq!(
            handshake(&config, one.address.unwrap()).await.unwrap().unwrap(),
            HandshakeKind::Full
        );
    }

    // Control: the same client does resume a session with a server that allows it.
    let server = a.issue(&Leaf::named(&name(&a, 3)));
    let provider = CryptoProvider { kx_groups: groups.to_vec(), ..aws_lc_rs::default_provider() };
    let lax = ServerConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(server.chain.clone(), PrivateKeyDer::from(server.private()))
        .unwrap();

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let serving = tokio::spawn(async move {
        let acceptor = TlsAcceptor::from(Arc::new(lax));
        while let Ok((stream, _)) = listener.accept().await {
            let mut tls = acceptor.accept(stream).await.unwrap();
            tls.write_all(b"!").await.unwrap();
            tls.flush().await.unwrap();
        }
    });

    let config = Arc::new(client(None, &[], Some(&groups)));
    assert_eq!(handshake(&config, address).await.unwrap().unwrap(), HandshakeKind::Full);
    assert_eq!(handshake(&config, address).await.unwrap().unwrap(), HandshakeKind::Resumed);
    serving.abort();
}

#[tokio::test]
async fn only_groups_of_the_profile_are_negotiated() {
    let a = Site::new("a");
    let issued = a.issue(&Leaf::named(&name(&a, 2)));
    let one = start(&a, 1, bundle(1, &[&a]), Options::default()).await;
    use aws_lc_rs::kx_group::{SECP256R1, SECP256R1MLKEM768, SECP384R1, X25519, X25519MLKEM768};
    for (group, allowed) in [
        (SECP256R1MLKEM768, true),
        (SECP384R1, true),
        (SECP256R1, true),
        (X25519, false),
        (X25519MLKEM768, false),
    ] {
        let config = Arc::new(client(Some(&issued), &["verbund-peer/1"], Some(&[group])));
        let outcome = handshake(&config, one.address.unwrap()).await.unwrap();
        assert_eq!(outcome.is_ok(), allowed, "{group:?}: {outcome:?}");
    }
}

#[tokio::test]
async fn the_protocol_decides_whether_a_certificate_is_needed() {
    let a = Site::new("a");
    let issued = a.issue(&Leaf::named(&name(&a, 2)));
    let one = start(&a, 1, bundle(1, &[&a]), Options::default()).await;

    let table: [(&[&str], bool, bool); 11] = [
        (&["verbund-peer/1"], true, true),
        (&["verbund-peer/1"], false, false),
        (&["verbund-reverse/1"], true, true),
        (&["verbund-reverse/1"], false, false),
        (&["verbund-join/1"], false, true),
        (&["verbund-join/1", "verbund-peer/1"], true, false),
        (&["verbund-peer/1", "verbund-join/1"], false, false),
        (&["h2"], true, false),
        (&["http/1.1"], true, false),
        (&["verbund-peer/2"], true, false),
        (&[], true, false),
    ];

    for (alpns, certificate, allowed) in table {
        let config = Arc::new(client(certificate.then_some(&issued), alpns, None));
        let before = one.counters();
        let address = one.address.unwrap();
        let trying = tokio::spawn(async move { handshake(&config, address).await });
        until("the handshake is counted", async || {
            let now = one.counters();
            now.established + now.failed > before.established + before.failed
        })
        .await;

        let established = one.counters().established > before.established;
        assert_eq!(established, allowed, "{alpns:?}, with a certificate: {certificate}");
        trying.abort();
    }
}

#[tokio::test]
async fn slow_handshakes_are_limited_and_time_out() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let both = bundle(1, &[&a, &b]);
    let limits = Limits { handshakes: 4, handshake: Duration::from_secs(2), ..Limits::default() };
    let one = start(&a, 1, both.clone(), Options { limits, ..Options::default() }).await;
    let two = start(&b, 2, both, Options::default()).await;
    connect(&[&one, &two]);
    who(&two.channel(one.number)).await.unwrap();

    // Of 40 clients, half send nothing, and half send an incomplete TLS record.
    let mut loris = Vec::new();
    for number in 0..40 {
        let mut stream = TcpStream::connect(one.address.unwrap()).await.unwrap();
        if number % 2 == 0 {
            let _ = stream.write_all(&[22, 3, 1, 2]).await;
        }
        loris.push(stream);
    }

    until("all connections are accepted or refused", async || one.counters().accepted == 41).await;
    assert!(one.counters().handshaking <= 4);
    assert_eq!(one.counters().limited, 36);

    until("the slow handshakes are closed", async || one.counters().handshaking == 0).await;
    assert_eq!(one.counters().failed, 4);
    who(&two.channel(one.number)).await.unwrap();
    drop(loris);
}

#[tokio::test]
async fn admin_client_certificate_is_optional_but_must_be_valid() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let identity = a.issue(&Leaf::named(&name(&a, 1))).identity();
    let trust = Trust::new(bundle(1, &[&a]));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &identity, Limits::default()).unwrap();
    let address = [acceptor.local_addr().into()];
    let pinned =
        Pinned { pin: Pin::of_certificate(&a.root).unwrap(), domain: Some(a.domain.clone()) };
    let dialer = Dialer::default();

    for alpn in [Alpn::H2, Alpn::Http1] {
        let mut near = dialer.dial_pinned(&address, &pinned, alpn, None).await.unwrap();
        let mut guest = acceptor.next().await.unwrap();
        assert_eq!((guest.peer.is_none(), guest.alpn), (true, alpn));
        near.write_all(b"hello").await.unwrap();
        near.flush().await.unwrap();
        let mut heard = [0; 5];
        guest.stream.read_exact(&mut heard).await.unwrap();
        assert_eq!(&heard, b"hello");
    }

    let user = a.issue(&Leaf::named("spiffe://a.fed/user/erika")).identity();
    let _near = dialer.dial_pinned(&address, &pinned, Alpn::H2, Some(&user)).await.unwrap();
    assert_eq!(
        acceptor.next().await.unwrap().peer.unwrap().id.to_string(),
        "spiffe://a.fed/user/erika"
    );

    // An invalid certificate is rejected, not ignored.
    let stranger = b.issue(&Leaf::named("spiffe://b.fed/user/erika")).identity();
    let mut near = dialer.dial_pinned(&address, &pinned, Alpn::H2, Some(&stranger)).await.unwrap();
    let error = near.read_u8().await.unwrap_err();
    assert!(error.to_string().contains("UnknownCA"), "{error}");
    assert_eq!(acceptor.counters().established, 3);
}

#[tokio::test]
async fn admin_listener_defaults_to_http_1_1() {
    let a = Site::new("a");
    let identity = a.issue(&Leaf::named(&name(&a, 1))).identity();
    let trust = Trust::new(bundle(1, &[&a]));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &identity, Limits::default()).unwrap();
    let silent = Arc::new(client(None, &[], None));
    let stream = TcpStream::connect(acceptor.local_addr()).await.unwrap();
    let connecting =
        TlsConnector::from(silent).connect("verbund.invalid".try_into().unwrap(), stream);
    let _near = connecting.await.unwrap();
    let guest = tokio::time::timeout(Duration::from_secs(10), acceptor.next())
        .await
        .expect("the client must be accepted")
        .unwrap();
    assert_eq!((guest.peer.is_none(), guest.alpn), (true, Alpn::Http1));
}

#[tokio::test]
async fn peer_listener_requires_a_client_certificate() {
    let a = Site::new("a");
    let silent = Arc::new(client(None, &[], None));
    let peers = start(&a, 2, bundle(1, &[&a]), Options::default()).await;
    let refused =
        handshake(&silent, peers.address.unwrap()).await.unwrap().unwrap_err().to_string();
    assert!(refused.contains("CertificateRequired"), "{refused}");
}

#[tokio::test]
async fn time_request_accepts_expired_and_future_certificates() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    // The certificates are not valid yet, or have expired.
    for days in [(1, 2), (-2, -1)] {
        let identity = a.issue(&Leaf { days, ..Leaf::named(&name(&a, 1)) }).identity();
        let trust = Trust::new(bundle(1, &[&a]));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let acceptor =
            Acceptor::start(listener, Listener::Admin, trust, &identity, Limits::default())
                .unwrap();
        let address = [acceptor.local_addr().into()];
        let pinned =
            |site: &Site| Pinned { pin: Pin::of_certificate(&site.root).unwrap(), domain: None };
        let dialer = Dialer::default();
        assert!(
            dialer.dial_pinned(&address, &pinned(&a), Alpn::H2, None).await.is_err(),
            "{days:?}"
        );
        assert!(
            dialer.dial_for_the_time(&address, &pinned(&a), Alpn::H2).await.is_ok(),
            "{days:?}"
        );
        assert!(
            dialer.dial_for_the_time(&address, &pinned(&b), Alpn::H2).await.is_err(),
            "{days:?}"
        );
    }
}

#[tokio::test]
async fn rejected_client_receives_the_alert() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let identity = a.issue(&Leaf::named(&name(&a, 1))).identity();
    let trust = Trust::new(bundle(1, &[&a]));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &identity, Limits::default()).unwrap();
    let address = [acceptor.local_addr().into()];
    let pinned =
        Pinned { pin: Pin::of_certificate(&a.root).unwrap(), domain: Some(a.domain.clone()) };
    let stranger = b.issue(&Leaf::named("spiffe://b.fed/user/erika")).identity();

    let mut near =
        Dialer::default().dial_pinned(&address, &pinned, Alpn::H2, Some(&stranger)).await.unwrap();
    until("the client is refused", async || acceptor.counters().failed == 1).await;

    // If the server had closed the socket, the first write would be answered with a reset, and the
    // second write would fail.
    for _ in 0..2 {
        near.write_all(b"hello").await.unwrap();
        near.flush().await.unwrap();
    }

    let error = near.read_u8().await.unwrap_err();
    assert!(error.to_string().contains("UnknownCA"), "{error}");

    drop(near);
    until("the client's slot is free", async || acceptor.counters().open == 0).await;
}

#[tokio::test]
async fn closed_connections_free_their_slots() {
    let a = Site::new("a");
    let limits = Limits { connections_per_source: 3, ..Limits::default() };
    let one = start(&a, 1, bundle(1, &[&a]), Options { limits, ..Options::default() }).await;
    let two = start(&a, 2, bundle(1, &[&a]), Options::without_listener()).await;
    connect(&[&one, &two]);
    for _ in 0..3 {
        let mut held = Vec::new();
        for _ in 0..3 {
            held.push(two.connections.connect(one.number).await.unwrap());
        }
        assert!(
            two.connections.connect(one.number).await.is_err(),
            "a fourth connection must be refused"
        );
        assert_eq!(one.counters().open, 3);
        drop(held);
        until("all connections are closed", async || {
            one.counters().open == 0 && one.trust.connections().is_empty()
        })
        .await;
        assert_eq!(two.trust.connections(), []);
    }
}
