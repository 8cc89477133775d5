//! Readable forms of the audit log ([`listing`], [`exclusion`], [`outage`]), and the source of its export.

mod concerned;
mod describe;
pub mod exclusion;
pub mod listing;
pub mod outage;
mod source;
mod starts;

pub use source::{ExportKind, RecordCache, download, export, failure, open, verified};
