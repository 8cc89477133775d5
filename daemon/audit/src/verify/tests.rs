//! Verifies exports of a real federation with three sites, and forgeries of them.

use verbund_identity::{BackupManifest, SignedHead, SignedManifest, backup};
use verbund_keys::Signer as _;
use verbund_model::Hash;
use verbund_model::resource::Der;

use super::*;
use crate::format::{ExportWriter, MAGIC};
use crate::world::{Memory, World};

fn check(export: &[u8], options: Options) -> Result<Report, Bad> {
    verify(export, &options, &Memory)
}

fn any() -> Options {
    Options::default()
}

/// Returns the frames of an export: kind, start, end, and the index of the last record up to and
/// including the frame.
fn frames(export: &[u8]) -> Vec<(u8, usize, usize, u64)> {
    let (mut at, mut index, mut all) = (MAGIC.len(), 0, Vec::new());
    while at < export.len() {
        let length = u32::from_be_bytes(export[at + 1..at + 5].try_into().unwrap()) as usize;
        index += u64::from(export[at] == RECORD);
        all.push((export[at], at, at + 5 + length, index));
        at += 5 + length;
    }
    all
}

/// Joins frames to an export with a valid last frame.
fn resealed(frames: &[&[u8]]) -> Vec<u8> {
    let mut export = MAGIC.to_vec();
    frames.iter().for_each(|frame| export.extend_from_slice(frame));
    let digest = verbund_identity::sha256(&export);
    export.push(END);
    export.extend_from_slice(&32_u32.to_be_bytes());
    export.extend_from_slice(&digest.0);
    export
}

#[test]
fn valid_export_is_accepted() {
    let world = World::shared();
    let export = world.export();
    let report = check(
        &export,
        Options { federation: Some(world.federation), at_least: Some(world.last()) },
    )
    .unwrap();
    assert_eq!((report.federation, report.head), (world.federation, world.state.head()));
    assert_eq!(report.records, world.last());
    assert_eq!(report.anchored, Anchored::Genesis);
    assert_eq!((report.signed_by.len(), report.sites), (3, 3));
    assert!(report.dissent.is_empty());
    assert!(world.last() > 20, "the log is too short for these tests");
}

#[test]
fn wrong_federation_and_missing_end_are_reported() {
    let world = World::shared();
    let export = world.export();
    let other = Options { federation: Some(FederationId::default()), at_least: None };
    assert!(matches!(check(&export, other), Err(Bad::Federation { .. })));
    let later = Options { federation: None, at_least: Some(world.last() + 1) };
    assert_eq!(
        check(&export, later),
        Err(Bad::TooShort { ends: world.last(), wanted: world.last() + 1 })
    );
}

#[test]
fn other_files_are_not_exports() {
    assert_eq!(check(b"VERBUNDAUDIT2\n", any()), Err(Bad::NoExport));
    assert_eq!(check(b"", any()), Err(Bad::NoExport));
}

/// Returns an export of the first eight records, signed by two of two sites. It is small enough to
/// change each of its bytes.
fn small(world: &World) -> Vec<u8> {
    let export = world.export();
    let kept: Vec<(usize, usize)> = frames(&export)
        .iter()
        .filter(|f| f.0 != END && f.3 <= 8)
        .map(|(_, begin, end, _)| (*begin, *end))
        .collect();
    let kept: Vec<&[u8]> = kept.iter().map(|(begin, end)| &export[*begin..*end]).collect();
    resealed(&kept)
}

/// Returns true if an error points at the changed frame. `index` is that of the last record up to
/// the frame.
fn points_at(bad: &Bad, kind: u8, index: u64) -> bool {
    match kind {
        GENESIS => {
            matches!(bad, Bad::Genesis { .. } | Bad::Federation { .. })
                || matches!(
                    bad,
                    Bad::End { after: None }
                        | Bad::Frame { after: None, .. }
                        | Bad::FrameSize { after: None, .. }
                        | Bad::Cut { after: None }
                )
        }
        // The first record may have index 0 or 1. If its index is unknown, the error must not call
        // entry 0 valid.
        RECORD if index == 1 => {
            matches!(
                bad,
                Bad::End { after: None }
                    | Bad::Head { index: 0, .. }
                    | Bad::Record { index: 1, .. }
            ) || bad.first_record() == Some(0)
        }
        RECORD => {
            bad.first_record() == Some(index)
                || *bad == Bad::End { after: Some(index - 1) }
                || matches!(bad, Bad::Head { index: i, .. } if *i == index - 1)
        }
        HEAD => {
            matches!(bad, Bad::Head { index: i, .. } if *i == index)
                || bad.first_record() == Some(index + 1)
                || *bad == Bad::End { after: Some(index) }
        }
        END => {
            matches!(bad, Bad::End { .. } | Bad::Trailing)
                || bad.first_record() == Some(index + 1)
                || matches!(bad, Bad::Head { index: i, .. } if *i == index)
        }
        _ => false,
    }
}

