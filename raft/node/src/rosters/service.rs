//! Hands rosters to other nodes, also while this one still waits for directives.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use verbund_tls::Service;

use super::Rosters;
use crate::local::proto;
use crate::local::proto::rosters_server::Rosters as Calls;
use crate::peers::gate::Gate;

pub(crate) struct RostersService {
    pub(crate) gate: Arc<Gate>,
    pub(crate) rosters: Arc<Rosters>,
}

#[tonic::async_trait]
impl Calls for RostersService {
    async fn next(
        &self,
        request: Request<proto::RosterRequest>,
    ) -> Result<Response<proto::RosterReply>, Status> {
        self.gate.admit(&request, Service::Directives)?;

        let (rosters, after) = (self.rosters.clone(), request.get_ref().after);
        let next = tokio::task::spawn_blocking(move || {
            rosters.sign();
            rosters.chain().after(after).next().map(proto::json).unwrap_or_default()
        });
        let roster = next.await.map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(Response::new(proto::RosterReply { roster }))
    }
}
