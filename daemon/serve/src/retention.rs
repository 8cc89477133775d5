//! Deletes old records from the audit archive, if the operator or the coordinators want that.
//!
//! Before old records are deleted, they are replayed up to a checkpoint. The result must have the
//! head that a majority of sites signed there. So only proven records are deleted, and the archive
//! then begins with the replayed state.
//!
//! The state's file keeps deleted resources in its free pages, so it is replaced once a day.

use std::io;
use std::time::{Duration, Instant};

use tokio::sync::watch;
use verbund_identity::SignedHead;
use verbund_keys::AwsVerifier;
use verbund_machine::{AuditRecord, State};
use verbund_model::resource::Millis;
use verbund_node::{ArchiveStart, NodeHandle};
use verbund_store::Archive;

use verbund_audit::carry_out;

/// Interval between two checks for old records.
const POLL_INTERVAL: Duration = Duration::from_secs(3600);
/// Interval between two replacements of the state's file.
const REPLACE_INTERVAL: Duration = Duration::from_secs(24 * 3600);
const DAY: Millis = 24 * 3600 * 1000;
/// Number of records that are read together. Between two batches, the task notices if the store was
/// closed.
const BATCH: u64 = 1024;

/// Deletes expired audit records and replaces the state's file, until the daemon stops.
/// `own_days` is the site's setting.
pub async fn run(
    node: NodeHandle,
    genesis: Vec<u8>,
    own_days: Option<u64>,
    mut stop: watch::Receiver<bool>,
) {
    // The first replacement is due at once, so that restarts cannot postpone it.
    let mut replace_at = Instant::now();

    loop {
        let days = days(&node, own_days);
        if let Some(days) = days {
            delete_expired(&node, genesis.clone(), days).await;
        }

        let replace_and_wait = async {
            if days.is_some() && replace_at <= Instant::now() && replace_image(&node).await {
                replace_at = Instant::now() + REPLACE_INTERVAL;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        };
        tokio::select! {
            biased;
            _ = stop.wait_for(|stop| *stop) => return,
            () = replace_and_wait => {}
        }
    }
}

/// Replaces the state's file. Returns true if it succeeded.
async fn replace_image(node: &NodeHandle) -> bool {
    let result = node.replace_image().await;
    match &result {
        Ok(()) => tracing::info!("cleared deleted data from state.redb"),
        Err(error) => tracing::error!(%error,
            "cannot clear deleted data from state.redb; retrying in an hour"),
    }
    result.is_ok()
}

async fn delete_expired(node: &NodeHandle, genesis: Vec<u8>, days: u64) {
    let (archive, start, before) =
        (node.archive(), node.archive_start().clone(), limit(node, days));
    match tokio::task::spawn_blocking(move || forget(&archive, &start, &genesis, before)).await {
        Ok(Ok(None)) => {}
        Ok(Ok(Some(index))) => {
            tracing::info!(index, days, "removed old audit records up to this index")
        }
        Ok(Err(error)) => {
            tracing::error!(%error, "cannot remove old audit records; retrying in an hour")
        }
        Err(error) => {
            tracing::error!(%error, "removing old audit records panicked; retrying in an hour")
        }
    }
}

/// Returns the days for which records are kept: the site's setting, or that of the federation if it
/// is shorter. `None` means permanently.
pub fn days(node: &NodeHandle, own_days: Option<u64>) -> Option<u64> {
    own_days.into_iter().chain(node.read_stale().0.keep_days()).min()
}

/// Returns the time before which records have expired.
pub fn limit(node: &NodeHandle, days: u64) -> Millis {
    node.time().saturating_sub(days * DAY)
}

/// Deletes the segments from before a time without replaying them, if all gaps are among them.
/// Returns true if it did. The archive then needs a new start.
pub fn drop_expired_gaps(
    archive: &Archive,
    start: &ArchiveStart,
    before: Millis,
) -> io::Result<bool> {
    let covers_gaps = |last: &u64| start.gaps().last().is_some_and(|gap| gap.end <= *last);
    let Some(last) = last_before(archive, before)?.filter(covers_gaps) else { return Ok(false) };
    archive.retain_from(last + 1).map_err(io::Error::other)?;
    Ok(true)
}

/// Deletes the records from before a time, in whole segments and up to a checkpoint. Returns the
/// checkpoint's index, or `None` if there was nothing to do. Fails, without deleting anything, if
/// the records do not result in the signed heads.
fn forget(
    archive: &Archive,
    start: &ArchiveStart,
    genesis: &[u8],
    before: Millis,
) -> io::Result<Option<u64>> {
    let Some(last) = last_before(archive, before)? else {
        return Ok(None);
    };
    // Only the records before the first gap can be replayed.
    let end = start.gaps().first().map_or(u64::MAX, |gap| gap.start).min(last + 1);
    let checkpoints = archive.checkpoints().map_err(io::Error::other)?;
    let Some(at) = checkpoints.into_iter().filter(|index| *index < end).max() else {
        return Ok(None);
    };
    let is_new = start.index().is_none_or(|begins| begins < at);
    if is_new {
        start.set(&state_at(archive, start, genesis, at)?)?;
    }
    // This also deletes what an interrupted run has left.
    archive.retain_from(at + 1).map_err(io::Error::other)?;
    Ok(is_new.then_some(at))
}

/// Returns the last record of the last complete segment that ends before a time.
fn last_before(archive: &Archive, time: Millis) -> io::Result<Option<u64>> {
    let mut last = None;
    for segment in archive.segments().iter().filter(|segment| segment.is_finished) {
        let mut records = archive.read(segment.end..segment.end + 1).map_err(io::Error::other)?;
        let Some(record) = records.next() else { break };
        let (_, record) = record.map_err(io::Error::other)?;
        if AuditRecord::from_bytes(&record).map_err(io::Error::other)?.time >= time {
            break;
        }
        last = Some(segment.end);
    }
    Ok(last)
}

/// Returns the state at a checkpoint, calculated from the records before it.
fn state_at(
    archive: &Archive,
    start: &ArchiveStart,
    genesis: &[u8],
    checkpoint: u64,
) -> io::Result<State> {
    let (mut state, next) = match start.state()? {
        Some(state) => (state.clone(), state.applied().index + 1),
        None => (State::from_genesis(genesis).map_err(io::Error::other)?, first(archive)),
    };

    replay(archive, &mut state, next, checkpoint)?;

    let signed = archive.checkpoint(checkpoint).map_err(io::Error::other)?.unwrap_or_default();
    let heads: Vec<SignedHead> = serde_json::from_slice(&signed)?;
    if heads.is_empty() || heads.iter().any(|head| head.head != state.head()) {
        return Err(io::Error::other(format!(
            "the records do not match the checkpoint signed at index {checkpoint}"
        )));
    }
    Ok(state)
}

/// Applies the records from `next` to `last`. Fails if one has another result than it states.
pub fn replay(archive: &Archive, state: &mut State, mut next: u64, last: u64) -> io::Result<()> {
    while next <= last {
        let end = (next + BATCH).min(last + 1);
        for record in archive.read(next..end).map_err(io::Error::other)? {
            let (index, bytes) = record.map_err(io::Error::other)?;
            let record = AuditRecord::from_bytes(&bytes).map_err(io::Error::other)?;
            if !carry_out(state, &record, &AwsVerifier) {
                return Err(io::Error::other(format!(
                    "record {index} does not match the result of its entry"
                )));
            }
        }
        next = end;
    }
    Ok(())
}

/// Returns the index of the first record. A log begins with 0 or 1.
fn first(archive: &Archive) -> u64 {
    archive.segments().first().map_or(0, |segment| segment.first)
}

#[cfg(test)]
mod tests {
    use verbund_store::{ArchiveOptions, Header, Store, StoreOptions};

    use super::*;
    use crate::records::{Archived, Begin, write};
    use crate::syslog::Records as _;
    use verbund_audit::world::World;
    use verbund_audit::{Anchored, Options, verify};

    /// Creates a store with the records of a real federation, in segments of eight and with a
    /// checkpoint at every fourth.
    fn filled(world: &World) -> (tempfile::TempDir, Store) {
        with_gap(world, 0..0)
    }

    fn with_gap(world: &World, gap: std::ops::Range<u64>) -> (tempfile::TempDir, Store) {
        let (dir, header) = (tempfile::tempdir().unwrap(), Header { node: 1, federation: [0; 32] });
        let options = StoreOptions {
            archive: ArchiveOptions { segment_records: 8 },
            ..StoreOptions::default()
        };
        let store = Store::create(dir.path(), header, options).unwrap();
        for (index, record) in (1..).zip(&world.history.records).filter(|(at, _)| !gap.contains(at))
        {
            store.archive().start_at(index).unwrap();
            store.archive().append(index, record).unwrap();
        }
        for (index, heads) in &world.heads {
            store.archive().put_checkpoint(*index, &serde_json::to_vec(heads).unwrap()).unwrap();
        }
        (dir, store)
    }

    #[test]
    fn old_records_before_a_gap_are_deleted() {
        let world = World::shared();
        let (_dir, store) = with_gap(world, 10..12);
        let (archive, start) = (store.archive(), ArchiveStart::of(&store, world.federation));
        assert_eq!(forget(archive, &start, &world.genesis, Millis::MAX).unwrap(), Some(8));
        assert_eq!((archive.segments()[0].first, start.gaps().pop()), (9, Some(10..12)));
    }

    #[test]
    fn only_an_expired_gap_is_given_up() {
        let world = World::shared();
        let (_dir, store) = with_gap(world, 10..12);
        let (archive, start) = (store.archive(), ArchiveStart::of(&store, world.federation));
        for (expired, first) in [(8, 1), (16, 17)] {
            let before = world.history.at(expired).unwrap().time() + 1;
            assert_eq!(drop_expired_gaps(archive, &start, before).unwrap(), first > 1);
            assert_eq!(archive.segments()[0].first, first);
        }
    }

    #[test]
    fn export_is_valid_after_old_records_are_deleted() {
        let world = World::shared();
        let (_dir, store) = filled(world);
        let (archive, start) = (store.archive(), ArchiveStart::of(&store, world.federation));
        assert_eq!(
            forget(archive, &start, &world.genesis, 1).unwrap(),
            None,
            "no record is old enough"
        );
        assert!(start.state().unwrap().is_none() && start.gaps().is_empty());
        let behind_16 = world.history.at(16).unwrap().time() + 1;
        assert_eq!(forget(archive, &start, &world.genesis, behind_16).unwrap(), Some(16));
        assert_eq!(archive.segments()[0].first, 17);
        assert!(start.gaps().is_empty(), "deleted records are not fetched again");
        assert_eq!(
            forget(archive, &start, &world.genesis, behind_16).unwrap(),
            None,
            "the second run finds no old records"
        );
        let left = Archived::new(archive.clone(), start.clone()).from(1, 2).unwrap();
        assert_eq!(
            left.iter().map(|record| record.at.index).collect::<Vec<_>>(),
            [17, 18],
            "the SIEM gets the remaining records"
        );

        let (last, mut export) = (world.last(), Vec::new());
        let state = start.state().unwrap().unwrap();
        let head = state.head();
        write(
            &mut export,
            archive,
            (&world.genesis, Begin::State(Box::new(state))),
            (last, &world.heads[&last]),
            None,
        )
        .unwrap();
        let report = verify(&export[..], &Options::default(), &AwsVerifier).unwrap();
        assert_eq!((report.anchored, report.records), (Anchored::Head(head), last - 16));
        assert_eq!(report.head, world.state.head());
    }

    #[test]
    fn records_that_differ_from_the_checkpoint_are_kept() {
        let world = World::shared();
        let (_dir, store) = filled(world);
        let (archive, start) = (store.archive(), ArchiveStart::of(&store, world.federation));
        archive.put_checkpoint(16, &archive.checkpoint(8).unwrap().unwrap()).unwrap();
        let refused =
            forget(archive, &start, &world.genesis, world.history.at(16).unwrap().time() + 1)
                .unwrap_err();
        assert!(refused.to_string().contains("index 16"), "{refused}");
        assert!(archive.segments()[0].first == 1 && start.index().is_none());
    }
}
