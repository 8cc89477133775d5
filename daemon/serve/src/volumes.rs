//! Notices about workloads whose volumes are not copied to other sites, or not safely.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use verbund_agent_core::claims::{self, databases};
use verbund_api::status::Notice;
use verbund_machine::{Reader, State};
use verbund_model::WorkloadName;
use verbund_model::resource::Millis;
use verbund_texts::t;

use super::notice::notice;

/// Maximum number of workloads that a notice names. It only counts the others.
const SHOWN: usize = 5;

/// Stores which workloads have such volumes. The status is read every few seconds, but manifests
/// only once for each version.
#[derive(Default)]
pub struct Volumes(Mutex<BTreeMap<WorkloadName, (u64, Found)>>);

#[derive(Clone, Copy)]
struct Found {
    /// The content of a volume stays behind.
    stays: bool,
    /// A volume that is copied seems to hold a running database.
    database: bool,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct VolumeNotices {
    /// About workloads that a user moves.
    pub notes: Vec<Notice>,
    /// About workloads that would move automatically and start with empty or damaged volumes.
    pub warnings: Vec<Notice>,
}

impl Volumes {
    /// Returns the notices about the workloads that a reader runs.
    pub fn notices(&self, state: &State, reader: &Reader) -> VolumeNotices {
        // After a panic while the lock was held, the stored results are still valid.
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let before = std::mem::take(&mut *known);
        let (mut stays, mut databases) = (Groups::default(), Groups::default());

        for held in state.workloads().filter(|held| !held.value.deleting) {
            let workload = &held.value;
            let found = match before.get(&workload.name) {
                Some((version, found)) if *version == held.version => *found,
                _ => Found {
                    stays: !claims::staying(&workload.spec).is_empty(),
                    database: !databases::suspected(&workload.spec).is_empty(),
                },
            };
            known.insert(workload.name.clone(), (held.version, found));
            if !reader.runs(&workload.organisation, &workload.name) {
                continue;
            }

            let automatic = workload.spec.failover.is_automatic()
                && state.inventory().local_claims(&workload.name).is_none();
            for (applies, groups) in [(found.stays, &mut stays), (found.database, &mut databases)] {
                let group = if automatic { &mut groups.moves } else { &mut groups.asks };
                if applies {
                    group.add(&workload.name, held.changed);
                }
            }
        }

        let notes = [
            stays.asks.notice("volumes-stay", |names| t!("volumes-status-ask", workloads = names)),
            databases.asks.notice("database-in-volumes", |names| {
                t!("volumes-status-database", workloads = names)
            }),
        ];
        let warnings = [
            stays.moves.notice("moves-without-volumes", |names| {
                t!("volumes-status-automatic", workloads = names)
            }),
            databases.moves.notice("moves-with-live-copy", |names| {
                t!("volumes-status-database-automatic", workloads = names)
            }),
        ];
        VolumeNotices {
            notes: notes.into_iter().flatten().collect(),
            warnings: warnings.into_iter().flatten().collect(),
        }
    }
}

/// Workloads with the same finding, by whether they fail over automatically.
#[derive(Default)]
struct Groups {
    asks: Group,
    moves: Group,
}

/// Workloads in the same notice.
#[derive(Default)]
struct Group {
    names: Vec<String>,
    count: usize,
    since: Millis,
}

impl Group {
    fn add(&mut self, name: &WorkloadName, changed: Millis) {
        self.count += 1;
        self.since = self.since.max(changed);
        if self.names.len() < SHOWN {
            self.names.push(name.to_string());
        }
    }

    fn notice(&self, name: &str, say: impl Fn(String) -> String) -> Option<Notice> {
        let named = self.names.join(", ");
        let names = || match self.count - self.names.len() {
            0 => named.clone(),
            more => t!("volumes-more", objects = named.as_str(), count = more),
        };
        (self.count > 0).then(|| notice(name, self.since, None, || say(names())))
    }
}
