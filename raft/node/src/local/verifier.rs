//! Signature checks with a cache. Helper threads check entries before they are applied.

use std::collections::HashMap;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;

use aws_lc_rs::digest::{Context, SHA256};
use verbund_identity::{Authentication, Envelope, SignatureVerifier};
use verbund_machine::{Entry, State};
use verbund_model::{Hash, PublicKey};

use crate::local::counters::Counters;

/// The maximum number of results in each of the cache's two generations.
const KEPT: usize = 32 * 1024;
/// The maximum number of bundles that wait for the helper threads. Further signatures are checked
/// while entries are applied.
const WAITING: usize = 256;
/// The helper threads are not used for this many commands or fewer. Waking a thread costs about as
/// much as checking them.
const FEW: usize = 2;

type Answer = Arc<OnceLock<bool>>;

/// A cache in two generations. A hit in the old one moves the result to the young one. When the
/// young one is full, it replaces the old one. This limits the size, and no list of recent uses is
/// needed.
#[derive(Default)]
struct Memory {
    young: HashMap<Hash, Answer>,
    old: HashMap<Hash, Answer>,
}

impl Memory {
    fn answer(&mut self, of: Hash) -> Answer {
        if let Some(answer) = self.young.get(&of) {
            return answer.clone();
        }
        let answer = self.old.remove(&of).unwrap_or_default();
        if self.young.len() >= KEPT {
            self.old = std::mem::take(&mut self.young);
        }
        self.young.insert(of, answer.clone());
        answer
    }
}

/// A verifier with a cache. A result is only used for exactly the same bytes.
pub(crate) struct CachedVerifier {
    inner: Arc<dyn SignatureVerifier>,
    memory: Mutex<Memory>,
    counters: Arc<Counters>,
}

impl CachedVerifier {
    pub(crate) fn new(inner: Arc<dyn SignatureVerifier>, counters: Arc<Counters>) -> Self {
        Self { inner, memory: Mutex::default(), counters }
    }

    /// Returns the cached result, or computes it. Concurrent callers with the same bytes wait for
    /// the first one.
    fn remembered(&self, of: Hash, compute: impl FnOnce() -> bool) -> bool {
        let answer = self.memory.lock().unwrap_or_else(PoisonError::into_inner).answer(of);
        *answer.get_or_init(compute)
    }
}

/// Hashes the key and the parts, each with its length in front. Uses aws-lc, because it runs
/// several times for each write, and the pure crates' SHA-256 takes twice as long on processors
/// without SHA instructions.
fn fingerprint(key: &PublicKey, parts: &[&[u8]]) -> Hash {
    let mut context = Context::new(&SHA256);
    for part in [key.algorithm().as_str().as_bytes(), key.point()].iter().chain(parts) {
        context.update(&(part.len() as u64).to_be_bytes());
        context.update(part);
    }
    finish(context)
}

fn finish(context: Context) -> Hash {
    let mut hash = Hash([0; 32]);
    hash.0.copy_from_slice(context.finish().as_ref());
    hash
}

impl SignatureVerifier for CachedVerifier {
    fn verify(&self, key: &PublicKey, message: &[u8], signature: &[u8]) -> bool {
        self.counters.signatures_asked.add(1);
        self.remembered(fingerprint(key, &[signature, message]), || {
            self.counters.signatures_checked.add(1);
            self.inner.verify(key, message, signature)
        })
    }

    /// Envelopes of one batch share a signature, which is cached as well. Hashing the path from an
    /// envelope to the root of the batch costs more than hashing the envelope, so that result is
    /// cached, too.
    fn verify_envelope(&self, key: &PublicKey, envelope: &Envelope) -> bool {
        let check = || {
            envelope
                .signed()
                .is_some_and(|signed| self.verify(key, &signed.message, signed.signature))
        };
        let Authentication::Batch { signature, proof } = &envelope.authentication else {
            return check();
        };
        let mut way = [proof.index.to_be_bytes(), proof.size.to_be_bytes()].concat();
        way.extend(proof.path.iter().flat_map(|sibling| sibling.0));
        self.remembered(fingerprint(key, &[signature, &way, &envelope.payload]), check)
    }

