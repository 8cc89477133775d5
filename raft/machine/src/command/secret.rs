//! Sealed secrets. The operator of their workload applies and deletes them, and a site that can
//! open one seals it to further sites. No code here can open a secret, so only the site that opens
//! it notices if its content is wrong.

use std::collections::{BTreeMap, BTreeSet};
use verbund_model::phrase::{self};

use verbund_model::resource::{Recipient, Sealed, SealedSecret, Site};
use verbund_model::{Accepted, Refusal, SecretName, SiteName, WorkloadName};

use super::Values;
use crate::Held;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::BUNDLES;
use crate::limits::{MAX_CIPHERTEXT, MAX_RECIPIENTS};
use crate::object::label;
use crate::state::State;

/// The nonce and the tag of AES-256-GCM, in bytes: no ciphertext is shorter.
const LEAST_CIPHERTEXT: usize = 12 + 16;
/// A sealed content key, in bytes: a point on P-384, an AES-256 key and a tag.
const SEALED_KEY: usize = 97 + 32 + 16;

impl CommandContext<'_> {
    pub(crate) fn apply_secret(
        &mut self,
        workload: &WorkloadName,
        name: &SecretName,
        sealed: &Sealed,
        values: Values,
        delegated: bool,
    ) -> Decision {
        let owner = self.living(workload)?;
        let (organisation, release) =
            (owner.organisation.clone(), self.prepare_release(workload, Some(owner))?);
        let key = (workload.clone(), name.clone());
        self.state.check_not_bundle(&key)?;
        let old = self.state.find::<SealedSecret>(&key).map(|found| &found.value);

        let last = old.map_or(0, |old| old.sealed.revision);
        if sealed.revision != last + 1 {
            return Err(invalid(
                "sealed.revision",
                phrase::not_next_revision(sealed.revision, last + 1),
            ));
        }
        if values == Values::Same && old.is_none() {
            return Err(invalid("sameValues", phrase::no_revision_before()));
        }
        if old.is_none() {
            let count = self.state.index.secrets.count(workload);
            within(phrase::secrets_of_workload, count + 1, self.state.limits().secrets)?;
        }

        check_sealed(sealed, self.state.limits().secret_keys)?;
        self.state.check_recipients("sealed.recipients", &sealed.recipients)?;
        self.state.check_room(workload, name, sealed)?;

        let secret = SealedSecret {
            workload: workload.clone(),
            name: name.clone(),
            organisation,
            sealed: sealed.clone(),
            delegated,
            values_since: sealed.revision,
            exposed: BTreeSet::new(),
            earlier_owners: BTreeSet::new(),
        };
        self.put_revision(secret, values);
        self.put_release(workload, release);
        Ok(self.changed())
    }

    /// Only adds recipients. Those that the author named stay.
    pub(crate) fn reseal_secret(
        &mut self,
        site: &SiteName,
        workload: &WorkloadName,
        name: &SecretName,
        revision: u64,
        recipients: &BTreeMap<SiteName, Recipient>,
    ) -> Decision {
        let key = (workload.clone(), name.clone());
        if !self.state.is_kept_secret(&key) {
            self.living(workload)?;
        }
        let found = self.existing::<SealedSecret>(&key)?;
        let (version, mut secret) = (found.version, found.value.clone());

        let what = label::<SealedSecret>(&key);
        let is_for_itself = self.state.format() >= BUNDLES && recipients.keys().eq([site]);
        if !secret.delegated && !is_for_itself {
            return Err(conflict(phrase::sealed_by_operator(what)));
        }
        if !secret.sealed.recipients.contains_key(site) {
            return Err(conflict(phrase::not_sealed_to(what, site)));
        }
        if secret.sealed.revision != revision {
            let found = secret.sealed.revision;
            return Err(conflict(phrase::other_revision(what, found, revision)));
        }
        self.state.check_recipients("recipients", recipients)?;

        for (site, recipient) in recipients {
            if secret.sealed.recipients.get(site).is_some_and(|old| old.key == recipient.key) {
                continue;
            }
            secret.sealed.recipients.insert(site.clone(), recipient.clone());
        }

        if secret == self.existing::<SealedSecret>(&key)?.value {
            return Ok(Accepted::Unchanged { version });
        }
        within(phrase::recipients, secret.sealed.recipients.len() as u64, MAX_RECIPIENTS)?;
        self.state.check_room(workload, name, &secret.sealed)?;

        self.put_secret(secret, self.state.earlier_readers(&key));
        Ok(self.changed())
    }

    pub(crate) fn delete_secret(&mut self, workload: &WorkloadName, name: &SecretName) -> Decision {
        let key = (workload.clone(), name.clone());
        self.existing::<SealedSecret>(&key)?;
        self.state.check_not_bundle(&key)?;
        if self
            .living(workload)
            .is_ok_and(|workload| workload.spec.sealed().any(|needed| needed == name))
        {
            let what = label::<SealedSecret>(&key);
            return Err(conflict(phrase::secret_needed(what)));
        }

        if self.state.is_kept_secret(&key) && self.state.sign_in(&self.author.key).is_some() {
            return Err(conflict(phrase::kept_secret_needs_person(label::<SealedSecret>(&key))));
        }

        let owner = self.state.workload(workload).map(|held| &held.value);
        let release = self.prepare_release(workload, owner)?;
        self.remove_secret(&key);
        self.put_release(workload, release);
        Ok(self.changed())
    }
}

