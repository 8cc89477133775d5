//! The daemon as a service of this machine.

use std::os::fd::OwnedFd;
use std::os::unix::fs::{MetadataExt as _, lchown};
use std::path::Path;
use std::{fs, io};

use rustix::fs::{AtFlags, Dir, FileType, Gid, Mode, OFlags, Uid, chownat, open, openat, statat};
use rustix::io::Errno;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_config::DEFAULT_PATH;
use verbund_texts::t;

use crate::local_site::{DATA_DIR, configuration};

/// Directories with unit files (systemd.unit(5)).
const UNITS: [&str; 4] = [
    "/etc/systemd/system",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
];
/// Flags with which a directory is opened to read its entries.
const DIRECTORY: OFlags = OFlags::DIRECTORY.union(OFlags::NOFOLLOW).union(OFlags::CLOEXEC);
/// Name of the unit and of its user.
const NAME: &str = "verbund";

/// Returns true if the service manager starts a daemon with this configuration, which must be the
/// one that the unit names.
#[must_use]
pub fn runs_with(config: Option<&Path>) -> bool {
    config == Some(Path::new(DEFAULT_PATH))
        && UNITS
            .iter()
            .any(|directory| Path::new(directory).join(format!("{NAME}.service")).exists())
}

/// Returns the command that starts the daemon, now and whenever the machine starts.
#[must_use]
pub fn start_command() -> String {
    format!("systemctl enable --now {NAME}")
}

/// Gives the service's user what root has created in the directory of its site, and the passphrase
/// beside its configuration. The service could not read them otherwise. Does nothing for other
/// directories, such as a medium with a root's key.
pub fn hand_over(data_dir: &Path) -> Result<(), Failure> {
    let configured = || {
        let file = Path::new(DEFAULT_PATH);
        let config = if file.exists() { configuration(Some(file)).ok().flatten() } else { None };
        config.is_some_and(|config| config.data_dir == data_dir)
    };
    if data_dir == Path::new(DATA_DIR) || configured() { hand_over_new(data_dir) } else { Ok(()) }
}

/// Does the same for a directory that the service will use from now on.
pub fn hand_over_new(data_dir: &Path) -> Result<(), Failure> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let secret = Path::new(DEFAULT_PATH).with_file_name("passphrase");
    let accounts = fs::read_to_string("/etc/passwd").unwrap_or_default();
    give_all(&accounts, &[data_dir, &secret]).map_err(|error| {
        Failure::new(t!("new-site-owner", reason = verbund_errors::io(&error)))
            .exit_with(Exit::Warnings)
    })
}

/// Gives the paths that exist to the service's user, if there is such an account.
fn give_all(accounts: &str, paths: &[&Path]) -> io::Result<()> {
    let Some((user, group)) = owner(accounts) else { return Ok(()) };
    paths.iter().filter(|path| path.exists()).try_for_each(|path| give(path, user, group))
}

fn give(path: &Path, user: u32, group: u32) -> io::Result<()> {
    let metadata = fs::symlink_metadata(path)?;
    if metadata.uid() == 0 {
        lchown(path, Some(user), Some(group))?;
    }
    if metadata.is_dir() {
        give_entries(&open(path, DIRECTORY, Mode::empty())?, user, group)?;
    }
    Ok(())
}

/// Gives away the content of a directory, by its descriptor. The service's user may write there at
/// the same time, and must not lead root elsewhere with a symbolic link.
fn give_entries(directory: &OwnedFd, user: u32, group: u32) -> io::Result<()> {
    let (user_id, group_id) = (Uid::from_raw(user), Gid::from_raw(group));
    for entry in Dir::read_from(directory)? {
        let entry = entry?;
        let name = entry.file_name();
        if name == c"." || name == c".." {
            continue;
        }

        let found = match statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) {
            // A running daemon replaces files.
            Err(Errno::NOENT) => continue,
            found => found?,
        };

        if found.st_uid == 0 {
            chownat(directory, name, Some(user_id), Some(group_id), AtFlags::SYMLINK_NOFOLLOW)?;
        }
        if FileType::from_raw_mode(found.st_mode).is_dir() {
            give_entries(&openat(directory, name, DIRECTORY, Mode::empty())?, user, group)?;
        }
    }
    Ok(())
}

/// Returns the service's user and group (passwd(5)).
fn owner(accounts: &str) -> Option<(u32, u32)> {
    let fields = accounts.lines().map(|line| line.split(':').collect::<Vec<_>>());
    let of_service = fields.into_iter().find(|fields| fields.first() == Some(&NAME))?;
    Some((of_service.get(2)?.parse().ok()?, of_service.get(3)?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn symbolic_links_are_not_followed() {
        // Only root can give files away.
        if !rustix::process::geteuid().is_root() {
            return;
        }
        let (outside, inside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        fs::write(outside.path().join("foreign"), "").unwrap();
        fs::create_dir(inside.path().join("keys")).unwrap();
        fs::write(inside.path().join("keys/node.key"), "").unwrap();
        std::os::unix::fs::symlink(outside.path(), inside.path().join("link")).unwrap();
        give(inside.path(), 12, 34).unwrap();
        let owner =
            |path: &Path| fs::metadata(path).map(|found| (found.uid(), found.gid())).unwrap();
        assert_eq!(owner(&inside.path().join("keys/node.key")), (12, 34));
        assert_eq!(owner(outside.path()), (0, 0));
        assert_eq!(owner(&outside.path().join("foreign")), (0, 0));
    }

    #[test]
    fn service_user_is_found_by_its_full_name() {
        let accounts = "root:x:0:0:root:/root:/bin/bash\nverbund-x:x:7:7::/:/bin/sh\nverbund:x:998:997::/var/lib/verbund:/usr/sbin/nologin\n";
        assert_eq!(owner(accounts), Some((998, 997)));
        assert_eq!(owner("root:x:0:0:root:/root:/bin/bash\nverbund:x\n"), None);
    }
}
