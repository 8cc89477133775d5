//! Damaged packets.

use std::collections::BTreeSet;

use hickory_proto::op::{Edns, Message, MessageType, ResponseCode};
use hickory_proto::rr::RecordType;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use verbund_names::server::{Transport, respond};

use crate::zones::{Zones, query};

fn code(packet: &[u8]) -> Option<ResponseCode> {
    respond(&Zones::example(), packet, Transport::Udp).map(|(_, code)| code)
}

fn with_edns(name: &str, kind: RecordType) -> Vec<u8> {
    let (mut message, mut edns) = (query(name, kind), Edns::new());
    edns.set_max_payload(4096);
    (message.metadata.id, message.edns) = (7, Some(edns));
    message.to_vec().unwrap()
}

#[test]
fn responses_and_fragments_get_no_response() {
    let request = with_edns("fach.dvc.example.", RecordType::A);
    let (response, _) = respond(&Zones::example(), &request, Transport::Udp).unwrap();
    assert_eq!((code(&response), code(&request[..11]), code(&[])), (None, None, None));
}

#[test]
fn malformed_requests_get_formerr() {
    let good = with_edns("fach.dvc.example.", RecordType::A);
    assert_eq!(code(&good), Some(ResponseCode::NoError));
    let mut second_opt = [&good[..], &good[good.len() - 11..]].concat();
    second_opt[11] = 2;
    let pointer_to_itself =
        [&good[..12], &[0xc0, 12, 0, 1, 0, 1][..], &good[good.len() - 11..]].concat();
    let trailing_byte = [&good[..], &[0][..]].concat();
    for packet in [second_opt, pointer_to_itself, trailing_byte, good[..good.len() - 1].to_vec()] {
        assert_eq!(code(&packet), Some(ResponseCode::FormErr), "{packet:?}");
    }
}

fn damage(packet: &mut Vec<u8>, random: &mut StdRng) {
    let at = random.random_range(0..=packet.len());
    match (random.random_range(0..6), packet.get(at).copied()) {
        (0, Some(byte)) => packet[at] = byte ^ (1_u8 << random.random_range(0..8_u32)),
        (1, Some(_)) => packet[at] = random.random(),
        (2, Some(_)) => drop(packet.drain(at..=at)),
        (3, _) => packet.truncate(at),
        (4, _) => drop(packet.splice(at..at, [0xc0, random.random_range(0..64_u8)])),
        _ => packet.insert(at, random.random()),
    }
}

#[test]
fn damaged_packets_get_a_valid_small_response_or_none() {
    let longest = format!("{0}.{0}.{0}.{1}.dvc.example.", "a".repeat(63), "b".repeat(49));
    let samples = [
        with_edns("fach.dvc.example.", RecordType::A),
        with_edns("large.dvc.example.", RecordType::AAAA),
        with_edns("huge.dvc.example.", RecordType::AAAA),
        with_edns("dvc.example.", RecordType::NS),
        with_edns(&longest, RecordType::ANY),
    ];
    let (zones, mut random, mut codes) =
        (Zones::example(), StdRng::seed_from_u64(53), BTreeSet::new());

    for _ in 0..100_000 {
        let mut packet = samples[random.random_range(0..samples.len())].clone();
        for _ in 0..random.random_range(1..4) {
            damage(&mut packet, &mut random);
        }

        for (transport, limit) in [(Transport::Udp, 1232), (Transport::UdpAboveRate, packet.len())]
        {
            let Some((bytes, code)) = respond(&zones, &packet, transport) else { continue };
            let response =
                Message::from_vec(&bytes).unwrap_or_else(|error| panic!("{error}: {packet:?}"));
            assert!(bytes.len() <= limit && bytes[..2] == packet[..2], "{packet:?}");
            assert!(
                response.message_type == MessageType::Response && !response.recursion_available,
                "{packet:?}"
            );
            codes.insert(u16::from(code));
        }
    }

    // The packets reach every branch: NOERROR, FORMERR, NXDOMAIN, NOTIMP, REFUSED and BADVERS.
    assert_eq!(codes, BTreeSet::from([0, 1, 3, 4, 5, 16]));
}
