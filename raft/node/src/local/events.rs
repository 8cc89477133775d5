//! The event feed for watches. Readers get recent changes in order, without gaps or repeats, and
//! can resume (I3).

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::watch;
use verbund_machine::StateEvent;

/// The maximum number of changes that are kept for readers that resume, and their approximate
/// maximum size in bytes. Old versions of resources stay in memory with them. The changes of the
/// newest entry are always kept.
const KEPT: usize = 16 * 1024;
const KEPT_BYTES: usize = 32 * 1024 * 1024;

/// A watch cannot resume, because changes after its position are gone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "changes after index {after} are no longer available, only those after index {oldest}; list the resources again \
     and watch from there"
)]
pub struct Gone {
    /// The position of the watch.
    pub after: u64,
    /// The earliest position from which a watch can resume.
    pub oldest: u64,
}

#[derive(Debug)]
struct Ring {
    /// `events` contains every change with an index above `after` and up to `applied`.
    after: u64,
    applied: u64,
    events: VecDeque<Arc<StateEvent>>,
    bytes: usize,
}

/// Estimates the memory of an event: the stored length of its resource, and a fixed overhead.
fn weight(event: &StateEvent) -> usize {
    event.object.stored_size() + 1024
}

#[derive(Debug)]
pub(crate) struct Feed {
    ring: Mutex<Ring>,
    moved: watch::Sender<u64>,
}

impl Feed {
    pub(crate) fn new(applied: u64) -> Self {
        let ring = Ring { after: applied, applied, events: VecDeque::new(), bytes: 0 };
        Self { ring: Mutex::new(ring), moved: watch::Sender::new(applied) }
    }

    /// Adds the changes of a batch that was applied up to `applied`.
    pub(crate) fn extend(&self, events: Vec<StateEvent>, applied: u64) {
        let mut ring = self.ring.lock().unwrap_or_else(PoisonError::into_inner);
        ring.bytes += events.iter().map(weight).sum::<usize>();
        ring.events.extend(events.into_iter().map(Arc::new));
        ring.applied = applied;
        let newest = ring.events.back().map_or(0, |event| event.index);
        while ring.events.len() > KEPT || ring.bytes > KEPT_BYTES {
            // Remove whole entries only, and never the newest. Otherwise no reader could keep up.
            let oldest = ring.events.front().map(|event| event.index);
            let Some(index) = oldest.filter(|index| *index < newest) else { break };
            while let Some(event) = ring.events.pop_front_if(|event| event.index == index) {
                ring.bytes = ring.bytes.saturating_sub(weight(&event));
            }
            ring.after = index;
        }
        drop(ring);
        self.moved.send_replace(applied);
    }

    /// Starts over after the state jumped to a snapshot. The changes in between are unknown.
    pub(crate) fn restart(&self, applied: u64) {
        let mut ring = self.ring.lock().unwrap_or_else(PoisonError::into_inner);
        *ring = Ring { after: applied, applied, events: VecDeque::new(), bytes: 0 };
        drop(ring);
        self.moved.send_replace(applied);
    }

    /// Returns about `limit` changes after `after`, in whole entries, and the index up to which
    /// they are complete.
    fn read(&self, after: u64, limit: usize) -> Result<(Vec<Arc<StateEvent>>, u64), Gone> {
        let ring = self.ring.lock().unwrap_or_else(PoisonError::into_inner);
        if after < ring.after {
            return Err(Gone { after, oldest: ring.after });
        }
        let start = ring.events.partition_point(|event| event.index <= after);
        let mut found: Vec<Arc<StateEvent>> = Vec::new();
        for event in ring.events.iter().skip(start) {
            if found.len() >= limit && found.last().is_some_and(|last| last.index != event.index) {
                let upto = found.last().map_or(after, |last| last.index);
                return Ok((found, upto));
            }
            found.push(event.clone());
        }
        Ok((found, ring.applied.max(after)))
    }
}

/// A reader of the feed.
#[derive(Debug)]
pub struct Watch {
    feed: Arc<Feed>,
    moved: watch::Receiver<u64>,
    after: u64,
}

impl Watch {
    pub(crate) fn new(feed: Arc<Feed>, after: u64) -> Result<Self, Gone> {
        let moved = feed.moved.subscribe();
        feed.read(after, 0)?;
        Ok(Self { feed, moved, after })
    }

    /// Returns the index up to which this watch has reported all changes.
    #[must_use]
    pub fn position(&self) -> u64 {
        self.after
    }

    /// Waits for the next changes, and returns them in order and in whole entries. Returns `None`
    /// once the node has stopped. Fails with [`Gone`] if the reader was too slow, or the state
    /// jumped to a snapshot.
    pub async fn next(&mut self) -> Option<Result<Vec<Arc<StateEvent>>, Gone>> {
        loop {
            self.moved.borrow_and_update();
            match self.feed.read(self.after, 512) {
                Err(gone) => return Some(Err(gone)),
                Ok((events, upto)) => {
                    self.after = upto;
                    if !events.is_empty() {
                        return Some(Ok(events));
                    }
                }
            }
            self.moved.changed().await.ok()?;
        }
    }
}

#[cfg(test)]
mod tests {
    use verbund_machine::Object;
    use verbund_model::resource::{Versioned, Workload};
    use verbund_model::view::Change;

    use super::*;

    #[test]
    fn feed_limits_the_bytes_that_it_keeps() {
        let manifest =
            serde_json::json!({ "kind": "ConfigMap", "data": { "text": "x".repeat(200_000) } });
        let requirements = serde_json::json!({
            "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
            "amounts": {},
        });
        let workload = serde_json::json!({
            "name": "akte", "organisation": "stadt", "customer": null, "deleting": false,
            "spec": {
                "requirements": requirements, "mode": { "parallel": { "copies": 1 } }, "stopBudget": 1000,
                "failover": "manual", "manifests": [manifest],
            },
        });
        let workload: Workload = serde_json::from_value(workload).unwrap();

        let feed = Feed::new(0);
        for index in 1..=600 {
            let held =
                Versioned { version: index, created: 0, changed: 0, value: workload.clone() };
            let object = Object::Workload(Arc::new(held));
            feed.extend(
                vec![StateEvent { index, part: 0, change: Change::Updated, object }],
                index,
            );
        }

        let (kept, _) = feed.read(600 - 100, usize::MAX).unwrap();
        assert_eq!(kept.len(), 100, "the newest events must be kept");
        let ring = feed.ring.lock().unwrap();
        assert!(
            ring.events.len() * 200_000 <= KEPT_BYTES,
            "{} versions of 200 KB are kept",
            ring.events.len()
        );
    }
}
