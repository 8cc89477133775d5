//! Asks the daemons' name server and BIND's `named` where a name leads.

use std::net::{SocketAddr, UdpSocket};

use hickory_proto::op::{Message, OpCode};
use hickory_proto::rr::RecordType;
use verbund_names::probe::{Answer, Miss, ask, is_server_address, resolve};
use verbund_names::server::Limits;

use crate::bind::Named;
use crate::zones::{Server, Zones, addresses, host, query};

#[tokio::main(flavor = "current_thread")]
async fn probe(server: SocketAddr, name: &str, with_marker: bool) -> Result<Answer, Miss> {
    ask(server, &host(name), with_marker).await
}

#[test]
fn answer_has_both_address_types_and_the_ttl() {
    let server = Server::example();
    let answer = probe(server.address, "fach.dvc.example", false).unwrap();
    assert_eq!((answer.addresses, answer.ttl), (addresses(&["192.0.2.10", "2001:db8::10"]), 2));
}

#[test]
fn truncated_answer_is_read_over_tcp() {
    let server = Server::example();
    assert_eq!(probe(server.address, "huge.dvc.example", false).unwrap().addresses.len(), 60);
}

#[test]
fn missing_name_has_no_addresses() {
    let server = Server::example();
    assert!(probe(server.address, "other.dvc.example", false).unwrap().addresses.is_empty());
}

#[test]
fn error_codes_are_named_as_dig_names_them() {
    let mut zones = Zones::example();
    zones.is_current = false;
    let server = Server::start(zones, Limits::default());
    for (name, code) in [("fach.dvc.example", "SERVFAIL"), ("fach.amt.example", "REFUSED")] {
        assert_eq!(probe(server.address, name, false), Err(Miss::Code(code.to_owned())));
    }
}

#[test]
#[ignore = "system: make test-system"]
fn referral_is_not_authoritative() {
    let named = Named::with("sub NS ns");
    assert_eq!(
        probe(named.address().parse().unwrap(), "fach.sub.amt.example", false),
        Err(Miss::NotAuthoritative)
    );
}

#[test]
#[ignore = "system: make test-system"]
fn only_a_written_marker_counts() {
    let written =
        format!("\"federation={} generation=1 index=8 epoch=7\" \"192.0.2.1\"", "ab".repeat(32));
    let named =
        Named::with(&format!("_verbund.a TXT {written}\n_verbund.b TXT adopt\nc A 192.0.2.1"));
    let has_marker = |name| probe(named.address().parse().unwrap(), name, true).unwrap().has_marker;
    assert_eq!(
        ["a.amt.example", "b.amt.example", "c.amt.example"].map(has_marker),
        [true, false, false]
    );
}

#[test]
fn packets_that_do_not_answer_the_query_are_ignored() {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    let address = socket.local_addr().unwrap();
    let sender = socket.try_clone().unwrap();

    let server = std::thread::spawn(move || {
        let mut packet = [0; 512];
        let (length, client) = sender.recv_from(&mut packet).unwrap();
        let asked = Message::from_vec(&packet[..length]).unwrap();
        let response = |id, queries| {
            let mut response = Message::response(id, OpCode::Query);
            response.queries = queries;
            response.to_vec().unwrap()
        };

        let other_id = response(asked.id.wrapping_add(1), asked.queries.clone());
        let other_name = response(asked.id, query("other.example.", RecordType::A).queries);
        for packet in [vec![], vec![0xff; 600], packet[..length].to_vec(), other_id, other_name] {
            sender.send_to(&packet, client).unwrap();
        }
    });

    assert_eq!(probe(address, "fach.dvc.example", false), Err(Miss::Silent));
    server.join().unwrap();
}

#[test]
fn special_addresses_are_not_server_addresses() {
    let is_server = |text: &str| is_server_address(text.parse().unwrap());
    let special = [
        "0.0.0.0",
        "255.255.255.255",
        "224.0.0.1",
        "169.254.0.1",
        "::",
        "fe80::1",
        "::ffff:169.254.0.1",
    ];
    assert!(!special.into_iter().any(is_server));
    assert!(["192.0.2.53", "10.0.0.53", "127.0.0.1", "2001:db8::53"].into_iter().all(is_server));
}

#[tokio::test]
async fn server_is_resolved_with_its_port() {
    assert!(resolve("localhost:5353").await.contains(&"127.0.0.1:5353".parse().unwrap()));
    assert!(resolve("without-port").await.is_empty());
}
