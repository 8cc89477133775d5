//! One resource in a mirror. Kinds with many thousands of resources are packed, because a tree of
//! JSON takes ten times the memory. Workloads lack their manifests.

use std::any::Any;
use std::sync::{Arc, OnceLock};

use serde::Serialize;
use serde::de::DeserializeOwned;
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_machine::{Held, Object};
use verbund_model::catalogue::{MonthlyStatement, Order, SealedPart};
use verbund_model::resource::{CatalogueEntry, Der, Millis, Versioned};
use verbund_model::view::{Kind, Resource};
use verbund_texts::millis_of;

use crate::cache::lists::Typed;
use crate::services::catalogue::Card;

pub(super) type Shared = Arc<dyn Any + Send + Sync>;

pub(super) struct CachedResource {
    stored: Stored,
    /// The form for lists. `None` if this program cannot parse the resource, for example because the
    /// federation runs a newer release.
    listed: OnceLock<Option<Shared>>,
}

enum Stored {
    Tree(Arc<Resource>),
    Entry(Versioned<Packed>, Arc<Card>),
    Order(Versioned<Packed>),
    Statement(Versioned<Arc<MonthlyStatement>>),
}

/// A value in the binary form of the state, compressed.
struct Packed(Box<[u8]>);

impl Packed {
    const LEVEL: u8 = 3;

    fn of(value: &impl Serialize) -> Option<Self> {
        let bytes = postcard::to_vec(value).ok()?;
        Some(Self(miniz_oxide::deflate::compress_to_vec(&bytes, Self::LEVEL).as_slice().into()))
    }

    fn bytes(&self) -> Option<Vec<u8>> {
        miniz_oxide::inflate::decompress_to_vec(&self.0).ok()
    }

    fn read<T: DeserializeOwned>(&self) -> Option<T> {
        postcard::from_bytes(&self.bytes()?).ok()
    }
}

impl CachedResource {
    pub(super) fn new(resource: Resource) -> Self {
        Self::packed(&resource).unwrap_or_else(|| Self::tree(resource))
    }

    fn tree(resource: Resource) -> Self {
        Self { stored: Stored::Tree(Arc::new(resource)), listed: OnceLock::new() }
    }

    fn packed(resource: &Resource) -> Option<Self> {
        let (stored, listed): (_, Option<Shared>) = match resource.kind {
            Kind::CatalogueEntry => {
                let entry: CatalogueEntry = from_resource(resource).ok()?;
                (
                    Stored::Entry(
                        versioned(resource, Packed::of(&entry)?)?,
                        Arc::new((&entry).into()),
                    ),
                    None,
                )
            }
            Kind::Order => {
                let order: Order = from_resource(resource).ok()?;
                let stored = Stored::Order(versioned(resource, Packed::of(&order)?)?);
                (stored, Some(Arc::new(without_sealed_parts(order))))
            }
            Kind::Statement => {
                // The clone has no spare capacity.
                let statement =
                    Arc::new(from_resource::<MonthlyStatement>(resource).as_ref().ok()?.clone());
                (Stored::Statement(versioned(resource, Arc::clone(&statement))?), Some(statement))
            }
            _ => return None,
        };
        Some(Self { stored, listed: listed.map_or_else(OnceLock::new, |one| Some(one).into()) })
    }

    pub(super) fn resource(&self) -> Option<Arc<Resource>> {
        let object = match &self.stored {
            Stored::Tree(resource) => return Some(Arc::clone(resource)),
            Stored::Entry(all, _) => Object::CatalogueEntry(held(all, all.value.read()?)),
            Stored::Order(all) => Object::Order(held(all, all.value.read()?)),
            Stored::Statement(all) => Object::Statement(held(all, (*all.value).clone())),
        };
        Some(Arc::new(object.render()))
    }

    /// Returns the version, and the time of the last change.
    pub(super) fn version(&self) -> (u64, Millis) {
        match &self.stored {
            Stored::Tree(one) => (
                one.metadata.resource_version,
                millis_of(&one.metadata.changed).unwrap_or_default(),
            ),
            Stored::Entry(all, _) | Stored::Order(all) => (all.version, all.changed),
            Stored::Statement(all) => (all.version, all.changed),
        }
    }

    pub(super) fn card(&self) -> Option<Arc<Card>> {
        if let Stored::Entry(_, card) = &self.stored { Some(Arc::clone(card)) } else { None }
    }

    /// Returns the whole resource as `T`. A packed one is not kept in that form.
    pub(super) fn parsed<T: Typed>(&self) -> Result<Arc<T>, Failure> {
        match self.stored {
            Stored::Tree(_) | Stored::Statement(_) => self.listed(),
            Stored::Entry(..) | Stored::Order(_) => self.read(),
        }
    }

    /// Returns the resource as `T`, and keeps that. An order lacks its sealed parts.
    pub(super) fn listed<T: Typed>(&self) -> Result<Arc<T>, Failure> {
        let kept = self.listed.get_or_init(|| self.read::<T>().ok().map(|value| value as Shared));
        // Reading it again returns the reason for a failure.
        kept.clone().and_then(|kept| kept.downcast().ok()).map_or_else(|| self.read(), Ok)
    }

    fn read<T: Typed>(&self) -> Result<Arc<T>, Failure> {
        let resource =
            self.resource().ok_or_else(|| Failure::internal("cannot unpack a resource"))?;
        from_resource(&resource).map(Arc::new)
    }

    /// Returns true if the resource contains a text, which must be in lower case.
    pub(super) fn mentions(&self, wanted: &str) -> bool {
        let says = |text: &str| text.to_lowercase().contains(wanted);
        let json = |text: serde_json::Result<String>| text.is_ok_and(|text| says(&text));
        let tree = |one: &Resource| {
            says(&one.metadata.name) || says(&one.spec.to_string()) || says(&one.status.to_string())
        };

        match &self.stored {
            Stored::Tree(one) => tree(one),
            Stored::Entry(all, _) => {
                all.value.bytes().is_some_and(|bytes| says(&String::from_utf8_lossy(&bytes)))
            }
            Stored::Order(_) => {
                self.listed::<Order>().is_ok_and(|one| json(serde_json::to_string(&*one)))
            }
            Stored::Statement(all) => json(serde_json::to_string(&*all.value)),
        }
    }
}

fn versioned<T>(Resource { metadata, .. }: &Resource, value: T) -> Option<Versioned<T>> {
    let (created, changed) = (millis_of(&metadata.created)?, millis_of(&metadata.changed)?);
    Some(Versioned { version: metadata.resource_version, created, changed, value })
}

fn held<S, T>(like: &Versioned<S>, value: T) -> Held<T> {
    Arc::new(Versioned {
        version: like.version,
        created: like.created,
        changed: like.changed,
        value,
    })
}

fn without_sealed_parts(mut order: Order) -> Order {
    let wanted = order.wanted.iter_mut().map(|wanted| &mut wanted.request);
    for part in wanted.chain(&mut order.access).chain([&mut order.request]) {
        *part = SealedPart { ciphertext: Der(Vec::new()), recipients: [].into() };
    }
    order
}
