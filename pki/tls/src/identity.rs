//! This node's own certificate. It can be replaced at any time. New handshakes then use the new
//! one.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use rustls::client::ResolvesClientCert;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::{CertifiedKey, SigningKey};
use rustls::{Error, InconsistentKeys, SignatureScheme};
use verbund_identity::SpiffeId;

use crate::certificate::{Certificate, CertificateError};
use crate::profile::provider;

/// The reason why a chain and key cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    #[error(
        "the certificate chain is empty; it must contain the leaf certificate, then the issuing CA"
    )]
    Empty,
    /// The leaf cannot be read, or does not contain exactly one name.
    #[error("cannot use this node's certificate: {0}")]
    Certificate(#[from] CertificateError),
    #[error("the private key is not a PKCS#8 key on P-256 or P-384: {0}")]
    Key(Error),
    /// The key does not belong to the certificate.
    #[error("the private key does not match the certificate of {id}; renew the certificate")]
    Mismatch { id: SpiffeId },
    #[error(
        "cannot replace the certificate of {old} by one of {new}; a change of the name needs a restart"
    )]
    OtherName { old: Box<SpiffeId>, new: Box<SpiffeId> },
}

struct Current {
    id: SpiffeId,
    leaf: Certificate,
    chain: Arc<CertifiedKey>,
    /// The chain with its anchor, for clients that know a pin instead of the bundle.
    with_anchor: Arc<CertifiedKey>,
}

/// The current certificate chain and key.
pub struct LiveIdentity {
    current: ArcSwap<Current>,
}

impl fmt::Debug for LiveIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let current = self.current.load();
        write!(f, "LiveIdentity({}, {})", current.id, current.leaf.fingerprint.short())
    }
}

impl LiveIdentity {
    /// Starts with `chain` (DER, leaf first, without the anchor), `anchor` (DER) and the leaf's
    /// key, which may be in an HSM.
    pub fn new(
        chain: Vec<CertificateDer<'static>>,
        anchor: CertificateDer<'static>,
        key: Arc<dyn SigningKey>,
    ) -> Result<Arc<Self>, IdentityError> {
        Ok(Arc::new(Self { current: ArcSwap::from_pointee(Current::new(chain, anchor, key)?) }))
    }

    /// Does the same as [`Self::new`] with a key in PKCS#8.
    pub fn from_pkcs8(
        chain: Vec<CertificateDer<'static>>,
        anchor: CertificateDer<'static>,
        key: PrivatePkcs8KeyDer<'static>,
    ) -> Result<Arc<Self>, IdentityError> {
        Self::new(chain, anchor, signing_key(key)?)
    }

    /// Replaces chain and key for new handshakes. Open connections continue. If this fails, for
    /// example because the new certificate has another name, the old ones stay in use.
    pub fn replace(
        &self,
        chain: Vec<CertificateDer<'static>>,
        anchor: CertificateDer<'static>,
        key: Arc<dyn SigningKey>,
    ) -> Result<(), IdentityError> {
        let new = Current::new(chain, anchor, key)?;
        let old = self.id();
        if new.id != old {
            return Err(IdentityError::OtherName { old: Box::new(old), new: Box::new(new.id) });
        }
        self.current.store(Arc::new(new));
        Ok(())
    }

    /// Does the same as [`Self::replace`] with a key in PKCS#8.
    pub fn replace_pkcs8(
        &self,
        chain: Vec<CertificateDer<'static>>,
        anchor: CertificateDer<'static>,
        key: PrivatePkcs8KeyDer<'static>,
    ) -> Result<(), IdentityError> {
        self.replace(chain, anchor, signing_key(key)?)
    }

    #[must_use]
    pub fn id(&self) -> SpiffeId {
        self.current.load().id.clone()
    }

    /// Returns the current certificate.
    #[must_use]
    pub fn certificate(&self) -> Certificate {
        self.current.load().leaf.clone()
    }
}

fn signing_key(key: PrivatePkcs8KeyDer<'static>) -> Result<Arc<dyn SigningKey>, IdentityError> {
    provider().key_provider.load_private_key(key.into()).map_err(IdentityError::Key)
}

impl Current {
    fn new(
        chain: Vec<CertificateDer<'static>>,
        anchor: CertificateDer<'static>,
        key: Arc<dyn SigningKey>,
    ) -> Result<Self, IdentityError> {
        let leaf = Certificate::read(chain.first().ok_or(IdentityError::Empty)?)?;
        let id = leaf.id()?;
        let mut full = chain.clone();
        if !full.contains(&anchor) {
            full.push(anchor);
        }
        let chain = CertifiedKey::new(chain, key.clone());
        match chain.keys_match() {
            // The public key may be unknown if the key is in an HSM. A mismatch then shows at the
            // first handshake.
            Ok(()) | Err(Error::InconsistentKeys(InconsistentKeys::Unknown)) => {}
            Err(_) => return Err(IdentityError::Mismatch { id }),
        }
        Ok(Self {
            id,
            leaf,
            chain: Arc::new(chain),
            with_anchor: Arc::new(CertifiedKey::new(full, key)),
        })
    }
}

