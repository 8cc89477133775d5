//! Atomic writes, and files with secrets that only their owner may read.

use std::fs::{self, File, Permissions};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use serde::Serialize;
use tempfile::NamedTempFile;
use zeroize::Zeroizing;

#[derive(Debug, thiserror::Error)]
pub enum FileError {
    #[error("{} already exists and is not overwritten; move it away first, or choose another name", .path.display())]
    Exists { path: PathBuf },
    #[error("other users can access {} (mode {mode:04o}); run: chmod 600 {}", .path.display(), .path.display())]
    Mode { path: PathBuf, mode: u32 },
    #[error(
        "other users can write to the directory {} (mode {mode:04o}); run: chmod 700 {}",
        .path.display(), .path.display()
    )]
    DirectoryMode { path: PathBuf, mode: u32 },
    #[error("{} is not a regular file", .path.display())]
    Kind { path: PathBuf },
    #[error("{} has more than {max} bytes, so it is not the expected file", .path.display())]
    Size { path: PathBuf, max: u64 },
    #[error("cannot {verb} {}: {source}", .path.display())]
    Io {
        verb: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

impl FileError {
    #[must_use]
    pub fn is_missing(&self) -> bool {
        matches!(self, Self::Io { source, .. } if source.kind() == io::ErrorKind::NotFound)
    }
}

/// Drops the path, for callers that name the file themselves.
impl From<FileError> for io::Error {
    fn from(error: FileError) -> Self {
        match error {
            FileError::Io { source, .. } => source,
            FileError::Exists { .. } => Self::new(io::ErrorKind::AlreadyExists, error),
            _ => Self::other(error),
        }
    }
}

fn io_error(verb: &'static str, path: &Path) -> impl FnOnce(io::Error) -> FileError {
    let path = path.to_owned();
    move |source| FileError::Io { verb, path, source }
}

/// File mode of secrets.
pub const SECRET: u32 = 0o600;
/// File mode of public files.
pub const PUBLIC: u32 = 0o644;

/// Returns true if `path` does not exist or is an empty file. Shell redirections and `mktemp`
/// create such files.
#[must_use]
pub fn is_free(path: &Path) -> bool {
    fs::symlink_metadata(path).map_or(true, |there| there.is_file() && there.len() == 0)
}

/// Creates a file atomically and syncs it. Fails if the file exists and is not empty.
pub fn create(path: &Path, bytes: &[u8], mode: u32) -> Result<(), FileError> {
    let error = match prepare(path, bytes, mode)?.persist_noclobber(path) {
        Ok(_) => return sync_directory(path),
        Err(error) if error.error.kind() == io::ErrorKind::AlreadyExists && is_free(path) => {
            return replace_empty(path, error.file);
        }
        Err(error) => error.error,
    };
    Err(match error.kind() {
        io::ErrorKind::AlreadyExists => FileError::Exists { path: path.to_owned() },
        _ => io_error("write", path)(error),
    })
}

/// Replaces an empty file. Locks it first, so that only one of several processes succeeds.
fn replace_empty(path: &Path, file: NamedTempFile) -> Result<(), FileError> {
    // NFS locks only files that are open for writing.
    let empty = File::options().write(true).open(path).map_err(io_error("replace", path))?;
    empty.lock().map_err(io_error("lock", path))?;
    let locked = empty.metadata().map_err(io_error("read", path))?.ino();
    if !fs::symlink_metadata(path).is_ok_and(|there| there.ino() == locked && there.len() == 0) {
        return Err(FileError::Exists { path: path.to_owned() });
    }
    file.persist(path).map_err(|e| io_error("write", path)(e.error))?;
    sync_directory(path)
}

/// Replaces a file atomically. After a crash, it has either the old or the new content. If it is a
/// symbolic link, the link stays and its target is replaced.
pub fn replace(path: &Path, bytes: &[u8], mode: u32) -> Result<(), FileError> {
    let path = &target(path);
    // Otherwise a device such as /dev/null would become a regular file, for every program on the
    // machine.
    if fs::symlink_metadata(path).is_ok_and(|there| !there.is_file() && !there.is_symlink()) {
        return Err(FileError::Kind { path: path.to_owned() });
    }
    let file = prepare(path, bytes, mode)?;
    file.persist(path).map_err(|e| FileError::Io {
        verb: "write",
        path: path.to_owned(),
        source: e.error,
    })?;
    sync_directory(path)
}

/// Writes `value` as indented JSON, like [`replace`].
pub fn replace_json(path: &Path, value: &impl Serialize, mode: u32) -> Result<(), FileError> {
    let bytes =
        serde_json::to_vec_pretty(value).map_err(|error| io_error("write", path)(error.into()))?;
    replace(path, &bytes, mode)
}

/// Follows symbolic links that belong to this user. A link of another user could lead a privileged
/// process to any file, so that link itself is replaced.
fn target(path: &Path) -> PathBuf {
    let mut path = path.to_owned();
    let Ok(own) = fs::metadata("/proc/self").map(|process| process.uid()) else { return path };
    // The kernel also follows at most 40 links.
    for _ in 0..40 {
        let is_own = fs::symlink_metadata(&path).is_ok_and(|link| link.uid() == own);
        let Some(next) = fs::read_link(&path).ok().filter(|_| is_own) else { break };
        path = directory(&path).join(next);
    }
    path
}

fn prepare(path: &Path, bytes: &[u8], mode: u32) -> Result<NamedTempFile, FileError> {
    let mut file = tempfile::Builder::new()
        .prefix(".new-")
        .permissions(Permissions::from_mode(SECRET))
        .tempfile_in(directory(path))
        .map_err(io_error("write", path))?;
    file.write_all(bytes).map_err(io_error("write", path))?;
    // Set the mode after creation, because the umask no longer applies then.
    file.as_file()
        .set_permissions(Permissions::from_mode(mode))
        .map_err(io_error("set the mode of", path))?;
    file.as_file().sync_all().map_err(io_error("sync", path))?;
    Ok(file)
}

fn directory(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if parent != Path::new("") => parent,
        _ => Path::new("."),
    }
}

