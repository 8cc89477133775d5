//! The limits of the listeners.

use std::io::{self, Read as _, Write as _};
use std::net::{IpAddr, TcpStream};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use hickory_proto::op::Message;
use hickory_proto::rr::RecordType;
use verbund_names::server::{Limits, RateLimit};

use crate::zones::{Server, Zones, query};

/// Returns limits whose idle time no test reaches.
fn without_timeout() -> Limits {
    Limits { idle: Duration::from_secs(3600), ..Limits::default() }
}

fn connect(server: &Server) -> TcpStream {
    let stream = TcpStream::connect(server.address).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    stream
}

fn ask(stream: &mut TcpStream) -> io::Result<Message> {
    let request = query("fach.dvc.example.", RecordType::A).to_vec().unwrap();
    stream.write_all(
        &[&u16::try_from(request.len()).unwrap().to_be_bytes(), request.as_slice()].concat(),
    )?;
    let mut length = [0; 2];
    stream.read_exact(&mut length)?;
    let mut response = vec![0; usize::from(u16::from_be_bytes(length))];
    stream.read_exact(&mut response)?;
    Ok(Message::from_vec(&response).unwrap())
}

fn is_closed(stream: &mut TcpStream) -> bool {
    stream
        .read(&mut [0])
        .map_or_else(|error| error.kind() == io::ErrorKind::ConnectionReset, |length| length == 0)
}

#[test]
fn connection_above_a_limit_is_closed() {
    let base = without_timeout();
    for limits in [Limits { connections: 2, ..base }, Limits { connections_per_source: 2, ..base }]
    {
        let server = Server::start(Zones::example(), limits);
        let mut open = [connect(&server), connect(&server)];
        assert!(open.iter_mut().all(|stream| ask(stream).is_ok()));
        assert!(is_closed(&mut connect(&server)));
        assert!(ask(&mut open[0]).is_ok());
        assert_eq!(server.counters.limited.load(Ordering::Relaxed), 1);
    }
}

#[test]
fn idle_connection_is_closed() {
    let server = Server::start(
        Zones::example(),
        Limits { idle: Duration::from_millis(20), ..Limits::default() },
    );
    let (mut silent, mut incomplete) = (connect(&server), connect(&server));
    incomplete.write_all(&[0, 40, 1]).unwrap();
    assert!(is_closed(&mut silent) && is_closed(&mut incomplete));
}

#[test]
fn connection_ends_after_its_last_request() {
    let server =
        Server::start(Zones::example(), Limits { requests_per_connection: 3, ..without_timeout() });
    let mut stream = connect(&server);
    assert!((0..3).all(|_| ask(&mut stream).unwrap().answers.len() == 1));
    assert!(is_closed(&mut stream));
}

#[test]
fn oversized_request_closes_the_connection() {
    let server = Server::start(Zones::example(), without_timeout());
    let mut stream = connect(&server);
    assert!(ask(&mut stream).is_ok());
    stream.write_all(&[0xff, 0xff]).unwrap();
    assert!(is_closed(&mut stream));
}

#[test]
#[ignore = "system: make test-system"]
fn source_above_its_rate_is_sent_to_tcp() {
    let server = Server::start(Zones::example(), Limits { udp_per_second: 0, ..Limits::default() });
    let answer = server.dig("+ignore +nocookie fach.dvc.example A");
    assert_eq!((answer.flags(), answer.section("ANSWER").len()), ("qr aa tc", 0));
    assert_eq!(server.dig("+nocookie fach.dvc.example A").section("ANSWER").len(), 1);
}

#[test]
fn rate_counts_per_network_and_second() {
    let address = |text: &str| text.parse::<IpAddr>().unwrap();
    for (one, neighbour) in
        [("192.0.2.1", "::ffff:192.0.2.200"), ("2001:db8:0:1::1", "2001:db8:0:ff::2")]
    {
        let start = Instant::now();
        let mut rate = RateLimit::new(2, start);
        assert!(rate.admits(address(one), start) && rate.admits(address(neighbour), start));
        assert!(!rate.admits(address(one), start + Duration::from_millis(999)));
        // A single other network may share the counter.
        assert!((0..16).any(|network: u8| rate.admits(IpAddr::from([10, 0, network, 1]), start)));
        assert!(rate.admits(address(one), start + Duration::from_secs(1)));
    }
}
