//! The calls of Raft itself.

use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::{Stream, StreamExt as _};
use openraft::async_runtime::WatchReceiver as _;
use tonic::{Request, Response, Status, Streaming};
use verbund_model::{FederationId, NodeId};
use verbund_store::DiskWatch;
use verbund_tls::Service;

use super::intake::{Intake, Verdict};
use crate::consensus::raft::image::Durable;
use crate::consensus::raft::stream::Incoming;
use crate::consensus::raft::{
    AppendEntries, Raft, Snapshot, SnapshotMeta, Vote, codec, log_id_to_machine, node_of, wire,
};
use crate::local::Local;
use crate::local::proto;
use crate::local::proto::raft_server::Raft as Calls;
use crate::local::refusal::PeerRefusal;
use crate::local::verifier::Helpers;
use crate::peers::gate::Gate;

/// An unfinished snapshot is dropped after this long without progress.
const FORGET: Duration = Duration::from_secs(120);

#[derive(Clone)]
pub(crate) struct RaftService {
    pub(crate) local: Arc<Local>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) disk: Arc<DiskWatch>,
    pub(crate) helpers: Arc<Helpers>,
    pub(crate) raft: Raft,
    pub(crate) durable: Durable,
    pub(crate) receiving: Receiving,
}

/// The received part of a snapshot, and the encoded metadata that identifies it. A transfer resumes
/// there if the connection breaks. Only one is received at a time, because each needs as much
/// memory as the state.
pub(crate) type Receiving = Arc<tokio::sync::Mutex<Option<(Bytes, Incoming)>>>;

/// Drops an unfinished snapshot that makes no progress.
pub(crate) async fn forget(receiving: Receiving) {
    let mut before = 0;
    loop {
        tokio::time::sleep(FORGET).await;
        let Ok(mut begun) = receiving.try_lock() else { continue };
        let reached = begun.as_ref().map_or(0, |(_, incoming)| incoming.received());
        if reached == before {
            *begun = None;
        }
        before = reached;
    }
}

fn malformed(error: &impl ToString) -> Status {
    PeerRefusal::Malformed(error.to_string()).status()
}

fn stopped(error: &impl ToString) -> Status {
    Status::unavailable(format!("this node has stopped: {}", error.to_string()))
}

impl RaftService {
    /// Admits a call if it comes from a node, and `vote` is that node's own.
    fn admit_vote<T>(
        &self,
        request: &Request<T>,
        vote: Option<&proto::Vote>,
    ) -> Result<NodeId, Status> {
        let peer = self.gate.admit(request, Service::Raft)?;
        if !self.local.participation.has_heard() {
            // Until this node has received the directives of other sites, a voter refuses all
            // calls. Another node refuses only votes, because its other answers do not count
            // towards a quorum.
            return Err(PeerRefusal::NotYet.status());
        }
        self.check_speaker(peer, &wire::read_vote(vote).map_err(|e| malformed(&e))?)?;
        Ok(peer)
    }

    fn check_speaker(&self, peer: NodeId, vote: &Vote) -> Result<(), Status> {
        self.may_take_part()?;
        let speaks = self.gate.speaks_for(peer, NodeId(node_of(vote)));
        speaks.map_err(|refusal| self.gate.refuse(&refusal, Service::Raft))
    }

    /// Fails if a snapshot ends in a later term than its leader's, or with another entry than the
    /// one that is applied here at that index. openraft does not check either.
    async fn check_snapshot(&self, vote: &Vote, meta: &SnapshotMeta) -> Result<(), Status> {
        let Some(last) = meta.last_log_id else { return Err(malformed(&"the snapshot is empty")) };
        if last.leader_id > vote.leader_id {
            return Err(malformed(&"the snapshot ends in a later term than its leader's"));
        }
        let (applied, end) = (self.local.published.state().applied(), log_id_to_machine(&last));
        if end.index > applied.index {
            return Ok(());
        }
        let known = self
            .raft
            .with_raft_state(move |raft| raft.log_ids.get(last.index))
            .await
            .map_err(|e| stopped(&e))?;
        if known.is_some_and(|known| known != last)
            || (end.term, end.node) > (applied.term, applied.node)
        {
            let why = format!(
                "the snapshot ends with {last}, but this node has another committed entry there"
            );
            return Err(PeerRefusal::NotAllowed(why).status());
        }
        Ok(())
    }

    fn may_take_part(&self) -> Result<(), Status> {
        if self.local.alarms.halted() {
            return Err(Status::unavailable(
                "this node has halted, because its history differs from that of the voters",
            ));
        }
        Ok(())
    }
}

