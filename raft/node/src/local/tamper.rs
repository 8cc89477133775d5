//! **Tests only** (cargo feature `tamper`, in no release): the behaviour of a hostile leader, and
//! switches for defences, so that tests can show that an attack succeeds without its defence.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use futures::{Stream, StreamExt as _};
use tokio::sync::Notify;
use tonic::transport::Endpoint;
use verbund_identity::Head;
use verbund_model::{FederationId, Hash, NodeId};
use verbund_tls::PeerConnections;

pub use tonic::Code;

use super::proto::{self, header};

/// A defence that a test can switch off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Defence {
    /// Followers check proposed members.
    Membership,
    /// Followers reject timestamps that are far ahead.
    Stamp,
    /// A fork stops writes.
    Fork,
    /// A message must name the node that its certificate identifies.
    Speaker,
    /// The table of permitted calls.
    MayCall,
    /// A restarted voter does not vote until a majority of sites has sent its directives.
    Hear,
    /// A node stops if its log ends before a head that it signed.
    Recall,
    /// A node does not take part while another process runs under its id.
    Alone,
    /// A node without a leader uses rosters, and opens reverse connections to the voters.
    FindMembers,
}

#[derive(Default)]
struct Plan {
    off: BTreeSet<Defence>,
    stamp: Option<u64>,
    speaks_as: Option<NodeId>,
    /// The changed commands that each follower gets, by index.
    stories: BTreeMap<NodeId, BTreeMap<u64, Bytes>>,
    lie_to: Option<NodeId>,
    lies: u64,
    two_heads: bool,
    silent_about_directives: bool,
    hides_members: bool,
    ignores_leader: bool,
    known_format: u32,
    snapshot_delay: u64,
    /// The number of messages after which each snapshot transfer breaks, and the offsets at which
    /// transfers began.
    snapshot_breaks: Option<usize>,
    snapshot_offsets: Vec<u64>,
}

/// The switches of one node.
pub struct Tamper(Mutex<Plan>);

impl Tamper {
    /// Begins as in a release, except for the latest known format and the defences that are off.
    pub(crate) fn begin(format: u32, off: BTreeSet<Defence>) -> Self {
        Self(Mutex::new(Plan { known_format: format, off, ..Plan::default() }))
    }

