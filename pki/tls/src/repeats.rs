//! Limits log lines for events that repeat, such as an excluded peer that connects several times a
//! second.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Interval in which repetitions of an event are only counted.
const INTERVAL: Duration = Duration::from_secs(60);
/// Maximum number of different events to remember. Peers can cause arbitrary ones.
const MAX_EVENTS: usize = 256;

/// Recently logged events, and how often they occurred since.
#[derive(Debug, Default)]
pub struct Repeats(Mutex<BTreeMap<String, LoggedEvent>>);

#[derive(Debug)]
struct LoggedEvent {
    at: Instant,
    since: u64,
}

impl Repeats {
    /// Returns `None` if the event was already logged within the last minute. Otherwise the caller
    /// must log it. The result is then the number of occurrences that were not logged since the
    /// last time.
    #[must_use]
    pub fn due(&self, what: &str, now: Instant) -> Option<u64> {
        let what = without_counts(what);
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(logged) = all.get_mut(&what) {
            if now.duration_since(logged.at) < INTERVAL {
                logged.since += 1;
                return None;
            }
            let unlogged = logged.since;
            *logged = LoggedEvent { at: now, since: 0 };
            return Some(unlogged);
        }

        if all.len() >= MAX_EVENTS {
            all.retain(|_, logged| now.duration_since(logged.at) < INTERVAL);
        }
        // If it is still full, a peer causes more and more different events. Do not log them. The
        // counters include them.
        if all.len() >= MAX_EVENTS {
            return None;
        }

        all.insert(what, LoggedEvent { at: now, since: 0 });
        Some(0)
    }
}

/// Removes times and plain numbers, which differ for each occurrence of the same event. Keeps names
/// and node ids.
fn without_counts(text: &str) -> String {
    let numeric = |word: &str| word.chars().all(|c| c.is_ascii_digit() || "-:.TZ".contains(c));
    let counts = |word: &&str| {
        !word.is_empty() && numeric(word) && (word.contains(':') || !word.contains('.'))
    };
    text.split([' ', ',', ';']).filter(|word| !counts(word)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_event_is_logged_once_a_minute() {
        let (repeats, start) = (Repeats::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        assert_eq!(repeats.due("a", at(0)), Some(0));
        assert_eq!(repeats.due("b", at(1)), Some(0), "another event must be logged immediately");
        assert_eq!(repeats.due("a", at(1)), None);
        assert_eq!(repeats.due("a", at(59)), None);
        assert_eq!(repeats.due("a", at(60)), Some(2));
        assert_eq!(repeats.due("a", at(61)), None);
    }

    #[test]
    fn events_that_differ_only_in_time_are_equal() {
        let (repeats, start) = (Repeats::default(), Instant::now());
        assert_eq!(
            repeats.due("0.2 expired on 2026-12-21, and it is 2026-12-22T15:05:04.1Z here", start),
            Some(0)
        );
        assert_eq!(
            repeats.due("0.2 expired on 2026-12-21, and it is 2026-12-22T15:05:05.2Z here", start),
            None
        );
        assert_eq!(
            repeats.due("0.3 expired on 2026-12-21, and it is 2026-12-22T15:05:05.2Z here", start),
            Some(0)
        );
    }

    #[test]
    fn number_of_remembered_events_is_limited() {
        let (repeats, start) = (Repeats::default(), Instant::now());
        let logged =
            (0..10_000).filter(|n| repeats.due(&format!("peer-{n}"), start).is_some()).count();
        assert_eq!(logged, MAX_EVENTS);
        assert_eq!(
            repeats.due("later", start + INTERVAL),
            Some(0),
            "new events must be logged after the interval"
        );
    }
}
