//! Changes the crypto profile to only the hybrid key exchange while three sites write. No write
//! fails. A node that does not support the new profile blocks the change.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::sync::Arc;

use rustls::crypto::aws_lc_rs::kx_group::{SECP256R1, SECP256R1MLKEM768, SECP384R1};
use rustls::crypto::{CryptoProvider, SupportedKxGroup, aws_lc_rs};
use rustls::{ClientConfig, ClientConnection, NamedGroup, Stream};
use verbund_kit::tls::Credulous;
use verbund_kit::{Said, UserCli};

use crate::sites::{found, join, site_with_pki};
use crate::writers::Writers;

/// Returns the key exchange group that a listener chooses from `groups`. Fails if it rejects all of
/// them. In TLS 1.3, the client's handshake ends before the server can reject it, so this also
/// reads an answer.
fn agreed(
    port: u16,
    alpn: &str,
    groups: &[&'static dyn SupportedKxGroup],
) -> std::io::Result<NamedGroup> {
    let provider = CryptoProvider { kx_groups: groups.to_vec(), ..aws_lc_rs::default_provider() };
    let mut config = ClientConfig::builder_with_provider(Arc::new(provider))
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Credulous))
        .with_no_client_auth();
    config.alpn_protocols = vec![alpn.as_bytes().to_vec()];
    let mut session =
        ClientConnection::new(Arc::new(config), "verbund.invalid".try_into().unwrap()).unwrap();

    let mut socket = TcpStream::connect(("127.0.0.1", port))?;
    socket.set_read_timeout(Some(std::time::Duration::from_secs(30)))?;
    let mut tls = Stream::new(&mut session, &mut socket);
    tls.write_all(b"GET /livez HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")?;
    tls.read_exact(&mut [0])?;

    Ok(session.negotiated_key_exchange_group().unwrap().name())
}

const SET_HYBRID: [&str; 4] = ["federation", "set-crypto", "--groups", "SECP256R1MLKEM768"];

fn as_coordinator(cli: &UserCli, arguments: &[&str]) -> Said {
    cli.call(&[&["--lang", "en", "--context", "one"], arguments].concat())
}

