//! TCP connections to a name, whose addresses may not all answer.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::TcpStream;

use crate::address::Address;
use crate::dialer::AttemptError;
use crate::race::race;
use crate::socket;

/// Time that an address has to answer before the next one is tried beside it (RFC 8305, 8).
pub(crate) const STAGGER: Duration = Duration::from_millis(250);

/// Connects to the first address of a name that answers. The socket detects a peer that vanished.
/// Fails if the name has no address, or if all addresses refuse the connection. The caller should
/// set a time limit, because addresses that do not answer take minutes.
pub async fn connect(address: &Address) -> Result<TcpStream, AttemptError> {
    let resolved = tokio::net::lookup_host((address.host(), address.port()))
        .await
        .map_err(AttemptError::Resolve)?;
    connect_to_any(resolved.collect()).await
}

/// Like [`connect`], for a name that is resolved already.
pub async fn connect_to_any(resolved: Vec<SocketAddr>) -> Result<TcpStream, AttemptError> {
    let resolved = alternating(resolved);
    let connected = race(resolved, STAGGER, TcpStream::connect).await.map_err(|mut errors| {
        match errors.pop() {
            Some(last) => AttemptError::Connect(last),
            None => AttemptError::Resolve(io::ErrorKind::NotFound.into()),
        }
    })?;
    socket::prepare(&connected).map_err(AttemptError::Connect)?;
    Ok(connected)
}

/// Returns IPv6 and IPv4 addresses in turn, beginning with the family that the system prefers (RFC
/// 8305, 4). So if one family does not work, not all of its addresses delay the other family.
fn alternating(resolved: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let Some(first) = resolved.first().map(SocketAddr::is_ipv6) else { return resolved };
    let (preferred, other): (Vec<_>, Vec<_>) =
        resolved.into_iter().partition(|address| address.is_ipv6() == first);
    let mut turns = Vec::with_capacity(preferred.len() + other.len());
    let (mut preferred, mut other) = (preferred.into_iter(), other.into_iter());
    loop {
        let before = turns.len();
        turns.extend(preferred.next());
        turns.extend(other.next());
        if turns.len() == before {
            return turns;
        }
    }
}

#[cfg(test)]
mod tests {
    use socket2::{Domain, Socket, Type};

    use super::*;

    /// Returns a listener whose queue is full. It drops each further SYN, as a firewall does.
    async fn silent() -> (SocketAddr, impl Sized) {
        let socket = Socket::new(Domain::IPV6, Type::STREAM, None).unwrap();
        socket.bind(&"[::1]:0".parse::<SocketAddr>().unwrap().into()).unwrap();
        socket.listen(0).unwrap();
        let address = socket.local_addr().unwrap().as_socket().unwrap();
        let mut queued = Vec::new();
        while let Ok(connected) = tokio::time::timeout(STAGGER, TcpStream::connect(address)).await {
            queued.push(connected.unwrap());
        }
        (address, (socket, queued))
    }

    #[tokio::test]
    async fn silent_ipv6_address_does_not_hide_a_working_ipv4_one() {
        let (silent, _held) = silent().await;
        let works = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let works = works.local_addr().unwrap();
        // Control: without the other address, there is no connection.
        let alone = tokio::time::timeout(STAGGER, connect_to_any(vec![silent])).await;
        assert!(alone.is_err(), "{alone:?}");
        let connected =
            tokio::time::timeout(Duration::from_secs(20), connect_to_any(vec![silent, works]))
                .await;
        assert_eq!(connected.unwrap().unwrap().peer_addr().unwrap(), works);
    }

    #[test]
    fn address_families_alternate() {
        let resolved = |all: [&str; 4]| all.map(|one| one.parse::<SocketAddr>().unwrap()).to_vec();
        assert_eq!(
            alternating(resolved(["[::1]:1", "[::2]:1", "[::3]:1", "1.1.1.1:1"])),
            resolved(["[::1]:1", "1.1.1.1:1", "[::2]:1", "[::3]:1"])
        );
        assert_eq!(alternating(Vec::new()), Vec::new());
    }
}
