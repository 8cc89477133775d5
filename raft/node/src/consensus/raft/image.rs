//! The image: the state on disk, in rows. Raft treats it as the newest snapshot. Building a
//! snapshot writes the rows that have changed since the last one, in one transaction. So the image
//! always matches one position of the log.

use std::fs;
use std::io;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use openraft::storage::RaftSnapshotBuilder;
use verbund_machine::{Restore, State, snapshot};
use verbund_model::FederationId;
use verbund_store::{Archive, ArchiveError, Image, ImageError, LogStore, Store};

use super::log::to_store;
use super::{Snapshot, SnapshotMeta, Types, codec, stream};
use crate::local::counters::Counters;

/// The version of the rows, which is that of the state machine's records.
const VERSION: u32 = snapshot::FORMAT as u32;
/// The state's hash is verified before a write if this many entries were applied since the last
/// check.
const CHECK: u64 = 20_000;

/// Why the image was not written. The previous one is unchanged.
#[derive(Debug, thiserror::Error)]
pub(crate) enum WriteError {
    #[error(transparent)]
    Image(#[from] ImageError),
    /// The audit records of the entries before it cannot be written.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// The state in memory is damaged.
    #[error("the state at index {0} does not match its hash; check the machine's memory")]
    State(u64),
}

impl WriteError {
    /// Returns true if the node can continue after this error, for example because the disk was
    /// only full.
    const fn is_passing(&self) -> bool {
        match self {
            Self::Image(error) => matches!(error, ImageError::NoRoom { .. }),
            Self::Archive(error) => !matches!(error, ArchiveError::Store(_)),
            Self::State(_) => false,
        }
    }
}

/// The image on disk, with a copy of its state in memory.
#[derive(Clone)]
pub(crate) struct Durable(Arc<Inner>);

struct Inner {
    image: Image,
    archive: Arc<Archive>,
    held: Mutex<Option<Snapshot>>,
    /// The number of entries at which the state's hash is verified next. The lock is held while the
    /// image is written.
    next_check: Mutex<u64>,
}

impl Durable {
    /// Opens the image of a store.
    ///
    /// The image may have come from a leader just before the process ended, and the log may still
    /// have entries that it replaces. The image contains only committed entries, so such a log is
    /// discarded. Raft would not start with it.
    pub(crate) fn open(store: &Store, federation: &FederationId) -> io::Result<Self> {
        if let Some(old) = store.old_snapshots() {
            if let Some((meta, state)) = newest(&old, federation)? {
                write(store.image(), None, &Snapshot { meta, snapshot: Arc::new(state) })
                    .map_err(io::Error::other)?;
            }
            store.has_image().map_err(io::Error::other)?;
        }
        let held = read(store.image(), federation)?;
        if let Some(last) = held.as_ref().and_then(|held| held.meta.last_log_id) {
            give_way(store.log(), to_store(&last))?;
        }
        let entries = held.as_ref().map_or(0, |held| held.snapshot.entries());
        Ok(Self(Arc::new(Inner {
            image: store.image().clone(),
            archive: store.archive().clone(),
            held: Mutex::new(held),
            next_check: Mutex::new(entries + CHECK),
        })))
    }

