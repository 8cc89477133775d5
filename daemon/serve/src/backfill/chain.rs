//! Hashes of the audit log's chain between the parts of the archive. Records do not contain them.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::Arc;

use tokio::sync::{MappedMutexGuard, Mutex, MutexGuard};
use verbund_identity::{Head, SignedHead};
use verbund_machine::{AuditRecord, chain_start};
use verbund_model::Hash;
use verbund_node::ArchiveStart;
use verbund_store::{Archive, Table, Tables};

use crate::start::{Started, waiting};

/// For each fetched part, its first index and the proven hash before it.
const PROVEN: Table<(u64, Hash)> = Table::new("chain", 1);

/// The chain's hash before the record with each index.
pub type Hashes = BTreeMap<u64, Hash>;

pub struct Chain {
    archive: Arc<Archive>,
    pub(super) start: ArchiveStart,
    tables: Tables,
    /// The hash before the first record.
    genesis: Hash,
    /// The rows of [`PROVEN`], once they are needed.
    proven: Mutex<Option<Hashes>>,
    /// Hashes that were computed for peers. The lock is held meanwhile, so that peers cannot occupy
    /// more than one core.
    computed: Mutex<Hashes>,
}

impl Chain {
    pub fn of(Started { node, tables, genesis, .. }: &Started) -> Self {
        Self::new(node.archive(), node.archive_start().clone(), tables.clone(), genesis)
    }

    pub(super) fn new(
        archive: Arc<Archive>,
        start: ArchiveStart,
        tables: Tables,
        genesis: &[u8],
    ) -> Self {
        let genesis = chain_start(genesis);
        Self {
            archive,
            start,
            tables,
            genesis,
            proven: Mutex::default(),
            computed: Mutex::default(),
        }
    }

    /// Returns the first index of the part that contains `index`. A part is a segment, but record 0
    /// goes with the next one, because an archive that begins at 1 does not report a gap.
    pub(super) fn part_start(&self, index: u64) -> u64 {
        Some(self.archive.segment_of(index).start).filter(|start| *start > 1).unwrap_or(0)
    }

    /// Returns the index after the part that contains `index`.
    pub(super) fn part_end(&self, index: u64) -> u64 {
        self.archive.segment_of(index.max(1)).end
    }

    /// Adds the last `part` of the last gap. Fails, and adds nothing, unless `before` and `records`
    /// lead to `head` or to a hash that was proven earlier.
    pub(super) async fn add(
        &self,
        part: Range<u64>,
        before: Hash,
        records: &[Vec<u8>],
        head: Head,
    ) -> io::Result<()> {
        let proven = self.proven().await?.range(part.end..).next().map(|(at, hash)| (*at, *hash));
        let (end, wanted) = proven.unwrap_or((head.index + 1, head.chain));
        if end < part.end {
            return Err(io::Error::other("this node's state has not reached the gap yet"));
        }

        let after = waiting(|| follow(before, part.clone(), records.iter().map(Ok)))?;
        if self.through(after, part.end..end, &mut Hashes::new()).await? != wanted {
            return Err(invalid("its records do not belong to this federation's history"));
        }

        // The hash comes first, so that a restart finds one before each stored part.
        let (key, row) = (part.start.to_string(), (part.start, before));
        waiting(|| self.tables.write(&PROVEN, [(&key[..], Some(&row))]))
            .map_err(io::Error::other)?;
        self.proven().await?.insert(part.start, before);
        waiting(|| self.archive.fill(part.start, records)).map_err(io::Error::other)
    }

    /// Like [`Self::before`]. Returns `None` for a record that is left from before the start of
    /// the archive.
    pub async fn for_peer(&self, index: u64) -> Result<Option<Hash>, String> {
        if self.start.index().is_some_and(|start| index <= start) {
            return Ok(None);
        }
        self.before(index).await.map(Some)
    }

    /// Returns the hash before a record. If the call is cancelled, the next one continues its work.
    pub(super) async fn before(&self, index: u64) -> Result<Hash, String> {
        let mut computed = self.computed.lock().await;
        let hash = async {
            let (from, hash) = self.nearest(index, &computed).await?;
            self.through(hash, from..index, &mut computed).await
        };
        hash.await.map_err(|error| error.to_string())
    }

    /// Returns the last index up to `index` before which the hash is known, and that hash.
    async fn nearest(&self, mut index: u64, computed: &Hashes) -> io::Result<(u64, Hash)> {
        let first = self.start.index().map_or(0, |start| start + 1);
        if !(first..=self.archive.next().unwrap_or(0)).contains(&index) {
            return Err(io::Error::other(format!("record {index} is not in the archive")));
        }

        let proven = self.proven().await?;
        waiting(|| {
            while index > first {
                let known = proven.get(&index).or_else(|| computed.get(&index)).copied();
                if let Some(hash) = known.or_else(|| self.signed(index - 1)) {
                    return Ok((index, hash));
                }
                index = self.part_start(index - 1);
            }

            let head = self.start.state()?.map(|state| state.head());
            Ok(head.map_or((0, self.genesis), |head| (head.index + 1, head.chain)))
        })
    }

    /// Returns the hash in the checkpoint at `index`, if there is a readable one.
    fn signed(&self, index: u64) -> Option<Hash> {
        let bytes = self.archive.checkpoint(index).ok()??;
        Some(serde_json::from_slice::<Vec<SignedHead>>(&bytes).ok()?.first()?.head.chain)
    }

    /// Follows the chain through this node's own records. Notes the hash after each whole part in
    /// `passed`, and can be cancelled there.
    async fn through(
        &self,
        mut hash: Hash,
        Range { mut start, end }: Range<u64>,
        passed: &mut Hashes,
    ) -> io::Result<Hash> {
        while start < end {
            let part = start..self.part_end(start).min(end);
            hash = waiting(|| {
                let records = self.archive.read(part.clone()).map_err(io::Error::other)?;
                let records = records.map(|record| Ok(record.map_err(io::Error::other)?.1));
                follow(hash, part.clone(), records)
            })?;

            passed.extend((part.end == self.part_end(start)).then_some((part.end, hash)));
            start = part.end;
            tokio::task::yield_now().await;
        }
        Ok(hash)
    }

    async fn proven(&self) -> io::Result<MappedMutexGuard<'_, Hashes>> {
        let mut proven = self.proven.lock().await;
        if proven.is_none() {
            let rows = waiting(|| self.tables.rows(&PROVEN)).map_err(io::Error::other)?;
            // An unreadable row only lengthens the way to the next proven hash.
            *proven = Some(rows.into_iter().flatten().filter_map(|row| row.value.ok()).collect());
        }
        Ok(MutexGuard::map(proven, Option::get_or_insert_default))
    }
}

/// Returns the chain's hash after `records`. Fails unless they are exactly those of `range`.
pub fn follow(
    mut hash: Hash,
    mut range: Range<u64>,
    records: impl Iterator<Item = io::Result<impl AsRef<[u8]>>>,
) -> io::Result<Hash> {
    for bytes in records {
        let bytes = bytes?;
        let record =
            AuditRecord::from_bytes(bytes.as_ref()).map_err(|e| invalid(&e.to_string()))?;
        let index = record.at.index;

        // The chain covers a record's values. Other bytes for them would spoil every export.
        if range.next() != Some(index) || record.to_bytes() != bytes.as_ref() {
            return Err(invalid(&format!(
                "record {index} is out of place, or not in canonical form"
            )));
        }
        hash = record.chain(&hash);
    }
    range
        .next()
        .map_or(Ok(hash), |index| Err(io::Error::other(format!("record {index} is missing"))))
}

fn invalid(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}
