//! The current trust bundle, and the open connections that depend on it.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use arc_swap::ArcSwap;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::time_provider::{DefaultTimeProvider, TimeProvider};
use verbund_identity::{SpiffeId, TrustDomain};
use verbund_model::KeyId;
use verbund_model::resource::CryptoProfile;

use crate::bundle::{Bundle, Compiled, DomainFault};
use crate::certificate::Certificate;
use crate::lists::{HeldList, ListUpdate, Lists};
use crate::peer::Peer;
use crate::profile::{Abilities, provider_of};
use crate::repeats::Repeats;
use crate::revocation::RevocationError;
use crate::switch::Switch;
use crate::trust_error::TrustError;
use crate::verify::{Role, Verified, excluded, verify};

/// Reason for closing connections when the process stops.
const STOPS: &str = "this process is stopping";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BundleError {
    /// The bundle is not newer than the current one.
    #[error("cannot install trust bundle {got}, because bundle {current} is already installed")]
    Stale { got: u64, current: u64 },
}

/// A connection that was closed because its peer's certificate is no longer accepted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Closed {
    pub peer: Arc<Peer>,
    pub why: TrustError,
}

/// Result of installing a bundle or reviewing connections.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Applied {
    /// Sequence number of the current bundle.
    pub sequence: u64,
    pub closed: Vec<Closed>,
    /// Domains with an invalid entry. No certificate in them is accepted until the entry is
    /// repaired.
    pub faults: Vec<DomainFault>,
}

struct Live {
    chain: Vec<CertificateDer<'static>>,
    certificates: Vec<Certificate>,
    role: Role,
    peer: Arc<Peer>,
    switch: Arc<Switch>,
    /// True once the connection was checked again after it was added to the table. Data is only
    /// exchanged after that.
    verified: AtomicBool,
}

impl Live {
    fn is_open(&self) -> bool {
        self.verified.load(Ordering::Acquire) && !self.switch.is_ended()
    }
}

/// The current trust. All verifiers and connections of a daemon share one.
pub struct Trust {
    compiled: ArcSwap<Compiled>,
    live: Mutex<BTreeMap<u64, Arc<Live>>>,
    /// Connections of callers without a certificate. A new bundle does not close them.
    anonymous: Mutex<BTreeMap<u64, Arc<Switch>>>,
    next: AtomicU64,
    /// True after [`Trust::close`].
    closed: AtomicBool,
    /// Locked while trust changes, so that there is only one change at a time.
    changing: Mutex<Lists>,
    clock: Arc<dyn TimeProvider>,
    crypto: ArcSwap<Crypto>,
    refused: Repeats,
}

/// The current crypto profile, and the provider that implements it as far as this process can.
struct Crypto {
    can: Abilities,
    profile: CryptoProfile,
    provider: Arc<CryptoProvider>,
}

impl Crypto {
    fn new(can: Abilities, profile: CryptoProfile) -> Self {
        Self { provider: provider_of(&profile, &can), can, profile }
    }
}

impl fmt::Debug for Trust {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Trust").field("sequence", &self.sequence()).finish_non_exhaustive()
    }
}

impl Trust {
    /// Starts with `bundle` and the system's clock.
    #[must_use]
    pub fn new(bundle: Bundle) -> Arc<Self> {
        Self::with_clock(bundle, Arc::new(DefaultTimeProvider))
    }

    /// Starts with `bundle` and the given clock.
    #[must_use]
    pub fn with_clock(bundle: Bundle, clock: Arc<dyn TimeProvider>) -> Arc<Self> {
        let compiled = Compiled::new(bundle, &Lists::default());
        report(&compiled.faults());
        Arc::new(Self {
            compiled: ArcSwap::from_pointee(compiled),
            live: Mutex::default(),
            anonymous: Mutex::default(),
            next: AtomicU64::new(0),
            closed: AtomicBool::new(false),
            changing: Mutex::default(),
            clock,
            crypto: ArcSwap::from_pointee(Crypto::new(
                Abilities::default(),
                CryptoProfile::default(),
            )),
            refused: Repeats::default(),
        })
    }

