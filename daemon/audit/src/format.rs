//! The file format of an audit export.
//!
//! ```text
//! export  = magic, frame "G", [frame "S", frame "N"…], (frame "R" | frame "H")…, [frame "B"], frame "E"
//! short   = magic, frame "G", frame "S", frame "N"…, frame "V"…, frame "B", frame "E"
//! magic   = "VERBUNDAUDIT1\n"
//! frame   = kind (1 byte), length (u32, big-endian), payload
//! "G"     genesis document, byte for byte
//! "S"     head at which the export begins, if that is not the genesis (JSON)
//! "N"     one record of the state's snapshot at that head (format of verbund-machine)
//! "V"     id of a node (u64, big-endian), then its signature of that whole state
//! "R"     chain hash after the record (32 bytes), then the audit record (format of verbund-machine)
//! "H"     signed head (JSON) for the index of the last "R" or "S" before it
//! "B"     signed manifest (JSON); only backups have this frame
//! "E"     SHA-256 of everything before this frame
//! ```
//!
//! The last frame detects accidental damage. The chain, and the heads that several sites signed,
//! protect against forgery.

use std::io::{self, Read, Write};

use sha2::{Digest as _, Sha256};
use verbund_identity::{Head, SignedHead, SignedManifest};
use verbund_machine::AuditRecord;
use verbund_model::Hash;

use crate::StateSignature;

pub const MAGIC: &[u8] = b"VERBUNDAUDIT1\n";
/// Maximum payload of a frame in bytes. The record of the largest entry is smaller.
pub const MAX_FRAME: usize = 1 << 20;

pub(super) const GENESIS: u8 = b'G';
pub(super) const START: u8 = b'S';
pub(super) const SNAPSHOT: u8 = b'N';
pub(super) const STATE_SIGNATURE: u8 = b'V';
pub(super) const RECORD: u8 = b'R';
pub(super) const HEAD: u8 = b'H';
pub(super) const MANIFEST: u8 = b'B';
pub(super) const END: u8 = b'E';

pub struct ExportWriter<W> {
    out: W,
    digest: Sha256,
    bytes: u64,
    chain: Hash,
}

impl<W: Write> ExportWriter<W> {
    pub fn from_genesis(out: W, genesis: &[u8]) -> io::Result<Self> {
        let chain = verbund_machine::chain_start(genesis);
        let mut writer = Self { out, digest: Sha256::new(), bytes: 0, chain };
        writer.put(MAGIC)?;
        writer.frame(GENESIS, &[genesis])?;
        Ok(writer)
    }

    /// Starts an export at a later state, for archives that no longer reach back to the genesis.
    /// `head` is the head of that state, and `snapshot` contains the records of its snapshot
    /// (`verbund_machine::State::records`).
    pub fn from_snapshot(
        out: W,
        genesis: &[u8],
        head: &Head,
        snapshot: impl Iterator<Item = Vec<u8>>,
    ) -> io::Result<Self> {
        let mut writer = Self::from_genesis(out, genesis)?;
        writer.frame(START, &[&serde_json::to_vec(head)?])?;
        for record in snapshot {
            writer.frame(SNAPSHOT, &[&record])?;
        }
        writer.chain = head.chain;
        Ok(writer)
    }

    /// Starts an export for a reader who already has the records up to the one where the chain has
    /// this hash.
    pub fn behind(out: W, genesis: &[u8], chain: Hash) -> io::Result<Self> {
        Ok(Self { chain, ..Self::from_genesis(out, genesis)? })
    }

    /// Appends the next record, with the same bytes as in the archive, and returns it decoded.
    /// Fails if `bytes` is not a record.
    pub fn record(&mut self, bytes: &[u8]) -> io::Result<AuditRecord> {
        let record = AuditRecord::from_bytes(bytes).map_err(io::Error::other)?;
        self.chain = record.chain(&self.chain);
        let chain = self.chain;
        self.frame(RECORD, &[&chain.0, bytes])?;
        Ok(record)
    }

    /// Appends a signed head for the index of the last record.
    pub fn head(&mut self, head: &SignedHead) -> io::Result<()> {
        self.frame(HEAD, &[&serde_json::to_vec(head)?])
    }

    /// Appends a signature of the state with which the export begins. No records may follow.
    pub fn state_signature(&mut self, signed: &StateSignature) -> io::Result<()> {
        self.frame(STATE_SIGNATURE, &[&signed.node.0.to_be_bytes(), &signed.signature])
    }

    /// Turns the export into a backup by appending a manifest. `sign` receives the number of bytes
    /// written so far, and their SHA-256. Only [`Self::finish`] may follow.
    pub fn manifest(
        &mut self,
        sign: impl FnOnce(u64, Hash) -> io::Result<SignedManifest>,
    ) -> io::Result<()> {
        let signed = sign(self.bytes, Hash(self.digest.clone().finalize().into()))?;
        self.frame(MANIFEST, &[&serde_json::to_vec(&signed)?])
    }

