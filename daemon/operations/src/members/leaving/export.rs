//! Exports what the federation holds of a member that leaves, into one file.

use std::path::Path;

use serde_json::{Value, json};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use super::Leaver;

/// Writes all resources of the member as they are read, and returns their number. An earlier file
/// is replaced.
pub(super) async fn write(client: &Client, leaver: &Leaver, out: &Path) -> Result<usize, Failure> {
    let mut resources: Vec<Resource> = Vec::new();
    // Absences, reports of agents and sign-ins soon change.
    let passing =
        [Kind::NodeAbsence, Kind::DatabaseCheck, Kind::DataCopy, Kind::SignIn, Kind::StoredData];
    for kind in Kind::ALL.iter().filter(|kind| !passing.contains(kind)) {
        let all = client.list(*kind).await?.value;
        resources.extend(all.into_iter().filter(|resource| belongs(resource, leaver)));
    }
    let federation = client.context().federation;
    let whole = json!({ "federation": federation, "organisation": leaver.organisation, "resources": resources });
    files::replace(out, serde_json::to_string_pretty(&whole)?.as_bytes()).map_err(|error| {
        let (path, reason) = (out.display().to_string(), verbund_errors::chain(&error));
        Failure::new(t!("file-unwritable", path = path, reason = reason))
    })?;
    Ok(resources.len())
}

/// Returns true if a resource is the member itself, belongs to it, or is at one of its sites.
fn belongs(resource: &Resource, leaver: &Leaver) -> bool {
    let is_site = |name: &str| leaver.sites.iter().any(|site| site.as_str() == name);
    let is_cluster = |name: &str| leaver.clusters.iter().any(|cluster| cluster.as_str() == name);
    let is_whole = leaver.site.is_none();
    let is_organisation = |name: &str| is_whole && leaver.organisation.as_str() == name;

    let name = resource.metadata.name.as_str();
    let itself = match resource.kind {
        Kind::Organisation => is_organisation(name),
        Kind::Site => is_site(name),
        Kind::Cluster | Kind::Lease => is_cluster(name),
        _ => false,
    };
    let names = |field: &str, is_own: &dyn Fn(&str) -> bool| {
        resource.spec.get(field).and_then(Value::as_str).is_some_and(is_own)
    };
    itself
        || names("organisation", &is_organisation)
        || names("customer", &is_organisation)
        || names("site", &is_site)
        || names("cluster", &is_cluster)
}
