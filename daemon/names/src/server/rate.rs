//! Limits full UDP responses per source network. The source of a UDP packet can be forged, so that
//! larger responses flood somebody else.

use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::time::{Duration, Instant};

/// Number of counters. Networks share them by a hash, so forged sources cannot make the table grow.
const COUNTERS: usize = 4096;
const WINDOW: Duration = Duration::from_secs(1);

pub struct RateLimit {
    per_second: u32,
    hasher: RandomState,
    window_start: Instant,
    counts: Vec<u32>,
}

impl RateLimit {
    #[must_use]
    pub fn new(per_second: u32, now: Instant) -> Self {
        Self {
            per_second,
            hasher: RandomState::new(),
            window_start: now,
            counts: vec![0; COUNTERS],
        }
    }

    /// Counts a request. Returns false if the /24 or /56 network of `source` is above its rate.
    pub fn admits(&mut self, source: IpAddr, now: Instant) -> bool {
        if now.duration_since(self.window_start) >= WINDOW {
            self.window_start = now;
            self.counts.fill(0);
        }
        let hash = match source.to_canonical() {
            IpAddr::V4(address) => self.hasher.hash_one(address.to_bits() >> 8),
            IpAddr::V6(address) => self.hasher.hash_one(address.to_bits() >> 72),
        };
        let count = &mut self.counts[hash as usize % COUNTERS];
        *count = count.saturating_add(1);
        *count <= self.per_second
    }
}
