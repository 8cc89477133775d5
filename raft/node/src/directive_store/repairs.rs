//! The effects of repairs that do not wait for the log.

use verbund_identity::{Directive, DirectiveError, SignatureVerifier, TrustDomain};
use verbund_machine::State;
use verbund_model::phrase;
use verbund_model::resource::{Millis, Repair};
use verbund_tls::Bundle;

use super::DirectiveStore;

/// How long a directive waives the wait or confirms the clocks, in milliseconds.
const RECENT: Millis = 24 * 60 * 60 * 1000;
/// How far its author's clock may be ahead.
const SKEW: Millis = 5 * 60 * 1000;

/// Returns true if a directive was issued in the day before `now`.
pub(crate) fn is_recent(directive: &Directive, now: Millis) -> bool {
    (now.saturating_sub(RECENT)..=now.saturating_add(SKEW)).contains(&directive.issued)
}

impl DirectiveStore {
    /// Fails for a repair without all its predecessors. This node may lack an exclusion then, and
    /// later ones would follow a directive that the log cannot record.
    pub(crate) fn check_repair(
        &self,
        directive: &Directive,
        state: &State,
    ) -> Result<(), DirectiveError> {
        if directive.order.repair().is_none() {
            return Ok(());
        }

        let (mut number, mut before) = (directive.number, directive.predecessor);
        while number > 1
            && state.directive(&before).is_none_or(|recorded| recorded.value.number != number - 1)
        {
            let Some(held) = self.directive(&before).filter(|held| held.number == number - 1)
            else {
                let reason = phrase::predecessor_missing(number, before.short());
                return Err(DirectiveError::Rule { field: "predecessor", reason });
            };
            (number, before) = (held.number, held.predecessor);
        }
        Ok(())
    }

    /// Returns true if the coordinators have waived the wait for a majority of sites in the last
    /// day, and have not ordered the end of this generation. A waiver is only held with all its
    /// predecessors ([`Self::check_repair`]).
    pub(crate) fn waives_wait(&self, now: Millis) -> bool {
        let directives = self.directives();
        let all = directives.held.values().map(|held| &held.directive);
        let mut own = all.filter(|directive| directive.generation == self.generation);

        own.clone().all(|one| one.order.recovery().is_none())
            && own
                .any(|one| one.order.repair() == Some(&Repair::WaiveWait {}) && is_recent(one, now))
    }

    /// Returns true if the log is yet to record a directive that sets its time back from `stamp`.
    pub(crate) fn sets_time_back(&self, state: &State, stamp: Millis) -> bool {
        self.pending_repairs(state).iter().any(|(repair, _)| repair.latest_time() >= Some(stamp))
    }

    /// Replaces expired roots in a bundle, as the log will.
    pub(crate) fn replace_roots(
        &self,
        bundle: &mut Bundle,
        state: &State,
        verifier: &dyn SignatureVerifier,
    ) {
        for (repair, issued) in self.pending_repairs(state) {
            for new in repair.roots() {
                let federation = state.federation().value.name.clone();
                let name = TrustDomain { site: new.site.clone(), federation };
                if let Some(domain) = bundle.domains.get_mut(&name)
                    && state.accepts_new_root(new, &domain.anchors, issued, verifier)
                {
                    domain.anchors = vec![new.certificate.0.clone()];
                    domain.leaving.clear();
                }
            }
        }
    }

    /// Returns the repairs that the log can still record, in order, each with its time of issue.
    /// That is never after its arrival, so a postdated one cannot make an anchor expire.
    fn pending_repairs(&self, state: &State) -> Vec<(Repair, Millis)> {
        let (directives, set) = (self.directives(), state.federation().value.coordinators.version);
        let pending = directives.held.iter().filter(|(hash, held)| {
            state.directive(hash).is_none() && held.directive.coordinator_set_version >= set
        });
        let mut pending: Vec<_> = pending.collect();
        pending.sort_by_key(|(_, held)| held.directive.number);

        pending
            .into_iter()
            .filter_map(|(_, held)| {
                Some((
                    held.directive.order.repair()?.clone(),
                    held.directive.issued.min(held.heard),
                ))
            })
            .collect()
    }
}
