//! Checks the disk, the directories and the limits of this machine, and the keys of its site.

use std::fs::Permissions;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rustix::process::{Resource, getrlimit};
use verbund_client::failure::Failure;
use verbund_config::{Config, is_at_hand};
use verbund_join::enrolment::Enrolment;
use verbund_keys::{Asking, PassphraseSource, Token};
use verbund_texts::{listed, t};

use super::{Finding, Verdict, What};

/// Number of small writes that are measured.
const WRITES: usize = 40;
/// From this duration on, a durable write is slow. Each acknowledged change waits for one at a
/// majority of voters.
const SLOW: Duration = Duration::from_millis(10);
/// Files that a daemon needs besides its connections.
const FILES: u64 = 512;
/// From this duration on, opening the keys is slow. The site's start waits for it.
const KEYS_SLOW: Duration = Duration::from_secs(5);

/// Findings 102 to 106. `service` is true if the service manager sets the daemon's limits.
pub fn check(config: &Config, service: bool) -> Vec<Finding> {
    let there = nearest(&config.data_dir);
    let mut all = vec![space(&there, config.low_disk_bytes), kind(&there)];

    all.push(match fsync(&there) {
        Ok((median, worst)) => {
            durable(median, worst, Duration::from_millis(config.raft.heartbeat_ms))
        }
        Err(error) => {
            let (path, reason) = (there.display().to_string(), verbund_errors::io(&error));
            let failure = Failure::new(t!("file-unwritable", path = path, reason = reason));
            let is_full = error.kind() == std::io::ErrorKind::StorageFull;
            let remedy =
                if is_full { t!("check-full-remedy") } else { t!("check-unwritable-remedy") };
            Finding::failed(104, failure.remedy(remedy))
        }
    });

    all.push(permissions(&config.data_dir));
    all.push(files(config, service));
    all
}

/// Returns the directory itself, or the nearest existing one above it.
fn nearest(path: &Path) -> PathBuf {
    let there = path.ancestors().find(|ancestor| ancestor.is_dir());
    there.unwrap_or_else(|| Path::new("/")).to_path_buf()
}

fn space(path: &Path, low: u64) -> Finding {
    match rustix::fs::statvfs(path) {
        Ok(disk) => room(path, disk.f_bavail.saturating_mul(disk.f_frsize), low),
        Err(error) => {
            let (path, reason) = (path.display().to_string(), verbund_errors::io(&error.into()));
            Finding::failed(102, Failure::new(t!("file-unreadable", path = path, reason = reason)))
        }
    }
}

/// The warning begins at the same threshold as the alert for a disk that fills up.
fn room(path: &Path, free: u64, low: u64) -> Finding {
    let verdict = match free {
        free if free < low => Verdict::Failed,
        free if free < low.saturating_mul(2) => Verdict::Warning,
        _ => Verdict::Ok,
    };
    Finding::new(102, verdict, What::Space(path.to_owned(), free, low))
}

/// How long files on a file system last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// In memory.
    UntilRestart,
    /// In a container's own layer.
    WithContainer,
    /// On another machine.
    Elsewhere,
}

/// File systems that are unsuitable for a node, with their magic numbers (statfs(2)).
const KINDS: &[(u32, &str, Persistence)] = &[
    (0x0102_1994, "tmpfs", Persistence::UntilRestart),
    (0x8584_58f6, "ramfs", Persistence::UntilRestart),
    (0x794c_7630, "overlayfs", Persistence::WithContainer),
    (0x0000_6969, "NFS", Persistence::Elsewhere),
    (0xff53_4d42, "CIFS", Persistence::Elsewhere),
    (0xfe53_4d42, "SMB", Persistence::Elsewhere),
    (0x0000_517b, "SMB", Persistence::Elsewhere),
    (0x0102_1997, "9P", Persistence::Elsewhere),
    (0x00c3_6400, "CephFS", Persistence::Elsewhere),
    (0x0bd0_0bd0, "Lustre", Persistence::Elsewhere),
    (0x6573_5546, "FUSE", Persistence::Elsewhere),
];

fn kind(path: &Path) -> Finding {
    // The upper half has no meaning, and is not zero on every machine.
    let found = rustix::fs::statfs(path).ok().map(|found| found.f_type as u32);
    of_kind(path, KINDS.iter().find(|(magic, _, _)| Some(*magic) == found))
}

