//! Coordinators appoint an administrator for an organisation.
//!
//! Only an organisation's own users register keys and give roles. Once its last administrator has
//! lost the key, it could never change anything again. So m coordinators may appoint another one.
//! **That is power over the organisation**, so it is limited and visible: nobody loses a key or a
//! role, a remaining administrator can delete the new one, and the status of every site shows it.

use std::collections::BTreeSet;

use verbund_identity::key_id;
use verbund_model::resource::{Organisation, RegisteredKey, RoleBinding, User, UserRole};
use verbund_model::{OrgName, PublicKey, Refusal, UserId};

use crate::command_context::{CommandContext, gone};
use crate::object::label;

const FIELD: &str = "action.appointAdministrator.key";

impl crate::State {
    /// Returns the organisation's administrators who have a valid key.
    pub fn administrators(&self, organisation: &OrgName) -> impl Iterator<Item = &UserId> {
        let users = self.index.administrators.get(organisation).into_iter().flatten();
        let organisation = organisation.clone();
        users.filter(move |user| {
            let keys = self.index.live_keys.get(&(organisation.clone(), (*user).clone()));
            keys.is_some_and(|keys| !keys.is_empty())
        })
    }
}

impl CommandContext<'_> {
    pub(crate) fn check_administrator(
        &self,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) -> Result<(), Refusal> {
        // This includes suspended organisations: after a key was stolen, its organisation is
        // suspended first.
        let standing = self.existing::<Organisation>(organisation)?.value.standing;
        if !standing.is_member() {
            return Err(gone(standing, label::<Organisation>(organisation)));
        }

        self.state.check_apart_from_portal(organisation, user, UserRole::Administrator)?;

        let owner = (organisation.clone(), user.clone());
        let Some(found) = self.state.find::<User>(&owner) else {
            return self.check_new_user(FIELD, organisation, user, key).map(|_| ());
        };
        let binding = (organisation.clone(), user.clone(), UserRole::Administrator);
        if self.state.find::<RoleBinding>(&binding).is_some() {
            return self.check_new_key(FIELD, organisation, user, key).map(|_| ());
        }

        // Coordinators cannot give another key to a user who already has a name and other roles.
        let has_key =
            self.state.index.live_keys.get(&owner).is_some_and(|keys| keys.contains(&key_id(key)));
        let exists =
            || Refusal::AlreadyExists { what: label::<User>(&owner), version: found.version };
        if has_key { Ok(()) } else { Err(exists()) }
    }

    /// Creates the user, the key and the role as far as they are missing. Everything was checked
    /// before.
    pub(crate) fn appoint_administrator(
        &mut self,
        organisation: &OrgName,
        user: &UserId,
        key: &PublicKey,
    ) {
        if self.state.find::<User>(&(organisation.clone(), user.clone())).is_none() {
            self.put(User { organisation: organisation.clone(), id: user.clone() });
        }
        let id = key_id(key);
        if self.state.find::<RegisteredKey>(&id).is_none() {
            self.register(organisation, user, id, key);
        }
        let role = UserRole::Administrator;
        if self.state.find::<RoleBinding>(&(organisation.clone(), user.clone(), role)).is_none() {
            self.put(RoleBinding {
                organisation: organisation.clone(),
                user: user.clone(),
                role,
                sites: BTreeSet::new(),
            });
        }
    }
}