    /// Sets the algorithms that this process supports. Call it before the first handshake.
    pub fn set_abilities(&self, can: Abilities) {
        let profile = self.crypto.load().profile.clone();
        self.crypto.store(Arc::new(Crypto::new(can, profile)));
    }

    #[must_use]
    pub fn abilities(&self) -> Abilities {
        self.crypto.load().can.clone()
    }

    #[must_use]
    pub fn profile(&self) -> CryptoProfile {
        self.crypto.load().profile.clone()
    }

    /// Sets the crypto profile for all new handshakes. Open connections continue. Returns false if
    /// the current profile is the same or a newer one. Must not be called concurrently.
    pub fn set_profile(&self, profile: CryptoProfile) -> bool {
        let current = self.crypto.load();
        if profile.version <= current.profile.version {
            return false;
        }
        let (can, version) = (current.can.clone(), profile.version);
        let crypto = Crypto::new(can, profile);
        if crypto.provider.kx_groups.is_empty() || crypto.provider.cipher_suites.is_empty() {
            tracing::error!(version, groups = ?crypto.can.groups,
                "this node supports no algorithm of the new crypto profile, so it cannot connect to any other node; \
                 update it");
        } else {
            tracing::info!(version, groups = ?crypto.profile.groups, "new connections use the new crypto profile");
        }
        self.crypto.store(Arc::new(crypto));
        true
    }

    pub(crate) fn provider(&self) -> Arc<CryptoProvider> {
        self.crypto.load().provider.clone()
    }

    /// Returns the sequence number of the current bundle.
    #[must_use]
    pub fn sequence(&self) -> u64 {
        self.compiled.load().bundle.sequence
    }

    /// Returns a copy of the current bundle.
    #[must_use]
    pub fn bundle(&self) -> Bundle {
        self.compiled.load().bundle.clone()
    }

    /// Returns the domains of the current bundle that have an invalid entry.
    #[must_use]
    pub fn faults(&self) -> Vec<DomainFault> {
        self.compiled.load().faults()
    }

    /// Returns the peers of all open connections with a certificate, oldest first.
    #[must_use]
    pub fn connections(&self) -> Vec<Arc<Peer>> {
        self.lives().values().filter(|live| live.is_open()).map(|live| live.peer.clone()).collect()
    }

    /// Installs `bundle`, and closes all connections that it no longer allows before it returns.
    /// Other connections continue. Does nothing if the bundle is already installed. Blocks for
    /// about 0.5 ms for each connection of a changed domain.
    ///
    /// Fails without changes if the current bundle is newer.
    pub fn set_bundle(&self, bundle: Bundle) -> Result<Applied, BundleError> {
        let mut lists = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let before = self.compiled.load_full();
        let (got, current) = (bundle.sequence, before.bundle.sequence);
        if got == current && bundle == before.bundle {
            return Ok(Applied { sequence: got, closed: Vec::new(), faults: before.faults() });
        }
        if got <= current {
            return Err(BundleError::Stale { got, current });
        }

        lists.follow(&before.bundle, &bundle, self.now());
        let after = Arc::new(Compiled::new(bundle, &lists));
        let faults = after.faults();
        report(&faults);

        // New handshakes use the new bundle from here on. Connections accepted under the old one
        // are in the table.
        self.compiled.store(after.clone());
        let lives = self.snapshot();
        let mut closed = close(&lives, |live| excluded(&after, &live.certificates, &live.peer.id));

        // `excluded` has checked all keys in the peers' chains, but not the keys of anchors,
        // because peers need not send those.
        let newly_refused = |key: &KeyId| {
            after.bundle.refused_keys.contains(key) && !before.bundle.refused_keys.contains(key)
        };
        let loses_anchor = |domain: &TrustDomain| match after.domains.get(domain) {
            Some(Ok(anchored)) => {
                anchored.anchors.iter().any(|anchor| newly_refused(&anchor.certificate.key))
            }
            _ => true,
        };
        let changed = |live: &Arc<Live>| {
            let domain = &live.peer.id.trust_domain;
            before.bundle.domains.get(domain) != after.bundle.domains.get(domain)
                || (before.bundle.refused_keys != after.bundle.refused_keys && loses_anchor(domain))
        };
        let affected: Vec<_> = lives.into_iter().filter(changed).collect();
        closed.extend(close(&affected, |live| self.verify(&live.chain, live.role).map(drop)));

        Ok(Applied { sequence: got, closed, faults })
    }

