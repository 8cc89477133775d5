//! CAs of test sites: a root, an issuing CA below it, and leaves with SPIFFE ids.

use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, PKCS_ECDSA_P384_SHA384, PublicKeyData, RevokedCertParams, SanType,
    SerialNumber,
};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use time::{Duration, OffsetDateTime};
use verbund_identity::TrustDomain;
use verbund_tls::{Bundle, Domain, LiveIdentity};

static SERIAL: AtomicU64 = AtomicU64::new(1);

pub struct Site {
    pub domain: TrustDomain,
    pub root: CertificateDer<'static>,
    pub issuing: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
    /// The issuer of certificates directly below the root.
    above: Option<Issuer<'static, KeyPair>>,
}

/// Properties of a leaf certificate to issue.
#[derive(Clone)]
pub struct Leaf {
    pub uris: Vec<String>,
    pub days: (i64, i64),
    pub usages: Vec<ExtendedKeyUsagePurpose>,
}

pub struct Issued {
    pub chain: Vec<CertificateDer<'static>>,
    pub anchor: CertificateDer<'static>,
    pub key: Vec<u8>,
    pub serial: u64,
}

impl Leaf {
    pub fn named(uri: &str) -> Self {
        Self {
            uris: vec![uri.to_owned()],
            days: (-1, 30),
            usages: vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth],
        }
    }
}

impl Issued {
    pub fn identity(&self) -> Arc<LiveIdentity> {
        LiveIdentity::from_pkcs8(self.chain.clone(), self.anchor.clone(), self.private()).unwrap()
    }

    pub fn private(&self) -> PrivatePkcs8KeyDer<'static> {
        PrivatePkcs8KeyDer::from(self.key.clone())
    }
}

fn ca(name: &str, depth: Option<u8>, days: (i64, i64)) -> CertificateParams {
    let mut params = params(name, days);
    params.is_ca =
        IsCa::Ca(depth.map_or(BasicConstraints::Unconstrained, BasicConstraints::Constrained));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

fn params(name: &str, days: (i64, i64)) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = OffsetDateTime::now_utc() + Duration::days(days.0);
    params.not_after = OffsetDateTime::now_utc() + Duration::days(days.1);
    params.serial_number = Some(SerialNumber::from(SERIAL.fetch_add(1, Ordering::Relaxed)));
    params.use_authority_key_identifier_extension = true;
    params
}

fn sign_with(
    issuer: &Issuer<'static, KeyPair>,
    leaf: &Leaf,
    key: &impl PublicKeyData,
) -> (CertificateDer<'static>, u64) {
    let mut params = params("leaf", leaf.days);
    let serial = SERIAL.fetch_add(1, Ordering::Relaxed);
    params.serial_number = Some(SerialNumber::from(serial));
    params.subject_alt_names =
        leaf.uris.iter().map(|uri| SanType::URI(uri.as_str().try_into().unwrap())).collect();
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = leaf.usages.clone();
    (params.signed_by(key, issuer).unwrap().der().clone(), serial)
}

impl Site {
    pub fn new(name: &str) -> Self {
        Self::with_root(name, (-10, 3650))
    }

    pub fn with_root(name: &str, days: (i64, i64)) -> Self {
        let domain: TrustDomain = format!("{name}.fed").parse().unwrap();
        let root_key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let root_params = ca(&format!("{domain} root"), None, days);
        let root = root_params.self_signed(&root_key).unwrap().der().clone();
        let root_issuer = Issuer::new(root_params, root_key);
        let key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let issuing_params = ca(&format!("{domain} issuing"), Some(0), (-5, 365));
        let issuing = issuing_params.signed_by(&key, &root_issuer).unwrap().der().clone();
        Self {
            domain,
            root,
            issuing,
            issuer: Issuer::new(issuing_params, key),
            above: Some(root_issuer),
        }
    }

    /// Returns the same site with another issuing CA below its root. A thief of the root's key
    /// could create such a CA.
    pub fn with_another_ca(&self) -> Self {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let params = ca(&format!("{} another", self.domain), Some(0), (-5, 365));
        let issuing = params.signed_by(&key, self.above.as_ref().unwrap()).unwrap().der().clone();
        let (domain, root) = (self.domain.clone(), self.root.clone());
        Self { domain, root, issuing, issuer: Issuer::new(params, key), above: None }
    }

