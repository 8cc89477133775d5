//! Resources that are only mentioned beside something else. Their age does not matter.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{KeyOwner, RegisteredKey, RoleBinding, UserRole, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{KeyId, OrgName};

use crate::workloads::bundle;

/// The type as which resources of a kind are read and shared.
pub trait Typed: DeserializeOwned + Send + Sync + 'static {}

impl<T: DeserializeOwned + Send + Sync + 'static> Typed for T {}

/// The source of such resources: a site that is asked, or what the user's page already knows.
#[allow(
    async_fn_in_trait,
    reason = "callers name the source, so the compiler sees that its futures are Send"
)]
pub trait Lists {
    /// Returns all resources of a kind. They are shared, because a page has thousands of them and
    /// reads them for each visit.
    async fn all(&self, kind: Kind) -> Result<Vec<Arc<Resource>>, Failure>;

    /// Returns all resources of a kind as `T`, which must be the type of that kind.
    async fn all_typed<T: Typed>(&self, kind: Kind) -> Result<Vec<Arc<T>>, Failure> {
        self.all(kind).await?.iter().map(|one| from_resource(one).map(Arc::new)).collect()
    }

    /// Returns at least the resources of a kind that match `selector`. A site sends no others.
    async fn matching(&self, kind: Kind, _selector: &str) -> Result<Vec<Arc<Resource>>, Failure> {
        self.all(kind).await
    }

    /// Returns the resources of a kind that `fits` accepts. A site sends only those that match
    /// `selector`.
    async fn selected<T: Typed>(
        &self,
        kind: Kind,
        _selector: &str,
        fits: impl Fn(&T) -> bool,
    ) -> Result<Vec<Arc<T>>, Failure> {
        Ok(self.all_typed(kind).await?.into_iter().filter(|one| fits(one)).collect())
    }

    /// Returns the resource with this name as `T`, if there is one.
    async fn named<T: Typed>(&self, kind: Kind, name: &str) -> Result<Option<Arc<T>>, Failure> {
        let all = self.all(kind).await?;
        all.iter()
            .find(|one| one.metadata.name == name)
            .map(|one| from_resource(one).map(Arc::new))
            .transpose()
    }

    /// Returns a workload with its manifests, if the source has them. Works without a leader.
    async fn whole_workload(&self, _name: &str) -> Result<Option<Arc<Workload>>, Failure> {
        Ok(None)
    }

    /// Returns the result of `compute`, which reads only resources of these kinds and the present
    /// minute. A source may reuse it for the same key until one of those changes.
    async fn remembered<T: Send + Sync + 'static>(
        &self,
        _key: String,
        _kinds: &'static [Kind],
        compute: impl Future<Output = Result<T, Failure>>,
    ) -> Result<Arc<T>, Failure> {
        compute.await.map(Arc::new)
    }

    /// Returns all resources of a kind. Their specs may have only these fields.
    async fn parts(&self, kind: Kind, _fields: &[&str]) -> Result<Vec<Arc<Resource>>, Failure> {
        self.all(kind).await
    }

    /// Returns the organisation of the reader, if the reader is a user of one.
    async fn own_organisation(&self) -> Result<Option<OrgName>, Failure> {
        Ok(None)
    }

    /// Returns true if the lists that were read have only the reader's share.
    fn is_part(&self) -> bool {
        false
    }

    /// Returns the reader's key, if it is known without asking for a passphrase.
    fn own_key(&self) -> Option<KeyId> {
        None
    }
}

impl Lists for Client {
    async fn all(&self, kind: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
        Ok(self.list_stale(kind).await?.into_iter().map(Arc::new).collect())
    }

    async fn matching(&self, kind: Kind, selector: &str) -> Result<Vec<Arc<Resource>>, Failure> {
        Ok(self.list_selected(kind, selector).await?.into_iter().map(Arc::new).collect())
    }

    async fn selected<T: Typed>(
        &self,
        kind: Kind,
        selector: &str,
        fits: impl Fn(&T) -> bool,
    ) -> Result<Vec<Arc<T>>, Failure> {
        let all: Result<Vec<T>, _> =
            self.list_selected(kind, selector).await?.iter().map(from_resource).collect();
        Ok(all?.into_iter().filter(fits).map(Arc::new).collect())
    }

    async fn named<T: Typed>(&self, kind: Kind, name: &str) -> Result<Option<Arc<T>>, Failure> {
        self.get(kind, name).await?.map(|read| from_resource(&read.value).map(Arc::new)).transpose()
    }

    async fn whole_workload(&self, name: &str) -> Result<Option<Arc<Workload>>, Failure> {
        let read = self.get_stale(Kind::Workload, name).await?;
        let Some(stored) = read.as_ref().map(from_resource).transpose()? else { return Ok(None) };
        Ok(Some(Arc::new(bundle::open_if_possible(self, stored).await)))
    }

    async fn parts(&self, kind: Kind, fields: &[&str]) -> Result<Vec<Arc<Resource>>, Failure> {
        Ok(self.list_parts(kind, fields).await?.into_iter().map(Arc::new).collect())
    }

    async fn own_organisation(&self) -> Result<Option<OrgName>, Failure> {
        let Some(own) = self.known_key() else { return Ok(None) };
        // With need to know, a user without a role may look up no key.
        let key =
            crate::unread::unless_forbidden(self.get_stale(Kind::Key, &own.to_string()).await)?;
        Ok(key.as_ref().and_then(organisation_of))
    }

    fn is_part(&self) -> bool {
        self.sees_part()
    }

    fn own_key(&self) -> Option<KeyId> {
        self.known_key()
    }
}

/// Returns the organisation of a registered key, if it belongs to a user.
#[must_use]
pub fn organisation_of(key: &Resource) -> Option<OrgName> {
    match from_resource::<RegisteredKey>(key).ok()?.owner {
        KeyOwner::User { organisation, .. } => Some(organisation),
        _ => None,
    }
}

/// Returns true if a role binding lets its user change the workloads of its organisation.
#[must_use]
pub fn runs_workloads(binding: &RoleBinding) -> bool {
    binding.role == UserRole::Softwarebetreiber && binding.sites.is_empty()
}
