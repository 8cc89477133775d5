//! The current revocation lists. They are not part of the bundle, but may come from any source at
//! any time.
//!
//! All nodes of a site sign lists with the same CA key. A node that is disconnected from the others
//! does not know their revocations, so a list with a higher number may be incomplete. Therefore an
//! older list stays in use as long as it contains revocations that newer ones lack. That is safe,
//! because a revoked certificate must stay on the lists until it has expired (RFC 5280, 3.3).

use std::cmp::Reverse;
use std::collections::BTreeMap;

use verbund_identity::TrustDomain;
use verbund_model::KeyId;

use crate::bundle::Bundle;
use crate::revocation::{RevocationError, RevocationList, as_anchored};

/// Maximum number of stored lists that wait for their trust domain to appear in the bundle.
const MAX_PENDING: usize = 256;
/// Maximum number of lists in use for one CA.
const MAX_LISTS_PER_CA: usize = 8;

/// A revocation list with its CA's certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldList {
    pub domain: TrustDomain,
    pub list: RevocationList,
    /// The list in DER.
    pub der: Vec<u8>,
    /// The CA's certificate in DER.
    pub issuer: Vec<u8>,
}

/// Result of adding a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListUpdate {
    /// The list is new and now in use. Contains the key of its CA.
    New(KeyId),
    /// The list was already known.
    Known,
}

/// The lists in use for each CA, with the highest number first.
#[derive(Debug, Default)]
pub(crate) struct Lists {
    held: BTreeMap<(TrustDomain, KeyId), Vec<HeldList>>,
    pending: Vec<(TrustDomain, Vec<u8>, Vec<u8>)>,
}

impl Lists {
    /// Verifies a list with `bundle` and adds it. `now` is in Unix seconds. Refuses a list with a
    /// lower number than the newest one, unless it has not expired and adds revocations. So a
    /// replayed list can never undo a revocation.
    pub(crate) fn take(
        &mut self,
        bundle: &Bundle,
        domain: &TrustDomain,
        der: &[u8],
        issuer: &[u8],
        now: i64,
    ) -> Result<ListUpdate, RevocationError> {
        if bundle.excluded_sites.contains(&domain.site) {
            return Err(RevocationError::new(format!("site {} is excluded", domain.site)));
        }
        let listed = bundle.domains.get(domain);
        let listed =
            listed.ok_or_else(|| RevocationError::new(format!("unknown trust domain {domain}")))?;

        let issuer = as_anchored(listed, issuer);
        let list = RevocationList::prove(der, issuer, listed)?;
        if bundle.refused_keys.contains(&list.issuer) {
            return Err(RevocationError::new(format!(
                "the key {} of its CA was excluded or retired",
                list.issuer
            )));
        }

        let known = self.held.entry((domain.clone(), list.issuer)).or_default();
        if known.iter().any(|held| held.der == der) {
            return Ok(ListUpdate::Known);
        }
        if let Some(newest) = known.first().map(|held| held.list.number)
            && list.number <= newest
            && !(known.len() < MAX_LISTS_PER_CA && list.next_update >= now && adds(&list, known))
        {
            return Err(RevocationError::new(format!(
                "it has number {}, but list {newest} of this CA is already known; only a later list is accepted, or \
                 one that revokes more certificates",
                list.number
            )));
        }

        let update = ListUpdate::New(list.issuer);
        known.push(HeldList {
            domain: domain.clone(),
            list,
            der: der.to_vec(),
            issuer: issuer.to_vec(),
        });
        known.sort_by_key(|held| Reverse(held.list.number));

        let mut needed: Vec<HeldList> = Vec::new();
        for held in known.drain(..) {
            if needed.is_empty()
                || (needed.len() < MAX_LISTS_PER_CA
                    && held.list.next_update >= now
                    && adds(&held.list, &needed))
            {
                needed.push(held);
            }
        }
        *known = needed;
        Ok(update)
    }

    /// Keeps a stored list until the bundle contains its domain.
    pub(crate) fn remember(&mut self, domain: TrustDomain, der: Vec<u8>, issuer: Vec<u8>) {
        if self.pending.len() < MAX_PENDING {
            self.pending.push((domain, der, issuer));
        }
    }

    /// Updates the lists after the bundle `before` was replaced: adds waiting lists, and removes
    /// those whose CA is no longer valid. Verifies only lists of changed domains again, because
    /// this delays the closing of connections.
    pub(crate) fn follow(&mut self, before: &Bundle, bundle: &Bundle, now: i64) {
        self.held.retain(|(domain, key), lists| {
            if bundle.excluded_sites.contains(&domain.site) || bundle.refused_keys.contains(key) {
                return false;
            }
            let Some(listed) = bundle.domains.get(domain) else { return false };
            if before.domains.get(domain) != Some(listed) {
                lists.retain(|held| RevocationList::prove(&held.der, &held.issuer, listed).is_ok());
            }
            !lists.is_empty()
        });
        self.take_waiting(bundle, now);
    }

    /// Adds the waiting lists whose domain is in `bundle`.
    pub(crate) fn take_waiting(&mut self, bundle: &Bundle, now: i64) {
        for (domain, der, issuer) in std::mem::take(&mut self.pending) {
            if !bundle.domains.contains_key(&domain) {
                self.pending.push((domain, der, issuer));
            } else if let Err(error) = self.take(bundle, &domain, &der, &issuer, now) {
                tracing::warn!(%domain, %error,
                    "a stored revocation list is no longer valid; ignoring it until its site sends a new one");
            }
        }
    }

    /// Returns the lists of a domain. For each CA, the one with the highest number comes first.
    pub(crate) fn of<'a>(&'a self, domain: &'a TrustDomain) -> impl Iterator<Item = &'a HeldList> {
        self.held.iter().filter(move |((of, _), _)| of == domain).flat_map(|(_, lists)| lists)
    }

    /// Returns the newest list of each CA in a domain.
    pub(crate) fn newest<'a>(
        &'a self,
        domain: &'a TrustDomain,
    ) -> impl Iterator<Item = &'a HeldList> {
        self.held
            .iter()
            .filter(move |((of, _), _)| of == domain)
            .filter_map(|(_, lists)| lists.first())
    }

    /// Returns all lists. For each CA, the one with the highest number comes first.
    pub(crate) fn all(&self) -> Vec<HeldList> {
        self.held.values().flatten().cloned().collect()
    }
}

/// Returns true if a list contains a revocation that is in none of `others`.
fn adds(list: &RevocationList, others: &[HeldList]) -> bool {
    list.revoked
        .iter()
        .any(|serial| !others.iter().any(|other| other.list.revoked.contains(serial)))
}
