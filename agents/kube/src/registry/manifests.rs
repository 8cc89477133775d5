//! Keeps manifests between attempts. Docker Hub counts each download of a manifest against a limit,
//! which the cluster's nodes may share with the agent.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hyper::body::Bytes;

use super::repository::Document;

/// Maximum number of manifests that are kept.
const MAX_COUNT: usize = 1_000;
/// Maximum size of all kept manifests, in bytes.
const MAX_SIZE: usize = 8 << 20;

/// Manifests by their address.
#[derive(Debug, Default)]
pub(super) struct Manifests(Mutex<BTreeMap<String, Document>>);

impl Manifests {
    pub(super) fn get(&self, address: &str) -> Option<Document> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(address).cloned()
    }

    pub(super) fn keep(&self, address: String, mut manifest: Document) {
        // The content may be a part of a connection's buffer, which is much larger.
        manifest.content = Bytes::copy_from_slice(&manifest.content);

        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let size: usize =
            kept.values().chain([&manifest]).map(|manifest| manifest.content.len()).sum();
        if kept.len() >= MAX_COUNT || size > MAX_SIZE {
            kept.clear();
        }
        kept.insert(address, manifest);
    }
}
