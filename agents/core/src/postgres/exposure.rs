//! Finds the secrets with which an excluded member could connect to a database.
//!
//! PostgreSQL cannot tell such a connection from that of a standby or of the application. So the
//! port for other sites stays closed until the owner has replaced them.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::{ClusterName, SecretName};

use super::{objects, passwords};
use crate::desired::{DesiredCopy, DesiredDatabase, DesiredRole, DesiredSecret};
use crate::distrust::{Distrust, has_copy_of};
use crate::names;
use crate::object::Object;
use crate::observed::ObservedCopy;

/// The target of a closed Service. No pod has a port of this name, so the Service gets no endpoints,
/// and keeps its address. CloudNativePG would restore a changed selector, but leaves the ports.
pub const CLOSED_PORT: &str = "verbund-closed";

/// The ways in which excluded members could reach a database.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Exposure {
    /// The excluded clusters that have a copy of it. Replacing secrets does not end their sessions.
    pub clusters: BTreeSet<ClusterName>,
    /// The [`credentials`] that an excluded member may know.
    pub known: BTreeSet<String>,
    /// Those among `known` whose values may already be new.
    pub changed: BTreeSet<String>,
}

#[must_use]
pub fn exposure(copy: &DesiredCopy) -> Exposure {
    let Distrust { excluded, exposed, changed, .. } = &copy.distrust;
    let known = credentials_in(copy, exposed);
    let changed = &known - &credentials_in(copy, &(exposed - changed));
    Exposure { clusters: excluded.clone(), known, changed }
}

/// Returns true if a database's Service for other sites is closed.
#[must_use]
pub fn is_closed(service: &Value) -> bool {
    let mut ports = service["spec"]["ports"].as_array().into_iter().flatten();
    ports.any(|port| port["targetPort"] == CLOSED_PORT)
}

/// Returns the names of the Secrets with the CA and the passwords of a copy's database.
#[must_use]
pub fn credentials(copy: &DesiredCopy) -> BTreeSet<String> {
    let Some(DesiredDatabase { data, .. }) = &copy.database else { return BTreeSet::new() };
    let plain = copy.manifests.iter().map(|one| one.to_value());
    let is_own =
        |body: &Value| data.is_cluster(body) || body["spec"]["cluster"]["name"] == *data.postgres;
    let own =
        Vec::from_iter(plain.chain(copy.sealed_manifests.iter().flat_map(bodies)).filter(is_own));

    let mut all = passwords::secrets(own.iter());
    all.extend(["app", "superuser"].map(|user| format!("{}-{user}", data.postgres)));
    all.extend(data.authority().map(|name| name.to_string()));
    all
}

/// Returns the [`credentials`] whose values are in these sealed secrets.
fn credentials_in(copy: &DesiredCopy, exposed: &BTreeSet<SecretName>) -> BTreeSet<String> {
    if exposed.is_empty() {
        return BTreeSet::new();
    }

    let is_exposed = |secret: &DesiredSecret| exposed.contains(&secret.name);
    let in_sealed = copy.sealed_manifests.iter().filter(|one| is_exposed(one)).flat_map(bodies);
    let in_bundle = copy.manifests.iter().filter(|_| copy.bundle().is_some_and(is_exposed));
    let manifests = Vec::from_iter(in_sealed.chain(in_bundle.map(|one| one.to_value())));
    let whole = copy.secrets.iter().filter(|one| is_exposed(one)).map(|one| one.name.as_str());
    let known: BTreeSet<&str> =
        manifests.iter().filter_map(name_of_credential).chain(whole).collect();

    let mut all = credentials(copy);
    all.retain(|name| known.contains(name.as_str()) || has_copy_of(exposed, name));
    all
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
        // The old primary of a move follows nobody while the new one fetches its last rows.
        if log.is_none_or(|log| log.promotion_token().is_none()) {
            return log.is_some_and(|log| log.follower().is_some());
        }
    }

    let is_open = |secret: &DesiredSecret| secret.object(copy.workload.as_str()).is_some();
    let is_applied = |object: &Object| {
        let live = observed.live(&object.key);
        live.is_some_and(|live| live["metadata"]["annotations"][names::APPLIED] == *object.digest)
    };
    let mut credentials = desired.filter(|object| name_of_credential(&object.body).is_some());
    copy.secrets.iter().all(is_open) && credentials.all(is_applied)
}

/// Returns the name under which a standby that is not excluded receives the rows of this primary.
#[must_use]
pub fn connected_standby(copy: &DesiredCopy) -> Option<String> {
    let standby = copy.database.as_ref()?.replication.as_ref()?.follower()?;
    let is_primary = copy.role != DesiredRole::Standby;
    (is_primary && !copy.distrust.has_excluded_standby).then(|| objects::site_name(standby))
}

/// Returns that name if the standby's own agent confirms that it keeps up. Anybody can use the name.
#[must_use]
pub fn trusted_standby(copy: &DesiredCopy) -> Option<String> {
    let is_confirmed = copy.database.as_ref().is_some_and(|one| !one.measuring.doubts_standby());
    connected_standby(copy).filter(|_| is_confirmed)
}

/// Returns the reason if a standby cannot connect to the primary, because its port is closed.
pub(crate) fn awaited_credentials(copy: &DesiredCopy) -> Option<String> {
    let log = copy.database.as_ref()?.replication.as_ref()?;
    log.detached().filter(|_| copy.role == DesiredRole::Standby)?;

    let names = Vec::from_iter(credentials_in(copy, &copy.distrust.exposed));
    (!names.is_empty()).then(|| {
        format!(
            "the primary accepts no standby while an excluded member knows {}; replace them, see \"verbund describe exclusion\"",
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
