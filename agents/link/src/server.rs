//! The daemon's side of the protocol.

mod previous;
mod workload_query;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::transport::Server;
use tonic::transport::server::Connected;
use tonic::{Code, Request, Response, Status, Streaming};
use verbund_identity::{LoginRequest, Subject, TrustDomain};
use verbund_lease::Renewal;
use verbund_model::{ClusterName, WorkloadName};
use verbund_tls::{Caller, Service};

use crate::client::Sent;
use crate::message::{Certified, NOT_NOW};
use crate::proto::agent_server::{Agent, AgentServer};
use crate::proto::{
    AskQuestion, AskReply, CertifyReply, CertifyRequest, DistrustReply, DistrustRequest,
    RenewReply, RenewRequest, SessionReply, SessionRequest, SubmitReply, SubmitRequest,
    WatchMessage, WatchRequest, renew_reply,
};
use crate::service::{AgentService, AgentServiceError, RenewalMessage};
use crate::{MAX_HAVE, MAX_MESSAGE, MAX_TO_AGENT, PROTOCOL};

pub use workload_query::{QueryError, Questions};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The daemon reports every connected agent as alive. So it must disconnect a hung agent before the
/// lease ends. Otherwise the leader opens a new lease that the agent cannot hold.
const PING_INTERVAL: Duration = Duration::from_secs(2);
const PING_TIMEOUT: Duration = Duration::from_secs(5);

/// Serves the agents of the site `own` on the connections of `incoming`, until `stop`. The
/// connections come from a [`verbund_tls::Acceptor`] of the kind `Admin`. A caller without an
/// agent's certificate of that trust domain may only request a certificate.
pub async fn serve<D, S, IO, E>(
    service: Arc<D>,
    own: TrustDomain,
    questions: Questions,
    incoming: S,
    stop: impl Future<Output = ()> + Send,
) -> Result<(), tonic::transport::Error>
where
    D: AgentService,
    S: Stream<Item = Result<IO, E>> + Send,
    IO: AsyncRead + AsyncWrite + Connected<ConnectInfo = Caller> + Unpin + Send + 'static,
    E: Into<Box<dyn std::error::Error + Send + Sync>>,
{
    let agents = AgentServer::new(Agents { service, own, questions })
        .max_decoding_message_size(MAX_MESSAGE)
        .max_encoding_message_size(MAX_TO_AGENT);

    Server::builder()
        .http2_keepalive_interval(Some(PING_INTERVAL))
        .http2_keepalive_timeout(Some(PING_TIMEOUT))
        .add_service(agents)
        .serve_with_incoming_shutdown(incoming, stop)
        .await
}

struct Agents<D> {
    service: Arc<D>,
    own: TrustDomain,
    questions: Questions,
}

impl<D: AgentService> Agents<D> {
    /// Returns the cluster whose agent calls.
    fn cluster<T>(&self, request: &Request<T>) -> Result<ClusterName, Box<Status>> {
        let refused = |why: String| Box::new(Status::permission_denied(why));
        let caller = request.extensions().get::<Caller>();
        let peer = caller
            .filter(|caller| caller.may_call(Service::AgentApi))
            .and_then(|caller| caller.peer.as_ref());
        let peer =
            peer.ok_or_else(|| refused("only agents with a certificate may call".to_owned()))?;
        match &peer.id.subject {
            Subject::Agent(name) if peer.id.trust_domain == self.own => {
                ClusterName::new(name.as_str()).map_err(|error| refused(error.to_string()))
            }
            _ => Err(refused(format!("{} is not an agent of this site", peer.id))),
        }
    }
}

fn is_too_old(agent: &WatchRequest) -> bool {
    // SKEW(0.5): it names no version, and is the first release that keeps data.
    agent.protocol.max(agent.keeps_data.into()) < PROTOCOL - 1
}

fn status(error: AgentServiceError) -> Status {
    match error {
        AgentServiceError::Unknown(_) => Status::failed_precondition(error.to_string()),
        AgentServiceError::Refused(_) => Status::invalid_argument(error.to_string()),
        AgentServiceError::Unavailable(_) => {
            let mut metadata = MetadataMap::new();
            metadata.insert(NOT_NOW, MetadataValue::from_static("1"));
            Status::with_metadata(Code::Unavailable, error.to_string(), metadata)
        }
    }
}

fn internal(error: serde_json::Error) -> Status {
    Status::internal(error.to_string())
}

#[tonic::async_trait]
impl<D: AgentService> Agent for Agents<D> {
    type WatchStream = ReceiverStream<Result<WatchMessage, Status>>;

