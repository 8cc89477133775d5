//! A copy of resources that a watch keeps up to date, for processes that run for a long time.
//! Its workloads have no manifests.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, RwLock};
use verbund_api::port::Consistency;
use verbund_api::wire::Omit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Watched, now};
use verbund_model::resource::Millis;
use verbund_model::view::{Change, Kind, Resource};

use crate::cache::lists::{Lists, Typed};
use crate::cache::stored::{CachedResource, Shared};
use crate::services::catalogue::Card;

/// How often to check that the watched site still answers, and how long to wait after a watch has
/// failed.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);

type Resources = BTreeMap<Kind, BTreeMap<String, CachedResource>>;

/// A result that was computed from resources of these kinds.
struct Derived {
    kinds: &'static [Kind],
    minute: u64,
    value: Shared,
}

/// All readers of a kind must ask for the same type. Watch and readers must run on one thread:
/// otherwise a derived result could outlive a change that arrives while it is computed.
#[derive(Default)]
pub struct Mirror {
    resources: RwLock<Resources>,
    /// The first state of a new watch, until it is complete.
    arriving: Mutex<Resources>,
    derived: Mutex<BTreeMap<String, Derived>>,
}

impl Mirror {
    /// Drops the incomplete first state of an earlier watch.
    pub fn begin_watch(&self) {
        self.arriving.lock().clear();
    }

    pub fn see(&self, item: Watched) {
        self.derived.lock().retain(|_, derived| match &item {
            Watched::Resource(_) => true,
            Watched::Live => false,
            Watched::Change(event) => !derived.kinds.contains(&event.resource.kind),
        });
        match item {
            Watched::Resource(resource) => put(&mut self.arriving.lock(), *resource),
            Watched::Live => {
                // A map that is built at once has full nodes, and needs half the memory.
                let all = std::mem::take(&mut *self.arriving.lock()).into_iter();
                let all = all.map(|(kind, all)| (kind, all.into_iter().collect()));
                *self.resources.write() = all.collect();
            }
            Watched::Change(event) if event.change == Change::Deleted => {
                let mut resources = self.resources.write();
                resources
                    .entry(event.resource.kind)
                    .or_default()
                    .remove(&event.resource.metadata.name);
            }
            Watched::Change(event) => put(&mut self.resources.write(), event.resource),
        }
    }

    /// Adds resources that the watch has left out of its first state. Keeps those that it has sent.
    pub fn add(&self, omitted: impl IntoIterator<Item = Resource>) {
        let mut resources = self.resources.write();
        for one in omitted {
            let known = resources.entry(one.kind).or_default().entry(one.metadata.name.clone());
            known.or_insert_with(|| CachedResource::new(one));
        }
    }

    /// Keeps resources of these kinds up to date, through any site that answers. Calls `changed`
    /// with each changed resource, and with `None` when all may have changed. Returns only if the
    /// watch fails.
    pub async fn follow(
        &self,
        client: &Client,
        kinds: &[Kind],
        changed: impl Fn(Option<(Kind, String)>),
    ) -> Failure {
        loop {
            self.begin_watch();
            let each = |item: Watched| {
                let name = match &item {
                    Watched::Resource(_) => None,
                    Watched::Live => Some(None),
                    Watched::Change(event) => {
                        Some(Some((event.resource.kind, event.resource.metadata.name.clone())))
                    }
                };
                self.see(item);
                name.into_iter().for_each(&changed);
                Ok(true)
            };

            // A watch at a site that is cut off shows no error.
            let other_site_answers = async {
                let mut first = None;
                loop {
                    if let Ok(status) = client.status().await
                        && *first.get_or_insert_with(|| status.site.clone()) != status.site
                    {
                        return;
                    }
                    tokio::time::sleep(CHECK_INTERVAL).await;
                }
            };

            tokio::select! {
                Err(failure) = client.watch_at(Consistency::Linearizable, kinds, &[Omit::Manifests], None, each) => return failure,
                () = other_site_answers => {}
            }
        }
    }

