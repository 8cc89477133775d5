//! Compares the clocks of sites with that of this machine.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use verbund_api::Status;
use verbund_model::SiteName;
use verbund_model::resource::Millis;

use crate::{Client, now};

/// A site names itself in its status, so the number of names needs a limit.
const MAX_SITES: usize = 1024;

/// The difference of each site's clock, according to its last status.
#[derive(Default)]
pub struct Clocks(Mutex<BTreeMap<SiteName, Millis>>);

impl Clocks {
    /// Notes a status that has just arrived, and was requested at `asked`.
    pub fn note(&self, status: &Status, asked: Millis) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= MAX_SITES {
            all.clear();
        }
        all.insert(status.site.clone(), difference(asked, status.now, now()));
    }
}

/// Returns the least difference that explains a site's time. The site has read its clock at some
/// moment between the request and the answer.
fn difference(asked: Millis, theirs: Millis, answered: Millis) -> Millis {
    asked.saturating_sub(theirs).max(theirs.saturating_sub(answered))
}

impl Client {
    /// Returns by how much a site's clock differs at least, according to its last status.
    #[must_use]
    pub fn clock_difference(&self, site: &SiteName) -> Option<Millis> {
        self.clocks.0.lock().unwrap_or_else(PoisonError::into_inner).get(site).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_answer_is_not_a_difference() {
        for theirs in [100_000, 120_000, 142_000] {
            assert_eq!(difference(100_000, theirs, 142_000), 0);
        }
    }

    #[test]
    fn wrong_clock_shows_in_both_directions() {
        assert_eq!(difference(100_000, 60_000, 101_000), 40_000);
        assert_eq!(difference(100_000, 141_000, 101_000), 40_000);
    }
}
