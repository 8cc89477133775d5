//! The part of a Secret that is copied to the standby.

use std::collections::BTreeMap;

use data_encoding::{BASE64, HEXLOWER};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::desired::SecretText;
use crate::names;

/// The annotation in which kubectl repeats a whole object.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// The bytes that a Secret leaves free, for its sealing and for the key for files.
const RESERVE: u64 = 4 << 10;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Content {
    pub(crate) r#type: String,
    pub(crate) labels: BTreeMap<String, String>,
    pub(crate) annotations: BTreeMap<String, String>,
    pub(crate) data: BTreeMap<String, SecretText>,
}

impl Content {
    /// Returns the Secret with the key for files.
    #[must_use]
    pub fn of_key(random: &[u8; 32]) -> Self {
        let key = SecretText::new(HEXLOWER.encode(random).as_bytes());
        let data = [(names::FILES_KEY.to_owned(), key)].into();
        Self { r#type: "Opaque".to_owned(), data, ..Self::default() }
    }

    pub(crate) fn of(live: &Value) -> Self {
        let texts = |object: &Value| -> BTreeMap<String, String> {
            let all = object.as_object().into_iter().flatten();
            all.filter_map(|(name, text)| Some((name.clone(), text.as_str()?.to_owned()))).collect()
        };
        let metadata = |field: &str| {
            let mut all = texts(&live["metadata"][field]);
            all.retain(|name, _| !name.starts_with(names::PREFIX) && name != LAST_APPLIED);
            all
        };

        Self {
            r#type: live["type"].as_str().unwrap_or("Opaque").to_owned(),
            labels: metadata("labels"),
            annotations: metadata("annotations"),
            data: texts(&live["data"])
                .into_iter()
                .map(|(key, text)| (key, SecretText(text)))
                .collect(),
        }
    }

    /// Returns one of its values.
    #[must_use]
    pub fn value(&self, key: &str) -> Option<Vec<u8>> {
        BASE64.decode(self.data.get(key)?.0.as_bytes()).ok()
    }

    pub(crate) fn fits(&self, room: u64) -> bool {
        json!(self).to_string().len() as u64 + RESERVE <= room
    }

    /// Returns true if a site that knows `old` knows the secret in this one. A renewed certificate
    /// may keep its key.
    pub(crate) fn is_known_from(&self, old: &Self) -> bool {
        let key = self.data.get("tls.key");
        self.has_values_of(old) || (key.is_some() && key == old.data.get("tls.key"))
    }

    pub(crate) fn has_values_of(&self, other: &Self) -> bool {
        other.data.iter().all(|(key, value)| self.data.get(key) == Some(value))
    }
}
