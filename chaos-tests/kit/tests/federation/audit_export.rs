//! After a load, every member has the same state hash at the same index, and `audit verify` accepts
//! their exports. It rejects a manipulated export, and names the first bad record. The test changes
//! bytes, drops a record and rehashes the rest, cuts the tail, and lets one site rewrite the whole
//! chain.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rand::RngExt as _;
use rand::rngs::StdRng;
use verbund_identity::{Head, SignedHead};
use verbund_keys::Signer as _;
use verbund_kit::audit::{Applied, END, HEAD, Parts, RECORD, frames, record, record_frames};
use verbund_kit::checker::{check_members, equal_heads};
use verbund_kit::cli::Said;
use verbund_kit::peer::site_keys;
use verbund_kit::traffic::{Load, Traffic};
use verbund_kit::{Author, Federation, Settings, seeded, until_async};
use verbund_model::{Hash, NodeId};

/// Entries between two checkpoints: few enough for several checkpoints.
const CHECKPOINT: u64 = 256;
/// Number of acknowledged writes.
const WRITES: usize = 1000;
/// Number of bytes that are changed, one after the other.
const FLIPS: usize = 24;
/// How long a checkpoint may take.
const BOUND: Duration = Duration::from_secs(60);
/// Exit code of `audit verify` for a bad export.
const BAD: i32 = 3;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn verify_names_the_first_bad_record() {
    let mut rng = seeded("federation", "audit_export::verify_names_the_first_bad_record");
    let extra = format!("checkpoint: {{entries: {CHECKPOINT}, quietSeconds: 1}}");
    let federation = Federation::of(3, Settings { extra, ..Settings::default() }).await.unwrap();
    let author = federation.new_provider("load").unwrap();
    let traffic = Traffic::start(&federation, &author, Load::default()).await.unwrap();
    let enough = || async {
        ensure!(traffic.acknowledged() >= WRITES, "{} of {WRITES}", traffic.acknowledged());
        Ok(())
    };
    until_async("acknowledged writes", BOUND, enough).await.unwrap();
    let history = traffic.stop().await.unwrap();
    check_members(&federation, &author, &history).await.unwrap();
    let last = history.last_version();
    println!("equal on all members: {:?}", equal_heads(&federation, &author, last).await.unwrap());

    let mut exports = Vec::new();
    for site in ["s1", "s2", "s3"] {
        exports.push(export(&federation, site, last).await.unwrap());
    }
    same_records(&exports).unwrap();
    continued(&federation, &author, &exports[0]).await.unwrap();
    let cli = Auditor { federation: &federation, file: federation.cli.path("export") };
    let whole = &exports[0];
    cli.accepts(whole, &["--at-least", &last.to_string()]);
    flipped(&cli, whole, &mut rng);
    cut(&cli, whole, &mut rng);

    // A forgery is one record shorter than the export, so it ends at the last checkpoint. It
    // would not differ from the export if it dropped a later record.
    let checkpoint = last_checkpoint(whole).unwrap();
    for index in [rng.random_range(CHECKPOINT / 2..checkpoint), checkpoint] {
        dropped(&cli, whole, index);
        rewritten(&cli, whole, index);
    }
}

/// Runs `audit verify` on exports.
struct Auditor<'a> {
    federation: &'a Federation,
    file: PathBuf,
}

impl Auditor<'_> {
    fn verify(&self, export: &[u8], more: &[&str]) -> Said {
        std::fs::write(&self.file, export).unwrap();
        let (file, federation) = (self.file.display().to_string(), self.federation.id.to_string());
        self.federation
            .cli
            .say(&[&["audit", "verify", &file, "--federation", &federation], more].concat())
            .unwrap()
    }

    fn accepts(&self, export: &[u8], more: &[&str]) {
        let said = self.verify(export, more);
        assert_eq!(said.code, 0, "{said:?}");
    }

    /// Checks that a bad export is rejected, and returns the message.
    fn refuses(&self, export: &[u8], more: &[&str], what: &str) -> String {
        let said = self.verify(export, more);
        assert_eq!(said.code, BAD, "{what}: {said:?}");
        said.err
    }

    /// Checks that a bad export is rejected with `index` as its first bad record.
    fn names(&self, export: &[u8], index: u64, what: &str) {
        let said = self.refuses(export, &[], what);
        assert!(
            said.contains(&format!("First invalid entry: {index}.")),
            "{what}: wanted record {index}: {said}"
        );
    }
}

