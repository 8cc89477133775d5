//! Limits of a listener, in total and per source address.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// Limits of a listener. Connections above a limit are closed at once and counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum duration of a handshake.
    pub handshake: Duration,
    /// Maximum number of concurrent handshakes.
    pub handshakes: usize,
    /// Maximum number of concurrent handshakes from one source, so that a single source cannot
    /// block all others.
    pub handshakes_per_source: usize,
    /// Maximum number of open connections, including handshakes.
    pub connections: usize,
    /// Maximum number of open connections from one source, which is an IPv4 address or an IPv6 /64
    /// network.
    pub connections_per_source: usize,
    /// Maximum number of open connections without a client certificate.
    pub anonymous: usize,
    pub joins_per_minute: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            handshake: Duration::from_secs(10),
            handshakes: 512,
            handshakes_per_source: 256,
            connections: 4096,
            // Many clients, or several sites, may share one address behind NAT.
            connections_per_source: 1024,
            anonymous: 1024,
            joins_per_minute: 120,
        }
    }
}

/// Counters of a listener since its start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Counters {
    pub accepted: u64,
    pub established: u64,
    /// Connections closed because of a limit.
    pub limited: u64,
    /// Handshakes that failed or timed out.
    pub failed: u64,
    /// Currently open connections, including handshakes.
    pub open: usize,
    /// Currently running handshakes.
    pub handshaking: usize,
}

/// Current use by one source.
#[derive(Clone, Copy, Debug, Default)]
struct OfSource {
    open: usize,
    handshaking: usize,
}

#[derive(Debug, Default)]
struct Held {
    open: usize,
    handshaking: usize,
    anonymous: usize,
    sources: HashMap<IpAddr, OfSource>,
    /// Used join tokens at the time `refilled`.
    joins: f64,
    refilled: Option<Instant>,
}

/// Enforces the limits of a listener.
#[derive(Debug)]
pub struct Gate {
    pub(crate) limits: Limits,
    held: Mutex<Held>,
    accepted: AtomicU64,
    established: AtomicU64,
    limited: AtomicU64,
    failed: AtomicU64,
}

impl Gate {
    #[must_use]
    pub fn new(limits: Limits) -> Arc<Self> {
        Arc::new(Self {
            limits,
            held: Mutex::default(),
            accepted: AtomicU64::new(0),
            established: AtomicU64::new(0),
            limited: AtomicU64::new(0),
            failed: AtomicU64::new(0),
        })
    }

    /// Takes a slot for a new connection from `ip`, which also counts as a handshake. Returns
    /// `None` if a limit is reached.
    pub fn enter(self: &Arc<Self>, ip: IpAddr) -> Option<ConnectionSlot> {
        self.accepted.fetch_add(1, Ordering::Relaxed);
        let source = source(ip);
        let mut held = self.held();
        let of_source = held.sources.get(&source).copied().unwrap_or_default();
        if held.open >= self.limits.connections
            || held.handshaking >= self.limits.handshakes
            || of_source.open >= self.limits.connections_per_source
            || of_source.handshaking >= self.limits.handshakes_per_source
        {
            self.limited.fetch_add(1, Ordering::Relaxed);
            return None;
        }
        held.open += 1;
        held.handshaking += 1;
        held.sources.insert(
            source,
            OfSource { open: of_source.open + 1, handshaking: of_source.handshaking + 1 },
        );
        Some(ConnectionSlot { gate: self.clone(), source, handshaking: true, anonymous: false })
    }

    /// Takes a join token. Returns false if there is none left. The bucket contains the tokens of
    /// ten seconds.
    pub(crate) fn join(&self) -> bool {
        let per_second = f64::from(self.limits.joins_per_minute) / 60.0;
        let most = (f64::from(self.limits.joins_per_minute) / 6.0).max(1.0);
        let now = Instant::now();
        let mut held = self.held();
        let past =
            held.refilled.map_or(Duration::ZERO, |last| now.duration_since(last)).as_secs_f64();
        held.refilled = Some(now);
        held.joins = (held.joins - past * per_second).max(0.0);
        let granted = held.joins + 1.0 <= most;
        if granted {
            held.joins += 1.0;
        } else {
            self.limited.fetch_add(1, Ordering::Relaxed);
        }
        granted
    }

