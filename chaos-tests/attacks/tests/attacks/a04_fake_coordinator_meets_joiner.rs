//! Attack 4: an impostor answers at the address in the invitation.
//!
//! Expected: the real `verbund join` aborts the handshake before it sends anything, because the
//! invitation contains the pin of the contact's trust anchor. One impostor has its own PKI with the
//! right names. The other one sends the certificate of the true anchor, which is public, after a
//! chain of its own. Positive control: the joiner talks to the server that matches the pin. Not
//! covered: an invitation that was replaced in transit, which is attack 1.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use data_encoding::BASE64URL_NOPAD;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpListener;
use verbund_attacks::world::Site;
use verbund_identity::{InvitationToken, Subject, sha256};
use verbund_keys::{Certificate, SoftwareKey};
use verbund_kit::author::now;
use verbund_kit::cli::{Said, UserCli};
use verbund_model::{Algorithm, FederationId, NodeId};
use verbund_tls::{Acceptor, Bundle, Counters, Limits, Listener, LiveIdentity, Pin, Trust};

/// The first bytes from an HTTP/2 client (RFC 9113, 3.4).
const PREFACE: &[u8] = b"PRI * HTTP/2.0";

fn pin(site: &Site) -> Pin {
    Pin::of_certificate(&CertificateDer::from(site.root.der().to_vec())).unwrap()
}

/// Returns an identity of the site's node whose chain includes `anchor`.
fn showing(site: &Site, anchor: &Certificate) -> Arc<LiveIdentity> {
    let (node, day) = (Subject::Node(NodeId::mint(0, 1)), Duration::from_secs(24 * 60 * 60));
    let issued =
        site.ca.issue_identity(node, vec![], vec![], day, SystemTime::now().into()).unwrap();
    let chain = issued.chain.iter().map(|c| CertificateDer::from(c.der().to_vec())).collect();
    let key = PrivatePkcs8KeyDer::from(issued.key.to_pkcs8().unwrap().to_vec());
    LiveIdentity::from_pkcs8(chain, CertificateDer::from(anchor.der().to_vec()), key).unwrap()
}

/// Runs `verbund join` against a contact with `identity`. Returns the command's output, the
/// contact's counters, and the first bytes that the contact received.
async fn joins(
    cli: &UserCli,
    data: &Path,
    pin: Pin,
    identity: Arc<LiveIdentity>,
) -> (Said, Counters, Vec<u8>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let trust = Trust::new(Bundle { sequence: 1, ..Bundle::default() });
    let kind = Listener::Peers { joining: true };
    let mut acceptor =
        Acceptor::start(listener, kind, trust, &identity, Limits::default()).unwrap();
    let counters = acceptor.watch_counters();

    let (said, heard) = tokio::sync::oneshot::channel();
    let serving = tokio::spawn(async move {
        let Some(mut accepted) = acceptor.next().await else { return };
        let mut first = vec![0; PREFACE.len()];
        let read = accepted.stream.read_exact(&mut first).await;
        let _ = said.send(if read.is_ok() { first } else { Vec::new() });
    });

    let token = InvitationToken {
        federation: FederationId(sha256(b"some federation")),
        federation_name: "dvc".parse().unwrap(),
        generation: 0,
        site: "s2".parse().unwrap(),
        organisation: "o2".parse().unwrap(),
        expires: now() + 60 * 60 * 1000,
        contacts: vec![format!("127.0.0.1:{port}").parse().unwrap()],
        pin: pin.0,
        secret: BASE64URL_NOPAD
            .encode(&SoftwareKey::generate(Algorithm::P256).unwrap().scalar().unwrap()),
    };
    let file = cli.path("invitation");
    std::fs::write(&file, token.to_text()).unwrap();

    // Otherwise `verbund join` would send the request of an earlier run again.
    let _ = std::fs::remove_file(data.join("join.json"));
    let arguments =
        ["join", &file.display().to_string(), "--data-dir", &data.display().to_string()]
            .map(String::from);
    let (cli, rest) = (
        cli.clone(),
        ["--land", "DE-HE", "--address", "127.0.0.1:7100", "--wait", "1s"].map(String::from),
    );
    let all = [&arguments[..], &rest[..]].concat();
    let joining = tokio::task::spawn_blocking(move || {
        cli.say(&all.iter().map(String::as_str).collect::<Vec<_>>())
    });
    let spoken = joining.await.unwrap().unwrap();

    serving.abort();
    (spoken, counters(), heard.await.unwrap_or_default())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn joiner_sends_nothing_to_an_impostor() {
    let directory = tempfile::tempdir().unwrap();
    let cli = UserCli::at(&directory.path().join("desk")).unwrap();
    let data = directory.path().join("data");
    cli.run(&[
        "keys",
        "init",
        "--site",
        "s2",
        "--federation",
        "dvc",
        "--data-dir",
        &data.display().to_string(),
    ])
    .unwrap();
    let new_site = || Site::new("s1", "o1", now()).unwrap();
    let (contact, impostor) = (new_site(), new_site());

    let fakes = [
        ("its own PKI", showing(&impostor, &impostor.root)),
        ("the true anchor in its chain", showing(&impostor, &contact.root)),
    ];
    for (what, identity) in fakes {
        let (said, counters, heard) = joins(&cli, &data, pin(&contact), identity).await;
        assert_eq!(said.code, 1, "{what}: {said:?}");
        assert!(
            counters.accepted > 0,
            "VOID: the joiner did not connect to the impostor with {what}: {said:?}"
        );
        assert_eq!(
            (counters.established, heard.len()),
            (0, 0),
            "{what}: the joiner trusted the impostor: {said:?}"
        );
    }
    let (said, counters, heard) =
        joins(&cli, &data, pin(&contact), showing(&contact, &contact.root)).await;
    assert_eq!(
        (counters.established, heard.as_slice()),
        (1, PREFACE),
        "positive control: {said:?}"
    );
}
