//! What `dig` gets from the name server.

use std::sync::atomic::Ordering;

use verbund_names::server::Limits;

use crate::zones::{Server, Zones};

const SOA: &str =
    "dvc.example. 1 IN SOA nord.ns.dvc.example. hostmaster.dvc.example. 812 86400 7200 3600000 1";

fn assert_negative(server: &Server, question: &str, status: &str) {
    let answer = server.dig(question);
    assert_eq!((answer.status(), answer.flags()), (status, "qr aa"), "{question}");
    assert_eq!(
        (answer.section("ANSWER"), answer.section("AUTHORITY")),
        (vec![], vec![SOA]),
        "{question}"
    );
}

#[test]
#[ignore = "system: make test-system"]
fn name_has_its_addresses_and_ttl_over_udp_and_tcp() {
    let server = Server::example();
    for transport in ["+notcp", "+tcp"] {
        let answer = server.dig(&format!("{transport} fach.dvc.example A"));
        assert_eq!((answer.status(), answer.flags()), ("NOERROR", "qr aa"));
        assert_eq!(answer.section("ANSWER"), ["fach.dvc.example. 2 IN A 192.0.2.10"]);
        let answer = server.dig(&format!("{transport} fach.dvc.example AAAA"));
        assert_eq!(answer.section("ANSWER"), ["fach.dvc.example. 2 IN AAAA 2001:db8::10"]);
    }
    assert_eq!(
        server.dig("portal.land.dvc.example A").section("ANSWER"),
        [
            "portal.land.dvc.example. 30 IN A 192.0.2.10",
            "portal.land.dvc.example. 30 IN A 192.0.2.20"
        ]
    );
}

#[test]
#[ignore = "system: make test-system"]
fn case_of_the_question_is_preserved() {
    let answer = Server::example().dig("FaCh.dVc.ExAmPlE A");
    assert_eq!(answer.section("QUESTION"), [";FaCh.dVc.ExAmPlE. IN A"]);
    assert_eq!(answer.section("ANSWER"), ["FaCh.dVc.ExAmPlE. 2 IN A 192.0.2.10"]);
}

