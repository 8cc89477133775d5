//! Receives other nodes' heads, and lists members for nodes that were offline.

use std::sync::Arc;
use std::time::Instant;

use tonic::{Request, Response, Status};
use verbund_machine::MIN_FORMAT;
use verbund_tls::Service;

use super::HeadTracker;
use crate::local::Local;
use crate::local::proto;
use crate::local::proto::heads_server::Heads as Calls;
use crate::local::refusal::PeerRefusal;
use crate::peers::gate::Gate;
use crate::peers::missed_members::members_since;

#[derive(Clone)]
pub(crate) struct HeadsService {
    pub(crate) local: Arc<Local>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) head_tracker: Arc<HeadTracker>,
}

#[tonic::async_trait]
impl Calls for HeadsService {
    async fn exchange(
        &self,
        request: Request<proto::HeadsMessage>,
    ) -> Result<Response<proto::HeadsMessage>, Status> {
        let peer = self.gate.admit(&request, Service::Heads)?;
        let message = request.into_inner();
        // SKEW(0.5): it names no format, and is the first release that asks.
        let known = if message.asks { message.format.max(MIN_FORMAT) } else { message.format };
        if known < MIN_FORMAT {
            let why = format!(
                "node {peer} is too old for this node; update it one release at a time, as the release notes say"
            );
            return Err(self.gate.refuse(&PeerRefusal::NotAllowed(why), Service::Heads));
        }

        self.gate.processes.may_skip(peer, message.may_skip);
        self.head_tracker.known_heads().called.insert(peer, Instant::now());
        self.head_tracker.take(peer, &message);
        let twice = self.gate.processes.runs_twice(peer, Instant::now()).map(Into::into);
        Ok(Response::new(proto::HeadsMessage { twice, ..self.head_tracker.answer(&message) }))
    }

    async fn members(
        &self,
        request: Request<proto::MembersRequest>,
    ) -> Result<Response<proto::MembersReply>, Status> {
        self.gate.admit(&request, Service::Heads)?;
        #[cfg(feature = "tamper")]
        if self.local.tamper.hides_members() {
            return Err(Status::unavailable("a test hides the members"));
        }
        let state = self.local.published.state();
        let members = proto::json(&members_since(&state, request.get_ref().since));
        Ok(Response::new(proto::MembersReply { index: state.applied().index, members }))
    }
}
