//! Makes a private copy of a chart, and computes its digest. It leaves out what `.helmignore`
//! names, follows only links that stay inside the chart, and limits the size.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};
use verbund_model::FileText;
use verbund_texts::t;

use super::Ignore;

const IGNORE: &str = ".helmignore";
/// A chart may be the root of its repository.
const GIT: &str = ".git";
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
    pub files: Files,
}

/// The content of a chart.
pub enum Files {
    Packed(Vec<u8>),
    /// The keys are paths within the chart.
    Folder(BTreeMap<String, Vec<u8>>),
}

/// Copies the chart at `source` into `desk`. Fails if there is none, if it is too large, or if it
/// contains anything but files, directories and links to its own ones.
pub fn into(source: &Path, desk: &Path) -> Result<Copied, String> {
    let root = fs::canonicalize(source).map_err(|error| unreadable(source, &error))?;
    let mut left = MAX_BYTES;
    if root.is_file() {
        let bytes = contents(&root, &mut left)?;
        let path = desk.join("chart.tgz");
        fs::write(&path, &bytes).map_err(|error| unreadable(&path, &error))?;
        let digest = text(&Sha256::digest(&bytes));
        return Ok(Copied { path, digest, files: Files::Packed(bytes) });
    }

    let (ignore, files) = (Ignore::parse(""), BTreeMap::new());
    let mut walk = Walk { root: &root, ignore, files, links: 0, left };
    walk.read_rules()?;
    walk.folder(&root, "", 0)?;
    let files = walk.files;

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
    Ok(Copied { path, digest: text(&hash.finalize()), files: Files::Folder(files) })
}

fn text(hash: &[u8]) -> String {
    format!("sha256:{}", HEXLOWER.encode(hash))
}

/// Reads the files of a chart's directory.
struct Walk<'a> {
    /// It contains no links.
    root: &'a Path,
    ignore: Ignore,
    files: BTreeMap<String, Vec<u8>>,
    /// The number of links that were followed.
    links: usize,
    /// The number of bytes that the chart may still have.
    left: u64,
}

impl Walk<'_> {
    /// Reads `.helmignore`. The copy gets it in any case, so that Helm reports invalid rules.
    fn read_rules(&mut self) -> Result<(), String> {
        let path = self.root.join(IGNORE);
        if path.is_file() {
            let bytes = contents(&self.resolved(path)?, &mut self.left)?;
            self.ignore = Ignore::parse(&FileText::decode(&bytes).lossy());
            self.files.insert(IGNORE.to_owned(), bytes);
        }
        Ok(())
    }

    /// Reads every file below a directory. `prefix` is its path within the chart.
    fn folder(&mut self, directory: &Path, prefix: &str, depth: usize) -> Result<(), String> {
        if depth > MAX_DEPTH {
            return Err(t!("chart-deep", path = prefix, most = MAX_DEPTH));
        }

        for entry in fs::read_dir(directory).map_err(|error| unreadable(directory, &error))? {
            let entry = entry.map_err(|error| unreadable(directory, &error))?;
            let (at, name) = (entry.path(), entry.file_name());
            let name = format!("{prefix}{}", name.to_string_lossy());
            if at.ends_with(GIT) || name == IGNORE || self.ignore.skips(&name, at.is_dir()) {
                continue;
            }
            if entry.file_name().to_str().is_none() {
                return Err(t!("chart-name", path = at.display().to_string()));
            }

            let at = self.resolved(at)?;
            if at.is_dir() {
                self.folder(&at, &format!("{name}/"), depth + 1)?;
            } else if at.is_file() {
                self.files.insert(name, contents(&at, &mut self.left)?);
            } else {
                return Err(t!("chart-special", path = at.display().to_string()));
            }

            if self.files.len().max(self.links) > MAX_FILES {
                return Err(t!("chart-many", most = MAX_FILES));
            }
        }
        Ok(())
    }

    /// Returns the target of a link, or else the path itself. Fails if the target is not a part of
    /// the chart. Git's files may contain a login.
    fn resolved(&mut self, path: PathBuf) -> Result<PathBuf, String> {
        if !path.is_symlink() {
            return Ok(path);
        }
        self.links += 1;

        let target = fs::canonicalize(&path).map_err(|error| unreadable(&path, &error))?;
        match target.strip_prefix(self.root) {
            Ok(inner) if !inner.iter().any(|part| part == GIT) => Ok(target),
            _ => Err(t!("chart-link", path = path.display().to_string())),
        }
    }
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
