//! Requests for admission, and the check of the digits that a site's operator reads out against the
//! request in the log.

use std::borrow::Borrow;
use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_all};
use verbund_join::code::Code;
use verbund_model::resource::{Admission, KeyOwner, RegisteredKey, RoleBinding, UserRole};
use verbund_model::view::{Kind, Resource};
use verbund_model::{KeyId, OrgName, SiteName, UserId};
use verbund_texts::t;

/// Returns the requests for admission that can still be approved: neither admitted nor refused, and
/// of sites that no other request has admitted since.
pub fn open_requests<R: Borrow<Resource>>(
    admissions: &[R],
    sites: &[R],
) -> Result<Vec<Admission>, Failure> {
    let all: Result<Vec<Admission>, Failure> =
        admissions.iter().map(|one| from_resource(one.borrow())).collect();
    let is_member =
        |site: &SiteName| sites.iter().any(|member| member.borrow().metadata.name == site.as_str());
    let is_open =
        |a: &Admission| a.admitted.is_none() && a.refused.is_none() && !is_member(&a.request.site);
    Ok(all?.into_iter().filter(is_open).collect())
}

/// Returns the open requests of the federation.
pub async fn waiting(client: &Client) -> Result<Vec<Admission>, Failure> {
    open_requests(&client.list(Kind::Admission).await?.value, &client.list(Kind::Site).await?.value)
}

/// Compares the digits read out with those of the request, and describes what they confirm. If the
/// operator joined with a personal key, the digits cover that key too, so a key that was exchanged
/// on its way here is detected. Fails if the digits belong to another request or person.
pub async fn check(
    client: &Client,
    admission: &Admission,
    read_out: &Code,
) -> Result<String, Failure> {
    let organisation = &admission.request.organisation;
    for (user, key) in responsible(client, organisation).await? {
        if Code::of(&admission.hash, Some(&key))? == *read_out {
            return Ok(t!("approve-code-person", user = format!("{organisation}.{user}")));
        }
    }
    if Code::of(&admission.hash, None)? == *read_out {
        return Ok(t!("approve-code-site"));
    }
    let organisation = organisation.to_string();
    Err(Failure::new(t!("approve-code-differs"))
        .remedy(t!("approve-code-differs-remedy", organisation = organisation)))
}

/// Returns the users who may run a site for the organisation, with their keys.
async fn responsible(
    client: &Client,
    organisation: &OrgName,
) -> Result<Vec<(UserId, KeyId)>, Failure> {
    let runs = |role| matches!(role, UserRole::Administrator | UserRole::Plattformbetreiber);
    let bindings: Vec<RoleBinding> = read_all(client, Kind::RoleBinding).await?;
    let bindings = bindings
        .into_iter()
        .filter(|binding| binding.organisation == *organisation && runs(binding.role));
    let people: BTreeSet<UserId> = bindings.map(|binding| binding.user).collect();
    let keys: Vec<RegisteredKey> = read_all(client, Kind::Key).await?;
    let of_person = |key: RegisteredKey| match key.owner {
        KeyOwner::User { organisation: of, user }
            if of == *organisation && !key.revoked && people.contains(&user) =>
        {
            Some((user, key.id))
        }
        _ => None,
    };
    Ok(keys.into_iter().filter_map(of_person).collect())
}
