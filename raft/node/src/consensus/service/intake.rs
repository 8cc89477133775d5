//! The checks of a follower before Raft receives an append: the sender, the timestamps, and
//! proposed members.

use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver as _;
use verbund_machine::VetError;
use verbund_model::NodeId;
use verbund_store::DiskWatch;

use crate::consensus::raft::{
    AppendEntries, Body, LogId, Raft, StoredMembership, node_of, to_machine,
};
use crate::local::Local;
use crate::local::alarm::Alarm;
use crate::local::clock::MAX_AHEAD;
use crate::local::refusal::PeerRefusal;
#[cfg(feature = "tamper")]
use crate::local::tamper::Defence;
use crate::local::verifier::Helpers;
use crate::peers::gate::Gate;

/// How long an append with a membership waits until its basis is applied.
const HOLD: Duration = Duration::from_secs(5);

/// Returns the timestamp of a command, or `None` if it is malformed. Malformed commands are refused
/// when they are applied.
fn stamp(command: &[u8]) -> Option<u64> {
    verbund_machine::Entry::from_bytes(command).ok().map(|entry| entry.stamp)
}

fn stopped(error: impl std::fmt::Display) -> PeerRefusal {
    PeerRefusal::NotAllowed(format!("this node has stopped: {error}"))
}

/// This node's log at an index: the entry there, and the members before it.
struct LogPosition {
    known: Option<LogId>,
    members: StoredMembership,
}

/// Returns the members just before `index`. If the effective membership is at or above it, it is
/// about to be overwritten, and the committed one counts.
fn before<'a>(
    index: u64,
    effective: &'a StoredMembership,
    committed: &'a StoredMembership,
) -> &'a StoredMembership {
    let is_before =
        |members: &StoredMembership| members.log_id().as_ref().is_none_or(|id| id.index < index);
    if is_before(effective) { effective } else { committed }
}

/// How much of a valid part is passed to Raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The whole part.
    Append,
    /// The part without its entries. This node's log lacks the previous entry, so a membership in
    /// the part cannot be checked yet. Without the entries, Raft asks the leader to go further
    /// back, and appends nothing even if the missing entries arrive meanwhile.
    Probe,
}

/// Checks the appends of one peer. A membership can only be checked once the entries up to its
/// basis are applied. So an append is split before each membership, and each part is passed to Raft
/// before the next one is checked.
pub(crate) struct Intake {
    pub(crate) local: Arc<Local>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) disk: Arc<DiskWatch>,
    pub(crate) helpers: Arc<Helpers>,
    pub(crate) raft: Raft,
    pub(crate) peer: NodeId,
}

impl Intake {
    /// Splits an append before each membership.
    pub(crate) fn parts(request: AppendEntries) -> Vec<AppendEntries> {
        let AppendEntries { vote, prev_log_id, entries, leader_commit } = request;
        let mut parts =
            vec![AppendEntries { vote, prev_log_id, entries: Vec::new(), leader_commit }];
        for entry in entries {
            let last = parts.len() - 1;
            let begun = !parts[last].entries.is_empty();
            if begun && matches!(entry.payload.body, Body::Membership(_) | Body::Founding { .. }) {
                let prev_log_id = parts[last].entries.last().map(|entry| entry.log_id);
                parts.push(AppendEntries { vote, prev_log_id, entries: Vec::new(), leader_commit });
            }
            if let Some(part) = parts.last_mut() {
                part.entries.push(entry);
            }
        }
        parts
    }

    /// Checks a part. Raises an alarm if the leader is at fault.
    pub(crate) async fn judge(&self, part: &AppendEntries) -> Result<Verdict, PeerRefusal> {
        let leader = NodeId(node_of(&part.vote));
        self.gate.speaks_for(self.peer, leader)?;
        self.gate.runs_once(self.peer)?;
        self.check_stamps(part)?;
        let has_commands =
            part.entries.iter().any(|entry| matches!(entry.payload.body, Body::Command(_)));
        if has_commands && self.local.alarms.writes_stopped() && self.defends_fork() {
            return Err(PeerRefusal::WritesStopped);
        }
        if !part.entries.is_empty() && self.disk.is_full() {
            return Err(PeerRefusal::DiskFull);
        }
        self.check_history(part).await?;
        let verdict = self.vet(part, leader).await?;
        if verdict == Verdict::Append {
            self.prepare(part);
        }
        Ok(verdict)
    }

    #[cfg(not(feature = "tamper"))]
    fn defends_fork(&self) -> bool {
        true
    }

    #[cfg(feature = "tamper")]
    fn defends_fork(&self) -> bool {
        self.local.defends(Defence::Fork)
    }

