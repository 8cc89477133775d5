//! Finds the secrets with which an excluded site could connect to a database.
//!
//! PostgreSQL cannot tell such a connection from that of a standby or of the application. So the
//! port for other sites stays closed until the owner has replaced them.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::ClusterName;

use super::{objects, passwords};
use crate::desired::{DesiredCopy, DesiredDatabase, DesiredRole, DesiredSecret};
use crate::distrust::Distrust;
use crate::names;
use crate::object::Object;
use crate::observed::ObservedCopy;

/// The ways in which excluded sites could reach a database.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Exposure {
    /// The excluded clusters that have a copy of it. Replacing secrets does not end their sessions.
    pub clusters: BTreeSet<ClusterName>,
    /// The names of the Secrets with its CA and its passwords.
    pub credentials: BTreeSet<String>,
    /// The `credentials` that an excluded site knows.
    pub known: BTreeSet<String>,
}

/// Returns the exposure of a copy's database.
#[must_use]
pub fn exposure(copy: &DesiredCopy) -> Exposure {
    let Distrust { exposed, excluded, .. } = &copy.distrust;
    let Some(DesiredDatabase { data, .. }) = &copy.database else { return Exposure::default() };

    let plain: Vec<Value> = copy.manifests.iter().map(|one| one.to_value()).collect();
    let sealed: Vec<(&DesiredSecret, Vec<Value>)> =
        copy.sealed_manifests.iter().map(|secret| (secret, bodies(secret))).collect();
    let all = plain.iter().chain(sealed.iter().flat_map(|(_, bodies)| bodies));

    let is_own =
        |body: &&Value| data.is_cluster(body) || body["spec"]["cluster"]["name"] == *data.postgres;
    let mut credentials = passwords::secrets(all.filter(is_own));
    credentials.extend(["app", "superuser"].map(|user| format!("{}-{user}", data.postgres)));
    credentials.extend(data.authority().map(|name| name.to_string()));

    let is_exposed = |secret: &DesiredSecret| exposed.contains(&secret.name);
    let in_sealed = sealed.iter().filter(|(secret, _)| is_exposed(secret)).flat_map(|(_, all)| all);
    let in_bundle = plain.iter().filter(|_| copy.bundle().is_some_and(is_exposed));
    let whole = copy.secrets.iter().filter(|secret| is_exposed(secret));

    let known: BTreeSet<&str> = (in_sealed.chain(in_bundle).filter_map(name_of_credential))
        .chain(whole.map(|secret| secret.name.as_str()))
        .collect();
    let is_known =
        |name: &&String| known.contains(name.as_str()) || copy.distrust.exposes_copied(name);
    let known = credentials.iter().filter(is_known).cloned().collect();
    Exposure { clusters: excluded.clone(), credentials, known }
}

/// Returns true once the cluster has the values that replace the exposed ones. A standby gets its
/// passwords from the primary.
pub(crate) fn has_replaced<'a>(
    copy: &DesiredCopy,
    desired: impl Iterator<Item = &'a Object>,
    observed: &ObservedCopy,
) -> bool {
    if copy.role == DesiredRole::Standby {
        let log = copy.database.as_ref().and_then(|wanted| wanted.replication.as_ref());
        return log.is_some_and(|log| log.follower().is_some());
    }

    let is_open = |secret: &DesiredSecret| secret.object(copy.workload.as_str()).is_some();
    let is_applied = |object: &Object| {
        let live = observed.live(&object.key);
        live.is_some_and(|live| live["metadata"]["annotations"][names::APPLIED] == *object.digest)
    };
    let mut credentials = desired.filter(|object| name_of_credential(&object.body).is_some());
    copy.secrets.iter().all(is_open) && credentials.all(is_applied)
}

/// Returns the name under which a trusted standby receives the rows of this primary. Anybody can
/// use that name, so the standby's own agent must confirm that it keeps up.
#[must_use]
pub fn trusted_standby(copy: &DesiredCopy) -> Option<String> {
    let wanted = copy.database.as_ref().filter(|wanted| !wanted.measuring.doubts_standby())?;
    let standby = wanted.replication.as_ref()?.follower()?;
    let is_primary = copy.role != DesiredRole::Standby;
    (is_primary && !copy.distrust.has_excluded_standby).then(|| objects::site_name(standby))
}

/// Returns the reason if a standby cannot connect to the primary, because its port is closed.
pub(crate) fn awaited_credentials(copy: &DesiredCopy) -> Option<String> {
    let log = copy.database.as_ref()?.replication.as_ref()?;
    log.detached()
        .filter(|_| copy.role == DesiredRole::Standby && !copy.distrust.exposed.is_empty())?;

    let names = Vec::from_iter(exposure(copy).known);
    (!names.is_empty()).then(|| {
        format!(
            "the primary accepts no standby while an excluded site knows {}; replace them, see \"verbund describe exclusion\"",
            names.join(", ")
        )
    })
}

fn bodies(secret: &DesiredSecret) -> Vec<Value> {
    secret.manifests().unwrap_or_default().iter().map(|(_, one)| one.to_value()).collect()
}

/// Returns the name of a Secret that has a password or the key of a CA. Its other values may be
/// sealed separately, and never change.
fn name_of_credential(body: &Value) -> Option<&str> {
    let has = |key: &str| ["data", "stringData"].iter().any(|field| body[field][key].is_string());
    let is_credential = body["kind"] == "Secret" && (has("password") || has("ca.key"));
    body["metadata"]["name"].as_str().filter(|_| is_credential)
}