type Replies = Pin<Box<dyn Stream<Item = Result<proto::AppendReply, Status>> + Send>>;

/// The stream of requests for Raft. Each part is checked after the previous one. A refused part
/// ends the stream, and `refused` keeps the reason.
struct Feeding {
    incoming: Streaming<proto::AppendRequest>,
    ready: std::vec::IntoIter<AppendEntries>,
    intake: Intake,
    refused: Arc<Mutex<Option<Status>>>,
}

impl Feeding {
    async fn next(mut self) -> Option<(AppendEntries, Self)> {
        match self.step().await {
            Ok(part) => part.map(|part| (part, self)),
            Err(status) => {
                *self.refused.lock().unwrap_or_else(PoisonError::into_inner) = Some(status);
                None
            }
        }
    }

    async fn step(&mut self) -> Result<Option<AppendEntries>, Status> {
        loop {
            if let Some(part) = self.ready.next() {
                let verdict = self.intake.judge(&part).await.map_err(|refusal| {
                    self.intake.gate.refuse_append(self.intake.peer, &refusal)
                })?;
                self.intake.local.published.touch();
                return Ok(Some(match verdict {
                    Verdict::Append => part,
                    Verdict::Probe => AppendEntries { entries: Vec::new(), ..part },
                }));
            }

            let Some(request) = self.incoming.next().await else { return Ok(None) };
            #[cfg(feature = "tamper")]
            if self.intake.local.tamper.ignores_leader() {
                return Err(Status::unavailable("a test ignores the leader"));
            }
            // A broken connection ends the stream without an error.
            let Ok(request) = request else { return Ok(None) };
            let request = wire::read_append(&request).map_err(|e| malformed(&e))?;
            self.ready = Intake::parts(request).into_iter();
        }
    }
}

/// Returns how many bytes of the snapshot with this metadata have arrived.
fn reached(begun: &Option<(Bytes, Incoming)>, meta: &Bytes) -> u64 {
    begun.as_ref().filter(|(named, _)| named == meta).map_or(0, |(_, incoming)| incoming.received())
}

/// Checks a received state and writes it to the image. The next start uses the image, even if Raft
/// then rejects the snapshot.
fn take(
    incoming: Incoming,
    said: &SnapshotMeta,
    federation: &FederationId,
    durable: &Durable,
) -> Result<Snapshot, Status> {
    let (meta, state) = incoming.finish(federation).map_err(|e| malformed(&e))?;
    // The metadata in the stream counts, so it must match the head.
    if meta != *said {
        return Err(malformed(&"the snapshot does not match its head"));
    }
    let snapshot = Snapshot { meta, snapshot: Arc::new(state) };
    durable.follow(&snapshot).map_err(|e| Status::aborted(e.to_string()))?;
    Ok(snapshot)
}

#[tonic::async_trait]
impl Calls for RaftService {
    async fn vote(
        &self,
        request: Request<proto::VoteRequest>,
    ) -> Result<Response<proto::VoteReply>, Status> {
        self.admit_vote(&request, request.get_ref().vote.as_ref())?;
        let rpc = wire::read_vote_request(request.get_ref()).map_err(|e| malformed(&e))?;
        let reply = self.raft.vote(rpc).await.map_err(|e| stopped(&e))?;
        Ok(Response::new(wire::vote_reply(&reply)))
    }

    async fn pre_vote(
        &self,
        request: Request<proto::VoteRequest>,
    ) -> Result<Response<proto::VoteReply>, Status> {
        self.admit_vote(&request, request.get_ref().vote.as_ref())?;
        let rpc = wire::read_vote_request(request.get_ref()).map_err(|e| malformed(&e))?;
        let reply = self.raft.pre_vote(rpc).await.map_err(|e| stopped(&e))?;
        Ok(Response::new(wire::vote_reply(&reply)))
    }

    type AppendStream = Replies;

    async fn append(
        &self,
        request: Request<Streaming<proto::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        let peer = self.gate.admit(&request, Service::Raft)?;
        self.may_take_part()?;

        let refused = Arc::new(Mutex::new(None));
        let feeding = Feeding {
            incoming: request.into_inner(),
            ready: Vec::new().into_iter(),
            intake: Intake {
                local: self.local.clone(),
                gate: self.gate.clone(),
                disk: self.disk.clone(),
                helpers: self.helpers.clone(),
                raft: self.raft.clone(),
                peer,
            },
            refused: refused.clone(),
        };

        let input = futures::stream::unfold(feeding, Feeding::next);
        let output = self.raft.stream_append(input).map(|result| match result {
            Ok(result) => Ok(wire::append_reply(&result)),
            Err(fatal) => Err(stopped(&fatal)),
        });
        // If the stream ended early, the reason follows Raft's last answer.
        let last = futures::stream::once(async move {
            refused.lock().unwrap_or_else(PoisonError::into_inner).take()
        });
        let output = output.chain(last.filter_map(|status| async move { status.map(Err) }));
        Ok(Response::new(Box::pin(output)))
    }

