//! Users of an organisation, with their keys and roles.

use std::collections::BTreeSet;

use verbund_client::Change;
use verbund_client::failure::Failure;
use verbund_model::resource::UserRole;
use verbund_model::{Command, KeyId, OrgName, PublicKey, SiteName, UserId};
use verbund_texts::t;

use crate::changes::change;

/// Returns a random id for a user, which tells nothing about the person.
pub fn new_id() -> Result<UserId, Failure> {
    Ok(format!("u{:010x}", rand::random::<u64>() >> 24).parse()?)
}

#[must_use]
pub fn create(organisation: OrgName, user: UserId, key: PublicKey) -> Change {
    let about = t!("about-create-user", name = format!("{organisation}.{user}"));
    change(about, Command::CreateUser { organisation, user, key })
}

#[must_use]
pub fn delete(organisation: OrgName, user: UserId) -> Change {
    let about = t!("about-delete-user", name = format!("{organisation}.{user}"));
    change(about, Command::DeleteUser { organisation, user })
}

#[must_use]
pub fn add_key(organisation: OrgName, user: UserId, key: PublicKey) -> Change {
    let about = t!("about-add-key", name = format!("{organisation}.{user}"));
    change(about, Command::AddUserKey { organisation, user, key })
}

#[must_use]
pub fn revoke_key(organisation: OrgName, key: KeyId) -> Change {
    change(t!("about-revoke-key", id = key.0.short()), Command::RevokeUserKey { organisation, key })
}

/// Gives a user a role at these sites, or at all sites of the organisation if there are none.
#[must_use]
pub fn bind_role(
    organisation: OrgName,
    user: UserId,
    role: UserRole,
    sites: BTreeSet<SiteName>,
) -> Change {
    let about = t!("about-bind-role", name = format!("{organisation}.{user}"));
    change(about, Command::BindRole { organisation, user, role, sites })
}

#[must_use]
pub fn unbind_role(organisation: OrgName, user: UserId, role: UserRole) -> Change {
    let about = t!("about-unbind-role", name = format!("{organisation}.{user}"));
    change(about, Command::UnbindRole { organisation, user, role })
}
