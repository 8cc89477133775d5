//! Sites serve everything to which their certificates refer, and trust bundles. They learn which
//! certificates other sites have revoked.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Command, Stdio};
use std::time::Duration;

use time::OffsetDateTime;
use verbund_keys::{
    Certificate, RevocationList, check_certificate, check_names, check_pointers, check_revocation,
    is_signed_by,
};
use verbund_kit::{Site, UserCli, until_true};

use crate::sites::{found, join, site_with_pki};

/// Requests from clients outside the federation.
pub trait Outside {
    fn get(&self, path: &str) -> (u16, String, Vec<u8>);
    fn tls(&self, cli: &UserCli, path: &str) -> String;
    fn bundle_of(&self, cli: &UserCli, domain: &str) -> serde_json::Value;
    fn list(&self, path: &str, wanted: impl Fn(&RevocationList) -> bool) -> RevocationList;
}

impl Outside for Site {
    /// Returns status, content type and body from the listener without TLS.
    fn get(&self, path: &str) -> (u16, String, Vec<u8>) {
        http(&format!("127.0.0.1:{}", self.pki_port), path)
    }

    /// Sends a request to the bundle listener. Returns what openssl prints about the connection,
    /// with the answer. Like many HTTP clients, openssl does not name a protocol (ALPN).
    fn tls(&self, cli: &UserCli, path: &str) -> String {
        let root = cli.text(&format!("{}/data/keys/root.pem", self.name));
        let at = format!("127.0.0.1:{}", self.bundle_port);
        let arguments =
            ["s_client", "-connect", &at, "-CAfile", &root, "-showcerts", "-ign_eof", "-tls1_3"];
        let mut child = Command::new("openssl")
            .args(arguments)
            .args(["-verify_return_error", "-purpose", "sslserver"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("this test needs openssl: apt install openssl");
        let request = format!("GET {path} HTTP/1.1\r\nHost: {at}\r\nConnection: close\r\n\r\n");
        child.stdin.take().unwrap().write_all(request.as_bytes()).unwrap();
        let output = child.wait_with_output().unwrap();
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    }

    fn bundle_of(&self, cli: &UserCli, domain: &str) -> serde_json::Value {
        let shown = self.tls(cli, &format!("/bundle/{domain}"));
        let (Some(start), Some(end)) = (shown.find("{\n"), shown.rfind('}')) else {
            panic!("{shown}")
        };
        json(&shown[start..=end])
    }

    /// Waits until the site serves a revocation list that meets the condition, and returns it.
    fn list(&self, path: &str, wanted: impl Fn(&RevocationList) -> bool) -> RevocationList {
        let mut found = None;
        until_true(&format!("{} did not serve the expected list at {path}", self.name), || {
            let (status, kind, body) = self.get(path);
            if status == 200 {
                assert_eq!(kind, "application/pkix-crl");
                found = Some(RevocationList::from_der(body).unwrap());
            }
            found.as_ref().is_some_and(&wanted)
        });
        found.unwrap()
    }
}

fn http(at: &str, path: &str) -> (u16, String, Vec<u8>) {
    let Ok(mut stream) = TcpStream::connect(at) else { return (0, String::new(), Vec::new()) };
    write!(stream, "GET {path} HTTP/1.1\r\nHost: {at}\r\nConnection: close\r\n\r\n").unwrap();
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap();
    let head = answer.windows(4).position(|window| window == b"\r\n\r\n").unwrap();
    let text = String::from_utf8_lossy(&answer[..head]).to_lowercase();
    let status = text.split_whitespace().nth(1).unwrap().parse().unwrap();
    let kind = text
        .lines()
        .find_map(|line| line.strip_prefix("content-type: "))
        .unwrap_or_default()
        .to_owned();
    (status, kind, answer[head + 4..].to_vec())
}

/// Fetches a URL from a certificate.
fn fetch(url: &str) -> Result<Vec<u8>, String> {
    let rest = url.strip_prefix("http://").ok_or("no http address")?;
    let (at, path) = rest.split_once('/').ok_or("no path")?;
    match http(at, &format!("/{path}")) {
        (200, _, body) => Ok(body),
        (status, ..) => Err(format!("status {status}")),
    }
}

fn certificates(text: &str) -> Vec<Certificate> {
    let blocks = text.split("-----BEGIN CERTIFICATE-----").skip(1);
    let pem = |block: &str| {
        let body = block.split("-----END CERTIFICATE-----").next().unwrap();
        Certificate::from_pem(&format!(
            "-----BEGIN CERTIFICATE-----{body}-----END CERTIFICATE-----\n"
        ))
        .unwrap()
    };
    blocks.map(pem).collect()
}

fn json(said: &str) -> serde_json::Value {
    serde_json::from_str(said).unwrap_or_else(|e| panic!("{e}: {said}"))
}

#[test]
#[ignore = "system: make test-system"]
fn sites_serve_valid_bundles_and_revocation_lists() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let at_nord = found(&cli, &nord);
    let at_sued = join(&cli, &sued, "DE-BY");

    // Everything to which the node's certificate refers can be fetched.
    let shown = nord.tls(&cli, "/bundle/nord.dvc");
    assert!(shown.contains("Verification: OK"), "{shown}");
    let chain = certificates(&shown);
    let (leaf, ca) = (&chain[0], &chain[1]);
    let info = leaf.info().unwrap();
    let list_path =
        info.list_urls[0].split_once(&format!(":{}", nord.pki_port)).unwrap().1.to_owned();
    let list = nord.list(&list_path, |_| true);
    let now = OffsetDateTime::now_utc();
    assert_eq!(check_certificate(leaf.der(), now).unwrap(), []);
    assert_eq!(check_pointers(leaf.der(), fetch).unwrap(), []);
    assert_eq!(check_pointers(ca.der(), fetch).unwrap(), []);
    assert_eq!(check_revocation(leaf.der(), std::slice::from_ref(&list), now).unwrap(), []);
    assert_eq!(check_names(leaf.der(), &["127.0.0.1", "spiffe://nord.dvc/node/0.1"]).unwrap(), []);
    let (status, kind, root) = nord.get(
        ca.info().unwrap().issuer_urls[0].split_once(&format!(":{}", nord.pki_port)).unwrap().1,
    );
    assert_eq!((status, kind.as_str()), (200, "application/pkix-cert"));
    assert!(is_signed_by(ca, &Certificate::from_der(root).unwrap()));
    assert_eq!(nord.get("/crl/00.crl").0, 404);
    assert_eq!(nord.get("/keys/ca.key").0, 404);

    // Each trust domain has a bundle, which is the same at every site.
    for site in [&nord, &sued] {
        for domain in ["nord.dvc", "sued.dvc"] {
            let bundle = site.bundle_of(&cli, domain);
            assert_eq!(bundle["keys"].as_array().unwrap().len(), 1, "{bundle}");
            assert_eq!(bundle["keys"][0]["use"], "x509-svid");
            assert!(bundle["spiffe_sequence"].as_u64().unwrap() > 0);
            let pem =
                std::fs::read_to_string(cli.path(&format!("{}/data/keys/root.pem", &domain[..4])))
                    .unwrap();
            let root: String = pem.lines().filter(|line| !line.starts_with('-')).collect();
            assert_eq!(bundle["keys"][0]["x5c"][0], root.as_str());
        }
        for path in ["/bundle/west.dvc", "/"] {
            let shown = site.tls(&cli, path);
            assert!(
                shown.contains("404 Not Found") && shown.contains("nosniff"),
                "{path}: {shown}"
            );
        }
    }

    // sued serves the revocation list of nord, too.
    assert_eq!(sued.list(&list_path, |_| true).issuer(), list.issuer());

    // anna gets a certificate to read. Once it is revoked, the lists of both sites contain it.
    cli.call(&["--context", "anna", "get", "sites"]).expect(0);
    let data = cli.text("nord/data");
    let issued =
        json(&cli.call(&["keys", "issued", "--data-dir", &data, "-o", "json"]).expect(0).out);
    let hers: Vec<_> = issued
        .as_array()
        .unwrap()
        .iter()
        .filter(|one| one["name"].as_str().unwrap().contains("/user/"))
        .collect();
    let serial = hers.last().unwrap()["serial"].as_str().unwrap().to_owned();
    let login =
        hers.last().unwrap()["name"].as_str().unwrap().rsplit('/').next().unwrap().to_owned();
    let revoke = [
        "--lang",
        "en",
        "keys",
        "revoke",
        "--key",
        &login,
        "--reason",
        "key-compromise",
        "--data-dir",
        &data,
    ];
    assert!(
        cli.call(&revoke).expect(2).err.contains("--yes"),
        "without a terminal, the command needs --yes"
    );
    cli.call(&[&revoke[..], &["--yes"]].concat()).expect(0);
    let said = cli.call(&["--lang", "en", "keys", "issued", "--data-dir", &data]).expect(0);
    assert!(said.out.contains("revoked"), "{}", said.out);
    let is_revoked = |list: &RevocationList| {
        list.revoked().iter().any(|entry| entry.serial == serial_bytes(&serial))
    };
    let newer = nord.list(&list_path, is_revoked);
    assert!(newer.number() > list.number(), "{} after {}", newer.number(), list.number());
    sued.list(&list_path, is_revoked);
    // An unknown serial number is an error, not a success without an effect.
    let said = cli
        .call(&["--lang", "en", "keys", "revoke", "4a4a", "--yes", "--data-dir", &data])
        .expect(1);
    assert!(said.err.contains("keys issued"), "{}", said.err);

    // The firewall rules contain both listeners.
    let said = cli
        .call(&[
            "--lang",
            "en",
            "node",
            "firewall-rules",
            "--config",
            &cli.text("nord/verbund.yaml"),
        ])
        .expect(0);
    assert!(
        said.out.contains(&nord.pki_port.to_string()) && said.out.contains("SPIFFE"),
        "{}",
        said.out
    );

    // The revocation lists survive a restart, and their sequence numbers continue.
    drop((at_nord, at_sued));
    let _at_sued = sued.serve(&cli).unwrap();
    assert!(sued.list(&list_path, is_revoked).number() >= newer.number());
}

/// Clients would keep the old bundle if they got an error.
#[test]
#[ignore = "system: make test-system"]
fn excluded_site_has_an_empty_bundle() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let _at_nord = found(&cli, &nord);
    let _at_sued = join(&cli, &sued, "DE-BY");

