//! A copy of resources that a watch keeps up to date, for processes that run for a long time.

use std::any::Any;
use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::rc::Rc;
use std::time::Duration;

use serde::de::DeserializeOwned;
use verbund_api::port::Consistency;
use verbund_model::view::{Change, Kind, Resource};

use crate::client::{Client, Watched};
use crate::failure::Failure;
use crate::from_resource;
use crate::lists::Lists;

/// How often to check that the watched site still answers, and how long to wait after a watch has failed.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);

type Resources = BTreeMap<Kind, BTreeMap<String, CachedResource>>;

/// A resource and its parsed form. It is parsed when it is first needed.
struct CachedResource {
    resource: Rc<Resource>,
    typed: OnceCell<Option<Rc<dyn Any>>>,
}

impl CachedResource {
    /// Returns `None` if this program cannot parse the resource, for example because the federation runs a newer release.
    fn typed<T: DeserializeOwned + 'static>(&self) -> Option<Rc<T>> {
        let read = || from_resource::<T>(&self.resource).ok().map(|value| Rc::new(value) as Rc<dyn Any>);
        self.typed.get_or_init(read).clone()?.downcast().ok()
    }

    /// Parses the resource again if it could not be parsed, to return the reason.
    fn parsed<T: DeserializeOwned + 'static>(&self) -> Result<Rc<T>, Failure> {
        self.typed().map_or_else(|| from_resource(&self.resource).map(Rc::new), Ok)
    }
}

/// All readers of a kind must ask for the same type.
#[derive(Default)]
pub struct Mirror {
    resources: RefCell<Resources>,
    /// The first state of a new watch, until it is complete.
    arriving: RefCell<Resources>,
}

impl Mirror {
    /// Drops the incomplete first state of an earlier watch.
    pub fn begin_watch(&self) {
        self.arriving.take();
    }

    pub fn see(&self, item: Watched) {
        match item {
            Watched::Resource(resource) => put(&mut self.arriving.borrow_mut(), *resource),
            Watched::Live => drop(self.resources.replace(self.arriving.take())),
            Watched::Change(event) if event.change == Change::Deleted => {
                let mut resources = self.resources.borrow_mut();
                resources.entry(event.resource.kind).or_default().remove(&event.resource.metadata.name);
            }
            Watched::Change(event) => put(&mut self.resources.borrow_mut(), event.resource),
        }
    }

    /// Keeps resources of these kinds up to date, through any site that answers. Calls `changed` with each changed resource,
    /// and with `None` when all may have changed. Returns only if the watch fails.
    pub async fn follow(&self, client: &Client, kinds: &[Kind], changed: impl Fn(Option<(Kind, String)>)) -> Failure {
        loop {
            self.begin_watch();
            let each = |item: Watched| {
                let name = match &item {
                    Watched::Resource(_) => None,
                    Watched::Live => Some(None),
                    Watched::Change(event) => Some(Some((event.resource.kind, event.resource.metadata.name.clone()))),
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
                Err(failure) = client.watch_at(Consistency::Linearizable, kinds, None, each) => return failure,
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
        !self.resources.borrow().is_empty()
    }

    pub fn one(&self, kind: Kind, name: &str) -> Option<Rc<Resource>> {
        self.resources.borrow().get(&kind)?.get(name).map(|kept| Rc::clone(&kept.resource))
    }

    /// Returns a resource, parsed as `T`, the type of its kind.
    pub fn one_typed<T: DeserializeOwned + 'static>(&self, kind: Kind, name: &str) -> Option<Rc<T>> {
        self.resources.borrow().get(&kind)?.get(name)?.typed()
    }

    /// Returns all resources of a kind that can be parsed as `T`, the type of the kind. Those of a newer release may be
    /// left out.
    pub fn typed<T: DeserializeOwned + 'static>(&self, kind: Kind) -> Vec<Rc<T>> {
        let resources = self.resources.borrow();
        resources.get(&kind).into_iter().flat_map(BTreeMap::values).filter_map(CachedResource::typed).collect()
    }

    /// Returns all resources of a kind.
    pub fn every(&self, kind: Kind) -> Vec<Rc<Resource>> {
        let resources = self.resources.borrow();
        resources.get(&kind).into_iter().flat_map(BTreeMap::values).map(|kept| Rc::clone(&kept.resource)).collect()
    }

    /// Returns all resources of a kind that belong to a workload.
    pub fn of_workload(&self, kind: Kind, workload: &str) -> Vec<Rc<Resource>> {
        let mut all = self.every(kind);
        all.retain(|one| one.spec["workload"] == workload);
        all
    }

    /// Returns the number of resources of each kind.
    pub fn counts(&self) -> BTreeMap<Kind, usize> {
        self.resources.borrow().iter().map(|(kind, all)| (*kind, all.len())).collect()
    }
}

fn put(resources: &mut Resources, resource: Resource) {
    let (kind, name) = (resource.kind, resource.metadata.name.clone());
    let cached = CachedResource { resource: Rc::new(resource), typed: OnceCell::new() };
    resources.entry(kind).or_default().insert(name, cached);
}

impl Lists for Mirror {
    async fn all(&self, kind: Kind) -> Result<Vec<Rc<Resource>>, Failure> {
        Ok(self.every(kind))
    }

    async fn all_typed<T: DeserializeOwned + 'static>(&self, kind: Kind) -> Result<Vec<Rc<T>>, Failure> {
        let resources = self.resources.borrow();
        resources.get(&kind).into_iter().flat_map(BTreeMap::values).map(CachedResource::parsed).collect()
    }

    async fn named<T: DeserializeOwned + 'static>(&self, kind: Kind, name: &str) -> Result<Option<Rc<T>>, Failure> {
        self.resources.borrow().get(&kind).and_then(|all| all.get(name)).map(CachedResource::parsed).transpose()
    }
}
