//! Readable forms of the audit log ([`listing`], [`exclusion`]), and the source of its export.

mod concerned;
mod describe;
pub mod exclusion;
pub mod listing;
mod source;

pub use source::{ExportKind, RecordCache, download, export, failure, open, verified};
