//! Declares coordinators' keys lost ([`crate::coordinators`]), so that a federation with fewer than
//! m coordinators is not stuck for a year.
//!
//! ```text
//! a remaining coordinator or two thirds of sites declare it  ─▶  thirty days  ─▶  the keys have lapsed: the sites appoint others
//!                                                                     │
//!                                         one of them signs anything: that key is not lost
//! ```
//!
//! **Nobody gains power.** m stays the same, so the remaining coordinators cannot decide alone, as
//! before. The command is refused while m others are left: they can replace a missing colleague
//! themselves, and nobody is put under pressure. The only effect is that the sites may appoint
//! coordinators, with seven more days of notice.

use std::collections::BTreeSet;
use verbund_model::phrase::{self, Phrase};

use verbund_identity::key_id;
use verbund_model::{Accepted, KeyId, Refusal, SiteName};

use crate::command_context::{CommandContext, Decision, conflict, invalid};
use crate::limits::LOSS_NOTICE;

impl CommandContext<'_> {
    pub(crate) fn declare_lost(
        &mut self,
        keys: &BTreeSet<KeyId>,
        site: Option<&SiteName>,
    ) -> Decision {
        self.check_lost_keys(keys)?;

        let mut changes = Vec::new();
        for key in keys {
            let found = self.state.tables.losses.get(key);
            let mut loss = found.cloned().unwrap_or_default();
            match site {
                Some(site) => loss.sites.insert(site.clone()),
                None => loss.coordinators.insert(self.author.key),
            };
            if !loss.coordinators.is_empty() || self.is_wanted_by_sites(&loss.sites) {
                loss.lapses.get_or_insert(self.now.saturating_add(LOSS_NOTICE));
            }
            if found != Some(&loss) {
                changes.push((*key, loss));
            }
        }

        if changes.is_empty() {
            return Ok(Accepted::Unchanged { version: self.state.federation().version });
        }

        for (key, loss) in changes {
            self.state.tables.losses.put(key, loss);
        }
        Ok(self.changed())
    }

    /// Fails unless these are valid keys of other coordinators, without whom fewer than m are left.
    fn check_lost_keys(&self, keys: &BTreeSet<KeyId>) -> Result<(), Refusal> {
        let wrong = |reason: Phrase| Err(invalid("keys", reason));
        if keys.is_empty() {
            return wrong(phrase::no_key_named());
        }
        if keys.contains(&self.author.key) {
            return wrong(phrase::own_key_is_there());
        }

        let coordinators = &self.federation().coordinators;
        let living: BTreeSet<KeyId> = coordinators
            .keys
            .iter()
            .map(key_id)
            .filter(|key| self.state.may_decide(key, self.now))
            .collect();
        if let Some(other) = keys.difference(&living).next() {
            return wrong(phrase::key_of_nobody(other));
        }

        let lapses = |key: &KeyId| {
            self.state.tables.losses.get(key).is_some_and(|loss| loss.lapses.is_some())
        };
        let left = living.iter().filter(|key| !keys.contains(key) && !lapses(key)).count();
        if left >= coordinators.threshold as usize {
            let need = coordinators.threshold;
            return Err(conflict(phrase::others_are_enough(left, need)));
        }
        Ok(())
    }

    /// Returns true if two thirds of the active sites are named, as many as an appointment needs.
    fn is_wanted_by_sites(&self, sites: &BTreeSet<SiteName>) -> bool {
        let all: BTreeSet<&SiteName> =
            self.state.active_nodes().map(|(_, site)| &site.value.name).collect();
        let have = all.iter().filter(|site| sites.contains(**site)).count();
        have >= (2 * all.len()).div_ceil(3)
    }
}
