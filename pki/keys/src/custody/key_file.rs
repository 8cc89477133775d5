//! A private key at rest: a readable but authenticated header, and the sealed scalar.
//!
//! ```text
//! { "header": { version, label, publicKey, kdf, salt, check, cipher, nonce },   authenticated as associated data
//!   "sealed": AES-256-GCM(Argon2id(passphrase, salt), nonce, scalar),
//!   "checksum": SHA-256(header ‖ sealed) }                                      distinguishes damage from a wrong passphrase
//! ```

mod error;

use std::path::{Path, PathBuf};

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::rand::{SecureRandom as _, SystemRandom};
use data_encoding::BASE64;
pub use error::{CreateError, ReadError, UnlockError};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use verbund_identity::sha256;
use verbund_model::{Hash, PublicKey};
use zeroize::Zeroizing;

use super::label::KeyLabel;
use super::passphrase::{Derived, KdfParameters, Passphrase, SALT};
use super::signer::Signer as _;
use super::software_key::SoftwareKey;
use crate::files;
use crate::sealing::SealingKey;

/// The format version that this build writes.
const VERSION: u32 = 1;
/// Maximum size of a key file, in bytes.
const MAX_FILE: u64 = 16 * 1024;
const CIPHER: &str = "aes-256-gcm";

/// Decodes canonical base64. `BASE64` alone also accepts padding in the middle, which would give a
/// value two spellings.
fn decode_base64(text: &str) -> Result<Vec<u8>, String> {
    if text.trim_end_matches('=').contains('=') {
        return Err("base64 has padding before its end".to_owned());
    }
    BASE64.decode(text.as_bytes()).map_err(|error| format!("invalid base64: {error}"))
}

/// Bytes of a fixed length, as base64 in JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Fixed<const N: usize>([u8; N]);

impl<const N: usize> Serialize for Fixed<N> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&BASE64.encode(&self.0))
    }
}

impl<'de, const N: usize> Deserialize<'de> for Fixed<N> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes =
            decode_base64(&String::deserialize(deserializer)?).map_err(de::Error::custom)?;
        let length = bytes.len();
        let wrong = |_| de::Error::custom(format!("{length} bytes of base64; {N} are required"));
        Ok(Self(bytes.try_into().map_err(wrong)?))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "name", rename_all = "kebab-case")]
enum Kdf {
    Argon2id(KdfParameters),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Header {
    version: u32,
    label: KeyLabel,
    /// Includes the algorithm.
    public_key: PublicKey,
    kdf: Kdf,
    salt: Fixed<SALT>,
    /// The other part of Argon2id's output. It shows whether the passphrase is right, and does not
    /// reveal anything about the key.
    check: Fixed<16>,
    cipher: String,
    nonce: Fixed<NONCE_LEN>,
}

impl Header {
    /// Returns the bytes that are authenticated. They have a fixed order and no spaces, so the
    /// formatting of the file does not matter.
    fn canonical(&self) -> Vec<u8> {
        // This cannot fail, because all map keys are strings and no custom serialiser fails.
        serde_json::to_vec(self).unwrap_or_default()
    }