    async fn snapshot(
        &self,
        request: Request<Streaming<proto::SnapshotPart>>,
    ) -> Result<Response<proto::SnapshotReply>, Status> {
        use proto::snapshot_part::Part;
        let peer = self.gate.admit(&request, Service::Raft)?;
        let mut parts = request.into_inner();
        let Some(Part::Head(head)) = parts.message().await?.and_then(|part| part.part) else {
            return Err(malformed(&"the snapshot does not begin with its head"));
        };
        let vote = wire::read_vote(head.vote.as_ref()).map_err(|e| malformed(&e))?;
        self.check_speaker(peer, &vote)?;

        let known = self.raft.metrics().borrow_watched().vote;
        if known > vote {
            // The sender is no longer the leader. Answer before it sends the rest.
            return Ok(Response::new(proto::SnapshotReply { vote: Some(wire::vote(&known)) }));
        }

        let busy = |_| Status::unavailable("this node is already receiving another snapshot");
        let mut begun = self.receiving.clone().try_lock_owned().map_err(busy)?;
        let meta = codec::decode_meta(&head.meta).map_err(|e| malformed(&e))?;
        self.check_snapshot(&vote, &meta).await?;
        if head.offset == 0 {
            *begun = Some((head.meta, Incoming::new()));
        } else if head.offset != reached(&begun, &head.meta) {
            return Err(Status::aborted(
                "this node needs another part of the snapshot; continue from the offset that it reports",
            ));
        }

        while let Some(part) = parts.message().await? {
            let Some(Part::Data(data)) = part.part else {
                return Err(malformed(&"a part of the snapshot contains no data"));
            };
            // After an invalid piece, the whole snapshot is dropped.
            let push = move || {
                let pushed = begun.take().map_or(Ok(()), |(named, mut incoming)| {
                    incoming.push(&data).map(|()| *begun = Some((named, incoming)))
                });
                pushed.map(|()| begun)
            };
            begun = tokio::task::spawn_blocking(push)
                .await
                .map_err(|e| stopped(&e))?
                .map_err(|e| malformed(&e))?;
            self.local.published.touch();
        }

        let Some((_, incoming)) = begun.take() else {
            return Err(malformed(&"the snapshot is empty"));
        };
        let (federation, durable) = (self.local.federation, self.durable.clone());
        let taken =
            tokio::task::spawn_blocking(move || take(incoming, &meta, &federation, &durable)).await;
        let snapshot = taken.map_err(|e| stopped(&e))??;

        // The call shows the state to readers, who expect a count that includes it.
        self.local.counters.snapshots_installed.add(1);
        let reply =
            self.raft.install_full_snapshot(vote, snapshot).await.map_err(|e| stopped(&e))?;
        Ok(Response::new(proto::SnapshotReply { vote: Some(wire::vote(&reply.vote)) }))
    }

    async fn reached(
        &self,
        request: Request<proto::SnapshotHead>,
    ) -> Result<Response<proto::SnapshotReached>, Status> {
        self.gate.admit(&request, Service::Raft)?;
        // The previous attempt may still hold the lock for a moment.
        let offset = reached(&*self.receiving.lock().await, &request.get_ref().meta);
        Ok(Response::new(proto::SnapshotReached { offset }))
    }

    async fn transfer_leader(
        &self,
        request: Request<proto::TransferRequest>,
    ) -> Result<Response<proto::TransferReply>, Status> {
        use proto::transfer_reply::Result as Reply;
        self.admit_vote(&request, request.get_ref().from.as_ref())?;
        let rpc = wire::read_transfer(request.get_ref()).map_err(|e| malformed(&e))?;
        let result = match self.raft.handle_transfer_leader(rpc).await.map_err(|e| stopped(&e))? {
            Ok(()) => Reply::Done(proto::Done {}),
            Err(refused) => Reply::Refused(refused.to_string()),
        };
        Ok(Response::new(proto::TransferReply { result: Some(result) }))
    }
}
