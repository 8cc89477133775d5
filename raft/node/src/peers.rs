//! Clients for the other nodes. Each uses one HTTP/2 connection, whichever side opened it.

use std::collections::HashMap;
use std::str::FromStr as _;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tonic::Request;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::transport::{Channel, Endpoint};
use verbund_model::NodeId;
use verbund_tls::{PeerConnections, Repeats};

use crate::local::Local;
use crate::local::alarm::Alarm;
use crate::local::clock::MAX_AHEAD;
use crate::local::proto::archive_client::ArchiveClient;
use crate::local::proto::directives_client::DirectivesClient;
use crate::local::proto::forward_client::ForwardClient;
use crate::local::proto::header;
use crate::local::proto::heads_client::HeadsClient;
use crate::local::proto::inquiry_client::InquiryClient;
use crate::local::proto::lease_client::LeaseClient;
use crate::local::proto::raft_client::RaftClient;
use crate::local::proto::rosters_client::RostersClient;
use crate::local::refusal::PeerRefusal;

pub(crate) mod gate;
pub(crate) mod inquiry;
pub(crate) mod missed_members;
pub(crate) mod processes;
pub(crate) mod roster;
pub(crate) mod route;
pub(crate) mod transport;

/// The maximum size in bytes of a message of the peer protocol.
pub(crate) const MAX_MESSAGE: usize = 4 * 1024 * 1024;
/// The maximum size in bytes of a message about directives.
pub(crate) const MAX_EXCHANGE: usize = 2 * 1024 * 1024;
/// How often an idle connection is checked, and how long the peer may take to answer.
pub(crate) const KEEPALIVE: Duration = Duration::from_secs(3);

pub(crate) struct Peers {
    local: Arc<Local>,
    connections: PeerConnections,
    channels: Mutex<HashMap<NodeId, Channel>>,
    /// The refusals that were logged recently.
    logged: Repeats,
}

impl Peers {
    pub(crate) fn new(local: Arc<Local>, connections: PeerConnections) -> Self {
        Self { local, connections, channels: Mutex::default(), logged: Repeats::default() }
    }

    #[cfg(feature = "tamper")]
    pub(crate) fn local(&self) -> &Arc<Local> {
        &self.local
    }

    fn channel(&self, node: NodeId) -> Channel {
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        let connect = || {
            // The address is not used, because the connector knows the node.
            Endpoint::from_static("http://peer.invalid")
                .http2_keep_alive_interval(KEEPALIVE)
                .keep_alive_timeout(KEEPALIVE)
                .keep_alive_while_idle(true)
                .initial_stream_window_size(1024 * 1024)
                .initial_connection_window_size(4 * 1024 * 1024)
                .connect_with_connector_lazy(self.connections.connector(node))
        };
        channels.entry(node).or_insert_with(connect).clone()
    }

    /// Closes the connections to nodes that are not `known`.
    pub(crate) fn forget(&self, known: impl Fn(NodeId) -> bool) {
        self.channels.lock().unwrap_or_else(PoisonError::into_inner).retain(|node, _| known(*node));
    }

    pub(crate) fn raft(&self, node: NodeId) -> RaftClient<Channel> {
        RaftClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn heads(&self, node: NodeId) -> HeadsClient<Channel> {
        HeadsClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn forward(&self, node: NodeId) -> ForwardClient<Channel> {
        ForwardClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn archive(&self, node: NodeId) -> ArchiveClient<Channel> {
        ArchiveClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn lease(&self, node: NodeId) -> LeaseClient<Channel> {
        LeaseClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn inquiry(&self, node: NodeId) -> InquiryClient<Channel> {
        InquiryClient::new(self.channel(node)).max_decoding_message_size(MAX_MESSAGE)
    }

    pub(crate) fn directives(&self, node: NodeId) -> DirectivesClient<Channel> {
        DirectivesClient::new(self.channel(node)).max_decoding_message_size(MAX_EXCHANGE)
    }

    pub(crate) fn rosters(&self, node: NodeId) -> RostersClient<Channel> {
        RostersClient::new(self.channel(node)).max_decoding_message_size(MAX_EXCHANGE)
    }

    /// Returns a request with the metadata that names its sender and receiver.
    pub(crate) fn request<T>(
        &self,
        node: NodeId,
        message: T,
        timeout: Option<Duration>,
    ) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(timeout) = timeout {
            request.set_timeout(timeout);
        }

        let from = self.speaks_as();
        let local = &self.local;
        let values = [
            (header::FEDERATION, local.federation.to_string()),
            (header::GENERATION, local.generation.to_string()),
            (header::FROM, from.to_string()),
            (header::TO, node.to_string()),
            (header::START, local.start.to_string()),
            (header::VOTES, local.participation.has_heard().to_string()),
        ];
        for (name, value) in values {
            set(request.metadata_mut(), name, &value);
        }
        request
    }

    #[cfg(not(feature = "tamper"))]
    fn speaks_as(&self) -> NodeId {
        self.local.id
    }

    #[cfg(feature = "tamper")]
    fn speaks_as(&self) -> NodeId {
        self.local.tamper.speaks_as().unwrap_or(self.local.id)
    }

    /// Notes that a peer refused a Raft message of this node.
    pub(crate) fn note_refusal(&self, by: NodeId, refusal: &PeerRefusal) {
        let me = self.local.id;
        if let Some(before) = self.logged.due(&format!("{by} {refusal}"), std::time::Instant::now())
        {
            tracing::warn!(peer = %by, %refusal, before,
                "a peer rejected a Raft message of this node; retrying, repeats are logged once a minute");
        }

        match refusal {
            PeerRefusal::ForgedMembership { index, why } => {
                let why = format!("{why} (rejected by node {by})");
                self.local.raise(Alarm::ForgedMembership { leader: me, index: *index, why });
            }
            PeerRefusal::ClockAhead { ahead, .. } => {
                self.local.peer_clocks.note_refusal(by);
                let is_behind = |error: i64| error < -(MAX_AHEAD.cast_signed() / 2);
                if !self.local.clock_error(by).is_some_and(is_behind) {
                    self.local.raise(Alarm::ClockAhead { node: me, ahead: *ahead, seen_by: by });
                }
            }
            _ => {}
        }
    }
}

fn set(metadata: &mut MetadataMap, name: &'static str, value: &str) {
    // All values are ASCII: hexadecimal digits, numbers and node ids.
    if let Ok(value) = MetadataValue::<Ascii>::from_str(value) {
        metadata.insert(name, value);
    }
}