    fn sha256(&self, parts: &[&[u8]]) -> Hash {
        let mut context = Context::new(&SHA256);
        parts.iter().for_each(|part| context.update(part));
        finish(context)
    }
}

/// Returns the envelope in a command and its author's key, if `state` knows it.
pub(crate) fn signed_by(state: &State, command: &[u8]) -> Option<(PublicKey, Envelope)> {
    let entry = Entry::from_bytes(command).ok()?;
    let envelope = Envelope::from_bytes(&entry.envelope).ok()?;
    let key = state.author_key(&envelope.key, entry.stamp)?.key.clone();
    Some((key, envelope))
}

/// Finds an entry's envelope and its author's key. Runs on the helper threads.
pub(crate) type Extract = dyn Fn(&[u8]) -> Option<(PublicKey, Envelope)> + Send + Sync;

/// Threads that check signatures of entries before these are applied.
pub(crate) struct Helpers {
    sender: SyncSender<Vec<bytes::Bytes>>,
}

impl Helpers {
    /// Starts a thread for each processor, at most eight. They end when this is dropped.
    pub(crate) fn start(verifier: &Arc<CachedVerifier>, extract: Arc<Extract>) -> Self {
        let (sender, receiver) = sync_channel::<Vec<bytes::Bytes>>(WAITING);
        let receiver = Arc::new(Mutex::new(receiver));
        for _ in 0..thread::available_parallelism().map_or(1, usize::from).min(8) {
            let (receiver, verifier, extract) =
                (receiver.clone(), verifier.clone(), extract.clone());
            let work = move || help(&receiver, &verifier, &*extract);
            if let Err(error) = thread::Builder::new().name("verify".to_owned()).spawn(work) {
                tracing::warn!(%error,
                    "cannot start a thread for signature checks; checking while applying entries, which is slower");
            }
        }
        Self { sender }
    }

    /// Passes commands to the helper threads. If these are busy, the signatures are checked while
    /// the entries are applied.
    pub(crate) fn ahead(&self, commands: Vec<bytes::Bytes>) {
        if commands.len() <= FEW {
            return;
        }
        // Small bundles, so that several threads share a batch.
        for bundle in commands.chunks(16) {
            if self.sender.try_send(bundle.to_vec()).is_err() {
                return;
            }
        }
    }
}

