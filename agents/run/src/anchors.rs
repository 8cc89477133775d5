//! The site's trust anchors, as its daemons reported them last. They replace those of the enrolment
//! until the enrolment itself changes. With a new enrolment, the operator decides again which
//! anchors to trust.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use verbund_keys::files;
use verbund_model::resource::Der;

use crate::blocking::off_runtime;

const FILE: &str = "anchors.json";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct AnchorsFile {
    /// The anchors that the enrolment contained when the daemons reported.
    enrolled: Vec<Der>,
    /// The reported anchors.
    told: Vec<Der>,
}

/// Stores the reported anchors between starts of the agent.
#[derive(Clone, Debug)]
pub struct AnchorStore(Option<PathBuf>);

impl AnchorStore {
    #[must_use]
    pub fn in_folder(folder: &Path) -> Self {
        Self(Some(Self::file(folder)))
    }

    /// Creates a store that keeps nothing. Each start uses the enrolment's anchors.
    #[must_use]
    pub const fn none() -> Self {
        Self(None)
    }

    /// Returns the path of the file in this folder. The file need not exist.
    #[must_use]
    pub fn file(folder: &Path) -> PathBuf {
        folder.join(FILE)
    }

    /// Returns the stored anchors if they belong to an enrolment with the anchors `enrolled`, or
    /// else `enrolled`.
    pub(crate) async fn known(&self, enrolled: &[Der]) -> Vec<Der> {
        let path = self.0.clone();
        let read =
            off_runtime(|| serde_json::from_slice::<AnchorsFile>(&fs::read(path?).ok()?).ok())
                .await;
        // Without a valid file, use the enrolment's anchors.
        let told =
            read.ok().flatten().filter(|told| told.enrolled == enrolled && !told.told.is_empty());
        told.map_or_else(|| enrolled.to_vec(), |told| told.told)
    }

    /// Stores the anchors that the daemons reported. If that fails, the daemons report them again
    /// after the next start, provided that the enrolment's anchors are still valid.
    pub(crate) async fn keep(&self, enrolled: &[Der], told: &[Der]) {
        let Some(path) = self.0.clone() else { return };
        let told = AnchorsFile { enrolled: enrolled.to_vec(), told: told.to_vec() };
        let written = off_runtime(move || {
            files::replace_json(&path, &told, files::PUBLIC).map_err(io::Error::from)
        });
        if let Err(error) = written.await.and_then(|written| written) {
            tracing::warn!(%error,
                "cannot write the site's trust anchors to disk; the next start uses those in agent.json");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn new_enrolment_replaces_stored_anchors() {
        let folder = tempfile::tempdir().unwrap();
        let store = AnchorStore::in_folder(folder.path());
        let (old, new, other) = ([Der(vec![1])], [Der(vec![1]), Der(vec![2])], [Der(vec![3])]);
        assert_eq!(store.known(&old).await, old);
        store.keep(&old, &new).await;
        assert_eq!(store.known(&old).await, new);
        assert_eq!(store.known(&other).await, other);
        std::fs::write(folder.path().join(FILE), "{").unwrap();
        assert_eq!(store.known(&old).await, old);
    }
}
