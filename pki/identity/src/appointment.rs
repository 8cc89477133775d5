//! Appointment of new coordinators when fewer than m are left. The root CAs of the sites sign it.
//! It is passed on as a file, because a root's key may be kept offline.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::FederationId;
use verbund_model::resource::{CoordinatorSet, SiteSignature};

use crate::envelope::pae;

/// Maximum length of the file in bytes.
const MAX_FILE: usize = 64 * 1024;

/// Returns the bytes that a site's root signs. They cover federation, generation, and the new set
/// with its version.
#[must_use]
pub fn appointment_binding(
    federation: &FederationId,
    generation: u32,
    coordinators: &CoordinatorSet,
) -> Vec<u8> {
    let CoordinatorSet { version, keys, threshold } = coordinators;
    let mut body = format!("{federation}\n{generation}\n{version}\n{threshold}\n");
    for key in keys {
        body.push_str(&key.to_string());
        body.push('\n');
    }
    pae("application/vnd.verbund.appointment.v1", body.as_bytes())
}

/// An appointment of coordinators, as a file for the sites to sign. Nothing in it is secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AppointmentFile {
    /// Id of the federation.
    pub federation: FederationId,
    /// Generation of the federation.
    pub generation: u32,
    /// The new set of coordinators.
    pub coordinators: CoordinatorSet,
    /// Signatures of the sites so far.
    pub signatures: Vec<SiteSignature>,
}

impl AppointmentFile {
    /// Parses a file. Does not verify the signatures.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, String> {
        if bytes.len() > MAX_FILE {
            return Err(format!("{} bytes, at most {MAX_FILE} allowed", bytes.len()));
        }
        serde_json::from_slice(bytes).map_err(|error| error.to_string())
    }

    /// Returns the content of the file, as readable JSON.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        // This cannot fail: all maps have string keys, and no field has a serialiser that fails.
        serde_json::to_vec_pretty(self).unwrap_or_default()
    }

    /// Returns the bytes to sign.
    #[must_use]
    pub fn binding(&self) -> Vec<u8> {
        appointment_binding(&self.federation, self.generation, &self.coordinators)
    }

    /// Adds a site's signature. Replaces an earlier one of the same site.
    pub fn add(&mut self, signature: SiteSignature) {
        self.signatures.retain(|one| one.site != signature.site);
        self.signatures.push(signature);
    }
}
