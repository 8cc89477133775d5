//! Applies one committed log entry.

use verbund_identity::SignatureVerifier;
use verbund_model::Outcome;
use verbund_model::resource::Millis;

use crate::alarm::Alarm;
use crate::authenticate::entry_refusal;
use crate::command_context::CommandContext;
use crate::entry::Entry;
use crate::event::StateEvent;
use crate::format::{FORMAT, REFUSALS_WITHOUT_TEXT};
use crate::limits::MAX_TARGETS;
use crate::log::{LogEntry, LogId, Membership};
use crate::record::{AuditRecord, RecordedEntry};
use crate::state::State;
use crate::tables::{Single, Target};
use crate::voters::voter_plan;

/// The result of applying one entry.
#[derive(Clone, Debug, PartialEq)]
pub struct Applied {
    /// The answer to the author. `None` for entries that no author signed.
    pub outcome: Option<Outcome>,
    /// The log's time after this entry.
    pub time: Millis,
    pub events: Vec<StateEvent>,
    /// The record for the archive. The audit log's hash chain already covers it.
    pub record: AuditRecord,
    pub alarm: Option<Alarm>,
    /// Set if this entry switched on a format that this build does not know. The node must then
    /// halt. It may not apply further entries or keep any part of this one. After an update, it
    /// resumes before this entry.
    pub unknown_format: Option<u32>,
}

impl State {
    /// Applies the entry at `at`. Any bytes get an answer, and it is the same on every replica. The
    /// caller applies each committed entry once and in order.
    pub fn apply(
        &mut self,
        at: LogId,
        entry: LogEntry<'_>,
        verifier: &dyn SignatureVerifier,
    ) -> Applied {
        let next = self.progress.time;
        match entry {
            LogEntry::Blank => self.close(at, next, RecordedEntry::Blank, None, verifier),
            LogEntry::Membership { membership, basis } => {
                self.set_membership(at, membership.clone());
                let entry = RecordedEntry::Membership { membership: membership.clone(), basis };
                self.close(at, next, entry, None, verifier)
            }
            LogEntry::Founding { membership, directive } => {
                self.found(at, membership, directive, verifier)
            }
            LogEntry::Command(bytes) => self.command(at, bytes, verifier),
        }
    }

    pub(crate) fn set_membership(&mut self, at: LogId, membership: Membership) {
        let before = self.single();
        let moved = before.membership.configs != membership.configs;
        let membership_id = if moved { at } else { before.membership_id };
        let after = Single { membership, membership_id, ..before.clone() };
        self.tables.single.put((), after);
        self.remember_plan(at.index);
    }

    fn command(&mut self, at: LogId, bytes: &[u8], verifier: &dyn SignatureVerifier) -> Applied {
        let next = self.progress.time;
        let (stamp, now, author) = match Entry::from_bytes(bytes) {
            Ok(entry) => {
                let now = entry.stamp.max(next);
                (entry.stamp, now, self.authenticate(&entry.envelope, verifier, now))
            }
            Err(error) => (next, next, Err(entry_refusal(error))),
        };
        self.note_gap(now);

        let entry = RecordedEntry::Command(bytes.to_vec());
        match author {
            Ok(author) => {
                let mut act = CommandContext::new(self, verifier, &author, now, at.index);
                let outcome = act.answer();
                let now = act.settle_time(stamp);
                let (moved, false_cause, forked, events) =
                    (act.moved_voters(), act.false_cause, act.forked, act.events);
                let alarm = Alarm::of_author(at, &author.owner, &outcome).filter(|_| false_cause);
                let alarm = alarm.or(forked.map(|number| Alarm::ForkedDirectives { at, number }));
                if moved {
                    self.remember_plan(at.index);
                }
                let unknown_format = Some(self.single().format).filter(|format| *format > FORMAT);
                Applied {
                    events,
                    unknown_format,
                    alarm,
                    ..self.close(at, now, entry, Some(outcome), verifier)
                }
            }
            Err(refusal) => {
                let alarm = Alarm::of(at, &refusal);
                Applied {
                    alarm,
                    ..self.close(at, now, entry, Some(Outcome::Refused(refusal)), verifier)
                }
            }
        }
    }

    pub(crate) fn remember_plan(&mut self, index: u64) {
        let plan = voter_plan(self).voters;
        let last = self.tables.targets.iter().next_back().map(|(_, target)| &target.0);
        if last != Some(&plan) {
            self.tables.targets.put(index, Target(plan));
            while self.tables.targets.len() > MAX_TARGETS {
                let Some(oldest) = self.tables.targets.iter().next().map(|(index, _)| *index)
                else {
                    break;
                };
                self.tables.targets.take(&oldest);
            }
        }
    }

    /// Returns an outcome as the audit log and the state store it.
    pub(crate) fn to_keep(&self, outcome: &Outcome) -> Outcome {
        if self.single().format < REFUSALS_WITHOUT_TEXT {
            outcome.clone()
        } else {
            outcome.without_words()
        }
    }

    pub(crate) fn close(
        &mut self,
        at: LogId,
        time: Millis,
        entry: RecordedEntry,
        outcome: Option<Outcome>,
        verifier: &dyn SignatureVerifier,
    ) -> Applied {
        let record = AuditRecord {
            at,
            time,
            entry,
            outcome: outcome.as_ref().map(|outcome| self.to_keep(outcome)),
        };
        self.progress.chain = record.chain_with(&self.progress.chain, verifier);
        self.progress.applied = at;
        self.progress.time = time;
        self.progress.entries = self.progress.entries.saturating_add(1);
        Applied { outcome, time, events: Vec::new(), record, alarm: None, unknown_format: None }
    }
}