pub(crate) fn sync_directory(path: &Path) -> Result<(), FileError> {
    let directory = directory(path);
    File::open(directory).and_then(|d| d.sync_all()).map_err(io_error("sync", directory))
}

/// Reads a file of at most `max` bytes. Fails if other users can access it.
pub(crate) fn read_secret(path: &Path, max: u64) -> Result<Zeroizing<Vec<u8>>, FileError> {
    let file = open(path)?;
    // Check the open file, not its path, which may refer to another file by now.
    let mode = file.metadata().map_err(io_error("read", path))?.permissions().mode() & 0o7777;
    if mode & 0o077 != 0 {
        return Err(FileError::Mode { path: path.to_owned(), mode });
    }
    read(path, &file, max).map(Zeroizing::new)
}

pub(crate) fn read_public(path: &Path, max: u64) -> Result<Vec<u8>, FileError> {
    read(path, &open(path)?, max)
}

fn open(path: &Path) -> Result<File, FileError> {
    // Check this before opening, because opening a named pipe can block forever.
    if !fs::metadata(path).map_err(io_error("read", path))?.is_file() {
        return Err(FileError::Kind { path: path.to_owned() });
    }
    File::open(path).map_err(io_error("read", path))
}

fn read(path: &Path, file: &File, max: u64) -> Result<Vec<u8>, FileError> {
    // Reserve the full size first. A growing buffer would leave copies of a secret in memory.
    let length = file.metadata().map_err(io_error("read", path))?.len();
    if length > max {
        return Err(FileError::Size { path: path.to_owned(), max });
    }
    let mut bytes = Vec::with_capacity(usize::try_from(length).unwrap_or_default() + 1);
    file.take(max + 1).read_to_end(&mut bytes).map_err(io_error("read", path))?;
    if bytes.len() as u64 > max {
        Err(FileError::Size { path: path.to_owned(), max })
    } else {
        Ok(bytes)
    }
}

/// Creates the directory with mode 0700 if it is missing. Fails if other users can write to it.
pub(crate) fn ensure_directory(path: &Path) -> Result<(), FileError> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
        .map_err(io_error("create the directory", path))?;
    check_directory(path)
}

