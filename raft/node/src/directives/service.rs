//! Receives directives and receipts from peers, and answers requests for missing ones.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tonic::{Request, Response, Status};
use verbund_model::NodeId;
use verbund_tls::Service;

use super::{DirectiveHandler, NotHeard, answered, answering};
use crate::local::proto;
use crate::local::proto::directives_server::Directives as Calls;
use crate::peers::gate::{Gate, start_of};

/// The maximum number of calls that a peer may make within [`SPAN`]. An honest peer sends each
/// directive and each receipt once.
const MOST_CALLS: u32 = 2_000;
const SPAN: Duration = Duration::from_secs(10);

#[derive(Clone)]
pub(crate) struct DirectivesService {
    pub(crate) gate: Arc<Gate>,
    pub(crate) directive_handler: Arc<DirectiveHandler>,
    /// For each peer, the start of the current [`SPAN`] and the number of calls since then.
    pub(crate) calls: Arc<Mutex<HashMap<NodeId, (Instant, u32)>>>,
}

impl DirectivesService {
    fn count(&self, peer: NodeId) -> bool {
        let now = Instant::now();
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        let (since, count) = calls.entry(peer).or_insert((now, 0));
        if now.duration_since(*since) > SPAN {
            (*since, *count) = (now, 0);
        }
        *count += 1;
        *count <= MOST_CALLS
    }
}

#[tonic::async_trait]
impl Calls for DirectivesService {
    async fn exchange(
        &self,
        request: Request<proto::DirectivesMessage>,
    ) -> Result<Response<proto::DirectivesMessage>, Status> {
        let peer = self.gate.admit(&request, Service::Directives)?;
        if !self.count(peer) {
            return Err(Status::resource_exhausted(
                "too many calls about directives; retry in a few seconds",
            ));
        }
        #[cfg(feature = "tamper")]
        self.directive_handler.local.tamper.wait_until_it_answers().await;

        let start = start_of(&request);
        let message = request.into_inner();
        let taken = self.directive_handler.take_all(peer, &message).await;
        let receipts = taken.map_err(|error| match error {
            NotHeard::ProtocolViolation(rubbish) => Status::invalid_argument(rubbish.to_string()),
            NotHeard::Disk(error) => Status::unavailable(error.to_string()),
        })?;

        if !message.asks {
            return Ok(Response::new(answered(&receipts)));
        }

        let witnessed = self
            .directive_handler
            .head_tracker
            .witnessed(peer)
            .as_ref()
            .map(proto::json)
            .unwrap_or_default();
        let beside =
            start.is_some_and(|start| self.gate.processes.beside(peer, start, Instant::now()));
        Ok(Response::new(proto::DirectivesMessage {
            witnessed,
            beside,
            ..answering(&self.directive_handler.directive_store, &message)
        }))
    }
}
