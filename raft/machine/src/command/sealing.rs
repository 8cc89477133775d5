//! Sealing keys of people and organisations, and sealed signatures of exclusions.
//!
//! The log only carries these signatures from one coordinator to the next, and cannot check them.
//! They have no effect here: the last signer submits the directive, which proves itself.

use verbund_model::resource::{
    KeyOwner, OrganisationKey, PublicSealingKey, Recipient, SealedSignature, UserRole,
};
use verbund_model::{Algorithm, Hash, KeyId, Refusal, phrase};

use crate::authority::{Needed, Scope};
use crate::command_context::{CommandContext, check_key, conflict, invalid, within};
use crate::limits::{
    MAX_COORDINATORS, MAX_FORMER_KEY_BYTES, MAX_HOLDERS, MAX_SEALED_DRAFT_BYTES,
    MAX_SEALED_SIGNATURES,
};
use crate::state::State;
use crate::written::Written;

/// A sealed content key, in bytes: a point on P-384, a private key on P-384 and a tag.
const SEALED_KEY: usize = 97 + 48 + 16;

impl Written for PublicSealingKey {
    /// Each registered key has at most one. A common limit would let one organisation lock the
    /// coordinators out.
    const MAX_COUNT: u64 = u64::MAX;

    /// A lapsed key still counts for exclusions.
    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Person
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.own(&self.holder)?;
        check_key("key", &self.key, &[Algorithm::P384])
    }

    /// Any coordinator may delete the sealing key that belongs to a revoked key.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let is_revoked = context.state.key(&self.holder).is_none_or(|key| key.value.revoked);
        if is_revoked && context.author.owner == KeyOwner::Coordinator {
            Ok(())
        } else {
            context.own(&self.holder)
        }
    }
}

impl Written for OrganisationKey {
    /// Each organisation has at most one.
    const MAX_COUNT: u64 = u64::MAX;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Role(UserRole::Administrator, Scope::Organisation(&self.organisation))
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        check_key("key", &self.key, &[Algorithm::P384])?;
        within(
            || phrase::ciphertext_bytes("former"),
            self.former.0.len() as u64,
            MAX_FORMER_KEY_BYTES,
        )?;
        within(|| phrase::number_of("holders"), self.holders.len() as u64, MAX_HOLDERS)?;
        check_sealed_keys("holders", self.holders.values())?;
        let is_own =
            |key: &KeyId| context.state.user_of(key).is_some_and(|(of, _)| of == self.organisation);
        match self.holders.keys().find(|key| !is_own(key)) {
            Some(key) => {
                Err(invalid("holders", phrase::holder_of_organisation(key, &self.organisation)))
            }
            None => Ok(()),
        }
    }

    /// Without the key, nobody could read or deliver the orders.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        match context.state.index.orders.open.count(&self.organisation) {
            0 => Ok(()),
            _ => Err(conflict(phrase::orders_left(&self.organisation))),
        }
    }
}

/// Fails unless each recipient has a sealed private key of the right length.
pub(super) fn check_sealed_keys<'a>(
    field: &str,
    mut all: impl Iterator<Item = &'a Recipient>,
) -> Result<(), Refusal> {
    let odd = all.find(|one| one.sealed.0.len() != SEALED_KEY);
    odd.map_or(Ok(()), |odd| {
        Err(invalid(field, phrase::other_bytes(odd.sealed.0.len(), SEALED_KEY)))
    })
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
        within(
            || phrase::ciphertext_bytes("ciphertext"),
            self.ciphertext.0.len() as u64,
            MAX_SEALED_DRAFT_BYTES,
        )?;
        within(|| phrase::number_of("recipients"), self.recipients.len() as u64, MAX_COORDINATORS)?;
        check_sealed_keys("recipients", self.recipients.values())?;
        let all = context.state.sealed_signatures().map(|held| &held.value);
        let own = all.filter(|one| one.signer == self.signer && one.name != self.name);
        let waiting = own.filter(|one| !context.is_void_signature(one)).count() as u64;
        within(phrase::sealed_signatures_of_coordinator, waiting + 1, MAX_SEALED_SIGNATURES)
    }

    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.own(&self.signer)
    }

    /// A new signature deletes the void ones. Until then, they tell their signers what became of
    /// the draft.
    fn follow(_before: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        if after.is_some() {
            let all = context.state.sealed_signatures().map(|held| &held.value);
            let void: Vec<Hash> =
                all.filter(|one| context.is_void_signature(one)).map(|one| one.name).collect();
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
