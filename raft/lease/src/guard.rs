//! The guard is process 1 of a container. It never starts its program without a lease, and ends it
//! before the lease ends.

use std::collections::BTreeMap;

use verbund_model::WorkloadName;

use crate::Tick;
use crate::number::{Epoch, Nonce};
use crate::renewal::{Grant, Question};

/// The maximum number of questions that wait for an answer.
const QUESTIONS: usize = 64;

/// The advice for a guard's next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Advice {
    /// The program has not started. Ask the agent, and wait.
    Wait,
    /// The program may run or start. Ask for advice again at `until`.
    Run {
        /// The deadline minus the stop budget.
        until: Tick,
    },
    /// End the program if it runs. Kill what is left of it at the deadline, and exit. This advice
    /// is final.
    End {
        /// When the lease ends, or 0 if there was no lease.
        deadline: Tick,
    },
}

/// Why a grant was rejected.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum GuardError {
    #[error("the grant is for another guard, workload or epoch")]
    Foreign,
    #[error("the grant answers a question that is not open")]
    NotAsked,
    #[error("the guard has ended its program already")]
    Ended,
}

/// A guard. Each start of a container creates a new one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Guard {
    workload: WorkloadName,
    epoch: Epoch,
    id: u64,
    stop_budget: u64,
    count: Nonce,
    asked: BTreeMap<Nonce, Tick>,
    deadline: Tick,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Waiting,
    Running,
    Ended,
}

impl Guard {
    /// Creates a guard for a container of this workload and epoch. `id` must be random.
    /// `stop_budget` is the time that it takes to end the program, in milliseconds. It includes
    /// killing the program and scheduling delays.
    #[must_use]
    pub const fn new(workload: WorkloadName, epoch: Epoch, id: u64, stop_budget: u64) -> Self {
        Self {
            workload,
            epoch,
            id,
            stop_budget,
            count: Nonce(0),
            asked: BTreeMap::new(),
            deadline: 0,
            phase: Phase::Waiting,
        }
    }

    /// Returns a question, which must be sent **now**, because its grant counts from this call
    /// (rule 1).
    pub fn ask(&mut self, now: Tick) -> Question {
        while self.asked.len() >= QUESTIONS {
            self.asked.pop_first();
        }
        self.count.0 += 1;
        self.asked.insert(self.count, now);
        Question {
            workload: self.workload.clone(),
            epoch: self.epoch,
            guard: self.id,
            nonce: self.count,
        }
    }

    /// Accepts a grant and returns the new deadline, which never moves back. Fails if the grant is
    /// for another guard or not for an open question, or if the program has already ended. Then
    /// nothing changes.
    pub fn granted(&mut self, grant: &Grant) -> Result<Tick, GuardError> {
        let Question { workload, epoch, guard, nonce } = &grant.question;
        if *workload != self.workload || *epoch != self.epoch || *guard != self.id {
            return Err(GuardError::Foreign);
        }
        if self.phase == Phase::Ended {
            return Err(GuardError::Ended);
        }
        let asked = self.asked.remove(nonce).ok_or(GuardError::NotAsked)?;
        self.asked.retain(|other, _| other > nonce);
        self.deadline = self.deadline.max(asked.saturating_add(grant.remaining));
        Ok(self.deadline)
    }

    /// Handles the agent's denial. This epoch is not active here, so the program must end now and
    /// not only when the lease ends.
    pub const fn denied(&mut self) {
        self.phase = Phase::Ended;
    }

    /// Returns the next step. Call this before the program is started, and again at the tick that
    /// it returns. The program counts as running from the first [`Advice::Run`].
    pub fn advice(&mut self, now: Tick) -> Advice {
        let until = self.deadline.saturating_sub(self.stop_budget);
        match self.phase {
            Phase::Ended => {}
            Phase::Waiting if now >= until => return Advice::Wait,
            Phase::Running if now >= until => self.phase = Phase::Ended,
            Phase::Waiting | Phase::Running => {
                self.phase = Phase::Running;
                return Advice::Run { until };
            }
        }
        Advice::End { deadline: self.deadline }
    }

    /// Returns when the granted lease ends, or 0 if none was granted.
    #[must_use]
    pub const fn deadline(&self) -> Tick {
        self.deadline
    }
}

#[cfg(test)]
mod tests;
