//! Decides when to try which delivery. It has no clock of its own.

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::Millis;

const MINUTE: Millis = 60_000;
const HOUR: Millis = 60 * MINUTE;
const DAY: Millis = 24 * HOUR;
/// The pauses after each failure, as Standard Webhooks recommends. The last one repeats.
const PAUSES: [Millis; 9] =
    [5_000, 5 * MINUTE, 30 * MINUTE, 2 * HOUR, 5 * HOUR, 10 * HOUR, 14 * HOUR, 20 * HOUR, DAY];

/// Returns true if a delivery has failed after all pauses.
pub const fn is_exhausted(failures: usize) -> bool {
    failures >= PAUSES.len()
}

struct Waiting {
    due: Millis,
    failures: usize,
    /// Whether the receiver was away at the last attempt, rather than refusing this one event.
    was_away: bool,
}

/// Each subject has its own pauses, so an event that the receiver refuses does not hold back the
/// others.
pub struct Schedule<S> {
    waiting: BTreeMap<S, Waiting>,
    order: BTreeSet<(Millis, S)>,
    /// The receiver has asked for a pause until this time.
    paused: Millis,
    is_away: bool,
}

impl<S> Default for Schedule<S> {
    fn default() -> Self {
        Self { waiting: BTreeMap::new(), order: BTreeSet::new(), paused: 0, is_away: false }
    }
}

impl<S: Ord + Clone> Schedule<S> {
    /// A new state is tried at once.
    pub fn add(&mut self, subject: S, now: Millis) {
        let (due, failures) =
            self.waiting.get(&subject).map_or((now, 0), |old| (old.due.min(now), old.failures));
        self.put(subject, Waiting { due, failures, was_away: false });
    }

    fn put(&mut self, subject: S, waiting: Waiting) {
        let due = waiting.due;
        if let Some(old) = self.waiting.insert(subject.clone(), waiting) {
            self.order.remove(&(old.due, subject.clone()));
        }
        self.order.insert((due, subject));
    }

    /// Removes the next subject that is due, with its number of failures. Otherwise returns how
    /// long to wait at most.
    pub fn take(&mut self, now: Millis) -> Result<(S, usize), Millis> {
        let due = self.order.first().map_or(Millis::MAX, |(due, _)| self.paused.max(*due));
        // The clock may jump, so the caller looks again each minute.
        let (_, subject) = (due <= now)
            .then(|| self.order.pop_first())
            .flatten()
            .ok_or(due.saturating_sub(now).min(MINUTE))?;
        let failures = self.waiting.remove(&subject).map_or(0, |waiting| waiting.failures);
        Ok((subject, failures))
    }

    /// Plans the next attempt, and returns its time. `pause` is what the receiver has asked for.
    pub fn failed(
        &mut self,
        subject: S,
        failures: usize,
        now: Millis,
        was_away: bool,
        pause: Millis,
    ) -> Millis {
        let usual = PAUSES[failures.min(PAUSES.len() - 1)];
        // Varied by a tenth, so that attempts do not all come at once.
        let later = now + rand::random_range(usual - usual / 10..=usual + usual / 10);
        // The subject may have changed again during the attempt.
        let due = self.waiting.get(&subject).map_or(later, |newer| newer.due);
        (self.paused, self.is_away) = (now + pause.min(DAY), self.is_away || was_away);
        self.put(subject, Waiting { due, failures: failures + 1, was_away });
        due.max(self.paused)
    }

    /// A receiver that is back gets everything that it has missed at once.
    pub fn succeeded(&mut self, now: Millis) {
        if std::mem::take(&mut self.is_away) {
            let missed: Vec<S> = self
                .waiting
                .iter()
                .filter(|(_, one)| one.was_away)
                .map(|(subject, _)| subject.clone())
                .collect();
            missed.into_iter().for_each(|subject| self.add(subject, now));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a schedule second by second. Returns each attempt with its time and whether it
    /// succeeded.
    fn attempts(
        changes: &[(Millis, char)],
        until: Millis,
        answer: impl Fn(Millis, char) -> Result<(), (bool, Millis)>,
    ) -> Vec<(Millis, char, bool)> {
        let (mut schedule, mut all) = (Schedule::default(), Vec::new());
        for now in (0..until).step_by(1_000) {
            changes
                .iter()
                .filter(|(at, _)| *at == now)
                .for_each(|(_, subject)| schedule.add(*subject, now));
            while let Ok((subject, failures)) = schedule.take(now) {
                all.push((now, subject, answer(now, subject).is_ok()));
                match answer(now, subject) {
                    Ok(()) => schedule.succeeded(now),
                    Err((is_away, pause)) => {
                        assert!(schedule.failed(subject, failures, now, is_away, pause) > now)
                    }
                }
            }
        }
        all
    }

    fn delivered(attempts: &[(Millis, char, bool)]) -> Vec<(Millis, char)> {
        attempts
            .iter()
            .filter(|(.., succeeded)| *succeeded)
            .map(|(at, subject, _)| (*at, *subject))
            .collect()
    }

    fn away_for_an_hour(now: Millis, _: char) -> Result<(), (bool, Millis)> {
        if now < HOUR { Err((true, 0)) } else { Ok(()) }
    }

    #[test]
    fn receiver_that_was_away_for_an_hour_gets_each_subject_once() {
        let all = attempts(&[(0, 'a'), (MINUTE, 'b'), (20 * MINUTE, 'a')], DAY, away_for_an_hour);
        let mut subjects: Vec<char> =
            delivered(&all).into_iter().map(|(_, subject)| subject).collect();
        subjects.sort_unstable();
        assert_eq!(subjects, ['a', 'b']);
        assert!(all.len() <= 11 && all.iter().all(|(at, ..)| *at < 3 * HOUR), "{all:?}");
    }

    #[test]
    fn first_success_brings_the_missed_events_forward() {
        let all = attempts(&[(0, 'a'), (HOUR, 'b')], 4 * HOUR, away_for_an_hour);
        assert_eq!(delivered(&all), [(HOUR, 'b'), (HOUR, 'a')]);
    }

    #[test]
    fn refused_event_does_not_hold_back_others_and_is_tried_daily() {
        let all = attempts(&[(0, 'a'), (MINUTE, 'b')], 8 * DAY, |_, subject| {
            if subject == 'a' { Err((false, 0)) } else { Ok(()) }
        });
        assert_eq!(delivered(&all), [(MINUTE, 'b')]);
        let gap = all[all.len() - 1].0 - all[all.len() - 2].0;
        assert!(gap.abs_diff(DAY) <= DAY / 10 + 1_000 && is_exhausted(all.len() - 2), "{all:?}");
    }

    #[test]
    fn retry_after_pauses_all_subjects() {
        let all = attempts(&[(0, 'a'), (0, 'b')], HOUR, |now, _| {
            if now == 0 { Err((false, 10 * MINUTE)) } else { Ok(()) }
        });
        assert_eq!(all, [(0, 'a', false), (10 * MINUTE, 'b', true), (10 * MINUTE, 'a', true)]);
    }
}
