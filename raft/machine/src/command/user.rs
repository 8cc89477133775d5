//! Users, their keys and their roles.

use std::collections::BTreeSet;

use verbund_model::phrase::{self};
use verbund_model::resource::{
    KeyOwner, Organisation, RegisteredKey, RoleBinding, Site, User, UserRole,
};
use verbund_model::{Accepted, KeyId, OrgName, PublicKey, Refusal, SiteName, UserId};

use crate::authority::{can_give, is_own};
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::{MAX_BOUND_SITES, MAX_ORGANISATION_KEYS, MAX_USER_KEYS, MAX_USERS};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn create_user(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) -> Decision {
        let id = self.check_new_user("key", organisation, user, key)?;
        self.put(User { organisation: organisation.clone(), id: user.clone() });
        self.register(organisation, user, id, key);
        Ok(self.changed())
    }

    /// Returns the id of the key with which a user could be created. Fails if the user exists, or a
    /// quota is used up. `field` is where the key is in the command.
    pub(super) fn check_new_user(
        &self,
        field: &str,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) -> Result<KeyId, Refusal> {
        self.absent::<User>(&(organisation.clone(), user.clone()))?;
        let counts = self.state.index.counts_of(organisation);
        within(phrase::users_of_organisation, counts.users + 1, MAX_USERS)?;
        within(phrase::keys_of_organisation, counts.keys + 1, MAX_ORGANISATION_KEYS)?;
        self.fresh_author(field, key)
    }

    pub(crate) fn delete_user(&mut self, organisation: &OrgName, user: &UserId) -> Decision {
        let owner = (organisation.clone(), user.clone());
        self.existing::<User>(&owner)?;
        self.keep_an_administrator(organisation, |other, _| other != user)?;
        for role in UserRole::ALL {
            self.delete::<RoleBinding>(&(organisation.clone(), user.clone(), role));
        }
        for key in self.state.index.live_keys.get(&owner).cloned().unwrap_or_default() {
            self.revoke(&key);
        }
        self.delete::<User>(&owner);
        self.erase_user(organisation, user);
        Ok(self.changed())
    }

    pub(crate) fn add_user_key(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) -> Decision {
        let id = self.check_new_key("key", organisation, user, key)?;
        self.register(organisation, user, id, key);
        Ok(self.changed())
    }

    /// Returns the id of a key that a user could get. Fails if the user does not exist, or a quota
    /// is used up. `field` is where the key is in the command.
    pub(super) fn check_new_key(
        &self,
        field: &str,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) -> Result<KeyId, Refusal> {
        let owner = (organisation.clone(), user.clone());
        self.existing::<User>(&owner)?;
        let live = self.state.index.live_keys.get(&owner).map_or(0, |keys| keys.len() as u64);
        within(phrase::keys_of_user, live + 1, MAX_USER_KEYS)?;
        let ever = self.state.index.counts_of(organisation).keys;
        within(phrase::keys_of_organisation, ever + 1, MAX_ORGANISATION_KEYS)?;
        self.fresh_author(field, key)
    }

    pub(crate) fn revoke_user_key(&mut self, organisation: &OrgName, key: &KeyId) -> Decision {
        let found = self.existing::<RegisteredKey>(key)?;
        match &found.value.owner {
            KeyOwner::User { organisation: owner, .. } if owner == organisation => {}
            _ => {
                return Err(Refusal::NotFound {
                    what: phrase::key_of_organisation(key, organisation),
                });
            }
        }
        if found.value.revoked {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        self.keep_an_administrator(organisation, |_, other| other != key)?;
        self.revoke(key);
        Ok(self.changed())
    }

    pub(crate) fn bind_role(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        role: UserRole,
        sites: &BTreeSet<SiteName>,
    ) -> Decision {
        self.existing::<User>(&(organisation.clone(), user.clone()))?;
        let roles = &self.existing::<Organisation>(organisation)?.value.roles;
        if !can_give(roles, role, self.state.format()) {
            let name = role.as_str();
            return Err(invalid("role", phrase::cannot_give_role(organisation, name)));
        }

        self.state.check_apart_from_portal(organisation, user, role)?;

        within(phrase::sites, sites.len() as u64, MAX_BOUND_SITES)?;
        if matches!(role, UserRole::Administrator | UserRole::Portal) && !sites.is_empty() {
            return Err(invalid("sites", phrase::administrator_of_all()));
        }
        for name in sites {
            if !is_own(&self.existing::<Site>(name)?.value, organisation) {
                return Err(invalid("sites", phrase::site_of_another(name, organisation)));
            }
        }

        let binding = RoleBinding {
            organisation: organisation.clone(),
            user: user.clone(),
            role,
            sites: sites.clone(),
        };
        let old = self.state.find::<RoleBinding>(&(organisation.clone(), user.clone(), role));
        if let Some(old) = old.filter(|old| old.value == binding) {
            return Ok(Accepted::Unchanged { version: old.version });
        }

        self.put(binding);
        Ok(self.changed())
    }

    pub(crate) fn unbind_role(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        role: UserRole,
    ) -> Decision {
        let binding = (organisation.clone(), user.clone(), role);
        self.existing::<RoleBinding>(&binding)?;
        if role == UserRole::Administrator {
            self.keep_an_administrator(organisation, |other, _| other != user)?;
        }
        if role == UserRole::Portal {
            self.state.check_lends_nothing(organisation, user)?;
        }

        self.delete::<RoleBinding>(&binding);
        Ok(self.changed())
    }

    pub(super) fn register(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        id: KeyId,
        key: &PublicKey,
    ) {
        let owner = KeyOwner::User { organisation: organisation.clone(), user: user.clone() };
        self.put(RegisteredKey { id, key: key.clone(), owner, revoked: false });
    }

    /// Revokes a key permanently. Its sessions end with it, but their answers stay until they
    /// expire.
    pub(crate) fn revoke(&mut self, key: &KeyId) {
        let Some(found) = self.state.find::<RegisteredKey>(key) else { return };
        if !found.value.revoked {
            let revoked = RegisteredKey { revoked: true, ..found.value.clone() };
            self.put(revoked);
        }
    }

    /// Fails unless an administrator with a live key is left, for which `stays` returns true.
    fn keep_an_administrator(
        &self,
        organisation: &OrgName,
        stays: impl Fn(&UserId, &KeyId) -> bool,
    ) -> Result<(), Refusal> {
        let index = &self.state.index;
        let has_key = |user: &UserId| {
            let keys = index.live_keys.get(&(organisation.clone(), user.clone()));
            keys.is_some_and(|keys| keys.iter().any(|key| stays(user, key)))
        };
        let administrators = index.administrators.get(organisation);
        if administrators.is_some_and(|users| users.iter().any(has_key)) {
            return Ok(());
        }
        let what = label::<Organisation>(organisation);
        Err(conflict(phrase::last_administrator(what)))
    }
}
