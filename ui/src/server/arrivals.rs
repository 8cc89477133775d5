//! When the newest copy of each workload became ready. The state only says that it is ready.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use verbund_model::resource::{CopyPhase, CopyRole, Millis, Placement};
use verbund_texts::millis_of;

#[derive(Default)]
pub struct Arrivals(Mutex<BTreeMap<String, Arrival>>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    epoch: u64,
    pub at: Millis,
    /// Whether the watch saw it happen. Otherwise it may have happened earlier.
    pub is_exact: bool,
}

impl Arrivals {
    /// Notes a placement that changed at `changed`. `is_exact` is true if no earlier change was
    /// missed.
    pub fn see(&self, placement: &Placement, changed: &str, is_exact: bool) {
        let (epoch, name) = (placement.epoch, placement.workload.to_string());
        let mut copies = placement
            .copies
            .iter()
            .filter(|copy| copy.role == CopyRole::Active && copy.epoch == epoch);
        let at = millis_of(changed).filter(|_| copies.any(|copy| copy.phase == CopyPhase::Ready));
        if let Some(at) = at.filter(|_| self.of(placement).is_none()) {
            self.0.lock().insert(name, Arrival { epoch, at, is_exact });
        }
    }

    /// Returns when the copy of the placement's last epoch was first ready.
    pub fn of(&self, placement: &Placement) -> Option<Arrival> {
        let began = placement.copies.iter().find(|copy| copy.epoch == placement.epoch)?.since;
        // A workload that was deleted and created again may repeat an epoch.
        self.0
            .lock()
            .get(placement.workload.as_str())
            .copied()
            .filter(|one| one.epoch == placement.epoch && one.at >= began)
    }
}
