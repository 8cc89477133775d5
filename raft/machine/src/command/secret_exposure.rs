//! Tracks which members know a secret. The log cannot compare sealed values, and a new revision often
//! repeats some. So a member counts until the owner confirms that she has replaced them.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Bundle, Millis, Replacement, SealedSecret, Standing};
use verbund_model::{Accepted, OrgName, SecretName, SiteName, WorkloadName, phrase};

use crate::Held;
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

/// The members that may know values of some secrets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Readers {
    sites: Sites,
    owners: BTreeSet<OrgName>,
}

impl Readers {
    fn and(mut self, secret: &SealedSecret) -> Self {
        self.sites.extend(secret.exposed.iter().cloned());
        self.owners.extend(secret.owners().cloned());
        self
    }
}

/// The readers of a workload's deleted secrets, by lasting name. Their values may be set again.
/// Never empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DeletedSecrets(BTreeMap<String, Readers>);

impl Row for DeletedSecrets {
    const TAG: u8 = 100;
    type Key = WorkloadName;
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

    /// Returns the members that may already know values of the next revision.
    fn readers_before(&self, (workload, name): &Key) -> Readers {
        // An order keeps its earlier bundle during a change. That one may have been replaced.
        let bundle = self.workload(workload).and_then(|held| held.value.spec.bundle());
        let is_present =
            |name: &SecretName| !Bundle::is_name(name.as_str()) || Some(name) == bundle;
        let secrets = self.namesakes(workload, name).filter(|held| is_present(&held.value.name));

        let deleted = self.tables.deleted_secrets.get(workload);
        let deleted = deleted.and_then(|row| row.0.get(SealedSecret::lasting_name(name)));
        secrets.fold(deleted.cloned().unwrap_or_default(), |all, held| all.and(&held.value))
    }

    /// Returns the secrets of a workload that have the same lasting name as this one.
    fn namesakes<'a>(
        &'a self,
        workload: &WorkloadName,
        name: &'a SecretName,
    ) -> impl Iterator<Item = &'a Held<SealedSecret>> + use<'a> {
        let lasting = SealedSecret::lasting_name(name);
        let all = self.secrets_of(workload);
        all.filter(move |held| SealedSecret::lasting_name(&held.value.name) == lasting)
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

        if exposed == secret.exposed && secret.earlier_owners.is_empty() {
            return Ok(Accepted::Unchanged { version });
        }
        let earlier_owners = BTreeSet::new();
        self.put_secret(SealedSecret { exposed, earlier_owners, ..secret }, Sites::new());
        Ok(self.changed())
    }

    /// Stores the next revision of a secret, with the members that it inherits from earlier ones.
    pub(super) fn put_revision(&mut self, secret: SealedSecret, values: Values) {
        let key = (secret.workload.clone(), secret.name.clone());
        match (values, self.state.secret(&key)) {
            (Values::Same, Some(old)) => {
                let SealedSecret { sealed, delegated, .. } = secret;
                let secret = SealedSecret { sealed, delegated, ..old.value.clone() };
                self.put_secret(secret, self.state.earlier_readers(&key));
            }
            (Values::Changed, _) if self.state.format() >= CONFIRMED_REPLACEMENTS => {
                self.put_known_to(secret, self.state.readers_before(&key));
            }
            _ => self.put_secret(secret, Sites::new()),
        }
        self.change_deleted_secrets(&key.0, |all| {
            drop(all.remove(SealedSecret::lasting_name(&key.1)))
        });
    }

    /// Stores a secret whose `exposed` has only sites that could open its present values.
    fn put_known_to(&mut self, mut secret: SealedSecret, Readers { sites, mut owners }: Readers) {
        let earlier = &sites - &secret.exposed;
        owners.remove(&secret.organisation);
        secret.exposed.extend(sites);
        secret.earlier_owners = owners;
        self.put_secret(secret, earlier);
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
        let Some(held) = self.state.secret(key).cloned() else { return };
        self.state.tables.earlier_readers.take(key);
        self.delete::<SealedSecret>(key);
        self.keep_readers(&held.value, held.created);
    }

    /// Keeps the readers of a secret or an upload that is gone, because its values may stay in use.
    /// Later namesakes have inherited them. Earlier ones remain if a release was refused.
    pub(super) fn keep_readers(&mut self, gone: &SealedSecret, created: Millis) {
        let SealedSecret { workload, name, .. } = gone;
        if self.state.format() < CONFIRMED_REPLACEMENTS {
            return;
        }

        let namesakes = Vec::from_iter(self.state.namesakes(workload, name).cloned());
        if namesakes.is_empty() || self.living(workload).is_err() {
            return self.note_deleted(gone);
        }
        for held in namesakes.iter().filter(|held| held.created <= created) {
            let before = Readers::default().and(&held.value);
            let readers = before.clone().and(gone);
            if readers != before {
                let exposed = self.state.present_readers(&held.value);
                self.put_known_to(SealedSecret { exposed, ..held.value.clone() }, readers);
            }
        }
    }

    fn note_deleted(&mut self, secret: &SealedSecret) {
        let (name, most) = (SealedSecret::lasting_name(&secret.name), self.state.limits().secrets);
        self.change_deleted_secrets(&secret.workload, |all| {
            let readers = all.remove(name).unwrap_or_default().and(secret);
            if all.len() as u64 >= most {
                all.pop_first();
            }
            all.insert(name.to_owned(), readers);
        });
    }

    fn change_deleted_secrets(
        &mut self,
        workload: &WorkloadName,
        change: impl FnOnce(&mut BTreeMap<String, Readers>),
    ) {
        let mut row = self.state.tables.deleted_secrets.take(workload).unwrap_or_default();
        change(&mut row.0);
        if !row.0.is_empty() {
            self.state.tables.deleted_secrets.put(workload.clone(), row);
        }
    }
}
