//! Decides when workloads are checked again although nothing is known to have changed. The rate of
//! these checks is limited, so the load on the API server does not grow with the number of copies.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;
use verbund_model::WorkloadName;

use crate::config::AgentConfig;

/// How urgent the next check of a workload is. The most urgent comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Pace {
    /// The copy may still run without the right to do so. Its checks have no limit (I5).
    Fencing,
    /// The agent has more to do.
    Working,
    /// The copy is not ready, or its data follows it.
    Waiting,
    /// The check only looks for drift.
    Settled,
}

pub(crate) struct Schedule {
    /// In the order of [`Pace`].
    queues: [Queue; 4],
    places: BTreeMap<WorkloadName, (Pace, Instant)>,
}

struct Queue {
    /// The least time between two checks of one workload.
    delay: Duration,
    /// The least time between any two checks.
    gap: Duration,
    free: Instant,
    waiting: BTreeSet<(Instant, WorkloadName)>,
}

impl Queue {
    fn due(&self) -> Option<Instant> {
        self.waiting.first().map(|(due, _)| self.free.max(*due))
    }
}

impl Schedule {
    pub(crate) fn new(&AgentConfig { again, resync, .. }: &AgentConfig) -> Self {
        let queue = |(delay, gap)| Queue {
            delay,
            gap: Duration::from_millis(gap),
            free: Instant::now(),
            waiting: BTreeSet::new(),
        };
        let queues = [(again, 0), (again, 10), (resync, 50), (resync, 500)].map(queue);
        Self { queues, places: BTreeMap::new() }
    }

    pub(crate) fn insert(&mut self, name: WorkloadName, pace: Pace) {
        self.remove(&name);

        let queue = &mut self.queues[pace as usize];
        let due = Instant::now() + queue.delay;
        queue.waiting.insert((due, name.clone()));
        self.places.insert(name, (pace, due));
    }

    pub(crate) fn remove(&mut self, name: &WorkloadName) {
        if let Some((name, (pace, due))) = self.places.remove_entry(name) {
            self.queues[pace as usize].waiting.remove(&(due, name));
        }
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &WorkloadName> {
        self.places.keys()
    }

    pub(crate) fn next_due(&self) -> Option<Instant> {
        self.queues.iter().filter_map(Queue::due).min()
    }

    /// Removes and returns the workloads whose turn it is.
    pub(crate) fn take_due(&mut self) -> Vec<WorkloadName> {
        let (mut names, now) = (Vec::new(), Instant::now());
        for queue in &mut self.queues {
            while queue.due().is_some_and(|due| due <= now)
                && let Some((_, name)) = queue.waiting.pop_first()
            {
                queue.free = now + queue.gap;
                self.places.remove(&name);
                names.push(name);
            }
        }
        names
    }
}
