//! Attack 22: small documents that are expensive to parse or ambiguous: YAML bombs (Kubernetes'
//! CVE-2019-11253), deep nesting, and duplicate keys.
//!
//! Expected: refused, in less than 50 ms. The real `verbund` parses the YAML with limits on its
//! memory and processor time, so a bomb would kill it. Daemons parse only JSON and binary data from
//! strangers, which is tested within this process. The parsers stop after a fixed amount of work,
//! not after a time (`daemon/operations/src/apply.rs`, `raft/model/src/document.rs`). The tests
//! print the slowest refusal.

use std::process::Stdio;
use std::time::{Duration, Instant};

use rand::RngExt as _;
use rand::rngs::StdRng;
use serde_json::json;
use verbund_attacks::world::World;
use verbund_identity::{Envelope, Genesis, InvitationToken, LoginRequest, Statement, directive};
use verbund_kit::cli::UserCli;
use verbund_kit::seeded;
use verbund_machine::{AuditRecord, Entry};
use verbund_model::{Command, Document};

const CASES: usize = 3_000;
/// Limits for `verbund` and a file of some hundred kilobytes: bytes of address space, and seconds
/// of processor time.
const BOUNDS: [&str; 3] = ["prlimit", "--as=4294967296", "--cpu=20"];

fn nested(open: &str, close: &str, depth: usize) -> String {
    format!("{}1{}", open.repeat(depth), close.repeat(depth))
}

/// Returns nine lists, each with nine references to the one before: 387 million scalars in half a
/// kilobyte.
fn laughs() -> String {
    let mut text = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..9 {
        let alias = format!("*a{}", level - 1);
        text += &format!("a{level}: &a{level} [{}]\n", vec![alias; 9].join(", "));
    }
    text
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("    {line}\n")).collect()
}

fn workload(more: &str) -> String {
    format!(
        "apiVersion: verbund.de/v1\nkind: Workload\nmetadata: {{name: kfz}}\nspec:\n  organisation: kost\n  requirements: \
         {{zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, amounts: {{cpuMillis: 10}}}}\n  \
         mode: {{parallel: {{copies: 1}}}}\n  stopBudget: 2000\n  failover: automatic\n  manifests: []\n{more}"
    )
}

#[test]
fn command_line_rejects_yaml_bombs() {
    let directory = tempfile::tempdir().unwrap();
    let cli = UserCli::at(directory.path()).unwrap();
    let bounds = BOUNDS.map(String::from);

    let render = |text: &str| {
        let file = cli.path("file.yaml");
        std::fs::write(&file, text).unwrap();
        let arguments =
            ["plan", "--render", "-f", &file.display().to_string(), "-o", "json"].map(String::from);
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        let begun = Instant::now();
        let output = cli.command_in(&bounds, &arguments).stdin(Stdio::null()).output().unwrap();
        (
            output.status.code(),
            String::from_utf8_lossy(&output.stderr).into_owned(),
            begun.elapsed(),
        )
    };

    let (code, said, _) = render(&workload(""));
    assert_eq!(code, Some(0), "positive control: {said}");

    let cases = [
        ("a bomb of anchors", laughs()),
        ("a bomb within a workload", workload(&format!("  x:\n{}", indented(&laughs())))),
        ("deep lists", nested("[", "]", 100_000)),
        ("deep objects", nested("{a: ", "}", 100_000)),
        (
            "deep blocks",
            (0..5_000).map(|depth| format!("{}a:\n", " ".repeat(depth % 900))).collect(),
        ),
        ("deep JSON", nested("{\"a\":", "}", 100_000)),
        ("an anchor within itself", "a: &a [*a]\n".to_owned()),
        ("a key twice", workload("  stopBudget: 3000\n")),
        ("a key twice, quoted", workload("  \"stopBudget\": 3000\n")),
        ("many documents", "---\na: 1\n".repeat(200_000)),
    ];
    for (what, text) in &cases {
        let (code, said, took) = render(text);
        println!(
            "{what}, {} bytes: {took:?}: {}",
            text.len(),
            said.lines().next().unwrap_or_default()
        );
        assert!(matches!(code, Some(1 | 2)), "{what}: {code:?}: {said}");
        assert!(said.len() < 20_000, "{what}: the error message has {} bytes", said.len());
    }
}

/// Returns true if the parser accepts the bytes.
type Reads = fn(&[u8]) -> bool;

