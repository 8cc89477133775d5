//! A site's online CA, which issues the leaf certificates.

use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, IsCa, KeyUsagePurpose, SanType};
use time::OffsetDateTime;
use verbund_identity::{SpiffeId, Subject, TrustDomain, key_id};
use verbund_model::{Algorithm, KeyId};

use super::authority::{IssueError, common_name, set_validity, sign_below, uri};
use super::checks::MAX_LEAF;
use super::publication::Publication;
use super::{Certificate, ProvenKey};
use crate::custody::{Signer, SoftwareKey};

/// Maximum number of DNS names and IP addresses in one leaf certificate.
const MAX_NAMES: usize = 32;

/// The content of a leaf certificate. It comes from the issuer's own records, never from the
/// certificate request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeafRequest {
    /// A node, an agent or a user in the CA's trust domain.
    pub spiffe_id: SpiffeId,
    pub key: ProvenKey,
    /// Without wildcards.
    pub dns_names: Vec<String>,
    pub ip_addresses: Vec<IpAddr>,
    /// Validity from now on, at most three years. It is shorter if the CA expires earlier.
    pub lifetime: Duration,
}

/// A leaf certificate with its chain and its key, as a TLS endpoint presents it.
pub struct TlsIdentity {
    /// The leaf certificate, followed by that of the issuing CA.
    pub chain: Vec<Certificate>,
    /// Created for this leaf certificate only.
    pub key: SoftwareKey,
    /// Last valid second of the leaf certificate.
    pub not_after: OffsetDateTime,
}

impl fmt::Debug for TlsIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TlsIdentity({:?}, until {}, {:?})", self.chain, self.not_after, self.key)
    }
}

#[derive(Clone)]
pub struct IssuingCa {
    trust_domain: TrustDomain,
    certificate: Certificate,
    signer: Arc<dyn Signer>,
    publication: Option<Publication>,
}

impl IssuingCa {
    /// Combines the CA's certificate and key. Fails if they do not match, or if the certificate is
    /// for another trust domain. Does not check whether the certificate is still valid. That is
    /// checked each time the CA issues a certificate.
    pub fn new(
        trust_domain: TrustDomain,
        certificate: Certificate,
        signer: Arc<dyn Signer>,
    ) -> Result<Self, IssueError> {
        let info = certificate.info()?;
        if info.public_key.as_ref() != Some(signer.public_key()) {
            return Err(IssueError::OtherKey);
        }

        // A certificate from an authority's PKI may not contain a trust domain at all.
        if let Some(found) = info.trust_domain
            && found != trust_domain
        {
            return Err(IssueError::CaTrustDomain { found, wanted: trust_domain });
        }

        match signer.public_key().algorithm() {
            Algorithm::P384 => Ok(Self { trust_domain, certificate, signer, publication: None }),
            found => Err(IssueError::CaKey { found }),
        }
    }

    /// Sets the address of the revocation list and the CA certificate, which all certificates
    /// issued from then on contain.
    #[must_use]
    pub fn published_at(self, publication: Option<Publication>) -> Self {
        Self { publication, ..self }
    }

    #[must_use]
    pub fn publication(&self) -> Option<&Publication> {
        self.publication.as_ref()
    }

    /// Returns the id of its key, which identifies the CA.
    #[must_use]
    pub fn id(&self) -> KeyId {
        key_id(self.signer.public_key())
    }

    #[must_use]
    pub fn trust_domain(&self) -> &TrustDomain {
        &self.trust_domain
    }

    #[must_use]
    pub fn certificate(&self) -> &Certificate {
        &self.certificate
    }

    #[must_use]
    pub fn has_expired(&self, now: OffsetDateTime) -> bool {
        self.certificate().info().is_ok_and(|info| info.not_after < now)
    }

    /// Returns its key, which also signs revocation lists and the proof of an admission.
    #[must_use]
    pub fn signer(&self) -> &Arc<dyn Signer> {
        &self.signer
    }

