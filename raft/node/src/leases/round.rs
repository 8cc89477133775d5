//! Sends renewals and findings to all voters in parallel.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::{BoxStream, FuturesUnordered};
use tonic::Code;
use verbund_lease::{Answer, Expiry, Refused, Renewal, Start};
use verbund_model::resource::{SignedFinding, VoterFinding};
use verbund_model::{ClusterName, NodeId, SiteName};

use super::lease_voter::LeaseVoter;
use super::view::voters;
use crate::local::Local;
use crate::local::proto;
use crate::peers::Peers;

const ANSWER_TIMEOUT: Duration = Duration::from_millis(1_500);

/// How long to wait for the other voters once there are enough statements.
const GRACE: Duration = Duration::from_millis(50);

/// How long to wait for the other voters after a refusal. The voter that refused may be slightly
/// behind and is soon asked again, and an unreachable voter must not delay that. This is longer
/// than any round trip.
const AFTER_REFUSAL: Duration = Duration::from_millis(600);

/// How long a stopping daemon waits until the voters have received its announcement.
const ANNOUNCEMENT_TIMEOUT: Duration = Duration::from_millis(200);

/// A voter's answer to a renewal.
pub type RenewalResult = (NodeId, Result<Answer, Refused>);

/// The voters' answers to a finding.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct VoterStatements {
    /// The signed statements.
    pub statements: Vec<SignedFinding>,
    /// The voters that did not sign a statement, with their reasons.
    pub without: Vec<(NodeId, String)>,
}

/// Sends requests to all voters. Clones are equivalent.
#[derive(Clone)]
pub(crate) struct Rounds {
    pub(crate) local: Arc<Local>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) lease_voter: Arc<LeaseVoter>,
}

impl Rounds {
    /// Sends a heartbeat to every voter.
    pub(crate) async fn beat(&self) {
        join_all(self.voters().into_iter().map(|voter| self.renew_at(voter, &[]))).await;
    }

    /// Asks every voter which leases expire there, and stores the reports (lease.md 14). Does
    /// nothing unless this node leads.
    pub(crate) async fn collect_expiries(&self) {
        if !self.lease_voter.leads().await {
            return;
        }

        let collect = |voter: NodeId| async move {
            if let Some(expiries) = self.expiries_at(voter).await {
                self.lease_voter.note_report(voter, expiries).await;
            }
        };
        join_all(self.voters().into_iter().map(collect)).await;
    }

    /// Returns `None` if the voter refuses the call. The report of an unreachable voter is empty,
    /// because it would not confirm anything either.
    async fn expiries_at(&self, voter: NodeId) -> Option<BTreeMap<ClusterName, Expiry>> {
        if voter == self.local.id {
            return self.lease_voter.expiries().await;
        }

        let request = self.peers.request(voter, proto::ExpiriesRequest {}, Some(ANSWER_TIMEOUT));
        let mut client = self.peers.lease(voter);
        let unreachable =
            |code| matches!(code, Code::Unavailable | Code::Cancelled | Code::DeadlineExceeded);
        match tokio::time::timeout(ANSWER_TIMEOUT, client.expiries(request)).await {
            Ok(Ok(reply)) => serde_json::from_slice(&reply.into_inner().expiries).ok(),
            Ok(Err(status)) => unreachable(status.code()).then(BTreeMap::new),
            Err(_) => Some(BTreeMap::new()),
        }
    }

    /// Announces to all nodes that this one stops and will return. A voter that does not receive
    /// this reports the site as lost. The next process of this node also does not take part until
    /// the other nodes know that this one has ended.
    pub(crate) async fn say_back_soon(&self) {
        let state = self.local.published.state();
        let others = state
            .active_nodes()
            .map(|(node, _)| node.value.id)
            .filter(|node| *node != self.local.id);
        let back_within = state.timings().value.timings.restart();
        let tell = |peer: NodeId| async move {
            let message = proto::BeatRequest { back_within, ..self.message(&[]) };
            let request = self.peers.request(peer, message, Some(ANNOUNCEMENT_TIMEOUT));
            if let Err(status) = self.peers.lease(peer).beat(request).await {
                tracing::info!(%peer, %status,
                    "cannot announce the restart to a node; it may report this site as lost");
            }
        };
        // The request's own timeout does not cover the time to connect.
        let _late = tokio::time::timeout(ANNOUNCEMENT_TIMEOUT, join_all(others.map(tell))).await;
    }

    fn message(&self, renewals: &[Renewal]) -> proto::BeatRequest {
        let renewals = renewals.iter().map(proto::json).collect();
        proto::BeatRequest { renewals, start: self.local.start, back_within: 0 }
    }

    /// Sends renewals to every voter. Returns for each renewal, in order, the answers that came in
    /// time.
    pub(crate) async fn renew(&self, renewals: &[Renewal]) -> Vec<Vec<RenewalResult>> {
        let asked = self
            .voters()
            .into_iter()
            .map(|voter| async move { (voter, self.renew_at(voter, renewals).await) });
        let mut all: Vec<Vec<RenewalResult>> = vec![Vec::new(); renewals.len()];
        for (voter, answers) in join_all(asked).await {
            for (said, answer) in all.iter_mut().zip(answers) {
                said.push((voter, answer));
            }
        }
        all
    }

