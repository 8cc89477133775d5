//! Everything that a node keeps on its disk: the Raft log, the state, the audit archive, and tables
//! for smaller data.
//!
//! A directory belongs to one node ([`Header`]). Only one process can open it at a time.
//!
//! | path | content | type |
//! |---|---|---|
//! | `node.header` | the node whose log must be here, and the directory's format | [`Header`] |
//! | `log-*.seg` | log records, the vote and the committed id | [`LogStore`] |
//! | `log.state` | number of the last commit, and whether the next start must copy the log | – |
//! | `state.redb` | the rows of the state at one position of the log | [`Image`] |
//! | `archive/` | audit records in segments, checkpoints, and the state from which the archive starts | [`Archive`] |
//! | `node.redb` | tables for smaller data: refused leases, directives, log heads of other nodes … | [`Tables`] |
//! | `release` | the release that wrote the directory's format ([`FORMAT`]) | – |
//!
//! **Durability** (invariants I2, I13, I15): whatever was acknowledged is on the disk. After damage
//! or a failed fsync the node stops and does not vote. The first failed fsync stops the whole store
//! and calls `on_fatal` once. The next open then copies the log to a new file before using it,
//! because the page cache may still show data that the disk has lost. Only a new file that is not
//! in use yet, such as `state.redb.part`, is discarded instead.
//!
//! Payloads, votes, memberships and records are opaque bytes here.
//!
//! **Never in this crate**: openraft, the state machine, an async runtime, the network, or a
//! decision that depends on a clock.

mod archive;
mod database;
mod directory;
mod disk;
mod failure;
pub mod fault;
mod file;
mod header;
mod image;
mod lock;
mod log;
mod sha256;
mod sidecar;
mod store;
mod tables;

pub use archive::{Appended, Archive, ArchiveError, ArchiveOptions, Records, SegmentInfo};
pub use directory::{replace_file, write_file};
pub use disk::{DiskWatch, FreeSpace};
pub use failure::{OnFatal, OpenError, StoreFailure};
pub use header::Header;
pub use image::{Image, ImageError};
pub use log::{AppendDone, LogId, LogRecord, LogStats, LogStore};
pub use store::{FORMAT, Store, StoreOptions};
pub use tables::{Row, Table, Tables};
