//! An administrator replaces her own key. The order of the steps keeps her in control, and keeps
//! the organisation's orders readable. Each step can be repeated.

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::resource::{KeyOwner, OrganisationKey, RegisteredKey};
use verbund_model::view::Kind;
use verbund_model::{KeyId, OrgName, UserId};
use verbund_texts::t;

use super::directive::sealed::register;
use super::user;
use crate::cache::lists::Lists as _;
use crate::services::order::key;

/// A new key that can do everything that the old one can.
pub struct Successor {
    pub organisation: OrgName,
    pub user: UserId,
    pub old: KeyId,
    pub new: KeyId,
    holds_order_key: bool,
}

/// Registers the key of `new` for the author of `old`, and shares the order key with it. Fails if
/// the author is not an administrator, or the new key is revoked or belongs to somebody else.
pub async fn add(old: &Client, new: &Client) -> Result<Successor, Failure> {
    let (organisation, user) = key::user(old).await?;
    let (old_id, author) = (old.author().await?.id(), new.author().await?);
    if author.id() == old_id {
        return Err(Failure::new(t!("own-key-same")).remedy(t!("own-key-same-remedy")));
    }

    let owner = KeyOwner::User { organisation: organisation.clone(), user: user.clone() };
    let known = old.named::<RegisteredKey>(Kind::Key, &author.id().to_string()).await?;
    if !known.is_some_and(|key| key.owner == owner && !key.revoked) {
        let public = author.signer().public_key().clone();
        old.write_if(user::add_key(organisation.clone(), user.clone(), public)).await?;
    }

    let stored = old.named::<OrganisationKey>(Kind::OrganisationKey, organisation.as_str()).await?;
    let holds_order_key = stored.is_some_and(|stored| stored.holders.contains_key(&old_id));
    if holds_order_key {
        new.write_if(register(new).await?).await?;
        key::set_up(old, false).await?;
    }
    Ok(Successor { organisation, user, old: old_id, new: author.id(), holds_order_key })
}

/// Revokes the old key with the new one, and replaces the order key that the old one could open.
pub async fn revoke_old(new: &Client, successor: &Successor) -> Result<(), Failure> {
    new.write_if(user::revoke_key(successor.organisation.clone(), successor.old)).await?;
    if successor.holds_order_key {
        key::set_up(new, false).await?;
    }
    Ok(())
}
