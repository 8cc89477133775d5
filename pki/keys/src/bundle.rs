//! The bytes of a bundle: one manifest on each line, compressed with DEFLATE, and encrypted with
//! AES-256-GCM under a key that is used only once.

use aws_lc_rs::aead::{Aad, NONCE_LEN, Nonce};
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use verbund_model::resource::{Bundle, Der, Workload};
use verbund_model::{ClusterName, Document, PublicKey};
use zeroize::Zeroizing;

use crate::sealing::{OpenError, Opener, SealError, seal};
use crate::secret::{SealSecretError, SecretValues, cipher};

/// The most bytes after compression. The parts also hold a tag of 16 bytes.
pub const MAX_PACKED: usize = Bundle::MAX_PARTS as usize * Bundle::PART_BYTES - 16;

/// The most JSON values in all manifests. A parsed value can take 600 bytes, so a limit on the text
/// alone would let a bundle take more than a gigabyte.
pub const MAX_VALUES: usize = 512 << 10;

/// The most JSON values in one manifest.
pub const MAX_OBJECT_VALUES: usize = 64 << 10;

const COMPRESSION_LEVEL: u8 = 6;

/// The associated data of a bundle's ciphertext.
const BUNDLE: &[u8] = b"verbund.bundle.v1";

/// The purposes (HPKE `info`) of a key for its owner, and of the manifests for a dry run.
const FOR_OWNER: &[u8] = b"verbund.bundle.owner.v1";
const FOR_DRY_RUN: &[u8] = b"verbund.bundle.dry-run.v1";

/// Why manifests do not fit into a bundle, or a bundle cannot be read. No text quotes the content.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BundleError {
    #[error("the bundle is damaged or incomplete")]
    Damaged,
    #[error("the manifests have more than {} MiB", Bundle::MAX_BYTES >> 20)]
    TooLarge,
    #[error(
        "the manifests have more than {MAX_VALUES} values, or one has more than {MAX_OBJECT_VALUES}"
    )]
    TooManyValues,
    #[error("the compressed manifests have {bytes} bytes; the limit is {MAX_PACKED}")]
    Incompressible { bytes: usize },
}

/// Compresses manifests. Fails if a site would refuse them for their size.
pub fn pack(manifests: &[Document]) -> Result<Vec<u8>, BundleError> {
    let text = manifests.iter().map(Document::as_str).collect::<Vec<_>>().join("\n");
    check_size(text.as_bytes())?;

    let packed = compress(text.as_bytes());
    if packed.len() > MAX_PACKED {
        return Err(BundleError::Incompressible { bytes: packed.len() });
    }
    Ok(packed)
}

/// Compresses any bytes, without the limits of [`pack`].
#[must_use]
pub fn compress(text: &[u8]) -> Vec<u8> {
    compress_to_vec(text, COMPRESSION_LEVEL)
}

/// Reads the output of [`pack`], with bounded memory for any input. Never returns an empty list.
pub fn unpack(packed: &[u8]) -> Result<Vec<Document>, BundleError> {
    let text = decompress_to_vec_with_limit(packed, Bundle::MAX_BYTES).map_err(|error| {
        if error.status == TINFLStatus::HasMoreOutput {
            BundleError::TooLarge
        } else {
            BundleError::Damaged
        }
    })?;
    check_size(&text)?;

    let (mut manifests, mut bytes) = (Vec::new(), 0);
    for line in lines(&text) {
        let manifest: Document = serde_json::from_slice(line).map_err(|_| BundleError::Damaged)?;
        // A number such as 1e15 is longer in its canonical form.
        bytes += manifest.len();
        if bytes > Bundle::MAX_BYTES {
            return Err(BundleError::TooLarge);
        }
        manifests.push(manifest);
    }
    Ok(manifests)
}

fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split(|byte| *byte == b'\n')
}

fn check_size(text: &[u8]) -> Result<(), BundleError> {
    if text.len() > Bundle::MAX_BYTES {
        return Err(BundleError::TooLarge);
    }

    let mut all = 0;
    for values in lines(text).map(count_values) {
        all += values;
        if values > MAX_OBJECT_VALUES || all > MAX_VALUES {
            return Err(BundleError::TooManyValues);
        }
    }
    Ok(())
}

