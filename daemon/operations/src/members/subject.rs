//! Finds what waits for a decision by its name alone, whatever its kind.

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_identity::Directive;
use verbund_model::catalogue::OrderName;
use verbund_model::resource::{Admission, Proposal};
use verbund_model::view::{Kind, Resource};
use verbund_model::{EvidenceName, ExceptionName, Hash, SiteName};

use super::admission;
use super::directive::drafted;
use super::directive::sealed::{self, Draft};
use super::proposal::federation;
use crate::documents::prefix::HashPrefix;

/// Something that waits for a decision.
pub enum Subject {
    Proposal(HashPrefix),
    Appointment(HashPrefix),
    Site(SiteName),
    Exception(ExceptionName),
    Evidence(EvidenceName),
    Order(OrderName),
}

/// Returns everything that has this name, or a hash that begins with it.
pub async fn find(client: &Client, what: &str) -> Result<Vec<Subject>, Failure> {
    let (mut found, hash) = (Vec::new(), what.parse::<HashPrefix>().ok());
    if let Some(hash) = &hash {
        for (kind, subject) in [
            (Kind::Proposal, Subject::Proposal as fn(HashPrefix) -> Subject),
            (Kind::Appointment, Subject::Appointment),
        ] {
            let listed = client.list(kind).await?.value;
            let fits = listed.iter().any(|one| hash.fits(&one.metadata.name));
            found.extend(fits.then(|| subject(hash.clone())));
            // Coordinators compare the hash of a directive by telephone, so they may type that one.
            let of_directive = listed
                .iter()
                .find(|one| directive_hash(one).is_some_and(|of| hash.fits(&of.to_string())));
            found.extend(
                of_directive.and_then(|one| one.metadata.name.parse().ok()).map(Subject::Proposal),
            );
        }
    }

    let waiting = admission::waiting(client).await?;
    let is_request = |request: &&Admission| {
        request.request.site.as_str() == what
            || hash.as_ref().is_some_and(|hash| hash.fits(&request.hash.to_string()))
    };
    found.extend(
        waiting
            .iter()
            .find(is_request)
            .map(|admission| Subject::Site(admission.request.site.clone())),
    );

    if let Ok(name) = what.parse::<ExceptionName>()
        && client.get(Kind::Exception, what).await?.is_some()
    {
        found.push(Subject::Exception(name));
    }
    if let Ok(name) = what.parse::<EvidenceName>()
        && client.get(Kind::Evidence, what).await?.is_some()
    {
        found.push(Subject::Evidence(name));
    }

    // Customers choose the names of orders, so these must not make another name ambiguous.
    if let Ok(name) = what.parse::<OrderName>()
        && found.is_empty()
        && client.get(Kind::Order, what).await?.is_some()
    {
        found.push(Subject::Order(name));
    }
    if let Some(hash) = hash.filter(|_| found.is_empty()) {
        found.extend(sealed_exclusion(client, hash).await?.map(Subject::Proposal));
    }
    Ok(found)
}

/// Finds a sealed exclusion by its name, or by the hash of its directive.
async fn sealed_exclusion(
    client: &Client,
    hash: HashPrefix,
) -> Result<Option<HashPrefix>, Failure> {
    if Draft::read(client).await?.iter().any(|draft| hash.fits(&draft.metadata.name)) {
        return Ok(Some(hash));
    }
    let fits = |one: &&Proposal| {
        drafted(one).is_some_and(|signed| hash.fits(&Directive::hash_of(signed).to_string()))
    };
    let readable = sealed::readable(client, &federation(client).await?).await?;
    Ok(readable.iter().find(fits).and_then(|one| one.hash.to_string().parse().ok()))
}

/// Returns the hash of the directive that a proposal would issue.
fn directive_hash(proposal: &Resource) -> Option<Hash> {
    let proposal: Proposal = from_resource(proposal).ok()?;
    drafted(&proposal).map(Directive::hash_of)
}
