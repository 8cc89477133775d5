//! The node's TLS identity. The site's own CA issues it, and renews it long before it expires.
//! Connections stay open.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use time::OffsetDateTime;
use tokio::sync::watch;
use verbund_identity::Subject;
use verbund_keys::{SiteKeys, TlsIdentity};
use verbund_model::NodeId;
use verbund_model::resource::Address;
use verbund_tls::{LiveIdentity, Pin, Pinned, TrustError, renewal_due};

/// Validity of a node's certificate. It is far below the three years of TLS_CERT_11, so that a
/// stolen key soon becomes useless.
pub const LIFETIME: Duration = Duration::from_secs(24 * 60 * 60);
const RETRY_DELAY: Duration = Duration::from_secs(60);

#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    #[error("cannot issue the node's certificate: {0}")]
    Issue(#[from] verbund_keys::IssueError),
    /// The CA's own certificate could not be loaded again.
    #[error("{0}")] // Not transparent, because errors are translated by their causes.
    Keys(#[from] verbund_keys::SiteKeysError),
    #[error("cannot use the node's certificate: {0}")]
    Use(#[from] verbund_tls::IdentityError),
}

/// The node in the certificate, and the names under which it is reached.
#[derive(Clone, Debug)]
pub struct Certified {
    pub node: NodeId,
    /// Advertised addresses of the node.
    pub addresses: Vec<Address>,
    /// Validity of each certificate.
    pub lifetime: Duration,
}

/// Issues the first identity.
pub fn first(
    keys: &Mutex<SiteKeys>,
    certified: &Certified,
) -> Result<Arc<LiveIdentity>, IdentityError> {
    // A panic while the lock was held leaves the keys as they were.
    let mut keys = keys.lock().unwrap_or_else(PoisonError::into_inner);
    let Issued { chain, anchor, key } = issue(&mut keys, certified)?;
    Ok(LiveIdentity::from_pkcs8(chain, anchor, key)?)
}

/// Renews the identity after a jittered fraction of its validity, until `stop`.
pub async fn keep_fresh(
    keys: Arc<Mutex<SiteKeys>>,
    certified: Certified,
    identity: Arc<LiveIdentity>,
    mut stop: watch::Receiver<bool>,
) {
    loop {
        let current = identity.certificate();
        tokio::select! {
            () = renewal_due(&current, rand::random(), unix_now) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }

        match super::start::waiting(|| renew(&keys, &certified, &identity)) {
            Ok(()) => tracing::info!(node = %certified.node, "node certificate renewed"),
            Err(error) => {
                tracing::error!(%error,
                    "cannot renew the node's certificate; retrying, check the CA's key before the certificate expires");
                tokio::select! {
                    () = tokio::time::sleep(RETRY_DELAY) => {}
                    _ = stop.wait_for(|stop| *stop) => return,
                }
            }
        }
    }
}

/// Issues a certificate for a new key, for future connections. If this fails, the old one stays in
/// use.
pub fn renew(
    keys: &Mutex<SiteKeys>,
    certified: &Certified,
    identity: &LiveIdentity,
) -> Result<(), IdentityError> {
    // A panic while the lock was held leaves the keys as they were.
    let mut keys = keys.lock().unwrap_or_else(PoisonError::into_inner);
    // The root may have renewed the CA's certificate meanwhile.
    if keys.reload_ca()? {
        tracing::info!("loaded the renewed certificate of the site's issuing CA");
    }
    let Issued { chain, anchor, key } = issue(&mut keys, certified)?;
    Ok(identity.replace_pkcs8(chain, anchor, key)?)
}

struct Issued {
    chain: Vec<CertificateDer<'static>>,
    anchor: CertificateDer<'static>,
    key: PrivatePkcs8KeyDer<'static>,
}

fn issue(keys: &mut SiteKeys, certified: &Certified) -> Result<Issued, IdentityError> {
    let mut dns_names = BTreeSet::new();
    let mut ip_addresses = BTreeSet::new();
    for address in &certified.addresses {
        match address.host.parse::<IpAddr>() {
            Ok(ip) => drop(ip_addresses.insert(ip)),
            Err(_) => drop(dns_names.insert(address.host.clone())),
        }
    }
    let (dns_names, ip_addresses) =
        (dns_names.into_iter().collect(), ip_addresses.into_iter().collect());

    let now = OffsetDateTime::now_utc();
    keys.check_root(now)?;
    let mut issue = |dns_names, ip_addresses| {
        keys.issue_identity(
            Subject::Node(certified.node),
            dns_names,
            ip_addresses,
            certified.lifetime,
            now,
        )
    };
    let mut issued = issue(dns_names, ip_addresses)?;
    if let Err(why) = accepted(&issued) {
        // An authority's PKI may limit the names below a CA (nameConstraints). Members check only
        // the SPIFFE id.
        tracing::warn!(%why,
            "the CA does not allow this node's host names and addresses, so its certificate contains none; HTTPS \
             clients that check the host name will reject it");
        issued = issue(Vec::new(), Vec::new())?;
    }

    let mut anchor = keys.anchor_certificate().clone();
    // After a change of the root, nodes that were offline, or that pinned the former root, need
    // this link to trust the new one. All others do not need it.
    if let Some((link, former)) = keys.link(now)? {
        issued.chain.push(link);
        anchor = former;
    }

    let chain = issued.chain.iter().map(|certificate| certificate.der().to_vec().into()).collect();
    let key = issued
        .key
        .to_pkcs8()
        .map_err(|e| verbund_keys::IssueError::Encoding { reason: e.to_string() })?;
    Ok(Issued {
        chain,
        anchor: anchor.into_der().into(),
        key: PrivatePkcs8KeyDer::from(key.to_vec()),
    })
}

/// Fails if nodes that trust the CA would reject the certificate.
fn accepted(issued: &TlsIdentity) -> Result<(), TrustError> {
    let chain: Vec<CertificateDer<'_>> =
        issued.chain.iter().map(|certificate| certificate.der().into()).collect();
    let ca = chain.last().map_or(&[][..], |ca| ca);
    Pinned { pin: Pin::of_certificate(ca)?, domain: None }.check(&chain).map(drop)
}

fn unix_now() -> i64 {
    // If the clock is before 1970, every certificate is due.
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(i64::MAX, |d| i64::try_from(d.as_secs()).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;
    use verbund_keys::{Anchor, InitOptions, KdfParameters, Passphrase};

    /// Creates a site's keys below an authority, whose certificate for the CA allows only the names
    /// in `permitted`. Uses openssl.
    fn below_an_authority(permitted: &str) -> (tempfile::TempDir, SiteKeys) {
        let place = tempfile::tempdir().unwrap();
        let (keys, passphrase) = (place.path().join("keys"), Passphrase::new("right").unwrap());
        let file = |name: &str| place.path().join(name).to_str().unwrap().to_owned();
        let kdf = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
        let options = InitOptions { anchor: Anchor::AuthorityPki, kdf, ..InitOptions::default() };
        let domain = "berlin.verbund".parse().unwrap();
        SiteKeys::init(&keys, &domain, &passphrase, &options, OffsetDateTime::now_utc()).unwrap();

        let extensions = format!(
            "basicConstraints=critical,CA:TRUE,pathlen:0\nkeyUsage=critical,keyCertSign,cRLSign\n\
             subjectKeyIdentifier=hash\nnameConstraints=critical,permitted;{permitted}\n"
        );
        std::fs::write(file("ext"), extensions).unwrap();

        let openssl = |line: &str| {
            let output =
                Command::new("openssl").current_dir(place.path()).args(line.split(' ')).output();
            let output = output.expect("this test needs openssl: apt install openssl");
            assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        };
        openssl(
            "req -x509 -newkey rsa:3072 -nodes -subj /CN=authority -days 30 -keyout root.key -out root.pem",
        );
        openssl(
            "x509 -req -in keys/ca.csr -CA root.pem -CAkey root.key -CAcreateserial -days 20 -extfile ext -out ca.pem",
        );

        let answer = std::fs::read_to_string(file("ca.pem")).unwrap();
        SiteKeys::accept_ca_certificate(&keys, &answer, OffsetDateTime::now_utc()).unwrap();
        let keys = SiteKeys::open(&keys, &passphrase).unwrap();
        (place, keys)
    }

    #[test]
    fn expired_ca_error_names_the_renewal_command() {
        let (place, passphrase) = (tempfile::tempdir().unwrap(), Passphrase::new("right").unwrap());
        let kdf = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
        let options = InitOptions { kdf, ..InitOptions::default() };
        let made = OffsetDateTime::now_utc() - time::Duration::days(400);
        let keys = place.path().join("keys");
        SiteKeys::init(&keys, &"nord.dvc".parse().unwrap(), &passphrase, &options, made).unwrap();
        let keys = Mutex::new(SiteKeys::open(&keys, &passphrase).unwrap());
        let certified =
            Certified { node: NodeId::mint(0, 1), addresses: Vec::new(), lifetime: LIFETIME };
        let error = crate::ServeError::from(first(&keys, &certified).unwrap_err());
        let said = verbund_errors::chain(&error);
        assert!(
            said.contains("verbund keys rotate ca renew") && !said.contains("+00:00:00"),
            "{said}"
        );
    }

    #[test]
    fn certificate_is_valid_under_name_constraints() {
        for (permitted, names) in [("DNS:bund.example", 2), ("DNS:land.example", 0)] {
            let (_place, mut keys) = below_an_authority(permitted);
            let addresses = ["nord.bund.example:7100", "Sued.Bund.example:7100"]
                .map(|text| text.parse().unwrap());
            let node = NodeId::mint(0, 1);
            let certified = Certified { node, addresses: addresses.into(), lifetime: LIFETIME };
            let issued = issue(&mut keys, &certified).unwrap();
            let pinned = Pinned { pin: Pin::of_certificate(&issued.anchor).unwrap(), domain: None };
            assert_eq!(
                pinned.check(&issued.chain).map(|id| id.subject),
                Ok(Subject::Node(node)),
                "{permitted}"
            );
            let leaf = verbund_keys::Certificate::from_der(issued.chain[0].to_vec()).unwrap();
            assert_eq!(leaf.info().unwrap().dns_names.len(), names, "{permitted}");
        }
    }
}
