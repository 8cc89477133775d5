//! Converts the JSON files of formats before 3 to rows of tables.
//!
//! | file | table | key |
//! |---|---|---|
//! | `refusals.json`, a list | `refusals` | the cluster |
//! | `heads.json`, a list | `heads` | the node |
//! | `directives/HASH.json` | `directives` | the hash |
//! | `directives/HASH.receipts` | `receipts` | the hash |
// STORED: formats_2_and_3_open_with_equal_rows

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use serde_json::{Map, Value};

use super::Filled;
use crate::directory::{remove_if_there, sync_dir};
use crate::failure::OpenError;
use crate::fault::FaultDisk;

/// Files with a list, their table, and the field that becomes the key.
const LISTS: [(&str, &str, &str); 2] =
    [("refusals.json", "refusals", "cluster"), ("heads.json", "heads", "node")];
/// Extensions of the files in `directives`, and their table.
const DIRECTIVES: [(&str, &str); 2] = [("json", "directives"), ("receipts", "receipts")];

/// Reads all files. Renames a damaged one and continues without its rows.
pub(crate) fn read(dir: &Path) -> Result<Vec<Filled>, OpenError> {
    let mut tables = Vec::new();
    for (name, table, key) in LISTS {
        let path = dir.join(name);
        if fs::exists(&path).map_err(OpenError::io("reading", &path))? {
            tables.extend(usable(&path, |bytes| list(bytes, key))?.map(|rows| (table, rows)));
        }
    }
    for (ending, table) in DIRECTIVES {
        let mut rows = Vec::new();
        for path in directives(dir, ending).map_err(OpenError::io("listing", dir))? {
            let key =
                path.file_stem().and_then(|name| name.to_str()).unwrap_or_default().to_owned();
            rows.extend(usable(&path, directive)?.map(|json| (key, json)));
        }
        tables.push((table, rows));
    }
    Ok(tables)
}

/// Removes the files, once their rows are durable.
pub(crate) fn remove(dir: &Path, fault: Option<&FaultDisk>) -> io::Result<()> {
    let mut all: Vec<PathBuf> = LISTS.iter().map(|(name, ..)| dir.join(name)).collect();
    for (ending, _) in DIRECTIVES {
        all.extend(directives(dir, ending)?);
    }
    let mut removed = false;
    for path in all {
        removed |= fs::exists(&path)?;
        remove_if_there(&path)?;
    }
    if removed {
        // This fails if the directory still contains renamed, damaged files. They stay.
        drop(fs::remove_dir(dir.join("directives")));
        sync_dir(dir, fault)?;
    }
    Ok(())
}

fn directives(dir: &Path, ending: &str) -> io::Result<Vec<PathBuf>> {
    let entries = match fs::read_dir(dir.join("directives")) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|found| found == ending));
    Ok(paths)
}

/// Parses a file with `read`. Renames a damaged file and returns `None`.
fn usable<T>(
    path: &Path,
    read: impl FnOnce(&[u8]) -> serde_json::Result<T>,
) -> Result<Option<T>, OpenError> {
    let bytes = fs::read(path).map_err(OpenError::io("reading", path))?;
    read(&bytes).map(Some).or_else(|error| {
        tracing::error!(path = %path.display(), %error,
            "a file of an earlier release is damaged; renaming it to *.unusable and continuing without its content");
        fs::rename(path, path.with_extension("unusable")).map_err(OpenError::io("setting aside", path))?;
        Ok(None)
    })
}

fn list(bytes: &[u8], key: &str) -> serde_json::Result<Vec<(String, Vec<u8>)>> {
    let all: Vec<Map<String, Value>> = serde_json::from_slice(bytes)?;
    let row = |row: Map<String, Value>| {
        let name =
            row.get(key).map(|name| name.as_str().map_or_else(|| name.to_string(), str::to_owned));
        Ok((name.unwrap_or_default(), serde_json::to_vec(&row)?))
    };
    all.into_iter().map(row).collect()
}

/// Removes the field `v`, the version, which was always 1.
fn directive(bytes: &[u8]) -> serde_json::Result<Vec<u8>> {
    let mut whole: Value = serde_json::from_slice(bytes)?;
    if let Some(stored) = whole.as_object_mut() {
        stored.remove("v");
    }
    serde_json::to_vec(&whole)
}
