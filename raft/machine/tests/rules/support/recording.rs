//! The steps of a recording. Tests share the beginnings of their logs, so the steps form a tree.

use verbund_identity::envelope::{STATEMENT_TYPE, pae};
use verbund_identity::{Authentication, Envelope, SignatureVerifier, sha256};
use verbund_machine::{Applied, Entry, LogEntry, LogId, RecordedEntry, State};

use super::keys::{Signer, TestVerifier, cheap_signature};

pub struct Step<'a> {
    /// The distance to the step that it follows. 0 for a genesis.
    pub back: usize,
    /// The [`digest`] after it.
    pub digest: [u8; 4],
    /// The test that first applied it.
    pub test: &'a str,
    /// A genesis, or an audit record without time and outcome, after [`toggle_signature`].
    pub bytes: &'a [u8],
}

impl<'a> Step<'a> {
    pub fn to_bytes(&self) -> Vec<u8> {
        let numbers = [self.back, self.test.len(), self.bytes.len()];
        let numbers = numbers.map(|number| u32::try_from(number).unwrap().to_be_bytes());
        [&self.digest, numbers.as_flattened(), self.test.as_bytes(), self.bytes].concat()
    }

    /// Takes the next step from `rest`. Returns `None` at its end.
    pub fn take(rest: &mut &'a [u8]) -> Option<Self> {
        let mut word = || rest.split_off(..4).map(|word| <[u8; 4]>::try_from(word).unwrap());
        let digest = word()?;
        let [back, test, bytes] = [(); 3].map(|()| u32::from_be_bytes(word().unwrap()) as usize);
        let test = std::str::from_utf8(rest.split_off(..test).unwrap()).unwrap();
        Some(Self { back, digest, test, bytes: rest.split_off(..bytes).unwrap() })
    }
}

/// Returns a short hash of the audit log, which covers all answers, and of the state.
pub fn digest(state: &State) -> [u8; 4] {
    let head = state.head();
    *sha256(&[head.chain.0, head.state.0].concat()).0.first_chunk().unwrap()
}

pub fn verifier() -> TestVerifier {
    TestVerifier::new([&Signer::real256(1), &Signer::real384(2)])
}

/// Turns the valid signature of a cheap key into zeros, which compress well, and back.
pub fn toggle_signature(state: &State, entry: &RecordedEntry) -> RecordedEntry {
    let toggled = || {
        let RecordedEntry::Command(bytes) = entry else { return None };
        let envelope = Envelope::from_bytes(&Entry::from_bytes(bytes).ok()?.envelope).ok()?;
        let Authentication::Direct { signature } = &envelope.authentication else { return None };
        let key = &state.key(&envelope.key)?.value.key;
        let valid = cheap_signature(key, &pae(STATEMENT_TYPE, &envelope.payload));

        // The signature is at the end of the entry.
        let mut bytes = bytes.clone();
        let start = bytes.len() - signature.len();
        bytes[start..].iter_mut().zip(valid).for_each(|(byte, mask)| *byte ^= mask);
        Some(RecordedEntry::Command(bytes))
    };
    toggled().unwrap_or_else(|| entry.clone())
}

pub fn apply(
    state: &mut State,
    at: LogId,
    entry: &RecordedEntry,
    verifier: &dyn SignatureVerifier,
) -> Applied {
    let entry = match entry {
        RecordedEntry::Blank => LogEntry::Blank,
        RecordedEntry::Membership { membership, basis } => {
            LogEntry::Membership { membership, basis: *basis }
        }
        RecordedEntry::Command(bytes) => LogEntry::Command(bytes),
        RecordedEntry::Founding { membership, directive } => {
            LogEntry::Founding { membership, directive }
        }
    };
    state.apply(at, entry, verifier)
}
