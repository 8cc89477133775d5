//! Sites with their keys and certificates.

use std::sync::Arc;
use std::time::Duration;

use time::OffsetDateTime;
use verbund_identity::genesis::{FirstOrganisation, FirstSite};
use verbund_identity::{Genesis, TrustDomain, admission_binding, sha256};
use verbund_keys::{
    Certificate, IssuingCa, SignError, Signer as _, SoftwareKey, issue_ca, make_root,
};
use verbund_model::resource::{
    Address, AdmissionRequest, CoordinatorSet, Der, Land, Millis, OrgRole, Proofs,
};
use verbund_model::{Algorithm, Command, Document, FederationId, KeyId, OrgName, PublicKey};

use crate::Failed;

const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// The keys and certificates of a site: a root, an issuing CA, and keys for sealing and for its
/// node.
pub struct Site {
    pub domain: TrustDomain,
    pub organisation: OrgName,
    pub land: Land,
    pub address: Address,
    pub root: Certificate,
    pub ca: IssuingCa,
    /// Signing key of its node.
    pub node_key: Arc<SoftwareKey>,
    pub sealing_key: PublicKey,
}

impl Site {
    /// Creates a site of the federation `dvc`, with certificates that are valid from `now` on.
    pub fn new(name: &str, organisation: &str, now: Millis) -> Result<Self, Failed> {
        let domain = TrustDomain { site: name.parse()?, federation: "dvc".parse()? };
        let now = OffsetDateTime::UNIX_EPOCH + Duration::from_millis(now);
        let p384 = || SoftwareKey::generate(Algorithm::P384);
        let (root_key, ca_key) = (p384()?, Arc::new(p384()?));
        let root = make_root(&root_key, &domain, 2000 * DAY, now)?;
        let certificate =
            issue_ca(&root_key, &root, ca_key.public_key(), &domain, 1000 * DAY, now)?;
        Ok(Self {
            organisation: organisation.parse()?,
            land: "DE-NI".parse()?,
            address: "localhost:7100".parse()?,
            root,
            ca: IssuingCa::new(domain.clone(), certificate, ca_key)?,
            domain,
            node_key: Arc::new(SoftwareKey::generate(Algorithm::P256)?),
            sealing_key: p384()?.public_key().clone(),
        })
    }

    /// Returns its admission request.
    #[must_use]
    pub fn request(&self) -> AdmissionRequest {
        AdmissionRequest {
            site: self.domain.site.clone(),
            organisation: self.organisation.clone(),
            land: self.land,
            anchors: vec![Der(self.root.der().to_vec())],
            issuing_certificate: Der(self.ca.certificate().der().to_vec()),
            sealing_key: self.sealing_key.clone(),
            node_key: self.node_key.public_key().clone(),
            addresses: vec![self.address.clone()],
        }
    }

    /// Returns valid proofs of a request, signed with its own keys.
    pub fn proofs(
        &self,
        federation: &FederationId,
        invitation: &KeyId,
        request: &AdmissionRequest,
    ) -> Result<Proofs, SignError> {
        let binding = admission_binding(federation, invitation, request);
        Ok(Proofs {
            node: Der(self.node_key.sign(&binding)?),
            issuing: Der(self.ca.signer().sign(&binding)?),
        })
    }

    /// Returns the command that requests its admission. The key of the invitation must sign it.
    pub fn ask(&self, federation: &FederationId, invitation: &KeyId) -> Result<Command, SignError> {
        let request = self.request();
        let proofs = self.proofs(federation, invitation, &request)?;
        Ok(Command::RequestAdmission { request, proofs })
    }

    /// Returns the genesis of a federation that begins with this site and the administrator `admin`
    /// of its organisation. More than half of the coordinators must agree.
    pub fn genesis(
        &self,
        time: Millis,
        keys: Vec<PublicKey>,
        administrator: PublicKey,
    ) -> Result<Genesis, Failed> {
        let threshold = u32::try_from(keys.len() / 2 + 1)?;
        let request = self.request();

        Ok(Genesis {
            v: 1,
            format: 1,
            name: self.domain.federation.clone(),
            salt: sha256(self.node_key.public_key().point()),
            time,
            coordinators: CoordinatorSet { version: 1, keys, threshold },
            policy: Document::from_value(&serde_json::json!({})).ok_or("no document")?,
            timings: None,
            organisation: FirstOrganisation {
                name: self.organisation.clone(),
                display_name: self.organisation.to_string(),
                roles: vec![
                    OrgRole::Koordinierungsstelle,
                    OrgRole::Plattformbetreiber,
                    OrgRole::Softwarebetreiber,
                ],
                administrator: "admin".parse()?,
                administrator_keys: vec![administrator],
            },
            site: FirstSite {
                name: request.site,
                land: request.land,
                anchors: request.anchors,
                issuing_key: self.ca.signer().public_key().clone(),
                sealing_key: request.sealing_key,
                node_key: request.node_key,
                addresses: request.addresses,
            },
        })
    }
}
