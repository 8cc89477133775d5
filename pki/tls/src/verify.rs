//! Verifies certificate chains with a trust bundle.

use std::fmt;
use std::time::Duration;

use rustls::pki_types::{CertificateDer, TrustAnchor, UnixTime};
use verbund_identity::{SpiffeId, Subject, TrustDomain, sha256};
use verbund_model::KeyId;
use webpki::{
    EndEntityCert, ExpirationPolicy, KeyUsage, RevocationCheckDepth, RevocationOptionsBuilder,
    UnknownStatusPolicy, VerifiedPath,
};

use crate::bundle::{Anchor, Anchored, Compiled};
use crate::certificate::{Certificate, read_all};
use crate::signature_cache;
use crate::trust_error::TrustError;

/// Maximum length of a chain: leaf, issuing CA, root, and one more.
pub(crate) const MAX_CHAIN: usize = 4;

/// Role of the certificate's holder in the TLS handshake. RPCs may go in the other direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// The holder accepted the connection.
    Server,
    /// The holder dialled.
    Client,
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Server => "server (serverAuth)",
            Self::Client => "client (clientAuth)",
        })
    }
}

/// Result of verifying a chain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Verified {
    pub(crate) id: SpiffeId,
    pub(crate) leaf: Certificate,
}

/// Verifies `chain` (leaf first) with the bundle.
pub(crate) fn verify(
    compiled: &Compiled,
    chain: &[CertificateDer<'_>],
    role: Role,
    now: UnixTime,
) -> Result<Verified, TrustError> {
    let (certificates, id) = read(chain)?;
    excluded(compiled, &certificates, &id)?;
    let unknown =
        || TrustError::UnknownDomain { id: id.clone(), sequence: compiled.bundle.sequence };
    let domain = compiled
        .domains
        .get(&id.trust_domain)
        .ok_or_else(unknown)?
        .as_ref()
        .map_err(Clone::clone)?;
    let anchors = usable_anchors(compiled, domain, &id, now)?;
    let check_path = |path: &VerifiedPath<'_>| {
        check_leaving(compiled, domain, &id, &certificates, path)?;
        check_revoked(domain, path, now)
    };
    verify_path(chain, &certificates[0], &id, role, now, &anchors, &domain.crls, &check_path)?;
    let leaf = certificates.into_iter().next().ok_or(TrustError::Length { got: 0 })?;
    Ok(Verified { id, leaf })
}

/// Checks that an anchor that is being replaced is only used for the CAs that are listed in
/// `leaving`.
fn check_leaving(
    compiled: &Compiled,
    domain: &Anchored,
    id: &SpiffeId,
    chain: &[Certificate],
    path: &VerifiedPath<'_>,
) -> Result<(), webpki::Error> {
    let leaving = compiled.bundle.domains.get(&id.trust_domain).map(|domain| &domain.leaving);
    let key = &path.anchor().subject_public_key_info;
    let anchor = domain.anchors.iter().find(|anchor| anchor.trust.subject_public_key_info == *key);
    let Some((leaving, anchor)) = leaving.zip(anchor) else { return Ok(()) };
    let Some(known) = leaving.get(&anchor.certificate.key) else { return Ok(()) };

    let below = match path.intermediate_certificates().next_back() {
        Some(ca) => {
            let spki = sha256(&ca.subject_public_key_info());
            chain
                .iter()
                .find(|certificate| certificate.spki == spki)
                .map(|certificate| certificate.key)
        }
        // The anchor issued the leaf itself. This is allowed if the anchor is an issuing CA in the
        // PKI of an authority.
        None => Some(anchor.certificate.key),
    };
    if below.is_some_and(|ca| known.contains(&ca)) {
        Ok(())
    } else {
        Err(webpki::Error::UnknownIssuer)
    }
}

