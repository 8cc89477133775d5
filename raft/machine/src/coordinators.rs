//! How long coordinators' keys count.
//!
//! A key counts for a year after the last accepted entry that its owner signed. Then it has
//! **lapsed** permanently, because nobody can tell a coordinator who was away from somebody who
//! found the key. The time of each entry decides, so every replica gets the same result: a lapsed
//! key decides nothing from the first late enough entry on.
//!
//! **Exclusions and recoveries work without the log**, where the nodes share no clock. If a clock
//! decided whether a signature counts, two honest daemons could judge the same directive
//! differently, and a directive in force could become invalid when it is read again. So only the
//! set of coordinators counts there, which has a version. A lapsed key stays in that set for
//! [`COORDINATOR_GRACE`], so that an unnoticed lapse does not prevent an exclusion. Then the log
//! removes it (`RetireCoordinator`), the set gets its next version, and a key stolen long ago
//! counts nowhere. While the log stands still, no key is removed: the coordinators that it knew
//! last can recover it.
//!
//! **A key can be declared lost**, because a year is long if too few coordinators are left to
//! decide. It lapses after [`LOSS_NOTICE`] unless it is used before. This gives nobody any power: m
//! stays the same, and two thirds of the sites choose the next coordinators.
//!
//! A signature on a directive does not renew a key, because nobody knows when it was made.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_identity::key_id;
use verbund_model::resource::{CoordinatorLife, KeyOwner, Millis};
use verbund_model::{KeyId, SiteName};

use crate::limits::{COORDINATOR_GRACE, COORDINATOR_LIFE};
use crate::state::State;
use crate::table::Row;

/// When a coordinator's key was last used. A key that was not used since its registration has no
/// row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Proof(pub(crate) Millis);

impl Row for Proof {
    const TAG: u8 = 50;
    type Key = KeyId;
}

/// The declarations that a coordinator's key is lost. A key that was used since has no row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Loss {
    pub(crate) coordinators: BTreeSet<KeyId>,
    pub(crate) sites: BTreeSet<SiteName>,
    /// When the key lapses. `None` while too few have declared it lost.
    pub(crate) lapses: Option<Millis>,
}

impl Row for Loss {
    const TAG: u8 = 54;
    type Key = KeyId;
}

/// A coordinator's key that was declared lost but has not lapsed yet, with the coordinators and
/// sites that declared it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeclaredLost {
    pub key: KeyId,
    pub coordinators: BTreeSet<KeyId>,
    pub sites: BTreeSet<SiteName>,
    /// When the key lapses. `None` while too few sites have declared it lost.
    pub lapses: Option<Millis>,
}

impl State {
    /// Returns the coordinators' keys that were declared lost and have not lapsed at `now`.
    pub fn declared_lost(&self, now: Millis) -> impl Iterator<Item = DeclaredLost> + '_ {
        let waiting =
            self.tables.losses.iter().filter(move |(key, _)| self.life_of(**key).lives(now));
        waiting.map(|(key, Loss { coordinators, sites, lapses })| DeclaredLost {
            key: *key,
            coordinators: coordinators.clone(),
            sites: sites.clone(),
            lapses: *lapses,
        })
    }

    /// Returns the coordinators' keys in the order of their set, each with its expiry if it is not
    /// used again.
    pub fn coordinators(&self) -> impl Iterator<Item = CoordinatorLife> + '_ {
        self.federation().value.coordinators.keys.iter().map(|key| self.life_of(key_id(key)))
    }

    /// Returns how many coordinators may decide at `now`.
    #[must_use]
    pub fn living_coordinators(&self, now: Millis) -> usize {
        self.coordinators().filter(|life| life.lives(now)).count()
    }

    pub(crate) fn life_of(&self, key: KeyId) -> CoordinatorLife {
        let registered = self.key(&key).map_or(0, |key| key.created);
        let proven = self.tables.proofs.get(&key).map_or(registered, |proof| proof.0);
        let declared = self.tables.losses.get(&key).and_then(|loss| loss.lapses);
        let expires = proven.saturating_add(COORDINATOR_LIFE).min(declared.unwrap_or(Millis::MAX));
        CoordinatorLife { key, proven, expires, leaves: expires.saturating_add(COORDINATOR_GRACE) }
    }

    /// Returns true if the key belongs to a coordinator who may decide at `now`.
    pub(crate) fn may_decide(&self, key: &KeyId, now: Millis) -> bool {
        let registered = self
            .key(key)
            .is_some_and(|key| key.value.owner == KeyOwner::Coordinator && !key.value.revoked);
        registered && self.life_of(*key).lives(now)
    }
}
