//! Changes of the crypto profile while connections are open.

use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::crypto::aws_lc_rs::kx_group::{SECP256R1, SECP256R1MLKEM768};
use rustls::crypto::aws_lc_rs::{cipher_suite, default_provider};
use rustls::version::TLS13;
use rustls::{CipherSuite, ClientConfig};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use verbund_kit::tls::{Credulous, handshake};
use verbund_model::resource::{CryptoProfile, Group};
use verbund_tls::{Abilities, Trust};

use crate::ca::{Leaf, Site, bundle};
use crate::echo::who;
use crate::listener::client;
use crate::node::{Options, connect, name, start};

fn hybrid_only() -> CryptoProfile {
    CryptoProfile { version: 2, groups: vec![Group::Secp256r1MlKem768], ..CryptoProfile::default() }
}

#[tokio::test]
async fn new_profile_only_affects_new_connections() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let both = bundle(1, &[&a, &b]);
    let one = start(&a, 1, both.clone(), Options::default()).await;
    let two = start(&b, 2, both.clone(), Options::default()).await;
    let old = start(&b, 3, both, Options::default()).await;
    old.trust
        .set_abilities(Abilities { groups: [Group::Secp256r1].into(), ..Abilities::default() });
    connect(&[&one, &two, &old]);
    let stranger = a.issue(&Leaf::named(&name(&a, 4)));
    let offering = |group| Arc::new(client(Some(&stranger), &["verbund-peer/1"], Some(&[group])));
    let (classical, hybrid) = (offering(SECP256R1), offering(SECP256R1MLKEM768));
    let address = one.address.unwrap();
    let (channel, olds) = (two.channel(one.number), old.channel(one.number));

    // Before the change, all can connect, each with its best group.
    who(&channel).await.unwrap();
    who(&olds).await.unwrap();
    handshake(&classical, address).await.unwrap().unwrap();
    handshake(&hybrid, address).await.unwrap().unwrap();
    let groups =
        |trust: &Trust| trust.connections().iter().map(|peer| peer.group).collect::<Vec<_>>();
    assert_eq!(groups(&two.trust), [rustls::NamedGroup::secp256r1MLKEM768]);
    assert_eq!(groups(&old.trust), [rustls::NamedGroup::secp256r1]);
    let since = two.trust.connections()[0].since;

    assert!(one.trust.set_profile(hybrid_only()) && two.trust.set_profile(hybrid_only()));
    // Open connections continue, even those of nodes that could not connect again.
    who(&channel).await.unwrap();
    who(&olds).await.unwrap();
    assert_eq!(two.trust.connections()[0].since, since);
    // New connections use the new profile, no matter which side dials.
    let refused = handshake(&classical, address).await.unwrap().unwrap_err().to_string();
    assert!(refused.to_lowercase().contains("handshake"), "{refused}");
    handshake(&hybrid, address).await.unwrap().unwrap();
    assert!(old.connections.connect(one.number).await.is_err());
    let refused = one.connections.connect(old.number).await.unwrap_err().to_string();
    assert!(refused.contains("TLS handshake failed"), "{refused}");
    assert!(two.connections.connect(one.number).await.is_ok());
}

#[tokio::test]
async fn server_uses_the_profiles_order_of_suites() {
    let a = Site::new("a");
    let issued = a.issue(&Leaf::named(&name(&a, 2)));
    let one = start(&a, 1, bundle(1, &[&a]), Options::default()).await;
    let suites =
        vec![cipher_suite::TLS13_AES_128_GCM_SHA256, cipher_suite::TLS13_AES_256_GCM_SHA384];
    let provider = Arc::new(CryptoProvider { cipher_suites: suites, ..default_provider() });
    let config =
        ClientConfig::builder_with_provider(provider).with_protocol_versions(&[&TLS13]).unwrap();
    let config = config.dangerous().with_custom_certificate_verifier(Arc::new(Credulous));
    let mut config =
        config.with_client_auth_cert(issued.chain.clone(), issued.private().into()).unwrap();
    config.alpn_protocols = vec![b"verbund-peer/1".to_vec()];
    let stream = TcpStream::connect(one.address.unwrap()).await.unwrap();
    let connecting =
        TlsConnector::from(Arc::new(config)).connect("verbund.invalid".try_into().unwrap(), stream);
    let suite = connecting.await.unwrap().get_ref().1.negotiated_cipher_suite().unwrap().suite();
    assert_eq!(suite, CipherSuite::TLS13_AES_256_GCM_SHA384);
}

#[tokio::test]
async fn older_profile_is_ignored() {
    let a = Site::new("a");
    let trust = Trust::new(bundle(1, &[&a]));
    assert_eq!(trust.profile(), CryptoProfile::default());
    assert!(trust.set_profile(hybrid_only()));
    for older in
        [CryptoProfile::default(), CryptoProfile { version: 2, ..CryptoProfile::default() }]
    {
        assert!(!trust.set_profile(older));
        assert_eq!(trust.profile(), hybrid_only());
    }
}

#[tokio::test]
async fn node_without_a_supported_group_cannot_connect() {
    let a = Site::new("a");
    let one = start(&a, 1, bundle(1, &[&a]), Options::default()).await;
    let two = start(&a, 2, bundle(1, &[&a]), Options::default()).await;
    connect(&[&one, &two]);
    for node in [&one, &two] {
        node.trust
            .set_abilities(Abilities { groups: [Group::Secp256r1].into(), ..Abilities::default() });
    }
    two.connections.connect(one.number).await.unwrap();
    // Two nodes without a group of the profile cannot fall back to any other group.
    one.trust.set_profile(hybrid_only());
    let refused = one.connections.connect(two.number).await.unwrap_err().to_string();
    assert!(refused.contains("no kx groups"), "{refused}");
    assert!(two.connections.connect(one.number).await.is_err());
}