/// Fails if other users can write to the directory. They could replace its files.
pub(crate) fn check_directory(path: &Path) -> Result<(), FileError> {
    let mode = fs::metadata(path).map_err(io_error("read", path))?.permissions().mode() & 0o7777;
    if mode & 0o022 == 0 {
        Ok(())
    } else {
        Err(FileError::DirectoryMode { path: path.to_owned(), mode })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn devices_and_sockets_are_not_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("socket");
        let _socket = std::os::unix::net::UnixListener::bind(&path).unwrap();
        assert!(matches!(replace(&path, b"one", PUBLIC), Err(FileError::Kind { .. })));
        assert!(!fs::symlink_metadata(&path).unwrap().is_file());
    }

    #[test]
    fn create_replaces_an_empty_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key.pub");
        File::create(&path).unwrap();
        create(&path, b"one", PUBLIC).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"one");
        assert!(
            create(&path, b"two", PUBLIC).is_err(),
            "control: a file with content is not replaced"
        );
    }

    #[test]
    fn replacing_a_link_writes_its_target() {
        let dir = tempfile::tempdir().unwrap();
        let (link, target) =
            (dir.path().join("contexts.yaml"), dir.path().join("dotfiles/verbund.yaml"));
        fs::create_dir(dir.path().join("dotfiles")).unwrap();
        std::os::unix::fs::symlink("dotfiles/verbund.yaml", &link).unwrap();
        for content in [b"one", b"two"] {
            replace(&link, content, SECRET).unwrap();
            assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
            assert_eq!(fs::read(&target).unwrap(), content);
        }
    }

    #[test]
    fn create_never_overwrites_content() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("f");
        create(&path, b"one", SECRET).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o7777, 0o600);
        let error = create(&path, b"two", SECRET).unwrap_err();
        assert!(matches!(error, FileError::Exists { .. }), "{error}");
        assert_eq!(*read_secret(&path, 10).unwrap(), b"one");
        replace(&path, b"three", PUBLIC).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o7777, 0o644);
        assert_eq!(read_public(&path, 5).unwrap(), b"three");
        assert!(matches!(read_public(&path, 4), Err(FileError::Size { .. })));
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1, "no temporary file may be left");
    }

    #[test]
    fn secret_accessible_to_others_is_not_read() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("f");
        create(&path, b"s", SECRET).unwrap();
        for (mode, fine) in
            [(0o600, true), (0o400, true), (0o640, false), (0o604, false), (0o610, false)]
        {
            fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
            let result = read_secret(&path, 10);
            assert_eq!(result.is_ok(), fine, "{mode:o}");
            if let Err(error) = result {
                assert!(
                    error.to_string().ends_with(&format!("chmod 600 {}", path.display())),
                    "{error}"
                );
            }
        }
    }

    #[test]
    fn only_one_concurrent_create_succeeds() {
        let dir = tempfile::tempdir().unwrap();
        let content = |writer: u8| vec![writer; 50_000];
        for round in 0..40 {
            let path = &dir.path().join(round.to_string());
            if round % 2 == 0 {
                File::create(path).unwrap();
            }
            let results: Vec<_> = std::thread::scope(|scope| {
                let writers: Vec<_> = (0..16)
                    .map(|w| scope.spawn(move || create(path, &content(w), SECRET).is_ok()))
                    .collect();
                writers.into_iter().map(|writer| writer.join().unwrap()).collect()
            });
            let winners: Vec<_> = (0..16u8).filter(|w| results[usize::from(*w)]).collect();
            assert_eq!(winners.len(), 1, "round {round}");
            assert_eq!(fs::read(path).unwrap(), content(winners[0]));
        }
    }

    #[test]
    fn special_files_and_unsafe_directories_are_refused() {
        let dir = tempfile::tempdir().unwrap();
        assert!(matches!(read_public(dir.path(), 10), Err(FileError::Kind { .. })));
        assert!(read_public(&dir.path().join("none"), 10).unwrap_err().is_missing());
        let inner = dir.path().join("a/b");
        ensure_directory(&inner).unwrap();
        ensure_directory(&inner).unwrap();
        fs::set_permissions(&inner, Permissions::from_mode(0o777)).unwrap();
        assert!(matches!(ensure_directory(&inner), Err(FileError::DirectoryMode { .. })));
    }
}
