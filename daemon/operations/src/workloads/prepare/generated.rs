//! Decides whether the values that a chart generates can be kept. Sealed values cannot be opened
//! here, so a key of a Secret is either kept or replaced as a whole.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::resource::Workload;
use verbund_texts::{listed, t};

use crate::documents::document::volatile::{self, Fixed, GeneratedText, Volatile};
use crate::documents::document::{Described, leftovers};

/// Keys of a Secret that only work together, although they have no text in common.
const CERTIFICATE: [&str; 3] = ["tls.crt", "tls.key", "ca.crt"];

/// The generated values that get the new result of their chart.
#[derive(Clone, Default, PartialEq, Eq)]
pub enum Renew {
    #[default]
    Nothing,
    /// Each is written as `SECRET.KEY`.
    Keys(BTreeSet<String>),
    All,
}

impl Renew {
    pub(super) fn covers(&self, key: &str) -> bool {
        match self {
            Self::Nothing => false,
            Self::Keys(keys) => keys.contains(key),
            Self::All => true,
        }
    }

    /// Fails if a key is named that none of the workloads generates.
    pub fn check<'a>(&self, all: impl Iterator<Item = &'a Described>) -> Result<(), Failure> {
        let Self::Keys(named) = self else { return Ok(()) };

        let known: BTreeSet<String> =
            all.flat_map(|one| Generated::of(one).keys).map(|key| key.name).collect();
        match named.difference(&known).next() {
            Some(key) => {
                let known = listed(&known);
                Err(Failure::usage(t!("generated-unknown", key = key.as_str(), known = known)))
            }
            None => Ok(()),
        }
    }

    /// Removes the renewed keys from the places whose earlier values stay.
    pub(super) fn exempt(&self, workload: &Workload, volatile: &mut [Volatile]) {
        for (manifest, volatile) in workload.spec.manifests.iter().zip(volatile) {
            if volatile.is_empty() {
                continue;
            }
            let object = manifest.to_value();
            volatile.retain(|pointer, _| {
                !secret_key(&object, pointer)
                    .is_some_and(|(secret, key)| self.covers(&format!("{secret}.{key}")))
            });
        }
    }
}

/// Returns the Secret and its key, if a place in an object is the value of one.
fn secret_key<'a>(object: &'a Value, pointer: &'a str) -> Option<(&'a str, &'a str)> {
    let key = pointer.strip_prefix("/data/").or_else(|| pointer.strip_prefix("/stringData/"))?;
    let name = object["metadata"]["name"].as_str()?;
    leftovers::is_secret(object).then_some((name, key))
}

/// Returns the generated keys that the unsealed Secrets of `now` already have.
pub(super) fn unsealed(described: &Described, now: &Workload) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for (manifest, places) in described.workload.spec.manifests.iter().zip(&described.volatile) {
        let object = manifest.to_value();
        for pointer in places.keys() {
            if let Some((secret, key)) = secret_key(&object, pointer)
                && volatile::earlier(&object, &now.spec.manifests)
                    .is_some_and(|old| old.pointer(pointer).is_some())
            {
                found.insert(format!("{secret}.{key}"));
            }
        }
    }
    found
}

/// A generated key of a Secret.
struct Key {
    /// `SECRET.KEY`
    name: String,
    /// The name of its Secret, if the key is a part of a certificate.
    certificate: Option<String>,
    text: GeneratedText,
}

impl Key {
    fn belongs_to(&self, other: &Self) -> bool {
        self.text.shares_with(&other.text)
            || (self.certificate.is_some() && self.certificate == other.certificate)
    }
}

/// The values that the chart of a workload generates, except the CA of its database.
pub(super) struct Generated<'a> {
    workload: &'a str,
    keys: Vec<Key>,
    /// The values in other objects than Secrets, each with its object and its place there.
    outside: Vec<(String, &'a str, GeneratedText)>,
}