    /// Returns a new certificate for the same issuing CA. The authority above it may issue one.
    pub fn certify_again(&self) -> CertificateDer<'static> {
        let params = ca(&format!("{} issuing", self.domain), Some(0), (-1, 700));
        params.signed_by(self.issuer.key(), self.above.as_ref().unwrap()).unwrap().der().clone()
    }

    /// Issues a leaf directly by the root.
    pub fn issue_by_root(&self, leaf: &Leaf) -> Issued {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).unwrap();
        let (der, serial) = sign_with(self.above.as_ref().unwrap(), leaf, &key);
        Issued {
            chain: vec![der, self.issuing.clone()],
            anchor: self.root.clone(),
            key: key.serialize_der(),
            serial,
        }
    }

    /// Returns the same site with a new root and issuing CA, and the cross-certificate of the
    /// current root for the new one.
    pub fn with_next_root(&self) -> (Self, CertificateDer<'static>) {
        let root_key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let root_params = ca(&format!("{} root 2", self.domain), Some(1), (-5, 365));
        let root = root_params.self_signed(&root_key).unwrap().der().clone();
        let link =
            root_params.signed_by(&root_key, self.above.as_ref().unwrap()).unwrap().der().clone();
        let root_issuer = Issuer::new(root_params, root_key);
        let key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let params = ca(&format!("{} issuing 2", self.domain), Some(0), (-5, 365));
        let issuing = params.signed_by(&key, &root_issuer).unwrap().der().clone();
        let issuer = Issuer::new(params, key);
        (
            Self { domain: self.domain.clone(), root, issuing, issuer, above: Some(root_issuer) },
            link,
        )
    }

    pub fn issue(&self, leaf: &Leaf) -> Issued {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).unwrap();
        let (der, serial) = self.sign(leaf, &key);
        Issued {
            chain: vec![der, self.issuing.clone()],
            anchor: self.root.clone(),
            key: key.serialize_der(),
            serial,
        }
    }

    /// Signs `leaf` for any public key.
    pub fn sign(&self, leaf: &Leaf, key: &impl PublicKeyData) -> (CertificateDer<'static>, u64) {
        sign_with(&self.issuer, leaf, key)
    }

    /// Issues a leaf by a second issuing CA below this one, which the path length of this one
    /// forbids.
    pub fn issue_below_a_second_ca(&self, leaf: &Leaf) -> Issued {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let second_params = ca("second", Some(0), (-5, 365));
        let second = second_params.signed_by(&key, &self.issuer).unwrap().der().clone();
        let below = Self {
            domain: self.domain.clone(),
            root: self.root.clone(),
            issuing: second,
            issuer: Issuer::new(second_params, key),
            above: None,
        };
        let mut issued = below.issue(leaf);
        issued.chain.push(self.issuing.clone());
        issued
    }

    pub fn crl(&self, revoked: &[u64], days: (i64, i64)) -> Vec<u8> {
        let now = OffsetDateTime::now_utc();
        let entry = |serial: &u64| RevokedCertParams {
            serial_number: SerialNumber::from(*serial),
            revocation_time: now - Duration::days(1),
            reason_code: None,
            invalidity_date: None,
        };
        let params = CertificateRevocationListParams {
            this_update: now + Duration::days(days.0),
            next_update: now + Duration::days(days.1),
            crl_number: SerialNumber::from(SERIAL.fetch_add(1, Ordering::Relaxed)),
            issuing_distribution_point: None,
            revoked_certs: revoked.iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        params.signed_by(&self.issuer).unwrap().der().to_vec()
    }

    pub fn entry(&self) -> Domain {
        Domain { anchors: vec![self.root.to_vec()], ..Domain::default() }
    }
}

pub fn bundle(sequence: u64, sites: &[&Site]) -> Bundle {
    let domains = sites.iter().map(|site| (site.domain.clone(), site.entry())).collect();
    Bundle { sequence, domains, ..Bundle::default() }
}
