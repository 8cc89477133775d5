//! Questions to registries about images, and the answers that the namespace of a workload stores.

use std::collections::BTreeMap;

use data_encoding::HEXLOWER;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use sha2::{Digest, Sha256};

/// An image in a manifest, and the credentials with which a pod pulls it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ImageQuestion {
    /// Its name, as in the manifest.
    pub image: String,
    /// The pod's `imagePullSecrets`. If there are none, those of its ServiceAccount are used.
    pub pull_secrets: Vec<String>,
    pub service_account: String,
}

impl ImageQuestion {
    /// `spec` is that of the pod.
    pub(crate) fn new(image: &str, spec: &Value) -> Self {
        Self {
            image: image.to_owned(),
            pull_secrets: names(&spec["imagePullSecrets"]),
            service_account: spec["serviceAccountName"].as_str().unwrap_or("default").to_owned(),
        }
    }
}

/// Returns the names in a list of objects, such as `imagePullSecrets`.
#[must_use]
pub fn names(list: &Value) -> Vec<String> {
    list.as_array()
        .into_iter()
        .flatten()
        .filter_map(|one| one["name"].as_str())
        .map(str::to_owned)
        .collect()
}

/// Answers, or the reasons why there are none. Missing answers are still pending.
pub type Answers<A> = BTreeMap<ImageQuestion, Result<A, String>>;

/// Returns a short digest that identifies a pod template.
pub(crate) fn digest(template: &Value) -> String {
    HEXLOWER.encode(&Sha256::digest(template.to_string())[..8])
}

/// Answers by the digest of the pod template, and the image's name in the manifest. An annotation
/// of the namespace stores them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StoredAnswers<A>(BTreeMap<String, BTreeMap<String, A>>);

impl<A> Default for StoredAnswers<A> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<A: Clone + Serialize + DeserializeOwned> StoredAnswers<A> {
    /// Reads the annotation. If it cannot be parsed, registries are asked again.
    pub(crate) fn read(annotation: &str) -> Self {
        Self(serde_json::from_str(annotation).unwrap_or_default())
    }

    /// Returns the value for the annotation, which is empty if there is nothing to store.
    pub(crate) fn to_annotation(&self) -> String {
        if self.0.is_empty() {
            String::new()
        } else {
            serde_json::to_string(&self.0).unwrap_or_default()
        }
    }

    pub(crate) fn insert(&mut self, template: &str, image: &str, answer: A) {
        self.0.entry(template.to_owned()).or_default().insert(image.to_owned(), answer);
    }

    pub(crate) fn get(&self, template: &str, image: &str) -> Option<&A> {
        self.of_template(template)?.get(image)
    }

    pub(crate) fn of_template(&self, template: &str) -> Option<&BTreeMap<String, A>> {
        self.0.get(template)
    }

    /// Returns an answer about the image in any template.
    pub(crate) fn of_image(&self, image: &str) -> Option<&A> {
        self.0.values().find_map(|images| images.get(image))
    }

    /// Returns what to store from now on. Until all new answers are known, the earlier ones are
    /// kept, too.
    pub(crate) fn replaced_by(self, new: &Self, is_complete: bool) -> Self {
        let earlier = if is_complete { BTreeMap::new() } else { self.0 };
        Self(earlier.into_iter().chain(new.0.clone()).collect())
    }
}