    /// Like [`Self::follow`], but reports each failure and begins again with the next client.
    pub async fn keep_following(
        &self,
        clients: &[&Client],
        kinds: &[Kind],
        changed: impl Fn(Option<(Kind, String)>),
        failed: impl Fn(&Failure),
    ) -> Infallible {
        for client in clients.iter().cycle() {
            failed(&self.follow(client, kinds, &changed).await);
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
        std::future::pending().await
    }

    /// Returns true once a site has sent its resources.
    pub fn is_known(&self) -> bool {
        !self.resources.read().is_empty()
    }

    pub fn one(&self, kind: Kind, name: &str) -> Option<Arc<Resource>> {
        self.resources.read().get(&kind)?.get(name).map(CachedResource::resource)?
    }

    /// Returns a resource, parsed as `T`, the type of its kind.
    pub fn one_typed<T: Typed>(&self, kind: Kind, name: &str) -> Option<Arc<T>> {
        self.resources.read().get(&kind)?.get(name)?.parsed().ok()
    }

    /// Returns the version of a resource, and when it last changed.
    pub fn version(&self, kind: Kind, name: &str) -> Option<(u64, Millis)> {
        Some(self.resources.read().get(&kind)?.get(name)?.version())
    }

    /// Returns the cards of all catalogue entries.
    pub fn cards(&self) -> Vec<Arc<Card>> {
        self.each(Kind::CatalogueEntry, CachedResource::card)
    }

    pub fn card(&self, entry: &str) -> Option<Arc<Card>> {
        self.resources.read().get(&Kind::CatalogueEntry)?.get(entry)?.card()
    }

    /// Returns all resources of a kind that can be parsed as `T`, the type of the kind. Those of a
    /// newer release may be left out. The sealed parts of orders are empty here, and in all other lists.
    pub fn typed<T: Typed>(&self, kind: Kind) -> Vec<Arc<T>> {
        self.each(kind, |one| one.listed().ok())
    }

    /// Like [`Self::typed`], for the resources whose name begins with `prefix`.
    pub fn typed_below<T: Typed>(&self, kind: Kind, prefix: &str) -> Vec<Arc<T>> {
        let resources = self.resources.read();
        let from = resources.get(&kind).into_iter().flat_map(|all| all.range(prefix.to_owned()..));
        from.take_while(|(name, _)| name.starts_with(prefix))
            .filter_map(|(_, kept)| kept.listed().ok())
            .collect()
    }

    /// Returns the names of a kind that `fits` accepts.
    pub fn names(&self, kind: Kind, fits: impl Fn(&str) -> bool) -> Vec<String> {
        self.resources
            .read()
            .get(&kind)
            .into_iter()
            .flat_map(BTreeMap::keys)
            .filter(|name| fits(name))
            .cloned()
            .collect()
    }

    /// Returns the names of the resources of a kind that contain a text, which must be in lower
    /// case.
    pub fn mentioning(&self, kind: Kind, wanted: &str) -> Vec<String> {
        let resources = self.resources.read();
        let found = resources
            .get(&kind)
            .into_iter()
            .flatten()
            .filter(|(_, kept)| wanted.is_empty() || kept.mentions(wanted));
        found.map(|(name, _)| name.clone()).collect()
    }

    /// Returns the result of `compute`, which reads only resources of these kinds and the present
    /// minute. It is reused for the same key until one of those changes.
    pub fn derived<T: Send + Sync + 'static>(
        &self,
        key: String,
        kinds: &'static [Kind],
        compute: impl FnOnce() -> T,
    ) -> Arc<T> {
        self.known(&key).unwrap_or_else(|| self.keep(key, kinds, compute))
    }