    fn check_stamps(&self, part: &AppendEntries) -> Result<(), PeerRefusal> {
        #[cfg(feature = "tamper")]
        if !self.local.defends(Defence::Stamp) {
            return Ok(());
        }

        let time = self.local.federation_time();
        for entry in &part.entries {
            let Body::Command(command) = &entry.payload.body else { continue };
            let stamp = stamp(&command.0).unwrap_or(0);
            let ahead = stamp.saturating_sub(time);
            if ahead > MAX_AHEAD && !self.may_be_ahead(entry.log_id.index, stamp) {
                // The timestamp comes from the leader that created the entry, which may not be the
                // one that sends it.
                let node = NodeId(entry.log_id.leader_id.node_id);
                // If this node created the entry itself, its own clock has been set back since
                // then.
                if node != self.local.id {
                    self.local.raise(Alarm::ClockAhead { node, ahead, seen_by: self.local.id });
                }
                return Err(PeerRefusal::ClockAhead { index: entry.log_id.index, ahead });
            }
        }
        Ok(())
    }

    /// Returns true if an entry from the future is accepted: it is applied already, or coordinators
    /// have ordered the way back from its time. A node without a vote accepts any, because it does
    /// not help to commit them, and may not know the voters' clocks yet.
    fn may_be_ahead(&self, index: u64, stamp: u64) -> bool {
        let (state, me) = (self.local.published.state(), self.local.id);
        let members = self.raft.metrics().borrow_watched().membership_config.clone();
        let votes = members.voter_ids().any(|voter| voter == me.0)
            || state.membership().0.voters().contains(&me);

        !votes
            || index <= state.applied().index
            || self.gate.directive_store.sets_time_back(&state, stamp)
    }

    async fn vet(&self, part: &AppendEntries, leader: NodeId) -> Result<Verdict, PeerRefusal> {
        #[cfg(feature = "tamper")]
        if !self.local.defends(Defence::Membership) {
            return Ok(Verdict::Append);
        }

        // Appends are split, so only the first entry can be a membership.
        let Some(entry) = part.entries.first() else { return Ok(Verdict::Append) };
        let proposed = match &entry.payload.body {
            Body::Membership(proposed) | Body::Founding { membership: proposed, .. } => proposed,
            Body::Blank | Body::Command(_) => return Ok(Verdict::Append),
        };
        if self.lacks_previous(part).await? {
            return Ok(Verdict::Probe);
        }

        let (basis, index) = (entry.payload.basis, entry.log_id.index);
        let known = self.at(index).await?.known;
        let state = self.local.published.state();
        // An entry that a snapshot covers is applied, but was never in this log.
        let in_snapshot = known.is_none() && state.entries() > 0 && index <= state.applied().index;
        if known == Some(entry.log_id) || in_snapshot {
            return Ok(Verdict::Append); // It was checked when it arrived first.
        }

        self.commit_basis(part, basis).await?;
        if !self.local.published.wait_for(basis, HOLD).await {
            return Err(PeerRefusal::BasisNotApplied {
                basis,
                applied: self.local.published.index(),
            });
        }

        if let Body::Founding { membership, directive } = &entry.payload.body {
            let state = self.local.published.state();
            return match state.vet_founding(
                &to_machine(membership),
                directive,
                &*self.local.verifier,
            ) {
                Ok(_) => Ok(Verdict::Append),
                Err(error) => {
                    let why = error.to_string();
                    self.local.raise(Alarm::ForgedMembership { leader, index, why: why.clone() });
                    Err(PeerRefusal::ForgedMembership { index, why })
                }
            };
        }

        let current = to_machine(self.at(index).await?.members.membership());
        match self.local.published.state().vet_membership(&current, &to_machine(proposed), basis) {
            Ok(()) => Ok(Verdict::Append),
            Err(VetError::BasisAhead { basis, applied }) => {
                Err(PeerRefusal::BasisNotApplied { basis, applied })
            }
            Err(error) => {
                let why = error.to_string();
                self.local.raise(Alarm::ForgedMembership { leader, index, why: why.clone() });
                Err(PeerRefusal::ForgedMembership { index, why })
            }
        }
    }

    /// Tells Raft that the log is committed up to the basis of the membership that begins this
    /// part. A basis is an index that its leader had applied, and this log matches that leader's.
    ///
    /// The sender may not say so itself: a new leader announces no commit until a majority has its
    /// first entry, which follows the membership. A false basis is the same lie as a false commit,
    /// which followers cannot check either.
    async fn commit_basis(&self, part: &AppendEntries, basis: u64) -> Result<(), PeerRefusal> {
        let is_in_log = part.prev_log_id.is_some_and(|previous| basis <= previous.index);
        if !is_in_log || basis <= self.local.published.index() {
            return Ok(());
        }

        let leader_commit = self.at(basis).await?.known;
        let heartbeat = AppendEntries { entries: Vec::new(), leader_commit, ..*part };
        self.raft.append_entries(heartbeat).await.map(drop).map_err(stopped)
    }

