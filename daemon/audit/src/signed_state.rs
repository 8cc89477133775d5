//! Signatures of a whole state, which a short backup has instead of a history.
//!
//! A signed head would not do. Its hash of the state is a sum, and a forger can construct another
//! state with the same sum.

use std::collections::BTreeSet;

use sha2::{Digest as _, Sha256};
use verbund_identity::envelope::pae;
use verbund_identity::{SignatureVerifier, key_id, sha256};
use verbund_machine::State;
use verbund_model::{Hash, KeyId, NodeId, PublicKey, SiteName};

/// A node's signature of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateSignature {
    pub node: NodeId,
    /// Covers [`StateSignature::message`].
    pub signature: Vec<u8>,
}

impl StateSignature {
    /// Returns the bytes that `node` signs for a state with this [`state_digest`].
    #[must_use]
    pub fn message(digest: &Hash, node: NodeId) -> Vec<u8> {
        pae("application/vnd.verbund.state.v1", &[&digest.0[..], &node.0.to_be_bytes()].concat())
    }

    /// Returns the signer's site and key. Returns `None` if the signature is invalid, or the node
    /// is not active in `state`.
    pub fn check(
        &self,
        state: &State,
        digest: &Hash,
        verifier: &dyn SignatureVerifier,
    ) -> Option<(SiteName, KeyId)> {
        let (node, site) = state.active_node(&self.node)?;
        let key = valid_key(state, &node.value.key)?;
        let is_valid = verifier.verify(key, &Self::message(digest, self.node), &self.signature);
        is_valid.then(|| (site.value.name.clone(), key_id(key)))
    }
}

/// Returns a SHA-256 of the whole state, including its genesis and its position in the log. It
/// covers the sorted hashes of the records, because their order may differ between releases.
#[must_use]
pub fn state_digest(state: &State) -> Hash {
    digest_of(state.records())
}

/// Returns a hash of the sites that can sign in this state, and of their nodes' keys. A state
/// names its own signers, so a reader without the history must know this hash from elsewhere.
#[must_use]
pub fn members_hash(state: &State) -> Hash {
    digest_of(state.active_nodes().map(|(node, site)| {
        let key = valid_key(state, &node.value.key).map(|key| key_id(key).to_string());
        let (federation, site) = (state.federation().value.id, &site.value.name);
        format!("{federation} {site} {}", key.unwrap_or_default()).into_bytes()
    }))
}

fn valid_key<'a>(state: &'a State, id: &KeyId) -> Option<&'a PublicKey> {
    state.key(id).filter(|key| !key.value.revoked).map(|key| &key.value.key)
}

fn digest_of(items: impl Iterator<Item = Vec<u8>>) -> Hash {
    let sorted: BTreeSet<Hash> = items.map(|item| sha256(&item)).collect();
    let digest = sorted.iter().fold(Sha256::new(), |digest, hash| digest.chain_update(hash.0));
    Hash(digest.finalize().into())
}
