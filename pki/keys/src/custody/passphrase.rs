//! Passphrases, and the keys that Argon2id (RFC 9106) derives from them.

use std::fmt;
use std::sync::{Mutex, PoisonError};

use argon2::{Argon2, Params, Version};
use aws_lc_rs::rand::{SecureRandom as _, SystemRandom};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

/// Maximum length in bytes.
const MAX_PASSPHRASE: usize = 1024;
/// Minimum number of characters for new keys. Existing keys still open with shorter passphrases.
const LEAST_NEW: usize = 12;
/// Length of a salt in bytes (RFC 9106, 3.1 recommends 16).
pub(super) const SALT: usize = 16;
/// The maximum number of derived keys that a passphrase caches. This is enough for a site's files
/// and a few of a user.
const REMEMBERED: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PassphraseError {
    #[error("the passphrase is empty; keys are always encrypted")]
    Empty,
    #[error(
        "the passphrase has {length} bytes; at most {MAX_PASSPHRASE} are allowed. Check whether you named the right \
         file"
    )]
    Long { length: usize },
    #[error(
        "the passphrase of a new key must have at least {least} characters, because a thief of the file can try out \
         short ones"
    )]
    Short { least: usize },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KdfError {
    #[error(
        "invalid key derivation: {} KiB, {} passes, {} lanes; allowed are 8 KiB per lane to {} KiB, 1 to {} passes, 1 \
         to {} lanes",
        .0.memory_kib, .0.passes, .0.lanes, KdfParameters::MAX_MEMORY_KIB, KdfParameters::MAX_PASSES, KdfParameters::MAX_LANES
    )]
    Parameters(KdfParameters),
    #[error(
        "cannot derive a key from the passphrase: {reason}; {memory_kib} KiB of free memory are required"
    )]
    Derive { reason: String, memory_kib: u32 },
}

/// The cost of a key derivation with Argon2id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KdfParameters {
    pub memory_kib: u32,
    /// Passes over the memory.
    pub passes: u32,
    pub lanes: u32,
}

impl KdfParameters {
    /// The maximum memory that a file can request, in KiB. These limits are needed because the
    /// header is authenticated only after the derivation.
    pub const MAX_MEMORY_KIB: u32 = 1024 * 1024;
    pub const MAX_PASSES: u32 = 16;
    pub const MAX_LANES: u32 = 16;

    pub(super) fn check(&self) -> Result<(), KdfError> {
        let lanes = (1..=Self::MAX_LANES).contains(&self.lanes);
        let passes = (1..=Self::MAX_PASSES).contains(&self.passes);
        if lanes && passes && (8 * self.lanes..=Self::MAX_MEMORY_KIB).contains(&self.memory_kib) {
            Ok(())
        } else {
            Err(KdfError::Parameters(*self))
        }
    }
}

impl Default for KdfParameters {
    /// Returns 64 MiB, 3 passes and 4 lanes. This is the second recommended option of RFC 9106, 4,
    /// and above OWASP's minimum (Password Storage Cheat Sheet: 19 MiB, 2 passes). BSI TR-02102-1
    /// also recommends Argon2id.
    fn default() -> Self {
        Self { memory_kib: 64 * 1024, passes: 3, lanes: 4 }
    }
}

/// The output of Argon2id for one salt: the encryption key, and a value that distinguishes a wrong
/// passphrase from a damaged file.
pub(super) struct Derived {
    pub(super) key: Zeroizing<[u8; 32]>,
    pub(super) check: [u8; 16],
}

struct Remembered {
    parameters: KdfParameters,
    salt: [u8; SALT],
    output: Zeroizing<[u8; 48]>,
}

/// A passphrase. It is wiped from memory when dropped, and never shown. It caches the keys derived
/// from it. The files of one site share a salt, so they need only one derivation together.
pub struct Passphrase {
    bytes: Zeroizing<Vec<u8>>,
    /// The file, credential or variable from which it was read. `None` if a user typed it.
    origin: Option<String>,
    derived: Mutex<Vec<Remembered>>,
}

