//! Reads the applied entries in audit exports, and damages exports on purpose. Only
//! `verbund audit verify` checks whether an export is *true*.
//!
//! ```text
//! export = "VERBUNDAUDIT1\n", frames; frame = kind (1 byte), length (u32, big-endian), payload
//! "R"    = the chain's hash after the record (32 bytes), the audit record
//! ```

use std::collections::BTreeMap;
use std::ops::Range;

use anyhow::{Context as _, Result, ensure};
use verbund_identity::{Envelope, Head, SignedHead, sha256};
use verbund_keys::AwsVerifier;
use verbund_machine::{AuditRecord, Entry, LogEntry, LogId, RecordedEntry, State};
use verbund_model::{Accepted, Hash, Outcome};

const MAGIC: &[u8] = b"VERBUNDAUDIT1\n";
/// Kind of the frame with the genesis document.
pub const GENESIS: u8 = b'G';
/// Kind of a frame with a record.
pub const RECORD: u8 = b'R';
/// Kind of a frame with a signed head.
pub const HEAD: u8 = b'H';
/// Kind of the last frame: SHA-256 of everything before it.
pub const END: u8 = b'E';
const CHAIN: usize = 32;

/// The kind of a frame, and its position in the export, including the header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    pub kind: u8,
    pub range: Range<usize>,
}

/// Returns the frames of an export.
pub fn frames(export: &[u8]) -> Result<Vec<Frame>> {
    ensure!(export.starts_with(MAGIC), "not an audit export");
    let mut frames = Vec::new();
    let mut at = MAGIC.len();
    while at < export.len() {
        let header: &[u8; 5] =
            export[at..].first_chunk().context("the export ends within a frame's header")?;
        let length = u32::from_be_bytes([header[1], header[2], header[3], header[4]]) as usize;
        let end = at + header.len() + length;
        ensure!(end <= export.len(), "the export ends within a frame");
        frames.push(Frame { kind: header[0], range: at..end });
        at = end;
    }
    Ok(frames)
}

/// Returns the frames with records, in order.
pub fn record_frames(export: &[u8]) -> Result<Vec<Frame>> {
    Ok(frames(export)?.into_iter().filter(|frame| frame.kind == RECORD).collect())
}

/// Returns the record in a frame.
pub fn record(export: &[u8], frame: &Frame) -> Result<AuditRecord> {
    Ok(AuditRecord::from_bytes(&export[frame.range.start + 5 + CHAIN..frame.range.end])?)
}

/// The changes in an export: for each payload, the indexes at which it changed something.
#[derive(Debug, Default)]
pub struct Applied {
    /// By SHA-256 of the payload.
    pub changes: BTreeMap<Hash, Vec<u64>>,
    /// Index of the last record.
    pub last: u64,
}

impl Applied {
    pub fn of(export: &[u8]) -> Result<Self> {
        let mut applied = Self::default();
        for frame in record_frames(export)? {
            applied.take(record(export, &frame)?)?;
        }
        Ok(applied)
    }

    fn take(&mut self, record: AuditRecord) -> Result<()> {
        self.last = record.at.index;
        // A repeated envelope has its own record with the first outcome, which contains the first
        // index. Do not count it as a change.
        if let RecordedEntry::Command(bytes) = &record.entry
            && let Some(Outcome::Accepted(Accepted::Changed { version })) = record.outcome
            && version == record.at.index
        {
            let envelope = Envelope::from_bytes(&Entry::from_bytes(bytes)?.envelope)?;
            self.changes.entry(envelope.payload_hash()).or_default().push(version);
        }
        Ok(())
    }
}

/// An export in parts, to be assembled differently.
#[derive(Clone, Debug)]
pub struct Parts(pub Vec<Part>);

/// A frame with its payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    pub kind: u8,
    pub payload: Vec<u8>,
}

impl Parts {
    /// Splits an export into parts.
    pub fn of(export: &[u8]) -> Result<Self> {
        let part =
            |frame: Frame| Part { kind: frame.kind, payload: export[frame.range][5..].to_vec() };
        Ok(Self(frames(export)?.into_iter().map(part).collect()))
    }

