//! Loopback ports for processes that are killed and restarted.

use std::net::{Ipv4Addr, TcpListener};
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Result, bail};

/// First port. All ports are below Linux' ephemeral range (32768 and above), so that no outgoing
/// connection takes a port while its process is down. The sites in `chaos-tests/released` have
/// fixed ports below this one.
const FIRST: u32 = 19_000;
/// Number of ports.
const COUNT: u32 = 13_000;

static NEXT: AtomicU32 = AtomicU32::new(0);

/// Assigns loopback ports. Each is assigned only once in this process.
#[derive(Clone, Copy, Debug, Default)]
pub struct Ports;

impl Ports {
    /// Returns a port without a listener. Each test process starts at a different port.
    pub fn free() -> Result<u16> {
        let offset = std::process::id().wrapping_mul(97);
        for _ in 0..COUNT {
            let step = NEXT.fetch_add(1, Ordering::Relaxed);
            let port = u16::try_from(FIRST + offset.wrapping_add(step) % COUNT)?;
            if TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok() {
                return Ok(port);
            }
        }
        bail!("no loopback port between {FIRST} and {} is free", FIRST + COUNT)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_free_and_distinct() {
        let ports: Vec<u16> = (0..50).map(|_| Ports::free().unwrap()).collect();
        let distinct: std::collections::BTreeSet<_> = ports.iter().collect();
        assert_eq!(distinct.len(), ports.len());
        for port in ports {
            assert!(TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok());
        }
    }
}
