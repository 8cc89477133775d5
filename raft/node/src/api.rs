//! [`NodeHandle`]: everything that the daemon calls.

pub(crate) mod directives;
#[cfg(feature = "tamper")]
mod hooks;
mod rosters;
pub(crate) mod status;
pub(crate) mod tasks;
mod view;

use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver as _;
use verbund_identity::SignedHead;
use verbund_machine::State;
use verbund_model::NodeId;
use verbund_store::{Archive, DiskWatch, Store};
use verbund_tls::Trust;

use crate::consensus::archive_start::ArchiveStart;
use crate::consensus::raft::Raft;
use crate::consensus::raft::image::Durable;
use crate::consensus::read::{ReadError, Reads};
use crate::consensus::submit::{SubmitError, Submitted, Submitter};
use crate::directives::DirectiveHandler;
use crate::integrity::{HeadTracker, Unheld};
use crate::leases::{LeaseVoter, RenewalResult, Rounds, VoterStatements};
use crate::local::Local;
use crate::local::alarm::RaisedAlarm;
use crate::local::counters::Counts;
use crate::local::events::{Feed, Gone, Watch};
use crate::peers::Peers;
use crate::peers::gate::Gate;
use crate::peers::inquiry::{Inquiries, NoAnswer};
use crate::rosters::Rosters;
use tasks::Tasks;

pub(crate) struct Inner {
    pub(crate) local: Arc<Local>,
    pub(crate) raft: Raft,
    pub(crate) trust: Arc<Trust>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) inquiries: Arc<OnceLock<Arc<dyn Inquiries>>>,
    pub(crate) head_tracker: Arc<HeadTracker>,
    pub(crate) lease_voter: Arc<LeaseVoter>,
    pub(crate) rounds: Rounds,
    pub(crate) rosters: Arc<Rosters>,
    pub(crate) directive_handler: Arc<DirectiveHandler>,
    pub(crate) submitter: Submitter,
    pub(crate) reads: Reads,
    pub(crate) feed: Arc<Feed>,
    pub(crate) archive: Arc<Archive>,
    pub(crate) archive_start: ArchiveStart,
    pub(crate) durable: Durable,
    pub(crate) disk: Arc<DiskWatch>,
    pub(crate) store: Mutex<Option<Store>>,
    pub(crate) tasks: Tasks,
}

/// A running node. Clones refer to the same node.
#[derive(Clone)]
pub struct NodeHandle(pub(crate) Arc<Inner>);

impl std::fmt::Debug for NodeHandle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "NodeHandle({})", self.0.local.id)
    }
}

impl NodeHandle {
    /// Writes an envelope to the log. Returns the outcome once it is applied **at this node**, so
    /// that later reads here include it. The same bytes can be sent again, and take effect only
    /// once.
    ///
    /// Each [`SubmitError`] shows whether anything may have been written.
    pub async fn submit(&self, envelope: impl Into<Bytes>) -> Result<Submitted, SubmitError> {
        self.0.submitter.submit(envelope.into()).await
    }

    /// Returns a state that contains everything that was committed when this was called.
    pub async fn read(&self) -> Result<Arc<State>, ReadError> {
        self.0.reads.linearize().await
    }

    /// Returns the state at this node, which may be stale, and the time since this node last knew
    /// that its leader was running. That is `None` if it never did since its start. Never fails.
    #[must_use]
    pub fn read_stale(&self) -> (Arc<State>, Option<Duration>) {
        (self.0.local.published.state(), self.age())
    }

    fn age(&self) -> Option<Duration> {
        age_of(&self.0.local, &self.0.raft)
    }

    /// Waits until `index` is applied here. Returns false if that takes longer than `wait`.
    pub async fn wait_applied(&self, index: u64, wait: Duration) -> bool {
        self.0.local.published.wait_for(index, wait).await
    }

    /// Returns a watch for changes after index `after`, in order, without gaps or repeats. Fails
    /// with [`Gone`] if they are no longer kept.
    pub fn watch(&self, after: u64) -> Result<Watch, Gone> {
        Watch::new(self.0.feed.clone(), after)
    }

    #[must_use]
    pub fn counts(&self) -> Counts {
        self.0.local.counters.counts()
    }

    #[must_use]
    pub fn alarms(&self) -> Vec<RaisedAlarm> {
        self.0.local.alarms.all()
    }

    /// Returns the newest index up to `most` for which a majority of active sites signed the same
    /// head. Also returns these heads.
    #[must_use]
    pub fn vouched_heads(&self, most: u64) -> Option<(u64, Vec<SignedHead>)> {
        self.0.head_tracker.vouched(most)
    }

    #[must_use]
    pub fn archive(&self) -> Arc<Archive> {
        self.0.archive.clone()
    }

    #[must_use]
    pub fn archive_start(&self) -> &ArchiveStart {
        &self.0.archive_start
    }

    /// Returns true if the remaining disk space is kept for the log.
    #[must_use]
    pub fn is_disk_low(&self) -> bool {
        self.0.disk.is_low()
    }

