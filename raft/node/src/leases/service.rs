//! Receives heartbeats with lease renewals, and requests to confirm a finding.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use verbund_lease::{Renewal, Start};
use verbund_model::resource::VoterFinding;
use verbund_tls::Service;

use super::LeaseVoter;
use crate::local::Local;
use crate::local::proto;
use crate::local::proto::lease_server::Lease as Calls;
use crate::peers::gate::Gate;

const MOST: usize = 4096;

#[derive(Clone)]
pub(crate) struct LeaseService {
    pub(crate) local: Arc<Local>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) lease_voter: Arc<LeaseVoter>,
}

#[tonic::async_trait]
impl Calls for LeaseService {
    async fn beat(
        &self,
        request: Request<proto::BeatRequest>,
    ) -> Result<Response<proto::BeatReply>, Status> {
        let peer = self.gate.admit(&request, Service::Lease)?;
        let message = request.into_inner();
        if message.renewals.len() > MOST {
            return Err(Status::invalid_argument(format!(
                "{} renewals in one call; at most {MOST} are allowed",
                message.renewals.len()
            )));
        }

        let state = self.local.published.state();
        let Some(site) = state.node(&peer).map(|node| node.value.site.clone()) else {
            return Err(Status::failed_precondition(
                "this node does not know the caller yet; retry in a few seconds",
            ));
        };

        let mut renewals = Vec::with_capacity(message.renewals.len());
        for bytes in &message.renewals {
            let renewal: Renewal = serde_json::from_slice(bytes)
                .map_err(|error| Status::invalid_argument(error.to_string()))?;
            // A site renews only the leases of its own clusters.
            if state.cluster(&renewal.cluster).is_some_and(|cluster| cluster.value.site != site) {
                let why = format!("cluster {} does not belong to site {site}", renewal.cluster);
                return Err(Status::permission_denied(why));
            }
            renewals.push(renewal);
        }

        let from = Start { node: peer, number: message.start };
        if message.back_within > 0 {
            self.gate.processes.stops(peer, message.start);
            self.lease_voter.restarts(&site, from, message.back_within).await;
        }
        let results = self.lease_voter.beat(&site, from, &renewals).await;
        if results.len() != renewals.len() {
            return Err(Status::unavailable("this node has stopped"));
        }

        let result = |result| match result {
            Ok(answer) => proto::beat_result::Result::Answer(proto::json(&answer)),
            Err(why) => proto::beat_result::Result::Refused(proto::json(&why)),
        };
        let results = results
            .into_iter()
            .map(|said| proto::BeatResult { result: Some(result(said)) })
            .collect();
        Ok(Response::new(proto::BeatReply { results }))
    }

    async fn find(
        &self,
        request: Request<proto::FindingRequest>,
    ) -> Result<Response<proto::FindingReply>, Status> {
        self.gate.admit(&request, Service::Lease)?;
        let finding: VoterFinding = serde_json::from_slice(&request.into_inner().finding)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let result = match self.lease_voter.find(&finding).await {
            Ok(statement) => proto::finding_reply::Result::Statement(proto::json(&statement)),
            Err(why) => proto::finding_reply::Result::Refused(why.to_string()),
        };
        Ok(Response::new(proto::FindingReply { result: Some(result) }))
    }

    async fn expiries(
        &self,
        request: Request<proto::ExpiriesRequest>,
    ) -> Result<Response<proto::ExpiriesReply>, Status> {
        self.gate.admit(&request, Service::Lease)?;
        let expiries = self
            .lease_voter
            .expiries()
            .await
            .ok_or_else(|| Status::unavailable("this node has stopped"))?;
        Ok(Response::new(proto::ExpiriesReply { expiries: proto::json(&expiries) }))
    }
}
