//! openraft's client side, over the connections between nodes.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::{Stream, StreamExt as _};
use openraft::OptionalSend;
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{
    Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote, RPCOption,
    RaftNetworkFactory,
};
use openraft::raft::{
    AppendResult, SnapshotResponse, TransferLeaderError, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use tonic::Status;
use verbund_machine::State;
use verbund_model::NodeId;

use super::purge::Sending;
use super::wire::{self, WireError};
use super::{AppendEntries, Snapshot, Types, Vote, stream};
use crate::local::proto;
use crate::local::refusal::PeerRefusal;
use crate::peers::Peers;

/// How long a peer may take to report how much of a snapshot it has.
const ASK: Duration = Duration::from_secs(5);
/// The maximum size in bytes of a snapshot part in a message.
const PART: usize = 1024 * 1024;

#[derive(Clone)]
pub(crate) struct Network {
    peers: Arc<Peers>,
    sending: Sending,
}

impl Network {
    pub(crate) fn new(peers: Arc<Peers>, sending: Sending) -> Self {
        Self { peers, sending }
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Client;

    async fn new_client(&mut self, target: u64, _node: &()) -> Client {
        Client { peers: self.peers.clone(), sending: self.sending.clone(), target: NodeId(target) }
    }
}

/// Calls one node.
pub(crate) struct Client {
    peers: Arc<Peers>,
    sending: Sending,
    target: NodeId,
}

/// Converts a failed call. tonic reports a lost connection as `Unknown` or `Cancelled`. openraft
/// waits after this error, so that it does not retry a peer in a busy loop.
fn unreachable(status: &Status) -> Unreachable<Types> {
    Unreachable::from_string(format!("{:?}: {}", status.code(), status.message()))
}

fn garbled(error: &WireError) -> Unreachable<Types> {
    Unreachable::from_string(format!("cannot read the peer's answer: {error}"))
}

impl Client {
    fn note(&self, status: &Status) {
        if let Some(refusal) = PeerRefusal::of(status) {
            self.peers.note_refusal(self.target, &refusal);
        }
    }

    fn failed(&self, status: &Status) -> RPCError<Types> {
        self.note(status);
        RPCError::Unreachable(unreachable(status))
    }

    async fn ask(
        &self,
        rpc: &VoteRequest<Types>,
        option: &RPCOption,
        pre: bool,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let mut client = self.peers.raft(self.target);
        let request =
            self.peers.request(self.target, wire::vote_request(rpc), Some(option.hard_ttl()));
        let reply = if pre { client.pre_vote(request).await } else { client.vote(request).await };
        let reply = reply.map_err(|status| self.failed(&status))?;
        wire::read_vote_reply(reply.get_ref())
            .map_err(|error| RPCError::Unreachable(garbled(&error)))
    }
}

impl NetBackoff<Types> for Client {
    fn backoff(&self) -> Option<Backoff> {
        None
    }
}

impl NetVote<Types> for Client {
    async fn vote(
        &mut self,
        rpc: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.ask(&rpc, &option, false).await
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.ask(&rpc, &option, true).await
    }
}

impl NetTransferLeader<Types> for Client {
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RPCError<Types>> {
        let mut client = self.peers.raft(self.target);
        let message =
            self.peers.request(self.target, wire::transfer(&request), Some(option.hard_ttl()));
        let reply = client.transfer_leader(message).await.map_err(|status| self.failed(&status))?;
        Ok(match reply.into_inner().result {
            Some(proto::transfer_reply::Result::Done(_)) => Ok(()),
            // openraft only logs the reason, so the peer's text is not needed.
            Some(proto::transfer_reply::Result::Refused(_)) | None => {
                Err(TransferLeaderError::VoteChanged {
                    expected: *request.from_leader(),
                    actual: *request.from_leader(),
                })
            }
        })
    }
}

impl NetStreamAppend<Types> for Client {
    /// Waits for the first request **before** it calls the peer. openraft waits between attempts
    /// only in that stream. Otherwise it would call a peer that refuses connections in a busy loop.
    fn stream_append<'s, S>(
        &'s mut self,
        mut input: S,
        _option: RPCOption,
    ) -> BoxFuture<
        's,
        Result<BoxStream<'s, Result<AppendResult<Types>, RPCError<Types>>>, RPCError<Types>>,
    >
    where
        S: Stream<Item = AppendEntries> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            let Some(first) = input.next().await else {
                let none: BoxStream<'s, _> = Box::pin(futures::stream::empty());
                return Ok(none);
            };

            #[cfg(feature = "tamper")]
            let (local, target) = (self.peers.local().clone(), self.target);
            let requests = futures::stream::once(async move { first }).chain(input);
            let requests = requests.map(move |request: AppendEntries| {
                let message = wire::append(&request);
                #[cfg(feature = "tamper")]
                let message = super::tamper::outgoing(&local, target, message);
                message
            });

            let mut client = self.peers.raft(self.target);
            let request = self.peers.request(self.target, requests, None);
            let replies =
                client.append(request).await.map_err(|status| self.failed(&status))?.into_inner();

            let this = &*self;
            let replies: BoxStream<'s, _> = Box::pin(replies.map(move |reply| match reply {
                Ok(reply) => {
                    wire::read_append_reply(&reply).map_err(|e| RPCError::Unreachable(garbled(&e)))
                }
                Err(status) => Err(this.failed(&status)),
            }));
            Ok(replies)
        })
    }
}

