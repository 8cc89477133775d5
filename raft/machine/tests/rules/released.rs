//! Replays stored logs of released formats. Each entry must lead to the same head as it did then.
//!
//! The logs are bytes, so they stay valid when tests and generators change. They come from two
//! sources: the audit export of each release, and the entries that the other tests of this crate
//! applied in each format. `tests/golden/record` stores the latter.

use std::io::Read as _;
use std::path::Path;

use flate2::read::GzDecoder;
use verbund_identity::{Envelope, PureVerifier, SignedHead, Statement};
use verbund_machine::{AuditRecord, Entry, MIN_FORMAT, RecordedEntry, State};

use crate::runs::{Counts, FIRST_RECORDED_FORMAT};
use crate::support::recording::{Step, apply, digest, toggle_signature, verifier};

fn statement(entry: &RecordedEntry) -> Option<Statement> {
    let RecordedEntry::Command(bytes) = entry else { return None };
    let envelope = Envelope::from_bytes(&Entry::from_bytes(bytes).ok()?.envelope).ok()?;
    Statement::from_payload(&envelope.payload).ok()
}

fn unpack(file: &str) -> Vec<u8> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    let packed = std::fs::read(path).unwrap_or_else(|error| panic!("cannot read {file}: {error}"));
    let mut bytes = Vec::new();
    GzDecoder::new(packed.as_slice()).read_to_end(&mut bytes).unwrap();
    bytes
}

/// With `VERBUND_COUNT=1` and `--nocapture`, prints how often each command was accepted, and each
/// refusal was given.
fn replay_recording(format: u32) {
    let bytes = unpack(&format!("tests/golden/recorded-{format}.gz"));
    let (mut rest, verifier) = (bytes.as_slice(), verifier());
    let (mut states, mut counts) = (Vec::new(), Counts::default());
    let is_counted = std::env::var_os("VERBUND_COUNT").is_some();

    while let Some(step) = Step::take(&mut rest) {
        if step.back == 0 {
            states.push(State::from_genesis(step.bytes).unwrap());
            continue;
        }
        let mut state = states[states.len() - step.back].clone();
        let AuditRecord { at, entry, .. } = AuditRecord::from_bytes(step.bytes).unwrap();
        let (entry, before) = (toggle_signature(&state, &entry), state.format());

        let outcome = apply(&mut state, at, &entry, &verifier).outcome;
        let command = || statement(&entry).map(|statement| statement.command);
        assert!(
            digest(&state) == step.digest,
            "format {before} is released, but entry {at} of {} now leads to another answer or \
             state\n{outcome:?}\n{:.2000}",
            step.test,
            format!("{:?}", command())
        );
        if let Some(outcome) = outcome.filter(|_| is_counted && before == format) {
            command().inspect(|command| counts.add_outcome(command, &outcome));
        }
        states.push(state);
    }

    counts.print(format);
    let in_format = states.iter().filter(|state| state.format() == format).count();
    assert!(in_format >= 2_000, "format {format} has only {in_format} recorded entries");
}

#[test]
fn recorded_entries_keep_their_answers() {
    std::thread::scope(|scope| {
        for format in FIRST_RECORDED_FORMAT..=MIN_FORMAT {
            scope.spawn(move || replay_recording(format));
        }
    });
}

/// Returns the last state. `verbund-audit` describes the frames of an export.
fn replay_export(release: &str) -> State {
    let export = unpack(&format!("../../chaos-tests/released/{release}/audit.export.gz"));
    let mut rest = export.strip_prefix(b"VERBUNDAUDIT1\n").unwrap();
    let mut frames = std::iter::from_fn(|| {
        let ([kind, length @ ..], tail) = rest.split_first_chunk::<5>()?;
        let payload;
        (payload, rest) = tail.split_at(u32::from_be_bytes(*length) as usize);
        Some((*kind, payload))
    });

    let mut state = State::from_genesis(frames.next().unwrap().1).unwrap();
    let mut last_signed = None;
    for (kind, payload) in frames {
        if kind == b'R' {
            let record = AuditRecord::from_bytes(&payload[32..]).unwrap();
            let applied = apply(&mut state, record.at, &record.entry, &PureVerifier);
            assert_eq!(applied.record.outcome, record.outcome, "{release}, entry {}", record.at);
        } else if kind == b'H' {
            let signed: SignedHead = serde_json::from_slice(payload).unwrap();
            assert_eq!(state.head(), signed.head, "{release}");
            last_signed = Some(signed.head);
        }
    }
    assert_eq!(last_signed, Some(state.head()), "{release}");
    state
}

#[test]
fn exports_of_all_releases_lead_to_their_signed_heads() {
    let lines = include_str!("../../../../.ci/releases").lines();
    let mut last_format = 0;
    for line in lines.filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.split(' ').collect();
        last_format = words[3].parse().unwrap();
        assert_eq!(replay_export(words[0]).format(), last_format, "{line}");
    }
    assert_eq!(MIN_FORMAT, last_format, "MIN_FORMAT decides which formats have golden runs");
}
