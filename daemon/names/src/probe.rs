//! Asks one name server where a name leads, as a resolver would.
//!
//! Other members choose the server's address, and anybody may answer. So TCP is used only after the
//! server has answered over UDP, and no text of a response is passed on.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use hickory_proto::op::{Message, MessageType, Query, ResponseCode};
use hickory_proto::rr::{Name, RData, Record, RecordType};
use tokio::net::{TcpStream, UdpSocket, lookup_host};
use tokio::time::timeout;
use verbund_model::HostName;

use crate::update::marker::Marker;
use crate::wire::{self, read_message, write_message};

/// The port of name servers to which a zone is delegated.
pub const PORT: u16 = 53;
/// Time limit for resolving a server's name, and for all queries to one address.
const TIMEOUT: Duration = Duration::from_secs(2);
/// Interval at which an unanswered query is sent again.
const RESEND: Duration = Duration::from_millis(500);
/// The most addresses that a server's name resolves to. A zone can list as many.
const MAX_ADDRESSES: usize = 16;
/// Size of the largest UDP response. The queries have no EDNS, so servers should stay below 512
/// bytes.
const MAX_DATAGRAM: usize = 4096;

/// An authoritative answer about a name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// Empty if the name does not exist, or is an alias.
    pub addresses: BTreeSet<IpAddr>,
    /// The longest TTL of the addresses, in seconds.
    pub ttl: u32,
    /// True if the marker was asked for, and a daemon has written it.
    pub has_marker: bool,
}

/// Why there is no [`Answer`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Miss {
    /// The server's name does not resolve to an address.
    Unresolved,
    /// This machine cannot send to the address, for example because it has no IPv6.
    NoRoute,
    /// The address was not asked: see [`is_server_address`].
    SpecialAddress,
    Silent,
    /// The server answered with an error, such as `SERVFAIL`.
    Code(String),
    NotAuthoritative,
}

/// Returns the addresses of `server`, which is `host:port`. Returns none if it cannot be resolved
/// in time.
pub async fn resolve(server: &str) -> BTreeSet<SocketAddr> {
    let Ok(Ok(addresses)) = timeout(TIMEOUT, lookup_host(server)).await else {
        return BTreeSet::new();
    };
    addresses.take(MAX_ADDRESSES).collect()
}

/// Returns false for addresses that reach many machines, or services of the local link such as a
/// cloud's metadata.
#[must_use]
pub const fn is_server_address(address: IpAddr) -> bool {
    let address = address.to_canonical();
    let is_special = match address {
        IpAddr::V4(address) => address.is_link_local() || address.is_broadcast(),
        IpAddr::V6(address) => address.is_unicast_link_local(),
    };
    !(is_special || address.is_unspecified() || address.is_multicast())
}

/// Asks `server` for the addresses of `host`. With `with_marker`, also asks for the TXT record that
/// signed updates write.
pub async fn ask(server: SocketAddr, host: &HostName, with_marker: bool) -> Result<Answer, Miss> {
    if !is_server_address(server.ip()) {
        return Err(Miss::SpecialAddress);
    }
    let any: IpAddr =
        if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).await.map_err(|_| Miss::NoRoute)?;
    socket.connect(server).await.map_err(|_| Miss::NoRoute)?;
    timeout(TIMEOUT, read_answer(&socket, host, with_marker)).await.unwrap_or(Err(Miss::Silent))
}

async fn read_answer(
    socket: &UdpSocket,
    host: &HostName,
    with_marker: bool,
) -> Result<Answer, Miss> {
    let mut answer = Answer::default();
    for kind in [RecordType::A, RecordType::AAAA] {
        for record in query(socket, wire::name(host), kind).await? {
            if let Some(address) = record.data.ip_addr() {
                answer.addresses.insert(address);
                answer.ttl = answer.ttl.max(record.ttl);
            }
        }
    }
    if with_marker {
        let is_written = |record: &Record| match &record.data {
            RData::TXT(text) => matches!(Marker::parse(text), Some(Marker::Written { .. })),
            _ => false,
        };
        answer.has_marker =
            query(socket, Marker::name(host), RecordType::TXT).await?.iter().any(is_written);
    }
    Ok(answer)
}

/// Returns the records of `name`, without those behind an alias.
async fn query(socket: &UdpSocket, name: Name, kind: RecordType) -> Result<Vec<Record>, Miss> {
    let mut request = Message::query();
    request.metadata.recursion_desired = false;
    request.queries.push(Query::query(name.clone(), kind));
    let response = exchange(socket, &request).await.ok_or(Miss::Silent)?;
    match response.response_code {
        ResponseCode::NoError | ResponseCode::NXDomain if response.authoritative => {
            Ok(response.answers.into_iter().filter(|record| record.name == name).collect())
        }
        ResponseCode::NoError | ResponseCode::NXDomain => Err(Miss::NotAuthoritative),
        code => Err(Miss::Code(wire::code_name(code))),
    }
}

/// Repeats the request until its response arrives. Returns `None` if the network reports an error,
/// such as a closed port.
async fn exchange(socket: &UdpSocket, request: &Message) -> Option<Message> {
    let bytes = request.to_vec().ok()?;
    let response = loop {
        socket.send(&bytes).await.ok()?;
        if let Ok(response) = timeout(RESEND, receive(socket, request)).await {
            break response?;
        }
    };
    if !response.truncation {
        return Some(response);
    }
    let mut stream = TcpStream::connect(socket.peer_addr().ok()?).await.ok()?;
    write_message(&mut stream, &bytes).await.ok()?;
    response_to(request, &read_message(&mut stream, u16::MAX).await.ok()?)
}

async fn receive(socket: &UdpSocket, request: &Message) -> Option<Message> {
    let mut packet = vec![0; MAX_DATAGRAM];
    loop {
        let length = socket.recv(&mut packet).await.ok()?;
        if let Some(response) = response_to(request, &packet[..length]) {
            return Some(response);
        }
    }
}

/// Parses `packet`. Returns `None` unless it is the response to `request`.
fn response_to(request: &Message, packet: &[u8]) -> Option<Message> {
    let response = Message::from_vec(packet).ok()?;
    let is_response = response.message_type == MessageType::Response;
    (is_response && response.id == request.id && response.queries == request.queries)
        .then_some(response)
}