    /// Assembles the parts to an export, with a matching last frame.
    #[must_use]
    pub fn assemble(&self) -> Vec<u8> {
        let mut export = MAGIC.to_vec();
        for part in self.0.iter().filter(|part| part.kind != END) {
            put(&mut export, part.kind, &part.payload);
        }
        let digest = sha256(&export);
        put(&mut export, END, &digest.0);
        export
    }

    pub fn genesis(&self) -> Result<&[u8]> {
        Ok(&self.0.iter().find(|part| part.kind == GENESIS).context("no genesis document")?.payload)
    }

    pub fn records(&self) -> Result<Vec<AuditRecord>> {
        let records = self.0.iter().filter(|part| part.kind == RECORD);
        records.map(|part| Ok(AuditRecord::from_bytes(&part.payload[CHAIN..])?)).collect()
    }

    pub fn heads(&self) -> Result<Vec<SignedHead>> {
        let heads = self.0.iter().filter(|part| part.kind == HEAD);
        heads.map(|part| Ok(serde_json::from_slice(&part.payload)?)).collect()
    }

    /// Returns the history without the record at `dropped`. All later entries are applied again,
    /// each with an index that is lower by one. So hashes, times and outcomes are those of a
    /// federation without that entry. `heads` returns the signed heads for a head. The result ends
    /// at the last index that has signed heads.
    pub fn without(
        &self,
        dropped: u64,
        heads: impl Fn(&Head) -> Result<Vec<SignedHead>>,
    ) -> Result<Self> {
        let mut state = State::from_genesis(self.genesis()?)?;
        let mut parts = vec![Part { kind: GENESIS, payload: self.genesis()?.to_vec() }];
        let mut whole = parts.len();

        for record in self.records()?.into_iter().filter(|record| record.at.index != dropped) {
            let index = record.at.index - u64::from(record.at.index > dropped);
            let entry = match &record.entry {
                RecordedEntry::Blank => LogEntry::Blank,
                RecordedEntry::Membership { membership, basis } => {
                    LogEntry::Membership { membership, basis: *basis }
                }
                RecordedEntry::Command(bytes) => LogEntry::Command(bytes),
                RecordedEntry::Founding { membership, directive } => {
                    LogEntry::Founding { membership, directive }
                }
            };
            let applied = state.apply(LogId { index, ..record.at }, entry, &AwsVerifier);
            let payload = [&state.head().chain.0[..], &applied.record.to_bytes()].concat();
            parts.push(Part { kind: RECORD, payload });
            for head in heads(&state.head())? {
                parts.push(Part { kind: HEAD, payload: serde_json::to_vec(&head)? });
                whole = parts.len();
            }
        }

        parts.truncate(whole);
        Ok(Self(parts))
    }
}

fn put(export: &mut Vec<u8>, kind: u8, payload: &[u8]) {
    export.push(kind);
    export.extend(u32::try_from(payload.len()).unwrap_or(u32::MAX).to_be_bytes());
    export.extend(payload);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_frames_and_rejects_truncated_exports() {
        let mut export = MAGIC.to_vec();
        for (kind, payload) in [(b'G', &b"genesis"[..]), (b'R', b"x"), (b'E', b"")] {
            export.push(kind);
            export.extend(u32::try_from(payload.len()).unwrap().to_be_bytes());
            export.extend(payload);
        }
        let kinds: Vec<u8> = frames(&export).unwrap().iter().map(|frame| frame.kind).collect();
        assert_eq!(kinds, b"GRE");
        assert_eq!(record_frames(&export).unwrap()[0].range.len(), 6);
        assert!(frames(&export[..export.len() - 1]).is_err());
        assert!(frames(b"something else").is_err());
        let parts = Parts::of(&export).unwrap();
        assert_eq!(parts.genesis().unwrap(), b"genesis");
        let whole = parts.assemble();
        assert_eq!(Parts::of(&whole).unwrap().assemble(), whole);
    }
}
