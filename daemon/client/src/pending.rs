//! Envelopes whose outcome is unknown. They are stored so that exactly the same envelope can be
//! sent again. That is safe. Signing the change again is not, because it could then take effect
//! twice.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use verbund_identity::Envelope;
use verbund_model::FederationId;
use verbund_texts::t;

use crate::failure::Failure;
use crate::files;

/// Maximum size of the file in bytes.
const MAX_FILE: u64 = 1 << 20;

/// The contents of the file.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Pending {
    /// The context in which it was sent.
    pub context: String,
    pub federation: FederationId,
    /// Describes the change for the user.
    pub about: String,
    pub envelope: Envelope,
}

impl Pending {
    /// Writes the file and returns its path.
    pub fn keep(&self, directory: &Path) -> Result<PathBuf, Failure> {
        let path = directory.join(format!("{}.json", self.envelope.payload_hash().short()));
        files::replace(&path, &serde_json::to_vec_pretty(self)?)?;
        Ok(path)
    }

    pub fn read(path: &Path) -> Result<Self, Failure> {
        let text = crate::read_argument(path, MAX_FILE)?;
        serde_json::from_str(&text).map_err(|e| {
            Failure::new(t!(
                "file-form",
                path = path.display().to_string(),
                reason = verbund_errors::chain(&e)
            ))
        })
    }
}
