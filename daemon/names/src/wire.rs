//! Names, records and TCP framing, for the server, the updates and the probe.

use std::io;
use std::net::IpAddr;

use hickory_proto::op::ResponseCode;
use hickory_proto::rr::rdata::{A, AAAA};
use hickory_proto::rr::{Name, RData};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use verbund_model::{DnsName, HostName};

pub fn name(host: &HostName) -> Name {
    labels(host.as_str())
}

pub fn dns_name(name: &DnsName) -> Name {
    labels(name.as_str())
}

fn labels(text: &str) -> Name {
    // Every `HostName` and `DnsName` is a valid name.
    Name::from_labels(text.split('.').map(str::as_bytes)).unwrap_or_default()
}

pub const fn address_data(address: IpAddr) -> RData {
    match address {
        IpAddr::V4(address) => RData::A(A(address)),
        IpAddr::V6(address) => RData::AAAA(AAAA(address)),
    }
}

/// Returns the name of a response code as `dig` prints it, such as `SERVFAIL`.
pub fn code_name(code: ResponseCode) -> String {
    format!("{code:?}").to_uppercase()
}

/// Reads one message with its length in front (RFC 1035, 4.2.2). Fails if it has more than `limit`
/// bytes.
pub async fn read_message(stream: &mut TcpStream, limit: u16) -> io::Result<Vec<u8>> {
    let length = stream.read_u16().await?;
    if length > limit {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let mut message = vec![0; usize::from(length)];
    stream.read_exact(&mut message).await?;
    Ok(message)
}

pub async fn write_message(stream: &mut TcpStream, message: &[u8]) -> io::Result<()> {
    let length = u16::try_from(message.len()).map_err(|_| io::ErrorKind::InvalidInput)?;
    // One write, so that both parts travel in one segment.
    stream.write_all(&[&length.to_be_bytes(), message].concat()).await
}