    let before = nord.bundle_of(&cli, "sued.dvc");
    assert_eq!(before["keys"].as_array().map(Vec::len), Some(1), "{before}");

    let file = cli.text("exclusion.json");
    let exclude = [
        "--context",
        "one",
        "exclude",
        "site",
        "sued",
        "--reason",
        "sold its keys",
        "--out",
        &file,
        "--yes",
    ];
    cli.call(&exclude).expect(0);

    let after = nord.bundle_of(&cli, "sued.dvc");
    assert_eq!(after["keys"].as_array().map(Vec::len), Some(0), "{after}");
    assert!(
        after["spiffe_sequence"].as_u64() > before["spiffe_sequence"].as_u64(),
        "{before} {after}"
    );
}

/// Returns an expired revocation list that a site's CA signed, with the CA's id and certificate.
fn expired_list(cli: &UserCli, site: &Site) -> (verbund_model::KeyId, Vec<u8>, Vec<u8>) {
    let passphrase = verbund_keys::Passphrase::new(verbund_kit::cli::PASSPHRASE).unwrap();
    let keys =
        verbund_keys::SiteKeys::open(&cli.path(&format!("{}/data/keys", site.name)), &passphrase)
            .unwrap();
    let past = OffsetDateTime::now_utc() - Duration::from_secs(120);
    let list = keys.ca().issue_crl(1, &[], Duration::from_secs(1), past).unwrap();
    (keys.ca().id(), list.der().to_vec(), keys.ca().certificate().der().to_vec())
}