#[test]
#[ignore = "models: make test-models"]
fn every_changed_byte_is_located() {
    let world = World::shared();
    let export = small(world);
    let federation = Options { federation: Some(world.federation), at_least: None };
    let report = check(&export, federation).unwrap();
    assert_eq!(
        (report.head.index, report.signed_by.len(), report.sites),
        (8, 2, 2),
        "control: the unchanged export is valid"
    );

    let mut changed = export.clone();
    let mut flip = |at: usize, bits: u8| {
        changed[at] ^= bits;
        let bad = check(&changed, federation).err();
        changed[at] ^= bits;
        bad.unwrap_or_else(|| panic!("byte {at} ^ {bits:#04x} was not detected"))
    };

    for at in 0..MAGIC.len() {
        assert_eq!(flip(at, 0x01), Bad::NoExport, "byte {at}");
    }

    let all = frames(&export);
    assert_eq!(
        all.last().map(|f| (f.0, f.2)),
        Some((END, export.len())),
        "every byte is in a frame"
    );
    let kinds: BTreeSet<u8> = all.iter().map(|f| f.0).collect();
    assert_eq!(kinds, BTreeSet::from([GENESIS, RECORD, HEAD, END]));

    for (kind, begin, end, index) in all {
        for other in 1..=u8::MAX {
            let bad = flip(begin, other);
            assert!(
                points_at(&bad, kind, index),
                "a frame {} behind {index} as kind {}: {bad}",
                kind,
                kind ^ other
            );
        }
        for at in begin + 1..end {
            let bad = flip(at, 0x01);
            assert!(
                points_at(&bad, kind, index),
                "byte {at} of a frame {} behind {index}: {bad}",
                char::from(kind)
            );
        }
    }
}

#[test]
fn missing_record_is_reported() {
    let world = World::shared();
    let export = world.export();
    let all = frames(&export);
    let mut before_heads = 0;
    for dropped in 2..=world.last() {
        let kept: Vec<&[u8]> = all
            .iter()
            .filter(|(kind, _, _, index)| *kind != END && (*kind != RECORD || *index != dropped))
            .map(|(_, begin, end, _)| &export[*begin..*end])
            .collect();
        let bad = check(&resealed(&kept), any()).unwrap_err();
        assert_eq!(bad.first_record(), Some(dropped), "{bad}");

        if bad == (Bad::MissingBeforeHead { wanted: dropped, head: dropped }) {
            before_heads += 1;
        } else {
            assert_eq!(bad, Bad::Missing { wanted: dropped, found: dropped + 1 });
        }
    }
    assert!(before_heads > 1, "records before a head must be among the cases");
}

#[test]
fn rewritten_range_contains_the_missing_record() {
    let world = World::shared();
    let dropped = world.last() / 2;
    let forged = world.without(dropped);
    let bad = check(&world.export_of(&forged, &world.heads), any()).unwrap_err();
    let Bad::Rewritten { from, to, .. } = bad else { panic!("{bad}") };
    assert!((from..=to).contains(&dropped), "{dropped} in {from}..={to}");
    assert!(to - from < 4, "the range is not wider than the distance between two heads");
}

