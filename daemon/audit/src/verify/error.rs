//! Errors in an export.

use verbund_model::{FederationId, NodeId};

use verbund_texts::t;

/// The first error in an export. [`Bad::first_record`] returns the record.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Bad {
    #[error("{}", t!("bad-io", reason = .reason.as_str()))]
    Io { reason: String },
    #[error("{}", t!("bad-no-export"))]
    NoExport,
    #[error("{}", t!("bad-genesis", reason = .reason.as_str()))]
    Genesis { reason: String },
    /// The export belongs to another federation.
    #[error("{}", t!("bad-federation", found = .found.to_string(), wanted = .wanted.to_string()))]
    Federation { found: FederationId, wanted: FederationId },
    /// The state at which the export begins is invalid.
    #[error("{}", t!("bad-start", reason = .reason.as_str()))]
    Start { reason: String },
    /// A record differs from the one that was written.
    #[error("{}", t!("bad-record", index = *.index, reason = .reason.as_str()))]
    Record { index: u64, reason: String },
    #[error("{}", t!("bad-missing", wanted = *.wanted, found = *.found))]
    Missing {
        /// Index of the missing record.
        wanted: u64,
        /// Index of the record in its place.
        found: u64,
    },
    #[error("{}", t!("bad-missing-before-head", wanted = *.wanted, head = *.head))]
    MissingBeforeHead {
        /// Index of the missing record.
        wanted: u64,
        /// Index of the signed head in its place.
        head: u64,
    },
    #[error("{}", t!("bad-head", index = *.index, reason = .reason.as_str()))]
    Head {
        /// The node that signed it, if the head is readable.
        node: Option<NodeId>,
        /// Index of the record before the head.
        index: u64,
        reason: String,
    },
    /// The manifest of the backup is invalid.
    #[error("{}", t!("bad-manifest", reason = .reason.as_str()))]
    Manifest { reason: String },
    /// Another site signed a different history.
    #[error("{}", t!("bad-rewritten", from = *.from, to = *.to, node = .node.to_string()))]
    Rewritten {
        /// The first wrong record is between this index and `to`.
        from: u64,
        to: u64,
        /// The node that signed the other history.
        node: NodeId,
    },
    /// Too few sites signed the end of the export.
    #[error("{}", t!("bad-unsigned", from = *.from, to = *.to, signed = *.signed, sites = *.sites))]
    Unsigned {
        /// First index without a majority.
        from: u64,
        /// Last index of the export.
        to: u64,
        /// Number of sites that signed.
        signed: usize,
        /// Number of sites that can sign.
        sites: usize,
    },
    /// The export is incomplete.
    #[error("{}", t!("bad-cut", place = place(*.after)))]
    Cut {
        /// Index of the last complete record, if there is one.
        after: Option<u64>,
    },
    /// The header of a frame contains an impossible size.
    #[error("{}", t!("bad-frame-size", place = place(*.after), length = *.length))]
    FrameSize {
        length: u32,
        /// Index of the last complete record, if there is one.
        after: Option<u64>,
    },
    /// A frame is of an unknown kind, or in the wrong place.
    #[error("{}", t!("bad-frame", place = place(*.after), kind = format!("{:#04x}", .kind)))]
    Frame {
        kind: u8,
        /// Index of the last complete record, if there is one.
        after: Option<u64>,
    },
    /// The checksum in the last frame is wrong.
    #[error("{}", t!("bad-end", place = place(*.after)))]
    End {
        /// Index of the last complete record, if there is one.
        after: Option<u64>,
    },
    /// There is data after the last frame.
    #[error("{}", t!("bad-trailing"))]
    Trailing,
    /// The export is valid, but ends before the required index.
    #[error("{}", t!("bad-too-short", ends = *.ends, wanted = *.wanted))]
    TooShort {
        /// Last index of the export.
        ends: u64,
        /// The required index.
        wanted: u64,
    },
}

impl Bad {
    /// Returns the index of the first wrong record, as far as it is known. Returns `None` if no
    /// record is wrong.
    #[must_use]
    pub fn first_record(&self) -> Option<u64> {
        match self {
            Self::Record { index, .. } => Some(*index),
            Self::Missing { wanted, .. } | Self::MissingBeforeHead { wanted, .. } => Some(*wanted),
            Self::Rewritten { from, .. } | Self::Unsigned { from, .. } => Some(*from),
            Self::Cut { after } | Self::FrameSize { after, .. } | Self::Frame { after, .. } => {
                Some(after.map_or(0, |index| index + 1))
            }
            Self::Io { .. }
            | Self::NoExport
            | Self::Genesis { .. }
            | Self::Federation { .. }
            | Self::Start { .. }
            | Self::Head { .. }
            | Self::Manifest { .. }
            | Self::End { .. }
            | Self::Trailing
            | Self::TooShort { .. } => None,
        }
    }
}

fn place(after: Option<u64>) -> String {
    after.map_or_else(|| t!("bad-place-start"), |index| t!("bad-place-after", index = index))
}