    pub(crate) fn established(&self) {
        self.established.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn failed(&self) {
        self.failed.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn counters(&self) -> Counters {
        let held = self.held();
        Counters {
            accepted: self.accepted.load(Ordering::Relaxed),
            established: self.established.load(Ordering::Relaxed),
            limited: self.limited.load(Ordering::Relaxed),
            failed: self.failed.load(Ordering::Relaxed),
            open: held.open,
            handshaking: held.handshaking,
        }
    }

    fn held(&self) -> std::sync::MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the source to which an address belongs. A whole IPv6 /64 is one source, because
/// subscribers usually have one (RFC 6177).
fn source(ip: IpAddr) -> IpAddr {
    match ip.to_canonical() {
        IpAddr::V4(ip) => IpAddr::V4(ip),
        IpAddr::V6(ip) => IpAddr::V6(Ipv6Addr::from_bits(ip.to_bits() & !u128::from(u64::MAX))),
    }
}

/// Slot of a connection within the limits. Dropping it frees the slot.
#[derive(Debug)]
pub struct ConnectionSlot {
    gate: Arc<Gate>,
    source: IpAddr,
    handshaking: bool,
    anonymous: bool,
}

impl ConnectionSlot {
    /// Frees the handshake after it succeeded. The connection keeps its slot.
    pub fn settle(&mut self) {
        if std::mem::take(&mut self.handshaking) {
            let mut held = self.gate.held();
            held.handshaking -= 1;
            if let Some(of_source) = held.sources.get_mut(&self.source) {
                of_source.handshaking -= 1;
            }
        }
    }

    /// Counts the connection as one without a certificate. Returns false if the limit for those is
    /// reached.
    pub(crate) fn count_as_anonymous(&mut self) -> bool {
        let mut held = self.gate.held();
        let room = held.anonymous < self.gate.limits.anonymous;
        if room && !self.anonymous {
            held.anonymous += 1;
            self.anonymous = true;
        }
        if !room {
            self.gate.limited.fetch_add(1, Ordering::Relaxed);
        }
        room
    }
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        let mut held = self.gate.held();
        held.open -= 1;
        held.handshaking -= usize::from(self.handshaking);
        held.anonymous -= usize::from(self.anonymous);
        if let Some(of_source) = held.sources.get_mut(&self.source) {
            of_source.open -= 1;
            of_source.handshaking -= usize::from(self.handshaking);
            if of_source.open == 0 {
                held.sources.remove(&self.source);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gate(limits: Limits) -> Arc<Gate> {
        Gate::new(limits)
    }

    #[test]
    fn connections_per_source_are_limited() {
        let gate = gate(Limits { connections_per_source: 2, ..Limits::default() });
        let here: IpAddr = "2001:db8::1".parse().unwrap();
        let same_subscriber: IpAddr = "2001:db8::ffff".parse().unwrap();
        let elsewhere: IpAddr = "2001:db8:0:1::1".parse().unwrap();
        let first = gate.enter(here).unwrap();
        let _second = gate.enter(same_subscriber).unwrap();
        assert!(gate.enter(here).is_none());
        assert!(gate.enter(elsewhere).is_some());
        drop(first);
        assert!(gate.enter(here).is_some());
        assert_eq!(gate.counters().limited, 1);
    }

    #[test]
    fn ipv4_mapped_address_counts_as_ipv4() {
        assert_eq!(
            source("::ffff:192.0.2.1".parse().unwrap()),
            source("192.0.2.1".parse().unwrap())
        );
    }

    #[test]
    fn finished_handshake_frees_its_slot() {
        let gate = gate(Limits { handshakes: 1, ..Limits::default() });
        let ip: IpAddr = "192.0.2.1".parse().unwrap();
        let mut first = gate.enter(ip).unwrap();
        assert!(gate.enter(ip).is_none());
        first.settle();
        assert!(gate.enter(ip).is_some());
        drop(first);
        assert_eq!((gate.counters().open, gate.counters().handshaking), (0, 0));
    }

    #[test]
    fn handshakes_per_source_are_limited() {
        let gate = gate(Limits { handshakes: 3, handshakes_per_source: 2, ..Limits::default() });
        let here: IpAddr = "192.0.2.1".parse().unwrap();
        let elsewhere: IpAddr = "192.0.2.2".parse().unwrap();
        let mut first = gate.enter(here).unwrap();
        let second = gate.enter(here).unwrap();
        assert!(gate.enter(here).is_none());
        let third = gate.enter(elsewhere).unwrap();
        // A finished handshake frees its slot, and so does a closed connection.
        first.settle();
        drop(third);
        let _fourth = gate.enter(here).unwrap();
        assert!(gate.enter(here).is_none());
        drop(second);
        assert!(gate.enter(here).is_some());
        drop(first);
        assert_eq!(gate.counters().open, 1);
    }

    #[tokio::test(start_paused = true)]
    async fn join_rate_is_limited() {
        let gate = gate(Limits { joins_per_minute: 12, ..Limits::default() });
        assert!(gate.join() && gate.join());
        assert!(!gate.join(), "the bucket holds ten seconds' worth");
        tokio::time::advance(Duration::from_secs(5)).await;
        assert!(gate.join());
        assert!(!gate.join());
    }
}
