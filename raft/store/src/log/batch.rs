//! Stored format of a commit: a header and one frame per change, in order.
//!
//! | bytes | content |
//! |---|---|
//! | 4 | `Vbat` |
//! | 4 | CRC-32 over the segment's salt, the rest of the header, and all frames |
//! | 4 | length of the frames |
//! | 8 | number of the commit |
//! | 4 | the CRC-32 of the commit before |
//! | … | frames: kind (1), length (4), content |
//! | … | zeros up to the next multiple of [`ALIGN`] |
//!
//! Numbers are little-endian. Each commit starts in a new sector, so that a torn write cannot
//! damage an earlier commit. The salt is random and never leaves the node, so that no payload can
//! be crafted to look like a commit.

use bytes::Bytes;

use super::record::{LogId, LogRecord};
use super::replay::Values;

/// Commits start at multiples of this many bytes.
pub(super) const ALIGN: usize = 512;
/// Length of the header before the frames.
pub(super) const HEADER: usize = 24;
const MAGIC: &[u8; 4] = b"Vbat";

const APPEND: u8 = 1;
const VOTE: u8 = 2;
const TRUNCATE: u8 = 3;
const PURGE: u8 = 4;
const COMMITTED: u8 = 5;
const RESET: u8 = 6;

/// Encodes commits. Reuses its buffers.
#[derive(Default)]
pub(super) struct BatchWriter {
    bytes: Vec<u8>,
    record: Vec<u8>,
}

impl BatchWriter {
    pub(super) fn begin(&mut self) {
        // Do not keep the memory of one very large commit permanently.
        self.bytes.clear();
        self.bytes.shrink_to(1 << 20);
        self.bytes.resize(HEADER, 0);
        self.record.shrink_to(1 << 20);
    }

    fn frame(&mut self, kind: u8, parts: &[&[u8]]) {
        let length: usize = parts.iter().map(|part| part.len()).sum();
        self.bytes.push(kind);
        // Records are far smaller than 4 GiB.
        self.bytes.extend_from_slice(&u32::try_from(length).unwrap_or(u32::MAX).to_le_bytes());
        parts.iter().for_each(|part| self.bytes.extend_from_slice(part));
    }

    /// Adds a record. Returns offset and length of its [`LogRecord::encode`]d form within the
    /// commit.
    pub(super) fn append(&mut self, record: &LogRecord) -> (u64, u32) {
        let mut encoded = std::mem::take(&mut self.record);
        record.encode(&mut encoded);
        self.frame(APPEND, &[&record.id.index.to_le_bytes(), &encoded]);
        let at = (self.bytes.len() - encoded.len()) as u64;
        let length = u32::try_from(encoded.len()).unwrap_or(u32::MAX);
        self.record = encoded;
        (at, length)
    }

    pub(super) fn vote(&mut self, vote: &[u8]) {
        self.frame(VOTE, &[vote]);
    }

    /// Adds the removal of all records from `from` on.
    pub(super) fn truncate(&mut self, from: u64) {
        self.frame(TRUNCATE, &[&from.to_le_bytes()]);
    }

    pub(super) fn purge(&mut self, upto: LogId) {
        self.frame(PURGE, &[&upto.to_bytes()]);
    }

    pub(super) fn committed(&mut self, id: LogId) {
        self.frame(COMMITTED, &[&id.to_bytes()]);
    }

    /// Marks all earlier commits as void.
    pub(super) fn reset(&mut self) {
        self.frame(RESET, &[]);
    }

    /// Repeats the values from earlier files, so that these can be removed.
    pub(super) fn restate(&mut self, values: &Values) {
        if let Some(purged) = values.purged {
            self.purge(purged);
        }
        if let Some(vote) = &values.vote {
            self.vote(vote);
        }
        if let Some(committed) = values.committed {
            self.committed(committed);
        }
    }

