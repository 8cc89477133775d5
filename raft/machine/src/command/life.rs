//! Records that coordinators' keys are in use, and removes keys from the set long after they lapsed
//! ([`crate::coordinators`]).

use std::collections::BTreeSet;
use verbund_model::phrase::{self, Phrase};

use verbund_identity::key_id;
use verbund_model::resource::{CoordinatorSet, KeyOwner};
use verbund_model::{Accepted, KeyId};

use crate::command_context::{CommandContext, Decision, conflict};
use crate::coordinators::Proof;
use crate::limits::PROOF_STEP;

impl CommandContext<'_> {
    /// Renews the author's key. Every accepted command of a coordinator does so. This command is
    /// for coordinators who have nothing else to submit.
    pub(crate) fn prove_coordinator(&mut self) -> Accepted {
        self.state.tables.losses.take(&self.author.key);
        self.state.tables.proofs.put(self.author.key, Proof(self.now));
        Accepted::Proven { until: self.state.life_of(self.author.key).expires }
    }

    /// Records that the author's key was used. A lapsed key is not renewed.
    pub(crate) fn note_life(&mut self) {
        let key = self.author.key;
        if self.author.owner != KeyOwner::Coordinator || !self.state.may_decide(&key, self.now) {
            return;
        }
        // The key is in use, so it is not lost.
        self.state.tables.losses.take(&key);
        if self.now >= self.state.life_of(key).proven.saturating_add(PROOF_STEP) {
            self.state.tables.proofs.put(key, Proof(self.now));
        }
    }

    /// Removes the approvals of coordinators who may no longer decide, so that the stored approvals
    /// are those that count.
    pub(crate) fn keep_living(&self, approvals: &mut BTreeSet<KeyId>) {
        approvals.retain(|key| self.state.may_decide(key, self.now));
    }

    /// Removes a key from the set, so that it no longer counts for exclusions either. Any node may
    /// submit it, because the state shows when it is due.
    pub(crate) fn retire_coordinator(&mut self, key: &KeyId) -> Decision {
        let Some(life) = self.state.coordinators().find(|life| life.key == *key) else {
            return Ok(Accepted::Unchanged { version: self.state.federation().version });
        };
        if self.now < life.leaves {
            let leaves = Phrase::Time(life.leaves);
            return Err(conflict(phrase::key_counts_until(key, leaves)));
        }
        let CoordinatorSet { mut keys, threshold, .. } = self.federation().coordinators.clone();
        keys.retain(|other| key_id(other) != *key);
        // If fewer than m are left, nobody can exclude members until there are new coordinators.
        // After this long, that is better than valid keys with unknown holders.
        self.set_coordinators(keys, threshold);
        Ok(self.changed())
    }
}
