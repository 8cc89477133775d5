//! The entries of the service catalogue: offers that can be ordered, and drafts with a free form.

mod document;
pub mod facts;

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Map, Value};
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_machine::{offer_digest, offer_of};
use verbund_model::catalogue::{CatalogueVersion, Decimal, LifeCycle, Offer, OfferVersion, Unit};
use verbund_model::id::ResourceKey as _;
use verbund_model::local::Date;
use verbund_model::resource::{CatalogueEntry, Millis, Network};
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, Hash, OrgName};
use verbund_texts::t;

pub(crate) use self::document::{checked, stays_draft};
pub use self::document::{doubts, two_readings};
use crate::cache::lists::Lists;
use crate::resource;

/// An entry with its offer.
#[derive(Deserialize)]
#[serde(from = "CatalogueEntry")]
pub struct Entry {
    pub name: CatalogueName,
    pub provider: OrgName,
    /// `None` for a draft.
    pub offer: Option<Arc<Offer>>,
    /// An order names it, so that it binds only to this content.
    pub digest: Hash,
}

impl From<CatalogueEntry> for Entry {
    fn from(entry: CatalogueEntry) -> Self {
        Self {
            offer: offer_of(&entry).map(Arc::new),
            digest: offer_digest(&entry.organisation, &entry.document),
            name: entry.name,
            provider: entry.organisation,
        }
    }
}

/// What lists and searches need of an entry. It takes a fraction of the offer's memory.
pub struct Card {
    pub name: CatalogueName,
    pub provider: OrgName,
    pub title: String,
    pub summary: String,
    pub zone: String,
    pub schutzbedarf: String,
    pub category: String,
    /// Name, provider and all values of the document, in lower case.
    pub words: Box<str>,
    /// `None` for a draft.
    pub offered: Option<Offered>,
}

/// The part of a [`Card`] that only offers have.
pub struct Offered {
    pub networks: Vec<Network>,
    /// The lowest monthly price of its plans. A plan without one counts as zero.
    pub monthly: Decimal,
    /// Whether the plans have other prices, or different monthly ones.
    pub costs_more: bool,
    dates: (Date, Option<Date>, Date),
}

impl Offered {
    fn of(offer: &Offer) -> Self {
        let all = offer.plans.iter().map(|plan| plan.price(Unit::Month).unwrap_or_default());
        let all: BTreeSet<Decimal> = all.collect();
        let mut prices = offer.plans.iter().flat_map(|plan| &plan.prices);
        let has_others = prices
            .any(|one| one.euros > Decimal::ZERO && Unit::named(&one.unit) != Some(Unit::Month));

        Self {
            networks: offer.promises.networks.iter().copied().collect(),
            monthly: all.first().copied().unwrap_or_default(),
            costs_more: has_others || all.len() > 1,
            dates: (offer.orderable_from, offer.orderable_until, offer.supported_until),
        }
    }

    #[must_use]
    pub fn life_cycle(&self, now: Millis) -> LifeCycle {
        LifeCycle::at(self.dates, now)
    }
}

impl From<&CatalogueEntry> for Card {
    fn from(entry: &CatalogueEntry) -> Self {
        let document = entry.document.to_value();
        let text = |names: &[&str]| {
            let mut fields = [&document, &document["promises"]]
                .into_iter()
                .filter_map(Value::as_object)
                .flatten();
            let found = fields
                .find(|(name, _)| names.iter().any(|wanted| name.eq_ignore_ascii_case(wanted)));
            found.and_then(|(_, value)| value.as_str()).map(str::to_owned)
        };

        let offered = offer_of(entry).as_ref().map(Offered::of);
        let mut words = format!("{} {}", entry.name, entry.organisation);
        // All offers have the same field names. In a draft, they are the author's words.
        add_words(&mut words, &document, offered.is_none());

        Self {
            title: text(&["titel", "title", "name", "bezeichnung"])
                .unwrap_or_else(|| entry.name.to_string()),
            summary: text(&["kurzbeschreibung", "beschreibung", "summary", "description"])
                .unwrap_or_default(),
            zone: text(&["zone"]).unwrap_or_default(),
            schutzbedarf: text(&["schutzbedarf"]).unwrap_or_default(),
            category: text(&["kategorie", "category"]).unwrap_or_default(),
            words: words.to_lowercase().as_str().into(),
            offered,
            name: entry.name.clone(),
            provider: entry.organisation.clone(),
        }
    }
}

fn add_words(words: &mut String, value: &Value, with_names: bool) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                words.extend([" ", name].into_iter().filter(|_| with_names));
                add_words(words, value, with_names);
            }
        }
        Value::Array(items) => items.iter().for_each(|item| add_words(words, item, with_names)),
        Value::String(text) => words.extend([" ", text]),
        other => words.extend([" ", &other.to_string()]),
    }
}

/// A version of an entry.
#[derive(Clone)]
pub struct Published {
    pub provider: OrgName,
    pub offer: Arc<Offer>,
    pub digest: Hash,
}

/// Like [`published`], without the digest.
pub async fn offer(
    lists: &impl Lists,
    name: &CatalogueName,
    version: Option<&OfferVersion>,
) -> Result<(OrgName, Arc<Offer>), Failure> {
    published(lists, name, version).await.map(|found| (found.provider, found.offer))
}

/// Returns the present version of an entry, or the given one. Fails for a draft.
pub async fn published(
    lists: &impl Lists,
    name: &CatalogueName,
    version: Option<&OfferVersion>,
) -> Result<Published, Failure> {
    let entry = lists.named::<Entry>(Kind::CatalogueEntry, name.as_str()).await?;
    if let Some(Entry { provider, offer: Some(offer), digest, .. }) = entry.as_deref()
        && version.is_none_or(|version| *version == offer.version)
    {
        return Ok(Published {
            provider: provider.clone(),
            offer: Arc::clone(offer),
            digest: *digest,
        });
    }

    let Some(version) = version else {
        let draft = || {
            Failure::new(t!("catalogue-draft", entry = name.as_str()))
                .of_kind(ProblemKind::NotFound)
        };
        return Err(if entry.is_some() {
            draft()
        } else {
            resource::none(Kind::CatalogueEntry, name.as_str())
        });
    };

    let key = (name.clone(), version.clone()).text();
    let earlier = lists.named::<CatalogueVersion>(Kind::CatalogueVersion, &key).await?;
    let earlier = earlier.and_then(|old| {
        let digest = offer_digest(&old.organisation, &old.document);
        let offer = Arc::new(Offer::read(&old.document)?);
        Some(Published { provider: old.organisation.clone(), offer, digest })
    });
    earlier.ok_or_else(|| resource::none(Kind::CatalogueVersion, &key))
}

/// Returns the values of a plan's parameters, with the defaults for those that are not given.
#[must_use]
pub fn with_defaults(
    plan: &verbund_model::catalogue::ServicePlan,
    given: &Map<String, Value>,
) -> Map<String, Value> {
    let defaults = plan
        .parameters
        .properties
        .iter()
        .filter_map(|(name, one)| Some((name.clone(), one.default.clone()?)));
    defaults.chain(given.clone()).collect()
}