/// Checks each certificate of the path against the revocation lists of its issuer, whose newest
/// list must not have expired. Lists are matched by the issuer's key. webpki matches them by name,
/// but a site may have several CAs with the same name.
fn check_revoked(
    domain: &Anchored,
    path: &VerifiedPath<'_>,
    now: UnixTime,
) -> Result<(), webpki::Error> {
    let key = &path.anchor().subject_public_key_info;
    let anchor = domain.anchors.iter().find(|anchor| anchor.trust.subject_public_key_info == *key);
    let anchor = anchor.ok_or(webpki::Error::UnknownIssuer)?.certificate.spki;

    // From the leaf upwards, each with the key of its issuer.
    let serials = path.intermediate_certificates().map(|ca| ca.serial().to_vec());
    let serials = std::iter::once(path.end_entity().serial().to_vec()).chain(serials);
    let issuers = path.intermediate_certificates().map(|ca| sha256(&ca.subject_public_key_info()));
    for (serial, issuer) in serials.zip(issuers.chain([anchor])) {
        let lists = || domain.lists.iter().filter(|list| list.issuer_spki == issuer);
        if lists().any(|list| list.revoked.contains(&serial)) {
            return Err(webpki::Error::CertRevoked);
        }
        if let Some(newest) = lists().next()
            && newest.next_update <= seconds(now)
        {
            let next_update = Duration::from_secs(u64::try_from(newest.next_update).unwrap_or(0));
            let next_update = UnixTime::since_unix_epoch(next_update);
            return Err(webpki::Error::CrlExpired { time: now, next_update });
        }
    }
    Ok(())
}

/// Parses the chain and the name of its leaf.
pub(crate) fn read(
    chain: &[CertificateDer<'_>],
) -> Result<(Vec<Certificate>, SpiffeId), TrustError> {
    if chain.is_empty() || chain.len() > MAX_CHAIN {
        return Err(TrustError::Length { got: chain.len() });
    }
    let certificates = read_all(chain)?;
    let id = certificates[0].id()?;
    Ok((certificates, id))
}

/// Fails if the name or a key of the chain is excluded. Runs before signatures are verified,
/// because it is fast.
pub(crate) fn excluded(
    compiled: &Compiled,
    chain: &[Certificate],
    id: &SpiffeId,
) -> Result<(), TrustError> {
    let bundle = &compiled.bundle;
    if bundle.excluded_sites.contains(&id.trust_domain.site) {
        return Err(TrustError::ExcludedSite { id: id.clone() });
    }
    if bundle.excluded_ids.contains(id) {
        return Err(TrustError::ExcludedId { id: id.clone() });
    }
    if let Subject::User(name) = &id.subject
        && let Some(key) = bundle.refused_login(name)
    {
        return Err(TrustError::RefusedKey { id: id.clone(), key });
    }
    match chain.iter().find(|certificate| is_refused(compiled, &id.trust_domain, &certificate.key))
    {
        Some(certificate) => Err(TrustError::RefusedKey { id: id.clone(), key: certificate.key }),
        None => Ok(()),
    }
}

fn is_refused(compiled: &Compiled, domain: &TrustDomain, key: &KeyId) -> bool {
    let bundle = &compiled.bundle;
    bundle.refused_keys.contains(key)
        || bundle.domains.get(domain).is_some_and(|d| d.refused_keys.contains(key))
}

/// Returns the domain's anchors that are valid now and whose keys are not refused. webpki checks
/// neither.
fn usable_anchors(
    compiled: &Compiled,
    domain: &Anchored,
    id: &SpiffeId,
    now: UnixTime,
) -> Result<Vec<TrustAnchor<'static>>, TrustError> {
    let mut usable = Vec::new();
    let mut refused = None;
    for anchor in &domain.anchors {
        if is_refused(compiled, &id.trust_domain, &anchor.certificate.key) {
            refused = Some(anchor.certificate.key);
        } else if anchor.is_current(seconds(now)) {
            usable.push(anchor.trust.clone());
        }
    }

    match (usable.is_empty(), refused) {
        (false, _) => Ok(usable),
        (true, Some(key)) => Err(TrustError::RefusedKey { id: id.clone(), key }),
        (true, None) => Err(TrustError::AnchorsOutOfDate { id: id.clone() }),
    }
}

