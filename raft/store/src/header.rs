//! The marker file next to the log, which names the node and federation that own the directory.

use std::fmt;
use std::fmt::Write as _;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::directory::replace_file;
use crate::failure::OpenError;
use crate::fault::FaultDisk;

/// Format of the log files. Stored in their headers.
const LOG_FORMAT: u32 = 2;

/// The owner of a store. Written to the marker file and to the log, and checked at every open.
///
/// The marker reveals a lost log. A node with a marker and without a log may have voted before, so
/// it refuses to start ([`OpenError::LogMissing`]).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Header {
    /// Assigned once by the federation and never reused.
    pub node: u64,
    /// SHA-256 of the genesis document.
    pub federation: [u8; 32],
}

impl fmt::Display for Header {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "node {} of federation {}", self.node, hex(&self.federation))
    }
}

impl Header {
    pub(crate) const BYTES: usize = 4 + 8 + 32;

    /// Returns the binary form for log files.
    pub(crate) fn to_bytes(self) -> [u8; Self::BYTES] {
        let mut bytes = [0; Self::BYTES];
        bytes[..4].copy_from_slice(&LOG_FORMAT.to_le_bytes());
        bytes[4..12].copy_from_slice(&self.node.to_le_bytes());
        bytes[12..].copy_from_slice(&self.federation);
        bytes
    }

    /// Parses the result of [`Header::to_bytes`].
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let rest = bytes.strip_prefix(&LOG_FORMAT.to_le_bytes())?;
        let (node, rest) = rest.split_first_chunk::<8>()?;
        let federation = <[u8; 32]>::try_from(rest).ok()?;
        Some(Self { node: u64::from_le_bytes(*node), federation })
    }

    /// Fails with [`OpenError::WrongHeader`] if `found` is a different owner.
    pub(crate) fn check(&self, found: &Self, dir: &Path) -> Result<(), OpenError> {
        if self == found {
            return Ok(());
        }
        Err(OpenError::WrongHeader {
            dir: dir.to_path_buf(),
            found: found.to_string(),
            wanted: self.to_string(),
        })
    }
}

/// Content of the marker file. **Never change its text form**: older releases read the format
/// number to refuse newer directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Marker {
    /// Format of the directory; [`crate::FORMAT`] for new ones.
    pub(crate) format: u32,
    pub(crate) header: Header,
}

impl Marker {
    pub(crate) fn path(dir: &Path) -> PathBuf {
        dir.join("node.header")
    }

    /// Writes the marker durably. It is text, so that an operator can see who owns the directory.
    pub(crate) fn write(self, dir: &Path, fault: Option<&FaultDisk>) -> Result<(), OpenError> {
        let path = Self::path(dir);
        replace_file(&path, self.to_text().as_bytes(), fault)
            .map_err(OpenError::io("writing", path))
    }

    /// Reads the marker, if there is one. Fails with [`OpenError::HeaderDamaged`] if its checksum
    /// does not match.
    pub(crate) fn read(dir: &Path) -> Result<Option<Self>, OpenError> {
        let path = Self::path(dir);
        match fs::read(&path) {
            Ok(bytes) => match std::str::from_utf8(&bytes).ok().and_then(Self::from_text) {
                Some(marker) => Ok(Some(marker)),
                None => Err(OpenError::HeaderDamaged(path)),
            },
            Err(source) if source.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(source) => Err(OpenError::Io { what: "reading", path, source }),
        }
    }

    fn to_text(self) -> String {
        let Self { format, header: Header { node, federation } } = self;
        let body =
            format!("verbund-store {format}\nnode {node}\nfederation {}\n", hex(&federation));
        let checksum = crc32fast::hash(body.as_bytes());
        format!("{body}checksum {checksum:08x}\n")
    }

    fn from_text(text: &str) -> Option<Self> {
        let (body, checksum) = text.split_at_checked(text.find("checksum ")?)?;
        let checksum = checksum.strip_prefix("checksum ")?.strip_suffix('\n')?;
        if checksum.len() != 8
            || u32::from_str_radix(checksum, 16).ok()? != crc32fast::hash(body.as_bytes())
        {
            return None;
        }
        let mut lines = body.lines();
        let format = lines.next()?.strip_prefix("verbund-store ")?.parse().ok()?;
        let node = lines.next()?.strip_prefix("node ")?.parse().ok()?;
        let federation = unhex(lines.next()?.strip_prefix("federation ")?)?;
        lines.next().is_none().then_some(Self { format, header: Header { node, federation } })
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::with_capacity(bytes.len() * 2), |mut text, byte| {
        // Writing to a String cannot fail.
        let _ = write!(text, "{byte:02x}");
        text
    })
}

fn unhex(text: &str) -> Option<[u8; 32]> {
    if text.len() != 64 || !text.is_ascii() {
        return None;
    }
    let mut bytes = [0; 32];
    for (index, byte) in bytes.iter_mut().enumerate() {
        *byte = u8::from_str_radix(text.get(index * 2..index * 2 + 2)?, 16).ok()?;
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marker() -> Marker {
        Marker { format: 1, header: Header { node: (7 << 32) | 9, federation: [0xa5; 32] } }
    }

    #[test]
    fn header_and_marker_round_trip() {
        let header = marker().header;
        assert_eq!(Header::from_bytes(&header.to_bytes()), Some(header));
        assert_eq!(Marker::from_text(&marker().to_text()), Some(marker()));
    }

    #[test]
    fn node_header_format_does_not_change() {
        assert_eq!(
            marker().to_text(),
            format!(
                "verbund-store 1\nnode 30064771081\nfederation {}\nchecksum 78cbc307\n",
                "a5".repeat(32)
            )
        );
    }

    #[test]
    fn every_flipped_bit_of_the_marker_is_detected() {
        let text = marker().to_text().into_bytes();
        for position in 0..text.len() {
            for bit in 0..8 {
                let mut damaged = text.clone();
                damaged[position] ^= 1 << bit;
                let read = std::str::from_utf8(&damaged).ok().and_then(Marker::from_text);
                // A flipped bit may only change the case of a hexadecimal digit in the checksum.
                assert!(read.is_none() || read == Some(marker()), "byte {position} bit {bit}");
            }
        }
    }
}
