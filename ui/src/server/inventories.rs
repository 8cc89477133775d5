//! The objects and pods of the copies that pages show. Agents are asked in the background, so a slow
//! one delays no page.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use verbund_agent_core::Inventory;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::pods;
use verbund_texts::{in_language, lang, t};

use crate::WebUi;

/// How long a page waits for the first answer about a copy.
const FIRST_WAIT: Duration = Duration::from_millis(500);
/// The shortest pause between two questions about a copy.
const PAUSE: Duration = Duration::from_secs(3);
/// An older answer is no longer shown. It is longer than the interval at which pages are updated.
const LIFETIME: Duration = Duration::from_secs(30);

/// What an agent has reported, or the reason why it has not.
pub type Reported = Result<Arc<Inventory>, Unreported>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unreported {
    /// The user's role may not ask.
    Refused,
    Failed(String),
}

#[derive(Default)]
pub struct Inventories(Mutex<BTreeMap<(WorkloadName, ClusterName), Entry>>);

#[derive(Default)]
struct Entry {
    last: Option<(Instant, Reported)>,
    is_asking: bool,
}

impl Entry {
    fn current(&self) -> Option<Reported> {
        let (at, reported) = self.last.as_ref()?;
        (at.elapsed() < LIFETIME).then(|| reported.clone())
    }

    fn is_due(&self) -> bool {
        // A site logs each refusal.
        let is_recent = |(at, last): &(Instant, Reported)| {
            at.elapsed() < if *last == Err(Unreported::Refused) { LIFETIME } else { PAUSE }
        };
        !self.is_asking && !self.last.as_ref().is_some_and(is_recent)
    }
}

impl WebUi {
    /// Returns the latest answer about a copy, or `None` while there is none. Asks again if that is
    /// due, and updates the pages when the answer differs.
    pub async fn inventory(
        &self,
        workload: &WorkloadName,
        cluster: &ClusterName,
    ) -> Option<Reported> {
        let key = (workload.clone(), cluster.clone());
        let known = {
            let mut all = self.inventories.0.lock();
            all.retain(|_, entry| entry.is_asking || entry.current().is_some());
            let entry = all.entry(key.clone()).or_default();
            if !entry.is_due() {
                return entry.current();
            }
            entry.is_asking = true;
            entry.current()
        };

        let (ui, language) = (self.itself.upgrade()?, lang());
        let asking = tokio::spawn(in_language(move || language, async move {
            let reported = ui.ask_agent(&key.0, &key.1).await;
            let entry = Entry { last: Some((Instant::now(), reported.clone())), is_asking: false };
            let before = ui.inventories.0.lock().insert(key, entry);
            if before.and_then(|entry| entry.current()).as_ref() != Some(&reported) {
                ui.live.changed();
            }
            reported
        }));

        match known {
            Some(known) => Some(known),
            None => tokio::time::timeout(FIRST_WAIT, asking).await.ok()?.ok(),
        }
    }

    async fn ask_agent(&self, workload: &WorkloadName, cluster: &ClusterName) -> Reported {
        let unreported = |failure: Failure| match failure.kind() {
            Some(ProblemKind::NotAuthorised) => Unreported::Refused,
            _ => Unreported::Failed(self.explained(failure).problem().to_owned()),
        };
        let client = self.writer().await.map_err(unreported)?;
        let answers = pods::ask(&client, workload, Some(cluster)).await.map_err(unreported)?;

        let copy = answers.copies.into_iter().next().map(|copy| (copy.failed, copy.found));
        match copy {
            Some((Some(failed), _)) => Err(Unreported::Failed(failed.detail)),
            Some((None, Some(mut found))) if !found.is_empty() => Ok(Arc::new(found.remove(0))),
            _ => Err(Unreported::Failed(t!("problem-agent-silent", cluster = cluster.as_str()))),
        }
    }
}
