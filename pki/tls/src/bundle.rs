//! The trust bundle: the anchors of each trust domain, and all excluded sites, names and keys.

use std::collections::{BTreeMap, BTreeSet};

use rustls::pki_types::{CertificateDer, TrustAnchor};
use verbund_identity::login::LOGIN_NAME_DIGITS;
use verbund_identity::{SpiffeId, TrustDomain};
use verbund_model::{Hash, KeyId, SiteName, UserId};
use webpki::{CertRevocationList, OwnedCertRevocationList};
use x509_parser::prelude::FromDer;
use x509_parser::revocation_list::CertificateRevocationList;

use crate::certificate::Certificate;
use crate::lists::Lists;
use crate::revocation::RevocationList;

/// The trust that results from the replicated state at one moment. An anchor is only valid for its
/// own trust domain.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Bundle {
    /// Increases with every change. An older bundle is never installed.
    pub sequence: u64,
    pub domains: BTreeMap<TrustDomain, Domain>,
    /// Excluded sites. All certificates in their trust domains are rejected.
    pub excluded_sites: BTreeSet<SiteName>,
    /// Excluded names, such as removed nodes. Node ids are never reused.
    pub excluded_ids: BTreeSet<SpiffeId>,
    /// Keys that are rejected in all domains, at any position of a chain. They are compared by
    /// public key, so that a new certificate for the same key does not help. User certificates that
    /// any site issued for the login of such a key are rejected, too. Their name contains the
    /// beginning of the key's id.
    pub refused_keys: BTreeSet<KeyId>,
}

impl Bundle {
    /// Returns the refused key for whose login a user certificate with this name was issued.
    pub(crate) fn refused_login(&self, name: &UserId) -> Option<KeyId> {
        let digits = name.as_str();
        let first = (digits.len() == LOGIN_NAME_DIGITS)
            .then(|| format!("{digits:0<64}").parse::<Hash>().ok())
            .flatten();
        // The name is a prefix of the key's id, so only the first key at or after it can match.
        let key = self.refused_keys.range(KeyId(first?)..).next()?;
        key.to_string().starts_with(digits).then_some(*key)
    }
}

/// Entry of a trust domain.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Domain {
    /// The site's root CA, or its issuing CA if it belongs to the PKI of an authority. In DER.
    pub anchors: Vec<Vec<u8>>,
    /// Anchors that are being replaced, each with the keys of the CAs that are still valid below
    /// it. A stolen key of such an anchor cannot certify new CAs.
    pub leaving: BTreeMap<KeyId, BTreeSet<KeyId>>,
    /// Keys that are rejected within this domain.
    pub refused_keys: BTreeSet<KeyId>,
    /// Revocation lists (RFC 5280, 5) of the domain's CAs that are part of the bundle, in DER. If a
    /// CA has several, the newest counts. It must not have expired. CAs are distinguished only by
    /// name here.
    pub crls: Vec<Vec<u8>>,
}

/// The entry of a domain cannot be parsed, so all certificates in the domain are rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "cannot use the entry for trust domain {domain} in the trust bundle, so no certificate of that domain is accepted: \
     {why}"
)]
pub struct DomainFault {
    pub domain: TrustDomain,
    pub why: String,
}

/// A parsed bundle. An invalid entry only blocks its own domain. The rest of the bundle, such as
/// the exclusion of another site, still takes effect.
pub(crate) struct Compiled {
    pub(crate) bundle: Bundle,
    pub(crate) domains: BTreeMap<TrustDomain, Result<Anchored, DomainFault>>,
}

/// A parsed entry of a domain.
pub(crate) struct Anchored {
    pub(crate) anchors: Vec<Anchor>,
    pub(crate) crls: Vec<CertRevocationList<'static>>,
    /// Verified revocation lists. For each CA, the one with the highest number comes first.
    pub(crate) lists: Vec<RevocationList>,
}

/// A parsed anchor.
pub(crate) struct Anchor {
    pub(crate) trust: TrustAnchor<'static>,
    pub(crate) certificate: Certificate,
}

impl Compiled {
    pub(crate) fn new(bundle: Bundle, lists: &Lists) -> Self {
        let compile = |(domain, entry): (&TrustDomain, &Domain)| {
            let fault = |why| DomainFault { domain: domain.clone(), why };
            let proven = lists.of(domain).map(|held| held.list.clone()).collect();
            (domain.clone(), Anchored::new(entry, proven).map_err(fault))
        };
        let domains = bundle.domains.iter().map(compile).collect();
        Self { bundle, domains }
    }

    pub(crate) fn faults(&self) -> Vec<DomainFault> {
        self.domains.values().filter_map(|domain| domain.as_ref().err().cloned()).collect()
    }
}

impl Anchored {
    fn new(domain: &Domain, lists: Vec<RevocationList>) -> Result<Self, String> {
        let anchors =
            domain.anchors.iter().map(|der| Anchor::new(der)).collect::<Result<Vec<_>, _>>()?;
        if anchors.is_empty() {
            return Err("it contains no trust anchor".to_owned());
        }
        Ok(Self { anchors, crls: revocation_lists(&domain.crls)?, lists })
    }
}

impl Anchor {
    pub(crate) fn new(der: &[u8]) -> Result<Self, String> {
        let certificate =
            Certificate::read(der).map_err(|e| format!("cannot read a trust anchor: {e}"))?;
        if !certificate.is_ca {
            return Err(format!(
                "the trust anchor {} is not a CA certificate",
                certificate.fingerprint
            ));
        }
        let der = CertificateDer::from(der);
        let trust = webpki::anchor_from_trusted_cert(&der)
            .map_err(|e| format!("cannot read a trust anchor: {e}"))?;
        Ok(Self { trust: trust.to_owned(), certificate })
    }

    pub(crate) fn is_current(&self, now: i64) -> bool {
        (self.certificate.not_before..=self.certificate.not_after).contains(&now)
    }
}

/// Parses the lists and sorts them by date, newest first, because webpki uses the first list of an
/// issuer.
fn revocation_lists(ders: &[Vec<u8>]) -> Result<Vec<CertRevocationList<'static>>, String> {
    let mut lists = Vec::new();
    for der in ders {
        let error = |why: String| format!("cannot read a revocation list: {why}");
        let (_, parsed) =
            CertificateRevocationList::from_der(der).map_err(|e| error(e.to_string()))?;
        let issued = parsed.last_update().timestamp();
        let list = OwnedCertRevocationList::from_der(der).map_err(|e| error(e.to_string()))?;
        lists.push((issued, CertRevocationList::from(list)));
    }
    lists.sort_by_key(|(issued, _)| std::cmp::Reverse(*issued));
    Ok(lists.into_iter().map(|(_, list)| list).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_identity::login::login_name;

    #[test]
    fn login_name_identifies_a_refused_key() {
        let key = |byte| KeyId(Hash([byte; 32]));
        let bundle = Bundle { refused_keys: [key(3), key(7)].into(), ..Bundle::default() };
        let refused = |byte| bundle.refused_login(&login_name(&key(byte)).unwrap());
        assert_eq!((refused(3), refused(7)), (Some(key(3)), Some(key(7))));
        assert_eq!((refused(2), refused(5), refused(9)), (None, None, None));
        // Names that do not belong to a login.
        assert_eq!(bundle.refused_login(&UserId::new("03").unwrap()), None);
        assert_eq!(bundle.refused_login(&UserId::new("x".repeat(40)).unwrap()), None);
    }
}