#[test]
#[ignore = "system: make test-system"]
fn acme_challenge_leads_to_its_alias() {
    let server = Server::example();
    for kind in ["TXT", "CNAME"] {
        let answer = server.dig(&format!("_ACME-challenge.new.dvc.example {kind}"));
        assert_eq!((answer.status(), answer.flags()), ("NOERROR", "qr aa"));
        assert_eq!(
            answer.section("ANSWER"),
            ["_ACME-challenge.new.dvc.example. 300 IN CNAME _new.acme.example."]
        );
    }

    // NXDOMAIN for the name would also deny its challenge.
    assert_negative(&server, "new.dvc.example A", "NOERROR");
    for other in ["_dmarc.new", "_acme-challenge._x.new", "_acme-challenge.fach"] {
        assert_negative(&server, &format!("{other}.dvc.example TXT"), "NXDOMAIN");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn apex_has_soa_and_servers_with_glue() {
    let server = Server::example();
    assert_eq!(server.dig("dvc.example SOA").section("ANSWER"), [SOA]);
    let answer = server.dig("dvc.example NS");
    assert_eq!(
        answer.section("ANSWER"),
        ["dvc.example. 300 IN NS nord.ns.dvc.example.", "dvc.example. 300 IN NS ns.sued.example."]
    );
    assert_eq!(answer.section("ADDITIONAL"), ["nord.ns.dvc.example. 300 IN A 192.0.2.53"]);
}

#[test]
#[ignore = "system: make test-system"]
fn workload_cannot_take_the_name_of_a_server() {
    let answer = Server::example().dig("nord.ns.dvc.example A");
    assert_eq!(answer.section("ANSWER"), ["nord.ns.dvc.example. 300 IN A 192.0.2.53"]);
}

#[test]
#[ignore = "system: make test-system"]
fn existing_name_without_the_type_gets_nodata() {
    let server = Server::example();
    let below = ["land.dvc.example A", "ns.dvc.example A", "dvc.example A"];
    for question in ["fach.dvc.example MX", "fach.dvc.example NS", "portal.land.dvc.example AAAA"]
        .iter()
        .chain(&below)
    {
        assert_negative(&server, question, "NOERROR");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn workload_between_two_copies_is_absent_for_one_second() {
    assert_negative(&Server::example(), "moving.dvc.example A", "NOERROR");
}

#[test]
#[ignore = "system: make test-system"]
fn unknown_name_gets_nxdomain() {
    let server = Server::example();
    for name in ["other", "www.fach", "_dmarc.fach", "*", "a.b-.fach", "portal\\.land", "\\255"] {
        assert_negative(&server, &format!("{name}.dvc.example A"), "NXDOMAIN");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn other_zones_and_classes_are_refused() {
    let server = Server::example();
    let questions = [
        "other.example A",
        "example NS",
        ". NS",
        "mydvc.example A",
        "fach.amt.example A",
        "dvc.example CH TXT",
    ];
    for question in questions {
        let answer = server.dig(&format!("+recurse {question}"));
        assert_eq!((answer.status(), answer.flags()), ("REFUSED", "qr rd"), "{question}");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn transfers_are_refused() {
    let server = Server::example();
    for question in ["dvc.example AXFR", "dvc.example IXFR=1"] {
        assert_eq!(server.dig(&format!("+comments {question}")).status(), "REFUSED", "{question}");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn any_gets_one_small_record() {
    let answer = Server::example().dig("+notcp huge.dvc.example ANY");
    assert_eq!(answer.section("ANSWER"), [r#"huge.dvc.example. 1 IN HINFO "RFC8482" """#]);
}

#[test]
#[ignore = "system: make test-system"]
fn other_opcodes_are_not_implemented() {
    let server = Server::example();
    for opcode in ["update", "notify", "status", "15"] {
        assert_eq!(
            server.dig(&format!("+opcode={opcode} dvc.example SOA")).status(),
            "NOTIMP",
            "{opcode}"
        );
    }
}

#[test]
#[ignore = "system: make test-system"]
fn request_without_a_question_gets_formerr() {
    assert_eq!(Server::example().dig("+header-only dvc.example").status(), "FORMERR");
}

#[test]
#[ignore = "system: make test-system"]
fn edns_is_answered_only_if_asked() {
    let server = Server::example();
    let answer = server.dig("+dnssec +ednsopt=100 +ednsflags=0x40 fach.dvc.example");
    assert!(
        answer.0.contains("; EDNS: version: 0, flags: do; udp: 1232\n;; QUESTION"),
        "{}",
        answer.0
    );
    assert!(!server.dig("+noedns fach.dvc.example").0.contains("EDNS"));
}

#[test]
#[ignore = "system: make test-system"]
fn unknown_edns_version_gets_badvers() {
    let answer = Server::example().dig("+edns=1 +noednsnegotiation fach.dvc.example");
    assert_eq!((answer.status(), answer.section("ANSWER").len()), ("BADVERS", 0));
}

#[test]
#[ignore = "system: make test-system"]
fn large_answer_is_truncated_and_complete_over_tcp() {
    let server = Server::example();
    for (question, flags, records) in [
        ("+ignore +noedns large.dvc.example", "qr aa tc", 0),
        ("+ignore +bufsize=600 large.dvc.example", "qr aa tc", 0),
        ("+ignore +bufsize=1232 large.dvc.example", "qr aa", 30),
        ("+ignore +bufsize=4096 huge.dvc.example", "qr aa tc", 0),
        ("+noignore huge.dvc.example", "qr aa", 60),
    ] {
        let answer = server.dig(&format!("{question} AAAA"));
        assert_eq!(
            (answer.flags(), answer.section("ANSWER").len()),
            (flags, records),
            "{question}"
        );
    }
}

#[test]
#[ignore = "system: make test-system"]
fn old_directory_answers_only_for_parallel_workloads() {
    let mut zones = Zones::example();
    zones.is_current = false;
    let (old, current) = (Server::start(zones, Limits::default()), Server::example());
    for question in ["fach.dvc.example A", "fach.dvc.example MX", "new.dvc.example A"] {
        let answer = old.dig(question);
        assert_eq!((answer.status(), answer.flags()), ("SERVFAIL", "qr"), "{question}");
        assert_ne!(current.dig(question).status(), "SERVFAIL", "{question}");
    }
    assert_eq!(old.dig("portal.land.dvc.example A").section("ANSWER").len(), 2);
    assert_eq!(old.counters.failures.load(Ordering::Relaxed), 3);
}
