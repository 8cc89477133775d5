//! Tracks which sites know a secret. The log cannot compare sealed values, and a new revision often
//! repeats some. So a site stays in `exposed` until the owner confirms that she has replaced them.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Bundle, Replacement, SealedSecret, Standing};
use verbund_model::{Accepted, SecretName, SiteName, WorkloadName, phrase};

use crate::command_context::{CommandContext, Decision, conflict};
use crate::format::CONFIRMED_REPLACEMENTS;
use crate::object::label;
use crate::state::State;
use crate::table::Row;

type Key = (WorkloadName, SecretName);
type Sites = BTreeSet<SiteName>;

/// How the values of a revision relate to those before it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Values {
    Same,
    /// Any of them may have stayed.
    Changed,
    /// They are a key that an agent has just generated, or are not confidential.
    Harmless,
}

/// The sites in a secret's `exposed` that could open only its earlier values. Never empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EarlierReaders(Sites);

impl Row for EarlierReaders {
    const TAG: u8 = 99;
    type Key = Key;
}

impl State {
    /// Returns the sites that could open the present values of a secret.
    #[must_use]
    pub fn present_readers(&self, secret: &SealedSecret) -> Sites {
        &secret.exposed - &self.earlier_readers(&(secret.workload.clone(), secret.name.clone()))
    }

    pub(super) fn earlier_readers(&self, key: &Key) -> Sites {
        self.tables.earlier_readers.get(key).map(|row| row.0.clone()).unwrap_or_default()
    }

    /// Returns the sites that may already know values of the next revision, and those among them
    /// that could open only earlier values.
    pub(super) fn exposure_before(&self, key: &Key, values: Values) -> (Sites, Sites) {
        let of = |key: &Key| self.secret(key).map(|held| held.value.exposed.clone());
        let exposed = match values {
            Values::Same => return (of(key).unwrap_or_default(), self.earlier_readers(key)),
            Values::Changed if self.format() >= CONFIRMED_REPLACEMENTS => {
                self.predecessors(key).iter().filter_map(of).flatten().collect()
            }
            Values::Changed | Values::Harmless => Sites::new(),
        };
        (exposed.clone(), exposed)
    }

    /// Returns the secrets whose values a new revision may repeat. A changed bundle gets a new
    /// name, and so does a changed part of the manifests' Secrets.
    fn predecessors(&self, key: &Key) -> Vec<Key> {
        let (workload, name) = key;
        let names = if Bundle::is_name(name.as_str()) {
            Vec::from_iter(
                self.workload(workload).and_then(|held| held.value.spec.bundle()).cloned(),
            )
        } else if SealedSecret::is_of_manifests(name) {
            let all = self.index.secrets.of(workload).into_iter();
            all.filter(SealedSecret::is_of_manifests).collect()
        } else {
            vec![name.clone()]
        };
        names.into_iter().map(|name| (workload.clone(), name)).collect()
    }
}

impl CommandContext<'_> {
    /// Fails if a former member could read the present values.
    pub(crate) fn confirm_replacement(&mut self, replacement: &Replacement) -> Decision {
        self.living(&replacement.workload)?;
        let key = (replacement.workload.clone(), replacement.name.clone());
        let found = self.existing::<SealedSecret>(&key)?;
        let (version, secret) = (found.version, found.value.clone());

        let exposed = self.state.present_readers(&secret);
        let is_former = |standing: Standing| !standing.is_member();
        let site = exposed
            .iter()
            .find(|site| self.state.site(site).is_some_and(|held| is_former(held.value.standing)));
        let owner = self.state.organisation(&secret.organisation).map(|held| &held.value);
        let owner =
            owner.filter(|owner| is_former(owner.standing)).map(|owner| owner.name.as_str());
        if let Some(member) = site.map(SiteName::as_str).or(owner) {
            return Err(conflict(phrase::values_are_known(member, label::<SealedSecret>(&key))));
        }

        if exposed == secret.exposed {
            return Ok(Accepted::Unchanged { version });
        }
        self.put_secret(SealedSecret { exposed, ..secret }, Sites::new());
        Ok(self.changed())
    }

    /// Stores a secret, which its recipients know from now on.
    pub(super) fn put_secret(&mut self, mut secret: SealedSecret, mut earlier: Sites) {
        secret.exposed.extend(secret.sealed.recipients.keys().cloned());
        earlier.retain(|site| !secret.sealed.recipients.contains_key(site));

        let key = (secret.workload.clone(), secret.name.clone());
        if earlier.is_empty() {
            self.state.tables.earlier_readers.take(&key);
        } else {
            self.state.tables.earlier_readers.put(key, EarlierReaders(earlier));
        }
        self.put(secret);
    }

    pub(super) fn remove_secret(&mut self, key: &Key) {
        self.state.tables.earlier_readers.take(key);
        self.delete::<SealedSecret>(key);
    }
}
