//! The sealed secrets that contain generated values. An agent merges them in the order of their
//! names, so a later one replaces single keys of an earlier one.

use std::collections::{BTreeMap, BTreeSet};

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::resource::{SealedSecret, Workload};
use verbund_model::{SecretName, WorkloadName};

use super::{GENERATED, Old, Renew, existing};
use crate::workloads::secret::find;

pub(super) struct Stored {
    /// The secret whose value counts, for each key that a chart generates and that has one.
    holders: BTreeMap<String, SealedSecret>,
    /// True if generated values were found, also of keys that the chart does not have.
    has_any: bool,
}

impl Stored {
    pub(super) async fn read(
        client: &Client,
        workload: &WorkloadName,
        now: Option<&Workload>,
        keys: &BTreeSet<String>,
    ) -> Result<Self, Failure> {
        let mut all = Vec::new();
        let mut used = now.map(|now| now.spec.sealed_manifests.clone()).unwrap_or_default();
        used.retain(|name| !keys.is_empty() && is_generated(name));
        for name in &used {
            all.extend(existing(client, workload, name.to_string()).await?.1);
        }

        let is_held = |key: &String| all.iter().any(|(_, old)| old.sealed.keys.contains(key));
        if !keys.iter().all(is_held) {
            for number in 1.. {
                let (name, old) =
                    existing(client, workload, format!("{GENERATED}{number}")).await?;
                let Some(old) = old else { break };
                all.extend((!used.contains(&name)).then_some(old));
            }
        }
        Ok(Self::of(all, &used, keys))
    }

    /// `all` has the secrets with their versions. Those that are not `used` are from a deleted
    /// workload or an interrupted command, or have keys that return to the chart.
    fn of(
        mut all: Vec<(u64, SealedSecret)>,
        used: &BTreeSet<SecretName>,
        keys: &BTreeSet<String>,
    ) -> Self {
        all.sort_by(|(_, one), (_, other)| one.name.cmp(&other.name));
        let held = |secret: &SealedSecret| -> BTreeSet<String> {
            secret.sealed.keys.intersection(keys).cloned().collect()
        };
        let in_use: BTreeSet<String> = all
            .iter()
            .filter(|(_, one)| used.contains(&one.name))
            .flat_map(|(_, one)| held(one))
            .collect();

        // A renewal of all its keys goes into the first secret that has one of them.
        let is_outdated = |version: u64, secret: &SealedSecret| {
            all.iter().any(|(later, other)| {
                *later > version
                    && other.values_since > 1
                    && other.name < secret.name
                    && held(secret).is_subset(&other.sealed.keys)
            })
        };

        let mut holders = BTreeMap::new();
        for (version, secret) in &all {
            if used.contains(&secret.name)
                || (held(secret).is_disjoint(&in_use) && !is_outdated(*version, secret))
            {
                holders.extend(held(secret).into_iter().map(|key| (key, secret.clone())));
            }
        }
        Self { holders, has_any: !all.is_empty() }
    }

    pub(super) const fn has_any(&self) -> bool {
        self.has_any
    }

    pub(super) fn keys(&self) -> BTreeSet<String> {
        self.holders.keys().cloned().collect()
    }

    pub(super) fn keeps(&self, key: &str, renew: &Renew) -> bool {
        self.holders.contains_key(key) && !renew.covers(key)
    }

    /// Returns the secrets that have a value which stays.
    pub(super) fn kept(&self, renew: &Renew) -> BTreeMap<&SecretName, &SealedSecret> {
        let kept = self.holders.iter().filter(|(key, _)| !renew.covers(key));
        kept.map(|(_, secret)| (&secret.name, secret)).collect()
    }

    /// Returns the secret for the new values. It follows each kept secret with an earlier value of
    /// a renewed key, and has no value that is still needed.
    pub(super) async fn free(
        &self,
        client: &Client,
        workload: &WorkloadName,
        renew: &Renew,
    ) -> Result<(SecretName, Old), Failure> {
        let kept = self.kept(renew);
        let is_renewed = |key: &String| self.holders.contains_key(key) && renew.covers(key);
        let outdated = kept.values().filter(|secret| secret.sealed.keys.iter().any(is_renewed));
        let last = outdated.map(|secret| &secret.name).max();

        let mut number = 0;
        loop {
            number += 1;
            let (name, old) = existing(client, workload, format!("{GENERATED}{number}")).await?;
            let is_spare = old.as_ref().is_none_or(|(_, old)| {
                !kept.contains_key(&name) && old.sealed.keys.iter().any(is_renewed)
            });
            if is_spare && last.is_none_or(|last| *last < name) {
                return Ok((name, old));
            }
        }
    }
}

/// Returns the generated keys that the sealed secrets of a workload have.
pub(super) async fn keys_in_use(
    client: &Client,
    now: &Workload,
) -> Result<BTreeSet<String>, Failure> {
    let mut keys = BTreeSet::new();
    for name in now.spec.sealed_manifests.iter().filter(|name| is_generated(name)) {
        let found = find(client, &now.name, name).await?;
        keys.extend(found.into_iter().flat_map(|(_, secret)| secret.sealed.keys));
    }
    Ok(keys)
}

fn is_generated(name: &SecretName) -> bool {
    name.as_str().starts_with(GENERATED)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Returns `generated-NUMBER`, with its version.
    fn secret(number: u32, version: u64, revision: u64, keys: &[&str]) -> (u64, SealedSecret) {
        let secret = json!({
            "workload": "kfz", "name": format!("{GENERATED}{number}"), "organisation": "o1",
            "delegated": true, "valuesSince": revision, "exposed": [],
            "sealed": { "revision": revision, "keys": keys, "recipients": {}, "ciphertext": "AQ==" },
        });
        (version, serde_json::from_value(secret).unwrap())
    }

    /// Returns the names of the secrets with the password and with the salt.
    fn holders(all: &[(u64, SealedSecret)], used: &[&str]) -> Vec<String> {
        let used = used.iter().map(|name| name.parse().unwrap()).collect();
        let keys = ["db.password".to_owned(), "db.salt".to_owned()].into();
        let stored = Stored::of(all.to_vec(), &used, &keys);
        stored.holders.values().map(|secret| secret.name.to_string()).collect()
    }

    #[test]
    fn deleted_workload_gets_its_last_values_back() {
        let both = ["db.password", "db.salt"];
        let renewed = secret(2, 20, 1, &["db.password"]);

        let one_renewed = [secret(1, 10, 1, &both), renewed.clone()];
        assert_eq!(holders(&one_renewed, &[]), ["generated-2", "generated-1"]);

        let then_both_renewed = [secret(1, 30, 2, &both), renewed];
        assert_eq!(holders(&then_both_renewed, &[]), ["generated-1", "generated-1"]);
    }

    #[test]
    fn unused_secret_never_replaces_a_value_in_use() {
        let all =
            [secret(1, 10, 1, &["db.password"]), secret(2, 20, 1, &["db.password", "db.salt"])];
        assert_eq!(holders(&all, &["generated-1"]), ["generated-1"]);
    }
}