#[test]
fn truncated_export_is_reported() {
    let world = World::shared();
    let export = world.export();
    let all = frames(&export);

    for (_, begin, end, index) in &all {
        for cut in [*begin, (*begin + *end) / 2] {
            let bad = check(&export[..cut], any()).unwrap_err();
            let close = bad.first_record().is_some_and(|first| first <= index + 1);
            assert!(matches!(bad, Bad::Cut { .. }) && close, "{cut}: {bad}");
        }
    }

    // With a new last frame, an export that ends at signed heads is valid, but older.
    let signed: Vec<u64> = world.heads.keys().copied().collect();
    for length in (1..world.last()).rev() {
        let kept: Vec<&[u8]> = all
            .iter()
            .filter(|(kind, _, _, index)| *kind != END && *index <= length)
            .map(|(_, begin, end, _)| &export[*begin..*end])
            .collect();
        let cut = resealed(&kept);
        if signed.contains(&length) {
            assert_eq!(check(&cut, any()).unwrap().head.index, length);
            let bad = check(&cut, Options { at_least: Some(world.last()), ..any() }).unwrap_err();
            assert_eq!(bad, Bad::TooShort { ends: length, wanted: world.last() });
        } else {
            let from =
                signed.iter().rev().find(|index| **index < length).map_or(1, |index| index + 1);
            let bad = check(&cut, any()).unwrap_err();
            assert!(
                matches!(&bad, Bad::Unsigned { from: f, to, .. } if (*f, *to) == (from, length)),
                "{bad}"
            );
        }
    }
}

#[test]
fn history_rewritten_by_one_site_has_no_majority() {
    let world = World::shared();
    let forged = world.without(world.last() / 2);

    // The site signs its own heads, and omits those of the others.
    let mut heads = std::collections::BTreeMap::new();
    for index in world.heads.keys().filter(|index| forged.at(**index).is_some()) {
        let head = forged.at(*index).unwrap().head();
        let (node, key) = &world.nodes[0];
        let signature = key.sign(&SignedHead::message(&world.federation, 0, &head, *node)).unwrap();
        heads.insert(
            *index,
            vec![SignedHead {
                federation: world.federation,
                generation: 0,
                head,
                node: *node,
                signature,
            }],
        );
    }

    let end = forged.state().head();
    let (node, key) = &world.nodes[0];
    let signature = key.sign(&SignedHead::message(&world.federation, 0, &end, *node)).unwrap();
    heads.insert(
        end.index,
        vec![SignedHead {
            federation: world.federation,
            generation: 0,
            head: end,
            node: *node,
            signature,
        }],
    );

    let bad = check(&world.export_of(&forged, &heads), any()).unwrap_err();
    let Bad::Unsigned { from, signed, sites, .. } = bad else { panic!("{bad}") };
    assert_eq!((signed, sites), (1, 3));
    assert!(from <= world.last() / 2);

    // Control: in the real history, this site's signature is one of three.
    assert!(check(&world.export(), any()).unwrap().signed_by.len() == 3);
}

#[test]
fn repeated_head_counts_once() {
    let world = World::shared();
    let export = world.export();
    let all = frames(&export);
    let last = world.last();
    let of_last: Vec<&(u8, usize, usize, u64)> =
        all.iter().filter(|f| f.0 == HEAD && f.3 == last).collect();
    let mut kept: Vec<&[u8]> = all
        .iter()
        .filter(|(kind, _, _, index)| *kind != END && !(*kind == HEAD && *index == last))
        .map(|(_, begin, end, _)| &export[*begin..*end])
        .collect();
    let one = &export[of_last[0].1..of_last[0].2];
    kept.extend([one, one, one]);
    assert!(matches!(check(&resealed(&kept), any()), Err(Bad::Unsigned { signed: 1, .. })));
}

#[test]
fn export_from_a_snapshot_is_anchored_at_its_head() {
    let world = World::shared();
    let (head, state) = world.later.clone();
    let mut writer =
        ExportWriter::from_snapshot(Vec::new(), &world.genesis, &head, state.records()).unwrap();
    world.write_from(&mut writer, head.index + 1);
    let export = writer.finish().unwrap();
    let report = check(&export, any()).unwrap();
    assert_eq!(report.anchored, Anchored::Head(head));
    assert_eq!(report.head, world.state.head());
    assert_eq!(report.records, world.last() - head.index);
    // The snapshot must match the head.
    let mut other = head;
    other.index += 1;
    let mut writer =
        ExportWriter::from_snapshot(Vec::new(), &world.genesis, &other, state.records()).unwrap();
    world.write_from(&mut writer, head.index + 1);
    assert!(matches!(check(&writer.finish().unwrap(), any()), Err(Bad::Start { .. })));
}

