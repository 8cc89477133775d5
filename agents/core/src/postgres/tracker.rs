//! Derives the state of the standby from samples of the primary (data.md 2).

use verbund_model::resource::{ReplicaState, Replication};

use super::Sample;

/// How long after its last sample the standby may be disconnected, in milliseconds. PostgreSQL ends
/// a silent connection after 5 s.
const ABSENCE: u64 = 2_000;
/// How long a connected standby may flush nothing while commits wait for it, in milliseconds.
const STALL: u64 = 7_000;
/// How long a new configuration may take to reach the processes of PostgreSQL that are ready for
/// it, in milliseconds.
const RELOAD: u64 = 1_000;

/// The observations of one round.
#[derive(Debug, Default)]
pub struct Tracker {
    round: u64,
    previous: Option<Sample>,
    /// The time since which the standby is absent or does not advance.
    silent_since: Option<u64>,
    /// The greatest position that the standby has had on disk.
    flushed: u64,
    proof: Proof,
}

/// The steps of the proof that the standby has every row.
#[derive(Clone, Copy, Debug, Default)]
enum Proof {
    #[default]
    None,
    /// The configuration of this round has been in force since this time.
    Configured(u64),
    /// The checkpointer has read it, so commits wait.
    Waiting,
    /// Every commit that did not wait is before this position.
    Marked(u64),
}

impl Tracker {
    /// Takes a sample, and returns the state to report if the log should change. `now` is in
    /// milliseconds. `synchronous` is true if the workload wants commits to wait.
    ///
    /// A primary that does not answer says nothing about its standby. The standby then stays
    /// current.
    pub fn see(
        &mut self,
        log: &Replication,
        synchronous: bool,
        sample: Option<Sample>,
        now: u64,
    ) -> Option<ReplicaState> {
        let sample =
            sample.filter(|sample| sample.writable && log.serving && log.standby.is_some());
        if sample.is_none() || self.round != log.round {
            *self = Self { round: log.round, ..Self::default() };
        }
        let sample = sample?;
        let previous = self.previous.replace(sample);
        let Some(flushed) = sample.flushed else {
            self.proof = Proof::None;
            let is_gone = self.silent_for(now) >= ABSENCE && log.state != ReplicaState::Detached;
            return is_gone.then_some(ReplicaState::Detached);
        };
        let keeps_up = previous.is_some_and(|previous| flushed >= previous.position);
        if keeps_up || previous.is_none_or(|previous| previous.flushed != sample.flushed) {
            self.silent_since = None;
        }

        let waits = sample.round == Some(log.round);
        let went_back = flushed < self.flushed;
        self.flushed = self.flushed.max(flushed);
        match log.state {
            ReplicaState::Detached => Some(ReplicaState::Streaming),
            ReplicaState::Streaming => (synchronous && keeps_up).then_some(ReplicaState::Joining),
            ReplicaState::Joining | ReplicaState::Current if self.silent_for(now) >= STALL => {
                Some(ReplicaState::Streaming)
            }
            ReplicaState::Joining => {
                self.proof = if waits { self.proof.next(sample, now) } else { Proof::None };
                matches!(self.proof, Proof::Marked(mark) if flushed >= mark && !went_back)
                    .then_some(ReplicaState::Current)
            }
            // Somebody has changed the configuration, or another instance has taken over at the
            // standby's site.
            ReplicaState::Current => (!waits || went_back).then_some(ReplicaState::Joining),
        }
    }

    fn silent_for(&mut self, now: u64) -> u64 {
        now.saturating_sub(*self.silent_since.get_or_insert(now))
    }
}

impl Proof {
    fn next(self, sample: Sample, now: u64) -> Self {
        match self {
            Self::None => Self::Configured(now),
            Self::Configured(since) if sample.reloads && now.saturating_sub(since) >= RELOAD => {
                Self::Waiting
            }
            // This needs a later sample, because the query may read the position before it looks at
            // the checkpointer.
            Self::Waiting => Self::Marked(sample.position),
            Self::Configured(_) | Self::Marked(_) => self,
        }
    }
}