impl<'a> Generated<'a> {
    pub(super) fn of(described: &'a Described) -> Self {
        let Workload { name, spec, .. } = &described.workload;
        let authority = spec.database().and_then(|database| database.authority());
        let mut all = Self { workload: name.as_str(), keys: Vec::new(), outside: Vec::new() };

        for (manifest, places) in spec.manifests.iter().zip(&described.volatile) {
            if places.is_empty() {
                continue;
            }
            let object = manifest.to_value();
            for (pointer, other) in places {
                let text =
                    GeneratedText::of(object.pointer(pointer).unwrap_or(&Value::Null), other);
                match secret_key(&object, pointer) {
                    Some((secret, _)) if authority.iter().any(|name| name.as_str() == secret) => {}
                    Some((secret, key)) => all.keys.push(Key {
                        name: format!("{secret}.{key}"),
                        certificate: CERTIFICATE.contains(&key).then(|| secret.to_owned()),
                        text,
                    }),
                    None if leftovers::is_secret(&object) => {}
                    None => all.outside.push((leftovers::label(&object), pointer.as_str(), text)),
                }
            }
        }
        all
    }

    /// Returns the keys that have no value yet, except those that the user renews.
    pub(super) fn fresh(&self, existing: &BTreeSet<String>, renew: &Renew) -> Vec<String> {
        let names = self.keys.iter().map(|key| key.name.clone());
        names.filter(|name| !existing.contains(name) && !renew.covers(name)).collect()
    }

    /// Fails if a value in use would be replaced, because `--plain-secrets` was added or left out.
    /// `other` has the keys whose values the workload has in the form that it leaves.
    pub(super) fn check_switch(
        &self,
        other: &BTreeSet<String>,
        renew: &Renew,
    ) -> Result<(), Failure> {
        let mut replaced = self.fresh(&BTreeSet::new(), renew);
        replaced.retain(|name| other.contains(name));
        if replaced.is_empty() {
            return Ok(());
        }

        let problem = t!("generated-switched", workload = self.workload, keys = listed(replaced));
        Err(Failure::new(problem).remedy(t!("generated-switched-remedy")))
    }

    /// Returns the notes about kept values. `existing` has the keys that already have a value. Fails
    /// if the result would differ from each rendering of the chart, or would publish a secret.
    pub(super) fn check(
        &self,
        existing: &BTreeSet<String>,
        renew: &Renew,
    ) -> Result<Vec<String>, Failure> {
        let workload = self.workload;
        let (kept, fresh): (Vec<&Key>, Vec<&Key>) = self
            .keys
            .iter()
            .partition(|key| existing.contains(&key.name) && !renew.covers(&key.name));

        let mut wrong = Vec::new();
        for (object, field, text) in &self.outside {
            if let Some(key) = self.keys.iter().find(|key| key.text.shares_with(text)) {
                wrong.push(t!(
                    "generated-outside",
                    workload = workload,
                    object = object.as_str(),
                    field = field[1..].replace('/', ".").replace("~1", "/"),
                    key = key.name.as_str()
                ));
            }
        }
        for one in fresh {
            let key = one.name.as_str();
            let others: Vec<_> =
                kept.iter().filter(|old| old.belongs_to(one)).map(|old| &old.name).collect();

            if one.text.fixed == Fixed::Lines && !existing.contains(key) {
                wrong.push(t!("generated-lines", workload = workload, key = key));
            } else if !others.is_empty() {
                let kept = listed(others);
                wrong.push(t!("generated-shared", workload = workload, key = key, kept = kept));
            }
        }
        if !wrong.is_empty() {
            return Err(Failure::new(wrong.join("\n  ")).remedy(t!("generated-remedy")));
        }

        let mut notes = Vec::new();
        if !kept.is_empty() {
            let keys = listed(kept.iter().map(|key| &key.name));
            notes.push(t!("generated-kept", workload = workload, keys = keys));
        }
        for one in self.keys.iter().filter(|key| key.text.fixed != Fixed::Nothing) {
            notes.push(t!("generated-fixed", workload = workload, key = one.name.as_str()));
        }
        Ok(notes)
    }
}
