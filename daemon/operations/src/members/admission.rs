//! Requests for admission. Before a coordinator approves one, the site's operator reads out digits,
//! which are checked against the request in the log.

use std::borrow::Borrow;
use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, read_all};
use verbund_join::code::Code;
use verbund_model::resource::{Admission, KeyOwner, RegisteredKey, RoleBinding, UserRole};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Command, KeyId, OrgName, SiteName, UserId};
use verbund_texts::t;

use super::fingerprint::{check_fingerprint, of_request};
use crate::changes::change;
use crate::documents::prefix::HashPrefix;
use crate::resource::by_prefix;

/// The requests that match a site's name.
pub enum Found {
    One(Box<Admission>),
    /// The user has to choose by hash. Contains the requests of all sites.
    Several(Vec<Resource>),
}

/// How a coordinator knows that a request comes from the site's operator.
pub enum Proof {
    /// The digits that the operator has read out.
    Code(Code),
    /// The coordinator has compared the request's hash or a fingerprint.
    Compared,
}

/// What the digits that were read out confirm.
pub enum Confirmed {
    Request,
    /// The request, and the key of this user.
    Operator(OrgName, UserId),
}

impl Confirmed {
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::Request => t!("approve-code-site"),
            Self::Operator(organisation, user) => {
                t!("approve-code-person", user = format!("{organisation}.{user}"))
            }
        }
    }
}

pub struct Approval {
    pub change: Change,
    /// `None` if no digits were read out.
    pub confirmed: Option<Confirmed>,
}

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

/// Finds the open requests of a site, or the one with this hash. Fails if there is none.
pub async fn find(
    client: &Client,
    site: &SiteName,
    hash: Option<&HashPrefix>,
) -> Result<Found, Failure> {
    let mut of_site: Vec<Admission> = match hash {
        // With a hash, the request need not be open.
        Some(hash) => vec![from_resource(&by_prefix(client, Kind::Admission, hash).await?)?],
        None => waiting(client).await?,
    };
    of_site.retain(|admission| admission.request.site == *site);

    match (of_site.pop(), of_site.is_empty()) {
        (Some(only), true) => Ok(Found::One(Box::new(only))),
        (Some(_), false) => Ok(Found::Several(client.list(Kind::Admission).await?.value)),
        (None, _) => Err(Failure::new(t!("approve-none", site = site.to_string()))
            .remedy(t!("approve-none-remedy"))),
    }
}

/// Fails if the request was refused, or if `fingerprint` does not belong to one of its keys.
pub fn check(admission: &Admission, fingerprint: Option<&str>) -> Result<(), Failure> {
    if let Some(refused) = &admission.refused {
        let (key, reason) = (refused.by.0.short(), refused.reason.as_str());
        return Err(Failure::new(t!("approve-refused", key = key, reason = reason))
            .remedy(t!("approve-refused-remedy", site = admission.request.site.as_str())));
    }
    fingerprint.map_or(Ok(()), |digits| check_fingerprint(digits, &of_request(&admission.request)?))
}

/// Approves a request. Fails if it was refused, or if the digits do not match.
pub async fn approve(
    client: &Client,
    admission: &Admission,
    proof: Proof,
) -> Result<Approval, Failure> {
    check(admission, None)?;
    let confirmed = match proof {
        Proof::Code(read_out) => Some(compare(client, admission, &read_out).await?),
        Proof::Compared => None,
    };

    let about = t!("about-approve-site", site = admission.request.site.to_string());
    Ok(Approval { change: change(about, Command::Approve { subject: admission.hash }), confirmed })
}

/// Refuses a request permanently. The waiting site gets the reason.
#[must_use]
pub fn refuse(admission: &Admission, reason: String) -> Change {
    let about = t!("about-refuse-site", site = admission.request.site.to_string());
    change(about, Command::RefuseAdmission { request: admission.hash, reason })
}

/// Compares the digits read out with those of the request. If the operator joined with a personal
/// key, the digits cover that key too, so a key that was exchanged on its way here is detected.
/// Fails if the digits belong to another request or person.
async fn compare(
    client: &Client,
    admission: &Admission,
    read_out: &Code,
) -> Result<Confirmed, Failure> {
    let organisation = &admission.request.organisation;
    for (user, key) in responsible(client, organisation).await? {
        if Code::of(&admission.hash, Some(&key))? == *read_out {
            return Ok(Confirmed::Operator(organisation.clone(), user));
        }
    }
    if Code::of(&admission.hash, None)? == *read_out {
        return Ok(Confirmed::Request);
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

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::Algorithm;
    use verbund_model::resource::AdmissionRefusal;

    use super::*;

    #[test]
    fn refused_request_cannot_be_approved() {
        let key = |algorithm| SoftwareKey::generate(algorithm).unwrap().public_key().to_string();
        let request = json!({
            "site": "ost", "organisation": "dataport", "land": "DE-SH", "anchors": [],
            "issuingCertificate": "", "addresses": [],
            "sealingKey": key(Algorithm::P384), "nodeKey": key(Algorithm::P256),
        });
        let mut admission = Admission {
            hash: verbund_model::Hash([1; 32]),
            request: serde_json::from_value(request).unwrap(),
            approvals: BTreeSet::new(),
            admitted: None,
            refused: None,
        };
        check(&admission, None).unwrap();

        admission.refused = Some(AdmissionRefusal { by: KeyId::default(), reason: "no".into() });
        let text = check(&admission, None).unwrap_err().to_string();
        assert!(text.contains("verbund invite ost"), "{text}");
    }
}