/// Verifies a chain with a single pinned anchor instead of a bundle.
pub(crate) fn verify_pinned(
    anchor: &Anchor,
    chain: &[CertificateDer<'_>],
    role: Role,
    now: UnixTime,
) -> Result<Verified, TrustError> {
    let (certificates, id) = read(chain)?;
    if !anchor.is_current(seconds(now)) {
        return Err(TrustError::AnchorsOutOfDate { id });
    }
    verify_path(
        chain,
        &certificates[0],
        &id,
        role,
        now,
        std::slice::from_ref(&anchor.trust),
        &[],
        &|_| Ok(()),
    )?;
    let leaf = certificates.into_iter().next().ok_or(TrustError::Length { got: 0 })?;
    Ok(Verified { id, leaf })
}

/// Builds and verifies a path from the leaf to an anchor with webpki (RFC 5280, 6). `check_path`
/// can reject each path.
fn verify_path(
    chain: &[CertificateDer<'_>],
    leaf: &Certificate,
    id: &SpiffeId,
    role: Role,
    now: UnixTime,
    anchors: &[TrustAnchor<'_>],
    crls: &[webpki::CertRevocationList<'_>],
    check_path: &dyn Fn(&VerifiedPath<'_>) -> Result<(), webpki::Error>,
) -> Result<(), TrustError> {
    // webpki accepts a leaf without extended key usage, but ours must have it. Ours contain both
    // usages, as SPIFFE requires (X509-SVID, 4.4). So the name decides whether the holder may be a
    // server, which only nodes may be.
    if !leaf.may_act_as(role) || (role == Role::Server && !matches!(id.subject, Subject::Node(_))) {
        return Err(TrustError::Usage { id: id.clone(), role });
    }

    let usage = match role {
        Role::Server => KeyUsage::server_auth(),
        Role::Client => KeyUsage::client_auth(),
    };
    let lists: Vec<&webpki::CertRevocationList<'_>> = crls.iter().collect();
    // The builder fails only if there are no lists. Then there is no revocation to check.
    let revocation = RevocationOptionsBuilder::new(&lists).ok().map(|builder| {
        builder
            .with_depth(RevocationCheckDepth::Chain)
            .with_status_policy(UnknownStatusPolicy::Allow)
            .with_expiration_policy(ExpirationPolicy::Enforce)
            .build()
    });

    let refuse = |error| explain(error, id);
    let end_entity = EndEntityCert::try_from(&chain[0]).map_err(refuse)?;
    let path = end_entity.verify_for_usage(
        signature_cache::BOTH,
        anchors,
        &chain[1..],
        now,
        usage,
        revocation,
        Some(check_path),
    );
    path.map_err(refuse)?;
    Ok(())
}

fn explain(error: webpki::Error, id: &SpiffeId) -> TrustError {
    let id = id.clone();
    match error {
        webpki::Error::CertExpired { time, not_after } => {
            TrustError::Expired { id, not_after: seconds(not_after), now: seconds(time) }
        }
        webpki::Error::CertNotValidYet { time, not_before } => {
            TrustError::NotYetValid { id, not_before: seconds(not_before), now: seconds(time) }
        }
        webpki::Error::CertRevoked => TrustError::Revoked { id },
        webpki::Error::CrlExpired { next_update, .. } => {
            TrustError::RevocationListExpired { id, next_update: seconds(next_update) }
        }
        other => TrustError::NotVouchedFor { id, why: other.to_string() },
    }
}

pub(crate) fn seconds(time: UnixTime) -> i64 {
    i64::try_from(time.as_secs()).unwrap_or(i64::MAX)
}
