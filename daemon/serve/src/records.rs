//! The audit records of this node, for the syslog sink and for exports.

use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use verbund_api::port::{AuditError, ExportRange};
use verbund_identity::{BackupManifest, Head, SignedHead, SignedManifest};
use verbund_keys::Signer;
use verbund_machine::{AuditRecord, State};
use verbund_model::resource::{Der, Millis};
use verbund_model::{FederationId, Hash, NodeId, SiteName};
use verbund_node::{ArchiveStart, Clock as _, NodeHandle, SystemClock};
use verbund_store::Archive;

use super::start::waiting;
use super::status::newest_record;
use super::syslog::Records;
use verbund_audit::ExportWriter;

/// Interval between two reads of the applied index. The sink is never in a hurry.
const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(250);

/// Records from the archive, beginning with its first. Earlier ones are no longer on any node, or
/// too old to be kept.
pub struct Archived {
    archive: Arc<Archive>,
    start: ArchiveStart,
}

impl Archived {
    pub fn new(archive: Arc<Archive>, start: ArchiveStart) -> Self {
        Self { archive, start }
    }
}

impl Records for Archived {
    fn from(&self, from: u64, most: usize) -> Result<Vec<AuditRecord>, String> {
        let from = self.start.index().map_or(from, |gone| from.max(gone + 1));
        let next = self.archive.next().unwrap_or(0);
        let to = next.min(from.saturating_add(most as u64));
        if from >= to {
            return Ok(Vec::new());
        }
        let records = self.archive.read(from..to).map_err(|e| e.to_string())?;
        let read = |record: Result<(u64, Vec<u8>), verbund_store::ArchiveError>| {
            let (_, bytes) = record.map_err(|e| e.to_string())?;
            AuditRecord::from_bytes(&bytes).map_err(|e| e.to_string())
        };
        records.map(read).collect()
    }
}

/// Returns the index up to which records exist, and its updates.
pub fn applied(node: NodeHandle, mut stop: watch::Receiver<bool>) -> watch::Receiver<u64> {
    let (sender, receiver) = watch::channel(0);
    tokio::spawn(async move {
        loop {
            let index = newest_record(&node);
            sender.send_if_modified(|known| std::mem::replace(known, index) != index);
            tokio::select! {
                () = tokio::time::sleep(POLL_INTERVAL) => {}
                _ = stop.wait_for(|stop| *stop) => return,
            }
        }
    });
    receiver
}

/// Number of bytes that are collected before they are sent.
const CHUNK: usize = 64 * 1024;
/// Number of chunks that may wait for a slow reader.
const AHEAD: usize = 8;

/// File in the data directory. Its modification time is that of the last complete backup.
pub const BACKED_UP: &str = "backup.made";

/// The node that signs the manifest of a backup.
pub struct Maker {
    pub site: SiteName,
    pub node: NodeId,
    /// The node's registered key.
    pub key: Arc<dyn Signer>,
    /// Directory in which the time of the backup is stored.
    pub data_dir: PathBuf,
}

impl Maker {
    /// Stores the time of a complete backup.
    fn note(&self) {
        if let Err(error) = std::fs::write(self.data_dir.join(BACKED_UP), b"") {
            tracing::warn!(%error, "cannot note the time of this backup; metrics show the previous one");
        }
    }

    /// Signs the manifest of a backup that ends with `head`, at this time of the log. Blocks on the
    /// key.
    pub fn sign(
        &self,
        (federation, generation, head): (FederationId, u32, Head),
        time: Millis,
        bytes: u64,
        sha256: Hash,
    ) -> std::io::Result<SignedManifest> {
        let manifest = BackupManifest {
            v: verbund_identity::backup::SCHEMA,
            federation,
            generation,
            site: self.site.clone(),
            node: self.node,
            head,
            time,
            made: SystemClock.now(),
            bytes,
            sha256,
        };
        let signature = Der(self.key.sign(&manifest.message()).map_err(std::io::Error::other)?);
        Ok(SignedManifest { manifest, signature })
    }
}

/// The start of an export.
pub(super) enum Begin {
    Genesis,
    /// A later state, because the archive has lost the earlier records.
    State(Box<State>),
    /// After an index that the reader has verified, where the chain has this hash.
    Behind(u64, Hash),
}

/// Streams an export. It begins where the archive begins, or after the records that the reader
/// already has. It ends at the newest index for which a majority of sites signed the head. `from`
/// may be absent or the first record. With a `maker`, the export is a backup.
pub async fn export(
    node: &NodeHandle,
    ExportRange { from, to, after, .. }: ExportRange,
    maker: Option<Maker>,
) -> Result<BoxStream<'static, std::io::Result<Bytes>>, AuditError> {
    let archive = node.archive();
    let failed = |reason: String| AuditError::Failed { reason };
    let oldest = archive.segments().iter().map(|segment| segment.first).min().unwrap_or(0);
    let begin = if let Some((index, chain)) = after {
        Begin::Behind(index, chain)
    } else if oldest > 0 || !archive.missing().is_empty() {
        let start = node.archive_start().clone();
        let read = tokio::task::spawn_blocking(move || start.state()).await;
        let state = read.map_err(|e| failed(e.to_string()))?.map_err(|e| failed(e.to_string()))?;
        state.map_or(Begin::Genesis, |state| Begin::State(Box::new(state)))
    } else {
        Begin::Genesis
    };

    let first = begin.first();
    let newest = archive.next().unwrap_or(0).saturating_sub(1);
    let most = to.unwrap_or(newest).min(newest);
    // An export may end where it begins, with only the heads for that index.
    let least = first.saturating_sub(1);
    if oldest > first || most < least || from.is_some_and(|from| from != first) {
        return Err(AuditError::NotHeld { oldest: oldest.max(first), newest });
    }

    let vouched = waiting(|| vouched(node, &archive, most))
        .map_err(failed)?
        .filter(|(last, _)| *last >= least);
    let Some((last, heads)) = vouched else {
        let first = waiting(|| first_vouched(node, &archive, most, newest)).map_err(failed)?;
        return Err(AuditError::NotVouched { wanted: most, first });
    };

    let (state, _) = node.read_stale();
    let genesis = state.genesis().to_vec();
    Ok(stream(move |out| {
        write(out, &archive, (&genesis, begin), (last, &heads), maker.as_ref())?;
        maker.iter().for_each(Maker::note);
        Ok(())
    }))
}

