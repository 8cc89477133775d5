//! Directives of coordinators whom this node knows only from a roster.
//!
//! Repairs take effect, and excluded sites lose their connections. But the roster may be forged, so
//! nothing is done that lasts: such a directive is not stored, confirmed or forwarded, and does not
//! count against the signers of a roster or a recovery.

use verbund_identity::Directive;
use verbund_model::Hash;
use verbund_model::resource::{Federation, Millis, SignedDirective};

use super::{DirectiveState, DirectiveStore, MAX_DIRECTIVES};

impl DirectiveStore {
    /// Returns false if the directive is already held, or there is no room.
    pub(crate) fn hold_provisional(
        &self,
        directive: Directive,
        signed: SignedDirective,
        federation: Federation,
        heard: Millis,
    ) -> bool {
        let (hash, mut directives) = (Directive::hash_of(&signed), self.directives());
        if directives.held.contains_key(&hash) || directives.held.len() >= MAX_DIRECTIVES {
            return false;
        }

        let state = DirectiveState::new(directive, signed, heard, Some(federation));
        directives.held.insert(hash, DirectiveState { is_provisional: true, ..state });
        drop(directives);
        self.change();
        true
    }

    /// Returns the provisional directives, each after its predecessor.
    pub(crate) fn provisional(&self) -> Vec<SignedDirective> {
        let directives = self.directives();
        let mut all: Vec<_> = directives.held.values().filter(|one| one.is_provisional).collect();
        all.sort_by_key(|one| one.directive.number);
        all.into_iter().map(|one| one.signed.clone()).collect()
    }

    pub(crate) fn drop_provisional(&self, hash: &Hash) {
        self.directives().held.retain(|held, state| held != hash || !state.is_provisional);
        self.change();
    }
}
