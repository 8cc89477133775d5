//! Checkpoints: equal heads from a majority of active sites, stored beside the audit archive.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use verbund_identity::SignedHead;
use verbund_model::SiteName;

use super::HeadTracker;
use crate::local::proto;

/// The number of sites from which quiet periods get fewer checkpoints.
const MANY_SITES: u32 = 10;
/// Operators are told that hours without a checkpoint mean a fault.
const MAX_DISTANCE: Duration = Duration::from_secs(60 * 60);

/// Returns the least time between a checkpoint and that of a quiet period. Each has a head of every
/// site and is kept permanently. Without this, checkpoints would outgrow a large federation's log.
fn distance(quiet: Duration, sites: u32) -> Duration {
    if sites < MANY_SITES { Duration::ZERO } else { quiet.saturating_mul(sites).min(MAX_DISTANCE) }
}

impl HeadTracker {
    /// Stores each checkpoint that is due, if a majority of active sites signed the same head.
    /// Blocks on the disk.
    pub(super) fn make_checkpoint(&self) {
        self.note_active_sites();
        for index in self.due() {
            let Some(heads) = self.gather(index) else { continue };
            match self.archive.put_checkpoint(index, &proto::json(&heads)) {
                Ok(()) => {
                    self.local.counters.checkpoints.add(1);
                    let mut known_heads = self.known_heads();
                    known_heads.last_checkpoint =
                        known_heads.last_checkpoint.max(Some((index, Instant::now())));
                }
                Err(error) => {
                    tracing::error!(index, %error, "cannot write a checkpoint of the audit log; retrying")
                }
            }
        }
    }

    /// Returns the indexes that should get a checkpoint: the last multiples, and the last entry
    /// before a quiet period.
    fn due(&self) -> BTreeSet<u64> {
        let state = self.local.published.state();
        let sites = state.sites().filter(|site| site.value.standing.is_member()).count();
        let distance = distance(self.settings.quiet, sites as u32);

        let known_heads = self.known_heads();
        let ((newest, since), (last, written)) =
            (known_heads.newest, known_heads.last_checkpoint.unzip());
        let is_due = since.elapsed() >= self.settings.quiet
            && written.is_none_or(|at| at.elapsed() >= distance);

        self.multiples(newest)
            .chain(is_due.then_some(newest))
            .filter(|index| *index > 0 && Some(*index) > last)
            .collect()
    }

    /// Returns the newest index up to `most` for which a majority of sites signed the same head.
    /// Also returns these heads. An export of the audit log can end there, also between
    /// checkpoints.
    pub(crate) fn vouched(&self, most: u64) -> Option<(u64, Vec<SignedHead>)> {
        self.note_active_sites();
        let indexes: Vec<u64> =
            self.known_heads().own.range(..=most).rev().map(|(index, _)| *index).collect();
        indexes.into_iter().find_map(|index| Some((index, self.gather(index)?)))
    }

    fn note_active_sites(&self) {
        let state = self.local.published.state();
        self.known_heads().active_sites.note(&state);
    }

    /// Returns equal heads for `index` from a majority of the sites that were active there: one
    /// head for each site, this node's own first.
    fn gather(&self, index: u64) -> Option<Vec<SignedHead>> {
        let known_heads = self.known_heads();
        let active = known_heads.active_sites.at(index)?;
        let own = known_heads.own.get(&index)?;
        let others = known_heads.seen.at(index).filter(|head| head.head == own.head);
        let mut sites = BTreeSet::new();
        let mut heads = Vec::new();
        for head in std::iter::once(own).chain(others) {
            let Some(site) = active.get(&head.node) else { continue };
            if sites.insert(site) {
                heads.push(head.clone());
            }
        }
        let all: BTreeSet<&SiteName> = active.values().collect();
        (sites.len() * 2 > all.len()).then_some(heads)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[test]
    fn small_federation_checkpoints_each_quiet_period() {
        assert_eq!(distance(MINUTE, 9), Duration::ZERO);
    }

    #[test]
    fn stored_heads_do_not_grow_with_the_sites() {
        let heads_a_day = |sites| u64::from(sites) * 86_400 / distance(MINUTE, sites).as_secs();
        assert_eq!([10, 20, 60].map(heads_a_day), [1_440; 3]);
    }
}