    fn checksum(&self, sealed: &str) -> Hash {
        sha256(&[self.canonical(), sealed.as_bytes().to_vec()].concat())
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Content {
    header: Header,
    sealed: String,
    checksum: Hash,
}

/// The fields that every version has.
#[derive(Deserialize)]
struct AnyVersion {
    header: AnyHeader,
}

#[derive(Deserialize)]
struct AnyHeader {
    version: u32,
}

/// A sealed private key in a file. Reading the file returns the public half and does not need a
/// passphrase. Unlocking the key does.
#[derive(Debug, Clone)]
pub struct KeyFile {
    path: PathBuf,
    header: Header,
    sealed: Vec<u8>,
}

impl KeyFile {
    /// Creates a key for the purpose `label` and writes it to `path`, with mode 0600. Never
    /// overwrites a key. Leaves no file behind on failure.
    pub fn create(
        path: &Path,
        label: KeyLabel,
        passphrase: &Passphrase,
        parameters: KdfParameters,
    ) -> Result<Self, CreateError> {
        let key = SoftwareKey::generate(label.algorithm()).map_err(CreateError::failed(label))?;
        Self::store(path, label, &key, passphrase, parameters)
    }

    fn store(
        path: &Path,
        label: KeyLabel,
        key: &SoftwareKey,
        passphrase: &Passphrase,
        parameters: KdfParameters,
    ) -> Result<Self, CreateError> {
        let salt = passphrase.salt_for_new(parameters).map_err(CreateError::failed(label))?;
        let derived = passphrase.derive(parameters, salt).map_err(CreateError::failed(label))?;
        let mut nonce = [0; NONCE_LEN];
        SystemRandom::new().fill(&mut nonce).map_err(|_| CreateError::Seal { label })?;

        let header = Header {
            version: VERSION,
            label,
            public_key: key.public_key().clone(),
            kdf: Kdf::Argon2id(parameters),
            salt: Fixed(salt),
            check: Fixed(derived.check),
            cipher: CIPHER.to_owned(),
            nonce: Fixed(nonce),
        };

        let scalar = key.scalar().map_err(CreateError::failed(label))?;
        let sealed = seal(&derived, &header, &scalar).ok_or(CreateError::Seal { label })?;

        let file = Self { path: path.to_owned(), header, sealed };
        files::create(path, &file.to_bytes(), files::SECRET).map_err(CreateError::failed(label))?;
        Ok(file)
    }

    /// Reads a key file. Fails if other users can access it.
    pub fn read(path: &Path) -> Result<Self, ReadError> {
        let bytes = files::read_secret(path, MAX_FILE)?;
        let form = |reason: String| ReadError::Form { path: path.to_owned(), reason };
        let any: AnyVersion = serde_json::from_slice(&bytes).map_err(|e| form(e.to_string()))?;
        if any.header.version != VERSION {
            return Err(ReadError::Version { path: path.to_owned(), version: any.header.version });
        }

        let content: Content = serde_json::from_slice(&bytes).map_err(|e| form(e.to_string()))?;
        if content.header.checksum(&content.sealed) != content.checksum {
            return Err(ReadError::Damaged { path: path.to_owned() });
        }

        if content.header.cipher != CIPHER {
            return Err(form(format!(
                "it is sealed with {:?}, but this program supports only {CIPHER}",
                content.header.cipher
            )));
        }
        let (label, algorithm) = (content.header.label, content.header.public_key.algorithm());
        if algorithm != label.algorithm() {
            return Err(form(format!(
                "the {label} key must be {}, not {}",
                label.algorithm().as_str(),
                algorithm.as_str()
            )));
        }

        let sealed = decode_base64(&content.sealed).map_err(form)?;
        Ok(Self { path: path.to_owned(), header: content.header, sealed })
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    #[must_use]
    pub fn label(&self) -> KeyLabel {
        self.header.label
    }

    /// Returns the public half in the header. It is only proven to be right when the key is
    /// unlocked.
    #[must_use]
    pub fn public_key(&self) -> &PublicKey {
        &self.header.public_key
    }

    /// Opens a signing key.
    pub fn unlock(&self, passphrase: &Passphrase) -> Result<SoftwareKey, UnlockError> {
        if self.label() == KeyLabel::Sealing {
            return Err(self.purpose("a signing key"));
        }
        self.open(passphrase)
    }

    pub fn unlock_sealing(&self, passphrase: &Passphrase) -> Result<SealingKey, UnlockError> {
        if self.label() != KeyLabel::Sealing {
            return Err(self.purpose("a sealing key"));
        }
        let altered = || UnlockError::Altered { path: self.path.clone() };
        let scalar = self.open(passphrase)?.scalar().map_err(|_| altered())?;
        SealingKey::from_scalar(&scalar).map_err(|_| altered())
    }

    /// Fails if the key is for another purpose.
    pub fn expect_label(&self, label: KeyLabel) -> Result<(), UnlockError> {
        if self.label() == label { Ok(()) } else { Err(self.purpose(label.needed())) }
    }

    fn purpose(&self, wanted: &'static str) -> UnlockError {
        UnlockError::Purpose { path: self.path.clone(), found: self.label(), wanted }
    }

    fn open(&self, passphrase: &Passphrase) -> Result<SoftwareKey, UnlockError> {
        let Kdf::Argon2id(parameters) = self.header.kdf;
        let derived = passphrase
            .derive(parameters, self.header.salt.0)
            .map_err(|source| UnlockError::Kdf { path: self.path.clone(), source })?;
        if verify_slices_are_equal(&derived.check, &self.header.check.0).is_err() {
            let origin = passphrase.origin().map(str::to_owned);
            return Err(UnlockError::WrongPassphrase { path: self.path.clone(), origin });
        }
        let altered = || UnlockError::Altered { path: self.path.clone() };
        let scalar = unseal(&derived, &self.header, &self.sealed).ok_or_else(altered)?;
        let key =
            SoftwareKey::from_scalar(self.label().algorithm(), &scalar).map_err(|_| altered())?;
        if key.public_key() == self.public_key() { Ok(key) } else { Err(altered()) }
    }

    fn to_bytes(&self) -> Vec<u8> {
        let sealed = BASE64.encode(&self.sealed);
        let content = Content {
            header: self.header.clone(),
            checksum: self.header.checksum(&sealed),
            sealed,
        };
        // This cannot fail, for the same reasons as in `canonical`.
        let mut bytes = serde_json::to_vec_pretty(&content).unwrap_or_default();
        bytes.push(b'\n');
        bytes
    }
}

fn cipher(derived: &Derived) -> Option<LessSafeKey> {
    Some(LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &*derived.key).ok()?))
}

fn seal(derived: &Derived, header: &Header, scalar: &[u8]) -> Option<Vec<u8>> {
    let nonce = Nonce::assume_unique_for_key(header.nonce.0);
    // Reserve room for the tag and encrypt in place, so that no copy of the scalar stays in memory.
    let mut bytes = Zeroizing::new(Vec::with_capacity(scalar.len() + AES_256_GCM.tag_len()));
    bytes.extend_from_slice(scalar);
    cipher(derived)?
        .seal_in_place_append_tag(nonce, Aad::from(header.canonical()), &mut *bytes)
        .ok()?;
    Some(bytes.to_vec())
}

fn unseal(derived: &Derived, header: &Header, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let nonce = Nonce::assume_unique_for_key(header.nonce.0);
    let mut bytes = Zeroizing::new(sealed.to_vec());
    let length = cipher(derived)?
        .open_in_place(nonce, Aad::from(header.canonical()), &mut bytes)
        .ok()?
        .len();
    bytes.truncate(length);
    Some(bytes)
}

#[cfg(test)]
mod tests;
