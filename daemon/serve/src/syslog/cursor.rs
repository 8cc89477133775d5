//! Stores how far the sink has sent the audit records.

use std::fs;
use std::io;
use std::path::PathBuf;

use verbund_store::{StoreFailure, Table, Tables};

/// Index of the last record that was sent, by receiver.
const CURSORS: Table<u64> = Table::new("cursors", 1);
const SYSLOG: &str = "syslog";

#[derive(Debug, thiserror::Error)]
pub enum CursorError {
    #[error("cannot read the syslog cursor {path}: {reason}")]
    File { path: PathBuf, reason: String },
    /// A later release wrote the row.
    #[error("cannot read the syslog cursor: {0}")]
    Row(#[from] serde_json::Error),
    #[error(transparent)]
    Store(#[from] StoreFailure),
}

/// The index of the last record that was sent.
#[derive(Clone, Debug)]
pub struct Cursor {
    tables: Tables,
    file: PathBuf,
}

impl Cursor {
    /// Creates a cursor in the tables. An index in `file` replaces the stored one, once. Earlier
    /// releases stored the cursor there, and an operator can write the file to send records again.
    pub fn new(tables: Tables, file: PathBuf) -> Self {
        Self { tables, file }
    }

    /// Returns the index of the last record that was sent, or 0. Fails if the file is damaged,
    /// because a guess would silently repeat or lose records.
    pub fn sent(&self) -> Result<u64, CursorError> {
        self.take_over()?;
        let rows = self.tables.rows(&CURSORS)?.unwrap_or_default();
        Ok(rows
            .into_iter()
            .find(|row| row.key == SYSLOG)
            .map(|row| row.value)
            .transpose()?
            .unwrap_or(0))
    }

    /// Stores that everything up to `index` was sent.
    pub fn set(&self, index: u64) -> Result<(), CursorError> {
        Ok(self.tables.write(&CURSORS, [(SYSLOG, Some(&index))])?)
    }

    fn take_over(&self) -> Result<(), CursorError> {
        let error = |reason: String| CursorError::File { path: self.file.clone(), reason };
        let text = match fs::read_to_string(&self.file) {
            Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(()),
            read => read.map_err(|e| error(e.to_string()))?,
        };
        let sent = text.trim().parse().map_err(|_| {
            error("not a number; write the index of the last record that was sent".into())
        })?;
        self.set(sent)?;
        // The deletion must be durable before anything is sent. Otherwise, the old index could
        // return.
        let parent = self.file.parent().unwrap_or(&self.file);
        let gone = fs::remove_file(&self.file).and_then(|()| fs::File::open(parent)?.sync_all());
        gone.map_err(|e| error(e.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use verbund_store::{Header, Store, StoreOptions};

    use super::*;

    #[test]
    fn cursor_file_overrides_the_stored_index() {
        let (folder, header) =
            (tempfile::tempdir().unwrap(), Header { node: 1, federation: [0; 32] });
        let path = folder.path().join("cursor");
        let store =
            Store::create(&folder.path().join("state"), header, StoreOptions::default()).unwrap();
        let cursor = || Cursor::new(store.tables().clone(), path.clone());
        assert_eq!(cursor().sent().unwrap(), 0);
        cursor().set(42).unwrap();
        assert_eq!(cursor().sent().unwrap(), 42);
        fs::write(&path, "17\n").unwrap();
        assert_eq!(cursor().sent().unwrap(), 17);
        assert!(!path.exists());
        fs::write(&path, "forty-two").unwrap();
        assert!(cursor().sent().unwrap_err().to_string().contains("not a number"));
    }
}