/// Streams the bytes that `write` produces on a thread of its own.
pub fn stream(
    write: impl FnOnce(Sink) -> std::io::Result<()> + Send + 'static,
) -> BoxStream<'static, std::io::Result<Bytes>> {
    let (sender, receiver) = mpsc::channel(AHEAD);
    tokio::task::spawn_blocking(move || {
        let out = Sink { sender: sender.clone(), buffer: Vec::with_capacity(CHUNK) };
        match write(out) {
            Ok(()) => {}
            Err(_) if sender.is_closed() => {}
            Err(error) => {
                // The reader only sees that the stream breaks.
                tracing::warn!(%error, "cannot complete an export of the audit log");
                drop(sender.blocking_send(Err(error)));
            }
        }
    });
    ReceiverStream::new(receiver).boxed()
}

impl Begin {
    /// Returns the index of the first record.
    fn first(&self) -> u64 {
        match self {
            Self::Genesis => 0,
            Self::State(state) => state.applied().index + 1,
            Self::Behind(index, _) => index.saturating_add(1),
        }
    }
}

type Vouched = Option<(u64, Vec<SignedHead>)>;

/// Returns the newest index up to `most` for which a majority of sites signed the head, with these
/// heads.
fn vouched(node: &NodeHandle, archive: &Archive, most: u64) -> Result<Vouched, String> {
    let live = node.vouched_heads(most);
    let checkpoints = archive.checkpoints().map_err(|e| e.to_string())?;
    let newest = checkpoints.into_iter().filter(|index| *index <= most).max();
    let Some(index) = newest.filter(|index| live.as_ref().is_none_or(|(live, _)| live < index))
    else {
        return Ok(live);
    };
    let Some(bytes) = archive.checkpoint(index).map_err(|e| e.to_string())? else {
        return Ok(live);
    };
    let heads = serde_json::from_slice(&bytes).map_err(|e| format!("checkpoint {index}: {e}"))?;
    Ok(Some((index, heads)))
}

/// Returns the first index above `most` at which an export can end. That is only possible where
/// sites have exchanged their heads.
fn first_vouched(
    node: &NodeHandle,
    archive: &Archive,
    most: u64,
    newest: u64,
) -> Result<Option<u64>, String> {
    let checkpoints = archive.checkpoints().map_err(|e| e.to_string())?;
    let live = node.vouched_heads(newest).map(|(index, _)| index);
    Ok(checkpoints.into_iter().chain(live).filter(|index| *index > most).min())
}

pub(super) fn write(
    out: impl std::io::Write,
    archive: &Archive,
    (genesis, begin): (&[u8], Begin),
    (last, heads): (u64, &[SignedHead]),
    maker: Option<&Maker>,
) -> std::io::Result<()> {
    let signed = |index| -> std::io::Result<Vec<SignedHead>> {
        let bytes = archive.checkpoint(index).map_err(std::io::Error::other)?;
        Ok(bytes.map(|bytes| serde_json::from_slice(&bytes)).transpose()?.unwrap_or_default())
    };
    let (mut time, first) = (0, begin.first());
    let mut export = match begin {
        Begin::Genesis => ExportWriter::from_genesis(out, genesis)?,
        Begin::Behind(_, chain) => ExportWriter::behind(out, genesis, chain)?,
        Begin::State(state) => {
            time = state.time();
            let mut export =
                ExportWriter::from_snapshot(out, genesis, &state.head(), state.records())?;
            signed(first - 1)?.iter().try_for_each(|head| export.head(head))?;
            export
        }
    };

    let checkpoints = archive.checkpoints().map_err(std::io::Error::other)?;
    let mut due = checkpoints.into_iter().filter(|index| (first..last).contains(index)).peekable();
    for record in archive.read(first..last + 1).map_err(std::io::Error::other)? {
        let (index, bytes) = record.map_err(std::io::Error::other)?;
        time = export.record(&bytes)?.time;
        if due.next_if_eq(&index).is_some() {
            signed(index)?.iter().try_for_each(|head| export.head(head))?;
        }
    }

    heads.iter().try_for_each(|head| export.head(head))?;
    if let (Some(maker), Some(head)) = (maker, heads.first()) {
        let end = (head.federation, head.generation, head.head);
        export.manifest(|bytes, sha256| maker.sign(end, time, bytes, sha256))?;
    }
    export.finish()?;
    Ok(())
}

/// Sends bytes to the stream in chunks. Blocks while the reader is slow.
pub struct Sink {
    sender: mpsc::Sender<std::io::Result<Bytes>>,
    buffer: Vec<u8>,
}

impl std::io::Write for Sink {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.buffer.extend_from_slice(bytes);
        if self.buffer.len() >= CHUNK {
            self.flush()?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        if self.buffer.is_empty() {
            return Ok(());
        }
        let chunk = std::mem::replace(&mut self.buffer, Vec::with_capacity(CHUNK));
        self.sender
            .blocking_send(Ok(chunk.into()))
            .map_err(|_| std::io::ErrorKind::BrokenPipe.into())
    }
}
