//! Periods of writing, and a pure function that finds overlaps between them.

use std::time::Duration;

/// The writing of one container, from its first write until its connection ended. Times count from
/// the start of the sink.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Writing {
    pub workload: String,
    /// Epoch of the copy.
    pub epoch: u64,
    /// Cluster of the copy.
    pub cluster: String,
    pub pod: String,
    /// Time of the first write.
    pub first: Duration,
    /// Time of the last write.
    pub last: Duration,
    /// End of the connection, and so of the process. `None` if it still writes.
    pub ended: Option<Duration>,
    /// Number of writes.
    pub writes: u64,
    /// Pauses longer than [`PAUSE`]: time of the last write before the pause, and duration.
    pub pauses: Vec<(Duration, Duration)>,
}

/// Minimum length of a pause. Samples write four times a second, so a longer gap means a missed
/// write.
pub const PAUSE: Duration = Duration::from_millis(300);

impl Writing {
    /// Returns the time until which it may have had an effect. That is the end of its connection,
    /// or `now` if the connection is open.
    #[must_use]
    pub fn until(&self, now: Duration) -> Duration {
        self.ended.unwrap_or(now).max(self.last)
    }

    /// Returns its longest pause that began after `since` and has ended, or `None` if it did not
    /// miss a write.
    #[must_use]
    pub fn longest_pause(&self, since: Duration) -> Option<Duration> {
        self.pauses.iter().filter(|(from, _)| *from >= since).map(|(_, length)| *length).max()
    }

    /// Returns cluster and epoch of its copy.
    #[must_use]
    pub fn copy(&self) -> (&str, u64) {
        (&self.cluster, self.epoch)
    }
}

/// Two copies of a workload that wrote at the same time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overlap {
    /// The writing that started first.
    pub old: Writing,
    pub new: Writing,
    pub length: Duration,
}

/// Returns all pairs of writings of the same workload by different copies (cluster and epoch) that
/// overlap in time.
#[must_use]
pub fn overlaps(writings: &[Writing], now: Duration) -> Vec<Overlap> {
    let mut sorted: Vec<&Writing> = writings.iter().collect();
    sorted.sort_by_key(|writing| writing.first);
    let mut found = Vec::new();
    for (number, old) in sorted.iter().enumerate() {
        for new in &sorted[number + 1..] {
            if new.workload != old.workload || new.copy() == old.copy() {
                continue;
            }
            let until = old.until(now).min(new.until(now));
            if until > new.first {
                found.push(Overlap {
                    old: (*old).clone(),
                    new: (*new).clone(),
                    length: until - new.first,
                });
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn writing(cluster: &str, epoch: u64, first: u64, last: u64, ended: Option<u64>) -> Writing {
        Writing {
            workload: "register".to_owned(),
            epoch,
            cluster: cluster.to_owned(),
            pod: format!("{cluster}-{epoch}"),
            first: Duration::from_millis(first),
            last: Duration::from_millis(last),
            ended: ended.map(Duration::from_millis),
            writes: 1,
            pauses: Vec::new(),
        }
    }

    const NOW: Duration = Duration::from_millis(10_000);

    #[test]
    fn consecutive_periods_do_not_overlap() {
        let writings = [writing("a", 1, 0, 900, Some(1000)), writing("b", 2, 1000, 5000, None)];
        assert!(overlaps(&writings, NOW).is_empty());
    }

    #[test]
    fn silent_running_process_still_overlaps() {
        let writings = [writing("b", 2, 950, 5000, None), writing("a", 1, 0, 900, Some(1000))];
        let found = overlaps(&writings, NOW);
        assert_eq!(found.len(), 1);
        assert_eq!(
            (found[0].old.cluster.as_str(), found[0].length),
            ("a", Duration::from_millis(50))
        );
    }

    #[test]
    fn unfinished_period_overlaps_until_now() {
        let found = overlaps(
            &[writing("a", 1, 0, 900, None), writing("b", 2, 4000, 4500, Some(6000))],
            NOW,
        );
        assert_eq!(found[0].length, Duration::from_millis(2000));
    }

    #[test]
    fn new_epoch_at_the_same_cluster_is_another_copy() {
        assert_eq!(
            overlaps(&[writing("a", 1, 0, 900, None), writing("a", 2, 500, 900, None)], NOW).len(),
            1
        );
    }

    #[test]
    fn pods_of_one_copy_do_not_overlap() {
        let other = Writing { workload: "other".to_owned(), ..writing("b", 2, 0, 900, None) };
        let same = [writing("a", 1, 0, 900, None), writing("a", 1, 100, 900, None), other];
        assert!(overlaps(&same, NOW).is_empty());
    }
}
