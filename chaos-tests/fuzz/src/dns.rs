//! Queries to the name server.

use std::collections::BTreeSet;
use std::net::IpAddr;

use hickory_proto::op::{Edns, Message, MessageType, Query, ResponseCode};
use hickory_proto::rr::{Name, RecordType};
use verbund_model::HostName;
use verbund_model::resource::{DnsZone, Network};
use verbund_names::server::{self, Directory, Transport, respond};

use crate::Target;
use crate::support::build::name;

/// One zone, with a name that has more addresses than fit into a UDP response.
struct Zone(DnsZone);

impl Directory for Zone {
    fn zone_of(&self, host: &HostName) -> Option<&DnsZone> {
        host.is_in(&self.0.name).then_some(&self.0)
    }

    fn target(&self, host: &HostName) -> Option<server::Target> {
        let addresses = (1..=60).map(|last| IpAddr::from([0x2001, 0xdb8, 0, 0, 0, 0, 0, last]));
        let target = || server::Target { addresses: addresses.collect(), ttl: 2, exclusive: true };
        (host.as_str() == "fach.dvc.example").then(target)
    }

    fn has_names_below(&self, _: &HostName) -> bool {
        false
    }

    fn is_current(&self) -> bool {
        true
    }

    fn serial(&self) -> u32 {
        1
    }
}

/// Each response is valid, belongs to its query, and fits the size that its transport allows.
pub fn target() -> Target {
    let zone = Zone(DnsZone {
        name: name("dvc.example"),
        organisations: BTreeSet::new(),
        network: Network::Internet,
        servers: [(name("ns.dvc.example"), [IpAddr::from([192, 0, 2, 53])].into())].into(),
        updates: None,
        acme_aliases: [(name("fach.dvc.example"), name("fach.acme.example"))].into(),
    });
    let questions = [
        ("fach.dvc.example.", RecordType::AAAA),
        ("ns.dvc.example.", RecordType::ANY),
        ("_acme-challenge.fach.dvc.example.", RecordType::TXT),
        ("dvc.example.", RecordType::NS),
        ("dvc.example.", RecordType::SOA),
    ];
    let seeds = questions
        .into_iter()
        .flat_map(|(host, kind)| [None, Some(Edns::new())].map(|edns| query(host, kind, edns)));

    Target::new(seeds, move |input| {
        let limits = [
            (Transport::UdpAboveRate, input.len()),
            (Transport::Udp, 1232),
            (Transport::Tcp, 65_535),
        ];
        let [.., code] = limits.map(|(transport, limit)| {
            let (bytes, code) = respond(&zone, input, transport)?;
            let response = Message::from_vec(&bytes).unwrap();
            assert!(bytes.len() <= limit && bytes[..2] == input[..2], "{response:?}");
            assert!(
                response.message_type == MessageType::Response && !response.recursion_available,
                "{response:?}"
            );
            assert!(respond(&zone, &bytes, transport).is_none(), "a response got a response");
            Some(code)
        });
        code == Some(ResponseCode::NoError)
    })
}

fn query(host: &str, kind: RecordType, edns: Option<Edns>) -> Vec<u8> {
    let mut message = Message::query();
    message.queries.push(Query::query(Name::from_ascii(host).unwrap(), kind));
    (message.metadata.id, message.edns) = (7, edns);
    message.to_vec().unwrap()
}
