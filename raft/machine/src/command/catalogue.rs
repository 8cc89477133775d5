//! The entries of the service catalogue (Servicekatalog), and their earlier versions.

use verbund_model::catalogue::{CatalogueVersion, Offer, OfferVersion};
use verbund_model::phrase::{self};
use verbund_model::resource::CatalogueEntry;
use verbund_model::{Accepted, CatalogueName, Document, Hash, OrgName, Refusal};

use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::ORDERS;
use crate::limits::{KEPT_VERSIONS, MAX_CATALOGUE_ENTRIES, MAX_DOCUMENT};
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn apply_catalogue_entry(
        &mut self,
        name: &CatalogueName,
        organisation: &OrgName,
        schema_version: u32,
        document: &Document,
    ) -> Decision {
        within(phrase::document, document.len() as u64, MAX_DOCUMENT)?;
        let entry = CatalogueEntry {
            name: name.clone(),
            organisation: organisation.clone(),
            schema_version,
            document: document.clone(),
        };

        match self.state.find::<CatalogueEntry>(name) {
            Some(old) if old.value == entry => {
                return Ok(Accepted::Unchanged { version: old.version });
            }
            Some(old) if old.value.organisation != *organisation => {
                let owner = &old.value.organisation;
                return Err(conflict(phrase::entry_of_another(name, owner)));
            }
            Some(_) => {}
            None => {
                let count = self.state.index.counts_of(organisation).catalogue_entries;
                within(phrase::entries_of_organisation, count + 1, MAX_CATALOGUE_ENTRIES)?;
            }
        }
        let offer = self.state.checked_offer(&entry)?;

        self.keep_version(name, offer.as_ref().map(|offer| &offer.version));
        self.put(entry);
        self.forget_versions(name);
        Ok(self.changed())
    }

    pub(crate) fn delete_catalogue_entry(&mut self, name: &CatalogueName) -> Decision {
        self.existing::<CatalogueEntry>(name)?;
        self.remove_entry(name);
        Ok(self.changed())
    }

    /// Deletes an entry. The versions to which orders refer stay.
    pub(super) fn remove_entry(&mut self, name: &CatalogueName) {
        self.keep_version(name, None);
        self.delete::<CatalogueEntry>(name);
        self.forget_versions(name);
    }

    /// Adds the entry's present version to its history, unless the `next` document has the same
    /// version.
    fn keep_version(&mut self, name: &CatalogueName, next: Option<&OfferVersion>) {
        if let Some((entry, offer)) =
            self.state.offered(name).filter(|(_, offer)| Some(&offer.version) != next)
        {
            let (organisation, document) = (entry.organisation.clone(), entry.document.clone());
            self.put(CatalogueVersion {
                entry: name.clone(),
                version: offer.version,
                organisation,
                document,
            });
        }
        if let Some(next) = next {
            self.delete::<CatalogueVersion>(&(name.clone(), next.clone()));
        }
    }

    /// Deletes earlier versions without orders, except the latest ones of the organisation that has
    /// the entry.
    pub(super) fn forget_versions(&mut self, name: &CatalogueName) {
        let owner = self.state.catalogue_entry(name).map(|entry| &entry.value.organisation);
        let keys = self
            .state
            .index
            .orders
            .versions
            .of(name)
            .into_iter()
            .map(|version| (name.clone(), version));
        let mut unused: Vec<_> = keys
            .filter(|key| self.state.index.orders.of_version.count(key) == 0)
            .filter_map(|key| {
                let held = self.state.catalogue_version(&key)?;
                Some((Some(&held.value.organisation) == owner, held.version, key))
            })
            .collect();
        unused.sort();
        let kept = unused.iter().filter(|(is_owners, ..)| *is_owners).count().min(KEPT_VERSIONS);
        unused.truncate(unused.len() - kept);
        unused.iter().for_each(|(.., key)| self.delete::<CatalogueVersion>(key));
    }
}

impl State {
    /// Returns an entry with its offer. `None` if it is a draft.
    pub(crate) fn offered(&self, name: &CatalogueName) -> Option<(&CatalogueEntry, Offer)> {
        let entry = &self.catalogue_entry(name).filter(|_| self.format() >= ORDERS)?.value;
        Some((entry, offer_of(entry)?))
    }

    /// Returns the present or an earlier version of an entry.
    pub(crate) fn offer(&self, name: &CatalogueName, version: &OfferVersion) -> Option<Offer> {
        match self.catalogue_version(&(name.clone(), version.clone())) {
            Some(earlier) => Offer::read(&earlier.value.document),
            None => {
                self.offered(name).map(|(_, offer)| offer).filter(|offer| offer.version == *version)
            }
        }
    }

    /// Returns the digest of the present or an earlier version of an entry.
    pub(crate) fn offer_digest(
        &self,
        name: &CatalogueName,
        version: &OfferVersion,
    ) -> Option<Hash> {
        match self.catalogue_version(&(name.clone(), version.clone())) {
            Some(earlier) => {
                Some(offer_digest(&earlier.value.organisation, &earlier.value.document))
            }
            None => self
                .offered(name)
                .map(|(entry, _)| offer_digest(&entry.organisation, &entry.document)),
        }
    }

    /// Returns the offer in an entry that is being applied, or `None` for a draft. Fails if it
    /// breaks a rule.
    fn checked_offer(&self, entry: &CatalogueEntry) -> Result<Option<Offer>, Refusal> {
        if self.format() < ORDERS || !Offer::is_meant(entry.schema_version, &entry.document) {
            return Ok(None);
        }
        let offer = Offer::read(&entry.document)
            .ok_or_else(|| invalid("document", phrase::not_an_offer()))?;
        super::offer_form::check(&offer)?;
        self.check_relations(entry, &offer)?;
        let key = (entry.name.clone(), offer.version.clone());
        if self.index.orders.of_version.count(&key) > 0 {
            let other_provider = self
                .catalogue_version(&key)
                .is_some_and(|old| old.value.organisation != entry.organisation);
            let ordered = self
                .offer(&key.0, &key.1)
                .map(|old| Offer { orderable_until: offer.orderable_until, ..old });
            if other_provider || ordered.as_ref() != Some(&offer) {
                return Err(invalid(
                    "document.version",
                    phrase::version_has_orders(&offer.version),
                ));
            }
        }
        Ok(Some(offer))
    }
}

/// Returns the offer of an entry, or `None` if the entry is a draft. Entries from before log format
/// 6 were never checked, so this checks the form again.
#[must_use]
pub fn offer_of(entry: &CatalogueEntry) -> Option<Offer> {
    let offer = (entry.schema_version == Offer::SCHEMA).then(|| Offer::read(&entry.document))??;
    super::offer_form::check(&offer).is_ok().then_some(offer)
}

/// Returns the digest by which an order names exactly the offer that its customer has seen.
#[must_use]
pub fn offer_digest(provider: &OrgName, document: &Document) -> Hash {
    verbund_identity::sha256(format!("{provider}\n{}", document.as_str()).as_bytes())
}
