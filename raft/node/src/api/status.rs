//! The status of a node, for people and for the API.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use verbund_identity::{Head, SpiffeId};
use verbund_machine::VoterWarning;
use verbund_model::resource::Millis;
use verbund_model::{NodeId, SiteName};
use verbund_tls::Direction;

use crate::integrity::LowDisk;
use crate::local::alarm::RaisedAlarm;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Leader,
    /// It votes, and follows a leader.
    Follower,
    /// It runs for election.
    Candidate,
    /// It receives the log without a vote.
    Learner,
    /// It does not take part, because it was stopped or has halted.
    Stopped,
}

/// Another member. Only the leader knows how far its log matches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerStatus {
    pub node: NodeId,
    pub site: SiteName,
    pub votes: bool,
    /// The last index at which its log is known to match. Only known to the leader.
    pub matched: Option<u64>,
    /// The number of entries that it is missing. Only known to the leader.
    pub lag: Option<u64>,
    /// How far this node's clock is ahead of that node's clock, in milliseconds.
    pub clock_ahead: Option<i64>,
    /// When this node noticed that the other one has missed entries or has not heard the leader for
    /// seconds.
    pub lags_since: Option<Millis>,
    /// The time since its last message, or `None` if there was none since this node started.
    pub heard: Option<Duration>,
    /// The round-trip time, or `None` if it has not answered since this node started.
    pub delay: Option<Duration>,
    /// The greatest index for which this node has received one of its signed heads.
    pub signed: Option<u64>,
    /// Set if it reported that its disk is nearly full.
    pub low_disk: Option<LowDisk>,
    /// True if it is running but does not take part in elections yet. Until then it cannot
    /// acknowledge entries.
    pub waits: bool,
}

/// An open connection between nodes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Connection {
    pub peer: SpiffeId,
    /// Which side opened it.
    pub direction: Direction,
    pub remote: SocketAddr,
}

#[derive(Debug, Clone)]
pub struct Status {
    pub node: NodeId,
    /// When it started, by its own clock.
    pub started: Millis,
    pub role: Role,
    pub leader: Option<NodeId>,
    /// The current Raft term.
    pub term: u64,
    /// The index of the last entry in its log.
    pub last: Option<u64>,
    /// The last index that it knows to be committed.
    pub committed: Option<u64>,
    /// The head of its applied state.
    pub head: Head,
    /// The index of its newest snapshot.
    pub snapshot: Option<u64>,
    /// The last index that was purged from its log.
    pub purged: Option<u64>,
    /// The time since it last had contact with its leader. For a leader, the time since a quorum
    /// last answered it.
    pub age: Option<Duration>,
    /// The voters. Two sets while a change is in progress.
    pub voters: Vec<BTreeSet<NodeId>>,
    pub learners: BTreeSet<NodeId>,
    pub warnings: Vec<VoterWarning>,
    pub peers: Vec<PeerStatus>,
    pub alarms: Vec<RaisedAlarm>,
    /// Ended alarms about a second process that ran as the same node. Its data directory may still
    /// exist, with the site's keys.
    pub ended_copies: Vec<RaisedAlarm>,
    /// True if there is a fork. This node then accepts no writes.
    pub writes_stopped: bool,
    pub connections: Vec<Connection>,
    pub free_bytes: u64,
    /// True if there is so little free space that this node refuses writes.
    pub low_disk: bool,
    /// True if there is so little free space that this node does not accept any log entries.
    pub full_disk: bool,
}
