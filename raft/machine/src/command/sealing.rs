//! Sealing keys of coordinators, and sealed signatures of exclusions.
//!
//! The log only carries these signatures from one coordinator to the next, and cannot check them. They have no effect
//! here: the last signer submits the directive, which proves itself.

use verbund_identity::key_id;
use verbund_model::resource::{PublicSealingKey, SealedSignature};
use verbund_model::{Algorithm, Hash, KeyId, Refusal, phrase};

use crate::authority::Needed;
use crate::command_context::{CommandContext, check_key, conflict, invalid, within};
use crate::limits::{MAX_COORDINATOR_NAMES, MAX_COORDINATORS, MAX_SEALED_DRAFT_BYTES, MAX_SEALED_SIGNATURES};
use crate::state::State;
use crate::written::Written;

/// A sealed content key, in bytes: a point on P-384, a private key on P-384 and a tag.
const SEALED_KEY: usize = 97 + 48 + 16;

impl Written for PublicSealingKey {
    const MAX_COUNT: u64 = MAX_COORDINATOR_NAMES;

    /// A lapsed key still counts for exclusions.
    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::AnyCoordinator
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.own(&self.holder)?;
        check_key("key", &self.key, &[Algorithm::P384])
    }

    /// Any coordinator may delete the key of a former coordinator.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let keys = &context.federation().coordinators.keys;
        if keys.iter().any(|key| key_id(key) == self.holder) { context.own(&self.holder) } else { Ok(()) }
    }
}

impl Written for SealedSignature {
    /// Leaves room for as many void ones, which are deleted after this limit is checked.
    const MAX_COUNT: u64 = 2 * MAX_COORDINATORS * MAX_SEALED_SIGNATURES;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::AnyCoordinator
    }

    fn check(&self, before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        before.into_iter().chain([self]).try_for_each(|one| context.own(&one.signer))?;
        if context.is_void_signature(self) {
            return Err(conflict(phrase::sealed_draft_void()));
        }
        within(|| phrase::ciphertext_bytes("ciphertext"), self.ciphertext.0.len() as u64, MAX_SEALED_DRAFT_BYTES)?;
        within(|| phrase::number_of("recipients"), self.recipients.len() as u64, MAX_COORDINATORS)?;
        if let Some(odd) = self.recipients.values().find(|one| one.sealed.0.len() != SEALED_KEY) {
            return Err(invalid("recipients", phrase::other_bytes(odd.sealed.0.len(), SEALED_KEY)));
        }
        let all = context.state.sealed_signatures().map(|held| &held.value);
        let own = all.filter(|one| one.signer == self.signer && one.name != self.name);
        let waiting = own.filter(|one| !context.is_void_signature(one)).count() as u64;
        within(phrase::sealed_signatures_of_coordinator, waiting + 1, MAX_SEALED_SIGNATURES)
    }

    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.own(&self.signer)
    }

    /// A new signature deletes the void ones. Until then, they tell their signers what became of the draft.
    fn follow(_before: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        if after.is_some() {
            let all = context.state.sealed_signatures().map(|held| &held.value);
            let void: Vec<Hash> = all.filter(|one| context.is_void_signature(one)).map(|one| one.name).collect();
            void.iter().for_each(|name| context.delete::<Self>(name));
        }
    }
}

impl CommandContext<'_> {
    /// Fails unless `key` is the author's.
    fn own(&self, key: &KeyId) -> Result<(), Refusal> {
        if self.author.key == *key { Ok(()) } else { Err(conflict(phrase::own_sealing_only())) }
    }

    /// Returns true if the draft of a signature can no longer take effect, or has taken effect.
    fn is_void_signature(&self, signature: &SealedSignature) -> bool {
        signature.coordinator_set_version != self.federation().coordinators.version
            || self.state.directives().any(|recorded| recorded.value.number == signature.number)
    }
}
