//! Derives the state of the standby from samples of the primary (data.md 2).

use verbund_model::resource::{ReplicaState, Replication};

use super::Sample;

/// How long after its last sample the standby may be disconnected, in milliseconds. PostgreSQL ends a silent connection after 5 s.
const ABSENCE: u64 = 2_000;
/// How long a connected standby may flush nothing while commits wait for it, in milliseconds.
const STALL: u64 = 7_000;
/// How long a new configuration may take to reach all processes of PostgreSQL, in milliseconds.
const RELOAD: u64 = 1_000;

/// The observations of one round.
#[derive(Debug, Default)]
pub struct Tracker {
    round: u64,
    previous: Option<Sample>,
    /// The time since which the standby is absent or does not advance.
    silent_since: Option<u64>,
    /// The time since which commits wait.
    waiting_since: Option<u64>,
    /// A position from after that time. Every commit that did not wait is before it.
    mark: Option<u64>,
}

impl Tracker {
    /// Takes a sample, and returns the state to report if the log should change. `now` is in milliseconds. `synchronous` is
    /// true if the workload wants commits to wait.
    ///
    /// A primary that does not answer says nothing about its standby. The standby then stays current.
    pub fn see(
        &mut self,
        log: &Replication,
        synchronous: bool,
        sample: Option<Sample>,
        now: u64,
    ) -> Option<ReplicaState> {
        let sample = sample.filter(|sample| sample.writable && log.serving && log.standby.is_some());
        if sample.is_none() || self.round != log.round {
            *self = Self { round: log.round, ..Self::default() };
        }
        let sample = sample?;
        let previous = self.previous.replace(sample);
        let Some(flushed) = sample.flushed else {
            (self.waiting_since, self.mark) = (None, None);
            let is_gone = self.silent_for(now) >= ABSENCE && log.state != ReplicaState::Detached;
            return is_gone.then_some(ReplicaState::Detached);
        };
        let keeps_up = previous.is_some_and(|previous| flushed >= previous.position);
        if keeps_up || previous.is_none_or(|previous| previous.flushed != sample.flushed) {
            self.silent_since = None;
        }
        let waits = sample.round == Some(log.round);
        match log.state {
            ReplicaState::Detached => Some(ReplicaState::Streaming),
            ReplicaState::Streaming => (synchronous && keeps_up).then_some(ReplicaState::Joining),
            ReplicaState::Joining | ReplicaState::Current if self.silent_for(now) >= STALL => {
                Some(ReplicaState::Streaming)
            }
            ReplicaState::Joining => {
                self.has_everything(waits, sample.position, flushed, now).then_some(ReplicaState::Current)
            }
            // Somebody has changed the configuration.
            ReplicaState::Current => (!waits).then_some(ReplicaState::Joining),
        }
    }

    fn silent_for(&mut self, now: u64) -> u64 {
        now.saturating_sub(*self.silent_since.get_or_insert(now))
    }

    fn has_everything(&mut self, waits: bool, position: u64, flushed: u64, now: u64) -> bool {
        if !waits {
            (self.waiting_since, self.mark) = (None, None);
            return false;
        }
        now.saturating_sub(*self.waiting_since.get_or_insert(now)) >= RELOAD
            && flushed >= *self.mark.get_or_insert(position)
    }
}
