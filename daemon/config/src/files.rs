//! Private files of this user, written atomically.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::Path;

use verbund_keys::files;
use verbund_model::FileText;
use verbund_texts::t;

/// Creates a directory (mode 0700) and its parents.
pub fn make_directory(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Replaces a file atomically (mode 0600). Creates its directory if necessary.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    make_directory(parent(path))?;
    Ok(files::replace(path, bytes, files::SECRET)?)
}

/// Creates a file (mode 0600). Fails if it exists and is not empty.
pub fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    make_directory(parent(path))?;
    Ok(files::create(path, bytes, files::SECRET)?)
}

/// Like [`create`], but for content that is not secret: other users can read the file (mode 0644),
/// and enter a directory that is created for it.
pub fn create_public(path: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(parent(path))?;
    Ok(files::create(path, bytes, files::PUBLIC)?)
}

fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."))
}

/// Opens a file (mode 0600) for reading and writing, and locks it against other processes until it
/// is dropped. Blocks while another process has the lock.
pub fn lock(path: &Path) -> io::Result<File> {
    make_directory(parent(path))?;
    let file = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(path)?;
    file.lock()?;
    Ok(file)
}

/// Returns a file's text, or `None` if there is no file. Fails if it has more than `limit` bytes.
pub fn read_text(path: &Path, limit: u64) -> io::Result<Option<String>> {
    let length = match fs::metadata(path) {
        Ok(metadata) => metadata.len(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    if length > limit {
        return Err(io::Error::other(format!(
            "it has {length} bytes; at most {limit} are allowed"
        )));
    }
    text(&fs::read(path)?).map(Some)
}

/// Reads the text that a command-line argument names: a file, or standard input for `-`. Fails if
/// it has more than `limit` bytes.
pub fn read_argument(path: &Path, limit: u64) -> io::Result<String> {
    text(&read_bytes(path, limit)?)
}

/// Returns the text of a file. Fails if it has invalid bytes.
pub fn text(bytes: &[u8]) -> io::Result<String> {
    let text = FileText::decode(bytes).strict().map(String::from);
    text.ok_or_else(|| io::Error::other(t!("file-encoding")))
}

/// Like [`read_argument`], but returns the bytes as they are.
pub fn read_bytes(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    use io::Read as _;
    let mut bytes = Vec::new();
    let read = if path == Path::new("-") {
        io::stdin().lock().take(limit + 1).read_to_end(&mut bytes)
    } else {
        File::open(path)?.take(limit + 1).read_to_end(&mut bytes)
    };
    read?;
    if bytes.len() as u64 > limit {
        return Err(io::Error::other(format!("it has more than {limit} bytes")));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn files_are_decoded_or_refused() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("f");

        std::fs::write(&path, b"\xff\xfeg\0r\0\xfc\0n\0").unwrap();
        assert_eq!(read_argument(&path, 100).unwrap(), "grün");
        assert_eq!(read_text(&path, 100).unwrap().unwrap(), "grün");

        std::fs::write(&path, b"gr\xfcn").unwrap();
        assert!(read_argument(&path, 100).unwrap_err().to_string().contains("UTF-8"));
    }

    #[test]
    fn files_are_private_and_creation_never_overwrites() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("a/b");
        create(&path, b"one").unwrap();
        assert_eq!(create(&path, b"two").unwrap_err().kind(), io::ErrorKind::AlreadyExists);
        replace(&path, b"three").unwrap();
        assert_eq!(read_text(&path, 10).unwrap().unwrap(), "three");
        assert!(read_text(&path, 4).is_err());
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(
            fs::metadata(directory.path().join("a")).unwrap().permissions().mode() & 0o777,
            0o700
        );
        assert_eq!(read_text(&directory.path().join("none"), 1).unwrap(), None);
        let public = directory.path().join("public/key.pub");
        create_public(&public, b"one").unwrap();
        assert_eq!(fs::metadata(&public).unwrap().permissions().mode() & 0o777, 0o644);
        assert_eq!(
            create_public(&public, b"two").unwrap_err().kind(),
            io::ErrorKind::AlreadyExists
        );
    }
}