    pub(crate) fn get(&self) -> Option<Snapshot> {
        self.0.held.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Writes a later state to disk, in one transaction. Does nothing if the image is as new.
    /// Blocks on the disk.
    pub(crate) fn follow(&self, snapshot: &Snapshot) -> Result<(), WriteError> {
        // A restart does not replay entries that the image covers, so their audit records must be
        // on disk first.
        self.0.archive.sync()?;
        let mut next_check = self.0.next_check.lock().unwrap_or_else(PoisonError::into_inner);
        let before = self.get();
        if before.as_ref().and_then(|before| before.meta.last_log_id) >= snapshot.meta.last_log_id {
            return Ok(());
        }
        let state = &snapshot.snapshot;
        if state.entries() >= *next_check {
            verify(state)?;
            *next_check = state.entries() + CHECK;
        }
        write(&self.0.image, before.as_ref().map(|before| &*before.snapshot), snapshot)?;
        *self.0.held.lock().unwrap_or_else(PoisonError::into_inner) = Some(snapshot.clone());
        Ok(())
    }

    /// Writes the image's state to a new file that contains no deleted rows. Blocks on the disk.
    pub(crate) fn replace(&self) -> io::Result<()> {
        let mut next_check = self.0.next_check.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(held) = self.get() else { return Ok(()) };

        // Damaged memory must not replace an intact file. The next write then checks the current
        // state, and stops the node if that is damaged, too.
        verify(&held.snapshot).inspect_err(|_| *next_check = 0).map_err(io::Error::other)?;

        let rows = changes(None, &held).filter_map(|(name, row)| Some((name, row?)));
        self.0.image.replace(VERSION, rows)
    }
}

/// Fails if a state does not match its hash.
fn verify(state: &State) -> Result<(), WriteError> {
    if state.recompute_hash() != state.head().state {
        return Err(WriteError::State(state.applied().index));
    }
    Ok(())
}

/// Writes the difference between `before`, which is in the image, and a later state.
pub(crate) fn write(
    image: &Image,
    before: Option<&State>,
    snapshot: &Snapshot,
) -> Result<(), ImageError> {
    image.write(VERSION, changes(before, snapshot))
}

/// Returns the rows in which a snapshot differs from `before`.
fn changes<'a>(
    before: Option<&'a State>,
    snapshot: &'a Snapshot,
) -> impl Iterator<Item = (Vec<u8>, Option<Vec<u8>>)> + 'a {
    // Raft's metadata has the empty name, which sorts before all records.
    let meta = (Vec::new(), Some(codec::encode_meta(&snapshot.meta)));
    std::iter::once(meta).chain(snapshot.snapshot.changed_records(before))
}

/// Reads the state in the image, or `None` if there is none.
fn read(image: &Image, federation: &FederationId) -> io::Result<Option<Snapshot>> {
    let (mut meta, mut restore, mut record) = (None, Restore::new(), Vec::new());

    image.read(|name, version, rest| {
        if version != VERSION {
            return Err(io::Error::other(format!(
                "a row of the state has the unknown version {version}; update verbund"
            )));
        }
        if name.is_empty() {
            meta = Some(codec::decode_meta(rest).map_err(io::Error::other)?);
            return Ok(());
        }

        record.clear();
        record.extend_from_slice(name);
        record.extend_from_slice(rest);
        restore.push(&record).map_err(io::Error::other)
    })?;

    let Some(meta) = meta else { return Ok(None) };
    let state = restore.finish().map_err(io::Error::other)?;
    stream::check(&state, &meta, federation)?;
    Ok(Some(Snapshot { meta, snapshot: Arc::new(state) }))
}

/// Reads the newest intact state from the snapshot files of formats before 4. Fails if all are
/// damaged.
// STORED: snapshots_of_older_formats_become_the_image
fn newest(dir: &Path, federation: &FederationId) -> io::Result<Option<(SnapshotMeta, State)>> {
    let entries = match fs::read_dir(dir) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        entries => entries?,
    };
    let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|kind| kind == "snap"));
    // The names begin with the index in fixed width.
    paths.sort_unstable();

    let mut damaged = None;
    for path in paths.iter().rev() {
        match stream::read(path, federation) {
            Ok(found) => return Ok(Some(found)),
            Err(error) => {
                tracing::error!(%error, "cannot read a snapshot; using the previous one, check the disk");
                damaged = Some(error);
            }
        }
    }
    damaged.map_or(Ok(None), Err)
}

/// Empties a log that contradicts the last entry of the image.
fn give_way(log: &LogStore, last: verbund_store::LogId) -> io::Result<()> {
    let known = log.read(last.index..last.index + 1, 0).map_err(io::Error::other)?;
    if known.first().is_some_and(|record| record.id != last) {
        tracing::warn!(%last,
            "the log conflicts with the state received from the leader; discarding the log and continuing after that \
             state");
        let cleared =
            log.truncate_after(None).and_then(|()| log.purge(last)).and_then(|()| log.flush());
        cleared.map_err(io::Error::other)?;
    }
    Ok(())
}

/// Writes a copy of the state to disk while the node keeps applying entries.
pub(crate) struct Builder {
    pub(crate) snapshot: Snapshot,
    pub(crate) durable: Durable,
    pub(crate) counters: Arc<Counters>,
}

