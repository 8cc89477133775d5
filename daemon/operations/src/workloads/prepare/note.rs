//! Remembers which values a user has sealed.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_identity::sha256;
use verbund_keys::SecretValues;
use verbund_model::resource::SealedSecret;
use verbund_model::{Hash, SecretName, WorkloadName};

use super::FIXED;
use crate::workloads::secret::Put;

/// A note about the values that this user sealed last, so that the same values are not sealed
/// again. They cannot be opened here for a comparison. The note has their digest, and the key for
/// it, which is stored nowhere else.
#[derive(Serialize, Deserialize)]
pub(super) struct Note {
    revision: u64,
    /// The digest of the ciphertext, because a deleted secret begins with revision 1 again. `None`
    /// in notes of earlier releases.
    // STORED: note_without_a_ciphertext_is_read
    ciphertext: Option<Hash>,
    key: Hash,
    digest: Hash,
}

impl Note {
    fn path(client: &Client, workload: &WorkloadName, secret: &SecretName) -> std::path::PathBuf {
        let name = if secret.as_str() == FIXED {
            workload.to_string()
        } else {
            format!("{workload}.{secret}")
        };
        client.paths().sealed().join(format!("{}-{name}.json", client.context().federation))
    }

    pub(super) fn read(client: &Client, old: &SealedSecret) -> Option<Self> {
        let text = files::read_text(&Self::path(client, &old.workload, &old.name), 4096).ok()??;
        serde_json::from_str(&text).ok().filter(|note: &Self| {
            note.revision == old.sealed.revision
                && note.ciphertext.is_none_or(|known| known == sha256(&old.sealed.ciphertext.0))
        })
    }

    pub(super) fn write(
        client: &Client,
        workload: &WorkloadName,
        secret: &SecretName,
        put: &Put,
        values: &SecretValues,
    ) -> Result<(), Failure> {
        let key = Hash(rand::random());
        let (revision, ciphertext) = (put.revision, Some(put.ciphertext));
        let note = Self { revision, ciphertext, digest: digest(&key, values), key };
        Ok(files::replace(&Self::path(client, workload, secret), &serde_json::to_vec(&note)?)?)
    }

    pub(super) fn remove(client: &Client, workload: &WorkloadName, secret: &SecretName) {
        let _of_another_user = std::fs::remove_file(Self::path(client, workload, secret));
    }

    pub(super) fn is_of(&self, values: &SecretValues) -> bool {
        digest(&self.key, values) == self.digest
    }
}

fn digest(key: &Hash, values: &SecretValues) -> Hash {
    let mut digest = Sha256::new().chain_update(key.0);
    for part in values.iter().flat_map(|(key, value)| [key.as_bytes(), value]) {
        digest.update((part.len() as u64).to_be_bytes());
        digest.update(part);
    }
    Hash(digest.finalize().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn note_without_a_ciphertext_is_read() {
        let (key, values) = (Hash([1; 32]), SecretValues::default());
        let file =
            serde_json::json!({ "revision": 3, "key": key, "digest": digest(&key, &values) });
        let note: Note = serde_json::from_value(file).unwrap();

        assert!(note.ciphertext.is_none() && note.is_of(&values));
    }
}
