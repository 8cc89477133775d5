//! TLS to the SIEM's collector, with the files that `syslog.*` names. `check config` and the daemon
//! use the same function, so files that pass the check also work in the daemon.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::aws_lc_rs::{cipher_suite, default_provider};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme,
};
use verbund_keys::Certificate;
use verbund_model::FileText;
use verbund_texts::t;

use super::values::Syslog;

/// Cipher suites for collectors that support only TLS 1.2, all with forward secrecy (RFC 9662, BSI
/// TR-02102-2).
const TLS12: [rustls::SupportedCipherSuite; 4] = [
    cipher_suite::TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
    cipher_suite::TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
    cipher_suite::TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
    cipher_suite::TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
];

/// A setting that prevents the connection to the collector. Its texts are in the language of the
/// process.
#[derive(Debug)]
pub struct CollectorError {
    pub field: &'static str,
    fault: Fault,
}

#[derive(Debug)]
enum Fault {
    Unreadable(PathBuf, io::Error),
    NoCertificate(PathBuf),
    BadCertificate(PathBuf),
    EncryptedKey(PathBuf),
    NoKey(PathBuf),
    BadKey(PathBuf),
    OtherKey(PathBuf, PathBuf),
    Name(String),
}

impl CollectorError {
    #[must_use]
    pub fn problem(&self) -> String {
        let shown = |path: &Path| path.display().to_string();
        match &self.fault {
            Fault::Unreadable(path, error) => {
                t!("file-unreadable", path = shown(path), reason = verbund_errors::io(error))
            }
            Fault::NoCertificate(path) => t!("config-no-certificate", path = shown(path)),
            Fault::BadCertificate(path) => t!("config-bad-certificate", path = shown(path)),
            Fault::EncryptedKey(path) => t!("config-encrypted-key", path = shown(path)),
            Fault::NoKey(path) => t!("config-no-key", path = shown(path)),
            Fault::BadKey(path) => t!("config-bad-key", path = shown(path)),
            Fault::OtherKey(key, certificate) => {
                t!("config-other-key", key = shown(key), certificate = shown(certificate))
            }
            Fault::Name(name) => t!("config-server-name", got = name.as_str()),
        }
    }

    #[must_use]
    pub fn remedy(&self) -> String {
        let shown = |path: &Path| path.display().to_string();
        match &self.fault {
            Fault::Unreadable(..) => t!("config-probe-remedy"),
            Fault::NoCertificate(path) | Fault::BadCertificate(path) => {
                t!("config-no-certificate-remedy", path = shown(path))
            }
            Fault::EncryptedKey(path) => t!("config-encrypted-key-remedy", path = shown(path)),
            Fault::NoKey(path) => t!("config-no-key-remedy", path = shown(path)),
            Fault::BadKey(_) => t!("config-bad-key-remedy"),
            Fault::OtherKey(..) => t!("config-other-key-remedy"),
            Fault::Name(_) => t!("config-server-name-remedy"),
        }
    }
}

impl CollectorError {
    const fn new(field: &'static str, fault: Fault) -> Self {
        Self { field, fault }
    }
}

impl fmt::Display for CollectorError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}. {}", self.field, self.problem(), self.remedy())
    }
}

impl std::error::Error for CollectorError {}

impl Syslog {
    /// Returns the TLS configuration for the collector, and the name that its certificate must
    /// have. Reads the files again, so that a renewed certificate does not require a restart. Fails
    /// if a setting or a file cannot be used.
    pub fn tls(&self) -> Result<(ClientConfig, ServerName<'static>), CollectorError> {
        let (name, verifier, identity) = (self.name()?, self.verifier()?, self.client()?);
        let config = ClientConfig::builder_with_provider(verifier.provider.clone())
            .with_protocol_versions(rustls::ALL_VERSIONS)
            .map_err(|_| {
                CollectorError::new("syslog.caFile", Fault::BadCertificate(self.ca_file.clone()))
            })?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        let config = match identity {
            Some(identity) => {
                config.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)))
            }
            None => config.with_no_client_auth(),
        };
        Ok((config, name))
    }

    /// Returns every reason why [`Self::tls`] fails.
    pub(crate) fn faults(&self) -> Vec<CollectorError> {
        [self.name().err(), self.verifier().err(), self.client().err()]
            .into_iter()
            .flatten()
            .collect()
    }

    fn name(&self) -> Result<ServerName<'static>, CollectorError> {
        let name = self.server_name.clone();
        ServerName::try_from(name.clone())
            .map_err(|_| CollectorError::new("syslog.serverName", Fault::Name(name)))
    }

    fn verifier(&self) -> Result<Verifier, CollectorError> {
        Verifier::new(&self.ca_file).map_err(|fault| CollectorError::new("syslog.caFile", fault))
    }

    fn client(&self) -> Result<Option<CertifiedKey>, CollectorError> {
        let Some((certificate, key)) = &self.identity else { return Ok(None) };
        let of_certificate = |fault| CollectorError::new("syslog.certificateFile", fault);
        let of_key = |fault| CollectorError::new("syslog.keyFile", fault);
        let (chain, private) =
            (certificates(certificate).map_err(of_certificate)?, private_key(key).map_err(of_key)?);
        let identity =
            CertifiedKey::from_der(chain, private, &provider()).map_err(|error| match error {
                rustls::Error::InconsistentKeys(_) => {
                    of_key(Fault::OtherKey(key.clone(), certificate.clone()))
                }
                rustls::Error::InvalidCertificate(_) => {
                    of_certificate(Fault::BadCertificate(certificate.clone()))
                }
                _ => of_key(Fault::BadKey(key.clone())),
            })?;
        Ok(Some(identity))
    }
}

