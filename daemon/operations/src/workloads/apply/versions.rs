//! Documents that were written for an earlier version of their resource.

use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_client::{Client, Watched};
use verbund_identity::Precondition;
use verbund_model::view::Resource;
use verbund_model::{Phrase, Refusal};

use super::Prepared;

/// How long to wait for a site to send an earlier version.
const HISTORY_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns a refusal if the resource has changed since the document was written. Each measurement
/// of a cluster's agent creates a new version of the cluster. If the spec is still the same, the
/// document is applied to the version in `now`.
pub async fn outdated(
    client: &Client,
    one: &mut Prepared,
    now: Option<&Resource>,
) -> Option<Failure> {
    let (now, found) = (now?, now?.metadata.resource_version);
    let expected = match one.precondition? {
        Precondition::Version(expected) if expected != found => expected,
        _ => return None,
    };
    if spec_at(client, now, expected).await.is_some_and(|before| before == now.spec) {
        one.precondition = Some(Precondition::Version(found));
        return None;
    }
    let what = Phrase::Resource(one.kind, one.name.clone());
    Some(client.refused(&one.about(), &Refusal::VersionMismatch { what, expected, found }))
}

/// Returns the spec of a resource at an earlier version, or `None` if the site does not send it.
async fn spec_at(client: &Client, now: &Resource, version: u64) -> Option<serde_json::Value> {
    let mut before = None;
    let from = version.checked_sub(1)?.to_string();
    let kinds = [now.kind];
    let watching = client.watch(&kinds, Some(from), |item| {
        let Watched::Change(event) = item else { return Ok(false) };
        if event.index == version && event.resource.metadata.name == now.metadata.name {
            before = Some(event.resource.spec);
            return Ok(false);
        }
        Ok(event.index <= version)
    });
    let ended = tokio::time::timeout(HISTORY_TIMEOUT, watching).await;
    ended.ok()?.ok()?;
    before
}
