//! Forwards a batch to the leader and reads the results.

use std::error::Error as _;
use std::sync::Arc;

use bytes::Bytes;
use tonic::{Code, Status};
use verbund_model::{NodeId, Outcome};
use verbund_tls::ConnectError;

use super::{AGAIN, NO_LEADER_WAIT, OUTCOME_WAIT, SubmitError, Submitted, Waiting, unknown};
use crate::consensus::raft::Raft;
use crate::local::Local;
use crate::local::proto;
use crate::peers::Peers;

pub(super) struct Forward {
    pub(super) local: Arc<Local>,
    pub(super) raft: Raft,
    pub(super) peers: Arc<Peers>,
}

impl Forward {
    pub(super) async fn carry(self, batch: Vec<Waiting>) {
        let Some(leader) = self.leader(&batch).await else {
            batch.into_iter().for_each(|waiting| waiting.finish(Err(SubmitError::NoLeader)));
            return;
        };

        self.local.counters.forwarded.add(batch.len() as u64);
        let message =
            proto::SubmitRequest { envelopes: batch.iter().map(|w| w.envelope.clone()).collect() };
        let request = self.peers.request(leader, message, Some(OUTCOME_WAIT));

        match self.peers.forward(leader).submit(request).await {
            Ok(reply) => {
                let mut results = reply.into_inner().results.into_iter();
                for waiting in batch {
                    let result = results
                        .next()
                        .map_or_else(|| Err(unknown("the leader did not answer")), read_result);
                    waiting.finish(result);
                }
            }
            Err(status) => {
                let error = if was_never_looked_at(&status) {
                    SubmitError::NoLeader
                } else {
                    let (code, why) = (status.code(), status.message());
                    unknown(&format!("lost the leader's answer: {code:?}, {why}"))
                };
                batch.into_iter().for_each(|waiting| waiting.finish(Err(error.clone())));
            }
        }
    }

    /// Waits for a leader.
    async fn leader(&self, batch: &[Waiting]) -> Option<NodeId> {
        let since = batch.iter().map(|waiting| waiting.since).min()?;
        loop {
            if let Some(leader) = self.raft.current_leader().await {
                return Some(NodeId(leader));
            }
            if since.elapsed() > NO_LEADER_WAIT {
                return None;
            }
            tokio::time::sleep(AGAIN).await;
        }
    }
}

/// Returns true if the leader cannot have written anything, because it refused the call, or there
/// was no connection. After any other error the batch may be in the log.
fn was_never_looked_at(status: &Status) -> bool {
    if matches!(
        status.code(),
        Code::PermissionDenied | Code::FailedPrecondition | Code::InvalidArgument
    ) {
        return true;
    }
    let mut source = status.source();
    while let Some(error) = source {
        if error.is::<ConnectError>() {
            return true;
        }
        source = error.source();
    }
    false
}

/// Converts a result to a message.
pub(crate) fn write_result(result: Result<Submitted, SubmitError>) -> proto::SubmitResult {
    use proto::submit_result::Result as Reply;
    // Serialising plain structures into a growing vector cannot fail.
    let bytes = |value: Result<Vec<u8>, _>| Bytes::from(value.unwrap_or_default());
    let result = match result {
        Ok(Submitted { outcome, index }) => {
            let phrases = match &outcome {
                Outcome::Refused(refusal) => {
                    serde_json::to_vec(&refusal.whole()).unwrap_or_default()
                }
                Outcome::Accepted(_) => Vec::new(),
            };
            let outcome = bytes(postcard::to_vec(&outcome));
            Reply::Applied(proto::Applied { index, outcome, phrases: phrases.into() })
        }
        Err(error) => Reply::Error(bytes(postcard::to_vec(&error))),
    };
    proto::SubmitResult { result: Some(result) }
}

pub(crate) fn read_result(result: proto::SubmitResult) -> Result<Submitted, SubmitError> {
    use proto::submit_result::Result as Reply;
    let garbled = || unknown("cannot read the leader's answer");
    match result.result.ok_or_else(garbled)? {
        Reply::Applied(applied) => {
            let outcome = match postcard::from_bytes(&applied.outcome).map_err(|_| garbled())? {
                // A leader of another release may send no phrases, or unknown ones. Then its text
                // is used.
                Outcome::Refused(refusal) => Outcome::Refused(
                    refusal
                        .with_phrases(serde_json::from_slice(&applied.phrases).unwrap_or_default()),
                ),
                accepted => accepted,
            };
            Ok(Submitted { outcome, index: applied.index })
        }
        Reply::Error(error) => Err(postcard::from_bytes(&error).unwrap_or_else(|_| garbled())),
    }
}
