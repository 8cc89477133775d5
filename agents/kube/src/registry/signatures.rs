//! Verifies the signatures that cosign makes with a key. Transparency logs are not asked.
//!
//! cosign 2 stores a signature under the tag `sha256-HEX.sig`, as an annotation of a layer that
//! names the image's digest. cosign 3 stores a Sigstore bundle that refers to the image. It contains
//! a DSSE envelope with an in-toto statement about the digest.

use aws_lc_rs::signature::{self, UnparsedPublicKey, VerificationAlgorithm};
use data_encoding::BASE64;
use serde_json::Value;
use verbund_agent_core::registry::Reference;
use verbund_agent_core::registry::login::Login;
use verbund_rules::TrustedKey;

use super::repository::{Document, Repository};
use super::{Registries, RegistryError, digest};

const ANNOTATION: &str = "dev.cosignproject.cosign/signature";
const BUNDLE: &str = "application/vnd.dev.sigstore.bundle";
const STATEMENT: &str = "application/vnd.in-toto+json";
/// Other statements with the same key, such as the result of a scan, do not approve the image.
const PREDICATE: &str = "https://sigstore.dev/cosign/sign/v1";
/// Layers of a manifest, and referrers of an image, that are read.
const MAX_ENTRIES: usize = 64;

/// Each accepts only keys of its own type.
const ALGORITHMS: [&dyn VerificationAlgorithm; 7] = [
    &signature::ECDSA_P256_SHA256_ASN1,
    &signature::ECDSA_P384_SHA256_ASN1,
    &signature::ECDSA_P384_SHA384_ASN1,
    &signature::ECDSA_P521_SHA256_ASN1,
    &signature::ECDSA_P521_SHA512_ASN1,
    &signature::RSA_PKCS1_2048_8192_SHA256,
    &signature::ED25519,
];

/// A message that approves the image, and a signature that is not verified yet.
struct Claim {
    message: Vec<u8>,
    signature: Vec<u8>,
}

impl Registries {
    /// Returns the names of the keys that have signed an image. Its name must contain its digest.
    pub(crate) async fn signers(
        &self,
        image: &str,
        logins: &[Login],
        keys: &[TrustedKey],
    ) -> Result<Vec<String>, RegistryError> {
        let reference = Reference::read(image).ok_or(RegistryError::Name)?;
        let (mut repository, Document { digest, .. }) = self.open(&reference, logins).await?;

        let mut claims = tagged(&mut repository, &digest).await?;
        claims.extend(bundled(&mut repository, &digest).await?);

        let has_signed = |key: &&TrustedKey| claims.iter().any(|claim| claim.is_signed_by(key));
        Ok(keys.iter().filter(has_signed).map(|key| key.name.clone()).collect())
    }
}

impl Claim {
    fn is_signed_by(&self, key: &TrustedKey) -> bool {
        ALGORITHMS.iter().any(|algorithm| {
            let key = UnparsedPublicKey::new(*algorithm, &key.key.0);
            key.verify(&self.message, &self.signature).is_ok()
        })
    }

    fn of_payload(payload: &[u8], signature: &Value, digest: &str) -> Option<Self> {
        let claimed: Value = serde_json::from_slice(payload).ok()?;
        let is_about = claimed["critical"]["image"]["docker-manifest-digest"] == digest;
        is_about.then_some(Self { message: payload.to_vec(), signature: decoded(signature)? })
    }

    fn of_bundle(bundle: &[u8], digest: &str) -> Option<Self> {
        let envelope =
            serde_json::from_slice::<Value>(bundle).ok()?.get_mut("dsseEnvelope")?.take();
        let payload = decoded(&envelope["payload"])?;
        let statement: Value = serde_json::from_slice(&payload).ok()?;

        let (algorithm, hex) = digest.split_once(':')?;
        let is_about = entries(&statement["subject"]).any(|one| one["digest"][algorithm] == hex);
        if !is_about || statement["predicateType"] != PREDICATE {
            return None;
        }

        let head = format!("DSSEv1 {} {STATEMENT} {} ", STATEMENT.len(), payload.len());
        let signature = decoded(&envelope["signatures"][0]["sig"])?;
        Some(Self { message: [head.as_bytes(), &payload].concat(), signature })
    }
}

async fn tagged(
    repository: &mut Repository<'_>,
    digest: &str,
) -> Result<Vec<Claim>, RegistryError> {
    let tag = format!("{}.sig", digest.replace(':', "-"));
    let Some(manifest) = repository.tagged(&tag).await? else { return Ok(Vec::new()) };

    let (manifest, mut claims) = (manifest.json()?, Vec::new());
    for (layer, blob) in described(&manifest["layers"]) {
        let payload = repository.read("blobs", blob).await?.content;
        claims.extend(Claim::of_payload(&payload, &layer["annotations"][ANNOTATION], digest));
    }
    Ok(claims)
}

async fn bundled(
    repository: &mut Repository<'_>,
    digest: &str,
) -> Result<Vec<Claim>, RegistryError> {
    // In a registry without lists of referrers, cosign keeps its own under a tag.
    let list = match repository.referrers(digest).await? {
        Some(list) => Some(list),
        None => repository.tagged(&digest.replace(':', "-")).await?,
    };
    let Some(list) = list else { return Ok(Vec::new()) };

    let (list, mut claims) = (list.json()?, Vec::new());
    for (_, referrer) in described(&list["manifests"]) {
        let manifest = repository.read("manifests", referrer).await?.json()?;
        let Some((layer, blob)) = described(&manifest["layers"]).pop() else { continue };

        // Some releases set a wrong `artifactType`. Bundles with an SBOM can be very large.
        let is_bundle = layer["mediaType"].as_str().is_some_and(|kind| kind.starts_with(BUNDLE));
        if is_bundle && layer["size"].as_u64().is_some_and(|size| size < 1 << 20) {
            claims.extend(Claim::of_bundle(&repository.read("blobs", blob).await?.content, digest));
        }
    }
    Ok(claims)
}

fn entries(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten().take(MAX_ENTRIES)
}

/// Returns the descriptors in a list that have a valid digest, each with this digest.
fn described(list: &Value) -> Vec<(&Value, &str)> {
    let all = entries(list).filter_map(|one| Some((one, one["digest"].as_str()?)));
    all.filter(|(_, digest)| digest::is_valid(digest)).collect()
}

fn decoded(text: &Value) -> Option<Vec<u8>> {
    BASE64.decode(text.as_str()?.as_bytes()).ok()
}
