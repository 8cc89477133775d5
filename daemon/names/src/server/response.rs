//! Turns the bytes of a request into the bytes of its response.

use hickory_proto::op::{Edns, Header, Message, MessageType, OpCode, ResponseCode};
use hickory_proto::serialize::binary::{BinDecodable as _, BinDecoder};

use super::request::{self, Request};
use super::{Directory, zone};

/// Size of the largest UDP response without EDNS (RFC 1035, 4.2.1).
const PLAIN_PAYLOAD: u16 = 512;
/// Size of the largest UDP response with EDNS. It fits into the smallest IPv6 packet, so it is
/// never fragmented.
const EDNS_PAYLOAD: u16 = 1232;

/// How a request arrived, which limits the size of its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    Udp,
    /// UDP from a source above its rate, which may be forged. A response that is larger than its
    /// request loses its records, and asks for TCP.
    UdpAboveRate,
    Tcp,
}

/// Returns the response to `packet`, and its code. Returns `None` if the packet has no header or is
/// itself a response: two servers would otherwise answer each other without end.
pub fn respond(
    directory: &impl Directory,
    packet: &[u8],
    transport: Transport,
) -> Option<(Vec<u8>, ResponseCode)> {
    let mut decoder = BinDecoder::new(packet);
    let header = Header::read(&mut decoder)
        .ok()
        .filter(|header| header.message_type == MessageType::Query)?;
    let mut response = Message::response(header.id, header.op_code);
    response.metadata.recursion_desired = header.recursion_desired;

    let request = request::parse(&header, &mut decoder);
    let edns = request.as_ref().and_then(|request| request.edns);
    if let Some(Request { query, .. }) = &request {
        response.queries.push(query.clone());
    }
    if let Some(asked) = edns {
        let mut own = Edns::new();
        own.set_max_payload(EDNS_PAYLOAD).set_dnssec_ok(asked.dnssec_ok);
        response.edns = Some(own);
    }

    let code = match &request {
        _ if header.op_code != OpCode::Query => ResponseCode::NotImp,
        None => ResponseCode::FormErr,
        Some(_) if edns.is_some_and(|edns| edns.version > 0) => ResponseCode::BADVERS,
        Some(request) => zone::answer(directory, &request.query, &mut response),
    };
    response.metadata.response_code = code;

    let limit = match transport {
        Transport::Udp => edns
            .map_or(PLAIN_PAYLOAD, |edns| edns.payload.clamp(PLAIN_PAYLOAD, EDNS_PAYLOAD))
            .into(),
        Transport::UdpAboveRate => packet.len(),
        Transport::Tcp => u16::MAX.into(),
    };
    Some((encode(response, limit)?, code))
}

/// Encodes a response in at most `limit` bytes. Leaves out the addresses of name servers first, and
/// then all records, because a part of a record set could be cached as the whole.
fn encode(mut response: Message, limit: usize) -> Option<Vec<u8>> {
    let fitting = |response: &Message| response.to_vec().ok().filter(|bytes| bytes.len() <= limit);
    if let Some(bytes) = fitting(&response) {
        return Some(bytes);
    }
    response.additionals.clear();
    fitting(&response).or_else(|| fitting(&response.truncate()))
}
