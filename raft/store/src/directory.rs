//! Creates directories, and replaces small files durably.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use crate::fault::FaultDisk;

/// Extension of a file that [`write_file`] has not finished.
const UNFINISHED: &str = "new";

/// Makes the file names in a directory durable.
pub(crate) fn sync_dir(dir: &Path, fault: Option<&FaultDisk>) -> io::Result<()> {
    let handle = File::open(dir)?;
    sync_file(&handle, fault)
}

/// Calls `fsync`. Tests can inject a failure.
pub(crate) fn sync_file(file: &File, fault: Option<&FaultDisk>) -> io::Result<()> {
    match fault {
        Some(disk) => disk.sync_plain_file(file),
        None => file.sync_all(),
    }
}

/// Replaces the content of a small file durably. After a crash the file has the old or the new
/// content, never a mixture. If this fails, it may have either. `fault` is for tests.
pub fn replace_file(path: &Path, content: &[u8], fault: Option<&FaultDisk>) -> io::Result<()> {
    write_file(path, fault, |file| file.write_all(content))
}

/// Does the same as [`replace_file`] for content that `write` produces in pieces. If `write` fails,
/// the old content stays.
pub fn write_file(
    path: &Path,
    fault: Option<&FaultDisk>,
    write: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let dir = path.parent().unwrap_or_else(|| Path::new("."));
    let temporary = path.with_extension(UNFINISHED);
    let mut file = File::create(&temporary)?;
    write(&mut file).inspect_err(|_| drop(fs::remove_file(&temporary)))?;
    sync_file(&file, fault)?;
    drop(file);
    fs::rename(&temporary, path)?;
    sync_dir(dir, fault)
}

/// Removes the files that interrupted calls of [`write_file`] have left in a directory.
pub(crate) fn remove_unfinished(dir: &Path) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == UNFINISHED) {
            fs::remove_file(&path)?;
        }
    }
    Ok(())
}

/// Removes a file if it exists.
pub(crate) fn remove_if_there(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Creates a directory and its parents, accessible only to the owner. Makes its name durable.
pub(crate) fn make_dir(dir: &Path, fault: Option<&FaultDisk>) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    match dir.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => sync_dir(parent, fault),
        _ => Ok(()),
    }
}