/// Returns the sites whose nodes do not support the plan, each with the obstacles.
fn stragglers(said: &Said) -> Vec<(String, serde_json::Value)> {
    let plan = said.json();
    let all = plan["stragglers"].as_array().unwrap().clone();
    all.into_iter()
        .map(|one| (one["site"].as_str().unwrap().to_owned(), one["obstacles"].clone()))
        .collect()
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn writes_continue_while_the_crypto_profile_changes() {
    let cli = UserCli::temporary().unwrap();
    let sites = ["nord", "sued", "west"].map(|name| site_with_pki(&cli, name));
    let [nord, sued, west] = &sites;
    // The configuration of west does not allow the hybrid key exchange.
    let path = cli.path("west/verbund.yaml");
    let whole = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, format!("{whole}tls: {{groups: [secp384r1, secp256r1]}}\n")).unwrap();
    let _at_nord = found(&cli, nord);
    let _at_sued = join(&cli, sued, "DE-BY");
    let at_west = join(&cli, west, "DE-NW");

    // Once all nodes have reported what they support, the plan names west, and the change is
    // rejected.
    let plan = [&SET_HYBRID[..], &["--dry-run"], &["-o", "json"]].concat();
    let can = serde_json::json!([{ "groups": { "can": ["secp256r1", "secp384r1"] } }]);
    cli.until(&[&["--context", "one"], &plan[..]].concat(), |said| {
        said.code == 3 && stragglers(said) == [("west".to_owned(), can.clone())]
    });
    let said = as_coordinator(&cli, &[&SET_HYBRID[..], &["--dry-run"]].concat()).expect(3);
    assert!(
        said.out.contains("west") && said.out.contains("only secp384r1, secp256r1"),
        "{}",
        said.all()
    );
    let apply = [&SET_HYBRID[..], &["--yes"]].concat();
    let said = as_coordinator(&cli, &apply).expect(3);
    assert!(said.err.contains("--leave-behind"), "{}", said.all());
    let shown = as_coordinator(&cli, &["describe", "crypto", "-o", "json"]).expect(0).json();
    assert_eq!(
        (&shown["profile"]["version"], shown["nodes"].as_array().unwrap().len()),
        (&1.into(), 3)
    );

    // After a restart without this limit, west supports the profile, too.
    drop(at_west);
    std::fs::write(&path, whole).unwrap();
    let _at_west = west.serve(&cli).unwrap();
    cli.until(&[&["--context", "one"], &plan[..]].concat(), |said| said.code == 5);

    // Before the change, clients without the hybrid key exchange are accepted.
    let old: [&'static dyn SupportedKxGroup; 2] = [SECP384R1, SECP256R1];
    let new: [&'static dyn SupportedKxGroup; 3] = [SECP256R1, SECP384R1, SECP256R1MLKEM768];
    for site in &sites {
        assert_eq!(agreed(site.admin_port, "http/1.1", &old[1..]).unwrap(), NamedGroup::secp256r1);
        assert_eq!(agreed(site.bundle_port, "http/1.1", &old[1..]).unwrap(), NamedGroup::secp256r1);
        // Other nodes need a certificate, which the listener requests after the key exchange.
        let refused = agreed(site.peer_port, "verbund-peer/1", &old[1..]).unwrap_err().to_string();
        assert!(!refused.to_lowercase().contains("handshake"), "{refused}");
    }
    let load = Writers::start(&cli, &[("anna", "nord"), ("sued", "sued"), ("west", "west")]);
    load.wait_for_writes();
    as_coordinator(&cli, &apply).expect(0);
    load.wait_for_writes();
    cli.until(&["--context", "west", "describe", "crypto", "-o", "json"], |said| {
        said.code == 0 && said.json()["profile"]["version"] == 2
    });
    // After the change, every listener uses only the hybrid key exchange, whatever the client
    // prefers.
    for site in &sites {
        for (port, alpn) in [
            (site.admin_port, "http/1.1"),
            (site.peer_port, "verbund-peer/1"),
            (site.bundle_port, "http/1.1"),
        ] {
            let refused = agreed(port, alpn, &old).unwrap_err().to_string();
            assert!(
                refused.to_lowercase().contains("handshake"),
                "{}:{port}: {refused}",
                site.name
            );
        }
        assert_eq!(
            agreed(site.admin_port, "http/1.1", &new).unwrap(),
            NamedGroup::secp256r1MLKEM768
        );
    }
    load.wait_for_writes();

    // A weaker profile is rejected, and the same profile changes nothing.
    let back = ["federation", "set-crypto", "--dry-run", "--groups", "SECP256R1MLKEM768,secp384r1"];
    assert!(as_coordinator(&cli, &back).expect(3).out.contains("can only become stronger"));
    as_coordinator(&cli, &["federation", "set-crypto", "--groups", "secp384r1", "--yes"]).expect(3);
    as_coordinator(&cli, &[&SET_HYBRID[..], &["--dry-run"]].concat()).expect(0);
    assert!(load.end() > 20);

    // A restarted site connects to the others with the new profile.
    drop(_at_sued);
    let _again = sued.serve(&cli).unwrap();
    // Another site may answer the command, so the log of sued is checked, too.
    let follows = || {
        std::fs::read_to_string(cli.path("sued/log"))
            .unwrap()
            .matches("use the new crypto profile")
            .count()
    };
    cli.until(&["--context", "sued", "get", "sites"], |said| said.code == 0 && follows() >= 2);

    // Each entry of an export is verified with the profile that was in force at its index.
    let export = cli.text("audit.export");
    let reached = |_: &Said| {
        // An export ends at the last entry that a majority of sites has signed. At first, that may
        // be before the change.
        let said = cli.call(&["audit", "verify", &export, "-o", "json"]);
        std::fs::remove_file(&export).unwrap_or_default();
        [0, 4].contains(&said.code) && said.json()["cryptoProfile"] == 2
    };
    cli.until(&["--context", "anna", "audit", "export", "--out", &export], reached);
}