/// Returns a provider that supports more than the federation's own one. The collector is not a
/// member, so its own PKI decides about its certificate and its TLS version.
fn provider() -> CryptoProvider {
    let members = verbund_tls::provider();
    CryptoProvider {
        cipher_suites: members.cipher_suites.iter().copied().chain(TLS12).collect(),
        kx_groups: members.kx_groups.clone(),
        ..default_provider()
    }
}

/// Reads a PEM file. The text around its blocks may be in any encoding.
fn read(path: &Path) -> Result<String, Fault> {
    let bytes = std::fs::read(path).map_err(|error| Fault::Unreadable(path.to_owned(), error))?;
    Ok(FileText::decode(&bytes).lossy().into_owned())
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Fault> {
    let pem = read(path)?;
    let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    match all {
        Ok(all) if all.is_empty() => Err(Fault::NoCertificate(path.to_owned())),
        Ok(all) => Ok(all),
        Err(_) => Err(Fault::BadCertificate(path.to_owned())),
    }
}

fn private_key(path: &Path) -> Result<PrivateKeyDer<'static>, Fault> {
    let pem = read(path)?;
    // The two forms are PKCS #8, and the older format of openssl.
    if pem.contains("BEGIN ENCRYPTED PRIVATE KEY") || pem.contains("Proc-Type: 4,ENCRYPTED") {
        return Err(Fault::EncryptedKey(path.to_owned()));
    }
    PrivateKeyDer::from_pem_slice(pem.as_bytes()).map_err(|_| Fault::NoKey(path.to_owned()))
}

/// Accepts a collector whose certificate comes from a trusted CA, or is itself in the file. Manuals
/// of collectors often create a self-signed one with `openssl req -x509`. That is a CA certificate,
/// which is never accepted as a server's in a chain.
#[derive(Debug)]
struct Verifier {
    chains: Arc<WebPkiServerVerifier>,
    named: Vec<CertificateDer<'static>>,
    provider: Arc<CryptoProvider>,
}