    fn known<T: Send + Sync + 'static>(&self, key: &str) -> Option<Arc<T>> {
        let (mut all, minute) = (self.derived.lock(), now() / 60_000);
        all.retain(|_, derived| derived.minute == minute);
        Arc::clone(&all.get(key)?.value).downcast().ok()
    }

    fn keep<T: Send + Sync + 'static>(
        &self,
        key: String,
        kinds: &'static [Kind],
        compute: impl FnOnce() -> T,
    ) -> Arc<T> {
        let (minute, value) = (now() / 60_000, Arc::new(compute()));
        self.derived
            .lock()
            .insert(key, Derived { kinds, minute, value: Arc::clone(&value) as Shared });
        value
    }

    /// Returns all resources of a kind. That is slow for orders, statements and catalogue entries.
    pub fn every(&self, kind: Kind) -> Vec<Arc<Resource>> {
        self.each(kind, CachedResource::resource)
    }

    fn each<T>(&self, kind: Kind, read: impl Fn(&CachedResource) -> Option<T>) -> Vec<T> {
        let resources = self.resources.read();
        resources.get(&kind).into_iter().flat_map(BTreeMap::values).filter_map(read).collect()
    }

    /// Returns all resources of a kind that belong to a workload.
    pub fn of_workload(&self, kind: Kind, workload: &str) -> Vec<Arc<Resource>> {
        let mut all = self.every(kind);
        all.retain(|one| one.spec["workload"] == workload);
        all
    }

    /// Returns the number of resources of each kind.
    pub fn counts(&self) -> BTreeMap<Kind, usize> {
        self.resources.read().iter().map(|(kind, all)| (*kind, all.len())).collect()
    }
}

fn put(resources: &mut Resources, resource: Resource) {
    let (kind, name) = (resource.kind, resource.metadata.name.clone());
    resources.entry(kind).or_default().insert(name, CachedResource::new(resource));
}

impl Lists for Mirror {
    async fn all(&self, kind: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
        Ok(self.every(kind))
    }

    async fn all_typed<T: Typed>(&self, kind: Kind) -> Result<Vec<Arc<T>>, Failure> {
        let resources = self.resources.read();
        resources
            .get(&kind)
            .into_iter()
            .flat_map(BTreeMap::values)
            .map(CachedResource::listed)
            .collect()
    }

    async fn remembered<T: Send + Sync + 'static>(
        &self,
        key: String,
        kinds: &'static [Kind],
        compute: impl Future<Output = Result<T, Failure>>,
    ) -> Result<Arc<T>, Failure> {
        match self.known(&key) {
            Some(known) => Ok(known),
            // A mirror answers at once, so no change can arrive in between.
            None => compute.await.map(|value| self.keep(key, kinds, || value)),
        }
    }

    async fn named<T: Typed>(&self, kind: Kind, name: &str) -> Result<Option<Arc<T>>, Failure> {
        self.resources
            .read()
            .get(&kind)
            .and_then(|all| all.get(name))
            .map(CachedResource::parsed)
            .transpose()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    fn entry(title: &str) -> Resource {
        let at = "2026-11-22T16:04:31.000Z";
        let metadata = json!({"name": "a", "resourceVersion": 1, "created": at, "changed": at});
        let spec = json!({"organisation": "o", "schemaVersion": 1, "document": {"title": title}});
        from_value(json!({"apiVersion": "verbund.de/v1", "kind": "CatalogueEntry", "metadata": metadata, "spec": spec}))
            .unwrap()
    }

    fn mirror() -> Mirror {
        let mirror = Mirror::default();
        mirror.see(Watched::Resource(Box::new(entry("Alt"))));
        mirror.see(Watched::Live);
        mirror
    }

    #[test]
    fn packed_resource_reads_back_whole() {
        let mirror = mirror();
        assert_eq!(*mirror.one(Kind::CatalogueEntry, "a").unwrap(), entry("Alt"));
        assert_eq!(mirror.mentioning(Kind::CatalogueEntry, "alt"), ["a"]);
    }

    #[test]
    fn cached_value_is_computed_again_after_its_resources_change() {
        let mirror = mirror();
        let read = || mirror.cards()[0].title.clone();
        let title = || mirror.derived("title".to_owned(), &[Kind::CatalogueEntry], read);
        assert_eq!(*title(), "Alt");
        let event = from_value(
            json!({"index": 2, "part": 0, "change": "updated", "resource": entry("Neu")}),
        );
        mirror.see(Watched::Change(event.unwrap()));
        assert_eq!(*title(), "Neu");
    }
}
