//! A state as a stream of bytes. Nodes send it to each other, and it is stored in a file where the
//! audit archive begins.
//!
//! | bytes | what |
//! |---|---|
//! | 8 | magic `VBSNAP01` |
//! | 8 + 8 + 8 | term, node, index of the last entry (all numbers are little-endian) |
//! | 4 + n | length and bytes of the metadata |
//! | … | the state's records, each as 4 + n bytes |
//! | 8 | length of the records |
//! | 32 | SHA-256 of all bytes before |

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use aws_lc_rs::digest::{Context, SHA256};
use verbund_machine::{Restore, State};
use verbund_model::FederationId;

use super::{SnapshotMeta, codec, log_id_to_machine};

const MAGIC: &[u8; 8] = b"VBSNAP01";
/// Bytes before the metadata.
const BEGIN: usize = 8 + 24 + 4;
/// Bytes after the records.
const END: usize = 8 + 32;
/// The maximum size in bytes of the metadata, or of a record. No state contains larger ones.
const MAX: usize = 16 * 1024 * 1024;
/// The size of the pieces in which a stream is written and read.
const PIECE: usize = 256 * 1024;

/// Writes the stream of a state, and passes each piece to `give`.
pub(crate) fn write<E>(
    state: &State,
    meta: &SnapshotMeta,
    mut give: impl FnMut(Vec<u8>) -> Result<(), E>,
) -> Result<(), E> {
    let (at, meta) = (state.applied(), codec::encode_meta(meta));
    let mut piece = MAGIC.to_vec();
    [at.term, at.node, at.index].iter().for_each(|part| piece.extend(part.to_le_bytes()));
    put(&mut piece, &meta);

    let (mut hash, mut length) = (Context::new(&SHA256), 0);
    for record in state.records() {
        put(&mut piece, &record);
        length += 4 + record.len() as u64;
        if piece.len() >= PIECE {
            hash.update(&piece);
            give(std::mem::replace(&mut piece, Vec::with_capacity(2 * PIECE)))?;
        }
    }

    piece.extend(length.to_le_bytes());
    hash.update(&piece);
    piece.extend_from_slice(hash.finish().as_ref());
    give(piece)
}

fn put(out: &mut Vec<u8>, bytes: &[u8]) {
    // Neither records nor metadata are longer than an entry of the log.
    out.extend((bytes.len() as u32).to_le_bytes());
    out.extend_from_slice(bytes);
}

/// Restores a state from its stream.
pub(crate) struct Incoming {
    /// The bytes of an incomplete record.
    held: Vec<u8>,
    meta: Option<SnapshotMeta>,
    restore: Restore,
    length: u64,
    received: u64,
    hash: Context,
}

impl Incoming {
    pub(crate) fn new() -> Self {
        let (held, restore, hash) = (Vec::new(), Restore::new(), Context::new(&SHA256));
        Self { held, meta: None, restore, length: 0, received: 0, hash }
    }

    pub(crate) const fn received(&self) -> u64 {
        self.received
    }

    /// Reads the next piece. Fails if the stream is invalid. Then the earlier pieces cannot be used
    /// either.
    pub(crate) fn push(&mut self, piece: &[u8]) -> io::Result<()> {
        self.held.extend_from_slice(piece);
        self.received += piece.len() as u64;

        let mut at = 0;
        if self.meta.is_none() {
            let Some(meta) = self.held.get(BEGIN - 4..).map(part).transpose()?.flatten() else {
                return Ok(());
            };
            if !self.held.starts_with(MAGIC) {
                return Err(io::Error::other("not a snapshot of this format"));
            }
            at = BEGIN + meta.len();
            self.meta = Some(codec::decode_meta(meta).map_err(io::Error::other)?);
        }

        while !self.restore.is_whole()
            && let Some(record) = part(&self.held[at..])?
        {
            self.restore.push(record).map_err(io::Error::other)?;
            at += 4 + record.len();
            self.length += 4 + record.len() as u64;
        }

        self.hash.update(&self.held[..at]);
        self.held.drain(..at);
        Ok(())
    }

    /// Returns the state and its metadata. Fails if the stream is incomplete or damaged, or the
    /// state belongs to another federation.
    pub(crate) fn finish(mut self, federation: &FederationId) -> io::Result<(SnapshotMeta, State)> {
        let wrong = |what: &str| io::Error::other(format!("invalid snapshot: {what}"));
        let (Some(meta), Ok(end)) = (self.meta, <[u8; END]>::try_from(&self.held[..])) else {
            return Err(wrong("its length is wrong"));
        };
        self.hash.update(&end[..8]);
        let digest = self.hash.finish();
        let found: &[u8] = digest.as_ref();
        if end[..8] != self.length.to_le_bytes() || end[8..] != *found {
            return Err(wrong("its checksum does not match"));
        }
        let state = self.restore.finish().map_err(io::Error::other)?;
        check(&state, &meta, federation)?;
        Ok((meta, state))
    }
}

/// Returns the first part, whose length precedes it, or `None` if it is incomplete.
fn part(bytes: &[u8]) -> io::Result<Option<&[u8]>> {
    let Some((length, rest)) = bytes.split_first_chunk::<4>() else { return Ok(None) };
    let length = u32::from_le_bytes(*length) as usize;
    if length > MAX {
        return Err(io::Error::other(format!(
            "a record has {length} bytes; at most {MAX} are allowed"
        )));
    }
    Ok(rest.get(..length))
}

/// Fails if the state belongs to another federation, or does not match the index in `meta`.
pub(crate) fn check(
    state: &State,
    meta: &SnapshotMeta,
    federation: &FederationId,
) -> io::Result<()> {
    if state.federation().value.id != *federation {
        return Err(io::Error::other("the state belongs to another federation"));
    }
    if meta.last_log_id.as_ref().map(log_id_to_machine) != Some(state.applied()) {
        return Err(io::Error::other("the state does not match its index"));
    }
    Ok(())
}

/// Reads a state from a file.
pub(crate) fn read(path: &Path, federation: &FederationId) -> io::Result<(SnapshotMeta, State)> {
    let named =
        |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
    let (mut file, mut incoming, mut piece) =
        (File::open(path).map_err(named)?, Incoming::new(), vec![0; 4 * PIECE]);
    loop {
        match file.read(&mut piece).map_err(named)? {
            0 => return incoming.finish(federation).map_err(named),
            length => incoming.push(&piece[..length]).map_err(named)?,
        }
    }
}
