//! Opens the archive: finds the segments, and removes an incomplete last record.

use std::fs;
use std::io;
use std::path::Path;

use super::current::Current;
use super::segment::{HEAD, Scan, Segment, Step, parse_name};
use super::{ArchiveError, ArchiveOptions, Inner, checkpoint};
use crate::directory::{make_dir, remove_unfinished, sync_dir};
use crate::failure::OpenError;
use crate::fault::FaultDisk;

/// Loads the archive in `dir`, which is created if missing.
///
/// Copies the complete records of an unfinished last segment to a new file. This removes an
/// incomplete record. It also avoids relying on a page cache that may show lost data after a failed
/// fsync.
pub(super) fn load(
    dir: &Path,
    options: &ArchiveOptions,
    fault: Option<&FaultDisk>,
) -> Result<Inner, OpenError> {
    make_dir(dir, fault).map_err(OpenError::io("creating", dir))?;
    checkpoint::make_dir(dir, fault).map_err(OpenError::io("creating", dir))?;
    let mut inner = Inner::default();
    let files = list(dir)?;
    let last = files.iter().map(|(first, end, finished)| (*end, *first, *finished)).max();
    for (first, end, finished) in files {
        let segment = if finished {
            // The file is not opened, so that a long history does not delay the start.
            Segment { first, next: end + 1, end, is_finished: true }
        } else {
            unfinished(dir, first, end)?
        };
        let path = dir.join(segment.name());

        // A crash can leave a file with only a header. A damaged file has no
        // readable records either, but it is longer and must stay.
        let is_blank =
            segment.is_empty() && fs::metadata(&path).is_ok_and(|file| file.len() <= HEAD as u64);
        if is_blank && last != Some((end, first, finished)) {
            fs::remove_file(&path).map_err(OpenError::io("removing", &path))?;
        } else {
            inner.segments.insert(segment.key(), segment);
        }
    }

    let Some(last) = inner.segments.last_entry().map(|entry| *entry.get()) else {
        return Ok(inner);
    };
    inner.next = Some(last.next);
    inner.durable = last.next;
    if !last.is_finished {
        inner.segments.remove(&last.key());
        rewrite(&mut inner, dir, &last, fault)?;
    }
    if inner.segments.values().any(|segment| segment.end % options.segment_records.max(1) != 0) {
        tracing::warn!(dir = %dir.display(),
            "the audit archive has segments of an earlier size; keeping them as they are");
    }
    Ok(inner)
}

/// Lists the segment files as (first, end, finished), and removes leftovers of interrupted writes.
fn list(dir: &Path) -> Result<Vec<(u64, u64, bool)>, OpenError> {
    remove_unfinished(dir).map_err(OpenError::io("removing unfinished files from", dir))?;

    let mut found = Vec::new();
    for entry in fs::read_dir(dir).map_err(OpenError::io("listing", dir))? {
        let path = entry.map_err(OpenError::io("listing", dir))?.path();
        found.extend(path.file_name().and_then(|name| name.to_str()).and_then(parse_name));
    }
    Ok(found)
}

/// Counts the complete records of an unfinished segment.
fn unfinished(dir: &Path, first: u64, end: u64) -> Result<Segment, OpenError> {
    let mut segment = Segment { first, next: first, end, is_finished: false };
    let path = dir.join(segment.name());
    each_complete_record(&path, |_| Ok(())).map(|count| segment.next = first + count)?;
    Ok(segment)
}

/// Copies the complete records of the last segment to a new file, which replaces the old one.
fn rewrite(
    inner: &mut Inner,
    dir: &Path,
    last: &Segment,
    fault: Option<&FaultDisk>,
) -> Result<(), OpenError> {
    let path = dir.join(last.name());
    let failed = |error: ArchiveError| OpenError::Io {
        what: "rewriting",
        path: path.clone(),
        source: io::Error::other(error.to_string()),
    };
    let mut current =
        Current::create_as(dir, "current.new", last.first, last.end).map_err(failed)?;
    each_complete_record(&path, |record| current.push(record).map_err(failed))?;
    current.flush().map_err(failed)?;
    current.sync(fault).map_err(OpenError::io("syncing", &path))?;
    current.take_name().map_err(OpenError::io("replacing", &path))?;
    sync_dir(dir, fault).map_err(OpenError::io("syncing", dir))?;
    current.take_unlisted();
    inner.current = Some(current);
    Ok(())
}

/// Calls `take` with each record before the first incomplete one, and returns their number.
fn each_complete_record(
    path: &Path,
    mut take: impl FnMut(&[u8]) -> Result<(), OpenError>,
) -> Result<u64, OpenError> {
    let mut count = 0;
    let Ok(mut scan) = Scan::open(path).map_err(OpenError::io("reading", path))? else {
        tracing::warn!(path = %path.display(),
            "the last segment of the audit archive has an incomplete header; starting it again");
        return Ok(0);
    };

    loop {
        match scan.step().map_err(OpenError::io("reading", path))? {
            Step::Record(record) => {
                take(&record)?;
                count += 1;
            }
            Step::Finished | Step::End => return Ok(count),
            Step::Broken(what) => {
                tracing::warn!(path = %path.display(), what, records = count,
                    "the audit archive ended with an incomplete record; removed it");
                return Ok(count);
            }
        }
    }
}
