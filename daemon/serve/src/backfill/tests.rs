//! Copies a history between two stores, over a link that breaks or lies.

use std::cell::Cell;

use tempfile::TempDir;
use verbund_machine::{AuditRecord, LogId, RecordedEntry, chain_start};
use verbund_model::FederationId;
use verbund_node::ArchiveStart;
use verbund_store::{ArchiveOptions, Header, Store, StoreOptions};

use super::*;

const HEADER: Header = Header { node: 1, federation: [0; 32] };
const GENESIS: &[u8] = b"genesis";
const RECORDS: u64 = 50;
/// The number of records that fit into one answer.
const ANSWER: usize = 300;

fn record(index: u64) -> AuditRecord {
    let at = LogId { term: 1, node: 1, index };
    AuditRecord { at, time: index, entry: RecordedEntry::Blank, outcome: None }
}

fn options() -> StoreOptions {
    StoreOptions { archive: ArchiveOptions { segment_records: 8 }, ..StoreOptions::default() }
}

struct Node {
    chain: Chain,
    store: Store,
    dir: TempDir,
}

impl Node {
    fn with(records: impl Iterator<Item = u64>) -> Self {
        Self::with_options(options(), records)
    }

    fn with_options(options: StoreOptions, records: impl Iterator<Item = u64>) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::create(dir.path(), HEADER, options).unwrap();
        for index in records {
            store.archive().start_at(index).unwrap();
            store.archive().append(index, &record(index).to_bytes()).unwrap();
        }
        store.archive().sync().unwrap();
        Self::over(store, dir)
    }

    fn over(store: Store, dir: TempDir) -> Self {
        let start = ArchiveStart::of(&store, FederationId::default());
        let chain = Chain::new(store.archive().clone(), start, store.tables().clone(), GENESIS);
        Self { chain, store, dir }
    }

    fn restart(self) -> Self {
        self.store.close().unwrap();
        Self::over(Store::open(self.dir.path(), HEADER, options()).unwrap(), self.dir)
    }

    fn read(&self, range: Range<u64>) -> Option<Vec<Vec<u8>>> {
        self.store.archive().read(range).unwrap().map(|record| Some(record.ok()?.1)).collect()
    }

    fn is_whole(&self) -> bool {
        self.read(0..RECORDS) == Some((0..RECORDS).map(|index| record(index).to_bytes()).collect())
    }

    async fn fill_from(&self, source: &Source) -> io::Result<bool> {
        fill_from(source, &self.chain, &mut Hashes::new()).await
    }
}

type Lie = fn(&mut Vec<Vec<u8>>);

struct Source {
    node: Node,
    /// The number of records after which the link breaks.
    budget: Cell<u64>,
    names_no_hash: bool,
    /// Changes the part that begins with record 17.
    lie: Lie,
}

impl Source {
    fn of(node: Node) -> Self {
        Self { node, budget: Cell::new(u64::MAX), names_no_hash: false, lie: |_| {} }
    }

    fn whole() -> Self {
        Self::of(Node::with(0..RECORDS))
    }
}

impl Link for Source {
    fn own_head(&self) -> Head {
        let next = self.node.store.archive().next().unwrap();
        let chain = (0..next).fold(chain_start(GENESIS), |hash, at| record(at).chain(&hash));
        Head { index: next - 1, chain, state: Hash::default() }
    }

    async fn records(&self, range: Range<u64>) -> io::Result<Option<Vec<Vec<u8>>>> {
        let left = self.budget.get().checked_sub(range.end - range.start);
        self.budget.set(left.ok_or(io::ErrorKind::ConnectionReset)?);

        let mut records = self.node.read(range.clone());
        records.iter_mut().for_each(|records| records.truncate(ANSWER));
        records.iter_mut().filter(|_| range.start == 17).for_each(self.lie);
        Ok(records)
    }

    async fn chain_before(&self, index: u64) -> io::Result<Option<Hash>> {
        let hash = self.node.chain.for_peer(index).await.map_err(io::Error::other)?;
        Ok(hash.filter(|_| !self.names_no_hash))
    }
}

#[tokio::test]
async fn copy_survives_broken_links_and_restarts() {
    let (source, mut node) = (Source::whole(), Node::with(44..RECORDS));
    for first in [41, 33, 25, 17, 9, 0] {
        source.budget.set(10);
        assert_eq!(node.fill_from(&source).await.is_ok(), first == 0);
        node = node.restart();
        assert_eq!(node.store.archive().segments()[0].first, first);
    }
    assert!(node.is_whole());

    let next = Node::with((0..3).chain(20..22).chain(47..RECORDS));
    assert!(next.fill_from(&Source::of(node)).await.unwrap() && next.is_whole());
}

#[tokio::test]
async fn lying_peer_plants_no_record() {
    let lies: [Lie; 6] = [
        |part| part[3] = AuditRecord { time: 7, ..record(20) }.to_bytes(),
        |part| part.swap(2, 3),
        |part| part.truncate(7),
        |part| part.push(record(25).to_bytes()),
        |part| part[0].clear(),
        // The same term, in two bytes instead of one.
        |part| drop(part[0].splice(1..2, [0x81, 0])),
    ];

    let (mut source, node) = (Source::whole(), Node::with(44..RECORDS));
    for lie in lies {
        source.lie = lie;
        assert!(node.fill_from(&source).await.is_err());
        assert_eq!(node.store.archive().segments()[0].first, 25);
    }

    source.lie = |_| {};
    assert!(node.fill_from(&source).await.unwrap() && node.is_whole());
}

#[tokio::test]
async fn consistent_forgery_of_the_history_is_rejected() {
    // The hashes are computed from the forged records, so they match each other.
    let lie: Lie = |part| part[3] = AuditRecord { time: 7, ..record(20) }.to_bytes();
    let source = Source { names_no_hash: true, lie, ..Source::whole() };
    let node = Node::with(44..RECORDS);

    assert_eq!(node.fill_from(&source).await.unwrap_err().kind(), io::ErrorKind::InvalidData);
    assert_eq!(node.store.archive().segments()[0].first, 44);
}

#[tokio::test]
async fn copy_from_a_peer_that_names_no_hash_survives_broken_links() {
    let source = Source { names_no_hash: true, ..Source::whole() };
    let (node, mut guesses) = (Node::with(44..RECORDS), Hashes::new());
    let mut breaks = 0;
    for _ in 0..12 {
        source.budget.set(13);
        breaks += u32::from(fill_from(&source, &node.chain, &mut guesses).await.is_err());
    }
    assert!(node.is_whole() && breaks > 5, "{breaks}");
}

#[tokio::test]
async fn peer_without_the_first_record_is_skipped() {
    let source = Source::of(Node::with(9..RECORDS));
    assert!(!Node::with(44..RECORDS).fill_from(&source).await.unwrap());
}

#[tokio::test]
async fn large_segment_is_copied_in_smaller_parts() {
    let with = |records: Range<u64>| Node::with_options(StoreOptions::default(), records);
    for names_no_hash in [false, true] {
        let source = Source { names_no_hash, ..Source::of(with(0..1000)) };
        let node = with(990..1000);
        assert!(node.fill_from(&source).await.unwrap());
        assert!(node.read(0..1000) == source.node.read(0..1000));
    }
}

#[tokio::test]
async fn peer_serves_records_from_before_the_start_of_its_archive() {
    let (source, node) = (Source::whole(), Node::with(9..RECORDS));
    source.node.chain.start.set(&verbund_audit::world::World::shared().later.1).unwrap();
    assert!(node.fill_from(&source).await.unwrap() && node.is_whole());
}