fn of_kind(path: &Path, kind: Option<&(u32, &'static str, Persistence)>) -> Finding {
    let kind = kind.map(|(_, name, kept)| (*name, *kept));
    let verdict = match kind {
        None => Verdict::Ok,
        Some((_, Persistence::UntilRestart)) => Verdict::Failed,
        Some((_, Persistence::WithContainer | Persistence::Elsewhere)) => Verdict::Warning,
    };
    Finding::new(103, verdict, What::FileSystem(path.to_owned(), kind))
}

/// Returns how long a small durable write takes: the median and the maximum. Leaves no file behind.
fn fsync(directory: &Path) -> std::io::Result<(Duration, Duration)> {
    let mut file = tempfile::tempfile_in(directory)?;
    let mut all = Vec::with_capacity(WRITES);
    for _ in 0..WRITES {
        let begun = Instant::now();
        file.write_all(&[0x5a; 4096])?;
        file.sync_data()?;
        all.push(begun.elapsed());
    }
    all.sort_unstable();
    Ok((all[WRITES / 2], all[WRITES - 1]))
}

/// Compares the median with the heartbeat. A leader that waits longer than that for its disk is
/// sometimes taken for lost.
fn durable(median: Duration, worst: Duration, heartbeat: Duration) -> Finding {
    let verdict = match median {
        median if median < SLOW => Verdict::Ok,
        median if median < heartbeat => Verdict::Warning,
        _ => Verdict::Failed,
    };
    Finding::new(104, verdict, What::Fsync(median, worst))
}

/// Checks that only the daemon can read the keys and write to its directory.
fn permissions(data_dir: &Path) -> Finding {
    let open = |path: &Path, bits: u32| {
        std::fs::metadata(path)
            .map(|found| found.permissions())
            .is_ok_and(|found: Permissions| found.mode() & bits != 0)
    };
    let keys = data_dir.join(verbund_join::KEYS);
    let wrong = [(data_dir.to_path_buf(), 0o022), (keys, 0o077)]
        .into_iter()
        .filter(|(path, bits)| open(path, *bits));
    let wrong: Vec<PathBuf> = wrong.map(|(path, _)| path).collect();
    let verdict = if wrong.is_empty() { Verdict::Ok } else { Verdict::Failed };
    Finding::new(105, verdict, What::Permissions(data_dir.to_owned(), wrong))
}

fn files(config: &Config, service: bool) -> Finding {
    if service {
        return Finding::new(106, Verdict::Ok, What::FilesOfService);
    }
    // The daemon raises its own limit to the maximum.
    enough(getrlimit(Resource::Nofile).maximum, config.limits.connections as u64 + FILES)
}

fn enough(most: Option<u64>, needed: u64) -> Finding {
    let verdict =
        if most.is_some_and(|most| most < needed) { Verdict::Warning } else { Verdict::Ok };
    Finding::new(106, verdict, What::Files(most, needed))
}

/// Finding 302: whether the site's keys can be opened without a person, and how long that takes.
pub fn keys(config: &Config) -> Finding {
    if config.passphrase == PassphraseSource::Prompt {
        return Finding::new(302, Verdict::Warning, What::KeysTyped);
    }
    if !is_at_hand(&config.passphrase) {
        return Finding::new(302, Verdict::Ok, What::KeysOfService(config.passphrase.clone()));
    }
    let begun = Instant::now();
    if let Err(failure) = open(config) {
        return Finding::failed(302, failure);
    }
    let took = begun.elapsed();
    Finding::new(
        302,
        if took < KEYS_SLOW { Verdict::Ok } else { Verdict::Warning },
        What::Keys(took),
    )
}

fn open(config: &Config) -> Result<(), Failure> {
    if let Ok((enrolment, _)) = Enrolment::read(&config.data_dir) {
        return Ok(verbund_join::open_keys(config, &enrolment).map(drop)?);
    }
    match &config.custody {
        Some(uri) => {
            let missing = Token::open(uri, &config.passphrase)?.missing_mechanisms()?;
            if missing.is_empty() {
                return Ok(());
            }
            Err(Failure::new(listed(
                missing.iter().map(|mechanism| verbund_errors::without(*mechanism)),
            )))
        }
        None => Ok(config.passphrase.obtain("", Asking::Existing).map(drop)?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warns_before_the_disk_refuses_writes() {
        let verdict = |free| room(Path::new("/x"), free, 100).verdict;
        assert_eq!(
            [verdict(200), verdict(199), verdict(99)],
            [Verdict::Ok, Verdict::Warning, Verdict::Failed]
        );
    }

    #[test]
    fn reports_unsuitable_file_systems() {
        let of =
            |name: &str| of_kind(Path::new("/x"), KINDS.iter().find(|(_, kind, _)| *kind == name));
        assert_eq!(of("tmpfs").verdict, Verdict::Failed);
        assert_eq!(of("NFS").verdict, Verdict::Warning);
        assert_eq!(of("ext4").verdict, Verdict::Ok);
        assert_eq!(kind(Path::new("/dev/shm")).verdict, Verdict::Failed, "/dev/shm is in memory");
    }

    #[test]
    fn disk_latency_is_compared_with_the_heartbeat() {
        let ms = Duration::from_millis;
        let verdict = |median| durable(ms(median), ms(900), ms(250)).verdict;
        assert_eq!(
            [verdict(1), verdict(20), verdict(300)],
            [Verdict::Ok, Verdict::Warning, Verdict::Failed]
        );
        let directory = tempfile::tempdir().unwrap();
        let (median, worst) = fsync(directory.path()).unwrap();
        assert!(median <= worst && std::fs::read_dir(directory.path()).unwrap().next().is_none());
    }

    #[test]
    fn reports_directories_that_others_can_access() {
        let directory = tempfile::tempdir().unwrap();
        let set = |path: &Path, mode| {
            std::fs::set_permissions(path, Permissions::from_mode(mode)).unwrap()
        };
        let keys = directory.path().join(verbund_join::KEYS);
        std::fs::create_dir(&keys).unwrap();

        set(directory.path(), 0o755);
        set(&keys, 0o700);
        assert_eq!(permissions(directory.path()).verdict, Verdict::Ok);

        set(&keys, 0o750);
        let found = permissions(directory.path());
        assert!(found.verdict == Verdict::Failed, "{found:?}");
        assert!(matches!(&found.what, What::Permissions(_, open) if *open == [keys]), "{found:?}");

        assert_eq!(
            permissions(Path::new("/nonexistent")).verdict,
            Verdict::Ok,
            "a missing directory is created with the right permissions"
        );
    }

    #[test]
    fn warns_about_a_low_open_file_limit() {
        assert_eq!(enough(Some(1024), 1536).verdict, Verdict::Warning);
        assert_eq!(
            [enough(Some(4096), 1536).verdict, enough(None, 1536).verdict],
            [Verdict::Ok; 2]
        );
    }
}
