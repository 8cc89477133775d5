//! Parses a request. Anybody can send one, so the data of its records is skipped and never decoded.

use hickory_proto::op::{Header, Query};
use hickory_proto::rr::{Name, RecordType};
use hickory_proto::serialize::binary::{BinDecodable as _, BinDecoder};

/// The most records that a request may have. Real ones have at most three: SOA, OPT and TSIG.
const MAX_RECORDS: usize = 8;

pub struct Request {
    pub query: Query,
    pub edns: Option<RequestEdns>,
}

/// The fields of an OPT record (RFC 6891).
#[derive(Clone, Copy)]
pub struct RequestEdns {
    pub version: u8,
    /// Size of the largest UDP response that the client accepts.
    pub payload: u16,
    pub dnssec_ok: bool,
}

/// Parses everything after the header. Returns `None` if it is malformed, or does not have exactly
/// one question.
pub fn parse(header: &Header, decoder: &mut BinDecoder<'_>) -> Option<Request> {
    let counts = &header.counts;
    let first_additional = usize::from(counts.answers) + usize::from(counts.authorities);
    let records = first_additional + usize::from(counts.additionals);
    if counts.queries != 1 || records > MAX_RECORDS {
        return None;
    }

    let query = Query::read(decoder).ok()?;
    let mut edns = None;
    for position in 0..records {
        let owner = Name::read(decoder).ok()?;
        let kind = RecordType::from(decoder.read_u16().ok()?.unverified());
        let class = decoder.read_u16().ok()?.unverified();
        let [_, version, flags, _] = decoder.read_u32().ok()?.unverified().to_be_bytes();
        let length = decoder.read_u16().ok()?.unverified();
        decoder.read_slice(usize::from(length)).ok()?;

        if kind == RecordType::OPT {
            if edns.is_some() || position < first_additional || !owner.is_root() {
                return None;
            }
            edns = Some(RequestEdns { version, payload: class, dnssec_ok: flags & 0x80 != 0 });
        }
    }

    decoder.is_empty().then_some(Request { query, edns })
}