impl RaftSnapshotBuilder<Types> for Builder {
    type SnapshotData = Arc<State>;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let (snapshot, durable) = (self.snapshot.clone(), self.durable.clone());
        let work = move || durable.follow(&snapshot);
        match tokio::task::spawn_blocking(work).await.map_err(io::Error::other)? {
            Ok(()) => {
                self.counters.snapshots_written.add(1);
                Ok(self.snapshot.clone())
            }
            Err(error) if error.is_passing() => {
                tracing::error!(%error, "cannot write the state to disk; keeping the log and retrying, check the disk");
                // openraft stops the node at any error, but ignores a snapshot that is not newer.
                // So return one without an index.
                Ok(Snapshot {
                    meta: SnapshotMeta::default(),
                    snapshot: self.snapshot.snapshot.clone(),
                })
            }
            Err(error) => Err(io::Error::other(error)),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt as _;
    use std::path::PathBuf;

    use serde::Serialize;
    use serde::de::DeserializeOwned;
    use verbund_identity::{SignedHead, SignedReceipt};
    use verbund_lease::Refusal;
    use verbund_model::Hash;
    use verbund_store::fault::FaultDisk;
    use verbund_store::{OpenError, StoreOptions, Table};

    use super::*;

    fn samples() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../store/tests/formats")
    }

    /// Returns a copy of a node's directory from an earlier release.
    fn of_format(format: u32) -> tempfile::TempDir {
        fn copy(from: &Path, to: &Path) {
            fs::create_dir_all(to).unwrap();
            for path in fs::read_dir(from).unwrap().map(|entry| entry.unwrap().path()) {
                let to = to.join(path.file_name().unwrap());
                if path.is_dir() {
                    copy(&path, &to)
                } else {
                    fs::copy(&path, to).map(drop).unwrap()
                }
            }
        }
        let dir = tempfile::tempdir().unwrap();
        copy(&samples().join(format.to_string()), dir.path());
        dir
    }

    fn snapshot() -> PathBuf {
        let mut files = fs::read_dir(samples().join("3/snapshots")).unwrap();
        files.next().unwrap().unwrap().path()
    }

    fn open(dir: &Path, fault: Option<&FaultDisk>) -> Result<(Store, Durable), String> {
        let header = Store::header_of(dir).unwrap().unwrap();
        let options = StoreOptions { fault: fault.cloned(), ..StoreOptions::default() };
        let store =
            Store::open(dir, header, options).map_err(|error: OpenError| error.to_string())?;
        let durable = Durable::open(&store, &FederationId(Hash(header.federation)));
        durable.map(|durable| (store, durable)).map_err(|error| error.to_string())
    }

    /// Checks an opened old directory, and returns the last index of its state.
    fn index(opened: &(Store, Durable)) -> u64 {
        let Snapshot { meta, snapshot: state } = opened.1.get().unwrap();
        assert_eq!(state.recompute_hash(), state.head().state);
        assert_eq!(meta.last_membership.membership().voter_ids().count(), 3, "{meta:?}");
        assert!(
            opened.0.log().read(0..200, 1 << 30).unwrap().len() > 90,
            "the log must be unchanged"
        );
        state.applied().index
    }

    fn format(dir: &Path) -> String {
        fs::read_to_string(dir.join("node.header")).unwrap().lines().next().unwrap().to_owned()
    }

    #[test]
    fn snapshots_of_older_formats_become_the_image() {
        for old in [2, 3] {
            let dir = of_format(old);
            assert_eq!(index(&open(dir.path(), None).unwrap()), 96);
            assert!(
                format(dir.path()) == "verbund-store 4" && !dir.path().join("snapshots").exists()
            );
            assert_eq!(
                index(&open(dir.path(), None).unwrap()),
                96,
                "the upgraded directory must open again"
            );
        }
        let young = of_format(3);
        fs::remove_dir_all(young.path().join("snapshots")).unwrap();
        assert!(
            open(young.path(), None).unwrap().1.get().is_none(),
            "a complete log needs no image"
        );
    }

    #[test]
    fn reads_a_directory_of_format_4() {
        fn rows<R: Serialize + DeserializeOwned>(store: &Store, name: &'static str) -> Vec<R> {
            let rows = store.tables().rows(&Table::new(name, 1)).unwrap().unwrap();
            rows.into_iter().map(|row| row.value.unwrap()).collect()
        }
        let dir = of_format(4);
        let (store, durable) = open(dir.path(), None).unwrap();
        let state = durable.get().unwrap().snapshot;
        assert_eq!(state.recompute_hash(), state.head().state);
        assert!(state.format() == 3 && state.is_excluded_site(&"sued".parse().unwrap()));
        let heads: Vec<SignedHead> = rows(&store, "heads");
        assert_eq!(heads[0].head, state.head(), "the signed head of another node must match");
        assert_eq!(rows::<Refusal>(&store, "refusals").len(), 1);
        assert_eq!(rows::<Vec<SignedReceipt>>(&store, "receipts")[0].len(), 2);
    }