async fn export(federation: &Federation, site: &str, last: u64) -> Result<Vec<u8>> {
    let mut number = 0;
    let mut look = || {
        number += 1;
        let out = federation.cli.path(&format!("{site}.{number}.export"));
        let name = out.display().to_string();
        let said = federation.cli.run(&["--context", site, "audit", "export", "--out", &name]);
        let look = said.and_then(|_| Ok(std::fs::read(out)?)).and_then(|bytes| {
            let reached = Applied::of(&bytes)?.last;
            ensure!(reached >= last, "the export reaches {reached}, not {last}");

            // A node can export entries before it has stored their checkpoints.
            let checkpoint = last_checkpoint(&bytes)?;
            ensure!(checkpoint >= 2 * CHECKPOINT, "the last checkpoint is at {checkpoint}");
            Ok(bytes)
        });
        std::future::ready(look)
    };
    Ok(until_async(&format!("an export of {site} that reaches {last}"), BOUND, &mut look).await?.0)
}

/// If a client names the index of its last record, it gets exactly the following records, and heads
/// at the end, even if no records follow.
async fn continued(federation: &Federation, author: &Author, whole: &[u8]) -> Result<()> {
    let (mut connection, records) = (federation.connect(0, author).await?, record_frames(whole)?);
    for at in [records.len() / 2, records.len() - 1] {
        let known = &records[at];
        let chain = Hash(whole[known.range.clone()][5..37].try_into()?);
        let index = record(whole, known)?.at.index;
        let more = connection.get(&format!("/v1/audit/export?after={index}&chain={chain}")).await?;
        ensure!(
            more.status.is_success(),
            "{}: {}",
            more.status,
            String::from_utf8_lossy(&more.body)
        );
        let told: Vec<&[u8]> =
            record_frames(&more.body)?.into_iter().map(|frame| &more.body[frame.range]).collect();
        let rest: Vec<&[u8]> =
            records[at + 1..].iter().map(|frame| &whole[frame.range.clone()]).collect();
        ensure!(
            told.starts_with(&rest),
            "{} records after {index}, not {}",
            told.len(),
            rest.len()
        );
        ensure!(
            frames(&more.body)?.iter().any(|frame| frame.kind == HEAD),
            "the answer contains no signed head"
        );
    }
    Ok(())
}

/// Checks that all members have the same records, byte for byte.
fn same_records(exports: &[Vec<u8>]) -> Result<()> {
    let records = |export: &Vec<u8>| -> Result<Vec<Vec<u8>>> {
        Ok(record_frames(export)?.into_iter().map(|frame| export[frame.range].to_vec()).collect())
    };
    let all = exports.iter().map(records).collect::<Result<Vec<_>>>()?;
    let shortest = all.iter().map(Vec::len).min().context("no exports")?;
    ensure!(shortest > WRITES, "only {shortest} records");
    ensure!(
        all.iter().all(|records| records[..shortest] == all[0][..shortest]),
        "the members' records differ"
    );
    Ok(())
}

/// Changes one byte anywhere in a record, in the genesis document, in a head, and in the last
/// frame.
fn flipped(cli: &Auditor<'_>, whole: &[u8], rng: &mut StdRng) {
    let frames = record_frames(whole).unwrap();
    let random: Vec<usize> = (0..FLIPS).map(|_| rng.random_range(0..frames.len())).collect();

    // The first record is a special case, because no record precedes it.
    for frame in [0; 4].into_iter().chain(random).map(|position| &frames[position]) {
        let index = record(whole, frame).unwrap().at.index;
        // The first byte marks the frame as a record. Changing it is another case.
        let at = rng.random_range(frame.range.start + 1..frame.range.end);
        let mut changed = whole.to_vec();
        changed[at] ^= rng.random_range(1..=255u8);
        cli.names(&changed, index, &format!("byte {at} of record {index} at {:?}", frame.range));
        // Also with a matching last frame, so that the file as a whole looks correct.
        if let Ok(parts) = Parts::of(&changed) {
            cli.names(
                &parts.assemble(),
                index,
                &format!("byte {at} of record {index}, with a matching last frame"),
            );
        }
    }
    for frame in
        verbund_kit::audit::frames(whole).unwrap().iter().filter(|frame| frame.kind != RECORD)
    {
        if frame.kind == HEAD && rng.random_bool(0.8) {
            continue;
        }
        let at = rng.random_range(frame.range.clone());
        let mut changed = whole.to_vec();
        changed[at] ^= 1 << rng.random_range(0..8u8);
        cli.refuses(
            &changed,
            &[],
            &format!("byte {at} of the frame {:?} of kind {}", frame.range, char::from(frame.kind)),
        );
    }
}