impl Passphrase {
    /// Uses the bytes unchanged.
    pub fn new(bytes: impl Into<Vec<u8>>) -> Result<Self, PassphraseError> {
        let bytes = Zeroizing::new(bytes.into());
        match bytes.len() {
            0 => Err(PassphraseError::Empty),
            length if length > MAX_PASSPHRASE => Err(PassphraseError::Long { length }),
            _ => Ok(Self { bytes, origin: None, derived: Mutex::new(Vec::new()) }),
        }
    }

    /// Uses the content of a file or variable, without one line break at the end.
    pub(super) fn from_line(mut bytes: Zeroizing<Vec<u8>>) -> Result<Self, PassphraseError> {
        if bytes.last() == Some(&b'\n') {
            bytes.pop();
            if bytes.last() == Some(&b'\r') {
                bytes.pop();
            }
        }
        Self::new(std::mem::take(&mut *bytes))
    }

    pub(super) fn with_origin(self, origin: String) -> Self {
        Self { origin: Some(origin), ..self }
    }

    pub(super) fn origin(&self) -> Option<&str> {
        self.origin.as_deref()
    }

    /// Fails if the passphrase is too short for a new key.
    pub fn check_new(&self) -> Result<(), PassphraseError> {
        let length =
            std::str::from_utf8(&self.bytes).map_or(self.bytes.len(), |text| text.chars().count());
        if length < LEAST_NEW { Err(PassphraseError::Short { least: LEAST_NEW }) } else { Ok(()) }
    }

    /// Returns the passphrase itself, for a token that verifies it.
    #[cfg(feature = "pkcs11")]
    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    pub(super) fn derive(
        &self,
        parameters: KdfParameters,
        salt: [u8; SALT],
    ) -> Result<Derived, KdfError> {
        parameters.check()?;
        // A panic in another thread cannot damage the list, because entries are only pushed and
        // removed.
        let mut derived = self.derived.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = derived.iter().find(|r| r.parameters == parameters && r.salt == salt) {
            return Ok(split(&known.output));
        }
        let output = argon2id(&self.bytes, parameters, &salt)?;
        let result = split(&output);
        if derived.len() == REMEMBERED {
            derived.remove(0);
        }
        derived.push(Remembered { parameters, salt, output });
        Ok(result)
    }

    /// Returns a salt for a new file. Reuses one with the same parameters if there is one, so that
    /// opening both files needs only one derivation. That is safe, because each file has its own
    /// nonce.
    pub(super) fn salt_for_new(&self, parameters: KdfParameters) -> Result<[u8; SALT], KdfError> {
        let derived = self.derived.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = derived.iter().find(|r| r.parameters == parameters) {
            return Ok(known.salt);
        }
        let mut salt = [0; SALT];
        SystemRandom::new().fill(&mut salt).map_err(|_| KdfError::Derive {
            reason: "the system's random source failed".to_owned(),
            memory_kib: parameters.memory_kib,
        })?;
        Ok(salt)
    }
}

fn split(output: &[u8; 48]) -> Derived {
    let (mut key, mut check) = (Zeroizing::new([0; 32]), [0; 16]);
    key.copy_from_slice(&output[..32]);
    check.copy_from_slice(&output[32..]);
    Derived { key, check }
}

fn argon2id(
    passphrase: &[u8],
    parameters: KdfParameters,
    salt: &[u8],
) -> Result<Zeroizing<[u8; 48]>, KdfError> {
    let error = |e: argon2::Error| KdfError::Derive {
        reason: e.to_string(),
        memory_kib: parameters.memory_kib,
    };
    let mut output = Zeroizing::new([0; 48]);
    let costs =
        Params::new(parameters.memory_kib, parameters.passes, parameters.lanes, Some(output.len()));
    Argon2::new(argon2::Algorithm::Argon2id, Version::V0x13, costs.map_err(error)?)
        .hash_password_into(passphrase, salt, &mut *output)
        .map_err(error)?;
    Ok(output)
}