    /// Adds a revocation list with its CA's certificate, both in DER. The list may come from any
    /// source, because its signature is verified. Closes the connections of revoked certificates
    /// before it returns. Fails without changes if the list is invalid or a replay of an older one.
    pub fn take_list(
        &self,
        domain: &TrustDomain,
        der: &[u8],
        issuer: &[u8],
    ) -> Result<ListUpdate, RevocationError> {
        let mut lists = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let before = self.compiled.load_full();
        let update = lists.take(&before.bundle, domain, der, issuer, self.now())?;
        if update != ListUpdate::Known {
            self.compiled.store(Arc::new(Compiled::new(before.bundle.clone(), &lists)));
            let lives = self.snapshot();
            let of_domain: Vec<_> =
                lives.into_iter().filter(|live| live.peer.id.trust_domain == *domain).collect();
            close(&of_domain, |live| self.verify(&live.chain, live.role).map(drop));
        }
        Ok(update)
    }

    /// Restores stored revocation lists at the start, before the first handshake. Lists of unknown
    /// domains take effect once a bundle contains their domain.
    pub fn restore_lists(&self, all: impl IntoIterator<Item = (TrustDomain, Vec<u8>, Vec<u8>)>) {
        let mut lists = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        for (domain, der, issuer) in all {
            lists.remember(domain, der, issuer);
        }
        let before = self.compiled.load_full();
        lists.take_waiting(&before.bundle, self.now());
        self.compiled.store(Arc::new(Compiled::new(before.bundle.clone(), &lists)));
    }

    /// Returns all current revocation lists, including expired ones. For each CA, the list with the
    /// highest number comes first.
    #[must_use]
    pub fn lists(&self) -> Vec<HeldList> {
        self.changing.lock().unwrap_or_else(PoisonError::into_inner).all()
    }

    /// Returns the expired lists of `domain`. No certificate of their CAs is accepted until there
    /// is a newer list.
    #[must_use]
    pub fn lists_run_out(&self, domain: &TrustDomain) -> Vec<HeldList> {
        let now = self.now();
        let lists = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        lists.newest(domain).filter(|held| held.list.next_update < now).cloned().collect()
    }

    /// Closes all connections whose certificate or revocation list has expired. Must be called
    /// regularly, because time passes without a new bundle.
    pub fn review(&self) -> Applied {
        let closed = close(&self.snapshot(), |live| self.verify(&live.chain, live.role).map(drop));
        let compiled = self.compiled.load();
        Applied { sequence: compiled.bundle.sequence, closed, faults: compiled.faults() }
    }

    /// Closes all connections of `id` after invalid messages, and returns their number. The peer
    /// may connect again.
    pub fn hang_up(&self, id: &SpiffeId, why: &str) -> usize {
        let lives = self.snapshot();
        let open = lives.iter().filter(|live| live.peer.id == *id && !live.switch.is_ended());
        open.inspect(|live| live.switch.kill(format!("connection closed: {why}"))).count()
    }

    /// Closes all connections at once and prevents new ones, because the process is stopping.
    pub fn close(&self) {
        self.closed.store(true, Ordering::SeqCst);
        let anonymous = self.anonymous().values().cloned().collect::<Vec<_>>();
        let named = self.snapshot().into_iter().map(|live| live.switch.clone());
        named.chain(anonymous).for_each(|switch| switch.kill(STOPS));
    }

