//! The readers of peer messages, for the fuzz targets in `chaos-tests/fuzz`.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::io;

use bytes::Bytes;
use openraft::raft::{AppendError, TransferLeaderRequest, VoteRequest, VoteResponse};
use prost::Message;
use tonic::{Code, Status};
use verbund_machine::State;
use verbund_model::resource::{Der, SignedDirective};
use verbund_model::{Accepted, NodeId, Outcome, Refusal};

use crate::consensus::raft::{
    AppendEntries, Body, Command, Entry, Membership, Payload, SnapshotMeta, Vote, codec, stream,
    wire,
};
use crate::consensus::submit::{SubmitError, Submitted, read_result, write_result};
use crate::local::proto;
use crate::local::refusal::PeerRefusal;
use crate::peers::missed_members::{MissedMembers, members_since};
use crate::peers::processes::Twice;
use crate::peers::roster::{ProvenRoster, Roster, SignedRoster};

/// A kind of peer message.
pub struct PeerMessage {
    pub samples: Vec<Vec<u8>>,
    /// Reads a message as a node does, and writes it again. Returns `None` if a node rejects it.
    pub rewrite: fn(&[u8]) -> Option<Vec<u8>>,
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Option<M> {
    M::decode(bytes).ok()
}

fn kind<M: Message>(
    samples: impl IntoIterator<Item = M>,
    rewrite: fn(&[u8]) -> Option<Vec<u8>>,
) -> PeerMessage {
    PeerMessage {
        samples: samples.into_iter().map(|sample| sample.encode_to_vec()).collect(),
        rewrite,
    }
}

/// Returns the messages of the Raft protocol.
#[must_use]
pub fn raft_messages() -> Vec<PeerMessage> {
    let (vote, last) = (Vote::new_committed(3, 1), codec::log_id(3, 1, 7));
    let replies = [
        Ok(Some(last)),
        Err(AppendError::Conflict { log_id: last, hint: None }),
        Err(AppendError::HigherVote(vote)),
    ];

    vec![
        kind([wire::vote_request(&VoteRequest::new(vote, Some(last)))], |bytes| {
            Some(
                wire::vote_request(&wire::read_vote_request(&decode(bytes)?).ok()?).encode_to_vec(),
            )
        }),
        kind([wire::vote_reply(&VoteResponse::new(vote, Some(last), true))], |bytes| {
            Some(wire::vote_reply(&wire::read_vote_reply(&decode(bytes)?).ok()?).encode_to_vec())
        }),
        kind([7, u64::MAX - 4].map(|previous| wire::append(&append(vote, previous))), |bytes| {
            let read = wire::read_append(&decode(bytes)?).ok()?;
            let ids = read.prev_log_id.iter().chain(read.entries.iter().map(|entry| &entry.log_id));
            assert!(
                ids.is_sorted_by(|a, b| a.index.checked_add(1) == Some(b.index)),
                "entries are not consecutive"
            );
            Some(wire::append(&read).encode_to_vec())
        }),
        kind(replies.iter().map(wire::append_reply), |bytes| {
            Some(
                wire::append_reply(&wire::read_append_reply(&decode(bytes)?).ok()?).encode_to_vec(),
            )
        }),
        kind([wire::transfer(&TransferLeaderRequest::new(vote, 2, Some(last)))], |bytes| {
            Some(wire::transfer(&wire::read_transfer(&decode(bytes)?).ok()?).encode_to_vec())
        }),
    ]
}

/// Returns an append with one entry of each kind.
fn append(vote: Vote, previous: u64) -> AppendEntries {
    let membership =
        Membership::new_with_defaults(vec![BTreeSet::from([1, 2]), BTreeSet::from([2, 3])], [4]);
    let directive = SignedDirective { payload: Der(b"{}".to_vec()), signatures: Vec::new() };
    let bodies = [
        Body::Blank,
        Body::Command(Command(Bytes::from_static(b"command"))),
        Body::Membership(membership.clone()),
        Body::Founding { membership, directive },
    ];

    let id = |offset: u64| codec::log_id(3, 1, previous + offset);
    let entry = |(offset, body)| Entry { log_id: id(offset), payload: Payload { body, basis: 5 } };
    let entries = (1..).zip(bodies).map(entry).collect();
    AppendEntries { vote, prev_log_id: Some(id(0)), entries, leader_commit: Some(id(0)) }
}

/// Returns the other messages that have a reader of our own.
#[must_use]
pub fn other_messages() -> Vec<PeerMessage> {
    let outcomes = [
        Outcome::Accepted(Accepted::Changed { version: 7 }),
        Outcome::Refused(Refusal::NoSession { session: 1 }),
    ];
    let results = outcomes
        .map(|outcome| Ok(Submitted { outcome, index: 7 }))
        .into_iter()
        .chain([Err(SubmitError::NoLeader)]);
    let process = |address: &str| Some(proto::Process { start: 1, address: address.to_owned() });
    let refusal = PeerRefusal::ForgedMembership { index: 7, why: "not planned".to_owned() };

    vec![
        kind(results.map(write_result), |bytes| {
            Some(write_result(read_result(decode(bytes)?)).encode_to_vec())
        }),
        kind(
            [proto::RunsTwice { first: process("192.0.2.1"), second: process("2001:db8::1") }],
            |bytes| {
                Some(
                    proto::RunsTwice::from(Twice::read(NodeId(1), &decode(bytes)?)?)
                        .encode_to_vec(),
                )
            },
        ),
        PeerMessage {
            samples: vec![refusal.status().details().to_vec()],
            rewrite: |bytes| {
                let status = Status::with_details(Code::Unknown, "", Bytes::copy_from_slice(bytes));
                Some(PeerRefusal::of(&status)?.status().details().to_vec())
            },
        },
    ]
}

/// Returns the report of all members that a node sends to one that has missed them.
#[must_use]
pub fn write_members(state: &State) -> Vec<u8> {
    proto::json(&members_since(state, 0)).to_vec()
}

/// Returns true if a node with this state accepts a report of members.
#[must_use]
pub fn accepts_members(state: &State, report: &[u8]) -> bool {
    MissedMembers::read(u64::MAX, report, state).is_some()
}

/// Returns the roster of a state, without signatures.
#[must_use]
pub fn write_roster(state: &State) -> Vec<u8> {
    SignedRoster::unsigned(&Roster::of(state)).roster.into_bytes()
}

/// Returns true if a roster can be read. Panics if a node uses it without signatures.
#[must_use]
pub fn reads_roster(state: &State, roster: &[u8]) -> bool {
    let roster = String::from_utf8_lossy(roster).into_owned();
    let unsigned = SignedRoster { roster, signatures: [].into() };

    let known = ProvenRoster::of(state);
    for (_, site) in known.roster.nodes().take(1) {
        assert!(
            known.follow(&unsigned, site, |_, _| false, &verbund_identity::PureVerifier).is_none()
        );
    }
    unsigned.read().is_some()
}

/// Returns the snapshot that a leader sends.
#[must_use]
pub fn write_snapshot(state: &State) -> Vec<u8> {
    let (at, mut all) = (state.applied(), Vec::new());
    let meta = SnapshotMeta {
        last_log_id: Some(codec::log_id(at.term, at.node, at.index)),
        ..SnapshotMeta::default()
    };
    let Ok(()) = stream::write(state, &meta, |piece| {
        all.extend(piece);
        Ok::<(), Infallible>(())
    });
    all
}

/// Reads a snapshot that arrives in pieces at a node with this state.
pub fn read_snapshot<'a>(
    state: &State,
    mut pieces: impl Iterator<Item = &'a [u8]>,
) -> io::Result<State> {
    let mut incoming = stream::Incoming::new();
    pieces.try_for_each(|piece| incoming.push(piece))?;
    incoming.finish(&state.federation().value.id).map(|(_, state)| state)
}