impl fmt::Debug for Passphrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Passphrase(not shown)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn argon2id_matches_the_reference_implementation() {
        // RFC 9106, 5.3 uses a secret and associated data, which key files do not. So the first
        // vector comes from the reference implementation (phc-winner-argon2, test.c: version 0x13,
        // id, t=2, m=2^16, p=1, "password", "somesalt"). The second was computed with it, for the
        // lanes and the length that key files use.
        let hex = |passes, lanes, length| {
            let mut out = vec![0; length];
            let costs = Params::new(1 << 16, passes, lanes, Some(length)).unwrap();
            Argon2::new(argon2::Algorithm::Argon2id, Version::V0x13, costs)
                .hash_password_into(b"password", b"somesalt", &mut out)
                .unwrap();
            out.iter().map(|b| format!("{b:02x}")).collect::<String>()
        };
        assert_eq!(
            hex(2, 1, 32),
            "09316115d5cf24ed5a15a31a3ba326e5cf32edc24702987c02b6566f61913cf7"
        );
        let four = "0b6f9229e9b30fec28d835e7927b4554939c94b678b980b9611586782405f3c9b5ab6507e1888e7acffcc1bc6046cc10";
        assert_eq!(hex(3, 4, 48), four);
    }

    #[test]
    fn salt_is_reused_only_for_the_same_passphrase() {
        let cheap = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
        let one = Passphrase::new("one").unwrap();
        let salt = one.salt_for_new(cheap).unwrap();
        let first = one.derive(cheap, salt).unwrap();
        assert_eq!(one.salt_for_new(cheap).unwrap(), salt);
        assert_eq!(*one.derive(cheap, salt).unwrap().key, *first.key);
        let two = Passphrase::new("two").unwrap();
        assert_ne!(two.salt_for_new(cheap).unwrap(), salt);
        let other = two.derive(cheap, salt).unwrap();
        assert_ne!(*other.key, *first.key);
        assert_ne!(other.check, first.check);
    }

    #[test]
    fn excessive_derivation_costs_are_refused() {
        let passphrase = Passphrase::new("p").unwrap();
        let fine = KdfParameters { memory_kib: 16, passes: 1, lanes: 2 };
        assert!(passphrase.derive(fine, [0; SALT]).is_ok(), "positive control");
        for bad in [
            KdfParameters { memory_kib: u32::MAX, ..fine },
            KdfParameters { memory_kib: 15, ..fine },
            KdfParameters { passes: 0, ..fine },
            KdfParameters { passes: 17, ..fine },
            KdfParameters { lanes: 0, ..fine },
            KdfParameters { lanes: u32::MAX, ..fine },
        ] {
            assert!(
                matches!(passphrase.derive(bad, [0; SALT]), Err(KdfError::Parameters(_))),
                "{bad:?}"
            );
        }
    }

    #[test]
    fn passphrase_length_is_limited() {
        assert_eq!(Passphrase::new("").unwrap_err(), PassphraseError::Empty);
        assert!(Passphrase::new(vec![b'x'; MAX_PASSPHRASE]).is_ok());
        assert!(matches!(
            Passphrase::new(vec![b'x'; MAX_PASSPHRASE + 1]),
            Err(PassphraseError::Long { .. })
        ));
    }

    #[test]
    fn one_trailing_line_break_is_removed() {
        for (given, kept) in
            [("a b", "a b"), ("a\n", "a"), ("a\r\n", "a"), ("a\n\n", "a\n"), (" a ", " a ")]
        {
            let passphrase =
                Passphrase::from_line(Zeroizing::new(given.as_bytes().to_vec())).unwrap();
            assert_eq!(*passphrase.bytes, kept.as_bytes());
        }
        assert!(Passphrase::from_line(Zeroizing::new(b"\n".to_vec())).is_err());
    }

    #[test]
    fn debug_shows_no_secret() {
        assert!(!format!("{:?}", Passphrase::new("hunter2").unwrap()).contains("hunter2"));
    }
}
