//! Discovers the kinds that a cluster knows.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use kube::core::discovery::Scope as KubeScope;
use kube::core::discovery::verbs;
use kube::core::dynamic::ApiResource;
use kube::discovery::Discovery;
use kube::{Client, Resource as _};
use verbund_agent_core::{Scope, Scopes};
use verbund_model::resource::ApiKind;

use crate::error::KubeError;

/// An unknown kind causes a new discovery if the last one is older than this.
const REDISCOVERY_AGE: Duration = Duration::from_millis(500);

#[derive(Clone, Debug)]
pub struct Kind {
    /// The names of the kind in paths.
    pub resource: ApiResource,
    pub scope: Scope,
    /// True if its objects can be listed and deleted.
    pub listable: bool,
    /// True if the cluster prefers this version.
    pub preferred: bool,
}

impl Kind {
    /// Returns the path of its objects, in a namespace if they have one.
    pub fn path(&self, namespace: Option<&str>) -> String {
        kube::core::DynamicObject::url_path(&self.resource, namespace)
    }
}

pub type KindTable = BTreeMap<ApiKind, Kind>;

/// The kinds that the last discovery found.
#[derive(Default)]
pub struct Kinds(RwLock<Option<(Instant, Arc<KindTable>)>>);

impl Kinds {
    /// Returns the kinds. Discovers them again if the last discovery is older than `age`.
    pub async fn known(
        &self,
        client: &Client,
        age: Duration,
        timeout: Duration,
    ) -> Result<Arc<KindTable>, KubeError> {
        let last = self.0.read().unwrap_or_else(PoisonError::into_inner).clone();
        match last {
            Some((at, known)) if at.elapsed() < age => Ok(known),
            _ => self.discover(client, timeout).await,
        }
    }

    /// Returns one kind. If it is unknown, discovers the kinds again, because it may have been
    /// defined since.
    pub async fn find(
        &self,
        client: &Client,
        kind: &ApiKind,
        timeout: Duration,
    ) -> Result<Kind, KubeError> {
        for age in [Duration::MAX, REDISCOVERY_AGE] {
            if let Some(found) = self.known(client, age, timeout).await?.get(kind) {
                return Ok(found.clone());
            }
        }
        Err(KubeError::UnknownKind { kind: kind.clone() })
    }

    async fn discover(
        &self,
        client: &Client,
        timeout: Duration,
    ) -> Result<Arc<KindTable>, KubeError> {
        let what = "listing the cluster's kinds";
        let find = async {
            match Discovery::new(client.clone()).run_aggregated().await {
                // Kubernetes before 1.30 needs one request for each group.
                Err(kube::Error::Api(status)) if matches!(status.code, 404 | 406) => {
                    Discovery::new(client.clone()).run().await
                }
                found => found,
            }
        };
        let silent = |_| KubeError::Silent { what: what.to_owned(), seconds: timeout.as_secs() };
        let found = tokio::time::timeout(timeout, find).await.map_err(silent)?;
        let known = Arc::new(all(&found.map_err(|error| KubeError::of(what, error))?));
        *self.0.write().unwrap_or_else(PoisonError::into_inner) =
            Some((Instant::now(), Arc::clone(&known)));
        Ok(known)
    }
}

fn all(found: &Discovery) -> KindTable {
    let mut known = KindTable::new();
    for group in found.groups() {
        // If the group's preferred version does not contain a kind, use the most stable version
        // that does.
        let by_kind = |(resource, _): (ApiResource, _)| (resource.kind, resource.version);
        let mut preferred: BTreeMap<String, String> =
            group.resources_by_stability().into_iter().map(by_kind).collect();
        preferred.extend(group.recommended_resources().into_iter().map(by_kind));

        for version in group.versions() {
            for (resource, can) in group.versioned_resources(version) {
                let kind = ApiKind {
                    group: resource.group.clone(),
                    version: resource.version.clone(),
                    kind: resource.kind.clone(),
                };
                let scope = match can.scope {
                    KubeScope::Namespaced => Scope::Namespaced,
                    KubeScope::Cluster => Scope::Cluster,
                };
                let listable =
                    can.supports_operation(verbs::LIST) && can.supports_operation(verbs::DELETE);
                let preferred = preferred.get(&resource.kind) == Some(&resource.version);
                known.insert(kind, Kind { resource, scope, listable, preferred });
            }
        }
    }

    known
}

/// Returns the scope of each kind, as the agent's core needs it.
pub fn scopes(known: &KindTable) -> Scopes {
    known.iter().map(|(kind, found)| (kind.clone(), found.scope)).collect()
}
