use std::collections::BTreeSet;

use verbund_model::resource::SealedSecret;
use verbund_model::{FederationId, FindingName, OrgName, SecretName, SiteName, WorkloadName};

/// The context to which a ciphertext is bound. It opens only with an equal context.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SealingContext<'a> {
    /// The generation of the federation is not included, so that sealed data still opens after a
    /// recovery.
    pub federation: &'a FederationId,
    pub what: What<'a>,
    pub revision: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What<'a> {
    Secret {
        organisation: &'a OrgName,
        workload: &'a WorkloadName,
        name: &'a SecretName,
    },
    /// The details of a finding.
    Finding {
        /// The site that the finding concerns.
        site: &'a SiteName,
        name: &'a FindingName,
        /// Binds the details to this finding, in case another one gets the same name later.
        summary: &'a str,
    },
}

impl What<'_> {
    /// Returns the names, after a prefix that distinguishes this kind from all other authenticated
    /// data.
    fn parts(&self) -> (&'static [u8], Vec<&str>) {
        match self {
            Self::Secret { organisation, workload, name } => (
                b"verbund.secret.v1",
                vec![organisation.as_str(), workload.as_str(), name.as_str()],
            ),
            Self::Finding { site, name, summary } => {
                (b"verbund.finding.v1", vec![site.as_str(), name.as_str(), *summary])
            }
        }
    }
}

impl<'a> SealingContext<'a> {
    /// Returns the context of a secret in the replicated state.
    #[must_use]
    pub const fn of(federation: &'a FederationId, secret: &'a SealedSecret) -> Self {
        let what = What::Secret {
            organisation: &secret.organisation,
            workload: &secret.workload,
            name: &secret.name,
        };
        Self { federation, what, revision: secret.sealed.revision }
    }

    /// Encodes the context. Each part is preceded by its length, so that different contexts never
    /// have the same bytes.
    pub(super) fn bytes(&self, keys: &BTreeSet<String>) -> Vec<u8> {
        let (kind, names) = self.what.parts();
        let mut bytes = Vec::with_capacity(256);
        put(&mut bytes, kind);
        put(&mut bytes, &self.federation.0.0);
        names.iter().for_each(|name| put(&mut bytes, name.as_bytes()));
        put(&mut bytes, &self.revision.to_be_bytes());
        put(&mut bytes, &(keys.len() as u64).to_be_bytes());
        keys.iter().for_each(|key| put(&mut bytes, key.as_bytes()));
        bytes
    }
}

/// Appends a part, preceded by its length.
pub(super) fn put(bytes: &mut Vec<u8>, part: &[u8]) {
    bytes.extend_from_slice(&(part.len() as u64).to_be_bytes());
    bytes.extend_from_slice(part);
}