    async fn watch(
        &self,
        request: Request<WatchRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        // An agent that is too old could delete data that the desired state lacks. Without a watch it keeps its
        // last state, and renews its lease.
        if is_too_old(request.get_ref()) {
            self.questions.note_too_old(&cluster);
            return Err(Status::failed_precondition(format!(
                "the agent of cluster {cluster} is too old for this daemon; update it to {VERSION}"
            )));
        }

        let WatchRequest { have, protocol, .. } = request.into_inner();
        if have.len() > MAX_HAVE {
            return Err(Status::invalid_argument(format!(
                "too many workloads; at most {MAX_HAVE} are allowed"
            )));
        }
        let have: Result<BTreeSet<_>, _> = have.into_iter().map(WorkloadName::new).collect();
        let have = have.map_err(|error| Status::invalid_argument(error.to_string()))?;

        // Create a state only after the previous one was sent. So a slow agent receives fewer
        // states, but each of them is complete.
        let (sender, receiver) = mpsc::channel(64);
        let service = self.service.clone();
        tokio::spawn(async move {
            if let Err(error) = push(&*service, &cluster, have, protocol, &sender).await {
                let _gone = sender.send(Err(error)).await;
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }

    async fn distrust(
        &self,
        request: Request<DistrustRequest>,
    ) -> Result<Response<DistrustReply>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        let workloads = self.service.distrust(&cluster).map_err(status)?;
        let workloads = serde_json::to_vec(&workloads).map_err(internal)?;
        Ok(Response::new(DistrustReply { workloads }))
    }

    type RenewStream = BoxStream<'static, Result<RenewReply, Status>>;

    async fn renew(
        &self,
        request: Request<RenewRequest>,
    ) -> Result<Response<Self::RenewStream>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        let renewal: Renewal =
            serde_json::from_slice(&request.into_inner().renewal).map_err(|error| {
                Status::invalid_argument(format!("cannot read the lease renewal: {error}"))
            })?;
        if renewal.cluster != cluster {
            return Err(Status::permission_denied(format!(
                "{cluster} cannot renew the lease of {}",
                renewal.cluster
            )));
        }
        let messages = self.service.renew(&cluster, renewal).await.map_err(status)?;
        Ok(Response::new(messages.map(|message| reply(&message).map_err(internal)).boxed()))
    }

    async fn submit(
        &self,
        request: Request<SubmitRequest>,
    ) -> Result<Response<SubmitReply>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        let envelope = request.into_inner().envelope;
        if envelope.len() > verbund_identity::envelope::MAX_ENVELOPE {
            return Err(Status::invalid_argument("the envelope is too large"));
        }
        let outcome = self.service.submit(&cluster, envelope).await.map_err(status)?;
        Ok(Response::new(SubmitReply { outcome: serde_json::to_vec(&outcome).map_err(internal)? }))
    }

    async fn session(
        &self,
        request: Request<SessionRequest>,
    ) -> Result<Response<SessionReply>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        let sessions = self.service.sessions(&cluster).await.map_err(status)?;
        let (until, highest) = sessions.open.map_or((0, 0), |open| (open.until, open.highest));
        let sessions = serde_json::to_vec(&sessions).map_err(internal)?;
        Ok(Response::new(SessionReply { sessions, until, highest }))
    }

    async fn certify(
        &self,
        request: Request<CertifyRequest>,
    ) -> Result<Response<CertifyReply>, Status> {
        let caller = request.extensions().get::<Caller>();
        let may = |caller: &&Caller| {
            caller.may_call(Service::Enrol) || caller.may_call(Service::AgentApi)
        };
        if caller.filter(may).is_none() {
            return Err(Status::permission_denied("only agents may request agent certificates"));
        }
        let request: LoginRequest =
            serde_json::from_slice(&request.into_inner().request).map_err(|error| {
                Status::invalid_argument(format!("cannot read the certificate request: {error}"))
            })?;
        if request.csr.len() > verbund_identity::login::MAX_CSR {
            return Err(Status::invalid_argument("the certificate signing request is too large"));
        }
        let Certified { chain, anchor, anchors } =
            self.service.certify(request).await.map_err(status)?;
        Ok(Response::new(CertifyReply { chain, anchor, anchors }))
    }

    type AskStream = ReceiverStream<Result<AskQuestion, Status>>;

    async fn ask(
        &self,
        request: Request<Streaming<AskReply>>,
    ) -> Result<Response<Self::AskStream>, Status> {
        let cluster = self.cluster(&request).map_err(|status| *status)?;
        let mut replies = request.into_inner();
        let hello = replies
            .message()
            .await?
            .ok_or_else(|| Status::cancelled("the agent ended the call"))?;
        Ok(Response::new(self.questions.attach(cluster, hello, replies)))
    }
}

fn reply(message: &RenewalMessage) -> Result<RenewReply, serde_json::Error> {
    let reply = match message {
        RenewalMessage::Membership(membership) => {
            renew_reply::Reply::Membership(serde_json::to_vec(membership)?)
        }
        RenewalMessage::Answer(answer) => renew_reply::Reply::Answer(serde_json::to_vec(answer)?),
        RenewalMessage::Refused(refusal) => {
            renew_reply::Reply::Refused(serde_json::to_vec(refusal)?)
        }
    };
    Ok(RenewReply { reply: Some(reply) })
}

/// Sends the complete state, and then its changes, until the agent disconnects.
async fn push<D: AgentService>(
    service: &D,
    cluster: &ClusterName,
    have: BTreeSet<WorkloadName>,
    protocol: u32,
    sender: &mpsc::Sender<Result<WatchMessage, Status>>,
) -> Result<(), Status> {
    let mut sent = Sent::default();
    let mut known = have;
    let mut desired = service.read(cluster, &known).await.map_err(status)?;

    loop {
        if protocol < PROTOCOL {
            desired.workloads.values_mut().for_each(previous::without_distrust);
        }
        for message in sent.difference(&desired).map_err(internal)? {
            if sender.send(Ok(message)).await.is_err() {
                return Ok(());
            }
        }

        known.extend(sent.known().cloned());
        desired = tokio::select! {
            next = service.next(cluster, &known, &desired) => next.map_err(status)?,
            () = sender.closed() => return Ok(()),
        };
    }
}
