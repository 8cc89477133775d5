//! The entries of the service catalogue: offers that can be ordered, and drafts with a free form.

pub mod facts;

use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_model::catalogue::{CatalogueVersion, Category, Offer, OfferVersion};
use verbund_model::id::ResourceKey as _;
use verbund_model::resource::{CatalogueEntry, Schutzbedarf, Zone};
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, Document, OrgName};
use verbund_texts::t;

use crate::cache::lists::Lists;
use crate::documents::document;
use crate::resource;

/// An entry with what lists and searches need of it.
#[derive(Deserialize)]
#[serde(from = "CatalogueEntry")]
pub struct Entry {
    pub name: CatalogueName,
    pub provider: OrgName,
    /// `None` for a draft.
    pub offer: Option<Arc<Offer>>,
    pub title: String,
    pub summary: String,
    pub zone: String,
    pub schutzbedarf: String,
    pub category: String,
    /// Name, provider and all values of the document, in lower case.
    pub words: String,
}

impl From<CatalogueEntry> for Entry {
    fn from(entry: CatalogueEntry) -> Self {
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

        let offer = verbund_machine::offer_of(&entry).map(Arc::new);
        let mut words = format!("{} {}", entry.name, entry.organisation);
        // All offers have the same field names. In a draft, they are the author's words.
        add_words(&mut words, &document, offer.is_none());

        Self {
            title: text(&["titel", "title", "name", "bezeichnung"])
                .unwrap_or_else(|| entry.name.to_string()),
            summary: text(&["kurzbeschreibung", "beschreibung", "summary", "description"])
                .unwrap_or_default(),
            zone: text(&["zone"]).unwrap_or_default(),
            schutzbedarf: text(&["schutzbedarf"]).unwrap_or_default(),
            category: text(&["kategorie", "category"]).unwrap_or_default(),
            words: words.to_lowercase(),
            offer,
            name: entry.name,
            provider: entry.organisation,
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

/// Returns the document of an offer, with the values that a draft has. The provider fills in the
/// empty fields.
#[must_use]
pub fn outline(draft: Option<&Entry>) -> Value {
    fn known<T: serde::Serialize>(all: &[T], text: Option<&String>) -> Value {
        let plain = |word: &str| word.to_lowercase().replace(['_', ' '], "-");
        let same = |word: &Value| word.as_str().map(plain) == text.map(|text| plain(text));
        all.iter().map(|one| json!(one)).find(same).unwrap_or_default()
    }

    let text = |of: fn(&Entry) -> &String| draft.map(of).filter(|text| !text.is_empty());
    let (zone, schutzbedarf) = (
        known(Zone::ALL, text(|it| &it.zone)),
        known(Schutzbedarf::ALL, text(|it| &it.schutzbedarf)),
    );

    json!({
        "title": text(|it| &it.title), "summary": text(|it| &it.summary), "category": known(Category::ALL, text(|it| &it.category)),
        "version": "1", "orderableFrom": null, "supportedUntil": null, "includes": [],
        "promises": {"zone": zone, "schutzbedarf": schutzbedarf, "confidentiality": null, "stage": null, "networks": []},
        "protection": null, "dependsOn": [], "subcontractors": [], "licences": [], "exportFormats": [],
        "documentation": null,
        "service": {"hours": null, "reactionMinutes": null, "recoveryMinutes": null, "availability": null},
        "support": {"desk": null, "changes": null},
        "terms": {"minimumMonths": 0, "noticeDays": 0, "retentionDays": 30},
        "plans": [{"name": "standard", "summary": null, "approval": "manual", "prices": [{"unit": "month", "euros": null}]}],
    })
}

/// Checks the form of a document that is meant as an offer. Fails with the path of each mistake.
pub(crate) fn check_document(schema_version: u32, document: &Document) -> Result<(), String> {
    if !Offer::is_meant(schema_version, document) {
        return Ok(());
    }
    document::names::read::<Offer>("spec.document", &document.to_value()).map(drop)
}

/// Returns a warning if an entry has the schema version of offers, but is a draft.
pub(crate) fn stays_draft(
    name: &CatalogueName,
    schema_version: u32,
    document: &Document,
) -> Option<String> {
    let is_draft = schema_version == Offer::SCHEMA && !Offer::is_meant(schema_version, document);
    is_draft.then(|| t!("catalogue-stays-draft", entry = name.as_str()))
}

/// Returns the provider and the offer of an entry, in its present version or in the given one.
/// Fails for a draft.
pub async fn offer(
    lists: &impl Lists,
    name: &CatalogueName,
    version: Option<&OfferVersion>,
) -> Result<(OrgName, Arc<Offer>), Failure> {
    let entry = lists.named::<Entry>(Kind::CatalogueEntry, name.as_str()).await?;
    let present =
        entry.as_ref().and_then(|entry| Some((entry.provider.clone(), entry.offer.clone()?)));
    if let Some(present) =
        present.filter(|(_, offer)| version.is_none_or(|version| *version == offer.version))
    {
        return Ok(present);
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
    let earlier = earlier
        .and_then(|old| Some((old.organisation.clone(), Arc::new(Offer::read(&old.document)?))));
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
