//! A voter's record of one open lease.

use crate::Tick;
use crate::number::Generation;
use crate::settings::Terms;
use crate::view::OpenLease;

/// One row of a voter's table.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Entry {
    generation: Generation,
    /// L and m in the applied state.
    terms: Terms,
    /// Greater terms that may still be in use, and until when (rule 12).
    longer: Option<(Terms, Tick)>,
    /// The latest time at which the lease ends: L + m after the last answer, or after the opening.
    granted_until: Tick,
}

impl Entry {
    /// Creates the record of a lease that was just opened, or first seen after a start. It counts
    /// as granted now, with the largest terms that may be in use (rule 6).
    pub(super) fn new(lease: OpenLease, now: Tick) -> Self {
        let hold_until = now.saturating_add(lease.longest.hold());
        Self {
            generation: lease.generation,
            terms: lease.terms,
            longer: (lease.longest != lease.terms).then_some((lease.longest, hold_until)),
            granted_until: hold_until,
        }
    }

    pub(super) const fn generation(&self) -> Generation {
        self.generation
    }

    pub(super) const fn granted_until(&self) -> Tick {
        self.granted_until
    }

    /// Updates the terms from the applied state. Greater earlier terms stay allowed for as long as
    /// their L + m.
    pub(super) fn see(&mut self, lease: OpenLease, now: Tick) {
        let new = lease.terms;
        if new.length < self.terms.length || new.margin < self.terms.margin {
            let before = self.allowed(now);
            self.longer = Some((before, now.saturating_add(before.hold())));
        }
        self.terms = new;
    }

    /// Returns the L and m that may be granted now.
    pub(super) fn allowed(&self, now: Tick) -> Terms {
        match self.longer {
            Some((longer, until)) if now < until => self.terms.longer(longer),
            _ => self.terms,
        }
    }

    /// Records a grant at `now`.
    pub(super) fn grant(&mut self, now: Tick) {
        self.granted_until = self.granted_until.max(now.saturating_add(self.allowed(now).hold()));
    }
}