/// Presents this node's certificate chain without the anchor, which peers have in their trust
/// bundle.
#[derive(Debug)]
pub(crate) struct ToMembers(pub(crate) Arc<LiveIdentity>);

impl ResolvesServerCert for ToMembers {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.current.load().chain.clone())
    }
}

impl ResolvesClientCert for ToMembers {
    fn resolve(&self, _hints: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.0.current.load().chain.clone())
    }

    fn has_certs(&self) -> bool {
        true
    }
}

/// Presents this node's certificate chain including the anchor, because clients that only know a
/// pin compare it with the anchor.
#[derive(Debug)]
pub(crate) struct ToStrangers(pub(crate) Arc<LiveIdentity>);

impl ResolvesServerCert for ToStrangers {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.current.load().with_anchor.clone())
    }
}

/// Returns when to renew a certificate: after half of its lifetime, plus up to a quarter for
/// `jitter` from 0 to 1 (clamped). So the nodes do not all renew at the same time, and at least a
/// quarter of the lifetime is left to fix problems. All times are Unix times in seconds.
#[must_use]
pub fn renew_at(not_before: i64, not_after: i64, jitter: f64) -> i64 {
    let life = i128::from(not_after).saturating_sub(i128::from(not_before)).max(0);
    let jitter = if jitter.is_nan() { 0.0 } else { jitter.clamp(0.0, 1.0) };
    // Calculate with integers, so that the result is exact for all dates.
    #[allow(clippy::cast_possible_truncation)]
    let millionths = (jitter * 1_000_000.0) as i128;
    let after = life / 2 + life / 4 * millionths / 1_000_000;
    i64::try_from(i128::from(not_before) + after).unwrap_or(not_after)
}

/// Interval at which the wall clock is checked while waiting for the renewal. If the clock was set
/// back, peers refuse the certificate.
const CLOCK_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Waits until [`renew_at`] by the wall clock `now`, in Unix seconds. A single long timer is not
/// enough, because it stops while the machine is suspended, and does not notice a changed clock. If
/// the clock was set back before the start of validity, peers refuse the certificate, so it must be
/// renewed at once.
pub async fn renewal_due(current: &Certificate, jitter: f64, now: impl Fn() -> i64) {
    let due = renew_at(current.not_before, current.not_after, jitter);
    loop {
        let now = now();
        if now >= due || now < current.not_before {
            return;
        }
        tokio::time::sleep(
            CLOCK_CHECK_INTERVAL.min(Duration::from_secs((due - now).unsigned_abs())),
        )
        .await;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicI64, Ordering};

    use super::*;
    use verbund_model::{Hash, KeyId};

    #[tokio::test(start_paused = true)]
    async fn renewal_follows_changes_of_the_wall_clock() {
        let hash = Hash([0; 32]);
        let certificate = Certificate {
            key: KeyId(hash),
            spki: hash,
            fingerprint: hash,
            not_before: 100_000,
            not_after: 200_000,
            is_ca: false,
            uris: Vec::new(),
            server_auth: true,
            client_auth: true,
        };

        // Time passes, the clock is set forward, or it is set back.
        for (then, due) in
            [(149_999, false), (150_000, true), (250_000, true), (100_000, false), (99_999, true)]
        {
            let wall = AtomicI64::new(120_000);
            let waiting = renewal_due(&certificate, 0.0, || wall.load(Ordering::Relaxed));
            let stepping = async {
                tokio::time::sleep(Duration::from_secs(60)).await;
                wall.store(then, Ordering::Relaxed);
                tokio::time::sleep(Duration::from_secs(60)).await;
            };

            let is_due = tokio::select! {
                () = waiting => true,
                () = stepping => false,
            };
            assert_eq!(is_due, due, "{then}");
        }
    }

    #[test]
    fn certificate_is_renewed_in_its_third_quarter() {
        assert_eq!(renew_at(1000, 1400, 0.0), 1200);
        assert_eq!(renew_at(1000, 1400, 0.5), 1250);
        assert_eq!(renew_at(1000, 1400, 1.0), 1300);
    }

    #[test]
    fn renewal_time_stays_within_the_lifetime() {
        for jitter in [-1.0, 2.0, f64::NAN, f64::INFINITY] {
            let at = renew_at(0, 100, jitter);
            assert!((50..=75).contains(&at), "{jitter}: {at}");
        }
        assert_eq!(
            renew_at(100, 50, 0.5),
            100,
            "a certificate without a lifetime must be renewed immediately"
        );
        let at = renew_at(i64::MIN, i64::MAX, 1.0);
        assert!(at > 0 && at < i64::MAX);
    }
}