    /// Fetches the audit records `first..=last` from a peer, at most a million, for a member that
    /// joined later. The caller must verify that they belong to the chain. Returns `None` if the
    /// peer no longer has them, and only the first ones if they exceed 256 MiB. Fails if the peer
    /// stalls, or sends more than it was asked for.
    pub async fn fetch_records(
        &self,
        from: NodeId,
        first: u64,
        last: u64,
    ) -> Result<Option<Vec<Vec<u8>>>, String> {
        const MAX_BYTES: usize = 256 << 20;
        const STALL: Duration = Duration::from_secs(60);
        let stalled = |_| format!("it sent nothing for {} s", STALL.as_secs());
        let fail = |status: tonic::Status| status.message().to_owned();

        let mut client = self.0.peers.archive(from);
        let request =
            self.0.peers.request(from, crate::local::proto::FetchRequest { first, last }, None);
        let call = tokio::time::timeout(STALL, client.fetch(request)).await.map_err(stalled)?;
        let mut replies = call.map_err(fail)?.into_inner();

        let (mut records, mut bytes) = (Vec::new(), 0);
        while first.saturating_add(records.len() as u64) <= last.saturating_add(1) {
            match tokio::time::timeout(STALL, replies.message()).await.map_err(stalled)? {
                Ok(Some(reply)) if bytes <= MAX_BYTES => {
                    bytes += reply.records.iter().map(Bytes::len).sum::<usize>();
                    records.extend(reply.records.iter().map(|one| one.to_vec()));
                }
                Ok(_) => return Ok(Some(records)),
                Err(status) if status.code() == tonic::Code::OutOfRange => return Ok(None),
                Err(status) => return Err(fail(status)),
            }
        }
        Err(format!("it sent more than the records {first} to {last}"))
    }

    /// Sets the implementation that answers questions of other nodes. Only the first call has an
    /// effect.
    pub fn answer_inquiries(&self, inquiries: Arc<dyn Inquiries>) {
        let _ = self.0.inquiries.set(inquiries);
    }

    /// Asks another node a question.
    pub async fn inquire(&self, node: NodeId, question: Bytes) -> Result<Bytes, NoAnswer> {
        self.0.peers.inquire(node, question).await
    }

    /// Sends lease renewals for clusters of this site to every voter. Returns for each renewal, in
    /// order, the answers that came in time. The certificate of each answer belongs to the voter
    /// with which it is returned.
    pub async fn renew(&self, renewals: &[verbund_lease::Renewal]) -> Vec<Vec<RenewalResult>> {
        self.0.rounds.renew(renewals).await
    }

    /// Sends one renewal to every voter, and returns each answer as soon as it arrives.
    pub fn renew_each(
        &self,
        renewal: verbund_lease::Renewal,
    ) -> futures::stream::BoxStream<'static, RenewalResult> {
        let mut count = self.0.head_tracker.held_leases.clone().count(&renewal);
        let note = move |(_, said): &RenewalResult| said.iter().for_each(&mut count);
        self.0.rounds.renew_each(renewal).inspect(note).boxed()
    }

    /// Returns the clusters that hold no lease, as the nodes of their sites have observed it in
    /// [`Self::renew_each`].
    #[must_use]
    pub fn unheld_leases(&self) -> std::collections::BTreeMap<verbund_model::ClusterName, Unheld> {
        self.0.head_tracker.held_leases.unheld(&self.0.local.published.state())
    }

    /// Asks every voter to confirm a finding.
    pub async fn find(&self, finding: &verbund_model::resource::VoterFinding) -> VoterStatements {
        self.0.rounds.find(finding).await
    }

    /// Returns the status of each active site, as this node sees it.
    pub async fn standings(
        &self,
    ) -> std::collections::BTreeMap<verbund_model::SiteName, verbund_lease::Standing> {
        self.0.lease_voter.standings().await
    }

    /// Returns the sites that send heartbeats again but do not count as reachable yet, each with
    /// the remaining milliseconds.
    pub async fn returning(&self) -> std::collections::BTreeMap<verbund_model::SiteName, u64> {
        self.0.lease_voter.returning().await
    }

    /// Returns how many milliseconds ago each cluster's agent last asked this voter for its lease.
    pub async fn asked(&self) -> std::collections::BTreeMap<verbund_model::ClusterName, u64> {
        self.0.lease_voter.asked().await
    }

    /// Writes the state to disk now.
    pub async fn take_snapshot(&self) {
        // It fails only if Raft has stopped. Then there is nothing to write.
        let _ = self.0.raft.trigger().snapshot().await;
    }

    /// Replaces the state's file with a new one that contains no deleted data. If that fails, the
    /// old file stays in use.
    pub async fn replace_image(&self) -> std::io::Result<()> {
        let durable = self.0.durable.clone();
        tokio::task::spawn_blocking(move || durable.replace()).await?
    }

    /// Hands leadership to `node`, if this node leads. The other node must still win the election.
    pub async fn transfer_leader(&self, node: NodeId) {
        // It fails only if Raft has stopped.
        let _ = self.0.raft.trigger().transfer_leader(node.0).await;
    }

    /// Announces that this node stops and will return, so that its site does not count as lost
    /// during a restart ([`verbund_lease::RESTART`]). Call it before [`Self::shutdown`] if the node
    /// is to start again.
    pub async fn say_back_soon(&self) {
        self.0.rounds.say_back_soon().await;
    }
}

/// Returns the time since the last contact with the leader, or as leader, with a quorum.
fn age_of(local: &Local, raft: &Raft) -> Option<Duration> {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    let leads = metrics.current_leader == Some(local.id.0);
    // A single voter always leads.
    if leads && metrics.membership_config.voter_ids().count() == 1 {
        return Some(Duration::ZERO);
    }
    let acked = metrics.last_quorum_acked.as_ref().filter(|_| leads).map(|at| at.elapsed());
    acked.into_iter().chain(local.published.age()).min()
}