impl NetSnapshot<Types> for Client {
    type SnapshotData = Arc<State>;

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        #[cfg(feature = "tamper")]
        let last = snapshot.meta.last_log_id.map_or(0, |id| id.index);
        let sent = self.sending.begin(self.target.0, &snapshot);
        let meta = super::codec::encode_meta(&snapshot.meta).into();
        let mut head = proto::SnapshotHead { vote: Some(wire::vote(&vote)), meta, offset: 0 };

        let mut client = self.peers.raft(self.target);
        let question = self.peers.request(self.target, head.clone(), Some(ASK));
        head.offset = match client.reached(question).await {
            Ok(reached) => reached.get_ref().offset,
            // To begin again would drop the part that the peer has.
            Err(status) => {
                sent.unanswered();
                self.note(&status);
                return Err(unreachable(&status).into());
            }
        };

        let offset = head.offset;
        sent.reached(offset);
        let parts = parts(head, snapshot);
        #[cfg(feature = "tamper")]
        let (parts, broken) = self.peers.local().tamper.break_snapshot(offset, parts);
        #[cfg(not(feature = "tamper"))]
        let broken = std::future::pending::<()>();
        let request = self.peers.request(
            self.target,
            parts,
            Some(option.hard_ttl().max(Duration::from_secs(600))),
        );
        let reply = async {
            #[cfg(feature = "tamper")]
            super::tamper::delay_snapshot(self.peers.local(), last).await;
            client.snapshot(request).await
        };

        tokio::select! {
            closed = cancel => Err(closed.into()),
            () = broken => Err(Unreachable::<Types>::from_string("a test broke the connection").into()),
            reply = reply => {
                let reply = reply.map_err(|status| {
                    self.note(&status);
                    unreachable(&status)
                })?;
                let vote = wire::read_vote(reply.get_ref().vote.as_ref()).map_err(|e| NetworkError::new(&e))?;
                sent.arrived();
                Ok(SnapshotResponse::new(vote))
            }
        }
    }
}

/// Returns the messages of a snapshot from the head's offset on. A blocking thread encodes them as
/// fast as the peer accepts them.
fn parts(
    head: proto::SnapshotHead,
    snapshot: Snapshot,
) -> impl Stream<Item = proto::SnapshotPart> + Send + 'static {
    use proto::snapshot_part::Part;
    let (sender, receiver) = tokio::sync::mpsc::channel(2);
    let mut known = head.offset;
    tokio::task::spawn_blocking(move || {
        let send = |piece: Vec<u8>| {
            let skipped = known.min(piece.len() as u64);
            known -= skipped;
            let piece = Bytes::from(piece).slice(skipped as usize..);
            let mut parts = (0..piece.len())
                .step_by(PART)
                .map(|at| piece.slice(at..piece.len().min(at + PART)));
            parts.try_for_each(|part| sender.blocking_send(Part::Data(part)))
        };
        // It fails only if the receiver is gone.
        drop(stream::write(&snapshot.snapshot, &snapshot.meta, send));
    });
    let data = tokio_stream::wrappers::ReceiverStream::new(receiver);
    let head = futures::stream::once(async move { Part::Head(head) });
    head.chain(data).map(|part| proto::SnapshotPart { part: Some(part) })
}
