//! Writes the state as records, and restores it from them. Each record can be written and read on
//! its own, so neither side needs a second copy of the state in memory.
//!
//! ```text
//! 0x00 version header       where the log stood, and the genesis bytes
//! tag key value             one for each entry of each table: the same bytes that the state's hash covers
//! 0xff trailer              how many entries, the state's hash, SHA-256 of the header
//! ```

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_identity::{Genesis, sha256};
use verbund_model::Hash;

use crate::state::{Progress, State};
pub use crate::table::Change;
use crate::tables::Tables;

/// The version of the format, in the header record.
pub const FORMAT: u8 = 1;
const HEADER: u8 = 0x00;
const TRAILER: u8 = 0xff;

#[derive(Serialize, Deserialize)]
struct Header {
    progress: Progress,
    genesis: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
struct Trailer {
    entries: u64,
    state: Hash,
    header: Hash,
}

/// Why records are not a snapshot.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RestoreError {
    #[error(
        "record {record} of the snapshot has tag {tag:?} where {wanted} was wanted: the file is not one whole snapshot"
    )]
    Order {
        /// Number of the record, from 0.
        record: u64,
        /// Its first byte, if it has one.
        tag: Option<u8>,
        /// The expected record.
        wanted: &'static str,
    },
    #[error("the snapshot has format {found}, and this daemon knows {FORMAT}: update the daemon")]
    Format { found: u8 },
    #[error(
        "the snapshot is of a federation that switched on format {found}, and this daemon knows {known}: update it"
    )]
    SwitchedOn { found: u32, known: u32 },
    #[error("record {record} of the snapshot cannot be read: {reason}")]
    Record {
        /// Number of the record, from 0.
        record: u64,
        reason: String,
    },
    #[error("the snapshot ends after {records} records, without its trailer: fetch it again")]
    Cut { records: u64 },
    #[error(
        "the snapshot is damaged: its {what} is {found}, but its trailer says {wanted}: fetch it again"
    )]
    Damaged {
        /// The name of the compared value.
        what: &'static str,
        found: String,
        wanted: String,
    },
}

impl State {
    /// Returns the records of a snapshot, created one at a time.
    pub fn records(&self) -> impl Iterator<Item = Vec<u8>> + use<'_> {
        self.changed_records(None).map(|(mut record, rest)| {
            record.extend(rest.unwrap_or_default());
            record
        })
    }

    /// Returns the records that differ from those of `before`, or all if it is `None`. In a store
    /// that keeps records by name, they turn the old state into this one. The first is the header,
    /// the last is the trailer.
    pub fn changed_records<'a>(
        &'a self,
        before: Option<&'a Self>,
    ) -> impl Iterator<Item = Change> + use<'a> {
        let header = self.header_record();
        let trailer = Trailer {
            entries: self.tables.len() as u64,
            state: self.tables.sum().to_hash(),
            header: sha256(&header),
        };
        // Writing plain structures to a growing vector cannot fail.
        let trailer = postcard::to_vec(&trailer).unwrap_or_default();
        let named = |tag, rest| std::iter::once((vec![tag], Some(rest)));
        let entries = self.tables.changes(before.map(|before| &before.tables));
        named(HEADER, header[1..].to_vec()).chain(entries).chain(named(TRAILER, trailer))
    }

    fn header_record(&self) -> Vec<u8> {
        let header = Header { progress: self.progress, genesis: self.genesis.to_vec() };
        postcard::serialize_with_flavor(&header, vec![HEADER, FORMAT]).unwrap_or_default()
    }
}

/// Builds a state from the records of a snapshot.
#[derive(Debug, Default)]
pub struct Restore {
    header: Option<(Progress, Arc<[u8]>, Hash)>,
    tables: Tables,
    trailer: Option<(u64, Hash, Hash)>,
    records: u64,
}

impl Restore {
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns true once the last record was added.
    #[must_use]
    pub const fn is_whole(&self) -> bool {
        self.trailer.is_some()
    }

    /// Adds the next record. After an error, the restore cannot be continued.
    pub fn push(&mut self, record: &[u8]) -> Result<(), RestoreError> {
        let number = self.records;
        self.records += 1;
        let tag = record.first().copied();
        let order = |wanted| RestoreError::Order { record: number, tag, wanted };

        if self.trailer.is_some() {
            return Err(order("nothing"));
        }

        match (tag, self.header.is_some()) {
            (Some(HEADER), false) => self.header = Some(read_header(record)?),
            (_, false) => return Err(order("the header")),
            (Some(TRAILER), true) => {
                let trailer: Trailer = read(number, &record[1..])?;
                self.trailer = Some((trailer.entries, trailer.state, trailer.header));
            }
            (None | Some(HEADER), true) => return Err(order("an entry or the trailer")),
            (Some(_), true) => {
                let wrong = |reason| RestoreError::Record { record: number, reason };
                self.tables.restore(record).map_err(wrong)?;
            }
        }
        Ok(())
    }

    /// Returns the state if the records were a complete, undamaged snapshot. Only signed heads
    /// prove that it is the *federation's* state.
    pub fn finish(self) -> Result<State, RestoreError> {
        let cut = RestoreError::Cut { records: self.records };
        let (Some((progress, genesis, header)), Some((entries, state, wanted_header))) =
            (self.header, self.trailer)
        else {
            return Err(cut);
        };

        same("number of entries", &(self.tables.len() as u64), &entries)?;
        same("header", &header, &wanted_header)?;
        same("state hash", &self.tables.sum().to_hash(), &state)?;
        same("number of federations", &self.tables.federation.len(), &1)?;
        same("number of timings", &self.tables.timings.len(), &1)?;
        same("number of memberships", &self.tables.single.len(), &1)?;

        let switched_on = self.tables.single.get(&()).map_or(0, |single| single.format);
        if switched_on > crate::format::FORMAT {
            return Err(RestoreError::SwitchedOn {
                found: switched_on,
                known: crate::format::FORMAT,
            });
        }

        let index = self.tables.index();
        let state = State { genesis, progress, tables: self.tables, index };
        same("genesis", &state.federation().value.id.0, &sha256(&state.genesis))?;
        Ok(state)
    }
}

fn same<T: PartialEq + ToString>(
    what: &'static str,
    found: &T,
    wanted: &T,
) -> Result<(), RestoreError> {
    if found == wanted {
        return Ok(());
    }
    Err(RestoreError::Damaged { what, found: found.to_string(), wanted: wanted.to_string() })
}

fn read_header(record: &[u8]) -> Result<(Progress, Arc<[u8]>, Hash), RestoreError> {
    match record.get(1) {
        Some(&FORMAT) => {}
        Some(&found) => return Err(RestoreError::Format { found }),
        None => {
            return Err(RestoreError::Record { record: 0, reason: "it has no format".to_owned() });
        }
    }
    let header: Header = read(0, &record[2..])?;
    let genesis = Genesis::from_bytes(&header.genesis);
    genesis.map_err(|e| RestoreError::Record { record: 0, reason: e.to_string() })?;
    Ok((header.progress, header.genesis.into(), sha256(record)))
}

fn read<'de, T: Deserialize<'de>>(record: u64, bytes: &'de [u8]) -> Result<T, RestoreError> {
    match postcard::take_from_bytes::<T>(bytes) {
        Ok((value, [])) => Ok(value),
        Ok((_, rest)) => Err(RestoreError::Record {
            record,
            reason: format!("{} bytes follow its end", rest.len()),
        }),
        Err(error) => Err(RestoreError::Record { record, reason: error.to_string() }),
    }
}