/// Returns the parsers that a daemon uses for input from others, by name.
fn readers() -> [(&'static str, Reads); 9] {
    [
        ("statement", |bytes| Statement::from_payload(bytes).is_ok()),
        ("envelope", |bytes| Envelope::from_bytes(bytes).is_ok()),
        ("envelope as JSON", |bytes| serde_json::from_slice::<Envelope>(bytes).is_ok()),
        ("login", |bytes| serde_json::from_slice::<LoginRequest>(bytes).is_ok()),
        ("genesis", |bytes| Genesis::from_bytes(bytes).is_ok()),
        ("directive", |bytes| directive::from_file(bytes).is_ok()),
        ("document", |bytes| serde_json::from_slice::<Document>(bytes).is_ok()),
        ("invitation", |bytes| InvitationToken::from_text(&String::from_utf8_lossy(bytes)).is_ok()),
        ("record", |bytes| AuditRecord::from_bytes(bytes).is_ok()),
    ]
}

#[test]
fn every_parser_rejects_expensive_json() {
    let mut slowest = (Duration::ZERO, "");
    for (name, reads) in readers() {
        for text in [
            nested("[", "]", 100_000),
            nested("{\"a\":", "}", 100_000),
            nested("{\"command\":{\"applyCatalogueEntry\":{\"document\":", "}}}", 20_000),
            format!("[{}1]", "[],".repeat(300_000)),
            "\"".repeat(1 << 20),
        ] {
            let since = Instant::now();
            assert!(!reads(text.as_bytes()), "{name} accepted {:.40}", text);
            slowest = slowest.max((since.elapsed(), name));
        }
    }
    println!("slowest refusal: {}, {:?} (goal: 50 ms)", slowest.1, slowest.0);
}

#[test]
fn document_rejects_duplicate_keys() {
    let document = |text: &str| serde_json::from_str::<Document>(text);
    assert!(document(r#"{"a":{"b":1},"c":1}"#).is_ok(), "positive control");
    for twice in [r#"{"a":1,"a":1}"#, r#"{"a":{"b":1,"b":2}}"#, r#"{"a":[{"b":1,"\u0062":2}]}"#] {
        assert!(document(twice).is_err(), "{twice}");
    }
}

#[test]
fn document_depth_is_limited() {
    let document = |text: &str| serde_json::from_str::<Document>(text);
    assert!(
        document(&nested("{\"a\":", "}", 31)).is_ok()
            && document(&nested("{\"a\":", "}", 33)).is_err()
    );
}

fn mutated(rng: &mut StdRng, good: &[u8]) -> Vec<u8> {
    let mut bytes = good.to_vec();

    for _ in 0..rng.random_range(1..8) {
        if bytes.is_empty() {
            break;
        }
        let at = rng.random_range(0..bytes.len());
        match rng.random_range(0..6) {
            0 => bytes[at] ^= 1 << rng.random_range(0..8),
            1 => bytes[at] = *b"{}[]\",:0e\\u-".get(rng.random_range(0..12)).unwrap(),
            2 => bytes.truncate(at),
            3 => drop(bytes.remove(at)),
            4 => bytes.insert(at, rng.random()),
            _ => {
                // Repeat a part, to get duplicate fields and growing lists.
                let end = rng.random_range(at..bytes.len().min(at + 60));
                let part = bytes[at..end].to_vec();
                bytes.splice(at..at, part);
            }
        }
    }

    bytes
}

#[test]
fn mutated_input_panics_no_parser() {
    let mut rng =
        seeded("attacks", "a22_yaml_bomb_deep_json_duplicates::mutated_input_panics_no_parser");
    let mut world = World::new().unwrap();
    let command = Command::ApplyCatalogueEntry {
        name: "entry".parse().unwrap(),
        organisation: "kost".parse().unwrap(),
        schema_version: 1,
        document: Document::from_value(&json!({ "a": [1, { "b": "c" }], "d": null })).unwrap(),
    };
    let envelope = world.administrator_says(command).unwrap();
    let record = world.apply_bytes(&envelope.to_bytes()).record.to_bytes();
    let entry = Entry { stamp: 1, envelope: envelope.to_bytes() }.to_bytes();

    let seeds: [Vec<u8>; 5] = [
        envelope.payload.clone(),
        envelope.to_bytes(),
        serde_json::to_vec(&envelope).unwrap(),
        world.state.genesis().to_vec(),
        record,
    ];

    for case in 0..CASES {
        let bytes = mutated(&mut rng, &seeds[case % seeds.len()]);
        for (_, reads) in readers() {
            // The result does not matter. A panic fails the test.
            reads(&bytes);
        }
        if let Ok(statement) = Statement::from_payload(&bytes) {
            assert_eq!(
                Statement::from_payload(&statement.to_payload()).unwrap(),
                statement,
                "case {case}"
            );
        }

        // Entries by a leader must not cause a panic either, whatever they contain.
        let whole = world.state.clone();
        world.apply_bytes(&bytes);
        world.apply_bytes(&mutated(&mut rng, &entry));
        world.state = whole;
    }
}