    /// Returns the length that the commit has on disk, with padding.
    pub(super) fn stored_length(&self) -> u64 {
        self.bytes.len().next_multiple_of(ALIGN) as u64
    }

    /// Returns the finished commit, and its CRC-32 for the next commit.
    pub(super) fn finish(&mut self, salt: u64, commit: u64, previous: u32) -> (&[u8], u32) {
        let frames = u32::try_from(self.bytes.len() - HEADER).unwrap_or(u32::MAX);
        self.bytes[..4].copy_from_slice(MAGIC);
        self.bytes[8..12].copy_from_slice(&frames.to_le_bytes());
        self.bytes[12..20].copy_from_slice(&commit.to_le_bytes());
        self.bytes[20..24].copy_from_slice(&previous.to_le_bytes());
        let checksum = checksum(salt, &self.bytes[8..]);
        self.bytes[4..8].copy_from_slice(&checksum.to_le_bytes());
        self.bytes.resize(self.bytes.len().next_multiple_of(ALIGN), 0);
        (&self.bytes, checksum)
    }
}

fn checksum(salt: u64, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&salt.to_le_bytes());
    hasher.update(bytes);
    hasher.finalize()
}

/// Header of a commit. Its checksum is not verified yet.
#[derive(Debug, Clone, Copy)]
pub(super) struct Head {
    checksum: u32,
    pub(super) frames: usize,
    pub(super) commit: u64,
    /// CRC-32 of the previous commit.
    pub(super) previous: u32,
}

impl Head {
    /// Parses a header. Returns `None` if the bytes do not start with one.
    pub(super) fn read(bytes: &[u8]) -> Option<Self> {
        let (magic, rest) = bytes.split_first_chunk::<4>()?;
        let (checksum, rest) = rest.split_first_chunk::<4>()?;
        let (frames, rest) = rest.split_first_chunk::<4>()?;
        let (commit, rest) = rest.split_first_chunk::<8>()?;
        let previous = rest.first_chunk::<4>()?;
        (magic == MAGIC).then_some(Self {
            checksum: u32::from_le_bytes(*checksum),
            frames: u32::from_le_bytes(*frames) as usize,
            commit: u64::from_le_bytes(*commit),
            previous: u32::from_le_bytes(*previous),
        })
    }

    /// Returns true if the checksum matches `whole`, which is the header and all frames.
    pub(super) fn matches(&self, salt: u64, whole: &[u8]) -> bool {
        whole.get(8..).is_some_and(|bytes| checksum(salt, bytes) == self.checksum)
    }

    pub(super) fn checksum(&self) -> u32 {
        self.checksum
    }

    /// Returns the length of the commit on disk, with padding.
    pub(super) fn stored_length(&self) -> u64 {
        (HEADER + self.frames).next_multiple_of(ALIGN) as u64
    }
}

/// One change of a commit.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Frame {
    /// Id of a record, and offset and length of its encoded form within the commit.
    Append {
        id: LogId,
        at: u64,
        length: u32,
    },
    Vote(Bytes),
    /// Removes the records from here on.
    Truncate {
        from: u64,
    },
    /// Removes the records up to and including this one.
    Purge {
        upto: LogId,
    },
    Committed(LogId),
    /// All earlier commits are void.
    Reset,
}

/// Calls `take` with each frame of `whole` (header and frames), in order. Returns `None` if a frame
/// is malformed.
pub(super) fn each_frame<E>(
    whole: &[u8],
    mut take: impl FnMut(Frame) -> Result<(), E>,
) -> Result<Option<()>, E> {
    let mut at = HEADER;
    while at < whole.len() {
        let Some((frame, next)) = frame_at(whole, at) else { return Ok(None) };
        take(frame)?;
        at = next;
    }
    Ok(Some(()))
}

