//! Writes and reads folders as an application would.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use tempfile::TempDir;

/// Prefers memory, where a sync does not wait for the writes of other programs.
pub fn temporary() -> TempDir {
    TempDir::new_in("/dev/shm").or_else(|_| TempDir::new()).unwrap()
}

pub fn write(root: &Path, path: impl AsRef<Path>, content: &str) {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

pub fn write_at(root: &Path, path: impl AsRef<Path>, content: &str, second: u64) {
    write(root, &path, content);
    let time = SystemTime::UNIX_EPOCH + Duration::from_secs(second);
    File::open(root.join(path)).unwrap().set_modified(time).unwrap();
}

/// Returns the content of each file and the target of each symlink, without `.verbund`.
pub fn files(root: &Path) -> BTreeMap<PathBuf, String> {
    let (mut files, mut folders) = (BTreeMap::new(), vec![root.to_owned()]);
    while let Some(folder) = folders.pop() {
        for child in fs::read_dir(folder).into_iter().flatten().flatten() {
            let (path, kind) = (child.path(), child.file_type().unwrap());
            let relative = path.strip_prefix(root).unwrap().to_owned();

            if kind.is_symlink() {
                files.insert(relative, format!("-> {:?}", fs::read_link(path).unwrap()));
            } else if kind.is_file() {
                files.extend(fs::read_to_string(path).map(|content| (relative, content)));
            } else if kind.is_dir() && relative != Path::new(".verbund") {
                folders.push(path);
            }
        }
    }
    files
}

/// Returns the kept files, each with its folder in front.
pub fn kept(root: &Path) -> BTreeMap<PathBuf, String> {
    let mut files = files(&root.join(".verbund/kept"));
    files.retain(|path, _| path.iter().count() > 1);
    files
}

/// Replaces `to` with a copy that has the same times, as a backup or a restore does.
pub fn copy(from: &Path, to: &Path) {
    fs::remove_dir_all(to).ok();
    fs::create_dir(to).unwrap();

    for child in fs::read_dir(from).unwrap().flatten() {
        let (target, metadata) = (to.join(child.file_name()), child.metadata().unwrap());
        if metadata.is_dir() {
            copy(&child.path(), &target);
        } else {
            fs::copy(child.path(), &target).unwrap();
            File::open(target).unwrap().set_modified(metadata.modified().unwrap()).unwrap();
        }
    }
}