/// Returns a backup of the records up to `last`, signed by the first site.
fn backup_up_to(world: &World, last: u64) -> Vec<u8> {
    let mut writer = ExportWriter::from_genesis(Vec::new(), &world.genesis).unwrap();
    for (index, record) in (1_u64..=last).zip(&world.history.records) {
        writer.record(record).unwrap();
        world.heads.get(&index).into_iter().flatten().for_each(|head| writer.head(head).unwrap());
    }

    let state = world.history.at(last).unwrap();
    let (node, key) = &world.nodes[0];
    let sign = |bytes, sha256| {
        let manifest = BackupManifest {
            v: backup::SCHEMA,
            federation: world.federation,
            generation: 0,
            site: "nord".parse().unwrap(),
            node: *node,
            head: state.head(),
            time: state.time(),
            made: state.time() + 5,
            bytes,
            sha256,
        };
        let signature = Der(key.sign(&manifest.message()).unwrap());
        Ok(SignedManifest { manifest, signature })
    };

    writer.manifest(sign).unwrap();
    writer.finish().unwrap()
}

#[test]
fn manifest_is_valid_only_for_its_backup() {
    let world = World::shared();
    let whole = backup_up_to(world, 12);
    let manifest = check(&whole, any()).unwrap().manifest.unwrap();
    assert_eq!((manifest.node, manifest.head.index), (world.nodes[0].0, 12));
    assert_eq!(
        check(&world.export(), any()).unwrap().manifest,
        None,
        "an export without a manifest is not a backup"
    );

    let parts = |backup: &[u8]| -> Vec<Vec<u8>> {
        let all = frames(backup).into_iter().filter(|frame| frame.0 != END);
        all.map(|(_, begin, end, _)| backup[begin..end].to_vec()).collect()
    };
    let assembled =
        |parts: &[Vec<u8>]| resealed(&parts.iter().map(Vec::as_slice).collect::<Vec<_>>());
    let mut changed = parts(&whole);
    let last = changed.len() - 1;
    assert_eq!(assembled(&changed), whole, "control: the unchanged parts form the same backup");

    for at in 5..changed[last].len() {
        changed[last][at] ^= 1;
        let bad = check(&assembled(&changed), any()).unwrap_err();
        assert!(
            matches!(bad, Bad::Manifest { .. } | Bad::Frame { kind: MANIFEST, after: Some(12) }),
            "byte {at}: {bad}"
        );
        changed[last][at] ^= 1;
    }

    // The manifest of an older backup, then a record after the manifest.
    let mut other = changed.clone();
    other[last] = parts(&backup_up_to(world, 8)).pop().unwrap();
    assert!(matches!(check(&assembled(&other), any()), Err(Bad::Manifest { .. })));

    let record = changed.iter().rev().find(|frame| frame[0] == RECORD).unwrap().clone();
    changed.push(record);
    assert!(matches!(check(&assembled(&changed), any()), Err(Bad::Frame { kind: RECORD, .. })));
}

/// Returns an export for a reader who has verified the records up to `index`.
fn behind(world: &World, index: u64, chain: Hash) -> Vec<u8> {
    let mut writer = ExportWriter::behind(Vec::new(), &world.genesis, chain).unwrap();
    world.write_from(&mut writer, index + 1);
    writer.finish().unwrap()
}