    /// Writes the last frame. Without it, readers reject the export as incomplete.
    pub fn finish(mut self) -> io::Result<W> {
        let digest: [u8; 32] = self.digest.clone().finalize().into();
        self.frame(END, &[&digest])?;
        self.out.flush()?;
        Ok(self.out)
    }

    fn frame(&mut self, kind: u8, parts: &[&[u8]]) -> io::Result<()> {
        let length: usize = parts.iter().map(|part| part.len()).sum();
        if length > MAX_FRAME {
            return Err(io::Error::other(format!(
                "a frame has {length} bytes; at most {MAX_FRAME} are allowed"
            )));
        }
        // At most MAX_FRAME, so it fits.
        let length = u32::try_from(length).unwrap_or(u32::MAX);
        self.put(&[kind])?;
        self.put(&length.to_be_bytes())?;
        parts.iter().try_for_each(|part| self.put(part))
    }

    fn put(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.digest.update(bytes);
        self.bytes += bytes.len() as u64;
        self.out.write_all(bytes)
    }
}

pub enum Content {
    Record(Box<AuditRecord>),
    /// A signed head for the index of the record before it.
    Head(SignedHead),
}

/// Passes each record and each head of an export to `take`, in order, without verifying them. Fails
/// if the export cannot be read or is incomplete, or if `take` fails.
pub fn each(export: impl Read, take: &mut dyn FnMut(Content) -> io::Result<()>) -> io::Result<()> {
    let mut frames =
        FrameReader::new(export)?.ok_or_else(|| io::Error::other("the file is not an export"))?;
    loop {
        let frame = match frames.next() {
            Ok(frame) => frame,
            Err(FrameError::Io(error)) => return Err(error),
            Err(FrameError::End | FrameError::Cut | FrameError::Size(_)) => {
                return Err(io::Error::other("the export is incomplete"));
            }
        };

        match frame.kind {
            RECORD => {
                let bytes = frame.payload.get(32..).unwrap_or_default();
                take(Content::Record(Box::new(
                    AuditRecord::from_bytes(bytes).map_err(io::Error::other)?,
                )))?;
            }
            HEAD => take(Content::Head(serde_json::from_slice(&frame.payload)?))?,
            END => return Ok(()),
            _ => {}
        }
    }
}

pub(super) struct Frame {
    pub(super) kind: u8,
    pub(super) payload: Vec<u8>,
    /// SHA-256 of everything before the frame.
    pub(super) before: Hash,
    /// Number of bytes before the frame.
    pub(super) at: u64,
}

pub(super) enum FrameError {
    /// The input ended before the frame.
    End,
    /// The input ended within the frame.
    Cut,
    /// The header claims more than [`MAX_FRAME`] bytes.
    Size(u32),
    Io(io::Error),
}

pub(super) struct FrameReader<R> {
    input: R,
    digest: Sha256,
    at: u64,
}

impl<R: Read> FrameReader<R> {
    /// Reads the magic bytes. Returns `None` if the input is not an export.
    pub(super) fn new(mut input: R) -> Result<Option<Self>, io::Error> {
        let mut magic = [0; MAGIC.len()];
        match input.read_exact(&mut magic) {
            Ok(()) if magic == MAGIC => Ok(Some(Self {
                input,
                digest: Sha256::new_with_prefix(MAGIC),
                at: MAGIC.len() as u64,
            })),
            Ok(()) => Ok(None),
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
            Err(error) => Err(error),
        }
    }

    pub(super) fn next(&mut self) -> Result<Frame, FrameError> {
        let before = Hash(self.digest.clone().finalize().into());
        let mut header = [0; 5];
        let mut filled = 0;
        while filled < header.len() {
            match self.input.read(&mut header[filled..]).map_err(FrameError::Io)? {
                0 if filled == 0 => return Err(FrameError::End),
                0 => return Err(FrameError::Cut),
                n => filled += n,
            }
        }

        let [kind, length @ ..] = header;
        let length = u32::from_be_bytes(length);
        let size = usize::try_from(length)
            .ok()
            .filter(|size| *size <= MAX_FRAME)
            .ok_or(FrameError::Size(length))?;
        let mut payload = vec![0; size];
        self.input.read_exact(&mut payload).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => FrameError::Cut,
            _ => FrameError::Io(error),
        })?;

        self.digest.update(header);
        self.digest.update(&payload);
        let at = self.at;
        self.at += (header.len() + payload.len()) as u64;
        Ok(Frame { kind, payload, before, at })
    }
}
