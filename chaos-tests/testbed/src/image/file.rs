//! Files of an image.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Component, Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageFile {
    path: PathBuf,
    entry: Entry,
}

/// An entry of an image.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    Copy { source: PathBuf, mode: u32 },
    Bytes { bytes: Vec<u8>, mode: u32 },
    Link { target: PathBuf },
    Directory { mode: u32 },
}

impl ImageFile {
    /// Returns a copy of `source`, a file of this machine, at `path` in the image.
    #[must_use]
    pub fn copy(source: &Path, path: &str, mode: u32) -> Self {
        Self { path: inside(path), entry: Entry::Copy { source: source.to_owned(), mode } }
    }

    /// Returns a file with this content.
    #[must_use]
    pub fn text(path: &str, text: &str, mode: u32) -> Self {
        Self { path: inside(path), entry: Entry::Bytes { bytes: text.as_bytes().to_vec(), mode } }
    }

    /// Returns a symbolic link to `target`.
    #[must_use]
    pub fn link(target: &str, path: &str) -> Self {
        Self { path: inside(path), entry: Entry::Link { target: target.into() } }
    }

    /// Returns the program `source` at `path`, with the shared libraries and the loader that it
    /// needs, at the paths where it looks for them. Fails if a library is missing.
    pub fn program(source: &Path, path: &str) -> Result<Vec<Self>> {
        Self::unpacked_program(Path::new("/"), source, path)
    }

    /// Like [`Self::program`], for packages that were unpacked below `root` but not installed.
    /// Takes libraries from there, or else from this machine.
    pub fn unpacked_program(root: &Path, source: &Path, path: &str) -> Result<Vec<Self>> {
        ensure!(source.is_file(), "{} is not a file", source.display());
        let mut files = vec![Self::copy(source, path, 0o755)];

        // An image has no cache of the loader, so it would not find the libraries of another compiler.
        let folder = format!("lib/{}-linux-gnu", std::env::consts::ARCH);
        let mut folders = vec![Path::new("/").join(&folder)];
        if root != Path::new("/") {
            folders.insert(0, root.join("usr").join(&folder));
        }
        let mut ldd = Command::new("ldd");
        ldd.env("LD_LIBRARY_PATH", std::env::join_paths(folders)?);
        // ldd returns an error for a static program, so only its output counts.
        let listed = ldd.arg(source).output().context("starting ldd")?;
        let listed = String::from_utf8_lossy(&listed.stdout).into_owned();
        ensure!(!listed.contains("not found"), "{} lacks libraries: {listed}", source.display());
        files.extend(libraries(&listed).map(|library| {
            let place = Path::new(library).strip_prefix(root).unwrap_or(Path::new(library));
            Self::copy(Path::new(library), &place.display().to_string(), 0o755)
        }));
        Ok(files)
    }

    /// Returns everything below the directory `source`, to be placed below `path`.
    pub fn folder(source: &Path, path: &str) -> Result<Vec<Self>> {
        let mut files = Vec::new();
        for found in
            fs::read_dir(source).with_context(|| format!("reading {}", source.display()))?
        {
            let found = found?;
            let (from, kind) = (found.path(), found.file_type()?);
            let to = format!("{path}/{}", found.file_name().to_string_lossy());
            if kind.is_dir() {
                files.extend(Self::folder(&from, &to)?);
            } else if kind.is_symlink() {
                files.push(Self::link(&fs::read_link(&from)?.display().to_string(), &to));
            } else {
                files.push(Self::copy(&from, &to, found.metadata()?.permissions().mode() & 0o777));
            }
        }
        Ok(files)
    }

    /// Returns the path in the image, without a leading slash.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn into_entry(self) -> Entry {
        self.entry
    }
}

/// Returns the paths in the output of ldd. Its lines have the form `name => path (address)`, or
/// `path (address)` for the loader.
fn libraries(listed: &str) -> impl Iterator<Item = &str> {
    listed.lines().filter_map(|line| {
        let line = line.split_once("=>").map_or(line, |(_, path)| path).trim();
        let path = line.split(" (").next()?;
        path.starts_with('/').then_some(path)
    })
}

fn inside(path: &str) -> PathBuf {
    Path::new(path).components().filter(|part| matches!(part, Component::Normal(_))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_ldd_output() {
        let listed = "\tlinux-vdso.so.1 (0x00007)\n\tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007)\n\
                      \t/lib64/ld-linux-x86-64.so.2 (0x00007)\n";
        let found: Vec<_> = libraries(listed).collect();
        assert_eq!(found, ["/lib/x86_64-linux-gnu/libc.so.6", "/lib64/ld-linux-x86-64.so.2"]);
        assert_eq!(libraries("\tstatically linked\n").count(), 0);
    }

    #[test]
    fn paths_cannot_leave_the_image() {
        assert_eq!(inside("/../etc/./x"), Path::new("etc/x"));
    }
}