    /// Verifies `chain` (DER, leaf first) for `role` with the current bundle, and returns its name.
    pub fn check(&self, chain: &[CertificateDer<'_>], role: Role) -> Result<SpiffeId, TrustError> {
        self.verify(chain, role).map(|verified| verified.id)
    }

    pub(crate) fn verify(
        &self,
        chain: &[CertificateDer<'_>],
        role: Role,
    ) -> Result<Verified, TrustError> {
        let now =
            self.clock.current_time().ok_or(TrustError::Local("cannot read the system clock"))?;
        verify(&self.compiled.load(), chain, role, now)
    }

    /// Logs a rejected certificate. Logs the same reason only once a minute, because excluded
    /// callers keep trying.
    pub(crate) fn report_refused(&self, why: &TrustError) {
        if let Some(before) = self.refused.due(&why.to_string(), Instant::now()) {
            tracing::info!(%why, before, "rejected a caller's certificate; repeats are logged once a minute");
        }
    }

    /// Returns the Unix time in seconds. If the clock cannot be read, returns the maximum, so
    /// everything counts as expired.
    fn now(&self) -> i64 {
        self.clock.current_time().map_or(i64::MAX, crate::verify::seconds)
    }

    pub(crate) fn clock(&self) -> Arc<dyn TimeProvider> {
        self.clock.clone()
    }

    /// Adds a connection to the table after its handshake, so that later changes of trust can close
    /// it. Checks it once more *afterwards*, in case the bundle changed between handshake and
    /// insertion.
    pub(crate) fn adopt(
        self: &Arc<Self>,
        chain: Vec<CertificateDer<'static>>,
        role: Role,
        peer: Arc<Peer>,
        switch: Arc<Switch>,
    ) -> Result<Registration, TrustError> {
        let (certificates, _) = crate::verify::read(&chain)?;
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let live = Arc::new(Live {
            chain,
            certificates,
            role,
            peer,
            switch,
            verified: AtomicBool::new(false),
        });
        self.lives().insert(number, live.clone());
        let registration = Registration { trust: self.clone(), number };
        self.verify(&live.chain, role)?;
        self.check_open()?;
        live.verified.store(true, Ordering::Release);
        Ok(registration)
    }

    /// Adds the connection of a caller without a certificate, so that [`Trust::close`] can close
    /// it.
    pub(crate) fn adopt_anonymous(
        self: &Arc<Self>,
        switch: Arc<Switch>,
    ) -> Result<Registration, TrustError> {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        self.anonymous().insert(number, switch);
        let registration = Registration { trust: self.clone(), number };
        self.check_open()?;
        Ok(registration)
    }

    fn check_open(&self) -> Result<(), TrustError> {
        if self.closed.load(Ordering::SeqCst) { Err(TrustError::Local(STOPS)) } else { Ok(()) }
    }

    fn anonymous(&self) -> MutexGuard<'_, BTreeMap<u64, Arc<Switch>>> {
        self.anonymous.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lives(&self) -> MutexGuard<'_, BTreeMap<u64, Arc<Live>>> {
        self.live.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn snapshot(&self) -> Vec<Arc<Live>> {
        self.lives().values().cloned().collect()
    }
}

fn close(lives: &[Arc<Live>], verdict: impl Fn(&Live) -> Result<(), TrustError>) -> Vec<Closed> {
    let mut closed = Vec::new();
    for live in lives.iter().filter(|live| !live.switch.is_ended()) {
        if let Err(why) = verdict(live) {
            live.switch.kill(format!("connection closed: {why}"));
            tracing::warn!(peer = %live.peer.id, %why,
                "closed a connection, because the peer's certificate is no longer accepted");
            closed.push(Closed { peer: live.peer.clone(), why });
        }
    }
    closed
}

fn report(faults: &[DomainFault]) {
    for fault in faults {
        tracing::error!(domain = %fault.domain, "{fault}");
    }
}

/// Entry of a connection in the table. Dropping it removes the entry.
pub(crate) struct Registration {
    trust: Arc<Trust>,
    number: u64,
}

impl fmt::Debug for Registration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Registration({})", self.number)
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        let removed = self.trust.lives().remove(&self.number);
        drop(removed);
        let removed = self.trust.anonymous().remove(&self.number);
        drop(removed);
    }
}
