//! Durable tables for smaller data of a node, in one redb database.
//!
//! To store a type, declare a [`Table`] next to it, read the rows at the start, and write changes:
//!
//! ```text
//! const RECEIPTS: Table<Receipt> = Table::new("receipts", 1);
//!
//! for row in tables.rows(&RECEIPTS)?.unwrap_or_default() { … }
//! tables.write(&RECEIPTS, [(hash, Some(&receipt))])?;      // durable when it returns
//! ```
//!
//! A row consists of a version and JSON. **To change the format of a row**, add a field with
//! `#[serde(default)]`. For any other change, raise the version of the table and let
//! [`Table::reading`] convert older rows; they stay unchanged until they are written again. If
//! older releases must not open the directory, raise [`crate::FORMAT`], too.

mod old_files;

use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::{ReadableTable as _, TableDefinition, TableError};
use serde::Serialize;
use serde::de::{DeserializeOwned, Error as _};

use crate::database::Database;
use crate::failure::{Fatal, OpenError, StoreFailure};
use crate::fault::FaultDisk;

/// Name and row format of a table.
pub struct Table<R> {
    name: &'static str,
    version: u32,
    older: Older<R>,
}

/// Converts a row of an older version.
type Older<R> = fn(version: u32, json: &[u8]) -> serde_json::Result<R>;

impl<R: Serialize + DeserializeOwned> Table<R> {
    /// Declares a table whose rows all have this version.
    pub const fn new(name: &'static str, version: u32) -> Self {
        let older = |version, _: &[u8]| {
            Err(serde_json::Error::custom(format!("unknown version {version}")))
        };
        Self { name, version, older }
    }

    /// Sets a function that reads rows of older versions.
    #[must_use]
    pub const fn reading(self, older: Older<R>) -> Self {
        Self { older, ..self }
    }

    fn read(&self, version: u32, json: &[u8]) -> serde_json::Result<R> {
        if version == self.version {
            serde_json::from_slice(json)
        } else {
            (self.older)(version, json)
        }
    }
}

#[derive(Debug)]
pub struct Row<R> {
    pub key: String,
    /// The content, or the reason why it cannot be read, such as an unknown version.
    pub value: serde_json::Result<R>,
}

/// All tables of a node; clones share them.
#[derive(Clone)]
pub struct Tables(Arc<Database>);

type Definition = TableDefinition<'static, &'static str, (u32, &'static [u8])>;

impl Tables {
    /// Opens the database in `dir`. Creates an empty one if it was lost or moved away. Code that
    /// must not lose its rows, such as refused leases, notices this because [`Self::rows`] returns
    /// `None`.
    pub(crate) fn open(
        dir: &Path,
        fatal: Fatal,
        fault: Option<&FaultDisk>,
    ) -> Result<Self, OpenError> {
        let path = path(dir);
        if !fs::exists(&path).map_err(OpenError::io("reading", &path))? {
            tracing::warn!(path = %path.display(),
                "the database with this node's directives and lease refusals is missing; creating an empty one");
            return Self::make(dir, &[], fatal, fault);
        }
        let database =
            Database::open(&path, fatal, fault.map(FaultDisk::tables).as_ref(), unusable)?;
        Ok(Self(Arc::new(database)))
    }

    /// Creates the database with these rows of version 1, replacing an existing one. The new
    /// database is complete and durable, or does not exist.
    pub(crate) fn make(
        dir: &Path,
        tables: &[Filled],
        fatal: Fatal,
        fault: Option<&FaultDisk>,
    ) -> Result<Self, OpenError> {
        let below = fault.map(FaultDisk::tables);
        let made =
            Database::make(&path(dir), fatal, (below.as_ref(), fault), unusable, |transaction| {
                fill(transaction, tables)
            });
        Ok(Self(Arc::new(made?)))
    }

    /// Returns all rows of a table, ordered by key, or `None` if the table was never written.
    ///
    /// # Errors
    /// The store was closed or has stopped, or the disk fails, which stops the store.
    pub fn rows<R: Serialize + DeserializeOwned>(
        &self,
        table: &Table<R>,
    ) -> Result<Option<Vec<Row<R>>>, StoreFailure> {
        self.0.read(format_args!("reading table {}", table.name), |transaction| {
            let rows = match transaction.open_table(definition(table.name)) {
                Err(TableError::TableDoesNotExist(_)) => return Ok(None),
                opened => opened?,
            };
            let mut all = Vec::new();
            for row in rows.iter()? {
                let (key, value) = row?;
                let (version, json) = value.value();
                all.push(Row { key: key.value().to_owned(), value: table.read(version, json) });
            }
            Ok(Some(all))
        })
    }

    /// Writes rows, or removes those that are `None`. Applies all changes durably, or none. Creates
    /// the table even if there are no rows. Blocks on the disk.
    ///
    /// # Errors
    /// The store was closed or has stopped, or the disk fails, which stops the store.
    pub fn write<'a, R: Serialize + DeserializeOwned + 'a>(
        &self,
        table: &Table<R>,
        rows: impl IntoIterator<Item = (&'a str, Option<&'a R>)>,
    ) -> Result<(), StoreFailure> {
        let json =
            |(key, row): (&'a str, Option<&R>)| Ok((key, row.map(serde_json::to_vec).transpose()?));
        let rows: serde_json::Result<Vec<_>> = rows.into_iter().map(json).collect();
        let rows = rows.map_err(|error| {
            let what = format!("writing table {}", table.name);
            StoreFailure::Failed { what, why: error.to_string() }
        })?;

        let written = self.0.write(format_args!("writing table {}", table.name), |transaction| {
            let mut stored = transaction.open_table(definition(table.name))?;
            for (key, json) in &rows {
                match json {
                    Some(json) => drop(stored.insert(key, (table.version, &json[..]))?),
                    None => drop(stored.remove(key)?),
                }
            }
            Ok(true)
        });
        written.map(drop)
    }

    /// Closes the database. Remaining handles then return that the store is closed.
    pub(crate) fn close(&self) {
        self.0.close();
    }
}

impl fmt::Debug for Tables {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tables").finish_non_exhaustive()
    }
}

fn unusable(path: PathBuf, why: String) -> OpenError {
    OpenError::Tables { path, why }
}

const fn definition(name: &'static str) -> Definition {
    TableDefinition::new(name)
}

fn path(dir: &Path) -> PathBuf {
    dir.join("node.redb")
}

/// Name of a table, and key and JSON of each row.
type Filled = (&'static str, Vec<(String, Vec<u8>)>);

fn fill(transaction: &redb::WriteTransaction, tables: &[Filled]) -> Result<(), redb::Error> {
    for (table, rows) in tables {
        let mut stored = transaction.open_table(definition(table))?;
        for (key, json) in rows {
            stored.insert(&key[..], (1, &json[..]))?;
        }
    }
    Ok(())
}

pub(crate) use old_files::{read as read_old_files, remove as remove_old_files};