/// Drops a record: first only the record itself, then with all later ones applied, numbered and
/// hashed again.
fn dropped(cli: &Auditor<'_>, whole: &[u8], index: u64) {
    let parts = Parts::of(whole).unwrap();
    let records = parts.records().unwrap();
    let heads = parts.heads().unwrap();

    // The record before a head is a special case, because no record takes its place.
    let before_head = heads.iter().map(|signed| signed.head.index).find(|head| *head >= index);
    for dropped in [index, before_head.expect("a checkpoint must follow")] {
        let mut indexes = records.iter().map(|record| record.at.index);
        let mut gap = parts.clone();
        gap.0.retain(|part| part.kind != RECORD || indexes.next() != Some(dropped));
        cli.names(&gap.assemble(), dropped, "a record dropped");
    }

    let of_index = |head: &Head| {
        Ok(heads.iter().filter(|signed| signed.head.index == head.index).cloned().collect())
    };
    let forged = parts.without(index, of_index).unwrap();
    assert!(
        forged.records().unwrap().iter().any(|record| record.at.index == index),
        "the forgery must contain records after the dropped one"
    );
    let said = cli.refuses(&forged.assemble(), &[], "a record dropped and the rest rehashed");
    let (from, to) = range(&said, "an entry between ");
    assert!((from..=to).contains(&index), "record {index} was dropped: {said}");
    assert!(said.contains(&format!("First invalid entry: {from}.")), "{said}");
    assert!(to - from < 2 * CHECKPOINT, "the range is wider than two checkpoints: {said}");
}

/// Cuts the tail: within a frame, after a record, and exactly at a checkpoint.
fn cut(cli: &Auditor<'_>, whole: &[u8], rng: &mut StdRng) {
    let frames = record_frames(whole).unwrap();
    let frame = &frames[rng.random_range(frames.len() / 2..frames.len())];
    let index = record(whole, frame).unwrap().at.index;
    let at = rng.random_range(frame.range.start + 1..frame.range.end);
    cli.names(&whole[..at], index, "cut within a record");

    let parts = Parts::of(whole).unwrap();
    let groups: Vec<usize> = (1..parts.0.len())
        .filter(|at| parts.0[*at].kind != HEAD && parts.0[at - 1].kind == HEAD)
        .collect();
    let (first, rest) = (groups[0], &groups[1..]);
    assert!(!rest.is_empty(), "the export must have several checkpoints");
    let last_of = |parts: &Parts| parts.records().unwrap().last().unwrap().at.index;
    let at_checkpoint = Parts(parts.0[..first].to_vec());
    let checkpoint = last_of(&at_checkpoint);
    // Not as far as the next checkpoint, which may follow soon after a quiet moment.
    let next = (first..parts.0.len())
        .find(|at| parts.0[*at].kind == HEAD)
        .expect("the export must have several checkpoints");
    let behind = Parts(parts.0[..rng.random_range(first + 1..=next)].to_vec());
    cli.names(&behind.assemble(), checkpoint + 1, "cut after a record");

    // An older export is valid. `--at-least` demands a newer one.
    cli.accepts(&at_checkpoint.assemble(), &[]);
    let more = (checkpoint + 1).to_string();
    let said =
        cli.refuses(&at_checkpoint.assemble(), &["--at-least", &more], "cut at a checkpoint");
    assert!(said.contains(&checkpoint.to_string()) && said.contains(&more), "{said}");
    assert_eq!(parts.0.last().map(|part| part.kind), Some(END));
}

/// One site rewrites the whole chain without the record at `index`, and signs all its heads.
fn rewritten(cli: &Auditor<'_>, whole: &[u8], index: u64) {
    let parts = Parts::of(whole).unwrap();
    let signer = site_keys(&cli.federation.sites[0]).unwrap().node_key();
    let node = NodeId::mint(0, 1);
    let heads: Vec<u64> = parts.heads().unwrap().iter().map(|signed| signed.head.index).collect();
    let sign = |head: &Head| {
        let message = SignedHead::message(&cli.federation.id, 0, head, node);
        let signature = signer.sign(&message)?;
        let signed = SignedHead {
            federation: cli.federation.id,
            generation: 0,
            head: *head,
            node,
            signature,
        };
        Ok(if heads.contains(&head.index) { vec![signed] } else { Vec::new() })
    };
    let forged = parts.without(index, sign).unwrap();
    let said = cli.refuses(&forged.assemble(), &[], "rewritten by one site");
    let (from, to) = range(&said, "the entries ");
    assert!((from..=to).contains(&index), "record {index} was dropped: {said}");
    assert!(said.contains("First invalid entry: "), "{said}");
}

/// Returns the index of the last checkpoint before the end of the export.
fn last_checkpoint(export: &[u8]) -> Result<u64> {
    let heads = Parts::of(export)?.heads()?;
    let mut indexes = heads.iter().rev().map(|signed| signed.head.index);

    let end = indexes.next().context("the export has no signed head")?;
    indexes.find(|index| *index < end).context("the export has no checkpoint")
}

/// Returns the two numbers after `lead`, as in "12 to 34" or "12 and 34".
fn range(said: &str, lead: &str) -> (u64, u64) {
    let rest = said.split_once(lead).unwrap_or_else(|| panic!("no {lead:?} in {said}")).1;
    let mut numbers = rest
        .split(|c: char| !c.is_ascii_digit())
        .filter(|text| !text.is_empty())
        .map(|n| n.parse().unwrap());
    (numbers.next().unwrap(), numbers.next().unwrap())
}
