//! The checker: compares the rows that the client got acknowledged with the rows in a database.

use std::collections::BTreeSet;
use std::time::Duration;

/// A row for which the application reported a successful commit. Times count from the start of the
/// client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acknowledged {
    pub number: u64,
    /// The member whose site answered.
    pub member: usize,
    /// True if the client found that site by the workload's name, as a user does.
    pub by_name: bool,
    pub sent: Duration,
    pub answered: Duration,
}

/// The numbers of the rows in a database.
pub(super) type Stored = BTreeSet<u64>;

/// Returns the acknowledged rows that `stored` lacks.
pub(super) fn missing(rows: &[Acknowledged], stored: &Stored) -> Vec<Acknowledged> {
    rows.iter().filter(|row| !stored.contains(&row.number)).copied().collect()
}

/// Returns the rows that `member` acknowledged although they were sent after `since`.
pub(super) fn accepted_after(
    rows: &[Acknowledged],
    member: usize,
    since: Duration,
) -> Vec<Acknowledged> {
    rows.iter().filter(|row| row.member == member && row.sent > since).copied().collect()
}

/// Returns how often, after `since`, a site acknowledged a row that was sent after another site had
/// acknowledged one.
pub(super) fn site_changes(rows: &[Acknowledged], since: Duration) -> u64 {
    let mut rows = rows.iter().filter(|row| row.sent > since);
    let Some(mut first) = rows.next() else { return 0 };

    let mut changes = 0;
    for row in rows {
        if row.member != first.member && row.sent > first.answered {
            (first, changes) = (row, changes + 1);
        }
    }
    changes
}

/// Returns a user's longest time without an answer between `from` and `until`. A gap that began
/// before `from` counts in full.
pub(crate) fn longest_gap(rows: &[Acknowledged], from: Duration, until: Duration) -> Duration {
    let answers = || rows.iter().filter(|row| row.by_name).map(|row| row.answered);
    let before = answers().filter(|answered| *answered <= from).max().unwrap_or(from);
    let mut times: Vec<_> =
        answers().filter(|answered| *answered > from && *answered < until).collect();
    times.extend([before, until]);
    times.sort();
    times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn row(number: u64, member: usize, sent: u64, answered: u64) -> Acknowledged {
        let (sent, answered) = (Duration::from_secs(sent), Duration::from_secs(answered));
        Acknowledged { number, member, by_name: true, sent, answered }
    }

    const ROWS: [Acknowledged; 4] =
        [row(1, 0, 0, 1), row(2, 0, 2, 3), row(4, 1, 10, 10), row(3, 0, 4, 11)];

    #[test]
    fn only_acknowledged_rows_can_be_missing() {
        assert_eq!(missing(&ROWS, &BTreeSet::from([1, 2, 4, 5])), [ROWS[3]]);
    }

    #[test]
    fn row_sent_before_the_loss_may_be_acknowledged_later() {
        assert_eq!(accepted_after(&ROWS, 0, Duration::from_secs(2)), [ROWS[3]]);
    }

    #[test]
    fn only_rows_sent_after_a_change_of_site_change_it_back() {
        assert_eq!(site_changes(&ROWS, Duration::ZERO), 1);
        assert_eq!(site_changes(&[&ROWS[..], &[row(5, 0, 11, 12)]].concat(), Duration::ZERO), 2);
    }

    #[test]
    fn gap_begins_at_the_last_answer() {
        assert_eq!(
            longest_gap(&ROWS, Duration::from_secs(5), Duration::from_secs(12)),
            Duration::from_secs(7)
        );
    }

    #[test]
    fn gap_lasts_until_the_name_leads_to_the_site() {
        let rows = [ROWS[1], Acknowledged { by_name: false, ..row(5, 1, 6, 6) }, ROWS[2]];
        assert_eq!(
            longest_gap(&rows, Duration::from_secs(5), Duration::from_secs(12)),
            Duration::from_secs(7)
        );
    }

    #[test]
    fn gap_without_an_end_counts() {
        assert_eq!(
            longest_gap(&ROWS, Duration::from_secs(10), Duration::from_secs(31)),
            Duration::from_secs(20)
        );
    }
}