/// Stores a site's list in the data directory of a stopped node, in the place that earlier releases
/// used.
fn store_list(
    cli: &UserCli,
    at: &Site,
    of: &Site,
    (ca, list, issuer): &(verbund_model::KeyId, Vec<u8>, Vec<u8>),
) {
    let base64 = |bytes: &[u8]| data_encoding::BASE64.encode(bytes);
    let stored = serde_json::json!({
        "trustDomain": format!("{}.dvc", of.name), "issuer": base64(issuer), "list": base64(list),
    });
    let path = cli.path(&format!("{}/data/revocations/{ca}.json", at.name));
    std::fs::create_dir(path.parent().unwrap()).unwrap();
    std::fs::write(path, stored.to_string()).unwrap();
}

/// Attack 14: an attacker withholds the list of a site until it has expired.
#[test]
#[ignore = "system: make test-system"]
fn expired_revocation_list_blocks_access_until_renewed() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let at_nord = found(&cli, &nord);
    let at_sued = join(&cli, &sued, "DE-BY");
    let of_sued = expired_list(&cli, &sued);
    let path = format!("/crl/{}.crl", of_sued.0);
    nord.list(&path, |_| true);
    drop((at_nord, at_sued));

    // nord has only an expired list of sued. It trusts no certificate of sued, and reports that.
    store_list(&cli, &nord, &sued, &of_sued);
    let at_nord = nord.serve(&cli).unwrap();
    let status = ["--lang", "en", "--context", "one", "status"];
    cli.until(&status, |said| {
        said.out.contains("revocation list") && said.out.contains("sued.dvc")
    });
    // sued starts again. nord accepts only its new list, and after that everything else, too.
    let at_sued = sued.serve(&cli).unwrap();
    nord.list(&path, |list| list.number() > 1);
    cli.until(&status, |said| said.code >= 0 && !said.out.contains("revocation list"));
    cli.until(&["--context", "sued", "get", "sites"], |said| {
        said.code == 0 && !said.err.contains("nord")
    });
    drop((at_nord, at_sued));

    // nord has only an expired list of its own, and cannot sign a new one. Its API rejects requests
    // with this reason.
    let own = expired_list(&cli, &nord);
    store_list(&cli, &nord, &nord, &own);
    std::fs::write(cli.path(&format!("nord/data/keys/{}.crl", own.0)), &own.1).unwrap();
    let revoked = cli.path("nord/data/keys/revoked.json");
    std::fs::write(&revoked, "damaged").unwrap();
    let _ = std::fs::remove_dir_all(cli.path(".cache/verbund"));
    let _at_nord = nord.serve(&cli).unwrap();
    let read = [
        "--lang",
        "en",
        "--context",
        "anna",
        "get",
        "sites",
        "--consistency=stale",
        "--deadline",
        "5s",
    ];
    let said = cli.until(&read, |said| said.err.contains("revocation list"));
    assert!(said.code != 0 && said.err.contains("expired"), "{}", said.all());
    std::fs::remove_file(&revoked).unwrap();
    cli.until(&read, |said| said.code == 0);
}

fn serial_bytes(hex: &str) -> Vec<u8> {
    (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect()
}
