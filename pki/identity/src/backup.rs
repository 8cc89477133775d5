//! The signed manifest of a backup: its origin, its end in the log, and its hash. The heads of
//! several sites, which are part of the backup, prove that the content is authentic.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Der, Millis};
use verbund_model::{FederationId, Hash, NodeId, SiteName};

use crate::envelope::pae;
use crate::head::Head;

/// Payload type of a signed manifest.
pub const BACKUP_TYPE: &str = "application/vnd.verbund.backup.v1+json";
/// Version of the manifest's schema.
pub const SCHEMA: u32 = 1;

/// The manifest of a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BackupManifest {
    /// Version of this schema, which is 1.
    pub v: u32,
    /// Id of the federation.
    pub federation: FederationId,
    /// Generation of the federation.
    pub generation: u32,
    /// Name of the site that made the backup.
    pub site: SiteName,
    /// Id of the node that made the backup.
    pub node: NodeId,
    /// Log index, hash of the audit log and hash of the state at the end of the backup.
    pub head: Head,
    /// The log's time at the end of the backup, in milliseconds since 1970.
    pub time: Millis,
    /// Time at which the backup was made, by the node's clock, in milliseconds since 1970.
    pub made: Millis,
    /// Number of bytes before the manifest.
    pub bytes: u64,
    /// SHA-256 of the bytes before the manifest.
    pub sha256: Hash,
}

impl BackupManifest {
    /// Returns the bytes that the node signs.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        // This cannot fail: no field has a serialiser that fails.
        pae(BACKUP_TYPE, &serde_json::to_vec(self).unwrap_or_default())
    }
}

/// The manifest of a backup, with the signature of its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedManifest {
    /// The signed manifest.
    pub manifest: BackupManifest,
    /// Raw signature `r ‖ s` with the smaller `s`, by the node's registered key. It covers
    /// `PAE("application/vnd.verbund.backup.v1+json", manifest)`, with the manifest in JSON.
    pub signature: Der,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signed_bytes_are_golden() {
        let head = Head { index: 7, chain: Hash([2; 32]), state: Hash([3; 32]) };
        let manifest = BackupManifest {
            v: SCHEMA,
            federation: FederationId(Hash([1; 32])),
            generation: 1,
            site: SiteName::new("nord").unwrap(),
            node: NodeId::mint(1, 2),
            head,
            time: 4,
            made: 5,
            bytes: 6,
            sha256: Hash([4; 32]),
        };

        let hash = |byte: &str| byte.repeat(32);
        let wanted = format!(
            r#"{{"v":1,"federation":"{}","generation":1,"site":"nord","node":4294967298,"head":{{"index":7,"chain":"{}","state":"{}"}},"time":4,"made":5,"bytes":6,"sha256":"{}"}}"#,
            hash("01"),
            hash("02"),
            hash("03"),
            hash("04")
        );
        let wanted =
            format!("DSSEv1 {} {BACKUP_TYPE} {} {wanted}", BACKUP_TYPE.len(), wanted.len());

        assert_eq!(String::from_utf8(manifest.message()).unwrap(), wanted);
    }
}
