//! Receives requests over UDP and TCP, within limits.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use hickory_proto::op::ResponseCode;
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;
use verbund_tls::Gate;

use super::{Directory, RateLimit, Transport, respond};
use crate::wire::{read_message, write_message};

/// Size of the largest request. Real ones have a few hundred bytes, even with padding.
const MAX_REQUEST: u16 = 2048;
/// Pause after an error of the socket, such as too many open files.
const ERROR_PAUSE: Duration = Duration::from_millis(50);

/// Limits of one listener.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Open TCP connections. Further ones are closed at once.
    pub connections: usize,
    /// Open TCP connections from one IPv4 address or IPv6 /64 network.
    pub connections_per_source: usize,
    /// Time in which a TCP client must send its next request and take the response.
    pub idle: Duration,
    /// Requests on one TCP connection, so that no client keeps its connection permanently.
    pub requests_per_connection: usize,
    /// Full UDP responses per second for one source network. Further responses ask for TCP.
    pub udp_per_second: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connections: 1024,
            connections_per_source: 128,
            idle: Duration::from_secs(5),
            requests_per_connection: 200,
            udp_per_second: 500,
        }
    }
}

/// Counters of all listeners since the start.
#[derive(Debug, Default)]
pub struct Counters {
    pub responses: AtomicU64,
    /// Responses with SERVFAIL.
    pub failures: AtomicU64,
    /// UDP requests above the rate, and TCP connections above a limit.
    pub limited: AtomicU64,
}

impl Counters {
    fn respond(
        &self,
        directory: &impl Directory,
        packet: &[u8],
        transport: Transport,
    ) -> Option<Vec<u8>> {
        let (response, code) = respond(directory, packet, transport)?;
        self.responses.fetch_add(1, Ordering::Relaxed);
        self.failures.fetch_add(u64::from(code == ResponseCode::ServFail), Ordering::Relaxed);
        Some(response)
    }
}

/// Answers requests until it is dropped. Calls `directory` for each request.
pub async fn serve_udp<D: Directory>(
    socket: UdpSocket,
    directory: impl Fn() -> D,
    limits: Limits,
    counters: Arc<Counters>,
) {
    let mut rate = RateLimit::new(limits.udp_per_second, Instant::now());
    let mut packet = vec![0; usize::from(MAX_REQUEST)];

    loop {
        let (length, source) = match socket.recv_from(&mut packet).await {
            Ok(received) => received,
            Err(error) => {
                pause(&error).await;
                continue;
            }
        };

        let is_admitted = rate.admits(source.ip(), Instant::now());
        counters.limited.fetch_add(u64::from(!is_admitted), Ordering::Relaxed);
        let transport = if is_admitted { Transport::Udp } else { Transport::UdpAboveRate };
        let response = counters.respond(&directory(), &packet[..length], transport);
        if let Some(response) = response {
            // The client asks again if its response is lost.
            let _ = socket.send_to(&response, source).await;
        }
    }
}

/// Answers requests until it is dropped, which also closes all connections. Calls `directory` for
/// each request.
pub async fn serve_tcp<D: Directory + 'static>(
    listener: TcpListener,
    directory: impl Fn() -> D + Clone + Send + 'static,
    limits: Limits,
    counters: Arc<Counters>,
) {
    let Limits { connections, connections_per_source, .. } = limits;
    let gate = Gate::new(verbund_tls::Limits {
        connections,
        connections_per_source,
        ..verbund_tls::Limits::default()
    });
    let mut open = JoinSet::new();

    loop {
        let (stream, source) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                pause(&error).await;
                continue;
            }
        };

        while open.try_join_next().is_some() {}
        let Some(mut slot) = gate.enter(source.ip()) else {
            counters.limited.fetch_add(1, Ordering::Relaxed);
            continue;
        };
        // There is no handshake.
        slot.settle();

        let connection = serve_connection(stream, directory.clone(), limits, counters.clone());
        open.spawn(async move {
            // An error only ends the connection of this client.
            let _ = connection.await;
            drop(slot);
        });
    }
}

async fn serve_connection<D: Directory>(
    mut stream: TcpStream,
    directory: impl Fn() -> D,
    limits: Limits,
    counters: Arc<Counters>,
) -> io::Result<()> {
    stream.set_nodelay(true)?;
    for _ in 0..limits.requests_per_connection {
        let deadline = tokio::time::Instant::now() + limits.idle;
        let packet =
            tokio::time::timeout_at(deadline, read_message(&mut stream, MAX_REQUEST)).await??;
        let Some(response) = counters.respond(&directory(), &packet, Transport::Tcp) else { break };
        tokio::time::timeout_at(deadline, write_message(&mut stream, &response)).await??;
    }
    Ok(())
}

async fn pause(error: &io::Error) {
    tracing::debug!(%error, "name server cannot receive a request; trying again");
    tokio::time::sleep(ERROR_PAUSE).await;
}