    fn plan(&self) -> MutexGuard<'_, Plan> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn switch_on(&self, defence: Defence) {
        self.plan().off.remove(&defence);
    }

    pub fn switch_off(&self, defence: Defence) {
        self.plan().off.insert(defence);
    }

    pub(crate) fn defends(&self, defence: Defence) -> bool {
        !self.plan().off.contains(&defence)
    }

    /// Gives new entries of this node this timestamp instead of the current time.
    pub fn stamp_with(&self, stamp: Option<u64>) {
        self.plan().stamp = stamp;
    }

    pub(crate) fn stamp(&self) -> Option<u64> {
        self.plan().stamp
    }

    /// Makes this node's calls name another sender.
    pub fn speak_as(&self, node: Option<NodeId>) {
        self.plan().speaks_as = node;
    }

    pub(crate) fn speaks_as(&self) -> Option<NodeId> {
        self.plan().speaks_as
    }

    /// Changes the timestamp of the next command to `follower` by 1 ms. The other followers get the
    /// original.
    pub fn lie_to(&self, follower: NodeId) {
        self.plan().lie_to = Some(follower);
    }

    /// Returns how many entries or heads were changed.
    #[must_use]
    pub fn lies(&self) -> u64 {
        self.plan().lies
    }

    /// Returns the changed entry for `follower` at `index`, or `None` if the follower gets the
    /// original. `alter` changes an entry.
    pub(crate) fn other_body(
        &self,
        follower: NodeId,
        index: u64,
        alter: impl FnOnce() -> Option<Bytes>,
    ) -> Option<Bytes> {
        let mut plan = self.plan();
        // An entry that is sent again stays changed, so that the follower keeps its history.
        if let Some(body) = plan.stories.get(&follower).and_then(|bodies| bodies.get(&index)) {
            return Some(body.clone());
        }
        let body = (plan.lie_to == Some(follower)).then(alter)??;
        plan.lie_to = None;
        plan.lies += 1;
        plan.stories.entry(follower).or_default().insert(index, body.clone());
        Some(body)
    }

    /// Makes this node behave like a later build that supports formats up to `format`.
    pub fn know_format(&self, format: u32) {
        self.plan().known_format = format;
    }

    pub(crate) fn known_format(&self) -> u32 {
        self.plan().known_format
    }

    /// Delays the arrival of each snapshot until this many more entries were written.
    pub fn delay_snapshots(&self, entries: u64) {
        self.plan().snapshot_delay = entries;
    }

    pub(crate) fn snapshot_delay(&self) -> u64 {
        self.plan().snapshot_delay
    }

    /// Breaks the connection after this many messages of a snapshot, or never.
    pub fn break_snapshots(&self, after: Option<usize>) {
        self.plan().snapshot_breaks = after;
    }

    /// Returns the offset in bytes at which each transfer of a snapshot began.
    #[must_use]
    pub fn snapshot_offsets(&self) -> Vec<u64> {
        self.plan().snapshot_offsets.clone()
    }

    /// Returns the messages of a snapshot, and a future that completes when the connection is to
    /// break.
    pub(crate) fn break_snapshot<S: Stream<Item: Send> + Send + 'static>(
        &self,
        offset: u64,
        parts: S,
    ) -> (
        impl Stream<Item = S::Item> + Send + 'static + use<S>,
        impl Future<Output = ()> + Send + 'static + use<S>,
    ) {
        let mut plan = self.plan();
        plan.snapshot_offsets.push(offset);
        let after = plan.snapshot_breaks.unwrap_or(usize::MAX);

        let broken = Arc::new(Notify::new());
        let tell = broken.clone();
        let parts = parts.enumerate().then(move |(number, part)| {
            let tell = tell.clone();
            async move {
                if number >= after {
                    tell.notify_one();
                    std::future::pending::<()>().await;
                }
                part
            }
        });
        (parts, async move { broken.notified().await })
    }

    /// Leaves calls about directives unanswered, as if their packets were lost.
    pub fn be_silent_about_directives(&self, silent: bool) {
        self.plan().silent_about_directives = silent;
    }

    pub(crate) async fn wait_until_it_answers(&self) {
        while self.plan().silent_about_directives {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    }

    /// Makes this node end the leader's calls without reading them, as if the link were broken in
    /// that direction.
    pub fn ignore_leader(&self, ignores: bool) {
        self.plan().ignores_leader = ignores;
    }

    pub(crate) fn ignores_leader(&self) -> bool {
        self.plan().ignores_leader
    }

    /// Makes this node refuse to list the members for nodes that were offline.
    pub fn hide_members(&self) {
        self.plan().hides_members = true;
    }

    pub(crate) fn hides_members(&self) -> bool {
        self.plan().hides_members
    }

    /// Makes this node sign a different head for its newest index at each exchange.
    pub fn sign_two_heads(&self, on: bool) {
        self.plan().two_heads = on;
    }

    pub(crate) fn other_head(&self, newest: Option<Head>) -> Option<Head> {
        let mut plan = self.plan();
        if !plan.two_heads {
            return None;
        }
        plan.lies += 1;
        let byte = u8::try_from(plan.lies % 251).unwrap_or(0);
        newest.map(|head| Head { chain: Hash([byte; 32]), ..head })
    }
}

/// Calls a node's Raft service over the given connections, in the name of `claimed`. Returns the
/// status code and message.
pub async fn call_raft(
    connections: &PeerConnections,
    federation: FederationId,
    node: NodeId,
    claimed: NodeId,
) -> (Code, String) {
    let channel = Endpoint::from_static("http://peer.invalid")
        .connect_with_connector_lazy(connections.connector(node));
    let vote = proto::Vote { term: 1_000_000, node: claimed.0, committed: false };
    let mut request =
        tonic::Request::new(proto::VoteRequest { vote: Some(vote), ..Default::default() });

    let values = [
        (header::FEDERATION, federation.to_string()),
        (header::GENERATION, "0".to_owned()),
        (header::FROM, claimed.to_string()),
        (header::TO, node.to_string()),
        (header::START, "0".to_owned()),
    ];
    for (name, value) in values {
        if let Ok(value) = value.parse() {
            request.metadata_mut().insert(name, value);
        }
    }

    match proto::raft_client::RaftClient::new(channel).pre_vote(request).await {
        Ok(_) => (Code::Ok, String::new()),
        Err(status) => (status.code(), status.message().to_owned()),
    }
}