/// Returns at least the number of values in a JSON text, without parsing it.
fn count_values(json: &[u8]) -> usize {
    let (mut count, mut is_text, mut is_escaped) = (1, false, false);
    for byte in json {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_text,
            b'"' => is_text = !is_text,
            b'{' | b'[' | b',' if !is_text => count += 1,
            _ => {}
        }
    }
    count
}

/// Encrypts packed manifests with a new key. Returns the values of its secret, and the ciphertext.
pub fn encrypt(mut packed: Vec<u8>) -> Result<(SecretValues, Vec<u8>), SealSecretError> {
    let failed = || SealSecretError::Library { what: "cannot encrypt the bundle" };
    let mut key = Zeroizing::new(vec![0; 32]);
    aws_lc_rs::rand::fill(&mut key).map_err(|_| failed())?;

    let cipher = cipher(&key).ok_or_else(failed)?;
    cipher
        .seal_in_place_append_tag(nonce(), Aad::from(BUNDLE), &mut packed)
        .map_err(|_| failed())?;

    let mut values = SecretValues::default();
    values.insert(Bundle::KEY.to_owned(), key);
    Ok((values, packed))
}

/// Returns the key among the values of a bundle's secret. Without one, it is empty and opens nothing.
#[must_use]
pub fn key_in(values: &SecretValues) -> &[u8] {
    values.iter().find(|(name, _)| *name == Bundle::KEY).map_or(&[], |(_, key)| key)
}

/// Decrypts and unpacks a bundle.
pub fn open(key: &[u8], mut ciphertext: Vec<u8>) -> Result<Vec<Document>, BundleError> {
    let cipher = cipher(key).ok_or(BundleError::Damaged)?;
    let packed = cipher.open_in_place(nonce(), Aad::from(BUNDLE), &mut ciphertext);
    unpack(packed.map_err(|_| BundleError::Damaged)?)
}

/// Each key encrypts one message, so the nonce can be fixed.
fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

/// Seals a bundle's key for the one-time key in its owner's `question`.
pub fn seal_for_owner(to: &PublicKey, question: &[u8], key: &[u8]) -> Result<Vec<u8>, SealError> {
    seal(to, FOR_OWNER, question, key)
}

/// Opens the output of [`seal_for_owner`].
pub fn open_as_owner(
    opener: &dyn Opener,
    question: &[u8],
    sealed: &[u8],
) -> Result<Zeroizing<Vec<u8>>, OpenError> {
    opener.open(FOR_OWNER, question, sealed)
}

/// The only manifest of a sealed dry run.
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct SealedDryRun {
    sealed: Der,
}

/// Returns the manifests for a dry run on `cluster`, which only the site with the key `to` can read.
pub fn seal_dry_run(
    to: &PublicKey,
    workload: &Workload,
    cluster: &ClusterName,
    packed: &[u8],
) -> Result<Vec<Document>, SealError> {
    let sealed = Der(seal(to, FOR_DRY_RUN, &dry_run_context(workload, cluster), packed)?);
    Ok(Vec::from_iter(Document::from_value(&serde_json::json!(SealedDryRun { sealed }))))
}

/// Returns the manifests that [`seal_dry_run`] has sealed, or `None` if the workload has plain ones.
#[must_use]
pub fn open_dry_run(
    opener: &dyn Opener,
    workload: &Workload,
    cluster: &ClusterName,
) -> Option<Result<Vec<Document>, String>> {
    let [only] = &workload.spec.manifests[..] else { return None };
    let SealedDryRun { sealed } = serde_json::from_str(only.as_str()).ok()?;

    let packed = opener.open(FOR_DRY_RUN, &dry_run_context(workload, cluster), &sealed.0);
    let packed = packed.map_err(|error| error.to_string());
    Some(packed.and_then(|packed| unpack(&packed).map_err(|error| error.to_string())))
}

/// Binds the manifests to their owner, so that a relaying site cannot try them as its own.
fn dry_run_context(workload: &Workload, cluster: &ClusterName) -> Vec<u8> {
    format!("{}/{}/{cluster}", workload.organisation, workload.name).into_bytes()
}

#[cfg(test)]
mod tests;