/// Returns the bytes that count towards the limits, for agents and for sites.
pub(super) fn size(sealed: &Sealed) -> usize {
    let recipients = sealed.recipients.values().map(|recipient| recipient.sealed.0.len());
    sealed.ciphertext.0.len() + recipients.sum::<usize>()
}

/// Checks the form of sealed data, except for its recipients.
pub(super) fn check_sealed(sealed: &Sealed, most_keys: u64) -> Result<(), Refusal> {
    within(|| phrase::number_of("sealed.keys"), sealed.keys.len() as u64, most_keys)?;
    if sealed.keys.is_empty() {
        return Err(invalid("sealed.keys", phrase::at_least_one()));
    }
    if let Some(wrong) = sealed.keys.iter().find(|key| !is_data_key(key)) {
        return Err(invalid("sealed.keys", phrase::bad_secret_key(super::form::shown(wrong))));
    }
    if sealed.ciphertext.0.len() < LEAST_CIPHERTEXT {
        return Err(invalid(
            "sealed.ciphertext",
            phrase::too_few_bytes(sealed.ciphertext.0.len(), LEAST_CIPHERTEXT),
        ));
    }
    within(
        || phrase::ciphertext_bytes("sealed.ciphertext"),
        sealed.ciphertext.0.len() as u64,
        MAX_CIPHERTEXT,
    )
}

/// Returns true if Kubernetes accepts the text as a key of a Secret.
fn is_data_key(key: &str) -> bool {
    let fits = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_' || b == b'.';
    (1..=253).contains(&key.len()) && key.bytes().all(fits) && key != "." && !key.starts_with("..")
}

impl State {
    /// Returns true if a secret has outlived its workload, because kept data may need it.
    fn is_kept_secret(&self, key: &(WorkloadName, SecretName)) -> bool {
        self.workload(&key.0).is_none() && self.secret(key).is_some()
    }

    /// Fails unless each recipient is a member, and its present sealing key was used.
    pub(super) fn check_recipients(
        &self,
        field: &str,
        recipients: &BTreeMap<SiteName, Recipient>,
    ) -> Result<(), Refusal> {
        within(|| phrase::number_of(field), recipients.len() as u64, MAX_RECIPIENTS)?;
        if recipients.is_empty() {
            return Err(invalid(field, phrase::at_least_one()));
        }

        for (name, recipient) in recipients {
            let site = self
                .find::<Site>(name)
                .ok_or_else(|| Refusal::NotFound { what: label::<Site>(name) })?;
            if !site.value.standing.is_member() || self.is_excluded_site(name) {
                return Err(Refusal::Excluded { what: label::<Site>(name) });
            }

            let at = |part: &str| format!("{field}.{name}.{part}");
            if recipient.key != site.value.sealing_key {
                return Err(invalid(&at("key"), phrase::other_sealing_key()));
            }
            if recipient.sealed.0.len() != SEALED_KEY {
                return Err(invalid(
                    &at("sealed"),
                    phrase::other_bytes(recipient.sealed.0.len(), SEALED_KEY),
                ));
            }
        }
        Ok(())
    }

    /// Returns the secrets of a workload, by name, including those that its document does not name.
    pub fn secrets_of(
        &self,
        workload: &WorkloadName,
    ) -> impl Iterator<Item = &Held<SealedSecret>> + use<'_> {
        let workload = workload.clone();
        self.index
            .secrets
            .of(&workload)
            .into_iter()
            .filter_map(move |name| self.secret(&(workload.clone(), name)))
    }

    /// Returns the secrets whose values must be replaced, because an excluded member knows them: a
    /// site that could open them, or a former owner. Leaves out secrets whose present owner was
    /// excluded, because nobody is left to replace them, and those of deleted workloads until they
    /// are applied again.
    pub fn secrets_to_rotate(&self) -> impl Iterator<Item = &Held<SealedSecret>> {
        let any = self.directives().next().is_some();
        self.secrets().filter(move |secret| {
            let SealedSecret { workload, exposed, .. } = &secret.value;
            let owner = self.workload(workload).map(|workload| &workload.value.organisation);
            any && owner.is_some_and(|owner| !self.is_excluded_organisation(owner))
                && (secret.value.owners().any(|owner| self.is_excluded_organisation(owner))
                    || exposed.iter().any(|site| self.is_excluded_site(site)))
        })
    }

    /// Returns the secrets that would have to be rotated if these sites were excluded, including
    /// those that already have to be because of them.
    pub(crate) fn secrets_exposed_to<'a>(
        &'a self,
        sites: &'a BTreeSet<SiteName>,
    ) -> impl Iterator<Item = &'a Held<SealedSecret>> {
        self.secrets()
            .filter(move |secret| secret.value.exposed.iter().any(|site| sites.contains(site)))
            .filter(move |secret| self.workload(&secret.value.workload).is_some())
    }
}
