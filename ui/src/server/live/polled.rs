//! Answers that cost the federation work for each of its sites. They are requested again only for a
//! page that shows them, and the less often the more sites there are.

use verbund_model::resource::Millis;

/// The shortest pause between two requests.
const SHORTEST_MS: Millis = 10_000;
/// The pause for each site, so that a page causes the same load in a federation of any size.
const PER_SITE_MS: Millis = 3_000;
/// The pause while no page shows the answer.
const LONGEST_MS: Millis = 10 * 60 * 1000;

#[derive(Default)]
pub struct Polled<T> {
    value: T,
    /// When it was last requested.
    pub at: Millis,
    is_shown: bool,
    is_outdated: bool,
}

impl<T> Polled<T> {
    /// Returns the last answer, and notes that a page shows it.
    pub const fn show(&mut self) -> &T {
        self.is_shown = true;
        &self.value
    }

    /// Notes that the answer has probably changed.
    pub const fn outdate(&mut self) {
        self.is_outdated = true;
    }

    pub fn is_due(&self, now: Millis, sites: usize) -> bool {
        let pause = match (self.is_shown, self.is_outdated) {
            (false, _) => LONGEST_MS,
            (true, true) => SHORTEST_MS,
            (true, false) => (PER_SITE_MS * sites as Millis).clamp(SHORTEST_MS, LONGEST_MS),
        };
        now.abs_diff(self.at) >= pause
    }

    /// Notes the result of a request. Without an answer, the previous one stays.
    pub fn set(&mut self, now: Millis, answer: Option<T>) {
        (self.at, self.is_shown, self.is_outdated) = (now, false, answer.is_none());
        if let Some(value) = answer {
            self.value = value;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn requests_in_an_hour(sites: usize, each_second: fn(&mut Polled<()>)) -> usize {
        let (mut polled, mut count) = (Polled::default(), 0);
        for now in (1..=3_600).map(|second| second * 1_000) {
            each_second(&mut polled);
            if polled.is_due(now, sites) {
                polled.set(now, Some(()));
                count += 1;
            }
        }
        count
    }

    #[test]
    fn more_sites_are_asked_less_often() {
        assert_eq!(requests_in_an_hour(3, |polled| *polled.show()), 360);
        assert_eq!(requests_in_an_hour(50, |polled| *polled.show()), 24);
    }

    #[test]
    fn change_shortens_the_pause_only_for_an_open_page() {
        let shown = |polled: &mut Polled<()>| {
            polled.outdate();
            polled.show();
        };
        assert_eq!(requests_in_an_hour(50, shown), 360);
        assert_eq!(requests_in_an_hour(50, Polled::outdate), 6);
    }
}
