//! Fetches audit records that this node lacks because it received a snapshot instead.
//!
//! It copies one segment at a time, **the newest first**. A peer sends the records, and the hash of
//! the chain before them. If these lead to a hash that this node has proven, both are authentic, and
//! the hash before them proves the next part. So no peer is trusted, any peer can continue, and an
//! interruption costs one part.

mod chain;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use rand::seq::SliceRandom as _;
use tokio::sync::watch;
use verbund_identity::Head;
use verbund_model::{Hash, NodeId};
use verbund_node::NodeHandle;

use crate::peer_query::{PeerQuery, reachable};
use crate::retention::{self, drop_expired_gaps, limit};
use crate::start::waiting;
pub use chain::Chain;
use chain::{Hashes, follow};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Time limit for one part, so that a peer cannot stall the copy by sending slowly.
const PART_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// So many records always fit into one answer.
const SMALL_PART: u64 = 256;

/// Fills gaps in the archive until the daemon stops.
pub async fn run(
    node: NodeHandle,
    chain: Arc<Chain>,
    keep_days: Option<u64>,
    mut stop: watch::Receiver<bool>,
) {
    let work = async {
        let mut guesses = BTreeMap::new();
        loop {
            if chain.start.gaps().is_empty() {
                guesses.clear();
            } else if node.is_disk_low()
                && retention::days(&node, keep_days).is_some_and(|days| give_up(&node, days))
            {
                begin_here(&node, "the disk is too small for the expired records").await;
            } else {
                fill(&node, &chain, &mut guesses).await;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    tokio::select! {
        () = work => {}
        _ = stop.wait_for(|stop| *stop) => {}
    }
}

/// Fetches the missing records, from one peer after the other.
async fn fill(node: &NodeHandle, chain: &Chain, guesses: &mut BTreeMap<NodeId, Hashes>) {
    let mut peers: Vec<NodeId> = reachable(node).into_iter().collect();
    peers.shuffle(&mut rand::rng());
    peers.sort_by_key(|peer| guesses.get(peer).is_none_or(BTreeMap::is_empty));

    let (mut lacking, mut failure) = (0, None);
    for peer in peers {
        match fill_from(&Peer { node, peer }, chain, guesses.entry(peer).or_default()).await {
            Ok(true) => {
                tracing::info!("fetched missing audit records from other nodes");
                return;
            }
            Ok(false) => lacking += 1,
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                tracing::warn!(%peer, %error, "rejected audit records from a node; trying another one");
            }
            Err(error) => failure = Some(format!("node {peer}: {error}")),
        }
    }

    if lacking > 0 && lacking == node.status().peers.len() {
        begin_here(node, "no node has them any longer").await;
    } else if failure.is_some() || lacking > 0 {
        let why = failure.as_deref().unwrap_or("no reachable node has them");
        tracing::warn!(why, "cannot fetch missing audit records from other nodes; retrying");
    }
}

/// Returns true if only expired records are missing. Those that were copied are then removed.
fn give_up(node: &NodeHandle, days: u64) -> bool {
    let dropped =
        waiting(|| drop_expired_gaps(&node.archive(), node.archive_start(), limit(node, days)));
    dropped
        .inspect_err(|error| tracing::warn!(%error, "cannot remove old audit records; retrying"))
        .unwrap_or(false)
}

/// Starts the archive at the current state, without the missing records.
async fn begin_here(node: &NodeHandle, why: &str) {
    let beginning = node.clone();
    match tokio::task::spawn_blocking(move || {
        beginning.archive_start().set(&beginning.read_stale().0)
    })
    .await
    {
        Ok(Ok(())) => {
            tracing::warn!(
                why,
                "cannot get the missing audit records; this node's audit archive begins with the current state"
            );
        }
        Ok(Err(error)) => {
            tracing::warn!(%error, "cannot write the state with which the audit archive begins; retrying")
        }
        Err(error) => tracing::error!(%error, "starting the audit archive panicked; retrying"),
    }
}

/// This node's link to a peer. Only [`Link::own_head`] is trusted.
trait Link {
    fn own_head(&self) -> Head;
    /// Returns `None` if the peer lacks some of the records, and only the first ones if all are too
    /// large for one answer.
    async fn records(&self, range: Range<u64>) -> io::Result<Option<Vec<Vec<u8>>>>;
    /// Returns `None` if the peer does not know the hash, because its archive starts later.
    async fn chain_before(&self, index: u64) -> io::Result<Option<Hash>>;
}

struct Peer<'a> {
    node: &'a NodeHandle,
    peer: NodeId,
}

impl Link for Peer<'_> {
    fn own_head(&self) -> Head {
        self.node.read_stale().0.head()
    }

    async fn records(&self, range: Range<u64>) -> io::Result<Option<Vec<Vec<u8>>>> {
        if self.node.is_disk_low() && range.end - range.start > 1 {
            return Err(io::Error::other("the rest of this node's disk is kept for the log"));
        }
        let fetch = self.node.fetch_records(self.peer, range.start, range.end - 1);
        tokio::time::timeout(PART_TIMEOUT, fetch).await?.map_err(io::Error::other)
    }

    async fn chain_before(&self, index: u64) -> io::Result<Option<Hash>> {
        let answer = PeerQuery::ChainBefore { index }.ask(self.node, self.peer).await;
        answer.map_err(|error| io::Error::other(error.reason))
    }
}

/// Fills all gaps from one peer. Returns false if it lacks records. Parts that were added stay.
async fn fill_from(link: &impl Link, chain: &Chain, guesses: &mut Hashes) -> io::Result<bool> {
    // Later records are of no use for an export without the first one.
    let Some(first) = chain.start.gaps().first().map(|gap| gap.start) else { return Ok(true) };
    if link.records(first..first + 1).await?.is_none() {
        return Ok(false);
    }

    while let Some(gap) = chain.start.gaps().pop() {
        let mut part = chain.part_start(gap.end - 1).max(gap.start)..gap.end;
        let records = loop {
            let Some(records) = link.records(part.clone()).await? else { return Ok(false) };
            let wanted = part.end - part.start;
            if records.len() as u64 >= wanted || wanted <= SMALL_PART {
                break records;
            }
            part.start += wanted / 2;
        };

        let before = match link.chain_before(part.start).await? {
            Some(hash) => Some(hash),
            None => guess(link, chain, guesses, first..part.start).await?,
        };
        let Some(before) = before else { return Ok(false) };

        chain
            .add(part, before, &records, link.own_head())
            .await
            .inspect_err(|_| guesses.clear())?;
    }
    Ok(true)
}

/// Computes the chain's hash after `range` from the records of a peer that cannot name it.
/// `guesses` keeps the hashes on the way, so that this reads the history only once.
async fn guess(
    link: &impl Link,
    chain: &Chain,
    guesses: &mut Hashes,
    range: Range<u64>,
) -> io::Result<Option<Hash>> {
    let (mut next, mut hash) = match guesses.range(..=range.end).next_back() {
        Some((next, hash)) => (*next, *hash),
        None => (range.start, chain.before(range.start).await.map_err(io::Error::other)?),
    };

    while next < range.end {
        let end = chain.part_end(next).min(range.end);
        let Some(records) = link.records(next..end).await? else { return Ok(None) };
        let end = end.min(next + SMALL_PART.max(records.len() as u64));
        (hash, next) = (waiting(|| follow(hash, next..end, records.iter().map(Ok)))?, end);
        guesses.insert(next, hash);
    }
    Ok(Some(hash))
}
