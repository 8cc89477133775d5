//! Updates for a real `named`.

use std::time::{Duration, Instant};

use hickory_proto::op::ResponseCode;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use verbund_model::{FederationId, Hash};
use verbund_names::update::{Entry, Fault, Plan, Primary, Publisher, Sent, Stamp};

use crate::bind::{Named, dig, free_port, key_of, key_text};
use crate::zones::{addresses, host};

const MITTE: &str = "192.0.2.10";
const NORD: &str = "192.0.2.20";
const ACCEPTED: Sent = Sent { accepted: 1, failed: 0 };
const FAILED: Sent = Sent { accepted: 0, failed: 1 };
const NOTHING: Sent = Sent { accepted: 0, failed: 0 };

/// Returns the state of an epoch. Each epoch takes ten entries of the log.
fn stamp(epoch: u64) -> Stamp {
    Stamp { federation: FederationId(Hash::default()), generation: 1, index: epoch * 10 }
}

fn entry(epoch: u64, at: &[&str]) -> Entry {
    Entry {
        addresses: addresses(at),
        withdraws: false,
        distrusted: addresses(&[]),
        ttl: 2,
        epoch,
        changed: epoch * 10,
    }
}

/// A daemon that publishes one name. Its clock moves only between rounds, and then far enough for
/// every retry and check.
struct Sender {
    publisher: Publisher,
    label: &'static str,
    now: Instant,
}

impl Sender {
    fn new(named: &Named, label: &'static str) -> Self {
        let publisher = Publisher::new(host("amt.example"), named.address(), named.key.clone());
        Self { publisher, label, now: Instant::now() }
    }

    async fn round(&mut self, stamp: Stamp, entry: Option<Entry>) -> Sent {
        let name = host(&format!("{}.amt.example", self.label));
        self.publisher.want(entry.map(|entry| (name, entry)).into_iter().collect());
        self.now += Duration::from_secs(3600);
        self.publisher.round(&stamp, self.now).await
    }

    async fn publish(&mut self, epoch: u64, at: &[&str]) -> Sent {
        self.round(stamp(epoch), Some(entry(epoch, at))).await
    }