    #[test]
    fn replaced_image_has_the_same_state() {
        let dir = of_format(4);
        let (store, durable) = open(dir.path(), None).unwrap();
        let before = durable.get().unwrap();
        let old_file = fs::File::open(dir.path().join("state.redb")).unwrap();

        durable.replace().unwrap();
        assert_eq!(old_file.metadata().unwrap().nlink(), 0, "the file must be replaced");
        drop(store);

        let after = open(dir.path(), None).unwrap().1.get().unwrap();
        assert_eq!(after.meta, before.meta);
        assert!(after.snapshot.changed_records(None).eq(before.snapshot.changed_records(None)));
    }

    #[test]
    fn upgrade_of_an_old_directory_is_atomic() {
        let mut interrupted = 0;

        // Either the nth sync of a plain file or directory fails, or the power fails at the nth
        // sync of the image.
        for (nth, of_image) in (1..=10).flat_map(|nth| [(nth, false), (nth, true)]) {
            let (dir, disk) = (of_format(3), FaultDisk::new());
            if of_image {
                disk.image().power_off_at_sync(nth)
            } else {
                disk.fail_plain_sync(nth)
            }

            interrupted += usize::from(open(dir.path(), Some(&disk)).is_err());

            let is_old = format(dir.path()) == "verbund-store 3";
            assert!(
                !is_old || dir.path().join("snapshots").exists(),
                "snapshots must stay until the image is durable"
            );
            let image = dir.path().join("state.redb");
            if of_image && image.exists() {
                fs::write(&image, disk.image().after_power_loss(&image, nth).unwrap()).unwrap();
            }
            assert_eq!(index(&open(dir.path(), None).unwrap()), 96, "{nth} {of_image}");
        }

        assert!(interrupted > 8, "only {interrupted} were interrupted");
    }

    #[test]
    fn damaged_snapshot_falls_back_to_the_previous_one() {
        let dir = of_format(3);
        let later = dir.path().join("snapshots/00000000000000000099-1-1.snap");
        let mut bytes = fs::read(snapshot()).unwrap();
        bytes[20_000] ^= 1;
        fs::write(later, &bytes).unwrap();
        assert_eq!(index(&open(dir.path(), None).unwrap()), 96);

        let dir = of_format(3);
        fs::write(dir.path().join("snapshots").join(snapshot().file_name().unwrap()), &bytes)
            .unwrap();
        assert!(open(dir.path(), None).is_err());
        assert!(
            format(dir.path()) == "verbund-store 3",
            "a directory that cannot be upgraded must be unchanged"
        );
    }

    #[test]
    fn snapshot_stream_matches_earlier_releases() {
        let theirs = fs::read(snapshot()).unwrap();
        let header = Store::header_of(&samples().join("3")).unwrap().unwrap();
        let federation = FederationId(Hash(header.federation));
        let (meta, state) = stream::read(&snapshot(), &federation).unwrap();

        let mut ours = Vec::new();
        let take = |piece: Vec<u8>| {
            ours.extend(piece);
            Ok::<_, ()>(())
        };
        stream::write(&state, &meta, take).unwrap();

        // The order of the records may differ, and with it the hash at the end.
        let sorted = |stream: &[u8]| {
            let mut bytes = stream[..stream.len() - 32].to_vec();
            bytes.sort_unstable();
            bytes
        };
        assert!(sorted(&ours) == sorted(&theirs));

        for size in [1, 7, 1000] {
            let mut incoming = stream::Incoming::new();
            theirs.chunks(size).for_each(|piece| incoming.push(piece).unwrap());
            assert_eq!(incoming.finish(&federation).unwrap().1.head(), state.head());
        }

        for cut in [0, 30, 500, theirs.len() - 1] {
            let mut incoming = stream::Incoming::new();
            incoming.push(&theirs[..cut]).unwrap();
            assert!(incoming.finish(&federation).is_err(), "cut at {cut}");
        }

        assert!(stream::read(&snapshot(), &FederationId(Hash([1; 32]))).is_err());
    }
}
