//! The drills that were started from this page. The watch on placements keeps their reports up to
//! date.

use std::collections::BTreeMap;
use std::time::Instant;

use parking_lot::Mutex;
use verbund_client::from_resource;
use verbund_model::resource::Placement;
use verbund_model::view::Resource;
use verbund_operations::cache::lists::Lists;
use verbund_operations::workloads::drill::{Report, record};

/// The last drill of each workload.
#[derive(Default)]
pub struct Drills(Mutex<BTreeMap<String, Drill>>);

pub struct Drill {
    /// The observations so far.
    pub report: Report,
    /// Whether the drill is still running.
    pub runs: bool,
    clock: Instant,
    /// The log index at which the drill started. Older placements do not count.
    version: u64,
}

impl Drills {
    /// Starts the report of a drill that began at log index `version`. `now` is the workload's
    /// current placement, if known.
    pub fn begin(&self, report: Report, version: u64, now: Option<&Resource>) {
        let name = report.workload.to_string();
        self.0.lock().insert(name, Drill { report, runs: true, clock: Instant::now(), version });
        if let Some(now) = now {
            self.see(now);
        }
    }

    /// Adds a state of a placement to the report of the workload's drill, if one is running.
    pub fn see(&self, resource: &Resource) {
        let mut all = self.0.lock();
        let Some(drill) = all.get_mut(&resource.metadata.name).filter(|drill| drill.runs) else {
            return;
        };
        if resource.metadata.resource_version < drill.version {
            return;
        }
        if let Ok(placement) = from_resource::<Placement>(resource) {
            let elapsed = u64::try_from(drill.clock.elapsed().as_millis()).unwrap_or(u64::MAX);
            drill.runs = drill.report.note(&placement, elapsed);
        }
    }

    /// Adds the federation's record to the report of the workload's drill, if there was one.
    pub async fn add_record(&self, lists: &impl Lists, workload: &str) {
        let begun = self.of(workload, |drill| (drill.report.workload.clone(), drill.version));
        let Some((name, version)) = begun else { return };

        let record = record(lists, &name, version).await;
        if let Some(drill) = self.0.lock().get_mut(workload).filter(|one| one.version == version) {
            drill.report.record = record;
        }
    }

    /// Returns the result of `show` for the workload's drill, if there was one.
    pub fn of<T>(&self, workload: &str, show: impl FnOnce(&Drill) -> T) -> Option<T> {
        self.0.lock().get(workload).map(show)
    }
}
