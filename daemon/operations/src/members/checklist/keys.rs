//! The keys of an organisation that may be in other hands after the exclusion of its site.
//!
//! The state does not show where a key file was. `found` and `join` create the administrator's on
//! the site's machine, and its Plattformbetreiber work there.

use verbund_model::resource::{KeyOwner, RoleBinding, UserRole};
use verbund_model::{KeyId, OrgName, UserId};

use super::facts::Resources;
use super::{Excluded, What};

pub(super) struct Keys<'a> {
    organisation: &'a OrgName,
    all: &'a Resources,
    excluded: &'a Excluded,
    /// Without those that were revoked before the exclusion.
    keys: Vec<Key<'a>>,
}

struct Key<'a> {
    id: KeyId,
    user: &'a UserId,
    /// Whether it was registered before the exclusion.
    is_old: bool,
    is_valid: bool,
    /// Log index of its revocation, or of its registration if it is valid.
    index: u64,
}

impl<'a> Keys<'a> {
    pub(super) fn of(
        organisation: &'a OrgName,
        all: &'a Resources,
        excluded: &'a Excluded,
    ) -> Self {
        let keys = all.keys.iter().filter_map(|(registered, index, key)| {
            let KeyOwner::User { organisation: of, user } = &key.owner else { return None };
            let (index, is_valid) = (*index, !key.revoked);
            let is_old = if is_valid { index < excluded.index } else { *registered <= excluded.at };

            (of == organisation && (is_valid || index > excluded.index)).then_some(Key {
                id: key.id,
                user,
                is_old,
                is_valid,
                index,
            })
        });
        Self { organisation, all, excluded, keys: keys.collect() }
    }

    /// Returns the items of the valid keys that may have been on the site's machine.
    pub(super) fn old(&self) -> impl Iterator<Item = What> {
        let holds =
            |key: &Key<'_>| self.all.order_keys.iter().any(|one| one.holders.contains_key(&key.id));
        let old = self.keys.iter().filter(|key| key.is_valid && self.was_at_site(key));

        old.map(move |key| {
            let is_administrator = self.has_role(key.user, UserRole::Administrator);
            // Revoking the last holder of the order key would make the orders unreadable.
            let takes_over = |new: &&Key<'_>| !is_administrator || !holds(key) || holds(new);
            let successor = self.successor(key.user).filter(takes_over).map(|new| new.id);

            What::Key { user: key.user.clone(), key: key.id, is_administrator, successor }
        })
    }

    /// Returns the items of the keys that a thief may have added.
    pub(super) fn later(&self) -> impl Iterator<Item = What> {
        let later = self.added().filter(|key| self.successor(key.user).is_none());
        later.map(|key| What::LaterKey { user: key.user.clone(), key: key.id })
    }

    /// Returns the valid keys that were registered after the exclusion, while an old key of an
    /// administrator was still valid.
    fn added(&self) -> impl Iterator<Item = &Key<'a>> {
        let may_add =
            |key: &&Key<'_>| key.is_old && self.has_role(key.user, UserRole::Administrator);
        let end = |key: &Key<'_>| if key.is_valid { u64::MAX } else { key.index };
        let until = self.keys.iter().filter(may_add).map(end).max().unwrap_or(0);

        self.keys.iter().filter(move |key| key.is_valid && !key.is_old && key.index < until)
    }

    /// Returns the newer key of a user who had to replace one. With several, nobody but the user
    /// knows which is hers.
    fn successor(&self, user: &UserId) -> Option<&Key<'a>> {
        let own = || self.keys.iter().filter(|key| key.user == user);
        let is_ambiguous = self.added().filter(|key| key.user == user).count() > 1;

        let newer = own().find(|key| key.is_valid && !key.is_old);
        newer.filter(|_| own().any(|key| self.was_at_site(key)) && !is_ambiguous)
    }

    fn was_at_site(&self, key: &Key<'_>) -> bool {
        let roles = [UserRole::Administrator, UserRole::Plattformbetreiber];
        key.is_old && roles.into_iter().any(|role| self.has_role(key.user, role))
    }

    fn has_role(&self, user: &UserId, role: UserRole) -> bool {
        let covers = |one: &RoleBinding| {
            one.sites.is_empty() || !one.sites.is_disjoint(&self.excluded.sites)
        };
        let mut own = self.all.bindings.iter().filter(|one| one.organisation == *self.organisation);
        own.any(|one| one.user == *user && one.role == role && covers(one))
    }
}