    pub fn issue_leaf(
        &self,
        request: &LeafRequest,
        now: OffsetDateTime,
    ) -> Result<Certificate, IssueError> {
        let id = &request.spiffe_id;
        if id.trust_domain != self.trust_domain {
            return Err(IssueError::TrustDomain {
                asked: id.to_string(),
                own: self.trust_domain.clone(),
            });
        }

        let name = match &id.subject {
            Subject::Node(node) => format!("node/{node}"),
            Subject::Agent(cluster) => format!("agent/{cluster}"),
            Subject::User(user) => format!("user/{user}"),
            Subject::Workload(_) => return Err(IssueError::Kind { asked: id.to_string() }),
        };
        let mut parameters = CertificateParams::default();
        parameters.distinguished_name = common_name(&name);
        // Unlike `NoCa`, this writes basicConstraints and the key identifier.
        parameters.is_ca = IsCa::ExplicitNoCa;
        parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Every certificate allows both (SPIFFE X509-SVID, 4.4). Its name decides whether the
        // holder may be a server.
        parameters.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        parameters.subject_alt_names = alternative_names(request)?;
        if let Some(publication) = &self.publication {
            parameters.crl_distribution_points.push(publication.distribution_point(&self.id()));
            parameters.custom_extensions.push(publication.authority_info_access(&self.id()));
        }
        set_validity(&mut parameters, "leaf certificate", request.lifetime, MAX_LEAF, now)?;

        sign_below(
            parameters,
            request.key.public_key(),
            &self.signer,
            &self.certificate,
            "issuing CA",
            now,
        )
    }

    /// Creates a P-256 key in memory and issues a leaf certificate for it. Each rotation creates a
    /// new key, which is never written to disk.
    pub fn issue_identity(
        &self,
        subject: Subject,
        dns_names: Vec<String>,
        ip_addresses: Vec<IpAddr>,
        lifetime: Duration,
        now: OffsetDateTime,
    ) -> Result<TlsIdentity, IssueError> {
        let key = SoftwareKey::generate(Algorithm::P256);
        let key = key.map_err(|e| IssueError::Encoding { reason: e.to_string() })?;
        let spiffe_id = SpiffeId { trust_domain: self.trust_domain.clone(), subject };
        let request = LeafRequest {
            spiffe_id,
            key: ProvenKey::held(&key),
            dns_names,
            ip_addresses,
            lifetime,
        };
        let leaf = self.issue_leaf(&request, now)?;
        let not_after = leaf.info()?.not_after;
        Ok(TlsIdentity { chain: vec![leaf, self.certificate.clone()], key, not_after })
    }
}

impl fmt::Debug for IssuingCa {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "IssuingCa({}, {:?})", self.trust_domain, self.certificate)
    }
}

fn alternative_names(request: &LeafRequest) -> Result<Vec<SanType>, IssueError> {
    // DNS ignores case and a dot at the end, but certificates are compared byte for byte.
    let plain = |name: &String| name.strip_suffix('.').unwrap_or(name).to_ascii_lowercase();
    let dns_names: BTreeSet<String> = request.dns_names.iter().map(plain).collect();
    let count = request.dns_names.len() + request.ip_addresses.len();
    if count > MAX_NAMES {
        return Err(IssueError::Names { count, max: MAX_NAMES });
    }
    let mut names = vec![uri(&request.spiffe_id.to_string())?];
    for name in &dns_names {
        let refused = || IssueError::DnsName { name: name.chars().take(80).collect() };
        if !is_host_name(name) {
            return Err(refused());
        }
        names.push(SanType::DnsName(name.as_str().try_into().map_err(|_| refused())?));
    }
    names.extend(request.ip_addresses.iter().copied().map(SanType::IpAddress));
    Ok(names)
}

/// Returns true for a host name in lower case (RFC 1123) that cannot be mistaken for an address or
/// a pattern.
fn is_host_name(name: &str) -> bool {
    let label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    name.len() <= 253 && name.split('.').all(label) && name.parse::<IpAddr>().is_err()
        // Parsers take a name for an address if its last label consists of digits (WHATWG URL,
        // 3.5).
        && name.rsplit('.').next().is_some_and(|last| !last.bytes().all(|b| b.is_ascii_digit()))
}
