//! Keys and values, which are the same on both sides.

use std::sync::atomic::{AtomicU64, Ordering};

/// Size of a value in bytes.
pub const VALUE: usize = 256;
/// Number of keys, which are overwritten again and again.
pub const KEYS: u64 = 10_000;
/// Maximum number of connections, regardless of the number of clients.
pub const CONNECTIONS: usize = 16;

/// Returns the key of the `number`-th write of a client. Clients do not share keys, so they do not
/// wait for each other's locks.
pub fn key(client: usize, clients: usize, number: u64) -> String {
    let own = (KEYS / clients as u64).max(1);
    format!("bench-{:05}", client as u64 * own + number % own)
}

/// Returns an existing key, because all [`KEYS`] are written before any measurement. The order is
/// irregular, so that caches do not help.
pub fn stored_key(client: usize, clients: usize, number: u64) -> String {
    let at = (client as u64 * 7919 + number * 104_729 + clients as u64) % KEYS;
    format!("bench-{at:05}")
}

/// Number of clients that write all keys before any measurement. A divisor of [`KEYS`].
pub const SEEDERS: usize = 80;

/// Returns a new value of [`VALUE`] bytes. It is always different, because a write without a change
/// would not count. It is a JSON object, as Verbund requires.
pub fn value() -> String {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let mut text = format!("{{\"v\":\"{:016}-", COUNT.fetch_add(1, Ordering::Relaxed));
    while text.len() < VALUE - 2 {
        text.push(char::from(b'a' + (text.len() % 26) as u8));
    }
    text.push_str("\"}");
    text
}

/// Returns the number of connections for this many clients.
pub fn connections(clients: usize) -> usize {
    clients.min(CONNECTIONS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_unique_and_of_fixed_length() {
        let text = value();
        assert_eq!(text.len(), VALUE);
        let parsed: serde_json::Value = serde_json::from_str(&text).unwrap();
        assert_eq!(parsed.to_string(), text, "canonical");
        assert_ne!(value(), text);
    }

    #[test]
    fn clients_write_separate_keys_and_read_existing_ones() {
        let of = |client: usize| {
            (0..5000).map(move |n| key(client, 128, n)).collect::<std::collections::BTreeSet<_>>()
        };
        assert!(of(3).is_disjoint(&of(4)));
        let own = KEYS / SEEDERS as u64;
        let seeds = (0..SEEDERS).flat_map(|client| (0..own).map(move |n| key(client, SEEDERS, n)));
        let seeds: std::collections::BTreeSet<_> = seeds.collect();
        assert_eq!(seeds.len() as u64, KEYS);
        assert!((0..5000).all(|n| seeds.contains(&stored_key(9, 16, n))));
    }
}