#[test]
fn continuation_is_valid_only_after_its_predecessor() {
    let world = World::shared();
    let whole = verify_state(world.export().as_slice(), &any(), &Memory, &mut |_, _| {}).unwrap();
    let before = verify_state(small(world).as_slice(), &any(), &Memory, &mut |_, _| {}).unwrap();
    let head = before.0.head;
    let more = behind(world, head.index, head.chain);
    let mut seen = Vec::new();
    let together = verify_behind(more.as_slice(), before.clone(), &Memory, &mut |_, record| {
        seen.push(record.at.index)
    })
    .unwrap();
    assert_eq!((&together.0, together.1.head()), (&whole.0, world.state.head()));
    assert_eq!(seen, (head.index + 1..=world.last()).collect::<Vec<_>>());

    let on = |export: &[u8], known: &(Report, State)| {
        verify_behind(export, known.clone(), &Memory, &mut |_, _| {})
    };
    // It is invalid on its own, and after another index.
    assert!(matches!(check(&more, any()), Err(Bad::Missing { wanted: 0, .. })));
    assert!(matches!(on(&more, &whole), Err(Bad::Missing { .. })));
    // Forged records, and a hash that the chain does not have there.
    let forged = world.without(world.last() - 2);
    let mut writer = ExportWriter::behind(Vec::new(), &world.genesis, head.chain).unwrap();
    forged.records[usize::try_from(head.index).unwrap()..]
        .iter()
        .for_each(|record| drop(writer.record(record).unwrap()));
    world.heads[&world.last()].iter().for_each(|head| writer.head(head).unwrap());
    assert!(on(&writer.finish().unwrap(), &before).is_err());
    assert!(matches!(
        on(&behind(world, head.index, Hash([1; 32])), &before),
        Err(Bad::Record { .. })
    ));
    // A majority at the end is missing.
    let mut writer = ExportWriter::behind(Vec::new(), &world.genesis, head.chain).unwrap();
    writer.record(&world.history.records[usize::try_from(head.index).unwrap()]).unwrap();
    assert!(matches!(on(&writer.finish().unwrap(), &before), Err(Bad::Unsigned { .. })));
}

/// Begins a short backup of `state`, with the signatures that some nodes gave for `signed`.
fn short(state: &State, signed: &State, nodes: &[usize]) -> ExportWriter<Vec<u8>> {
    let mut writer =
        ExportWriter::from_snapshot(Vec::new(), state.genesis(), &state.head(), state.records())
            .unwrap();
    for (node, key) in nodes.iter().map(|at| &World::shared().nodes[*at]) {
        let signature = key.sign(&StateSignature::message(&state_digest(signed), *node)).unwrap();
        writer.state_signature(&StateSignature { node: *node, signature }).unwrap();
    }
    writer
}

fn check_short(writer: ExportWriter<Vec<u8>>) -> Result<Report, Bad> {
    check(&writer.finish().unwrap(), any())
}

#[test]
fn short_backup_needs_a_majority_of_sites() {
    let (world, state) = (World::shared(), &World::shared().state);
    let report = check_short(short(state, state, &[0, 2])).unwrap();
    assert!(report.is_short && report.head == state.head());
    assert_eq!(report.content_keys, [0, 2].map(|at| key_id(world.nodes[at].1.public_key())).into());

    // Neither a repeated signature nor real heads replace the second site.
    let mut alone = short(state, state, &[0, 0]);
    world.heads[&world.last()].iter().for_each(|head| alone.head(head).unwrap());
    assert!(matches!(check_short(alone), Err(Bad::Start { .. })));
}

#[test]
fn short_backup_rejects_another_state_with_the_same_head() {
    let state = &World::shared().state;

    // A head does not cover the term in the header. The trailer ends with the header's hash.
    let mut records: Vec<Vec<u8>> = state.records().collect();
    records[0][2] += 1;
    let header = verbund_identity::sha256(&records[0]);
    let trailer = records.last_mut().unwrap();
    trailer.truncate(trailer.len() - 32);
    trailer.extend(header.0);

    let mut restore = Restore::new();
    records.iter().for_each(|record| restore.push(record).unwrap());
    let forged = restore.finish().unwrap();
    assert_eq!(forged.head(), state.head());
    assert!(matches!(check_short(short(&forged, state, &[0, 1, 2])), Err(Bad::Start { .. })));
}

#[test]
fn short_backup_cannot_be_continued() {
    let (world, (head, state)) = (World::shared(), &World::shared().later);
    let mut writer = short(state, state, &[0, 1]);
    world.write_from(&mut writer, head.index + 1);
    assert!(matches!(check_short(writer), Err(Bad::Frame { kind: RECORD, .. })));
}

#[test]
fn hash_of_the_members_reveals_other_signers() {
    let world = World::shared();
    let proven = check(&world.export(), any()).unwrap().members;
    let members = |state, nodes| check_short(short(state, state, nodes)).unwrap().members;

    assert_eq!(members(&world.later.1, &[0, 1][..]), proven);
    assert_ne!(members(world.history.at(3).unwrap(), &[0][..]), proven);
}