fn frame_at(whole: &[u8], at: usize) -> Option<(Frame, usize)> {
    let (kind, rest) = whole.get(at..)?.split_first()?;
    let (length, rest) = rest.split_first_chunk::<4>()?;
    let content = rest.get(..u32::from_le_bytes(*length) as usize)?;
    let next = at + 5 + content.len();

    let number = || content.try_into().ok().map(u64::from_le_bytes);
    let frame = match *kind {
        APPEND => {
            let (index, encoded) = content.split_first_chunk::<8>()?;
            let id = LogRecord::id_of(u64::from_le_bytes(*index), encoded)?;
            Frame::Append { id, at: (at + 13) as u64, length: u32::try_from(encoded.len()).ok()? }
        }
        VOTE => Frame::Vote(Bytes::copy_from_slice(content)),
        TRUNCATE => Frame::Truncate { from: number()? },
        PURGE => Frame::Purge { upto: LogId::from_bytes(content)? },
        COMMITTED => Frame::Committed(LogId::from_bytes(content)?),
        RESET if content.is_empty() => Frame::Reset,
        _ => return None,
    };
    Some((frame, next))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(index: u64) -> LogId {
        LogId { term: 1, node: 2, index }
    }

    fn sample(writer: &mut BatchWriter) -> (u64, u32) {
        writer.begin();
        writer.reset();
        writer.vote(b"v");
        writer.truncate(9);
        writer.purge(id(3));
        writer.committed(id(4));
        writer.append(&LogRecord { id: id(5), payload: Bytes::from_static(b"x") })
    }

    #[test]
    fn frames_read_back_in_order() {
        let mut writer = BatchWriter::default();
        let (at, length) = sample(&mut writer);
        let (bytes, checksum) = writer.finish(7, 11, 13);

        assert_eq!(bytes.len() % ALIGN, 0);
        let head = Head::read(bytes).unwrap();
        assert_eq!((head.commit, head.previous, head.checksum()), (11, 13, checksum));
        let whole = &bytes[..HEADER + head.frames];
        assert!(head.matches(7, whole));
        assert!(!head.matches(8, whole), "a batch of another segment must not match");

        let mut frames = Vec::new();
        each_frame(whole, |frame| {
            frames.push(frame);
            Ok::<_, ()>(())
        })
        .unwrap()
        .unwrap();
        let expected = [
            Frame::Reset,
            Frame::Vote(Bytes::from_static(b"v")),
            Frame::Truncate { from: 9 },
            Frame::Purge { upto: id(3) },
            Frame::Committed(id(4)),
            Frame::Append { id: id(5), at, length },
        ];
        assert_eq!(frames, expected);

        let encoded = &bytes[at as usize..at as usize + length as usize];
        assert_eq!(LogRecord::decode(5, encoded).unwrap().payload, Bytes::from_static(b"x"));
    }

    #[test]
    fn every_flipped_bit_is_detected() {
        let mut writer = BatchWriter::default();
        sample(&mut writer);
        let whole = writer.finish(7, 11, 13).0.to_vec();
        let head = Head::read(&whole).unwrap();
        let used = HEADER + head.frames;
        for position in 0..used {
            for bit in 0..8 {
                let mut damaged = whole.clone();
                damaged[position] ^= 1 << bit;
                let valid = Head::read(&damaged).is_some_and(|head| {
                    damaged.get(..HEADER + head.frames).is_some_and(|all| head.matches(7, all))
                });
                assert!(!valid, "byte {position} bit {bit}");
            }
        }
    }

    #[test]
    fn encoded_bytes_are_golden() {
        let mut writer = BatchWriter::default();
        writer.begin();
        writer.vote(b"v");
        let (bytes, _) = writer.finish(1, 2, 3);
        // CRC-32 over the salt and everything after the checksum, computed with zlib.
        let mut expected = b"Vbat".to_vec();
        expected.extend(0x69b8_0b0f_u32.to_le_bytes());
        expected.extend([6, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 2, 1, 0, 0, 0, b'v']);
        expected.resize(ALIGN, 0);
        assert_eq!(bytes, expected);
    }
}
