//! Captures all traffic on this machine's network interfaces, to search it for canaries.

use std::io::{self, Read as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use socket2::{Domain, Protocol, Socket, Type};

use crate::canary::Canary;

/// Every protocol (`ETH_P_ALL`, packet(7)), in network byte order.
const ALL: i32 = 0x0003_u16.to_be() as i32;
/// Maximum size of a packet on loopback, with its header.
const PACKET: usize = 65_536 + 64;
/// Size of the receive buffer. It must hold a burst, because a lost packet cannot be captured
/// again.
const WAITING: usize = 64 << 20;

/// A running capture. It keeps all packets in memory, because writing to disk would also slow down
/// the daemons.
pub struct Capture {
    ends: Arc<AtomicBool>,
    running: JoinHandle<io::Result<Vec<u8>>>,
}

impl Capture {
    /// Starts a capture on all links of this network namespace. Needs `CAP_NET_RAW`.
    pub fn start() -> Result<Self> {
        let socket = Socket::new(Domain::PACKET, Type::RAW, Some(Protocol::from(ALL)));
        let socket = socket.context("opening a packet socket, which needs root")?;
        socket.set_read_timeout(Some(Duration::from_millis(100)))?;
        rustix::net::sockopt::set_socket_recv_buffer_size_force(&socket, WAITING)?;
        let ends = Arc::new(AtomicBool::new(false));
        let running = std::thread::spawn({
            let ends = ends.clone();
            move || gather(socket, &ends)
        });
        Ok(Self { ends, running })
    }

    pub fn end(self) -> Result<Captured> {
        self.ends.store(true, Ordering::Release);
        let packets = self.running.join().map_err(|_| anyhow!("the capture panicked"))?;
        Ok(Captured(packets.context("capturing packets")?))
    }
}

pub struct Captured(Vec<u8>);

impl Captured {
    /// Returns true if the traffic contains a canary.
    #[must_use]
    pub fn has(&self, canary: &Canary) -> bool {
        canary.occurs_in(&self.0)
    }

    /// Returns the number of captured bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.0.len()
    }
}

/// Collects packets until `ends` is set and no packet is waiting.
fn gather(mut socket: Socket, ends: &AtomicBool) -> io::Result<Vec<u8>> {
    let (mut all, mut packet) = (Vec::new(), vec![0; PACKET]);
    loop {
        let ending = ends.load(Ordering::Acquire);
        if ending {
            socket.set_nonblocking(true)?;
        }
        match socket.read(&mut packet) {
            Ok(count) => all.extend_from_slice(&packet[..count]),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                if ending {
                    return Ok(all);
                }
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}