    fn fault(&self) -> Option<Fault> {
        self.publisher.failure().map(|failure| failure.fault)
    }
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn name_follows_the_workload_with_each_algorithm() {
    for algorithm in ["hmac-sha256", "hmac-sha384", "hmac-sha512"] {
        let mut named = Named::prepare(free_port(), algorithm, "");
        named.start();
        let mut sender = Sender::new(&named, "fach");
        assert_eq!(
            sender.publish(6, &[MITTE, "2001:db8::10"]).await,
            ACCEPTED,
            "{:?}",
            sender.fault()
        );
        assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10", "2 AAAA 2001:db8::10"]);
        assert_eq!(sender.publish(7, &[NORD]).await, ACCEPTED);
        assert_eq!(named.addresses("fach"), ["2 A 192.0.2.20"]);
        let marker = format!(
            r#"2 TXT "federation={} generation=1 index=70 epoch=7" "{NORD}""#,
            stamp(7).federation
        );
        assert_eq!(named.records("_verbund.fach", "TXT"), [marker]);
    }
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn silent_address_does_not_hide_the_next_one() {
    let named = Named::with("");

    // A listener whose queue is full drops each further SYN, as a firewall does.
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let listener = socket.listen(0).unwrap();
    let silent = listener.local_addr().unwrap();
    let mut queued = Vec::new();
    while let Ok(stream) =
        tokio::time::timeout(Duration::from_millis(250), TcpStream::connect(silent)).await
    {
        queued.push(stream.unwrap());
    }

    let both = [silent, named.address().parse().unwrap()];
    let mut primary = Primary::connect(&both[..], &host("amt.example"), &named.key).await.unwrap();
    primary.read(&host("fach.amt.example")).await.unwrap();
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn name_of_the_key_may_contain_an_underscore() {
    let mut named = Named::prepare_with(free_port(), ("hmac-sha256", "ddns_key"), "");
    named.start();

    let mut sender = Sender::new(&named, "fach");
    assert_eq!(sender.publish(6, &[MITTE]).await, ACCEPTED, "{:?}", sender.fault());
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn second_sender_finds_nothing_to_do() {
    let named = Named::with("");
    assert_eq!(Sender::new(&named, "fach").publish(6, &[MITTE]).await, ACCEPTED);
    let mut second = Sender::new(&named, "fach");
    assert_eq!(
        second.round(Stamp { index: 65, ..stamp(6) }, Some(entry(6, &[MITTE]))).await,
        NOTHING
    );
    assert!(!second.publisher.is_due(second.now + Duration::from_secs(59)));
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn update_with_the_old_epoch_fails_with_nxrrset() {
    for (is_overtaken, code, address) in
        [(true, ResponseCode::NXRRSet, NORD), (false, ResponseCode::NoError, "192.0.2.30")]
    {
        let named = Named::with("");
        let mut fast = Sender::new(&named, "fach");
        fast.publish(6, &[MITTE]).await;
        let mut late =
            Primary::connect(&named.address(), &host("amt.example"), &named.key).await.unwrap();
        let records = late.read(&host("fach.amt.example")).await.unwrap().unwrap();
        let Plan::Send(change) = records.plan(&stamp(7), Some(&entry(7, &["192.0.2.30"]))) else {
            panic!("{records:?}")
        };
        if is_overtaken {
            fast.publish(8, &[NORD]).await;
        }
        assert_eq!(late.send(change).await, Ok(code));
        assert_eq!(named.addresses("fach"), [format!("2 A {address}")]);
    }
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn late_sender_does_not_undo_a_move_back() {
    let named = Named::with("");
    let (mut fast, mut late) = (Sender::new(&named, "fach"), Sender::new(&named, "fach"));
    fast.publish(6, &[MITTE]).await;
    assert_eq!(fast.publish(8, &[MITTE]).await, ACCEPTED);
    assert_eq!(late.publish(7, &[NORD]).await, NOTHING);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10"]);
    assert_eq!(late.publish(9, &[NORD]).await, ACCEPTED);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn next_generation_wins_with_a_lower_index() {
    let named = Named::with("");
    let mut sender = Sender::new(&named, "fach");
    sender.publish(8, &[MITTE]).await;
    assert_eq!(
        sender.round(Stamp { generation: 2, ..stamp(3) }, Some(entry(3, &[NORD]))).await,
        ACCEPTED
    );
    assert_eq!(Sender::new(&named, "fach").publish(9, &[MITTE]).await, NOTHING);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.20"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn marker_that_stays_ahead_is_reported() {
    let named = Named::with("");
    Sender::new(&named, "fach").publish(900, &[MITTE]).await;
    let mut sender = Sender::new(&named, "fach");
    assert_eq!(
        (sender.publish(7, &[NORD]).await, sender.publish(7, &[NORD]).await),
        (NOTHING, FAILED)
    );
    assert_eq!(sender.fault(), Some(Fault::Ahead(host("fach.amt.example"))));
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn addresses_stay_between_two_copies() {
    let named = Named::with("");
    let mut sender = Sender::new(&named, "fach");
    sender.publish(6, &[MITTE]).await;
    assert_eq!(sender.publish(7, &[]).await, NOTHING);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn addresses_of_an_excluded_site_do_not_stay() {
    let named = Named::with("");
    let mut sender = Sender::new(&named, "fach");
    sender.publish(6, &[MITTE]).await;

    // Without a quorum, the state is still the same.
    sender.round(stamp(6), Some(Entry { withdraws: true, ..entry(6, &[]) })).await;
    assert_eq!(named.addresses("fach"), [""; 0]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn outdated_sender_removes_only_addresses_of_an_excluded_site() {
    let named = Named::with("");
    Sender::new(&named, "fach").publish(6, &[MITTE, "192.0.2.77"]).await;

    let outdated = Entry { distrusted: addresses(&[MITTE]), ..entry(5, &["192.0.2.88"]) };
    let mut sender = Sender::new(&named, "fach");
    for _ in 0..2 {
        sender.round(stamp(5), Some(outdated.clone())).await;
        assert_eq!(named.addresses("fach"), ["2 A 192.0.2.77"]);
    }
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn removed_name_is_not_created_again_by_a_late_sender() {
    let named = Named::with("fach MX 10 mail.other.example.");
    let (mut sender, mut late) = (Sender::new(&named, "fach"), Sender::new(&named, "fach"));
    sender.publish(6, &[MITTE]).await;
    assert_eq!(sender.round(stamp(8), None).await, ACCEPTED);
    assert_eq!(late.publish(7, &[NORD]).await, NOTHING);
    assert_eq!((named.addresses("fach").len(), named.records("fach", "MX").len()), (0, 1));
    assert_eq!(late.publish(9, &[NORD]).await, ACCEPTED);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn foreign_records_are_neither_replaced_nor_removed() {
    let other = format!("federation={} generation=1 index=1 epoch=1", "1".repeat(64));
    let named = Named::with(&format!(
        "four A 203.0.113.1\nsix AAAA 2001:db8::1\nalias CNAME four\n_verbund.text TXT \"other\"\n\
         _verbund.hidden CNAME four\ntheirs A 203.0.113.1\n_verbund.theirs TXT \"{other}\" \"203.0.113.1\""
    ));
    let serial = || dig(named.port, "amt.example SOA").section("ANSWER").concat();
    let before = serial();
    for label in ["four", "six", "alias", "text", "hidden", "theirs"] {
        let mut sender = Sender::new(&named, label);
        assert_eq!(sender.publish(6, &[MITTE]).await, FAILED, "{label}");
        assert_eq!(sender.fault(), Some(Fault::Foreign(host(&format!("{label}.amt.example")))));
        assert_eq!(
            (sender.round(stamp(7), None).await, sender.fault()),
            (NOTHING, None),
            "{label}"
        );
    }
    assert_eq!(serial(), before);
    assert_eq!(Sender::new(&named, "free").publish(6, &[MITTE]).await, ACCEPTED);
    assert_ne!(serial(), before);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn added_address_survives_moves_and_removal() {
    let named = Named::with("");
    let mut sender = Sender::new(&named, "fach");
    sender.publish(6, &[MITTE]).await;
    named.edit("update add fach.amt.example 2 A 203.0.113.1");
    assert_eq!(sender.publish(7, &[NORD]).await, Sent { accepted: 1, failed: 1 });
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.20", "2 A 203.0.113.1"]);
    assert_eq!(sender.round(stamp(8), None).await, ACCEPTED);
    assert_eq!(named.addresses("fach"), ["2 A 203.0.113.1"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn adopted_addresses_are_replaced() {
    let named = Named::with("fach A 203.0.113.1\n_verbund.fach TXT \"adopt\"");
    assert_eq!(Sender::new(&named, "fach").publish(6, &[MITTE]).await, ACCEPTED);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn wildcard_does_not_block_a_name() {
    let named = Named::with("* A 203.0.113.1\n* TXT \"v=spf1 -all\"");
    assert_eq!(Sender::new(&named, "fach").publish(6, &[MITTE]).await, ACCEPTED);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn check_restores_a_deleted_address() {
    let named = Named::with("");
    let mut sender = Sender::new(&named, "fach");
    sender.publish(6, &[MITTE]).await;
    named.edit("update delete fach.amt.example A");
    assert_eq!(sender.publish(6, &[MITTE]).await, ACCEPTED);
    assert_eq!(named.addresses("fach"), ["2 A 192.0.2.10"]);
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn update_is_retried_until_the_server_runs() {
    let mut named = Named::prepare(free_port(), "hmac-sha256", "");
    let mut sender = Sender::new(&named, "fach");
    assert_eq!(sender.publish(6, &[MITTE]).await, FAILED);
    assert!(matches!(sender.fault(), Some(Fault::Connection(_))));
    assert!(
        !sender.publisher.is_due(sender.now)
            && sender.publisher.is_due(sender.now + Duration::from_secs(1))
    );
    named.start();
    assert_eq!((sender.publish(6, &[MITTE]).await, sender.fault()), (ACCEPTED, None));
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn many_names_take_several_rounds() {
    let named = Named::with("");
    let (mut publisher, now) = (Sender::new(&named, "fach").publisher, Instant::now());
    publisher.want(
        (0..40)
            .map(|number| (host(&format!("n{number}.amt.example")), entry(6, &[MITTE])))
            .collect(),
    );
    assert_eq!(
        (
            publisher.round(&stamp(6), now).await.accepted,
            publisher.round(&stamp(6), now).await.accepted
        ),
        (32, 8)
    );
    assert!(!publisher.is_due(now));
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn wrong_key_is_reported() {
    let named = Named::with("");
    for name in ["verbund", "unknown"] {
        let mut sender = Sender::new(&named, "fach");
        sender.publisher = Publisher::new(
            host("amt.example"),
            named.address(),
            key_of(&key_text("hmac-sha256", name)),
        );
        assert_eq!(
            (sender.publish(6, &[MITTE]).await, sender.fault()),
            (FAILED, Some(Fault::Key)),
            "{name}"
        );
    }
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn refusal_and_delegation_are_reported() {
    let named = Named::with("away NS ns.other.example.");
    for (label, fault) in [
        ("denied", Fault::Refused(host("denied.amt.example"), ResponseCode::Refused)),
        ("away", Fault::NotAuthoritative(host("away.amt.example"))),
    ] {
        let mut sender = Sender::new(&named, label);
        assert_eq!((sender.publish(6, &[MITTE]).await, sender.fault()), (FAILED, Some(fault)));
    }
}

async fn read_message(stream: &mut TcpStream) -> Option<Vec<u8>> {
    let mut message = vec![0; usize::from(stream.read_u16().await.ok()?)];
    stream.read_exact(&mut message).await.ok().map(|_| message)
}

async fn write_message(stream: &mut TcpStream, message: &[u8]) {
    stream
        .write_all(&[&u16::try_from(message.len()).unwrap().to_be_bytes(), message].concat())
        .await
        .unwrap();
}

type Damage = fn(&mut Vec<u8>);

/// Forwards one connection to `named`, and changes each response. Returns its own address.
async fn relay(named: &Named, change: Damage) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, mut server) =
        (listener.local_addr().unwrap(), TcpStream::connect(named.address()).await.unwrap());
    tokio::spawn(async move {
        let (mut client, _) = listener.accept().await.unwrap();
        while let Some(request) = read_message(&mut client).await {
            write_message(&mut server, &request).await;
            let mut response = read_message(&mut server).await.unwrap();
            change(&mut response);
            write_message(&mut client, &response).await;
        }
    });
    address.to_string()
}

#[tokio::test]
#[ignore = "system: make test-system"]
async fn changed_response_is_rejected() {
    let named = Named::with("");
    let cases: [(Damage, Option<Fault>); 4] = [
        // NOERROR instead of NXDOMAIN.
        (|response| response[3] &= 0xf0, Some(Fault::Unverified)),
        // No additional records, so no signature.
        (|response| response[11] = 0, Some(Fault::Unverified)),
        (|response| response.truncate(20), Some(Fault::Unverified)),
        (|_| {}, None),
    ];
    for (change, fault) in cases {
        let mut sender = Sender::new(&named, "fach");
        sender.publisher =
            Publisher::new(host("amt.example"), relay(&named, change).await, named.key.clone());
        sender.publish(6, &[MITTE]).await;
        assert_eq!(sender.fault(), fault);
    }
}