    /// Sends one renewal to every voter, and returns each answer as soon as it arrives.
    pub(crate) fn renew_each(&self, renewal: Renewal) -> BoxStream<'static, RenewalResult> {
        let ask = |voter: NodeId| {
            let (rounds, renewal) = (self.clone(), renewal.clone());
            async move {
                let said = rounds.renew_at(voter, std::slice::from_ref(&renewal)).await;
                said.into_iter().next().map(|said| (voter, said))
            }
        };
        let asked: FuturesUnordered<_> = self.voters().into_iter().map(ask).collect();
        asked.filter_map(std::future::ready).boxed()
    }

    /// Asks every voter to confirm a finding. Waits only a moment longer once there are enough
    /// statements for a verdict. A refusal also shortens the wait, because an unreachable voter
    /// would not answer anyway.
    pub(crate) async fn find(&self, finding: &VoterFinding) -> VoterStatements {
        let ask = |voter: NodeId| async move { (voter, self.find_at(voter, finding).await) };
        let mut asked: FuturesUnordered<_> = self.voters().into_iter().map(ask).collect();
        let mut found = VoterStatements::default();
        let mut timeout = ANSWER_TIMEOUT;

        // `find_at` limits the time for each answer. This limits the time between two answers.
        while let Ok(Some((voter, said))) = tokio::time::timeout(timeout, asked.next()).await {
            match said.and_then(|statement| self.check(finding, statement)) {
                Ok(statement) => {
                    found.statements.push(statement);
                    if self.local.published.state().counted(finding, &found.statements).is_some() {
                        timeout = GRACE;
                    }
                }
                Err(why) => {
                    found.without.push((voter, why));
                    timeout = timeout.min(AFTER_REFUSAL);
                }
            }
        }
        found
    }

    /// Checks a statement's signature. A single invalid one would make the whole verdict invalid.
    fn check(
        &self,
        finding: &VoterFinding,
        statement: SignedFinding,
    ) -> Result<SignedFinding, String> {
        let state = self.local.published.state();
        let checked = state.check_statement(finding, &statement, &*self.local.verifier);
        checked.map(|()| statement).map_err(|refusal| refusal.to_string())
    }

    fn voters(&self) -> Vec<NodeId> {
        let voters = voters(&self.local.published.state());
        let all: std::collections::BTreeSet<NodeId> =
            voters.configs.into_iter().flatten().collect();
        all.into_iter().collect()
    }

    fn own_site(&self) -> Option<SiteName> {
        self.local.published.state().node(&self.local.id).map(|node| node.value.site.clone())
    }

    async fn renew_at(&self, voter: NodeId, renewals: &[Renewal]) -> Vec<Result<Answer, Refused>> {
        if voter == self.local.id {
            let Some(site) = self.own_site() else { return Vec::new() };
            let start = Start { node: self.local.id, number: self.local.start };
            return self.lease_voter.beat(&site, start, renewals).await;
        }
        let request = self.peers.request(voter, self.message(renewals), Some(ANSWER_TIMEOUT));
        let mut client = self.peers.lease(voter);
        match tokio::time::timeout(ANSWER_TIMEOUT, client.beat(request)).await {
            Ok(Ok(reply)) => {
                reply.into_inner().results.iter().filter_map(|result| read(voter, result)).collect()
            }
            Ok(Err(status)) => {
                tracing::debug!(peer = %voter, %status, "heartbeat not answered");
                Vec::new()
            }
            Err(_) => Vec::new(),
        }
    }

    async fn find_at(
        &self,
        voter: NodeId,
        finding: &VoterFinding,
    ) -> Result<SignedFinding, String> {
        if voter == self.local.id {
            return self.lease_voter.find(finding).await.map_err(|error| error.to_string());
        }

        let message = proto::FindingRequest { finding: proto::json(finding) };
        let request = self.peers.request(voter, message, Some(ANSWER_TIMEOUT));
        let mut client = self.peers.lease(voter);
        let reply = tokio::time::timeout(ANSWER_TIMEOUT, client.find(request))
            .await
            .map_err(|_| "no answer".to_owned())?;
        let reply = reply.map_err(|status| status.message().to_owned())?.into_inner();

        match reply.result {
            Some(proto::finding_reply::Result::Statement(bytes)) => {
                let statement: SignedFinding =
                    serde_json::from_slice(&bytes).map_err(|error| error.to_string())?;
                if statement.node == voter {
                    Ok(statement)
                } else {
                    Err("the verdict is signed for another node".to_owned())
                }
            }
            Some(proto::finding_reply::Result::Refused(why)) => Err(why),
            None => Err("empty answer".to_owned()),
        }
    }
}

/// Returns a voter's answer, or `None` if it is malformed or names another voter.
fn read(voter: NodeId, result: &proto::BeatResult) -> Option<Result<Answer, Refused>> {
    match result.result.as_ref()? {
        proto::beat_result::Result::Answer(bytes) => serde_json::from_slice::<Answer>(bytes)
            .ok()
            .filter(|answer| answer.voter == voter)
            .map(Ok),
        proto::beat_result::Result::Refused(bytes) => {
            serde_json::from_slice::<Refused>(bytes).ok().map(Err)
        }
    }
}
