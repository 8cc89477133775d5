//! Fetches audit records that this node lacks because it received a snapshot instead. Any other
//! node can send them, because the chain proves that they are authentic.

use std::fs::File;
use std::io::{self, BufReader, Read as _, Seek as _, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::watch;
use verbund_identity::Head;
use verbund_machine::{AuditRecord, chain_start};
use verbund_model::resource::NodeStanding;
use verbund_model::{Hash, NodeId};
use verbund_node::NodeHandle;
use verbund_store::Archive;

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Number of records that are fetched and archived together, and so held in memory.
const BATCH: u64 = 8192;

/// Fills gaps in the archive until the daemon stops.
pub async fn run(
    node: NodeHandle,
    genesis: Vec<u8>,
    dir: PathBuf,
    mut stop: watch::Receiver<bool>,
) {
    loop {
        let gaps = node.archive_start().gaps();
        if !gaps.is_empty() {
            match fill(&node, &genesis, &dir, &gaps).await {
                Ok(Some(records)) => {
                    tracing::info!(records, "fetched missing audit records from other nodes")
                }
                Ok(None) => begin_here(&node).await,
                Err(why) => tracing::warn!(
                    why,
                    "cannot fetch missing audit records from other nodes; retrying"
                ),
            }
        }
        tokio::select! {
            () = tokio::time::sleep(POLL_INTERVAL) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }
    }
}

/// Starts the archive at the current state, because no other node has the missing records any
/// longer.
async fn begin_here(node: &NodeHandle) {
    let beginning = node.clone();
    match tokio::task::spawn_blocking(move || {
        beginning.archive_start().set(&beginning.read_stale().0)
    })
    .await
    {
        Ok(Ok(())) => {
            tracing::warn!(
                "no node has the missing audit records any longer; this node's audit archive begins with the current \
                 state"
            );
        }
        Ok(Err(error)) => {
            tracing::warn!(%error, "cannot write the state with which the audit archive begins; retrying")
        }
        Err(error) => tracing::error!(%error, "starting the audit archive panicked; retrying"),
    }
}

/// Fetches the missing records and returns their number. Returns `None` if all other nodes have
/// deleted them.
async fn fill(
    node: &NodeHandle,
    genesis: &[u8],
    dir: &Path,
    gaps: &[Range<u64>],
) -> Result<Option<u64>, String> {
    let (state, _) = node.read_stale();
    let (head, own) = (state.head(), node.id());
    let others = state
        .nodes()
        .map(|n| &n.value)
        .filter(|n| n.standing == NodeStanding::Active && n.id != own);
    let (mut last, mut lacking) = ("no other node exists".to_owned(), 0);
    let others: Vec<NodeId> = others.map(|n| n.id).collect();
    for other in others.iter().copied() {
        match fill_from(node, other, genesis, dir, gaps, head).await {
            Ok(Some(records)) => return Ok(Some(records)),
            Ok(None) => lacking += 1,
            Err(why) => last = format!("node {other}: {why}"),
        }
    }
    if lacking > 0 && lacking == others.len() { Ok(None) } else { Err(last) }
}

async fn fill_from(
    node: &NodeHandle,
    other: NodeId,
    genesis: &[u8],
    dir: &Path,
    gaps: &[Range<u64>],
    head: Head,
) -> Result<Option<u64>, String> {
    let mut spools = Vec::new();
    for gap in gaps {
        let mut spool = Spool::new(dir, gap.clone()).map_err(|e| e.to_string())?;
        let mut at = gap.start;
        while at < gap.end {
            let records = node.fetch_records(other, at, gap.end.min(at + BATCH) - 1).await?;
            let Some(records) = records else { return Ok(None) };
            if records.is_empty() {
                return Err(format!("it does not have record {at} either"));
            }
            at += records.len() as u64;
            spool.put(&records).map_err(|e| e.to_string())?;
        }
        spools.push(spool);
    }

    let (node, start) = (node.clone(), Chain { hash: chain_start(genesis), next: 0 });
    let put_in = tokio::task::spawn_blocking(move || {
        let archive = node.archive();
        let later =
            node.archive_start().state().map_err(|e| e.to_string())?.map(|state| state.head());
        let start = later.map_or(start, |head| Chain { hash: head.chain, next: head.index + 1 });
        check(&archive, start, &mut spools, head)?;
        spools.iter_mut().try_fold(0, |sum, spool| Ok(sum + spool.put_into(&archive)?)).map(Some)
    });
    put_in.await.map_err(|e| e.to_string())?
}

/// Follows the chain from the start of the archive through stored and fetched records. Fails if it
/// does not lead to the head of this node's state.
fn check(
    archive: &Archive,
    mut chain: Chain,
    spools: &mut [Spool],
    head: Head,
) -> Result<(), String> {
    for spool in spools {
        chain.through(archive, spool.gap.start)?;
        spool.each(|record| chain.take(record))?;
        if chain.next != spool.gap.end {
            return Err(format!(
                "it sent {} records too many or too few",
                chain.next.abs_diff(spool.gap.end)
            ));
        }
    }
    chain.through(archive, head.index + 1)?;
    if chain.hash == head.chain {
        Ok(())
    } else {
        Err("its records do not belong to this federation's history".to_owned())
    }
}

struct Chain {
    hash: Hash,
    next: u64,
}

impl Chain {
    /// Adds this node's own records up to `end`, exclusive.
    fn through(&mut self, archive: &Archive, end: u64) -> Result<(), String> {
        for record in archive.read(self.next..end).map_err(|e| e.to_string())? {
            self.take(&record.map_err(|e| e.to_string())?.1)?;
        }
        if self.next == end {
            Ok(())
        } else {
            Err(format!("record {} of this node is not archived yet", self.next))
        }
    }

    fn take(&mut self, bytes: &[u8]) -> Result<(), String> {
        let record = AuditRecord::from_bytes(bytes).map_err(|e| e.to_string())?;
        // A log begins with index 0 or 1.
        let first = self.next == 0 && record.at.index == 1;
        if record.at.index != self.next && !first {
            return Err(format!("found record {} instead of {}", record.at.index, self.next));
        }
        self.hash = record.chain(&self.hash);
        self.next = record.at.index + 1;
        Ok(())
    }
}

/// Records of one gap, on disk until they are checked.
struct Spool {
    gap: Range<u64>,
    file: File,
}

impl Spool {
    fn new(dir: &Path, gap: Range<u64>) -> io::Result<Self> {
        Ok(Self { gap, file: tempfile::tempfile_in(dir)? })
    }

    fn put(&mut self, records: &[Bytes]) -> io::Result<()> {
        let mut out = Vec::new();
        for record in records {
            out.extend(u32::try_from(record.len()).map_err(io::Error::other)?.to_be_bytes());
            out.extend_from_slice(record);
        }
        self.file.write_all(&out)
    }

    /// Calls `take` with each record, in order.
    fn each(&mut self, mut take: impl FnMut(&[u8]) -> Result<(), String>) -> Result<(), String> {
        self.file.rewind().map_err(|e| e.to_string())?;
        let mut input = BufReader::new(&self.file);
        let mut length = [0; 4];
        loop {
            match input.read_exact(&mut length) {
                Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(()),
                other => other.map_err(|e| e.to_string())?,
            }
            // `put` wrote the length, of a record that fitted into a message.
            let mut record = vec![0; u32::from_be_bytes(length) as usize];
            input.read_exact(&mut record).map_err(|e| e.to_string())?;
            take(&record)?;
        }
    }

    /// Adds the records to the archive and returns their number.
    fn put_into(&mut self, archive: &Archive) -> Result<u64, String> {
        let (mut at, mut piece) = (self.gap.start, Vec::new());
        let mut put = |piece: &mut Vec<Vec<u8>>| {
            archive.fill(at, piece).map_err(|e| e.to_string())?;
            at += piece.len() as u64;
            piece.clear();
            Ok::<_, String>(())
        };
        self.each(|record| {
            piece.push(record.to_vec());
            if piece.len() as u64 == BATCH { put(&mut piece) } else { Ok(()) }
        })?;
        if !piece.is_empty() {
            put(&mut piece)?;
        }
        Ok(self.gap.end - self.gap.start)
    }
}
