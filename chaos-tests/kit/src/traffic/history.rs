//! The writes of a load and their outcomes, and checks that do not need access to the federation.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use verbund_model::Hash;

/// Outcome of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    Applied {
        /// The new resource version.
        version: u64,
        /// Time of the answer.
        at: Instant,
    },
    /// Refused, which must not happen to the writes of a load.
    Refused { why: String },
    /// There never was an answer.
    Unknown {
        /// The last error.
        why: String,
    },
}

#[derive(Clone, Debug)]
pub struct Write {
    /// Name of the catalogue entry.
    pub name: String,
    /// Its number among its writer's writes.
    pub number: u64,
    /// SHA-256 of the payload, which identifies it in the audit records.
    pub payload: Hash,
    /// Time of the first attempt.
    pub sent: Instant,
    pub fate: Fate,
    /// Number of attempts.
    pub tries: u32,
    /// True if its outcome was unknown at some time, so it was sent again although it may have been
    /// applied.
    pub was_unknown: bool,
}

/// All writes of a load.
#[derive(Clone, Debug)]
pub struct History {
    /// All writes, in the order of their outcomes.
    pub writes: Vec<Write>,
    /// Start of the load.
    pub since: Instant,
    /// Time at which the load was stopped.
    pub until: Instant,
}

impl History {
    /// Fails if any write was refused or has no outcome.
    pub fn expect_all_applied(&self) -> Result<()> {
        for write in &self.writes {
            ensure!(
                matches!(write.fate, Fate::Applied { .. }),
                "{} number {}: {:?}",
                write.name,
                write.number,
                write.fate
            );
        }
        Ok(())
    }

    /// Returns acknowledged writes per second, gaps included.
    #[must_use]
    pub fn rate(&self) -> f64 {
        let within = self.acknowledgements().filter(|at| *at <= self.until).count();
        within as f64 / (self.until - self.since).as_secs_f64()
    }

    /// Returns the longest time without an acknowledgement, and when it began, counted from the
    /// start.
    #[must_use]
    pub fn longest_gap(&self) -> (Duration, Duration) {
        let mut times: Vec<Instant> = self.acknowledgements().chain([self.since]).collect();
        // A gap without a later acknowledgement lasts until the end.
        times.push(times.iter().copied().max().unwrap_or(self.until).max(self.until));
        times.sort_unstable();
        let gaps = times.windows(2).map(|pair| (pair[1] - pair[0], pair[0] - self.since));
        gaps.max().unwrap_or_default()
    }

    /// Returns the number of writes whose outcome was unknown at some time.
    #[must_use]
    pub fn once_unknown(&self) -> usize {
        self.writes.iter().filter(|write| write.was_unknown).count()
    }

    /// Returns the highest acknowledged resource version.
    #[must_use]
    pub fn last_version(&self) -> u64 {
        self.applied().map(|(_, version)| version).max().unwrap_or(0)
    }

    /// Returns all acknowledged writes with their versions.
    pub fn applied(&self) -> impl Iterator<Item = (&Write, u64)> {
        self.writes.iter().filter_map(|write| match write.fate {
            Fate::Applied { version, .. } => Some((write, version)),
            _ => None,
        })
    }

    /// Returns the final content of each catalogue entry: number and version of the newest
    /// acknowledged write.
    #[must_use]
    pub fn newest(&self) -> BTreeMap<&str, (u64, u64)> {
        let mut newest = BTreeMap::new();
        for (write, version) in self.applied() {
            let entry = newest.entry(write.name.as_str()).or_insert((write.number, version));
            if version > entry.1 {
                *entry = (write.number, version);
            }
        }
        newest
    }

    fn acknowledgements(&self) -> impl Iterator<Item = Instant> {
        self.writes.iter().filter_map(|write| match write.fate {
            Fate::Applied { at, .. } => Some(at),
            _ => None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(writes: &[(&str, u64, u64, u64)]) -> History {
        let since = Instant::now();
        let write = |(name, number, version, ms): &(&str, u64, u64, u64)| Write {
            name: (*name).to_owned(),
            number: *number,
            payload: Hash::default(),
            sent: since,
            fate: Fate::Applied { version: *version, at: since + Duration::from_millis(*ms) },
            tries: 1,
            was_unknown: false,
        };
        History {
            writes: writes.iter().map(write).collect(),
            since,
            until: since + Duration::from_secs(1),
        }
    }

    #[test]
    fn longest_gap_includes_start_and_end() {
        let gap = |writes: &[_]| history(writes).longest_gap();
        let ms = Duration::from_millis;
        assert_eq!(gap(&[]), (ms(1000), ms(0)));
        assert_eq!(gap(&[("a", 0, 1, 400), ("a", 1, 2, 500)]), (ms(500), ms(500)));
        assert_eq!(gap(&[("a", 0, 1, 700), ("a", 1, 2, 800)]), (ms(700), ms(0)));
        assert_eq!(gap(&[("a", 0, 1, 100), ("a", 1, 2, 1700)]), (ms(1600), ms(100)));
    }

    #[test]
    fn late_answers_do_not_raise_the_rate() {
        let history = history(&[("a", 1, 9, 10), ("a", 0, 5, 20), ("b", 0, 7, 2000)]);
        assert_eq!(history.newest(), [("a", (1, 9)), ("b", (0, 7))].into());
        assert_eq!(history.rate(), 2.0);
        assert_eq!(history.last_version(), 9);
        history.expect_all_applied().unwrap();
    }

    #[test]
    fn write_without_outcome_is_an_error() {
        let mut history = history(&[("a", 1, 9, 10)]);
        history.writes[0].fate = Fate::Unknown { why: "no answer".to_owned() };
        assert!(history.expect_all_applied().unwrap_err().to_string().contains("no answer"));
    }
}