    /// Returns true if this node's log lacks the entry before this part. A leader finds the end of
    /// a follower's log by probing from the middle.
    async fn lacks_previous(&self, part: &AppendEntries) -> Result<bool, PeerRefusal> {
        let Some(previous) = part.prev_log_id else { return Ok(false) };
        let state = self.local.published.state();
        if state.entries() > 0 && previous.index <= state.applied().index {
            return Ok(false); // It is applied, and may be purged.
        }
        Ok(self.at(previous.index).await?.known != Some(previous))
    }

    /// Returns the log's entry at `index`, and the members before it. Raft answers in order, so all
    /// earlier parts are included.
    async fn at(&self, index: u64) -> Result<LogPosition, PeerRefusal> {
        let position = self.raft.with_raft_state(move |raft| {
            let members = &raft.membership_state;
            LogPosition {
                known: raft.log_ids.get(index),
                members: before(index, members.effective(), members.committed()).clone(),
            }
        });
        position.await.map_err(stopped)
    }

    /// Fails if the part would overwrite an applied entry. openraft does not check that.
    async fn check_history(&self, part: &AppendEntries) -> Result<(), PeerRefusal> {
        let applied = self.local.published.state();
        let again = |index: u64| applied.entries() > 0 && index <= applied.applied().index;
        for entry in part.entries.iter().take_while(|entry| again(entry.log_id.index)) {
            let index = entry.log_id.index;
            if self.at(index).await?.known.is_some_and(|known| known != entry.log_id) {
                let why = format!(
                    "entry {} would overwrite a committed entry at index {index}",
                    entry.log_id
                );
                return Err(PeerRefusal::NotAllowed(why));
            }
        }
        Ok(())
    }

    /// Lets the helper threads check signatures while the entries are written and committed.
    fn prepare(&self, part: &AppendEntries) {
        let commands = part.entries.iter().filter_map(|entry| match &entry.payload.body {
            Body::Command(command) => Some(command.0.clone()),
            Body::Blank | Body::Membership(_) | Body::Founding { .. } => None,
        });
        let commands: Vec<_> = commands.collect();
        if !commands.is_empty() {
            self.helpers.ahead(commands);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::raft::codec::log_id;
    use crate::consensus::raft::{Command, Entry, Membership, Payload, Vote};
    use std::collections::BTreeSet;

    fn members(index: u64) -> StoredMembership {
        let voters = vec![BTreeSet::from([index])];
        StoredMembership::new(Some(log_id(1, 1, index)), Membership::new_with_defaults(voters, []))
    }

    #[test]
    fn overwritten_membership_does_not_count() {
        let (effective, committed) = (members(20), members(10));
        assert_eq!(before(21, &effective, &committed), &effective);
        // The entry at 20 is overwritten, or one before it.
        assert_eq!(before(20, &effective, &committed), &committed);
        assert_eq!(before(15, &effective, &committed), &committed);
        let none = StoredMembership::default();
        assert_eq!(before(0, &none, &none), &none);
    }

    #[test]
    fn append_is_split_before_each_membership() {
        let entry = |index, body| Entry {
            log_id: log_id(1, 1, index),
            payload: Payload { body, basis: 0 },
        };
        let command = |index| entry(index, Body::Command(Command(bytes::Bytes::new())));
        let membership = |index| entry(index, Body::Membership(members(1).membership().clone()));
        let leader_id = openraft::impls::leader_id_adv::LeaderId { term: 1, node_id: 1 };
        let request = |entries| AppendEntries {
            vote: Vote { leader_id, committed: true },
            prev_log_id: Some(log_id(1, 1, 4)),
            entries,
            leader_commit: Some(log_id(1, 1, 3)),
        };

        let parts = Intake::parts(request(vec![
            command(5),
            command(6),
            membership(7),
            command(8),
            membership(9),
        ]));

        let lengths: Vec<_> = parts.iter().map(|part| part.entries.len()).collect();
        assert_eq!(lengths, [2, 2, 1]);
        let previous: Vec<_> =
            parts.iter().map(|part| part.prev_log_id.as_ref().unwrap().index).collect();
        assert_eq!(previous, [4, 6, 8]);
        assert!(parts.iter().all(|part| part.leader_commit == Some(log_id(1, 1, 3))));

        // Heartbeats and single memberships are not split.
        assert_eq!(Intake::parts(request(vec![])).len(), 1);
        assert_eq!(Intake::parts(request(vec![membership(5)])).len(), 1);
    }
}
