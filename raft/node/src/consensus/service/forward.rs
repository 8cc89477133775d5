//! Writes and reads that other nodes forward to the leader.

use std::sync::Arc;

use futures::future::join_all;
use tonic::{Request, Response, Status};
use verbund_tls::Service;

use crate::consensus::raft::{Raft, wire};
use crate::consensus::read::{self, Reads};
use crate::consensus::submit::{SubmitError, Submitter, write_result};
use crate::local::Local;
use crate::local::proto;
use crate::local::proto::forward_server::Forward as Calls;
use crate::peers::gate::Gate;

/// The maximum number of envelopes in one call.
const MOST: usize = 1024;

#[derive(Clone)]
pub(crate) struct ForwardService {
    pub(crate) local: Arc<Local>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) raft: Raft,
    pub(crate) submitter: Submitter,
    pub(crate) reads: Reads,
}

#[tonic::async_trait]
impl Calls for ForwardService {
    async fn submit(
        &self,
        request: Request<proto::SubmitRequest>,
    ) -> Result<Response<proto::SubmitReply>, Status> {
        self.gate.admit(&request, Service::Forward)?;
        let envelopes = request.into_inner().envelopes;
        if envelopes.len() > MOST {
            return Err(Status::invalid_argument(format!(
                "{} envelopes in one call; at most {MOST} are allowed",
                envelopes.len()
            )));
        }

        let leads = self.raft.current_leader().await == Some(self.local.id.0);
        // One task for each envelope, so that signatures are checked in parallel.
        let submit = |envelope: &bytes::Bytes| {
            // Copy it, because a slice would keep the buffer of the whole call in memory.
            let (submitter, envelope) =
                (self.submitter.clone(), bytes::Bytes::copy_from_slice(envelope));
            tokio::spawn(async move {
                // Never forward them again: two nodes that take each other for the leader would do
                // so endlessly.
                if leads {
                    submitter.submit_once(envelope).await
                } else {
                    Err(SubmitError::NoLeader)
                }
            })
        };

        let results = join_all(envelopes.iter().map(submit)).await;
        let lost = |_| {
            Err(SubmitError::OutcomeUnknown { why: "the leader stopped handling it".to_owned() })
        };
        let results = results.into_iter().map(|joined| joined.unwrap_or_else(lost));
        Ok(Response::new(proto::SubmitReply { results: results.map(write_result).collect() }))
    }

    async fn read_index(
        &self,
        request: Request<proto::ReadIndexRequest>,
    ) -> Result<Response<proto::ReadIndexReply>, Status> {
        let asker = self.gate.admit(&request, Service::Forward)?;
        let vote = wire::read_vote(request.get_ref().vote.as_ref());
        let vote = vote.map_err(|error| Status::invalid_argument(error.to_string()))?;
        match read::as_leader(&self.raft, &self.reads, asker, &vote).await {
            Ok(index) => Ok(Response::new(proto::ReadIndexReply { index })),
            Err(error) => Err(Status::unavailable(error.to_string())),
        }
    }
}
