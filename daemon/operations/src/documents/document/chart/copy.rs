//! Makes a private copy of a chart, and computes its digest. Links are refused, and the size is
//! limited.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};
use verbund_texts::t;

const MAX_FILES: usize = 2_000;
const MAX_BYTES: u64 = 16 << 20;
const MAX_DEPTH: usize = 16;

/// A private copy of a chart.
pub struct Copied {
    /// The copied directory or packed file.
    pub path: PathBuf,
    /// `sha256:` and the hash. It covers the bytes of a packed file, or the paths and contents of
    /// all files in a directory.
    pub digest: String,
}

/// Copies the chart at `source` into `desk`. Fails if there is none, if it is too large, or if it
/// contains anything but files and directories.
pub fn into(source: &Path, desk: &Path) -> Result<Copied, String> {
    let kind = fs::symlink_metadata(source).map_err(|error| unreadable(source, &error))?;
    if kind.is_file() {
        let mut left = MAX_BYTES;
        let bytes = contents(source, &mut left)?;
        let path = desk.join("chart.tgz");
        fs::write(&path, &bytes).map_err(|error| unreadable(&path, &error))?;
        return Ok(Copied { path, digest: text(&Sha256::digest(&bytes)) });
    }

    let (mut files, mut left) = (BTreeMap::new(), MAX_BYTES);
    gather(source, "", &mut files, &mut left, 0)?;

    let path = desk.join("chart");
    let mut hash = Sha256::new();
    for (name, bytes) in &files {
        for part in [name.as_bytes(), bytes] {
            hash.update((part.len() as u64).to_le_bytes());
            hash.update(part);
        }
        let to = path.join(name);
        let made =
            to.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&to, bytes));
        made.map_err(|error| unreadable(&to, &error))?;
    }
    Ok(Copied { path, digest: text(&hash.finalize()) })
}

fn text(hash: &[u8]) -> String {
    format!("sha256:{}", HEXLOWER.encode(hash))
}

/// Reads every file below a directory. The keys are paths within the chart.
fn gather(
    directory: &Path,
    prefix: &str,
    files: &mut BTreeMap<String, Vec<u8>>,
    left: &mut u64,
    depth: usize,
) -> Result<(), String> {
    if depth > MAX_DEPTH {
        return Err(t!("chart-deep", path = directory.display().to_string(), most = MAX_DEPTH));
    }

    for entry in fs::read_dir(directory).map_err(|error| unreadable(directory, &error))? {
        let entry = entry.map_err(|error| unreadable(directory, &error))?;
        let at = entry.path();
        let name = entry
            .file_name()
            .into_string()
            .map_err(|_| t!("chart-name", path = at.display().to_string()))?;
        // A chart may be the root of its repository.
        if name == ".git" {
            continue;
        }
        let name = format!("{prefix}{name}");
        // This is the type of the entry itself, because links are not followed.
        let kind = entry.file_type().map_err(|error| unreadable(&at, &error))?;

        if kind.is_symlink() {
            return Err(t!("chart-link", path = at.display().to_string()));
        } else if kind.is_dir() {
            gather(&at, &format!("{name}/"), files, left, depth + 1)?;
        } else if kind.is_file() {
            if files.len() >= MAX_FILES {
                return Err(t!("chart-many", most = MAX_FILES));
            }
            files.insert(name, contents(&at, left)?);
        } else {
            return Err(t!("chart-special", path = at.display().to_string()));
        }
    }
    Ok(())
}

/// Reads a file. `left` is the number of bytes that the chart may still have.
fn contents(path: &Path, left: &mut u64) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let file = open(path).map_err(|error| unreadable(path, &error))?;
    file.take(*left + 1).read_to_end(&mut bytes).map_err(|error| unreadable(path, &error))?;
    *left = left
        .checked_sub(bytes.len() as u64)
        .ok_or_else(|| t!("chart-large", most = MAX_BYTES >> 20))?;
    Ok(bytes)
}

/// Opens a file. Fails if it has become a link since it was checked.
fn open(path: &Path) -> std::io::Result<File> {
    use rustix::fs::{Mode, OFlags};
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    Ok(rustix::fs::open(path, flags, Mode::empty())?.into())
}

fn unreadable(path: &Path, error: &std::io::Error) -> String {
    t!("chart-unreadable", path = path.display().to_string(), reason = error.to_string())
}
