//! openraft's state machine. It applies entries to the replicated state, and passes on outcomes,
//! audit records, events and heads.

use std::io;
use std::sync::Arc;

use futures::{Stream, StreamExt as _};
use openraft::OptionalSend;
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use tokio::sync::Notify;
use verbund_identity::Head;
use verbund_machine::{LogEntry, Object, State, StateEvent};
use verbund_model::{NodeId, Outcome};
use verbund_store::Archive;

use super::image::{Builder, Durable};
use super::purge::Sending;
use super::{
    Body, Entry, LogId, Reply, Snapshot, SnapshotMeta, StoredMembership, Types, log_id_to_machine,
    to_machine,
};
use crate::local::Local;
use crate::local::alarm::Alarm;
use crate::local::events::Feed;
use crate::local::ring::Ring;

/// The maximum number of entries that are applied before the state is published and writers get
/// their outcomes.
const BATCH: usize = 256;

/// The parts of a node that receive the results of applied entries.
pub(crate) struct Outputs {
    pub(crate) archive: Arc<Archive>,
    pub(crate) ring: Arc<Ring>,
    pub(crate) feed: Arc<Feed>,
    /// Notified when sites or nodes changed, or the state jumped to a snapshot.
    pub(crate) members_changed: Arc<Notify>,
}

pub(crate) struct Machine {
    local: Arc<Local>,
    outputs: Outputs,
    state: State,
    applied: Option<LogId>,
    membership: StoredMembership,
    durable: Durable,
    sending: Sending,
}

/// The results of a batch, until it is published.
#[derive(Default)]
struct Batch {
    heads: Vec<Head>,
    events: Vec<StateEvent>,
    answers: Vec<(ApplyResponder<Types>, Reply)>,
    members_changed: bool,
}

impl Machine {
    /// Begins with the genesis state. openraft then restores the image and replays the log.
    pub(crate) fn new(
        local: Arc<Local>,
        outputs: Outputs,
        genesis: State,
        durable: Durable,
        sending: Sending,
    ) -> Self {
        Self {
            local,
            outputs,
            state: genesis,
            applied: None,
            membership: StoredMembership::default(),
            durable,
            sending,
        }
    }

    fn apply_one(&mut self, entry: &Entry, batch: &mut Batch) -> io::Result<Option<Outcome>> {
        let at = log_id_to_machine(&entry.log_id);
        let members;
        let content = match &entry.payload.body {
            Body::Blank => LogEntry::Blank,
            Body::Command(command) => {
                self.local.counters.bytes_applied.add(command.0.len() as u64);
                LogEntry::Command(&command.0)
            }
            Body::Membership(membership) => {
                self.membership = StoredMembership::new(Some(entry.log_id), membership.clone());
                members = to_machine(membership);
                LogEntry::Membership { membership: &members, basis: entry.payload.basis }
            }
            Body::Founding { membership, directive } => {
                self.membership = StoredMembership::new(Some(entry.log_id), membership.clone());
                members = to_machine(membership);
                LogEntry::Founding { membership: &members, directive }
            }
        };

        let applied = self.state.apply(at, content, &*self.local.verifier);
        if let Some(format) =
            applied.unknown_format.filter(|format| *format > self.local.known_format())
        {
            // The entry is not applied, and this error stops Raft. After an update the node
            // continues here.
            let alarm =
                Alarm::UnknownFormat { index: at.index, format, known: self.local.known_format() };
            let error = io::Error::other(alarm.to_string());
            self.local.raise(alarm);
            return Err(error);
        }
        if let (Body::Founding { .. }, Some(Outcome::Refused(refusal))) =
            (&entry.payload.body, &applied.outcome)
        {
            // Raft has already adopted the members of the entry, although no valid directive orders
            // them.
            let error = io::Error::other(format!(
                "invalid founding entry at index {}: {refusal}",
                at.index
            ));
            let (index, leader) = (at.index, NodeId(at.node));
            self.local.raise(Alarm::UnauthorisedEntry { index, leader, what: refusal.to_string() });
            return Err(error);
        }

        self.applied = Some(entry.log_id);
        self.outputs
            .archive
            .append(at.index, &applied.record.to_bytes())
            .map_err(io::Error::other)?;
        if let Some(alarm) = &applied.alarm {
            let (index, leader, what) = (at.index, NodeId(at.node), alarm.to_string());
            self.local.raise(match alarm {
                verbund_machine::Alarm::UnauthorisedEntry { .. } => {
                    Alarm::UnauthorisedEntry { index, leader, what }
                }
                verbund_machine::Alarm::FalseCause { author, .. } => {
                    Alarm::FalseCause { index, leader, author: *author, what }
                }
                verbund_machine::Alarm::ForkedDirectives { number, .. } => {
                    Alarm::ForkedDirectives { index, number: *number, what }
                }
            });
        }

        if matches!(applied.outcome, Some(Outcome::Refused(_))) {
            self.local.counters.refused_by_apply.add(1);
        }
        self.local.counters.entries_applied.add(1);

        let transport = |event: &StateEvent| {
            matches!(
                event.object,
                Object::Site(_)
                    | Object::Node(_)
                    | Object::Federation(_)
                    | Object::CryptoProfile(_)
            )
        };
        batch.members_changed |= applied.events.iter().any(transport);
        batch.events.extend(applied.events);
        batch.heads.push(self.state.head());
        Ok(applied.outcome)
    }

    /// Publishes a batch. Readers see it before its writers get their outcomes.
    fn publish(&mut self, batch: Batch) {
        let index = self.state.applied().index;
        self.outputs.ring.extend(&batch.heads);
        self.local.published.publish(self.state.clone());
        self.outputs.feed.extend(batch.events, index);
        if batch.members_changed {
            self.outputs.members_changed.notify_one();
        }
        for (responder, reply) in batch.answers {
            responder.send(reply);
        }
    }

    /// Replaces the state by one from the image.
    fn adopt(&mut self, state: State, meta: &SnapshotMeta) -> io::Result<()> {
        let index = state.applied().index;
        self.outputs.archive.start_at(index + 1).map_err(io::Error::other)?;
        self.applied = meta.last_log_id;
        self.membership = meta.last_membership.clone();
        self.state = state;
        self.outputs.ring.extend(&[self.state.head()]);
        self.local.published.publish(self.state.clone());
        self.outputs.feed.restart(index);
        self.outputs.members_changed.notify_one();
        Ok(())
    }

    fn builder(&self) -> Builder {
        let meta =
            SnapshotMeta { last_log_id: self.applied, last_membership: self.membership.clone() };
        let snapshot = Snapshot { meta, snapshot: Arc::new(self.state.clone()) };
        Builder { snapshot, durable: self.durable.clone(), counters: self.local.counters.clone() }
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotData = Arc<State>;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + OptionalSend,
    {
        let mut batches = entries.ready_chunks(BATCH);
        while let Some(entries) = batches.next().await {
            let entries = entries.into_iter().collect::<io::Result<Vec<_>>>()?;
            let mut batch = Batch::default();
            for (entry, responder) in entries {
                let outcome = self.apply_one(&entry, &mut batch)?;
                batch.answers.extend(responder.map(|responder| (responder, Reply { outcome })));
            }
            self.publish(batch);
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        self.builder()
    }

    /// The state is already in the image.
    async fn install_snapshot(&mut self, meta: &SnapshotMeta, state: Arc<State>) -> io::Result<()> {
        self.adopt(Arc::unwrap_or_clone(state), meta)
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.sending.broken_off().or_else(|| self.durable.get()))
    }
}
