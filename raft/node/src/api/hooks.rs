//! Functions for tests with a hostile leader (feature `tamper`, in no release).

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_model::NodeId;
use verbund_model::resource::{SignedFinding, VoterFinding};

use super::NodeHandle;
use crate::consensus::submit::{SubmitError, Submitted};

impl NodeHandle {
    #[must_use]
    pub fn tamper(&self) -> &crate::local::tamper::Tamper {
        &self.0.local.tamper
    }

    /// Delays all writes to this node's log until the returned sender is dropped.
    pub fn hold_log(&self) -> std::sync::mpsc::Sender<()> {
        let (release, held) = std::sync::mpsc::channel();
        let store = self.0.store.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        // Runs on the thread that writes the log. The wait ends when the sender is dropped.
        let wait = Box::new(move |_| {
            let _ = held.recv();
        });
        // If the log has stopped, it writes nothing anyway.
        drop(store.as_ref().map(|store| store.log().append(Vec::new(), wait)));
        release
    }

    /// Asks only this voter to confirm a finding, without a time limit. The disk never finishes
    /// writing a refusal.
    pub async fn find_on_stuck_disk(
        &self,
        finding: &VoterFinding,
    ) -> Result<SignedFinding, String> {
        self.0.lease_voter.find_on_stuck_disk(finding).await.map_err(|error| error.to_string())
    }

    pub fn panic_in_background(&self) {
        self.0.tasks.spawn("a test", async { panic!("requested by a test") });
    }

    /// Appends an envelope without a check, as leader.
    pub async fn forge(&self, envelope: Vec<u8>) -> Result<Submitted, SubmitError> {
        self.0.submitter.append(envelope.into()).await
    }

    /// Proposes members with any basis, as leader. Returns whether they were committed within
    /// `wait`.
    pub async fn force_members(
        &self,
        voters: BTreeSet<NodeId>,
        basis: u64,
        wait: Duration,
    ) -> bool {
        use crate::consensus::raft::{Payload, Types};
        let voters: BTreeSet<u64> = voters.into_iter().map(|node| node.0).collect();
        let request = openraft::raft::ChangeMembershipRequest::<Types>::new(voters, true);
        let request = request.with_payload(Payload::with_basis(basis), Payload::with_basis(basis));
        matches!(
            tokio::time::timeout(wait, self.0.raft.change_membership_with_payload(request)).await,
            Ok(Ok(_))
        )
    }

    /// Sends bytes to another node as a directive. Fails if that node refuses the call.
    pub async fn tell_directive(&self, node: NodeId, bytes: Vec<u8>) -> Result<(), String> {
        let message = crate::local::proto::DirectivesMessage {
            directives: vec![bytes.into()],
            ..Default::default()
        };
        let request = self.0.peers.request(node, message, Some(Duration::from_secs(5)));
        let told = self.0.peers.directives(node).exchange(request).await;
        told.map(drop).map_err(|status| status.to_string())
    }

    /// Calls another node's Raft service with a vote in the name of `claimed`. Returns the status
    /// code and message.
    pub async fn call_as(&self, node: NodeId, claimed: NodeId) -> (tonic::Code, String) {
        let vote = crate::local::proto::Vote { term: 1_000_000, node: claimed.0, committed: false };
        let message = crate::local::proto::VoteRequest { vote: Some(vote), ..Default::default() };
        let request = self.0.peers.request(node, message, Some(Duration::from_secs(5)));
        match self.0.peers.raft(node).pre_vote(request).await {
            Ok(_) => (tonic::Code::Ok, String::new()),
            Err(status) => (status.code(), status.message().to_owned()),
        }
    }
}