fn help(
    receiver: &Mutex<Receiver<Vec<bytes::Bytes>>>,
    verifier: &CachedVerifier,
    extract: &Extract,
) {
    loop {
        let bundle = receiver.lock().unwrap_or_else(PoisonError::into_inner).recv();
        let Ok(bundle) = bundle else { return };
        for (key, envelope) in bundle.iter().filter_map(|command| extract(command)) {
            verifier.verify_envelope(&key, &envelope);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use super::*;
    use verbund_identity::BatchProof;
    use verbund_model::{Algorithm, KeyId};

    struct Says(bool);

    impl SignatureVerifier for Says {
        fn verify(&self, _: &PublicKey, _: &[u8], _: &[u8]) -> bool {
            self.0
        }
    }

    fn key(byte: u8) -> PublicKey {
        let mut point = vec![4];
        point.extend([byte; 64]);
        PublicKey::from_point(Algorithm::P256, point).unwrap()
    }

    #[test]
    fn each_signature_is_checked_once() {
        let counters = Arc::new(Counters::default());
        let verifier = CachedVerifier::new(Arc::new(Says(true)), counters.clone());
        for _ in 0..3 {
            assert!(verifier.verify(&key(1), b"m", b"s"));
        }
        assert_eq!(counters.signatures_checked.get(), 1);
        // Other bytes are checked again, even if key, message and signature are the same when
        // joined.
        verifier.verify(&key(2), b"m", b"s");
        verifier.verify(&key(1), b"ms", b"");
        verifier.verify(&key(1), b"", b"sm");
        assert_eq!(counters.signatures_checked.get(), 4);
        assert_eq!(counters.signatures_asked.get(), 6);
    }

    /// Returns an envelope from a batch of two. `sibling` changes its proof.
    fn envelope(payload: u8, sibling: u8) -> Envelope {
        let proof = BatchProof { index: 0, size: 2, path: vec![Hash([sibling; 32])] };
        let authentication = Authentication::Batch { signature: vec![1], proof };
        Envelope { payload: vec![payload], key: KeyId(Hash([0; 32])), authentication }
    }

    #[test]
    fn batch_envelope_is_checked_once() {
        let counters = Arc::new(Counters::default());
        let verifier = CachedVerifier::new(Arc::new(Says(true)), counters.clone());

        for _ in 0..3 {
            assert!(verifier.verify_envelope(&key(1), &envelope(1, 1)));
        }
        assert_eq!(counters.signatures_asked.get(), 1);

        // Another payload or proof leads to another root, and another key needs its own check.
        for (signer, other) in [(1, envelope(2, 1)), (1, envelope(1, 2)), (2, envelope(1, 1))] {
            assert!(verifier.verify_envelope(&key(signer), &other));
        }
        assert_eq!(counters.signatures_checked.get(), 4);

        let Authentication::Batch { proof, .. } = envelope(1, 1).authentication else {
            unreachable!()
        };
        let longer = BatchProof { size: 9, ..proof };
        let authentication = Authentication::Batch { signature: vec![1], proof: longer };
        assert!(
            !verifier.verify_envelope(&key(1), &Envelope { authentication, ..envelope(1, 1) }),
            "a batch proof of the wrong size must be refused"
        );
    }

    #[test]
    fn shifted_field_boundaries_make_another_envelope() {
        let counters = Arc::new(Counters::default());
        let verifier = CachedVerifier::new(Arc::new(Says(true)), counters.clone());
        let mut sibling = [7; 32];
        sibling[24..].copy_from_slice(&[0, 0, 0, 0, 0, 0, 0, 1]);
        let with = |signature: Vec<u8>, proof| Envelope {
            authentication: Authentication::Batch { signature, proof },
            ..envelope(1, 0)
        };
        let one = with(vec![1], BatchProof { index: 0, size: 2, path: vec![Hash(sibling)] });
        // If they were joined without lengths, both envelopes would have the same bytes. The
        // signature contains most of the other's proof, and eight bytes that make the batch size 1.
        let signature = [&[1, 0, 0, 0, 0, 0, 0, 0, 2], &sibling[..24]].concat();
        let other = with(signature, BatchProof { index: 0, size: 1, path: Vec::new() });
        assert!(
            verifier.verify_envelope(&key(1), &one) && verifier.verify_envelope(&key(1), &other)
        );
        assert_eq!(counters.signatures_checked.get(), 2, "an answer was used for another envelope");
    }

    #[test]
    fn hash_equals_that_of_the_pure_crates() {
        let verifier = CachedVerifier::new(Arc::new(Says(true)), Arc::default());
        let parts: [&[u8]; 3] = [b"one", b"", &[7; 200]];
        assert_eq!(verifier.sha256(&parts), verbund_identity::sha256(&parts.concat()));
    }

    #[test]
    fn cache_size_is_limited() {
        let verifier = CachedVerifier::new(Arc::new(Says(false)), Arc::default());
        for i in 0..(3 * KEPT as u64) {
            assert!(!verifier.verify(&key(1), &i.to_be_bytes(), b"s"));
        }
        let memory = verifier.memory.lock().unwrap();
        assert!(memory.young.len() <= KEPT && memory.old.len() <= KEPT);
    }

    #[test]
    fn helpers_check_signatures_in_advance() {
        let counters = Arc::new(Counters::default());
        let verifier = Arc::new(CachedVerifier::new(Arc::new(Says(true)), counters.clone()));
        let helpers = Helpers::start(
            &verifier,
            Arc::new(|bytes: &[u8]| Some((key(1), envelope(bytes[0], 0)))),
        );

        helpers.ahead((0..40_u8).map(|i| bytes::Bytes::from(vec![i])).collect());

        let deadline = Instant::now() + Duration::from_secs(20);
        while counters.signatures_checked.get() < 40 {
            assert!(
                Instant::now() < deadline,
                "checked {} of 40 signatures",
                counters.signatures_checked.get()
            );
            thread::sleep(Duration::from_millis(1));
        }

        // Applying the entries finds every result in the cache.
        assert!((0..40).all(|i| verifier.verify_envelope(&key(1), &envelope(i, 0))));
        assert_eq!(counters.signatures_checked.get(), 40);
    }
}