impl Verifier {
    fn new(file: &Path) -> Result<Self, Fault> {
        let (named, provider, mut roots) =
            (certificates(file)?, Arc::new(provider()), RootCertStore::empty());
        let damaged = || Fault::BadCertificate(file.to_owned());
        for certificate in &named {
            roots.add(certificate.clone()).map_err(|_| damaged())?;
        }
        let chains =
            WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider.clone()).build();
        Ok(Self { chains: chains.map_err(|_| damaged())?, named, provider })
    }

    fn is_named(&self, certificate: &CertificateDer<'_>, now: UnixTime) -> bool {
        let is_valid = |info: verbund_keys::CertificateInfo| {
            let now = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
            (info.not_before.unix_timestamp()..=info.not_after.unix_timestamp()).contains(&now)
        };
        self.named.iter().any(|named| named == certificate)
            && Certificate::from_der(certificate.to_vec())
                .and_then(|parsed| parsed.info())
                .is_ok_and(is_valid)
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        match self.chains.verify_server_cert(
            end_entity,
            intermediates,
            server_name,
            ocsp_response,
            now,
        ) {
            // This error means that the certificate cannot be at the end of a chain, for example
            // because it is a CA's.
            Err(rustls::Error::InvalidCertificate(CertificateError::Other(_)))
                if self.is_named(end_entity, now) =>
            {
                rustls::client::verify_server_name(
                    &ParsedCertificate::try_from(end_entity)?,
                    server_name,
                )?;
                Ok(ServerCertVerified::assertion())
            }
            verified => verified,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(
            message,
            certificate,
            signed,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(
            message,
            certificate,
            signed,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::super::Authority;
    use super::*;

    /// Creates files with openssl, as operators do.
    fn openssl(folder: &Path, lines: &[&str]) {
        for line in lines {
            let mut command = Command::new("openssl");
            command.current_dir(folder).env("OPENSSL_CONF", "/dev/null").args(line.split(' '));
            let output = command.output().expect("this test needs openssl: apt install openssl");
            assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        }
    }

    fn syslog(folder: &Path, ca: &str, identity: Option<(&str, &str)>) -> Syslog {
        Syslog {
            address: Authority { host: "siem.example".to_owned(), port: 6514 },
            server_name: "siem.example".to_owned(),
            ca_file: folder.join(ca),
            identity: identity
                .map(|(certificate, key)| (folder.join(certificate), folder.join(key))),
            cursor_file: PathBuf::new(),
        }
    }

    const SELF_SIGNED: &str = "req -x509 -newkey rsa:2048 -nodes -keyout self.key -out self.crt -days 9 \
        -subj /CN=siem.example -addext subjectAltName=DNS:siem.example -addext basicConstraints=critical,CA:TRUE";

    #[test]
    fn unusable_files_are_reported_with_a_remedy() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        openssl(
            folder,
            &[
                SELF_SIGNED,
                "x509 -in self.crt -outform DER -out self.cer",
                "pkcs8 -topk8 -in self.key -passout pass:beispiel -out encrypted.key",
                "rsa -traditional -aes256 -in self.key -passout pass:beispiel -out old.key",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out other.key",
            ],
        );

        let faults = |ca: &str, identity| {
            let faults = syslog(folder, ca, identity).faults();
            faults
                .iter()
                .map(|fault| (fault.field, fault.problem(), fault.remedy()))
                .collect::<Vec<_>>()
        };

        assert!(
            faults("self.crt", Some(("self.crt", "self.key"))).is_empty(),
            "the positive control"
        );
        for (ca, certificate, key, field, problem, remedy) in [
            ("self.cer", "self.crt", "self.key", "syslog.caFile", "no PEM", "-inform DER"),
            ("none.pem", "self.crt", "self.key", "syslog.caFile", "none.pem", "verbund serve"),
            ("self.crt", "self.key", "self.key", "syslog.certificateFile", "no PEM", "-inform DER"),
            ("self.crt", "self.crt", "self.crt", "syslog.keyFile", "no PEM", "-inform DER"),
            (
                "self.crt",
                "self.crt",
                "encrypted.key",
                "syslog.keyFile",
                "is encrypted",
                "openssl pkey",
            ),
            ("self.crt", "self.crt", "old.key", "syslog.keyFile", "is encrypted", "openssl pkey"),
            ("self.crt", "self.crt", "other.key", "syslog.keyFile", "does not belong", "requested"),
        ] {
            let found = faults(ca, Some((certificate, key)));
            assert!(
                matches!(&found[..], [(of, what, way)] if *of == field && what.contains(problem) && way.contains(remedy)),
                "{ca} {certificate} {key}: {found:?}"
            );
        }

        let all = Syslog {
            server_name: "siem:6514".to_owned(),
            ..syslog(folder, "self.cer", Some(("none", "none")))
        };
        assert_eq!(all.faults().len(), 3, "{:?}", all.faults());
    }

    #[test]
    fn self_signed_ca_certificate_is_accepted_for_its_own_name_only() {
        let folder = tempfile::tempdir().unwrap();
        openssl(folder.path(), &[SELF_SIGNED, &SELF_SIGNED.replace("self.", "other.")]);
        let verifier = syslog(folder.path(), "self.crt", None).verifier().unwrap();
        let shown = |file: &str| certificates(&folder.path().join(file)).unwrap().remove(0);
        let verified = |file: &str, name: &str, now: UnixTime| {
            verifier
                .verify_server_cert(
                    &shown(file),
                    &[],
                    &ServerName::try_from(name).unwrap(),
                    &[],
                    now,
                )
                .is_ok()
        };
        let now = UnixTime::now();
        assert!(verified("self.crt", "siem.example", now));
        assert!(!verified("self.crt", "other.example", now));
        assert!(!verified("other.crt", "siem.example", now), "the certificate is not in the file");
        let later =
            UnixTime::since_unix_epoch(std::time::Duration::from_secs(now.as_secs() + 10 * 86_400));
        assert!(!verified("self.crt", "siem.example", later));
    }
}
